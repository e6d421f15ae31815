//! Stores what one watch delivers. The watch stays open from one chain to the next.
//!
//! Uploads, hashes and snapshots run as tasks, so that events keep their arrival times meanwhile.
//! This file has the event loop. `watch` fills the batch, `flush` stores it, `backlog` holds
//! it during an outage, and `rotation` starts the next chain.

use std::pin::pin;
use std::rc::Rc;
use std::time::Duration;

use tokio::task::{JoinError, JoinSet};
use tokio::time::{Instant, sleep, sleep_until, timeout};

use self::backlog::Backlog;
use self::flush::Uploaded;
use super::Recorder;
use super::batch::Batch;
use super::full::Plan;
use super::leases::LeaseTracker;
use super::source::{Cluster, Member, SCAN_TIMEOUT};
use super::spool::Spool;
use super::status::{Failure, Role};
use super::successor::{Log, Successor};
use crate::backup::chain::Chain;
use crate::backup::format::{Hash, Header};
use crate::backup::{Error, Time};

mod backlog;
mod flush;
mod rotation;
mod watch;

/// How long a final hash may delay a stop.
const LAST_HASH_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) struct Follower<'a, C: Cluster> {
    recorder: &'a Rc<Recorder>,
    cluster: &'a C,
    member: &'a C::Member,
    log: Log,
    /// The last file of the log that is known to be stored.
    logged: u64,
    backlog: Backlog,
    batch: Batch,
    leases: LeaseTracker,
    /// At most one task each. Dropping a set cancels its task.
    upload: JoinSet<Result<Uploaded, Error>>,
    building: JoinSet<Result<Successor, Error>>,
    hashing: JoinSet<Result<Option<Hash>, Error>>,
    voting: JoinSet<bool>,
    /// The next chain, while no task works on it.
    successor: Option<Successor>,
    needs_last_hash: bool,
    /// The hash for the next file.
    hash: Option<Hash>,
    /// The revision after which following ends, and the error that it then returns.
    finish_at: Option<i64>,
    failure: Option<Error>,
    /// The latest wall-clock time seen.
    clock: Time,
    responses: usize,
    ticked: Instant,
    probed: Instant,
    received: Instant,
    stored: Instant,
    hashed: Instant,
    voted: Instant,
    auth_due: Instant,
}

impl<'a, C: Cluster> Follower<'a, C> {
    /// Prepares to extend the chain that ends with `head`.
    pub(super) fn extend(
        recorder: &'a Rc<Recorder>,
        cluster: &'a C,
        member: &'a C::Member,
        head: Header,
    ) -> Result<Self, Error> {
        let mut follower = Self::new(recorder, cluster, member, log_of(recorder, &head)?, head);
        follower.announce();
        Ok(follower)
    }

    /// Starts the snapshot of `plan`. Changes go to a spool until its chain can take them.
    pub(super) async fn begin(
        recorder: &'a Rc<Recorder>,
        cluster: &'a C,
        member: &'a C::Member,
        plan: Plan,
    ) -> Result<Self, Error> {
        let spool = Spool::new(&recorder.settings.temporary)?;
        let confirmed = recorder.probe(member).await?;
        let mut head = Header::default();
        head.state.revision = confirmed.revision;
        head.state.time = confirmed.time;
        head.state.confirmed = confirmed;
        head.state.writer = plan.predecessor.head().and_then(|previous| previous.state.writer);
        let mut follower = Self::new(recorder, cluster, member, Log::Spool(spool.into()), head);
        follower.start_snapshot(plan);
        Ok(follower)
    }

    fn new(
        recorder: &'a Rc<Recorder>,
        cluster: &'a C,
        member: &'a C::Member,
        log: Log,
        mut head: Header,
    ) -> Self {
        let now = Instant::now();
        head.state.writer = Some(recorder.writer(cluster, head.state.writer));
        Self {
            recorder,
            cluster,
            member,
            log,
            logged: head.sequence,
            clock: Time(head.state.time),
            backlog: Backlog::default(),
            batch: Batch::new(head),
            leases: LeaseTracker::default(),
            upload: JoinSet::new(),
            building: JoinSet::new(),
            hashing: JoinSet::new(),
            voting: JoinSet::new(),
            successor: None,
            needs_last_hash: false,
            hash: None,
            finish_at: None,
            failure: None,
            responses: 0,
            ticked: now,
            probed: now,
            received: now,
            stored: now,
            hashed: now,
            voted: now,
            auth_due: now,
        }
    }

    fn announce(&mut self) {
        let Header { origin, state, .. } = &self.batch.head;
        let endpoint = self.member.endpoint();
        let (chain, revision) = (&origin.name, state.revision);
        let status = &self.recorder.status;
        status.note(&format!("following {endpoint} after revision {revision} in {chain}"));
        status.set_role(Role::Active, Some(endpoint));
        self.recorder.prune_in_background();
    }

    /// Returns the stored head after a stop, or when `--once` has caught up.
    pub(super) async fn run(mut self) -> Result<Header, Error> {
        let result = self.follow().await;
        let is_cut_off = result.as_ref().is_err_and(|error| Failure::of(error) == Failure::Cluster);
        let (recorder, buffered) = (self.recorder, self.buffered_revision());
        let store = async {
            self.finish_upload().await?;
            // If the cluster is gone for good, this is the only copy of its last writes.
            if is_cut_off { self.store_remainder().await } else { Ok(()) }
        };
        let stay_alive = async {
            while let Some(revision) = buffered {
                recorder.status.buffered(revision);
                sleep(Duration::from_secs(1)).await;
            }
            std::future::pending().await
        };
        tokio::select! {
            biased;
            stored = store => stored?,
            () = stay_alive => {}
        }
        result?;
        self.failure.map_or(Ok(self.batch.head), Err)
    }

    async fn follow(&mut self) -> Result<(), Error> {
        let recorder = self.recorder;
        self.probe(true).await?;
        self.consider_snapshot().await?;
        let mut events = self.member.events(self.batch.revision).await?;
        let mut timer = pin!(sleep_until(Instant::now()));
        loop {
            if self.finish_at.is_none() && self.is_finishing() {
                self.building.shutdown().await;
                self.successor = None;
                self.finish_at = Some(self.probe(false).await?);
            }
            if self.finish_at.is_some_and(|revision| self.batch.revision >= revision) {
                break;
            }
            if timer.deadline() != self.next_tick() {
                timer.as_mut().reset(self.next_tick());
            }
            tokio::select! {
                biased;
                Some(done) = self.upload.join_next() => self.upload_ended(joined(done)?)?,
                Some(done) = self.building.join_next() => self.building_ended(joined(done))?,
                Some(done) = self.hashing.join_next() => self.hash = joined(done)?,
                Some(done) = self.voting.join_next() => if joined(done) {
                    return Err(self.member.error("most endpoints belong to another cluster"));
                },
                () = recorder.wake.notified() => self.consider_snapshot().await?,
                () = &mut timer => self.tick().await?,
                first = events.next(), if !self.is_paused() => self.receive(first, &mut events)?,
            }
            self.advance_successor();
            let is_due = self.is_full()
                || !self.backlog.is_empty()
                || self.stored.elapsed() >= recorder.settings.interval;
            if self.upload.is_empty() && (is_due || self.can_switch()) {
                self.consider_snapshot().await?;
                self.store().await?;
            }
            if self.is_full() {
                self.spill().await?;
            }
        }
        drop(events);
        self.finish().await
    }

    /// Returns whether to store the cluster's current revision and then end.
    fn is_finishing(&self) -> bool {
        let is_idle =
            self.building.is_empty() && self.successor.is_none() && self.upload.is_empty();
        self.recorder.is_stopping()
            || self.failure.is_some()
            || self.recorder.settings.once && is_idle
    }

    async fn finish(&mut self) -> Result<(), Error> {
        self.finish_upload().await?;
        self.store_backlog().await?;
        self.clear_suspect().await?;
        let limit = if self.recorder.settings.once { SCAN_TIMEOUT } else { LAST_HASH_TIMEOUT };
        if self.has_unhashed_rows()
            && let Ok(hash) = timeout(limit, self.member.hash(self.batch.revision)).await
        {
            self.hash = hash?.or(self.hash);
        }
        if let Some(writer) = &mut self.batch.head.state.writer {
            writer.is_running = false;
        }
        self.successor = None;
        self.store().await
    }
}

/// Returns the log of the chain that has `head`.
fn log_of(recorder: &Recorder, head: &Header) -> Result<Log, Error> {
    Ok(Log::Chain(Chain::ending_with(recorder.store.clone(), head, &recorder.keyring)?.into()))
}

fn joined<T>(result: Result<T, JoinError>) -> T {
    result.unwrap_or_else(|error| std::panic::resume_unwind(error.into_panic()))
}
