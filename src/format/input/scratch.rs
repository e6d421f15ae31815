//! Private temporary directories.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use crate::base::os::temporary_path::TemporaryPath;

/// A directory of mode 0700 that is removed on drop, or when a signal ends the process.
#[derive(Debug)]
pub(crate) struct Scratch(TemporaryPath);

impl Scratch {
    pub(crate) fn new(parent: &Path) -> io::Result<Self> {
        let ((), path) = TemporaryPath::create(|| {
            let directory = tempfile::Builder::new()
                .prefix("etcdkit-")
                .rand_bytes(12)
                .permissions(Permissions::from_mode(0o700))
                .tempdir_in(fs::canonicalize(parent)?)?;
            Ok(((), directory.keep()))
        })?;
        Ok(Self(path))
    }

    pub(crate) fn path(&self) -> &Path {
        &self.0
    }

    /// Runs `create` so that it cannot race with the removal after a signal.
    pub(super) fn modify<T>(&self, create: impl FnOnce() -> T) -> T {
        self.0.modify(create)
    }
}
