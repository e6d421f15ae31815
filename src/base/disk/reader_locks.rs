//! Lets a reader give up its shared locks while it waits for the user, so that a server can start.
//!
//! One read holds several locks, which different layers take. They are therefore listed for the
//! whole process. Anything that was read after [`release`] counts only if a later [`check`] or
//! [`retake`] succeeds.

use std::fs::File;
use std::io;
use std::os::fd::{AsRawFd, RawFd};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::SystemTime;

use rustix::fs::{FlockOperation, flock};

/// Covers both meta pages of a database, for every page size up to 64 KiB.
const HEAD_BYTES: u64 = 128 << 10;

/// `None` until [`track`] is called.
static LOCKS: Mutex<Option<Vec<ReaderLock>>> = Mutex::new(None);

/// A writer took a database while its reader had released the lock.
#[derive(Debug, Clone, thiserror::Error)]
#[error("{} was opened for writing while this command waited", .0.display())]
pub(crate) struct DatabaseTaken(PathBuf);

struct ReaderLock {
    /// The descriptor that took the lock.
    owner: RawFd,
    /// A duplicate of that descriptor, which shares its lock.
    file: File,
    path: PathBuf,
    /// Present while the lock is released.
    released: Option<FileVersion>,
}

/// The time shows any write. The meta pages show a commit even if the clock is coarse.
#[derive(PartialEq, Eq)]
struct FileVersion {
    length: u64,
    modified: SystemTime,
    head: Vec<u8>,
}

impl FileVersion {
    fn of(file: &File) -> io::Result<Self> {
        let metadata = file.metadata()?;
        let mut head = vec![0; metadata.len().min(HEAD_BYTES) as usize];
        file.read_exact_at(&mut head, 0)?;
        Ok(Self { length: metadata.len(), modified: metadata.modified()?, head })
    }
}

impl ReaderLock {
    fn check(&self) -> Result<(), DatabaseTaken> {
        let Some(before) = &self.released else { return Ok(()) };
        match FileVersion::of(&self.file) {
            Ok(now) if now == *before => Ok(()),
            _ => Err(DatabaseTaken(self.path.clone())),
        }
    }
}

fn locks() -> MutexGuard<'static, Option<Vec<ReaderLock>>> {
    LOCKS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Makes [`release`] cover the shared locks that this process takes from now on.
pub(crate) fn track() {
    locks().get_or_insert_default();
}

/// A lock whose descriptor cannot be duplicated is never released, which is safe for the reader.
pub(super) fn add(owner: &File, path: &Path) {
    if let Some(locks) = locks().as_mut()
        && let Ok(file) = owner.try_clone()
    {
        let path = path.to_owned();
        locks.push(ReaderLock { owner: owner.as_raw_fd(), file, path, released: None });
    }
}

pub(super) fn remove(owner: &File) {
    if let Some(locks) = locks().as_mut() {
        locks.retain(|lock| lock.owner != owner.as_raw_fd());
    }
}

/// Releases every tracked lock that is still held.
pub(crate) fn release() {
    for lock in locks().iter_mut().flatten().filter(|lock| lock.released.is_none()) {
        if let Ok(version) = FileVersion::of(&lock.file)
            && flock(&lock.file, FlockOperation::NonBlockingUnlock).is_ok()
        {
            lock.released = Some(version);
        }
    }
}

/// Fails if a database has changed since its lock was released.
pub(crate) fn check() -> Result<(), DatabaseTaken> {
    locks().iter().flatten().try_for_each(ReaderLock::check)
}

/// Takes the released locks again. Fails if a writer has a database, or has changed it.
pub(crate) fn retake() -> Result<(), DatabaseTaken> {
    for lock in locks().iter_mut().flatten().filter(|lock| lock.released.is_some()) {
        if flock(&lock.file, FlockOperation::NonBlockingLockShared).is_err() {
            return Err(DatabaseTaken(lock.path.clone()));
        }
        let checked = lock.check();
        lock.released = None;
        checked?;
    }
    Ok(())
}
