//! Probes the endpoints for a leader, to explain why a command is stalled.

use std::time::Duration;

use tokio::task::JoinSet;

use crate::client::{Client, Error};

/// Describes the problem at each endpoint. Returns `None` as soon as one reports a leader.
pub(crate) async fn diagnose_no_leader(client: &Client, within: Duration) -> Option<String> {
    let within = within.max(MIN_PROBE_TIMEOUT);
    let endpoints = client.endpoints();
    let mut asked = JoinSet::new();
    for (at, endpoint) in endpoints.iter().enumerate() {
        let client = client.at(endpoint).within(within);
        asked.spawn(async move { (at, has_leader(&client).await) });
    }
    let mut why = vec![String::new(); endpoints.len()];
    while let Some(answer) = asked.join_next().await {
        let Ok((at, answer)) = answer else { continue };
        let text = match answer {
            Ok(true) => return None,
            Ok(false) => format!("{}: it has no leader", endpoints[at]),
            Err(error) => error.failures().iter().map(ToString::to_string).collect(),
        };
        why[at] = text;
    }
    why.retain(|text| !text.is_empty());
    Some(why.join("; "))
}

async fn has_leader(member: &Client) -> Result<bool, Error> {
    Ok(match member.view().await?.leader {
        Some(leader) => leader != 0,
        None => !member.is_leaderless().await,
    })
}

/// The minimum time that a member gets to report whether it has a leader.
pub(super) const MIN_PROBE_TIMEOUT: Duration = Duration::from_millis(300);
