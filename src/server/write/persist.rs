//! Appends a batch of proposals to the WAL with one write and one fsync.
//!
//! With a single voter, an entry is committed as soon as it is durable. Each batch therefore ends
//! with a hard state that commits the batch. etcd instead records the commit with the next batch.
//! The difference matters for `--force-new-cluster`, which drops the entries above the recorded
//! commit index. In a directory that etcd wrote, those entries can include acknowledged writes.
//!
//! Only this module constructs [`Durable`], and only after the fsync. Once a write or an fsync has
//! failed, no later batch succeeds.

use std::time::Duration;

use crate::format::wal::{Appender, Encoder, Entry, FrameBatch, SnapshotRecord, WriteError};
use crate::pb::raftpb::HardState;

use super::propose::WriteProposal;

/// A batch of entries that has been written and fsynced.
///
/// The fields are private, so that no other module can claim an fsync.
#[derive(Debug)]
pub(crate) struct Durable {
    first: u64,
    term: u64,
    proposals: Vec<WriteProposal>,
}

impl Durable {
    pub(crate) fn first_index(&self) -> u64 {
        self.first
    }

    pub(crate) fn proposals(&self) -> &[WriteProposal] {
        &self.proposals
    }

    pub(crate) fn term(&self) -> u64 {
        self.term
    }

    pub(crate) fn into_proposals(self) -> Vec<WriteProposal> {
        self.proposals
    }
}

/// Appends batches to the WAL on the caller's thread, so that a simulation can drive it.
#[derive(Debug)]
pub struct Persister {
    encoder: Encoder,
    appender: Appender,
    batch: FrameBatch,
    member: u64,
    term: u64,
}

impl Persister {
    /// Continues an open WAL as the leader of `term`.
    pub(crate) fn new(encoder: Encoder, appender: Appender, member: u64, term: u64) -> Self {
        Self { encoder, appender, batch: FrameBatch::new(), member, term }
    }

    /// Returns the index of the last durable entry.
    pub fn last_index(&self) -> u64 {
        self.encoder.last_index()
    }

    /// Writes the new term and this member's vote for itself. Call this before the first batch.
    pub(crate) fn begin_term(&mut self) -> Result<(), WriteError> {
        let commit = self.encoder.hard_state().commit();
        let state = self.state(commit);
        self.encoder.encode(&mut self.batch, [], Some(state))?;
        self.appender.append(&self.batch)
    }

    fn state(&self, commit: u64) -> HardState {
        HardState { term: Some(self.term), vote: Some(self.member), commit: Some(commit) }
    }

    /// Writes and fsyncs a batch.
    pub(crate) fn step(&mut self, proposals: Vec<WriteProposal>) -> Result<Durable, WriteError> {
        let term = self.term;
        let first = self.encoder.last_index() + 1;
        let last = self.encoder.last_index() + proposals.len() as u64;
        let entries = (first..).zip(&proposals).map(|(index, proposal)| {
            let data = Some(proposal.data.as_slice()).filter(|data| !data.is_empty());
            Entry { kind: proposal.command.kind(), term, index, data }
        });
        let state = self.state(last);
        self.encoder.encode(&mut self.batch, entries, Some(state))?;
        self.appender.append(&self.batch)?;
        Ok(Durable { first, term, proposals })
    }

    /// Returns how long the last write and the last fsync took.
    pub(crate) fn took(&self) -> (Duration, Duration) {
        self.appender.took()
    }

    /// Appends a snapshot record, and unlocks the older segments so that they can be purged.
    ///
    /// The `.snap` file must already be durable.
    pub(crate) fn mark(&mut self, snapshot: &SnapshotRecord) -> Result<(), WriteError> {
        self.encoder.encode_snapshot(&mut self.batch, snapshot)?;
        self.appender.append(&self.batch)?;
        self.appender.release(snapshot.index);
        Ok(())
    }

    /// Deletes the oldest unlocked segments while more than `keep` segments exist, and returns
    /// their paths. A `keep` of 0 deletes none.
    pub(crate) fn purge(&mut self, keep: usize) -> Result<Vec<std::path::PathBuf>, WriteError> {
        self.appender.purge(keep)
    }

    /// Flushes buffered records during a clean shutdown.
    pub(crate) fn finish(mut self) -> Result<(), WriteError> {
        self.appender.flush()
    }
}
