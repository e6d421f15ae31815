//! Counts writes by key and by group.

use std::ops::AddAssign;

use serde::Serialize;

use super::{Group, KeyMap, Query, json};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) struct Writes {
    pub(crate) puts: u64,
    pub(crate) deletes: u64,
    /// The length of the keys and values that were put.
    pub(crate) bytes: u64,
}

impl Writes {
    pub(crate) fn count(&self) -> u64 {
        self.puts + self.deletes
    }
}

impl AddAssign for Writes {
    fn add_assign(&mut self, other: Self) {
        self.puts += other.puts;
        self.deletes += other.deletes;
        self.bytes += other.bytes;
    }
}

#[derive(Debug, Serialize)]
pub(crate) struct KeyWrites {
    #[serde(flatten, serialize_with = "json::key")]
    pub(crate) key: Vec<u8>,
    #[serde(flatten)]
    pub(crate) writes: Writes,
}

#[derive(Debug, Serialize)]
pub(crate) struct Churn {
    pub(crate) total: Writes,
    pub(crate) by: &'static str,
    /// The number of groups before the limit is applied.
    pub(crate) group_count: usize,
    pub(crate) groups: Vec<Group<Writes>>,
    pub(crate) keys: Vec<KeyWrites>,
}

/// Counts the writes to the selected keys and ignores the others.
#[derive(Debug)]
pub(crate) struct ChurnCounter<'q> {
    query: &'q Query,
    keys: KeyMap<Writes>,
}

impl<'q> ChurnCounter<'q> {
    pub(crate) fn new(query: &'q Query) -> Self {
        Self { query, keys: KeyMap::default() }
    }

    pub(crate) fn put(&mut self, key: &[u8], value: &[u8]) {
        self.add(key, Writes { puts: 1, deletes: 0, bytes: (key.len() + value.len()) as u64 });
    }

    pub(crate) fn delete(&mut self, key: &[u8]) {
        self.add(key, Writes { puts: 0, deletes: 1, bytes: 0 });
    }

    fn add(&mut self, key: &[u8], writes: Writes) {
        if self.query.selector.contains(key) {
            *self.keys.entry(key) += writes;
        }
    }

    pub(crate) fn finish(self) -> Churn {
        let &Query { grouping, limit, .. } = self.query;
        let keys = self.keys.into_list();
        let (mut total, mut groups) = (Writes::default(), KeyMap::<Writes>::default());
        for (key, writes) in keys.iter() {
            total += *writes;
            *groups.entry(&grouping.group_of(key, &self.query.selector)) += *writes;
        }
        let groups = groups.into_list();
        let group_count = groups.iter().len();
        let keys = Group::rank(&keys, limit, Writes::count).into_iter();
        Churn {
            total,
            by: grouping.name(),
            group_count,
            groups: Group::rank(&groups, limit, Writes::count),
            keys: keys.map(|key| KeyWrites { key: key.name, writes: key.totals }).collect(),
        }
    }
}
