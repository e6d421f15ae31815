//! Checks the releases that the members run.

use super::checks::{Check, group, note_unchecked};
use super::downgrade::Downgrade;
use super::finding::Finding;
use super::peers::list_differences;
use super::survey::{Member, Survey, names};
use crate::base::release::faults::{authorization_fix, later_fixes, production_warning};
use crate::base::release::skipped_minor;
use crate::doctor::Severity;
use crate::format::schema::Version;

/// Reports a downgrade, mixed versions, and releases with serious known faults.
pub(super) fn check(survey: &Survey) -> Vec<Finding> {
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
            finding(Severity::Warning, format!("members run different versions: {list}"));
        // Members that disagree about the membership must be repaired before they are upgraded.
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
    members: &'a [&'a Member],
}

fn finding(severity: Severity, message: String) -> Finding {
    Finding::new(Check::Versions, severity, message)
}

/// The oldest version comes first.
fn group_by_version(survey: &Survey) -> Vec<(&str, Vec<&Member>)> {
    let known =
        survey.members.iter().filter_map(|member| Some((survey.version_of(member)?, member)));
    let mut groups = group(known);
    groups.sort_by_key(|(text, _)| {
        Version::parse(text).map(|version| (version.major, version.minor, version.patch))
    });
    groups
}

fn skipped_version(releases: &[Release<'_>]) -> Option<Finding> {
    let [oldest, .., newest] = releases else { return None };
    let old = &oldest.version;
    let new = &newest.version;
    let behind = names(oldest.members);
    let ahead = names(newest.members);
    let next = skipped_minor(old.minor, new.minor)?;
    let message =
        format!("a minor version was skipped: {new} runs on {ahead}, and {old} on {behind}");
    Some(finding(Severity::Error, message).hint(format!(
        "etcd upgrades by one minor version at a time, and {new} can panic when an older member \
         restarts; run 3.{next} on {ahead} first, and then on {behind}"
    )))
}

fn unfit_for_production(release: &Release<'_>) -> Option<Finding> {
    let message = production_warning(&release.version)?;
    let members = names(release.members);
    let hint =
        format!("upgrade {members} to the latest patch of a maintained version, one at a time");
    Some(finding(Severity::Warning, message).hint(hint))
}

/// A bypass matters only if the cluster relies on authentication.
fn authorization_bypass(release: &Release<'_>) -> Option<Finding> {
    let Release { text, version, members } = release;
    let mut states = members.iter().flat_map(|member| &member.state);
    if !states.any(|state| state.has_auth_bypass) {
        return None;
    }
    let fix = authorization_fix(version)?;
    let message = format!("authentication is on, but {text} has known authorization bypasses");
    let hint = format!("upgrade {} to {fix} or a later patch, one at a time", names(members));
    Some(finding(Severity::Warning, message).hint(hint))
}

/// States the version in `list`, given that nothing is wrong with it.
fn summary(survey: &Survey, list: String, releases: &[Release<'_>]) -> Finding {
    let unknown: Vec<_> =
        survey.members.iter().filter(|member| survey.version_of(member).is_none()).collect();
    let mut found = note_unchecked(finding(Severity::Ok, list), &unknown);
    if matches!(survey.downgrade, Downgrade::Unknown(_)) {
        found.message += " (not checked: whether a downgrade is in progress)";
    }
    let of_etcd = releases.iter().filter(|release| !release.members.iter().all(|it| it.is_ekd()));
    let fixes: Vec<_> = of_etcd.flat_map(|release| later_fixes(&release.version)).collect();
    if fixes.is_empty() {
        return found;
    }
    found.hint(format!("later patch releases fix data loss: {}", fixes.join("; ")))
}
