//! Checks the releases that the members run.

use super::checks::{Check, group, note_unchecked};
use super::finding::Finding;
use super::peers::list_differences;
use super::survey::{Survey, names};
use crate::doctor::Severity;
use crate::release::faults::{authorization_fix, later_fixes, production_warning};
use crate::release::skipped_minor;
use crate::schema::Version;

pub(super) fn check(survey: &Survey) -> Vec<Finding> {
    let finding = |severity, message| Finding::new(Check::Versions, severity, message);
    let mut groups =
        group(survey.members.iter().filter_map(|it| Some((survey.version_of(it)?, it))));
    groups.sort_by_key(|(text, _)| Version::parse(text).map(|it| (it.major, it.minor, it.patch)));
    let list = groups.iter().map(|(text, _)| *text).collect::<Vec<_>>().join(", ");
    let releases: Vec<_> = groups
        .iter()
        .filter_map(|(text, members)| Some((Version::parse(text)?, names(members))))
        .collect();
    let mut findings = Vec::new();
    if let [(old, behind), .., (new, ahead)] = &releases[..]
        && let Some(next) = skipped_minor(old.minor, new.minor)
    {
        let message =
            format!("a minor version was skipped: {new} runs on {ahead}, and {old} on {behind}");
        findings.push(finding(Severity::Error, message).hint(format!(
            "etcd upgrades by one minor version at a time, and {new} can panic when an older \
             member restarts; run 3.{next} on {ahead} first, and then on {behind}"
        )));
    } else if groups.len() > 1 {
        let found = finding(Severity::Warning, format!("members run different versions: {list}"));
        findings.push(match list_differences(&survey.members).is_empty() {
            true => found.hint("finish the upgrade, one member at a time"),
            false => found,
        });
    }
    for (version, members) in &releases {
        findings.extend(production_warning(version).map(|message| {
            let hint = format!(
                "upgrade {members} to the latest patch of a maintained version, one at a time"
            );
            finding(Severity::Warning, message).hint(hint)
        }));
    }
    for (version, members) in &groups {
        if members.iter().any(|it| it.state.as_ref().is_ok_and(|state| state.has_auth_bypass))
            && let Some(fix) = Version::parse(version).and_then(|it| authorization_fix(&it))
        {
            let message =
                format!("authentication is on, but {version} has known authorization bypasses");
            let hint =
                format!("upgrade {} to {fix} or a later patch, one at a time", names(members));
            findings.push(finding(Severity::Warning, message).hint(hint));
        }
    }
    if findings.is_empty() {
        let unknown: Vec<_> =
            survey.members.iter().filter(|it| survey.version_of(it).is_none()).collect();
        let mut found = note_unchecked(finding(Severity::Ok, list), &unknown);
        let fixes: Vec<_> = releases.iter().flat_map(|(version, _)| later_fixes(version)).collect();
        if !fixes.is_empty() {
            found = found.hint(format!("later patch releases fix data loss: {}", fixes.join("; ")));
        }
        findings.push(found);
    }
    findings
}
