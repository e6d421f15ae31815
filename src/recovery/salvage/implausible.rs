//! Leaves out the keys that another source suggests, but that were probably deleted.
//!
//! An old backup, or an old part of the WAL, can have a put from a range that the input has lost.
//! That put was either in a lost page, or it was deleted and compacted long before.

use std::collections::BTreeMap;

use super::verdict::KeyVerdict;
use crate::format::schema::Bucket;
use crate::recovery::Error;
use crate::recovery::database::RecoveredTree;
use crate::recovery::span::Span;
use crate::recovery::timeline::{KeyState, StateOrigin, TimelineReplay};

/// bbolt splits a leaf that exceeds both of these.
const LEAF_BYTES: u64 = 4096;
const LEAF_ROWS: u64 = 4;
/// The space that a row takes in a leaf besides its `KeyValue`: an element and a revision.
const ROW_OVERHEAD: u64 = 33;

/// The number of the input's file. The bases follow it.
const INPUT: u8 = 0;

/// The puts that one range of lost leaves would have to hold.
#[derive(Default)]
struct Claim {
    verdicts: Vec<usize>,
    bytes: u64,
}

impl Claim {
    /// If the lost leaves cannot have held half of the puts, most of these keys were deleted.
    fn overfills(&self, leaves: u64) -> bool {
        self.verdicts.len() as u64 > 2 * leaves * LEAF_ROWS && self.bytes > 2 * leaves * LEAF_BYTES
    }
}

/// Withdraws each unproven put that the input's lost pages are unlikely to have held.
pub(super) fn drop_implausible(
    replay: &TimelineReplay<'_>,
    verdicts: &mut [KeyVerdict],
) -> Result<(), Error> {
    let sources = replay.journal.sources;
    let buckets = replay.buckets();
    let last_row = sources.table.rows.iter().rfind(|row| row.file == INPUT);
    let last_revision = last_row.map_or(0, |row| row.main);
    let mut claims = BTreeMap::<usize, Claim>::new();
    for (number, verdict) in verdicts.iter_mut().enumerate() {
        let Some(revisions) = suggested_put(replay, &verdict.state) else { continue };
        // Keep a put after the input's last row, because the input says nothing about it.
        if revisions.high > last_revision {
            continue;
        }
        let mut lease = 0;
        let mut length = 0;
        if let StateOrigin::Row(row) = verdict.state.origin {
            let row = &sources.table.rows[row];
            lease = sources.table.read(row, |kv| kv.lease)?;
            length = row.length;
        }
        // Withdraw a put whose lease is gone, because the end of a lease deletes its keys.
        let has_expired =
            lease != 0 && !buckets.has_lease(lease) && buckets.are_intact(&[Bucket::Lease]);
        if has_expired || should_be_readable(replay, revisions) {
            withdraw(replay, verdict);
        } else if let Some(loss) = overlapping_loss(replay, revisions) {
            let claim = claims.entry(loss).or_default();
            claim.verdicts.push(number);
            claim.bytes += ROW_OVERHEAD + u64::from(length);
        }
    }
    for (loss, claim) in claims {
        if sources.losses[loss].leaves.is_some_and(|leaves| claim.overfills(leaves)) {
            for number in claim.verdicts {
                withdraw(replay, &mut verdicts[number]);
            }
        }
    }
    Ok(())
}

/// Returns the possible revisions of an unproven put that only the WAL or an old base has.
fn suggested_put(replay: &TimelineReplay<'_>, state: &KeyState) -> Option<Span> {
    if state.is_proven || !state.exists {
        return None;
    }
    let sources = replay.journal.sources;
    match state.origin {
        StateOrigin::None => None,
        // In these two cases, a second source has a row of that revision, with other bytes. Only
        // the content of the row is in doubt then, and not whether it was compacted.
        StateOrigin::Write(write) if replay.findings.replaced.contains_key(&write) => None,
        StateOrigin::Row(row) if sources.has_conflict(row) => None,
        StateOrigin::Write(write) => Some(replay.span_of(&replay.writes[write])),
        StateOrigin::Row(row) => {
            let row = &sources.table.rows[row];
            let is_current =
                |tree: &RecoveredTree| tree.checksummed && tree.revision.low >= replay.revision();
            // The input's own row, or that of a current backup, is more than a suggestion.
            if row.file == INPUT || replay.journal.coverage.select(row.trees).any(is_current) {
                return None;
            }
            Some(Span::one(row.main))
        }
    }
}

/// Returns whether a readable leaf would probably hold a current put from one of these revisions.
fn should_be_readable(replay: &TimelineReplay<'_>, revisions: Span) -> bool {
    let in_orphaned_leaves = revisions.parts_of(&replay.journal.sources.spanned).next();
    if in_orphaned_leaves == Some(revisions) {
        return true;
    }
    // The put's revision can be inexact, so ask whether the trees cover most of the candidates.
    let size = |span: Span| span.high - span.low + 1;
    let mut uncovered = 0;
    for (part, horizon) in replay.journal.coverage.pieces(revisions) {
        if horizon > replay.now.low {
            uncovered += size(part);
        }
    }
    // The covered ones must lead by two, so that a single revision never decides.
    size(revisions) > 2 * uncovered + 1
}

/// Returns the number of the input's first loss that has one of these revisions.
fn overlapping_loss(replay: &TimelineReplay<'_>, revisions: Span) -> Option<usize> {
    let losses = &replay.journal.sources.losses;
    let number = losses.partition_point(|loss| Span::overlapping(&loss.rows).high < revisions.low);
    (losses.get(number)?.rows.start.main <= revisions.high).then_some(number)
}

/// Takes a put out of the result, and marks its key for the report.
fn withdraw(replay: &TimelineReplay<'_>, verdict: &mut KeyVerdict) {
    let sources = replay.journal.sources;
    // If the end of the WAL is lost, the input's rows may come from several moments.
    verdict.is_implausible = sources.end_problem.is_none();
    verdict.state.exists = false;
    // A guessed put may simply have failed, which leaves the input's row current.
    if let Some(earlier) = verdict.key.map(|key| replay.state_without_guess(key))
        && let StateOrigin::Row(row) = earlier.origin
        && sources.table.rows[row].file == INPUT
    {
        verdict.state = earlier;
    }
    verdict.state.is_questioned = true;
}
