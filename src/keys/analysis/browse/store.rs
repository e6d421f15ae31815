//! Lists one level of a key space, and describes its live updates.

use std::collections::BTreeMap;

use crate::format::mvcc::range_order::prefix_end;
use crate::keys::analysis::{KeySelector, KeySource, SourceError};
use crate::pb::mvccpb::KeyValue;

/// A key space that can be browsed. Every method blocks, and reads the current revision.
pub(crate) trait BrowseStore: Sync {
    fn selector(&self) -> &KeySelector;

    /// Lists part of a level. A page can be short, or empty, without being the last.
    fn list(&self, listing: &ChildrenRequest) -> Result<ChildrenPage, SourceError>;

    fn get(&self, key: &[u8]) -> Result<Option<KeyValue>, SourceError>;

    fn source(&self) -> Result<Box<dyn KeySource + '_>, SourceError>;

    /// Returns the seconds until a lease expires. A file has no clock, so it returns `None`.
    fn remaining_ttl(&self, _lease: i64) -> Option<i64> {
        None
    }

    /// Waits for each update in turn. The first update other than `Lost` is `Reset` or `Fixed`.
    fn updates(&self) -> Box<dyn Iterator<Item = Update> + '_>;

    /// Returns the message to show for one of this store's errors.
    fn describe(&self, error: &SourceError) -> String {
        error.to_string()
    }

    /// Returns whether the results so far may mix two states, so that none may be shown.
    fn is_invalid(&self) -> bool {
        false
    }

    /// Ends the updates, and interrupts requests to a server.
    fn close(&self) {}
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Update {
    /// The store never changes.
    Fixed {
        revision: i64,
    },
    /// Every change after this revision will be reported. Anything read earlier may be outdated.
    Reset {
        revision: i64,
    },
    Changes(Vec<KeyChange>),
    /// The cluster responds. `behind` means that changes arrive late.
    Alive {
        revision: i64,
        behind: bool,
    },
    /// The updates failed with this error. No changes are reported until the next `Reset`.
    Lost(String),
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct KeyChange {
    pub(crate) key: Vec<u8>,
    pub(crate) deleted: bool,
}

/// A request for the children of a prefix.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ChildrenRequest {
    pub(crate) prefix: Vec<u8>,
    /// The lowest key to consider. It starts with `prefix`.
    pub(crate) from: Vec<u8>,
    pub(crate) delimiter: u8,
    pub(crate) limit: usize,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Entry {
    Key,
    /// Holds one of the directory's keys. While that key exists, the directory is not empty.
    Directory(Vec<u8>),
}

impl Entry {
    pub(super) fn of(key: &[u8], is_directory: bool) -> Self {
        if is_directory { Self::Directory(key.to_vec()) } else { Self::Key }
    }
}

#[derive(Debug, Default)]
pub(crate) struct ChildrenPage {
    /// The children, by their full paths.
    pub(crate) entries: BTreeMap<Vec<u8>, Entry>,
    /// The `from` of the next page. `None` after the last page.
    pub(crate) next: Option<Vec<u8>>,
}

/// Returns the path of the child of `prefix` that leads to `key`, and whether it is a directory.
///
/// A delimiter at the start of a key does not count as the end of a directory name.
pub(super) fn child_of<'k>(prefix: &[u8], key: &'k [u8], delimiter: u8) -> (&'k [u8], bool) {
    let start = prefix.len().max(1).min(key.len());
    match memchr::memchr(delimiter, &key[start..]) {
        Some(offset) => (&key[..=start + offset], true),
        None => (key, false),
    }
}

impl ChildrenPage {
    /// Adds the child that leads to `key`, and moves `next` past it.
    pub(crate) fn push(&mut self, listing: &ChildrenRequest, key: &[u8]) {
        let (path, is_directory) = child_of(&listing.prefix, key, listing.delimiter);
        self.entries.insert(path.to_vec(), Entry::of(key, is_directory));
        self.next = if is_directory { prefix_end(path) } else { Some([key, b"\0"].concat()) };
    }

    /// Lists a level in one pass over keys in any order. Ascending order is the fastest.
    pub(crate) fn select<'k>(
        listing: &ChildrenRequest,
        keys: impl Iterator<Item = &'k [u8]>,
    ) -> Self {
        let ChildrenRequest { prefix, from, delimiter, limit } = listing;
        let mut lowest = BTreeMap::new();
        let mut next: Option<&[u8]> = None;
        let mut directory: Option<&[u8]> = None;
        for key in keys {
            if directory.is_some_and(|directory| key.starts_with(directory))
                || next.is_some_and(|next| key >= next)
                || !key.starts_with(prefix)
                || key < &from[..]
            {
                continue;
            }
            let (path, is_directory) = child_of(prefix, key, *delimiter);
            directory = is_directory.then_some(path);
            lowest.insert(path, key);
            if lowest.len() > *limit {
                next = lowest.pop_last().map(|(path, _)| path);
            }
        }
        let mut page = Self::default();
        lowest.values().for_each(|key| page.push(listing, key));
        Self { next: next.map(<[u8]>::to_vec), ..page }
    }
}
