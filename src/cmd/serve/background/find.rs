//! Finds the server of a data directory or a PID file, and stops it.

use std::fs::{File, TryLockError};
use std::io::{self, ErrorKind, Read as _};
use std::net::{Shutdown, TcpStream};
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::error::{Error, at};
use super::lock::{Holder, holder};
use super::record::Record;
use crate::base::os::procfs::innermost_pid;
use crate::deployment::local_cluster;
use crate::format::data_dir::{LOCK_FILE, layout};
use crate::server::OwnedDirectory;

/// How long a server may take to start or to stop.
pub(super) const TIMEOUT: Duration = Duration::from_secs(60);
/// How long a server may take to answer. This also covers the grace period of a shutdown.
pub(super) const SHORT_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a process that is ending may still lock the database.
pub(in crate::cmd::serve) const DATABASE_TIMEOUT: Duration = Duration::from_secs(2);
const MIN_PAUSE: Duration = Duration::from_micros(250);
const MAX_PAUSE: Duration = Duration::from_millis(5);

/// Yields at once, and then after each short pause until `timeout` has passed.
///
/// The pauses grow, because an idle server stops within a few milliseconds.
pub(super) fn attempts(timeout: Duration) -> impl Iterator<Item = ()> {
    let begun = Instant::now();
    let pause = move || {
        let waited = begun.elapsed();
        if waited >= timeout {
            return None;
        }
        std::thread::sleep((waited / 10).clamp(MIN_PAUSE, MAX_PAUSE));
        Some(())
    };
    std::iter::once(()).chain(std::iter::from_fn(pause))
}

fn open(path: &Path) -> Result<Option<File>, Error> {
    match File::open(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        file => file.map(Some).map_err(at(path)),
    }
}

/// A process that held the lock of `file` when it was found.
pub(super) struct Server {
    file: File,
    pub(super) pid: Pid,
}

impl Server {
    pub(super) fn in_directory(directory: &Path) -> Result<Option<Self>, Error> {
        let path = directory.join(LOCK_FILE);
        let Some(file) = open(&path)? else { return Ok(None) };
        match holder(&file).map_err(at(&path))? {
            Some(Holder::Process(pid)) => Ok(Some(Self { file, pid })),
            Some(Holder::Unknown) => Err(Error::Foreign(directory.to_owned())),
            None => Ok(None),
        }
    }

    /// Finds the `ekd cluster` that runs in `directory`.
    pub(super) fn of_cluster(directory: &Path) -> Result<Option<Self>, Error> {
        if !directory.join(local_cluster::LOCK_FILE).exists() {
            return Ok(None);
        }
        Self::of_pid_file(&directory.join(local_cluster::PID_FILE))
    }

    /// Finds a background server or a cluster.
    pub(super) fn of_instance(directory: &Path) -> Result<Option<Self>, Error> {
        Self::in_directory(directory)?
            .map_or_else(|| Self::of_cluster(directory), |it| Ok(Some(it)))
    }

    pub(super) fn of_pid_file(path: &Path) -> Result<Option<Self>, Error> {
        let Some(file) = open(path)? else { return Ok(None) };
        let text = io::read_to_string((&file).take(64)).unwrap_or_default();
        let pid = text.trim().parse().map_err(|_| Error::NotPidFile(path.to_owned()))?;
        let server = Self { file, pid: Pid::from_raw(pid) };
        let is_proven = server.is_running().map_err(at(path))?;
        // A process that holds this lock, but not the one that names its pid, may not be the server.
        match server.file.try_lock_shared() {
            Ok(()) => Ok(None),
            Err(TryLockError::WouldBlock) if is_proven => Ok(Some(server)),
            Err(TryLockError::WouldBlock) => Err(Error::Foreign(path.to_owned())),
            Err(TryLockError::Error(error)) => Err(at(path)(error)),
        }
    }

    pub(super) fn is_running(&self) -> io::Result<bool> {
        Ok(holder(&self.file)? == Some(Holder::Process(self.pid)))
    }

    /// Returns what the server has published, without asking whether it still answers.
    pub(super) fn read_record(&self, directory: &Path) -> Option<Record> {
        Record::read(&self.file, directory)
    }

    pub(super) fn file_owner(&self) -> io::Result<u32> {
        Ok(self.file.metadata()?.uid())
    }

    /// Returns `None` while the server starts or stops.
    pub(super) fn into_record(self, directory: &Path) -> Result<Option<Record>, Error> {
        let Some(record) = self.read_record(directory) else { return Ok(None) };
        if record.pid != self.pid.as_raw() {
            // Refuse a server in a container, because its endpoint and its paths can mean something
            // else here.
            if innermost_pid(self.pid.as_raw()) == Some(record.pid) {
                return Err(Error::InContainer { directory: directory.to_owned(), pid: self.pid });
            }
            // A new server has not yet emptied the file of a killed one.
            return Ok(None);
        }
        // A server whose data is gone does not count as ready, because it is about to stop.
        if record.store_inode.is_some_and(|inode| OwnedDirectory::is_store_gone(directory, inode)) {
            return Ok(None);
        }
        // A server keeps its lock for a moment after `kill` returns, so wait for a reaction first.
        if let Err(error) = probe(&record.endpoint)
            && matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut)
        {
            return Err(Error::Unresponsive(self.pid));
        }
        let is_ready = self.file.metadata().is_ok_and(|metadata| metadata.len() > 0);
        Ok((is_ready && self.is_running().unwrap_or(false)).then_some(record))
    }

    /// Returns when the server has released its lock, which it does last.
    pub(super) fn stop(&self) -> Result<(), Error> {
        // Signal only a server that still runs. After a long check by `ekd restart`, the PID could
        // belong to another process.
        if matches!(self.is_running(), Ok(false)) {
            return Ok(());
        }
        // Send SIGCONT first, because a paused process does not handle SIGTERM.
        for signal in [Signal::SIGCONT, Signal::SIGTERM] {
            match kill(self.pid, signal) {
                Ok(()) | Err(nix::Error::ESRCH) => {}
                Err(source) => return Err(Error::Signal { pid: self.pid, source }),
            }
        }
        let has_stopped = attempts(TIMEOUT).any(|()| matches!(self.is_running(), Ok(false)));
        if has_stopped { Ok(()) } else { Err(Error::StillRunning(self.pid)) }
    }
}

/// Waits until the server closes an empty TCP connection. This needs no credentials.
fn probe(endpoint: &str) -> io::Result<()> {
    let Some(address) = crate::cmd::serve::child::tcp_address(endpoint) else { return Ok(()) };
    let mut stream = TcpStream::connect_timeout(&address, SHORT_TIMEOUT)?;
    stream.set_read_timeout(Some(SHORT_TIMEOUT))?;
    stream.shutdown(Shutdown::Write)?;
    io::copy(&mut stream, &mut io::sink()).map(drop)
}

/// Returns `None` if no server uses the directory. Waits for one that is starting or stopping.
pub(super) fn ready_server(directory: &Path) -> Result<Option<Record>, Error> {
    for () in attempts(SHORT_TIMEOUT) {
        let Some(server) = Server::in_directory(directory)? else {
            return check_database(directory, File::try_lock_shared).map(|()| None);
        };
        if let Some(record) = server.into_record(directory)? {
            return Ok(Some(record));
        }
    }
    Err(Error::Unsettled(directory.to_owned()))
}

/// Fails if another process keeps `try_lock` from locking the database.
pub(super) fn check_database(
    directory: &Path,
    try_lock: fn(&File) -> Result<(), TryLockError>,
) -> Result<(), Error> {
    let Some(file) = open(&directory.join(layout::DATABASE))? else { return Ok(()) };
    let is_free = |()| !matches!(try_lock(&file), Err(TryLockError::WouldBlock));
    if attempts(DATABASE_TIMEOUT).any(is_free) {
        return Ok(());
    }
    Err(Error::Foreign(directory.to_owned()))
}
