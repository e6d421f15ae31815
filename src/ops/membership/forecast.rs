//! Computes the voters, the quorum and the risks after a membership change.

use super::observe::{Observation, Presence};
use crate::client::members::display_name;
use crate::pb::etcdserverpb::Member;
use crate::schema::quorum;

/// A membership change that has not been sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Proposal<'a> {
    AddVoter,
    AddLearner,
    Remove(u64),
    /// The member's ID and its new peer URLs.
    Update(u64, &'a [String]),
}

/// A reason not to make a change. A string is the name of the member to remove or update.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Risk {
    NoLeader,
    LosesQuorum,
    StillConnected(String),
    Zombie(String),
}

#[derive(Debug)]
pub(crate) struct Voter {
    /// `None` for the member that the change adds.
    pub(crate) member: Option<Member>,
    pub(crate) presence: Presence,
}

/// The cluster after a change.
#[derive(Debug)]
pub(crate) struct Forecast {
    pub(crate) voters: Vec<Voter>,
    pub(crate) risks: Vec<Risk>,
    /// Why there may be other risks.
    pub(crate) doubt: Option<String>,
}

#[derive(Debug, thiserror::Error)]
#[error("member not found: no member has the ID {0:x}")]
pub(crate) struct UnknownMember(u64);

impl Forecast {
    pub(crate) fn new(
        cluster: &Observation,
        proposal: Proposal<'_>,
    ) -> Result<Self, UnknownMember> {
        let mut forecast =
            Self { voters: voters_after(cluster, proposal), risks: Vec::new(), doubt: None };
        if !cluster.has_leader {
            forecast.risks.push(Risk::NoLeader);
            return Ok(forecast);
        }
        // The present voters have a quorum, so only a change of their number can lose it.
        if forecast.voters.len() != cluster.members.iter().filter(|it| votes(it)).count() {
            forecast.check_quorum(cluster);
        }
        if let Proposal::Remove(id) | Proposal::Update(id, _) = proposal {
            let target = cluster.members.iter().find(|(member, _)| member.id == id);
            forecast.check_target(cluster, target.ok_or(UnknownMember(id))?, proposal);
        }
        Ok(forecast)
    }

    pub(crate) fn quorum(&self) -> usize {
        quorum(self.voters.len())
    }

    /// Returns how many voters can be running. It is exact unless a presence is unknown.
    pub(crate) fn most_running(&self) -> usize {
        self.count(Presence::Connected) + self.count(Presence::Unknown)
    }

    fn count(&self, presence: Presence) -> usize {
        self.voters.iter().filter(|voter| voter.presence == presence).count()
    }

    fn check_quorum(&mut self, cluster: &Observation) {
        if self.most_running() < self.quorum() {
            self.risks.push(Risk::LosesQuorum);
        } else if self.count(Presence::Connected) < self.quorum() {
            self.doubt.clone_from(&cluster.obstacle);
        }
    }

    fn check_target(
        &mut self,
        cluster: &Observation,
        (target, presence): &(Member, Presence),
        proposal: Proposal<'_>,
    ) {
        let keeps_urls = matches!(proposal, Proposal::Update(_, urls) if target.peer_ur_ls.iter().all(|url| urls.contains(url)));
        let has_peer = cluster.members.iter().any(|(member, presence)| {
            member.id != target.id && matches!(presence, Presence::Connected | Presence::Unknown)
        });
        match presence {
            Presence::Zombie => self.risks.push(Risk::Zombie(display_name(target))),
            Presence::Connected if keeps_urls || !has_peer => {}
            Presence::Connected => self.risks.push(Risk::StillConnected(display_name(target))),
            Presence::Disconnected | Presence::Unknown => self.doubt.clone_from(&cluster.obstacle),
        }
    }
}

fn votes((member, presence): &(Member, Presence)) -> bool {
    !member.is_learner && *presence != Presence::Zombie
}

fn voters_after(cluster: &Observation, proposal: Proposal<'_>) -> Vec<Voter> {
    let staying =
        cluster.members.iter().filter(|it| votes(it) && proposal != Proposal::Remove(it.0.id));
    let added = (proposal == Proposal::AddVoter)
        .then_some(Voter { member: None, presence: Presence::Disconnected });
    staying
        .map(|(member, presence)| Voter { member: Some(member.clone()), presence: *presence })
        .chain(added)
        .collect()
}
