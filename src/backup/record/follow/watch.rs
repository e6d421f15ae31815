//! Fills the batch from the watch, and checks that the member can still be followed.

use std::time::Duration;

use futures_util::FutureExt;
use tokio::time::Instant;

use super::Follower;
use crate::backup::format::Mark;
use crate::backup::record::peers::is_outvoted;
use crate::backup::record::source::{Cluster, Events, Member, Revisions, STALL_TIMEOUT};
use crate::backup::{Error, Time};

/// The longest delay before a new lease is looked up.
const TICK: Duration = Duration::from_millis(100);
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// How often the endpoints vote on whether the member still belongs to their cluster.
const VOTE_INTERVAL: Duration = Duration::from_secs(30);
/// A smaller backward step of the clock only holds the recorded time still.
const MAX_CLOCK_STEP: Duration = Duration::from_secs(2);
/// Beyond this many responses in a tick, they are read in groups, [`COALESCE`] apart.
const BUSY_RESPONSES: usize = 20;
const COALESCE: Duration = Duration::from_millis(5);

impl<C: Cluster> Follower<'_, C> {
    pub(super) fn is_full(&self) -> bool {
        self.batch.rows.len() >= self.recorder.settings.file_size
    }

    /// Takes all responses that have already arrived.
    pub(super) fn receive(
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

    pub(super) fn next_tick(&self) -> Instant {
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

    pub(super) async fn tick(&mut self) -> Result<(), Error> {
        self.responses = 0;
        self.clear_suspect().await?;
        self.leases.look_up(self.member).await?;
        if self.batch.lag() == 0 || self.is_paused() {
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
        self.recorder.prune_again_if_due();
        self.ticked = Instant::now();
        Ok(())
    }

    /// Records the cluster's current revision, and returns it.
    pub(super) async fn probe(&mut self, catch_up: bool) -> Result<i64, Error> {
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
        if let Some(revision) = self.buffered_revision() {
            self.recorder.status.buffered(revision);
        }
        self.batch.add_probe(Mark { catch_up, ..mark });
        Ok(mark.revision)
    }

    /// A backlog is whole if compaction has still not reached its first revision.
    pub(super) async fn clear_suspect(&mut self) -> Result<(), Error> {
        if let Some((revision, _)) = self.batch.suspect
            && !self.member.has(revision - 1).await?
        {
            return Err(Error::Compacted(revision));
        }
        self.batch.suspect = None;
        Ok(())
    }
}
