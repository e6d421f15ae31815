//! A hash table that holds state for each key of a database without copying the keys.

use super::{RowId, StoredRevisions};
use crate::inspect::HistoryError;
use crate::inspect::keyspace::history::RevisionRow;
use crate::keys::analysis::{HashIndex, OnProgress};

/// Maps each key to a `V`. The table stores row IDs and reads the keys from the file, so its memory
/// use does not depend on key length.
pub(super) struct KeyTable<'r, V> {
    rows: &'r StoredRevisions<'r>,
    index: HashIndex,
    entries: Vec<(RowId, V)>,
}

impl<'r, V: Default> KeyTable<'r, V> {
    pub(super) fn new(rows: &'r StoredRevisions<'r>) -> Self {
        Self { rows, index: HashIndex::default(), entries: Vec::new() }
    }

    /// Visits the wanted `rows`, newest first, each with the hash of its key. `rows` may come from
    /// a different database than the table's keys.
    ///
    /// The hash slots for a page's rows are prefetched together to hide cache misses.
    pub(super) fn scan(
        &mut self,
        rows: &StoredRevisions<'_>,
        wanted: impl Fn(&RevisionRow<'_>) -> bool,
        progress: OnProgress<'_>,
        mut visit: impl FnMut(&mut Self, &RevisionRow<'_>, u32) -> Result<(), HistoryError>,
    ) -> Result<(), HistoryError> {
        let mut hashes = Vec::new();
        rows.scan_pages(progress, |page| {
            let selected = page.iter().enumerate().filter(|(_, row)| wanted(row));
            hashes.extend(selected.map(|(at, row)| (at, self.index.hash(row.kv.key))));
            self.index.prefetch(hashes.iter().map(|(_, hash)| *hash));
            hashes.drain(..).try_for_each(|(at, hash)| visit(self, &page[at], hash))
        })
    }

    /// Returns the `V` for a row's key, and whether this call added the key to the table.
    pub(super) fn entry(&mut self, row: &RevisionRow<'_>) -> Result<(&mut V, bool), HistoryError> {
        self.hashed_entry(row, self.index.hash(row.kv.key))
    }

    /// Like `entry`, with the hash from this table's `scan`.
    pub(super) fn hashed_entry(
        &mut self,
        row: &RevisionRow<'_>,
        hash: u32,
    ) -> Result<(&mut V, bool), HistoryError> {
        let found = self.find(hash, row.kv.key)?;
        let number = found.unwrap_or_else(|| {
            self.entries.push((RowId::of(row), V::default()));
            self.index.push(hash)
        });
        Ok((&mut self.entries[number].1, found.is_none()))
    }

    /// Returns the row that added `key` to the table, and the key's `V`.
    pub(super) fn get_mut(
        &mut self,
        key: &[u8],
        hash: u32,
    ) -> Result<Option<&mut (RowId, V)>, HistoryError> {
        Ok(self.find(hash, key)?.map(|number| &mut self.entries[number]))
    }

    /// Returns the row that added each key and the key's `V`, in insertion order.
    pub(super) fn into_entries(self) -> Vec<(RowId, V)> {
        self.entries
    }

    fn find(&self, hash: u32, key: &[u8]) -> Result<Option<usize>, HistoryError> {
        self.index
            .find(hash, |number| self.rows.read(self.entries[number].0, |row| row.kv.key == key))
    }
}
