//! The persist thread: batches proposals, makes them durable and passes them to the apply thread.

use std::sync::atomic::Ordering;
use std::sync::mpsc::{self, Receiver, Sender, SyncSender};

use crate::wal::{EntryKind, SnapshotRecord, WriteError};

use super::apply::Applier;
use super::persist::Persister;
use super::propose::{Proposal, Waiter};
use crate::server::maintenance::snapshot::Purge;
use crate::server::node::{Node, Order, Work};

/// A batch is closed when it reaches either of these limits.
const BATCH_ENTRIES: usize = 8192;
const BATCH_BYTES: usize = 16 << 20;

/// The state of the persist thread.
pub(crate) struct PersistThread {
    pub(crate) node: Node,
    pub(crate) persister: Persister,
    pub(crate) ordered: Receiver<Order>,
    pub(crate) work: Sender<Work>,
    /// Holds one token per unapplied batch, which bounds how far this thread runs ahead.
    pub(crate) begun: SyncSender<()>,
    /// Callers whose proposals were queued when the leader was lost. They wait until they time out.
    pub(crate) unanswered: Vec<Waiter>,
}

impl PersistThread {
    pub(crate) fn run(mut self) {
        if let Err(error) = self.serve() {
            self.node.state.fail(&error.to_string());
        } else if let Err(error) = self.persister.finish() {
            self.node.state.fail(&error.to_string());
        }
        let _ = self.work.send(Work::Stop);
    }

    fn serve(&mut self) -> Result<(), WriteError> {
        let mut held = None;
        let mut previous_len = 0;
        loop {
            let mut batch = Vec::with_capacity(previous_len);
            let (mut bytes, mut alone, mut mark) = (0, false, None);
            let stops = loop {
                let order = match held.take() {
                    Some(proposal) => Some(Order::Propose(proposal)),
                    None if batch.is_empty() => self.ordered.recv().ok(),
                    None => match self.ordered.try_recv() {
                        Ok(order) => Some(order),
                        Err(_) => break false,
                    },
                };
                match order {
                    Some(Order::Propose(proposal)) => {
                        // A membership change gets its own batch. If it adds a voter, later entries
                        // must not be committed.
                        let conf = proposal.command.kind() != EntryKind::Normal;
                        if conf && !batch.is_empty() {
                            held = Some(proposal);
                            break false;
                        }
                        bytes += proposal.data.len();
                        batch.push(proposal);
                        if conf {
                            alone = true;
                            break false;
                        }
                        if batch.len() >= BATCH_ENTRIES || bytes >= BATCH_BYTES {
                            break false;
                        }
                    }
                    Some(Order::Mark(record, purge)) => {
                        mark = Some((record, purge));
                        break false;
                    }
                    Some(Order::Stop) | None => break true,
                }
            };
            previous_len = batch.len();
            if !batch.is_empty() {
                if self.node.state.failed() {
                    // The apply thread has failed, so the batch would never be applied.
                    return Ok(());
                }
                if self.node.state.leaderless() {
                    self.hold(batch);
                } else {
                    let durable = self.persister.step(batch)?;
                    let counters = &self.node.state.counters;
                    let (written, synced) = self.persister.took();
                    counters.log_writes.record(written);
                    counters.log_syncs.record(synced);
                    counters.log_bytes.add(bytes as u64);
                    self.node.state.set_durable(self.persister.last_index());
                    // This blocks while the apply thread is too far behind. If that thread has
                    // stopped, it has already reported the reason.
                    if self.begun.send(()).is_err() || self.work.send(Work::Batch(durable)).is_err()
                    {
                        return Ok(());
                    }
                    if alone {
                        self.await_applied();
                    }
                }
            }
            if let Some((record, purge)) = mark {
                self.mark(&record, &purge)?;
            }
            if stops {
                return Ok(());
            }
        }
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
        let ask = Box::new(move |_: &mut Applier| reply.send(()).unwrap_or_default());
        if self.work.send(Work::Ask(ask)).is_ok() {
            // If the apply thread stops first, sending the next batch detects it.
            let _ = answer.recv();
        }
    }

    /// Drops a batch that cannot commit without a leader. As in etcd, its callers time out.
    fn hold(&mut self, batch: Vec<Proposal>) {
        self.node.state.waiting.fetch_sub(
            batch.iter().filter(|proposal| proposal.waiter.is_some()).count(),
            Ordering::Relaxed,
        );
        self.unanswered.extend(batch.into_iter().filter_map(|proposal| proposal.waiter));
    }
}
