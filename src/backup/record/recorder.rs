//! Runs one session after another: chooses a member, and resumes a chain or starts one.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use futures_util::future::LocalBoxFuture;
use tokio::time::{sleep, timeout};

use super::batch::Sealed;
use super::follow::{End, follow};
use super::full::Plan;
use super::member::Member;
use super::upload::{has_conditional_writes, write_latest};
use crate::backup::catalog::chain_in;
use crate::backup::chain::Chain;
use crate::backup::format::{Header, reason};
use crate::backup::storage::{self, Store};
use crate::backup::{Backup, Environment, Error, Time};
use crate::client::{self, Client};
use crate::pb::errors;

/// How long a stop waits for the last upload.
const STOP_TIMEOUT: Duration = Duration::from_secs(20);
const MAX_RETRY_DELAY: Duration = Duration::from_secs(5);
/// A chain that was written this recently may still have a recorder with the default interval.
const ACTIVE_PERIOD: Duration = Duration::from_secs(12);

pub(crate) struct Settings {
    /// The longest time between two uploads. It must not be zero.
    pub(crate) interval: Duration,
    pub(crate) hash_interval: Duration,
    /// The age, and the bytes of changes, at which a chain ends.
    pub(crate) full_interval: Duration,
    pub(crate) full_size: u64,
    /// Begin with a snapshot.
    pub(crate) full: bool,
    /// Stop when the backup is up to date.
    pub(crate) once: bool,
    /// The timeout of ordinary requests.
    pub(crate) timeout: Duration,
    pub(crate) temporary: PathBuf,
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
    pub(super) settings: Settings,
    pub(super) observer: Box<dyn Observer>,
    stopping: AtomicBool,
    /// Received changes may be waiting for their upload.
    following: AtomicBool,
}

/// What one session passes on to the next.
#[derive(Default)]
struct Memory {
    /// The last chain that this process started.
    own_chain: Option<String>,
    /// The cluster that was last followed.
    cluster_id: Option<u64>,
    /// A watch could not deliver a revision, so resuming would fail again.
    compacted: bool,
}

impl Recorder {
    pub(crate) fn new(
        location: &Path,
        environment: &Environment,
        settings: Settings,
        observer: Box<dyn Observer>,
    ) -> Result<Arc<Self>, Error> {
        if let Some(chain) = chain_in(location) {
            return Err(Error::Invalid(format!(
                "{chain} is one chain of a backup; give its parent"
            )));
        }
        let store = storage::open(location, environment)?;
        Ok(Arc::new(Self {
            store,
            settings,
            observer,
            stopping: false.into(),
            following: false.into(),
        }))
    }

    /// Records until `stop` completes. Returns `None` if it was not following the cluster then.
    ///
    /// This needs a runtime of its own, because it blocks the thread for short periods.
    pub(crate) async fn run(
        self: Arc<Self>,
        client: &Client,
        stop: LocalBoxFuture<'_, ()>,
    ) -> Result<Option<Recorded>, Error> {
        let mut work = Box::pin(self.retry_sessions(client));
        tokio::select! {
            recorded = &mut work => return recorded.map(Some),
            () = stop => self.stopping.store(true, Relaxed),
        }
        if !self.following.load(Relaxed) {
            return Ok(None);
        }
        let late = |_| Error::Invalid("stopped before the last changes could be stored".into());
        timeout(STOP_TIMEOUT, work).await.map_err(late)?.map(Some)
    }

    pub(super) fn is_stopping(&self) -> bool {
        self.stopping.load(Relaxed)
    }

    /// Logs a failure, and fewer of them as an outage goes on.
    pub(super) fn report_retry(&self, error: &Error, failures: &mut u32) {
        *failures += 1;
        if failures.is_power_of_two() || failures.is_multiple_of(64) {
            self.observer.note(&format!("warning: {error}; retrying"));
        }
    }

    async fn retry_sessions(self: &Arc<Self>, client: &Client) -> Result<Recorded, Error> {
        let endpoints = client.endpoints();
        let mut memory = Memory::default();
        let mut failures = 0;
        for attempt in 0.. {
            let started = Instant::now();
            let error = match self.session(client, attempt, &mut memory).await {
                Ok(head) => {
                    return Ok(Recorded { revision: head.state.revision, chain: head.origin.name });
                }
                Err(error) => error,
            };
            let is_last = self.is_stopping() || self.settings.once && attempt > endpoints.len();
            if is_last || is_permanent(&error, memory.cluster_id.is_some()) {
                return Err(error);
            }
            if self.following.swap(false, Relaxed) && started.elapsed() > MAX_RETRY_DELAY {
                failures = 0;
            }
            memory.compacted |= matches!(error, Error::Compacted(_));
            if matches!(error, Error::Conflict) && !self.settings.once {
                self.stand_by(memory.cluster_id).await?;
                continue;
            }
            self.report_retry(&error, &mut failures);
            // After a storage error, the next attempt may download a whole snapshot again.
            let rest = if matches!(error, Error::Io { .. }) && !self.settings.once {
                started.elapsed() * failures.min(10) / 2
            } else {
                Duration::ZERO
            };
            sleep(
                (Duration::from_millis(100) * failures).min(MAX_RETRY_DELAY)
                    + rest.min(12 * MAX_RETRY_DELAY),
            )
            .await;
        }
        unreachable!("the attempts never end")
    }

    async fn session(
        self: &Arc<Self>,
        client: &Client,
        attempt: usize,
        memory: &mut Memory,
    ) -> Result<Header, Error> {
        let member = Member::choose(client, attempt, self.settings.timeout).await?;
        let endpoint = &member.endpoint;
        let mut head = self.open_chain(&member, memory).await?;
        if memory.cluster_id.replace(member.cluster_id).is_none()
            && !member.has_auth_status()
            && !member.client.user_list().await?.users.is_empty()
        {
            self.observer.note("warning: etcd 3.4 does not report password changes; only the next snapshot has them");
        }
        memory.compacted = false;
        self.following.store(true, Relaxed);
        loop {
            let (chain, revision) = (&head.origin.name, head.state.revision);
            self.observer
                .note(&format!("following {endpoint} after revision {revision} in {chain}"));
            let is_requested = self.settings.full && memory.own_chain.is_none();
            head = match follow(self, &member, head, is_requested.then_some(reason::SCHEDULED))
                .await?
            {
                End::Stopped(head) => return Ok(head),
                End::Snapshot(sealed) => self.begin_chain(sealed, memory).await?,
            };
        }
    }

    async fn newest_chain(self: &Arc<Self>) -> Result<Option<Chain>, Error> {
        self.blocking(|recorder| Ok(Backup::load(&recorder.store)?.chains.pop())).await
    }

    /// Returns the head of the chain to extend.
    async fn open_chain(
        self: &Arc<Self>,
        member: &Member,
        memory: &mut Memory,
    ) -> Result<Header, Error> {
        let mut plan = Plan { number: 1, reason: reason::FIRST, history: None };
        if let Some(chain) = self.newest_chain().await? {
            if let Some(head) = &chain.head
                && ![Some(member.cluster_id), memory.cluster_id]
                    .contains(&Some(head.origin.cluster_id))
            {
                self.check_abandoned(head).await?;
            }
            plan.number = chain.number + 1;
            plan.reason = match self.continues(member, &chain).await {
                Ok(true) => {
                    let head = chain.head()?.clone();
                    plan.history = Some(head.origin.history.clone());
                    match self.claim(chain, memory).await? {
                        Some(obstacle) => obstacle,
                        None => return Ok(head),
                    }
                }
                Ok(false) => reason::HISTORY_CHANGED,
                Err(Error::Compacted(_)) => reason::COMPACTED,
                Err(Error::Damaged(problem)) => self.report_damage(&problem),
                Err(error) => return Err(error),
            };
        }
        let sealed = self.clone().snapshot(member.clone(), plan).await?;
        self.begin_chain(sealed, memory).await
    }

    /// Fails if a process still records the other cluster, whose chain ended with `head`.
    async fn check_abandoned(self: &Arc<Self>, head: &Header) -> Result<(), Error> {
        let age = Time::now().since(Time(head.state.time));
        let deadline = Instant::now() + ACTIVE_PERIOD.saturating_sub(age);
        while Instant::now() < deadline {
            sleep(Duration::from_millis(500)).await;
            if let Some(Chain { head: Some(current), .. }) = self.newest_chain().await?
                && current.origin.cluster_id == head.origin.cluster_id
                && current != *head
            {
                return Err(shared_location(head));
            }
        }
        Ok(())
    }

    /// Prepares to extend `chain`, or returns the reason to start a new one.
    async fn claim(
        self: &Arc<Self>,
        chain: Chain,
        memory: &Memory,
    ) -> Result<Option<&'static str>, Error> {
        if memory.compacted {
            return Ok(Some(reason::COMPACTED));
        }
        let is_own = memory.own_chain.as_ref() == Some(&chain.name);
        self.blocking(move |recorder| {
            if let Some(problem) = chain.survey()?.problem {
                return Ok(Some(recorder.report_damage(&problem)));
            }
            if !is_own && !has_conditional_writes(&*chain.store, &chain.name)? {
                return Ok(Some(reason::NO_CONDITIONAL_WRITES));
            }
            write_latest(&*chain.store, &chain.name).map(|()| None)
        })
        .await
    }

    fn report_damage(&self, problem: &str) -> &'static str {
        self.observer.note(&format!("warning: {problem}"));
        reason::DAMAGED
    }

    async fn begin_chain(
        self: &Arc<Self>,
        sealed: Sealed,
        memory: &mut Memory,
    ) -> Result<Header, Error> {
        let head = sealed.head.clone();
        self.clone().upload(sealed).await?;
        memory.own_chain = Some(head.origin.name.clone());
        Ok(head)
    }

    /// Waits until no other process extends the backup.
    async fn stand_by(self: &Arc<Self>, cluster_id: Option<u64>) -> Result<(), Error> {
        self.observer.note("another process changed the backup; standing by while it writes");
        let read_head = async || self.newest_chain().await.ok().flatten()?.head;
        let mut previous = read_head().await;
        loop {
            sleep(self.settings.interval.saturating_mul(2).max(Duration::from_secs(2))).await;
            let current = read_head().await;
            let Some(head) = current.filter(|head| Some(head) != previous.as_ref()) else {
                return Ok(());
            };
            if cluster_id.is_some_and(|ours| ours != head.origin.cluster_id) {
                return Err(shared_location(&head));
            }
            previous = Some(head);
        }
    }
}

fn shared_location(other: &Header) -> Error {
    Error::Invalid(format!(
        "another process writes the cluster {:x} to this location\n\
         hint: give each cluster its own location",
        other.origin.cluster_id
    ))
}

/// Returns whether the error needs an operator. Storage that has worked is assumed to return.
fn is_permanent(error: &Error, has_worked: bool) -> bool {
    use ErrorKind::{InvalidInput, NotADirectory, NotFound, PermissionDenied, ReadOnlyFilesystem};
    const REJECTIONS: [&str; 3] =
        [errors::USER_EMPTY, errors::PERMISSION_DENIED, errors::AUTH_FAILED];
    match error {
        Error::Invalid(_) => true,
        Error::Io { source, .. } => {
            !has_worked
                && [InvalidInput, NotADirectory, NotFound, PermissionDenied, ReadOnlyFilesystem]
                    .contains(&source.kind())
        }
        Error::Cluster(error) => {
            // etcd's maintenance service uses the prefix `auth:` instead of `etcdserver:`.
            let text =
                error.status().map(|status| status.message.replacen("auth:", "etcdserver:", 1));
            matches!(**error, client::Error::Config(_))
                || text.is_some_and(|text| REJECTIONS.contains(&&*text))
        }
        _ => false,
    }
}
