//! Iterates over changes in revision order, for watchers.
//!
//! ```text
//!   oldest revision -----------------------------------------------> newest revision
//!  | database               | frozen rows, being committed | active rows, the newest |
//!  | found by a cursor seek | found by binary search       | found by binary search  |
//! ```
//! A watcher that keeps up reads only rows in memory and never touches the file.

use std::ops::ControlFlow;

use super::Error;
use super::view::{RowsSnapshot, StoreView};
use crate::format::mvcc::{Revision, RowKey};

/// A put or a deletion of one key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StoreChange<'v> {
    pub revision: Revision,
    /// Whether the key was deleted. If so, `record` contains only the key.
    pub tombstone: bool,
    /// The encoded `KeyValue`.
    pub record: &'v [u8],
}

impl StoreView {
    /// Visits each row at or after main revision `from`, in order, until `visit` breaks.
    ///
    /// Rows that compaction deleted are not visited. If `from` is at least
    /// [`StoreView::compacted`], rows are missing in only one case: a key changed several times in
    /// the compacted revision itself, and compaction kept only the last of those changes.
    ///
    /// # Errors
    /// Fails if the database cannot be read or `visit` returns an error.
    pub fn changes(
        &self,
        from: i64,
        mut visit: impl FnMut(StoreChange<'_>) -> Result<ControlFlow<()>, Error>,
    ) -> Result<(), Error> {
        let from = from.max(0);
        let memory = [self.frozen.as_ref(), Some(&self.active)];
        let in_memory =
            memory.into_iter().flatten().any(|buffer| buffer.starts_at_or_before_main(from));
        if !in_memory && self.base_changes(from, &mut visit)?.is_break() {
            return Ok(());
        }
        for buffer in memory.into_iter().flatten() {
            for at in buffer.rows.first_of(buffer.length, from)..buffer.length {
                let Some(row) = buffer.rows.get(at) else { break };
                let change = StoreChange {
                    revision: Revision::new(row.id.main, row.id.sub.into()),
                    tombstone: row.id.tombstone,
                    record: &row.value,
                };
                if visit(change)?.is_break() {
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    fn base_changes(
        &self,
        from: i64,
        visit: &mut impl FnMut(StoreChange<'_>) -> Result<ControlFlow<()>, Error>,
    ) -> Result<ControlFlow<()>, Error> {
        self.base_rows(&Revision::new(from, 0).encode(), |row, entry| {
            let RowKey { revision, tombstone } = row;
            visit(StoreChange { revision, tombstone, record: entry.value })
        })
    }
}

impl RowsSnapshot {
    /// Returns whether the first row is at or before revision `main`.
    ///
    /// If so, the database has no row at or after `main`, because all rows of a revision are
    /// committed together.
    fn starts_at_or_before_main(&self, main: i64) -> bool {
        let first = if self.length == 0 { None } else { self.rows.get(0) };
        first.is_some_and(|first| first.id.main <= main)
    }
}
