//! Moves the leadership away from a member before it pauses or stops.
//!
//! A move has a cost: raft drops some writes, and the new leader restarts every lease at its full TTL.

use std::io;
use std::time::Duration;

use futures_util::future::{join, join_all};

use crate::base::excerpt::Url;
use crate::client::members::{Topology, header, reason};
use crate::client::{Client, Error};
use crate::ops::membership::find_suspects;
use crate::ops::survey::{
    ElectionForecast, EvidenceGap, EvidenceSource, MemberMetrics, MemberProbe, MemberSurvey,
    PeerLinks, Unchecked, alarmed, describe_broken_links,
};
use crate::pb::errors;
use crate::pb::etcdserverpb::{Member, MemberListRequest, MoveLeaderRequest, StatusResponse};

/// An election can give the leadership back, so the member is asked again after each transfer.
const MAX_TRANSFERS: usize = 3;

/// The timeout of each request that looks for a successor.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(5);

/// A step of [`step_down`].
#[derive(Debug)]
pub(crate) enum LeaderMove<'h> {
    /// The move goes on without these checks.
    NotChecked(&'h Unchecked),
    /// `to` is the name of the new leader.
    Moved {
        to: &'h str,
    },
    Stays {
        reason: &'h str,
    },
}

pub(super) fn is_leader(status: &StatusResponse) -> bool {
    status.leader != 0 && status.leader == header(status).member_id
}

/// Makes another voter the leader if the member at `endpoint` leads, and reports it if that fails.
///
/// `done` has the IDs of the members that have had their turn. One of them is preferred, so
/// that the leadership moves only once.
pub(super) async fn step_down(
    client: &Client,
    endpoint: &str,
    done: &[u64],
    metrics_urls: &[Url],
    dry_run: bool,
    mut report: impl FnMut(LeaderMove<'_>) -> io::Result<()>,
) -> io::Result<()> {
    let member = client.at(endpoint);
    let mut transfers = 0;
    let reason = loop {
        let status = match member.status().await {
            Ok(status) if is_leader(&status) => status,
            Ok(_) => return Ok(()),
            Err(error) => break reason(&error),
        };
        if transfers == MAX_TRANSFERS {
            break format!("it still leads after {MAX_TRANSFERS} transfers");
        }
        transfers += 1;
        let found = successor(client, endpoint, &status, done, metrics_urls).await;
        let Successor { id: target_id, name, unchecked } = match found {
            Ok(Some(found)) => found,
            Ok(None) => return Ok(()),
            Err(reason) => break reason,
        };
        report(LeaderMove::NotChecked(&unchecked))?;
        if dry_run {
            return report(LeaderMove::Moved { to: &name });
        }
        match member.move_leader(MoveLeaderRequest { target_id }).await {
            Ok(_) => report(LeaderMove::Moved { to: &name })?,
            Err(error) if error.status().is_some_and(|it| it.message == errors::NOT_LEADER) => {}
            Err(error) => break reason(&error),
        }
    };
    report(LeaderMove::Stays { reason: &reason })
}

/// The voter that takes over the leadership.
struct Successor {
    id: u64,
    name: String,
    unchecked: Unchecked,
}

/// Returns a current, sound voter that reaches the others, or `None` if `leader` is the only voter.
///
/// Raft rejects writes during a transfer, so a transfer to a member that is down would do harm.
async fn successor(
    client: &Client,
    endpoint: &str,
    leader: &StatusResponse,
    done: &[u64],
    metrics_urls: &[Url],
) -> Result<Option<Successor>, String> {
    let client = &client.within(SEARCH_TIMEOUT).wait_for_ready(false);
    let unlisted = |error: &Error| format!("cannot list the members: {}", reason(error));
    let is_other = |member: &&Member| !member.is_learner && member.id != leader.leader;
    let list = client.at(endpoint).member_list(MemberListRequest { linearizable: false }).await;
    let members = list.map_err(|error| unlisted(&error))?.members;
    if !members.iter().any(|member| is_other(&member)) {
        return Ok(None);
    }
    let topology = Topology::discover_quickly(client).await.map_err(|error| unlisted(&error))?;
    if let Some(error) = &topology.list_error {
        return Err(unlisted(error));
    }
    let survey = MemberSurvey::new(topology, metrics_urls);
    let mut voters: Vec<_> = survey.members().iter().filter(is_other).collect();
    // During a CORRUPT alarm, exclude the suspect voters. etcd takes the leader's data as the
    // reference, and sends it to members that fall behind.
    if !alarmed(survey.topology.statuses(), "CORRUPT").is_empty() {
        let suspects = find_suspects(client, &survey, &survey.liveness(client, client).await).await;
        voters.retain(|member| !suspects.contains(&member.id));
        if voters.is_empty() || suspects.contains(&0) {
            return Err("a CORRUPT alarm puts the other voters in doubt".to_owned());
        }
    }
    voters.sort_by_key(|member| !done.contains(&member.id));
    let checks = voters.iter().map(async |member| {
        let probe = survey.probe(client, member).await;
        let (caught_up, metrics) =
            join(probe.confirm_caught_up(), survey.first_metrics(client, member)).await;
        (probe, caught_up, metrics)
    });
    let mut current = Vec::new();
    let mut unconfirmed = Vec::new();
    for (probe, caught_up, metrics) in join_all(checks).await {
        match caught_up {
            Ok(()) => current.push((probe, metrics.required())),
            Err(gap) => unconfirmed.push(gap),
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
    Err(format!("no other voter is known to be current ({})", problems.join("; ")))
}

/// Prefers the first of the `voters` whose links to the others are known to be up. A voter that the
/// new leader cannot reach would stop serving. `unconfirmed` has the voters that failed the probe, and
/// may still work with the old leader.
fn choose_linked(
    voters: &[(MemberProbe, Result<MemberMetrics, EvidenceGap>)],
    unconfirmed: &[EvidenceGap],
) -> Result<Successor, String> {
    let pages = voters.iter().filter_map(|(voter, page)| Some((voter.id, page.as_ref().ok()?)));
    let links = PeerLinks::new(pages);
    let mut unverified = None;
    let mut broken = Vec::new();
    for (voter, _) in voters {
        let mut gaps = unconfirmed.to_vec();
        let mut is_cut_off = false;
        for (other, _) in voters.iter().filter(|(other, _)| other.id != voter.id) {
            match links.election(&[voter.id.min(other.id), voter.id.max(other.id)], 2) {
                ElectionForecast::Possible => {}
                ElectionForecast::Unknown(_) => {
                    let ends =
                        voters.iter().filter(|(end, _)| [voter.id, other.id].contains(&end.id));
                    let unread: Vec<_> =
                        ends.filter_map(|(_, page)| page.as_ref().err().cloned()).collect();
                    if unread.is_empty() {
                        let reason = format!("its link to {} is unconfirmed", other.name);
                        gaps.push(voter.gap(EvidenceSource::Link, reason));
                    }
                    gaps.extend(unread);
                }
                ElectionForecast::Impossible(pairs) => {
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
    let links = describe_broken_links(&broken, name);
    unverified.ok_or_else(|| format!("a new leader would be cut off from a voter, because {links}"))
}
