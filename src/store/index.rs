//! The key index: a copy-on-write B+tree of all user keys, whose inner nodes count the live keys.
//!
//! ```text
//!                   Inner       separators and children; for each child, its number of
//!                  /  |  \      live keys and its newest revision
//!              Leaf  Leaf  Leaf     concatenated keys, and one Slot per key
//! ```
//! Cloning the index clones one `Arc`. A later update copies each node on the path to its key, if a
//! clone still shares that node. A leaf is two flat buffers, so copying it is cheap. An inner node
//! is kept small, because copying it updates the reference count of every child.
//!
//! A key stays in the index while any of its rows exists, so the entry of a deleted key is a
//! tombstone. [`Entry::link`] leads to the key's older rows in the `history` module.

mod bulk;

use std::ops::ControlFlow;
use std::sync::Arc;

pub(super) use bulk::SortedLeaves;

/// The newest row of a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Entry {
    /// The main revision of the row.
    pub(super) modified: i64,
    pub(super) sub: u32,
    pub(super) tombstone: bool,
    /// The main revision of the put that created the key.
    pub(super) created: i64,
    /// The key's version. A tombstone also increments it.
    pub(super) version: i64,
    /// The position of the `history::Link` that points from this row to the key's previous row, or
    /// [`Entry::NO_LINK`] if there is no such `Link`.
    pub(super) link: u64,
}

impl Entry {
    pub(super) const NO_LINK: u64 = u64::MAX;

    pub(super) fn alive(&self) -> u64 {
        if self.tombstone { 0 } else { 1 }
    }
}

/// A packed [`Entry`], with the offset at which its key ends in [`Leaf::keys`].
#[derive(Debug, Clone, Copy)]
struct Slot {
    modified: i64,
    created: i64,
    version: i64,
    link: u64,
    /// The sub revision, with the tombstone flag in bit 31.
    sub: u32,
    end: u32,
}

const TOMBSTONE: u32 = 1 << 31;

impl Slot {
    fn of(entry: &Entry, end: u32) -> Self {
        let Entry { modified, sub, tombstone, created, version, link } = *entry;
        let sub = sub | if tombstone { TOMBSTONE } else { 0 };
        Self { modified, created, version, link, sub, end }
    }

    fn tombstone(&self) -> bool {
        self.sub & TOMBSTONE != 0
    }

    fn entry(&self) -> Entry {
        Entry {
            modified: self.modified,
            sub: self.sub & !TOMBSTONE,
            tombstone: self.tombstone(),
            created: self.created,
            version: self.version,
            link: self.link,
        }
    }
}

const MAX_LEAF_KEYS: usize = 64;
/// A leaf splits above this many key bytes, unless it has only one key.
const MAX_LEAF_BYTES: usize = 4096;
const MAX_CHILDREN: usize = 16;

/// A leaf's buffers grow by fixed steps, because doubling would waste up to half of each leaf.
const SLOT_GROWTH: usize = 8;
const KEY_BYTES_GROWTH: usize = 128;

/// Sorted keys, concatenated in one buffer, and their slots.
#[derive(Debug, Default)]
struct Leaf {
    keys: Vec<u8>,
    slots: Vec<Slot>,
}

impl Clone for Leaf {
    /// Copies the leaf with spare capacity, because a leaf is cloned only just before it changes.
    fn clone(&self) -> Self {
        let slots = (self.slots.len() + 1).next_multiple_of(SLOT_GROWTH);
        let keys = (self.keys.len() + self.keys.len() / 16).next_multiple_of(KEY_BYTES_GROWTH);
        let mut copy = Self { keys: Vec::with_capacity(keys), slots: Vec::with_capacity(slots) };
        copy.keys.extend_from_slice(&self.keys);
        copy.slots.extend_from_slice(&self.slots);
        copy
    }
}

impl Leaf {
    fn start(&self, at: usize) -> usize {
        at.checked_sub(1).map_or(0, |before| self.slots[before].end as usize)
    }

    fn key(&self, at: usize) -> &[u8] {
        &self.keys[self.start(at)..self.slots[at].end as usize]
    }

    /// Returns the position of `key`, or its insertion position as the error.
    fn search(&self, key: &[u8]) -> Result<usize, usize> {
        let (mut low, mut high) = (0, self.slots.len());
        while low < high {
            let middle = low.midpoint(high);
            match self.key(middle).cmp(key) {
                std::cmp::Ordering::Less => low = middle + 1,
                std::cmp::Ordering::Equal => return Ok(middle),
                std::cmp::Ordering::Greater => high = middle,
            }
        }
        Err(low)
    }

    fn insert(&mut self, at: usize, key: &[u8], entry: &Entry) {
        let start = self.start(at);
        let length = to_u32(key.len());
        if self.slots.len() == self.slots.capacity() {
            self.slots.reserve_exact(SLOT_GROWTH);
        }
        if self.keys.capacity() - self.keys.len() < key.len() {
            self.keys.reserve_exact(key.len().next_multiple_of(KEY_BYTES_GROWTH));
        }
        if at == self.slots.len() {
            self.keys.extend_from_slice(key);
        } else {
            self.keys.splice(start..start, key.iter().copied());
            self.slots[at..].iter_mut().for_each(|slot| slot.end += length);
        }
        self.slots.insert(at, Slot::of(entry, to_u32(start) + length));
    }

    fn remove(&mut self, at: usize) {
        let (start, end) = (self.start(at), self.slots[at].end);
        self.keys.drain(start..end as usize);
        self.slots.remove(at);
        let length = end - to_u32(start);
        self.slots[at..].iter_mut().for_each(|slot| slot.end -= length);
    }

    /// Moves the keys from position `at` on into a new leaf.
    fn split_off(&mut self, at: usize) -> Self {
        let start = self.start(at);
        let keys = self.keys.split_off(start);
        let mut slots = self.slots.split_off(at);
        slots.iter_mut().for_each(|slot| slot.end -= to_u32(start));
        Self { keys, slots }
    }

    fn append(&mut self, other: &Self) {
        let start = to_u32(self.keys.len());
        self.keys.extend_from_slice(&other.keys);
        self.slots.extend(other.slots.iter().map(|slot| Slot { end: slot.end + start, ..*slot }));
    }

    fn alive(&self, from: usize, to: usize) -> u64 {
        self.slots[from..to].iter().filter(|slot| slot.sub & TOMBSTONE == 0).count() as u64
    }

    fn newest(&self) -> i64 {
        self.slots.iter().map(|slot| slot.modified).max().unwrap_or(i64::MIN)
    }
}

fn to_u32(length: usize) -> u32 {
    u32::try_from(length).expect("the request size limit keeps a node's keys below 4 GiB")
}

#[derive(Debug, Clone)]
struct Child {
    node: Arc<Node>,
    alive: u64,
    /// An upper bound on the main revision of every entry in this subtree.
    newest: i64,
}

impl Child {
    fn of(node: Node) -> Self {
        Self { alive: node.alive(), newest: node.newest(), node: Arc::new(node) }
    }
}

/// An inner node. Separator `i` is the smallest key that child `i + 1` may contain.
#[derive(Debug, Clone, Default)]
struct Inner {
    children: Vec<Child>,
    /// The concatenated separators. `ends` has the end offset of each.
    keys: Vec<u8>,
    ends: Vec<u32>,
}

impl Inner {
    fn separator(&self, at: usize) -> &[u8] {
        let start = at.checked_sub(1).map_or(0, |before| self.ends[before] as usize);
        &self.keys[start..self.ends[at] as usize]
    }

    /// Returns the position of the child whose range includes `key`.
    fn search(&self, key: &[u8]) -> usize {
        let (mut low, mut high) = (0, self.ends.len());
        while low < high {
            let middle = low.midpoint(high);
            if self.separator(middle) <= key {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        low
    }

    fn set_separators(&mut self, separators: &[Vec<u8>]) {
        self.keys.clear();
        self.ends.clear();
        for separator in separators {
            self.keys.extend_from_slice(separator);
            self.ends.push(to_u32(self.keys.len()));
        }
    }

    fn separators(&self) -> Vec<Vec<u8>> {
        (0..self.ends.len()).map(|at| self.separator(at).to_vec()).collect()
    }

    fn alive(&self) -> u64 {
        self.children.iter().map(|child| child.alive).sum()
    }

    fn insert(&mut self, at: usize, separator: Vec<u8>, child: Child) {
        let mut separators = self.separators();
        separators.insert(at - 1, separator);
        self.set_separators(&separators);
        self.children.insert(at, child);
    }

    /// Moves the children from `at` on into a new node, and returns that node with its separator.
    fn split_off(&mut self, at: usize) -> (Vec<u8>, Self) {
        let mut separators = self.separators();
        let right = separators.split_off(at);
        let between = separators.pop().expect("`at` is not the first child");
        let mut new = Self { children: self.children.split_off(at), ..Self::default() };
        new.set_separators(&right);
        self.set_separators(&separators);
        (between, new)
    }

    fn remove(&mut self, at: usize) {
        self.children.remove(at);
        let mut separators = self.separators();
        if !separators.is_empty() {
            separators.remove(at.saturating_sub(1));
        }
        self.set_separators(&separators);
    }

    /// Merges child `at` with the next child if both are small leaves.
    fn merge_leaves(&mut self, at: usize) {
        let Some([left, right]) = self.children.get(at..at + 2) else { return };
        let (Node::Leaf(one), Node::Leaf(two)) = (&*left.node, &*right.node) else { return };
        if one.slots.len() + two.slots.len() > MAX_LEAF_KEYS / 2
            || one.keys.len() + two.keys.len() > MAX_LEAF_BYTES / 2
        {
            return;
        }
        let mut joined = one.clone();
        joined.append(two);
        self.remove(at + 1);
        self.children[at] = Child::of(Node::Leaf(joined));
    }
}

#[derive(Debug, Clone)]
enum Node {
    Leaf(Leaf),
    Inner(Inner),
}

impl Node {
    fn alive(&self) -> u64 {
        match self {
            Self::Leaf(leaf) => leaf.alive(0, leaf.slots.len()),
            Self::Inner(inner) => inner.alive(),
        }
    }

    fn newest(&self) -> i64 {
        match self {
            Self::Leaf(leaf) => leaf.newest(),
            Self::Inner(inner) => {
                inner.children.iter().map(|child| child.newest).max().unwrap_or(i64::MIN)
            }
        }
    }
}

/// The separator and the new right sibling, if a node was split.
type Split = Option<(Vec<u8>, Child)>;

/// The index of all keys. Cloning it takes constant time.
#[derive(Debug, Clone)]
pub(super) struct Index {
    root: Arc<Node>,
    alive: u64,
    keys: u64,
}

impl Default for Index {
    fn default() -> Self {
        Self { root: Arc::new(Node::Leaf(Leaf::default())), alive: 0, keys: 0 }
    }
}

impl Index {
    pub(super) fn alive(&self) -> u64 {
        self.alive
    }

    /// Returns the number of keys, including deleted keys whose tombstone remains.
    pub(super) fn len(&self) -> u64 {
        self.keys
    }

    /// Returns the newest row of a key, which may be a tombstone.
    pub(super) fn get(&self, key: &[u8]) -> Option<Entry> {
        let mut node = &*self.root;
        loop {
            match node {
                Node::Leaf(leaf) => {
                    return leaf.search(key).ok().map(|at| leaf.slots[at].entry());
                }
                Node::Inner(inner) => node = &inner.children[inner.search(key)].node,
            }
        }
    }

    /// Replaces a key's entry with the result of `next`, and returns the previous entry.
    ///
    /// If `next` returns `None`, the entry is unchanged.
    pub(super) fn update(
        &mut self,
        key: &[u8],
        next: impl FnOnce(Option<Entry>) -> Option<Entry>,
    ) -> Option<Entry> {
        let mut before = None;
        let mut alive_delta = 0;
        let mut is_new_key = false;
        let mut next = Some(next);
        let mut decide = |entry: Option<Entry>| {
            before = entry;
            let new = next.take().and_then(|next| next(entry));
            if let Some(new) = &new {
                let was = entry.as_ref().map_or(0, Entry::alive);
                alive_delta = new.alive().cast_signed() - was.cast_signed();
                is_new_key = entry.is_none();
            }
            new
        };
        let split = update(&mut self.root, key, true, &mut decide);
        self.alive = self.alive.wrapping_add_signed(alive_delta);
        if is_new_key {
            self.keys += 1;
        }
        if let Some((separator, right)) = split {
            let left = std::mem::replace(&mut self.root, Arc::clone(&right.node));
            let left = Child { alive: left.alive(), newest: left.newest(), node: left };
            let mut inner = Inner { children: vec![left, right], ..Inner::default() };
            inner.set_separators(&[separator]);
            self.root = Arc::new(Node::Inner(inner));
        }
        before
    }

    pub(super) fn remove(&mut self, key: &[u8]) -> Option<Entry> {
        let found = self.get(key)?;
        remove(&mut self.root, key);
        self.keys -= 1;
        self.alive -= found.alive();
        loop {
            let Node::Inner(inner) = &*self.root else { return Some(found) };
            match inner.children.as_slice() {
                [] => self.root = Arc::new(Node::Leaf(Leaf::default())),
                [only] => self.root = Arc::clone(&only.node),
                _ => return Some(found),
            }
        }
    }

    /// Calls `visit` with each key in `start..end`, in order, until `visit` breaks.
    pub(super) fn visit<'i, B>(
        &'i self,
        start: &[u8],
        end: Option<&[u8]>,
        mut visit: impl FnMut(&'i [u8], Entry) -> ControlFlow<B>,
    ) -> ControlFlow<B> {
        visit_node(&self.root, Some(start), end, Filter::All, &mut visit)
    }

    /// Like [`Self::visit`], but only for live keys. Skips subtrees that have only tombstones.
    pub(super) fn visit_alive<'i, B>(
        &'i self,
        start: &[u8],
        end: Option<&[u8]>,
        mut visit: impl FnMut(&'i [u8], Entry) -> ControlFlow<B>,
    ) -> ControlFlow<B> {
        visit_node(&self.root, Some(start), end, Filter::Alive, &mut visit)
    }

    /// Like [`Self::visit`], but only for keys that changed after main revision `since`. Skips
    /// subtrees without such keys.
    pub(super) fn visit_since<'i, B>(
        &'i self,
        start: &[u8],
        end: Option<&[u8]>,
        since: i64,
        mut visit: impl FnMut(&'i [u8], Entry) -> ControlFlow<B>,
    ) -> ControlFlow<B> {
        visit_node(&self.root, Some(start), end, Filter::Since(since), &mut visit)
    }

    /// Counts the live keys in `start..end` with one descent per bound.
    pub(super) fn count(&self, start: &[u8], end: Option<&[u8]>) -> u64 {
        let below_end = end.map_or(self.alive, |end| self.count_below(end));
        below_end.saturating_sub(self.count_below(start))
    }

    /// Counts the live keys that are less than `key`.
    fn count_below(&self, key: &[u8]) -> u64 {
        let mut node = &*self.root;
        let mut count = 0;
        loop {
            match node {
                Node::Leaf(leaf) => {
                    let at = leaf.search(key).unwrap_or_else(|at| at);
                    return count + leaf.alive(0, at);
                }
                Node::Inner(inner) => {
                    let at = inner.search(key);
                    count += inner.children[..at].iter().map(|child| child.alive).sum::<u64>();
                    node = &inner.children[at].node;
                }
            }
        }
    }
}

/// Updates `key` in a subtree. `rightmost` is true if the subtree holds the index's last key.
fn update(
    node: &mut Arc<Node>,
    key: &[u8],
    rightmost: bool,
    decide: &mut dyn FnMut(Option<Entry>) -> Option<Entry>,
) -> Split {
    match Arc::make_mut(node) {
        Node::Leaf(leaf) => match leaf.search(key) {
            Ok(at) => {
                if let Some(entry) = decide(Some(leaf.slots[at].entry())) {
                    leaf.slots[at] = Slot::of(&entry, leaf.slots[at].end);
                }
                None
            }
            Err(at) => {
                let entry = decide(None)?;
                let count = leaf.slots.len();
                let full = count >= MAX_LEAF_KEYS
                    || (leaf.keys.len() + key.len() > MAX_LEAF_BYTES && count > 0);
                if !full {
                    leaf.insert(at, key, &entry);
                    return None;
                }
                // Appending to the rightmost leaf starts a new leaf, so ascending inserts fill
                // their leaves completely. Other inserts split the leaf in the middle.
                let middle = if rightmost && at == count {
                    count
                } else if at == 0 && count == 1 {
                    0
                } else {
                    count.div_ceil(2)
                };
                let mut right = leaf.split_off(middle);
                if at < middle || (at == middle && middle < count) {
                    leaf.insert(at, key, &entry);
                } else {
                    right.insert(at - middle, key, &entry);
                }
                let separator = right.key(0).to_vec();
                Some((separator, Child::of(Node::Leaf(right))))
            }
        },
        Node::Inner(inner) => {
            let at = inner.search(key);
            let rightmost = rightmost && at + 1 == inner.children.len();
            let mut delta = 0i64;
            let mut newest = i64::MIN;
            let mut track_delta = |entry: Option<Entry>| {
                let new = decide(entry);
                if let Some(new) = &new {
                    let was = entry.as_ref().map_or(0, Entry::alive);
                    delta = new.alive().cast_signed() - was.cast_signed();
                    newest = new.modified;
                }
                new
            };
            let child = &mut inner.children[at];
            let split = update(&mut child.node, key, rightmost, &mut track_delta);
            child.alive = child.alive.wrapping_add_signed(delta);
            child.newest = child.newest.max(newest);
            let (separator, right) = split?;
            child.alive -= right.alive;
            inner.insert(at + 1, separator, right);
            let count = inner.children.len();
            if count <= MAX_CHILDREN {
                return None;
            }
            let (between, right) = inner.split_off(if rightmost { count - 1 } else { count / 2 });
            Some((between, Child::of(Node::Inner(right))))
        }
    }
}

/// Removes `key`, which must exist, from a subtree. Returns 1 if the key was live, and 0 otherwise.
fn remove(node: &mut Arc<Node>, key: &[u8]) -> u64 {
    match Arc::make_mut(node) {
        Node::Leaf(leaf) => {
            let at = leaf.search(key).expect("`Index::remove` checked that the key exists");
            let alive = leaf.slots[at].entry().alive();
            leaf.remove(at);
            alive
        }
        Node::Inner(inner) => {
            let at = inner.search(key);
            let child = &mut inner.children[at];
            let alive = remove(&mut child.node, key);
            child.alive -= alive;
            let empty = match &*child.node {
                Node::Leaf(leaf) => leaf.slots.is_empty(),
                Node::Inner(inner) => inner.children.is_empty(),
            };
            if empty {
                inner.remove(at);
            } else {
                inner.merge_leaves(at);
                if let Some(before) = at.checked_sub(1) {
                    inner.merge_leaves(before);
                }
            }
            alive
        }
    }
}

#[derive(Clone, Copy)]
enum Filter {
    All,
    Alive,
    /// Keys that changed after this main revision.
    Since(i64),
}

impl Filter {
    fn matches(self, slot: &Slot) -> bool {
        match self {
            Self::All => true,
            Self::Alive => !slot.tombstone(),
            Self::Since(since) => slot.modified > since,
        }
    }

    fn may_match(self, child: &Child) -> bool {
        match self {
            Self::All => true,
            Self::Alive => child.alive > 0,
            Self::Since(since) => child.newest > since,
        }
    }
}

fn visit_node<'i, B>(
    node: &'i Node,
    start: Option<&[u8]>,
    end: Option<&[u8]>,
    filter: Filter,
    visit: &mut dyn FnMut(&'i [u8], Entry) -> ControlFlow<B>,
) -> ControlFlow<B> {
    match node {
        Node::Leaf(leaf) => {
            let from = start.map_or(0, |key| leaf.search(key).unwrap_or_else(|at| at));
            let to = end.map_or(leaf.slots.len(), |key| leaf.search(key).unwrap_or_else(|at| at));
            for at in from..to {
                if filter.matches(&leaf.slots[at]) {
                    visit(leaf.key(at), leaf.slots[at].entry())?;
                }
            }
        }
        Node::Inner(inner) => {
            let from = start.map_or(0, |key| inner.search(key));
            for at in from..inner.children.len() {
                let lower_bound = at.checked_sub(1).map(|before| inner.separator(before));
                if end.zip(lower_bound).is_some_and(|(end, first)| at > from && first >= end) {
                    break;
                }
                let child = &inner.children[at];
                if filter.may_match(child) {
                    let start = if at == from { start } else { None };
                    visit_node(&child.node, start, end, filter, visit)?;
                }
            }
        }
    }
    ControlFlow::Continue(())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    fn entry(modified: i64, tombstone: bool) -> Entry {
        Entry { modified, sub: 3, tombstone, created: 1, version: 1, link: Entry::NO_LINK }
    }

    fn check(node: &Node, low: Option<&[u8]>, high: Option<&[u8]>) -> u64 {
        match node {
            Node::Leaf(leaf) => {
                for at in 0..leaf.slots.len() {
                    assert!(at == 0 || leaf.key(at - 1) < leaf.key(at));
                    assert!(low.is_none_or(|low| low <= leaf.key(at)));
                    assert!(high.is_none_or(|high| leaf.key(at) < high));
                }
                assert!(leaf.slots.len() <= MAX_LEAF_KEYS);
                leaf.alive(0, leaf.slots.len())
            }
            Node::Inner(inner) => {
                assert_eq!(inner.ends.len() + 1, inner.children.len());
                assert!(inner.children.len() <= MAX_CHILDREN);
                for (at, child) in inner.children.iter().enumerate() {
                    let low = at.checked_sub(1).map_or(low, |before| Some(inner.separator(before)));
                    let high = if at < inner.ends.len() { Some(inner.separator(at)) } else { high };
                    assert_eq!(check(&child.node, low, high), child.alive);
                    assert!(child.node.newest() <= child.newest);
                }
                inner.alive()
            }
        }
    }

    type Model = BTreeMap<Vec<u8>, Entry>;

    fn compare(index: &Index, model: &Model, start: &[u8], end: Option<&[u8]>) {
        let inside =
            |key: &&Vec<u8>| key.as_slice() >= start && end.is_none_or(|end| key.as_slice() < end);
        let expected: Vec<_> = model.iter().filter(|(key, _)| inside(key)).collect();
        let mut found = Vec::new();
        let _ = index.visit(start, end, |key, entry| {
            found.push((key.to_vec(), entry));
            ControlFlow::<()>::Continue(())
        });
        assert_eq!(found.iter().map(|(key, entry)| (key, entry)).collect::<Vec<_>>(), expected);
        let alive = expected.iter().filter(|(_, entry)| !entry.tombstone).count() as u64;
        assert_eq!(index.count(start, end), alive);
        let mut found = Vec::new();
        let _ = index.visit_alive(start, end, |key, entry| {
            found.push((key.to_vec(), entry));
            ControlFlow::<()>::Continue(())
        });
        let living = expected.iter().filter(|(_, entry)| !entry.tombstone);
        assert!(found.iter().map(|(key, entry)| (key, entry)).eq(living.copied()));
        for since in [-1, 0, 5, 100, 449, 450, 899] {
            let mut found = Vec::new();
            let _ = index.visit_since(start, end, since, |key, entry| {
                found.push((key.to_vec(), entry));
                ControlFlow::<()>::Continue(())
            });
            let expected = expected.iter().filter(|(_, entry)| entry.modified > since);
            let expected: Vec<_> = expected.map(|(key, entry)| ((*key).clone(), **entry)).collect();
            assert_eq!(found, expected);
        }
    }

    fn key() -> impl Strategy<Value = Vec<u8>> {
        prop_oneof![
            8 => prop::collection::vec(0u8..6, 0..5),
            1 => prop::collection::vec(any::<u8>(), 0..3000),
        ]
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 12, ..ProptestConfig::default() })]

        #[test]
        fn index_matches_a_btree_map_and_clones_are_unaffected(
            steps in prop::collection::vec((key(), 0u8..8), 1..900),
            ends in prop::collection::vec((key(), prop::option::of(key())), 1..8),
        ) {
            let mut index = Index::default();
            let mut model = Model::new();
            let mut snapshots: Vec<(Index, Model)> = Vec::new();
            for (at, (key, what)) in steps.iter().enumerate() {
                let before = match what {
                    0 => index.remove(key),
                    1 => index.update(key, |before| before.map(|_| entry(at as i64, true))),
                    _ => index.update(key, |_| Some(entry(at as i64, false))),
                };
                let expected = match what {
                    0 => model.remove(key),
                    1 if !model.contains_key(key) => None,
                    _ => model.insert(key.clone(), entry(at as i64, *what == 1)),
                };
                prop_assert_eq!(before, expected);
                prop_assert_eq!(index.get(key), model.get(key).copied());
                if at % 150 == 0 {
                    snapshots.push((index.clone(), model.clone()));
                }
            }
            snapshots.push((index, model));
            for (index, model) in &snapshots {
                prop_assert_eq!(check(&index.root, None, None), index.alive());
                prop_assert_eq!(index.len(), model.len() as u64);
                for (start, end) in &ends {
                    compare(index, model, start, end.as_deref());
                }
                compare(index, model, b"", None);
            }
        }
    }

    #[test]
    fn visit_since_skips_unchanged_subtrees() {
        let mut index = Index::default();
        for at in 0..100_000u32 {
            index.update(&at.to_be_bytes(), |_| Some(entry(i64::from(at), false)));
        }
        for (at, key) in (500..100_000u32).step_by(10_000).enumerate() {
            index.update(&key.to_be_bytes(), |_| Some(entry(200_000 + at as i64, true)));
        }
        fn leaves(node: &Node, since: i64) -> usize {
            let Node::Inner(inner) = node else { return 1 };
            let newer = inner.children.iter().filter(|child| child.newest > since);
            newer.map(|child| leaves(&child.node, since)).sum()
        }
        assert_eq!((leaves(&index.root, 200_000), leaves(&index.root, 200_009)), (9, 0));
        assert!(leaves(&index.root, -1) > 1000);
        let mut found = Vec::new();
        let _ = index.visit_since(&600u32.to_be_bytes(), None, 199_999, |key, entry| {
            found.push((u32::from_be_bytes(key.try_into().unwrap()), entry.modified));
            ControlFlow::<()>::Continue(())
        });
        assert_eq!(found.len(), 9);
        assert_eq!((found[0], found[8]), ((10_500, 200_001), (90_500, 200_009)));
    }

    #[test]
    fn ascending_inserts_fill_their_leaves() {
        let mut index = Index::default();
        for at in 0..MAX_LEAF_KEYS as u32 * 100 {
            index.update(&at.to_be_bytes(), |_| Some(entry(1, false)));
        }
        let mut leaves = 0;
        fn count(node: &Node, leaves: &mut usize) {
            match node {
                Node::Leaf(_) => *leaves += 1,
                Node::Inner(inner) => {
                    inner.children.iter().for_each(|child| count(&child.node, leaves));
                }
            }
        }
        count(&index.root, &mut leaves);
        assert_eq!(leaves, 100);
        assert_eq!(index.count(&10u32.to_be_bytes(), Some(&70u32.to_be_bytes())), 60);
    }
}
