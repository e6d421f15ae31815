//! The rules that turn a survey into findings. Each check reports at least one.

use std::collections::{BTreeMap, BTreeSet};

use super::finding::{Finding, Fix, Severity};
use super::survey::{Member, State, Survey};

/// A member rejects writes when it is 5,000 entries behind.
const MAX_LAG: u64 = 1000;
const QUOTA_WARNING_PERCENT: i64 = 80;
const QUOTA_ERROR_PERCENT: i64 = 95;
/// Less free space than this does not justify the pause that defragmentation causes.
const MIN_RECLAIMABLE_BYTES: i64 = 100_000_000;
const CERTIFICATE_WARNING_DAYS: i64 = 30;
const MAX_FSYNC_SECONDS: f64 = 0.010;
/// With fewer samples, the 99th percentile is just the slowest one.
const MIN_FSYNC_SAMPLES: u64 = 100;

const REPLACE_MEMBER: &str =
    "back up a healthy member, then remove the damaged member and add it again with no data";

/// Runs every check. `now` is in Unix seconds.
pub(crate) fn diagnose(survey: &Survey, now: i64) -> Vec<Finding> {
    let mut findings = reachability(survey);
    findings.extend([leader(survey), lag(survey), versions(survey)]);
    findings.extend([quota(survey), fragmentation(survey)]);
    findings.extend(alarms(survey));
    findings.push(hashes(survey));
    findings.extend(certificates(survey, now));
    findings.push(fsync(survey));
    findings
}

fn reachability(survey: &Survey) -> Vec<Finding> {
    let finding = |severity, message| Finding::new("reachability", severity, message);
    let mut findings = Vec::new();
    for member in &survey.members {
        if let Err(reason) = &member.state {
            let hint = "check its process and its log, or add an address for it to --endpoints";
            let message = format!("{} is unreachable: {reason}", member.name);
            findings.push(finding(Severity::Error, message).hint(hint));
        }
    }
    for endpoint in &survey.foreign_endpoints {
        let message = format!("{endpoint} belongs to another cluster");
        findings.push(finding(Severity::Error, message).hint("remove it from the endpoints"));
    }
    for failure in &survey.failed_endpoints {
        findings.push(finding(Severity::Warning, format!("cannot use endpoint {failure}")));
    }
    if let Some(error) = &survey.member_list_error {
        let message = format!("checked only the given endpoints; cannot list the members: {error}");
        findings.push(finding(Severity::Warning, message));
    }
    if findings.is_empty() {
        findings.push(finding(
            Severity::Ok,
            format!("{0} of {0} members respond", survey.members.len()),
        ));
    }
    findings
}

fn leader(survey: &Survey) -> Finding {
    let finding = |severity, message| Finding::new("leader", severity, message);
    let views = survey.reachable().map(|(_, state)| (state.status.raft_term, state.status.leader));
    let Some((term, id)) = views.filter(|(_, leader)| *leader != 0).max() else {
        let message = "no reachable member has a leader, so writes fail".to_owned();
        return finding(Severity::Error, message).hint(
            "start a majority of the members; if they are lost, restore a snapshot into a new cluster",
        );
    };
    let leader = survey.members.iter().find(|member| member.id == id);
    let leader = leader.map_or_else(|| format!("{id:x}"), |member| member.name.clone());
    match describe(survey, |member, state| (state.status.leader != id).then(|| member.name.clone()))
    {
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

fn quota(survey: &Survey) -> Finding {
    let used = survey
        .reachable()
        .filter_map(|(member, state)| Some((state.quota_percent()?, &member.name)));
    let Some((percent, name)) = used.max() else {
        return Finding::new("quota", Severity::Skipped, "no member reports a quota");
    };
    if percent < QUOTA_WARNING_PERCENT {
        return Finding::new("quota", Severity::Ok, format!("at most {percent}% used"));
    }
    let severity = if percent < QUOTA_ERROR_PERCENT { Severity::Warning } else { Severity::Error };
    let finding = Finding::new("quota", severity, format!("{name} uses {percent}% of its quota"));
    if has_alarm(survey, "NOSPACE") {
        return finding;
    }
    finding
        .hint("raise --quota-backend-bytes, or discard old revisions with these commands")
        .fixes(reclaim_space(survey))
}

fn fragmentation(survey: &Survey) -> Finding {
    let finding = |severity, message| Finding::new("fragmentation", severity, message);
    let fragmented = describe(survey, |member, state| {
        let used = state.status.db_size_in_use;
        let free = state.status.db_size.saturating_sub(used);
        // etcd 3.3 does not report the size in use.
        (used > 0 && free >= used.max(MIN_RECLAIMABLE_BYTES))
            .then(|| format!("{} can release {} MB", member.name, free / 1_000_000))
    });
    match fragmented {
        None => finding(Severity::Ok, "no member needs defragmentation".to_owned()),
        Some(message) => finding(Severity::Warning, message)
            .hint("each member pauses while it is defragmented")
            .fixes(vec![Fix::Defragment]),
    }
}

fn alarms(survey: &Survey) -> Vec<Finding> {
    let finding = |severity, message: &str| Finding::new("alarms", severity, message);
    let mut findings = Vec::new();
    let corrupt = has_alarm(survey, "CORRUPT");
    if corrupt {
        let message = "CORRUPT: a member's data differs, and the cluster rejects requests";
        findings.push(finding(Severity::Error, message).hint(REPLACE_MEMBER));
    }
    if has_alarm(survey, "NOSPACE") {
        let full = finding(Severity::Error, "NOSPACE: the cluster accepts only reads and deletes");
        // Disarming would clear the CORRUPT alarm as well.
        findings.push(if corrupt {
            full.hint("resolve the CORRUPT alarm first")
        } else {
            full.hint("discard old revisions as follows; if that frees too little, delete keys")
                .fixes([reclaim_space(survey), vec![Fix::DisarmAlarms]].concat())
        });
    }
    if findings.is_empty() {
        findings.push(finding(Severity::Ok, "none"));
    }
    findings
}

fn hashes(survey: &Survey) -> Finding {
    let finding = |severity, message| Finding::new("hashes", severity, message);
    let mut comparable = BTreeMap::<_, Vec<_>>::new();
    for (member, state) in survey.reachable() {
        if let Some(Ok(hash)) = &state.hash {
            let group = comparable.entry((hash.revision, hash.compact_revision)).or_default();
            group.push((&member.name, hash.value));
        }
    }
    for ((revision, _), group) in &comparable {
        if group.iter().any(|(_, hash)| *hash != group[0].1) {
            let list: Vec<_> =
                group.iter().map(|(name, hash)| format!("{name} has {hash}")).collect();
            let message = format!("the data differs at revision {revision}: {}", list.join(", "));
            return finding(Severity::Error, message).hint(REPLACE_MEMBER);
        }
    }
    let failed = survey.reachable().find_map(|(member, state)| {
        Some(format!("cannot hash {}: {}", member.name, state.hash.as_ref()?.as_ref().err()?))
    });
    let reason = match (failed, comparable.first_key_value()) {
        (Some(failure), _) => failure,
        (None, Some(((revision, _), group))) if comparable.len() == 1 => {
            return finding(
                Severity::Ok,
                format!("{} members agree at revision {revision}", group.len()),
            );
        }
        (None, Some(_)) => {
            "the members are not compacted to the same revision; try again".to_owned()
        }
        (None, None) if survey.voter_endpoints().len() > 1 => "not requested".to_owned(),
        (None, None) => "there is no second member to compare with".to_owned(),
    };
    finding(Severity::Skipped, reason)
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
        let expires = format!("{name} expires in {days} day{}", if days == 1 { "" } else { "s" });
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
        (Some(failure), _) => finding(Severity::Skipped, failure),
        (None, Some(seconds)) => {
            finding(Severity::Ok, format!("p99 is at most {:.1} ms", seconds * 1000.0))
        }
        (None, None) => {
            finding(Severity::Skipped, format!("fewer than {MIN_FSYNC_SAMPLES} samples so far"))
        }
    }
}

/// Joins what `problem` reports for the reachable members. Returns `None` if it reports nothing.
fn describe(
    survey: &Survey,
    problem: impl Fn(&Member, &State) -> Option<String>,
) -> Option<String> {
    let parts: Vec<_> =
        survey.reachable().filter_map(|(member, state)| problem(member, state)).collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// Reads alarms from the status, because the Alarm RPC needs a quorum and appends to the log.
fn has_alarm(survey: &Survey, alarm: &str) -> bool {
    survey
        .reachable()
        .flat_map(|(_, state)| &state.status.errors)
        .any(|error| error.contains(alarm))
}

fn reclaim_space(survey: &Survey) -> Vec<Fix> {
    let revision = survey.reachable().map(|(_, state)| state.revision()).max().unwrap_or(0);
    // Compacting the same revision twice is an error.
    let compacted = survey.reachable().any(|(_, state)| state.compact_revision >= revision);
    let compact = (!compacted).then_some(Fix::Compact { revision });
    compact.into_iter().chain([Fix::Defragment]).collect()
}
