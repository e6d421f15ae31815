//! Says which data the damage may have destroyed.

use super::evidence::Evidence;
use crate::format::bolt::check::Problem;
use crate::inspect::verify::{Cause, Severity};
use crate::recovery::v2_keys;

pub(super) fn risk(evidence: &Evidence) -> String {
    let has = |matches: fn(&Cause) -> bool| evidence.damage().any(|it| matches(&it.cause));
    let database_is_damaged = has(|cause| match cause {
        Cause::Structure(Problem::Short { in_use, .. }) => !in_use.is_empty(),
        Cause::Structure(_)
        | Cause::DatabaseMissing
        | Cause::StaleRoot
        | Cause::ZeroedValue(_)
        | Cause::DiffersFromWal
        | Cause::Undecodable(_)
        | Cause::Inconsistent(_)
        | Cause::MissingBucket(_) => true,
        _ => false,
    });
    let revision =
        evidence.report.database.as_ref().and_then(|facts| facts.last_revision).unwrap_or(1);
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
        _ if evidence.only_snap_files_damaged() => "None. A .snap file holds no v3 keys.",
        _ if has(|cause| *cause == Cause::OtherCluster) => {
            "All keys: either the database or the WAL does not belong to this member."
        }
        _ if evidence.wal.is_full_history && evidence.wal.end_problem.is_some() => &format!(
            "The most recent writes: {}. Salvage can rebuild the rest from the WAL.",
            evidence.wal.end_problem.as_deref().unwrap_or_default()
        ),
        _ if evidence.wal.is_full_history => &format!(
            "Probably {}. The WAL reaches back to the cluster's first write, so salvage can \
             rebuild the database from it.",
            if loses_v2_keys { "no v3 keys" } else { "none" }
        ),
        _ if has(|cause| *cause == Cause::StaleRoot) => {
            "Most keys. Their pages are probably still in the file, where salvage finds them. \
             Starting etcd or defragmenting destroys them."
        }
        _ if evidence.has_lost_database() => {
            "All keys, except those whose last write is still in a WAL."
        }
        _ if database_is_damaged && evidence.directory.is_some() => {
            "The data in the damaged part of the database. The WAL can replace only some of it."
        }
        _ if database_is_damaged => "The data in the damaged part of the file.",
        _ if evidence.directory.is_none() => {
            "All keys are readable, but a changed value cannot be ruled out."
        }
        _ => &format!(
            "Any writes after revision {revision}. The database is readable up to that revision."
        ),
    };
    if loses_v2_keys {
        format!("{text} {}", v2_keys::describe("salvage", evidence.wal.v2_keys))
    } else {
        text.to_owned()
    }
}
