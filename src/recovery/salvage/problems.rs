//! States each reason why a result is not complete.

use super::{Revisions, SalvageOptions, SalvageReport};
use crate::inspect::trailer;
use crate::inspect::verify::{Severity, verify};
use crate::recovery::sources::Sources;
use crate::recovery::span::union;
use crate::recovery::timeline::Timeline;
use crate::recovery::{Error, Input};

/// Reports where the sources contradict each other, and which revisions none of them proves.
pub(super) fn of_timeline(timeline: &Timeline<'_>, report: &mut SalvageReport) {
    let replay = &timeline.replay;
    let (sources, findings) = (replay.journal.sources, &replay.findings);
    for tree in timeline.misplaced_trees.iter().map(|tree| &sources.trees[*tree]) {
        // The root of an old commit can name pages that were reused since.
        let is_expected = replay.checksummed && !tree.is_intact;
        let list = if is_expected { &mut report.notes } else { &mut report.problems };
        list.push(format!(
            "{} claims revision {} at WAL entry {}, which contradicts the other sources, so that \
             index was ignored",
            sources.table.files[usize::from(tree.file)].path().display(),
            tree.revision.low,
            tree.index.unwrap_or(0)
        ));
    }
    if let (Some((first, last)), []) = (timeline.disputed_entries, &timeline.misplaced_trees[..]) {
        report.problems.push(format!(
            "the database disagrees with WAL entries between {first} and {last}, and its rows were \
             kept; to use only the WAL, salvage a copy of the directory without member/snap/db, \
             with --base if you have a backup"
        ));
    }
    report.problems.extend(replay.ambiguous_permissions());
    if findings.rewritten > 0 {
        report.problems.push(
            "the database has other writes than the WAL at some revisions; the WAL was preferred"
                .into(),
        );
    }
    if !findings.buckets.is_empty() {
        let names = Vec::from_iter(findings.buckets.iter().copied()).join(", ");
        let message = format!("the database disagrees with the WAL about {names}");
        if replay.checksummed && sources.table.files.len() == 1 {
            report.notes.push(format!("{message}; the WAL was preferred"));
        } else {
            report.problems.push(message);
        }
    }
    let pieces = replay.unproven_revisions().flat_map(|span| replay.journal.coverage.pieces(span));
    let lost = union(pieces.filter(|piece| piece.1 > replay.now.low).map(|piece| piece.0));
    report.unverified_revisions = lost.into_iter().map(Revisions::from).collect();
    if !report.unverified_revisions.is_empty() {
        report.problems.push(
            "writes in the unverified revisions may be lost, so keys may be missing or outdated, \
             and deleted keys may be present"
                .into(),
        );
    }
}

/// Reports the key lists that need a review.
pub(super) fn of_key_lists(report: &mut SalvageReport) {
    for (list, what) in [
        (&report.uncertain_keys, "keys that may be wrong"),
        (&report.missing_keys, "keys that may be missing"),
        (&report.renumbered_keys, "keys with an estimated revision or version"),
    ] {
        if list.count > 0 {
            report.problems.push(format!("{what}: {}", list.count));
        }
    }
}

/// Reports the bases that may be from another history. That matters only if one was needed.
pub(super) fn of_bases(
    sources: &Sources<'_>,
    options: &SalvageOptions,
    report: &mut SalvageReport,
) {
    let is_unused = !sources.damaged
        && options.to_revision.is_none()
        && sources.newest_tree() == Some(0)
        && sources.logs.all.len() <= 1
        && report.rows.base + report.corrected_keys.count == 0;
    let list = if is_unused { &mut report.notes } else { &mut report.problems };
    list.extend_from_slice(&sources.unconfirmed_bases);
}

/// Reports damage in an input whose result depends on data without a checksum.
pub(super) fn of_unconfirmed(
    input: Input<'_>,
    sources: &Sources<'_>,
    report: &mut SalvageReport,
) -> Result<(), Error> {
    if sources.damaged || report.corrected_keys.count > 0 {
        let cause =
            if sources.damaged { "the database is damaged" } else { "the sources disagree" };
        report.problems.push(format!(
            "{cause}, and no checksum covers all of the result; a backup that the WAL reaches back \
             to can confirm it (--base)"
        ));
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
    } else if trailer(sources.table.files[0])?.is_none()
        && sources.table.files.len() == 1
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
