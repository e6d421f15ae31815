//! Opens a database for reading, whether or not a server is using it.
//!
//! If the shared lock is available, the file is read under that lock. Otherwise one commit is read
//! without a lock, as the `live` module describes.

use std::borrow::Cow;
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::live::{MAX_ATTEMPTS, read_consistently};
use crate::base::disk::{self, Image, Lockable};
use crate::format::bolt::{self, Pgid, Reader, Tx, trailer};
use crate::format::data_dir::{self, DataDir, layout};

/// Options for opening a database.
#[derive(Debug, Clone)]
pub struct Opening {
    /// Read with `pread` instead of mapping the file.
    pub no_mmap: bool,
    /// How long to wait for a writer to release its lock. Zero waits forever. `None` does not wait,
    /// and reads the database while it is in use.
    pub timeout: Option<Duration>,
    /// The directory for the copy that [`with_steady_database`] makes of a database in use.
    pub temporary: PathBuf,
}

impl Default for Opening {
    fn default() -> Self {
        Self { no_mmap: false, timeout: None, temporary: PathBuf::from("/tmp") }
    }
}

/// A database could not be opened.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(transparent)]
    Bolt(#[from] bolt::Error),
    /// A compaction, or a writer other than etcd, invalidated every attempt to read.
    #[error(
        "{}: in use by a writer, which rewrote it during each of {MAX_ATTEMPTS} attempts; retry after the compaction ends, or read a snapshot from `ekctl snapshot save`", file.display()
    )]
    Busy { file: PathBuf },
    #[error("{}: in use by a writer, and copying it to {} failed: {source}; set TMPDIR to a directory with enough free space", file.display(), folder.display())]
    Copy { file: PathBuf, folder: PathBuf, source: io::Error },
}

impl OpenError {
    /// Returns whether a writer held the lock for longer than the timeout.
    pub fn is_timeout(&self) -> bool {
        matches!(self, Self::Disk(disk::Error::Locked { .. }))
    }
}

/// The file offset and the bytes of a page.
pub type Physical<'i> = (u64, Cow<'i, [u8]>);

/// An open database. See [`with_database`].
#[derive(Debug, Clone, Copy)]
pub struct Database<'i> {
    reader: Reader<'i>,
    /// The SHA-256 that `snapshot save` appends, if the file has one.
    pub trailer: Option<[u8; 32]>,
    /// Whether another process has the database open for writing.
    pub live: bool,
}

impl<'i> Database<'i> {
    fn open(image: &'i dyn Image, live: bool) -> Result<Self, OpenError> {
        Ok(Self { reader: Reader::open(image)?, trailer: trailer(image)?, live })
    }

    /// Opens an image that the caller knows will not change.
    ///
    /// # Errors
    ///
    /// Fails if neither meta page is valid.
    pub fn of(image: &'i dyn Image) -> Result<Self, OpenError> {
        Self::open(image, false)
    }

    pub fn reader(&self) -> &Reader<'i> {
        &self.reader
    }

    /// Returns a read transaction on the latest commit.
    pub fn tx(&self) -> Tx<'i> {
        self.reader.tx()
    }

    /// Returns one page without decoding it, or `None` if the file ends before the page does.
    pub fn physical_page(&self, id: Pgid) -> Result<Option<Physical<'i>>, OpenError> {
        let offset = self.reader.offset(id);
        let size = self.reader.page_size() as usize;
        match self.reader.image().bytes(offset, size) {
            Ok(bytes) => Ok(Some((offset, bytes))),
            Err(disk::Error::PastEnd { .. }) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    pub fn file(&self) -> &'i Path {
        self.reader.image().path()
    }
}

/// Returns the database file of a data directory. Any other file path is returned unchanged.
pub fn database_path(path: &Path) -> PathBuf {
    if !path.is_dir() {
        return path.to_owned();
    }
    match DataDir::open(path) {
        Ok(found) => found.database(),
        // `snap/db` is a directory instead of a file. Keep the path, so that the error names it.
        Err(_) if path.ends_with(layout::DATABASE_IN_MEMBER) => path.to_owned(),
        // Return the usual path, so that the caller's error names the missing database file.
        Err(_) => path.join(layout::DATABASE),
    }
}

/// Checks that `path` is a database, snapshot or data directory.
///
/// # Errors
///
/// Fails if the path is missing, unreadable or of another kind. The error names the kind found.
pub fn expect_database(path: &Path) -> Result<(), data_dir::Error> {
    data_dir::Kind::with_database(path).map(drop)
}

/// Opens the data directory at `path`, which may also name its `member` directory.
///
/// # Errors
///
/// Fails if the path is missing or unreadable, or is not a data directory.
pub fn expect_data_dir(path: &Path) -> Result<DataDir, data_dir::Error> {
    DataDir::open(path)
}

/// Returns the SHA-256 at the end of a snapshot.
///
/// A database's length is a multiple of 512. A file that is 32 bytes longer than such a multiple is
/// therefore assumed to end with a hash.
pub fn trailer(image: &dyn Image) -> Result<Option<[u8; 32]>, disk::Error> {
    trailer::read(image)
}

/// Returns the expected and the actual length of a database file that is too short.
pub(crate) fn truncation(file: &Path) -> Option<(u64, u64)> {
    let image = disk::Positioned::new(file, disk::open_read_only(file).ok()?).ok()?;
    let reader = Reader::open(&image).ok()?;
    let pages = reader.offset(reader.tx().meta().hwm);
    let hash = if reader.metas().copied_pages().is_some() { trailer::LENGTH } else { 0 };
    let expected = pages.saturating_add(hash);
    // A file that ends exactly after the last page is a complete database without a hash.
    (image.len() < expected && image.len() != pages).then_some((expected, image.len()))
}

/// Calls `read` on one consistent commit of a database, snapshot or data directory.
///
/// `read` should have no side effects, because it may run several times if a server is using the
/// database. The result of a run that may have seen inconsistent pages is discarded.
///
/// # Errors
///
/// Returns the error of `read`, or an [`OpenError`].
pub fn with_database<T, E: From<OpenError>>(
    path: &Path,
    opening: &Opening,
    mut read: impl FnMut(&Database<'_>) -> Result<T, E>,
) -> Result<T, E> {
    with_image(path, opening, |image, live| read(&Database::open(image, live)?))
}

/// Like [`with_database`], but calls `read` exactly once, so `read` may have side effects.
///
/// A database that is in use is first copied to [`Opening::temporary`].
pub fn with_steady_database<T, E: From<OpenError>>(
    path: &Path,
    opening: &Opening,
    read: impl FnOnce(&Database<'_>) -> Result<T, E>,
) -> Result<T, E> {
    with_steady_image(path, opening, |image, live| read(&Database::open(image, live)?))
}

/// Like [`with_database`], but passes `read` the raw bytes and a flag that is true if the file is
/// in use. This function works even if both meta pages are damaged.
pub fn with_image<T, E: From<OpenError>>(
    path: &Path,
    opening: &Opening,
    mut read: impl FnMut(&dyn Image, bool) -> Result<T, E>,
) -> Result<T, E> {
    let path = database_path(path);
    let file = disk::open_read_only(&path).map_err(OpenError::from)?;
    if lock(&path, &file, opening)? {
        return read(&*image(&path, &file, opening)?, false);
    }
    read_consistently(&path, opening, |commit| read(commit, true))
}

/// Like [`with_steady_database`], but passes `read` the raw bytes and a flag that is true if the
/// file is in use.
pub fn with_steady_image<T, E: From<OpenError>>(
    path: &Path,
    opening: &Opening,
    read: impl FnOnce(&dyn Image, bool) -> Result<T, E>,
) -> Result<T, E> {
    let path = database_path(path);
    let file = disk::open_read_only(&path).map_err(OpenError::from)?;
    if lock(&path, &file, opening)? {
        return read(&*image(&path, &file, opening)?, false);
    }
    read(&*consistent_copy(&path, opening)?, true)
}

/// Returns a private copy of one commit of a database file that a server is writing.
pub(crate) fn consistent_copy(file: &Path, opening: &Opening) -> Result<Box<dyn Image>, OpenError> {
    let folder = &opening.temporary;
    let failed = |source| OpenError::Copy { file: file.to_owned(), folder: folder.clone(), source };
    let copy = read_consistently(file, opening, |commit| commit.copy_into(folder).map_err(failed))?;
    image(file, &copy, opening)
}

/// Takes the shared lock. Returns false if a writer holds the lock and `opening.timeout` is `None`.
fn lock(path: &Path, file: &Lockable, opening: &Opening) -> Result<bool, OpenError> {
    match opening.timeout {
        None => Ok(file.try_lock_shared(path)?),
        Some(timeout) => {
            file.lock_shared_within(path, timeout)?;
            Ok(true)
        }
    }
}

/// Returns an image of `file`. The caller must keep `file` open to hold the lock.
fn image(path: &Path, file: &File, opening: &Opening) -> Result<Box<dyn Image>, OpenError> {
    Ok(disk::image(path, file, opening.no_mmap)?)
}
