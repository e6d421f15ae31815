//! Checks the size of the databases, and picks the least destructive way to make room.

use super::checks::{ClusterCheck, METRICS_HINT, describe, names_where};
use super::finding::ClusterFinding;
use super::revision::lowest_revision;
use super::survey::{ClusterSurvey, State, SurveyedMember, alternatives, ids, names};
use crate::base::text::size::humanize;
use crate::doctor::DoctorSeverity;
use crate::doctor::repair::{Fix, FreeSpace, Repair, RepairPlan, SpaceRemedy, StepEffect, check};
use crate::keys::analysis::LeaseSpace;
use crate::ops::space::{MIN_GAIN_PERCENT, QUOTA_WARNING_PERCENT, fits, is_fragmented, safe_size};
use crate::ops::survey::{MemberMetrics, Transfer};

const QUOTA_ERROR_PERCENT: i64 = 95;

/// What a member needs to get safely below its quota, from least to most destructive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Need {
    Nothing,
    Defragmentation,
    /// The need cannot be determined, because the member does not report its quota.
    Unknown,
    Compaction,
}

fn need(state: &State) -> Need {
    let used = state.status.db_size_in_use;
    match state.quota {
        None => Need::Unknown,
        Some(quota) if fits(state.status.db_size, quota) => Need::Nothing,
        Some(quota) if used > 0 && fits(used, quota) => Need::Defragmentation,
        Some(_) => Need::Compaction,
    }
}

pub(super) fn quota(survey: &ClusterSurvey) -> ClusterFinding {
    let finding = |severity, message| ClusterFinding::new(ClusterCheck::Quota, severity, message);
    let used = survey.reachable().filter_map(|(member, state)| {
        Some((state.quota_percent()?, member.name.as_str(), state.quota))
    });
    let (percent, name, own) = used.max().unwrap_or_default();
    if percent < QUOTA_WARNING_PERCENT {
        return match names_where(survey, |_, state| state.quota.is_none()) {
            Some(names) => {
                finding(DoctorSeverity::Skipped, format!("unknown for {names}")).hint(METRICS_HINT)
            }
            None => finding(DoctorSeverity::Ok, format!("at most {percent}% used")),
        };
    }
    let severity =
        if percent < QUOTA_ERROR_PERCENT { DoctorSeverity::Warning } else { DoctorSeverity::Error };
    let mut message = format!("{name} uses {percent}% of its quota");
    let larger: Vec<_> = survey
        .reachable()
        .filter(|(_, state)| state.quota > own)
        .map(|(member, _)| member)
        .collect();
    if !larger.is_empty() {
        message += &format!(", which is smaller than that of {}", names(&larger));
    }
    let finding = finding(severity, message);
    if survey.has_alarm("NOSPACE") { finding } else { make_room(finding, survey) }
}

/// Returns the free bytes of a fragmented database.
fn releasable_bytes(state: &State) -> Option<i64> {
    let used = state.status.db_size_in_use;
    // etcd 3.3 does not report the size in use.
    if used <= 0 || !is_fragmented(state.status.db_size, used) {
        return None;
    }
    Some(state.status.db_size.saturating_sub(used))
}

pub(super) fn fragmentation(survey: &ClusterSurvey) -> ClusterFinding {
    let finding =
        |severity, message| ClusterFinding::new(ClusterCheck::Fragmentation, severity, message);
    let fragmented = describe(survey, |member, state| {
        let free = humanize(releasable_bytes(state)?.unsigned_abs());
        Some(format!("{} can release {free}", member.name))
    });
    let Some(message) = fragmented else {
        return match names_where(survey, |_, state| state.status.db_size_in_use == 0) {
            Some(names) => finding(DoctorSeverity::Skipped, format!("unknown for {names}")),
            None => {
                finding(DoctorSeverity::Ok, "no member has much free space to release".to_owned())
            }
        };
    };
    let finding = finding(DoctorSeverity::Warning, message);
    let mut voters = survey.responding_voters();
    voters.retain(|member| member.state.as_ref().ok().and_then(releasable_bytes).is_some());
    // If the members may hold different data, do not advise defragmentation: the free pages may
    // hold the last good copy.
    if voters.is_empty() || survey.data_is_in_doubt() {
        return finding;
    }
    finding.then(free_space(survey, SpaceRemedy::Defragment, false, &voters))
}

/// Names the leases if they take a notable share of the database.
pub(super) fn leases(survey: &ClusterSurvey) -> Option<ClusterFinding> {
    let used = survey.reachable().map(|(_, state)| state.status.db_size_in_use).max()?;
    let finding = |severity, message| ClusterFinding::new(ClusterCheck::Leases, severity, message);
    match survey.leases.as_ref()? {
        Ok(leases) if leases.is_notable_in(used.unsigned_abs()) => {
            Some(finding(DoctorSeverity::Warning, leases.to_string()).hint(LeaseSpace::ADVICE))
        }
        Ok(_) => None,
        Err(reason) => {
            Some(finding(DoctorSeverity::Skipped, format!("cannot list the leases: {reason}")))
        }
    }
}

impl ClusterSurvey {
    /// Returns the names of the members that are sending a snapshot to a client.
    pub(crate) fn snapshot_senders(&self) -> Vec<String> {
        let sending = self.members.iter().filter(|it| transfer(it) == Ok(Some(Transfer::Backup)));
        sending.map(|member| member.name.clone()).collect()
    }
}

fn transfer(member: &SurveyedMember) -> Result<Option<Transfer>, &'static str> {
    member.metrics.as_ref().map_or(Err("its metrics are missing"), MemberMetrics::transfer)
}

/// Warns of a backup that the metrics cannot rule out. The plan itself names one that they show.
fn unseen_backups(voters: &[&SurveyedMember]) -> RepairPlan {
    let unread: Vec<_> = voters.iter().copied().filter(|it| transfer(it).is_err()).collect();
    if unread.is_empty() {
        return RepairPlan::empty();
    }
    RepairPlan::note(format!(
        "A backup of {} may be running, which the doctor sees only with --metrics-urls. A \
         defragmentation would wait for it, and block all reads until then.",
        alternatives(&unread)
    ))
}

fn free_space(
    survey: &ClusterSurvey,
    remedy: SpaceRemedy,
    has_alarm: bool,
    voters: &[&SurveyedMember],
) -> RepairPlan {
    let space = FreeSpace {
        remedy,
        has_alarm,
        member: voters[0].for_repair(),
        senders: survey.snapshot_senders(),
    };
    let plan = Repair::FreeSpace(Box::new(space))
        .plan()
        .expecting(lowest_revision(voters))
        .via(&ids(voters));
    if remedy == SpaceRemedy::Disarm { plan } else { unseen_backups(voters).then(plan) }
}

/// Offers `ekctl top`. No status or metric tells live keys from old revisions, and the doctor
/// leaves it to the user to read them all.
fn show_live_keys(voters: &[&SurveyedMember]) -> RepairPlan {
    let text = "Read all live keys, and show the largest prefixes. If they fill most of the quota, \
                the next steps free too little, so delete keys or raise --quota-backend-bytes \
                on every member, and run `ekctl doctor` again.";
    RepairPlan::ekctl(text, [Fix::ShowUsage]).via(&ids(voters))
}

/// Defragments a database without old revisions, if that frees enough. Its size in use can be from
/// before the last compaction, so only `defrag` can measure the gain.
fn defragment_if_free(disarm: bool, voters: &[&SurveyedMember]) -> RepairPlan {
    let text = "There are no old revisions, so release any space that the last compaction has \
                freed. A member pauses only if it has such space.";
    let condition = Some(format!("free>{MIN_GAIN_PERCENT}%"));
    let steps = RepairPlan::ekctl(text, [Fix::Reclaim { compact: false, disarm, condition }]);
    let plan = voters[0].for_repair().declare(StepEffect::Defragment).then(steps).then(check());
    unseen_backups(voters).then(plan.expecting(lowest_revision(voters)).via(&ids(voters)))
}

pub(super) fn nospace_alarm(survey: &ClusterSurvey) -> Option<ClusterFinding> {
    if !survey.has_alarm("NOSPACE") {
        return None;
    }
    let message = "NOSPACE: the cluster accepts only reads and deletes";
    Some(make_room(
        ClusterFinding::new(ClusterCheck::Alarms, DoctorSeverity::Error, message),
        survey,
    ))
}

/// Advises the largest quota of the cluster for all members, if that makes a compaction unnecessary.
fn equal_quota_hint(survey: &ClusterSurvey) -> Option<String> {
    let states = || survey.reachable().map(|(_, state)| state);
    let largest = states().filter_map(|state| state.quota).max()?;
    let helps = states().any(|state| need(state) == Need::Compaction)
        && states().all(|state| fits(state.status.db_size, largest));
    if !helps {
        return None;
    }
    let smaller =
        survey.reachable().filter(|(_, state)| state.quota.is_some_and(|it| it < largest));
    let smaller = names(&smaller.map(|(member, _)| member).collect::<Vec<_>>());
    let restart = match survey.voter_ids().len() {
        ..=2 => "restart it, which stops the whole cluster for a while",
        _ => "restart them with `ekctl member restart NAME... -- COMMAND`",
    };
    Some(format!(
        "the quotas differ; set --quota-backend-bytes={largest} on {smaller}, {restart}, and \
         run `ekctl doctor` again"
    ))
}

fn make_room(finding: ClusterFinding, survey: &ClusterSurvey) -> ClusterFinding {
    let voters = survey.responding_voters();
    // If the members may hold different data, suggest no commands. Compaction would discard the
    // history that shows the difference, and disarming would also clear a CORRUPT alarm.
    if survey.data_is_in_doubt() {
        return finding.hint("the members may hold different data, so resolve that first");
    }
    if survey.leader().is_none() || voters.is_empty() {
        return finding
            .hint("run `ekctl doctor` again when it can reach a voter that has a leader");
    }
    if let Some(hint) = equal_quota_hint(survey) {
        return finding.hint(hint);
    }
    let states = || voters.iter().filter_map(|member| member.state.as_ref().ok());
    let disarm = survey.has_alarm("NOSPACE");
    let plan = |remedy| free_space(survey, remedy, disarm, &voters);
    let revision = states().map(State::revision).max().unwrap_or(0);
    let has_history = states().all(|state| state.compact_revision < revision);
    let finding = match states().map(need).max().unwrap_or(Need::Nothing) {
        Need::Nothing if disarm => finding.then(plan(SpaceRemedy::Disarm)),
        Need::Nothing => finding.hint("the voters have enough room under their quota"),
        Need::Defragmentation => finding.then(plan(SpaceRemedy::Defragment)),
        Need::Unknown | Need::Compaction if !has_history => {
            finding.then(show_live_keys(&voters)).then(defragment_if_free(disarm, &voters))
        }
        Need::Unknown => finding.then(plan(SpaceRemedy::Defragment)).hint(
            "the quota is unknown; if the database is still full, repeat the defragmentation \
             with --compact, which discards the old revisions",
        ),
        // Compact at once if no member has ever compacted. The size in use is then current.
        Need::Compaction if states().all(|state| state.compact_revision < 0) => {
            finding.then(show_live_keys(&voters)).then(plan(SpaceRemedy::Compact))
        }
        Need::Compaction => {
            let smallest = states().filter_map(|state| state.quota).min().unwrap_or(0);
            let remedy = SpaceRemedy::CompactAbove(safe_size(smallest));
            finding.then(show_live_keys(&voters)).then(plan(remedy))
        }
    };
    let left_out = survey.members.iter().filter(|member| match &member.state {
        Ok(state) => member.is_learner && need(state) != Need::Nothing,
        Err(_) => member.has_started && states().any(|state| need(state) != Need::Nothing),
    });
    left_out.fold(finding, |finding, member| {
        let remedy = if member.is_learner {
            "stop it and run `ekutl defrag` on its data directory"
        } else {
            "run `ekctl doctor` when it is back"
        };
        finding.hint(format!("{} can still raise the alarm, so {remedy}", member.name))
    })
}
