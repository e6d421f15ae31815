//! States each reason why a result is not complete.

use super::report::Weight;
use super::{RevisionRange, SalvageReport};
use crate::inspect::trailer;
use crate::inspect::verify::Severity;
use crate::recovery::rows::{Row, Status};
use crate::recovery::sources::CombinedSources;
use crate::recovery::span::union;
use crate::recovery::timeline::Timeline;
use crate::recovery::{Depth, Error, RecoveryInput, assess};

/// Reports where the sources contradict each other, and which revisions none of them proves.
pub(super) fn of_timeline(timeline: &Timeline<'_>, report: &mut SalvageReport) {
    let replay = &timeline.replay;
    let sources = replay.journal.sources;
    let findings = &replay.findings;
    for tree in timeline.misplaced_trees.iter().map(|tree| &sources.trees[*tree]) {
        // Two contradictions are harmless, and get only a note. First, the root of an old commit
        // can name pages that were reused since.
        let is_reused = replay.checksummed && !tree.is_intact;
        // Second, a purged WAL can hide a restore, which restarts the indexes. That excuses a base
        // only if no entry is disputed.
        let is_old_base = tree.file > 0 && tree.index.is_some_and(|at| !sources.reaches(at));
        let text = format!(
            "{} claims revision {} at WAL entry {}, which contradicts the other sources, so that \
             index was ignored",
            sources.table.files[usize::from(tree.file)].path().display(),
            tree.revision.low,
            tree.index.unwrap_or(0)
        );
        if is_reused || (is_old_base && timeline.disputed_entries.is_none()) {
            report.notes.push(text)
        } else {
            report.add_problem(Weight::Conflict, text)
        }
    }
    if let (Some((first, last)), []) = (timeline.disputed_entries, &timeline.misplaced_trees[..]) {
        report.add_problem(Weight::Conflict, format!(
            "the database disagrees with WAL entries between {first} and {last}, and its rows were \
             kept; to use only the WAL, salvage a copy of the directory without member/snap/db, \
             with --base if you have a backup"
        ));
    }
    for text in replay.ambiguous_permissions() {
        report.add_problem(Weight::Keys, text);
    }
    if findings.rewritten > 0 {
        report.add_problem(
            Weight::Conflict,
            "the database has other writes than the WAL at some revisions; the WAL was preferred",
        );
    }
    if !findings.buckets.is_empty() {
        let names = Vec::from_iter(findings.buckets.iter().copied()).join(", ");
        let has_base = sources.table.files.len() > 1;
        let others = if has_base { "a base or the WAL" } else { "the WAL" };
        let message = format!("the database disagrees with {others} about {names}");
        if replay.checksummed && !has_base {
            report.notes.push(format!("{message}; the WAL was preferred"));
        } else {
            report.add_problem(Weight::Metadata, message);
        }
    }
    let pieces = replay.unproven_revisions().flat_map(|span| replay.journal.coverage.pieces(span));
    let lost = union(pieces.filter(|piece| piece.1 > replay.now.low).map(|piece| piece.0));
    report.unverified_revisions = lost.into_iter().map(RevisionRange::from).collect();
    if !report.unverified_revisions.is_empty() {
        report.add_problem(
            Weight::Loss,
            "writes in the unverified revisions may be lost, so keys may be missing or outdated, \
             and deleted keys may be present; a key that no source has cannot be named",
        );
    }
}

/// Reports the key lists that need a review.
pub(super) fn of_key_lists(report: &mut SalvageReport) {
    let deleted = report.missing_keys.probably_deleted;
    for (weight, count, what) in [
        (Weight::Keys, report.uncertain_keys.count, "keys that may be wrong"),
        (Weight::Keys, report.missing_keys.count - deleted, "keys that may be missing"),
        (Weight::History, deleted, "keys that were left out because they were probably deleted"),
        (
            Weight::History,
            report.renumbered_keys.count,
            "keys with an estimated revision or version",
        ),
    ] {
        if count > 0 {
            report.add_problem(weight, format!("{what}: {count}"));
        }
    }
    report.needs_bump |= report.renumbered_keys.count > 0;
}

/// Reports the bases that may be from another history. That matters only if one was needed.
pub(super) fn of_bases(
    sources: &CombinedSources<'_>,
    wanted: Option<i64>,
    report: &mut SalvageReport,
) {
    let is_whole = !sources.damaged
        && report.is_complete()
        && report.corrected_keys.count == 0
        && sources.suffices(&sources.trees[0], wanted);
    for base in &sources.unproven_bases {
        let (weight, text) = match base.proven {
            0 => (
                Weight::Unrelated,
                "has no write in common with the input, as far as salvage can prove, so it".into(),
            ),
            last => (
                Weight::Conflict,
                format!("is proven only up to revision {last}, so its later writes"),
            ),
        };
        let is_newer = match base.file {
            Some(_) => base.is_newer,
            // Without a database, only the replay shows the last revision of the input.
            None => wanted.is_none() && (base.revision > report.revision || base.has_later_entries),
        };
        let usage = match (base.file, is_newer) {
            (Some(_), _) if base.is_rewound => {
                "; they were left out, and the WAL was used instead, so salvage the base \
                 separately if you need them"
            }
            (Some(_), _) => "",
            (None, false) => "; it was not needed",
            (None, true) => {
                "; it was left out, so salvage it separately if you need its later revisions"
            }
        };
        let name = base.path.display();
        let (weight, text) = match &base.other_members {
            Some(members) => (
                Weight::OtherCluster,
                format!(
                    "{name} is probably from another cluster, or from before a restore: it has no \
                     write in common with the input, and no member ID; {members}{usage}"
                ),
            ),
            None => (weight, format!("{name} {text} may be from another history{usage}")),
        };
        let is_unconfirmed_base_row =
            |row: &Row| Some(row.file) == base.file && row.status != Status::Confirmed;
        let is_unused = base.file.is_none()
            || (is_whole && !sources.table.rows.iter().any(is_unconfirmed_base_row));
        if is_unused && !is_newer {
            report.notes.push(text);
            continue;
        }
        report.add_problem(weight, text);
        // Give no estimate, because the base may have replaced writes of the input, or hold writes
        // that were left out.
        report.estimated_lost_keys = None;
        if base.has_wanted {
            report.base_with_revision = Some(base.path.clone());
        }
    }
}

/// Says which backup would confirm the result, and why the given ones do not.
fn describe_needed_base(sources: &CombinedSources<'_>) -> Option<String> {
    let start = sources.logs.run_start(sources.logs.last_index())?;
    let ends = sources.table.files[1..].iter().zip(1..).filter_map(|(base, file)| {
        let trees = sources.trees.iter().filter(|tree| tree.file == file);
        let (index, revision) =
            trees.filter_map(|tree| Some((tree.index?, tree.revision.low))).max()?;
        let base = base.path().display();
        if index + 1 >= start {
            return None;
        }
        Some(format!("{base} ends at entry {index} (revision {revision}), and "))
    });
    let ends: String = ends.collect();
    let kind = if ends.is_empty() { "a backup" } else { "a newer backup" };
    Some(format!(
        "{ends}the WAL is unbroken from entry {start}, so {kind} from after that entry can confirm it"
    ))
}

/// Reports damage in an input whose result depends on data without a checksum.
pub(super) fn of_unconfirmed(
    input: RecoveryInput<'_>,
    sources: &CombinedSources<'_>,
    report: &mut SalvageReport,
) -> Result<(), Error> {
    if sources.damaged || report.corrected_keys.count > 0 {
        let cause = if !sources.damaged {
            "the sources disagree"
        } else if sources.table.files[0].is_empty() {
            "the database is missing"
        } else {
            "the database is damaged"
        };
        let mut text = format!("{cause}, and no checksum covers all of the result");
        // Ask for a base only if no checksummed source reaches the start of the WAL. If only the
        // end of the WAL is in doubt, an older backup cannot help.
        report.needs_base = !sources.logs.starts_empty()
            && !sources.trees.iter().any(|tree| tree.checksummed && sources.logs.continues(tree));
        if report.needs_base
            && let Some(advice) = describe_needed_base(sources)
        {
            text = format!("{text}; {advice} (--base)");
        }
        report.add_problem(Weight::Unconfirmed, text);
    }
    if !report.is_complete() {
        return Ok(());
    }
    let findings = assess(input, None, Depth::WithoutReplay)?.report.findings;
    if let Some(finding) = findings.iter().find(|finding| finding.severity >= Severity::Unread) {
        let file = finding.file.display();
        let state = if finding.severity == Severity::Damaged { "damaged" } else { "in doubt" };
        let text = format!(
            "nothing is known to be lost, but the input is {state} and no checksum covers all of \
             the result ({file}: {})",
            finding.what
        );
        report.add_problem(Weight::Unconfirmed, text);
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
