//! The server's life cycle: bind, open the data, serve, shut down.
//!
//! The log messages and their order are etcd's, because test harnesses wait for them.

use std::ffi::OsString;
use std::fs::{DirBuilder, Permissions};
use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

use nix::sys::signal::{SigSet, Signal};
use tempfile::TempDir;

use super::background::detach::Detached;
use super::credentials::Credentials;
use super::error::Error;
use super::load::own_image;
use super::log::Log;
use super::ready::{self, ReadyFile};
use super::settings::{Settings, TlsSettings};
use super::signals::{self, Event};
use super::volumes::Volumes;
use super::{child, data_dir, sockets};
use crate::cmd::{Mode, Progress};
use crate::data_dir::layout;
use crate::excerpt::Url;
use crate::input::Input;
use crate::server::{
    self, Address, Data, GRACE, Launch, Listen, ListenerKind, Node, OwnedDirectory, RequestSink,
    Running, Socket, Supervisor, VERSION,
};
use crate::server_config::image::bitnami::ROOT_PASSWORD;

/// How often a background server checks that its directory is still there.
const DIRECTORY_CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// How long a server that has lost its directory may keep its address and its files.
const PREDECESSOR_TIMEOUT: Duration = Duration::from_secs(2);

pub(super) struct Plan<'a> {
    pub(super) settings: Settings,
    /// Authentication is enabled with this password before the first client is served.
    pub(super) root_password: Option<String>,
    pub(super) request_sink: Option<RequestSink>,
    pub(super) log: Arc<Log>,
    pub(super) detached: Option<Detached>,
    /// The command of `ekd run`.
    pub(super) command: Option<&'a [OsString]>,
    /// Print nothing on stdout.
    pub(super) quiet: bool,
    pub(super) mode: Mode,
    pub(super) on_ready: fn(),
}

/// Why the server stopped.
pub(super) enum Ended {
    Signal(Signal),
    /// The command exited with this status.
    Child(u8),
}

/// Serves until one of `signals` arrives, the server fails or the command exits.
pub(super) fn run(plan: Plan<'_>, signals: SigSet) -> Result<Ended, Error> {
    let started = Instant::now();
    let limit = server::file_limit();
    if limit <= server::RESERVED_FILES {
        return Err(Error::FileLimit { limit });
    }
    let Plan { mut settings, root_password, request_sink, command, quiet, mode, on_ready, .. } =
        plan;
    // After `rm -rf`, the previous server of this directory needs a moment to stop.
    let directory = plan.detached.as_ref().and_then(Detached::directory);
    let may_succeed_another =
        directory.is_some() && !data_dir::has_store(&settings.options.data_dir);
    let until = if may_succeed_another { started + PREDECESSOR_TIMEOUT } else { started };
    let claim = |path: &Option<PathBuf>, claim: fn(PathBuf) -> Result<ReadyFile, Error>| {
        when_free(until, || path.clone().map(claim).transpose())
    };
    // The PID file is dropped last, so that a script can wait for the end of the cleanup.
    let mut pid_file = claim(&settings.pid_file, ReadyFile::for_pid)?;
    let (log, mut detached) = (plan.log, plan.detached);
    let mut ready_file = claim(&settings.ready_file, ReadyFile::new)?;
    // Bind first, so that a port in use leaves no data directory behind.
    let (sockets, endpoint) = when_free(until, || bind(&mut settings, mode))?;
    let temporary = settings.is_temporary().then(|| temporary_dir(&mut settings)).transpose()?;
    let root = temporary.as_ref().map_or(&*settings.options.data_dir, TempDir::path);
    if root.is_file() {
        return Err(Error::NotDirectory(root.to_owned()));
    }
    log_start(&settings);
    let (data_dir, wal_dir) = (&settings.options.data_dir, settings.options.wal_dir.as_deref());
    data_dir::check(data_dir, settings.data_dir_mistake.as_deref());
    let volumes = || Volumes::read(own_image().is_drop_in);
    if temporary.is_none() && command.is_none() {
        volumes().check(data_dir, wal_dir);
    }
    let explain =
        |error: Error| match data_dir::access_hint(data_dir, wal_dir, volumes().is_container) {
            Some(hint) => Error::Unwritable { message: error.to_string(), hint },
            None => error,
        };

    let (sender, events) = mpsc::channel();
    let startup = signals::forward(signals, sender.clone(), temporary.as_ref().map(TempDir::path))
        .map_err(Error::Thread)?;
    // Temporary data is elsewhere, in a directory that no other server can get.
    let guard = directory.as_ref().filter(|_| temporary.is_none());
    let password = seed(&settings, guard, mode).map_err(explain)?;
    let addresses: Vec<_> = sockets.iter().map(Socket::address).collect();
    let (mut launch, input) =
        prepare(&settings, root_password.as_deref(), sockets, root, guard, mode)
            .map_err(explain)?;
    launch.builder = launch.builder.log_requests(request_sink);
    let password = match password {
        // `ekd env` needs the password of an earlier `--auto-auth`.
        None if guard.is_some() && mode == Mode::Native => {
            server::saved_root_password(&launch.node, data_dir)
        }
        password => password.filter(|_| launch.node.auth_enabled()),
    };
    if settings.is_exposed_by_default && !launch.node.auth_enabled() {
        warn_about_open_access(&settings);
    }
    let revision = launch.node.view().revision();
    let failures = sender.clone();
    // The receiver is gone if a signal came first.
    let supervisor = Supervisor::start(launch, move || _ = failures.send(Event::ServerFailed))?;
    log_serving(&settings, &addresses);
    drop(startup);
    let credentials = Credentials::new(&settings, root, &endpoint, password);

    // From here on, the server must stop before its files are removed.
    let pid = std::process::id().to_string();
    let ended = pid_file.as_mut().map_or(Ok(()), |file| file.write(&pid)).and_then(|()| {
        ready_file.as_mut().map_or(Ok(()), |file| file.write(&endpoint))?;
        let exports = credentials.exports(&endpoint);
        ready::announce(
            &endpoint,
            &settings.source(),
            &exports,
            revision,
            started.elapsed(),
            quiet,
        );
        if settings.backup.is_some() && !quiet {
            ready::note_discarded_writes();
        }
        if let Some(detached) = &mut detached {
            detached.release(&log, &endpoint, &credentials).map_err(Error::Detach)?;
        }
        on_ready();
        let Some(command) = command else { return wait_for_signal(&events, directory.as_deref()) };
        let pid = child::spawn(child::command(command, &[&endpoint], &credentials), sender)?;
        Ok(child::supervise(pid, &events, child::KILL_TIMEOUT).map(Ended::Child))
    });
    if let Some(detached) = &detached {
        detached.begin_shutdown();
    }
    drop(ready_file);
    let name = &settings.options.new.name;
    let data_dir = settings.options.data_dir.display();
    tracing::info!(name, %data_dir, "closing etcd server");
    let stopped = supervisor.stop(detached.as_ref().map_or(GRACE, |detached| detached.grace));
    drop(input);
    if let Some(Err(error)) = temporary.map(TempDir::close) {
        tracing::warn!(%error, "cannot remove the temporary directory");
    }
    let has_failed = match &ended {
        Ok(ended) => stopped.is_err() || ended.is_none(),
        Err(error) => matches!(error, Error::DirectoryLost),
    };
    if let Some(detached) = detached.as_mut().filter(|_| has_failed) {
        detached.keep_log();
    }
    let ended = ended?;
    stopped?;
    // `None` means that the server failed, which `stopped` has reported with its reason.
    let unknown = || server::Error::Failed { reason: "no reason was recorded".to_owned() };
    let ended = ended.ok_or_else(unknown)?;
    tracing::info!(name, %data_dir, "closed etcd server");
    Ok(ended)
}

/// Repeats `attempt` while another process has what it needs, but not after `until`.
fn when_free<T>(until: Instant, mut attempt: impl FnMut() -> Result<T, Error>) -> Result<T, Error> {
    const PAUSE: Duration = Duration::from_millis(50);
    loop {
        match attempt() {
            Err(error) if error.is_in_use() && Instant::now() < until => std::thread::sleep(PAUSE),
            result => return result,
        }
    }
}

/// Returns one socket per listener, and the first client endpoint.
fn bind(settings: &mut Settings, mode: Mode) -> Result<(Vec<Socket>, String), Error> {
    let mut bound = Vec::new();
    let mut urls = Vec::new();
    for listener in &mut settings.listeners {
        bound.push(sockets::bind(listener, settings.reuse_port, mode)?);
        if matches!(listener.kind, ListenerKind::Client | ListenerKind::Grpc) {
            urls.push(sockets::local_url(listener));
        }
    }
    let endpoint = urls.first().cloned().unwrap_or_default();
    if settings.options.client_urls.is_empty() {
        settings.options.client_urls = urls;
    }
    Ok((bound, endpoint))
}

/// Creates a private directory for everything temporary, and moves the data directory into it.
fn temporary_dir(settings: &mut Settings) -> Result<TempDir, Error> {
    let root = private_temp_dir()?;
    settings.options.data_dir = root.path().join("data");
    DirBuilder::new().mode(0o700).create(&settings.options.data_dir).map_err(Error::TempDir)?;
    Ok(root)
}

pub(super) fn private_temp_dir() -> Result<TempDir, Error> {
    let mode = Permissions::from_mode(0o700);
    tempfile::Builder::new().prefix("ekd-").permissions(mode).tempdir().map_err(Error::TempDir)
}

fn log_start(settings: &Settings) {
    let options = &settings.options;
    let client_urls = Vec::from_iter(options.client_urls.iter().map(Url::new));
    tracing::info!(
        etcd_version = VERSION,
        ekd_version = env!("CARGO_PKG_VERSION"),
        name = options.new.name,
        data_dir = %options.data_dir.display(),
        advertise_client_urls = Url::join(&client_urls, ","),
        member_initialized = options.data_dir.join(layout::MEMBER).exists(),
        force_new_cluster = options.force_new_cluster || settings.backup.is_some(),
        quota_backend_bytes = options.quota.unwrap_or_default(),
        snapshot_catchup_entries = settings.catchup_entries,
        v2_deprecation = "write-only",
        "starting an etcd server"
    );
}

/// Applies `--seed` and `--auto-auth`. Returns root's password, if it is known.
fn seed(
    settings: &Settings,
    guard: Option<&Arc<OwnedDirectory>>,
    mode: Mode,
) -> Result<Option<String>, Error> {
    let (file, has_store) = (&settings.seed, data_dir::has_store(&settings.options.data_dir));
    let Some(seed) = file.read(settings.auto_auth, has_store)? else {
        return Ok(None);
    };
    let _progress = Progress::start(mode, "loading the seed");
    let storage = server::guarded(server::on_disk(settings.fsync, false), guard);
    server::create_seeded(&storage, &settings.options, &settings.auth, seed)
        .map_err(|error| file.error(error.describe(file.path.as_deref())))
}

/// Opens the data. Also returns the unpacked backup, which must outlive the server.
fn prepare(
    settings: &Settings,
    root_password: Option<&str>,
    sockets: Vec<Socket>,
    root: &Path,
    guard: Option<&Arc<OwnedDirectory>>,
    mode: Mode,
) -> Result<(Launch, Option<Input>), Error> {
    let load = |tls: &TlsSettings| {
        let generated = tls.generated_directory(root).filter(|_| mode == Mode::Native);
        tls.load(root).map_err(|error| Error::from_tls(error, generated))
    };
    let tls = settings.tls.as_ref().map(load).transpose()?;
    let input = settings.backup.as_ref().map(|backup| backup.unpack(root, mode)).transpose()?;
    let data_dir = &settings.options.data_dir;
    let (data, node, running) = open(settings, input.as_ref(), guard, mode).map_err(|error| {
        match settings.backup.as_ref().zip(input.as_ref()) {
            Some((backup, input)) => backup.explain(error, input, data_dir),
            None => error.in_data(data_dir, error.to_string()),
        }
    })?;
    if let Err(error) = root_password.map_or(Ok(()), |password| protect(&node, password)) {
        drop(node);
        running.stop()?;
        return Err(error);
    }
    tracing::info!(
        local_member_id = format!("{:x}", node.ids().member),
        cluster_id = format!("{:x}", node.ids().cluster),
        "published local member to cluster through raft"
    );
    let listen = Listen {
        limits: settings.limits.clone(),
        rules: settings.rules.clone(),
        retention: settings.retention,
        ..Listen::new(Vec::new())
    };
    let builder = sockets::attach(listen, settings.listeners.iter().zip(sockets), tls.as_ref())
        .gateway(settings.gateway);
    Ok((Launch { builder, data, node, running, test_controls: settings.test_controls }, input))
}

fn protect(node: &Node, password: &str) -> Result<(), Error> {
    if !server::require_root_password(node, password).map_err(Error::RootPassword)? {
        tracing::warn!(
            hint = "log in with the stored password, and change it with `etcdctl user passwd root`",
            "ignoring {ROOT_PASSWORD}: authentication is already enabled with another password"
        );
    }
    Ok(())
}

fn warn_about_open_access(settings: &Settings) {
    // The default host applies only to the first listener.
    if let Some(listener) = settings.listeners.first() {
        tracing::warn!(
            address = %listener.address,
            hint = "enable authentication, or choose the address with ETCD_LISTEN_CLIENT_URLS and ETCD_ADVERTISE_CLIENT_URLS",
            "anyone who can reach this address has full access without a login"
        );
    }
}

fn log_serving(settings: &Settings, addresses: &[std::io::Result<Address>]) {
    tracing::info!("ready to serve client requests");
    tracing::info!(service = "", status = "SERVING", "grpc service status changed");
    for (listener, address) in settings.listeners.iter().zip(addresses) {
        sockets::announce(listener, address.as_ref().unwrap_or(&listener.address));
    }
}

fn open(
    settings: &Settings,
    backup: Option<&Input>,
    guard: Option<&Arc<OwnedDirectory>>,
    mode: Mode,
) -> Result<(Data, Node, Running), Error> {
    let _progress = Progress::start(mode, "loading the database");
    let (mut options, auth) = (settings.options.clone(), settings.auth.clone());
    let mut data = match settings.backup.as_ref().zip(backup) {
        Some((backup, input)) => {
            if backup.default_quota {
                options.fit_quota_to(input.path());
            }
            Data::from_backup(input.path().to_owned(), options, auth)?
        }
        None => {
            let storage = server::on_disk(settings.fsync, settings.mlock);
            Data::new(server::guarded(storage, guard), options, auth)
        }
    };
    data.lock_timeout = settings.lock_timeout;
    if settings.test_controls {
        data.save_initial().map_err(|error| Error::Seed(error.to_string()))?;
    }
    let parts = data.open()?;
    let (size, _) = parts.committer.sizes();
    if let Some(quota) = data.options.quota.filter(|quota| size >= *quota) {
        tracing::warn!(
            size,
            quota,
            "the database exceeds its quota, so writes will fail; raise --quota-backend-bytes"
        );
    }
    let (node, running) = parts.run(Arc::clone(&data.storage))?;
    if node.auth_enabled()
        && let Err(error) = node.auth().check_token_keys()
    {
        drop(node);
        running.stop()?;
        return Err(Error::TokenKeys(error.text.to_string()));
    }
    if settings.auto_auth && !node.auth_enabled() {
        drop(node);
        running.stop()?;
        return Err(Error::AuthDisabled);
    }
    Ok((data, node, running))
}

/// Returns `None` if the server fails first.
fn wait_for_signal(
    events: &Receiver<Event>,
    directory: Option<&OwnedDirectory>,
) -> Result<Option<Ended>, Error> {
    let timeout = if directory.is_some() { DIRECTORY_CHECK_INTERVAL } else { Duration::MAX };
    loop {
        match events.recv_timeout(timeout) {
            Ok(Event::Signal { signal, .. }) => {
                tracing::info!(signal = signals::go_name(signal), "received signal; shutting down");
                return Ok(Some(Ended::Signal(signal)));
            }
            Err(RecvTimeoutError::Timeout) if directory.is_some_and(OwnedDirectory::is_lost) => {
                return Err(Error::DirectoryLost);
            }
            Err(RecvTimeoutError::Timeout) => {}
            Ok(_) | Err(RecvTimeoutError::Disconnected) => return Ok(None),
        }
    }
}
