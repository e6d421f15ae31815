//! The server's life cycle: bind, open the data, serve, shut down.
//!
//! The log messages and their order are etcd's, because test harnesses wait for them.

use std::ffi::OsString;
use std::path::Path;
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::time::{Duration, Instant};

use nix::sys::signal::{SigSet, Signal};

use super::background::detach::{Detached, SHORT_GRACE};
use super::background::memory::StartSettings;
use super::background::restart::Handover;
use super::claimed_files::{Bound, ClaimedFiles};
use super::credentials::Credentials;
use super::error::Error;
use super::log::Log;
use super::settings::ServeSettings;
use super::signals::{self, Event};
use super::temporary_dir::TemporaryDir;
use super::volumes::Volumes;
use super::{child, data_dir, ready, sockets, store};
use crate::base::excerpt::Url;
use crate::cmd::Mode;
use crate::format::data_dir::layout;
use crate::server::{
    self, BoundSocket, GRACE, ListenAddress, RequestSink, ServerSupervisor, VERSION,
};

/// How often a background server checks that its directory is still there.
const DIRECTORY_CHECK_INTERVAL: Duration = Duration::from_millis(250);

pub(super) struct Plan<'a> {
    pub(super) settings: ServeSettings,
    /// Authentication is enabled with this password before the first client is served.
    pub(super) root_password: Option<String>,
    /// What `ekd start` remembers once the server is ready.
    pub(super) memory: Option<StartSettings>,
    pub(super) request_sink: Option<RequestSink>,
    pub(super) log: Arc<Log>,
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

/// A server that accepts requests.
struct Serving {
    supervisor: ServerSupervisor,
    endpoint: String,
    credentials: Credentials,
    handover: Handover,
    /// Whether this start has created the store.
    is_created: bool,
    /// The revision at the start.
    revision: i64,
    sender: Sender<Event>,
    events: Receiver<Event>,
}

/// Serves until one of `signals` arrives, the server fails or the command exits.
pub(super) fn run(
    mut plan: Plan<'_>,
    detached: Option<Detached>,
    signals: SigSet,
) -> Result<Ended, Error> {
    let started = Instant::now();
    let limit = server::file_limit();
    if limit <= server::RESERVED_FILES {
        return Err(Error::FileLimit { limit });
    }
    let (mut files, bound) = ClaimedFiles::claim(&mut plan.settings, detached, plan.mode)?;
    let server = start(&plan, &files, bound, signals)?;
    // From here on, the server must stop before its files are removed.
    let ended = match report_ready(&plan, &mut files, &server, started) {
        Ok(()) => wait(&plan, &mut files, &server),
        Err(error) => {
            if server.is_created
                && let Some(memory) = &plan.memory
            {
                memory.save_creation(&plan.settings);
            }
            Err(error)
        }
    };
    stop(&plan.settings, files, server, ended)
}

fn start(
    plan: &Plan<'_>,
    files: &ClaimedFiles,
    Bound { sockets, endpoint }: Bound,
    signals: SigSet,
) -> Result<Serving, Error> {
    let settings = &plan.settings;
    let mode = plan.mode;
    let root = files.root(settings);
    let temporary = files.temporary.as_ref().map(TemporaryDir::path);
    if root.is_file() {
        return Err(Error::NotDirectory(root.to_owned()));
    }
    log_start(settings);
    let data_dir = &settings.options.data_dir;
    let wal_dir = settings.options.wal_dir.as_deref();
    data_dir::check(data_dir);
    let explain = |error: Error| with_access_hint(error, data_dir, wal_dir);

    let (sender, events) = mpsc::channel();
    let startup = signals::forward(signals, sender.clone(), temporary).map_err(Error::Thread)?;
    // Temporary data needs no guard, because no other server can get its directory.
    let guard = if temporary.is_none() { files.directory() } else { None };
    let is_new_store = temporary.is_none() && !data_dir::has_store(data_dir);
    let is_created = data_dir::is_unused(&settings.options);
    // Load the certificates first, so that an unusable one leaves no seeded store behind.
    let tls = store::load_tls(settings, root, mode).map_err(explain)?;
    let password = store::seed(settings, guard.as_ref(), mode).map_err(explain)?;
    let addresses: Vec<_> = sockets.iter().map(BoundSocket::address).collect();
    let root_password = plan.root_password.as_deref();
    let mut launch =
        store::prepare(settings, root_password, sockets, tls.as_ref(), root, guard.as_ref(), mode)
            .map_err(explain)?;
    if let Some(Err(error)) = guard.as_ref().map(|guard| guard.watch_store(data_dir)) {
        tracing::warn!(%error, "cannot watch the member directory");
    }
    // Say that the store is new. Otherwise the command would take a mistyped path for an empty
    // cluster.
    if is_new_store && plan.command.is_some() {
        ready::note_new_store(data_dir);
    }
    launch.builder.request_sink.clone_from(&plan.request_sink);
    let is_stored = temporary.is_none() && !is_new_store;
    // `ekd env` needs the password of an earlier `--auto-auth`.
    let needs_login = settings.auto_auth || (guard.is_some() && mode == Mode::Native);
    let password = if !launch.node.auth_enabled() {
        Ok(None)
    } else if is_stored && (needs_login || password.is_some()) {
        store::stored_login(settings, &launch.node, password, plan.command.is_some(), mode)
    } else {
        Ok(password)
    };
    let password = match password {
        Ok(password) => password,
        Err(error) => {
            drop(launch.node);
            launch.running.stop()?;
            return Err(error);
        }
    };
    if settings.is_exposed_by_default && !launch.node.auth_enabled() {
        warn_about_open_access(settings);
    }
    let revision = launch.node.view().revision();
    let failures = sender.clone();
    // Ignore a failed send. The receiver is gone if a signal came first.
    let supervisor =
        ServerSupervisor::start(launch, move || _ = failures.send(Event::ServerFailed))?;
    log_serving(settings, &addresses);
    drop(startup);
    let handover = Handover {
        ports: settings.ports(),
        temporary_dir: temporary.map(|path| path.display().to_string()),
        root_password: password.clone(),
        staged_store: None,
    };
    let credentials = Credentials::new(settings, root, &endpoint, password);
    Ok(Serving {
        supervisor,
        endpoint,
        credentials,
        handover,
        is_created,
        revision,
        sender,
        events,
    })
}

/// Adds a hint to `error` if this user cannot write to the data.
fn with_access_hint(error: Error, data_dir: &Path, wal_dir: Option<&Path>) -> Error {
    match data_dir::access_hint(data_dir, wal_dir, Volumes::read(false).is_container) {
        Some(hint) => Error::Unwritable { message: error.to_string(), hint },
        None => error,
    }
}

fn report_ready(
    plan: &Plan<'_>,
    files: &mut ClaimedFiles,
    server: &Serving,
    started: Instant,
) -> Result<(), Error> {
    let Serving { endpoint, credentials, handover, revision, .. } = server;
    if let Some(file) = &mut files.pid_file {
        file.write(&std::process::id().to_string())?;
    }
    if let Some(file) = &mut files.ready_file {
        file.write(endpoint)?;
    }
    let source = plan.settings.source();
    let exports = credentials.exports(endpoint);
    ready::announce(endpoint, &source, &exports, *revision, started.elapsed(), plan.quiet);
    if plan.settings.backup.is_some() && !plan.quiet {
        ready::note_discarded_writes();
    }
    if let Some(detached) = &mut files.detached {
        let save = |memory: &StartSettings| {
            memory.save(&plan.settings, endpoint, detached.log(), server.is_created)
        };
        let saved = plan.memory.as_ref().map(save).transpose().map_err(Error::Record)?;
        detached
            .release(&plan.log, endpoint, credentials, handover, &plan.settings)
            .map_err(Error::Detach)?;
        if let Some(saved) = saved {
            saved.sync();
        }
    }
    (plan.on_ready)();
    Ok(())
}

/// Waits for a signal, or runs the command. Returns `None` if the server fails first.
fn wait(
    plan: &Plan<'_>,
    files: &mut ClaimedFiles,
    server: &Serving,
) -> Result<Option<Ended>, Error> {
    let Some(command) = plan.command else {
        return wait_for_signal(&server.events, files);
    };
    let command = child::command(command, &[&server.endpoint], &server.credentials);
    let pid = child::spawn(command, server.sender.clone())?;
    Ok(child::supervise(pid, &server.events, child::KILL_TIMEOUT).map(Ended::Child))
}

/// Shuts the server down, and removes its files. `ended` is the result of [`wait`].
fn stop(
    settings: &ServeSettings,
    mut files: ClaimedFiles,
    server: Serving,
    ended: Result<Option<Ended>, Error>,
) -> Result<Ended, Error> {
    if let Some(detached) = &files.detached {
        detached.begin_shutdown();
    }
    drop(files.ready_file.take());
    let name = &settings.options.new.name;
    let data_dir = settings.options.data_dir.display();
    tracing::info!(name, %data_dir, "closing etcd server");
    let grace = match &ended {
        // Stop quickly, because a successor may be waiting for the address.
        Err(Error::DirectoryLost) => SHORT_GRACE,
        _ => files.detached.as_ref().map_or(GRACE, |detached| detached.grace),
    };
    let stopped = server.supervisor.stop(grace);
    if let Some(Err(error)) = files.temporary.take().map(TemporaryDir::close) {
        tracing::warn!(%error, "cannot remove the temporary directory");
    }
    let has_failed = match &ended {
        Ok(ended) => stopped.is_err() || ended.is_none(),
        Err(error) => matches!(error, Error::DirectoryLost),
    };
    if has_failed && let Some(detached) = &mut files.detached {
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

fn log_start(settings: &ServeSettings) {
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

fn warn_about_open_access(settings: &ServeSettings) {
    // The default host applies only to the first listener.
    if let Some(listener) = settings.listeners.first() {
        tracing::warn!(
            address = %listener.address,
            hint = "enable authentication, or choose the address with ETCD_LISTEN_CLIENT_URLS and ETCD_ADVERTISE_CLIENT_URLS",
            "anyone who can reach this address has full access without a login"
        );
    }
}

fn log_serving(settings: &ServeSettings, addresses: &[std::io::Result<ListenAddress>]) {
    tracing::info!("ready to serve client requests");
    tracing::info!(service = "", status = "SERVING", "grpc service status changed");
    for (listener, address) in settings.listeners.iter().zip(addresses) {
        sockets::announce(listener, address.as_ref().unwrap_or(&listener.address));
    }
}

/// Returns `None` if the server fails first.
fn wait_for_signal(
    events: &Receiver<Event>,
    files: &mut ClaimedFiles,
) -> Result<Option<Ended>, Error> {
    let directory = files.directory();
    let timeout = if directory.is_some() { DIRECTORY_CHECK_INTERVAL } else { Duration::MAX };
    loop {
        match events.recv_timeout(timeout) {
            Ok(Event::Signal { signal, .. }) => {
                tracing::info!(signal = signals::go_name(signal), "received signal; shutting down");
                return Ok(Some(Ended::Signal(signal)));
            }
            Err(RecvTimeoutError::Timeout) if directory.as_ref().is_some_and(|it| it.is_lost()) => {
                return Err(Error::DirectoryLost);
            }
            Err(RecvTimeoutError::Timeout) => {
                files.detached.iter_mut().for_each(Detached::update_index)
            }
            Ok(_) | Err(RecvTimeoutError::Disconnected) => return Ok(None),
        }
    }
}
