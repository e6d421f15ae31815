//! Finds out whether an etcd runs on a data directory, without a request.

use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use super::evidence::Evidence;
use crate::doctor::repair::{Presence, Process};

/// `data` is the data directory, if it is on this machine.
pub(crate) fn observe(data: Option<&Path>, evidence: Option<&Evidence>) -> Process {
    let is_locked = evidence.is_some_and(|it| it.report.live);
    let is_held = !is_locked && data.is_some_and(has_open_deleted_database);
    let is_missing =
        data.is_some_and(|it| matches!(it.join("member/snap/db").try_exists(), Ok(false)));
    let presence = if is_locked || is_held {
        Presence::Runs
    } else if is_missing {
        // `/proc` does not show the processes of other users or PID namespaces.
        Presence::Unknown
    } else {
        Presence::Down
    };
    Process {
        presence,
        id: evidence.and_then(|it| it.own_id).unwrap_or_default(),
        has_lost_file: is_held || is_missing,
        ..Process::default()
    }
}

/// etcd keeps its lock on a deleted database, so only the processes with a lock are searched.
fn has_open_deleted_database(data: &Path) -> bool {
    let locks = fs::read_to_string("/proc/locks").unwrap_or_default();
    locks.lines().any(|line| match Vec::from_iter(line.split_whitespace())[..] {
        [_, "FLOCK", _, "WRITE", pid, ..] => {
            uses_deleted_database(&Path::new("/proc").join(pid), data)
        }
        _ => false,
    })
}

fn uses_deleted_database(process: &Path, data: &Path) -> bool {
    let inode = |path: &Path| path.metadata().map(|it| (it.dev(), it.ino())).ok();
    let descriptors = fs::read_dir(process.join("fd")).into_iter().flatten().flatten();
    descriptors.flat_map(|entry| fs::read_link(entry.path())).any(|file| {
        let file = file.to_string_lossy();
        let Some(directory) = file.strip_suffix("/member/snap/db (deleted)") else { return false };
        // A container has its own path for the directory.
        let seen = PathBuf::from(format!("{}/root{directory}", process.display()));
        inode(data).map_or(data == Path::new(directory), |own| inode(&seen) == Some(own))
    })
}
