//! A hash set of user keys that stores each key's location instead of the key.
//!
//! ```text
//!  slot, u64    +----------------+---------------------+
//!               | tag            | location + 1        |    0 is an empty slot
//!               +----------------+---------------------+
//!                high bits of     where the caller can
//!                the key's hash   read the key again
//! ```
//! The set can track the keys of a large database without holding them in memory. If a tag matches,
//! the stored key is read and compared, so a hash collision cannot cause a wrong result. The table
//! is split into shards that grow separately, which keeps peak memory close to the final size.

use std::hash::{BuildHasher, Hasher as _, RandomState};

/// Reads a key from the location that it was inserted with.
pub(crate) trait KeyAt {
    type Error;

    /// Calls `read` with the key at `location` and returns the result.
    fn key_at<R>(&self, location: u64, read: impl FnOnce(&[u8]) -> R) -> Result<R, Self::Error>;
}

/// A set of keys that stores only their locations.
#[derive(Debug)]
pub(crate) struct KeyLocationSet<S = RandomState> {
    shards: Vec<Shard>,
    location_mask: u64,
    hasher: S,
}

const SHARDS: usize = 256;

#[derive(Debug, Clone)]
struct Shard {
    slots: Vec<u64>,
    used: usize,
}

impl KeyLocationSet {
    /// Creates a set for locations below `limit`. For file offsets, pass the file's length.
    pub(crate) fn new(limit: u64) -> Self {
        Self::with_hasher(limit, RandomState::new())
    }

    /// Like [`KeyLocationSet::new`], with room for about `keys` keys.
    pub(crate) fn with_capacity(limit: u64, keys: usize) -> Self {
        // A shard grows when it is 80% full, and its share of the keys varies.
        let shard = Shard { slots: vec![0; (keys / SHARDS * 4 / 3).max(8)], used: 0 };
        Self { shards: vec![shard; SHARDS], ..Self::new(limit) }
    }
}

impl<S: BuildHasher> KeyLocationSet<S> {
    fn with_hasher(limit: u64, hasher: S) -> Self {
        // The low 8 bits of a hash select the shard, so they are the same for all keys in a shard
        // and useless in a tag. The location therefore takes at least those 8 bits of a slot.
        let location_mask = u64::MAX >> limit.max(SHARDS as u64).leading_zeros();
        Self { shards: vec![Shard { slots: vec![0; 8], used: 0 }; SHARDS], location_mask, hasher }
    }

    /// Returns the hash to pass to [`KeyLocationSet::insert`].
    #[inline]
    pub(crate) fn hash(&self, key: &[u8]) -> u64 {
        hash(&self.hasher, key)
    }

    /// Prefetches the first slot for each hash, so that the cache misses overlap.
    ///
    /// The result only exists to keep the compiler from removing the loads.
    #[inline]
    pub(crate) fn warm(&self, hashes: &[u64]) -> u64 {
        hashes.iter().fold(0, |all, &hash| {
            let shard = &self.shards[hash as usize % SHARDS];
            all ^ shard.slots[shard.first_slot(hash & !self.location_mask)]
        })
    }

    /// Adds `key`, which is stored at `location`. Returns false if the set already contains it.
    ///
    /// # Errors
    /// Returns the error of `keys` if a stored key cannot be read.
    #[inline]
    pub(crate) fn insert<K: KeyAt>(
        &mut self,
        key: &[u8],
        hash: u64,
        location: u64,
        keys: &K,
    ) -> Result<bool, K::Error> {
        let read = |stored| keys.key_at(stored, |stored| (stored == key).then_some(()));
        Ok(self.upsert(hash, location, read, |_| false)?.is_none())
    }

    /// Sets the location of `key`, and returns the row at its previous location.
    ///
    /// `read` returns the row at a location if that row belongs to `key`.
    #[inline]
    pub(crate) fn replace<T, E>(
        &mut self,
        key: &[u8],
        location: u64,
        read: impl FnMut(u64) -> Result<Option<T>, E>,
    ) -> Result<Option<T>, E> {
        self.upsert(self.hash(key), location, read, |_| true)
    }

    /// Like [`KeyLocationSet::replace`], but keeps the old location if `replaces(old location)` is
    /// false.
    #[inline]
    pub(crate) fn upsert<T, E>(
        &mut self,
        hash: u64,
        location: u64,
        mut read: impl FnMut(u64) -> Result<Option<T>, E>,
        replaces: impl FnOnce(u64) -> bool,
    ) -> Result<Option<T>, E> {
        let mask = self.location_mask;
        assert!(location < mask, "the location exceeds the limit");
        let shard = &mut self.shards[hash as usize % SHARDS];
        let tag = hash & !mask;
        if shard.used >= shard.slots.len() / 5 * 4 {
            shard.grow(mask);
        }
        let mut at = shard.first_slot(tag);
        while let slot @ 1.. = shard.slots[at] {
            if slot & !mask == tag
                && let Some(row) = read((slot & mask) - 1)?
            {
                if replaces((slot & mask) - 1) {
                    shard.slots[at] = tag | (location + 1);
                }
                return Ok(Some(row));
            }
            at = shard.next_slot(at);
        }
        shard.slots[at] = tag | (location + 1);
        shard.used += 1;
        Ok(None)
    }

    /// Returns the location of every key, in arbitrary order.
    pub(crate) fn locations(&self) -> impl Iterator<Item = u64> {
        let slots = self.shards.iter().flat_map(|shard| &shard.slots);
        slots.filter_map(|slot| (slot & self.location_mask).checked_sub(1))
    }
}

#[inline]
pub(super) fn hash(builder: &impl BuildHasher, key: &[u8]) -> u64 {
    let mut hasher = builder.build_hasher();
    hasher.write(key);
    hasher.finish()
}

impl Shard {
    /// Returns the first slot to probe. The slot depends only on the tag, so `grow` reads no keys.
    #[inline]
    fn first_slot(&self, tag: u64) -> usize {
        ((u128::from(tag) * self.slots.len() as u128) >> 64) as usize
    }

    #[inline]
    fn next_slot(&self, at: usize) -> usize {
        if at + 1 == self.slots.len() { 0 } else { at + 1 }
    }

    fn grow(&mut self, location_mask: u64) {
        let larger = vec![0; self.slots.len() / 2 * 3];
        for slot in std::mem::replace(&mut self.slots, larger) {
            if slot != 0 {
                let mut at = self.first_slot(slot & !location_mask);
                while self.slots[at] != 0 {
                    at = self.next_slot(at);
                }
                self.slots[at] = slot;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;
    use std::convert::Infallible;
    use std::hash::BuildHasherDefault;

    use super::*;
    use crate::format::mvcc::weak_hasher::WeakHasher;

    impl KeyAt for Vec<Vec<u8>> {
        type Error = Infallible;

        fn key_at<R>(&self, location: u64, read: impl FnOnce(&[u8]) -> R) -> Result<R, Infallible> {
            Ok(read(&self[usize::try_from(location).unwrap()]))
        }
    }

    fn assert_matches_hash_set<S: BuildHasher>(mut set: KeyLocationSet<S>, keys: Vec<Vec<u8>>) {
        let mut expected = HashSet::new();
        for (location, key) in keys.iter().enumerate() {
            let hash = set.hash(key);
            let added = set.insert(key, hash, location as u64, &keys).unwrap();
            assert_eq!(added, expected.insert(key.clone()), "{location}");
        }
        assert_eq!(set.shards.iter().map(|shard| shard.used).sum::<usize>(), expected.len());
    }

    /// Returns 6,000 keys, in which each key appears at least twice.
    fn keys() -> Vec<Vec<u8>> {
        (0..6000u32)
            .map(|number| ((number / 2).wrapping_mul(2_654_435_761) % 2999).to_be_bytes().to_vec())
            .collect()
    }

    #[test]
    fn matches_a_hash_set() {
        assert_matches_hash_set(KeyLocationSet::new(6000), keys());
    }

    #[test]
    fn hash_collisions_do_not_change_the_result() {
        let weak = BuildHasherDefault::<WeakHasher>::default();
        assert_matches_hash_set(KeyLocationSet::with_hasher(6000, weak), keys().split_off(4500));
    }

    #[test]
    fn short_tags_do_not_change_the_result() {
        assert_matches_hash_set(KeyLocationSet::new(1 << 55), keys());
    }

    #[test]
    fn finds_the_previous_row_despite_growth_and_collisions() {
        // The second limit leaves only two bits for the tag, so most probes collide.
        for limit in [15_000, 1 << 61] {
            let mut map = KeyLocationSet::new(limit);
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
