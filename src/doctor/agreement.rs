//! Decides from pairwise comparisons which members hold the wrong data.

use std::collections::{BTreeMap, BTreeSet};

use crate::format::schema::quorum;

/// A member's revision after it has applied the raft entry `index`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Progress {
    pub(crate) index: u64,
    pub(crate) revision: i64,
}

impl Progress {
    /// Returns whether this member is more revisions behind `other` than it is raft entries behind.
    /// Lag cannot explain such a gap, because an entry raises the revision by at most one.
    pub(crate) fn falls_short_of(self, other: Self) -> bool {
        let lag = other.index.saturating_sub(self.index);
        self.revision.saturating_add_unsigned(lag) < other.revision
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Relation {
    Same { revision: i64 },
    Different { evidence: String },
}

/// The comparison result for each pair of member IDs. A pair that could not be compared is absent.
#[derive(Debug, Default)]
pub(crate) struct Agreement(BTreeMap<[u64; 2], Relation>);

impl Agreement {
    /// Records a relation. A known difference is never replaced.
    pub(crate) fn record(&mut self, a: u64, b: u64, relation: Relation) {
        if !self.differ(a, b) {
            self.0.insert([a.min(b), a.max(b)], relation);
        }
    }

    pub(crate) fn get(&self, a: u64, b: u64) -> Option<&Relation> {
        self.0.get(&[a.min(b), a.max(b)])
    }

    fn differ(&self, a: u64, b: u64) -> bool {
        matches!(self.get(a, b), Some(Relation::Different { .. }))
    }

    pub(super) fn agree(&self, a: u64, b: u64) -> bool {
        a == b || matches!(self.get(a, b), Some(Relation::Same { .. }))
    }

    /// Returns the lowest revision at which two members were found to agree.
    pub(super) fn common_revision(&self) -> Option<i64> {
        let revisions = self.0.values().filter_map(|relation| match relation {
            Relation::Same { revision } => Some(*revision),
            Relation::Different { .. } => None,
        });
        revisions.min()
    }

    /// Returns each pair that differs, with the evidence.
    pub(crate) fn differences(&self) -> impl Iterator<Item = ([u64; 2], &str)> {
        self.0.iter().filter_map(|(pair, relation)| match relation {
            Relation::Different { evidence } => Some((*pair, evidence.as_str())),
            Relation::Same { .. } => None,
        })
    }

    /// Returns each member whose data differs from the data shared by a majority of `voters`.
    pub(crate) fn outvoted(&self, voters: &[u64]) -> BTreeSet<u64> {
        let is_outvoted = |member: &u64| {
            let opponents = || voters.iter().filter(|voter| self.differ(*member, **voter));
            let allies = |one: &u64| opponents().filter(|other| self.agree(*one, **other)).count();
            opponents().any(|one| allies(one) >= quorum(voters.len()))
        };
        self.differences().flat_map(|(pair, _)| pair).filter(is_outvoted).collect()
    }

    /// Returns whether every difference involves one of `members`.
    pub(crate) fn is_explained_by(&self, members: &BTreeSet<u64>) -> bool {
        self.differences().all(|(pair, _)| pair.iter().any(|id| members.contains(id)))
    }
}
