//! Reports what Docker or the kubelet knows, and etcd's log cannot show.

use std::time::Duration;

use super::findings::Findings;
use super::member::ExaminedMember;
use crate::base::calendar::Timestamp;
use crate::base::causes::CauseId;
use crate::base::container::WorkloadState;
use crate::deployment::MemberSettings;
use crate::deployment::server_log::Time;
use crate::doctor::StartForecast;
use crate::doctor::repair::Procedure;

/// A crash loop counts as over when the container has run for this long, as it does for the
/// kubelet.
const STABLE_UPTIME: Duration = Duration::from_secs(10 * 60);

/// A runtime reports the end by signal N as this code plus N.
const SIGNAL_BASE: i64 = 128;

/// A container counts as up only after this time, because one in a crash loop also runs for a
/// moment.
const MIN_UPTIME: Duration = Duration::from_secs(5);

/// Returns whether the runtime shows that etcd got past its start.
pub(super) fn is_up(settings: &MemberSettings, now: Time) -> bool {
    settings.state.as_ref().is_some_and(|state| {
        let uptime = state.started.zip(now.utc()).map(|(started, now)| now.since(started));
        state.is_running && uptime.is_none_or(|uptime| uptime >= MIN_UPTIME)
    })
}

pub(super) fn has_just_restarted(state: &WorkloadState, now: Time) -> bool {
    state.restarts > 0 && state.started.zip(now.utc()).is_some_and(|(at, now)| is_recent(at, now))
}

pub(super) fn is_paused(settings: &MemberSettings) -> bool {
    settings.state.as_ref().is_some_and(|state| state.status == "paused")
}

/// Reports why the container does not run, or why it has restarted. `is_failure_explained` says whether the
/// data or the log shows why etcd fails.
pub(super) fn check(member: &ExaminedMember<'_>, is_failure_explained: bool, found: &mut Findings) {
    let Some(state) = &member.settings.state else { return };
    let subject = member.settings.workload.as_ref().map_or("the Pod".into(), ToString::to_string);
    // If the container cannot start or is paused, ignore its earlier exits, because etcd does not
    // get to run.
    if let Some(obstacle) = &state.obstacle {
        let text = format!("{subject} cannot start: {obstacle}");
        let repair = "Correct what that message names. This failure does not concern etcd's data.";
        return found.fault(
            CauseId::StarterFailed,
            StartForecast::Fails,
            text,
            Procedure::new(repair, []),
        );
    }
    if is_paused(member.settings) {
        found.is_inconclusive = true;
        return found.warnings.push(format!("{subject} is paused, so etcd serves no clients"));
    }
    if state.status == "exited" && member.data().is_some_and(|data| data.report.live) {
        let text = format!("{subject} has exited, but another process has locked its database");
        found.warnings.push(text);
    }
    if let Some(check) = state.failing_check {
        found.warnings.push(format!("{subject} fails its {check}"));
    }

    let now = member.now.utc().unwrap_or_default();
    let is_looping = state.restarts > 1 && state.started.is_some_and(|time| is_recent(time, now));
    let is_unstable = !state.is_running || is_looping;
    let history = format!("{subject} {}", state.history());
    if let Some(Kill { cause, reason, repair }) = last_kill(state, now) {
        let text = format!("{history}; {reason}");
        // Only warn about a kill if another fault explains it, or if etcd now runs steadily.
        if is_unstable && !is_failure_explained {
            found.fault(cause, StartForecast::Unknown, text, Procedure::new(repair, []));
        } else {
            found.warnings.push(text);
        }
    } else if has_failed(state) && !is_failure_explained {
        let text = format!("{history}; the doctor found no error of etcd that explains this");
        let repair =
            "Read the end of the container's log. A start script may fail before it runs etcd.";
        found.fault(CauseId::MemberDown, StartForecast::Unknown, text, Procedure::new(repair, []));
    } else if is_unstable {
        found.warnings.push(history);
    }
}

/// An end that the kernel or the kubelet forced on etcd.
struct Kill {
    cause: CauseId,
    reason: String,
    repair: &'static str,
}

fn last_kill(state: &WorkloadState, now: Timestamp) -> Option<Kill> {
    if state.last_exit.is_some_and(|exit| exit.is_out_of_memory) {
        return Some(Kill {
            cause: CauseId::OutOfMemory,
            reason: "it was killed because it ran out of memory".to_owned(),
            repair: "Raise its memory limit. When etcd runs again, `ekctl doctor` shows the size \
                of the database and any heavy reads.",
        });
    }
    // Ignore an old event, which can concern an earlier exit.
    let (probe, _) = state.fatal_probe.filter(|(_, time)| is_recent(*time, now))?;
    Some(Kill {
        cause: CauseId::FailedProbe,
        reason: format!("the kubelet stopped it because its {probe} failed"),
        repair: CauseId::FailedProbe.entry().repair,
    })
}

/// Returns whether the container is restarting, or has exited with an error. An end by a signal
/// does not count, because that is how an operator stops a container.
fn has_failed(state: &WorkloadState) -> bool {
    let has_error_code = state.last_exit.is_some_and(|exit| (1..SIGNAL_BASE).contains(&exit.code));
    state.is_restarting || (!state.is_running && has_error_code)
}

fn is_recent(time: Timestamp, now: Timestamp) -> bool {
    now.since(time) < STABLE_UPTIME
}
