//! Compares replayed rows with the database, to tell corrupt rows from a replay that went wrong.

use super::KeyList;
use crate::mvcc::{KeyValue, Revision};
use crate::recovery::Error;
use crate::recovery::rows::{Row, Source, Table};
use crate::recovery::scratch::Spill;
use crate::store::FreshRow;

/// How the intact part of the tree compares with a replay.
#[derive(Debug, Default)]
pub(super) struct Agreement {
    equal: u64,
    /// Rows that differ in content but not in size, as overwritten bytes do.
    corrupt: u64,
    /// Rows that differ in size, or that the replay did not produce.
    pub(super) conflicting: u64,
    last_differs: bool,
    pub(super) corrected: KeyList,
}

impl Agreement {
    /// Returns whether the replay describes another history than the database.
    ///
    /// Damage is local. A request that is replayed wrongly shifts all later revisions.
    pub(super) fn diverged(&self) -> bool {
        let different = self.corrupt + self.conflicting;
        different > 1 + self.equal || self.last_differs && (self.conflicting > 0 || different > 2)
    }
}

/// Turns replayed rows into table rows. It reuses the database's bytes where they are equal.
pub(super) struct Comparison<'t, 'i> {
    table: &'t Table<'i>,
    /// The table rows that the replay has not reached yet.
    rest: &'t [Row],
    /// The replay started from an incomplete state, so its version numbers may be too low.
    lossy_base: bool,
    pub(super) spill: Spill,
    pub(super) rows: Vec<Row>,
    pub(super) agreement: Agreement,
}

impl<'t, 'i> Comparison<'t, 'i> {
    /// Starts with the rows above `revision`.
    pub(super) fn new(table: &'t Table<'i>, revision: i64, spill: Spill) -> Self {
        let rest = &table.rows[table.count_through(revision)..];
        let lossy_base =
            revision > 1 && table.holes.0.first().is_some_and(|hole| hole.start.main <= revision);
        Self { table, rest, lossy_base, spill, rows: Vec::new(), agreement: Agreement::default() }
    }

    fn is_trusted(&self, row: &Row) -> bool {
        row.source == Source::Tree && !self.table.holes.contains(row)
    }

    /// Counts the remaining table rows below `revision` as not produced by the replay.
    pub(super) fn skip_to(&mut self, revision: Revision) {
        while let Some((row, rest)) = self.rest.split_first()
            && row.revision() < revision
        {
            self.rest = rest;
            if self.is_trusted(row) {
                self.agreement.conflicting += 1;
                self.agreement.last_differs = true;
            }
        }
    }

    pub(super) fn add(&mut self, replayed: FreshRow<'_>) -> Result<(), Error> {
        let revision = Revision::new(replayed.main, replayed.sub.into());
        self.skip_to(revision);
        if let Some((stored, rest)) = self.rest.split_first()
            && stored.revision() == revision
        {
            self.rest = rest;
            let decoded = || KeyValue::decode(replayed.encoded).unwrap_or_default();
            let same_write = |old: KeyValue<'_>| {
                let new = decoded();
                stored.tombstone == replayed.tombstone
                    && (old.key, old.value, old.lease) == (new.key, new.value, new.lease)
            };
            let equal = *self.table.bytes(stored)? == *replayed.encoded
                || self.lossy_base && self.table.read(stored, same_write)?;
            if self.is_trusted(stored) {
                let agreement = &mut self.agreement;
                agreement.last_differs = !equal;
                match (equal, stored.length as usize == replayed.encoded.len()) {
                    (true, _) => agreement.equal += 1,
                    (false, true) => agreement.corrupt += 1,
                    (false, false) => agreement.conflicting += 1,
                }
            }
            if equal {
                self.rows.push(Row { confirmed: true, ..*stored });
                return Ok(());
            }
            self.agreement.corrected.add(decoded().key, replayed.main);
        }
        self.rows.push(self.spill.push(replayed, Source::Wal)?);
        Ok(())
    }
}
