//! Detects a downgrade that still needs its disk snapshot.
//!
//! An older etcd can fail with `invalid downgrade` if it finds the newer cluster version in the
//! last snapshot or in a later WAL entry. A snapshot must therefore follow the entry that lowers
//! the version.

use std::ops::RangeInclusive;

use crate::disk;
use crate::pb::write::Release;
use crate::server::bootstrap::start::version_of;
use crate::server::cluster::members::Cluster;
use crate::server::write::entry;
use crate::server::write::propose::ClusterChange;
use crate::wal::{Summary, Wal};

/// Returns whether a downgrade may have changed the cluster version since the last snapshot.
///
/// `applied` holds the indexes of the applied entries after that snapshot. A false positive only
/// costs one snapshot.
pub(super) fn lacks_snapshot(
    wal: &Wal,
    summary: &Summary,
    applied: RangeInclusive<u64>,
    cluster: &Cluster,
) -> Result<bool, disk::Error> {
    // The newest version cannot result from a downgrade, so most starts skip the scan.
    if cluster.version() == Some(&version_of(Release::V3_7)) {
        return Ok(false);
    }
    let (mut has_version, mut has_downgrade) = (false, cluster.downgrade().is_some());
    summary.try_each_entry_above(wal, applied.start() - 1, |entry| -> Result<(), disk::Error> {
        match entry::cluster_change(entry) {
            _ if !applied.contains(&entry.index) => {}
            Ok(Some(ClusterChange::Version(_))) => has_version = true,
            Ok(Some(ClusterChange::Downgrade(_))) => has_downgrade = true,
            _ => {}
        }
        Ok(())
    })?;
    Ok(has_version && has_downgrade)
}
