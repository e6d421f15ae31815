//! Merges the rows of a base into the table.

use super::TreeCoverage;
use crate::recovery::Error;
use crate::recovery::links::{NEVER, link};
use crate::recovery::rows::{self, Row, Table};

/// Returns each row that was kept, with a row that contradicts it. `base` has a bit for each tree
/// of the base.
pub(super) fn merge(
    table: &mut Table<'_>,
    coverage: &TreeCoverage<'_>,
    mut rows: Vec<Row>,
    base: u32,
) -> Result<Vec<(Row, Row)>, Error> {
    let mut conflicts = Vec::new();
    let mut next = 0;
    let mut added = 0;
    for number in 0..rows.len() {
        let new = rows[number];
        next += table.rows[next..].iter().take_while(|old| old.revision() < new.revision()).count();
        let Some(&old) = table.rows.get(next).filter(|old| old.revision() == new.revision()) else {
            rows[added] = new;
            added += 1;
            continue;
        };
        let rank = |row: &Row| {
            let checksummed = coverage.select(row.trees).any(|tree| tree.checksummed);
            let is_plausible = row.is_evidence() && !table.has_zeroed_sectors(row)?;
            Ok::<_, Error>((is_plausible, checksummed, row.trees != 0))
        };
        let differs = table.bytes(&old)? != table.bytes(&new)?;
        let prefers_new = if differs { rank(&new)? > rank(&old)? } else { !old.is_evidence() };
        let (kept, dropped) = if prefers_new { (new, old) } else { (old, new) };
        if differs {
            conflicts.push((kept, dropped));
        }
        table.rows[next] = Row { trees: old.trees | new.trees, ..kept };
    }
    rows.truncate(added);
    rows::merge(&mut table.rows, rows);

    // Also find the keys that one side has changed, and that the other side shows unchanged.
    let is_denied = |row: &Row, trees: u32| {
        let lacking = match (row.trees & base, row.trees & !base) {
            (0, 1..) => base,
            (1.., 0) => !base,
            _ => 0,
        };
        coverage.select(lacking & trees).any(|tree| tree.covers(row.main))
    };
    if table.rows.iter().any(|row| is_denied(row, u32::MAX)) {
        let links = link(table, &table.rows)?;
        for (row, next) in table.rows.iter().zip(links.next).filter(|(_, next)| *next != NEVER) {
            let next = &table.rows[next as usize];
            if row.is_evidence() && !row.tombstone && is_denied(next, row.trees) {
                conflicts.push((*next, *row));
            }
        }
    }
    Ok(conflicts)
}
