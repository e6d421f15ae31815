//! Retries a membership change until the cluster accepts it.

use std::time::{Duration, Instant};

use super::members::Topology;
use crate::client::{Cause, Client, Error, Outcome};
use crate::pb::errors;
use crate::pb::etcdserverpb::{
    MemberListRequest, MemberListResponse, MemberPromoteRequest, MemberPromoteResponse,
};

pub(crate) const RETRY_INTERVAL: Duration = Duration::from_millis(500);

/// Repeats `change` until it succeeds, fails permanently or reaches `deadline`.
///
/// An attempt that gets no reply may or may not have been applied. Raft silently drops a change
/// during an election or while another change is pending, but a reply can also be lost. After such
/// an attempt, this function passes the member list to `applied`. If the list shows the change,
/// `applied` must return a substitute for the lost reply.
///
/// Retrying is safe, because etcd rejects a change that it has already made.
pub(crate) async fn retry<T>(
    client: &Client,
    deadline: Instant,
    change: impl AsyncFn(&Client) -> Result<T, Error>,
    applied: impl Fn(MemberListResponse) -> Option<T>,
) -> Result<T, Error> {
    let mut may_be_applied = false;
    loop {
        let error = match change(client).await {
            Ok(reply) => return Ok(reply),
            Err(error) => error,
        };
        may_be_applied |= is_unanswered(&error);
        if may_be_applied
            && let Ok(list) = client.member_list(MemberListRequest { linearizable: true }).await
            && let Some(reply) = applied(list)
        {
            return Ok(reply);
        }
        if !is_temporary(&error) || Instant::now() + RETRY_INTERVAL >= deadline {
            return Err(error);
        }
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
}

/// Promotes a learner. The request goes directly to the leader if the leader is reachable.
///
/// This avoids a bug in older etcd releases: a follower forwards the request without the caller's
/// credentials, and the request times out.
pub(crate) async fn promote(client: &Client, id: u64) -> Result<MemberPromoteResponse, Error> {
    let leader = leader_endpoint(client).await.map(|endpoint| client.at(&endpoint));
    leader.as_ref().unwrap_or(client).member_promote(MemberPromoteRequest { id }).await
}

async fn leader_endpoint(client: &Client) -> Option<String> {
    let topology = Topology::discover(client).await.ok()?;
    let (_, id) = topology.statuses().map(|status| (status.raft_term, status.leader)).max()?;
    let leader = topology.members.iter().find(|member| member.id == id)?;
    let location = topology.locate(client, leader).await;
    location.status.is_ok().then_some(location.endpoint)
}

/// Returns whether a retry may succeed. For example, etcd returns "unhealthy cluster" only until
/// its members have been connected for five seconds.
pub(crate) fn is_temporary(error: &Error) -> bool {
    error.failures().iter().any(|failure| is_temporary_rejection(&failure.cause))
        || is_unanswered(error)
        || matches!(error, Error::Deadline { .. })
}

fn is_temporary_rejection(cause: &Cause) -> bool {
    let Cause::Status(status) = cause else { return false };
    let rejections = [errors::UNHEALTHY, errors::NO_LEADER, errors::LEARNER_NOT_READY];
    rejections.iter().any(|text| status.message.contains(text))
}

fn is_unanswered(error: &Error) -> bool {
    error.outcome() == Outcome::Unknown
}
