//! POSIX record locks. Unlike `flock`, they tell which process holds them, on Linux and on macOS.
//!
//! A process loses such a lock when it closes any descriptor of the file, so the holder must not
//! open the file again.

use std::fs::File;
use std::io;

use nix::fcntl::{FcntlArg, fcntl};
use nix::libc;
use nix::unistd::Pid;
use rustix::fs::{FlockOperation, fcntl_lock};
use rustix::io::Errno;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Holder {
    Process(Pid),
    /// The process is in another PID namespace or on another machine.
    Unknown,
}

/// Returns `false` if another process holds the lock.
pub(in crate::cmd::serve) fn try_lock(file: &File) -> io::Result<bool> {
    match fcntl_lock(file, FlockOperation::NonBlockingLockExclusive) {
        Ok(()) => Ok(true),
        Err(Errno::AGAIN | Errno::ACCESS) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

pub(super) fn holder(file: &File) -> io::Result<Option<Holder>> {
    let mut lock = libc::flock {
        l_type: libc::F_RDLCK as _,
        l_whence: libc::SEEK_SET as _,
        l_start: 0,
        l_len: 0,
        l_pid: 0,
    };
    fcntl(file, FcntlArg::F_GETLK(&mut lock))?;
    if i64::from(lock.l_type) == i64::from(libc::F_UNLCK) {
        return Ok(None);
    }
    Ok(match lock.l_pid {
        pid @ 1.. => Some(Holder::Process(Pid::from_raw(pid))),
        _ => Some(Holder::Unknown),
    })
}
