//! Publishes a file atomically: write a temporary file, fsync it, rename it, fsync the directory.

use std::fs::{self, File, Permissions, TryLockError};
use std::io::{self, ErrorKind, Seek, Write};
use std::os::fd::AsRawFd;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use rustix::fs::{AtFlags, CWD, linkat};
use tempfile::TempPath;

use super::sync::sync_all;
use super::{FileOwner, parent_of};
use crate::base::os::temporary_path::TemporaryPath;

/// A file that appears at its path only when it is complete. Dropping it discards the content.
///
/// Several writers may use the same path at once. Each one publishes only its own content.
#[derive(Debug)]
pub(crate) struct AtomicFile {
    path: PathBuf,
    /// `None` while the file has no name. It is dropped first, while `file` still holds its lock.
    temporary: Option<TemporaryPath>,
    file: File,
    replace: bool,
    owner: Option<FileOwner>,
}

impl AtomicFile {
    /// The default mode. Only the owner can read and write the file.
    pub(crate) const PRIVATE: u32 = 0o600;

    /// Creates a file without a name, so that a killed process leaves nothing behind.
    pub(crate) fn create(path: &Path) -> io::Result<Self> {
        Ok(Self::new(path, tempfile::tempfile_in(parent_of(path))?, None))
    }

    /// Creates a file with a random temporary name, and returns that name. The umask limits `mode`.
    pub(crate) fn create_named(path: &Path, mode: u32) -> io::Result<(Self, PathBuf)> {
        let (file, name) = with_random_name(path, |name| create_new(name, mode))?;
        let copy = name.to_path_buf();
        Ok((Self::new(path, file, Some(name)), copy))
    }

    /// Uses the name `temporary` if it is free, and otherwise behaves like [`AtomicFile::create`].
    ///
    /// If an unlocked file has that name, this removes the file but does not reuse the name. The
    /// removed file may belong to a running etcdctl, which takes no lock. If the name were reused,
    /// that etcdctl would rename our unfinished file into place.
    pub(crate) fn create_at(path: &Path, temporary: &Path) -> io::Result<Self> {
        match remove_abandoned(temporary) {
            Ok(()) => return Self::create(path),
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => return Err(error),
        }
        let created = TemporaryPath::create(|| {
            let file = create_new(temporary, Self::PRIVATE)?;
            // Until the file is locked, another writer can remove it as abandoned.
            if matches!(file.try_lock(), Err(TryLockError::WouldBlock)) || !is_at(&file, temporary)
            {
                return Err(ErrorKind::AlreadyExists.into());
            }
            Ok((file, temporary.to_owned()))
        });
        match created {
            Ok((file, name)) => Ok(Self::new(path, file, Some(name))),
            Err(error) if error.kind() == ErrorKind::AlreadyExists => Self::create(path),
            Err(error) => Err(error),
        }
    }

    /// Durably replaces the file at `path` with `content`.
    pub(crate) fn write(path: &Path, content: &[u8]) -> io::Result<()> {
        let mut file = Self::create(path)?;
        file.write_all(content)?;
        file.commit()
    }

    fn new(path: &Path, file: File, temporary: Option<TemporaryPath>) -> Self {
        Self { path: path.to_owned(), file, temporary, replace: true, owner: None }
    }

    /// Makes the rename fail with [`ErrorKind::AlreadyExists`] if the path exists.
    pub(crate) fn keep_existing(mut self) -> Self {
        self.replace = false;
        self
    }

    /// Gives the file to `owner` before it gets its name.
    pub(crate) fn owned_by(mut self, owner: Option<FileOwner>) -> Self {
        self.owner = owner;
        self
    }

    fn set_owner(&self, file: &File) -> io::Result<()> {
        self.owner.map_or(Ok(()), |owner| owner.take_file(file))
    }

    pub(crate) fn file(&self) -> &File {
        &self.file
    }

    /// Publishes the file durably.
    pub(crate) fn commit(mut self) -> io::Result<()> {
        sync_all(&self.file)?;
        self.rename()?;
        self.sync_directory()
    }

    /// Renames the file into place. For durability, also do the syncs of [`AtomicFile::commit`].
    pub(crate) fn rename(&mut self) -> io::Result<()> {
        let name = match self.temporary.take() {
            Some(name) if is_at(&self.file, &name) => self.set_owner(&self.file).map(|()| name)?,
            Some(_) => return Err(io::Error::other("another program removed the temporary file")),
            None => self.link()?,
        };
        if self.replace {
            return fs::rename(&*name, &self.path);
        }
        Ok(TempPath::try_from_path(&*name)?.persist_noclobber(&self.path)?)
    }

    /// Closes the file and makes its name durable. This needs read permission on the directory.
    pub(crate) fn sync_directory(self) -> io::Result<()> {
        let directory = File::open(parent_of(&self.path));
        // Release the lock, because a reader would take it to mean that a server has the file open.
        let _ = self.file.unlock();
        sync_all(&directory?)
    }

    /// Gives an unnamed file a temporary name. Only Linux can do so without a copy.
    fn link(&mut self) -> io::Result<TemporaryPath> {
        let source = format!("/proc/self/fd/{}", self.file.as_raw_fd());
        let link = |name: &Path| Ok(linkat(CWD, &source, CWD, name, AtFlags::SYMLINK_FOLLOW)?);
        let private = self.file.set_permissions(Permissions::from_mode(Self::PRIVATE));
        if let Ok(((), name)) = private.and_then(|()| with_random_name(&self.path, link)) {
            self.set_owner(&self.file)?;
            return sync_all(&self.file).map(|()| name);
        }
        let (mut copy, name) =
            with_random_name(&self.path, |name| create_new(name, Self::PRIVATE))?;
        self.file.rewind()?;
        io::copy(&mut self.file, &mut copy)?;
        self.set_owner(&copy)?;
        sync_all(&copy).map(|()| name)
    }
}

impl Write for AtomicFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

fn create_new(path: &Path, mode: u32) -> io::Result<File> {
    File::options().write(true).create_new(true).mode(mode).open(path)
}

/// Calls `create` with an unused name in the directory of `path`.
fn with_random_name<T>(
    path: &Path,
    create: impl FnMut(&Path) -> io::Result<T>,
) -> io::Result<(T, TemporaryPath)> {
    let mut builder = tempfile::Builder::new();
    builder.prefix("etcdkit-").suffix(".part");
    TemporaryPath::create(|| Ok(builder.make_in(parent_of(path), create)?.keep()?))
}

/// Removes a temporary file, unless its writer may still be running.
fn remove_abandoned(path: &Path) -> io::Result<()> {
    if !path.symlink_metadata()?.is_file() {
        return fs::remove_file(path);
    }
    // NFS grants an exclusive lock only on a file that is open for writing.
    match File::options().write(true).open(path) {
        Ok(file) if file.try_lock().is_ok() && is_at(&file, path) => fs::remove_file(path),
        _ => Ok(()),
    }
}

/// Returns whether `path` still refers to the open `file`.
pub(crate) fn is_at(file: &File, path: &Path) -> bool {
    match (file.metadata(), path.symlink_metadata()) {
        (Ok(open), Ok(named)) => (open.dev(), open.ino()) == (named.dev(), named.ino()),
        _ => false,
    }
}
