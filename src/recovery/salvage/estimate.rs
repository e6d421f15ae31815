//! Estimates how many keys were lost. Their names are gone, so the report cannot list them.
//!
//! The estimate tells a small loss from a disaster. It assumes that the lost pages resembled the
//! readable ones. For each range of lost pages:
//!
//! ```text
//! lost keys = estimated rows in the range
//!           * fraction of the nearby rows that are current
//!           * fraction of its revisions that are unverified
//!           - current rows that other sources have supplied
//! ```

use super::SalvageReport;
use crate::recovery::database::LostPages;
use crate::recovery::links::NEVER;
use crate::recovery::rows::{Row, RowSource};
use crate::recovery::span::{Span, UNBOUNDED};

/// The number of rows on each side of a loss that show how many of its rows were current.
const NEIGHBORS: usize = 100;

/// Returns `None` if keys may be lost and nothing suggests how many.
///
/// `next` links each row to the next row of its key.
pub(super) fn lost_keys(
    losses: &[LostPages],
    rows: &[Row],
    next: &[u32],
    report: &SalvageReport,
) -> Option<u64> {
    if report.lacks_rows {
        return None;
    }
    let spans = report.unverified_revisions.iter();
    let unverified: Vec<_> = spans
        .map(|range| Span::new(range.from, range.to.unwrap_or(UNBOUNDED).min(report.revision)))
        .filter(|span| !span.is_empty())
        .collect();
    let width = |span: Span| (span.high - span.low + 1) as f64;
    let position = |main: i64| rows.partition_point(|row| row.main < main);
    let is_current = |row: &usize| next[*row] == NEVER && !rows[*row].tombstone;
    let mut total = 0.0;
    for loss in losses {
        let span = Span::overlapping(&loss.rows).intersect(Span::at_most(report.revision));
        let unverified_count: f64 = span.parts_of(&unverified).map(width).sum();
        if unverified_count == 0.0 {
            continue;
        }
        let rows_inside = position(span.low)..position(span.high + 1);
        let nearby_rows = rows_inside.start.saturating_sub(NEIGHBORS)
            ..rows.len().min(rows_inside.end + NEIGHBORS);
        let current_count = nearby_rows.clone().filter(is_current).count();
        let current_fraction = current_count as f64 / nearby_rows.len().max(1) as f64;
        let parts = span.parts_of(&unverified);
        let supplied_rows = parts
            .flat_map(|part| position(part.low)..position(part.high + 1))
            .filter(|row| {
                matches!(rows[*row].source, RowSource::Base | RowSource::Wal | RowSource::Inferred)
            })
            .filter(is_current);
        let estimated_rows = loss.estimate? as f64;
        let expected = estimated_rows * current_fraction * unverified_count / width(span);
        total += (expected - supplied_rows.count() as f64).max(0.0);
    }
    let estimate = total.round() as u64;
    // Report 0 only if every revision is verified, because a stale page looks readable and can hide
    // a loss.
    let has_doubt = !unverified.is_empty() || !report.missing_revisions.is_empty();
    if estimate == 0 && has_doubt { None } else { Some(estimate) }
}
