//! Detects which etcd release wrote a data directory.

use std::path::Path;

use super::Database;
use crate::base::release::Minors;
use crate::format::schema::{StorageVersion, Version};
use crate::format::wal::{Cursor, Entry, RecordKind, SnapshotRecord, Wal};
use crate::pb::write::Release;
use crate::server::bootstrap::refused::DirectoryRefused;
use crate::server::options::ServerOptions;
use crate::server::paths::Paths;
use crate::server::write::entry;

/// Detects the release from the storage version. If there is none, uses the cluster version, and
/// then the format of the WAL's snapshot records.
pub(super) fn detect_release(
    options: &ServerOptions,
    paths: &Paths,
    db: &Path,
    database: &Database,
    wal: &Wal,
    snapshots: &[SnapshotRecord],
    versions: Minors,
) -> Result<Release, DirectoryRefused> {
    let release_of = |minor| (minor <= versions.newest).then(|| Release::read_by(minor));
    let cluster_version = database.cluster.version.clone();
    if let Some(found) = cluster_version.clone().filter(|found| minor(found) > versions.newest) {
        return Err(DirectoryRefused::NewerCluster { place: db.to_owned(), found });
    }
    let stored = database.meta.version();
    if let StorageVersion::Stored(version) = stored {
        return release_of(minor(&version))
            .ok_or_else(|| DirectoryRefused::Newer { db: db.to_owned(), version });
    }
    // Look for a cluster version in the WAL, because the database alone is ambiguous. A 3.6 or 3.7
    // database looks like 3.5 until shortly after the cluster version is raised. A database without
    // a term is either from 3.4 or so new that it holds no applied entry.
    let marked = matches!(stored, StorageVersion::V3_5);
    let known = if marked && cluster_version.is_some() { database.index() } else { 0 };
    let mut logged_version = None;
    let mut cursor = Cursor::new(wal);
    while let Some(Ok(located)) = cursor.next() {
        if located.record.kind == RecordKind::Entry
            && let Ok(entry) = Entry::decode(located.record.data())
            && entry.index > known
        {
            logged_version = entry::version(&entry).or(logged_version);
        }
    }
    if marked {
        let raised = [cluster_version, logged_version]
            .into_iter()
            .flatten()
            .map(|version| minor(&version))
            .max();
        let raised = raised.and_then(release_of).unwrap_or(Release::V3_5);
        return Ok(raised.max(Release::V3_5));
    }
    let cluster_version = cluster_version.or(logged_version);
    let first = snapshots.iter().find(|snapshot| snapshot.index > 0);
    Ok(match (cluster_version, first) {
        (Some(version), _) => release_of(minor(&version)).ok_or_else(|| {
            DirectoryRefused::NewerCluster { place: paths.wal.clone(), found: version.clone() }
        })?,
        (None, Some(record)) if record.conf_state.is_none() => Release::V3_4,
        (None, Some(_)) => Release::V3_5,
        (None, None) => options.new.release,
    })
}

/// Returns x for version 3.x, or `i64::MAX` for any other major version.
pub(super) fn minor(version: &Version) -> i64 {
    if version.major == 3 { version.minor } else { i64::MAX }
}
