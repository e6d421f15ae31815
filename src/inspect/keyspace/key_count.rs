//! Counts live keys and checksums the `key` bucket, from leaves that arrive in any order.

use std::hash::RandomState;

use super::history::{HistoryError, RevisionRow, read_row};
use super::leaves::sum_page;
use super::row_table::{Fingerprint, LeafChunk, RowTable};
use crate::base::os::parallel;
use crate::format::bolt::{Page, Tx};
use crate::format::mvcc::Checksum;

/// The most threads that count keys. Each thread handles a share of the keys but reads every row,
/// so more threads gain little.
const MAX_PARTS: usize = 4;

/// What `snapshot status` reports about the `key` bucket.
#[derive(Debug, Default)]
pub(super) struct KeyCount {
    pub(super) checksum: Checksum,
    /// The number of keys whose newest row is not a tombstone.
    pub(super) live: u64,
    pub(super) has_empty_key: bool,
}

pub(super) struct RowFacts {
    key: Fingerprint,
    is_tombstone: bool,
    has_empty_key: bool,
}

pub(super) type KeyChunk = LeafChunk<Checksum, RowFacts, HistoryError>;

pub(super) fn add_leaf(chunk: &mut KeyChunk, tx: &Tx<'_>, page: &Page<'_>, seed: &RandomState) {
    chunk.add(page, |rows| {
        let mut checksum = Checksum::default();
        sum_page(tx, page, &mut checksum, |_| false)?;
        for element in 0..page.count() {
            let RevisionRow { bucket_key: row, kv, .. } = read_row(tx, page, element)?;
            rows.push(RowFacts {
                key: Fingerprint::new(seed, kv.key),
                is_tombstone: row.tombstone,
                has_empty_key: kv.key.is_empty(),
            });
        }
        Ok(checksum)
    });
}

pub(super) fn count_keys(chunks: Vec<KeyChunk>) -> Result<KeyCount, HistoryError> {
    let table = RowTable::new(chunks)?;
    let sums = parallel::map(parallel::ranges(table.leaves.len()), |range| {
        table.leaves[range].iter().fold(Checksum::default(), |sum, leaf| sum.then(leaf.facts))
    });
    let checksum = sums.into_iter().fold(Checksum::default(), Checksum::then);
    let parts = parallel::cores(MAX_PARTS);
    let counts = parallel::map(0..parts, |part| {
        let mut count = KeyCount::default();
        table.newest_first_in(
            part,
            parts,
            |row| row.key,
            |row, newest| {
                if newest.is_none() && !row.is_tombstone {
                    count.live += 1;
                }
                count.has_empty_key |= row.has_empty_key;
            },
        );
        count
    });
    let live = counts.iter().map(|count| count.live).sum();
    Ok(KeyCount { checksum, live, has_empty_key: counts.iter().any(|count| count.has_empty_key) })
}
