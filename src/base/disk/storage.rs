//! The filesystem traits that writers use.
//!
//! ```text
//!            Storage (paths and directories)
//!           /             |              \
//!     OnDisk          InMemory         Simulator (injects errors and crashes from a seed)
//!        |                |                |
//!     Handle            Handle           Handle   (one open file: read_at, write_at, sync, lock)
//!        |                |                |
//!     Window            Window           Window   (an `Image` of a file that is still growing)
//! ```
//!
//! A file's contents and growth are durable after `sync_data` or `sync_all`. A truncation needs
//! `sync_all`. A created, renamed or removed name is durable after `sync_dir` on its directory.
//!
//! After a failed sync, the kernel may have dropped the unwritten data, and a later sync does not
//! write it. A writer must therefore stop using a file after the first error.

use std::ffi::OsString;
use std::fmt::Debug;
use std::fs::File;
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;

use super::{Error, Image};

/// How a file is opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Open {
    /// Opens an existing file for reading.
    Read,
    /// Opens an existing file for reading and writing.
    Write,
    /// Opens a file for reading and writing, or creates it with this mode minus the umask.
    OrCreate(u32),
    /// Creates a file with these permission bits minus the umask. Fails if it exists.
    New(u32),
}

/// The kinds of file lock that etcd uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Lock {
    /// `flock(LOCK_EX)`, which bbolt takes on a database that it writes.
    Database,
    /// `flock(LOCK_SH)`, which a reader takes on a database to keep writers out.
    DatabaseShared,
    /// An `F_OFD_SETLK` write lock on the whole file, which etcd takes on WAL segments. Systems
    /// without it use `flock`.
    Segment,
}

/// A directory entry.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Name {
    pub name: OsString,
    pub is_dir: bool,
}

/// A filesystem.
///
/// [`OnDisk`](super::OnDisk) resolves a relative path against the working directory. The in-memory
/// implementations resolve it against their root.
pub trait Storage: Send + Sync + Debug {
    fn open(&self, path: &Path, open: Open) -> Result<Arc<dyn Handle>, Error>;

    /// Renames a file or directory, atomically replacing a file or empty directory at `to`.
    fn rename(&self, from: &Path, to: &Path) -> Result<(), Error>;

    /// Removes a file.
    fn remove(&self, path: &Path) -> Result<(), Error>;

    /// Removes an empty directory.
    fn remove_dir(&self, path: &Path) -> Result<(), Error>;

    /// Creates a directory with these permission bits minus the umask. Its parent must exist.
    fn create_dir(&self, path: &Path, mode: u32) -> Result<(), Error>;

    /// Returns the entries of a directory, sorted by name.
    fn list(&self, path: &Path) -> Result<Vec<Name>, Error>;

    /// Makes the entries of a directory durable.
    fn sync_dir(&self, path: &Path) -> Result<(), Error>;

    /// Returns whether `path` is a directory, or `None` if it does not exist.
    fn kind(&self, path: &Path) -> Result<Option<bool>, Error>;

    /// Returns whether the path exists.
    fn exists(&self, path: &Path) -> Result<bool, Error> {
        Ok(self.kind(path)?.is_some())
    }

    /// Returns a canonical form of `path`, for comparison with other paths. Symlinks are resolved
    /// in the part of the path that exists. The default returns `path` unchanged.
    fn resolve(&self, path: &Path) -> PathBuf {
        path.to_owned()
    }

    /// Creates a directory and its missing ancestors, and syncs the parent of each.
    fn create_dir_all(&self, path: &Path, mode: u32) -> Result<(), Error> {
        if path.as_os_str().is_empty() || self.kind(path)? == Some(true) {
            return Ok(());
        }
        if let Some(parent) = path.parent() {
            self.create_dir_all(parent, mode)?;
        }
        match self.create_dir(path, mode) {
            // Another process has created the directory since the check above.
            Err(Error::Failed { source, .. })
                if source.kind() == std::io::ErrorKind::AlreadyExists
                    && self.kind(path)? == Some(true) => {}
            outcome => outcome?,
        }
        self.sync_dir(parent_of(path))
    }

    /// Makes the directory entries of `path` and of its `levels` nearest ancestors durable. An
    /// earlier process may have created them and crashed before syncing them.
    ///
    /// This syncs the parent of `path`, and then up to `levels` directories above it. The walk
    /// stops without an error at an unreadable directory, because etcdkit cannot have created that
    /// directory. Above the parent, it also stops at a directory that is read-only or does not
    /// support fsync, because such a directory is on another mount.
    fn sync_above(&self, path: &Path, levels: usize) -> Result<(), Error> {
        use std::io::ErrorKind::{InvalidInput, PermissionDenied, ReadOnlyFilesystem};
        let mut at = path;
        for level in 0..=levels {
            let parent = parent_of(at);
            match self.sync_dir(parent) {
                Err(Error::Failed { source, .. })
                    if source.kind() == PermissionDenied
                        || level > 0
                            && matches!(source.kind(), InvalidInput | ReadOnlyFilesystem) =>
                {
                    return Ok(());
                }
                outcome => outcome?,
            }
            if parent == Path::new(".") || parent == at {
                return Ok(());
            }
            at = parent;
        }
        Ok(())
    }

    /// Removes a file, or a directory with its contents. A missing path is not an error.
    fn remove_all(&self, path: &Path) -> Result<(), Error> {
        match self.kind(path)? {
            None => Ok(()),
            Some(false) => self.remove(path),
            Some(true) => {
                for entry in self.list(path)? {
                    self.remove_all(&path.join(entry.name))?;
                }
                self.remove_dir(path)
            }
        }
    }
}

/// Returns the directory that contains `path`, which is `.` for a bare file name.
pub(crate) fn parent_of(path: &Path) -> &Path {
    match path.parent() {
        Some(parent) if !parent.as_os_str().is_empty() => parent,
        Some(_) => Path::new("."),
        None => path,
    }
}

/// Resolves `.` and `..` lexically, like Go's `filepath.Clean`.
pub(crate) fn clean(path: &Path) -> PathBuf {
    let mut clean = PathBuf::new();
    for part in path.components() {
        match part {
            Component::CurDir => {}
            Component::ParentDir if clean.file_name().is_some() => drop(clean.pop()),
            Component::ParentDir if clean.has_root() => {}
            other => clean.push(other),
        }
    }
    if clean.as_os_str().is_empty() { PathBuf::from(".") } else { clean }
}

/// Appends `suffix` to the last component of `path`, ignoring a trailing slash.
pub(crate) fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.file_name().unwrap_or_default().to_owned();
    name.push(suffix);
    path.with_file_name(name)
}

/// Yields `NAME.SUFFIX`, `NAME.2.SUFFIX` and so on without end. `suffix` includes its dot.
pub(crate) fn numbered_paths(path: &Path, suffix: &str) -> impl Iterator<Item = PathBuf> {
    (1_u64..).map(move |number| match number {
        1 => with_suffix(path, suffix),
        _ => with_suffix(path, &format!(".{number}{suffix}")),
    })
}

/// Appends `suffix` to the file name, and also a number if that path is taken.
pub(crate) fn unused_path(path: &Path, suffix: &str, is_taken: impl Fn(&Path) -> bool) -> PathBuf {
    numbered_paths(path, suffix).find(|path| !is_taken(path)).expect("the numbers do not end")
}

/// One open file.
pub trait Handle: Send + Sync + Debug {
    /// Returns the path that the file was opened with. A rename does not change it.
    fn path(&self) -> &Path;

    /// Returns a handle to the same open file and locks, under the file's new `path`.
    fn named(&self, path: &Path) -> Arc<dyn Handle>;

    /// Returns whether the handle's path still refers to this file.
    fn is_current(&self) -> Result<bool, Error> {
        Ok(true)
    }

    /// Returns the current length in bytes.
    fn length(&self) -> Result<u64, Error>;

    /// Reads into `buffer` from `offset`, and returns the number of bytes read. The count is short
    /// only at the end of the file.
    fn read_at(&self, buffer: &mut [u8], offset: u64) -> Result<usize, Error>;

    /// Writes all of `bytes` at `offset`, and extends the file if necessary. After an error, any
    /// part of them may have been written.
    fn write_at(&self, bytes: &[u8], offset: u64) -> Result<(), Error>;

    /// Copies up to `length` bytes at `offset` in `source` to the same offset in this file. Returns
    /// the number of bytes copied, which is short only at the end of `source`.
    ///
    /// An error names the file that failed. If either file could be the cause, it names this file.
    fn copy_from(&self, source: &dyn Handle, offset: u64, length: u64) -> Result<u64, Error> {
        copy_buffered(self, source, offset, length)
    }

    /// Returns the underlying file, if this handle is on the real filesystem.
    fn file(&self) -> Option<&File> {
        None
    }

    /// Truncates the file, or extends it with a hole.
    fn set_length(&self, length: u64) -> Result<(), Error>;

    /// Reserves disk space for the first `length` bytes, and extends the file if necessary. If the
    /// filesystem cannot reserve space, this just extends the file, as etcd does.
    fn allocate(&self, length: u64) -> Result<(), Error>;

    /// Calls `fdatasync`, which syncs the data and the metadata needed to read it.
    fn sync_data(&self) -> Result<(), Error>;

    /// Calls `fsync`, which syncs the data and all metadata.
    fn sync_all(&self) -> Result<(), Error>;

    /// Tries to take a lock without waiting. Returns false if a conflicting lock is held.
    ///
    /// The lock is released when the handle is dropped. On the real filesystem and in the
    /// simulator, each [`Window`] that the handle created also keeps the lock held.
    fn try_lock(&self, lock: Lock) -> Result<bool, Error>;

    /// Returns an image of the file that can grow with it, up to `reserve` bytes.
    fn window(&self, reserve: u64) -> Result<Arc<dyn Window>, Error>;
}

pub(super) fn copy_buffered(
    target: &(impl Handle + ?Sized),
    source: &dyn Handle,
    offset: u64,
    length: u64,
) -> Result<u64, Error> {
    // The buffer is small enough to stay in the CPU cache.
    let mut chunk = [0; 64 << 10];
    let mut copied = 0;
    while copied < length {
        let size = usize::try_from(length - copied).map_or(chunk.len(), |l| l.min(chunk.len()));
        let count = source.read_at(&mut chunk[..size], offset + copied)?;
        target.write_at(&chunk[..count], offset + copied)?;
        copied += count as u64;
        if count < size {
            break;
        }
    }
    Ok(copied)
}

/// An image of a file that is still being written.
///
/// The writer must not modify bytes that a reader holds, and must not truncate the file below the
/// window's length.
pub trait Window: Image {
    /// Extends the window to the file's current length, and returns the window's new length. A file
    /// that outgrows the reservation needs a new window.
    fn extend(&self) -> Result<u64, Error>;
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::disk::{InMemory, OnDisk, Simulator};

    fn check_contract(storage: &dyn Storage, root: &Path) {
        let wal = root.join("member/wal");
        storage.create_dir_all(&wal, 0o700).unwrap();
        storage.create_dir_all(&wal, 0o700).unwrap();
        let path = wal.join("0.tmp");
        assert!(storage.open(&path, Open::Write).is_err());
        assert!(!storage.exists(&path).unwrap());
        let file = storage.open(&path, Open::New(0o600)).unwrap();
        assert!(storage.open(&path, Open::New(0o600)).is_err());
        assert_eq!(storage.kind(&path).unwrap(), Some(false));

        file.allocate(1000).unwrap();
        file.allocate(10).unwrap();
        assert_eq!(file.length().unwrap(), 1000);
        let window = file.window(4096).unwrap();
        assert_eq!(window.len(), 1000);
        file.write_at(b"hello", 998).unwrap();
        assert_eq!(window.bytes(998, 2).unwrap(), &b"he"[..]);
        assert!(window.bytes(998, 5).is_err(), "not visible before `extend`");
        assert_eq!(window.extend().unwrap(), 1003);
        assert_eq!(window.bytes(998, 5).unwrap(), &b"hello"[..]);
        file.set_length(5000).unwrap();
        assert_eq!(window.extend().unwrap(), 4096, "never more than was reserved");
        drop(window);
        file.set_length(1001).unwrap();
        file.set_length(1004).unwrap();
        file.sync_data().unwrap();
        file.sync_all().unwrap();
        let mut buffer = [9; 10];
        assert_eq!(file.read_at(&mut buffer, 998).unwrap(), 6);
        assert_eq!(buffer, *b"hel\0\0\0\x09\x09\x09\x09");
        assert_eq!(file.read_at(&mut buffer, 1004).unwrap(), 0);
        assert_eq!(file.read_at(&mut buffer, 9000).unwrap(), 0);

        let second = storage.open(&path, Open::Write).unwrap();
        assert!(file.try_lock(Lock::Segment).unwrap());
        assert!(file.try_lock(Lock::Segment).unwrap(), "held already");
        assert!(!second.try_lock(Lock::Segment).unwrap());
        drop(file);
        assert!(second.try_lock(Lock::Segment).unwrap(), "released with the handle");
        let third = storage.open(&path, Open::Write).unwrap();
        assert!(second.try_lock(Lock::DatabaseShared).unwrap());
        assert!(third.try_lock(Lock::DatabaseShared).unwrap());
        assert!(!third.try_lock(Lock::Database).unwrap());

        let named = wal.join("0.wal");
        storage.rename(&path, &named).unwrap();
        let renamed = second.named(&named);
        assert_eq!(renamed.path(), named);
        drop(second);
        let fourth = storage.open(&named, Open::Write).unwrap();
        assert!(
            !fourth.try_lock(Lock::Segment).unwrap(),
            "the renamed handle still holds the lock"
        );
        drop(renamed);
        assert!(fourth.try_lock(Lock::Segment).unwrap());
        storage.sync_dir(&wal).unwrap();
        third.write_at(b"H", 998).unwrap();
        let reader = storage.open(&named, Open::Read).unwrap();
        reader.read_at(&mut buffer[..1], 998).unwrap();
        assert_eq!(buffer[0], b'H');
        let error = reader.write_at(b"x", 0).unwrap_err().to_string();
        assert!(error.contains("0.wal: write: "), "{error}");

        let other = root.join("member/wal.tmp");
        storage.create_dir(&other, 0o700).unwrap();
        assert!(storage.create_dir(&other, 0o700).is_err());
        assert!(storage.rename(&other, &wal).is_err(), "a non-empty directory is not replaced");
        storage.open(&other.join("1.wal"), Open::OrCreate(0o600)).unwrap();
        storage.remove_all(&wal).unwrap();
        storage.remove_all(&wal).unwrap();
        storage.rename(&other, &wal).unwrap();
        let names = storage.list(&wal).unwrap();
        assert_eq!(names, [Name { name: "1.wal".into(), is_dir: false }]);
        assert!(storage.remove_dir(&wal).is_err());
        storage.remove(&wal.join("1.wal")).unwrap();
        assert!(storage.remove(&wal.join("1.wal")).is_err());
        storage.remove_dir(&wal).unwrap();
        assert!(storage.list(&wal).is_err());
        assert!(storage.sync_dir(&wal).is_err());
        let error = storage.open(&wal.join("x"), Open::New(0o600)).unwrap_err().to_string();
        assert!(error.contains("wal/x: create: "), "{error}");
    }

    #[test]
    fn on_disk_meets_the_contract() {
        for no_mmap in [false, true] {
            let dir = tempfile::tempdir().unwrap();
            check_contract(&OnDisk { no_mmap, locks: false }, dir.path());
        }
    }

    #[test]
    fn simulator_meets_the_contract() {
        check_contract(&Simulator::new(1), Path::new("/data"));
    }

    #[test]
    fn in_memory_meets_the_contract() {
        check_contract(&InMemory::new(), Path::new("/data"));
        check_contract(&InMemory::new(), Path::new(""));
    }
}
