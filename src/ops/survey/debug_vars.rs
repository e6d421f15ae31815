//! Reads a member's command line and raft status from `/debug/vars`.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};

use crate::client::Client;
use crate::client::members::reason;
use crate::pb::etcdserverpb::MemberListRequest;

#[derive(Deserialize)]
struct RaftStatus {
    id: String,
    lead: String,
    /// The leader has one entry per voter and learner, by hexadecimal ID. `ekd` omits the field.
    progress: Option<BTreeMap<String, IgnoredAny>>,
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
    #[derive(Deserialize)]
    struct Vars {
        #[serde(rename = "raft.status")]
        raft: RaftStatus,
    }
    let mut zombies = listed_ids(voter).await?;
    let Vars { raft } = fetch(leader, "raft status").await?;
    let Some(progress) = raft.progress else { return Ok(Vec::new()) };
    if raft.id != raft.lead || !zombies.iter().any(|id| format!("{id:x}") == raft.id) {
        return Err("/debug/vars does not come from the current leader".to_owned());
    }
    zombies.retain(|id| !progress.contains_key(&format!("{id:x}")));
    if !zombies.is_empty() {
        // Someone may have removed a member between the two requests.
        let listed = listed_ids(voter).await?;
        zombies.retain(|id| listed.contains(id));
    }
    Ok(zombies)
}

async fn listed_ids(voter: &Client) -> Result<Vec<u64>, String> {
    let list = voter.member_list(MemberListRequest { linearizable: false }).await;
    Ok(list.map_err(|error| reason(&error))?.members.iter().map(|member| member.id).collect())
}
