//! Keeps the time and the memory of a pass proportional to its input.
//!
//! A request on a range or on a lease concerns every key there. Many such requests on the same keys
//! therefore cost the product of both numbers. Beyond a limit, the pass proves less instead:
//!
//! | work | beyond the limit | a check is left out |
//! |---|---|---|
//! | Finding a key that a delete removes | The delete may have added a revision. | No |
//! | Recording an unproven range delete for each key | It puts the range in doubt, and lists only new keys. | No |
//! | Recording an unproven revocation for each key | It puts all keys in doubt. | Yes |
//! | Recording a proven delete for each key | The same as for an unproven one | Yes |
//! | Comparing a range, or checking the permission for a lease's keys | The result is a guess. | Yes |
//!
//! Each pass has its own budget. The first one has the widest bounds, and may reach a limit that the
//! next one stays below. Only the last pass decides whether a check was left out.

use std::cell::Cell;

use super::{Journal, Timeline};

/// Every input may cause this many writes. One write takes 64 bytes.
const MIN_WRITES: usize = 1 << 16;
/// Every input may cause this many reads of a key's state, which take about a second.
const MIN_READS: usize = 1 << 23;

/// The number of keys that one kind of work may still handle.
pub(super) struct Allowance(Cell<usize>);

impl Allowance {
    /// Returns whether the allowance covers all `keys`. If it does not, it is used up.
    pub(super) fn spend(&self, keys: impl IntoIterator) -> bool {
        let left = self.0.get();
        let count = keys.into_iter().take(left + 1).count();
        self.0.set(left.saturating_sub(count));
        count <= left
    }
}

pub(super) struct Budget {
    /// For the unproven keys that a delete passes before it finds one that exists.
    pub(super) probes: Allowance,
    /// For the keys of unproven deletes.
    pub(super) guesses: Allowance,
    /// For the keys of comparisons and of permission checks.
    pub(super) reads: Allowance,
    /// The number of writes in a pass from which on proven deletes are limited too.
    pub(super) max_writes: usize,
    /// The first step for which a check was left out.
    pub(super) exceeded_at: Option<usize>,
}

impl Budget {
    pub(super) fn new(journal: &Journal<'_>) -> Self {
        let size = journal.steps.len() + journal.puts + journal.sources.table.rows.len();
        Self {
            probes: Allowance(Cell::new(MIN_WRITES + size)),
            guesses: Allowance(Cell::new(MIN_WRITES + size)),
            reads: Allowance(Cell::new(MIN_READS + 16 * size)),
            max_writes: 4 * (MIN_WRITES + size),
            exceeded_at: None,
        }
    }
}

impl Timeline<'_> {
    /// Says where the comparison with the WAL is incomplete, if a limit has left out a check.
    pub(in crate::recovery) fn limit_reached(&self) -> Option<String> {
        let index = self.replay.journal.steps[self.replay.budget.exceeded_at?].index;
        Some(format!(
            "the comparison with the WAL is incomplete from entry {index} on, because too many \
             requests cover the same large range or lease"
        ))
    }
}
