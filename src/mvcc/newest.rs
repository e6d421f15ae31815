//! Finds the newest row of each user key, from rows in any order.
//!
//! etcdkit does not use this module. It is kept because its items are part of the released API.

use std::hash::{BuildHasher, RandomState};
use std::sync::Mutex;

use super::{KeyAt, KeySet, key_set};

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

/// A table of the newest row that has been added for each key.
#[derive(Debug)]
pub struct Newest<S = RandomState> {
    /// Holds `KeyRow::place << 1` for each key, with the low bit set for a tombstone.
    rows: Mutex<KeySet>,
    hasher: S,
}

impl Newest {
    /// Creates a table for rows whose `place` is below `limit`.
    pub fn new(limit: u64) -> Self {
        Self::with_hasher(limit, RandomState::new())
    }
}

impl<S: BuildHasher> Newest<S> {
    fn with_hasher(limit: u64, hasher: S) -> Self {
        Self { rows: Mutex::new(KeySet::new(limit.saturating_mul(2))), hasher }
    }

    /// Returns the value for [`KeyRow::hash`].
    pub fn hash(&self, key: &[u8]) -> u64 {
        key_set::hash(&self.hasher, key)
    }

    /// Adds rows in any order.
    ///
    /// # Errors
    /// Returns the error of `keys` if a stored key cannot be read.
    pub fn take<K: KeyAt>(&self, rows: &[KeyRow<'_>], keys: &K) -> Result<(), K::Error> {
        let mut newest = self.rows.lock().expect("no thread has panicked");
        rows.iter().try_for_each(|row| {
            let location = row.place << 1 | u64::from(row.tombstone);
            let read = |stored: u64| keys.key_at(stored >> 1, |key| (key == row.key).then_some(()));
            newest.upsert(row.hash, location, read, |stored| stored < location).map(drop)
        })
    }

    /// Returns the number of keys whose newest row is not a tombstone.
    pub fn live(self) -> u64 {
        let newest = self.rows.into_inner().expect("no thread has panicked");
        newest.locations().filter(|location| location & 1 == 0).count() as u64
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
    fn short_tags_do_not_change_the_result() {
        assert_matches_hash_map(Newest::new(1 << 55), &rows(90_000));
    }
}
