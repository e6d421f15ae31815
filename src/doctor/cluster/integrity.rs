//! Reports members whose data differs, and the CORRUPT alarm.

use super::checks::ClusterCheck;
use super::compare::HashOmission;
use super::finding::ClusterFinding;
use super::membership::{replace, without};
use super::survey::{ClusterSurvey, SurveyedMember, ids, names};
use crate::base::causes::CauseId;
use crate::doctor::DoctorSeverity;
use crate::doctor::repair::{Fix, RepairCommand};
use crate::ops::hashing::MAX_HASHED_BYTES;

pub(super) fn hashes(survey: &ClusterSurvey) -> ClusterFinding {
    let finding =
        |severity, message: &str| ClusterFinding::new(ClusterCheck::Hashes, severity, message);
    let comparison = &survey.comparison;
    if survey.has_diverged() {
        return divergence(survey);
    }
    let voters = survey.responding_voters();
    if voters.len() < 2 {
        return finding(DoctorSeverity::Skipped, "there is no second voter to compare with");
    }
    match comparison.omission {
        Some(HashOmission::Declined) => return finding(DoctorSeverity::Skipped, "not requested"),
        Some(HashOmission::TooLarge) => {
            let message = format!(
                "not compared above {} MB in use, unless `ekctl doctor` has --compare-hashes",
                MAX_HASHED_BYTES / 1_000_000
            );
            return compare_anyway(finding(DoctorSeverity::Skipped, &message), survey);
        }
        None => {}
    }
    if let Some(revision) = comparison.agreement.common_revision()
        && survey.all_agree(&voters)
    {
        let message = format!("{} members agree at revision {revision}", voters.len());
        return finding(DoctorSeverity::Ok, &message);
    }
    if comparison.is_denied {
        return finding(
            DoctorSeverity::Skipped,
            "only a user with the root role may request hashes",
        );
    }
    let obstacle = comparison.obstacle.as_deref().unwrap_or("a member stopped responding");
    finding(DoctorSeverity::Warning, &format!("not compared: {obstacle}"))
}

fn compare_anyway(finding: ClusterFinding, survey: &ClusterSurvey) -> ClusterFinding {
    finding.step(
        "compare the voters' data; each in turn applies no write while it hashes",
        [RepairCommand::new(Fix::Verify { revision: 0 }, &survey.responding_voters())],
    )
}

fn divergence(survey: &ClusterSurvey) -> ClusterFinding {
    let comparison = &survey.comparison;
    let outvoted = comparison.agreement.outvoted(&survey.voter_ids());
    if survey.member_list_error.is_some() || !comparison.agreement.is_explained_by(&outvoted) {
        return undecided(survey);
    }
    let wrong: Vec<&SurveyedMember> =
        survey.members.iter().filter(|member| outvoted.contains(&member.id)).collect();
    let evidence = wrong.iter().filter_map(|member| {
        Some(comparison.agreement.differences().find(|(pair, _)| pair.contains(&member.id))?.1)
    });
    let list = names(&wrong);
    let evidence = evidence.collect::<Vec<_>>().join("; ");
    let message = format!("the data of {list} differs from the majority: {evidence}");
    let finding = ClusterFinding::new(ClusterCheck::Hashes, DoctorSeverity::Error, message);
    if !survey.observation().can_lose(&ids(&wrong)) {
        return finding.hint("restore the quorum first, and run `ekctl doctor` again");
    }
    let healthy = without(survey.active_voters(), &wrong)[0];
    let mut ahead = wrong.clone();
    ahead.retain(|member| {
        !member.is_learner && comparison.shortfalls.contains(&(healthy.id, member.id))
    });
    let backups = [healthy].into_iter().chain(ahead.iter().copied()).map(RepairCommand::backup);
    let (hint, condition) = match ahead[..] {
        [] => (format!("keep clients away from {list}, and back up {}", healthy.name), ""),
        _ => (
            format!(
                "{} may hold writes that the majority has lost; save both sides, and compare \
                 them with `ekutl diff`",
                names(&ahead)
            ),
            "only if the majority has the right data, ",
        ),
    };
    replace(finding.step(hint, backups), survey, &wrong, condition)
}

/// Reports a data difference when it is not known which members are wrong.
fn undecided(survey: &ClusterSurvey) -> ClusterFinding {
    let comparison = &survey.comparison;
    let evidence: Vec<_> = comparison.agreement.differences().map(|(_, text)| text).collect();
    let message = format!("the data differs: {}", evidence.join("; "));
    let finding = ClusterFinding::new(ClusterCheck::Hashes, DoctorSeverity::Error, message);
    if comparison.omission.is_some() {
        return compare_anyway(finding, survey);
    }
    if survey.needs_login() && survey.leader().is_none() {
        return finding.hint("restore the quorum first, because a backup needs a password login");
    }
    let voters = survey.responding_voters();
    let mut finding = finding.step(
        "no majority is known to agree, so remove no member yet; back up each one",
        voters.iter().copied().map(RepairCommand::backup),
    );
    let is_compared_with_all = |a: &&SurveyedMember| {
        voters.iter().all(|b| a.id == b.id || comparison.agreement.get(a.id, b.id).is_some())
    };
    if let Some(obstacle) = &comparison.obstacle
        && !voters.iter().all(is_compared_with_all)
    {
        finding = finding.hint(format!("complete the comparison: {obstacle}"));
    }
    let down = survey.unreachable();
    if !down.is_empty() {
        finding = finding.hint(format!("start {}, and run `ekctl doctor` again", names(&down)));
    }
    finding.hint(
        "if no majority agrees, choose a member by comparing the backups with `ekutl diff`; stop \
         all members, and run `ekutl doctor --quorum-lost DATA_DIR` on that one",
    )
}

/// Reports the CORRUPT alarm. The advice is based on the data comparison, because the alarm can
/// name the wrong member: etcd's periodic check blames any follower that differs from the leader,
/// even if the leader is corrupt.
pub(super) fn corrupt_alarm(survey: &ClusterSurvey) -> Option<ClusterFinding> {
    let alarmed = survey.alarmed("CORRUPT");
    if alarmed.is_empty() {
        return None;
    }
    let name = |id: &u64| match survey.member(*id) {
        Some(member) => member.name.clone(),
        None if *id == 0 => "no member".to_owned(),
        None if survey.member_list_error.is_some() => format!("{id:x}"),
        None => format!("the removed member {id:x}"),
    };
    let named = alarmed.iter().map(name).collect::<Vec<_>>().join(", ");
    let message = format!("CORRUPT: the cluster rejects writes; the alarm names {named}");
    let finding = ClusterFinding::new(ClusterCheck::Alarms, DoctorSeverity::Error, message)
        .caused_by(CauseId::CorruptAlarm);
    let voters = survey.responding_voters();
    let mut suspects = survey.unreachable();
    // Treat any learner that the alarm names as possibly corrupt. Learners reject `HashKV`, so
    // their data cannot be checked, and replacing a learner is safe.
    let reachable = survey.reachable().map(|(member, _)| member);
    suspects.extend(reachable.filter(|member| member.is_learner && alarmed.contains(&member.id)));
    let disarm = [RepairCommand::new(Fix::DisarmAlarms, &voters)];
    Some(if survey.has_diverged() {
        finding.hint("follow the advice of the hashes check; etcd can name the wrong member")
    } else if !survey.observation().can_lose(&ids(&suspects)) {
        finding.hint("start a majority of the voters, and run `ekctl doctor` again")
    } else if !survey.all_agree(&voters) {
        finding.hint(
            "run `ekctl alarm disarm --endpoints CLIENT_URLS` only after the hashes check passes, \
             or after `ekutl doctor DIR DIR...` finds that the members' files agree",
        )
    } else if !suspects.is_empty() {
        let list = names(&suspects);
        let hint = format!("the data of {list} cannot be checked, and the other members agree");
        let condition = if suspects.iter().all(|member| alarmed.contains(&member.id)) {
            String::new()
        } else {
            format!("start {list} and run `ekctl doctor` again; if that fails, ")
        };
        replace(finding.hint(hint), survey, &suspects, &condition)
    } else if voters.len() == 1 {
        let hint = "no other voter can confirm the data; if you trust it, clear the alarm";
        finding.step(hint, disarm)
    } else {
        finding.step("all voters now have the same data, so clear the alarm", disarm)
    })
}
