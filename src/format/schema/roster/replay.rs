//! Tracks membership changes in a WAL, and decides which entry a replay ends at.
//!
//! The commit index reaches the disk later than the entries that it covers. A sole voter commits
//! each entry as soon as the entry is durable, so it may have acknowledged entries above the stored
//! commit index. A sole voter's WAL is therefore replayed in full. With several voters, the replay
//! ends at the commit index, because one member's files cannot show whether a later entry
//! committed.

use std::collections::BTreeMap;

use super::{ChangeRequest, Roster};
use crate::base::disk;
use crate::format::schema::{Member, MemberChange};
use crate::format::snap::Store;
use crate::format::wal::{
    ConfChange, ConfChangeType, Entry, EntryKind, ScannedWal, Summary, reread_error,
};
use crate::pb::raftpb::ConfState;

/// A membership change in the WAL. The server may have rejected it.
#[derive(Debug, Clone)]
pub(crate) struct LoggedChange {
    pub(crate) index: u64,
    pub(crate) kind: ConfChangeType,
    pub(crate) node: u64,
    pub(crate) context: MemberChange,
}

impl LoggedChange {
    /// Creates a change. `context` is the member in JSON, or empty for a removal.
    pub(crate) fn new(index: u64, kind: ConfChangeType, node: u64, context: &[u8]) -> Self {
        let mut context: MemberChange = serde_json::from_slice(context).unwrap_or_default();
        context.member.is_learner |= kind == ConfChangeType::AddLearnerNode;
        Self { index, kind, node, context }
    }

    /// Returns `None` if the entry is not a membership change or cannot be decoded.
    pub(crate) fn decode(entry: &Entry<'_>) -> Option<Self> {
        if entry.kind != EntryKind::ConfChange {
            return None;
        }
        let change = ConfChange::decode(entry.data()).ok()?;
        Some(Self::new(entry.index, change.kind, change.node_id, change.context))
    }

    /// Returns the changes after entry `index`.
    pub(crate) fn read_after(
        index: u64,
        scanned: &ScannedWal,
        summary: &Summary,
    ) -> Result<Vec<Self>, disk::Error> {
        let mut changes = Vec::new();
        match scanned
            .visit_cluster_entries(summary, index, |entry| changes.extend(Self::decode(entry)))
        {
            Some(at) => Err(reread_error(&scanned.wal, at)),
            None => Ok(changes),
        }
    }
}

impl Roster {
    pub(crate) fn from_members<'m>(
        members: impl IntoIterator<Item = &'m Member>,
        removed: impl IntoIterator<Item = u64>,
    ) -> Self {
        let mut roster = Self::default();
        for member in members {
            roster.insert(member.id, member.is_learner, &member.peer_urls);
        }
        roster.removed(removed);
        roster
    }

    /// Creates the roster as of a raft snapshot. `members` and `removed` come from the database,
    /// which is newer than the snapshot.
    ///
    /// A `ConfState` has no peer URLs, so they come from the snapshot's v2 `store`. If `store`
    /// lacks a member, its URLs come from `members`, and may have been updated since the snapshot.
    pub(crate) fn from_snapshot(
        state: &ConfState,
        store: Option<&Store>,
        members: &[Member],
        removed: &[u64],
    ) -> Self {
        let mut roster = Self::default();
        roster.known(members.iter().map(|member| member.id).chain(removed.iter().copied()));
        roster.removed(store.iter().flat_map(|store| &store.removed).copied());
        let stored = store.iter().flat_map(|store| &store.members);
        let urls: BTreeMap<u64, &[String]> = (members.iter())
            .map(|member| (member.id, &member.peer_urls[..]))
            .chain(stored.map(|member| (member.id, &member.peer_urls[..])))
            .collect();
        for (ids, learner) in [(&state.voters, false), (&state.learners, true)] {
            for id in ids {
                roster.insert(*id, learner, urls.get(id).copied().unwrap_or_default());
            }
        }
        roster
    }

    /// Applies a change. Returns false if the server rejected it.
    pub(crate) fn apply(&mut self, change: &LoggedChange) -> bool {
        self.change(&ChangeRequest::new(change.kind, change.node, &change.context)).is_ok()
    }

    /// Applies `changes` for as long as [`is_replayed`] accepts them. Returns the index of the last
    /// entry to replay.
    ///
    /// `last` is the index of the WAL's last entry. [`is_replayed`] describes the other arguments.
    pub(crate) fn replay<'c>(
        &mut self,
        changes: impl IntoIterator<Item = &'c LoggedChange>,
        own: Option<u64>,
        committed: u64,
        last: u64,
    ) -> u64 {
        let mut end = committed;
        for change in changes {
            if !is_replayed(change.index, committed, own, self.voters()) {
                break;
            }
            self.apply(change);
            end = end.max(change.index);
        }
        if is_replayed(last, committed, own, self.voters()) { last } else { end.min(last) }
    }
}

/// Returns whether a replay applies entry `index`. `voters` are the voters at that point.
///
/// `committed` is the higher of the commit index and the database's consistent index. `own` is the
/// member that wrote the WAL, if known.
pub(crate) fn is_replayed(
    index: u64,
    committed: u64,
    own: Option<u64>,
    mut voters: impl Iterator<Item = u64>,
) -> bool {
    // Entry 1 adds the first member of a new cluster, and needs no vote.
    index <= committed.max(1)
        || voters
            .next()
            .is_some_and(|first| own.is_none_or(|own| own == first) && voters.all(|id| id == first))
}
