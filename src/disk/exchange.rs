//! Swaps two directories atomically.

use std::path::Path;

use rustix::fs::{CWD, RenameFlags, renameat_with};

use super::{Error, OnDisk, Storage};

/// A [`Storage`] that can swap two entries of one directory.
pub(crate) trait Exchange: Storage {
    /// Gives each path the content of the other. Both names exist at all times, even after a crash.
    ///
    /// Fails with `InvalidInput` or `Unsupported` on a file system that cannot do that, such as NFS.
    fn exchange(&self, one: &Path, other: &Path) -> Result<(), Error>;
}

impl Exchange for OnDisk {
    fn exchange(&self, one: &Path, other: &Path) -> Result<(), Error> {
        renameat_with(CWD, one, CWD, other, RenameFlags::EXCHANGE).map_err(|errno| Error::Failed {
            operation: "exchange",
            file: one.to_owned(),
            source: errno.into(),
        })
    }
}
