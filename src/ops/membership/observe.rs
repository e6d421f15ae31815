//! Finds out which members take part in raft.
//!
//! The evidence is the messages that the leader receives after the check has begun. It does not
//! depend on a member's client URL, and it shows at once that a member has stopped.

use std::time::Duration;

use futures_util::future::{join, join_all};
use tokio::time::{Instant, sleep};

use crate::client::members::{Topology, display_name, reason};
use crate::client::{Client, Error, reconfigure};
use crate::ops::survey::{self, Metrics};
use crate::pb::etcdserverpb::Member;

/// How long a member must be silent if the leader reports no connection to it. A member with a
/// wrong peer URL has none, but it still works through the connections that it opens itself.
const SILENCE_WITHOUT_LINK: Duration = Duration::from_millis(600);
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

#[derive(Debug)]
pub(crate) struct Observation {
    pub(super) members: Vec<(Member, Presence)>,
    /// Whether an endpoint served a linearizable read.
    pub(crate) has_leader: bool,
    /// Why the leader's evidence is incomplete. Any member that is not connected may then be a zombie.
    pub(super) obstacle: Option<String>,
}

/// Examines the cluster behind `client`, and changes nothing.
///
/// A member whose connection to the leader is open counts as disconnected after `max_silence`.
pub(crate) async fn observe(client: &Client, max_silence: Duration) -> Result<Observation, Error> {
    // This read waits for an election, which follows if the member that just stopped was the leader.
    let current = match client.confirm_current().await {
        Ok(member) => Some(member),
        Err(error) if reconfigure::is_temporary(&error) => None,
        Err(error) => return Err(error),
    };
    let topology = Topology::discover_quickly(client).await?;
    if let Some(error) = topology.list_error {
        return Err(error);
    }
    let Some(current) = current else {
        let members = topology.members.into_iter().map(|it| (it, Presence::Unknown)).collect();
        return Ok(Observation { members, has_leader: false, obstacle: None });
    };
    let (presences, zombies) = match locate_leader(client, &topology).await {
        Ok((id, endpoint)) => {
            let presences = listen(client, &endpoint, id, &topology.members, max_silence);
            join(presences, survey::find_zombies(&client.at(&endpoint), &current)).await
        }
        Err(why) => (Err(why.clone()), Err(why)),
    };
    let obstacle = presences.as_ref().err().or(zombies.as_ref().err());
    let obstacle = obstacle.map(|why| format!("cannot ask the leader: {why}"));
    let presences = match presences {
        Ok(presences) => presences,
        Err(_) => join_all(topology.members.iter().map(|it| ask(client, &topology, it))).await,
    };
    let zombies = zombies.unwrap_or_default();
    let members = topology.members.into_iter().zip(presences).map(|(member, presence)| {
        let presence = if zombies.contains(&member.id) { Presence::Zombie } else { presence };
        (member, presence)
    });
    Ok(Observation { members: members.collect(), has_leader: true, obstacle })
}

async fn locate_leader(client: &Client, topology: &Topology) -> Result<(u64, String), String> {
    let id = survey::leader(topology.statuses()).map(|(_, id)| id);
    let leader =
        topology.members.iter().find(|it| Some(it.id) == id).ok_or("an election has begun")?;
    let location = topology.locate(client, leader).await;
    location.status.map_err(|why| format!("{} is unreachable: {why}", display_name(leader)))?;
    Ok((leader.id, location.endpoint))
}

/// Reads the leader's metrics until each member has sent a message, or has been silent for too long.
async fn listen(
    client: &Client,
    endpoint: &str,
    leader: u64,
    members: &[Member],
    max_silence: Duration,
) -> Result<Vec<Presence>, String> {
    let first = Metrics::fetch_from(client, endpoint, leader).await?;
    let mut first_heartbeat = None;
    loop {
        // A linearizable read makes the leader send heartbeats, however long their usual interval is.
        client.at(endpoint).confirm_current().await.map_err(|error| reason(&error))?;
        let waited = first_heartbeat.get_or_insert_with(Instant::now).elapsed();
        let latest = Metrics::fetch_from(client, endpoint, leader).await?;
        // A follower receives no messages from the other followers.
        let leads = latest.value("etcd_server_is_leader").is_some_and(|value| value > 0.0);
        let sample = latest.since(&first).filter(|_| leads).ok_or("the leader has changed")?;
        let presence = |member: &Member| {
            let limit = if sample.link(member.id)[1] { max_silence } else { SILENCE_WITHOUT_LINK };
            match member.id == leader || sample.has_heard(member.id) {
                true => Some(Presence::Connected),
                false => (waited >= limit).then_some(Presence::Disconnected),
            }
        };
        if let Some(presences) = members.iter().map(presence).collect() {
            return Ok(presences);
        }
        sleep(waited.min(MAX_POLL_INTERVAL)).await;
    }
}

/// Asks the member itself. Its silence proves nothing, because it may still reach its peers.
async fn ask(client: &Client, topology: &Topology, member: &Member) -> Presence {
    let location = topology.locate(client, member).await;
    match location.status.is_ok() && client.at(&location.endpoint).confirm_current().await.is_ok() {
        true => Presence::Connected,
        false => Presence::Unknown,
    }
}
