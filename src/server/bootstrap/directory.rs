//! A data directory that was just created or recovered.

use crate::format::snap::Snap;
use crate::format::wal;
use crate::pb::write::Release;
use crate::server::write::apply::EntryApplier;
use crate::store::Committer;

/// An open data directory whose member has not started its term yet.
pub(crate) struct OpenedDir {
    pub(crate) applier: EntryApplier,
    pub(crate) committer: Committer,
    pub(crate) log: wal::Writer,
    pub(crate) member: u64,
    pub(crate) cluster_id: u64,
    pub(crate) release: Release,
    /// The index of the last disk snapshot, or 0 if there is none.
    pub(crate) snapshot: u64,
    /// Whether the previous run may have stopped before the snapshot that follows a downgrade.
    pub(crate) force_snapshot: bool,
    /// For 3.4 and 3.5, the `.snap` file whose v2 store is carried over into new snapshots.
    pub(crate) v2_store: Option<Snap>,
}
