//! Finds a WAL or a data directory that etcd would overlook, although the data may need it.

use std::path::Path;

use super::evidence::DataEvidence;
use super::subject::ExaminedInput;
use crate::base::causes::CauseId;
use crate::doctor::repair::Procedure;
use crate::doctor::{Diagnosis, DoctorFinding, StartForecast};
use crate::format::data_dir::{self, layout};
use crate::recovery::{RecoveryInput, WalIndex};

/// Reports a separate WAL that is left from before a restore.
///
/// Such a WAL can have the same IDs and the same first entries, and `verify` then accepts it. Only
/// the unused WAL of the restore shows that its writes belong to the old database.
pub(super) fn check_wal(subject: &ExaminedInput<'_>, diagnosis: &mut Diagnosis) {
    let (Some(old), Some(directory)) = (subject.input.wal_dir, &subject.evidence.directory) else {
        return;
    };
    if !is_restored_beside_old_wal(subject) {
        return;
    }
    let unused = directory.snap().with_file_name(layout::WAL_NAME);
    let old = old.display();
    let unused = unused.display();
    let text = format!(
        "the database was restored without --wal-dir, so its WAL is in {unused}; etcd would use \
         the old WAL in {old}, and replaying that undoes the restore"
    );
    diagnosis
        .causes
        .insert(0, DoctorFinding::fault(CauseId::WrongWalDir, StartForecast::Starts, text));
    diagnosis.has_fault = true;
    // The upgrade checks have read the old WAL, so their results do not apply to this database.
    diagnosis.upgrade_blockers.clear();
    diagnosis.risk = "The restored keys, if etcd starts with the old WAL.".to_owned();
    let set_aside = format!(
        "While etcd is stopped, move the files in {old} to another directory, and keep them."
    );
    let use_restored = format!("Move the files in {unused} to {old}, and keep their owner.");
    diagnosis.steps = vec![
        Procedure::new(set_aside, [])
            .then(Procedure::new(use_restored, []))
            .then(Procedure::new("Run the doctor again before you start etcd.", [])),
    ];
}

fn is_restored_beside_old_wal(subject: &ExaminedInput<'_>) -> bool {
    let evidence = &subject.evidence;
    let Some(applied) = evidence.buckets.meta().consistent_index else { return false };
    if evidence.wal.last_write <= applied {
        return false;
    }
    // A restore ends its WAL with a snapshot at the database's index. The first election raises
    // the term, so a stale copy of a WAL that was in use never looks like that.
    let is_from_restore = |log: WalIndex| {
        log.summary.term == 1 && log.snapshot_index() == applied && log.last_index() == applied
    };
    let usual = RecoveryInput { wal_dir: None, ..subject.input };
    usual.open(|_, log| Ok(log.is_some_and(is_from_restore))).unwrap_or(false)
}

/// Returns whether the files show that no key was ever written. Damaged ones can have had keys.
pub(in crate::doctor) fn is_unused(evidence: &DataEvidence) -> bool {
    let database = evidence.report.database.as_ref();
    let has_no_rows = database.is_some_and(|facts| facts.exact && facts.revisions == 0);
    evidence.is_empty()
        || (has_no_rows && evidence.wal.last_write == 0 && evidence.damage().next().is_none())
}

/// Names a data directory inside `data`. Call this only if `data` is unused, because a nested
/// directory is otherwise just an old copy.
pub(in crate::doctor) fn nested_data(data: &Path) -> Option<String> {
    let nested = data_dir::nested_data_dir(data)?;
    Some(format!(
        "etcd does not read {}, which is one level too deep; if that is this member's data, use {} \
         as the data directory",
        nested.join(layout::MEMBER).display(),
        nested.display()
    ))
}
