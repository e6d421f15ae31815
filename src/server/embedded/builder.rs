//! Configures and starts an embedded server.

use std::fs::{File, Permissions, TryLockError};
use std::net::{Ipv4Addr, SocketAddr};
use std::ops::ControlFlow;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use tempfile::TempDir;

use super::{Error, Server};
use crate::disk::Storage;
use crate::input::{self, Input};
use crate::server::{self, Address, Door, Listen, Options, Socket};

/// The settings of an embedded [`Server`].
///
/// ```
/// use etcdkit::server::embedded::Server;
///
/// # let dir = tempfile::tempdir()?;
/// let server = Server::builder().data_dir(dir.path()).quota_bytes(64 << 20).start()?;
/// assert!(server.endpoint().starts_with("http://127.0.0.1:"));
/// server.stop()?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug, Clone, Default)]
#[must_use = "call `start` to run the server"]
pub struct Builder {
    data: Data,
    port: u16,
    threads: usize,
    quota_bytes: Option<u64>,
}

#[derive(Debug, Clone, Default)]
enum Data {
    #[default]
    Temporary,
    Directory(PathBuf),
    Backup(PathBuf),
}

impl Builder {
    /// Keeps the data in `path`, which is created if it is missing. Replaces [`Self::backup`].
    ///
    /// Every write is fsynced before it is acknowledged. A temporary server skips fsync.
    pub fn data_dir(self, path: impl Into<PathBuf>) -> Self {
        Self { data: Data::Directory(path.into()), ..self }
    }

    /// Starts with the contents of a snapshot or a data directory. Replaces [`Self::data_dir`].
    ///
    /// The backup may be compressed or archived. It is never modified, and writes are discarded
    /// when the server stops.
    pub fn backup(self, path: impl Into<PathBuf>) -> Self {
        Self { data: Data::Backup(path.into()), ..self }
    }

    /// Listens on this port of 127.0.0.1. The default, 0, picks a free port.
    pub fn port(self, port: u16) -> Self {
        Self { port, ..self }
    }

    /// Sets the number of threads that serve connections. The default and minimum is one.
    pub fn threads(self, threads: usize) -> Self {
        Self { threads, ..self }
    }

    /// Rejects writes once the database exceeds this size.
    ///
    /// 0 selects the default: 2 GiB, or a backup's size plus 1 GiB if that is more.
    pub fn quota_bytes(self, bytes: u64) -> Self {
        Self { quota_bytes: (bytes > 0).then_some(bytes), ..self }
    }

    /// Starts the server, and blocks until it accepts requests.
    ///
    /// # Errors
    /// The port or the data directory is in use, or the data cannot be read or written.
    pub fn start(self) -> Result<Server, Error> {
        let address = SocketAddr::from((Ipv4Addr::LOCALHOST, self.port));
        let (endpoint, socket) = Socket::bind(&Address::Tcp(address), false)
            .and_then(|socket| Ok((format!("http://{}", socket.address()?), socket)))
            .map_err(|source| Error::Bind { address, source })?;

        let (data_dir, temporary) = self.directory()?;
        let mut options = Options::new(data_dir, server::read::range);
        options.client_urls = vec![endpoint.clone()];
        if temporary.is_some() {
            options.minimize_preallocation();
        }
        let (storage, input) = match self.data {
            Data::Backup(path) => {
                // A backup may come from a cluster with several members.
                options.force_new_cluster = true;
                let opened = open_backup(&path, &options);
                let (storage, input) = opened.map_err(|source| Error::Backup { path, source })?;
                options.fit_quota_to(input.path());
                (storage, Some(input))
            }
            _ => (server::on_disk(temporary.is_none(), false), None),
        };
        options.quota = self.quota_bytes.or(options.quota);
        let (node, running) = server::start(&storage, &options)?.run(storage)?;
        let listen = Listen { runtimes: self.threads, ..Listen::new(vec![(Door::Client, socket)]) };
        let serving = server::serve(listen, node, running)?;
        Ok(Server { endpoint, serving: Some(serving), _files: (input, temporary) })
    }

    fn directory(&self) -> Result<(PathBuf, Option<TempDir>), Error> {
        let Data::Directory(path) = &self.data else {
            let mode = Permissions::from_mode(0o700);
            let temporary = tempfile::Builder::new().prefix("ekd-").permissions(mode).tempdir();
            let temporary = temporary.map_err(Error::TempDir)?;
            return Ok((temporary.path().to_owned(), Some(temporary)));
        };
        if stays_locked(&path.join("member/snap/db")) {
            return Err(Error::InUse(path.clone()));
        }
        Ok((path.clone(), None))
    }
}

/// `ekd` waits for the database lock, but here the caller itself may hold it.
///
/// This retries briefly, because a child that another thread has forked holds a stopped server's
/// lock until it calls exec.
fn stays_locked(database: &Path) -> bool {
    let Ok(file) = File::open(database) else { return false };
    for _ in 0..50 {
        if !matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock)) {
            return false;
        }
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
    true
}

fn open_backup(
    path: &Path,
    options: &Options,
) -> Result<(Arc<dyn Storage>, Input), Box<dyn std::error::Error + Send + Sync>> {
    let input = input::open(path, &input::Options::default(), &|_, _| ControlFlow::Continue(()))?;
    input.log_warnings();
    Ok((server::on_backup(input.path(), options)?, input))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn temporary_server_takes_under_16_mib() {
        let server = Builder::default().start().unwrap();
        let member = server._files.1.as_ref().unwrap().path().join("member");
        let files =
            ["wal", "snap"].into_iter().flat_map(|dir| member.join(dir).read_dir().unwrap());
        let bytes: u64 = files.map(|file| file.unwrap().metadata().unwrap().len()).sum();
        assert!(bytes < 16 << 20, "{bytes}");
    }
}
