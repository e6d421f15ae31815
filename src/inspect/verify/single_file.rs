//! Checks one WAL segment or `.snap` file without the rest of its data directory.

use std::path::Path;

use super::cross_check::{drop_after_io_error, is_io_error};
use super::findings::{FindingCause, Findings};
use super::{LogFacts, Severity, VerifyError};
use crate::base::disk;
use crate::format::snap::{self, Snap, SnapName};
use crate::format::wal::{self, Access, Fault, Listing, SegmentName, Wal};
use crate::inspect::logs::{EndProblem, pin};

/// Checks the records of one segment.
pub(super) fn segment(
    file: &Path,
    findings: &mut Findings,
) -> Result<Option<LogFacts>, VerifyError> {
    let name = file.file_name().unwrap_or_default().to_string_lossy();
    // The checks that depend on the file name do not apply to a renamed copy. For example, such a
    // copy is never treated as the first segment.
    let parsed = SegmentName::parse(&name);
    let first = parsed.is_some_and(|name| name.sequence == 0);
    let listing = Listing {
        folder: file.parent().unwrap_or(Path::new("")).to_owned(),
        segments: vec![(parsed.unwrap_or(SegmentName { sequence: 0, index: 0 }), file.to_owned())],
        ignored: Vec::new(),
    };
    let (wal, is_live) = match Wal::open(&listing, 0..1, Access::Positioned) {
        Ok(wal) => pin(wal, false),
        Err(wal::Error::Disk(error)) => return Err(error.into()),
        Err(error) => {
            findings.damaged(FindingCause::WalMissing, file, error.to_string());
            return Ok(None);
        }
    };
    let mut report = wal::check(&wal);
    drop_after_io_error(&mut report);
    // Drop the findings that are normal for a later segment. Such a segment needs no snapshot
    // record. If it has no entries, its commit index may refer to an entry in an earlier segment.
    report.findings.retain(|found| match found.fault {
        Fault::NoSnapshotRecord => first,
        Fault::Commit { .. } => first || report.last.is_some(),
        _ => true,
    });
    for found in &report.findings {
        let severity = if is_io_error(found) { Severity::Unread } else { found.severity.into() };
        let cause = FindingCause::Wal(found.fault.clone());
        findings.add(severity, cause, file, found, found.fault.to_string());
    }
    if let Some(problem) = EndProblem::find_in_segment(&wal, &report, is_live) {
        findings.add(Severity::Unread, FindingCause::WalEnd, file, None, problem.to_string());
    }
    let what = "this is one segment of a log; run `ekutl verify` on the data directory to check \
         it against the other files";
    findings.note(file, what.into());
    Ok(Some(LogFacts::of(&report, 1)))
}

pub(super) fn snap(file: &Path, findings: &mut Findings) -> Result<(), VerifyError> {
    if let Some(Snap { term, index, .. }) = read_snap(file, false, findings)? {
        let what = format!(
            "this is the snapshot of term {term}, index {index}; run `ekutl verify` on the data \
             directory to check it against the other files"
        );
        findings.note(file, what);
    }
    Ok(())
}

/// Checks a `.snap` file, and returns it if the file and its v2 store can be decoded.
///
/// With `require_name`, a file name that etcd would not use is also a finding.
pub(super) fn read_snap(
    file: &Path,
    require_name: bool,
    findings: &mut Findings,
) -> Result<Option<Snap>, disk::Error> {
    let (cause, error) = match Snap::read(file) {
        Ok(snap) => {
            let name = SnapName::parse(&file.file_name().unwrap_or_default().to_string_lossy());
            let (term, index) = (snap.term, snap.index);
            if name.map_or(require_name, |name| name != SnapName { term, index }) {
                let what = format!(
                    "the snapshot has term {term} and index {index}, which do not match the file \
                     name"
                );
                findings.damaged(FindingCause::SnapFile, file, what);
            }
            match snap.store() {
                Ok(_) => return Ok(Some(snap)),
                Err(error) => (FindingCause::SnapStore(index), error),
            }
        }
        Err(snap::Error::Disk(error)) => return Err(error),
        Err(error) => (FindingCause::SnapFile, error),
    };
    findings.add(Severity::Damaged, cause, file, error.byte(), error.reason());
    Ok(None)
}
