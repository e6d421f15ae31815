//! Probes the endpoints for a leader, to explain why a command is stalled.

use std::convert::Infallible;
use std::time::Duration;

use tokio::task::JoinSet;

use super::CtlSession;
use crate::client::{Client, Error};
use crate::cmd::output::write_note;

/// The interval between checks for a reachable leader. The first is after `--command-timeout`.
const MONITOR_INTERVAL: Duration = Duration::from_secs(10);

/// In native mode, reports when no reachable endpoint has a leader. Without the note, a stalled
/// command looks like an idle one. `subject` names the command, as in "the watch".
pub(crate) async fn monitor_leader(session: &CtlSession, subject: &str) -> Infallible {
    if !session.behavior.checks_leader {
        return std::future::pending().await;
    }
    let timeout = session.timeout().min(MONITOR_INTERVAL);
    let mut pause = timeout.max(Duration::from_millis(1));
    let mut has_warned = false;
    loop {
        tokio::time::sleep(pause).await;
        match diagnose_no_leader(&session.client, timeout).await {
            Some(why) if !has_warned => {
                write_note(format_args!(
                    "no reachable member has a leader; {subject} keeps retrying ({why})"
                ));
                has_warned = true;
            }
            None if has_warned => {
                write_note("a member with a leader is reachable again");
                has_warned = false;
            }
            _ => {}
        }
        pause = MONITOR_INTERVAL;
    }
}

/// Describes the problem at each endpoint. Returns `None` as soon as one reports a leader.
pub(crate) async fn diagnose_no_leader(client: &Client, within: Duration) -> Option<String> {
    let within = within.max(MIN_PROBE_TIMEOUT);
    let endpoints = client.endpoints();
    let mut asked = JoinSet::new();
    for (at, endpoint) in endpoints.iter().enumerate() {
        let client = client.at(endpoint).within(within);
        let endpoint = endpoint.clone();
        asked.spawn(async move { (at, problem(&client, &endpoint).await) });
    }
    let mut why = vec![String::new(); endpoints.len()];
    while let Some(answer) = asked.join_next().await {
        let Ok((at, answer)) = answer else { continue };
        let text = match answer {
            Ok(problem) => problem?,
            Err(error) => error.failures().iter().map(ToString::to_string).collect(),
        };
        why[at] = text;
    }
    why.retain(|text| !text.is_empty());
    Some(why.join("; "))
}

/// Returns `None` if the member has a leader, and calls can use it.
async fn problem(member: &Client, endpoint: &str) -> Result<Option<String>, Error> {
    let view = member.view().await?;
    let has_leader = match view.leader {
        Some(leader) => leader != 0,
        None => !member.is_leaderless().await,
    };
    if !has_leader {
        return Ok(Some(format!("{endpoint}: it has no leader")));
    }
    Ok(member.stray_reason(endpoint, view.cluster_id))
}

/// The minimum time that a member gets to report whether it has a leader.
pub(super) const MIN_PROBE_TIMEOUT: Duration = Duration::from_millis(300);
