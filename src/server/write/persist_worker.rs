//! The persist thread: batches proposals, makes them durable and passes them to the apply stage.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{self, Receiver, Sender, SyncSender};

use crate::format::wal::{EntryKind, SnapshotRecord, WriteError};

use super::apply::EntryApplier;
use super::apply_worker::SharedApplyStage;
use super::persist::{Durable, Persister};
use super::propose::{Waiter, WriteProposal};
use crate::server::maintenance::snapshot::Purge;
use crate::server::node::{ApplyMessage, PersistMessage, ServerNode};

/// A batch is closed when it reaches either of these limits.
const MAX_BATCH_ENTRIES: usize = 8192;
const MAX_BATCH_BYTES: usize = 16 << 20;

/// The largest batch that this thread applies itself. A larger one shows that the server is busy.
const MAX_INLINE_ENTRIES: usize = 16;

pub(crate) struct PersistThread {
    pub(crate) node: ServerNode,
    pub(crate) persister: Persister,
    pub(crate) persist_rx: Receiver<PersistMessage>,
    pub(crate) apply: Arc<SharedApplyStage>,
    pub(crate) apply_tx: Sender<ApplyMessage>,
    /// Holds one token per unapplied batch, so its capacity limits the apply thread's backlog.
    pub(crate) in_flight_tx: SyncSender<()>,
    /// Callers whose proposals were dropped because the cluster has no leader. Their reply channels
    /// stay open here, so that the callers time out instead of reporting that the server stopped.
    pub(crate) abandoned: Vec<Waiter>,
}

impl PersistThread {
    pub(crate) fn run(mut self) {
        if let Err(error) = self.serve() {
            self.node.state.fail(&error.to_string());
        } else if let Err(error) = self.persister.finish() {
            self.node.state.fail(&error.to_string());
        }
        let _ = self.apply_tx.send(ApplyMessage::Stop);
    }

    fn serve(&mut self) -> Result<(), WriteError> {
        let mut deferred = None;
        let mut previous_len = 0;
        loop {
            let mut batch = Vec::with_capacity(previous_len);
            let mut bytes = 0;
            let mut has_conf_change = false;
            let mut mark = None;
            let mut forward = None;
            let stop = loop {
                let message = match deferred.take() {
                    Some(message) => Some(message),
                    None if batch.is_empty() => self.persist_rx.recv().ok(),
                    None => match self.persist_rx.try_recv() {
                        Ok(message) => Some(message),
                        Err(_) => break false,
                    },
                };
                match message {
                    Some(PersistMessage::Propose(proposal)) => {
                        // Put a membership change in a batch by itself. Writing a batch commits
                        // every entry in it. If the change adds a voter, this member must not
                        // commit the entries after the change without that voter.
                        let is_conf_change = proposal.command.kind() != EntryKind::Normal;
                        if is_conf_change && !batch.is_empty() {
                            deferred = Some(PersistMessage::Propose(proposal));
                            break false;
                        }
                        bytes += proposal.data.len();
                        batch.push(proposal);
                        if is_conf_change {
                            has_conf_change = true;
                            break false;
                        }
                        if batch.len() >= MAX_BATCH_ENTRIES || bytes >= MAX_BATCH_BYTES {
                            break false;
                        }
                    }
                    Some(PersistMessage::RecordSnapshot(record, purge)) => {
                        mark = Some((record, purge));
                        break false;
                    }
                    Some(PersistMessage::Forward(message)) => {
                        forward = Some(message);
                        break false;
                    }
                    Some(PersistMessage::Stop) | None => break true,
                }
            };
            previous_len = batch.len();
            if !batch.is_empty() {
                if self.node.state.failed() {
                    // The apply thread has failed, so the batch would never be applied.
                    return Ok(());
                }
                if self.node.state.leaderless() {
                    self.abandon(batch);
                } else {
                    let durable = self.persister.step(batch)?;
                    let counters = &self.node.state.counters;
                    let (written, synced) = self.persister.took();
                    counters.log_writes.record(written);
                    counters.log_syncs.record(synced);
                    counters.log_bytes.add(bytes as u64);
                    self.node.state.set_durable(self.persister.last_index());
                    deferred = deferred.or_else(|| self.persist_rx.try_recv().ok());
                    if !self.pass_on(durable, deferred.is_none()) {
                        return Ok(());
                    }
                    if has_conf_change {
                        self.await_applied();
                    }
                }
            }
            if let Some((record, purge)) = mark {
                self.mark(&record, &purge)?;
            }
            if let Some(message) = forward {
                // Sending fails only if the apply thread has stopped and has already reported why.
                let _ = self.apply_tx.send(message);
            }
            if stop {
                return Ok(());
            }
        }
    }

    /// Applies a batch or queues it for the apply thread. Returns `false` if that thread has
    /// stopped, in which case it has already reported why.
    fn pass_on(&self, batch: Durable, is_idle: bool) -> bool {
        let is_inline = is_idle && batch.proposals().len() <= MAX_INLINE_ENTRIES;
        let unapplied = if is_inline { self.apply.try_apply(batch) } else { Some(batch) };
        unapplied.is_none_or(|batch| {
            // Sending blocks while the apply thread is too far behind.
            self.in_flight_tx.send(()).is_ok()
                && self.apply_tx.send(ApplyMessage::Batch(batch)).is_ok()
        })
    }

    fn mark(&mut self, record: &SnapshotRecord, purge: &Purge) -> Result<(), WriteError> {
        match self.persister.mark(record) {
            // A rejected record leaves the WAL unchanged, so this is not fatal.
            Err(WriteError::Refused(refusal)) => {
                tracing::warn!(%refusal, "cannot record the snapshot in the WAL; the next one will retry");
                return Ok(());
            }
            outcome => outcome?,
        }
        for path in self.persister.purge(self.node.state.max_wals)? {
            tracing::info!(path = %path.display(), "purged a WAL segment");
        }
        purge.run(&*self.node.storage)?;
        Ok(())
    }

    /// Waits until every durable entry is applied.
    fn await_applied(&self) {
        let (reply, answer) = mpsc::sync_channel(1);
        let query = Box::new(move |_: &mut EntryApplier| reply.send(()).unwrap_or_default());
        if self.apply_tx.send(ApplyMessage::Query(query)).is_ok() {
            // This fails only if the apply thread stopped, which the next batch's send detects.
            let _ = answer.recv();
        }
    }

    /// Drops a batch because the cluster has no leader. As in etcd, the callers time out.
    fn abandon(&mut self, batch: Vec<WriteProposal>) {
        self.node.state.pending_proposals.fetch_sub(
            batch.iter().filter(|proposal| proposal.waiter.is_some()).count(),
            Ordering::Relaxed,
        );
        self.abandoned.extend(batch.into_iter().filter_map(|proposal| proposal.waiter));
    }
}
