//! Collections for millions of keys, without an allocation per key.

use std::cmp::Reverse;
use std::convert::Infallible;
use std::ops::Range;

use super::HashIndex;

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

    /// Sorts by key. Of equal keys, the one pushed last comes first.
    pub(crate) fn sort(&mut self) {
        let bytes = &self.bytes;
        self.entries
            .sort_unstable_by_key(|(range, _)| (&bytes[range.clone()], Reverse(range.start)));
    }

    pub(crate) fn into_sorted_values(mut self) -> Vec<V> {
        self.sort();
        self.entries.into_iter().map(|(_, value)| value).collect()
    }

    pub(crate) fn iter(&self) -> impl ExactSizeIterator<Item = (&[u8], &V)> + DoubleEndedIterator {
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
        let hash = self.index.hash(key);
        let list = &mut self.list;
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
