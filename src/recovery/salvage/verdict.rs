//! Decides the final state of each key, and names every key that may be wrong.

use std::collections::{BTreeMap, HashSet};

use super::SalvageReport;
use crate::recovery::Error;
use crate::recovery::database::Tree;
use crate::recovery::rows::{Row, Source, gaps};
use crate::recovery::span::{Span, UNBOUNDED};
use crate::recovery::timeline::{KeyId, KeyState, Origin, Replay, Timeline};
use crate::schema::Bucket;

/// bbolt splits a leaf that exceeds both of these.
const LEAF_BYTES: u64 = 4096;
const LEAF_ROWS: u64 = 4;
/// The space that a row takes in a leaf besides its `KeyValue`: an element and a revision.
const ROW_OVERHEAD: u64 = 33;
/// Fewer free rows than this say nothing about the age of the free pages.
const MIN_FREE_ROWS: usize = 8;

/// The final state of a key whose last stored row may not be that state.
#[derive(Clone, Copy)]
pub(super) struct Verdict {
    /// `None` if no request affects the key.
    pub(super) key: Option<KeyId>,
    pub(super) state: KeyState,
    /// A source has the key, but it was probably deleted since.
    is_implausible: bool,
}

/// Returns a verdict for each key of the journal, in order, and then those for other keys.
pub(super) fn decide(replay: &Replay<'_>) -> Result<Vec<Verdict>, Error> {
    let (sources, keys) = (replay.journal.sources, &replay.journal.keys);
    let mut verdicts: Vec<_> = keys
        .all()
        .map(|key| Verdict { key: Some(key), state: replay.state(key), is_implausible: false })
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
        verdicts.extend(last.map(|row| Verdict {
            key: None,
            state: replay.state_of_row(row),
            is_implausible: false,
        }));
    }
    drop_implausible(replay, &mut verdicts)?;
    Ok(verdicts)
}

/// Leaves out the keys that another source suggests, but that were probably deleted.
///
/// An old backup, or an old part of the WAL, can have a put from a range that the input has lost.
/// That put was either in a lost page, or it was deleted and compacted long before.
fn drop_implausible(replay: &Replay<'_>, verdicts: &mut [Verdict]) -> Result<(), Error> {
    let buckets = replay.buckets();
    let (sources, coverage) = (replay.journal.sources, &replay.journal.coverage);
    let last = sources.table.rows.iter().rfind(|row| row.file == 0).map_or(0, |row| row.main);
    let is_current = |tree: &Tree| tree.checksummed && tree.revision.low >= replay.revision();
    let is_old = |row: &Row| row.file != 0 && !coverage.select(row.trees).any(is_current);
    let (mut dropped, mut by_loss) = (Vec::new(), BTreeMap::<usize, (Vec<usize>, u64)>::new());
    for (number, Verdict { state, .. }) in verdicts.iter().enumerate() {
        let span = match state.origin {
            _ if state.is_proven || !state.exists => continue,
            Origin::Write(write) if !replay.findings.replaced.contains_key(&write) => {
                replay.span_of(&replay.writes[write])
            }
            Origin::Row(row) if is_old(&sources.table.rows[row]) && !sources.has_conflict(row) => {
                Span::one(sources.table.rows[row].main)
            }
            _ => continue,
        };
        if span.high > last {
            continue;
        }
        let size = |span: Span| span.high - span.low + 1;
        let pieces = coverage.pieces(span).filter(|piece| piece.1 > replay.now.low);
        let loss =
            sources.losses.partition_point(|loss| Span::overlapping(&loss.rows).high < span.low);
        let (lease, length) = match state.origin {
            Origin::Row(row) => {
                let row = &sources.table.rows[row];
                (sources.table.read(row, |kv| kv.lease)?, row.length)
            }
            _ => (0, 0),
        };
        let has_expired =
            lease != 0 && !buckets.has_lease(lease) && buckets.are_intact(&[Bucket::Lease]);
        if has_expired
            || span.parts_of(&sources.spanned).next() == Some(span)
            || size(span) > 2 * pieces.map(|piece| size(piece.0)).sum::<i64>() + 1
        {
            dropped.push(number);
        } else if sources.losses.get(loss).is_some_and(|loss| loss.rows.start.main <= span.high) {
            let (puts, bytes) = by_loss.entry(loss).or_default();
            puts.push(number);
            *bytes += ROW_OVERHEAD + u64::from(length);
        }
    }
    for (loss, (puts, bytes)) in by_loss {
        // If the lost leaves cannot have held half of the puts, most of these keys were deleted.
        let is_overfull =
            |leaves| puts.len() as u64 > 2 * leaves * LEAF_ROWS && bytes > 2 * leaves * LEAF_BYTES;
        if sources.losses[loss].leaves.is_some_and(is_overfull) {
            dropped.extend(puts);
        }
    }
    for number in dropped {
        let Verdict { key, state, is_implausible } = &mut verdicts[number];
        // If the end of the WAL is lost, the input's rows may come from several moments.
        *is_implausible = sources.end_problem.is_none();
        // A guessed put may simply have failed, which leaves the input's row current.
        let earlier = key.map(|key| replay.state_without_guess(key));
        let earlier = earlier.filter(|earlier| matches!(earlier.origin, Origin::Row(row) if sources.table.rows[row].file == 0));
        *state = KeyState {
            is_questioned: true,
            ..earlier.unwrap_or(KeyState { exists: false, ..*state })
        };
    }
    Ok(())
}

/// Fills the key lists of the report.
pub(super) fn name_keys(
    timeline: &Timeline<'_>,
    verdicts: &[Verdict],
    report: &mut SalvageReport,
) -> Result<(), Error> {
    let replay = &timeline.replay;
    let (sources, keys) = (replay.journal.sources, &replay.journal.keys);
    let table = &sources.table;
    let newest = sources.newest_tree().map_or(0, |number| 1 << number);
    // Only a revision without a row can hide the deletion of a key.
    let missing = gaps(&table.rows, 0).last().map_or(0, |gap| gap.end.main);
    let last_loss = missing.max(sources.buckets.compacted() + 1);
    let free_pages_are_recent = free_pages_are_recent(replay)?;
    // Whether the last request for each key is a delete.
    let mut ends_in_delete = vec![false; keys.all().len()];
    for write in &replay.writes {
        ends_in_delete[write.key.index()] = write.record.is_none();
    }
    for Verdict { key, state, is_implausible } in verdicts {
        let is_disputed = key.is_some_and(|key| timeline.disputed_keys.contains(&key));
        let (revision, row) = match state.origin {
            Origin::None => (0, None),
            Origin::Row(row) => (table.rows[row].main, Some(&table.rows[row])),
            Origin::Write(write) => (replay.revision_of(&replay.writes[write]), None),
        };
        let is_suspect = !state.is_proven
            && state.exists
            && row.is_none_or(|row| row.trees & newest == 0)
            && replay.unlogged_revisions().any(|span| {
                !span.after(revision).intersect(Span::at_most(last_loss - 1)).is_empty()
            });
        let is_renumbered = matches!(state.origin, Origin::Write(write) if {
            let write = &replay.writes[write];
            write.record.is_some_and(|record| !record.counters_are_exact || replay.span_of(write).exact().is_none())
        });
        let list = match (is_disputed || state.is_questioned, is_suspect) {
            (true, _) if !state.exists => &mut report.missing_keys,
            (false, true)
                if free_pages_are_recent
                    && row.is_some_and(|row| row.source == Source::OrphanPage) =>
            {
                &mut report.unconfirmed_keys
            }
            (true, _) | (_, true) => &mut report.uncertain_keys,
            _ if state.is_disputed => &mut report.corrected_keys,
            _ if state.exists && is_renumbered => &mut report.renumbered_keys,
            _ => continue,
        };
        let is_deleted = !state.exists
            && !is_disputed
            && state.is_questioned
            && (*is_implausible || key.is_some_and(|key| ends_in_delete[key.index()]));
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

/// Counts the recovered keys that an unverified revision may have changed or deleted, apart from
/// those that the report names as uncertain.
pub(super) fn count_unproven(
    replay: &Replay<'_>,
    verdicts: &[Verdict],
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
    for Verdict { key, state, .. } in verdicts {
        match (key, state.origin) {
            (Some(key), _) if is_unproven(*state) => {
                count += u64::from(!report.uncertain_keys.contains(keys.name(*key)));
            }
            (None, Origin::Row(row)) if !state.exists => drop(left_out.insert(row)),
            _ => {}
        }
    }
    for number in replay.journal.unlogged_puts(replay.now.low)? {
        let row = &table.rows[number];
        if row.length > 0 && !left_out.contains(&number) && is_unproven(replay.state_of_row(number))
        {
            count += u64::from(!table.read(row, |kv| report.uncertain_keys.contains(kv.key))?);
        }
    }
    Ok(count)
}

/// Names the keys of the rows on which two sources disagree.
fn name_differing_rows(replay: &Replay<'_>, report: &mut SalvageReport) -> Result<(), Error> {
    let (sources, findings) = (replay.journal.sources, &replay.findings);
    let table = &sources.table;
    for write in findings.omitted.iter().map(|write| &replay.writes[*write]) {
        report.corrected_keys.add(replay.journal.keys.name(write.key), replay.revision_of(write));
    }
    for (write, row) in &findings.replaced {
        let key = replay.journal.keys.name(replay.writes[*write].key);
        report.corrected_keys.add(key, table.rows[*row].main);
        // The replay of compacted revisions starts from a state that no database has.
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
        let is_settled = findings.confirmed[number]
            || findings.overruled.contains(&number)
            || !dropped.is_evidence()
            || table.has_zeroed_sectors(dropped)?;
        let list = if is_settled { &mut report.corrected_keys } else { &mut report.uncertain_keys };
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
fn free_pages_are_recent(replay: &Replay<'_>) -> Result<bool, Error> {
    let (sources, keys) = (replay.journal.sources, &replay.journal.keys);
    let start = replay.unlogged_revisions().map(|span| span.high).max().unwrap_or(UNBOUNDED);
    let mut older = HashSet::new();
    for row in sources.free_rows.iter().filter(|row| row.main <= start) {
        // The WAL does not name the keys that a lease took with it.
        sources.table.read(row, |kv| older.extend((kv.lease == 0).then(|| kv.key.to_vec())))?;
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
