//! Shows what the log says about the present, and no check has explained.

use std::collections::BTreeMap;

use super::findings::Findings;
use super::log::{Log, cite, on};
use super::member::ExaminedMember;
use super::supervisor;
use crate::base::causes::CauseId;
use crate::base::text::count;
use crate::base::tls::CertificateChain;
use crate::deployment::credentials;
use crate::deployment::server_config::Flag;
use crate::deployment::server_log::{LogProblem, ProblemPhase};

const MAX_UNKNOWN_WARNINGS: usize = 3;
const MIN_RESTARTS_IN_LOOP: u64 = 3;

pub(super) fn check(
    member: &ExaminedMember<'_>,
    log: &Log<'_>,
    is_failing: bool,
    found: &mut Findings,
) {
    let name = member.name;
    let mut latest = BTreeMap::new();
    let mut problems: Vec<_> = log.current().filter(|it| !found.has(it.kind)).collect();
    problems.retain(|it| !found.has_cited(it));
    problems.retain(|problem| !may_be_own_request(member, problem));
    problems.sort_by_key(|problem| problem.span.last);
    for problem in problems {
        let text =
            if problem.kind == CauseId::UnknownError { problem.detail.as_ref() } else { None };
        latest.insert((problem.kind, &problem.peer, &problem.user, text), problem);
    }
    for problem in latest.into_values() {
        let mut text = describe(name, problem);
        if may_be_looping(member, log, problem) {
            found.is_restarting = true;
            text +=
                &format!("; unless you restarted it yourself, read {}", supervisor::log_of(member));
        }
        if problem.user.is_some() {
            text += &format!(". {}", problem.next_step);
        }
        found.warnings.push(text);
    }
    let is_unexplained = found.has(CauseId::MemberDown) || found.has(CauseId::NoAnswer);
    found.warnings.extend(unknown_warnings(name, log, is_unexplained));
    if is_failing || found.is_restarting {
        found.warnings.extend(changed_settings(name, log));
    }
}

/// Returns whether the doctor's own request can have caused a logged problem.
///
/// etcd uses the common name of a client certificate as the user name. It logs an error if that
/// user does not exist.
fn may_be_own_request(member: &ExaminedMember<'_>, problem: &LogProblem) -> bool {
    // Consider only a denied read, because the doctor never writes.
    let is_read = problem.kind == CauseId::UnknownUser && !problem.has_denied_write;
    if !is_read || !member.settings.is_on(Flag::ClientCertAuth) {
        return false;
    }
    let Some([certificate, _]) = credentials(member.settings).client else { return false };
    CertificateChain::read(&certificate)
        .is_ok_and(|chain| chain.leaf.common_name.as_deref() == problem.user.as_deref())
}

fn describe(name: &str, problem: &LogProblem) -> String {
    let what = match (&problem.peer, &problem.addresses[..]) {
        (Some(peer), _) if problem.kind == CauseId::UnreachablePeer => {
            format!("it could not reach {peer} at its peer URL")
        }
        (Some(peer), _) => format!("{} ({peer})", problem.meaning),
        (None, []) => match &problem.user {
            Some(user) => format!("{} ({user})", problem.meaning),
            None => problem.meaning.to_owned(),
        },
        (None, addresses) => format!("{} ({})", problem.meaning, addresses.join(", ")),
    };
    let when = match problem.span.count {
        1 => "once".to_owned(),
        times => format!("{times} times, last"),
    };
    format!("{name}'s log shows that {what}: {when}{} {}", on(problem.span.last), cite(problem))
}

/// Returns whether a series of restarts may continue. It is over once the current process has run
/// for three times their average interval, and for at least a minute.
fn may_be_looping(member: &ExaminedMember<'_>, log: &Log<'_>, problem: &LogProblem) -> bool {
    let span = &problem.span;
    // If the container runtime has counted no restart, the user made them all.
    let is_manual = member.settings.state.as_ref().is_some_and(|state| state.restarts == 0);
    (problem.kind == CauseId::RestartLoop || problem.phase == ProblemPhase::Exit)
        && span.count >= MIN_RESTARTS_IN_LOOP
        && member.is_running()
        && !is_manual
        && log.age(span.last).as_secs()
            <= (3 * span.last.since(span.first).as_secs() / (span.count - 1)).max(60)
}

/// Quotes the warnings that the doctor does not recognize. Every start logs some about its
/// settings, so those appear only if nothing else explains a failure.
fn unknown_warnings(name: &str, log: &Log<'_>, is_unexplained: bool) -> Vec<String> {
    let start = log.member.last_start.as_ref();
    let since =
        start.map(|it| if is_unexplained { it.time } else { it.ready.unwrap_or(log.member.last) });
    let recent = log.report.warnings.iter().filter(|it| {
        let last = it.span.last;
        it.members.contains(&log.member.name)
            && Some(last) > since
            && (is_unexplained || (log.is_current(last) && log.stopped().is_none()))
    });
    let more = recent.clone().skip(MAX_UNKNOWN_WARNINGS).count() as u64;
    let lines = recent.take(MAX_UNKNOWN_WARNINGS).map(|it| {
        let error = it.error.as_ref().map(|error| format!(": {error}")).unwrap_or_default();
        let span = &it.span;
        format!(
            "{name} logged \"{}{error}\"{} ({}:{})",
            it.message,
            on(span.last),
            span.file,
            span.line
        )
    });
    let mut lines: Vec<_> = lines.collect();
    if more > 0 {
        lines.push(format!("`ekutl logs` shows {}", count(more, "more warning")));
    }
    lines
}

fn changed_settings(name: &str, log: &Log<'_>) -> Option<String> {
    let own = log.report.settings.changed.iter().filter(|it| it.member == log.member.name);
    let time = own.clone().next_back()?.span.last;
    let latest = own.filter(|it| time.since(it.span.last).as_secs() == 0);
    let changes: Vec<_> =
        latest.map(|it| format!("{} from {:?} to {:?}", it.setting, it.from, it.to)).collect();
    Some(format!("{name}'s settings last changed{}: {}", on(time), changes.join(", ")))
}
