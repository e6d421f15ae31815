//! Removes the history that damage has made inconsistent.
//!
//! A read or a watch below a lost revision would silently return wrong results. The snapshot is
//! therefore compacted up to the last loss, and such requests fail instead.

use std::collections::BTreeSet;

use super::report::Weight;
use super::{SalvageReport, estimate};
use crate::inspect::verify::{ZeroScan, Zeros};
use crate::recovery::Error;
use crate::recovery::database::LostPages;
use crate::recovery::links::{NEVER, link};
use crate::recovery::rows::{Status, Table, gaps};
use crate::recovery::span::Span;

/// Compacts the table at `report.compacted` or later, and counts what remains. Returns the leases
/// that live keys use.
pub(super) fn settle(
    table: &mut Table<'_>,
    losses: &[LostPages],
    inexact_through: i64,
    report: &mut SalvageReport,
) -> Result<BTreeSet<i64>, Error> {
    let links = link(table, &table.rows)?;
    report.estimated_lost_keys = estimate::lost_keys(losses, &table.rows, &links.next, report);
    let mut compacted = report.compacted.max(inexact_through).max(links.last_break);
    if let Some(gap) = gaps(&table.rows, compacted).last() {
        compacted = Span::overlapping(gap).high;
    }
    if table.rows.last().map_or(1, |row| row.main) < report.revision {
        // No row has the last revision, so compact there. etcd then takes its revision from the
        // compaction.
        compacted = report.revision;
    }
    if compacted > report.compacted {
        report.compacted = compacted;
        report.add_problem(Weight::History, format!(
            "the history up to revision {compacted} is incomplete, so the snapshot is compacted \
             there"
        ));
    }
    let mut kept = 0;
    let mut leases = BTreeSet::new();
    let mut scan = ZeroScan::new();
    for (number, next) in links.next.into_iter().enumerate() {
        let row = table.rows[number];
        let is_replaced = next != NEVER && table.rows[next as usize].main <= compacted;
        let is_old_tombstone = row.tombstone && row.main < compacted;
        if is_replaced || is_old_tombstone || row.status == Status::Superseded {
            continue;
        }
        table.rows[kept] = row;
        kept += 1;
        report.rows.add(row.source, row.status == Status::Confirmed);
        let is_current = next == NEVER && !row.tombstone && row.length > 0;
        if is_current {
            report.keys += 1;
        }
        table.read(&row, |kv| {
            if is_current && kv.lease != 0 {
                leases.insert(kv.lease);
            }
            let zeros = match row.zeros(&kv) {
                zeros if zeros.is_suspect() && row.status == Status::Confirmed => Zeros::Harmless,
                zeros => zeros,
            };
            scan.take(kv.key, zeros, row.main);
        })?;
    }
    table.rows.truncate(kept);
    scan.damaged().for_each(|(key, revision)| report.uncertain_keys.add(key, *revision));
    let zeroed = scan.damaged().count();
    if zeroed > 0 {
        report.add_problem(
            Weight::Keys,
            format!("values in which disk sectors read as zeros: {zeroed}"),
        );
    }
    Ok(leases)
}
