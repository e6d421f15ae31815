//! Plans the changes that undo the writes of certain revisions.
//!
//! A revision is one transaction, so its writes belong to one client. There are two rules:
//!
//! - A key is undone if it has the value and the lease that the revisions left. Several undos
//!   therefore work in reverse order.
//! - A key is deleted only if the keys that its revision deleted come back. See [`super::moves`].

use std::collections::BTreeMap;

use bytes::Bytes;
use tokio::runtime::Runtime;

use super::revert::{read_leases, restore};
use crate::client::{Client, Error};
use crate::keys::analysis::KeySelector;
use crate::ops::analysis::{AnalysisError, LongReplay, visit_changes, visit_deletions};
use crate::ops::edit::{EditAction, EditError, EditPlan, EditWriter, KeyEdit, Review, RevisionSet};
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::{KeyValue, event::EventType};

/// The number of values that are in memory at once.
pub(super) const BATCH_KEYS: usize = 128;

/// Which writes of the revisions are undone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Undone {
    Deletions,
    AllWrites,
}

/// What the revisions did to one key.
pub(super) struct Write {
    /// The key returns to its state at this revision.
    pub(super) before: i64,
    /// The mod revision that the key got, or 0 if it was deleted.
    pub(super) left: i64,
    /// Another revision has changed the key since, so a further write starts from that state.
    is_superseded: bool,
}

/// The keys to restore, in key order.
pub(crate) struct Undo(Vec<(Bytes, Write)>);

impl Undo {
    /// Reads the history up to the revision `current`. It omits compacted writes.
    pub(crate) async fn find(
        client: &Client,
        selector: &KeySelector,
        undone: Undone,
        revisions: &RevisionSet,
        current: i64,
        long_replay: LongReplay,
    ) -> Result<Self, AnalysisError> {
        let mut keys = BTreeMap::<Bytes, Write>::new();
        let after = revisions.bounds().map_or(current, |(first, _)| first - 1);
        let mut record = |key: &[u8], kind, revision| {
            let left = if kind == EventType::Put { revision } else { 0 };
            match keys.get_mut(key) {
                Some(write) if !revisions.contains(revision) => write.is_superseded = true,
                None if !revisions.contains(revision) => {}
                Some(write) if undone == Undone::AllWrites && !write.is_superseded => {
                    write.left = left;
                }
                _ => {
                    let write = Write { before: revision - 1, left, is_superseded: false };
                    keys.insert(Bytes::copy_from_slice(key), write);
                }
            }
        };
        match undone {
            Undone::Deletions => {
                let record = |key: &[u8], revision| record(key, EventType::Delete, revision);
                visit_deletions(client, selector, after, current, long_replay, record).await?;
            }
            Undone::AllWrites => {
                visit_changes(client, selector, after, current, long_replay, record).await?;
            }
        }
        Ok(Self(keys.into_iter().collect()))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn contains(&self, key: &[u8]) -> bool {
        self.get(key).is_some()
    }

    pub(super) fn get(&self, key: &[u8]) -> Option<&Write> {
        let index = self.0.binary_search_by(|(each, _)| each[..].cmp(key)).ok()?;
        Some(&self.0[index].1)
    }

    /// Returns the plan. It skips a key that differs from what the revisions left.
    pub(crate) fn plan(
        &self,
        client: &Client,
        runtime: &Runtime,
        restore_expired: bool,
        mut review: Review<'_>,
    ) -> Result<EditPlan, EditError> {
        let mut reader = EditWriter::new(client);
        for batch in self.0.chunks(BATCH_KEYS) {
            let before = batch.iter().map(|(key, write)| RangeRequest {
                revision: write.before,
                ..RangeRequest::new(key)
            });
            let past = runtime.block_on(reader.ranges(before.collect()))?;
            let keys = batch.iter().map(|(key, _)| key.clone()).collect();
            let current = runtime.block_on(reader.read(keys))?;
            let unchanged = runtime.block_on(find_unchanged(&mut reader, batch, &current))?;
            let states = Vec::from_iter(past.into_iter().zip(current).map(<[_; 2]>::from));
            read_leases(&states, &mut review)?;
            for (is_unchanged, [past, current]) in unchanged.into_iter().zip(states) {
                let mut change = match (&past, current.as_ref()) {
                    (Some(past), current) => restore(past, current, restore_expired, &mut review)?,
                    (None, Some(current)) => KeyEdit::delete(current),
                    (None, None) => continue,
                };
                if change.action() != EditAction::Keep && !is_unchanged {
                    change.set_action(EditAction::Modified);
                }
                review.add(change, current.as_ref(), past.as_ref())?;
            }
        }
        review.finish()
    }
}

/// Returns for each key whether its `current` state is the one that its write left.
async fn find_unchanged(
    reader: &mut EditWriter<'_>,
    batch: &[(Bytes, Write)],
    current: &[Option<KeyValue>],
) -> Result<Vec<bool>, Error> {
    let mut unchanged = Vec::new();
    let mut rewritten = Vec::new();
    let mut reads = Vec::new();
    for (index, ((key, write), pair)) in batch.iter().zip(current).enumerate() {
        unchanged.push(pair.as_ref().map_or(0, |pair| pair.mod_revision) == write.left);
        if let Some(pair) = pair
            && write.left != 0
            && !unchanged[index]
        {
            rewritten.push((index, pair));
            reads.push(RangeRequest { revision: write.left, ..RangeRequest::new(key) });
        }
    }
    for ((index, pair), left) in rewritten.into_iter().zip(reader.ranges(reads).await?) {
        unchanged[index] = left.is_some_and(|it| it.value == pair.value && it.lease == pair.lease);
    }
    Ok(unchanged)
}
