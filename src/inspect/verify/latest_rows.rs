//! A hash map from each user key to the location of its latest row, in eight bytes per slot.
//!
//! ```text
//!  slot   | high bits of the key's hash | location + 1 |      0 is an empty slot
//! ```
//! The map stores no keys. When the hash bits match, the caller reads the row at that location and
//! compares its key, so a collision costs one read and never gives a wrong answer. The map is split
//! into shards that grow separately, which keeps peak memory close to the final size.

use std::hash::{BuildHasher, Hasher, RandomState};

const SHARDS: usize = 256;

/// Maps user keys to locations that the caller defines.
#[derive(Debug)]
pub(crate) struct LatestRows {
    shards: Vec<Shard>,
    location_mask: u64,
    hasher: RandomState,
}

#[derive(Debug, Clone)]
struct Shard {
    slots: Vec<u64>,
    used: usize,
}

impl LatestRows {
    /// Creates a map for locations below `limit`.
    pub(crate) fn new(limit: u64) -> Self {
        Self {
            shards: vec![Shard { slots: vec![0; 8], used: 0 }; SHARDS],
            location_mask: u64::MAX >> limit.max(SHARDS as u64).leading_zeros(),
            hasher: RandomState::new(),
        }
    }

    /// Makes `location` the latest row of `key`, and returns the previous row.
    ///
    /// `read` returns the row at a location if that row belongs to `key`.
    #[inline]
    pub(crate) fn replace<T, E>(
        &mut self,
        key: &[u8],
        location: u64,
        mut read: impl FnMut(u64) -> Result<Option<T>, E>,
    ) -> Result<Option<T>, E> {
        let mut hasher = self.hasher.build_hasher();
        hasher.write(key);
        let (hash, mask) = (hasher.finish(), self.location_mask);
        let (shard, tag) = (&mut self.shards[hash as usize % SHARDS], hash & !mask);
        if shard.used >= shard.slots.len() / 5 * 4 {
            shard.grow(mask);
        }
        let mut at = shard.home(tag);
        let previous = loop {
            let slot = shard.slots[at];
            if slot == 0 {
                shard.used += 1;
                break None;
            }
            if slot & !mask == tag
                && let Some(row) = read((slot & mask) - 1)?
            {
                break Some(row);
            }
            at = shard.next(at);
        };
        shard.slots[at] = tag | (location + 1);
        Ok(previous)
    }

    /// Returns the location of the latest row of every key, in arbitrary order.
    pub(crate) fn locations(&self) -> impl Iterator<Item = u64> {
        let slots = self.shards.iter().flat_map(|shard| &shard.slots);
        slots.filter_map(|slot| (slot & self.location_mask).checked_sub(1))
    }
}

impl Shard {
    /// The first slot to probe depends only on the stored bits, so growing reads no key.
    fn home(&self, tag: u64) -> usize {
        ((u128::from(tag) * self.slots.len() as u128) >> 64) as usize
    }

    fn next(&self, at: usize) -> usize {
        if at + 1 == self.slots.len() { 0 } else { at + 1 }
    }

    fn grow(&mut self, location_mask: u64) {
        let larger = vec![0; self.slots.len() / 2 * 3];
        for slot in std::mem::replace(&mut self.slots, larger) {
            if slot != 0 {
                let mut at = self.home(slot & !location_mask);
                while self.slots[at] != 0 {
                    at = self.next(at);
                }
                self.slots[at] = slot;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_the_previous_row_despite_growth_and_collisions() {
        // The second limit leaves two hash bits, so most probes collide.
        for limit in [15_000, 1 << 61] {
            let mut map = LatestRows::new(limit);
            for row in 0..15_000_u64 {
                let key = row % 5000;
                let read = |other: u64| Ok::<_, ()>((other % 5000 == key).then_some(other));
                assert_eq!(map.replace(&key.to_be_bytes(), row, read), Ok(row.checked_sub(5000)));
            }
            let mut latest: Vec<_> = map.locations().collect();
            latest.sort_unstable();
            assert!(latest.into_iter().eq(10_000..15_000));
        }
    }
}
