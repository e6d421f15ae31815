//! Links the rows of each key, and removes the history that damage has made inconsistent.
//!
//! A read or a watch below a lost revision would silently return wrong results. The snapshot is
//! therefore compacted up to the last loss, and such requests fail instead.

use std::collections::BTreeSet;

use super::SalvageReport;
use crate::inspect::verify::LatestRows;
use crate::recovery::Error;
use crate::recovery::database::Database;
use crate::recovery::rows::{Source, Table};

/// Marks a row that no later row of its key replaces.
pub(super) const NEVER: i64 = i64::MAX;

pub(super) struct Links {
    /// For each row, the revision of the next row of the same key.
    pub(super) replaced_at: Vec<i64>,
    /// The highest revision of a row that does not follow from the previous row of its key.
    last_break: i64,
}

pub(super) fn link(table: &Table<'_>) -> Result<Links, Error> {
    let mut latest = LatestRows::new(table.rows.len() as u64);
    let mut links = Links { replaced_at: vec![NEVER; table.rows.len()], last_break: 0 };
    for (number, row) in table.rows.iter().enumerate() {
        table.read(row, |kv| {
            let previous = latest.replace(kv.key, number as u64, |other| {
                let other = other as usize;
                table.read(&table.rows[other], |old| {
                    (old.key == kv.key).then_some((other, old.create, old.version))
                })
            })?;
            if let Some((other, ..)) = previous {
                links.replaced_at[other] = row.main;
            }
            // A tombstone has version 0.
            let follows = match previous {
                Some((_, create, version @ 1..)) => {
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

/// Compacts the table and counts what remains. Returns the leases that live keys use.
pub(super) fn settle(
    database: &mut Database<'_>,
    report: &mut SalvageReport,
) -> Result<BTreeSet<i64>, Error> {
    let original = database.buckets.compacted();
    let table = &mut database.table;
    let links = link(table)?;
    let last_gap =
        table.gaps(original).last().map_or(0, |gap| gap.end.main - i64::from(gap.end.sub == 0));
    let compacted = original.max(last_gap).max(links.last_break);
    if compacted > original {
        report.problems.push(format!(
            "the history up to revision {compacted} is incomplete, so the snapshot is compacted \
             there"
        ));
    }
    let (mut kept, mut leases) = (0, BTreeSet::new());
    for (number, replaced_at) in links.replaced_at.into_iter().enumerate() {
        let row = table.rows[number];
        if replaced_at <= compacted || row.tombstone && row.main < compacted {
            continue;
        }
        table.rows[kept] = row;
        kept += 1;
        report.rows.add(row.source, row.confirmed);
        if replaced_at != NEVER || row.tombstone || row.length == 0 {
            continue;
        }
        report.keys += 1;
        let uncertain = match row.source {
            Source::Inferred => true,
            Source::DamagedPage if !row.confirmed => true,
            // A free page can hold a put whose tombstone was compacted or lost.
            _ => row.main <= compacted && table.holes.contains(&row),
        };
        table.read(&row, |kv| {
            leases.extend((kv.lease != 0).then_some(kv.lease));
            if uncertain {
                report.uncertain_keys.add(kv.key, row.main);
            }
        })?;
    }
    table.rows.truncate(kept);
    database.buckets.set_compacted(compacted);
    (report.compacted, report.revision) = (compacted, database.last_revision());
    Ok(leases)
}
