//! Keeps an undo from losing a value that its revisions moved to another key.
//!
//! A move is a put and a deletion in one revision. If a deleted key does not come back, the undo
//! keeps the keys that its revision created. A key that has the value of a restored key is exempt.
//! The undo also keeps an overwritten key that has the value of a key which does not come back.

use std::collections::{HashMap, HashSet, VecDeque};
use std::hash::{BuildHasher, RandomState};

use bytes::Bytes;

use super::undo::{BATCH_KEYS, Undo};
use crate::client::{Client, Error};
use crate::keys::analysis::{KeyScope, KeySelector, SourceError};
use crate::ops::analysis::{LongReplay, may_read, readable_keys, visit_changes};
use crate::ops::edit::{EditAction, EditError, EditPlan, EditWriter, KeyEdit, RevisionSet};
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::event::EventType;

/// A key, and the revision that deleted or wrote it.
type Event = (Bytes, i64);

/// The keys that one revision deleted, and that had the same value.
#[derive(Default)]
struct Sources {
    /// Those that the plan restores, in key order.
    planned: VecDeque<Bytes>,
    has_lost_key: bool,
}

/// What the revisions of an undo deleted, inside or outside its selection.
struct Moves<'a> {
    undo: &'a Undo,
    /// In revision order, each with a hash of the deleted value, and whether the key has it again.
    deletions: Vec<(Event, Option<u64>, bool)>,
    /// The hash of each value that the plan removes, if its revision deleted a key.
    removed: HashMap<Bytes, Option<u64>>,
}

impl Undo {
    /// Skips the changes of `plan` that could remove the only copy of a moved value.
    pub(crate) async fn keep_moved_values(
        &self,
        mut plan: EditPlan,
        client: &Client,
        selector: &KeySelector,
        revisions: &RevisionSet,
        long_replay: LongReplay,
    ) -> Result<EditPlan, EditError> {
        let mut puts = Vec::new();
        for change in plan.changes()? {
            let change = change?;
            puts.extend(self.undone_put(&change).map(|revision| (change.key, revision)));
        }
        let (Some(last), Some((first, _))) = (puts.iter().map(|it| it.1).max(), revisions.bounds())
        else {
            return Ok(plan);
        };
        let mut deletions = Vec::new();
        let record = |key: &[u8], kind, revision| {
            if kind == EventType::Delete && revisions.contains(revision) {
                deletions.push((Bytes::copy_from_slice(key), revision));
            }
        };
        let readable = readable(client, selector).await?;
        // Read the puts too, so that the search ends at `last`. Without them, it must catch up with
        // the cluster.
        let search = visit_changes(client, &readable, first - 1, last, long_replay, record);
        search.await.map_err(SourceError::from)?;
        let moves = Moves::read(self, client, deletions, puts).await?;
        // Repeat until the plan is stable. A key that is kept does not get its old value back,
        // which can affect an earlier move.
        let mut writes = 0;
        while !moves.removed.is_empty() && writes != plan.writes {
            writes = plan.writes;
            plan = moves.protect(plan)?;
        }
        Ok(plan)
    }

    /// Returns the revision of the value that `change` removes.
    fn undone_put(&self, change: &KeyEdit) -> Option<i64> {
        let removes_value = matches!(change.action(), EditAction::Delete | EditAction::Overwrite);
        if !removes_value {
            return None;
        }
        self.get(&change.key).map(|write| write.left)
    }
}

/// Returns the keys in which to look for the old names. A user can move only those that it can read.
async fn readable(client: &Client, selector: &KeySelector) -> Result<KeySelector, Error> {
    if may_read(client, &KeyScope::Prefix(Vec::new())).await? {
        return Ok(KeySelector::all());
    }
    Ok(match readable_keys(client).await {
        Some((granted, 0)) => granted,
        _ => selector.clone(),
    })
}

/// Hashes the value of each event's key. `at` maps the event's revision to the one to read.
async fn hash_values(
    reader: &mut EditWriter<'_>,
    hasher: &RandomState,
    events: &[Event],
    at: fn(i64) -> i64,
) -> Result<Vec<Option<u64>>, Error> {
    let read = |(key, revision): &Event| RangeRequest {
        revision: at(*revision),
        ..RangeRequest::new(key)
    };
    let mut hashes = Vec::new();
    for batch in events.chunks(BATCH_KEYS) {
        for pair in reader.ranges(batch.iter().map(read).collect()).await? {
            hashes.push(pair.map(|pair| hasher.hash_one(pair.value)));
        }
    }
    Ok(hashes)
}

impl<'a> Moves<'a> {
    async fn read(
        undo: &'a Undo,
        client: &Client,
        mut deletions: Vec<Event>,
        mut puts: Vec<Event>,
    ) -> Result<Self, Error> {
        deletions.sort_by(|a, b| (a.1, &a.0).cmp(&(b.1, &b.0)));
        puts.retain(|put| deletions.binary_search_by_key(&put.1, |it| it.1).is_ok());
        if puts.is_empty() {
            deletions.clear();
        }
        let mut reader = EditWriter::new(client);
        let hasher = RandomState::new();
        let deleted =
            hash_values(&mut reader, &hasher, &deletions, |revision| revision - 1).await?;
        let current = hash_values(&mut reader, &hasher, &deletions, |_| 0).await?;
        let removed = hash_values(&mut reader, &hasher, &puts, |revision| revision).await?;
        let states = deletions.into_iter().zip(deleted).zip(current);
        Ok(Self {
            undo,
            deletions: states.map(|((event, old), now)| (event, old, old == now)).collect(),
            removed: puts.into_iter().map(|(key, _)| key).zip(removed).collect(),
        })
    }

    fn protect(&self, plan: EditPlan) -> Result<EditPlan, EditError> {
        let mut written = HashSet::new();
        for change in plan.changes()? {
            let change = change?;
            if change.writes() {
                written.insert(change.key);
            }
        }
        // The revisions that deleted a key which does not come back.
        let mut lossy = HashSet::new();
        let mut sources = HashMap::<_, Sources>::new();
        for ((key, revision), value, is_back) in &self.deletions {
            let sources = sources.entry((*revision, *value)).or_default();
            if *is_back {
                continue;
            }
            // The first revision whose write of this key is undone.
            match self.undo.get(key).map(|write| write.before + 1) {
                Some(first) if first == *revision && written.contains(key) => {
                    sources.planned.push_back(key.clone());
                }
                // The value came from an earlier revision, and goes back to where it was then.
                Some(first) if first < *revision && !lossy.contains(&first) => {}
                _ => {
                    sources.has_lost_key = true;
                    lossy.insert(*revision);
                }
            }
        }
        Ok(plan.rewrite(|change| {
            let Some(revision) = self.undo.undone_put(change) else { return };
            let Some(value) = self.removed.get(&change.key) else { return };
            let is_deletion = change.action() == EditAction::Delete;
            let is_last_copy = match sources.get_mut(&(revision, *value)) {
                Some(Sources { has_lost_key: false, planned }) => {
                    // Make the deletion depend on restoring the old name, because that name can
                    // still be taken between the plan and the write.
                    let old_name = planned.pop_front();
                    if is_deletion && !change.replaces_object {
                        change.prerequisite = old_name.unwrap_or_default();
                    }
                    false
                }
                Some(_) => true,
                None => is_deletion && lossy.contains(&revision),
            };
            if is_last_copy {
                change.set_action(EditAction::LastCopy);
                change.risks.clear();
            }
        })?)
    }
}
