//! Narrows the bounds of compacted steps, which have no rows to match.

use std::collections::{HashMap, HashSet};

use super::bounds::Bounds;
use super::request::{Action, Op, Target};
use super::{Journal, KeyId, KeyState, StateOrigin, TimelineReplay};
use crate::recovery::span::{Span, UNBOUNDED};

/// A revision with more possible writers than this is left open, which keeps the pass linear.
const MAX_WRITERS: usize = 256;

/// Narrows the bounds with the final state of each key that has a proven put.
pub(super) fn use_final_states(replay: &TimelineReplay<'_>, bounds: &mut Bounds) {
    let max_revisions = max_revisions_of_unstored_puts(replay, bounds.adds.len());
    let successful_deletes = steps_of_sole_deletes(replay);
    for (step, max_revision) in max_revisions.into_iter().enumerate() {
        if successful_deletes.contains(&step) && bounds.room(step).high > 0 {
            bounds.adds[step] = Span::one(1);
        }
        bounds.forward(step);
        let after_step = &mut bounds.at[step + 1];
        if after_step.contains(max_revision) {
            after_step.high = max_revision;
        }
    }
    bounds.propagate();
}

/// Returns the highest possible revision of each step. A put whose own row is not stored cannot be
/// later than the stored row with which its key ends.
fn max_revisions_of_unstored_puts(replay: &TimelineReplay<'_>, steps: usize) -> Vec<i64> {
    let mut limits = vec![UNBOUNDED; steps];
    for key in replay.journal.keys.all() {
        let Some(index) = replay.slots[key.index()].proven else { continue };
        let write = &replay.writes[index as usize];
        let is_unstored_put = write.record.is_some() && !write.is_stored;
        if is_unstored_put
            && let KeyState { origin: StateOrigin::Row(row), exists: true, is_proven: true, .. } =
                replay.state(key)
        {
            let limit = &mut limits[write.step as usize];
            *limit = replay.journal.sources.table.rows[row].main.min(*limit);
        }
    }
    limits
}

/// Returns the steps whose delete must have succeeded: the key is gone in the end, and no other
/// delete follows its last put.
fn steps_of_sole_deletes(replay: &TimelineReplay<'_>) -> HashSet<usize> {
    // The step of the delete that follows each key's last put, or `None` if there are several.
    let mut deletes = HashMap::new();
    for (index, write) in replay.writes.iter().enumerate() {
        let is_delete = write.record.is_none();
        if !is_delete {
            continue;
        }
        let state = replay.state(write.key);
        let StateOrigin::Write(put_index) = state.origin else { continue };
        let is_gone = state.is_proven && !state.exists;
        let follows_put = put_index < index && replay.is_put(state.origin);
        if !is_gone || !follows_put {
            continue;
        }
        let may_have_hidden_delete = replay.has_gap_after(&replay.writes[put_index])
            || replay.unlisted_steps(write.key).is_some();
        if !may_have_hidden_delete {
            let step = Some(write.step as usize);
            deletes.entry(write.key).and_modify(|only| *only = None).or_insert(step);
        }
    }
    deletes.into_values().flatten().collect()
}

/// Fixes the revision of each put that a successful compare-and-swap expected.
///
/// That put may be a swap itself, so one stored row can fix the whole history of its key.
pub(super) fn pin_swapped_revisions(journal: &Journal<'_>, bounds: &mut Bounds) {
    // The revision that each step is proven to have written.
    let mut pinned = HashMap::new();
    for (number, step) in journal.steps.iter().enumerate().rev() {
        if let Some(revision) = pinned.remove(&number)
            && bounds.at[number + 1].contains(revision)
            && bounds.at[number].contains(revision - 1)
        {
            bounds.at[number + 1] = Span::one(revision);
            bounds.adds[number] = Span::one(1);
        }
        bounds.backward(number);
        // If a transaction has added a revision and its failure branch cannot write, then its
        // compares have succeeded.
        if let Action::Write(Op::Txn(txn)) = &step.action
            && bounds.room(number).low > 0
            && txn.failure.iter().all(|op| matches!(op, Op::Read(_)))
        {
            for compare in &txn.compares {
                if let (Target::Key(key), Some(revision)) =
                    (compare.target, compare.expected_revision())
                    && let Some(writer) = only_writer(journal, bounds, number, key, revision)
                {
                    pinned.insert(writer, revision);
                }
            }
        }
    }
    bounds.propagate();
}

/// Returns the only step before `end` that can have put `key` at `revision`.
fn only_writer(
    journal: &Journal<'_>,
    bounds: &Bounds,
    end: usize,
    key: KeyId,
    revision: i64,
) -> Option<usize> {
    // Find the steps that can start below `revision` and end at or above it. Search only the bounds
    // before `end`, because the caller's backward pass has narrowed the others out of order.
    let at = &bounds.at[..end];
    let first = at[1..].partition_point(|after| after.high < revision);
    let steps = first..at.partition_point(|before| before.low < revision);
    if steps.len() > MAX_WRITERS {
        return None;
    }
    let mut found = None;
    for step in steps.filter(|step| bounds.adds[*step].high > 0) {
        let Action::Write(op) = &journal.steps[step].action else { return None };
        let mut puts_key = false;
        op.each_leaf(&mut |leaf| puts_key |= matches!(leaf, Op::Put(put) if put.key == key));
        if puts_key && found.replace(step).is_some() {
            return None;
        }
    }
    found
}
