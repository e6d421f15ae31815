//! Assembles a diagnosis from its causes, its warnings and its advice.

use std::path::Path;

use super::causes::Causes;
use super::risk::risk;
use super::subject::ExaminedInput;
use super::{advice, misplaced, rebuild, warnings};
use crate::base::causes::CauseId;
use crate::base::release::EtcdVersion;
use crate::deployment::MemberSettings;
use crate::doctor::{Diagnosis, DoctorFinding, StartForecast};
use crate::inspect::verify::{FindingCause, Severity};
use crate::pb::etcdserverpb::AlarmType;
use crate::recovery::{Error, RecoveryInput};

/// Diagnoses `input` for one etcd version, by default the version that wrote it.
///
/// If `input` is a temporary copy, `archive` is the path that the user gave. `settings` only adapt
/// the advice, and are not checked.
pub(crate) fn diagnose(
    input: RecoveryInput<'_>,
    version: Option<EtcdVersion>,
    archive: Option<&Path>,
    settings: &MemberSettings,
) -> Result<Diagnosis, Error> {
    let subject = ExaminedInput::read(input, archive, settings)?;
    let mut diagnosis = assess(&subject, version);
    diagnosis.warnings.extend(warnings::conditions(&subject));
    if misplaced::is_unused(&subject.evidence) {
        diagnosis.warnings.extend(misplaced::nested_data(input.path));
    }
    Ok(diagnosis)
}

pub(crate) fn assess(subject: &ExaminedInput<'_>, requested: Option<EtcdVersion>) -> Diagnosis {
    let ExaminedInput { evidence, input, .. } = subject;
    if evidence.is_empty() {
        let cause =
            "the directory has no keys: the member has not joined its cluster, or it lost its data";
        return Diagnosis {
            causes: vec![DoctorFinding::fault(CauseId::LostEntries, StartForecast::Unknown, cause)],
            steps: advice::fill_empty(subject),
            has_fault: true,
            ..Diagnosis::without_data(input.path, requested)
        };
    }
    let causes = Causes::find(subject, requested);
    let mut warnings = warnings::about_data(evidence);
    warnings.extend(warnings::about_version(evidence, requested));
    warnings.extend(causes.boot.unsupported_data());
    warnings.extend(rebuild::warning(subject));
    let steps = advice::choose(subject, &causes, &mut warnings);

    let version = requested.unwrap_or_else(|| evidence.written_by());
    let verdict = evidence.report.verdict();
    let damaged = verdict == Severity::Damaged;
    let (size_bytes, free_bytes) = evidence.sizes();
    let mut diagnosis = Diagnosis {
        path: input.path.display().to_string(),
        verdict: verdict.verdict_name(),
        etcd_version: version,
        start: causes.start(),
        causes: causes.findings,
        risk: risk(evidence),
        size_bytes,
        free_bytes,
        alarms: evidence.alarms().iter().map(AlarmType::as_str_name).collect(),
        upgrade_blockers: if damaged || evidence.has(&FindingCause::UnknownVersion) {
            Vec::new()
        } else {
            warnings::upgrade_blockers(evidence, version)
        },
        warnings,
        steps,
        damaged,
        node: None,
        has_fault: causes.is_unsafe_upgrade,
        is_inconclusive: verdict == Severity::Unread,
        is_directory: evidence.directory.is_some(),
    };
    misplaced::check_wal(subject, &mut diagnosis);
    diagnosis
}
