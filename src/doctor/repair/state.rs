//! Whether a member's etcd runs, and how its data can be saved.

use std::path::{Path, PathBuf};

use super::disk::{OTHER_DISK, SPARE_DIRECTORY};
use super::{ClusterFacts, Disk, FileAccess, Fix, RepairMember, unused};
use crate::base::release::Version;
use crate::base::release::patches::SNAPSHOT_OF_DELETED_FILE;

/// What the doctor has seen of a member's etcd.
#[derive(Debug, Clone, Default)]
pub(crate) struct MemberState {
    pub(crate) presence: MemberPresence,
    /// The ID by which a command selects the member, or 0 if it is unknown.
    pub(crate) id: u64,
    pub(crate) version: Option<Version>,
    /// The revision that it has reported.
    pub(crate) revision: Option<i64>,
    /// The database file is gone, so a running process has the only copy.
    pub(crate) has_lost_file: bool,
    /// The path in `/proc` at which that file can still be read.
    pub(crate) open_file: Option<PathBuf>,
    pub(crate) cluster: ClusterFacts,
    pub(crate) disk: Disk,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum MemberPresence {
    /// It is stopped, or nothing shows that it runs.
    #[default]
    Down,
    /// It is stopped, and another etcd answers at its address.
    Displaced,
    /// The doctor cannot see whether it runs.
    Unknown,
    /// It runs and may vote, but it cannot be saved.
    Silent,
    /// It runs, but no request has reached it.
    Runs,
    Answers,
}

impl MemberState {
    /// Returns whether it was seen to run, even without an answer.
    pub(crate) fn is_up(&self) -> bool {
        self.runs() || self.presence == MemberPresence::Silent
    }

    pub(super) fn may_be_up(&self) -> bool {
        self.is_up() || self.presence == MemberPresence::Unknown
    }

    /// Returns whether it runs, and has not failed to answer.
    pub(crate) fn runs(&self) -> bool {
        matches!(self.presence, MemberPresence::Runs | MemberPresence::Answers)
    }

    /// Returns whether the member can be saved only by an export. An older release cannot send a
    /// snapshot of a deleted database, because it opens the file again by its path.
    pub(crate) fn needs_export(&self) -> bool {
        let is_fixed = |version| SNAPSHOT_OF_DELETED_FILE.nearest_after(version).is_none();
        self.has_lost_file && !self.version.as_ref().is_some_and(is_fixed)
    }
}

impl RepairMember {
    /// Returns the command that saves the data of the running member.
    pub(crate) fn backup(&self) -> Fix {
        let file = self.backup_file();
        if self.state.needs_export() { Fix::Export { file } } else { Fix::Backup { file } }
    }

    /// Returns an unused path outside the member's volume.
    pub(super) fn backup_file(&self) -> PathBuf {
        let MemberState { id, revision, disk, .. } = self.state;
        let name = self.identity.name.replace(|c: char| !c.is_ascii_alphanumeric(), "-");
        let mut stem = format!("backup-{name}");
        if id != 0 {
            stem += &format!("-{id:x}");
        }
        if let Some(revision) = revision {
            stem += &format!("-{revision}");
        }
        let (directory, free) = if self.holds(Path::new(".")) {
            (SPARE_DIRECTORY, disk.free.spare)
        } else {
            ("", disk.free.current)
        };
        let directory = if disk.fits_backup(free) { directory } else { OTHER_DISK };
        let suffix = if self.state.needs_export() { ".ndjson" } else { ".db" };
        unused(&Path::new(directory).join(stem), suffix)
    }

    /// Returns whether `directory` is in the member's data directory or on its container's volume.
    fn holds(&self, directory: &Path) -> bool {
        let mut own = Vec::from_iter(&self.site.volume);
        if let FileAccess::Local { data, wal, .. } = &self.site.files {
            own.extend([data].into_iter().chain(wal));
        }
        let Ok(directory) = directory.canonicalize() else { return true };
        own.iter().flat_map(|path| path.canonicalize()).any(|path| directory.starts_with(path))
    }
}
