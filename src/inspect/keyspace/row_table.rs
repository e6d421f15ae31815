//! Holds a few facts about every row of the `key` bucket, so that the file is read only once.
//!
//! A scan in [file order](crate::format::bolt::Parts::in_file_order) adds each leaf to a
//! [`LeafChunk`]. A [`RowTable`] then presents the leaves in revision order.
//!
//! The table identifies keys by [`Fingerprint`], because a comparison of the keys themselves would
//! need random reads of the file.

use std::convert::Infallible;
use std::hash::{BuildHasher as _, Hasher as _, RandomState};
use std::ops::Range;

use crate::format::bolt::Page;
use crate::format::mvcc::{KeyLocationSet, Revision, RowKey};

/// A key set starts with room for one key per row, up to this many. Most rows may be old revisions.
const MAX_RESERVED_KEYS: usize = 4 << 20;

/// 96 bits of a key's SipHash.
///
/// The seed is random, so no input can force a collision. The chance of a collision among a billion
/// keys is below 2^-37.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Fingerprint(pub(crate) [u8; 12]);

impl Fingerprint {
    #[inline]
    pub(crate) fn new(seed: &RandomState, key: &[u8]) -> Self {
        let mut hasher = seed.build_hasher();
        hasher.write(key);
        let mut bytes = [0; 12];
        bytes[..8].copy_from_slice(&hasher.finish().to_le_bytes());
        hasher.write_u8(0xff);
        bytes[8..].copy_from_slice(&hasher.finish().to_le_bytes()[..4]);
        Self(bytes)
    }

    /// Assigns the key to one of `parts` groups, by bits that [`Fingerprint::hash`] does not use.
    #[inline]
    fn part(self, parts: usize) -> usize {
        (usize::from(self.0[8]) * parts) >> 8
    }

    /// Returns the hash for a [`KeyLocationSet`].
    #[inline]
    pub(crate) fn hash(self) -> u64 {
        let [hash @ .., _, _, _, _] = self.0;
        u64::from_le_bytes(hash)
    }
}

/// A leaf that is not empty. `L` holds the caller's facts about it.
#[derive(Debug)]
pub(crate) struct Leaf<L> {
    pub(crate) facts: L,
    pub(crate) first: Revision,
    chunk: usize,
    items: Range<usize>,
}

/// The leaves of one piece of the file. `T` holds the caller's facts about a row, or a part of them.
pub(crate) struct LeafChunk<L, T, E> {
    leaves: Vec<Leaf<L>>,
    items: Vec<T>,
    error: Option<E>,
}

impl<L, T, E> Default for LeafChunk<L, T, E> {
    fn default() -> Self {
        Self { leaves: Vec::new(), items: Vec::new(), error: None }
    }
}

impl<L, T, E> LeafChunk<L, T, E> {
    /// Adds a leaf. `read` appends the items of its rows, and must fail on an invalid row key.
    pub(crate) fn add(&mut self, page: &Page<'_>, read: impl FnOnce(&mut Vec<T>) -> Result<L, E>) {
        if self.error.is_some() || page.count() == 0 {
            return;
        }
        let start = self.items.len();
        match read(&mut self.items) {
            Ok(facts) => {
                let first = page.key(0).and_then(|key| RowKey::decode(key).ok());
                let first = first.map(|row| row.revision).unwrap_or_default();
                self.leaves.push(Leaf { facts, first, chunk: 0, items: start..self.items.len() });
            }
            Err(error) => self.error = Some(error),
        }
    }
}

/// The facts about all rows. A *location* identifies an item.
pub(crate) struct RowTable<L, T> {
    /// In revision order.
    pub(crate) leaves: Vec<Leaf<L>>,
    chunks: Vec<Vec<T>>,
    /// A location has the chunk's number in this many low bits, and the item's index above them.
    chunk_bits: u32,
}

impl<L, T> RowTable<L, T> {
    /// Joins the chunks of a scan, or returns the first error that one of them has met.
    pub(crate) fn new<E>(scanned: Vec<LeafChunk<L, T, E>>) -> Result<Self, E> {
        let mut leaves = Vec::with_capacity(scanned.iter().map(|chunk| chunk.leaves.len()).sum());
        let mut chunks = Vec::new();
        for mut chunk in scanned {
            chunk.error.map_or(Ok(()), Err)?;
            leaves.extend(chunk.leaves.into_iter().map(|it| Leaf { chunk: chunks.len(), ..it }));
            chunk.items.shrink_to_fit();
            chunks.push(chunk.items);
        }
        leaves.sort_unstable_by_key(|leaf| leaf.first);
        Ok(Self { leaves, chunk_bits: chunks.len().next_power_of_two().ilog2(), chunks })
    }

    pub(crate) fn items(&self, leaf: &Leaf<L>) -> &[T] {
        &self.chunks[leaf.chunk][leaf.items.clone()]
    }

    /// Returns the location of one of a leaf's [`RowTable::items`].
    #[inline]
    pub(crate) fn location(&self, leaf: &Leaf<L>, index: usize) -> u64 {
        ((leaf.items.start + index) as u64) << self.chunk_bits | leaf.chunk as u64
    }

    /// Returns a number above every location.
    pub(crate) fn location_limit(&self) -> u64 {
        let longest = self.chunks.iter().map(Vec::len).max().unwrap_or(0);
        (longest as u64 + 1) << self.chunk_bits
    }

    /// Returns the item at a location, followed by the rest of its chunk.
    #[inline]
    pub(crate) fn at(&self, location: u64) -> &[T] {
        let chunk = location & ((1 << self.chunk_bits) - 1);
        &self.chunks[chunk as usize][(location >> self.chunk_bits) as usize..]
    }

    /// Visits a table that has one item per row, newest row first.
    ///
    /// `visit` also receives the location of the key's newest row, or `None` for that row itself.
    pub(crate) fn newest_first(
        &self,
        key_of: impl Fn(&T) -> Fingerprint,
        visit: impl FnMut(&T, Option<u64>),
    ) {
        self.newest_first_in(0, 1, key_of, visit);
    }

    /// Like [`RowTable::newest_first`], for one of `parts` disjoint groups of keys.
    pub(crate) fn newest_first_in(
        &self,
        part: usize,
        parts: usize,
        key_of: impl Fn(&T) -> Fingerprint,
        mut visit: impl FnMut(&T, Option<u64>),
    ) {
        let row_count: usize = self.chunks.iter().map(Vec::len).sum();
        let mut keys = KeyLocationSet::with_capacity(
            self.location_limit(),
            row_count.min(MAX_RESERVED_KEYS) / parts,
        );
        let mut indexes = Vec::new();
        let mut hashes = Vec::new();
        for leaf in self.leaves.iter().rev() {
            let rows = self.items(leaf);
            indexes.clear();
            indexes
                .extend((0..rows.len()).rev().filter(|at| key_of(&rows[*at]).part(parts) == part));
            hashes.clear();
            hashes.extend(indexes.iter().map(|at| key_of(&rows[*at]).hash()));
            std::hint::black_box(keys.warm(&hashes));
            for (&index, hash) in indexes.iter().zip(&hashes) {
                let row = &rows[index];
                let read = |other| {
                    Ok::<_, Infallible>(
                        (key_of(&self.at(other)[0]) == key_of(row)).then_some(other),
                    )
                };
                let Ok(newest) = keys.upsert(*hash, self.location(leaf, index), read, |_| false);
                visit(row, newest);
            }
        }
    }
}
