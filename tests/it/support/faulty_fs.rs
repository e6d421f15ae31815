//! A storage wrapper that can skip, alter, fail or delay operations. Tests use it to simulate a
//! faulty server or a full disk.

use std::fmt::Debug;
use std::path::Path;
use std::sync::Arc;

use etcdkit::disk::{Error, Handle, Lock, Name, Open, Storage, Window};
use rustix::io::Errno;

/// What the wrapper does with an operation.
#[derive(Debug)]
pub(crate) enum Action {
    Through,
    /// Report success without performing the operation.
    Skip,
    /// Write these bytes instead.
    Instead(Vec<u8>),
    Fail(Errno),
}

/// Chooses an [`Action`] for each write, sync and allocation. Its methods may block.
pub(crate) trait FaultInjector: Send + Sync + Debug {
    fn write(&self, _path: &Path, _bytes: &[u8]) -> Action {
        Action::Through
    }

    fn sync(&self, _path: &Path) -> Action {
        Action::Through
    }

    fn sync_dir(&self, _path: &Path) -> Action {
        Action::Through
    }

    /// Called before a file is created or preallocated.
    fn grow(&self, _path: &Path) -> Action {
        Action::Through
    }

    /// Called after an attempt to lock a file has found it locked.
    fn found_locked(&self, _path: &Path) {}
}

#[derive(Debug, Clone)]
struct FaultyStorage {
    inner: Arc<dyn Storage>,
    injector: Arc<dyn FaultInjector>,
}

pub(crate) fn with_faults(
    inner: Arc<dyn Storage>,
    injector: Arc<dyn FaultInjector>,
) -> Arc<dyn Storage> {
    Arc::new(FaultyStorage { inner, injector })
}

pub(crate) fn is_wal(path: &Path) -> bool {
    path.components().any(|part| part.as_os_str() == "wal")
}

pub(crate) fn is_database(path: &Path) -> bool {
    path.file_name().is_some_and(|name| name == "db")
}

/// Calls `run`, unless `action` skips or fails the operation.
fn perform(
    action: Action,
    operation: &'static str,
    path: &Path,
    run: impl FnOnce() -> Result<(), Error>,
) -> Result<(), Error> {
    match action {
        Action::Through | Action::Instead(_) => run(),
        Action::Skip => Ok(()),
        Action::Fail(errno) => {
            Err(Error::Failed { operation, file: path.to_owned(), source: errno.into() })
        }
    }
}

#[derive(Debug)]
struct FaultyFile {
    inner: Arc<dyn Handle>,
    injector: Arc<dyn FaultInjector>,
}

impl Handle for FaultyFile {
    fn path(&self) -> &Path {
        self.inner.path()
    }

    fn named(&self, path: &Path) -> Arc<dyn Handle> {
        Arc::new(Self { inner: self.inner.named(path), injector: Arc::clone(&self.injector) })
    }

    fn is_current(&self) -> Result<bool, Error> {
        self.inner.is_current()
    }

    fn length(&self) -> Result<u64, Error> {
        self.inner.length()
    }

    fn read_at(&self, buffer: &mut [u8], offset: u64) -> Result<usize, Error> {
        self.inner.read_at(buffer, offset)
    }

    fn write_at(&self, bytes: &[u8], offset: u64) -> Result<(), Error> {
        match self.injector.write(self.path(), bytes) {
            Action::Instead(other) => self.inner.write_at(&other, offset),
            action => perform(action, "write", self.path(), || self.inner.write_at(bytes, offset)),
        }
    }

    fn set_length(&self, length: u64) -> Result<(), Error> {
        self.inner.set_length(length)
    }

    fn allocate(&self, length: u64) -> Result<(), Error> {
        let action = self.injector.grow(self.path());
        perform(action, "allocate", self.path(), || self.inner.allocate(length))
    }

    fn sync_data(&self) -> Result<(), Error> {
        let action = self.injector.sync(self.path());
        perform(action, "fdatasync", self.path(), || self.inner.sync_data())
    }

    fn sync_all(&self) -> Result<(), Error> {
        let action = self.injector.sync(self.path());
        perform(action, "fsync", self.path(), || self.inner.sync_all())
    }

    fn try_lock(&self, lock: Lock) -> Result<bool, Error> {
        let is_acquired = self.inner.try_lock(lock)?;
        if !is_acquired {
            self.injector.found_locked(self.path());
        }
        Ok(is_acquired)
    }

    fn window(&self, reserve: u64) -> Result<Arc<dyn Window>, Error> {
        self.inner.window(reserve)
    }
}

impl Storage for FaultyStorage {
    fn open(&self, path: &Path, open: Open) -> Result<Arc<dyn Handle>, Error> {
        if matches!(open, Open::New(_)) {
            perform(self.injector.grow(path), "create", path, || Ok(()))?;
        }
        let inner = self.inner.open(path, open)?;
        Ok(Arc::new(FaultyFile { inner, injector: Arc::clone(&self.injector) }))
    }

    fn rename(&self, from: &Path, to: &Path) -> Result<(), Error> {
        self.inner.rename(from, to)
    }

    fn remove(&self, path: &Path) -> Result<(), Error> {
        self.inner.remove(path)
    }

    fn remove_dir(&self, path: &Path) -> Result<(), Error> {
        self.inner.remove_dir(path)
    }

    fn create_dir(&self, path: &Path, mode: u32) -> Result<(), Error> {
        self.inner.create_dir(path, mode)
    }

    fn list(&self, path: &Path) -> Result<Vec<Name>, Error> {
        self.inner.list(path)
    }

    fn sync_dir(&self, path: &Path) -> Result<(), Error> {
        perform(self.injector.sync_dir(path), "sync", path, || self.inner.sync_dir(path))
    }

    fn kind(&self, path: &Path) -> Result<Option<bool>, Error> {
        self.inner.kind(path)
    }
}
