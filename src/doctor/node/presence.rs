//! Adds the member's answer and its log to what the files show about its process.

use std::time::Duration;

use super::{MemberReply, NodeEvidence, runtime};
use crate::base::release::Version;
use crate::deployment::server_config::Flag;
use crate::doctor::repair::{ClusterFacts, MemberPresence, MemberState};

/// A snapshot transfer counts as running for this long after a warning, which etcd repeats every 30
/// seconds.
const MAX_WARNING_AGE: Duration = Duration::from_secs(60);

/// Adds the reply, the log and the container runtime to `seen`, which is what the files and `/proc`
/// show.
pub(in crate::doctor) fn refine(seen: MemberState, node: &NodeEvidence<'_>) -> MemberState {
    let has_process = seen.runs() || runtime::is_up(node.settings, node.now);
    let reply = node.answer.map(|answer| &answer.reply);
    let presence = match reply {
        // Another etcd answers at this member's address. The ID is 0 if the files show none.
        Some(MemberReply::Status { id, .. }) if !has_process && seen.id != 0 && seen.id != *id => {
            MemberPresence::Displaced
        }
        Some(MemberReply::Status { .. }) => MemberPresence::Answers,
        _ => judge_without_status(&seen, node, has_process),
    };
    let version = match (reply, node.log.map(|log| &log.members[..])) {
        (Some(MemberReply::Status { version, .. }), _) if presence == MemberPresence::Answers => {
            Some(version.as_str())
        }
        (_, Some([only])) => only.version.as_deref(),
        _ => None,
    };
    let cluster = ClusterFacts {
        needs_login: node.answer.is_some_and(|answer| answer.needs_login),
        hides_metrics: node.settings.is_set(Flag::ListenClientHttpUrls),
        view: match reply {
            Some(MemberReply::Status { quorum, .. }) if presence == MemberPresence::Answers => {
                Some(*quorum)
            }
            _ => None,
        },
        ..seen.cluster
    };
    MemberState { presence, cluster, version: version.and_then(Version::parse), ..seen }
}

/// Judges a member that has not reported its status. `has_process` says whether the files, `/proc`
/// or the container runtime show a process.
fn judge_without_status(
    seen: &MemberState,
    node: &NodeEvidence<'_>,
    has_process: bool,
) -> MemberPresence {
    // A process that holds a deleted database open may have the only copy of the keys. Report it as
    // running even if it does not answer, so that a plan tries to save it.
    if seen.runs() && seen.has_lost_file {
        return MemberPresence::Runs;
    }
    let reply = node.answer.map(|answer| &answer.reply);
    if matches!(
        reply,
        Some(MemberReply::None(_) | MemberReply::Rejected(_) | MemberReply::FailedHandshake(_))
    ) {
        return if has_process { MemberPresence::Silent } else { MemberPresence::Down };
    }
    if has_process {
        return if may_be_in_crash_loop(node) {
            MemberPresence::Unknown
        } else {
            MemberPresence::Runs
        };
    }
    // If a container runtime manages etcd and shows no process, etcd is down.
    if node.settings.state.is_some() { MemberPresence::Down } else { seen.presence }
}

/// Returns whether the container's process may be one attempt of a crash loop. Such an attempt
/// locks the database until it fails, but serves no client.
fn may_be_in_crash_loop(node: &NodeEvidence<'_>) -> bool {
    let Some(state) = &node.settings.state else { return false };
    // Count a recent restart only if etcd is also unreachable, because a healthy container can have
    // restarted too.
    let is_unreachable =
        matches!(node.answer.map(|it| &it.reply), Some(MemberReply::NoConnection(_)));
    state.is_restarting || (is_unreachable && runtime::has_just_restarted(state, node.now))
}

/// Returns the names of the members that are sending a snapshot to a client.
pub(super) fn snapshot_senders(node: &NodeEvidence<'_>) -> Vec<String> {
    if let Some(MemberReply::Status { snapshot_senders, .. }) = node.answer.map(|it| &it.reply)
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
