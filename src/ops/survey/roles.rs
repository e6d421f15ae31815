//! Decides who leads and who votes.

use super::MemberMetrics;
use crate::base::release::Version;
use crate::base::release::patches::UPDATE_KEEPS_LEARNER;
use crate::pb::etcdserverpb::StatusResponse;

/// What is known about one listed member.
pub(crate) struct Testimony<'a> {
    pub(crate) id: u64,
    pub(crate) is_listed_as_learner: bool,
    pub(crate) status: Option<&'a StatusResponse>,
    pub(crate) metrics: Option<&'a MemberMetrics>,
}

#[derive(Debug, Default)]
pub(crate) struct RaftRoles {
    /// The newest term in which a voter reports a leader, and that leader's ID.
    pub(crate) leader: Option<(u64, u64)>,
    pub(crate) voters: Vec<u64>,
    /// The listed voters that report themselves as learners. They are not among `voters`.
    pub(crate) mislisted: Vec<u64>,
    /// The `voters` that may be such learners. Only their metrics would show it, and those are missing.
    pub(crate) unverified: Vec<u64>,
    /// If no voter answers, the cluster may have a leader although `leader` is `None`.
    pub(crate) has_answering_voter: bool,
}

impl RaftRoles {
    /// Continues a sentence about a member in [`RaftRoles::mislisted`].
    pub(crate) const MISLISTED: &str =
        "is listed as a voter, but reports that it is a learner, so it does not vote";

    /// Returns whether the member's release can list a learner as a voter. Only the metrics show that.
    pub(super) fn may_mislist(status: &StatusResponse) -> bool {
        Version::parse(&status.version)
            .is_none_or(|version| UPDATE_KEEPS_LEARNER.nearest_after(&version).is_some())
    }

    pub(crate) fn decide<'a>(members: impl IntoIterator<Item = Testimony<'a>>) -> Self {
        let members = Vec::from_iter(members);
        let has_old_release = members.iter().filter_map(|it| it.status).any(Self::may_mislist);
        let mut roles = Self::default();
        // Ask only the voters who leads. A learner holds no election, so it keeps naming a leader
        // that has died.
        for member in members.into_iter().filter(|it| !it.is_listed_as_learner) {
            if member.claims_to_learn() {
                roles.mislisted.push(member.id);
                continue;
            }
            roles.voters.push(member.id);
            if has_old_release && member.metrics.is_none() {
                roles.unverified.push(member.id);
            }
            roles.has_answering_voter |= member.status.is_some();
            if let Some(status) = member.status
                && status.leader != 0
            {
                roles.leader = roles.leader.max(Some((status.raft_term, status.leader)));
            }
        }
        let leader = roles.leader.map(|(_, id)| id);
        roles.unverified.retain(|id| Some(*id) != leader);
        roles
    }

    /// Returns the open question about members in [`RaftRoles::unverified`].
    pub(crate) fn question(names: &[String]) -> String {
        format!("whether `member update` has left {} a learner", names.join(" or "))
    }
}

impl Testimony<'_> {
    /// Returns whether the member reports that it is a learner. On older releases, `member update`
    /// makes a learner a voter in every list, but not in raft. Only its metrics then show its role.
    /// A member that leads is a voter, whatever they say.
    fn claims_to_learn(&self) -> bool {
        let metric = self.metrics.and_then(|page| page.value("etcd_server_is_learner"));
        let says_so = metric > Some(0.0) || self.status.is_some_and(|status| status.is_learner);
        let leads = self.status.is_some_and(|status| status.leader == self.id);
        says_so && !leads
    }
}
