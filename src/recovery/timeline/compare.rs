//! Evaluates the comparisons of a transaction on a partly known state.

use std::collections::HashMap;

use super::belief::{Belief, Doubt};
use super::request::{Compare, Target, compares_digest};
use super::state::{Record, ValueCache};
use super::{KeyId, KeyState, StateOrigin, TimelineReplay};
use crate::format::mvcc::KeyValue;
use crate::pb::etcdserverpb as pb;
use crate::pb::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use crate::recovery::Error;
use crate::recovery::span::Span;
use crate::store::{compare_missing_key, compare_record};

/// How well the estimated revisions agree with the revisions that clients expected.
#[derive(Default)]
pub(super) struct Estimates {
    hits: u64,
    misses: u64,
    streak: u64,
    longest_streak: u64,
    /// The revision that the last successful swap on each key is assumed to have replaced.
    replaced: HashMap<KeyId, i64>,
}

impl Estimates {
    /// A few swaps fail on conflicts. After one wrong guess, however, all estimates are off.
    ///
    /// The limits assume that conflicts cause fewer than a quarter of all swaps to fail, and never
    /// four in a row. They choose only between two guesses, so they affect no proven result.
    pub(super) fn are_off(&self) -> bool {
        self.misses * 3 > self.hits || self.longest_streak > 3
    }

    fn count(&mut self, is_hit: bool) {
        *if is_hit { &mut self.hits } else { &mut self.misses } += 1;
        self.streak = if is_hit { 0 } else { self.streak + 1 };
        self.longest_streak = self.longest_streak.max(self.streak);
    }
}

impl TimelineReplay<'_> {
    pub(super) fn holds(&mut self, step: usize, compare: &Compare) -> Result<Belief, Error> {
        let test = compare.message();
        let Target::Key(key) = compare.target else {
            let mut all = Belief::TRUE;
            let mut any = false;
            let mut is_proven = !self.may_have_unknown_keys();
            let Some(keys) = self.keys_to_check(step, compare.target)? else {
                return Ok(Belief::guess(true, Doubt::Unknown));
            };
            for (key, state) in keys {
                is_proven &= state.is_proven;
                if state.exists {
                    all = all.and(self.holds_for(key, &state, &test)?);
                    any = true;
                }
            }
            // One proven failure decides, whatever other keys there are.
            is_proven |= all == Belief::FALSE;
            let result = if any { all } else { Belief::proven(compare_missing_key(&test)) };
            return Ok(if is_proven { result } else { result.doubted(Doubt::Unknown) });
        };
        let state = self.state(key);
        let mut result = self.holds_for(key, &state, &test)?;
        if !result.is_proven() {
            self.slots[key.index()].questioned = step as u32;
            if let Some(expected) = compare.expected_revision() {
                result = self.guess_swap(step, key, &state, expected, result);
            }
        }
        Ok(result)
    }

    fn holds_for(&self, key: KeyId, state: &KeyState, test: &pb::Compare) -> Result<Belief, Error> {
        let doubt = if state.is_proven { Doubt::None } else { Doubt::Key(key) };
        let is_equality = test.result() == CompareResult::Equal;
        let Some(record) = self.record(state)? else {
            // If nothing at all is known about the key, the client most likely knew its state.
            let is_blind = !state.is_proven
                && state.origin == StateOrigin::None
                && self.journal.sources.trees.is_empty();
            return Ok(Belief::guess(
                compare_missing_key(test) || (is_blind && is_equality),
                doubt,
            ));
        };
        let (span, modified) = self.mod_revision(state.origin);
        let (digest, bytes);
        let value = if compares_digest(test) {
            digest = record.digest.to_be_bytes();
            &digest[..]
        } else if test.target() == CompareTarget::Value {
            bytes = self.value(&record, &mut ValueCache::default())?;
            &bytes[..]
        } else {
            &[]
        };
        let Record { create, version, lease, counters_are_exact, .. } = record;
        let holds =
            compare_record(test, &KeyValue { key: &[], create, modified, version, value, lease });
        // An estimate decides a comparison unless the operand is among its possible values.
        let (is_open, could_be_equal) = match (test.target(), &test.target_union) {
            (CompareTarget::Mod, Some(TargetUnion::ModRevision(operand))) => {
                (span.exact().is_none() && span.contains(*operand), false)
            }
            (CompareTarget::Create, Some(TargetUnion::CreateRevision(operand))) => (
                !counters_are_exact && Span::new(2, span.high).contains(*operand),
                *operand < create,
            ),
            (CompareTarget::Version, Some(TargetUnion::Version(operand))) => {
                (!counters_are_exact && *operand > 0, *operand > version)
            }
            _ => (false, false),
        };
        Ok(if is_open {
            Belief::guess(holds || (is_equality && could_be_equal), Doubt::Key(key))
        } else {
            Belief::guess(holds, doubt)
        })
    }

    /// Returns the possible mod revisions of a key, and the most likely one.
    fn mod_revision(&self, origin: StateOrigin) -> (Span, i64) {
        let main = match origin {
            StateOrigin::None => 0,
            StateOrigin::Row(row) => self.journal.sources.table.rows[row].main,
            StateOrigin::Write(write) => {
                return (self.span_of(&self.writes[write]), self.revision_of(&self.writes[write]));
            }
        };
        (Span::one(main), main)
    }

    /// Improves the guess for a compare-and-swap. A client expects a revision that it has read.
    fn guess_swap(
        &mut self,
        step: usize,
        key: KeyId,
        state: &KeyState,
        expected: i64,
        mut guess: Belief,
    ) -> Belief {
        if expected > self.now.high {
            return Belief::FALSE;
        }
        if self.estimates.replaced.get(&key).is_some_and(|replaced| expected <= *replaced) {
            // Another client was quicker.
            return Belief {
                likely: guess.likely && matches!(state.origin, StateOrigin::Row(_)),
                ..guess
            };
        }
        let (span, _) = self.mod_revision(state.origin);
        if state.exists && span.exact().is_none() && span.contains(expected) {
            self.estimates.count(guess.likely);
            guess.likely |= self.settings.distrust_estimates;
        } else if expected > span.high
            && self.journal.coverage.horizon(Span::one(expected)) > self.now.low
        {
            guess = Belief::guess(true, Doubt::LostWrite);
        }
        if guess.likely {
            self.estimates.replaced.insert(key, expected);
            self.raise_estimate(step, expected);
        }
        guess
    }
}
