//! What is known about the members of a cluster, and which of them can stop. This file does no I/O.

use std::collections::{BTreeMap, BTreeSet};

use super::DowngradeState;
use crate::base::release::Version;
use crate::client::members::display_name;
use crate::format::schema::quorum;
use crate::ops::survey::{
    ElectionForecast, EvidenceGap, EvidenceSource, Lag, PeerLinks, RaftRoles, Readiness, Unchecked,
    describe_broken_links,
};
use crate::pb::etcdserverpb::Member;

/// Whether a member takes part in raft.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RaftPresence {
    Connected,
    Disconnected,
    /// The member is listed, but the leader's raft status lacks it.
    Zombie,
    Unknown,
}

#[derive(Debug, Default)]
pub(crate) struct ClusterObservation {
    pub(super) members: Vec<(Member, RaftPresence)>,
    /// By member ID. Without an entry, nothing is known.
    pub(super) readiness: BTreeMap<u64, Readiness>,
    /// A probe was committed, so a quorum of the voters stores entries.
    pub(super) has_committed: bool,
    /// Whether an endpoint served a linearizable read.
    pub(crate) has_leader: bool,
    /// Why the leader's evidence is incomplete.
    pub(super) obstacle: Option<String>,
    /// Any member that is not connected may be a zombie.
    pub(super) may_have_zombies: bool,
    pub(super) roles: RaftRoles,
    /// The releases of the members that answered, by ID.
    pub(super) versions: BTreeMap<u64, Version>,
    pub(super) cluster_version: Option<Version>,
    pub(super) downgrade: DowngradeState,
    /// The members that a CORRUPT alarm puts in doubt.
    pub(super) suspects: BTreeSet<u64>,
    pub(super) links: PeerLinks,
    /// Why a member has reported no status, by ID.
    pub(super) status_gaps: BTreeMap<u64, EvidenceGap>,
    pub(super) metrics_gaps: BTreeMap<u64, EvidenceGap>,
}

impl ClusterObservation {
    /// Describes a cluster that the caller has examined itself. `ready` has the voters that work.
    pub(crate) fn of_voters(roles: RaftRoles, ready: &[u64], links: PeerLinks) -> Self {
        let voter = |id: &u64| (Member { id: *id, ..Member::default() }, RaftPresence::Unknown);
        Self {
            members: roles.voters.iter().map(voter).collect(),
            readiness: ready.iter().map(|id| (*id, Readiness::Ready)).collect(),
            roles,
            links,
            ..Self::default()
        }
    }

    pub(crate) fn listed(&self) -> Vec<Member> {
        self.members.iter().map(|(member, _)| member.clone()).collect()
    }

    pub(super) fn voters(&self) -> impl Iterator<Item = &(Member, RaftPresence)> {
        self.members.iter().filter(|(member, presence)| {
            self.roles.voters.contains(&member.id) && *presence != RaftPresence::Zombie
        })
    }

    pub(crate) fn quorum(&self) -> usize {
        quorum(self.voters().count())
    }

    pub(crate) fn connected_voters_except(&self, id: u64) -> usize {
        self.voters()
            .filter(|(it, presence)| it.id != id && *presence == RaftPresence::Connected)
            .count()
    }

    pub(super) fn readiness(&self, id: u64) -> Readiness {
        self.readiness.get(&id).copied().unwrap_or(Readiness::Unknown)
    }

    fn voters_except(&self, id: u64) -> impl Iterator<Item = (&Member, Readiness)> {
        let others = self.voters().filter(move |(member, _)| member.id != id);
        others.map(|(member, _)| (member, self.readiness(member.id)))
    }

    pub(crate) fn ready_voters_except(&self, id: u64) -> usize {
        self.ready_ids_except(id).len()
    }

    pub(super) fn ready_ids_except(&self, id: u64) -> Vec<u64> {
        self.ready_ids_without(&[id])
    }

    fn ready_ids_without(&self, lost: &[u64]) -> Vec<u64> {
        let ids = self.voters().map(|(member, _)| member.id);
        ids.filter(|id| !lost.contains(id) && self.readiness(*id) == Readiness::Ready).collect()
    }

    pub(crate) fn lagging_voters_except(&self, id: u64) -> Vec<(&Member, Lag)> {
        self.voters_except(id).filter_map(|(member, it)| Some((member, it.lag()?))).collect()
    }

    /// Says why it is unknown whether one of the other voters counts.
    pub(crate) fn doubt_about_others(&self, id: u64) -> Option<&str> {
        let is_unknown =
            self.voters_except(id).any(|(_, readiness)| readiness == Readiness::Unknown);
        if !self.has_leader || !is_unknown {
            return None;
        }
        Some(self.doubt_about_voters())
    }

    /// Says why a voter's readiness is unknown.
    pub(super) fn doubt_about_voters(&self) -> &str {
        self.obstacle.as_deref().unwrap_or(
            "a connected voter cannot be asked, and the leader's /debug/vars is unavailable",
        )
    }

    /// Returns whether the other voters are proven to have a quorum without these members, and no
    /// link or member that they need is known to be faulty.
    pub(crate) fn can_lose(&self, lost: &[u64]) -> bool {
        let quorum = self.quorum();
        self.ready_ids_without(lost).len() >= quorum
            && !matches!(self.election_without(lost, quorum), Some(ElectionForecast::Impossible(_)))
            && lost.iter().all(|id| self.needed_suspects(*id, quorum).is_none())
    }

    pub(crate) fn can_stop(&self, id: u64) -> bool {
        self.can_lose(&[id])
    }

    /// Names the voters that a CORRUPT alarm points to, if a quorum without this member would need one.
    ///
    /// A member may always go if it is corrupt itself, or if it does not count anyway.
    pub(crate) fn needed_suspects(&self, id: u64, quorum: usize) -> Option<String> {
        let counts = self.roles.voters.contains(&id) && self.readiness(id) == Readiness::Ready;
        if !counts || self.suspects.contains(&id) {
            return None;
        }
        let (suspects, sound): (Vec<_>, Vec<_>) =
            self.ready_ids_except(id).into_iter().partition(|id| self.suspects.contains(id));
        let names: Vec<_> = suspects.into_iter().map(|id| self.name(id)).collect();
        if names.is_empty() || sound.len() >= quorum {
            return None;
        }
        Some(names.join(" and "))
    }

    /// Describes the broken links that would keep enough other voters from replacing this member as
    /// the leader.
    pub(crate) fn broken_links(&self, id: u64) -> Option<String> {
        self.broken_links_for(id, self.quorum())
    }

    pub(super) fn broken_links_for(&self, id: u64, quorum: usize) -> Option<String> {
        match self.election_without(&[id], quorum)? {
            ElectionForecast::Impossible(pairs) => {
                Some(describe_broken_links(&pairs, |id| self.name(id)))
            }
            ElectionForecast::Possible | ElectionForecast::Unknown(_) => None,
        }
    }

    /// Returns `None` if no lost member leads, or if too few voters are ready anyway.
    fn election_without(&self, lost: &[u64], quorum: usize) -> Option<ElectionForecast> {
        let voters = self.ready_ids_without(lost);
        let may_lead = self.roles.leader.is_none_or(|(_, leader)| lost.contains(&leader));
        if !may_lead || voters.len() < quorum {
            return None;
        }
        Some(self.links.election(&voters, quorum))
    }

    /// Says why it is unknown whether the other voters could replace this member as the leader.
    pub(crate) fn doubt_about_links(&self, id: u64) -> Option<String> {
        let mut unchecked = Unchecked::default();
        self.note_unknown_links(id, self.quorum(), &mut unchecked);
        unchecked.describe()
    }

    /// Returns whether one of the other voters has reported its links.
    pub(crate) fn sees_links(&self, id: u64) -> bool {
        self.ready_ids_except(id).into_iter().any(|id| self.links.has_view(id))
    }

    /// Returns what a yes of [`ClusterObservation::can_stop`] assumes about the roles.
    pub(crate) fn unchecked_for_stop(&self, id: u64) -> Unchecked {
        let mut unchecked = Unchecked::default();
        self.note_unknown_roles(&self.ready_ids_except(id), &mut unchecked);
        unchecked
    }

    pub(super) fn note_unknown_links(&self, id: u64, quorum: usize, unchecked: &mut Unchecked) {
        let Some(ElectionForecast::Unknown(pairs)) = self.election_without(&[id], quorum) else {
            return;
        };
        let mut gaps = Vec::new();
        for [a, b] in pairs {
            let unread = [a, b].into_iter().filter(|id| !self.links.has_view(*id));
            let before = gaps.len();
            gaps.extend(unread.map(|id| self.metrics_gap(id)));
            if gaps.len() == before {
                let member = format!("{} and {}", self.name(a), self.name(b));
                let reason = "only one of them reports their link".to_owned();
                gaps.push(EvidenceGap { member, source: EvidenceSource::Link, reason });
            }
        }
        unchecked.add("whether the other voters can reach each other", gaps);
        unchecked.suggest("after `ekctl move-leader`, the new leader's view decides");
    }

    /// Adds a question about those `counted` voters that may really be learners. `counted` has the
    /// voters on which an answer relies.
    pub(super) fn note_unknown_roles(&self, counted: &[u64], unchecked: &mut Unchecked) {
        let ids = || self.roles.unverified.iter().copied().filter(|id| counted.contains(id));
        let names: Vec<_> = ids().map(|id| self.name(id)).collect();
        if !names.is_empty() {
            unchecked.add(RaftRoles::question(&names), ids().map(|id| self.metrics_gap(id)));
        }
    }

    fn metrics_gap(&self, id: u64) -> EvidenceGap {
        let gap = self.metrics_gaps.get(&id).cloned();
        gap.unwrap_or_else(|| {
            self.gap(id, EvidenceSource::Metrics, "the page lists no peer connections")
        })
    }

    /// Says why the release of a member is unknown.
    pub(super) fn release_gap(&self, id: u64) -> EvidenceGap {
        let gap = self.status_gaps.get(&id).cloned();
        gap.unwrap_or_else(|| {
            self.gap(id, EvidenceSource::Status, "the reply has no valid version")
        })
    }

    fn gap(&self, id: u64, source: EvidenceSource, reason: &str) -> EvidenceGap {
        EvidenceGap { member: self.name(id), source, reason: reason.to_owned() }
    }

    fn name(&self, id: u64) -> String {
        let member = self.members.iter().find(|(member, _)| member.id == id);
        member.map_or_else(|| format!("{id:x}"), |(member, _)| display_name(member))
    }
}
