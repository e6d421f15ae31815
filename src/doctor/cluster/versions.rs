//! Checks the releases that the members run.

use super::checks::{ClusterCheck, group, note_unchecked};
use super::downgrade::DowngradeState;
use super::finding::ClusterFinding;
use super::peers::list_differences;
use super::survey::{ClusterSurvey, SurveyedMember, names};
use crate::base::release::faults::{authorization_fix, later_fixes, production_warning};
use crate::base::release::skipped_minor;
use crate::doctor::DoctorSeverity;
use crate::format::schema::Version;

/// Reports a downgrade, mixed versions, and releases with serious known faults.
pub(super) fn check(survey: &ClusterSurvey) -> Vec<ClusterFinding> {
    let groups = group_by_version(survey);
    let list = groups.iter().map(|(text, _)| *text).collect::<Vec<_>>().join(", ");
    let mut releases = Vec::new();
    for (text, members) in &groups {
        if let Some(version) = Version::parse(text) {
            releases.push(Release { text, version, members });
        }
    }

    let mut findings = Vec::from_iter(survey.downgrade.warning());
    if let Some(skipped) = skipped_version(&releases) {
        findings.push(skipped);
    } else if groups.len() > 1 && findings.is_empty() {
        let mut mixed =
            finding(DoctorSeverity::Warning, format!("members run different versions: {list}"));
        // Advise the upgrade only if the member lists agree. Otherwise, they must be repaired
        // first.
        if list_differences(&survey.members).is_empty() {
            mixed = mixed.hint("finish the upgrade, one member at a time");
        }
        findings.push(mixed);
    }
    findings.extend(releases.iter().filter_map(unfit_for_production));
    findings.extend(releases.iter().filter_map(authorization_bypass));
    if findings.is_empty() {
        findings.push(summary(survey, list, &releases));
    }
    findings
}

/// The members that report one version.
struct Release<'a> {
    text: &'a str,
    version: Version,
    members: &'a [&'a SurveyedMember],
}

fn finding(severity: DoctorSeverity, message: String) -> ClusterFinding {
    ClusterFinding::new(ClusterCheck::Versions, severity, message)
}

/// Groups the members by their version, the oldest first.
fn group_by_version(survey: &ClusterSurvey) -> Vec<(&str, Vec<&SurveyedMember>)> {
    let known =
        survey.members.iter().filter_map(|member| Some((survey.version_of(member)?, member)));
    let mut groups = group(known);
    groups.sort_by_key(|(text, _)| {
        Version::parse(text).map(|version| (version.major, version.minor, version.patch))
    });
    groups
}

fn skipped_version(releases: &[Release<'_>]) -> Option<ClusterFinding> {
    let [oldest, .., newest] = releases else { return None };
    let old = &oldest.version;
    let new = &newest.version;
    let behind = names(oldest.members);
    let ahead = names(newest.members);
    let next = skipped_minor(old.minor, new.minor)?;
    let message =
        format!("a minor version was skipped: {new} runs on {ahead}, and {old} on {behind}");
    Some(finding(DoctorSeverity::Error, message).hint(format!(
        "etcd upgrades by one minor version at a time, and {new} can panic when an older member \
         restarts; run 3.{next} on {ahead} first, and then on {behind}"
    )))
}

fn unfit_for_production(release: &Release<'_>) -> Option<ClusterFinding> {
    let message = production_warning(&release.version)?;
    let members = names(release.members);
    let hint =
        format!("upgrade {members} to the latest patch of a maintained version, one at a time");
    Some(finding(DoctorSeverity::Warning, message).hint(hint))
}

/// Warns of a release with authorization bypasses, if authentication is on.
fn authorization_bypass(release: &Release<'_>) -> Option<ClusterFinding> {
    let Release { text, version, members } = release;
    let mut states = members.iter().flat_map(|member| &member.state);
    if !states.any(|state| state.has_auth_bypass) {
        return None;
    }
    let fix = authorization_fix(version)?;
    let message = format!("authentication is on, but {text} has known authorization bypasses");
    let hint = format!("upgrade {} to {fix} or a later patch, one at a time", names(members));
    Some(finding(DoctorSeverity::Warning, message).hint(hint))
}

/// States the version in `list`, given that nothing is wrong with it.
fn summary(survey: &ClusterSurvey, list: String, releases: &[Release<'_>]) -> ClusterFinding {
    let unknown: Vec<_> =
        survey.members.iter().filter(|member| survey.version_of(member).is_none()).collect();
    let mut found = note_unchecked(finding(DoctorSeverity::Ok, list), &unknown);
    if matches!(survey.downgrade, DowngradeState::Unknown(_)) {
        found.message += " (not checked: whether a downgrade is in progress)";
    }
    let of_etcd = releases.iter().filter(|release| !release.members.iter().all(|it| it.is_ekd()));
    let fixes: Vec<_> = of_etcd.flat_map(|release| later_fixes(&release.version)).collect();
    if fixes.is_empty() {
        return found;
    }
    found.hint(format!("later patch releases fix data loss: {}", fixes.join("; ")))
}
