//! The key index, which maps each user key to the revisions that changed it.
//!
//! ```text
//!  key "a":   [ 2.0  3.0  5.0t ]   [ 8.0  9.0 ]        main.sub; t marks a tombstone
//!              generation 0         generation 1, still open
//!
//!  keep(4)       returns 3.0
//!  keep(5)       returns nothing, because 5.0 is a tombstone
//! ```
//! A generation spans a key's life from creation to deletion. A put starts a generation or extends
//! the open one, and a tombstone closes it. etcd rebuilds this index at startup from the rows of
//! the `key` bucket in order, and [`KeyIndex::apply`] does the same.
//!
//! No generation is empty, revisions increase, and only the last generation can be open.

use std::collections::{BTreeMap, HashSet};

use super::{KeyValue, Revision, RowKey};

/// The uncompacted revisions of a key from its creation to its deletion.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Generation {
    /// The revisions in ascending order. If `closed` is true, the last one is the tombstone.
    revisions: Vec<Revision>,
    closed: bool,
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
            // As in etcd since 3.4.36 and 3.5.18, a key is indexed even if its first row is a
            // tombstone.
            let first = Generation { revisions: vec![revision], closed: tombstone };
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
            last.closed = tombstone;
        } else if !tombstone {
            generations.push(Generation { revisions: vec![revision], closed: false });
        }
        Ok(())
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
        rows: Vec<(RowKey, u8)>,
        main: i64,
    }

    impl Model {
        fn newest(&self, key: u8, at: i64) -> Option<&(RowKey, u8)> {
            self.rows.iter().rev().find(|row| row.1 == key && row.0.revision.main <= at)
        }

        /// Applies one transaction. Skips repeated keys and deletes of missing keys.
        fn commit(&mut self, changes: &[(u8, bool)]) {
            let main = self.main.max(1) + 1;
            let mut sub = 0;
            for (position, &(key, delete)) in changes.iter().enumerate() {
                let exists = self.newest(key, i64::MAX).is_some_and(|row| !row.0.tombstone);
                let repeated = changes[..position].iter().any(|change| change.0 == key);
                if repeated || (delete && !exists) {
                    continue;
                }
                let row = RowKey { revision: Revision { main, sub }, tombstone: delete };
                self.rows.push((row, key));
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
            for &(row, key) in &self.rows {
                index.apply(row, &KeyValue { key: &[key], ..KeyValue::default() }).unwrap();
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
        /// The index is built from the rows that compactions have left.
        #[test]
        fn index_matches_the_model(ops in prop::collection::vec(op(), 0..80), at in 0..90i64) {
            let mut model = Model::default();
            let mut compacted = 0;
            for op in &ops {
                match op {
                    Op::Commit(changes) => model.commit(changes),
                    Op::Compact(at) if (compacted + 1..=model.main).contains(at) => {
                        model.compact(*at);
                        compacted = *at;
                    }
                    Op::Compact(_) => {}
                }
            }
            let at = at.max(compacted);
            prop_assert_eq!(model.index().keep(at), model.kept(at, false));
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
        assert_eq!(index.keep(4), [Revision::new(3, 0)].into());
        assert_eq!(index.keep(5), HashSet::new());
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
}
