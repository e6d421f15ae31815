//! Counts writes by key, and by group or user.

use std::ops::AddAssign;

use serde::Serialize;

use super::{KeyGroup, KeyMap, UsageQuery, json};

const NO_USER: &str = "(no user)";

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) struct WriteTotals {
    pub(crate) puts: u64,
    pub(crate) deletes: u64,
    /// The length of the keys and values that were put.
    pub(crate) bytes: u64,
}

impl WriteTotals {
    pub(crate) fn count(&self) -> u64 {
        self.puts + self.deletes
    }
}

impl AddAssign for WriteTotals {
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
    pub(crate) writes: WriteTotals,
}

#[derive(Debug, Serialize)]
pub(crate) struct Churn {
    pub(crate) total: WriteTotals,
    pub(crate) by: &'static str,
    /// The number of groups before the limit is applied.
    pub(crate) group_count: usize,
    pub(crate) groups: Vec<KeyGroup<WriteTotals>>,
    pub(crate) keys: Vec<KeyWrites>,
}

/// Counts the writes to the selected keys and ignores the others.
#[derive(Debug)]
pub(crate) struct ChurnCounter<'q> {
    query: &'q UsageQuery,
    keys: KeyMap<WriteTotals>,
    /// The writes of each user, if they replace the query's groups.
    users: Option<KeyMap<WriteTotals>>,
    user: String,
}

impl<'q> ChurnCounter<'q> {
    pub(crate) fn new(query: &'q UsageQuery) -> Self {
        Self { query, keys: KeyMap::default(), users: None, user: String::new() }
    }

    /// Groups the writes by their user, and not by their key.
    pub(crate) fn by_user(query: &'q UsageQuery) -> Self {
        Self { users: Some(KeyMap::default()), ..Self::new(query) }
    }

    /// Sets the user of the following writes. The name is empty if they have none.
    pub(crate) fn set_user(&mut self, name: &str) {
        self.user.replace_range(.., if name.is_empty() { NO_USER } else { name });
    }

    pub(crate) fn put(&mut self, key: &[u8], value: &[u8]) {
        self.add(key, WriteTotals { puts: 1, deletes: 0, bytes: (key.len() + value.len()) as u64 });
    }

    pub(crate) fn delete(&mut self, key: &[u8]) {
        self.add(key, WriteTotals { puts: 0, deletes: 1, bytes: 0 });
    }

    fn add(&mut self, key: &[u8], writes: WriteTotals) {
        if self.query.selector.contains(key) {
            *self.keys.entry(key) += writes;
            if let Some(users) = &mut self.users {
                *users.entry(self.user.as_bytes()) += writes;
            }
        }
    }

    pub(crate) fn finish(self) -> Churn {
        let &UsageQuery { grouping, limit, .. } = self.query;
        let keys = self.keys.into_list();
        let mut total = WriteTotals::default();
        let mut groups = KeyMap::<WriteTotals>::default();
        for (key, writes) in keys.iter() {
            total += *writes;
            *groups.entry(&grouping.group_of(key, &self.query.selector)) += *writes;
        }
        let by = if self.users.is_some() { "user" } else { grouping.name() };
        let groups = self.users.unwrap_or(groups).into_list();
        let group_count = groups.iter().len();
        let keys = KeyGroup::rank(&keys, limit, WriteTotals::count).into_iter();
        Churn {
            total,
            by,
            group_count,
            groups: KeyGroup::rank(&groups, limit, WriteTotals::count),
            keys: keys.map(|key| KeyWrites { key: key.name, writes: key.totals }).collect(),
        }
    }
}
