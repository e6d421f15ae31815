//! Decides whether the damage that `verify` finds in a source can change the restored keys.

use std::path::PathBuf;

use crate::bolt::check::Problem;
use crate::bolt::trailer;
use crate::inspect::verify::{As, Cause, Examination, Finding, Severity, VerifyError};
use crate::recovery::Input;
use crate::recovery::assess::{Depth, assess, compare_with_wal};
use crate::schema::Bucket;
use crate::text::count;
use crate::wal::Fault;

/// The number of harmless findings that get a warning of their own.
const MAX_WARNINGS: usize = 3;

/// What to do about damage that can change the restored keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum OnDamage {
    Refuse,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum SourceError {
    /// `first` describes the first finding that can change the keys, and counts the others.
    #[error("{} is damaged, so keys could be wrong or missing\n{first}", path.display())]
    Damaged { path: PathBuf, first: String },
    #[error(transparent)]
    Verify(#[from] VerifyError),
}

/// Runs the checks of `verify` on a data directory or a plain database, and returns the warnings.
///
/// A snapshot passes, because its reader compares its SHA-256. So do a running server and a
/// missing WAL, which the reader rejects with a better hint.
pub(crate) fn check_source(
    input: Input<'_>,
    on_damage: OnDamage,
) -> Result<Vec<String>, SourceError> {
    let is_snapshot =
        input.path.metadata().is_ok_and(|it| it.is_file() && trailer::offset(it.len()).is_some());
    if is_snapshot {
        return Ok(Vec::new());
    }
    let mut found = assess(input, Some(As::Database), Depth::WithoutReplay)?;
    if found.report.live || lacks_wal(&found) {
        return Ok(Vec::new());
    }
    // `verify` stops at any damage. Here, harmless damage must not hide a difference from the WAL.
    let is_settled = found.findings().any(|(finding, cause)| {
        changes_keys(&found, finding, cause) && !matches!(cause, Cause::ZeroedValue(_))
    });
    if !is_settled {
        compare_with_wal(input, &mut found);
    }
    let (harmful, harmless): (Vec<_>, Vec<_>) = found
        .findings()
        .filter(|(finding, _)| finding.severity >= Severity::Unread)
        .partition(|(finding, cause)| changes_keys(&found, finding, cause));
    let Some((first, _)) = harmful.first() else { return Ok(warnings(&harmless)) };
    let mut first = locate(first);
    if let more @ 1.. = harmful.len() - 1 {
        first += &format!(" (and {})", count(more as u64, "more finding"));
    }
    let damage = SourceError::Damaged { path: input.path.to_owned(), first };
    match on_damage {
        OnDamage::Refuse => Err(damage),
    }
}

/// Returns whether the database has applied entries, and there is no WAL.
fn lacks_wal(found: &Examination) -> bool {
    let applied = found.report.database.as_ref().and_then(|facts| facts.consistent_index);
    found.causes.contains(&Cause::WalMissing) && applied.is_some_and(|index| index > 0)
}

/// Returns whether a finding can affect the keys, leases or users that a restore produces.
fn changes_keys(found: &Examination, finding: &Finding, cause: &Cause) -> bool {
    if finding.severity != Severity::Damaged {
        return false;
    }
    let has_wal = found.report.log.is_some();
    match cause {
        // A restore writes new members, a new WAL and a new `.snap` file.
        Cause::Membership(_)
        | Cause::Undecodable(Bucket::Members | Bucket::MembersRemoved)
        | Cause::Inconsistent(Bucket::Members | Bucket::MembersRemoved)
        | Cause::SnapFile
        | Cause::SnapStore(_)
        | Cause::WalStartsLate => false,
        Cause::Version | Cause::Undecodable(Bucket::Cluster) => false,
        // The replay supplies the entries that the database lacks, or it fails.
        Cause::IndexBelowSnapshot => false,
        Cause::Structure(Problem::Meta { .. }) => !has_wal,
        Cause::Structure(Problem::Short { in_use, .. }) => !in_use.is_empty(),
        Cause::Wal(Fault::NoSnapshotRecord | Fault::Votes { .. } | Fault::SegmentName { .. }) => {
            false
        }
        Cause::Wal(fault) => !is_applied(found, finding, fault),
        _ => true,
    }
}

/// Returns whether a fault of the WAL concerns only entries that the database has applied.
fn is_applied(found: &Examination, finding: &Finding, fault: &Fault) -> bool {
    let database = found.report.database.as_ref();
    let Some(applied) = database.and_then(|facts| facts.consistent_index) else { return false };
    if let Fault::Request { entry, .. }
    | Fault::Unserved { entry, .. }
    | Fault::EntryType { entry, .. }
    | Fault::Context { entry, .. } = fault
    {
        return *entry <= applied;
    }
    // The name of a segment has the index of its first entry.
    let segments = found.start_files.as_ref().map_or(&[][..], |files| &files.segments);
    let damaged = segments.iter().position(|name| finding.file.ends_with(name.to_string()));
    damaged.and_then(|at| segments.get(at + 1)).is_some_and(|next| next.index <= applied)
}

fn warnings(findings: &[(&Finding, &Cause)]) -> Vec<String> {
    let describe = |(finding, cause): &(&Finding, &Cause)| match cause {
        Cause::WalEnd => {
            format!("{}: the last writes may be missing: {}", finding.file.display(), finding.what)
        }
        _ if finding.severity == Severity::Unread => locate(finding),
        _ => format!("the source has damage that does not affect the keys: {}", locate(finding)),
    };
    // A doubt matters more than harmless damage.
    let mut findings = findings.to_vec();
    findings.sort_by_key(|(finding, _)| finding.severity);
    let mut warnings = Vec::from_iter(findings.iter().take(MAX_WARNINGS).map(describe));
    if let more @ 1.. = findings.len().saturating_sub(MAX_WARNINGS) {
        let more = count(more as u64, "more finding");
        warnings.push(format!("`ekutl verify` lists {more}"));
    }
    warnings
}

/// Describes a finding without its severity.
fn locate(finding: &Finding) -> String {
    let byte = finding.place.byte.map(|byte| format!("byte {byte}: ")).unwrap_or_default();
    format!("{}: {byte}{}", finding.file.display(), finding.what)
}
