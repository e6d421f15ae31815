//! Runs the stages of a salvage in order, and decides whether the result is complete.

use std::path::Path;

use super::combine::{Combiner, Coverage};
use super::{Revisions, SalvageReport, history, infer, output, repair};
use crate::disk::parent_of;
use crate::inspect::trailer;
use crate::inspect::verify::{Severity, verify};
use crate::mvcc::Revision;
use crate::recovery::buckets::Buckets;
use crate::recovery::database::Database;
use crate::recovery::log::{Log, Tail};
use crate::recovery::rows::END;
use crate::recovery::{Error, Input};
use crate::schema::Bucket;

/// Writes everything that is recoverable from `input` to a new snapshot at `out`.
///
/// With `to_revision`, the keys are recovered as of that revision. Users and roles are always the
/// newest ones, so that going back in time never restores a revoked permission.
pub(crate) fn salvage(
    input: Input<'_>,
    out: &Path,
    to_revision: Option<i64>,
) -> Result<SalvageReport, Error> {
    salvage_with(input, out, to_revision, |_, _| Ok(()))
}

/// Like [`salvage`], but `edit` can change or reject the result before it is written.
pub(in crate::recovery) fn salvage_with(
    input: Input<'_>,
    out: &Path,
    to_revision: Option<i64>,
    edit: impl FnOnce(&mut Buckets, &SalvageReport) -> Result<(), Error>,
) -> Result<SalvageReport, Error> {
    output::check_destination(out, input.directory()?.as_ref())?;
    input.open(|image, mut log| {
        let (mut database, mut report) = (Database::read(image), SalvageReport::default());
        let (scratch, auth_was_enabled) = (parent_of(out), database.buckets.auth_enabled());
        let mut coverage = Coverage::None;
        if let Some(log) = log.as_mut() {
            limit_to_committed(log, &database.buckets, &mut report)?;
            let target = to_revision.unwrap_or(i64::MAX);
            coverage =
                Combiner { database: &mut database, log, report: &mut report, target, scratch }
                    .run()?;
        } else if input.path.ends_with("snap/db") {
            report.notes.push(
                "the WAL was not read; pass the data directory to include the writes in it"
                    .to_owned(),
            );
        }
        if let Some(revision) = to_revision {
            rewind(&mut database, revision)?;
        }
        let has_holes = report_holes(&database, &mut report);
        if let (Some(log), Coverage::Partial(matches), None) = (&log, &coverage, to_revision)
            && has_holes
        {
            infer::infer(&mut database, log, matches, scratch)?;
        }
        let leases = history::settle(&mut database, &mut report)?;
        if has_holes && database.table.rows.is_empty() {
            return Err(Error::NothingRecovered(input.path.to_owned()));
        }
        if !matches!(coverage, Coverage::Full) {
            check_unconfirmed(input, &database, &mut report)?;
        }
        if to_revision.is_some() || !report.is_complete() {
            repair::restore_leases(&mut database.buckets, leases, log.as_ref(), &mut report)?;
        }
        if to_revision.is_some() || database.table.holes.is_open_ended() {
            report.notes.push(
                "clients may have seen a higher revision; if they cache or watch keys, as \
                 Kubernetes does, restore with --bump-revision and --mark-compacted"
                    .to_owned(),
            );
        }
        if auth_was_enabled && !report.is_complete() {
            database.buckets.set_auth_enabled(true);
        }
        repair::repair_auth(&mut database.buckets, log.as_ref(), &mut report)?;
        repair::repair_metadata(&mut database, &mut report);
        edit(&mut database.buckets, &report)?;
        [report.leases, report.users, report.roles] =
            [Bucket::Lease, Bucket::AuthUsers, Bucket::AuthRoles]
                .map(|bucket| database.buckets.get(bucket).len());
        report.auth_enabled = database.buckets.auth_enabled();
        output::write_snapshot(&database, out)?;
        Ok(report)
    })
}

fn limit_to_committed(
    log: &mut Log,
    buckets: &Buckets,
    report: &mut SalvageReport,
) -> Result<(), Error> {
    let voters = log.voters(buckets).len();
    if voters > 1 {
        report.notes.push(format!(
            "this member is one of {voters} voters; another one may have newer data"
        ));
    }
    if log.summary.tail == Tail::Torn {
        report.notes.push("the last WAL record is incomplete and was discarded".to_owned());
    }
    let writes = log.drop_uncommitted(buckets)?;
    if writes > 0 {
        report.problems.push(format!(
            "writes left out because the cluster is not known to have committed them: {writes}"
        ));
    }
    Ok(())
}

/// Drops all rows after `revision`.
fn rewind(database: &mut Database<'_>, revision: i64) -> Result<(), Error> {
    let (oldest, newest) = (database.oldest.max(1), database.last_revision());
    if !(oldest..=newest).contains(&revision) {
        return Err(Error::RevisionUnavailable { wanted: revision, oldest, newest });
    }
    let table = &mut database.table;
    table.rows.truncate(table.count_through(revision));
    table.holes.remove(Revision::new(revision + 1, 0)..END);
    if database.buckets.compacted() > revision {
        database.buckets.set_compacted(database.oldest);
    }
    Ok(())
}

/// Lists the missing and unverified revisions. Returns whether there are any.
fn report_holes(database: &Database<'_>, report: &mut SalvageReport) -> bool {
    let table = &database.table;
    report.missing_revisions =
        table.gaps(database.buckets.compacted()).iter().map(Revisions::missing_in).collect();
    report.unverified_revisions = table.holes.0.iter().map(Revisions::overlapping).collect();
    if table.holes.0.is_empty() {
        return false;
    }
    report.problems.push(
        "writes in the unverified revisions may be lost, so keys may be missing, outdated or back \
         after a delete"
            .to_owned(),
    );
    true
}

/// Reports a problem if the input is damaged and the result depends on data without a checksum.
fn check_unconfirmed(
    input: Input<'_>,
    database: &Database<'_>,
    report: &mut SalvageReport,
) -> Result<(), Error> {
    if database.buckets.damaged.contains(&Bucket::Lease) {
        report.problems.push(
            "the lease data is damaged, so leases may be missing or have another TTL".to_owned(),
        );
    }
    if database.damaged {
        report
            .problems
            .push("the database is damaged, and no complete WAL confirms the result".to_owned());
    }
    if !report.is_complete() {
        return Ok(());
    }
    let findings = verify(input.path, None, input.wal_dir, input.opening)?.findings;
    if let Some(finding) = findings.iter().find(|finding| finding.severity >= Severity::Unread) {
        let (file, what) = (finding.file.display(), &finding.what);
        report.problems.push(format!(
            "nothing is known to be lost, but the input is damaged and no checksum covers all of \
             the result ({file}: {what})"
        ));
    } else if trailer(database.table.database)?.is_none()
        && report.rows.confirmed_by_wal < report.rows.total
    {
        let (count, total) = (report.rows.total - report.rows.confirmed_by_wal, report.rows.total);
        report.notes.push(format!(
            "no checksum covers {count} of the {total} key revisions, so a changed value in them \
             cannot be detected"
        ));
    }
    Ok(())
}
