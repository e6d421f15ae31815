//! A hash table for tens of millions of keys.
//!
//! ```text
//! slot, u64:   hash (32 bits) | number + 1 (32 bits)      0 is an empty slot
//! ```
//!
//! Once a table outgrows the CPU cache, waiting for memory dominates. A lookup here usually reads
//! one cache line, which the caller can prefetch. Slots are in hash order, so growing the table
//! reads and writes memory sequentially.

use std::hash::{BuildHasher, Hasher, RandomState};

use memmap2::MmapMut;

const FIRST_SLOTS: usize = 512;

/// Assigns each key a number, in insertion order. The caller stores the keys and compares them.
#[derive(Debug)]
pub(crate) struct HashIndex {
    slots: Slots,
    len: u32,
    hasher: RandomState,
}

impl Default for HashIndex {
    fn default() -> Self {
        Self { slots: Slots::new(FIRST_SLOTS), len: 0, hasher: RandomState::new() }
    }
}

impl HashIndex {
    pub(crate) fn hash(&self, key: &[u8]) -> u32 {
        let mut hasher = self.hasher.build_hasher();
        hasher.write(key);
        hasher.finish() as u32
    }

    /// Reads the slots of several hashes, so that the CPU overlaps their cache misses.
    pub(crate) fn prefetch(&self, hashes: impl Iterator<Item = u32>) {
        // A probe can continue into the next cache line.
        let read = |home| self.slots.get(home) ^ self.slots.get(home + 4);
        std::hint::black_box(hashes.fold(0, |all, hash| all ^ read(self.slots.home(hash))));
    }

    /// Returns the number of the key that has this hash and that `matches` accepts.
    pub(crate) fn find<E>(
        &self,
        hash: u32,
        mut matches: impl FnMut(usize) -> Result<bool, E>,
    ) -> Result<Option<usize>, E> {
        let mut at = self.slots.home(hash);
        while let slot @ 1.. = self.slots.get(at) {
            let number = (slot as u32 - 1) as usize;
            if (slot >> 32) as u32 == hash && matches(number)? {
                return Ok(Some(number));
            }
            at += 1;
        }
        Ok(None)
    }

    /// Adds a key that is not in the index, and returns its number.
    pub(crate) fn push(&mut self, hash: u32) -> usize {
        let number = self.len as usize;
        let capacity = self.slots.capacity();
        if number >= capacity / 4 * 3 {
            let old = std::mem::replace(&mut self.slots, Slots::new(2 * capacity));
            let used = (0..capacity).map(|at| old.get(at)).filter(|slot| *slot != 0);
            used.for_each(|slot| self.slots.insert(slot));
        }
        self.len = self.len.checked_add(1).expect("fewer than 2^32 keys");
        self.slots.insert(u64::from(hash) << 32 | u64::from(self.len));
        number
    }
}

/// An array of slots whose length is a power of two. Positions wrap around.
#[derive(Debug)]
struct Slots(MmapMut);

impl Slots {
    fn new(capacity: usize) -> Self {
        let mut memory = MmapMut::map_anon(capacity * 8).expect("memory for a hash table");
        // With small pages, almost every lookup in a large table also misses the TLB.
        #[cfg(target_os = "linux")]
        let _ = memory.advise(memmap2::Advice::HugePage);
        // Write to every page now, because Linux may split a huge page that is read first.
        memory.iter_mut().step_by(4096).for_each(|byte| *byte = 0);
        Self(memory)
    }

    #[inline]
    fn capacity(&self) -> usize {
        self.0.len() / 8
    }

    #[inline]
    fn home(&self, hash: u32) -> usize {
        ((u128::from(hash) * self.capacity() as u128) >> 32) as usize
    }

    #[inline]
    fn get(&self, at: usize) -> u64 {
        u64::from_le_bytes(self.0.as_chunks().0[at & (self.capacity() - 1)])
    }

    #[inline]
    fn insert(&mut self, slot: u64) {
        let mut at = self.home((slot >> 32) as u32);
        while self.get(at) != 0 {
            at += 1;
        }
        at &= self.capacity() - 1;
        self.0.as_chunks_mut().0[at] = slot.to_le_bytes();
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use super::*;

    #[test]
    fn keys_with_equal_hashes_stay_distinct() {
        // The highest hash makes probes wrap around.
        let hash = |number: usize| [0, 7, u32::MAX][number % 3];
        let mut index = HashIndex::default();
        for number in 0..FIRST_SLOTS {
            assert_eq!(index.push(hash(number)), number);
        }
        for wanted in 0..=FIRST_SLOTS {
            let Ok(found) = index.find::<Infallible>(hash(wanted), |number| Ok(number == wanted));
            assert_eq!(found, (wanted < FIRST_SLOTS).then_some(wanted));
        }
    }
}
