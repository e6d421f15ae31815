//! Compares the voters recorded in the database, the `.snap` file and the WAL.
//!
//! At startup, each etcd version loads the membership from different sources:
//!
//! ```text
//!  etcd       source of raft's voters              source of the member list
//!  3.4, 3.5   ConfState in `.snap`, then the WAL   v2 store in `.snap`, then the WAL
//!  3.6        ConfState in `.snap`, then the WAL   `members` bucket
//!  3.7, 3.8   `members` bucket                     `members` bucket
//! ```
//! A server panics or hangs if its sources list no voter, or omit the member that owns the data
//! directory. Such a problem is reported as damage if it affects the version that wrote the
//! database, and otherwise as a note.

use std::path::Path;

use super::findings::{FindingCause, Findings};
use super::{DatabaseFacts, Severity};
use crate::base::release::READABLE;
use crate::format::schema::{LoggedChange, Roster};
use crate::format::snap::{Snap, Store};
use crate::format::wal::{Change, ConfChangeType};
use crate::inspect::members::{
    MembersById, Membership, configuration, role, role_differences, with_roles,
};

pub(super) struct Sources<'s> {
    pub(super) database: &'s DatabaseFacts,
    pub(super) database_file: &'s Path,
    /// The `.snap` file that etcd 3.6 and older start from. If this is `None`, the WAL must start
    /// at entry 1.
    pub(super) snap: Option<&'s Snap>,
    pub(super) wal: &'s Path,
    /// The WAL's membership changes, without those that a later leader overwrote.
    pub(super) changes: &'s [&'s Change],
    /// The first index after the last gap in the WAL.
    pub(super) whole_from: Option<u64>,
    /// The ID of the member that wrote the directory.
    pub(super) own: u64,
}

/// Checks that a server can start with the recorded voters, and that all sources agree on them.
pub(super) fn check(sources: &Sources<'_>, found: &mut Findings) {
    sources.database(found);
    sources.configuration(found);
    sources.store(found);
}

fn names(members: &MembersById) -> String {
    let labels: Vec<String> =
        members.iter().map(|(id, facts)| format!("{} {id:x}", role(Some(facts)))).collect();
    if labels.is_empty() { "no member".to_owned() } else { labels.join(", ") }
}

fn has_voter(members: &MembersById) -> bool {
    members.values().any(|facts| !facts.is_learner)
}

impl Sources<'_> {
    /// Returns the severity of a problem that affects only etcd 3.`minor` and older. The problem is
    /// only a note if the database is from a later version.
    fn up_to(&self, minor: i64) -> Severity {
        let version = self.database.storage_version.as_ref();
        let newer = version.is_some_and(|version| (version.major, version.minor) > (3, minor));
        if newer { Severity::Note } else { Severity::Damaged }
    }

    /// Applies the WAL's membership changes after index `from`, up to and including `to`, to
    /// `members`. Skips a change that `roster` rejects, because etcd does not pass it to raft.
    fn changed(&self, members: MembersById, mut roster: Roster, from: u64, to: u64) -> MembersById {
        let mut membership = Membership { members, ..Membership::default() };
        for change in self.changes.iter().filter(|change| (from + 1..=to).contains(&change.index)) {
            let logged =
                LoggedChange::new(change.index, change.kind, change.node_id, &change.context);
            membership.apply(&mut roster, logged);
        }
        membership.members
    }

    /// Returns the membership as of the `.snap` file, for validating later changes. The members
    /// come from the v2 store if it is readable, and otherwise from the conf state.
    fn roster(&self, store: Option<&Store>) -> Roster {
        let mut state = self.snap.map(|snap| snap.conf_state.clone()).unwrap_or_default();
        if let Some(store) = store {
            let ids = |learner| {
                let members = store.members.iter().filter(|member| member.is_learner == learner);
                members.map(|member| member.id).collect()
            };
            (state.voters, state.learners) = (ids(false), ids(true));
        }
        Roster::from_snapshot(&state, store, &self.database.members, &self.database.removed)
    }

    /// Returns whether member `own` was removed from the cluster. If so, a source may omit it.
    fn own_is_removed(&self) -> bool {
        let gone = |change: &&Change| {
            change.node_id == self.own && change.kind == ConfChangeType::RemoveNode
        };
        self.database.removed.contains(&self.own) || self.changes.iter().any(gone)
    }

    /// Returns `None` if the `members` bucket was not read completely.
    fn by_database(&self) -> Option<MembersById> {
        let facts = self.database;
        if !facts.complete || facts.members_in_part {
            return None;
        }
        Some(with_roles(facts.members.iter().map(|member| (member.id, member.is_learner))))
    }

    /// Checks the `members` bucket. Without a voter, etcd 3.7 panics or never elects itself.
    fn database(&self, found: &mut Findings) {
        let Some(roles) = self.by_database() else { return };
        let applied = self.database.consistent_index.unwrap_or(0);
        let roster =
            Roster::from_members(&self.database.members, self.database.removed.iter().copied());
        if has_voter(&self.changed(roles.clone(), roster, applied, u64::MAX)) || applied == 0 {
            return;
        }
        let relied_on = self.up_to(6) == Severity::Note;
        if roles.is_empty() && !relied_on {
            // An empty bucket can be normal in etcd 3.5 and older. In a 3.6 database it is damage,
            // because etcd 3.6 exits at startup when it publishes the member's attributes.
            if self.up_to(5) == Severity::Note {
                let what = "bucket members is empty, so etcd 3.6 and later do not start";
                found.damaged(
                    FindingCause::Membership(6..=READABLE.newest),
                    self.database_file,
                    what.to_owned(),
                );
            }
            return;
        }
        let severity = if relied_on { Severity::Damaged } else { Severity::Note };
        let what =
            format!("bucket members has no voter ({}), so etcd 3.7 does not start", names(&roles));
        found.add(
            severity,
            FindingCause::Membership(7..=READABLE.newest),
            self.database_file,
            None,
            what,
        );
    }

    /// Checks the conf state. etcd 3.6 and older hang if it lacks a voter or lacks this member.
    fn configuration(&self, found: &mut Findings) {
        let from = self.snap.map_or(0, |snap| snap.index);
        let first = self.snap.map(|snap| configuration(&snap.conf_state)).unwrap_or_default();
        let roster = self.roster(self.snap.and_then(|snap| snap.store().ok()).as_ref());
        let file = self.snap.map_or(self.wal, |snap| &snap.file);
        let roles = self.changed(first.clone(), roster.clone(), from, u64::MAX);
        let missing = if !has_voter(&roles) {
            Some("a voter".to_owned())
        } else if !roles.contains_key(&self.own) && !self.own_is_removed() {
            Some(format!("this member ({:x})", self.own))
        } else {
            None
        };
        if let Some(missing) = missing {
            let what = format!(
                "expected {missing} in the ConfState of index {from} or in later WAL entries, \
                 found {}: etcd 3.6 and older do not start",
                names(&roles)
            );
            found.add(self.up_to(6), FindingCause::Membership(4..=6), file, None, what);
            return;
        }
        // Compare with the `members` bucket only for etcd 3.6 and later. Older versions never read
        // the bucket, and 3.5 leaves it outdated.
        let applied = self.database.consistent_index.unwrap_or(0);
        if self.up_to(5) != Severity::Note {
            return;
        }
        let Some(database) = self.by_database() else { return };
        let has_later_entries = self.whole_from.is_none_or(|first| first <= from.saturating_add(1));
        if applied >= from && has_later_entries {
            let then = self.changed(first, roster, from, applied);
            for (id, a, b) in role_differences(&database, &then) {
                let what = format!(
                    "member {id:x}: {a} in bucket members, but {b} in the ConfState and the WAL"
                );
                found.note(self.database_file, what);
            }
        }
    }

    /// Checks the v2 store. etcd 3.5 and older panic if the store lacks this member. They reject
    /// most requests if the store lists this member as a learner although it is a voter.
    fn store(&self, found: &mut Findings) {
        let Some(snap) = self.snap else { return };
        let Ok(store) = snap.store() else { return };
        let roles = with_roles(store.members.iter().map(|member| (member.id, member.is_learner)));
        let roster = self.roster(Some(&store));
        let after = self.changed(roles.clone(), roster.clone(), snap.index, u64::MAX);
        let voters = with_roles(snap.conf_state.voters.iter().map(|id| (*id, false)));
        let voters = self.changed(voters, roster, snap.index, u64::MAX);
        let own = self.own;
        let is_learner_in_store = after.get(&own).is_some_and(|facts| facts.is_learner);
        let is_voter_in_raft = voters.get(&own).is_some_and(|facts| !facts.is_learner);
        let was_removed = self.own_is_removed() || store.removed.contains(&own);
        if !after.contains_key(&own) && !was_removed {
            let what = format!(
                "expected this member ({own:x}) in the v2 store, found {}: etcd 3.5 and older \
                 panic",
                names(&roles)
            );
            found.add(self.up_to(5), FindingCause::Membership(4..=5), &snap.file, None, what);
        } else if is_learner_in_store && is_voter_in_raft {
            let what = format!(
                "the v2 store lists member {own:x} as a learner, but the ConfState lists it as a \
                 voter: etcd 3.5 and older reject most requests"
            );
            found.add(self.up_to(5), FindingCause::Membership(4..=5), &snap.file, None, what);
        }
    }
}
