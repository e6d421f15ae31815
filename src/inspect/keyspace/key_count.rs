//! Counts live keys and checksums the `key` bucket in one parallel pass.
//!
//! The count compares 127-bit fingerprints of keys, because comparing the keys themselves would
//! need random reads of the file. The fingerprints use SipHash with a random seed, so no input can
//! force a collision. The chance of a collision among a billion keys is below 2^-67.

use std::hash::{BuildHasher as _, Hasher as _, RandomState};
use std::ops::Range;

use super::history::{History, HistoryError, Row};
use super::leaves::Leaves;
use crate::mvcc::Checksum;
use crate::parallel;

/// Fingerprints are partitioned by their first byte, so that each sort fits in the CPU cache.
const PARTITIONS: usize = 256;

/// What `snapshot status` reports about the `key` bucket.
#[derive(Debug, Default)]
pub(super) struct KeyCount {
    pub(super) checksum: Checksum,
    /// The number of keys whose newest row is not a tombstone.
    pub(super) live: u64,
    pub(super) has_empty_key: bool,
}

/// The result of scanning a range of consecutive leaves.
struct Stripe {
    checksum: Checksum,
    has_empty_key: bool,
    /// Fingerprints in revision order. The lowest bit marks a tombstone.
    partitions: Vec<Vec<u128>>,
}

pub(super) fn count_keys<'i>(
    history: &History<'i>,
    leaves: &Leaves<'i>,
) -> Result<KeyCount, HistoryError> {
    let seed = RandomState::new();
    let stripes = parallel::in_ranges(leaves.len(), |range| scan(history, leaves, range, &seed))
        .map_err(|error| history.first_fault(error))?;
    let live = parallel::map(0..PARTITIONS, |at| {
        let runs: Vec<_> = stripes.iter().map(|stripe| &stripe.partitions[at][..]).collect();
        let mut rows = runs.concat();
        // The sort is stable, so each key's newest row stays last.
        rows.sort_by_key(|row| row | 1);
        let keys = rows.chunk_by(|a, b| a | 1 == b | 1);
        keys.filter(|rows| rows.last().is_some_and(|newest| newest & 1 == 0)).count() as u64
    });
    Ok(KeyCount {
        checksum: stripes.iter().fold(Checksum::default(), |sum, stripe| sum.then(stripe.checksum)),
        live: live.into_iter().sum(),
        has_empty_key: stripes.iter().any(|stripe| stripe.has_empty_key),
    })
}

fn scan<'i>(
    history: &History<'i>,
    leaves: &Leaves<'i>,
    range: Range<usize>,
    seed: &RandomState,
) -> Result<Stripe, HistoryError> {
    let partitions = vec![Vec::new(); PARTITIONS];
    let mut stripe = Stripe { checksum: Checksum::default(), has_empty_key: false, partitions };
    for leaf in range {
        leaves.pages::<HistoryError>(leaf, |page| {
            leaves.sum_page(page, &mut stripe.checksum, |_| false)?;
            for element in 0..page.count() {
                let Row { row, kv, .. } = history.row(page, element)?;
                stripe.has_empty_key |= kv.key.is_empty();
                let marked = fingerprint(seed, kv.key) << 1 | u128::from(row.tombstone);
                stripe.partitions[usize::from(marked.to_be_bytes()[0])].push(marked);
            }
            Ok(())
        })?;
    }
    stripe.partitions.iter_mut().for_each(Vec::shrink_to_fit);
    Ok(stripe)
}

fn fingerprint(seed: &RandomState, key: &[u8]) -> u128 {
    let mut hasher = seed.build_hasher();
    hasher.write(key);
    let high = hasher.finish();
    hasher.write_u8(0xff);
    u128::from(high) << 64 | u128::from(hasher.finish())
}
