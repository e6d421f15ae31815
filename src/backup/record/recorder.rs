//! The recorder's settings and shared state, and how it starts and stops.

use std::cell::{Cell, RefCell};
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::LocalBoxFuture;
use tokio::sync::{Notify, oneshot};
use tokio::task::LocalSet;
use tokio::time::timeout;

use super::etcd::EtcdCluster;
use super::host::{Host, System};
use super::machine::Machine;
use super::pruning::Pruning;
use super::schedule::Schedule;
use super::source::{Cluster, Member};
use super::status::{Failure, Report, Role, Status};
use crate::backup::catalog::chain_in;
use crate::backup::format::{Mark, Writer};
use crate::backup::storage::{self, Store};
use crate::backup::{Environment, Error, Keyring, Time};
use crate::client::Client;

/// How long a stop waits for the last upload.
const STOP_TIMEOUT: Duration = Duration::from_secs(20);
/// The usual [`Settings::file_size`].
pub(crate) const FILE_SIZE: usize = 4 << 20;

#[derive(Clone)]
pub(crate) struct Settings {
    /// The longest time between two uploads. It must not be zero.
    pub(crate) interval: Duration,
    pub(crate) hash_interval: Duration,
    /// The age, and the bytes of changes, at which a chain ends.
    pub(crate) full_interval: Duration,
    /// This also limits the changes that wait in the temporary directory.
    pub(crate) full_size: u64,
    /// The row bytes that end a change file early.
    pub(crate) file_size: usize,
    /// The shortest time between two snapshots that auth changes start.
    pub(crate) auth_interval: Duration,
    /// Begin with a snapshot.
    pub(crate) full: bool,
    /// Stop when the backup is up to date.
    pub(crate) once: bool,
    pub(crate) on_history_change: OnHistoryChange,
    /// The retention. If neither is set, the recorder does not prune.
    pub(crate) keep: Option<usize>,
    pub(crate) keep_for: Option<Duration>,
    /// How long an incident makes the recorder unhealthy.
    pub(crate) incident_period: Duration,
    /// The timeout of ordinary requests.
    pub(crate) timeout: Duration,
    pub(crate) temporary: PathBuf,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum OnHistoryChange {
    Follow,
    Stop,
}

pub(crate) trait Observer: Send + Sync {
    /// Receives a line for the log. It ends any work that `progress` reported.
    fn note(&self, message: &str);
    fn progress(&self, done_bytes: u64, total_bytes: u64);
}

/// Where the backup ends.
#[derive(Debug, serde::Serialize)]
pub(crate) struct Recorded {
    pub(crate) revision: i64,
    pub(crate) chain: String,
}

pub(crate) struct Recorder {
    pub(super) store: Arc<dyn Store>,
    pub(super) keyring: Arc<Keyring>,
    pub(super) settings: Settings,
    pub(super) pruning: Pruning,
    pub(super) status: Arc<Status>,
    pub(super) schedule: RefCell<Schedule>,
    /// Identifies this process in the heads that it writes.
    pub(super) id: u64,
    /// Wakes the follower after a stop or a request for a snapshot.
    pub(super) wake: Notify,
    host: Box<dyn Host>,
    is_stopping: Cell<bool>,
}

impl Recorder {
    pub(crate) fn new(
        location: &Path,
        environment: &Environment,
        keyring: Keyring,
        settings: Settings,
        observer: Box<dyn Observer>,
    ) -> Result<Rc<Self>, Error> {
        if let Some(chain) = chain_in(location) {
            return Err(Error::invalid(format!(
                "{chain} is one chain of a backup; give its parent"
            )));
        }
        Ok(Self::on(
            Box::new(System),
            storage::open(location, environment)?,
            keyring,
            settings,
            observer,
        ))
    }

    pub(super) fn on(
        host: Box<dyn Host>,
        store: Arc<dyn Store>,
        keyring: Keyring,
        settings: Settings,
        observer: Box<dyn Observer>,
    ) -> Rc<Self> {
        Rc::new(Self {
            store,
            keyring: keyring.into(),
            schedule: RefCell::new(Schedule::new(&settings)),
            settings,
            status: Arc::new(Status::new(observer)),
            id: fastrand::u64(1..),
            wake: Notify::new(),
            host,
            is_stopping: Cell::new(false),
            pruning: Pruning::default(),
        })
    }

    /// Records until `stop` completes. Returns `None` if it was not extending a chain then.
    ///
    /// This needs a runtime of its own, because it blocks the thread for short periods.
    pub(crate) async fn run(
        self: &Rc<Self>,
        client: &Client,
        stop: LocalBoxFuture<'_, ()>,
    ) -> Result<Option<Recorded>, Error> {
        let cluster = EtcdCluster { client: client.clone(), timeout: self.settings.timeout };
        self.record(cluster, stop).await
    }

    pub(super) async fn record(
        self: &Rc<Self>,
        cluster: impl Cluster,
        stop: LocalBoxFuture<'_, ()>,
    ) -> Result<Option<Recorded>, Error> {
        let tasks = LocalSet::new();
        let mut work = Box::pin(tasks.run_until(Machine::new(self.clone(), cluster).run()));
        let head = tokio::select! {
            biased;
            () = stop => {
                self.is_stopping.set(true);
                self.wake.notify_one();
                if self.status.role() != Role::Active {
                    return Ok(None);
                }
                let late = "stopped before the last changes could be stored";
                timeout(STOP_TIMEOUT, work).await.map_err(|_| Error::invalid(late))??
            }
            head = &mut work => head?,
        };
        Ok(Some(Recorded { revision: head.state.revision, chain: head.origin.name }))
    }

    /// Starts a snapshot as soon as this recorder is active and has no other snapshot in progress.
    pub(crate) fn request_snapshot(&self) {
        self.status.note(match self.status.role() {
            Role::Standby => "a snapshot was requested; it waits until this recorder is active",
            _ => "a snapshot was requested",
        });
        self.schedule.borrow_mut().request();
        self.wake.notify_one();
    }

    pub(crate) fn report(&self) -> Report {
        self.status.report(&self.settings, self.now())
    }

    pub(super) fn now(&self) -> Time {
        self.host.now()
    }

    pub(super) fn is_stopping(&self) -> bool {
        self.is_stopping.get()
    }

    /// Returns how a head describes this process, after it has taken over from `previous`.
    pub(super) fn writer(&self, cluster: &impl Cluster, previous: Option<Writer>) -> Writer {
        let endpoints = cluster.fingerprint();
        let former =
            |it: Writer| if it.endpoints == endpoints { it.former_endpoints } else { it.endpoints };
        Writer {
            id: self.id,
            interval: self.settings.interval.as_micros().try_into().unwrap_or(u64::MAX),
            is_running: true,
            endpoints,
            former_endpoints: previous.map_or(0, former),
        }
    }

    /// Reads the cluster's revision, and notes the time.
    pub(super) async fn probe(&self, member: &impl Member) -> Result<Mark, Error> {
        let revision = member.revision().await?;
        Ok(Mark { time: self.now().0, revision, confirmed: true, catch_up: false })
    }

    /// Runs storage calls without blocking the runtime.
    pub(super) async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Arc<dyn Store>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let (sender, result) = oneshot::channel();
        let store = self.store.clone();
        self.host.run_blocking(Box::new(move || drop(sender.send(work(&store))))).await;
        result.await.expect("the work has run")
    }

    /// Counts a failure. It logs fewer of them as an outage goes on.
    pub(super) fn report_retry(&self, part: Failure, error: &Error, failures: &mut u32) {
        self.status.failed(part, error);
        *failures += 1;
        if failures.is_power_of_two() || failures.is_multiple_of(64) {
            self.status.warn(format_args!("{error}; retrying"));
        }
    }
}
