//! Moves the leadership away from a member before it is defragmented.

use futures_util::future::{join, join_all};

use super::report::{DefragError, Event, Report};
use super::rolling::{DefragOptions, PROBE_TIMEOUT};
use crate::client::Client;
use crate::client::members::{Topology, header, reason};
use crate::excerpt::Url;
use crate::ops::survey::{
    Election, Evidence, Gap, Links, MemberSurvey, Metrics, Probe, Source, Unchecked,
    describe_broken_links,
};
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
    options: &DefragOptions<'_>,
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
        let found = successor(client, endpoint, status.leader, done, options.metrics_urls).await?;
        let Some(Successor { id: target_id, name, unchecked }) = found else {
            return Ok(report(Event::OnlyVoter { endpoint })?);
        };
        report(Event::NotChecked(&unchecked))?;
        if options.dry_run {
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

/// The voter that takes over the leadership.
pub(super) struct Successor {
    id: u64,
    name: String,
    unchecked: Unchecked,
}

/// Returns a current voter that reaches the others, or `None` if `leader` is the only voter.
///
/// Raft rejects writes during a transfer, so a transfer to a member that is down would do harm.
pub(super) async fn successor(
    client: &Client,
    endpoint: &str,
    leader: u64,
    done: &[u64],
    metrics_urls: &[Url],
) -> Result<Option<Successor>, DefragError> {
    let failed = |reason| DefragError::MoveLeader { endpoint: endpoint.to_owned(), reason };
    let client = &client.within(PROBE_TIMEOUT);
    let survey = MemberSurvey::new(Topology::discover(client).await?, metrics_urls);
    let topology = &survey.topology;
    if let Some(error) = &topology.list_error {
        return Err(failed(format!("cannot list the members: {error}")));
    }
    let others = topology.members.iter().filter(|member| !member.is_learner && member.id != leader);
    let mut voters: Vec<_> = others.collect();
    voters.sort_by_key(|member| !done.contains(&member.id));
    let checks = voters.iter().map(async |member| {
        let probe = survey.probe(client, member).await;
        let (read, metrics) = join(probe.read(), survey.first_metrics(client, member)).await;
        (probe, read, metrics)
    });
    let (mut current, mut unconfirmed) = (Vec::new(), Vec::new());
    for (probe, read, metrics) in join_all(checks).await {
        match read {
            Evidence::Found(_) => current.push((probe, metrics.required())),
            Evidence::Missing(gap) => unconfirmed.push(gap),
        }
    }
    if !current.is_empty() {
        return choose_linked(&current, &unconfirmed).map(Some);
    }
    if unconfirmed.is_empty() {
        return Ok(None);
    }
    let problems: Vec<_> =
        unconfirmed.iter().map(|it| format!("{}: {}", it.member, it.reason)).collect();
    Err(failed(format!("no other voter is known to be current ({})", problems.join("; "))))
}

/// Prefers the first of the `voters` whose links to the others are known to be up. A voter that the
/// new leader cannot reach would stop serving. `unconfirmed` has the voters that served no read, and
/// may still work with the old leader.
fn choose_linked(
    voters: &[(Probe, Result<Metrics, Gap>)],
    unconfirmed: &[Gap],
) -> Result<Successor, DefragError> {
    let pages = voters.iter().filter_map(|(voter, page)| Some((voter.id, page.as_ref().ok()?)));
    let links = Links::new(pages);
    let (mut unverified, mut broken) = (None, Vec::new());
    for (voter, _) in voters {
        let (mut gaps, mut is_cut_off) = (unconfirmed.to_vec(), false);
        for (other, _) in voters.iter().filter(|(other, _)| other.id != voter.id) {
            match links.election(&[voter.id.min(other.id), voter.id.max(other.id)], 2) {
                Election::Possible => {}
                Election::Unknown(_) => {
                    let ends =
                        voters.iter().filter(|(end, _)| [voter.id, other.id].contains(&end.id));
                    let unread: Vec<_> =
                        ends.filter_map(|(_, page)| page.as_ref().err().cloned()).collect();
                    let disputed = || {
                        voter
                            .gap(Source::Link, format!("its link to {} is unconfirmed", other.name))
                    };
                    gaps.extend(if unread.is_empty() { vec![disputed()] } else { unread });
                }
                Election::Impossible(pairs) => {
                    is_cut_off = true;
                    broken.extend(pairs);
                }
            }
        }
        if is_cut_off {
            continue;
        }
        let mut found =
            Successor { id: voter.id, name: voter.name.clone(), unchecked: Unchecked::default() };
        if gaps.is_empty() {
            return Ok(found);
        }
        found
            .unchecked
            .add(format!("whether the new leader {} reaches every voter", voter.name), gaps);
        unverified.get_or_insert(found);
    }
    broken.sort_unstable();
    broken.dedup();
    let name = |id| voters.iter().filter(|(it, _)| it.id == id).map(|(it, _)| &*it.name).collect();
    unverified
        .ok_or_else(|| DefragError::BrokenLinks { links: describe_broken_links(&broken, name) })
}
