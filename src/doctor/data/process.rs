//! Finds out whether an etcd runs on a data directory, without a request.

use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use super::evidence::DataEvidence;
use crate::base::os::procfs;
use crate::doctor::repair::{Disk, FreeBytes, MemberPresence, MemberState};
use crate::format::data_dir::layout;

/// Returns what the lock and `/proc` show about the member. `data` is the data directory, if it is
/// on this machine.
pub(crate) fn observe(data: Option<&Path>, evidence: Option<&DataEvidence>) -> MemberState {
    let is_locked = evidence.is_some_and(|it| it.report.live);
    let open_file = if is_locked { None } else { data.and_then(find_deleted_database) };
    let is_held = open_file.is_some();
    let is_missing =
        data.is_some_and(|it| matches!(it.join(layout::DATABASE).try_exists(), Ok(false)));
    let presence = if is_locked || is_held {
        MemberPresence::Runs
    } else if is_missing {
        // A process can still hold the deleted file unseen, because `/proc` does not show those of
        // other users or PID namespaces.
        MemberPresence::Unknown
    } else {
        MemberPresence::Down
    };
    let file = open_file.clone().or(data.map(|it| it.join(layout::DATABASE)));
    let length = file.and_then(|it| it.metadata().ok()).map_or(0, |it| it.len());
    let (size, unused) =
        evidence.map(DataEvidence::sizes).filter(|(size, _)| *size > 0).unwrap_or((length, 0));
    MemberState {
        presence,
        disk: Disk { size, in_use: size - unused, free: FreeBytes::measure(data) },
        id: evidence.and_then(|it| it.own_id).unwrap_or_default(),
        has_lost_file: is_held || is_missing,
        open_file,
        ..MemberState::default()
    }
}

/// Returns the path in `/proc` of a deleted database that a process still has open. etcd keeps its
/// lock on that file, so this searches only the processes with a lock.
fn find_deleted_database(data: &Path) -> Option<PathBuf> {
    let writers = procfs::flocks().into_iter().filter(|lock| !lock.is_shared);
    writers.map(|lock| lock.pid).find_map(|pid| find_descriptor(pid, data))
}

fn find_descriptor(pid: u32, data: &Path) -> Option<PathBuf> {
    let suffix = format!("/{} (deleted)", layout::DATABASE);
    let inode = |path: &Path| path.metadata().map(|it| (it.dev(), it.ino())).ok();
    let descriptors = fs::read_dir(procfs::entry(pid, "fd")).into_iter().flatten().flatten();
    descriptors.map(|entry| entry.path()).find(|descriptor| {
        let file = fs::read_link(descriptor).unwrap_or_default();
        let file = file.to_string_lossy();
        let Some(directory) = file.strip_suffix(&suffix) else { return false };
        // Compare the inodes, because a container has its own path for the directory.
        let seen = procfs::entry(pid, &format!("root{directory}"));
        inode(data).map_or(data == Path::new(directory), |own| inode(&seen) == Some(own))
    })
}
