//! Finds out which members take part in raft, and which of them can store a new entry.
//!
//! The evidence is the messages that the leader receives after the check has begun. It does not
//! depend on a member's client URL, and it shows at once that a member has stopped.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::{join, join_all, join3};
use tokio::time::{Instant, sleep, timeout};

use super::upgrade::fetch_cluster_version;
use crate::client::members::{Topology, display_name, header, reason};
use crate::client::{Client, Error, reconfigure};
use crate::excerpt::Url;
use crate::ops::survey::{self, Lag, Metrics, Readiness, Replication, Roles, Testimony};
use crate::pb::etcdserverpb::{Member, StatusResponse};
use crate::release::Version;
use crate::schema::quorum;

/// How long a member must be silent if the leader reports no connection to it. A member with a
/// wrong peer URL has none, but it still works through the connections that it opens itself.
const SILENCE_WITHOUT_LINK: Duration = Duration::from_millis(600);
/// How long a member with an open connection must be silent in a check that the user asked for.
pub(crate) const THOROUGH_SILENCE: Duration = survey::CATCH_UP_TIME;
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Whether a member takes part in raft.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Presence {
    Connected,
    Disconnected,
    /// The member is listed, but the leader's raft status lacks it.
    Zombie,
    Unknown,
}

#[derive(Debug, Default)]
pub(crate) struct Observation {
    pub(super) members: Vec<(Member, Presence)>,
    /// By member ID. Without an entry, nothing is known.
    pub(super) replication: BTreeMap<u64, Replication>,
    /// Whether an endpoint served a linearizable read.
    pub(crate) has_leader: bool,
    /// Why the leader's evidence is incomplete. Any member that is not connected may then be a zombie.
    pub(super) obstacle: Option<String>,
    pub(super) roles: Roles,
    /// The releases of the members that answered, by ID.
    pub(super) versions: BTreeMap<u64, Version>,
    pub(super) cluster_version: Option<Version>,
}

impl Observation {
    pub(crate) fn listed(&self) -> Vec<Member> {
        self.members.iter().map(|(member, _)| member.clone()).collect()
    }

    pub(super) fn voters(&self) -> impl Iterator<Item = &(Member, Presence)> {
        self.members.iter().filter(|(member, presence)| {
            self.roles.voters.contains(&member.id) && *presence != Presence::Zombie
        })
    }

    pub(crate) fn quorum(&self) -> usize {
        quorum(self.voters().count())
    }

    pub(crate) fn connected_voters_except(&self, id: u64) -> usize {
        self.voters()
            .filter(|(it, presence)| it.id != id && *presence == Presence::Connected)
            .count()
    }

    pub(super) fn readiness(&self, id: u64) -> Readiness {
        self.replication.get(&id).map_or(Readiness::Unknown, |known| known.readiness())
    }

    fn voters_except(&self, id: u64) -> impl Iterator<Item = (&Member, Readiness)> {
        let others = self.voters().filter(move |(member, _)| member.id != id);
        others.map(|(member, _)| (member, self.readiness(member.id)))
    }

    pub(crate) fn ready_voters_except(&self, id: u64) -> usize {
        self.voters_except(id).filter(|(_, readiness)| *readiness == Readiness::Ready).count()
    }

    pub(crate) fn lagging_voters_except(&self, id: u64) -> Vec<(&Member, Lag)> {
        self.voters_except(id).filter_map(|(member, it)| Some((member, it.lag()?))).collect()
    }

    /// Says why it is unknown whether one of the other voters can store a new entry.
    pub(crate) fn doubt_about_others(&self, id: u64) -> Option<&str> {
        let is_unknown = self.voters_except(id).any(|(_, it)| it == Readiness::Unknown);
        is_unknown.then(|| self.doubt_about_voters()).filter(|_| self.has_leader)
    }

    /// Says why a voter's readiness is unknown.
    pub(super) fn doubt_about_voters(&self) -> &str {
        self.obstacle.as_deref().unwrap_or(
            "a connected voter serves no read, and the leader's /debug/vars is unavailable",
        )
    }

    /// Returns whether the other voters are proven to have a quorum without this member.
    pub(crate) fn can_stop(&self, id: u64) -> bool {
        self.ready_voters_except(id) >= self.quorum()
    }
}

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
    let ids: Vec<_> = topology.members.iter().map(|member| member.id).collect();
    let (mut readings, errors) =
        Metrics::fetch_all(&client.within(max_silence), metrics_urls, &ids).await;
    let urls: BTreeMap<_, _> = readings.iter().map(|(id, it)| (*id, it.url.clone())).collect();
    let from_leader = async {
        let (id, endpoint) = match locate_leader(client, &topology).await {
            Ok(found) => found,
            Err(why) => return (Err(why.clone()), Err(why)),
        };
        let leader = Leader {
            client,
            id,
            endpoint: &endpoint,
            metrics_url: urls.get(&id).unwrap_or(&endpoint),
        };
        join(leader.examine(&topology, max_silence), leader.find_zombies(&current, &ids)).await
    };
    let from_members = join_all(topology.members.iter().map(|member| {
        timeout(max_silence, question(client, &topology, member, readings.remove(&member.id)))
    }));
    let statuses: Vec<_> = topology.statuses().collect();
    let limited = current.within(max_silence);
    let ((replication, zombies), replies, cluster_version) =
        join3(from_leader, from_members, fetch_cluster_version(&limited, &statuses)).await;
    let replies: Vec<_> = replies.into_iter().map(Result::unwrap_or_default).collect();
    let roles =
        Roles::decide(topology.members.iter().zip(&replies).map(|(member, (status, metrics))| {
            testimony(member, status.as_ref(), metrics.as_ref())
        }));
    let statuses = replies.iter().flat_map(|(status, _)| status).chain(statuses);
    let versions = statuses
        .filter_map(|it| Some((header(it).member_id, Version::parse(&it.version)?)))
        .collect();
    let obstacle = replication.as_ref().err().or(zombies.as_ref().err()).map(|why| {
        let reasons = Vec::from_iter([why.clone()].into_iter().chain(errors));
        format!("cannot ask the leader: {}", reasons.join("; "))
    });
    let replication = match replication {
        Ok(replication) => replication,
        Err(_) => {
            let current = find_current(client, &topology, &ids).await;
            let proven = Replication {
                is_connected: true,
                receives_snapshot: false,
                missing_entries: Some(0),
            };
            current.into_iter().map(|id| (id, proven)).collect()
        }
    };
    let zombies = zombies.unwrap_or_default();
    let members = topology.members.into_iter().map(|member| {
        let presence = match replication.get(&member.id) {
            _ if zombies.contains(&member.id) => Presence::Zombie,
            Some(known) if known.is_connected => Presence::Connected,
            Some(_) => Presence::Disconnected,
            None => Presence::Unknown,
        };
        (member, presence)
    });
    let members = members.collect();
    Ok(Observation {
        members,
        replication,
        has_leader: true,
        obstacle,
        roles,
        versions,
        cluster_version,
    })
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

/// Returns what a member says about itself. `reading` comes from a separate listener.
async fn question(
    client: &Client,
    topology: &Topology,
    member: &Member,
    reading: Option<Metrics>,
) -> (Option<StatusResponse>, Option<Metrics>) {
    let location = topology.locate(client, member).await;
    let metrics = match reading {
        None if location.status.is_ok() => {
            Metrics::fetch_from(client, &location.endpoint, member.id).await.ok()
        }
        reading => reading,
    };
    (location.status.ok(), metrics)
}

async fn locate_leader(client: &Client, topology: &Topology) -> Result<(u64, String), String> {
    let id = roles_by_endpoints(topology).leader.map(|(_, id)| id);
    let leader =
        topology.members.iter().find(|it| Some(it.id) == id).ok_or("an election has begun")?;
    let location = topology.locate(client, leader).await;
    location.status.map_err(|why| format!("{} is unreachable: {why}", display_name(leader)))?;
    Ok((leader.id, location.endpoint))
}

#[derive(Clone, Copy)]
struct Leader<'a> {
    client: &'a Client,
    id: u64,
    endpoint: &'a str,
    metrics_url: &'a str,
}

impl Leader<'_> {
    async fn metrics(self) -> Result<Metrics, String> {
        Metrics::fetch_from(self.client, self.metrics_url, self.id).await
    }

    /// A metrics listener has no raft status. But raft addresses only the members that it knows, so
    /// the metrics can rule out a zombie.
    async fn find_zombies(self, current: &Client, ids: &[u64]) -> Result<Vec<u64>, String> {
        let found = survey::find_zombies(&self.client.at(self.endpoint), current).await;
        let knows_all = |it: Metrics| ids.iter().all(|id| *id == self.id || it.has_addressed(*id));
        match found {
            Err(_) if self.metrics().await.is_ok_and(knows_all) => Ok(Vec::new()),
            found => found,
        }
    }

    async fn examine(
        self,
        topology: &Topology,
        max_silence: Duration,
    ) -> Result<BTreeMap<u64, Replication>, String> {
        let (connected, metrics) = self.listen(&topology.members, max_silence).await?;
        let voters = topology.members.iter().filter(|it| !it.is_learner).map(|it| it.id);
        let followers: Vec<_> =
            voters.filter(|id| *id != self.id && connected.contains(id)).collect();
        let leader = self.client.at(self.endpoint);
        let mut missing = match survey::find_missing_entries(&leader, &followers, max_silence).await
        {
            Ok(missing) => missing,
            Err(_) => {
                let current =
                    find_current(&self.client.within(max_silence), topology, &followers).await;
                current.into_iter().map(|id| (id, 0)).collect()
            }
        };
        missing.insert(self.id, 0);
        let describe = |id: u64| Replication {
            is_connected: connected.contains(&id),
            receives_snapshot: metrics.sends_snapshot_to(id),
            missing_entries: missing.get(&id).copied(),
        };
        Ok(topology.members.iter().map(|member| (member.id, describe(member.id))).collect())
    }

    /// Reads the leader's metrics until each member has sent a message, or has been silent for too
    /// long. Returns the IDs of the connected members, and the last reading.
    async fn listen(
        self,
        members: &[Member],
        max_silence: Duration,
    ) -> Result<(Vec<u64>, Metrics), String> {
        let Self { client, id: leader, endpoint, .. } = self;
        let first = self.metrics().await?;
        let mut first_heartbeat = None;
        loop {
            // A linearizable read makes the leader send heartbeats, however long their usual interval is.
            client.at(endpoint).confirm_current().await.map_err(|error| reason(&error))?;
            let waited = first_heartbeat.get_or_insert_with(Instant::now).elapsed();
            let latest = self.metrics().await?;
            // A follower receives no messages from the other followers.
            let leads = latest.value("etcd_server_is_leader").is_some_and(|value| value > 0.0);
            let sample = latest.since(&first).filter(|_| leads).ok_or("the leader has changed")?;
            let (connected, silent): (Vec<_>, Vec<_>) = members
                .iter()
                .map(|it| it.id)
                .partition(|id| *id == leader || sample.has_heard(*id));
            let limit = |id| if sample.link(id)[1] { max_silence } else { SILENCE_WITHOUT_LINK };
            if silent.into_iter().all(|id| waited >= limit(id)) {
                return Ok((connected, latest));
            }
            sleep(waited.min(MAX_POLL_INTERVAL)).await;
        }
    }
}

/// Returns those of the members `ids` that serve a linearizable read, and so have every committed
/// entry. The silence of a member proves nothing, because it may still reach its peers.
async fn find_current(client: &Client, topology: &Topology, ids: &[u64]) -> Vec<u64> {
    let members = topology.members.iter().filter(|member| ids.contains(&member.id));
    let reads = join_all(members.map(async |member| {
        let location = topology.locate(client, member).await;
        location.status.ok()?;
        client.at(&location.endpoint).confirm_current().await.ok()?;
        Some(member.id)
    }));
    reads.await.into_iter().flatten().collect()
}
