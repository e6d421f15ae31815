//! Says which data the damage may have destroyed.

use super::evidence::DataEvidence;
use crate::format::bolt::check::Problem;
use crate::inspect::verify::{FindingCause, Severity};
use crate::recovery::v2_keys;

pub(super) fn risk(evidence: &DataEvidence) -> String {
    let needs_salvage =
        evidence.report.verdict() == Severity::Damaged && !evidence.only_snap_files_damaged();
    let loses_v2_keys = needs_salvage && evidence.wal.v2_keys > 0;
    let text = match evidence.report.verdict() {
        Severity::Note => "None.",
        Severity::Torn => {
            "None. etcd discards the incomplete last write, which it never acknowledged."
        }
        Severity::Unread if evidence.has_unread_file => {
            "Unknown, because some files could not be read."
        }
        Severity::Unread => "Unknown.",
        Severity::Damaged => &risk_of_damage(evidence, loses_v2_keys),
    };
    if loses_v2_keys {
        format!("{text} {}", v2_keys::describe("salvage", evidence.wal.v2_keys))
    } else {
        text.to_owned()
    }
}

fn risk_of_damage(evidence: &DataEvidence, loses_v2_keys: bool) -> String {
    let has = |cause: FindingCause| evidence.damage().any(|finding| finding.cause == cause);
    let database_is_damaged = evidence.damage().any(|finding| affects_rows(&finding.cause));
    let wal = &evidence.wal;
    let text: &str = if evidence.only_snap_files_damaged() {
        "None. A .snap file holds no v3 keys."
    } else if has(FindingCause::OtherCluster) {
        "All keys: either the database or the WAL does not belong to this member."
    } else if wal.is_full_history
        && let Some(problem) = &wal.end_problem
    {
        &format!("The most recent writes: {problem}. Salvage can rebuild the rest from the WAL.")
    } else if wal.is_full_history {
        &format!(
            "Probably {}. The WAL reaches back to the cluster's first write, so salvage can \
             rebuild the database from it.",
            if loses_v2_keys { "no v3 keys" } else { "none" }
        )
    } else if has(FindingCause::StaleRoot) {
        "Most keys. Their pages are probably still in the file, where salvage finds them. \
         Starting etcd or defragmenting destroys them."
    } else if evidence.has_lost_database() {
        "All keys, except those whose last write is still in a WAL."
    } else if database_is_damaged && evidence.directory.is_some() {
        "The data in the damaged part of the database. The WAL can replace only some of it."
    } else if database_is_damaged {
        "The data in the damaged part of the file."
    } else if evidence.directory.is_none() {
        "All keys are readable, but a changed value cannot be ruled out."
    } else {
        let database = evidence.report.database.as_ref();
        let revision = database.and_then(|facts| facts.last_revision).unwrap_or(1);
        &format!(
            "Any writes after revision {revision}. The database is readable up to that revision."
        )
    };
    text.to_owned()
}

/// Returns whether damage with this cause can have destroyed rows of the database.
fn affects_rows(cause: &FindingCause) -> bool {
    match cause {
        FindingCause::Structure(Problem::Short { in_use, .. }) => !in_use.is_empty(),
        FindingCause::Structure(_)
        | FindingCause::DatabaseMissing
        | FindingCause::StaleRoot
        | FindingCause::ZeroedValue(_)
        | FindingCause::DiffersFromWal
        | FindingCause::Undecodable(_)
        | FindingCause::Inconsistent(_)
        | FindingCause::MissingBucket(_) => true,
        _ => false,
    }
}
