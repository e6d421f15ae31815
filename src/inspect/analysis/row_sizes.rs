//! Reads the size of every row for `top`, and finds the newest row of each key.

use std::cell::Cell;
use std::hash::RandomState;

use super::StoredRevisions;
use super::defrag_size::stored_size;
use super::rows::is_put;
use crate::format::bolt::{Page, Pgid};
use crate::format::mvcc::Revision;
use crate::inspect::HistoryError;
use crate::inspect::keyspace::history::RevisionRow;
use crate::inspect::keyspace::row_table::{Fingerprint, LeafChunk, RowTable};
use crate::keys::analysis::KeySelector;

/// Keep this struct small, because ten million of them must fit in memory.
pub(super) struct RowSize {
    pub(super) key: Fingerprint,
    /// The length of the key and the value. bbolt limits a row to 32 bits.
    pub(super) bytes: u32,
    /// What the revision and the encoding add to `bytes`.
    overhead: u8,
    pub(super) kind: RowKind,
    pub(super) is_selected: bool,
    /// Set by the caller.
    pub(super) is_newest: Cell<bool>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RowKind {
    Put,
    Tombstone,
    /// The row that `--bump-revision` adds.
    EmptyKey,
}

impl RowSize {
    pub(super) fn stored_bytes(&self) -> u64 {
        u64::from(self.bytes) + u64::from(self.overhead)
    }

    pub(super) fn is_live(&self) -> bool {
        self.is_newest.get() && self.kind == RowKind::Put
    }
}

pub(super) struct LeafPlace {
    pub(super) page: Pgid,
    /// The leaf's position in the tree. See [`Parts`](crate::format::bolt::Parts).
    part: usize,
    last: Revision,
}

pub(super) type SizeTable = RowTable<LeafPlace, RowSize>;

pub(super) fn size(row: &RevisionRow<'_>) -> u64 {
    (row.kv.key.len() + row.kv.value.len()) as u64
}

pub(super) fn read_sizes(
    rows: &StoredRevisions<'_>,
    selector: &KeySelector,
) -> Result<SizeTable, HistoryError> {
    let history = &rows.history;
    let Some(leaves) = &history.leaves else { return RowTable::new(Vec::new()) };
    let seed = RandomState::new();
    // A walk in key order gives an error with the location of rows that are out of order.
    let check_order = || history.each(|_| Ok(()));
    let read = |page: &Page<'_>, part: usize, sizes: &mut Vec<RowSize>| {
        let mut last = None;
        for element in 0..page.count() {
            let row = history.row(page, element)?;
            if last.replace(row.bucket_key) >= Some(row.bucket_key) {
                check_order()?;
            }
            sizes.push(RowSize {
                key: Fingerprint::new(&seed, row.kv.key),
                bytes: size(&row) as u32,
                overhead: (stored_size(&row) - size(&row)) as u8,
                kind: if row.bucket_key.tombstone {
                    RowKind::Tombstone
                } else if is_put(&row) {
                    RowKind::Put
                } else {
                    RowKind::EmptyKey
                },
                is_selected: selector.contains(row.kv.key),
                is_newest: Cell::new(false),
            });
        }
        let last = last.map(|row| row.revision).unwrap_or_default();
        Ok::<_, HistoryError>(LeafPlace { page: page.id(), part, last })
    };
    let chunks = leaves.parts().in_file_order(LeafChunk::default, |chunk, part| {
        leaves.pages::<HistoryError>(part, |page| {
            chunk.add(page, |sizes| read(page, part, sizes));
            Ok(())
        })
    });
    let table = chunks.and_then(RowTable::new).map_err(|error| history.first_fault(error))?;
    if !table.leaves.is_sorted_by(|a, b| a.facts.last < b.first && a.facts.part <= b.facts.part) {
        check_order()?;
    }
    Ok(table)
}
