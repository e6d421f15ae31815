//! A hash set of user keys that stores each key's location instead of the key.
//!
//! ```text
//!  slot, u64    +----------------+---------------------+
//!               | tag            | location + 1        |    0 is an empty slot
//!               +----------------+---------------------+
//!                high bits of     where the caller can
//!                the key's hash   read the key again
//! ```
//! The set can count the keys of a large database without holding them in memory. If a tag matches,
//! the stored key is read and compared, so a hash collision cannot cause a wrong result. Probing
//! starts at the slot that the top bits of the hash select. Those bits are part of the tag, so the
//! table can usually grow without reading any key.

use std::hash::{BuildHasher, RandomState};

/// Reads a key from the location that it was inserted with.
pub trait KeyAt {
    type Error;

    /// Calls `read` with the key at `location` and returns the result.
    fn key_at<R>(&self, location: u64, read: impl FnOnce(&[u8]) -> R) -> Result<R, Self::Error>;

    /// Announces the locations that will be read next, so that their cache misses can overlap.
    fn warm(&self, _locations: &[u64]) {}
}

/// A set of keys that stores only their locations.
#[derive(Debug)]
pub struct KeySet<S = RandomState> {
    slots: Vec<u64>,
    /// There are `2^bits` slots.
    bits: u32,
    location_bits: u32,
    limit: u64,
    used: usize,
    hasher: S,
}

const INITIAL_BITS: u32 = 10;

impl KeySet {
    /// Creates a set for locations below `limit`. For file offsets, pass the file's length.
    pub fn new(limit: u64) -> Self {
        Self::with_hasher(limit, RandomState::new())
    }
}

impl<S: BuildHasher> KeySet<S> {
    fn with_hasher(limit: u64, hasher: S) -> Self {
        let limit = limit.min(1 << 62);
        let location_bits = 64 - limit.leading_zeros();
        let slots = vec![0; 1 << INITIAL_BITS];
        Self { slots, bits: INITIAL_BITS, location_bits, limit, used: 0, hasher }
    }

    /// Returns the number of keys.
    pub fn len(&self) -> usize {
        self.used
    }

    pub fn is_empty(&self) -> bool {
        self.used == 0
    }

    /// Returns the hash to pass to [`KeySet::insert`].
    #[inline]
    pub fn hash(&self, key: &[u8]) -> u64 {
        self.hasher.hash_one(key)
    }

    /// Prefetches the first slot for each hash, so that the cache misses overlap.
    ///
    /// The result only exists to keep the compiler from removing the loads.
    #[inline]
    pub fn warm(&self, hashes: &[u64]) -> u64 {
        hashes.iter().fold(0, |all, &hash| all ^ self.slots[self.first_slot(hash)])
    }

    /// Adds `key`, which is stored at `location`. Returns false if the set already contains it.
    ///
    /// # Errors
    /// Returns the error of `keys` if a stored key cannot be read.
    #[inline]
    pub fn insert<K: KeyAt>(
        &mut self,
        key: &[u8],
        hash: u64,
        location: u64,
        keys: &K,
    ) -> Result<bool, K::Error> {
        assert!(location < self.limit, "the location exceeds the limit");
        if self.used >= self.slots.len() / 8 * 7 {
            self.grow(keys)?;
        }
        let location_mask = (1u64 << self.location_bits) - 1;
        let tag = hash & !location_mask;
        let mut slot = self.first_slot(hash);
        loop {
            match self.slots[slot] {
                0 => break,
                found
                    if found & !location_mask == tag
                        && keys.key_at((found & location_mask) - 1, |stored| stored == key)? =>
                {
                    return Ok(false);
                }
                _ => slot = (slot + 1) & (self.slots.len() - 1),
            }
        }
        self.slots[slot] = tag | (location + 1);
        self.used += 1;
        Ok(true)
    }

    fn first_slot(&self, hash: u64) -> usize {
        usize::try_from(hash >> (64 - self.bits)).expect("a slot index fits in usize")
    }

    /// Doubles the table. Rereads the keys only if a tag has too few bits to select a slot, which
    /// happens above `2^(64 - location_bits)` slots.
    fn grow<K: KeyAt>(&mut self, keys: &K) -> Result<(), K::Error> {
        let tag_bits = 64 - self.location_bits;
        let location_mask = (1u64 << self.location_bits) - 1;
        let old = std::mem::take(&mut self.slots);
        self.bits += 1;
        self.slots = vec![0; 1 << self.bits];
        for entry in old.into_iter().filter(|entry| *entry != 0) {
            let hash = if self.bits <= tag_bits {
                entry
            } else {
                keys.key_at((entry & location_mask) - 1, |key| self.hash(key))?
            };
            let mut slot = self.first_slot(hash);
            while self.slots[slot] != 0 {
                slot = (slot + 1) & (self.slots.len() - 1);
            }
            self.slots[slot] = entry;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;
    use std::convert::Infallible;
    use std::hash::BuildHasherDefault;

    use super::*;
    use crate::mvcc::weak_hasher::WeakHasher;

    impl KeyAt for Vec<Vec<u8>> {
        type Error = Infallible;

        fn key_at<R>(&self, location: u64, read: impl FnOnce(&[u8]) -> R) -> Result<R, Infallible> {
            Ok(read(&self[usize::try_from(location).unwrap()]))
        }
    }

    fn assert_matches_hash_set<S: BuildHasher>(mut set: KeySet<S>, keys: Vec<Vec<u8>>) {
        let mut expected = HashSet::new();
        for (location, key) in keys.iter().enumerate() {
            let hash = set.hash(key);
            let added = set.insert(key, hash, location as u64, &keys).unwrap();
            assert_eq!(added, expected.insert(key.clone()), "{location}");
        }
        assert_eq!(set.len(), expected.len());
    }

    /// Returns 6,000 keys, in which each key appears at least twice.
    fn keys() -> Vec<Vec<u8>> {
        (0..6000u32)
            .map(|number| ((number / 2).wrapping_mul(2_654_435_761) % 2999).to_be_bytes().to_vec())
            .collect()
    }

    #[test]
    fn matches_a_hash_set() {
        assert_matches_hash_set(KeySet::new(6000), keys());
    }

    #[test]
    fn hash_collisions_do_not_change_the_result() {
        let weak = BuildHasherDefault::<WeakHasher>::default();
        assert_matches_hash_set(KeySet::with_hasher(6000, weak), keys().split_off(4500));
    }

    #[test]
    fn growth_rereads_keys_if_tags_are_too_short() {
        assert_matches_hash_set(KeySet::new(1 << 55), keys());
    }
}
