//! Private temporary directories that can also be removed when a signal ends the process.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

static DIRECTORIES: Mutex<Vec<PathBuf>> = Mutex::new(Vec::new());

fn directories() -> MutexGuard<'static, Vec<PathBuf>> {
    DIRECTORIES.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A directory of mode 0700 that is removed on drop.
#[derive(Debug)]
pub(crate) struct Scratch(PathBuf);

impl Scratch {
    pub(crate) fn new(parent: &Path) -> io::Result<Self> {
        let mut directories = directories();
        let path = tempfile::Builder::new()
            .prefix("etcdkit-")
            .rand_bytes(12)
            .permissions(Permissions::from_mode(0o700))
            .tempdir_in(fs::canonicalize(parent)?)?
            .keep();
        directories.push(path.clone());
        Ok(Self(path))
    }

    pub(crate) fn path(&self) -> &Path {
        &self.0
    }

    /// Runs `create` so that it cannot race with [`remove_all_before_exit`].
    pub(super) fn modify<T>(&self, create: impl FnOnce() -> T) -> T {
        let _directories = directories();
        create()
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let mut directories = directories();
        let _ = fs::remove_dir_all(&self.0);
        directories.retain(|path| *path != self.0);
    }
}

/// Removes every unpacked input. The caller must end the process afterwards.
pub(crate) fn remove_all_before_exit() {
    let directories = directories();
    for path in directories.iter() {
        let _ = fs::remove_dir_all(path);
    }
    // The lock stays held, so no other thread can create a file before the process ends.
    std::mem::forget(directories);
}
