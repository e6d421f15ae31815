//! Replaces files so that no crash loses one.

use std::path::Path;

use rustix::fs::{CWD, RenameFlags, renameat_with};

use super::{Error, OnDisk, Storage};

/// A [`Storage`] that can swap two entries of one directory, and link files.
pub(crate) trait Exchange: Storage {
    /// Gives each path the content of the other. Both names exist at all times, even after a crash.
    ///
    /// Fails with `InvalidInput` or `Unsupported` on a file system that cannot do that, such as NFS.
    fn exchange(&self, one: &Path, other: &Path) -> Result<(), Error>;

    /// Creates the hard link `to`. A crash can lose a file that is renamed into another directory,
    /// but not one that is linked there, and removed after a sync.
    fn link(&self, from: &Path, to: &Path) -> Result<(), Error>;
}

impl Exchange for OnDisk {
    fn exchange(&self, one: &Path, other: &Path) -> Result<(), Error> {
        renameat_with(CWD, one, CWD, other, RenameFlags::EXCHANGE).map_err(|errno| Error::Failed {
            operation: "exchange",
            file: one.to_owned(),
            source: errno.into(),
        })
    }

    fn link(&self, from: &Path, to: &Path) -> Result<(), Error> {
        let failed = |source| Error::Failed { operation: "link", file: to.to_owned(), source };
        std::fs::hard_link(from, to).map_err(failed)
    }
}
