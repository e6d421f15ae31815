//! The checks that turn a survey into findings. Each check except `leases` reports at least one.

use std::collections::BTreeSet;

use super::finding::{Finding, Severity};
use super::survey::{Member, State, Survey, names};
use super::{client_urls, integrity, membership, peers, space, upgrade};
use crate::text::count;

/// The lag check warns if a member has more than this many committed entries left to apply. At a
/// lag of 5,000, a member rejects writes.
pub(super) const MAX_LAG: u64 = 1000;
const CERTIFICATE_WARNING_DAYS: i64 = 30;
const MAX_FSYNC_SECONDS: f64 = 0.010;
/// The fsync check needs this many samples. With fewer, the 99th percentile is just the maximum.
const MIN_FSYNC_SAMPLES: u64 = 100;

pub(super) const METRICS_HINT: &str =
    "if etcd has --listen-metrics-urls, pass those URLs with --metrics-urls";

/// Runs every check. `now` is in Unix seconds.
pub(crate) fn diagnose(survey: &Survey, now: i64) -> Vec<Finding> {
    let down = survey.unreachable();
    let qualify = |finding| note_unchecked(finding, &down);
    let unhashed: Vec<_> =
        survey.members.iter().filter(|member| member.is_learner || member.state.is_err()).collect();
    let mut findings = membership::reachability(survey);
    findings.extend([leader(survey), membership::quorum(survey)]);
    findings.extend(peers::reads(survey));
    findings.extend([
        peers::member_lists(survey),
        peers::peer_urls(survey),
        client_urls::check(survey),
    ]);
    findings.extend([lag(survey), versions(survey)].map(qualify));
    findings.extend([space::quota(survey), space::fragmentation(survey)].map(qualify));
    findings.extend(space::leases(survey));
    findings.extend(alarms(survey));
    findings.push(note_unchecked(integrity::hashes(survey), &unhashed));
    findings.extend(certificates(survey, now).into_iter().map(qualify));
    findings.push(qualify(fsync(survey)));
    findings.extend(survey.upgrade.into_iter().flat_map(|target| upgrade::check(survey, target)));
    findings
}

pub(super) fn note_unchecked(mut finding: Finding, members: &[&Member]) -> Finding {
    if finding.severity == Severity::Ok && !members.is_empty() {
        finding.message += &format!(" (not checked: {})", names(members));
    }
    finding
}

fn leader(survey: &Survey) -> Finding {
    let finding = |severity, message| Finding::new("leader", severity, message);
    let Some((term, id)) = survey.leader() else {
        let message = "no reachable member has a leader, so writes fail".to_owned();
        return finding(Severity::Error, message);
    };
    let leader = survey.member(id).map_or_else(|| format!("{id:x}"), |member| member.name.clone());
    match describe(survey, |member, state| (state.status.leader != id).then(|| member.name.clone()))
    {
        None if survey.member(id).is_some_and(|member| member.state.is_err()) => finding(
            Severity::Ok,
            format!("the reachable members follow {leader} in term {term} (not checked: {leader})"),
        ),
        None => finding(Severity::Ok, format!("{leader} leads in term {term}")),
        Some(others) => {
            finding(Severity::Error, format!("the leader {leader} is not followed by {others}"))
                .hint("check the network between the peer URLs, or try again after the election")
        }
    }
}

fn lag(survey: &Survey) -> Finding {
    let behind = describe(survey, |member, state| {
        (state.lag > MAX_LAG).then(|| format!("{} is {} entries behind", member.name, state.lag))
    });
    if let Some(message) = behind {
        return Finding::new("lag", Severity::Warning, message)
            .hint("check its disk, CPU and network");
    }
    if !survey.members.iter().any(Member::is_leader) {
        return Finding::new("lag", Severity::Skipped, "there is no leader to compare with");
    }
    let largest = survey.reachable().map(|(_, state)| state.lag).max().unwrap_or(0);
    let message =
        if largest == 0 { "none".to_owned() } else { format!("at most {largest} behind") };
    Finding::new("lag", Severity::Ok, message)
}

fn versions(survey: &Survey) -> Finding {
    let versions: BTreeSet<_> =
        survey.reachable().map(|(_, state)| &*state.status.version).collect();
    let list = versions.iter().copied().collect::<Vec<_>>().join(", ");
    if versions.len() > 1 {
        return Finding::new(
            "versions",
            Severity::Warning,
            format!("members run different versions: {list}"),
        )
        .hint("finish the upgrade, one member at a time");
    }
    Finding::new("versions", Severity::Ok, list)
}

fn alarms(survey: &Survey) -> Vec<Finding> {
    let mut findings = Vec::from_iter(integrity::corrupt_alarm(survey));
    findings.extend(space::nospace_alarm(survey));
    if findings.is_empty() {
        findings.push(Finding::new("alarms", Severity::Ok, "none"));
    }
    findings
}

fn certificates(survey: &Survey, now: i64) -> Vec<Finding> {
    let finding = |severity, message| Finding::new("certificates", severity, message);
    let servers = survey.reachable().filter_map(|(member, state)| {
        Some((state.certificate_expiry?, format!("the server certificate of {}", member.name)))
    });
    let local = survey.local_certificates.iter().map(|(name, at)| (*at, (*name).to_owned()));
    let mut findings = Vec::new();
    for (expiry, name) in servers.chain(local).collect::<BTreeSet<_>>() {
        let days = expiry.saturating_sub(now).div_euclid(86_400);
        let expires = format!("{name} expires in {}", count(days.unsigned_abs(), "day"));
        if days < 0 {
            findings.push(finding(Severity::Error, format!("{name} has expired; renew it")));
        } else if days < CERTIFICATE_WARNING_DAYS {
            findings.push(finding(Severity::Warning, format!("{expires}; renew it")));
        } else if findings.is_empty() {
            findings.push(finding(Severity::Ok, expires));
        }
    }
    if findings.is_empty() {
        findings.push(finding(Severity::Skipped, "the connections do not use TLS".to_owned()));
    }
    findings
}

fn fsync(survey: &Survey) -> Finding {
    let finding = |severity, message| Finding::new("fsync", severity, message);
    let p99 = |state: &State| state.fsync_p99.filter(|_| state.fsync_count >= MIN_FSYNC_SAMPLES);
    let slow = describe(survey, |member, state| {
        let seconds = p99(state).filter(|seconds| *seconds > MAX_FSYNC_SECONDS)?;
        Some(format!("{:.1} ms on {}", seconds * 1000.0, member.name))
    });
    if let Some(slow) = slow {
        return finding(Severity::Warning, format!("p99 is {slow}"))
            .hint("slow fsyncs delay writes and cause elections; give the WAL a faster disk");
    }
    let failed = survey.reachable().find_map(|(member, state)| {
        Some(format!(
            "cannot read the metrics of {}: {}",
            member.name,
            state.metrics_error.as_ref()?
        ))
    });
    match (failed, survey.reachable().filter_map(|(_, state)| p99(state)).reduce(f64::max)) {
        (Some(failure), _) => finding(Severity::Skipped, failure).hint(METRICS_HINT),
        (None, Some(seconds)) => {
            finding(Severity::Ok, format!("p99 is at most {:.1} ms", seconds * 1000.0))
        }
        (None, None) => {
            finding(Severity::Skipped, format!("fewer than {MIN_FSYNC_SAMPLES} samples so far"))
        }
    }
}

/// Calls `problem` on each reachable member, and joins the messages. `None` if there are none.
pub(super) fn describe(
    survey: &Survey,
    problem: impl Fn(&Member, &State) -> Option<String>,
) -> Option<String> {
    let parts: Vec<_> =
        survey.reachable().filter_map(|(member, state)| problem(member, state)).collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}
