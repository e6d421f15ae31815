//! Removes the history that damage has made inconsistent.
//!
//! A read or a watch below a lost revision would silently return wrong results. The snapshot is
//! therefore compacted up to the last loss, and such requests fail instead.

use std::collections::BTreeSet;

use super::SalvageReport;
use crate::recovery::Error;
use crate::recovery::database::has_zeroed_sectors;
use crate::recovery::links::{NEVER, link};
use crate::recovery::rows::{Status, Table, gaps};
use crate::recovery::span::Span;

/// Compacts the table at `report.compacted` or later, and counts what remains. Returns the leases
/// that live keys use.
pub(super) fn settle(
    table: &mut Table<'_>,
    inexact_through: i64,
    report: &mut SalvageReport,
) -> Result<BTreeSet<i64>, Error> {
    let links = link(table, &table.rows)?;
    let mut compacted = report.compacted.max(inexact_through).max(links.last_break);
    if let Some(gap) = gaps(&table.rows, compacted).last() {
        compacted = Span::overlapping(gap).high;
    }
    if table.rows.last().map_or(1, |row| row.main) < report.revision {
        // etcd then takes its revision from the compaction.
        compacted = report.revision;
    }
    if compacted > report.compacted {
        report.compacted = compacted;
        report.problems.push(format!(
            "the history up to revision {compacted} is incomplete, so the snapshot is compacted \
             there"
        ));
    }
    let (mut kept, mut leases, mut zeroed) = (0, BTreeSet::new(), 0);
    for (number, next) in links.next.into_iter().enumerate() {
        let row = table.rows[number];
        if next != NEVER && table.rows[next as usize].main <= compacted
            || row.status == Status::Superseded
            || row.tombstone && row.main < compacted
        {
            continue;
        }
        table.rows[kept] = row;
        kept += 1;
        report.rows.add(row.source, row.status == Status::Confirmed);
        if next != NEVER || row.tombstone || row.length == 0 {
            continue;
        }
        report.keys += 1;
        let is_zeroed = row.status != Status::Confirmed && has_zeroed_sectors(table, &row)?;
        zeroed += u64::from(is_zeroed);
        table.read(&row, |kv| {
            leases.extend((kv.lease != 0).then_some(kv.lease));
            if is_zeroed {
                report.uncertain_keys.add(kv.key, row.main);
            }
        })?;
    }
    table.rows.truncate(kept);
    if zeroed > 0 {
        report.problems.push(format!("values in which disk sectors read as zeros: {zeroed}"));
    }
    Ok(leases)
}
