//! Fills the spool from a watch, and replaces the watch when its member fails.

use std::pin::pin;
use std::time::Duration;

use futures_util::FutureExt;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::batch::Batch;
use super::leases::LeaseTracker;
use super::reconnect::{Search, search};
use crate::backup::Error;
use crate::backup::format::{Hash, Mark, State};
use crate::backup::record::host::joined;
use crate::backup::record::link::{Link, Watch};
use crate::backup::record::part::Part;
use crate::backup::record::peers::is_outvoted;
use crate::backup::record::recorder::{BackupRecorder, MAX_RETRY_DELAY, retry_delay};
use crate::backup::record::source::{
    Cluster, Events, MemberConnection, Revisions, SCAN_TIMEOUT, STALL_TIMEOUT, rejects_user,
};
use crate::backup::record::spool::Entry;
use crate::backup::record::status::FailedPart;
use crate::ops::analysis::{MAX_SHORT_REPLAY, long_replay_warning};

/// The longest delay before a new lease is looked up.
const TICK: Duration = Duration::from_millis(100);
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// How often the endpoints vote on whether the member still belongs to their cluster.
const VOTE_INTERVAL: Duration = Duration::from_secs(30);
/// How long a final hash may delay a stop.
const LAST_HASH_TIMEOUT: Duration = Duration::from_secs(5);
/// Beyond this many responses in a tick, they are read in groups, [`COALESCE`] apart.
const BUSY_RESPONSES: usize = 20;
const COALESCE: Duration = Duration::from_millis(5);

pub(in crate::backup::record) struct ChangeReceiver<'a, C: Cluster> {
    recorder: &'a BackupRecorder,
    cluster: &'a C,
    link: &'a Link<C::Member>,
    member: C::Member,
    batch: Batch,
    leases: LeaseTracker,
    /// At most one task each, so that events keep their arrival times. Dropping a set cancels it.
    hashing: JoinSet<Result<Option<Hash>, Error>>,
    voting: JoinSet<bool>,
    /// The failures since the last period of following.
    failures: u32,
    /// Whether the member could be hashed when the last part was completed.
    may_hash: bool,
    responses: usize,
    ticked: Instant,
    probed: Instant,
    received: Instant,
    passed_on: Instant,
    hashed: Instant,
    voted: Instant,
}

impl<'a, C: Cluster> ChangeReceiver<'a, C> {
    /// Prepares to receive the revisions after `start`.
    pub(in crate::backup::record) fn new(
        recorder: &'a BackupRecorder,
        cluster: &'a C,
        link: &'a Link<C::Member>,
        member: C::Member,
        start: &State,
    ) -> Self {
        let now = Instant::now();
        Self {
            recorder,
            cluster,
            link,
            member,
            batch: Batch::after(start),
            leases: LeaseTracker::default(),
            hashing: JoinSet::new(),
            voting: JoinSet::new(),
            failures: 0,
            may_hash: false,
            responses: 0,
            ticked: now,
            probed: now,
            received: now,
            passed_on: now,
            hashed: now,
            voted: now,
        }
    }

    /// Returns when the uploader has asked for that, or when no member can continue the spool.
    ///
    /// If this is canceled, [`ChangeReceiver::pass_on_remainder`] still has every revision.
    pub(in crate::backup::record) async fn run(&mut self) {
        let Self { recorder, link, .. } = *self;
        let result = loop {
            let started = Instant::now();
            let Err(error) = self.follow().await else { break Ok(()) };
            // Pass on what was received. If the cluster is gone for good, this is the only copy of
            // its last writes.
            self.pass_on_remainder();
            recorder.status.set_watch(Err(&error));
            let is_final = matches!(error, Error::Compacted(_)) || rejects_user(&error);
            if is_final || recorder.settings.once || link.requests.borrow().finish {
                break Err(error);
            }
            if started.elapsed() > MAX_RETRY_DELAY {
                self.failures = 0;
            }
            recorder.report_retry(FailedPart::Cluster, &error, &mut self.failures);
            link.set_watch(Watch::Reconnecting);
            let finish = async {
                while !link.requests.borrow().finish {
                    link.wake_receiver.notified().await;
                }
            };
            tokio::select! {
                biased;
                () = finish => break Ok(()),
                () = self.reconnect() => {}
            }
        };
        link.set_watch(Watch::Ended(result));
    }

    async fn reconnect(&mut self) {
        let Self { recorder, link, .. } = *self;
        self.hashing = JoinSet::new();
        self.voting = JoinSet::new();
        let (member, evidence) = loop {
            sleep(retry_delay(self.failures)).await;
            let found = search(recorder, self.cluster, &self.member, &self.batch.passed_on).await;
            if let Search::Refused(error) | Search::Unreachable(error) = &found {
                recorder.report_retry(FailedPart::Cluster, error, &mut self.failures);
                recorder.status.set_watch(Err(error));
            }
            link.set_watch(match found {
                Search::Found(member, evidence) => break (member, evidence),
                Search::Refused(error) => Watch::Refused(error),
                Search::Unreachable(_) => Watch::Reconnecting,
            });
        };
        if let Some(hash) = evidence.hash() {
            self.batch.set_hash(hash);
        }
        let endpoint = member.endpoint();
        let revision = self.batch.revision;
        recorder.status.note(&format!("following {endpoint} after revision {revision}"));
        recorder.status.set_watch(Ok(endpoint));
        self.push(Entry::Reconnected(member.clone(), evidence.into()));
        self.member = member;
        self.leases.restart();
        self.received = Instant::now();
        link.requests.borrow_mut().member_failure = None;
        link.set_watch(Watch::Following);
    }

    async fn follow(&mut self) -> Result<(), Error> {
        let link = self.link;
        let member = self.member.clone();
        let backlog = self.probe(true).await? - self.batch.revision;
        if backlog > MAX_SHORT_REPLAY {
            self.recorder.status.warn(long_replay_warning(backlog));
        }
        let mut events = member.events(self.batch.revision).await?;
        let mut timer = pin!(sleep_until(Instant::now()));
        let mut finish_at = None;
        loop {
            self.take_requests()?;
            if finish_at.is_none() && link.requests.borrow().finish {
                finish_at = Some(self.probe(false).await?);
            }
            if finish_at.is_some_and(|revision| self.batch.revision >= revision) {
                drop(events);
                return self.finish().await;
            }
            if timer.deadline() != self.next_tick() {
                timer.as_mut().reset(self.next_tick());
            }
            tokio::select! {
                biased;
                Some(done) = self.hashing.join_next() => if let Some(hash) = joined(done)? {
                    self.batch.set_hash(hash);
                },
                Some(done) = self.voting.join_next() => if joined(done) {
                    return Err(member.error("most endpoints belong to another cluster"));
                },
                () = link.wake_receiver.notified() => self.take_requests()?,
                () = &mut timer => self.tick().await?,
                first = events.next(), if !self.is_paused() => self.receive(first, &mut events)?,
            }
            if self.is_due() {
                let part = self.complete_part().await?;
                self.push(Entry::Part(part.into()));
                self.request_hash_if_due();
            }
        }
    }

    fn take_requests(&mut self) -> Result<(), Error> {
        let mut requests = self.link.requests.borrow_mut();
        if let Some(state) = requests.new_chain.take() {
            self.leases.restart();
            self.batch.adopt_hash(&state);
            self.hashed = Instant::now();
        }
        requests.member_failure.take().map_or(Ok(()), Err)
    }

    fn is_full(&self) -> bool {
        self.batch.rows.len() >= self.recorder.settings.file_size
    }

    fn is_paused(&self) -> bool {
        self.link.spool.borrow().is_full()
    }

    /// Returns whether to pass on the batch. While the uploader is busy, the batch fills up.
    fn is_due(&self) -> bool {
        let flush_at = self.link.requests.borrow().flush_at;
        let is_awaited = flush_at.is_some_and(|revision| revision <= self.batch.revision)
            || self.passed_on.elapsed() >= self.recorder.settings.interval;
        self.is_full() || (is_awaited && self.link.spool.borrow().is_empty())
    }

    /// Takes all responses that have already arrived.
    fn receive(
        &mut self,
        first: Result<Revisions, Error>,
        events: &mut Events<'_>,
    ) -> Result<(), Error> {
        let is_late = self.batch.lag() > 1 || self.probed.elapsed() > 2 * PROBE_INTERVAL;
        let mut next = Some(first);
        let size = self.batch.rows.len();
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
        self.link.received.set(self.batch.revision);
        self.received = Instant::now();
        let is_trickle = self.batch.rows.len() - size < 64 << 10 && self.batch.lag() == 0;
        if self.responses > BUSY_RESPONSES && is_trickle && !self.recorder.is_downloading() {
            // Block briefly to let events accumulate. A wakeup costs more than an event. An async
            // sleep would still wake for each packet.
            std::thread::sleep(COALESCE);
        }
        next.transpose().map(drop)
    }

    fn next_tick(&self) -> Instant {
        let interval = self.recorder.settings.interval;
        let mut next = self.probed + PROBE_INTERVAL.min(interval);
        if self.link.spool.borrow().is_empty() {
            next = self.passed_on.checked_add(interval).map_or(next, |due| due.min(next));
        }
        if self.responses > 0 || self.leases.has_lookups() {
            next = next.min(self.ticked + TICK);
        }
        next
    }

    async fn tick(&mut self) -> Result<(), Error> {
        self.responses = 0;
        self.clear_suspect().await?;
        self.leases.look_up(&self.member).await?;
        if self.batch.lag() == 0 || self.is_paused() {
            self.received = Instant::now();
        } else if self.received.elapsed() > STALL_TIMEOUT {
            return Err(self.member.error("the watch stalled"));
        }
        if self.probed.elapsed() >= PROBE_INTERVAL.min(self.recorder.settings.interval) {
            self.probe(false).await?;
        }
        // Compare the endpoints regularly. A member that was forced into a cluster of its own keeps
        // its data and its cluster ID.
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
        let revision = self.member.revision().await?;
        // Check the revision at each probe, because a proxy can hide a replaced server behind one
        // connection.
        if revision < self.batch.revision - 1 {
            return Err(self.member.error("the revision went backwards"));
        }
        let time = self.recorder.now();
        self.recorder.schedule.borrow_mut().observe_clock(time);
        self.probed = Instant::now();
        self.batch.add_probe(Mark { time: time.0, revision, confirmed: true, catch_up });
        Ok(revision)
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

    /// Asks the member for what a change file needs besides its rows.
    async fn complete_part(&mut self) -> Result<Part, Error> {
        self.passed_on = Instant::now();
        self.clear_suspect().await?;
        self.leases.list(&self.member).await?;
        let status = self.member.status().await?;
        self.may_hash = self.recorder.may_hash(status);
        let revision = self.probe(false).await?;
        self.batch.passed_on.index_lead = Some(status.index_lead(revision));
        self.link.requests.borrow_mut().flush_at.take_if(|it| *it <= self.batch.revision);
        Ok(self.batch.cut(self.leases.drain()))
    }

    /// Requests the hash of what was just passed on.
    fn request_hash_if_due(&mut self) {
        let is_due = self.hashed.elapsed() >= self.recorder.settings.hash_interval;
        if is_due && self.may_hash && self.hashing.is_empty() && self.batch.has_unhashed_rows() {
            let member = self.member.clone();
            let revision = self.batch.expect_hash();
            self.hashing.spawn_local(async move { member.hash(revision).await });
            self.hashed = Instant::now();
        }
    }

    async fn finish(&mut self) -> Result<(), Error> {
        self.clear_suspect().await?;
        let limit = if self.recorder.settings.once { SCAN_TIMEOUT } else { LAST_HASH_TIMEOUT };
        let mut hash = None;
        if self.batch.has_unhashed_rows() && self.recorder.may_hash(self.member.status().await?) {
            hash =
                timeout(limit, self.member.hash(self.batch.revision)).await.unwrap_or(Ok(None))?;
        }
        let mut part = Part { is_last: true, ..self.complete_part().await? };
        if hash.is_some() {
            (part.header.state.hash, part.header.state.rows_crc) = (hash, 0);
        }
        self.push(Entry::Part(part.into()));
        Ok(())
    }

    /// Passes on what the watch has delivered, without asking the member for anything more.
    pub(in crate::backup::record) fn pass_on_remainder(&mut self) {
        self.batch.forget_unconfirmed();
        self.link.received.set(self.batch.revision);
        if self.batch.has_news() {
            let part = self.batch.cut(self.leases.drain());
            self.push(Entry::Part(part.into()));
        }
    }

    fn push(&self, entry: Entry<C::Member>) {
        let was_paused = self.is_paused();
        let pushed = self.link.spool.borrow_mut().push(entry);
        if self.is_paused() && !was_paused {
            let cause = pushed.map_or_else(|it| it.to_string(), |()| "the buffer is full".into());
            self.recorder.status.warn(format_args!("{cause}; the watch pauses"));
        }
        self.link.wake_uploader.notify_one();
    }
}
