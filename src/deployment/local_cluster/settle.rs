//! Decides whether the members have reacted to the faults that are in effect.
//!
//! A cluster has settled when each running member is in the state that it will stay in. A member
//! that can reach a majority of its voters follows one leader and has caught up. Any other member
//! knows that it has no leader.

use std::collections::HashMap;

use super::probe::{Membership, Metrics};

/// A running member that answered.
#[derive(Debug, Clone, Default)]
pub(super) struct Observation {
    pub(super) name: String,
    pub(super) isolated: bool,
    /// The process started so recently that it may still be reading its membership from the WAL.
    pub(super) is_young: bool,
    pub(super) metrics: Metrics,
    pub(super) membership: Membership,
}

impl Observation {
    /// Returns the voters that this member can exchange messages with, including itself.
    fn reachable_voters<'a>(&self, all: &'a [Self]) -> Vec<&'a Self> {
        let is_reachable = |other: &&Self| {
            let is_cut_off = other.name != self.name && (self.isolated || other.isolated);
            other.membership.cluster_id == self.membership.cluster_id
                && !is_cut_off
                && self.membership.voters().any(|id| id == other.metrics.id)
        };
        all.iter().filter(is_reachable).collect()
    }

    pub(super) fn has_quorum(&self, all: &[Self]) -> bool {
        self.reachable_voters(all).len() > self.membership.voters().count() / 2
    }

    pub(super) fn is_voter(&self) -> bool {
        self.membership.voters().any(|id| id == self.metrics.id)
    }
}

/// Tracks one wait for the cluster to settle.
#[derive(Debug, Default)]
pub(super) struct Settling {
    /// The applied index at which each leader was first seen. Followers must reach only that index,
    /// so that the wait also ends while clients keep writing.
    goals: HashMap<u64, u64>,
}

impl Settling {
    /// Returns what has not happened yet, or `None` if the cluster has settled.
    pub(super) fn pending(&mut self, all: &[Observation]) -> Option<String> {
        all.iter().find_map(|member| Some(format!("{} {}", member.name, self.check(member, all)?)))
    }

    fn check(&mut self, member: &Observation, all: &[Observation]) -> Option<&'static str> {
        let metrics = &member.metrics;
        if !member.has_quorum(all) {
            if member.is_young && metrics.applied_index == 0 {
                return Some("is still starting");
            }
            // A learner has no election timer, so it never forgets its leader.
            return (member.is_voter() && metrics.has_leader).then_some("still has a leader");
        }
        let mut leaders = member.reachable_voters(all);
        leaders.retain(|voter| voter.metrics.is_leader);
        if leaders.len() > 1 {
            return Some("has several leaders");
        }
        if leaders.is_empty() || !metrics.has_leader {
            return Some("has no leader");
        }
        let leader = leaders[0];
        let goal = *self.goals.entry(leader.metrics.id).or_insert(leader.metrics.applied_index);
        (metrics.applied_index < goal).then_some("has not caught up with the leader")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::schema;

    /// Builds members from words. `L` leads, `F` follows, `-` has no leader and `x` is down. A
    /// following `!` isolates the member, and `<` makes it lag. The fourth member is a learner.
    fn pending(words: &str) -> Option<String> {
        let words: Vec<_> = words.split(' ').collect();
        let members: Vec<_> = (0..words.len() as u64)
            .map(|id| schema::Member { id, is_learner: id == 3, ..Default::default() })
            .collect();
        let observe = |(id, word): (u64, &&str)| Observation {
            name: format!("m{id}"),
            isolated: word.contains('!'),
            is_young: false,
            metrics: Metrics {
                id,
                has_leader: word.starts_with(['L', 'F']),
                is_leader: word.starts_with('L'),
                applied_index: if word.contains('<') { 5 } else { 9 },
                revision: 1,
            },
            membership: Membership { members: members.clone(), ..Membership::default() },
        };
        let all: Vec<_> =
            (0..).zip(&words).filter(|(_, word)| **word != "x").map(observe).collect();
        Settling::default().pending(&all)
    }

    #[test]
    fn cluster_settles_when_every_member_reflects_the_faults() {
        for settled in ["L F F", "x L F", "-! L F", "- x x", "L!", "L F F F!<", "- -! x"] {
            assert_eq!(pending(settled), None, "{settled}");
        }
        for (words, reason) in [
            ("x F F", "m1 has no leader"),
            ("L! F F", "m0 still has a leader"),
            ("-! F F", "m1 has no leader"),
            ("L F F!", "m2 still has a leader"),
            ("L x x F", "m0 still has a leader"),
            ("L L F", "m0 has several leaders"),
            ("L F F<", "m2 has not caught up with the leader"),
            ("L F F -", "m3 has no leader"),
        ] {
            assert_eq!(pending(words).as_deref(), Some(reason), "{words}");
        }
    }
}
