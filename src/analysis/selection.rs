//! Describes which keys an analysis covers.

use super::Grouping;

/// A set of keys.
#[derive(Debug, Clone)]
pub(crate) enum Scope {
    Key(Vec<u8>),
    /// The empty prefix matches every key.
    Prefix(Vec<u8>),
}

impl Scope {
    pub(crate) fn contains(&self, key: &[u8]) -> bool {
        match self {
            Self::Key(only) => key == only,
            Self::Prefix(prefix) => key.starts_with(prefix),
        }
    }
}

/// The keys to export.
#[derive(Debug, Clone)]
pub(crate) struct Selection {
    pub(crate) scope: Scope,
    /// 0 means the current revision.
    pub(crate) revision: i64,
    /// Selects the keys that are deleted at that revision instead of those that exist.
    pub(crate) deleted: bool,
}

/// The keys to count, and how to summarize them.
#[derive(Debug, Clone)]
pub(crate) struct Query {
    pub(crate) scope: Scope,
    pub(crate) grouping: Grouping,
    /// The maximum length of each ranked list.
    pub(crate) limit: usize,
}
