//! Checks whether a rolling upgrade to an etcd release can begin.

use super::checks::{ClusterCheck, group};
use super::finding::ClusterFinding;
use super::survey::{ClusterSurvey, SurveyedMember, names};
use crate::base::release::{EtcdVersion, Version};
use crate::client::Client;
use crate::deployment::EtcdCommandLine;
use crate::doctor::DoctorSeverity;
use crate::doctor::upgrade::{Flags, TURN_OFF_V2_API, V2_API_DANGER, find_flags, obstacle};
use crate::ops::survey::{MemberProbe, fetch_arguments};
use crate::ops::v2_api::V2Api;

/// Reads the command line of a member.
pub(super) async fn fetch_flags(
    member: &MemberProbe,
    target: EtcdVersion,
) -> Result<Flags, String> {
    let arguments = fetch_arguments(member).await.map_err(|gap| gap.reason)?;
    Ok(find_flags(&EtcdCommandLine::parse(&arguments), target))
}

/// Asks whether the v2 API is on, if the upgrade removes it from the member.
///
/// If the member's endpoint serves only gRPC, one of its `advertised` URLs can serve HTTP.
pub(super) async fn fetch_v2_api(
    member: &Client,
    advertised: &[String],
    version: &str,
    target: EtcdVersion,
) -> Option<V2Api> {
    if Version::parse(version)?.minor >= 6 || target.minor() < 6 {
        return None;
    }
    let mut answer = V2Api::ask(member).await;
    for url in advertised {
        if answer == V2Api::Unknown {
            answer = V2Api::ask(&member.at(url)).await;
        }
    }
    Some(answer)
}

pub(super) fn check(survey: &ClusterSurvey, target: EtcdVersion) -> Vec<ClusterFinding> {
    let mut findings = v2_api(survey, target);
    findings.extend(versions(survey, target));
    findings.extend(flags(survey, target));
    let unchecked = survey.unreachable();
    if !unchecked.is_empty() || survey.member_list_error.is_some() {
        let list =
            if unchecked.is_empty() { "the other members".into() } else { names(&unchecked) };
        let message = format!("cannot check {list}; an upgrade needs a healthy cluster");
        findings.push(ClusterFinding::new(ClusterCheck::Upgrade, DoctorSeverity::Error, message));
    }
    let message = "v2 data, leftover members and old WAL entries are visible only in the files";
    findings.push(ClusterFinding::new(ClusterCheck::Upgrade, DoctorSeverity::Skipped, message).hint(format!(
        "run `ekutl doctor DATA_DIR --etcd-version {target}` for each member before you upgrade it"
    )));
    findings
}

fn v2_api(survey: &ClusterSurvey, target: EtcdVersion) -> Vec<ClusterFinding> {
    let answers = survey.reachable().filter_map(|(member, state)| Some((state.v2_api?, member)));
    group(answers)
        .into_iter()
        .map(|(answer, members)| judge_v2_api(answer, &members, target))
        .collect()
}

fn judge_v2_api(answer: V2Api, members: &[&SurveyedMember], target: EtcdVersion) -> ClusterFinding {
    let members = names(members);
    match answer {
        V2Api::On => {
            let message = format!("the v2 API is on at {members}, so {V2_API_DANGER}");
            ClusterFinding::new(ClusterCheck::Upgrade, DoctorSeverity::Error, message)
                .hint(TURN_OFF_V2_API)
        }
        V2Api::Off => ClusterFinding::new(
            ClusterCheck::Upgrade,
            DoctorSeverity::Ok,
            format!("the v2 API is off at {members}"),
        ),
        V2Api::Unknown => {
            let message = format!("cannot tell whether the v2 API is on at {members}");
            ClusterFinding::new(ClusterCheck::Upgrade, DoctorSeverity::Skipped, message)
                .hint(format!("run `sudo ekutl doctor --etcd-version {target}` on each node"))
        }
    }
}

/// Returns one finding per distinct problem, or one that there is none.
fn versions(survey: &ClusterSurvey, target: EtcdVersion) -> Vec<ClusterFinding> {
    let by_version =
        group(survey.reachable().map(|(member, state)| (&state.status.version, member)));
    let mut findings = Vec::from_iter(survey.downgrade.upgrade_obstacle(target));
    for (version, members) in &by_version {
        let Some(hint) = obstacle(version, target) else { continue };
        let message = format!("cannot upgrade from {version} to {target} on {}", names(members));
        findings.push(
            ClusterFinding::new(ClusterCheck::Upgrade, DoctorSeverity::Error, message).hint(hint),
        );
    }
    if findings.iter().all(|finding| finding.severity != DoctorSeverity::Error) {
        let list: Vec<_> = by_version.iter().map(|(version, _)| version.as_str()).collect();
        let message = format!("the running versions allow {target}: {}", list.join(", "));
        findings.push(ClusterFinding::new(ClusterCheck::Upgrade, DoctorSeverity::Ok, message));
    }
    findings
}

fn flags(survey: &ClusterSurvey, target: EtcdVersion) -> Vec<ClusterFinding> {
    let results =
        survey.reachable().filter_map(|(member, state)| Some((state.flags.as_ref()?, member)));
    let by_result = group(results);
    let findings = by_result.iter().map(|(result, members)| {
        let members = names(members);
        let compare = format!("compare the settings with etcd's upgrade guide for {target}");
        match result {
            Ok(Flags { removed, .. }) if !removed.is_empty() => {
                let message = format!("etcd {target} rejects {} on {members}", removed.join(", "));
                ClusterFinding::new(ClusterCheck::Upgrade, DoctorSeverity::Error, message)
                    .hint(format!("etcd's upgrade guide for {target} names the replacements"))
            }
            Ok(Flags { has_config_file: true, .. }) => {
                let message = format!("cannot check the --config-file of {members}");
                ClusterFinding::new(ClusterCheck::Upgrade, DoctorSeverity::Warning, message)
                    .hint(compare)
            }
            Ok(_) => {
                let message = format!(
                    "no removed flag is on the command line of {members} (not checked: ETCD_* \
                     variables)"
                );
                ClusterFinding::new(ClusterCheck::Upgrade, DoctorSeverity::Ok, message)
            }
            Err(reason) => {
                let message = format!("cannot read the flags of {members}: {reason}");
                ClusterFinding::new(ClusterCheck::Upgrade, DoctorSeverity::Warning, message)
                    .hint(compare)
            }
        }
    });
    findings.collect()
}
