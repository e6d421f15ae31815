//! Recognizes the delta snapshots of Gardener's etcd-backup-restore, which etcdkit does not apply.
//!
//! ```text
//!  Full-<first revision>-<last revision>-<time>[.gz]    an etcd snapshot
//!  Incr-<first revision>-<last revision>-<time>[.gz]    later events in JSON, and their SHA-256
//! ```

use std::path::{Path, PathBuf};

pub(super) fn is_full(path: &Path) -> bool {
    last_revision(path, "Full-").is_some()
}

pub(super) fn is_delta(path: &Path) -> bool {
    last_revision(path, "Incr-").is_some()
}

/// Returns a warning if `files` has deltas that are next to `snapshot` and newer than it.
pub(super) fn omitted_deltas(snapshot: &Path, files: &[PathBuf]) -> Option<String> {
    let included = last_revision(snapshot, "Full-").unwrap_or(0);
    let revisions: Vec<u64> = (files.iter())
        .filter(|file| file.parent() == snapshot.parent())
        .filter_map(|file| last_revision(file, "Incr-"))
        .filter(|revision| *revision > included)
        .collect();
    let count = revisions.len();
    let last = revisions.iter().max()?;
    Some(format!(
        "only the full snapshot is read; newer Gardener deltas are left out ({count}, up to \
         revision {last}). To apply them, use Gardener's `etcdbrctl restore`"
    ))
}

fn last_revision(path: &Path, prefix: &str) -> Option<u64> {
    path.file_name()?.to_str()?.strip_prefix(prefix)?.split('-').nth(1)?.parse().ok()
}
