//! Evaluates a put, a delete, a transaction or a lease revocation on a partly known state.
//!
//! The rules are those of `store::apply`, with [`Belief`] in place of `bool`. A property test
//! compares the two.

use std::num::NonZeroU32;

use super::admission::belief_in;
use super::belief::{Belief, Doubt};
use super::request::{Op, Put, Target};
use super::state::{Record, Value};
use super::{KeyId, KeyState, ReplayedWrite, StateOrigin, TimelineReplay, WriteCertainty};
use crate::recovery::Error;
use crate::recovery::span::{Span, UNBOUNDED};
use crate::store;

/// An operation that a step may have run.
struct Leaf<'o> {
    op: &'o Op,
    /// Whether the comparisons led to it.
    reached: Belief,
    /// Leaves with the same number run together.
    branch: usize,
    /// Whether it writes a row if it runs.
    writes: Belief,
}

impl TimelineReplay<'_> {
    /// Records the writes of a step, and returns whether it probably added a revision.
    pub(super) fn write(&mut self, step: usize, op: &Op) -> Result<bool, Error> {
        // A step that contradicted the rows in an earlier pass proves nothing in this one.
        let is_disputed = self.settings.disputed.contains(&step);
        let distrust = if is_disputed { Doubt::Unknown } else { Doubt::None };
        let mut leaves = Vec::new();
        self.choose(step, op, (Belief::TRUE, 0), distrust, &mut leaves)?;
        // etcd rejects the whole request if any operation on the chosen path is invalid.
        let mut accepted = self.journal.admission.gates[step].and(self.may_use_leases(step, op)?);
        let mut writes = Belief::FALSE;
        for leaf in &leaves {
            accepted = accepted.and(leaf.reached.not().or(self.is_valid(step, leaf.op)));
            writes = writes.or(leaf.reached.and(leaf.writes));
        }
        accepted = accepted.doubted(distrust);
        writes = writes.and(accepted).doubted(distrust);

        // A proven outcome must fit the bounds. A guess leaves them as they are.
        let room = self.bounds.room(step);
        let likely_revisions = if writes.likely { 1 } else { 0 };
        let adds = if writes.is_proven() { Span::one(likely_revisions) } else { room };
        if adds.intersect(room).is_empty() {
            self.findings.disputed_steps.push(step);
            self.settings.disputed.insert(step);
            return self.write(step, op);
        }
        self.bounds.adds[step] = adds;
        self.bounds.forward(step);
        if adds.low > 0 && !is_disputed {
            // The revisions show that the step wrote, so it was accepted.
            accepted = Belief::TRUE;
            // If only one branch can write, the comparisons chose that one.
            let mut branches =
                leaves.iter().filter(|leaf| leaf.writes != Belief::FALSE).map(|leaf| leaf.branch);
            if let Some(only) =
                branches.next().filter(|first| branches.all(|other| other == *first))
            {
                leaves.retain(|leaf| leaf.branch == only);
                leaves.iter_mut().for_each(|leaf| leaf.reached = Belief::TRUE);
            }
        }
        // With `--to-rev`, the step may lie beyond the wanted revision.
        if self.bounds.at[step + 1].high > self.limit() {
            accepted = accepted.and(Belief::guess(self.revision() < self.limit(), Doubt::Unknown));
        }
        let first = self.writes.len();
        let mut is_whole = true;
        // If the step wrote and this is its only operation, a delete of one key proves that the key
        // existed.
        let is_only = adds.low > 0 && leaves.len() == 1;
        for leaf in &leaves {
            let runs = accepted.and(leaf.reached);
            if let Op::Delete(Target::Lease(lease)) = leaf.op {
                self.leases.revoke(*lease, runs, adds.high == 0 && leaf.writes == Belief::TRUE);
            }
            // An operation that cannot have run, or that has no room for a row, changes nothing.
            if runs == Belief::FALSE || (adds.high == 0 && runs != Belief::TRUE) {
                continue;
            }
            is_whole &= match leaf.op {
                Op::Put(put) => self.put(step, put, runs)?,
                Op::Delete(target) => self.delete(step, *target, runs, is_only)?,
                Op::Read(_) | Op::Txn(_) => true,
            };
        }
        // Only proven writes with an exact revision can be compared with the stored rows.
        let all_proven =
            self.writes[first..].iter().all(|write| write.outcome == WriteCertainty::Proven);
        let revision = if adds.low > 0 { self.bounds.written(step, step).exact() } else { None };
        self.checksummed &= !is_disputed && (adds.high == 0 || (is_whole && revision.is_some()));
        if all_proven && let Some(revision) = revision {
            self.reconcile(first, revision, is_whole)?;
        } else if adds.high > 0 {
            self.unproven.push(step);
        }
        Ok(adds.nearest(likely_revisions) > 0)
    }

    /// Collects the operations that the comparisons may lead to. All see the state before the step.
    fn choose<'o>(
        &mut self,
        step: usize,
        op: &'o Op,
        (reached, branch): (Belief, usize),
        distrust: Doubt,
        leaves: &mut Vec<Leaf<'o>>,
    ) -> Result<(), Error> {
        if reached == Belief::FALSE {
            return Ok(());
        }
        let writes = match op {
            Op::Put(_) => Belief::TRUE,
            Op::Read(_) => Belief::FALSE,
            Op::Delete(target) => self.any_exists(*target)?.doubted(distrust),
            Op::Txn(txn) => {
                let mut holds = Belief::TRUE;
                for compare in &txn.compares {
                    holds = holds.and(self.holds(step, compare)?.doubted(distrust));
                }
                for (ops, taken) in [(&txn.success, holds), (&txn.failure, holds.not())] {
                    // Use the address of the list of operations as the ID of an unproven branch.
                    let branch = if taken.is_proven() { branch } else { ops.as_ptr().addr() };
                    for op in ops {
                        self.choose(step, op, (reached.and(taken), branch), distrust, leaves)?;
                    }
                }
                return Ok(());
            }
        };
        leaves.push(Leaf { op, reached, branch, writes });
        Ok(())
    }

    /// Returns whether an operation passes the checks that precede the first write.
    fn is_valid(&self, step: usize, op: &Op) -> Belief {
        match op {
            Op::Put(put) => {
                let lease = match put.lease {
                    0 => Belief::TRUE,
                    lease => self.leases.exists(self.journal, step, lease),
                };
                let needs_key = put.ignore_value || put.ignore_lease;
                if needs_key { lease.and(existence(put.key, &self.state(put.key))) } else { lease }
            }
            // If the lease may be gone already, then so are its keys, and the result is the same.
            Op::Delete(Target::Lease(lease)) => {
                Belief::proven(self.leases.exists(self.journal, step, *lease) != Belief::FALSE)
            }
            Op::Read(revision) if *revision > self.now.high => Belief::FALSE,
            Op::Read(revision) => {
                // A store that was never compacted has the compacted revision -1.
                let oldest = if self.compacted > 0 { self.compacted } else { -1 };
                let is_proven = self.compacted_is_known && *revision <= self.now.low;
                let doubt = if is_proven { Doubt::None } else { Doubt::Unknown };
                Belief::guess((oldest..=self.revision()).contains(revision), doubt)
            }
            Op::Delete(_) | Op::Txn(_) => Belief::TRUE,
        }
    }

    /// Returns whether the user may write every key of the leases that the request uses.
    fn may_use_leases(&mut self, step: usize, op: &Op) -> Result<Belief, Error> {
        let journal = self.journal;
        let Some(user) = journal.admission.restricted.get(&step) else { return Ok(Belief::TRUE) };
        let mut leases = Vec::new();
        op.each_leaf(&mut |leaf| match leaf {
            Op::Put(Put { lease, .. }) | Op::Delete(Target::Lease(lease)) => leases.push(*lease),
            _ => {}
        });
        let doubt = if self.may_have_unknown_keys() { Doubt::LostWrite } else { Doubt::None };
        let mut allowed = Belief::guess(true, doubt);
        for lease in leases {
            if self.candidates.is_permitted(lease, user) {
                continue;
            }
            let Some(keys) = self.keys_to_check(step, Target::Lease(lease))? else {
                return Ok(allowed.doubted(Doubt::Unknown));
            };
            let foreign =
                keys.into_iter().filter(|(key, _)| !user.may_write(journal.keys.name(*key)));
            if let Some((key, state)) =
                foreign.max_by_key(|(_, state)| (state.exists, state.is_proven))
            {
                let request = journal.sources.logs.request(journal.steps[step].index)?;
                let leases = store::StoreLeases::with_key(lease, journal.keys.name(key));
                let verdict =
                    user.auth.check_logged(user.version.as_ref(), &request, Some(&leases));
                let verdict =
                    belief_in(verdict, journal.release.as_ref(), step, &mut self.ambiguous);
                allowed = allowed.and(existence(key, &state).not().or(verdict));
            } else {
                self.candidates.permit(lease, user);
            }
        }
        Ok(allowed)
    }

    /// Returns whether a key may exist that neither a row nor a request names.
    pub(super) fn may_have_unknown_keys(&self) -> bool {
        self.gap_horizon > self.now.low
    }

    fn is_open_ended(&self, target: Target) -> bool {
        !matches!(target, Target::Key(_)) && self.may_have_unknown_keys()
    }

    fn any_exists(&mut self, target: Target) -> Result<Belief, Error> {
        let doubt = if self.is_open_ended(target) { Doubt::Unknown } else { Doubt::None };
        let mut any = Belief::guess(false, doubt);
        self.scan(target, |replay, key, state| {
            if let Target::Key(_) = target {
                // A client rarely deletes a key that never existed.
                let is_expected =
                    state.origin == StateOrigin::None && replay.slots[key.index()].questioned > 0;
                let own = Belief::guess(true, Doubt::Key(key));
                any = if is_expected { own } else { existence(key, &state) };
                return false;
            }
            any = any.or(existence(key, &state));
            if any != Belief::TRUE && !replay.budget.probes.spend([key]) {
                any = Belief::guess(true, Doubt::Unknown);
                return false;
            }
            any != Belief::TRUE
        })?;
        Ok(any)
    }

    /// Returns whether the put is proven.
    fn put(&mut self, step: usize, put: &Put, mut runs: Belief) -> Result<bool, Error> {
        let state = self.state(put.key);
        let before = self.record(&state)?;
        let span = self.bounds.written(step, step);
        if runs == Belief::TRUE && put.lease != 0 {
            self.leases.confirm(put.lease);
        }
        let mut record = Record {
            value: Value::Logged {
                step: NonZeroU32::new(step as u32).expect("step 0 is a gap"),
                ordinal: put.ordinal,
            },
            digest: put.digest,
            lease: put.lease,
            create: before.map_or(span.nearest(self.revision() + 1), |before| before.create),
            version: before.map_or(1, |before| before.version + 1),
            counters_are_exact: state.is_proven
                && before.map_or(span.exact().is_some(), |before| before.counters_are_exact),
        };
        if (put.ignore_value || put.ignore_lease) && !state.is_proven {
            runs = runs.doubted(Doubt::Key(put.key));
        }
        match before {
            Some(before) if put.ignore_value => {
                (record.value, record.digest) = (before.value, before.digest)
            }
            None if put.ignore_value => {
                self.doubt(put.key, step as u32);
                self.candidates.admit(put.key, put.lease);
                self.unproven.push(step);
                return Ok(false);
            }
            _ => {}
        }
        if put.ignore_lease
            && let Some(before) = before
        {
            record.lease = before.lease;
        }
        self.add(step, put.key, &state, runs, Some(record), true);
        Ok(runs.is_proven())
    }

    /// Returns whether the deleted keys are proven.
    fn delete(
        &mut self,
        step: usize,
        target: Target,
        runs: Belief,
        is_only: bool,
    ) -> Result<bool, Error> {
        let is_listed = self.can_list(target, runs);
        let keys = if is_listed {
            self.keys_in(target)?
        } else {
            self.delete_unlisted(step, target, runs)
        };
        let mut is_whole = is_listed && runs.is_proven() && !self.is_open_ended(target);
        for (key, state) in keys {
            let has_row = state.is_proven || (is_only && matches!(target, Target::Key(_)));
            is_whole &= has_row;
            if runs == Belief::TRUE {
                self.candidates.close(target, key, &state);
            }
            let runs = match target {
                // The key may have moved to another lease.
                Target::Lease(_) => runs.and(existence(key, &state)),
                _ => runs,
            };
            self.add(step, key, &state, runs, None, has_row);
        }
        Ok(is_whole)
    }

    /// Returns whether the budget allows one write for each key of a delete.
    fn can_list(&self, target: Target, runs: Belief) -> bool {
        // A proven delete removes its keys from the candidates, so the next one does not repeat them.
        let closes_keys = runs == Belief::TRUE && self.writes.len() < self.budget.max_writes;
        closes_keys
            || matches!(target, Target::Key(_))
            || self.budget.guesses.spend(self.candidates.of(target))
    }

    /// Records a delete once for its whole target. Returns the keys that still get their own write,
    /// so that a likely delete removes the keys that were put since the previous one.
    fn delete_unlisted(
        &mut self,
        step: usize,
        target: Target,
        runs: Belief,
    ) -> Vec<(KeyId, KeyState)> {
        if runs == Belief::TRUE || matches!(target, Target::Lease(_)) {
            self.budget.exceeded_at.get_or_insert(step);
        }
        let fresh = match target {
            Target::Range(range) if runs.likely => self.candidates.take_fresh(range),
            _ => Vec::new(),
        };
        let states = fresh.into_iter().map(|key| (key, self.state(key)));
        let existing = states.filter(|(_, state)| state.exists).collect();
        self.doubt_all(target, step as u32);
        self.unproven.push(step);
        existing
    }

    fn add(
        &mut self,
        step: usize,
        key: KeyId,
        state: &KeyState,
        runs: Belief,
        record: Option<Record>,
        has_row: bool,
    ) {
        let rows = &self.journal.sources.table.rows;
        // A row that a tree shows to be superseded is no evidence against a put.
        let limit = self.limit().min(UNBOUNDED - 1);
        let is_outdated =
            |row| record.is_some() && self.journal.coverage.superseded_by(row) <= limit;
        let is_input = state.exists
            && matches!(state.origin, StateOrigin::Row(row) if rows[row].file == 0 && !is_outdated(&rows[row]));
        // The WAL alone would give a likely put, so neither a base nor a missing row may undo it.
        let keeps_stored_row =
            if record.is_some() { is_input } else { matches!(state.origin, StateOrigin::Row(_)) };
        let is_protected = match runs.doubt {
            Doubt::None | Doubt::Rules => false,
            Doubt::Key(other) => keeps_stored_row && other != key,
            Doubt::LostWrite => is_input,
            Doubt::Unknown => keeps_stored_row,
        };
        let outcome = if runs == Belief::TRUE {
            WriteCertainty::Proven
        } else if runs.likely && !is_protected {
            WriteCertainty::Guessed
        } else {
            WriteCertainty::Possible
        };
        #[cfg(test)]
        if matches!(
            (outcome, runs.doubt),
            (WriteCertainty::Guessed, Doubt::Unknown | Doubt::Key(_))
        ) && record.is_some()
            && matches!(state.origin, StateOrigin::Row(row) if rows[row].file > 0)
        {
            cov_mark::hit!(likely_put_replaces_a_row_of_the_base);
        }
        let step = step as u32;
        self.push(ReplayedWrite {
            step,
            key,
            sub: 0,
            outcome,
            has_row,
            is_exact: false,
            is_stored: false,
            record,
        });
    }
}

fn existence(key: KeyId, state: &KeyState) -> Belief {
    Belief::guess(state.exists, if state.is_proven { Doubt::None } else { Doubt::Key(key) })
}
