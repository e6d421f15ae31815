//! The locations of a member's files.

use std::path::PathBuf;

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
