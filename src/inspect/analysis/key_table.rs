//! Keeps state for each key of a database without copying the keys.

use super::{RowId, Rows};
use crate::analysis::HashIndex;
use crate::inspect::HistoryError;
use crate::inspect::keyspace::history::Row;

/// Maps keys to values. Keys are compared in the file, so memory is independent of their length.
pub(super) struct KeyTable<'r, V> {
    rows: &'r Rows<'r>,
    index: HashIndex,
    entries: Vec<(RowId, V)>,
}

impl<'r, V: Default> KeyTable<'r, V> {
    pub(super) fn new(rows: &'r Rows<'r>) -> Self {
        Self { rows, index: HashIndex::default(), entries: Vec::new() }
    }

    /// Returns the value for a row's key, and whether this is the first row of that key.
    pub(super) fn entry(&mut self, row: &Row<'_>) -> Result<(&mut V, bool), HistoryError> {
        let hash = self.index.hash(row.kv.key);
        let found = self.find(hash, row.kv.key)?;
        let number = found.unwrap_or_else(|| {
            self.entries.push((RowId::of(row), V::default()));
            self.index.push(hash)
        });
        Ok((&mut self.entries[number].1, found.is_none()))
    }

    /// Returns the first row and the value of a key.
    pub(super) fn get_mut(&mut self, key: &[u8]) -> Result<Option<&mut (RowId, V)>, HistoryError> {
        Ok(self.find(self.index.hash(key), key)?.map(|number| &mut self.entries[number]))
    }

    /// Returns the first row and the value of each key, in insertion order.
    pub(super) fn into_entries(self) -> Vec<(RowId, V)> {
        self.entries
    }

    fn find(&self, hash: u32, key: &[u8]) -> Result<Option<usize>, HistoryError> {
        self.index
            .find(hash, |number| self.rows.read(self.entries[number].0, |row| row.kv.key == key))
    }
}
