//! Runs the checks of an assessment, from the cheapest to the most expensive.

use std::collections::BTreeSet;
use std::path::Path;

use crate::base::disk::Image;
use crate::format::wal::{self, Located, ScannedWal, Wal, WalScanner};
use crate::inspect::Opening;
use crate::inspect::verify::{
    As, DatabaseFacts, Examination, Finding, FindingCause, Kind, MatchWal, Place, Report, Severity,
    VerifyError, examine,
};
use crate::recovery::database::{DatabaseDistrust, RootReach, examine_last_commit};
use crate::recovery::matching::check_and_match;
use crate::recovery::sources::CombinedSources;
use crate::recovery::timeline::{Journal, solve};
use crate::recovery::{Error, RecoveryInput};

/// The number of differences from the WAL that are listed. The rest are only counted.
const MAX_LISTED: usize = 20;

/// Whether an assessment replays the WAL.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Depth {
    /// The caller replays it, or does not need the rows.
    WithoutReplay,
    /// Only checks whether the database matches the WAL. To list the differences, the caller calls
    /// [`compare_with_wal`].
    MatchOnly {
        /// The most rows, and the most applied entries, to match. `None` matches any number.
        limit: Option<u64>,
    },
    Full,
}

/// Verifies a data directory, database, snapshot, WAL segment or `.snap` file.
///
/// `taken_for` overrides the detected kind of a file. `wal` is the WAL directory, if it is outside
/// the data directory.
///
/// # Errors
/// Fails if the path cannot be read, if it is not one of etcd's files, or if a writer prevents a
/// consistent read. Damage is reported in [`Report::findings`].
pub fn verify(
    path: &Path,
    taken_for: Option<As>,
    wal: Option<&Path>,
    opening: &Opening,
) -> Result<Report, VerifyError> {
    Ok(assess(RecoveryInput { path, wal_dir: wal, opening }, taken_for, Depth::Full)?.report)
}

/// Assesses a data directory or a file. `taken_for` overrides the detected kind of a file.
pub(crate) fn assess(
    input: RecoveryInput<'_>,
    taken_for: Option<As>,
    depth: Depth,
) -> Result<Examination, VerifyError> {
    run_checks(input, taken_for, depth, &mut |_, _| {})
}

/// Like [`assess`], for a caller that goes on to read the WAL. `visit` gets each record that has
/// a valid checksum.
///
/// Returns a scan only for an undamaged WAL of a stopped member. Any other must be read again.
pub(crate) fn assess_and_scan(
    input: RecoveryInput<'_>,
    taken_for: Option<As>,
    depth: Depth,
    mut visit: impl FnMut(&Located<'_>),
) -> Result<(Examination, Option<ScannedWal>), VerifyError> {
    let mut scanner = None;
    let mut found = run_checks(input, taken_for, depth, &mut |wal, located| {
        if located.checked {
            scanner.get_or_insert_with(|| WalScanner::new(wal)).record(located);
            visit(located);
        }
    })?;
    // The scanner sees no breaks, so its result is valid only for an intact WAL.
    let scanned = scanner.zip(found.intact_wal.take()).map(|(scanner, wal)| scanner.finish(wal));
    Ok((found, scanned))
}

fn run_checks(
    input: RecoveryInput<'_>,
    taken_for: Option<As>,
    depth: Depth,
    on_record: &mut dyn FnMut(&Wal, &Located<'_>),
) -> Result<Examination, VerifyError> {
    let match_wal: MatchWal<'_> = &mut |image, scan, wal| {
        let visit = |located: &Located<'_>| on_record(wal, located);
        match depth {
            Depth::WithoutReplay => (wal::check_and_visit(wal, visit), false),
            Depth::MatchOnly { limit } => check_and_match(image, scan, wal, limit, visit),
            Depth::Full => check_and_match(image, scan, wal, None, visit),
        }
    };
    let mut faults = Vec::new();
    let mut result = examine(
        input.path,
        taken_for,
        input.wal_dir,
        input.opening,
        Some(match_wal),
        &mut |image, facts, wal_end| {
            faults = check_last_commit(image, facts, wal_end);
        },
    )?;
    if result.report.has(&FindingCause::UnknownVersion) {
        return Ok(result);
    }
    result.matches_wal &= faults.is_empty();
    for finding in faults {
        // Always report a stale root. Skip the other faults if the report already has damage,
        // because a row that does not decode has a more precise finding there.
        if finding.cause == FindingCause::StaleRoot || result.report.verdict() < Severity::Damaged {
            result.report.findings.push(finding);
        }
    }
    // The comparison is expensive, so skip it if a finding already decides the verdict.
    let has_conclusive_finding = result.report.findings.iter().any(is_conclusive);
    if !has_conclusive_finding && !result.matches_wal && depth == Depth::Full {
        compare_with_wal(input, &mut result.report);
    }
    Ok(result)
}

/// Returns whether a finding shows damage or an unreadable file, whatever the WAL holds.
///
/// A doubt does not. Neither does a zeroed value, because a client may have written the zeros.
fn is_conclusive(Finding { severity, cause, .. }: &Finding) -> bool {
    let is_zeroed = matches!(cause, FindingCause::ZeroedValue(_));
    *severity >= Severity::Unread && !is_zeroed && !cause.is_doubt()
}

/// Adds the differences between the database and the WAL of a data directory.
///
/// Returns whether the database may lack logged writes.
pub(crate) fn compare_with_wal(input: RecoveryInput<'_>, report: &mut Report) -> bool {
    if report.kind != Kind::DataDir || report.has(&FindingCause::UnknownVersion) {
        return false;
    }
    replay(input, report).unwrap_or_else(|error| {
        let what = format!("the WAL could not be replayed for a comparison: {error}");
        report.findings.push(finding(
            Severity::Unread,
            FindingCause::DiffersFromWal,
            input.path,
            None,
            what,
        ));
        false
    })
}

fn finding(
    severity: Severity,
    cause: FindingCause,
    file: &Path,
    byte: Option<u64>,
    what: String,
) -> Finding {
    Finding { severity, file: file.to_owned(), place: Place::from(byte), what, cause }
}

fn check_last_commit(
    image: &dyn Image,
    facts: &DatabaseFacts,
    wal_end: Option<u64>,
) -> Vec<Finding> {
    if !facts.exact {
        return Vec::new();
    }
    let reach = RootReach {
        revision: facts.last_revision.unwrap_or(1),
        rows: facts.revisions,
        pages: facts.pages_in_use,
    };
    examine_last_commit(image, reach, wal_end)
        .into_iter()
        .map(|(cause, byte, what)| finding(Severity::Damaged, cause, image.path(), byte, what))
        .collect()
}

/// Reads the input as salvage does, and adds every difference between the database and the WAL.
fn replay(input: RecoveryInput<'_>, report: &mut Report) -> Result<bool, Error> {
    CombinedSources::open(input, &[], DatabaseDistrust::None, None, |sources| {
        let journal = Journal::read(&sources, &input.opening.temporary, None)?;
        let timeline = solve(&journal)?;
        if report.causes().any(|cause| matches!(cause, FindingCause::ZeroedValue(_))) {
            // Drop the findings about zeroed values that the WAL confirms. A checksummed entry with
            // the same zeros shows that a client wrote them.
            let rows = sources.table.rows.iter().zip(&timeline.replay.findings.confirmed);
            let logged: BTreeSet<_> = rows
                .filter(|(_, is_confirmed)| **is_confirmed)
                .map(|(row, _)| row.revision())
                .collect();
            report.findings.retain(
                |it| !matches!(&it.cause, FindingCause::ZeroedValue(at) if logged.contains(at)),
            );
        }
        let file = sources.table.files[0].path();
        // Add the generic finding below only if no finding describes the damaged rows yet. The
        // input checks in `recovery::source` also compare a database that has harmless damage.
        let has_specific_damage = report.findings.iter().any(|finding| {
            finding.severity == Severity::Damaged
                && matches!(
                    finding.cause,
                    FindingCause::Structure(_)
                        | FindingCause::Undecodable(_)
                        | FindingCause::Inconsistent(_)
                )
        });
        let mut add = |cause, byte, what| {
            report.findings.push(finding(Severity::Damaged, cause, file, byte, what))
        };
        let mut differences = timeline.differences()?;
        if sources.damaged && !has_specific_damage && differences.is_empty() {
            add(
                FindingCause::Other,
                None,
                "the database holds rows that etcd cannot have written".into(),
            );
        }
        let more = differences.split_off(differences.len().min(MAX_LISTED)).len();
        for (byte, what) in differences {
            add(FindingCause::DiffersFromWal, byte, what);
        }
        if more > 0 {
            add(
                FindingCause::DiffersFromWal,
                None,
                format!("{more} more differences from the WAL"),
            );
        }
        if let Some(what) = timeline.limit_reached() {
            let doubt = finding(Severity::Unread, FindingCause::DiffersFromWal, file, None, what);
            report.findings.push(doubt);
        }
        Ok(timeline.may_lack_writes())
    })
}
