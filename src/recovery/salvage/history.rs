//! Links the rows of each key, and removes the history that damage has made inconsistent.
//!
//! A read or a watch below a lost revision would silently return wrong results. The snapshot is
//! therefore compacted up to the last loss, and such requests fail instead.

use std::collections::BTreeSet;

use super::SalvageReport;
use crate::inspect::verify::LatestRows;
use crate::recovery::Error;
use crate::recovery::database::has_zeroed_sectors;
use crate::recovery::rows::{Row, Status, Table, gaps};
use crate::recovery::span::Span;

/// Marks a row that no later row of its key replaces.
pub(super) const NEVER: i64 = i64::MAX;

pub(super) struct Links {
    /// For each row, the revision of the next row of the same key.
    pub(super) replaced_at: Vec<i64>,
    /// The highest revision of a row that does not follow from the previous row of its key.
    last_break: i64,
}

pub(super) fn link(table: &Table<'_>, rows: &[Row]) -> Result<Links, Error> {
    let mut latest = LatestRows::new(rows.len() as u64);
    let mut links = Links { replaced_at: vec![NEVER; rows.len()], last_break: 0 };
    for (number, row) in rows.iter().enumerate() {
        table.read(row, |kv| {
            let previous = latest.replace(kv.key, number as u64, |other| {
                let other = other as usize;
                table.read(&rows[other], |old| {
                    (old.key == kv.key).then_some((other, old.create, old.version))
                })
            })?;
            if let Some((other, ..)) = previous {
                links.replaced_at[other] = row.main;
            }
            // A tombstone has version 0.
            let follows = match previous {
                Some((other, create, version @ 1..))
                    if rows[other].status != Status::Superseded =>
                {
                    row.tombstone || (kv.create, kv.version) == (create, version + 1)
                }
                _ => kv.version == 1,
            };
            if !follows {
                links.last_break = row.main;
            }
            Ok::<_, Error>(())
        })??;
    }
    Ok(links)
}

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
    for (number, replaced_at) in links.replaced_at.into_iter().enumerate() {
        let row = table.rows[number];
        if replaced_at <= compacted
            || row.status == Status::Superseded
            || row.tombstone && row.main < compacted
        {
            continue;
        }
        table.rows[kept] = row;
        kept += 1;
        report.rows.add(row.source, row.status == Status::Confirmed);
        if replaced_at != NEVER || row.tombstone || row.length == 0 {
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
