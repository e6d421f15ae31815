//! The apply thread. Between batches it answers queries and schedules commits and disk snapshots.

use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use crate::schema::Version;
use crate::store::{self, Background};

use super::apply::{Applier, Stepped};
use super::propose::{Checked, ClusterChange, Proposal};
use crate::server::bootstrap::start::Error;
use crate::server::cluster::downgrade;
use crate::server::maintenance::snapshot::{Pending, Snapshots};
use crate::server::node::{Node, Order, Work};

/// The state of the apply thread.
pub(crate) struct ApplyThread {
    pub(crate) node: Node,
    pub(crate) applier: Applier,
    pub(crate) worked: Receiver<Work>,
    pub(crate) done: Receiver<()>,
    pub(crate) background: Background,
    /// `None` while the snapshot thread owns it, and during shutdown.
    pub(crate) snapshots: Option<Snapshots>,
    pub(crate) snapshot: Snapshot,
    /// When to propose the next cluster version, and that version.
    pub(crate) version: Option<(Instant, Version)>,
}

/// The progress of a disk snapshot.
pub(crate) enum Snapshot {
    None,
    /// Waiting for the database to commit the snapshot's index.
    Committing(Box<Pending>),
    Writing(JoinHandle<Result<Snapshots, Error>>),
}

/// The period of etcd's version monitor.
const VERSION_CHECK_INTERVAL: Duration = Duration::from_secs(4);

/// How often to check whether the commit thread has finished its job.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(1);

/// The number of uncommitted rows above which applying waits for the commit thread.
const ROWS_AHEAD: usize = 80_000;

/// The same limit in bytes.
const BYTES_AHEAD: usize = 4 * store::BATCH_BYTES;

impl ApplyThread {
    pub(crate) fn run(mut self) {
        let outcome = self.serve().and_then(|()| self.finish_snapshot());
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
            Snapshot::None => None,
            Snapshot::Committing(_) => Some(POLL_INTERVAL),
            Snapshot::Writing(_) => Some(10 * POLL_INTERVAL),
        };
        let version = self.version.as_ref().map(|(at, _)| at.saturating_duration_since(now));
        [due, snapshot, version, self.applier.writer.untidy()].into_iter().flatten().min()
    }

    fn serve(&mut self) -> Result<(), Error> {
        loop {
            let work = match self.timeout(Instant::now()) {
                None => self.worked.recv().map_err(|_| RecvTimeoutError::Disconnected),
                Some(timeout) => self.worked.recv_timeout(timeout),
            };
            match work {
                Ok(Work::Batch(batch)) => {
                    let begun = Instant::now();
                    let mut stepped = self.applier.step(batch, &self.node.state, begun)?;
                    self.took(begun.elapsed(), &stepped);
                    let wanted = std::mem::take(&mut stepped.proposals);
                    if let Some(before) = stepped.compacted_before {
                        self.node.state.hashes.take(before, Arc::clone(&stepped.changes.view));
                    }
                    self.node.state.deliver(stepped);
                    let _ = self.done.recv();
                    wanted.into_iter().for_each(|request| self.propose(request));
                }
                Ok(Work::Ask(ask)) => ask(&mut self.applier),
                Ok(Work::Commit(reply)) => {
                    self.commit_all()?;
                    let _ = reply.send(());
                }
                Ok(Work::Settle(reply)) => {
                    while !matches!(self.snapshot, Snapshot::None) {
                        self.step_snapshot()?;
                        std::thread::sleep(POLL_INTERVAL);
                    }
                    self.snapshots = None;
                    let _ = reply.send(());
                }
                Ok(Work::Stop) | Err(RecvTimeoutError::Disconnected) => {
                    return Ok(self.commit_all()?);
                }
                Err(RecvTimeoutError::Timeout) => self.applier.writer.tidy(),
            }
            self.follow_downgrade();
            self.step_snapshot()?;
            if self.applier.writer.due(Instant::now()).is_some_and(|due| due.is_zero()) {
                self.freeze()?;
                while self.is_far_ahead() {
                    std::thread::sleep(POLL_INTERVAL);
                    self.freeze()?;
                }
            }
        }
    }

    /// Records how long a batch took to apply, and logs a warning if it was slow.
    fn took(&self, took: Duration, stepped: &Stepped) {
        let state = &self.node.state;
        let slow = took > state.warn_apply;
        state.counters.applies.record(took, &stepped.tally, slow);
        if slow {
            let (expected_duration, entries) = (state.warn_apply, stepped.tally.all());
            tracing::warn!(?took, ?expected_duration, entries, "apply request took too long");
        }
    }

    /// Returns whether the uncommitted rows exceed their memory limit.
    fn is_far_ahead(&self) -> bool {
        let writer = &self.applier.writer;
        writer.pending() > ROWS_AHEAD || writer.pending_bytes() > BYTES_AHEAD
    }

    /// Proposes a request on the server's own behalf, without waiting for its result.
    fn propose(&self, request: Checked) {
        let state = &self.node.state;
        let proposal = Proposal::new(request, state.next_id(), state.release, None);
        // Sending fails only if the persist thread has stopped.
        let _ = self.node.orders.send(Order::Propose(proposal));
    }

    /// Moves the cluster version toward its target after a downgrade is enabled or canceled.
    ///
    /// As in etcd, the change is proposed after a delay, and the storage version follows it. A disk
    /// snapshot is forced once the new version is applied.
    fn follow_downgrade(&mut self) {
        let cluster = self.applier.cluster();
        match (downgrade::wanted(cluster, self.node.state.release), &self.version) {
            (None, Some((_, target))) => {
                if cluster.version() == Some(target) {
                    let text = match cluster.downgrade() {
                        Some(_) => "the cluster has been downgraded",
                        None => "updated cluster version",
                    };
                    tracing::info!(cluster_version = target.to_string(), "{text}");
                }
                self.version = None;
                if let Some(snapshots) = &mut self.snapshots {
                    snapshots.force();
                }
            }
            (None, None) => {}
            (Some(target), Some((at, last))) if *last == target => {
                if *at <= Instant::now() {
                    let change = ClusterChange::Version(target.clone());
                    self.version = Some((Instant::now() + VERSION_CHECK_INTERVAL, target));
                    self.propose(Checked::Cluster(Box::new(change)));
                }
            }
            (Some(target), _) => {
                self.version = Some((Instant::now() + VERSION_CHECK_INTERVAL, target))
            }
        }
    }

    /// Starts a disk snapshot if one is due, or advances the one in progress. Never blocks.
    fn step_snapshot(&mut self) -> Result<(), Error> {
        match std::mem::replace(&mut self.snapshot, Snapshot::None) {
            Snapshot::None => {
                let applied = self.applier.writer.applied();
                let Some(snapshots) = &mut self.snapshots else { return Ok(()) };
                if snapshots.due(applied.0) && self.freeze()? {
                    let Some(snapshots) = &mut self.snapshots else { return Ok(()) };
                    let (forced, last, count) = snapshots.because();
                    tracing::info!(
                        local_member_id = format!("{:x}", self.node.state.member),
                        local_member_applied_index = applied.0,
                        local_member_snapshot_index = last,
                        local_member_snapshot_count = count,
                        snapshot_forced = forced,
                        "triggering snapshot"
                    );
                    let pending = snapshots.begin(applied, self.applier.cluster());
                    self.snapshot = Snapshot::Committing(Box::new(pending));
                }
            }
            Snapshot::Committing(pending) if self.applier.writer.commits() => {
                self.background.check()?;
                self.snapshot = Snapshot::Committing(pending);
            }
            Snapshot::Committing(pending) => {
                let Some(mut snapshots) = self.snapshots.take() else { return Ok(()) };
                let (storage, orders) = (Arc::clone(&self.node.storage), self.node.orders.clone());
                let state = Arc::clone(&self.node.state);
                let write = move || {
                    let written = snapshots.write(&*storage, &pending)?;
                    state.counters.snap_encodings.record(written.encoded);
                    state.counters.snap_syncs.record(written.synced);
                    state.counters.snap_saves.record(written.took);
                    let index = written.record.index;
                    tracing::info!(snapshot_index = index, "saved snapshot to disk");
                    // If the persist thread has stopped, the file gets no WAL record and is
                    // ignored.
                    let _ = orders.send(Order::Mark(written.record, written.purge));
                    Ok(snapshots)
                };
                let thread = std::thread::Builder::new().name("snapshot".to_owned()).spawn(write);
                let thread = thread.map_err(|source| Error::Thread { name: "snapshot", source })?;
                self.snapshot = Snapshot::Writing(thread);
            }
            Snapshot::Writing(thread) if thread.is_finished() => {
                self.snapshots = Some(joined(thread)?);
            }
            Snapshot::Writing(thread) => self.snapshot = Snapshot::Writing(thread),
        }
        Ok(())
    }

    fn finish_snapshot(&mut self) -> Result<(), Error> {
        if let Snapshot::Writing(thread) = std::mem::replace(&mut self.snapshot, Snapshot::None) {
            self.snapshots = Some(joined(thread)?);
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

    /// Waits until everything applied is committed to the database.
    fn commit_all(&mut self) -> Result<(), store::Error> {
        while !self.freeze()? {
            std::thread::sleep(POLL_INTERVAL);
        }
        while self.applier.writer.commits() {
            self.background.check()?;
            std::thread::sleep(POLL_INTERVAL);
        }
        Ok(())
    }
}

fn joined(thread: JoinHandle<Result<Snapshots, Error>>) -> Result<Snapshots, Error> {
    let panicked = || Error::Failed { reason: "the snapshot thread panicked".to_owned() };
    thread.join().unwrap_or_else(|_| Err(panicked()))
}
