//! Numbers the keys that the WAL can affect, and finds their stored rows.
//!
//! Other keys are not indexed, so the size of this index depends on the WAL.

use std::collections::HashSet;
use std::convert::Infallible;
use std::ops::Range;

use super::request::digest;
use crate::base::os::parallel;
use crate::keys::analysis::HashIndex;
use crate::recovery::Error;
use crate::recovery::rows::Table;
use crate::store::KeyRange;
use crate::store::auth::KeyIntervals;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(in crate::recovery) struct KeyId(u32);

impl KeyId {
    const NONE: Self = Self(u32::MAX);

    pub(in crate::recovery) fn index(self) -> usize {
        self.0 as usize
    }
}

/// The `key` and `range_end` of a request.
pub(super) struct OwnedRange(pub(super) Box<[u8]>, pub(super) Box<[u8]>);

impl OwnedRange {
    pub(super) fn borrowed(&self) -> KeyRange<'_> {
        KeyRange::new(&self.0, &self.1)
    }
}

#[derive(Default)]
pub(in crate::recovery) struct Keys {
    /// All keys, and the offset at which each one ends.
    bytes: Vec<u8>,
    ends: Vec<usize>,
    index: HashIndex,
    ranges: Vec<OwnedRange>,
    /// The keys that lie in any range, in key order, and the position of each key in that order.
    sorted: Vec<KeyId>,
    ranks: Vec<Option<u32>>,
    /// The key and the value digest of each row of the table.
    row_keys: Vec<KeyId>,
    digests: Vec<u64>,
    /// The rows of key `n` are `rows[starts[n]..starts[n + 1]]`.
    rows: Vec<u32>,
    starts: Vec<u32>,
}

impl Keys {
    pub(in crate::recovery) fn all(&self) -> impl ExactSizeIterator<Item = KeyId> + use<> {
        (0..self.ends.len() as u32).map(KeyId)
    }

    pub(in crate::recovery) fn name(&self, key: KeyId) -> &[u8] {
        let start = key.index().checked_sub(1).map_or(0, |previous| self.ends[previous]);
        &self.bytes[start..self.ends[key.index()]]
    }

    pub(in crate::recovery) fn key_of_row(&self, row: usize) -> Option<KeyId> {
        self.row_keys.get(row).copied().filter(|key| *key != KeyId::NONE)
    }

    /// Returns the positions of a key's rows in the table, oldest first.
    pub(in crate::recovery) fn rows(&self, key: KeyId) -> &[u32] {
        &self.rows[self.starts[key.index()] as usize..self.starts[key.index() + 1] as usize]
    }

    pub(in crate::recovery) fn digest(&self, row: usize) -> u64 {
        self.digests[row]
    }

    pub(super) fn rank(&self, key: KeyId) -> Option<u32> {
        *self.ranks.get(key.index())?
    }

    pub(super) fn with_rank(&self, rank: u32) -> KeyId {
        self.sorted[rank as usize]
    }

    pub(super) fn range(&self, range: u32) -> &OwnedRange {
        &self.ranges[range as usize]
    }

    /// Returns the ranks of the keys in a range.
    pub(super) fn ranks_in(&self, range: u32) -> Range<u32> {
        let range = self.ranges[range as usize].borrowed();
        let start = self.sorted.partition_point(|key| self.name(*key) < range.start);
        let count = self.sorted[start..].partition_point(|key| range.holds(self.name(*key)));
        start as u32..(start + count) as u32
    }

    fn find(&self, key: &[u8], hash: u32) -> Option<KeyId> {
        let matches = |number| Ok::<_, Infallible>(self.name(KeyId(number as u32)) == key);
        let Ok(found) = self.index.find(hash, matches);
        found.map(|number| KeyId(number as u32))
    }

    pub(super) fn intern(&mut self, key: &[u8]) -> KeyId {
        let hash = self.index.hash(key);
        self.find(key, hash).unwrap_or_else(|| {
            self.bytes.extend_from_slice(key);
            self.ends.push(self.bytes.len());
            KeyId(self.index.push(hash) as u32)
        })
    }

    pub(super) fn add_range(&mut self, range: OwnedRange) -> u32 {
        self.ranges.push(range);
        self.ranges.len() as u32 - 1
    }

    /// Adds the stored keys that lie in a range or use one of `leases`, and indexes all rows.
    pub(super) fn index_rows(
        &mut self,
        table: &Table<'_>,
        leases: &HashSet<i64>,
    ) -> Result<(), Error> {
        let ranges: KeyIntervals = self.ranges.iter().map(OwnedRange::borrowed).collect();
        let in_range = |key: &[u8]| !key.is_empty() && ranges.covers(KeyRange::one(key));
        if !self.ranges.is_empty() || !leases.is_empty() {
            for row in &table.rows {
                table.read(row, |kv| {
                    if in_range(kv.key) || (kv.lease != 0 && leases.contains(&kv.lease)) {
                        self.intern(kv.key);
                    }
                })?;
            }
        }
        if self.ends.is_empty() {
            return Ok(());
        }
        let mut sorted: Vec<_> = self.all().filter(|key| in_range(self.name(*key))).collect();
        sorted.sort_unstable_by_key(|key| self.name(*key));
        self.ranks = vec![None; if sorted.is_empty() { 0 } else { self.ends.len() }];
        sorted.iter().zip(0..).for_each(|(key, rank)| self.ranks[key.index()] = Some(rank));
        self.sorted = sorted;

        let parts = parallel::in_ranges(table.rows.len(), |part| {
            let describe = |row| {
                table.read(row, |kv| match self.find(kv.key, self.index.hash(kv.key)) {
                    Some(key) if !kv.key.is_empty() => (key, digest(kv.value)),
                    _ => (KeyId::NONE, 0),
                })
            };
            table.rows[part].iter().map(describe).collect::<Result<Vec<_>, _>>()
        })?;
        (self.row_keys, self.digests) = parts.into_iter().flatten().unzip();
        self.index = HashIndex::default();
        self.group_rows();
        Ok(())
    }

    /// Sorts the rows by key with a counting sort.
    fn group_rows(&mut self) {
        let keyed = || self.row_keys.iter().enumerate().filter(|(_, key)| **key != KeyId::NONE);
        self.starts = vec![0; self.ends.len() + 1];
        keyed().for_each(|(_, key)| self.starts[key.index()] += 1);
        let mut total = 0;
        for end in &mut self.starts {
            total += *end;
            *end = total;
        }
        self.rows = vec![0; total as usize];
        for (row, key) in keyed().rev() {
            self.starts[key.index()] -= 1;
            self.rows[self.starts[key.index()] as usize] = row as u32;
        }
    }
}
