//! The state that every part of the recorder shares.

use std::cell::{Cell, RefCell};
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{Notify, oneshot};
use tokio::time::Instant;

use super::host::{Host, System};
use super::schedule::Schedule;
use super::settings::RecorderSettings;
use super::source::{Cluster, rejects_user};
use super::status::{FailedPart, RecorderObserver, RecorderReport, RecorderRole, Status};
use super::unhashed::Unhashed;
use super::volume::{MISSING_VOLUME_TIMEOUT, Volume};
use crate::backup::catalog::chain_in;
use crate::backup::chain::Chain;
use crate::backup::error::BadToken;
use crate::backup::format::{Header, Writer};
use crate::backup::storage::{self, BackupStore};
use crate::backup::{BackupKeyring, BackupTime, Error, StorageEnvironment};

pub(super) const MAX_RETRY_DELAY: Duration = Duration::from_secs(5);

/// Returns how long to wait before the next attempt to connect.
pub(super) fn retry_delay(failures: u32) -> Duration {
    (Duration::from_millis(100) * failures).min(MAX_RETRY_DELAY)
}

/// When the recorder prunes.
#[derive(Default)]
pub(super) struct Pruning {
    pub(super) is_running: Cell<bool>,
    pub(super) due: Cell<Option<Instant>>,
    pub(super) retry_delay: Cell<Duration>,
    pub(super) made_room: Cell<Option<Instant>>,
}

pub(crate) struct BackupRecorder {
    pub(super) store: Arc<dyn BackupStore>,
    pub(super) keyring: Arc<BackupKeyring>,
    pub(super) settings: RecorderSettings,
    pub(super) pruning: Pruning,
    pub(super) status: Arc<Status>,
    pub(super) schedule: RefCell<Schedule>,
    /// Identifies this process in the heads that it writes.
    pub(super) id: u64,
    /// Wakes the uploader after a stop or a request for a snapshot.
    pub(super) wake: Notify,
    /// The chain that this process has begun, and has not yet tried to finish.
    pub(super) unfinished: RefCell<Option<String>>,
    /// Each running download of a snapshot holds a clone.
    pub(super) downloads: Rc<()>,
    pub(super) volume: Volume,
    pub(super) unhashed: Unhashed,
    /// Since when the storage has rejected the credentials as unknown.
    unknown_token_since: Cell<Option<Instant>>,
    host: Box<dyn Host>,
    is_stopping: Cell<bool>,
}

impl BackupRecorder {
    pub(crate) fn new(
        location: &Path,
        environment: &StorageEnvironment,
        keyring: BackupKeyring,
        settings: RecorderSettings,
        observer: Box<dyn RecorderObserver>,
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
        store: Arc<dyn BackupStore>,
        keyring: BackupKeyring,
        settings: RecorderSettings,
        observer: Box<dyn RecorderObserver>,
    ) -> Rc<Self> {
        Rc::new(Self {
            store,
            keyring: keyring.into(),
            schedule: RefCell::new(Schedule::new(&settings)),
            settings,
            status: Arc::new(Status::new(observer)),
            id: fastrand::u64(1..),
            wake: Notify::new(),
            unfinished: RefCell::default(),
            volume: Volume::default(),
            unhashed: Unhashed::default(),
            unknown_token_since: Cell::default(),
            downloads: Rc::default(),
            host,
            is_stopping: Cell::new(false),
            pruning: Pruning::default(),
        })
    }

    /// Starts a snapshot as soon as this recorder is active and has no other snapshot in progress.
    pub(crate) fn request_snapshot(&self) {
        self.status.note(match self.status.role() {
            RecorderRole::Standby => {
                "a snapshot was requested; it waits until this recorder is active"
            }
            _ => "a snapshot was requested",
        });
        self.schedule.borrow_mut().request();
        self.wake.notify_one();
    }

    pub(crate) fn report(&self) -> RecorderReport {
        self.status.report(&self.settings, self.now())
    }

    pub(super) fn now(&self) -> BackupTime {
        self.host.now()
    }

    /// Returns whether `--once` must still take a snapshot after the chain that ends with `head`.
    pub(super) fn owes_snapshot(&self, head: &Header) -> bool {
        self.settings.once && self.schedule.borrow().is_due(&self.settings, head, self.now())
    }

    pub(super) fn is_downloading(&self) -> bool {
        Rc::strong_count(&self.downloads) > 1
    }

    pub(super) fn stop(&self) {
        self.is_stopping.set(true);
        self.wake.notify_one();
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

    /// Returns the chain that ends with `head`, which this process has written or decrypted.
    pub(super) fn chain_of(&self, head: &Header) -> Result<Chain, Error> {
        Chain::ending_with(self.store.clone(), head, &self.keyring)
    }

    /// Returns whether `error` ends the process.
    ///
    /// A service with a disk fault reports a missing bucket or denied access. Once the location has
    /// worked, such an answer is therefore an outage and not a wrong setting.
    pub(super) fn is_fatal(&self, error: &Error) -> bool {
        match error {
            Error::Io { .. } if self.status.has_stored() && !self.settings.once => {
                let is_overdue = |since: Instant| since.elapsed() >= MISSING_VOLUME_TIMEOUT;
                match error.bad_token() {
                    Some(BadToken::Expired) => true,
                    Some(BadToken::Unknown) => {
                        self.unknown_token_since.get().is_some_and(is_overdue)
                    }
                    None => false,
                }
            }
            _ => error.is_permanent() || rejects_user(error),
        }
    }

    /// Runs storage calls without blocking the runtime.
    pub(super) async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Arc<dyn BackupStore>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let (sender, result) = oneshot::channel();
        let store = self.store.clone();
        self.host.run_blocking(Box::new(move || drop(sender.send(work(&store))))).await;
        let result = result.await.expect("the work has run");
        let since = &self.unknown_token_since;
        match result.as_ref().map_err(Error::bad_token) {
            Ok(_) => since.set(None),
            Err(Some(BadToken::Unknown)) => since.set(since.get().or(Some(Instant::now()))),
            Err(_) => {}
        }
        result
    }

    /// Counts a failure. It logs fewer of them as an outage goes on.
    pub(super) fn report_retry(&self, part: FailedPart, error: &Error, failures: &mut u32) {
        self.status.failed(part, error);
        *failures += 1;
        if failures.is_power_of_two() || failures.is_multiple_of(64) {
            self.status.warn(format_args!("{error}; retrying"));
        }
    }
}
