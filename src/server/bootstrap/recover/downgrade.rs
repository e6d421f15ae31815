//! Detects a downgrade that still needs its disk snapshot.
//!
//! An older etcd can fail with `invalid downgrade` if it finds the newer cluster version in the
//! last snapshot or in a later WAL entry. A snapshot must therefore follow the entry that lowers
//! the version.

use crate::base::disk;
use crate::format::wal::{Summary, Wal};
use crate::pb::write::Release;
use crate::server::cluster::version::version_of;
use crate::server::write::apply::EntryApplier;
use crate::server::write::entry;
use crate::server::write::propose::ClusterChange;

/// Returns whether a downgrade may have changed the cluster version since the snapshot at index
/// `snapshot`. A false positive only costs one snapshot.
pub(super) fn lacks_snapshot(
    wal: &Wal,
    summary: &Summary,
    snapshot: u64,
    applier: &EntryApplier,
) -> Result<bool, disk::Error> {
    let cluster = applier.cluster();
    let applied = applier.writer.applied().0;
    // The newest version cannot result from a downgrade, so most starts skip the scan.
    if cluster.version() == Some(&version_of(Release::V3_7)) {
        return Ok(false);
    }
    let mut has_version = false;
    let mut has_downgrade = cluster.downgrade().is_some();
    summary.try_each_entry_above(wal, snapshot, |entry| -> Result<(), disk::Error> {
        if entry.index <= applied {
            match entry::cluster_change(entry) {
                Ok(Some(ClusterChange::Version(_))) => has_version = true,
                Ok(Some(ClusterChange::Downgrade(_))) => has_downgrade = true,
                _ => {}
            }
        }
        Ok(())
    })?;
    Ok(has_version && has_downgrade)
}
