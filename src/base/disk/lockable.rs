//! Advisory file locks.

use std::fs::File;
use std::io;
use std::ops::Deref;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use rustix::fs::{FlockOperation, flock};
use rustix::io::Errno;

use super::{Error, Lock, reader_locks};

/// A file that explicitly releases its locks when it is dropped. A [`Handle`](super::Handle) shares
/// this value with each [`Window`](super::Window) that it creates.
///
/// Closing the file is not enough. If another thread has just forked, the child process shares the
/// open file, and would keep it locked until the child calls `exec`.
#[derive(Debug)]
pub struct Lockable {
    file: File,
    locked: AtomicBool,
}

impl From<File> for Lockable {
    fn from(file: File) -> Self {
        Self { file, locked: AtomicBool::new(false) }
    }
}

impl Deref for Lockable {
    type Target = File;

    fn deref(&self) -> &File {
        &self.file
    }
}

impl Drop for Lockable {
    fn drop(&mut self) {
        if *self.locked.get_mut() {
            reader_locks::remove(&self.file);
            // If an unlock fails, the lock ends when the last descriptor is closed.
            let _ = flock(&self.file, FlockOperation::NonBlockingUnlock);
            let _ = ofd_lock(&self.file, LockAction::Unlock);
        }
    }
}

impl Lockable {
    /// Tries to take a lock without waiting. Returns false if a conflicting lock is held.
    pub(super) fn try_lock(&self, lock: Lock) -> io::Result<bool> {
        let locked = match lock {
            Lock::Database => flock(&self.file, FlockOperation::NonBlockingLockExclusive),
            Lock::DatabaseShared => flock(&self.file, FlockOperation::NonBlockingLockShared),
            Lock::Segment => ofd_lock(&self.file, LockAction::Exclusive),
        };
        let locked = may_proceed(lock, locked)?;
        self.locked.fetch_or(locked, Ordering::Relaxed);
        Ok(locked)
    }

    /// Tries to take a shared lock without waiting. Returns false if a writer holds the file.
    pub fn try_lock_shared(&self, path: &Path) -> Result<bool, Error> {
        let failed = |source| Error::Io { file: path.to_owned(), source };
        let is_locked = self.try_lock(Lock::DatabaseShared).map_err(failed)?;
        if is_locked {
            reader_locks::add(&self.file, path);
        }
        Ok(is_locked)
    }

    /// Returns whether a server holds the lock of this WAL segment. This takes no lock, because a
    /// server that cannot lock its WAL fails to start. It is always false outside Linux.
    pub(crate) fn has_segment_writer(&self) -> bool {
        is_ofd_locked(&self.file)
    }

    /// Waits for a shared lock, polling every 50 ms like bbolt. A zero `timeout` waits forever.
    pub fn lock_shared_within(&self, path: &Path, timeout: Duration) -> Result<(), Error> {
        const PAUSE: Duration = Duration::from_millis(50);
        let start = Instant::now();
        while !self.try_lock_shared(path)? {
            if !timeout.is_zero() && start.elapsed() + PAUSE > timeout {
                return Err(Error::Locked { file: path.to_owned() });
            }
            std::thread::sleep(PAUSE);
        }
        Ok(())
    }
}

/// Converts the result of a lock call to whether the caller may proceed.
///
/// If the filesystem does not support locks, a reader proceeds, because it validates what it reads.
/// A writer gets an error, because another writer may be active.
fn may_proceed(lock: Lock, result: Result<(), Errno>) -> io::Result<bool> {
    match result {
        Ok(()) => Ok(true),
        Err(Errno::WOULDBLOCK | Errno::ACCESS) => Ok(false),
        Err(Errno::NOTSUP | Errno::NOLCK | Errno::NOSYS) if lock == Lock::DatabaseShared => {
            Ok(true)
        }
        Err(errno) => Err(errno.into()),
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LockAction {
    Exclusive,
    Unlock,
}

/// Takes or releases the open file description (OFD) lock that etcd uses for WAL segments.
#[cfg(any(target_os = "linux", target_os = "android"))]
fn ofd_lock(file: &File, action: LockAction) -> Result<(), Errno> {
    use nix::fcntl::{FcntlArg, fcntl};
    let kind = match action {
        LockAction::Exclusive => nix::libc::F_WRLCK,
        LockAction::Unlock => nix::libc::F_UNLCK,
    };
    match fcntl(file, FcntlArg::F_OFD_SETLK(&whole_file(kind))) {
        Ok(_) => Ok(()),
        // Old kernels have no OFD locks. Fall back to `flock`, as etcd does.
        Err(nix::errno::Errno::EINVAL) => flock_as(file, action),
        Err(errno) => Err(Errno::from_raw_os_error(errno as i32)),
    }
}

#[cfg(any(target_os = "linux", target_os = "android"))]
fn is_ofd_locked(file: &File) -> bool {
    use nix::fcntl::{FcntlArg, fcntl};
    let mut lock = whole_file(nix::libc::F_RDLCK);
    fcntl(file, FcntlArg::F_OFD_GETLK(&mut lock)).is_ok()
        && i32::from(lock.l_type) != nix::libc::F_UNLCK
}

#[cfg(any(target_os = "linux", target_os = "android"))]
fn whole_file(kind: nix::libc::c_int) -> nix::libc::flock {
    nix::libc::flock {
        l_type: kind as _,
        l_whence: nix::libc::SEEK_SET as _,
        l_start: 0,
        l_len: 0,
        l_pid: 0,
    }
}

#[cfg(not(any(target_os = "linux", target_os = "android")))]
fn is_ofd_locked(_file: &File) -> bool {
    false
}

#[cfg(not(any(target_os = "linux", target_os = "android")))]
fn ofd_lock(file: &File, action: LockAction) -> Result<(), Errno> {
    flock_as(file, action)
}

fn flock_as(file: &File, action: LockAction) -> Result<(), Errno> {
    match action {
        LockAction::Exclusive => flock(file, FlockOperation::NonBlockingLockExclusive),
        LockAction::Unlock => flock(file, FlockOperation::NonBlockingUnlock),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::disk::{OnDisk, Open, Storage, open_read_only};

    /// These errors occur on a network filesystem whose lock service is down.
    #[test]
    fn only_a_reader_proceeds_without_lock_support() {
        for errno in [Errno::NOLCK, Errno::NOTSUP, Errno::NOSYS] {
            assert!(may_proceed(Lock::DatabaseShared, Err(errno)).unwrap());
            for writes in [Lock::Database, Lock::Segment] {
                assert!(may_proceed(writes, Err(errno)).is_err(), "{errno}");
            }
        }
    }

    /// A duplicated descriptor stands in for a child that was forked while the lock was held.
    #[test]
    fn lock_is_released_on_drop_despite_an_inherited_descriptor() {
        for lock in [Lock::Database, Lock::DatabaseShared, Lock::Segment] {
            let dir = tempfile::tempdir().unwrap();
            let path = dir.path().join("db");
            let rival = if lock == Lock::Segment { lock } else { Lock::Database };
            for no_mmap in [false, true] {
                let storage = OnDisk { no_mmap, locks: false };
                let is_free = || {
                    // If this handle fails to get the lock, closing it must leave the lock held.
                    storage.open(&path, Open::Write).unwrap().try_lock(rival).unwrap()
                };
                let held = storage.open(&path, Open::OrCreate(0o600)).unwrap();
                assert!(held.try_lock(lock).unwrap());
                let inherited = held.file().unwrap().try_clone().unwrap();
                let renamed = held.named(&dir.path().join("new"));
                let window = held.window(4096).unwrap();
                drop(held);
                assert!(!is_free(), "{lock:?}: held by the renamed handle");
                drop(renamed);
                assert!(!is_free() && !is_free(), "{lock:?}: held by the window");
                drop(window);
                assert!(is_free(), "{lock:?}");
                drop(inherited);
            }
        }
    }

    #[test]
    fn read_only_lock_is_released_on_drop() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("db");
        let writer = OnDisk::default().open(&path, Open::New(0o600)).unwrap();
        let reader = open_read_only(&path).unwrap();
        assert!(reader.try_lock_shared(&path).unwrap());
        let inherited = reader.try_clone().unwrap();
        assert!(!writer.try_lock(Lock::Database).unwrap());
        drop(reader);
        assert!(writer.try_lock(Lock::Database).unwrap());
        drop(inherited);
    }
}
