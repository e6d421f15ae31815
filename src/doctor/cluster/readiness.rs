//! Finds the voters that lag, and those that may stop, by the rules of `status --can-stop`.

use std::collections::BTreeMap;

use super::survey::{ClusterSurvey, SurveyedMember, ids};
use crate::client::{Cause, Client};
use crate::ops::membership::ClusterObservation;
use crate::ops::survey::{
    CATCH_UP_TIME, Lag, PeerLinks, Readiness, Replication, find_missing_entries,
};

/// Asks the leader how many committed entries each follower lacks. The result is empty if the
/// leader's `/debug/vars` is unavailable.
///
/// The future does not borrow `members`, so the other checks can run while a follower catches up.
pub(super) fn ask_leader(
    client: &Client,
    members: &[SurveyedMember],
) -> impl Future<Output = BTreeMap<u64, u64>> + use<> {
    // Take the leader with the highest term, because a deposed one can still claim the role for a
    // moment.
    let leaders = members.iter().filter(|member| member.is_leader());
    let leader =
        leaders.max_by_key(|member| member.state.as_ref().map_or(0, |it| it.status.raft_term));
    let question = leader.map(|leader| {
        let followers = running_followers(leader, members);
        (leader.probe(client), followers)
    });
    async move {
        let Some((leader, followers)) = question else { return BTreeMap::new() };
        find_missing_entries(&leader, &followers, CATCH_UP_TIME).await.unwrap_or_default()
    }
}

/// Returns the voting followers. It leaves out one that has stopped, because waiting for it would
/// only delay the report.
fn running_followers(leader: &SurveyedMember, members: &[SurveyedMember]) -> Vec<u64> {
    let is_linked = |id| leader.metrics.as_ref().is_some_and(|metrics| metrics.has_link(id));
    let may_run = |member: &&SurveyedMember| {
        !matches!(member.cause, Some(Cause::Refused)) || is_linked(member.id)
    };
    let followers = members.iter().filter(|member| member.id != leader.id && !member.is_learner);
    followers.filter(may_run).map(|member| member.id).collect()
}

impl ClusterSurvey {
    /// Returns the evidence for [`ClusterObservation::can_lose`]. Without a member list, it proves
    /// nothing.
    pub(super) fn observation(&self) -> ClusterObservation {
        if self.member_list_error.is_some() {
            return ClusterObservation::default();
        }
        let pages = self.members.iter().filter_map(|it| Some((it.id, it.metrics.as_ref()?)));
        ClusterObservation::of_voters(
            self.roles(),
            &ids(&self.active_voters()),
            PeerLinks::new(pages),
        )
    }

    /// Returns why a connected voter cannot store a new entry yet.
    pub(super) fn lag_of(&self, voter: &SurveyedMember) -> Option<Lag> {
        let leader = self.leader().and_then(|(_, id)| self.member(id));
        let is_heard =
            leader.and_then(SurveyedMember::sample).is_some_and(|it| it.has_heard(voter.id));
        let seen = Replication {
            is_connected: is_heard || self.is_connected(voter),
            // Require a link too. Without one, the sender is only trying to send the snapshot.
            receives_snapshot: self
                .samples()
                .any(|(_, it)| it.sends_snapshot_to(voter.id) && it.is_linked_now(voter.id)),
            missing_entries: self.missing_entries.get(&voter.id).copied(),
        };
        let probe = voter.state.as_ref().ok().and_then(|state| state.peers.probe.as_ref());
        // Do not call a stalled voter lagging, because nothing shows that it will catch up. It does
        // not count as active, and `writes` names it.
        Readiness::decide(probe, Some(seen)).lag().filter(|lag| *lag != Lag::Stalled)
    }
}
