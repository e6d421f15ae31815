//! Decides whether `--force-new-cluster` applies the entries that are not known to be committed.
//!
//! They can be acknowledged writes, so the rule is that of a restore. `recovery::source` has it.

use std::path::Path;

use crate::format::wal::{ConfChangeType, Entry, OpenedWal};
use crate::server::bootstrap::refused::DirectoryRefused;
use crate::server::options::ServerOptions;
use crate::server::write::entry;
use crate::store::UncommittedWrites;

pub(super) struct UncommittedEnd {
    own_id: u64,
    is_kept: bool,
    /// The index of the first entry that was admitted although it is uncommitted.
    first: Option<u64>,
}

impl UncommittedEnd {
    pub(super) fn new(options: &ServerOptions, own_id: u64) -> Self {
        let is_kept = options.force_new_cluster && options.keeps_uncommitted;
        Self { own_id, is_kept, first: None }
    }

    /// Returns whether `entry` is applied. The entries must come in order.
    pub(super) fn admits(&mut self, entry: &Entry<'_>, is_committed: bool) -> bool {
        if is_committed && self.first.is_none() {
            return true;
        }
        // Stop at an uncommitted removal of this member, which could otherwise never start again.
        if let Ok(Some(conf)) = entry::conf(entry)
            && conf.kind == ConfChangeType::RemoveNode
            && conf.node == self.own_id
        {
            self.is_kept = false;
        }
        if self.is_kept {
            self.first.get_or_insert(entry.index);
        }
        self.is_kept
    }

    /// Refuses a range delete, which would erase live keys if the cluster has discarded it.
    pub(super) fn check(
        &self,
        opened: &OpenedWal,
        directory: &Path,
    ) -> Result<(), DirectoryRefused> {
        let Some(first) = self.first else { return Ok(()) };
        let wal = directory.to_owned();
        let last = opened.summary.last_index.unwrap_or(first);
        match UncommittedWrites::find(&opened.wal, &opened.summary, first - 1) {
            Ok(None) => Ok(()),
            Ok(Some(UncommittedWrites { range_delete: Some(index), .. })) => {
                Err(DirectoryRefused::UncommittedDelete { wal, index })
            }
            Ok(Some(_)) => {
                tracing::warn!(
                    first,
                    "applying WAL entries that this member did not record as committed"
                );
                Ok(())
            }
            Err(_) => Err(DirectoryRefused::Changed { wal, last, found: first - 1 }),
        }
    }
}
