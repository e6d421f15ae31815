//! The key index, which maps each user key to the revisions that changed it.
//!
//! ```text
//!  key "a":   [ 2.0  3.0  5.0t ]   [ 8.0  9.0 ]        main.sub; t marks a tombstone
//!              generation 0         generation 1, still open
//!
//!  get("a", 4)   returns 3.0
//!  get("a", 6)   returns nothing, because the key was deleted at 5
//!  keep(4)       returns 3.0
//!  keep(5)       returns nothing, because 5.0 is a tombstone
//!  compact(5)    leaves [ 5.0t ] [ 8.0  9.0 ]
//! ```
//! A generation spans a key's life from creation to deletion. A put starts a generation or extends
//! the open one, and a tombstone closes it. etcd rebuilds this index at startup from the rows of
//! the `key` bucket in order, and [`KeyIndex::apply`] does the same.
//!
//! No generation is empty, revisions increase, and only the last generation can be open.

use std::collections::{BTreeMap, HashSet};
use std::ops::Bound;

use super::{KeyValue, Revision, RowKey};

/// The uncompacted revisions of a key from its creation to its deletion.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Generation {
    /// The main revision of the put that created the key, or 0 if the index was built after a
    /// compaction that left only the tombstone.
    pub created: i64,
    /// The key's version after the last revision. As in etcd, a tombstone increments the version.
    pub version: i64,
    /// The revisions in ascending order. If `closed` is true, the last one is the tombstone.
    pub revisions: Vec<Revision>,
    pub closed: bool,
}

impl Generation {
    fn last(&self) -> Revision {
        *self.revisions.last().expect("no generation is empty")
    }

    /// Returns the position of the newest revision at or before main revision `at`.
    fn newest(&self, at: i64) -> Option<usize> {
        self.revisions.iter().rposition(|revision| revision.main <= at)
    }
}

/// The state of a key at a given revision.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KeyState {
    /// The revision of the last change, which identifies the key's row.
    pub modified: Revision,
    pub created: i64,
    pub version: i64,
}

/// A row is not newer than the previous row of the same key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected a revision after {}.{}, found {}.{}", after.main, after.sub, found.main, found.sub)]
pub struct OutOfOrder {
    pub after: Revision,
    pub found: Revision,
}

/// All keys and their generations.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct KeyIndex {
    keys: BTreeMap<Box<[u8]>, Vec<Generation>>,
}

impl KeyIndex {
    /// Adds the next row of the `key` bucket.
    ///
    /// # Errors
    /// Fails without changing the index if the row is not newer than the last row of its key.
    pub fn apply(&mut self, row: RowKey, kv: &KeyValue<'_>) -> Result<(), OutOfOrder> {
        let RowKey { revision, tombstone } = row;
        let Some(generations) = self.keys.get_mut(kv.key) else {
            // Compaction may have removed earlier rows, so the create revision and version come
            // from this row. As in etcd since 3.4.36 and 3.5.18, a key is indexed even if its first
            // row is a tombstone.
            let (created, version) = if tombstone { (0, 1) } else { (kv.create, kv.version) };
            let revisions = vec![revision];
            let first = Generation { created, version, revisions, closed: tombstone };
            self.keys.insert(kv.key.into(), vec![first]);
            return Ok(());
        };
        let last = generations.last_mut().expect("a key has a generation");
        if last.last() >= revision {
            return Err(OutOfOrder { after: last.last(), found: revision });
        }
        // As in etcd, a tombstone for a key that is already deleted changes nothing.
        if !last.closed {
            last.revisions.push(revision);
            last.version += 1;
            last.closed = tombstone;
        } else if !tombstone {
            let revisions = vec![revision];
            let created = revision.main;
            generations.push(Generation { created, version: 1, revisions, closed: false });
        }
        Ok(())
    }

    /// Returns the number of keys, including deleted keys that still have revisions.
    pub fn len(&self) -> usize {
        self.keys.len()
    }

    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    /// Returns the generations of `key`, oldest first.
    pub fn generations(&self, key: &[u8]) -> &[Generation] {
        self.keys.get(key).map_or(&[], Vec::as_slice)
    }

    /// Returns the state of `key` at revision `at`, or `None` if the key did not exist then.
    pub fn get(&self, key: &[u8], at: i64) -> Option<KeyState> {
        Self::state_at(self.keys.get(key)?, at)
    }

    /// Iterates in order over the keys from `key` to `end` that exist at revision `at`.
    pub fn range<'s>(
        &'s self,
        key: &[u8],
        end: Bound<&[u8]>,
        at: i64,
    ) -> impl Iterator<Item = (&'s [u8], KeyState)> {
        // BTreeMap::range panics on a range that ends before it begins.
        let empty = match end {
            Bound::Included(end) => end < key,
            Bound::Excluded(end) => end <= key,
            Bound::Unbounded => false,
        };
        let range = (!empty).then(|| self.keys.range::<[u8], _>((Bound::Included(key), end)));
        range
            .into_iter()
            .flatten()
            .filter_map(move |(key, generations)| Some((&**key, Self::state_at(generations, at)?)))
    }

    fn state_at(generations: &[Generation], at: i64) -> Option<KeyState> {
        let generation = generations.iter().rfind(|each| each.revisions[0].main <= at)?;
        if generation.closed && generation.last().main <= at {
            return None;
        }
        let position = generation.newest(at)?;
        let later = generation.revisions.len() - position - 1;
        Some(KeyState {
            modified: generation.revisions[position],
            created: generation.created,
            version: generation.version - i64::try_from(later).expect("the row count fits in i64"),
        })
    }

    /// Returns each key's newest revision at or before `at`, unless it is a tombstone.
    ///
    /// HashKV at `at` skips a row at or below the compaction revision unless the row is in this
    /// set. As in etcd, that rule does not apply if the set is empty.
    pub fn keep(&self, at: i64) -> HashSet<Revision> {
        let mut kept = HashSet::new();
        for generations in self.keys.values() {
            if let (Some(generation), Some(position)) = Self::first_retained(generations, at) {
                let generation = &generations[generation];
                let tombstone = generation.closed && position + 1 == generation.revisions.len();
                if !tombstone {
                    kept.insert(generation.revisions[position]);
                }
            }
        }
        kept
    }

    /// Compacts the index at revision `at`, and returns the retained revisions at or before `at`.
    ///
    /// As in etcd since 3.4.34 and 3.5.16, a tombstone exactly at `at` remains.
    pub fn compact(&mut self, at: i64) -> HashSet<Revision> {
        let mut kept = HashSet::new();
        self.keys.retain(|_, generations| {
            let (generation, position) = Self::first_retained(generations, at);
            generations.drain(..generation.unwrap_or(generations.len()));
            if let Some(position) = position {
                let first = &mut generations[0];
                kept.insert(first.revisions[position]);
                first.revisions.drain(..position);
            }
            !generations.is_empty()
        });
        kept
    }

    /// Returns the position of the first generation that a compaction at `at` retains, and the
    /// position of that generation's newest revision at or before `at`.
    fn first_retained(generations: &[Generation], at: i64) -> (Option<usize>, Option<usize>) {
        let alive = |each: &Generation| !each.closed || each.last().main >= at;
        let generation = generations.iter().position(alive);
        (generation, generation.and_then(|generation| generations[generation].newest(at)))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// The reference model: a plain list of every change.
    #[derive(Debug, Default)]
    struct Model {
        rows: Vec<(RowKey, u8, i64, i64)>,
        main: i64,
    }

    impl Model {
        fn at(&self, key: u8, at: i64) -> Option<KeyState> {
            let (row, _, created, version) = *self.newest(key, at)?;
            (!row.tombstone).then_some(KeyState { modified: row.revision, created, version })
        }

        fn newest(&self, key: u8, at: i64) -> Option<&(RowKey, u8, i64, i64)> {
            self.rows.iter().rev().find(|row| row.1 == key && row.0.revision.main <= at)
        }

        /// Applies one transaction. Skips repeated keys and deletes of missing keys.
        fn commit(&mut self, changes: &[(u8, bool)]) {
            let main = self.main.max(1) + 1;
            let mut sub = 0;
            for (position, &(key, delete)) in changes.iter().enumerate() {
                let before = self.at(key, i64::MAX);
                let repeated = changes[..position].iter().any(|change| change.0 == key);
                if repeated || (delete && before.is_none()) {
                    continue;
                }
                let (created, version) =
                    before.map_or((main, 1), |at| (at.created, at.version + 1));
                let row = RowKey { revision: Revision { main, sub }, tombstone: delete };
                self.rows.push((row, key, created, version));
                sub += 1;
                self.main = main;
            }
        }

        fn kept(&self, at: i64, tombstones: bool) -> HashSet<Revision> {
            let stays = |key: u8| {
                let row = self.newest(key, at)?.0;
                let stays = !row.tombstone || tombstones && row.revision.main == at;
                stays.then_some(row.revision)
            };
            (0..=u8::MAX).filter_map(stays).collect()
        }

        fn compact(&mut self, at: i64) {
            let kept = self.kept(at, true);
            self.rows.retain(|row| row.0.revision.main > at || kept.contains(&row.0.revision));
        }

        fn index(&self) -> KeyIndex {
            let mut index = KeyIndex::default();
            for &(row, key, create, version) in &self.rows {
                let mut kv = KeyValue { key: &[key], ..KeyValue::default() };
                if !row.tombstone {
                    (kv.create, kv.modified, kv.version) = (create, row.revision.main, version);
                }
                index.apply(row, &kv).unwrap();
            }
            index
        }
    }

    #[derive(Debug, Clone)]
    enum Op {
        Commit(Vec<(u8, bool)>),
        Compact(i64),
    }

    fn op() -> impl Strategy<Value = Op> {
        let change = (0..6u8, prop::bool::weighted(0.3));
        prop_oneof![
            8 => prop::collection::vec(change, 1..4).prop_map(Op::Commit),
            1 => (1..60i64).prop_map(Op::Compact),
        ]
    }

    proptest! {
        /// The index matches the model, whether it was compacted in place or rebuilt from the rows
        /// that compaction left.
        #[test]
        fn index_matches_the_model(ops in prop::collection::vec(op(), 0..80), at in 0..90i64) {
            let mut model = Model::default();
            let mut compacted = 0;
            let mut incremental = KeyIndex::default();
            for op in &ops {
                match op {
                    Op::Commit(changes) => {
                        let old_len = model.rows.len();
                        model.commit(changes);
                        for &(row, key, create, version) in &model.rows[old_len..] {
                            let kv = KeyValue { key: &[key], create, version, ..KeyValue::default() };
                            incremental.apply(row, &kv).unwrap();
                        }
                    }
                    Op::Compact(at) if (compacted + 1..=model.main).contains(at) => {
                        prop_assert_eq!(incremental.compact(*at), model.kept(*at, true));
                        model.compact(*at);
                        compacted = *at;
                    }
                    Op::Compact(_) => {}
                }
            }
            let rebuilt = model.index();
            let at = at.max(compacted);
            for index in [&incremental, &rebuilt] {
                for key in 0..6u8 {
                    prop_assert_eq!(index.get(&[key], at), model.at(key, at));
                }
                prop_assert_eq!(index.keep(at), model.kept(at, false));
                let ranged: Vec<_> = index
                    .range(&[1], Bound::Excluded(&[4]), at)
                    .map(|(key, at)| (key[0], at))
                    .collect();
                let wanted: Vec<_> =
                    (1..4).filter_map(|key| Some((key, model.at(key, at)?))).collect();
                prop_assert_eq!(ranged, wanted);
            }
            prop_assert_eq!(incremental.len(), rebuilt.len());
        }
    }

    fn row(main: i64, sub: i64, tombstone: bool) -> RowKey {
        RowKey { revision: Revision { main, sub }, tombstone }
    }

    #[test]
    fn module_doc_example_is_correct() {
        let mut index = KeyIndex::default();
        let kv = KeyValue { key: b"a", create: 2, version: 1, ..KeyValue::default() };
        for (main, tombstone) in [(2, false), (3, false), (5, true), (8, false), (9, false)] {
            index.apply(row(main, 0, tombstone), &kv).unwrap();
        }
        let modified = |at| index.get(b"a", at).map(|at| at.modified.main);
        assert_eq!(
            [1, 2, 4, 5, 6, 8, 99].map(modified),
            [None, Some(2), Some(3), None, None, Some(8), Some(9)]
        );
        assert_eq!(index.keep(4), [Revision::new(3, 0)].into());
        assert_eq!(index.keep(5), HashSet::new());
        assert_eq!(index.compact(5), [Revision::new(5, 0)].into());
        assert_eq!(index.generations(b"a").len(), 2);
        assert_eq!(index.generations(b"a")[0].revisions, [Revision::new(5, 0)]);
        index.compact(6);
        assert_eq!(index.generations(b"a").len(), 1);
    }

    #[test]
    fn out_of_order_row_is_rejected() {
        let mut index = KeyIndex::default();
        let kv = KeyValue { key: b"a", ..KeyValue::default() };
        index.apply(row(5, 0, false), &kv).unwrap();
        let before = index.clone();
        let error = index.apply(row(5, 0, true), &kv).unwrap_err();
        assert_eq!(error.to_string(), "expected a revision after 5.0, found 5.0");
        assert_eq!(index, before);
    }

    #[test]
    fn a_range_that_ends_before_it_begins_is_empty() {
        let mut index = KeyIndex::default();
        index.apply(row(2, 0, false), &KeyValue { key: b"m", ..KeyValue::default() }).unwrap();
        let count = |key: &[u8], end| index.range(key, end, 9).count();
        assert_eq!(count(b"z", Bound::Excluded(b"a")), 0);
        assert_eq!(count(b"m", Bound::Excluded(b"m")), 0);
        assert_eq!(count(b"m", Bound::Included(b"m")), 1);
        assert_eq!(count(b"", Bound::Unbounded), 1);
    }
}
