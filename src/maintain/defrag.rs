//! Rewrites a data directory's database without its free pages.
//!
//! ```text
//!  lock db -> copy to db.tmp.defrag -> sync -> lock the copy -> rename -> sync the directory
//! ```
//! A crash before the rename leaves the old database and a temporary file, which the next run
//! removes. The copy gets the mode and owner of the old file. Unlike etcd, this syncs the directory
//! after the rename.

use std::io::ErrorKind;
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use super::lock::{Access, LockError, lock_database};
use crate::base::disk::{self, Handle, Lock, Open, Storage, parent_of, with_suffix};
use crate::format::bolt::{self, BulkBuilder, Reader};
use crate::format::data_dir::DataDir;

/// A defragmentation failed. The database is unchanged, except after [`DefragError::Unsynced`].
#[derive(Debug, thiserror::Error)]
pub enum DefragError {
    #[error(transparent)]
    Lock(#[from] LockError),
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(transparent)]
    Read(#[from] bolt::Error),
    #[error(transparent)]
    Write(#[from] bolt::WriteError),
    /// The copy replaced the database, but the rename may not be durable.
    #[error("{}: defragmented, but a power loss may bring the old file back: {source}", file.display())]
    Unsynced { file: PathBuf, source: disk::Error },
}

impl DefragError {
    /// Returns whether waiting for the database's lock timed out.
    pub fn is_locked(&self) -> bool {
        matches!(self, Self::Lock(error) if error.is_locked())
    }

    /// Returns the underlying disk error, if there is one.
    pub fn disk(&self) -> Option<&disk::Error> {
        match self {
            Self::Disk(error) | Self::Lock(LockError::Disk(error)) => Some(error),
            Self::Read(error) => error.disk(),
            Self::Write(error) => error.disk(),
            Self::Lock(_) | Self::Unsynced { .. } => None,
        }
    }
}

/// The sizes of a database, in bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DatabaseSize {
    /// The length of the file.
    pub file: u64,
    /// etcd's `dbSize`: the pages below the high-water mark.
    pub allocated: u64,
    /// etcd's `dbSizeInUse`.
    pub in_use: u64,
}

/// The sizes before and after a defragmentation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Defragmented {
    pub before: DatabaseSize,
    pub after: DatabaseSize,
}

/// Defragments the database of `directory`.
///
/// `wait` is the timeout for the database's lock. Zero waits forever.
///
/// # Errors
/// An error leaves the database unchanged, except for [`DefragError::Unsynced`].
pub fn defrag(
    storage: &Arc<dyn Storage>,
    directory: &DataDir,
    wait: Duration,
) -> Result<Defragmented, DefragError> {
    let old = lock_database(&**storage, &directory.database(), Access::Write, wait)?;
    // If the database is a symlink, replace its target, so that the data stays on that volume.
    let path =
        if old.path().is_symlink() { storage.resolve(old.path()) } else { old.path().into() };
    let length = old.length()?;
    let image = old.window(length)?;
    let reader = Reader::open(&*image)?;
    let page_size = u64::from(reader.page_size());
    let pages = bolt::check::check(&*image)?;
    let before = DatabaseSize {
        file: length,
        allocated: pages.present * page_size,
        in_use: pages.in_use * page_size,
    };
    let copy = with_suffix(&path, ".tmp.defrag");
    // Remove a leftover copy. A directory at this path is an error, because it cannot be a copy.
    match storage.remove(&copy) {
        Err(disk::Error::Failed { source, .. }) if source.kind() == ErrorKind::NotFound => {}
        removed => removed?,
    }
    let file = storage.open(&copy, Open::New(0o600))?;
    let after = match replace_with_copy(&**storage, &reader, &file, &copy, &path) {
        Ok(after) => after,
        Err(error) => {
            // Report the original error, even if the cleanup also fails.
            let _ = storage.remove(&copy);
            return Err(error);
        }
    };
    storage
        .sync_dir(parent_of(&path))
        .map_err(|source| DefragError::Unsynced { file: path.clone(), source })?;
    Ok(Defragmented { before, after })
}

/// Copies the database into `file`, which is open at `copy`, and renames that to `path`.
fn replace_with_copy(
    storage: &dyn Storage,
    reader: &Reader<'_>,
    file: &Arc<dyn Handle>,
    copy: &Path,
    path: &Path,
) -> Result<DatabaseSize, DefragError> {
    // Set the mode and owner first, so that the syncs below make them durable too.
    copy_mode_and_owner(path, copy)?;
    let mut bulk = BulkBuilder::new(Arc::clone(file), reader.page_size());
    bulk.copy(reader.tx())?;
    // The copy's transaction IDs continue from those of the old file.
    let meta = bulk.finish_as_database(reader.tx().meta().txid)?;
    // Lock the copy before the rename, so that the database is never unlocked.
    if !file.try_lock(Lock::Database)? {
        return Err(disk::Error::Locked { file: copy.to_owned() }.into());
    }
    // The copy has no free page.
    let allocated = meta.hwm.0 * u64::from(reader.page_size());
    let size = DatabaseSize { file: file.length()?, allocated, in_use: allocated };
    storage.rename(copy, path)?;
    Ok(size)
}

/// Gives `file` the mode and owner of `original`. Does nothing if `file` is not on a real
/// filesystem.
fn copy_mode_and_owner(original: &Path, file: &Path) -> Result<(), disk::Error> {
    use ErrorKind::{NotADirectory, NotFound, PermissionDenied};
    let failed = |operation, file: &Path| {
        let file = file.to_owned();
        move |source| disk::Error::Failed { operation, file, source }
    };
    let new = match std::fs::metadata(file) {
        // The caller has just created `file`, so these errors mean that its storage is simulated.
        Err(error) if matches!(error.kind(), NotFound | PermissionDenied | NotADirectory) => {
            return Ok(());
        }
        found => found.map_err(failed("stat", file))?,
    };
    let old = std::fs::metadata(original).map_err(failed("stat", original))?;
    if (old.uid(), old.gid()) != (new.uid(), new.gid()) {
        chown(file, Some(old.uid()), Some(old.gid())).map_err(failed("chown", file))?;
    }
    let mode = std::fs::Permissions::from_mode(old.permissions().mode() & 0o7777);
    std::fs::set_permissions(file, mode).map_err(failed("chmod", file))
}
