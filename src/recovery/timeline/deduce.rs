//! Narrows the bounds of compacted steps, which have no rows to match.

use std::collections::{HashMap, HashSet};

use super::bounds::Bounds;
use super::request::{Action, Op, Target};
use super::{Journal, KeyId, KeyState, StateOrigin, TimelineReplay};
use crate::recovery::span::{Span, UNBOUNDED};

/// A revision with more possible writers than this is left open, which keeps the pass linear.
const MAX_WRITERS: usize = 256;

/// Uses the final state of each key that has a proven put.
///
/// If the key ends with a stored row, the put is no later than that row. If the key is gone and
/// only one delete follows the put, that delete succeeded.
pub(super) fn use_final_states(replay: &TimelineReplay<'_>, bounds: &mut Bounds) {
    let mut limits = vec![UNBOUNDED; bounds.adds.len()];
    for key in replay.journal.keys.all() {
        if let Some(put) =
            replay.slots[key.index()].proven.map(|write| &replay.writes[write as usize])
            && put.record.is_some()
            && !put.is_stored
            && let KeyState { origin: StateOrigin::Row(row), exists: true, is_proven: true, .. } =
                replay.state(key)
        {
            let limit = &mut limits[put.step as usize];
            *limit = replay.journal.sources.table.rows[row].main.min(*limit);
        }
    }
    // The step of the delete for each such key, or `None` if there are several.
    let mut deletes = HashMap::new();
    for (number, write) in
        replay.writes.iter().enumerate().filter(|(_, write)| write.record.is_none())
    {
        let state = replay.state(write.key);
        if let StateOrigin::Write(put) = state.origin
            && put < number
            && state.is_proven
            && !state.exists
            && replay.is_put(state.origin)
            && !replay.has_gap_after(&replay.writes[put])
            && replay.unlisted_steps(write.key).is_none()
        {
            let step = Some(write.step as usize);
            deletes.entry(write.key).and_modify(|only| *only = None).or_insert(step);
        }
    }
    let needed: HashSet<_> = deletes.into_values().flatten().collect();
    for (step, limit) in limits.into_iter().enumerate() {
        if needed.contains(&step) && bounds.room(step).high > 0 {
            bounds.adds[step] = Span::one(1);
        }
        bounds.forward(step);
        if bounds.at[step + 1].contains(limit) {
            bounds.at[step + 1].high = limit;
        }
    }
    bounds.propagate();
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
    // Only the bounds before `end` are still sorted.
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
