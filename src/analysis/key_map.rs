//! Collections for millions of keys, without an allocation per key.

use std::collections::HashMap;
use std::convert::Infallible;
use std::hash::{BuildHasher, BuildHasherDefault, Hasher, RandomState};
use std::ops::Range;

/// Numbers keys in insertion order. The caller stores the keys and compares them.
#[derive(Debug, Default)]
pub(crate) struct HashIndex {
    /// Maps a hash to a number. A key whose hash is taken uses the next free hash.
    numbers: HashMap<u32, u32, BuildHasherDefault<Prehashed>>,
    hasher: RandomState,
}

/// Passes a 32-bit hash through. It fills both halves, because the map uses the highest bits too.
#[derive(Debug, Default)]
struct Prehashed(u64);

impl Hasher for Prehashed {
    fn write(&mut self, _: &[u8]) {
        unreachable!("only u32 is hashed")
    }

    fn write_u32(&mut self, hash: u32) {
        self.0 = u64::from(hash) << 32 | u64::from(hash);
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

impl HashIndex {
    pub(crate) fn hash(&self, key: &[u8]) -> u32 {
        let mut hasher = self.hasher.build_hasher();
        hasher.write(key);
        hasher.finish() as u32
    }

    /// Returns the number of the key that has this hash and that `matches` accepts.
    pub(crate) fn find<E>(
        &self,
        mut hash: u32,
        mut matches: impl FnMut(usize) -> Result<bool, E>,
    ) -> Result<Option<usize>, E> {
        while let Some(&number) = self.numbers.get(&hash) {
            if matches(number as usize)? {
                return Ok(Some(number as usize));
            }
            hash = hash.wrapping_add(1);
        }
        Ok(None)
    }

    /// Adds a key that is not in the index, and returns its number.
    pub(crate) fn push(&mut self, mut hash: u32) -> usize {
        let number = u32::try_from(self.numbers.len()).expect("fewer than 2^32 keys");
        while *self.numbers.entry(hash).or_insert(number) != number {
            hash = hash.wrapping_add(1);
        }
        number as usize
    }
}

/// A list of keys and values. All keys share one buffer.
#[derive(Debug)]
pub(crate) struct KeyList<V> {
    bytes: Vec<u8>,
    entries: Vec<(Range<usize>, V)>,
}

impl<V> Default for KeyList<V> {
    fn default() -> Self {
        Self { bytes: Vec::new(), entries: Vec::new() }
    }
}

impl<V> KeyList<V> {
    pub(crate) fn push(&mut self, key: &[u8], value: V) {
        let start = self.bytes.len();
        self.bytes.extend_from_slice(key);
        self.entries.push((start..self.bytes.len(), value));
    }

    /// Sorts by key.
    pub(crate) fn sort(&mut self) {
        let bytes = &self.bytes;
        self.entries.sort_unstable_by_key(|(range, _)| &bytes[range.clone()]);
    }

    pub(crate) fn iter(&self) -> impl ExactSizeIterator<Item = (&[u8], &V)> {
        self.entries.iter().map(|(range, value)| (&self.bytes[range.clone()], value))
    }
}

/// A map from keys to values that iterates in insertion order.
#[derive(Debug, Default)]
pub(crate) struct KeyMap<V> {
    list: KeyList<V>,
    index: HashIndex,
}

impl<V: Default> KeyMap<V> {
    /// Returns the value of a key, after inserting the default if the key is new.
    pub(crate) fn entry(&mut self, key: &[u8]) -> &mut V {
        let (hash, list) = (self.index.hash(key), &mut self.list);
        let Ok(found) = self.index.find::<Infallible>(hash, |number| {
            Ok(list.bytes[list.entries[number].0.clone()] == *key)
        });
        let number = found.unwrap_or_else(|| {
            list.push(key, V::default());
            self.index.push(hash)
        });
        &mut list.entries[number].1
    }

    pub(crate) fn into_list(self) -> KeyList<V> {
        self.list
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_with_equal_hashes_stay_distinct() {
        let mut index = HashIndex::default();
        assert_eq!([index.push(7), index.push(7)], [0, 1]);
        let find = |wanted| index.find::<Infallible>(7, |number| Ok(number == wanted)).unwrap();
        assert_eq!([find(0), find(1), find(2)], [Some(0), Some(1), None]);
    }
}
