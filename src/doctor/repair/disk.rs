//! The room that a repair needs for its backup and for new copies of the database.

use std::path::Path;

const MEGABYTE: u64 = 1_000_000;
/// The placeholder for the directory of a backup that needs another disk.
pub(super) const OTHER_DISK: &str = "OTHER_DISK";
/// The most copies of the database that a repair writes: one for a salvage, and one for its
/// restore.
pub(super) const MAX_COPIES: u64 = 2;

/// The place for a backup if the current directory is on the member's volume.
pub(super) const SPARE_DIRECTORY: &str = "/var/tmp";

/// The size of a member's database, and the free space around it. All values are in bytes.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Disk {
    /// The size of a backup, or 0 if it is unknown.
    pub(crate) size: u64,
    /// The most that a defragmentation or a restore writes.
    pub(crate) in_use: u64,
    pub(crate) free: FreeBytes,
}

/// The free space in each directory that a plan writes to, if it is known.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct FreeBytes {
    pub(crate) data: Option<u64>,
    pub(crate) current: Option<u64>,
    pub(crate) spare: Option<u64>,
}

impl Disk {
    /// Returns whether a backup leaves enough of `free` for any repair. It then does no harm even
    /// on etcd's own disk.
    pub(super) fn fits_backup(&self, free: Option<u64>) -> bool {
        let needed = self.in_use.saturating_mul(MAX_COPIES).saturating_add(self.size);
        free.is_none_or(|free| free >= needed)
    }

    /// Says what is missing, if the disk of the member `name` is known to lack room for `copies`.
    pub(super) fn shortage(&self, name: &str, copies: u64) -> Option<String> {
        let needed = self.in_use.saturating_mul(copies);
        let free = self.free.data.filter(|free| *free < needed)? / MEGABYTE;
        Some(format!(
            "Make room on the disk of {name} first: the repair writes up to {} there, but only \
             {free} MB is free.",
            megabytes(needed)
        ))
    }
}

pub(super) fn megabytes(bytes: u64) -> String {
    format!("{} MB", bytes.div_ceil(MEGABYTE))
}

/// Explains the placeholder in the path of a backup, if it has one.
pub(super) fn placeholder_note(file: &Path) -> Option<String> {
    if !file.starts_with(OTHER_DISK) {
        return None;
    }
    Some(format!(
        "Replace {OTHER_DISK} with a directory on another disk. In the current one, the backup \
         could take room that etcd needs."
    ))
}

impl FreeBytes {
    /// Measures the free space. `data` is the data directory, if it is on this machine.
    pub(crate) fn measure(data: Option<&Path>) -> Self {
        let free = |path: &Path| {
            // Treat a file system that reports no blocks as unknown. Some virtual ones do that.
            let stats = rustix::fs::statvfs(path).ok().filter(|it| it.f_blocks > 0)?;
            Some(stats.f_bavail.saturating_mul(stats.f_frsize))
        };
        Self {
            data: data.and_then(free),
            current: free(".".as_ref()),
            spare: free(SPARE_DIRECTORY.as_ref()),
        }
    }
}
