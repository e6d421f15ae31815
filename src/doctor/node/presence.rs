//! Adds the member's answer and its log to what the files show about its process.

use std::time::Duration;

use super::{Node, Reply, runtime};
use crate::base::release::Version;
use crate::deployment::server_config::Flag;
use crate::doctor::repair::{ClusterFacts, MemberState, Presence};

/// etcd warns about a long snapshot transfer every 30 seconds.
const MAX_WARNING_AGE: Duration = Duration::from_secs(60);

/// `seen` is what the files and `/proc` show.
pub(in crate::doctor) fn refine(seen: MemberState, node: &Node<'_>) -> MemberState {
    let runs = seen.runs() || runtime::is_up(node.settings, node.now);
    let reply = node.answer.map(|answer| &answer.reply);
    let presence = match reply {
        Some(Reply::Status { id, .. }) if !runs && ![0, *id].contains(&seen.id) => {
            Presence::Displaced
        }
        Some(Reply::Status { .. }) => Presence::Answers,
        _ => judge_without_status(&seen, node, runs),
    };
    let version = match (reply, node.log.map(|log| &log.members[..])) {
        (Some(Reply::Status { version, .. }), _) if presence == Presence::Answers => {
            Some(version.as_str())
        }
        (_, Some([only])) => only.version.as_deref(),
        _ => None,
    };
    let cluster = ClusterFacts {
        needs_login: node.answer.is_some_and(|answer| answer.needs_login),
        hides_metrics: node.settings.is_set(Flag::ListenClientHttpUrls),
        view: match reply {
            Some(Reply::Status { quorum, .. }) if presence == Presence::Answers => Some(*quorum),
            _ => None,
        },
        ..seen.cluster
    };
    MemberState { presence, cluster, version: version.and_then(Version::parse), ..seen }
}

/// `runs` says whether the files, `/proc` or the container runtime show a process.
fn judge_without_status(seen: &MemberState, node: &Node<'_>, runs: bool) -> Presence {
    // Even a process that does not answer now may have the only copy.
    if seen.runs() && seen.has_lost_file {
        return Presence::Runs;
    }
    let reply = node.answer.map(|answer| &answer.reply);
    if matches!(reply, Some(Reply::None(_) | Reply::Rejected(_) | Reply::FailedHandshake(_))) {
        return if runs { Presence::Silent } else { Presence::Down };
    }
    if runs {
        return if may_be_in_crash_loop(node) { Presence::Unknown } else { Presence::Runs };
    }
    if node.settings.state.is_some() { Presence::Down } else { seen.presence }
}

/// Each attempt of a crash loop runs and locks the database until it fails, but serves no client.
fn may_be_in_crash_loop(node: &Node<'_>) -> bool {
    let Some(state) = &node.settings.state else { return false };
    // A healthy container can also have restarted, so that alone is not enough.
    let is_unreachable = matches!(node.answer.map(|it| &it.reply), Some(Reply::NoConnection(_)));
    state.is_restarting || (is_unreachable && runtime::has_just_restarted(state, node.now))
}

/// Returns the names of the members that are sending a snapshot to a client.
pub(super) fn snapshot_senders(node: &Node<'_>) -> Vec<String> {
    if let Some(Reply::Status { snapshot_senders, .. }) = node.answer.map(|it| &it.reply)
        && !snapshot_senders.is_empty()
    {
        return snapshot_senders.clone();
    }
    let mut warnings = node.log.iter().flat_map(|log| &log.warnings);
    let current = warnings.find(|it| {
        it.message.starts_with("snapshotting ") && node.now.since(it.span.last) <= MAX_WARNING_AGE
    });
    current.map(|it| it.members.iter().cloned().collect()).unwrap_or_default()
}
