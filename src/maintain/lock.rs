//! Opens and locks the database of a data directory.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::base::disk::{self, Handle, Lock, Open, Storage};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Access {
    Read,
    Write,
}

/// A database could not be opened and locked.
#[derive(Debug, thiserror::Error)]
pub enum LockError {
    #[error("stat {}: no such file or directory", path.display())]
    Missing { path: PathBuf },
    #[error(transparent)]
    Disk(#[from] disk::Error),
}

impl LockError {
    /// Returns whether waiting for the lock timed out.
    pub fn is_locked(&self) -> bool {
        matches!(self, Self::Disk(disk::Error::Locked { .. }))
    }
}

/// Opens and locks the database at `path`.
///
/// Like bbolt, this tries the lock every 50 ms. A `wait` of zero waits forever.
pub(super) fn lock_database(
    storage: &dyn Storage,
    path: &Path,
    access: Access,
    wait: Duration,
) -> Result<Arc<dyn Handle>, LockError> {
    const RETRY_INTERVAL: Duration = Duration::from_millis(50);
    let (open, lock) = match access {
        Access::Read => (Open::Read, Lock::DatabaseShared),
        Access::Write => (Open::Write, Lock::Database),
    };
    let start = Instant::now();
    loop {
        if storage.kind(path)?.is_none() {
            return Err(LockError::Missing { path: path.to_owned() });
        }
        let file = storage.open(path, open)?;
        while !file.try_lock(lock)? {
            if !wait.is_zero() && start.elapsed() + RETRY_INTERVAL > wait {
                return Err(disk::Error::Locked { file: path.to_owned() }.into());
            }
            std::thread::sleep(RETRY_INTERVAL);
        }
        // A defragmentation may have replaced the file during the wait. If so, lock the new file.
        if file.is_current()? {
            return Ok(file);
        }
    }
}
