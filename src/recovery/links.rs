//! Links each row to the next row of the same key.

use super::Error;
use super::rows::{Row, Status, Table};
use crate::format::mvcc::KeyLocationSet;

/// Marks a row that no later row of its key replaces.
pub(super) const NEVER: u32 = u32::MAX;

pub(super) struct Links {
    /// For each row, the position of the next row of the same key.
    pub(super) next: Vec<u32>,
    /// The highest revision of a row that does not follow from the previous row of its key.
    pub(super) last_break: i64,
}

pub(super) fn link(table: &Table<'_>, rows: &[Row]) -> Result<Links, Error> {
    let mut latest = KeyLocationSet::new(rows.len() as u64);
    let mut links = Links { next: vec![NEVER; rows.len()], last_break: 0 };
    for (number, row) in rows.iter().enumerate() {
        table.read(row, |kv| {
            let previous = latest.replace(kv.key, number as u64, |other| {
                let other = other as usize;
                table.read(&rows[other], |old| {
                    (old.key == kv.key).then_some((other, old.create, old.version))
                })
            })?;
            if let Some((other, ..)) = previous {
                links.next[other] = number as u32;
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
