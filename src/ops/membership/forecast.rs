//! Computes the voters, the quorum and the risks after a membership change.

use super::observation::{ClusterObservation, RaftPresence};
use super::upgrade::Upgrade;
use crate::base::release::patches::UPDATE_KEEPS_LEARNER;
use crate::client::members::display_name;
use crate::format::schema::quorum;
use crate::ops::survey::{Lag, Readiness, Unchecked};
use crate::pb::etcdserverpb::Member;

/// A membership change that has not been sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ProposedChange<'a> {
    /// The new member's peer URLs.
    AddVoter(&'a [String]),
    AddLearner(&'a [String]),
    Remove(u64),
    Promote(u64),
    /// The member's ID and its new peer URLs.
    Update(u64, &'a [String]),
}

/// A reason not to make a change. A string is the name of the member to remove or update.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum MembershipRisk {
    NoLeader,
    LosesQuorum,
    /// The change removes the leader, and these broken links keep the others from electing one.
    BrokenLinks(String),
    StillConnected {
        name: String,
        can_stop: bool,
    },
    Zombie(String),
    /// The learner to promote has started before, and does not work now.
    FailedLearner(String),
    /// A CORRUPT alarm points to these members. The change promotes one, or leaves too few others.
    Corrupt(String),
    /// No new member can start during a downgrade.
    Downgrading,
    /// A release in the cluster lists an updated learner as a voter, which then never votes.
    BreaksLearner(String),
    /// The member `owner` already has one of the new peer URLs.
    DuplicateUrl {
        owner: String,
        has_started: bool,
    },
}

#[derive(Debug)]
pub(crate) struct Voter {
    /// `None` for the member that the change adds.
    pub(crate) member: Option<Member>,
    pub(crate) presence: RaftPresence,
    pub(crate) readiness: Readiness,
}

/// The cluster after a change.
#[derive(Debug)]
pub(crate) struct Forecast {
    pub(crate) voters: Vec<Voter>,
    /// The change adds or removes a voter. No other change can cause the loss of the quorum.
    pub(crate) changes_voters: bool,
    pub(crate) risks: Vec<MembershipRisk>,
    /// The names of the listed voters that report themselves as learners.
    pub(crate) mislisted: Vec<String>,
    /// The upgrade that the change finishes. That is no risk, because a repair can require it.
    pub(crate) upgrade: Option<Upgrade>,
    /// Why there may be other risks.
    pub(crate) doubt: Option<String>,
    /// Further open questions. Unlike `doubt`, they do not make `--if-safe` refuse.
    pub(crate) unchecked: Unchecked,
}

#[derive(Debug, thiserror::Error)]
#[error("member not found: no member has the ID {0:x}")]
pub(crate) struct UnknownMember(u64);

impl Forecast {
    pub(crate) fn new(
        cluster: &ClusterObservation,
        proposal: ProposedChange<'_>,
    ) -> Result<Self, UnknownMember> {
        let listed = || cluster.members.iter().map(|(member, _)| member);
        let mislisted = listed().filter(|it| cluster.roles.mislisted.contains(&it.id));
        let voters = voters_after(cluster, proposal);
        let mut forecast = Self {
            changes_voters: voters.len() != cluster.voters().count(),
            voters,
            risks: Vec::new(),
            mislisted: mislisted.map(display_name).collect(),
            upgrade: None,
            doubt: None,
            unchecked: Unchecked::default(),
        };
        if !cluster.has_leader {
            forecast.risks.push(MembershipRisk::NoLeader);
            return Ok(forecast);
        }
        if let Some(owner) = listed().find(|member| proposal.takes_url_of(member)) {
            forecast.risks.push(MembershipRisk::DuplicateUrl {
                owner: display_name(owner),
                has_started: !owner.name.is_empty(),
            });
        }
        let adds = matches!(proposal, ProposedChange::AddVoter(_) | ProposedChange::AddLearner(_));
        if adds && cluster.downgrade.is_in_progress() {
            forecast.risks.push(MembershipRisk::Downgrading);
        }
        // Also check the quorum if a voter lags and no probe was committed. A read proves that
        // enough voters run, but not that they have caught up.
        let may_wait_for_voter = !cluster.has_committed && !forecast.lagging().is_empty();
        if forecast.changes_voters || may_wait_for_voter {
            forecast.check_quorum(cluster, proposal);
        }
        if let ProposedChange::Remove(id) = proposal {
            forecast.check_links(cluster, id);
            if let Some(names) = cluster.needed_suspects(id, forecast.quorum()) {
                forecast.risks.push(MembershipRisk::Corrupt(names));
            }
        }
        if let Some(learner) =
            listed().find(|it| it.is_learner && proposal == ProposedChange::Promote(it.id))
        {
            forecast.check_promotion(cluster, learner);
        }
        if let ProposedChange::Remove(id) | ProposedChange::Update(id, _) = proposal {
            let target = cluster.members.iter().find(|(member, _)| member.id == id);
            forecast.check_target(cluster, target.ok_or(UnknownMember(id))?, proposal);
        }
        if let ProposedChange::Remove(id) = proposal {
            match Upgrade::after_removal(cluster, id) {
                Ok(upgrade) => forecast.upgrade = upgrade,
                Err(gaps) => {
                    forecast.unchecked.add("whether the removal finishes an upgrade", gaps)
                }
            }
        }
        Ok(forecast)
    }

    pub(crate) fn quorum(&self) -> usize {
        quorum(self.voters.len())
    }

    /// Returns how many voters may count for the quorum. It is exact unless one is unknown.
    pub(crate) fn most_ready(&self) -> usize {
        self.count(Readiness::Ready) + self.count(Readiness::Unknown)
    }

    pub(crate) fn lagging(&self) -> Vec<(&Member, Lag)> {
        self.voters.iter().filter_map(|it| it.member.as_ref().zip(it.readiness.lag())).collect()
    }

    /// Returns whether the quorum lacks only voters that run, and have not caught up.
    pub(crate) fn needs_catch_up(&self) -> bool {
        let runs =
            |it: &&Voter| it.presence == RaftPresence::Connected || it.readiness.lag().is_some();
        let running = self.voters.iter().filter(runs).count();
        let is_in_question =
            self.risks.contains(&MembershipRisk::LosesQuorum) || self.doubt.is_some();
        is_in_question && self.count(Readiness::Ready) < self.quorum() && running >= self.quorum()
    }

    fn count(&self, readiness: Readiness) -> usize {
        self.voters.iter().filter(|voter| voter.readiness == readiness).count()
    }

    fn check_quorum(&mut self, cluster: &ClusterObservation, proposal: ProposedChange<'_>) {
        if self.most_ready() < self.quorum() {
            // Make one exception: the member to remove is disconnected, and a probe was committed
            // without it. That proves that enough voters store entries, even if some serve no
            // client.
            let is_absent = |(member, presence): &(Member, RaftPresence)| {
                proposal == ProposedChange::Remove(member.id)
                    && *presence == RaftPresence::Disconnected
            };
            let may_store = self.most_ready() + self.count(Readiness::Lagging(Lag::Stalled));
            let has_committed_without_member =
                cluster.has_committed && cluster.members.iter().any(is_absent);
            if !has_committed_without_member || may_store < self.quorum() {
                self.risks.push(MembershipRisk::LosesQuorum);
            }
        } else if self.count(Readiness::Ready) < self.quorum() {
            self.doubt = Some(cluster.doubt_about_voters().to_owned());
        } else {
            let ready = self.voters.iter().filter(|voter| voter.readiness == Readiness::Ready);
            let ids: Vec<_> = ready.filter_map(|voter| Some(voter.member.as_ref()?.id)).collect();
            cluster.note_unknown_roles(&ids, &mut self.unchecked);
        }
    }

    fn check_links(&mut self, cluster: &ClusterObservation, removed: u64) {
        let quorum = self.quorum();
        self.risks
            .extend(cluster.broken_links_for(removed, quorum).map(MembershipRisk::BrokenLinks));
        cluster.note_unknown_links(removed, quorum, &mut self.unchecked);
    }

    fn check_promotion(&mut self, cluster: &ClusterObservation, learner: &Member) {
        let has_failed = matches!(
            cluster.readiness(learner.id),
            Readiness::Disconnected | Readiness::Lagging(_)
        );
        // Report only a learner that has started. etcd itself rejects the promotion of any other.
        if has_failed && !learner.name.is_empty() {
            self.risks.push(MembershipRisk::FailedLearner(display_name(learner)));
        }
        if cluster.suspects.contains(&learner.id) {
            self.risks.push(MembershipRisk::Corrupt(display_name(learner)));
        }
    }

    fn check_learner_update(&mut self, cluster: &ClusterObservation, learner: &Member) {
        let name = display_name(learner);
        if cluster.versions.values().any(|it| UPDATE_KEEPS_LEARNER.nearest_after(it).is_some()) {
            return self.risks.push(MembershipRisk::BreaksLearner(name));
        }
        // A member without a name has never started.
        let started = cluster.members.iter().map(|(it, _)| it).filter(|it| !it.name.is_empty());
        let unknown = started.filter(|member| !cluster.versions.contains_key(&member.id));
        let gaps: Vec<_> = unknown.map(|member| cluster.release_gap(member.id)).collect();
        if !gaps.is_empty() {
            self.unchecked
                .add(format!("whether every member's release keeps {name} a learner"), gaps);
        }
    }

    fn check_target(
        &mut self,
        cluster: &ClusterObservation,
        (target, presence): &(Member, RaftPresence),
        proposal: ProposedChange<'_>,
    ) {
        let mut keeps_urls = false;
        if let ProposedChange::Update(_, urls) = proposal {
            keeps_urls = target.peer_ur_ls.iter().all(|url| urls.contains(url));
            if target.is_learner {
                self.check_learner_update(cluster, target);
            }
        }
        let has_peer = cluster.members.iter().any(|(member, presence)| {
            member.id != target.id
                && matches!(presence, RaftPresence::Connected | RaftPresence::Unknown)
        });
        match presence {
            RaftPresence::Zombie => self.risks.push(MembershipRisk::Zombie(display_name(target))),
            RaftPresence::Connected if keeps_urls || !has_peer => {}
            RaftPresence::Connected => self.risks.push(MembershipRisk::StillConnected {
                name: display_name(target),
                can_stop: cluster.can_stop(target.id),
            }),
            RaftPresence::Disconnected | RaftPresence::Unknown => {
                self.doubt = cluster.obstacle.clone().or(self.doubt.take());
                // Only etcd 3.6 and later list zombies.
                let may_be_zombie =
                    cluster.may_have_zombies && cluster.versions.values().any(|it| it.minor >= 6);
                if may_be_zombie && let Some(doubt) = &mut self.doubt {
                    *doubt += &format!(
                        "; if {} is a zombie member, the change can crash every member of etcd 3.6",
                        display_name(target)
                    );
                }
            }
        }
    }
}

impl ProposedChange<'_> {
    /// Returns whether the change uses a peer URL of another `member`. Like etcd, this compares the
    /// text of the URLs.
    fn takes_url_of(self, member: &Member) -> bool {
        match self {
            Self::Remove(_) | Self::Promote(_) => false,
            Self::Update(id, _) if id == member.id => false,
            Self::AddVoter(urls) | Self::AddLearner(urls) | Self::Update(_, urls) => {
                urls.iter().any(|url| member.peer_ur_ls.iter().any(|own| own == url.trim()))
            }
        }
    }
}

fn voters_after(cluster: &ClusterObservation, proposal: ProposedChange<'_>) -> Vec<Voter> {
    let staying =
        cluster.voters().filter(|(member, _)| proposal != ProposedChange::Remove(member.id));
    let promoted = cluster
        .members
        .iter()
        .filter(|(member, _)| member.is_learner && proposal == ProposedChange::Promote(member.id));
    let mut voters = Vec::new();
    for (member, presence) in staying.chain(promoted) {
        voters.push(Voter {
            member: Some(member.clone()),
            presence: *presence,
            readiness: cluster.readiness(member.id),
        });
    }
    if matches!(proposal, ProposedChange::AddVoter(_)) {
        voters.push(Voter {
            member: None,
            presence: RaftPresence::Disconnected,
            readiness: Readiness::Disconnected,
        });
    }
    voters
}
