//! Finds out which members take part in raft, and which of them count for a quorum.
//!
//! Each member gets the raft probe. The leader also shows whose messages it receives after the check
//! has begun. That does not depend on a member's client URL, and it shows at once that a member has
//! stopped.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::{join, join_all, join4};
use tokio::time::{Instant, sleep};

use super::DowngradeState;
use super::corruption::find_suspects;
use super::observation::{ClusterObservation, RaftPresence};
use super::upgrade::fetch_cluster_version;
use crate::base::excerpt::Url;
use crate::base::release::Version;
use crate::client::members::{Topology, display_name, header};
use crate::client::{Client, Error, reconfigure};
use crate::ops::survey::{
    self, CATCH_UP_TIME, Liveness, MemberMetrics, MemberProbe, MemberSurvey, MemberView, PeerLinks,
    RaftRoles, Readiness, Replication, Testimony, for_probes,
};
use crate::pb::etcdserverpb::Member;

/// How long a member must be silent if the leader reports no connection to it. A member with a
/// wrong peer URL has none, but it still works through the connections that it opens itself.
const SILENCE_WITHOUT_LINK: Duration = Duration::from_millis(600);
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Examines the cluster behind `client`, and changes no key.
pub(crate) async fn observe(
    client: &Client,
    metrics_urls: &[Url],
) -> Result<ClusterObservation, Error> {
    let current = find_current_endpoint(client).await?;
    let topology = Topology::discover_quickly(client).await?;
    if let Some(error) = topology.list_error {
        return Err(error);
    }
    let Some(current) = current else {
        let roles = roles_by_endpoints(&topology);
        let members = topology.members.into_iter().map(|it| (it, RaftPresence::Unknown)).collect();
        return Ok(ClusterObservation { members, roles, ..ClusterObservation::default() });
    };
    let survey = &MemberSurvey::new(topology, metrics_urls);
    let ids: Vec<_> = survey.members().iter().map(|member| member.id).collect();
    let client = &for_probes(client);
    let from_leader = async {
        let leader = match probe_leader(client, survey).await {
            Ok(leader) => leader,
            Err(why) => return (Err(why.clone()), Err(why)),
        };
        let zombies = async { Ok(survey::find_zombies(&leader, &ids).await?) };
        join(examine_leader(survey, &leader), zombies).await
    };
    let from_members = join_all(survey.members().iter().map(|it| question(client, survey, it)));
    let statuses: Vec<_> = survey.topology.statuses().collect();
    let limited = for_probes(&current);
    let ((replication, zombies), mut liveness, views, cluster_version) = join4(
        from_leader,
        survey.liveness(client, client),
        from_members,
        fetch_cluster_version(&limited, &statuses),
    )
    .await;
    let obstacle = replication.as_ref().err().or(zombies.as_ref().err());
    let mut cluster = ClusterObservation {
        has_leader: true,
        has_committed: liveness.values().any(|it| *it == Liveness::Works),
        obstacle: obstacle.map(|why| format!("cannot ask the leader: {why}")),
        may_have_zombies: zombies.is_err(),
        cluster_version,
        suspects: find_suspects(client, survey, &liveness).await,
        downgrade: find_downgrade(client, &survey.topology, &liveness).await,
        ..ClusterObservation::default()
    };
    record_replies(&mut cluster, &survey.topology, &views);
    for member in survey.members() {
        let seen = replication.as_ref().ok().and_then(|all| all.get(&member.id)).copied();
        let mut own = liveness.remove(&member.id);
        // Examine the ports of a learner that nothing else shows. etcd checks the connections of
        // the voters itself, but it promotes a learner that has died.
        let is_unknown = seen.is_none() && matches!(own, Some(Liveness::Unknown(_)));
        if is_unknown
            && member.is_learner
            && (survey.has_stopped(client, member).await
                || survey.has_closed_ports(client, member).await)
        {
            own = Some(Liveness::Down);
        }
        let presence = if zombies.as_ref().is_ok_and(|ids| ids.contains(&member.id)) {
            RaftPresence::Zombie
        } else if own == Some(Liveness::Works) || seen.is_some_and(|seen| seen.is_connected) {
            RaftPresence::Connected
        } else if own == Some(Liveness::Down) || seen.is_some() {
            RaftPresence::Disconnected
        } else {
            RaftPresence::Unknown
        };
        cluster.readiness.insert(member.id, Readiness::decide(own.as_ref(), seen));
        cluster.members.push((member.clone(), presence));
    }
    Ok(cluster)
}

async fn find_downgrade(
    client: &Client,
    topology: &Topology,
    liveness: &BTreeMap<u64, Liveness>,
) -> DowngradeState {
    let members = topology.own_seeds().map(|(endpoint, status)| {
        let works = liveness.get(&header(status).member_id) == Some(&Liveness::Works);
        let can_tell = works && !status.is_learner;
        (status, can_tell.then(|| client.at(endpoint)))
    });
    DowngradeState::find(&members.collect::<Vec<_>>()).await
}

/// Fills in the roles, the releases and the links, and why a member has not reported them.
fn record_replies(cluster: &mut ClusterObservation, topology: &Topology, views: &[MemberView]) {
    let mut statuses: BTreeMap<_, _> =
        topology.statuses().map(|status| (header(status).member_id, status)).collect();
    let mut pages = BTreeMap::new();
    for view in views {
        statuses.extend(view.status().map(|status| (view.id, status)));
        pages.extend(view.metrics().map(|page| (view.id, page)));
        cluster.status_gaps.extend(view.status_gap().map(|gap| (view.id, gap)));
        cluster.metrics_gaps.extend(view.metrics_gap().map(|gap| (view.id, gap.clone())));
    }
    cluster.roles = RaftRoles::decide(
        views
            .iter()
            .map(|view| Testimony { status: statuses.get(&view.id).copied(), ..view.testimony() }),
    );
    cluster.versions = statuses
        .iter()
        .filter_map(|(id, status)| Some((*id, Version::parse(&status.version)?)))
        .collect();
    cluster.links = PeerLinks::new(pages.iter().map(|(id, page)| (*id, *page)));
    if cluster.cluster_version.is_none() {
        let leader = cluster.roles.leader.and_then(|(_, id)| pages.get(&id).copied());
        cluster.cluster_version = leader.and_then(MemberMetrics::cluster_version);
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

/// Uses only the replies of the client's own endpoints.
fn roles_by_endpoints(topology: &Topology) -> RaftRoles {
    RaftRoles::decide(topology.members.iter().map(|member| Testimony {
        id: member.id,
        is_listed_as_learner: member.is_learner,
        status: topology.statuses().find(|status| header(status).member_id == member.id),
        metrics: None,
    }))
}

async fn question(client: &Client, survey: &MemberSurvey, member: &Member) -> MemberView {
    // Read the metrics listeners at the same time, so that a silent client port does not delay
    // them.
    let (mut view, _) =
        join(MemberView::find(client, survey, member), survey.listeners(client)).await;
    view.read_metrics(client, survey).await;
    view
}

async fn probe_leader(client: &Client, survey: &MemberSurvey) -> Result<MemberProbe, String> {
    let id = roles_by_endpoints(&survey.topology).leader.map(|(_, id)| id);
    let leader =
        survey.members().iter().find(|it| Some(it.id) == id).ok_or("an election has begun")?;
    match &survey.locate(client, leader).await.status {
        Ok(_) => Ok(survey.probe(client, leader).await),
        Err(why) => Err(format!("{} is unreachable: {why}", display_name(leader))),
    }
}

async fn examine_leader(
    survey: &MemberSurvey,
    leader: &MemberProbe,
) -> Result<BTreeMap<u64, Replication>, String> {
    let (connected, metrics) = listen(leader, survey.members()).await?;
    let followers: Vec<_> = connected.iter().copied().filter(|id| *id != leader.id).collect();
    // Go on without the counts if that fails. A member that cannot be asked then stays unknown.
    let missing = survey::find_missing_entries(leader, &followers, CATCH_UP_TIME).await;
    let mut missing = missing.unwrap_or_default();
    missing.insert(leader.id, 0);
    let describe = |id: u64| Replication {
        is_connected: connected.contains(&id),
        receives_snapshot: metrics.sends_snapshot_to(id) && metrics.has_link(id),
        missing_entries: missing.get(&id).copied(),
    };
    Ok(survey.members().iter().map(|member| (member.id, describe(member.id))).collect())
}

/// Reads the leader's metrics until each member has sent a message, or has been silent for too
/// long. Returns the IDs of the connected members, and the last reading.
async fn listen(
    leader: &MemberProbe,
    members: &[Member],
) -> Result<(Vec<u64>, MemberMetrics), String> {
    let first = leader.metrics().await.required()?;
    let mut first_heartbeat = None;
    loop {
        // A linearizable read makes the leader send heartbeats, however long their usual interval is.
        leader.read().await.required()?;
        let waited = first_heartbeat.get_or_insert_with(Instant::now).elapsed();
        let latest = leader.metrics().await.required()?;
        // Require that it still leads, because a follower receives no messages from the other
        // followers.
        let leads = latest.value("etcd_server_is_leader").is_some_and(|value| value > 0.0);
        let sample = match latest.since(&first) {
            Some(sample) if leads => sample,
            _ => return Err("the leader has changed".to_owned()),
        };
        let (connected, silent): (Vec<_>, Vec<_>) = members
            .iter()
            .map(|it| it.id)
            .partition(|id| *id == leader.id || sample.has_heard(*id));
        let limit = |id| {
            if sample.is_linked_now(id) { CATCH_UP_TIME } else { SILENCE_WITHOUT_LINK }
        };
        if silent.into_iter().all(|id| waited >= limit(id)) {
            return Ok((connected, latest));
        }
        sleep(waited.min(MAX_POLL_INTERVAL)).await;
    }
}
