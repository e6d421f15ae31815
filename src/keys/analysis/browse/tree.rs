//! The loaded part of a key tree. A level is the list of one directory's children.
//!
//! Changes are applied in place, because listing a level again is expensive for etcd. A page that
//! is added must be at least as new as every change applied so far. Applying changes that are older
//! than a page is harmless, because each key ends up in the state of its last change.

use std::collections::{BTreeMap, BTreeSet};

use super::store::{ChildrenPage, ChildrenRequest, Entry, KeyChange, child_of};

const PAGE_ENTRIES: usize = 200;
/// A level keeps a sliding window of this many children.
const MAX_ENTRIES: usize = 5000;

/// The children of a prefix that have a key in `from..next`.
#[derive(Debug)]
struct Level {
    from: Vec<u8>,
    next: Option<Vec<u8>>,
    entries: BTreeMap<Vec<u8>, Entry>,
    error: Option<String>,
}

impl Level {
    fn starting_at(from: &[u8]) -> Self {
        Self {
            from: from.to_vec(),
            next: Some(from.to_vec()),
            entries: BTreeMap::new(),
            error: None,
        }
    }

    fn covers(&self, key: &[u8]) -> bool {
        key >= &self.from[..] && self.next.as_deref().is_none_or(|next| key < next)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum TreeRowKind {
    Key,
    Directory,
    /// A placeholder for the children before the loaded ones.
    Earlier,
    /// A placeholder for the children after the loaded ones.
    More,
    Failed(String),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct TreeRow {
    pub(crate) kind: TreeRowKind,
    /// For a placeholder, the position at which the missing children start.
    pub(crate) path: Vec<u8>,
    pub(crate) parent_length: usize,
    pub(crate) depth: usize,
}

impl TreeRow {
    pub(crate) fn parent(&self) -> &[u8] {
        &self.path[..self.parent_length]
    }

    pub(crate) fn name(&self) -> &[u8] {
        &self.path[self.parent_length..]
    }
}

#[derive(Debug)]
pub(crate) struct BrowseTree {
    pub(crate) delimiter: u8,
    levels: BTreeMap<Vec<u8>, Level>,
    expanded: BTreeSet<Vec<u8>>,
    /// The directories that may be empty, because the key in their `Entry::Directory` was deleted.
    /// Each maps to the length of its parent's path.
    doubtful: BTreeMap<Vec<u8>, usize>,
}

impl BrowseTree {
    pub(crate) fn new(delimiter: u8) -> Self {
        let expanded = BTreeSet::from([Vec::new()]);
        Self { delimiter, levels: BTreeMap::new(), expanded, doubtful: BTreeMap::new() }
    }

    pub(crate) fn is_expanded(&self, prefix: &[u8]) -> bool {
        self.expanded.contains(prefix)
    }

    pub(crate) fn expand(&mut self, prefix: &[u8]) {
        self.expanded.insert(prefix.to_vec());
    }

    pub(crate) fn collapse(&mut self, prefix: &[u8]) {
        self.expanded.retain(|path| path.is_empty() || !path.starts_with(prefix));
    }

    /// Unloads the levels that are not expanded, except `preview`.
    pub(crate) fn prune(&mut self, preview: &[u8]) {
        self.levels.retain(|prefix, _| prefix == preview || self.expanded.contains(prefix));
    }

    /// Unloads a level, so that it loads again from its start.
    pub(crate) fn unload(&mut self, prefix: &[u8]) {
        self.levels.remove(prefix);
    }

    pub(crate) fn unload_all(&mut self) {
        self.levels.clear();
        self.doubtful.clear();
    }

    /// Returns the request for the next page of a level, if it has one.
    pub(crate) fn next_listing(&self, prefix: &[u8]) -> Option<ChildrenRequest> {
        let from = match self.levels.get(prefix) {
            Some(level) if level.error.is_some() => return None,
            Some(level) => level.next.clone()?,
            None => prefix.to_vec(),
        };
        Some(ChildrenRequest {
            prefix: prefix.to_vec(),
            from,
            delimiter: self.delimiter,
            limit: PAGE_ENTRIES,
        })
    }

    /// Appends a page to its level. Ignores the page if `listing` is no longer the next request.
    pub(crate) fn add_page(
        &mut self,
        listing: &ChildrenRequest,
        page: Result<ChildrenPage, String>,
    ) {
        let prefix = &listing.prefix;
        if self.next_listing(prefix).as_ref() != Some(listing) {
            return;
        }
        let level = self.levels.entry(prefix.clone()).or_insert_with(|| Level::starting_at(prefix));
        match page {
            Ok(page) => {
                level.entries.extend(page.entries);
                level.next = page.next.filter(|next| next.starts_with(prefix));
            }
            Err(error) => level.error = Some(error),
        }
        while level.entries.len() > MAX_ENTRIES {
            level.entries.pop_first();
            level.from = level.entries.keys().next().cloned().unwrap_or_default();
        }
    }

    /// Expands the directories above `target`. Returns the next request needed to load `target`.
    pub(crate) fn reveal(&mut self, target: &[u8]) -> Option<ChildrenRequest> {
        let mut prefix = &target[..0];
        loop {
            self.expand(prefix);
            let (path, is_directory) = child_of(prefix, target, self.delimiter);
            let Some(level) = self.levels.get_mut(prefix) else { return self.next_listing(prefix) };
            if level.entries.contains_key(path) {
                if !is_directory || path == target {
                    return None;
                }
                prefix = path;
                continue;
            }
            let has_later = level.entries.keys().next_back().is_some_and(|last| &last[..] > path);
            if path < &level.from[..] {
                *level = Level::starting_at(prefix);
            } else if has_later || level.next.is_none() {
                return None;
            } else if level.entries.len() >= PAGE_ENTRIES {
                *level = Level::starting_at(path);
            }
            return self.next_listing(prefix);
        }
    }

    /// Applies a change, and calls `touched` with the path of each loaded entry that it affects.
    pub(crate) fn apply(&mut self, change: &KeyChange, touched: &mut dyn FnMut(&[u8])) {
        let key = &change.key[..];
        let mut prefix = &key[..0];
        loop {
            let (path, is_directory) = child_of(prefix, key, self.delimiter);
            if let Some(level) = self.levels.get_mut(prefix)
                && (level.covers(key) || level.entries.contains_key(path))
            {
                touched(path);
                let entry = Entry::of(key, is_directory);
                if !change.deleted {
                    level.entries.insert(path.to_vec(), entry);
                    self.doubtful.remove(path);
                } else if !is_directory {
                    level.entries.remove(path);
                } else if level.entries.get(path) == Some(&entry) {
                    self.doubtful.insert(path.to_vec(), prefix.len());
                }
                if level.entries.len() > MAX_ENTRIES {
                    level.next = level.entries.pop_last().map(|(path, _)| path);
                }
            }
            if !is_directory {
                return;
            }
            prefix = path;
        }
    }

    /// Returns a request for one child of a directory that may have become empty.
    pub(crate) fn next_check(&self, skip: &BTreeSet<Vec<u8>>) -> Option<ChildrenRequest> {
        let path = self.doubtful.keys().find(|path| !skip.contains(*path))?;
        Some(ChildrenRequest {
            prefix: path.clone(),
            from: path.clone(),
            delimiter: self.delimiter,
            limit: 1,
        })
    }

    /// Applies the reply to a request from `next_check`. An empty page removes the directory.
    pub(crate) fn finish_check(&mut self, path: &[u8], mut page: ChildrenPage) {
        let Some(parent_length) = self.doubtful.remove(path) else { return };
        let Some(level) = self.levels.get_mut(&path[..parent_length]) else { return };
        if level.entries.remove(path).is_some()
            && let Some((key, Entry::Key) | (_, Entry::Directory(key))) = page.entries.pop_first()
        {
            level.entries.insert(path.to_vec(), Entry::Directory(key));
        }
    }

    /// Returns the rows of one level.
    pub(crate) fn children(&self, prefix: &[u8], depth: usize) -> Vec<TreeRow> {
        let row = |kind, path: &[u8]| TreeRow {
            kind,
            path: path.to_vec(),
            parent_length: prefix.len(),
            depth,
        };
        let Some(level) = self.levels.get(prefix) else {
            return vec![row(TreeRowKind::More, prefix)];
        };
        let mut rows = Vec::new();
        if level.from != prefix {
            rows.push(row(TreeRowKind::Earlier, prefix));
        }
        rows.extend(level.entries.iter().map(|(path, entry)| match entry {
            Entry::Key => row(TreeRowKind::Key, path),
            Entry::Directory(_) => row(TreeRowKind::Directory, path),
        }));
        if let Some(next) = &level.next {
            let kind = level.error.clone().map_or(TreeRowKind::More, TreeRowKind::Failed);
            rows.push(row(kind, next));
        }
        rows
    }

    /// Returns the rows of all expanded levels, in key order.
    pub(crate) fn rows(&self) -> Vec<TreeRow> {
        let mut rows = Vec::new();
        let mut pending = self.children(b"", 0);
        pending.reverse();
        while let Some(row) = pending.pop() {
            if row.kind == TreeRowKind::Directory && self.is_expanded(&row.path) {
                pending.extend(self.children(&row.path, row.depth + 1).into_iter().rev());
            }
            rows.push(row);
        }
        rows
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(listing: &ChildrenRequest, keys: &BTreeSet<Vec<u8>>) -> ChildrenPage {
        ChildrenPage::select(listing, keys.iter().rev().map(Vec::as_slice))
    }

    /// Expands and loads one more level. Returns false if nothing was left.
    fn load(tree: &mut BrowseTree, keys: &BTreeSet<Vec<u8>>) -> bool {
        if let Some(check) = tree.next_check(&BTreeSet::new()) {
            tree.finish_check(&check.prefix, list(&check, keys));
            return true;
        }
        let before = tree.rows();
        for row in &before {
            if row.kind == TreeRowKind::Directory {
                tree.expand(&row.path);
            } else if row.kind == TreeRowKind::More {
                let listing = tree.next_listing(row.parent()).unwrap();
                tree.add_page(
                    &listing,
                    Ok(list(&ChildrenRequest { limit: 2, ..listing.clone() }, keys)),
                );
            }
        }
        tree.rows() != before
    }

    #[test]
    fn tree_converges_when_changes_arrive_after_newer_pages() {
        for seed in 0..200 {
            let mut random = fastrand::Rng::with_seed(seed);
            let mut tree = BrowseTree::new(b'/');
            let mut keys = BTreeSet::new();
            let mut late = Vec::new();
            for _ in 0..80 {
                let key: Vec<u8> =
                    (0..random.usize(1..5)).map(|_| b"./0"[random.usize(..3)]).collect();
                let key = match random.choice(&keys) {
                    Some(existing) if random.bool() => Vec::clone(existing),
                    _ => key,
                };
                let deleted = !keys.insert(key.clone()) && keys.remove(&key);
                late.push(KeyChange { key, deleted });
                match random.u8(..4) {
                    0 => _ = load(&mut tree, &keys),
                    1 => late
                        .drain(..late.len() / 2)
                        .for_each(|change| tree.apply(&change, &mut |_| ())),
                    _ => {}
                }
            }
            late.iter().for_each(|change| tree.apply(change, &mut |_| ()));
            while load(&mut tree, &keys) {}
            let (found, rest): (Vec<_>, Vec<_>) =
                tree.rows().into_iter().partition(|row| row.kind == TreeRowKind::Key);
            assert!(found.iter().map(|row| &row.path).eq(&keys), "seed {seed}");
            assert!(
                rest.iter().all(|row| keys.iter().any(|key| key.starts_with(&row.path))),
                "seed {seed}"
            );
        }
    }

    #[test]
    fn level_stays_bounded_while_keys_are_added() {
        let mut tree = BrowseTree::new(b'/');
        load(&mut tree, &BTreeSet::new());
        for number in 0..2 * MAX_ENTRIES {
            tree.apply(
                &KeyChange { key: format!("{number:05}").into(), deleted: false },
                &mut |_| (),
            );
        }
        assert_eq!(tree.rows().len(), MAX_ENTRIES + 1);
        assert_eq!(tree.next_listing(b"").unwrap().from, b"05000");
    }
}
