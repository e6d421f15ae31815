//! A concurrent hash table that finds the newest row of each user key, from rows in any order.
//!
//! ```text
//!  slot, u64    +----------------+---------------------+-----------+
//!               | tag            | location + 1        | tombstone |    0 is an empty slot
//!               +----------------+---------------------+-----------+
//!                high bits of     where the key can be  1 bit
//!                the key's hash   read; higher is newer
//! ```
//! Like [`KeySet`](super::KeySet), the table stores no keys, and confirms a matching tag by
//! comparing the keys. An occupied slot always belongs to the same key, and its location only
//! increases. Threads therefore agree on a key's slot without excluding each other: they probe in
//! the same order, and a thread that loses the race for an empty slot examines that slot again.
//!
//! Probing holds the read lock. Growing replaces the table under the write lock.

use std::hash::{BuildHasher, RandomState};
use std::sync::RwLock;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

use super::KeyAt;

/// A row to add to a [`Newest`] table.
#[derive(Debug, Clone, Copy)]
pub struct KeyRow<'k> {
    pub key: &'k [u8],
    /// The key's hash, from [`Newest::hash`].
    pub hash: u64,
    /// The row's location. A higher location means a newer row.
    pub place: u64,
    pub tombstone: bool,
}

/// The newest rows seen so far.
#[derive(Debug)]
pub struct Newest<S = RandomState> {
    table: RwLock<Table>,
    used: AtomicUsize,
    location_bits: u32,
    limit: u64,
    hasher: S,
}

#[derive(Debug)]
struct Table {
    slots: Vec<AtomicU64>,
    /// There are `2^bits` slots.
    bits: u32,
}

const INITIAL_BITS: u32 = 14;
/// The maximum number of rows that are inserted per capacity check.
const BATCH_ROWS: usize = 256;
/// The maximum number of concurrent callers. The table reserves one batch of slots for each.
const MAX_THREADS: usize = 8;

impl Table {
    fn new(bits: u32) -> Self {
        Self { slots: std::iter::repeat_with(AtomicU64::default).take(1 << bits).collect(), bits }
    }

    fn first_slot(&self, hash: u64) -> usize {
        usize::try_from(hash >> (64 - self.bits)).expect("a slot index fits in usize")
    }

    fn is_full(&self, used: usize) -> bool {
        used + MAX_THREADS * BATCH_ROWS >= self.slots.len() / 8 * 7
    }
}

impl Newest {
    /// Creates a table for locations below `limit`.
    pub fn new(limit: u64) -> Self {
        Self::with_hasher(limit, RandomState::new())
    }
}

impl<S: BuildHasher> Newest<S> {
    fn with_hasher(limit: u64, hasher: S) -> Self {
        let limit = limit.min(1 << 61);
        let location_bits = 64 - limit.leading_zeros();
        let table = RwLock::new(Table::new(INITIAL_BITS));
        Self { table, used: AtomicUsize::new(0), location_bits, limit, hasher }
    }

    /// Returns the value for [`KeyRow::hash`].
    #[inline]
    pub fn hash(&self, key: &[u8]) -> u64 {
        self.hasher.hash_one(key)
    }

    /// Returns the mask of the bits below the tag.
    fn low_mask(&self) -> u64 {
        (2 << self.location_bits) - 1
    }

    fn location(&self, slot: u64) -> u64 {
        ((slot & self.low_mask()) >> 1) - 1
    }

    /// Adds rows in any order. At most eight threads may call this at once.
    ///
    /// # Errors
    /// Returns the error of `keys` if a stored key cannot be read.
    pub fn take<K: KeyAt>(&self, rows: &[KeyRow<'_>], keys: &K) -> Result<(), K::Error> {
        rows.chunks(BATCH_ROWS).try_for_each(|rows| self.insert_batch(rows, keys))
    }

    fn insert_batch<K: KeyAt>(&self, rows: &[KeyRow<'_>], keys: &K) -> Result<(), K::Error> {
        let table = loop {
            let table = self.table.read().expect("no thread has panicked");
            if !table.is_full(self.used.load(Ordering::Relaxed)) {
                break table;
            }
            drop(table);
            self.grow(keys)?;
        };
        // Prefetch the slots and then the keys that they point to, so that the cache misses of the
        // whole batch overlap.
        let first_slots =
            rows.iter().map(|row| table.slots[table.first_slot(row.hash)].load(Ordering::Relaxed));
        std::hint::black_box(first_slots.fold(0, |all, slot| all ^ slot));
        let mut locations = [0; BATCH_ROWS];
        let mut count = 0;
        for location in rows.iter().filter_map(|row| self.first_tag_match(&table, row.hash)) {
            locations[count] = location;
            count += 1;
        }
        keys.warm(&locations[..count]);
        rows.iter().try_for_each(|row| self.insert_row(&table, row, keys))
    }

    /// Returns the location in the first probed slot whose tag matches `hash`.
    fn first_tag_match(&self, table: &Table, hash: u64) -> Option<u64> {
        let mut at = table.first_slot(hash);
        loop {
            let slot = table.slots[at].load(Ordering::Relaxed);
            if slot == 0 {
                return None;
            }
            if (slot ^ hash) & !self.low_mask() == 0 {
                return Some(self.location(slot));
            }
            at = (at + 1) & (table.slots.len() - 1);
        }
    }

    fn insert_row<K: KeyAt>(
        &self,
        table: &Table,
        row: &KeyRow<'_>,
        keys: &K,
    ) -> Result<(), K::Error> {
        assert!(row.place < self.limit, "the location exceeds the limit");
        let low_mask = self.low_mask();
        let new = row.hash & !low_mask | (row.place + 1) << 1 | u64::from(row.tombstone);
        let mut at = table.first_slot(row.hash);
        let mut slot = table.slots[at].load(Ordering::Relaxed);
        loop {
            // Relaxed ordering is enough, because a slot publishes no other memory.
            let swap = |old| {
                table.slots[at].compare_exchange(old, new, Ordering::Relaxed, Ordering::Relaxed)
            };
            if slot == 0 {
                match swap(0) {
                    Ok(_) => {
                        self.used.fetch_add(1, Ordering::Relaxed);
                        return Ok(());
                    }
                    Err(taken) => slot = taken,
                }
                continue;
            }
            if (slot ^ new) & !low_mask == 0
                && keys.key_at(self.location(slot), |key| key == row.key)?
            {
                while slot & low_mask < new & low_mask {
                    match swap(slot) {
                        Ok(_) => break,
                        Err(newer) => slot = newer,
                    }
                }
                return Ok(());
            }
            at = (at + 1) & (table.slots.len() - 1);
            slot = table.slots[at].load(Ordering::Relaxed);
        }
    }

    /// Doubles the table, unless another thread already did. Rereads the keys only if a tag has too
    /// few bits to select a slot.
    #[cold]
    fn grow<K: KeyAt>(&self, keys: &K) -> Result<(), K::Error> {
        let mut table = self.table.write().expect("no thread has panicked");
        if !table.is_full(self.used.load(Ordering::Relaxed)) {
            return Ok(());
        }
        let next = Table::new(table.bits + 1);
        let tag_bits = 63 - self.location_bits;
        for slot in &table.slots {
            let slot = slot.load(Ordering::Relaxed);
            if slot == 0 {
                continue;
            }
            let hash = if next.bits <= tag_bits {
                slot
            } else {
                keys.key_at(self.location(slot), |key| self.hash(key))?
            };
            let mut at = next.first_slot(hash);
            while next.slots[at].load(Ordering::Relaxed) != 0 {
                at = (at + 1) & (next.slots.len() - 1);
            }
            next.slots[at].store(slot, Ordering::Relaxed);
        }
        *table = next;
        Ok(())
    }

    /// Returns the number of keys whose newest row is not a tombstone.
    pub fn live(self) -> u64 {
        let table = self.table.into_inner().expect("no thread has panicked");
        let live = |slot: &&AtomicU64| {
            let slot = slot.load(Ordering::Relaxed);
            slot != 0 && slot & 1 == 0
        };
        table.slots.iter().filter(live).count() as u64
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;
    use std::convert::Infallible;
    use std::hash::BuildHasherDefault;

    use super::*;
    use crate::mvcc::weak_hasher::WeakHasher;

    struct Rows(Vec<(Vec<u8>, bool)>);

    impl KeyAt for Rows {
        type Error = Infallible;

        fn key_at<R>(&self, location: u64, read: impl FnOnce(&[u8]) -> R) -> Result<R, Infallible> {
            Ok(read(&self.0[usize::try_from(location).unwrap()].0))
        }
    }

    fn rows(count: u32) -> Rows {
        let row = |number: u32| {
            let key = (number.wrapping_mul(2_654_435_761) >> 7) % (count / 3 + 1);
            (key.to_be_bytes().to_vec(), number.is_multiple_of(3))
        };
        Rows((0..count).map(row).collect())
    }

    /// Inserts the rows from four threads, newest first, and compares the result with a `HashMap`.
    fn assert_matches_hash_map<S: BuildHasher + Sync>(newest: Newest<S>, rows: &Rows) {
        std::thread::scope(|scope| {
            for thread in 0..4 {
                let newest = &newest;
                scope.spawn(move || {
                    let batch: Vec<_> = (0..rows.0.len())
                        .rev()
                        .filter(|location| location / 50 % 4 == thread)
                        .map(|location| KeyRow {
                            key: &rows.0[location].0,
                            hash: newest.hash(&rows.0[location].0),
                            place: location as u64,
                            tombstone: rows.0[location].1,
                        })
                        .collect();
                    for batch in batch.chunks(70) {
                        let Ok(()) = newest.take(batch, rows);
                    }
                });
            }
        });
        let expected: HashMap<_, _> = rows.0.iter().cloned().collect();
        let live = expected.values().filter(|tombstone| !**tombstone).count();
        assert_eq!(newest.live(), live as u64);
    }

    #[test]
    fn live_count_matches_a_hash_map() {
        assert_matches_hash_map(Newest::new(90_000), &rows(90_000));
    }

    #[test]
    fn hash_collisions_do_not_change_the_result() {
        let weak = BuildHasherDefault::<WeakHasher>::default();
        assert_matches_hash_map(Newest::with_hasher(3000, weak), &rows(3000));
    }

    #[test]
    fn growth_rereads_keys_if_tags_are_too_short() {
        assert_matches_hash_map(Newest::new(1 << 55), &rows(90_000));
    }
}
