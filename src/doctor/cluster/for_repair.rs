//! Describes the surveyed members for a repair.

use super::survey::{ClusterSurvey, State, SurveyedMember};
use crate::base::release::Version;
use crate::client::Cause;
use crate::doctor::repair::{
    self, ClusterFacts, Disk, MemberIdentity, MemberPresence, MemberState, QuorumView,
};
use crate::format::schema::quorum;

impl ClusterSurvey {
    pub(crate) fn needs_login(&self) -> bool {
        self.reachable().any(|(_, state)| state.needs_login)
    }

    pub(crate) fn quorum_view(&self, member: &SurveyedMember) -> QuorumView {
        let voters = self.voter_ids();
        let others = self.members.iter().filter(|it| it.id != member.id && voters.contains(&it.id));
        let may_vote = others.clone().filter(|it| self.may_vote(it)).count();
        let lagging = others.filter(|it| self.lag_of(it).is_some()).count();
        let has_quorum = self.is_active(member);
        let needed = quorum(voters.len());
        QuorumView {
            has_quorum,
            is_needed: has_quorum
                && voters.len() > 1
                && voters.contains(&member.id)
                && may_vote < needed,
            catching_up_suffices: may_vote + lagging >= needed,
            all_voters_answer: self.responding_voters().len() == voters.len(),
        }
    }

    /// Returns whether `member` may count toward the quorum. A voter that does not answer this
    /// machine can still work with its peers.
    pub(super) fn may_vote(&self, member: &SurveyedMember) -> bool {
        if member.is_refusing || self.lag_of(member).is_some() {
            return false;
        }
        let is_unlinked = self.samples().next().is_some()
            && self.samples().all(|(_, sample)| sample.is_never_linked(member.id));
        let may_run_unseen = member.state.is_err() && !member.is_down() && !is_unlinked;
        self.is_connected(member) || may_run_unseen
    }

    /// Describes the cluster of `member` for a plan. `leader` leads while the plan changes the
    /// membership.
    pub(super) fn facts(
        &self,
        member: &SurveyedMember,
        leader: Option<&SurveyedMember>,
    ) -> ClusterFacts {
        ClusterFacts {
            voters: self.voter_ids().len(),
            needs_login: self.needs_login(),
            hides_metrics: leader.is_none_or(|it| it.state.is_err() || it.metrics.is_none()),
            view: member.state.is_ok().then(|| self.quorum_view(member)),
        }
    }
}

impl SurveyedMember {
    pub(super) fn for_repair(&self) -> repair::RepairMember {
        let state = self.state.as_ref().ok();
        let version = state.and_then(|state| Version::parse(&state.status.version));
        // Treat a learner of etcd 3.4 as silent, because it serves neither a snapshot nor an
        // export.
        let is_unreadable = self.is_learner && version.as_ref().is_some_and(|it| it.minor < 5);
        let answers = (state.is_some() && !is_unreadable) || self.other_cluster.is_some();
        let shows_life = self.is_cut_off
            || self.metrics.is_some()
            || self.peer_port.has_answered()
            || matches!(
                self.cause,
                Some(Cause::Silent(_) | Cause::Pending(_) | Cause::Unanswered(_))
            );
        let presence = if answers {
            MemberPresence::Answers
        } else if shows_life || state.is_some() {
            MemberPresence::Silent
        } else {
            MemberPresence::Down
        };
        repair::RepairMember {
            identity: MemberIdentity::new(Some(&self.name), &self.peer_urls, self.is_learner),
            site: if self.has_started {
                self.site.clone()
            } else {
                repair::Site { manager: self.site.manager.clone(), ..Default::default() }
            },
            state: MemberState {
                presence,
                id: self.id,
                version,
                revision: state.map(State::revision),
                disk: state.map(State::disk).unwrap_or_default(),
                ..MemberState::default()
            },
        }
    }
}

impl State {
    fn disk(&self) -> Disk {
        let [size, in_use] =
            [self.status.db_size, self.status.db_size_in_use].map(i64::unsigned_abs);
        // etcd 3.3 does not report the size in use.
        Disk { size, in_use: if in_use == 0 { size } else { in_use }, free: self.free }
    }
}
