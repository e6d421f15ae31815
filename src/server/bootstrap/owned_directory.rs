//! Keeps a server out of a directory that has replaced its own.
//!
//! A server writes through open files, but it opens, renames and removes them by path. After
//! `rm -rf` or `mv`, those paths can lead to the files of another server.

use std::fs::{File, Metadata};
use std::io::{self, ErrorKind};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use crate::base::disk::{Error, Handle, Name, Open, Storage};
use crate::format::data_dir::layout;

/// A directory that belongs to this process for as long as its lock file and its store are in it.
#[derive(Debug)]
pub(crate) struct OwnedDirectory {
    lock_path: PathBuf,
    /// The device and the inode of the lock file.
    identity: (u64, u64),
    store: OnceLock<OpenStore>,
    is_lost: AtomicBool,
}

#[derive(Debug)]
struct OpenStore {
    data_dir: PathBuf,
    inode: u64,
    /// While this is open, no other directory can get its inode.
    _directory: File,
}

impl OwnedDirectory {
    /// `lock` must stay open, so that no other file can get its inode.
    pub(crate) fn new(lock: &File, lock_path: PathBuf) -> io::Result<Arc<Self>> {
        let metadata = lock.metadata()?;
        let identity = (metadata.dev(), metadata.ino());
        let store = OnceLock::new();
        let is_lost = AtomicBool::new(false);
        Ok(Arc::new(Self { lock_path, identity, store, is_lost }))
    }

    /// From now on, the directory is also lost if the store in `data_dir` is moved or removed.
    pub(crate) fn watch_store(&self, data_dir: &Path) -> io::Result<()> {
        let directory = File::open(database_directory(data_dir))?;
        let data_dir = data_dir.to_owned();
        let inode = directory.metadata()?.ino();
        self.store.get_or_init(|| OpenStore { data_dir, inode, _directory: directory });
        Ok(())
    }

    /// Returns the value with which another process can call [`Self::is_store_gone`].
    pub(crate) fn store_inode(&self) -> Option<u64> {
        self.store.get().map(|store| store.inode)
    }

    pub(crate) fn is_store_gone(data_dir: &Path, inode: u64) -> bool {
        is_gone(database_directory(data_dir).metadata(), |found| found.ino() == inode)
    }

    /// Returns whether the lock file or the store was ever found to be missing or replaced.
    pub(crate) fn is_lost(&self) -> bool {
        let is_own_lock = |found: &Metadata| (found.dev(), found.ino()) == self.identity;
        let is_lost = is_gone(self.lock_path.symlink_metadata(), is_own_lock)
            || self.store.get().is_some_and(|it| Self::is_store_gone(&it.data_dir, it.inode));
        self.is_lost.fetch_or(is_lost, Ordering::Relaxed) || is_lost
    }
}

/// This stands for the store. A defragmentation replaces the database itself, and `member` stays
/// after `rm -r member/*`.
fn database_directory(data_dir: &Path) -> PathBuf {
    data_dir.join(layout::MEMBER).join(layout::SNAP_NAME)
}

fn is_gone(found: io::Result<Metadata>, is_own: impl Fn(&Metadata) -> bool) -> bool {
    match found {
        Ok(found) => !is_own(&found),
        // Do not count other errors, such as a denied permission, because they can be temporary.
        Err(error) => matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory),
    }
}

/// Wraps `storage`, so that it rejects every path once `directory` is lost.
pub(crate) fn guarded(
    storage: Arc<dyn Storage>,
    directory: Option<&Arc<OwnedDirectory>>,
) -> Arc<dyn Storage> {
    match directory {
        Some(directory) => Arc::new(Guarded { storage, directory: Arc::clone(directory) }),
        None => storage,
    }
}

#[derive(Debug)]
struct Guarded {
    storage: Arc<dyn Storage>,
    directory: Arc<OwnedDirectory>,
}

impl Guarded {
    fn checked(&self, path: &Path) -> Result<&dyn Storage, Error> {
        if self.directory.is_lost() {
            let source = io::Error::other("the data directory was removed or replaced");
            return Err(Error::Io { file: path.to_owned(), source });
        }
        Ok(&*self.storage)
    }
}

impl Storage for Guarded {
    fn open(&self, path: &Path, open: Open) -> Result<Arc<dyn Handle>, Error> {
        self.checked(path)?.open(path, open)
    }

    fn rename(&self, from: &Path, to: &Path) -> Result<(), Error> {
        self.checked(from)?.rename(from, to)
    }

    fn remove(&self, path: &Path) -> Result<(), Error> {
        self.checked(path)?.remove(path)
    }

    fn remove_dir(&self, path: &Path) -> Result<(), Error> {
        self.checked(path)?.remove_dir(path)
    }

    fn create_dir(&self, path: &Path, mode: u32) -> Result<(), Error> {
        self.checked(path)?.create_dir(path, mode)
    }

    fn list(&self, path: &Path) -> Result<Vec<Name>, Error> {
        self.checked(path)?.list(path)
    }

    fn sync_dir(&self, path: &Path) -> Result<(), Error> {
        self.checked(path)?.sync_dir(path)
    }

    fn kind(&self, path: &Path) -> Result<Option<bool>, Error> {
        self.checked(path)?.kind(path)
    }

    fn resolve(&self, path: &Path) -> PathBuf {
        self.storage.resolve(path)
    }

    fn remove_all(&self, path: &Path) -> Result<(), Error> {
        self.checked(path)?.remove_all(path)
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::base::disk::OnDisk;

    #[test]
    fn successor_is_left_alone() {
        let root = tempfile::tempdir().unwrap();
        let [data, lock, db, new] =
            ["data", "data/lock", "data/db", "data/new"].map(|name| root.path().join(name));
        let create = || fs::create_dir(&data).and_then(|()| File::create(&lock)).unwrap();
        let own_lock = create();
        let directory = OwnedDirectory::new(&own_lock, lock.clone()).unwrap();
        let storage = guarded(Arc::new(OnDisk::default()), Some(&directory));
        storage.open(&db, Open::New(0o600)).unwrap();

        fs::rename(&data, root.path().join("old")).unwrap();
        create();
        fs::write(&db, "successor").unwrap();
        assert!(storage.open(&db, Open::Write).is_err());
        assert!(storage.rename(&db, &new).is_err());
        assert!(storage.remove(&db).is_err());
        assert!(storage.remove_all(&data).is_err());
        assert!(storage.create_dir_all(&new, 0o700).is_err());
        assert_eq!(fs::read_dir(&data).unwrap().count(), 2);
        assert!(directory.is_lost());
    }
}
