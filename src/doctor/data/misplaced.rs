//! Finds a WAL or a data directory that etcd would overlook, although the data may need it.

use std::path::Path;

use super::evidence::Evidence;
use super::subject::Subject;
use crate::causes::CauseId;
use crate::data_dir::{self, layout};
use crate::doctor::repair::Procedure;
use crate::doctor::{Diagnosis, Finding, Start};
use crate::recovery::Input;

/// Reports a separate WAL that is left from before a restore.
///
/// Such a WAL can have the same IDs and the same first entries, so `verify` accepts it. Only the
/// unused WAL of the restore shows that its writes belong to the old database.
pub(super) fn check_wal(subject: &Subject<'_>, diagnosis: &mut Diagnosis) {
    let (Some(old), Some(directory)) = (subject.input.wal_dir, &subject.evidence.directory) else {
        return;
    };
    if !has_writes_beyond_unused_wal(subject) {
        return;
    }
    let unused = directory.snap().with_file_name(layout::WAL_NAME);
    let (old, unused) = (old.display(), unused.display());
    let text = format!(
        "the database belongs with the unused WAL in {unused}, as after a restore without \
         --wal-dir; etcd would apply the writes of the WAL in {old} to it, which undoes the restore"
    );
    diagnosis.causes.push(Finding::fault(CauseId::WrongWalDir, Start::Starts, text));
    diagnosis.has_fault = true;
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

fn has_writes_beyond_unused_wal(subject: &Subject<'_>) -> bool {
    let evidence = &subject.evidence;
    let Some(applied) = evidence.buckets.meta().consistent_index else { return false };
    if evidence.wal.last_write <= applied {
        return false;
    }
    let usual = Input { wal_dir: None, ..subject.input };
    let Ok(Some(unused_end)) = usual.open(|_, log| Ok(log.map(|log| log.last_index()))) else {
        return false;
    };
    // A member that has run on the separate WAL has applied entries that a stale copy lacks.
    applied <= unused_end && unused_end < evidence.wal.last_write
}

/// Names a data directory inside `data`, unless `data` has keys of its own.
pub(in crate::doctor) fn nested_data(data: &Path, evidence: Option<&Evidence>) -> Option<String> {
    let database = evidence.and_then(|evidence| evidence.report.database.as_ref());
    if database.is_some_and(|facts| facts.revisions > 0) {
        return None;
    }
    let nested = data_dir::nested_data_dir(data)?;
    Some(format!(
        "etcd does not read {}, which is one level too deep; if that is this member's data, use {} \
         as the data directory",
        nested.join(layout::MEMBER).display(),
        nested.display()
    ))
}
