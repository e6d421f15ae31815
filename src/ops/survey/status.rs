//! Interprets the members' status replies.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::client::members::LocatedMember;
use crate::client::{Cause, Client};
use crate::pb::etcdserverpb::StatusResponse;

const LEADER_PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// Returns whether a member without a status runs, but has no leader. Such a member does not accept
/// a new login token.
pub(crate) async fn is_cut_off(client: &Client, location: &LocatedMember) -> bool {
    location.status.is_err()
        && !matches!(location.cause, Some(Cause::Silent(_) | Cause::ConnectTimedOut(_)))
        && !location.endpoint.is_empty()
        && client.at(&location.endpoint).within(LEADER_PROBE_TIMEOUT).is_leaderless().await
}

/// Returns the IDs of the members that have this alarm. The set contains 0 if an alarm message has
/// no member ID.
///
/// This reads the status replies, because the Alarm RPC needs a quorum.
pub(crate) fn alarmed<'s>(
    statuses: impl Iterator<Item = &'s StatusResponse>,
    alarm: &str,
) -> BTreeSet<u64> {
    let id = |text: &str| text.split_once("memberID:")?.1.split_whitespace().next()?.parse().ok();
    let errors = statuses.flat_map(|status| &status.errors);
    errors.filter(|text| text.contains(alarm)).map(|text| id(text).unwrap_or(0)).collect()
}

/// Returns how many entries up to `committed` the member has not applied. etcd 3.3 and older report
/// no applied index.
pub(crate) fn lag(status: &StatusResponse, committed: u64) -> Option<u64> {
    (status.raft_applied_index > 0).then(|| committed.saturating_sub(status.raft_applied_index))
}
