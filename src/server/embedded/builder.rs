//! Configures and starts an embedded server.

use std::fs::{File, Permissions, TryLockError};
use std::net::{Ipv4Addr, SocketAddr};
use std::ops::ControlFlow;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use tempfile::TempDir;

use super::{Error, Server};
use crate::base::tls::{self, ClientAuth, MutualTlsFiles, Protocol};
use crate::client::{Config, Identity, Tls};
use crate::format::data_dir::layout;
use crate::format::input;
use crate::keys::key_file::seed::Seed;
use crate::server::{
    self, BoundSocket, DataOptions, GRPC_OVERHEAD_BYTES, ListenAddress, ListenerKind, Security,
    ServerBuilder, ServerLaunch, ServerOptions, ServerSupervisor, TlsListener,
};
use crate::store::auth::ROOT;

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
    data: Source,
    port: u16,
    threads: usize,
    quota_bytes: Option<u64>,
    max_request_bytes: Option<usize>,
    progress_interval: Option<Duration>,
    bcrypt_cost: Option<u32>,
    seed: Option<PathBuf>,
    auto_mtls: bool,
    auto_auth: bool,
    test_controls: bool,
}

#[derive(Debug, Clone, Default)]
enum Source {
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
        Self { data: Source::Directory(path.into()), ..self }
    }

    /// Starts with the contents of a snapshot or a data directory. Replaces [`Self::data_dir`].
    ///
    /// The backup may be compressed or archived. The start checks it as a restore does, and makes
    /// a private copy. Writes are discarded when the server stops.
    pub fn backup(self, path: impl Into<PathBuf>) -> Self {
        Self { data: Source::Backup(path.into()), ..self }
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

    /// Rejects requests above this size. 0 selects the default, 1.5 MiB.
    pub fn max_request_bytes(self, bytes: usize) -> Self {
        Self { max_request_bytes: (bytes > 0).then_some(bytes), ..self }
    }

    /// Sets how often an idle watch that asks for progress notifications gets one.
    ///
    /// Zero selects the default, 10 minutes. The minimum is 100 ms.
    pub fn watch_progress_notify_interval(self, interval: Duration) -> Self {
        Self { progress_interval: (!interval.is_zero()).then_some(interval), ..self }
    }

    /// Sets the cost of new password hashes, from 4 to 31. Other values select the default, 10.
    ///
    /// Each step doubles the time that a login takes.
    pub fn bcrypt_cost(self, cost: u32) -> Self {
        Self { bcrypt_cost: Some(cost), ..self }
    }

    /// Loads keys, users and roles from YAML, JSON or an export, as `ekd --seed` does.
    ///
    /// A data directory that already has a store is left as it is. The library does not read the
    /// environment, so `password-env` is an error.
    pub fn seed(self, path: impl Into<PathBuf>) -> Self {
        Self { seed: Some(path.into()), ..self }
    }

    /// Generates a CA with server and client certificates, and requires mutual TLS.
    ///
    /// [`Server::client_config`] has the client's files. The client certificate identifies `root`.
    pub fn auto_mtls(self, auto_mtls: bool) -> Self {
        Self { auto_mtls, ..self }
    }

    /// Enables authentication in a new store.
    ///
    /// `root` gets a random password unless the seed defines that user. [`Server::client`] logs in
    /// as `root`.
    pub fn auto_auth(self, auto_auth: bool) -> Self {
        Self { auto_auth, ..self }
    }

    /// Enables the test controls, such as [`Server::fail_next`] and [`Server::reset`], and their
    /// HTTP routes. They cannot be combined with [`Self::data_dir`].
    pub fn test_controls(self, test_controls: bool) -> Self {
        Self { test_controls, ..self }
    }

    /// Starts the server, and blocks until it accepts requests.
    ///
    /// # Errors
    /// Settings conflict, the seed is invalid, the port or the data directory is in use, or the
    /// data cannot be read or written.
    pub fn start(self) -> Result<Server, Error> {
        if self.test_controls && matches!(self.data, Source::Directory(_)) {
            return Err(Error::Conflict(
                "test_controls requires a temporary server; remove data_dir",
            ));
        }
        let seed = self.read_seed()?;
        let scheme = if self.auto_mtls { "https" } else { "http" };
        let address = SocketAddr::from((Ipv4Addr::LOCALHOST, self.port));
        let (endpoint, socket) = BoundSocket::bind(&ListenAddress::Tcp(address), false)
            .and_then(|socket| Ok((format!("{scheme}://{}", socket.address()?), socket)))
            .map_err(|source| Error::Bind { address, source })?;

        let (root, temporary) = self.directory()?;
        // A reset replaces a temporary data directory, so the certificates stay outside it.
        let data_dir = if temporary.is_some() { root.join("data") } else { root.clone() };
        let mut options = ServerOptions::new(data_dir);
        options.client_urls = vec![endpoint.clone()];
        options.max_request_bytes = self.max_request_bytes.unwrap_or(options.max_request_bytes);
        if temporary.is_some() {
            options.minimize_preallocation();
            std::fs::create_dir(&options.data_dir).map_err(Error::TempDir)?;
        }
        options.auth.client_cert_auth = self.auto_mtls;
        options.auth.bcrypt_cost = self.bcrypt_cost.unwrap_or(options.auth.bcrypt_cost);
        let mut data = self.data(options)?;
        data.options.quota = self.quota_bytes.or(data.options.quota);
        let tls = if self.auto_mtls {
            Some(mutual_tls(&root).map_err(|error| Error::Tls(error.into()))?)
        } else {
            None
        };
        let password = seed
            .map_or(Ok(None), |seed| {
                server::create_seeded(&data.storage, &data.options, seed, None)
            })
            .map_err(|error| Error::Seed(error.describe(self.seed.as_deref())))?;
        if self.test_controls {
            data.save_initial().map_err(|error| Error::Seed(error.to_string()))?;
        }
        let (node, running) = data.open()?.run(Arc::clone(&data.storage))?;
        if self.auto_auth && !node.auth_enabled() {
            running.stop()?;
            return Err(Error::Conflict("auto_auth cannot enable auth in an existing store"));
        }

        let mut config = Config { endpoints: vec![endpoint.clone()], ..Config::default() };
        if let Some(password) = password
            && node.auth_enabled()
        {
            config.identity = Identity::Password { user: ROOT.to_owned(), password };
        }
        let security = match tls {
            Some((listener, client)) => {
                config.tls = client;
                Security::Tls(listener)
            }
            None => Security::Plaintext,
        };
        let builder = self.listen(socket, security, &data.options);
        let launch =
            ServerLaunch { builder, data, node, running, test_controls: self.test_controls };
        let supervisor = Some(ServerSupervisor::start(launch, || {})?);
        Ok(Server { endpoint, config, supervisor, _temporary: temporary })
    }

    fn listen(
        &self,
        socket: BoundSocket,
        security: Security,
        options: &ServerOptions,
    ) -> ServerBuilder {
        let sockets = vec![(ListenerKind::Client, socket, security)];
        let mut server = ServerBuilder { sockets, runtimes: self.threads, ..Default::default() };
        server.limits.receive = options.max_request_bytes.saturating_add(GRPC_OVERHEAD_BYTES);
        server.rules.cors = Vec::new();
        server.rules.rejects_other_origins = true;
        server.rules.max_request_bytes = options.max_request_bytes;
        server.rules.notify_interval = self.progress_interval.unwrap_or(server::NOTIFY_INTERVAL);
        server
    }

    fn read_seed(&self) -> Result<Option<Seed>, Error> {
        if (self.seed.is_some() || self.auto_auth) && matches!(self.data, Source::Backup(_)) {
            return Err(Error::Conflict("seed and auto_auth require a new store; remove backup"));
        }
        server::read_seed(self.seed.as_deref(), self.auto_auth, None).map_err(Error::Seed)
    }

    fn data(&self, options: ServerOptions) -> Result<DataOptions, Error> {
        let Source::Backup(path) = &self.data else {
            let storage = server::on_disk(matches!(self.data, Source::Directory(_)), false);
            return Ok(DataOptions { storage, options });
        };
        open_backup(path, options).map_err(|source| Error::Backup { path: path.clone(), source })
    }

    fn directory(&self) -> Result<(PathBuf, Option<TempDir>), Error> {
        let Source::Directory(path) = &self.data else {
            let mode = Permissions::from_mode(0o700);
            let temporary = tempfile::Builder::new().prefix("ekd-").permissions(mode).tempdir();
            let temporary = temporary.map_err(Error::TempDir)?;
            return Ok((temporary.path().to_owned(), Some(temporary)));
        };
        if stays_locked(&path.join(layout::DATABASE)) {
            return Err(Error::InUse(path.clone()));
        }
        Ok((path.clone(), None))
    }
}

/// Generates the certificates, and returns the settings of the server and of its clients.
fn mutual_tls(data_dir: &Path) -> Result<(TlsListener, Tls), tls::Error> {
    let files = MutualTlsFiles::below(data_dir);
    files.generate(&["localhost", "127.0.0.1", "::1"].map(str::to_owned), 1)?;
    let MutualTlsFiles { ca, server, client } = files;
    let client_auth = ClientAuth { ca: Some(ca.clone()), ..ClientAuth::default() };
    let protocol = Protocol { tls12: true, tls13: true, cipher_suites: Vec::new() };
    let config = tls::server_config(&server, Some(&client_auth), &protocol)?;
    Ok((
        TlsListener { config, common_name: tls::common_name, client_cert_auth: true },
        Tls { ca: Some(ca), cert: Some(client.cert), key: Some(client.key), ..Tls::default() },
    ))
}

/// Returns whether another server holds the database lock. `ekd` waits for that lock, but an
/// embedded server could wait forever, because the calling program itself may hold the lock.
///
/// This retries briefly, because the lock can outlive a stopped server. A child process that
/// another thread has forked inherits the lock, and holds it until the child calls exec.
fn stays_locked(database: &Path) -> bool {
    let Ok(file) = File::open(database) else { return false };
    for _ in 0..50 {
        if !matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock)) {
            return false;
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    true
}

fn open_backup(
    path: &Path,
    mut options: ServerOptions,
) -> Result<DataOptions, Box<dyn std::error::Error + Send + Sync>> {
    let input =
        input::open(path, &input::InputOptions::default(), &|_, _| ControlFlow::Continue(()))?;
    input.log_warnings();
    options.fit_quota_to(input.path());
    Ok(DataOptions::from_backup(&input, server::on_disk(false, false), options)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn temporary_server_takes_under_16_mib() {
        let server = Builder::default().start().unwrap();
        let member = server._temporary.as_ref().unwrap().path().join("data/member");
        let files =
            ["wal", "snap"].into_iter().flat_map(|dir| member.join(dir).read_dir().unwrap());
        let bytes: u64 = files.map(|file| file.unwrap().metadata().unwrap().len()).sum();
        assert!(bytes < 16 << 20, "{bytes}");
    }
}
