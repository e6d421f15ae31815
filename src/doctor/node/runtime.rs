//! Reports what Docker or the kubelet knows, and etcd's log cannot show.

use std::time::Duration;

use super::findings::Findings;
use super::member::Member;
use crate::causes::CauseId;
use crate::deployment::Settings;
use crate::doctor::Start;
use crate::doctor::repair::Procedure;
use crate::server_log::Time;

/// The kubelet also regards a crash loop as over when the container has run for this long.
const STABLE_UPTIME: Duration = Duration::from_secs(10 * 60);

/// A runtime reports the end by signal N as this code plus N.
const SIGNAL_BASE: i64 = 128;

/// A container in a crash loop also runs for a moment.
const MIN_UPTIME: Duration = Duration::from_secs(5);

/// Returns whether the runtime shows that etcd got past its start.
pub(super) fn is_up(settings: &Settings, now: Time) -> bool {
    settings.state.as_ref().is_some_and(|state| {
        let uptime = state.started.zip(now.utc()).map(|(started, now)| now.since(started));
        state.is_running && uptime.is_none_or(|uptime| uptime >= MIN_UPTIME)
    })
}

pub(super) fn is_paused(settings: &Settings) -> bool {
    settings.state.as_ref().is_some_and(|state| state.status == "paused")
}

/// `is_explained` says whether the data or the log shows why etcd fails.
pub(super) fn check(member: &Member<'_>, is_explained: bool, found: &mut Findings) {
    let Some(state) = &member.settings.state else { return };
    let subject = member.settings.workload.as_ref().map_or("the Pod".into(), ToString::to_string);
    let fault = |found: &mut Findings, cause, effect, text: String, repair: &str| {
        found.fault(cause, effect, text, Procedure::new(repair, []));
    };
    if let Some(obstacle) = &state.obstacle {
        let repair = "Correct what that message names. This failure does not concern etcd's data.";
        return fault(
            found,
            CauseId::StarterFailed,
            Start::Fails,
            format!("{subject} cannot start: {obstacle}"),
            repair,
        );
    }
    if is_paused(member.settings) {
        found.is_inconclusive = true;
        return found.warnings.push(format!("{subject} is paused, so etcd serves no clients"));
    }
    if state.status == "exited" && member.data().is_some_and(|data| data.report.live) {
        found
            .warnings
            .push(format!("{subject} has exited, but another process has locked its database"));
    }
    found.warnings.extend(state.failing_check.map(|it| format!("{subject} fails its {it}")));

    let now = member.now.utc().unwrap_or_default();
    let is_recent = |time| now.since(time) < STABLE_UPTIME;
    let is_unstable =
        !state.is_running || state.restarts > 1 && state.started.is_some_and(is_recent);
    let history = format!("{subject} {}", state.history());
    let kill = if state.last_exit.is_some_and(|exit| exit.is_out_of_memory) {
        Some((
            CauseId::OutOfMemory,
            format!("{history}; it was killed because it ran out of memory"),
            "Raise its memory limit. When etcd runs again, `ekctl doctor` shows the size of the \
             database and any heavy reads.",
        ))
    } else {
        state.fatal_probe.filter(|(_, time)| is_recent(*time)).map(|(probe, _)| {
            (
                CauseId::FailedProbe,
                format!("{history}; the kubelet stopped it because its {probe} failed"),
                CauseId::FailedProbe.entry().repair,
            )
        })
    };
    let has_failed = state.is_restarting
        || !state.is_running
            && state.last_exit.is_some_and(|it| (1..SIGNAL_BASE).contains(&it.code));
    match kill {
        Some((cause, text, repair)) if is_unstable && !is_explained => {
            fault(found, cause, Start::Unknown, text, repair);
        }
        Some((_, text, _)) => found.warnings.push(text),
        None if has_failed && !is_explained => fault(
            found,
            CauseId::MemberDown,
            Start::Unknown,
            format!("{history}; the doctor found no error of etcd that explains this"),
            "Read the end of the container's log. A start script may fail before it runs etcd.",
        ),
        None if is_unstable => found.warnings.push(history),
        None => {}
    }
}
