//! Decides the final state of each key, and names every key that may be wrong.

use std::collections::HashSet;

use super::SalvageReport;
use super::implausible::drop_implausible;
use crate::recovery::Error;
use crate::recovery::rows::{RowSource, gaps};
use crate::recovery::span::{Span, UNBOUNDED};
use crate::recovery::timeline::{KeyId, KeyState, StateOrigin, Timeline, TimelineReplay};

/// Fewer free rows than this say nothing about the age of the free pages.
const MIN_FREE_ROWS: usize = 8;

/// The final state of a key whose last stored row may not be that state.
#[derive(Clone, Copy)]
pub(super) struct KeyVerdict {
    /// `None` if no request affects the key.
    pub(super) key: Option<KeyId>,
    pub(super) state: KeyState,
    /// A source has the key, but it was probably deleted since.
    pub(super) is_implausible: bool,
}

/// Returns a verdict for each key of the journal, in order, and then those for other keys.
pub(super) fn decide(replay: &TimelineReplay<'_>) -> Result<Vec<KeyVerdict>, Error> {
    let sources = replay.journal.sources;
    let keys = &replay.journal.keys;
    let mut verdicts: Vec<_> = keys
        .all()
        .map(|key| KeyVerdict { key: Some(key), state: replay.state(key), is_implausible: false })
        .collect();
    let rows = &sources.table.rows[..sources.table.count_through(replay.now.low)];
    let newest = sources.newest_tree().map_or(0, |number| 1 << number);
    let needs_verdict = |number: usize| {
        let row = &rows[number];
        let is_put =
            !row.tombstone && row.length > 0 && !replay.findings.overruled.contains(&number);
        is_put
            && keys.key_of_row(number).is_none()
            && (row.trees & newest == 0
                || replay.journal.coverage.superseded_by(row) <= replay.now.low)
    };
    if (0..rows.len()).any(needs_verdict) {
        let last = replay.journal.unlogged_puts(replay.now.low)?.filter(|row| needs_verdict(*row));
        verdicts.extend(last.map(|row| KeyVerdict {
            key: None,
            state: replay.state_of_row(row),
            is_implausible: false,
        }));
    }
    drop_implausible(replay, &mut verdicts)?;
    Ok(verdicts)
}

/// Puts each key that is not exact into the report's list for the most serious doubt about it.
pub(super) fn name_keys(
    timeline: &Timeline<'_>,
    verdicts: &[KeyVerdict],
    report: &mut SalvageReport,
) -> Result<(), Error> {
    let replay = &timeline.replay;
    let sources = replay.journal.sources;
    let keys = &replay.journal.keys;
    let table = &sources.table;
    let newest = sources.newest_tree().map_or(0, |number| 1 << number);
    // Only a revision without a row can hide the deletion of a key. Those are the gaps, and all
    // revisions up to the compacted one. `last_loss` is the first revision after them.
    let missing = gaps(&table.rows, 0).last().map_or(0, |gap| gap.end.main);
    let last_loss = missing.max(sources.buckets.compacted() + 1);
    let free_pages_are_recent = free_pages_are_recent(replay)?;
    // Whether the last request for each key is a delete.
    let mut ends_in_delete = vec![false; keys.all().len()];
    for write in &replay.writes {
        ends_in_delete[write.key.index()] = write.record.is_none();
    }
    for KeyVerdict { key, state, is_implausible } in verdicts {
        let is_disputed = key.is_some_and(|key| timeline.disputed_keys.contains(&key));
        let (revision, row) = match state.origin {
            StateOrigin::None => (0, None),
            StateOrigin::Row(row) => (table.rows[row].main, Some(&table.rows[row])),
            StateOrigin::Write(write) => (replay.revision_of(&replay.writes[write]), None),
        };
        // The key may be outdated if neither the newest tree nor the WAL shows that it survived the
        // revisions after its put.
        let is_in_newest_tree = row.is_some_and(|row| row.trees & newest != 0);
        let may_be_outdated = state.exists
            && !state.is_proven
            && !is_in_newest_tree
            && has_unlogged_revision(replay, Span::new(revision + 1, last_loss - 1));

        let list = if is_disputed || state.is_questioned {
            // Some evidence points at this very key.
            if state.exists { &mut report.uncertain_keys } else { &mut report.missing_keys }
        } else if may_be_outdated {
            // A row from a recently freed page is only unconfirmed, because the WAL would show its
            // deletion.
            let is_orphan = row.is_some_and(|row| row.source == RowSource::OrphanPage);
            if is_orphan && free_pages_are_recent {
                &mut report.unconfirmed_keys
            } else {
                &mut report.uncertain_keys
            }
        } else if state.is_disputed {
            // The replay has overruled a tree.
            &mut report.corrected_keys
        } else if state.exists && has_estimated_numbers(replay, state.origin) {
            &mut report.renumbered_keys
        } else {
            continue;
        };

        // The report marks a missing key that a client probably deleted, because that is no loss.
        let is_missing = !state.exists && state.is_questioned;
        let suggests_delete = *is_implausible || key.is_some_and(|key| ends_in_delete[key.index()]);
        let is_deleted = is_missing && suggests_delete && !is_disputed;
        match (key, row) {
            (Some(key), _) => list.add_marked(keys.name(*key), revision, is_deleted),
            (None, Some(row)) => {
                table.read(row, |kv| list.add_marked(kv.key, revision, is_deleted))?
            }
            (None, None) => {}
        }
    }
    name_differing_rows(replay, report)
}

/// Returns whether the WALs and the table may both lack one of these revisions.
fn has_unlogged_revision(replay: &TimelineReplay<'_>, revisions: Span) -> bool {
    replay.unlogged_revisions().any(|unlogged| !unlogged.intersect(revisions).is_empty())
}

/// Returns whether `origin` is a replayed put whose revisions or version are not proven.
fn has_estimated_numbers(replay: &TimelineReplay<'_>, origin: StateOrigin) -> bool {
    let StateOrigin::Write(write) = origin else { return false };
    let write = &replay.writes[write];
    let Some(record) = write.record else { return false };
    !record.counters_are_exact || replay.span_of(write).exact().is_none()
}

/// Counts the recovered keys that an unverified revision may have changed or deleted, apart from
/// those that the report names as uncertain.
pub(super) fn count_unproven(
    replay: &TimelineReplay<'_>,
    verdicts: &[KeyVerdict],
    report: &SalvageReport,
) -> Result<u64, Error> {
    if report.unverified_revisions.iter().all(|range| range.from > report.revision) {
        return Ok(0);
    }
    let keys = &replay.journal.keys;
    let table = &replay.journal.sources.table;
    let is_unproven = |state: KeyState| state.exists && !state.is_proven;
    let mut count = 0;
    let mut left_out = HashSet::new();
    for KeyVerdict { key, state, .. } in verdicts {
        match (key, state.origin) {
            (Some(key), _)
                if is_unproven(*state) && !report.uncertain_keys.contains(keys.name(*key)) =>
            {
                count += 1;
            }
            (None, StateOrigin::Row(row)) if !state.exists => drop(left_out.insert(row)),
            _ => {}
        }
    }
    for number in replay.journal.unlogged_puts(replay.now.low)? {
        let row = &table.rows[number];
        if row.length > 0
            && !left_out.contains(&number)
            && is_unproven(replay.state_of_row(number))
            && !table.read(row, |kv| report.uncertain_keys.contains(kv.key))?
        {
            count += 1;
        }
    }
    Ok(count)
}

/// Names the keys of the rows on which two sources disagree.
fn name_differing_rows(
    replay: &TimelineReplay<'_>,
    report: &mut SalvageReport,
) -> Result<(), Error> {
    let sources = replay.journal.sources;
    let findings = &replay.findings;
    let table = &sources.table;
    for write in findings.omitted.iter().map(|write| &replay.writes[*write]) {
        report.corrected_keys.add(replay.journal.keys.name(write.key), replay.revision_of(write));
    }
    for (write, row) in &findings.replaced {
        let key = replay.journal.keys.name(replay.writes[*write].key);
        report.corrected_keys.add(key, table.rows[*row].main);
        // Mark the key as uncertain too if its revision is compacted. The replay of compacted
        // revisions starts from a state that no database has.
        if !replay.checksummed && table.rows[*row].main <= replay.compacted {
            report.uncertain_keys.add(key, table.rows[*row].main);
        }
    }
    for row in
        findings.overruled.iter().map(|row| &table.rows[*row]).filter(|row| row.is_evidence())
    {
        table.read(row, |kv| report.corrected_keys.add(kv.key, row.main))?;
    }
    for row in findings.disputed_rows.iter().map(|row| &table.rows[*row]) {
        table.read(row, |kv| report.uncertain_keys.add(kv.key, row.main))?;
    }
    for (kept, dropped) in &sources.conflicts {
        let number = table.rows.partition_point(|row| row.revision() < kept.revision());
        let is_conflict_resolved = findings.confirmed[number]
            || findings.overruled.contains(&number)
            || !dropped.is_evidence()
            || table.has_zeroed_sectors(dropped)?;
        let list = if is_conflict_resolved {
            &mut report.corrected_keys
        } else {
            &mut report.uncertain_keys
        };
        for row in [kept, dropped] {
            table.read(row, |kv| list.add(kv.key, row.main))?;
        }
    }
    Ok(())
}

/// Returns whether the free pages seem to have been freed after the WAL began.
///
/// An orphaned leaf is either a child of a lost branch or a free page. The WAL shows the deletions
/// from a free page only if that page is younger than the WAL.
fn free_pages_are_recent(replay: &TimelineReplay<'_>) -> Result<bool, Error> {
    let sources = replay.journal.sources;
    let keys = &replay.journal.keys;
    let start = replay.unlogged_revisions().map(|span| span.high).max().unwrap_or(UNBOUNDED);
    let mut older = HashSet::new();
    for row in sources.free_rows.iter().filter(|row| row.main <= start) {
        // Skip the keys with a lease, because the WAL does not name the keys that the end of a
        // lease deletes.
        sources.table.read(row, |kv| {
            if kv.lease == 0 {
                older.insert(kv.key.to_vec());
            }
        })?;
    }
    // A free row that is newer than the start of the WAL was freed after that start too.
    let newer = sources.free_rows.iter().filter(|row| row.main > start).count();
    if older.len() + newer < MIN_FREE_ROWS {
        return Ok(false);
    }
    for write in replay.writes.iter().filter(|write| replay.span_of(write).high > start) {
        older.remove(keys.name(write.key));
    }
    Ok(older.is_empty())
}
