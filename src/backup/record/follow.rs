//! Extends one chain from one watch.
//!
//! Uploads, hashes and snapshots run as tasks, so that events keep their arrival times meanwhile.

use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior};

use super::Recorder;
use super::batch::{Batch, Sealed};
use super::events::{Events, Revisions, STALL_TIMEOUT};
use super::full::Plan;
use super::leases::LeaseTracker;
use super::member::{Member, SCAN_TIMEOUT};
use crate::backup::format::{Hash, Header, Mark, chain_number, reason};
use crate::backup::{Error, Time};

/// The longest delay before a new lease is looked up.
const TICK: Duration = Duration::from_millis(100);
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
const SNAPSHOT_RETRY: Duration = Duration::from_secs(30);
/// How long a final hash may delay a stop or the next chain.
const LAST_HASH_TIMEOUT: Duration = Duration::from_secs(5);
/// A smaller backward step of the clock only holds the recorded time still.
const MAX_CLOCK_STEP: Duration = Duration::from_secs(2);
/// The row bytes that end a file early. The watch pauses until that file can be uploaded.
const FILE_SIZE: usize = 4 << 20;
/// Beyond this many responses in a tick, they are read in groups, [`COALESCE`] apart.
const BUSY_RESPONSES: usize = 20;
const COALESCE: Duration = Duration::from_millis(5);

/// Why following ended.
pub(super) enum End {
    /// The work is done, and this is the stored head.
    Stopped(Header),
    /// A new chain is ready to begin.
    Snapshot(Sealed),
}

struct Follower<'a> {
    recorder: &'a Arc<Recorder>,
    member: &'a Member,
    batch: Batch,
    leases: LeaseTracker,
    /// At most one task each. Dropping a set cancels its task.
    upload: JoinSet<Result<(), Error>>,
    snapshot: JoinSet<Result<Sealed, Error>>,
    hashing: JoinSet<Result<Option<Hash>, Error>>,
    /// The hash for the next file.
    hash: Option<Hash>,
    next_chain: Option<Result<Sealed, Error>>,
    snapshot_reason: Option<&'static str>,
    /// The revision after which following ends.
    finish_at: Option<i64>,
    /// The latest wall-clock time seen.
    clock: Time,
    responses: usize,
    probed: Instant,
    received: Instant,
    stored: Instant,
    hashed: Instant,
    auth_due: Instant,
    snapshot_allowed: Instant,
}

/// Follows the cluster after `head`. `reason` asks for a new snapshot at once.
pub(super) async fn follow(
    recorder: &Arc<Recorder>,
    member: &Member,
    head: Header,
    reason: Option<&'static str>,
) -> Result<End, Error> {
    let now = Instant::now();
    let mut follower = Follower {
        recorder,
        member,
        clock: Time(head.state.time),
        batch: Batch::new(head),
        leases: LeaseTracker::default(),
        upload: JoinSet::new(),
        snapshot: JoinSet::new(),
        hashing: JoinSet::new(),
        hash: None,
        next_chain: None,
        snapshot_reason: reason,
        finish_at: None,
        responses: 0,
        probed: now,
        received: now,
        stored: now,
        hashed: now,
        auth_due: now,
        snapshot_allowed: now,
    };
    let result = follower.run().await;
    follower.finish_upload().await?;
    if matches!(result, Err(Error::Cluster(_) | Error::Member(_) | Error::Compacted(_))) {
        // If the cluster is gone for good, this is the only copy of its last writes.
        recorder.clone().upload(follower.batch.seal(follower.leases.drain(), None)).await?;
    }
    result?;
    Ok(follower.next_chain.transpose()?.map_or(End::Stopped(follower.batch.head), End::Snapshot))
}

impl Follower<'_> {
    async fn run(&mut self) -> Result<(), Error> {
        let settings = &self.recorder.settings;
        // `--once` takes at most one snapshot, so it ends even if they are always due.
        let is_resumed = self.batch.head.sequence > 0 || self.snapshot_reason.is_some();
        let current = self.probe(true).await?;
        if is_resumed {
            self.consider_snapshot().await?;
        }
        self.finish_at = (settings.once && self.snapshot.is_empty()).then_some(current);
        let mut events = Events::after(self.member, self.batch.revision).await?;
        let mut ticks = tokio::time::interval(TICK.min(settings.interval));
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        while self.finish_at.is_none_or(|revision| self.batch.revision < revision) {
            tokio::select! {
                first = events.next(), if !self.is_full() => self.receive(first, &mut events)?,
                _ = ticks.tick() => self.tick().await?,
                Some(done) = self.upload.join_next() => done.expect("uploads do not panic")?,
                Some(done) = self.hashing.join_next() => {
                    self.hash = done.expect("requests do not panic")?;
                }
                Some(done) = self.snapshot.join_next() => {
                    self.snapshot_ended(done.expect("snapshots do not panic")).await?;
                }
            }
            let is_due = self.is_full() || self.stored.elapsed() >= settings.interval;
            if is_due && self.upload.is_empty() {
                self.store().await?;
                self.consider_hash();
                if self.finish_at.is_none() {
                    self.consider_snapshot().await?;
                }
            }
        }
        self.finish_upload().await?;
        drop(events);
        self.clear_suspect().await?;
        let limit = if settings.once { SCAN_TIMEOUT } else { LAST_HASH_TIMEOUT };
        if self.has_unhashed_rows()
            && let Ok(hash) =
                tokio::time::timeout(limit, self.member.hash(self.batch.revision)).await
        {
            self.hash = hash?.or(self.hash);
        }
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
        self.batch.add_arrival(Time::now());
        self.received = Instant::now();
        let is_trickle = self.batch.rows.len() - size < 64 << 10 && self.batch.lag() == 0;
        if self.responses > BUSY_RESPONSES && is_trickle && self.snapshot.is_empty() {
            // A wakeup costs more than an event. An async sleep would still wake for each packet.
            std::thread::sleep(COALESCE);
        }
        next.transpose().map(drop)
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
        if self.recorder.is_stopping() && self.finish_at.is_none() {
            self.snapshot.shutdown().await;
            self.finish_at = Some(self.probe(false).await?);
        } else if self.probed.elapsed() >= PROBE_INTERVAL.min(self.recorder.settings.interval) {
            self.probe(false).await?;
        }
        Ok(())
    }

    /// Records the cluster's current revision, and returns it.
    async fn probe(&mut self, catch_up: bool) -> Result<i64, Error> {
        let mark = self.member.probe().await?;
        // A proxy can hide a replaced server behind one connection.
        if mark.revision < self.batch.head.state.confirmed.revision - 1 {
            return Err(self.member.error("the revision went backwards"));
        }
        if self.clock.since(Time(mark.time)) > MAX_CLOCK_STEP {
            self.snapshot_reason = Some(reason::CLOCK_STEPPED);
        }
        (self.clock, self.probed) = (self.clock.max(Time(mark.time)), Instant::now());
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
        let sealed = self.batch.seal(self.leases.drain(), self.hash.take());
        self.upload.spawn(self.recorder.clone().upload(sealed));
        Ok(())
    }

    fn has_unhashed_rows(&self) -> bool {
        self.batch.head.state.hash.is_none_or(|hash| hash.revision < self.batch.revision)
    }

    /// Requests the hash of what was just sealed, if one is due.
    fn consider_hash(&mut self) {
        let is_due = self.hashed.elapsed() >= self.recorder.settings.hash_interval;
        if is_due && self.hashing.is_empty() && self.has_unhashed_rows() {
            let (member, revision) = (self.member.clone(), self.batch.revision);
            self.hashing.spawn(async move { member.hash(revision).await });
            (self.hashed, self.batch.crc_since_hash_request) = (Instant::now(), 0);
        }
    }

    async fn finish_upload(&mut self) -> Result<(), Error> {
        self.upload.join_next().await.map_or(Ok(()), |done| done.expect("uploads do not panic"))
    }

    async fn consider_snapshot(&mut self) -> Result<(), Error> {
        let (Header { origin, state, .. }, now) = (&self.batch.head, Instant::now());
        if !self.snapshot.is_empty() || now < self.snapshot_allowed {
            return Ok(());
        }
        if now >= self.auth_due {
            if self.member.auth_fingerprint().await? != origin.auth {
                self.snapshot_reason.get_or_insert(reason::AUTH_CHANGED);
            }
            // On etcd 3.4, the check takes one request per user and role.
            self.auth_due = now + 10 * now.elapsed();
        }
        let settings = &self.recorder.settings;
        if state.row_bytes >= settings.full_size
            || self.clock.since(Time(origin.time)) >= settings.full_interval
        {
            self.snapshot_reason.get_or_insert(reason::SCHEDULED);
        }
        if let Some(reason) = self.snapshot_reason {
            let number = chain_number(&origin.name).expect("the catalog checked the name") + 1;
            let plan = Plan { number, reason, history: Some(origin.history.clone()) };
            self.snapshot.spawn(self.recorder.clone().snapshot(self.member.clone(), plan));
        }
        Ok(())
    }

    async fn snapshot_ended(&mut self, result: Result<Sealed, Error>) -> Result<(), Error> {
        match result {
            Ok(sealed) => {
                // This chain passes the snapshot's revision, so that no revision falls between them.
                self.finish_at = Some(self.probe(false).await?);
                self.next_chain = Some(Ok(sealed));
            }
            Err(error) if self.recorder.settings.once => {
                // The changes are still worth storing.
                self.finish_at = Some(self.probe(false).await?);
                self.next_chain = Some(Err(error));
            }
            Err(error) => {
                self.recorder.report_retry(&error, &mut 0);
                self.snapshot_allowed = Instant::now() + SNAPSHOT_RETRY;
            }
        }
        Ok(())
    }
}
