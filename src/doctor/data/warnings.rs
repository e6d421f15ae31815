//! Lists what the data shows besides its faults: alarms, conditions, and obstacles to an upgrade.

use super::evidence::DataEvidence;
use super::start::Boot;
use super::subject::ExaminedInput;
use crate::base::release::faults::production_warning;
use crate::base::release::{EtcdVersion, READABLE};
use crate::format::schema::{Bucket, quorum};
use crate::inspect::verify::FindingCause;
use crate::keys::analysis::LeaseSpace;
use crate::pb::etcdserverpb::AlarmType;

pub(super) fn about_data(evidence: &DataEvidence) -> Vec<String> {
    let mut warnings = Vec::new();
    if evidence.report.without_hash {
        warnings
            .push("the file has no SHA-256, so restoring it needs --skip-hash-check".to_owned());
    }
    if evidence.alarms().contains(&AlarmType::Nospace) {
        warnings.push("the NOSPACE alarm is active, so etcd rejects puts".to_owned());
    }
    for id in evidence.alarmed(AlarmType::Corrupt) {
        let name = evidence.name_of(id);
        let named = if id == 0 {
            "no member".to_owned()
        } else if evidence.own_id == Some(id) {
            format!("this member, {name}")
        } else if evidence.removed.contains(&id) {
            format!("the removed member {name}")
        } else {
            format!("the member {name}")
        };
        warnings
            .push(format!("the CORRUPT alarm is active, so etcd rejects writes; it names {named}"));
    }
    if let Some(target) = evidence.downgrade_target() {
        warnings.push(format!(
            "a downgrade to {target} is in progress, so the cluster version cannot rise, and no \
             member can join; before you add a member or upgrade, end it with \
             `ekctl downgrade cancel --endpoints CLIENT_URLS`"
        ));
    }
    let (size, free) = evidence.sizes();
    let leases = LeaseSpace::of(evidence.buckets.get(Bucket::Lease).len() as u64);
    if leases.is_notable_in(size - free) {
        warnings.push(format!("{leases}; {}", LeaseSpace::ADVICE));
    }
    warnings
}

pub(super) fn about_version(
    evidence: &DataEvidence,
    requested: Option<EtcdVersion>,
) -> Option<String> {
    if let Some(version) = requested {
        return production_warning(&version.release()?);
    }
    let is_assumed = evidence.required_version().is_none()
        && !evidence.has(&FindingCause::UnknownVersion)
        && evidence.etcd_2_version().is_none();
    if !is_assumed {
        return None;
    }
    let assumed = evidence.written_by();
    // Ignore 3.0, which every new cluster records until all of its members have answered.
    let old = evidence.cluster_version().filter(|it| it.major == 3 && it.minor > 0);
    Some(match old {
        Some(old) => format!(
            "the data is from etcd 3.{}, but the doctor knows only {READABLE}, so it checks for \
             {assumed}",
            old.minor
        ),
        None => format!(
            "the input records no readable etcd version, so {assumed} is assumed; set yours with \
             --etcd-version"
        ),
    })
}

/// Lists what a start depends on besides the files. On a node, the log shows the outcome instead.
pub(super) fn conditions(subject: &ExaminedInput<'_>) -> Vec<String> {
    let evidence = &subject.evidence;
    let mut warnings = Vec::new();
    if evidence.report.live {
        warnings.push(format!(
            "a running process has locked the database, so a second etcd would wait for it; no \
             request was tried, so run `{}` to learn whether it answers",
            subject.connection().cluster_doctor().commands().cloned().collect::<String>()
        ));
    }
    if !evidence.other_voters().is_empty() && evidence.removal().is_none() && !evidence.is_empty() {
        let voters = evidence.voters().len();
        warnings.push(format!(
            "this member serves only while {} of the cluster's {voters} voters are running; if too \
             many are lost for good, run doctor with --quorum-lost",
            quorum(voters)
        ));
    }
    warnings
}

/// Lists what would keep the next minor version from starting. If `current` is itself an upgrade,
/// its blockers are causes, and only the doubts about the membership are left.
pub(super) fn upgrade_blockers(evidence: &DataEvidence, current: EtcdVersion) -> Vec<String> {
    let seen = Boot::new(evidence, current).blockers();
    let mut lines = Vec::new();
    let is_upgrade = current.minor() != evidence.written_by().minor();
    let next = if is_upgrade { None } else { current.next() };
    if let Some(version) = next {
        let boot = Boot::new(evidence, version);
        for blocker in boot.blockers() {
            if !seen.contains(&blocker) {
                lines.push(format!(
                    "etcd {version} would not start: {}. {}",
                    blocker.reason, blocker.remedy
                ));
            }
        }
        for finding in evidence.findings() {
            if let FindingCause::Membership(minors) = &finding.cause
                && *minors.start() == version.minor()
            {
                lines.push(finding.what.clone());
            }
        }
    }
    let newest = next.unwrap_or(current);
    if let Some(zombies) =
        Boot::new(evidence, newest).zombies().filter(|found| !found.prevent_quorum)
    {
        lines.push(format!("{}. {}", zombies.reason, zombies.remedy));
    }
    lines.extend(
        evidence.disagreements.iter().map(|text| format!("the files disagree about {text}")),
    );
    lines
}
