//! Predicts the size of a defragmented database.
//!
//! Defragmentation copies rows in order and fills each page to 90%. A leaf holds at least two rows.
//! If those rows exceed one page, the leaf uses overflow pages. The overhead therefore depends on
//! the row sizes, and this module simulates the packing instead of applying a fixed factor.

use crate::format::bolt::{self, Tx};
use crate::format::mvcc::Revision;
use crate::format::schema::Bucket;
use crate::inspect::keyspace::history::RevisionRow;

/// The size of a page header, and of an element header.
const HEADER: u64 = 16;
/// The size of a branch element with a revision as its key.
const BRANCH_ELEMENT: u64 = HEADER + Revision::LENGTH as u64;
/// The pages that every defragmented file has: two meta pages, the root bucket, and the pages that
/// the first commit frees.
const FIXED_PAGES: u64 = 5;

/// Simulates how defragmentation packs one bucket, and counts the pages.
#[derive(Debug, Clone, Default)]
pub(super) struct Packer {
    page_size: u64,
    leaves: u64,
    leaf_pages: u64,
    open_rows: u64,
    open_bytes: u64,
}

impl Packer {
    pub(super) fn new(tx: &Tx<'_>) -> Self {
        Self { page_size: tx.reader().page_size().into(), ..Self::default() }
    }

    /// Adds a row whose key and value take `bytes` in total.
    pub(super) fn add(&mut self, bytes: u64) {
        let element = HEADER + bytes;
        if self.open_rows >= 2 && self.open_bytes + element > self.capacity() {
            self.close_leaf();
        }
        self.open_rows += 1;
        self.open_bytes += element;
    }

    /// Returns the size of the bucket's pages in bytes.
    pub(super) fn finish(mut self) -> u64 {
        // A small bucket is stored inline in its parent.
        if self.leaves == 0 && HEADER + self.open_bytes <= self.page_size / 4 {
            return 0;
        }
        self.close_leaf();
        let mut pages = self.leaf_pages;
        let mut level = self.leaves;
        while level > 1 {
            level = level.div_ceil((self.capacity() / BRANCH_ELEMENT).max(2));
            pages += level;
        }
        pages * self.page_size
    }

    fn capacity(&self) -> u64 {
        (self.page_size * 9 / 10).saturating_sub(HEADER)
    }

    fn close_leaf(&mut self) {
        self.leaves += 1;
        self.leaf_pages += (HEADER + self.open_bytes).div_ceil(self.page_size);
        (self.open_rows, self.open_bytes) = (0, 0);
    }
}

/// Returns the stored size of a row: its revision and its encoded `KeyValue`.
pub(super) fn stored_size(row: &RevisionRow<'_>) -> u64 {
    let tombstone_mark = if row.bucket_key.tombstone { 1 } else { 0 };
    (Revision::LENGTH + tombstone_mark + row.kv.encoded_len()) as u64
}

/// Returns the defragmented size of everything except the `key` bucket, and the number of leases.
pub(super) fn measure_other_buckets(tx: &Tx<'_>) -> Result<(u64, u64), bolt::Error> {
    let mut leases = 0;
    let mut size = FIXED_PAGES * u64::from(tx.reader().page_size());
    for (name, bucket) in tx.buckets()? {
        if Bucket::named(&name) != Some(Bucket::Key) {
            let parts = bucket.parts()?;
            let mut packer = Packer::new(tx);
            let is_lease = Bucket::named(&name) == Some(Bucket::Lease);
            parts.each::<bolt::Error>(0..parts.len(), |entry| {
                if is_lease {
                    leases += 1;
                }
                packer.add((entry.key.len() + entry.value.len()) as u64);
                Ok(())
            })?;
            size += packer.finish();
        }
    }
    Ok((size, leases))
}
