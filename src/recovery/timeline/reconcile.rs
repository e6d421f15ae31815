//! Compares the proven writes of one revision with its stored rows.
//!
//! A difference is either a corrupt row or a replay that went wrong. Corruption changes bytes in
//! place. A wrong replay shifts the revisions, so that the row belongs to another entry.

use std::collections::{BTreeMap, BTreeSet};

use super::{ReplayedWrite, TimelineReplay};
use crate::recovery::Error;
use crate::recovery::span::Span;

/// How a replay compares with the stored data. Rows are positions in the table.
#[derive(Default)]
pub(in crate::recovery) struct Findings {
    /// Whether the WAL has the content of each row.
    pub(in crate::recovery) confirmed: Vec<bool>,
    /// The rows that an exact replay corrected or removed.
    pub(in crate::recovery) overruled: BTreeSet<usize>,
    /// The row that each correcting write replaces.
    pub(in crate::recovery) replaced: BTreeMap<usize, usize>,
    /// The number of overruled rows that differ by more than overwritten bytes.
    pub(in crate::recovery) rewritten: u64,
    /// The writes whose row a tree lacks, although it seems to hold that whole revision.
    pub(in crate::recovery) omitted: Vec<usize>,
    /// The rows that contradict the WAL and were kept.
    pub(in crate::recovery) disputed_rows: BTreeSet<usize>,
    /// The steps that contradict the stored rows.
    pub(super) disputed_steps: Vec<usize>,
    /// What the other buckets have differently.
    pub(in crate::recovery) buckets: BTreeSet<&'static str>,
}

impl TimelineReplay<'_> {
    /// Checks the writes from `first` on. With `is_whole`, they are all writes of `revision`.
    pub(super) fn reconcile(
        &mut self,
        first: usize,
        revision: i64,
        is_whole: bool,
    ) -> Result<(), Error> {
        let table = &self.journal.sources.table;
        let keys = &self.journal.keys;
        let stored = table.rows_of(revision);
        let is_complete = self.journal.coverage.horizon(Span::one(revision)) == 0;
        for (number, sub) in (first..self.writes.len()).zip(0..) {
            self.writes[number].sub = sub;
            self.writes[number].is_exact = is_whole;
            let write = self.writes[number];
            let row = if is_whole {
                let found = table.rows[stored.clone()].binary_search_by_key(&sub, |row| row.sub);
                found.ok().map(|offset| stored.start + offset)
            } else {
                let all = keys.rows(write.key);
                let rest = &all[all.partition_point(|row| (*row as usize) < stored.start)..];
                let same = rest.iter().map(|row| *row as usize).take_while(|row| *row < stored.end);
                same.into_iter().find(|row| {
                    !self.findings.confirmed[*row]
                        && table.rows[*row].tombstone == write.record.is_none()
                })
            };
            match row {
                Some(row) => self.check_row(number, row)?,
                None if is_complete && write.has_row && self.checksummed => {
                    self.findings.omitted.push(number)
                }
                None if is_complete && write.has_row => {
                    self.findings.disputed_steps.push(write.step as usize)
                }
                None => {}
            }
        }
        let count = (self.writes.len() - first) as u32;
        for row in stored.filter(|row| is_whole && table.rows[*row].sub >= count) {
            if self.checksummed || !table.rows[row].is_evidence() {
                if table.rows[row].is_evidence() {
                    self.findings.rewritten += 1;
                }
                self.findings.overruled.insert(row);
            } else {
                self.findings.disputed_rows.insert(row);
            }
        }
        Ok(())
    }

    fn check_row(&mut self, number: usize, row: usize) -> Result<(), Error> {
        let table = &self.journal.sources.table;
        let keys = &self.journal.keys;
        let stored = &table.rows[row];
        let write = self.writes[number];
        let (lease, counters) = table.read(stored, |kv| (kv.lease, (kv.create, kv.version)))?;
        let content = || if stored.tombstone { None } else { Some((keys.digest(row), lease)) };
        let same_content = keys.key_of_row(row) == Some(write.key)
            && write.record.map(|record| (record.digest, record.lease)) == content();
        let same_counters = write.record.is_none_or(|record| {
            !record.counters_are_exact || (record.create, record.version) == counters
        });
        let must_yield = self.checksummed || !stored.is_evidence();
        if same_content && (same_counters || !must_yield) {
            self.findings.confirmed[row] = true;
            self.writes[number].is_stored = true;
            if !same_counters {
                // Either this row or the previous row of the key is corrupt.
                self.findings.disputed_rows.insert(row);
            }
            return Ok(());
        }
        let is_overwritten = !self.settings.prefer_trees && self.is_overwritten(&write, row)?;
        if !is_overwritten && !must_yield {
            self.findings.disputed_steps.push(write.step as usize);
            self.findings.disputed_rows.insert(row);
            return Ok(());
        }
        if !is_overwritten && stored.is_evidence() {
            self.findings.rewritten += 1;
        }
        self.findings.overruled.insert(row);
        self.findings.replaced.insert(number, row);
        let write = &mut self.writes[number];
        write.sub = stored.sub;
        write.is_exact = true;
        if let Some(record) = &mut write.record
            && !record.counters_are_exact
            && !stored.tombstone
        {
            (record.create, record.version) = counters;
            record.counters_are_exact = stored.is_evidence();
        }
        Ok(())
    }

    /// Returns whether a row looks like the row of `write` with some bytes overwritten.
    fn is_overwritten(&mut self, write: &ReplayedWrite, row: usize) -> Result<bool, Error> {
        let table = &self.journal.sources.table;
        let stored = &table.rows[row];
        let key = self.journal.keys.name(write.key);
        let mut values = std::mem::take(&mut self.values);
        let value = write.record.map(|record| self.value(&record, &mut values)).transpose()?;
        self.values = values;
        let is_similar = table.read(stored, |kv| {
            let bytes = value.as_deref().unwrap_or_default();
            (kv.key.len(), kv.value.len(), stored.tombstone)
                == (key.len(), bytes.len(), value.is_none())
                && (kv.key == key || kv.value == bytes)
        })?;
        let step = write.step as usize;
        let writers = self.journal.writers(row, 0..self.journal.steps.len(), &self.bounds);
        Ok(is_similar
            && writers.is_none_or(|writers| {
                writers == (step, step) || (self.checksummed && stored.tombstone)
            }))
    }
}
