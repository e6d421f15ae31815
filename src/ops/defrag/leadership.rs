//! Moves the leadership away from a member before it is defragmented.

use futures_util::future::join_all;

use super::report::{DefragError, Event, Report};
use super::rolling::PROBE_TIMEOUT;
use crate::client::Client;
use crate::client::members::{Topology, display_name, header, reason};
use crate::ops::survey::{Evidence, MemberSurvey};
use crate::pb::errors;
use crate::pb::etcdserverpb::{MoveLeaderRequest, StatusResponse};

/// An election can give the leadership back, so the member is asked again after each transfer.
const MAX_TRANSFERS: usize = 3;

pub(super) fn is_leader(status: &StatusResponse) -> bool {
    status.leader != 0 && status.leader == header(status).member_id
}

/// Returns when the member at `endpoint` does not lead, or is the only voter.
///
/// `done` has the IDs of the members that are already defragmented. One of them is preferred, so
/// that the leadership moves only once.
pub(super) async fn step_down(
    client: &Client,
    endpoint: &str,
    done: &[u64],
    dry_run: bool,
    report: Report<'_>,
) -> Result<(), DefragError> {
    let failed = |reason| DefragError::MoveLeader { endpoint: endpoint.to_owned(), reason };
    let member = client.at(endpoint);
    for transfers in 0.. {
        let status = member.status().await?;
        if !is_leader(&status) {
            break;
        }
        if transfers == MAX_TRANSFERS {
            return Err(failed(format!("it still leads after {MAX_TRANSFERS} transfers")));
        }
        let Some((target_id, name)) = successor(client, endpoint, status.leader, done).await?
        else {
            return Ok(report(Event::OnlyVoter { endpoint })?);
        };
        if dry_run {
            return Ok(report(Event::LeaderMoved { endpoint, to: &name })?);
        }
        match member.move_leader(MoveLeaderRequest { target_id }).await {
            Ok(_) => report(Event::LeaderMoved { endpoint, to: &name })?,
            Err(error) if error.status().is_some_and(|it| it.message == errors::NOT_LEADER) => {}
            Err(error) => return Err(failed(reason(&error))),
        }
    }
    Ok(())
}

/// Returns the ID and name of a current voter, or `None` if `leader` is the only voter.
///
/// Raft rejects writes during a transfer, so a transfer to a member that is down would do harm.
pub(super) async fn successor(
    client: &Client,
    endpoint: &str,
    leader: u64,
    done: &[u64],
) -> Result<Option<(u64, String)>, DefragError> {
    let failed = |reason| DefragError::MoveLeader { endpoint: endpoint.to_owned(), reason };
    let client = &client.within(PROBE_TIMEOUT);
    let survey = MemberSurvey::new(Topology::discover(client).await?, &[]);
    let topology = &survey.topology;
    if let Some(error) = &topology.list_error {
        return Err(failed(format!("cannot list the members: {error}")));
    }
    let others = topology.members.iter().filter(|member| !member.is_learner && member.id != leader);
    let mut voters: Vec<_> = others.collect();
    voters.sort_by_key(|member| !done.contains(&member.id));
    let checks = voters.iter().map(async |member| survey.probe(client, member).await.read().await);
    let mut problems = Vec::new();
    for (member, check) in voters.iter().zip(join_all(checks).await) {
        match check {
            Evidence::Found(_) => return Ok(Some((member.id, display_name(member)))),
            Evidence::Missing(gap) => problems.push(format!("{}: {}", gap.member, gap.reason)),
        }
    }
    if problems.is_empty() {
        return Ok(None);
    }
    Err(failed(format!("no other voter is known to be current ({})", problems.join("; "))))
}
