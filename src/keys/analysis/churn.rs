//! Counts writes by key, and by group or user.

use std::ops::AddAssign;

use serde::Serialize;

use super::{Group, KeyMap, Query, json};

const NO_USER: &str = "(no user)";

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
    /// The writes of each user, if they replace the query's groups.
    users: Option<KeyMap<Writes>>,
    user: String,
}

impl<'q> ChurnCounter<'q> {
    pub(crate) fn new(query: &'q Query) -> Self {
        Self { query, keys: KeyMap::default(), users: None, user: String::new() }
    }

    /// Groups the writes by their user, and not by their key.
    pub(crate) fn by_user(query: &'q Query) -> Self {
        Self { users: Some(KeyMap::default()), ..Self::new(query) }
    }

    /// Sets the user of the following writes. The name is empty if they have none.
    pub(crate) fn set_user(&mut self, name: &str) {
        self.user.replace_range(.., if name.is_empty() { NO_USER } else { name });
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
            if let Some(users) = &mut self.users {
                *users.entry(self.user.as_bytes()) += writes;
            }
        }
    }

    pub(crate) fn finish(self) -> Churn {
        let &Query { grouping, limit, .. } = self.query;
        let keys = self.keys.into_list();
        let mut total = Writes::default();
        let mut groups = KeyMap::<Writes>::default();
        for (key, writes) in keys.iter() {
            total += *writes;
            *groups.entry(&grouping.group_of(key, &self.query.selector)) += *writes;
        }
        let by = if self.users.is_some() { "user" } else { grouping.name() };
        let groups = self.users.unwrap_or(groups).into_list();
        let group_count = groups.iter().len();
        let keys = Group::rank(&keys, limit, Writes::count).into_iter();
        Churn {
            total,
            by,
            group_count,
            groups: Group::rank(&groups, limit, Writes::count),
            keys: keys.map(|key| KeyWrites { key: key.name, writes: key.totals }).collect(),
        }
    }
}
