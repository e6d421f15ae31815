//! Checks the endpoints before a run, and again between two turns.

use futures_util::future::join_all;
use tokio::time::Instant;

use super::report::{DefragCallback, DefragEvent, OnlineDefragError};
use super::rolling::{DefragOptions, PROBE_TIMEOUT};
use crate::client::choice::Candidate;
use crate::client::members::header;
use crate::client::{Cause, Client, Error, Failure};
use crate::ops::leadership::is_leader;
use crate::ops::survey::MemberProbe;
use crate::pb::etcdserverpb::StatusResponse;

const NO_LEADER: &str = "it has no leader";

/// Returns the statuses and endpoints of the voters in processing order, and reports the others.
pub(super) async fn plan(
    client: &Client,
    options: &DefragOptions<'_>,
    report: DefragCallback<'_>,
) -> Result<Vec<(StatusResponse, String)>, OnlineDefragError> {
    if options.needs_cluster() {
        let vetted = client.vet_endpoints().await?;
        if let Some(doubt) = vetted.iter().find(|it| !it.is_in_cluster()).and_then(Candidate::doubt)
        {
            return Err(OnlineDefragError::Stray(doubt));
        }
    }
    let mut members = find_voters(client, options.force, report).await?;
    members.sort_by_key(|(status, _)| (is_leader(status), header(status).member_id));
    let is_alone = members.len() == 1 && !options.needs_cluster();
    if !is_alone && !options.force {
        if let Err(OnlineDefragError::NoLeader) = check_leader(&members) {
            return Err(OnlineDefragError::NoLeader);
        }
        for (_, endpoint) in members.extract_if(.., |(status, _)| status.leader == 0) {
            report(DefragEvent::Behind { endpoint: &endpoint, reason: NO_LEADER })?;
        }
    }
    // Reject two endpoints that lead to one member. A load balancer can lead to another member than
    // it did when the endpoints were chosen. Check this only with a member list, because separate
    // clusters can have equal IDs.
    let id = |at: usize| header(&members[at].0).member_id;
    if options.whole_cluster
        && let Some(at) = (1..members.len()).find(|at| id(at - 1) == id(*at))
    {
        let (one, other) = (members[at - 1].1.clone(), members[at].1.clone());
        return Err(OnlineDefragError::SameMember { one, other });
    }
    let mut alarms = members.iter().flat_map(|(status, _)| &status.errors);
    if options.compact && alarms.any(|text| text.contains("CORRUPT")) {
        return Err(OnlineDefragError::Corrupt);
    }
    Ok(members)
}

async fn find_voters(
    client: &Client,
    force: bool,
    report: DefragCallback<'_>,
) -> Result<Vec<(StatusResponse, String)>, OnlineDefragError> {
    let started = Instant::now();
    let replies = client
        .endpoints()
        .into_iter()
        .map(async |endpoint| (client.at(&endpoint).status().await, started.elapsed(), endpoint));
    let mut members = Vec::new();
    let mut proxies = Vec::new();
    for (status, took, endpoint) in join_all(replies).await {
        match status {
            // Skip a member that hangs because it has no leader. Such a member blocks on a new
            // login token.
            Err(error) if is_pending(&error) && is_leaderless(client, &endpoint).await => {
                report(DefragEvent::Behind { endpoint: &endpoint, reason: NO_LEADER })?;
            }
            Err(error) if is_pending(&error) && !force => {
                return Err(OnlineDefragError::Busy { endpoint });
            }
            Err(error @ (Error::Unreachable(_) | Error::Deadline { .. })) => {
                report(DefragEvent::Unreachable { endpoint: &endpoint, took, error: &error })?;
            }
            Err(error) => return Err(error.into()),
            Ok(_) if client.at(&endpoint).is_grpc_proxy().await => proxies.push(endpoint),
            Ok(status) if status.is_learner => {
                report(DefragEvent::Learner { endpoint: &endpoint })?
            }
            Ok(status) => members.push((status, endpoint)),
        }
    }
    for endpoint in proxies {
        if members.is_empty() {
            return Err(Error::GrpcProxy { endpoint }.into());
        }
        report(DefragEvent::Proxy { endpoint: &endpoint })?;
    }
    Ok(members)
}

/// Returns whether the member took the request and did not answer, as during a defragmentation.
fn is_pending(error: &Error) -> bool {
    let is_pending = |it: &Failure| matches!(it.cause, Cause::Pending(_));
    matches!(error, Error::Deadline { failures, .. } if failures.iter().any(is_pending))
}

async fn is_leaderless(client: &Client, endpoint: &str) -> bool {
    client.at(endpoint).within(PROBE_TIMEOUT).is_leaderless().await
}

/// The next member stops serving, so all must still answer and have a leader, as at the start.
pub(super) async fn check_again(
    client: &Client,
    members: &[MemberProbe],
) -> Result<(), OnlineDefragError> {
    let mut statuses = Vec::new();
    for member in members {
        statuses.push((client.at(&member.name).status().await?, member.name.clone()));
    }
    check_leader(&statuses)
}

fn check_leader(members: &[(StatusResponse, String)]) -> Result<(), OnlineDefragError> {
    match members.iter().find(|(status, _)| status.leader == 0) {
        None => Ok(()),
        Some(_) if members.iter().all(|(status, _)| status.leader == 0) => {
            Err(OnlineDefragError::NoLeader)
        }
        Some((_, endpoint)) => Err(OnlineDefragError::CutOff { endpoint: endpoint.clone() }),
    }
}
