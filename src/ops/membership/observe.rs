//! Finds out which members take part in raft, and which of them can store a new entry.
//!
//! The evidence is the messages that the leader receives after the check has begun. It does not
//! depend on a member's client URL, and it shows at once that a member has stopped.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::{join, join_all, join3};
use tokio::time::{Instant, sleep, timeout};

use super::observation::{Observation, Presence};
use super::upgrade::{fetch_cluster_version, is_downgrading};
use crate::client::members::{Topology, display_name, header};
use crate::client::{Client, Error, reconfigure};
use crate::excerpt::Url;
use crate::ops::survey::{
    self, Evidence, Gap, Links, MemberSurvey, Metrics, Probe, Replication, Roles, Source, Testimony,
};
use crate::pb::etcdserverpb::{Member, StatusResponse};
use crate::release::Version;

/// How long a member must be silent if the leader reports no connection to it. A member with a
/// wrong peer URL has none, but it still works through the connections that it opens itself.
const SILENCE_WITHOUT_LINK: Duration = Duration::from_millis(600);
/// How long a member with an open connection must be silent in a check that the user asked for.
pub(crate) const THOROUGH_SILENCE: Duration = survey::CATCH_UP_TIME;
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Examines the cluster behind `client`, and changes nothing.
///
/// A member whose connection to the leader is open counts as disconnected after `max_silence`. A
/// connected voter has the same time to catch up.
pub(crate) async fn observe(
    client: &Client,
    metrics_urls: &[Url],
    max_silence: Duration,
) -> Result<Observation, Error> {
    let current = find_current_endpoint(client).await?;
    let topology = Topology::discover_quickly(client).await?;
    if let Some(error) = topology.list_error {
        return Err(error);
    }
    let Some(current) = current else {
        let roles = roles_by_endpoints(&topology);
        let members = topology.members.into_iter().map(|it| (it, Presence::Unknown)).collect();
        return Ok(Observation { members, roles, ..Observation::default() });
    };
    let survey = &MemberSurvey::new(topology, metrics_urls);
    let ids: Vec<_> = survey.members().iter().map(|member| member.id).collect();
    survey.listeners(&client.within(max_silence)).await;
    let from_leader = async {
        let leader = match probe_leader(client, survey).await {
            Ok(leader) => leader,
            Err(why) => return (Err(why.clone()), Err(why)),
        };
        let zombies = async { Ok(survey::find_zombies(&leader, &ids).await?) };
        join(examine_leader(client, survey, &leader, max_silence), zombies).await
    };
    let from_members =
        join_all(survey.members().iter().map(|it| question(client, survey, it, max_silence)));
    let statuses: Vec<_> = survey.topology.statuses().collect();
    let limited = current.within(max_silence);
    let ((replication, zombies), replies, cluster_version) =
        join3(from_leader, from_members, fetch_cluster_version(&limited, &statuses)).await;
    let obstacle = replication.as_ref().err().or(zombies.as_ref().err());
    let mut cluster = Observation {
        has_leader: true,
        obstacle: obstacle.map(|why| format!("cannot ask the leader: {why}")),
        may_have_zombies: zombies.is_err(),
        cluster_version,
        is_downgrading: is_downgrading(&statuses),
        ..Observation::default()
    };
    record_replies(&mut cluster, &survey.topology, replies);
    cluster.replication = match replication {
        Ok(replication) => replication,
        Err(_) => {
            let current = find_current(client, survey, &ids).await;
            let proven = Replication {
                is_connected: true,
                receives_snapshot: false,
                missing_entries: Some(0),
            };
            current.into_iter().map(|id| (id, proven)).collect()
        }
    };
    for member in survey.members() {
        let presence = match (&zombies, cluster.replication.get(&member.id)) {
            (Ok(zombies), _) if zombies.contains(&member.id) => Presence::Zombie,
            (_, Some(known)) if known.is_connected => Presence::Connected,
            (_, Some(_)) => Presence::Disconnected,
            (_, None) => Presence::Unknown,
        };
        cluster.members.push((member.clone(), presence));
    }
    Ok(cluster)
}

/// What a member says about itself.
type Replies = (Evidence<StatusResponse>, Evidence<Metrics>);

/// Fills in the roles, the releases and the links, and why a member has not reported them.
fn record_replies(cluster: &mut Observation, topology: &Topology, replies: Vec<Replies>) {
    let (mut statuses, mut pages) = (BTreeMap::new(), BTreeMap::new());
    statuses.extend(topology.statuses().map(|it| (header(it).member_id, it.clone())));
    for (member, (status, metrics)) in topology.members.iter().zip(replies) {
        match status {
            Evidence::Found(status) => _ = statuses.insert(member.id, status.into_reply()),
            Evidence::Missing(gap) => _ = cluster.status_gaps.insert(member.id, gap),
        }
        match metrics {
            Evidence::Found(page) => _ = pages.insert(member.id, page.into_reply()),
            Evidence::Missing(gap) => _ = cluster.metrics_gaps.insert(member.id, gap),
        }
    }
    let members = topology.members.iter();
    cluster.roles =
        Roles::decide(members.map(|it| testimony(it, statuses.get(&it.id), pages.get(&it.id))));
    cluster.versions =
        statuses.iter().filter_map(|(id, it)| Some((*id, Version::parse(&it.version)?))).collect();
    cluster.links = Links::new(pages.iter().map(|(id, page)| (*id, page)));
    if cluster.cluster_version.is_none() {
        let leader = cluster.roles.leader.and_then(|(_, id)| pages.get(&id));
        cluster.cluster_version = leader.and_then(Metrics::cluster_version);
    }
}

/// Returns an endpoint that serves a linearizable read, or `None` if there is no working leader.
async fn find_current_endpoint(client: &Client) -> Result<Option<Client>, Error> {
    // This read waits for an election, which follows if the member that just stopped was the leader.
    match client.confirm_current().await {
        Ok(endpoint) => return Ok(Some(endpoint)),
        Err(error) if reconfigure::is_temporary(&error) => {}
        Err(error) => return Err(error),
    }
    // The read may have gone to a voter that lags, so ask the one with the highest applied index.
    let topology = Topology::discover_quickly(client).await?;
    let voters = topology.own_seeds().filter(|(_, it)| it.leader != 0 && !it.is_learner);
    match voters.max_by_key(|(_, status)| status.raft_applied_index) {
        Some((endpoint, _)) if topology.seeds.len() > 1 => {
            Ok(client.at(endpoint).confirm_current().await.ok())
        }
        _ => Ok(None),
    }
}

fn testimony<'a>(
    member: &Member,
    status: Option<&'a StatusResponse>,
    metrics: Option<&'a Metrics>,
) -> Testimony<'a> {
    Testimony { id: member.id, is_listed_as_learner: member.is_learner, status, metrics }
}

/// Uses only the replies of the client's own endpoints.
fn roles_by_endpoints(topology: &Topology) -> Roles {
    Roles::decide(topology.members.iter().map(|member| {
        testimony(member, topology.statuses().find(|it| header(it).member_id == member.id), None)
    }))
}

async fn question(
    client: &Client,
    survey: &MemberSurvey,
    member: &Member,
    limit: Duration,
) -> Replies {
    let name = display_name(member);
    let silence = |source| Gap {
        member: name.clone(),
        source,
        reason: format!("no response within {} s", limit.as_secs()),
    };
    let both = join(
        timeout(limit, survey.locate(client, member)),
        timeout(limit, survey.first_metrics(client, member)),
    );
    let (location, metrics) = both.await;
    let source = if location.is_ok() { Source::Metrics } else { Source::Status };
    let status = match location {
        Ok(location) => Evidence::new(member.id, &name, Source::Status, location.status.clone()),
        Err(_) => Evidence::Missing(silence(Source::Status)),
    };
    (status, metrics.unwrap_or_else(|_| Evidence::Missing(silence(source))))
}

async fn probe_leader(client: &Client, survey: &MemberSurvey) -> Result<Probe, String> {
    let id = roles_by_endpoints(&survey.topology).leader.map(|(_, id)| id);
    let leader =
        survey.members().iter().find(|it| Some(it.id) == id).ok_or("an election has begun")?;
    match &survey.locate(client, leader).await.status {
        Ok(_) => Ok(survey.probe(client, leader).await),
        Err(why) => Err(format!("{} is unreachable: {why}", display_name(leader))),
    }
}

async fn examine_leader(
    client: &Client,
    survey: &MemberSurvey,
    leader: &Probe,
    max_silence: Duration,
) -> Result<BTreeMap<u64, Replication>, String> {
    let (connected, metrics) = listen(leader, survey.members(), max_silence).await?;
    let voters = survey.members().iter().filter(|it| !it.is_learner).map(|it| it.id);
    let followers: Vec<_> =
        voters.filter(|id| *id != leader.id && connected.contains(id)).collect();
    let mut missing = match survey::find_missing_entries(leader, &followers, max_silence).await {
        Ok(missing) => missing,
        Err(_) => {
            let current = find_current(&client.within(max_silence), survey, &followers).await;
            current.into_iter().map(|id| (id, 0)).collect()
        }
    };
    missing.insert(leader.id, 0);
    let describe = |id: u64| Replication {
        is_connected: connected.contains(&id),
        receives_snapshot: metrics.sends_snapshot_to(id),
        missing_entries: missing.get(&id).copied(),
    };
    Ok(survey.members().iter().map(|member| (member.id, describe(member.id))).collect())
}

/// Reads the leader's metrics until each member has sent a message, or has been silent for too
/// long. Returns the IDs of the connected members, and the last reading.
async fn listen(
    leader: &Probe,
    members: &[Member],
    max_silence: Duration,
) -> Result<(Vec<u64>, Metrics), String> {
    let first = leader.metrics().await.required()?;
    let mut first_heartbeat = None;
    loop {
        // A linearizable read makes the leader send heartbeats, however long their usual interval is.
        leader.read().await.required()?;
        let waited = first_heartbeat.get_or_insert_with(Instant::now).elapsed();
        let latest = leader.metrics().await.required()?;
        // A follower receives no messages from the other followers.
        let leads = latest.value("etcd_server_is_leader").is_some_and(|value| value > 0.0);
        let sample = latest.since(&first).filter(|_| leads).ok_or("the leader has changed")?;
        let (connected, silent): (Vec<_>, Vec<_>) = members
            .iter()
            .map(|it| it.id)
            .partition(|id| *id == leader.id || sample.has_heard(*id));
        let limit = |id| if sample.link(id)[1] { max_silence } else { SILENCE_WITHOUT_LINK };
        if silent.into_iter().all(|id| waited >= limit(id)) {
            return Ok((connected, latest));
        }
        sleep(waited.min(MAX_POLL_INTERVAL)).await;
    }
}

/// Returns those of the members `ids` that serve a linearizable read, and so have every committed
/// entry. The silence of a member proves nothing, because it may still reach its peers.
async fn find_current(client: &Client, survey: &MemberSurvey, ids: &[u64]) -> Vec<u64> {
    let members = survey.members().iter().filter(|member| ids.contains(&member.id));
    let reads = join_all(members.map(async |it| survey.probe(client, it).await.read().await));
    let mut current = Vec::new();
    for read in reads.await {
        match read {
            Evidence::Found(read) => current.push(read.member_id()),
            // Its readiness stays unknown, so it counts for no quorum.
            Evidence::Missing(_) => {}
        }
    }
    current
}
