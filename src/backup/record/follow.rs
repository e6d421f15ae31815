//! Stores what one watch delivers. The watch stays open from one chain to the next.
//!
//! Uploads, hashes and snapshots run as tasks, so that events keep their arrival times meanwhile.

use std::mem::take;
use std::pin::pin;
use std::rc::Rc;
use std::time::Duration;

use futures_util::FutureExt;
use tokio::task::{JoinError, JoinSet};
use tokio::time::{Instant, sleep_until, timeout};

use super::Recorder;
use super::batch::Batch;
use super::full::Plan;
use super::leases::LeaseTracker;
use super::peers::is_outvoted;
use super::source::{Cluster, Events, Member, Revisions, SCAN_TIMEOUT, STALL_TIMEOUT};
use super::spool::Spool;
use super::status::{Failure, Role};
use super::successor::{Log, Successor};
use crate::backup::chain::Chain;
use crate::backup::format::{Hash, Header, Mark, chain_number};
use crate::backup::{Error, Time};

mod rotation;

/// The longest delay before a new lease is looked up.
const TICK: Duration = Duration::from_millis(100);
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// How often the endpoints vote on whether the member still belongs to their cluster.
const VOTE_INTERVAL: Duration = Duration::from_secs(30);
/// How long a final hash may delay a stop.
const LAST_HASH_TIMEOUT: Duration = Duration::from_secs(5);
/// A smaller backward step of the clock only holds the recorded time still.
const MAX_CLOCK_STEP: Duration = Duration::from_secs(2);
/// The row bytes that end a file early. The watch pauses until that file can be uploaded.
const FILE_SIZE: usize = 4 << 20;
/// Beyond this many responses in a tick, they are read in groups, [`COALESCE`] apart.
const BUSY_RESPONSES: usize = 20;
const COALESCE: Duration = Duration::from_millis(5);

/// How an upload ended.
enum Uploaded {
    Appended,
    /// The successor is now the newest chain, and this is its head.
    Switched(Box<Header>),
    /// The batch is stored, but the successor could not copy it.
    Postponed(Box<Successor>, Error),
}

pub(super) struct Follower<'a, C: Cluster> {
    recorder: &'a Rc<Recorder>,
    cluster: &'a C,
    member: &'a C::Member,
    log: Log,
    /// The last file of the log that is known to be stored.
    logged: u64,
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
    ) -> Self {
        let mut follower = Self::new(recorder, cluster, member, log_of(recorder, &head), head);
        follower.announce();
        follower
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
        self.finish_upload().await?;
        if result.as_ref().is_err_and(|error| Failure::of(error) == Failure::Cluster) {
            // If the cluster is gone for good, this is the only copy of its last writes.
            self.store_remainder().await?;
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
                Some(done) = self.upload.join_next() => self.upload_ended(joined(done)?),
                Some(done) = self.building.join_next() => self.building_ended(joined(done))?,
                Some(done) = self.hashing.join_next() => self.hash = joined(done)?,
                Some(done) = self.voting.join_next() => if joined(done) {
                    return Err(self.member.error("most endpoints belong to another cluster"));
                },
                () = recorder.wake.notified() => self.consider_snapshot().await?,
                () = &mut timer => self.tick().await?,
                first = events.next(), if !self.is_full() => self.receive(first, &mut events)?,
            }
            self.advance_successor();
            let is_due = self.is_full() || self.stored.elapsed() >= recorder.settings.interval;
            if self.upload.is_empty() && (is_due || self.can_switch()) {
                self.consider_snapshot().await?;
                self.store().await?;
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

    fn is_full(&self) -> bool {
        self.batch.rows.len() >= FILE_SIZE
    }

    /// Takes all responses that have already arrived.
    fn receive(
        &mut self,
        first: Result<Revisions, Error>,
        events: &mut Events<'_>,
    ) -> Result<(), Error> {
        let is_late = self.batch.lag() > 1 || self.probed.elapsed() > 2 * PROBE_INTERVAL;
        let (mut next, size) = (Some(first), self.batch.rows.len());
        while let Some(Ok(Revisions { rows, is_backlog })) = &next {
            if let Some(row) = rows.first()
                && (*is_backlog || is_late)
                && self.member.drops_tombstones()
            {
                self.batch.suspect.get_or_insert((row.mod_revision, self.batch.rows.len()));
            }
            for row in rows {
                self.batch.add_row(row);
                self.leases.note_use(row.lease, row.mod_revision);
            }
            self.responses += 1;
            next = if self.is_full() { None } else { events.next().now_or_never() };
        }
        self.batch.add_arrival(self.recorder.now());
        self.received = Instant::now();
        let is_trickle = self.batch.rows.len() - size < 64 << 10 && self.batch.lag() == 0;
        if self.responses > BUSY_RESPONSES && is_trickle && self.building.is_empty() {
            // A wakeup costs more than an event. An async sleep would still wake for each packet.
            std::thread::sleep(COALESCE);
        }
        next.transpose().map(drop)
    }

    fn next_tick(&self) -> Instant {
        let interval = self.recorder.settings.interval;
        let mut next = self.probed + PROBE_INTERVAL.min(interval);
        if self.upload.is_empty() {
            next = self.stored.checked_add(interval).map_or(next, |store| store.min(next));
        }
        if self.responses > 0 || self.leases.has_lookups() {
            next = next.min(self.ticked + TICK);
        }
        next
    }

    async fn tick(&mut self) -> Result<(), Error> {
        self.responses = 0;
        self.clear_suspect().await?;
        self.leases.look_up(self.member).await?;
        if self.batch.lag() == 0 || self.is_full() {
            self.received = Instant::now();
        } else if self.received.elapsed() > STALL_TIMEOUT {
            return Err(self.member.error("the watch stalled"));
        }
        if self.probed.elapsed() >= PROBE_INTERVAL.min(self.recorder.settings.interval) {
            self.probe(false).await?;
        }
        // A member that was forced into a cluster of its own keeps its data and its cluster ID.
        let can_be_outvoted = self.cluster.endpoints().len() > 2;
        if can_be_outvoted && self.voting.is_empty() && self.voted.elapsed() >= VOTE_INTERVAL {
            let cluster = self.cluster.clone();
            let member = self.member.clone();
            self.voting.spawn_local(async move {
                is_outvoted(&cluster, &cluster.vote().await, &member).await
            });
            self.voted = Instant::now();
        }
        self.ticked = Instant::now();
        Ok(())
    }

    /// Records the cluster's current revision, and returns it.
    async fn probe(&mut self, catch_up: bool) -> Result<i64, Error> {
        let mark = self.recorder.probe(self.member).await?;
        // A proxy can hide a replaced server behind one connection.
        if mark.revision < self.batch.head.state.confirmed.revision - 1 {
            return Err(self.member.error("the revision went backwards"));
        }
        if self.clock.since(Time(mark.time)) > MAX_CLOCK_STEP {
            self.recorder.schedule.borrow_mut().is_clock_stepped = true;
        }
        self.clock = self.clock.max(Time(mark.time));
        self.probed = Instant::now();
        if !self.is_full() {
            self.recorder.status.buffered(self.batch.revision);
        }
        self.batch.add_probe(Mark { catch_up, ..mark });
        Ok(mark.revision)
    }

    /// A backlog is whole if compaction has still not reached its first revision.
    async fn clear_suspect(&mut self) -> Result<(), Error> {
        if let Some((revision, _)) = self.batch.suspect
            && !self.member.has(revision - 1).await?
        {
            return Err(Error::Compacted(revision));
        }
        self.batch.suspect = None;
        Ok(())
    }

    /// Starts the upload of the batch. No other upload may be running.
    async fn store(&mut self) -> Result<(), Error> {
        self.stored = Instant::now();
        self.clear_suspect().await?;
        self.leases.list(self.member).await?;
        self.probe(false).await?;
        let is_last = self.can_switch();
        // One more hash lets `verify` check the old chain up to the new snapshot.
        let needs_hash = is_last && take(&mut self.needs_last_hash) && self.has_unhashed_rows();
        if is_last && !needs_hash {
            let successor = self.successor.take();
            return self.start_upload(successor);
        }
        self.start_upload(None)?;
        let is_steady = self.successor.is_none() && matches!(self.log, Log::Chain(_));
        if needs_hash || is_steady && self.hashed.elapsed() >= self.recorder.settings.hash_interval
        {
            self.request_hash();
        }
        Ok(())
    }

    /// Seals the batch and stores it. A `successor` then copies it and replaces the log.
    fn start_upload(&mut self, successor: Option<Successor>) -> Result<(), Error> {
        let sealed = self.batch.seal(self.leases.drain(), self.hash.take());
        if let Log::Spool(spool) = &self.log {
            spool.append(&sealed)?;
        }
        let recorder = self.recorder.clone();
        let log = self.log.clone();
        self.upload.spawn_local(async move {
            let last = sealed.head.clone();
            if let Log::Chain(_) = log {
                recorder.append(sealed).await?;
            }
            let Some(mut successor) = successor else { return Ok(Uploaded::Appended) };
            // One attempt, because the log cannot grow in the meantime.
            if let Err(error) = successor.copy(&recorder, &log, last.sequence).await {
                return Ok(Uploaded::Postponed(successor.into(), error));
            }
            successor.publish(&recorder, &last).await.map(|head| Uploaded::Switched(head.into()))
        });
        Ok(())
    }

    fn upload_ended(&mut self, uploaded: Uploaded) {
        self.logged = self.batch.head.sequence;
        match uploaded {
            Uploaded::Appended => {}
            Uploaded::Switched(head) => self.switch_to(*head),
            Uploaded::Postponed(successor, error) => {
                self.recorder.report_retry(Failure::Storage, &error, &mut 0);
                self.start_copy(*successor);
            }
        }
    }

    async fn finish_upload(&mut self) -> Result<(), Error> {
        if let Some(done) = self.upload.join_next().await {
            self.upload_ended(joined(done)?);
        }
        Ok(())
    }

    fn has_unhashed_rows(&self) -> bool {
        self.batch.head.state.hash.is_none_or(|hash| hash.revision < self.batch.revision)
    }

    /// Requests the hash of what was just sealed.
    fn request_hash(&mut self) {
        if self.hashing.is_empty() && self.has_unhashed_rows() {
            let member = self.member.clone();
            let revision = self.batch.revision;
            self.hashing.spawn_local(async move { member.hash(revision).await });
            self.hashed = Instant::now();
            self.batch.crc_since_hash_request = 0;
        }
    }
}

/// Returns the log of the chain that has `head`.
fn log_of(recorder: &Recorder, head: &Header) -> Log {
    let name = &head.origin.name;
    let number = chain_number(name).expect("the catalog checked the name");
    Log::Chain(Chain::new(recorder.store.clone(), name.clone(), number).into())
}

fn joined<T>(result: Result<T, JoinError>) -> T {
    result.unwrap_or_else(|error| std::panic::resume_unwind(error.into_panic()))
}
