//! The private directory of a temporary server.
//!
//! Its generated certificates must keep their paths across `ekd restart`. Each process that needs
//! the directory therefore holds a shared lock on it, and the last one removes it.

use std::fs::{self, File, Permissions, TryLockError};
use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use super::error::Error;

/// The subdirectory with the generated certificates.
const CERTIFICATES: &str = "fixtures";

/// The subdirectory that is the data directory.
pub(super) const DATA_DIR: &str = "data";

/// The subdirectory in which `ekd reset` builds a store. A data directory has it too.
pub(super) const RESET_DIR: &str = "member.reset";
const PREFIX: &str = "ekd-";

/// Removes the directory of a server, unless a process still needs it. A failure leaves only litter.
pub(super) fn remove_if_abandoned(path: &Path) {
    let is_ours =
        path.file_name().is_some_and(|it| it.as_encoded_bytes().starts_with(PREFIX.as_bytes()));
    if is_ours
        && let Ok(lock) = File::open(path)
        && lock.try_lock().is_ok()
    {
        let _ = fs::remove_dir_all(path);
    }
}

pub(super) fn private_temp_dir() -> Result<TempDir, Error> {
    let mode = Permissions::from_mode(0o700);
    tempfile::Builder::new().prefix(PREFIX).permissions(mode).tempdir().map_err(Error::TempDir)
}

pub(super) struct TemporaryDir {
    path: PathBuf,
    /// `None` once the directory is released.
    lock: Option<File>,
    /// Whether the data in the directory belongs to this process.
    owns_data: bool,
}

impl TemporaryDir {
    /// Creates a directory, or takes over that of a server that has stopped.
    pub(super) fn for_server(inherited: Option<&Path>) -> Result<Self, Error> {
        let path = match inherited {
            Some(path) => path.to_owned(),
            None => private_temp_dir()?.keep(),
        };
        let mut directory = Self::hold(&path).map_err(Error::TempDir)?;
        directory.owns_data = true;
        // Remove any data that a killed server has left.
        directory.remove_data().map_err(Error::TempDir)?;
        Ok(directory)
    }

    /// Keeps the certificates of a running server from being removed.
    pub(super) fn hold(path: &Path) -> io::Result<Self> {
        let lock = File::open(path)?;
        // Not every file system has locks, and only a restart needs this one.
        let _ = lock.try_lock_shared();
        Ok(Self { path: path.to_owned(), lock: Some(lock), owns_data: false })
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// Like dropping the value, but reports a failure.
    pub(super) fn close(mut self) -> io::Result<()> {
        self.release()
    }

    fn release(&mut self) -> io::Result<()> {
        let Some(lock) = self.lock.take() else { return Ok(()) };
        if self.owns_data {
            self.remove_data()?;
        }
        let _ = lock.unlock();
        match lock.try_lock() {
            Err(TryLockError::WouldBlock) => Ok(()),
            _ => fs::remove_dir_all(&self.path),
        }
    }

    fn remove_data(&self) -> io::Result<()> {
        for entry in fs::read_dir(&self.path)? {
            let entry = entry?;
            if entry.file_name() == CERTIFICATES || entry.file_name() == RESET_DIR {
                continue;
            }
            if entry.file_type()?.is_dir() {
                fs::remove_dir_all(entry.path())?;
            } else {
                fs::remove_file(entry.path())?;
            }
        }
        Ok(())
    }
}

impl Drop for TemporaryDir {
    fn drop(&mut self) {
        // Ignore a failure. Another error is already on its way to the user, or `close` has
        // reported this one.
        let _ = self.release();
    }
}
