//! Reads a member's command line and raft status from `/debug/vars`.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use tokio::time::{Instant, sleep};

use crate::client::Client;
use crate::client::members::reason;
use crate::pb::etcdserverpb::MemberListRequest;

/// How long a voter may take to store a committed entry. A client's usual timeout is 5 seconds.
pub(crate) const CATCH_UP_TIME: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
const NOT_LEADER: &str = "/debug/vars does not come from the current leader";

#[derive(Deserialize)]
struct RaftStatus {
    id: String,
    lead: String,
    #[serde(default)]
    commit: u64,
    /// The leader has one entry per voter and learner, by hexadecimal ID. `ekd` omits the field.
    progress: Option<BTreeMap<String, Progress>>,
}

#[derive(Deserialize)]
struct Progress {
    /// The last index that the member has stored.
    #[serde(rename = "match")]
    stored: u64,
}

impl RaftStatus {
    async fn fetch(member: &Client) -> Result<Self, String> {
        #[derive(Deserialize)]
        struct Vars {
            #[serde(rename = "raft.status")]
            raft: RaftStatus,
        }
        Ok(fetch::<Vars>(member, "raft status").await?.raft)
    }

    fn stored_by(&self, id: u64) -> Option<u64> {
        Some(self.progress.as_ref()?.get(&format!("{id:x}"))?.stored)
    }
}

async fn fetch<T: DeserializeOwned>(member: &Client, subject: &str) -> Result<T, String> {
    let page = member.http_page("/debug/vars").await.map_err(|error| reason(&error))?;
    // The parser's message could quote the page.
    serde_json::from_str(&page).map_err(|_| format!("/debug/vars has no {subject}"))
}

/// Returns the arguments of the member chosen with [`Client::at`]. They can hold secrets.
pub(crate) async fn fetch_arguments(member: &Client) -> Result<Vec<String>, String> {
    #[derive(Deserialize)]
    struct Vars {
        cmdline: Vec<String>,
    }
    Ok(fetch::<Vars>(member, "command line").await?.cmdline.into_iter().skip(1).collect())
}

/// Returns the IDs of the members that `voter` lists, but the raft status of `leader` lacks.
///
/// A restore by etcd 3.4 leaves such zombies in the database. `voter` must be current, because an
/// old list can have a member that was removed. Both handles come from [`Client::at`].
pub(crate) async fn find_zombies(leader: &Client, voter: &Client) -> Result<Vec<u64>, String> {
    let mut zombies = listed_ids(voter).await?;
    let raft = RaftStatus::fetch(leader).await?;
    let Some(progress) = raft.progress else { return Ok(Vec::new()) };
    if raft.id != raft.lead || !zombies.iter().any(|id| format!("{id:x}") == raft.id) {
        return Err(NOT_LEADER.to_owned());
    }
    zombies.retain(|id| !progress.contains_key(&format!("{id:x}")));
    if !zombies.is_empty() {
        // Someone may have removed a member between the two requests.
        let listed = listed_ids(voter).await?;
        zombies.retain(|id| listed.contains(id));
    }
    Ok(zombies)
}

/// Gives the members `ids` up to `wait` to store every entry that is committed now. Returns how many
/// of those entries each one still lacks.
pub(crate) async fn find_missing_entries(
    leader: &Client,
    ids: &[u64],
    wait: Duration,
) -> Result<BTreeMap<u64, u64>, String> {
    if ids.is_empty() {
        return Ok(BTreeMap::new());
    }
    let mut raft = RaftStatus::fetch(leader).await?;
    let (committed, deadline) = (raft.commit, Instant::now() + wait);
    let mut is_last = false;
    while raft.id == raft.lead {
        let count = |id: &u64| Some((*id, committed.saturating_sub(raft.stored_by(*id)?)));
        let missing: BTreeMap<_, _> = ids.iter().filter_map(count).collect();
        if is_last || missing.values().all(|entries| *entries == 0) {
            return Ok(missing);
        }
        sleep(POLL_INTERVAL).await;
        // The last reading must begin after the deadline, however long a reply takes.
        is_last = Instant::now() >= deadline;
        raft = RaftStatus::fetch(leader).await?;
    }
    Err(NOT_LEADER.to_owned())
}

async fn listed_ids(voter: &Client) -> Result<Vec<u64>, String> {
    let list = voter.member_list(MemberListRequest { linearizable: false }).await;
    Ok(list.map_err(|error| reason(&error))?.members.iter().map(|member| member.id).collect())
}
