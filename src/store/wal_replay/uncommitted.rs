//! Chooses the last entry of a replay if the WAL continues after the last committed one.

use super::ReplayError;
use crate::format::wal::{EntryPayload, Summary, Wal};
use crate::store::apply::RequestOperation;
use crate::store::auth::AuthChange;

/// Where the replay of a member with peers ends. The only voter commits everything that it logs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReplayEnd {
    Committed,
    Last,
    /// Like `Last`, but like `Committed` if an uncommitted entry deletes a range of keys.
    LastUnlessRangeDelete,
}

/// The writes at the end of a WAL that the member has not recorded as committed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct UncommittedWrites {
    /// The index of the last committed entry.
    pub(crate) after: u64,
    /// The index of the first entry that deletes a range of keys.
    pub(crate) range_delete: Option<u64>,
}

impl UncommittedWrites {
    /// Returns `None` if no entry after `committed` writes keys, leases, users or roles.
    pub(crate) fn find(
        wal: &Wal,
        summary: &Summary,
        committed: u64,
    ) -> Result<Option<Self>, ReplayError> {
        let mut has_writes = false;
        let mut range_delete = None;
        summary.try_each_entry_above(wal, committed, |entry| -> Result<(), ReplayError> {
            let Ok(EntryPayload::V3(request)) = EntryPayload::decode(entry) else { return Ok(()) };
            has_writes |= AuthChange::is_in(&request);
            RequestOperation::of(&request).each_write(&mut |op| {
                has_writes = true;
                if matches!(op, RequestOperation::DeleteRange(delete) if !delete.range_end.is_empty()) {
                    range_delete.get_or_insert(entry.index);
                }
            });
            Ok(())
        })?;
        Ok(has_writes.then_some(Self { after: committed, range_delete }))
    }

    pub(super) fn are_included(self, end: ReplayEnd) -> bool {
        match end {
            ReplayEnd::Committed => false,
            ReplayEnd::Last => true,
            ReplayEnd::LastUnlessRangeDelete => self.range_delete.is_none(),
        }
    }
}
