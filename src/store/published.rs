//! The rows that one published batch added.

use std::fmt;
use std::sync::Arc;

use super::rows::Rows;

/// The rows that one [`StoreWriter::publish`](super::StoreWriter::publish) call added, in revision
/// order.
///
/// Cloning is cheap. Drop the value soon, because it keeps the whole row buffer alive.
#[derive(Clone)]
pub struct PublishedRows {
    pub(super) rows: Arc<Rows>,
    pub(super) from: usize,
    pub(super) to: usize,
}

/// A row in its stored encoding.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PublishedRow<'f> {
    pub main: i64,
    pub sub: u32,
    pub tombstone: bool,
    /// The encoded `mvccpb.KeyValue`. For a tombstone, it contains only the key.
    pub encoded: &'f [u8],
}

impl PublishedRows {
    pub fn len(&self) -> usize {
        self.to - self.from
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.to == self.from
    }

    pub fn iter(&self) -> impl Iterator<Item = PublishedRow<'_>> {
        (self.from..self.to).filter_map(|at| self.rows.get(at)).map(|row| PublishedRow {
            main: row.id.main,
            sub: row.id.sub,
            tombstone: row.id.tombstone,
            encoded: &row.value,
        })
    }
}

impl fmt::Debug for PublishedRows {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter().map(|row| (row.main, row.sub, row.tombstone))).finish()
    }
}
