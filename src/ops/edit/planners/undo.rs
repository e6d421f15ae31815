//! Plans the changes that undo the writes of certain revisions.
//!
//! A revision is one transaction, so its writes belong to one client.

use std::collections::BTreeMap;

use bytes::Bytes;
use tokio::runtime::Runtime;

use super::revert::restore;
use crate::analysis::Selector;
use crate::client::Client;
use crate::ops::analysis::{AnalysisError, LongReplay, visit_changes, visit_deletions};
use crate::ops::edit::{Action, Change, EditError, Plan, Review, Revisions, Writer};
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::event::EventType;

/// The number of values that are in memory at once.
const BATCH_KEYS: usize = 128;

/// Which writes of the revisions are undone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Undone {
    Deletions,
    AllWrites,
}

/// What the revisions did to one key.
struct Write {
    /// The key returns to its state at this revision.
    before: i64,
    /// The mod revision that the key got, or 0 if it was deleted.
    left: i64,
    /// Another revision has changed the key since.
    is_superseded: bool,
}

/// The keys to restore, in key order.
pub(crate) struct Undo(Vec<(Bytes, Write)>);

impl Undo {
    /// Reads the history up to the revision `current`. It omits compacted writes.
    pub(crate) async fn find(
        client: &Client,
        selector: &Selector,
        undone: Undone,
        revisions: &Revisions,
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
        self.0.binary_search_by(|(each, _)| each[..].cmp(key)).is_ok()
    }

    /// Returns the plan. It skips a key that was changed after the write to undo.
    pub(crate) fn plan(
        &self,
        client: &Client,
        runtime: &Runtime,
        restore_expired: bool,
        mut review: Review<'_>,
    ) -> Result<Plan, EditError> {
        let mut reader = Writer::new(client);
        for batch in self.0.chunks(BATCH_KEYS) {
            let before = batch.iter().map(|(key, write)| RangeRequest {
                revision: write.before,
                ..RangeRequest::new(key)
            });
            let past = runtime.block_on(reader.ranges(before.collect()))?;
            let keys = batch.iter().map(|(key, _)| key.clone()).collect();
            let current = runtime.block_on(reader.read(keys))?;
            for (((_, write), past), current) in batch.iter().zip(past).zip(current) {
                let mut change = match (&past, current.as_ref()) {
                    (Some(past), current) => restore(past, current, restore_expired, &mut review)?,
                    (None, Some(current)) => Change::delete(current),
                    (None, None) => continue,
                };
                let is_modified = write.is_superseded || change.revision != write.left;
                if change.action() != Action::Keep && is_modified {
                    change.set_action(Action::Modified);
                }
                review.add(change, current.as_ref(), past.as_ref())?;
            }
        }
        review.finish()
    }
}
