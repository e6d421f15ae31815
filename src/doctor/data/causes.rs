//! Finds what in the data keeps one etcd version from starting, or needs a repair.

use std::cmp::Reverse;
use std::path::Path;

use super::evidence::{DataEvidence, Removal};
use super::start::{Blocker, Boot};
use super::subject::ExaminedInput;
use crate::base::causes::CauseId;
use crate::base::release::EtcdVersion;
use crate::doctor::{DoctorFinding, StartForecast};
use crate::inspect::verify::{self, FindingCause, Severity};
use crate::ops::v2_api::V2Api;

pub(super) struct Causes<'a> {
    pub(super) boot: Boot<'a>,
    /// Those that prevent a start come first.
    pub(super) findings: Vec<DoctorFinding>,
    /// The reasons among `findings` why this version rejects data that may be undamaged.
    pub(super) blockers: Vec<Blocker>,
    /// The outcome of a start if only the findings of `verify` counted.
    pub(super) by_files: StartForecast,
    /// The upgrade is unsafe, even if etcd starts.
    pub(super) is_unsafe_upgrade: bool,
}

impl<'a> Causes<'a> {
    /// `requested` is the version that will run, by default the one that wrote the data.
    pub(super) fn find(subject: &'a ExaminedInput<'_>, requested: Option<EtcdVersion>) -> Self {
        let evidence = &subject.evidence;
        let mut boot = Boot::new(evidence, requested.unwrap_or_else(|| evidence.written_by()));
        if subject.settings.accepts_next_version {
            boot.accept_next_version();
        }
        boot.has_v2_api = has_v2_api(subject);
        let mut findings = Vec::new();
        for finding in evidence.findings() {
            let effect = boot.effect(finding);
            if effect != StartForecast::Starts || finding.severity > Severity::Note {
                let mut text = describe(finding, subject.input.path);
                text.extend(boot.consequence(finding).map(|it| format!("; {it}")));
                findings.push(DoctorFinding::fault(identify(finding), effect, text));
            }
        }
        let by_files = worst(&findings);
        let skipped = requested.and_then(|_| boot.skipped_version());
        let skips_version = skipped.is_some();
        let blockers = match skipped {
            // If the upgrade skips a version, report only that and the zombies. The remedies for
            // the other blockers would help with an unsupported upgrade, but zombies keep the
            // cluster version from rising.
            Some(skipped) => boot.zombie_blocker().into_iter().chain([skipped]).collect(),
            None if by_files == StartForecast::Starts => boot.blockers(),
            // After a fatal finding, report no blocker, because it is usually just a consequence.
            None if by_files == StartForecast::Fails => Vec::new(),
            None => boot.version_blockers(),
        };
        let blocked =
            |it: &Blocker| DoctorFinding::fault(CauseId::UpgradeBlocked, it.effect, &it.reason);
        findings.extend(blockers.iter().map(blocked));
        findings.extend(removal(evidence));
        findings.sort_by_key(|finding| Reverse(finding.effect));
        let is_unsafe_upgrade =
            skips_version || blockers.iter().any(|it| it.effect == StartForecast::Starts);
        Self { boot, findings, blockers, by_files, is_unsafe_upgrade }
    }

    pub(super) fn start(&self) -> StartForecast {
        worst(&self.findings)
    }
}

/// Returns whether the member serves the v2 API. One that already runs 3.6 ignores the setting,
/// although its data is still that of 3.5.
fn has_v2_api(subject: &ExaminedInput<'_>) -> bool {
    let running = subject.state.version.as_ref().map(|version| version.minor);
    let installed = subject.settings.version.map(EtcdVersion::minor);
    subject.settings.v2_api() == V2Api::On && running.or(installed).is_none_or(|minor| minor < 6)
}

fn worst(findings: &[DoctorFinding]) -> StartForecast {
    findings.iter().map(|finding| finding.effect).max().unwrap_or(StartForecast::Starts)
}

/// Describes a removal that the database does not record. The peers reject a removed member.
fn removal(evidence: &DataEvidence) -> Option<DoctorFinding> {
    let id = evidence.own_id?;
    if evidence.has(&FindingCause::MemberRemoved) {
        return None;
    }
    let (effect, text) = match evidence.removal()? {
        Removal::Committed => {
            (StartForecast::Fails, format!("this member ({id:x}) was removed from the cluster"))
        }
        Removal::Proposed(index) => (
            StartForecast::Unknown,
            format!(
                "WAL entry {index} removes this member ({id:x}); if the cluster committed that \
                 entry, etcd exits at every start"
            ),
        ),
    };
    Some(DoctorFinding::fault(CauseId::RemovedMember, effect, text))
}

fn identify(finding: &verify::Finding) -> CauseId {
    use FindingCause::*;
    if finding.severity == Severity::Unread && !matches!(finding.cause, Version | UnknownVersion) {
        return CauseId::IncompleteCheck;
    }
    match &finding.cause {
        Version | UnknownVersion => CauseId::WrongVersion,
        DatabaseMissing | IndexBelowSnapshot => CauseId::MissingDatabase,
        SnapshotHash | Structure(_) | Undecodable(_) | Inconsistent(_) | MissingBucket(_)
        | ZeroedValue(_) | StaleRoot | DiffersFromWal | ReceivedDatabase | IndexMissing => {
            CauseId::DamagedDatabase
        }
        WalEnd | WalMissing | Wal(_) | NoWalMetadata | NoHardState | WalStartsLate => {
            CauseId::DamagedWal
        }
        SnapFile | SnapStore(_) => CauseId::DamagedSnapFile,
        MemberRemoved => CauseId::RemovedMember,
        IndexBeyondWal(_) | OtherCluster | Membership(_) | Other => CauseId::InconsistentData,
    }
}

/// Formats a finding with its path relative to the input.
fn describe(finding: &verify::Finding, input: &Path) -> String {
    let file = finding.file.strip_prefix(input).unwrap_or(&finding.file).display().to_string();
    let byte = finding.place.byte.map(|byte| format!("byte {byte}")).unwrap_or_default();
    let parts = [file, byte, finding.what.clone()];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(": ")
}
