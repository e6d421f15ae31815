//! The apply stage: applies durable batches and delivers their results.
//!
//! The apply thread runs this stage, so that the next batch is written meanwhile. If there is no
//! next batch, the persist thread runs the stage itself and saves a wakeup. Between batches, the
//! stage answers queries and schedules database commits and disk snapshots.

use std::ops::ControlFlow;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use crate::format::schema::Version;
use crate::store::{self, Background};

use super::apply::EntryApplier;
use super::persist::Durable;
use super::propose::{ClusterChange, WriteProposal, WriteRequest};
use crate::server::bootstrap::error::Error;
use crate::server::cluster::downgrade;
use crate::server::maintenance::snapshot::{PendingSnapshot, Snapshots, Trigger};
use crate::server::node::{ApplyMessage, PersistMessage, ServerNode};
use crate::server::write::batch::BatchResult;

/// The apply stage, until it stops or fails. Its lock is poisoned if a batch was applied in part.
pub(crate) struct SharedApplyStage(Mutex<Option<ApplyStage>>);

impl SharedApplyStage {
    pub(crate) fn new(stage: ApplyStage) -> Self {
        Self(Mutex::new(Some(stage)))
    }

    /// Runs the apply thread. `in_flight_rx` holds one token for each batch in `apply_rx`.
    pub(crate) fn run(&self, apply_rx: &Receiver<ApplyMessage>, in_flight_rx: &Receiver<()>) {
        // Recovery can leave a version change or a snapshot due, with no message to trigger it.
        let mut message = Ok(ApplyMessage::Wake);
        loop {
            let Ok(mut slot) = self.0.lock() else { return };
            let Some(stage) = &mut *slot else { return };
            if let ControlFlow::Break(outcome) = stage.handle(message, in_flight_rx) {
                return slot.take().map_or((), |stage| stage.stop(outcome));
            }
            let now = Instant::now();
            let timeout = stage.timeout(now);
            stage.wake_at = timeout.map(|timeout| now + timeout);
            drop(slot);
            message = match timeout {
                None => apply_rx.recv().map_err(|_| RecvTimeoutError::Disconnected),
                Some(timeout) => apply_rx.recv_timeout(timeout),
            };
        }
    }

    /// Applies `batch` on the calling thread. Returns it if the stage is busy, behind or stopped.
    ///
    /// Like the apply thread, this waits while the commit thread is too far behind. The WAL then
    /// stops growing, as it would once the apply thread's queue is full.
    pub(crate) fn try_apply(&self, batch: Durable) -> Option<Durable> {
        let Ok(mut slot) = self.0.try_lock() else { return Some(batch) };
        let is_next =
            |stage: &&mut ApplyStage| stage.applier.writer.applied().0 + 1 == batch.first_index();
        let Some(stage) = slot.as_mut().filter(is_next) else { return Some(batch) };
        let outcome = stage.apply(batch).and_then(|()| stage.schedule());
        if outcome.is_ok() {
            stage.wake_thread_if_due_earlier();
        } else if let Some(stage) = slot.take() {
            let _ = stage.node.apply_tx.send(ApplyMessage::Stop);
            stage.stop(outcome);
        }
        None
    }
}

pub(crate) struct ApplyStage {
    pub(crate) node: ServerNode,
    pub(crate) applier: EntryApplier,
    /// When the apply thread wakes up without a message.
    pub(crate) wake_at: Option<Instant>,
    pub(crate) background: Background,
    /// `None` while the snapshot thread owns the `Snapshots`, and during shutdown.
    pub(crate) snapshots: Option<Snapshots>,
    pub(crate) snapshot: SnapshotStage,
    /// The next cluster version to propose, and the time at which to propose it.
    pub(crate) next_version: Option<(Instant, Version)>,
    /// Whether a version change still needs a snapshot. A snapshot that began before the change
    /// does not count.
    pub(crate) force_snapshot: bool,
    /// Whether shutdown has begun. No further version change is proposed.
    pub(crate) stopping: bool,
}

pub(crate) enum SnapshotStage {
    None,
    /// Waiting until the entries up to the snapshot's index are committed to the database.
    Committing(Box<PendingSnapshot>),
    Writing(JoinHandle<Result<Snapshots, Error>>),
}

/// The delay before a cluster version change is proposed or retried. etcd checks the cluster
/// version at the same interval.
const VERSION_CHECK_INTERVAL: Duration = Duration::from_secs(4);

/// How often to check whether the commit thread has finished its job.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(1);

/// The apply thread waits for the commit thread while more rows than this are uncommitted.
const MAX_PENDING_ROWS: usize = 80_000;

/// The apply thread waits for the commit thread while more bytes than this are uncommitted.
const MAX_PENDING_BYTES: usize = 4 * store::BATCH_BYTES;

impl ApplyStage {
    fn stop(mut self, outcome: Result<(), Error>) {
        let outcome = outcome.and_then(|()| self.finish_snapshot());
        let Self { node, background, .. } = self;
        let outcome = outcome.and_then(|()| background.stop().map(drop).map_err(Error::from));
        if let Err(error) = outcome {
            node.state.fail(&error.to_string());
        }
    }

    /// Returns how long to wait for a message before background work is due. `None` means forever.
    fn timeout(&self, now: Instant) -> Option<Duration> {
        let due = self.applier.writer.due(now).map(|due| due.max(POLL_INTERVAL));
        let snapshot = match &self.snapshot {
            SnapshotStage::None => None,
            SnapshotStage::Committing(_) => Some(POLL_INTERVAL),
            SnapshotStage::Writing(_) => Some(10 * POLL_INTERVAL),
        };
        let version = self.next_version.as_ref().map(|(at, _)| at.saturating_duration_since(now));
        [due, snapshot, version, self.applier.writer.untidy()].into_iter().flatten().min()
    }

    fn wake_thread_if_due_earlier(&mut self) {
        let now = Instant::now();
        let Some(timeout) = self.timeout(now) else { return };
        if self.wake_at.is_none_or(|at| now + timeout < at) {
            self.wake_at = Some(now);
            // Sending fails only if the apply thread has stopped.
            let _ = self.node.apply_tx.send(ApplyMessage::Wake);
        }
    }

    /// Handles one message or timeout of the apply thread. Breaks if the stage must stop.
    fn handle(
        &mut self,
        message: Result<ApplyMessage, RecvTimeoutError>,
        in_flight_rx: &Receiver<()>,
    ) -> ControlFlow<Result<(), Error>> {
        let outcome = match message {
            Ok(ApplyMessage::Batch(batch)) => {
                self.apply(batch).inspect(|()| in_flight_rx.recv().unwrap_or_default())
            }
            Ok(ApplyMessage::Wake) => Ok(()),
            Ok(ApplyMessage::Query(query)) => {
                query(&mut self.applier);
                Ok(())
            }
            Ok(ApplyMessage::Commit(reply)) => {
                self.commit_all().map(|()| reply.send(()).unwrap_or_default()).map_err(Error::from)
            }
            Ok(ApplyMessage::Drain(reply)) => {
                // A queued version change still needs its snapshot, so snapshots stay enabled until
                // the persist thread has passed on every queued proposal.
                self.stopping = true;
                let finish = ApplyMessage::FinishSnapshots(reply);
                let _ = self.node.persist_tx.send(PersistMessage::Forward(finish));
                Ok(())
            }
            Ok(ApplyMessage::FinishSnapshots(reply)) => {
                self.disable_snapshots().inspect(|()| reply.send(()).unwrap_or_default())
            }
            Ok(ApplyMessage::Stop) | Err(RecvTimeoutError::Disconnected) => {
                return ControlFlow::Break(self.commit_all().map_err(Error::from));
            }
            Err(RecvTimeoutError::Timeout) => {
                self.applier.writer.tidy();
                Ok(())
            }
        };
        match outcome.and_then(|()| self.schedule()) {
            Ok(()) => ControlFlow::Continue(()),
            failed => ControlFlow::Break(failed),
        }
    }

    fn apply(&mut self, batch: Durable) -> Result<(), Error> {
        let started = Instant::now();
        let version = self.applier.cluster().version().cloned();
        let mut stepped = self.applier.step(batch, &self.node.state, started)?;
        self.force_snapshot |= self.applier.cluster().version() != version.as_ref();
        self.record_latency(started.elapsed(), &stepped);
        let wanted = std::mem::take(&mut stepped.proposals);
        if let Some(before) = stepped.compacted_before {
            let state = &self.node.state;
            state.hashes.start(before, Arc::clone(&stepped.changes.view), &state.workers);
        }
        self.node.state.deliver(stepped);
        wanted.into_iter().for_each(|request| self.propose(request));
        Ok(())
    }

    /// Starts the version change, disk snapshot and database commit that are due.
    fn schedule(&mut self) -> Result<(), Error> {
        self.update_cluster_version();
        self.step_snapshot()?;
        if self.applier.writer.due(Instant::now()).is_some_and(|due| due.is_zero()) {
            self.freeze()?;
            while self.is_backlogged() {
                std::thread::sleep(POLL_INTERVAL);
                self.freeze()?;
            }
        }
        Ok(())
    }

    /// Finishes the disk snapshot in progress, and starts no further one.
    fn disable_snapshots(&mut self) -> Result<(), Error> {
        while !matches!(self.snapshot, SnapshotStage::None) {
            self.step_snapshot()?;
            std::thread::sleep(POLL_INTERVAL);
        }
        self.snapshots = None;
        Ok(())
    }

    /// Records how long a batch took to apply, and logs a warning if it was slow.
    fn record_latency(&self, took: Duration, stepped: &BatchResult) {
        let state = &self.node.state;
        let slow = took > state.warn_apply;
        state.counters.applies.record(took, &stepped.tally, slow);
        if slow {
            let expected_duration = state.warn_apply;
            let entries = stepped.tally.all();
            tracing::warn!(?took, ?expected_duration, entries, "apply request took too long");
        }
    }

    fn is_backlogged(&self) -> bool {
        let writer = &self.applier.writer;
        writer.pending() > MAX_PENDING_ROWS || writer.pending_bytes() > MAX_PENDING_BYTES
    }

    /// Proposes a request on the server's own behalf, without waiting for its result.
    fn propose(&self, request: WriteRequest) {
        let state = &self.node.state;
        let proposal = WriteProposal::new(request, state.next_id(), state.release, None);
        // Sending fails only if the persist thread has stopped.
        let _ = self.node.persist_tx.send(PersistMessage::Propose(proposal));
    }

    /// Moves the cluster version toward its target after a downgrade is enabled or canceled.
    ///
    /// As in etcd, the change is proposed after a delay, and the storage version follows the
    /// cluster version.
    fn update_cluster_version(&mut self) {
        let cluster = self.applier.cluster();
        match (downgrade::target_version(cluster, self.node.state.release), &self.next_version) {
            (None, Some((_, target))) => {
                if cluster.version() == Some(target) {
                    let text = match cluster.downgrade() {
                        Some(_) => "the cluster has been downgraded",
                        None => "updated cluster version",
                    };
                    tracing::info!(cluster_version = target.to_string(), "{text}");
                }
                self.next_version = None;
            }
            (None, None) => {}
            (Some(target), Some((at, last))) if *last == target => {
                if *at <= Instant::now() {
                    let change = ClusterChange::Version(target.clone());
                    self.next_version = Some((Instant::now() + VERSION_CHECK_INTERVAL, target));
                    if !self.stopping {
                        self.propose(WriteRequest::Cluster(Box::new(change)));
                    }
                }
            }
            (Some(target), _) => {
                self.next_version = Some((Instant::now() + VERSION_CHECK_INTERVAL, target))
            }
        }
    }

    /// Starts a disk snapshot if one is due, or advances the one in progress. Blocks only to start
    /// a forced snapshot.
    fn step_snapshot(&mut self) -> Result<(), Error> {
        match std::mem::replace(&mut self.snapshot, SnapshotStage::None) {
            SnapshotStage::None => self.begin_snapshot()?,
            SnapshotStage::Committing(pending) if self.applier.writer.commits() => {
                self.background.check()?;
                self.snapshot = SnapshotStage::Committing(pending);
            }
            SnapshotStage::Committing(pending) => {
                let Some(mut snapshots) = self.snapshots.take() else { return Ok(()) };
                let storage = Arc::clone(&self.node.storage);
                let persist_tx = self.node.persist_tx.clone();
                let state = Arc::clone(&self.node.state);
                let write = move || {
                    let written = snapshots.write(&*storage, &pending)?;
                    state.counters.snap_encodings.record(written.encoded);
                    state.counters.snap_syncs.record(written.synced);
                    state.counters.snap_saves.record(written.took);
                    let index = written.record.index;
                    tracing::info!(snapshot_index = index, "saved snapshot to disk");
                    // If the persist thread has stopped, the WAL gets no record of the file, and
                    // recovery ignores the file.
                    let _ = persist_tx
                        .send(PersistMessage::RecordSnapshot(written.record, written.purge));
                    Ok(snapshots)
                };
                let thread = std::thread::Builder::new().name("snapshot".to_owned()).spawn(write);
                let thread = thread.map_err(|source| Error::Thread { name: "snapshot", source })?;
                self.snapshot = SnapshotStage::Writing(thread);
            }
            SnapshotStage::Writing(thread) if thread.is_finished() => {
                self.snapshots = Some(join_snapshot_thread(thread)?);
                // Start a forced snapshot now, because an idle server does not call this again.
                if self.force_snapshot {
                    self.begin_snapshot()?;
                }
            }
            SnapshotStage::Writing(thread) => self.snapshot = SnapshotStage::Writing(thread),
        }
        Ok(())
    }

    /// Begins a snapshot if one is due.
    fn begin_snapshot(&mut self) -> Result<(), store::Error> {
        let applied = self.applier.writer.applied();
        let Some(snapshots) = &mut self.snapshots else { return Ok(()) };
        if std::mem::take(&mut self.force_snapshot) {
            snapshots.force();
        }
        if !snapshots.due(applied.0) {
            return Ok(());
        }
        let Trigger { forced, last, count } = snapshots.trigger();
        if forced {
            // Wait for a running commit, because an idle or stopping server would not try again.
            self.freeze_when_idle()?;
        } else if !self.freeze()? {
            return Ok(());
        }
        tracing::info!(
            local_member_id = format!("{:x}", self.node.state.member),
            local_member_applied_index = applied.0,
            local_member_snapshot_index = last,
            local_member_snapshot_count = count,
            snapshot_forced = forced,
            "triggering snapshot"
        );
        if let Some(snapshots) = &mut self.snapshots {
            let pending = snapshots.begin(applied, self.applier.cluster());
            self.snapshot = SnapshotStage::Committing(Box::new(pending));
        }
        Ok(())
    }

    fn finish_snapshot(&mut self) -> Result<(), Error> {
        if let SnapshotStage::Writing(thread) =
            std::mem::replace(&mut self.snapshot, SnapshotStage::None)
        {
            self.snapshots = Some(join_snapshot_thread(thread)?);
        }
        Ok(())
    }

    /// Sends the buffered rows to the commit thread. Returns `false` if that thread is still busy.
    fn freeze(&mut self) -> Result<bool, store::Error> {
        match self.applier.writer.freeze() {
            Some(job) => self.background.hand(job).map(|()| true),
            None => self.background.check().map(|()| false),
        }
    }

    /// Waits for the running commit, and then sends the buffered rows to the commit thread.
    fn freeze_when_idle(&mut self) -> Result<(), store::Error> {
        while !self.freeze()? {
            std::thread::sleep(POLL_INTERVAL);
        }
        Ok(())
    }

    /// Waits until everything applied is committed to the database.
    fn commit_all(&mut self) -> Result<(), store::Error> {
        self.freeze_when_idle()?;
        while self.applier.writer.commits() {
            self.background.check()?;
            std::thread::sleep(POLL_INTERVAL);
        }
        Ok(())
    }
}

fn join_snapshot_thread(thread: JoinHandle<Result<Snapshots, Error>>) -> Result<Snapshots, Error> {
    let panicked = || Error::Failed { reason: "the snapshot thread panicked".to_owned() };
    thread.join().unwrap_or_else(|_| Err(panicked()))
}
