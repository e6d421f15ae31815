//! The locations of a member's files.

use std::path::{Path, PathBuf};

use crate::base::disk::OnDisk;
use crate::format::wal::{self, Wal};

#[derive(Debug, Clone)]
pub(crate) struct Paths {
    pub(crate) snap: PathBuf,
    pub(crate) db: PathBuf,
    pub(crate) wal: PathBuf,
}

impl Paths {
    /// Returns the path of the database that a leader sent with the snapshot at `index`.
    pub(super) fn received_db(&self, index: u64) -> PathBuf {
        self.snap.join(format!("{index:016x}.snap.db"))
    }
}

/// Returns whether a server writes a file of this name to its `snap` directory.
pub(crate) fn is_snap_file(name: &str) -> bool {
    use crate::format::snap::FileKind::{self, Broken, Db, DefragScratch, Snap, SnapDb};
    matches!(FileKind::of(name), Db | Snap(Some(_)) | SnapDb(Some(_)) | Broken | DefragScratch)
}

/// Returns whether a server writes a file of this name to its WAL directory.
pub(crate) fn is_wal_file(name: &str) -> bool {
    let is_segment = wal::SegmentName::parse(name.trim_end_matches(".broken")).is_some();
    is_segment || name.strip_suffix(".tmp").is_some_and(|it| it.parse::<u32>().is_ok())
}

/// Returns the ID of the member that has written the newest segment in a WAL directory.
pub(crate) fn wal_member_id(directory: &Path) -> Option<u64> {
    let newest =
        wal::open_all_read_only(&OnDisk::default(), directory).ok()?.into_segments().pop()?;
    Some(wal::first_metadata(&Wal::new(vec![newest]))?.node_id)
}
