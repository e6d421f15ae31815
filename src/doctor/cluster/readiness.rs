//! Finds the voters that lag, by the same rule as `status --can-stop`.

use std::collections::BTreeMap;

use super::survey::{Member, Survey};
use crate::client::{Cause, Client};
use crate::ops::survey::{CATCH_UP_TIME, Lag, Replication, find_missing_entries};

/// Asks the leader how many committed entries each follower lacks. The result is empty if the
/// leader's `/debug/vars` is unavailable. A voter must then prove with a read that it is current.
///
/// The future does not borrow `members`, so the other checks can run while a follower catches up.
pub(super) fn ask_leader(
    client: &Client,
    members: &[Member],
) -> impl Future<Output = BTreeMap<u64, u64>> + use<> {
    // A deposed leader can still claim the role for a moment.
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

/// Leaves out a voter that has stopped, because waiting for it would only delay the report.
fn running_followers(leader: &Member, members: &[Member]) -> Vec<u64> {
    let is_linked = |id| leader.metrics.as_ref().is_some_and(|metrics| metrics.has_link(id));
    let may_run =
        |member: &&Member| !matches!(member.cause, Some(Cause::Refused)) || is_linked(member.id);
    let followers = members.iter().filter(|member| member.id != leader.id && !member.is_learner);
    followers.filter(may_run).map(|member| member.id).collect()
}

impl Survey {
    /// Returns why a connected voter cannot store a new entry yet.
    pub(super) fn lag_of(&self, voter: &Member) -> Option<Lag> {
        let leader = self.leader().and_then(|(_, id)| self.member(id));
        let is_heard = leader.and_then(Member::sample).is_some_and(|it| it.has_heard(voter.id));
        let counted = self.missing_entries.get(&voter.id).copied();
        // Without the leader's count, a linearizable read proves that no committed entry is missing.
        let served_read = voter.state.as_ref().is_ok_and(|state| state.peers.read == Some(Ok(())));
        let replication = Replication {
            is_connected: is_heard || self.is_connected(voter),
            receives_snapshot: self.samples().any(|(_, sample)| sample.sends_snapshot_to(voter.id)),
            missing_entries: counted.or(served_read.then_some(0)),
        };
        replication.readiness().lag()
    }
}
