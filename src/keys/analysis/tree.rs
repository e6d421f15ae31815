//! Arranges keys as a directory tree.
//!
//! The nodes are stored in one list, each before its descendants, and their names in one buffer.
//! Keys arrive in order, so a new node always belongs at the end of the list.

use std::iter;

/// A node at this depth is named by the whole rest of its key, because printing recurses.
const MAX_DEPTH: usize = 250;

#[derive(Debug, Default)]
struct Slot {
    /// The end of the name in `names`. It starts where the name of the previous slot ends.
    name_end: usize,
    descendants: usize,
    keys: u64,
    is_key: bool,
}

#[derive(Debug)]
pub(crate) struct KeyTree {
    slots: Vec<Slot>,
    names: Vec<u8>,
    /// The slots from the root to the last key.
    path: Vec<usize>,
}

/// The place of a key in a tree. The numbers are those of [`KeyNode::index`].
pub(crate) struct AddedKey<'t> {
    /// The nodes that count the key, from the root downward.
    pub(crate) nodes: &'t [usize],
    /// `None` if the key is below the deepest level.
    pub(crate) own_node: Option<usize>,
}

impl KeyTree {
    /// Creates a tree whose root is the prefix `name`.
    pub(crate) fn new(name: &[u8]) -> Self {
        let root = Slot { name_end: name.len(), ..Slot::default() };
        Self { slots: vec![root], names: name.to_vec(), path: vec![0] }
    }

    pub(crate) fn root(&self) -> KeyNode<'_> {
        KeyNode { tree: self, index: 0 }
    }

    /// Adds the part of a key that follows the prefix, down to `depth` levels. The keys must be
    /// added in ascending order.
    pub(crate) fn add(&mut self, mut rest: &[u8], delimiter: &[u8], depth: usize) -> AddedKey<'_> {
        let mut level = 0;
        while !rest.is_empty() && level < depth {
            let end = match rest.windows(delimiter.len()).position(|it| it == delimiter) {
                Some(at) if level + 1 < MAX_DEPTH => at + delimiter.len(),
                _ => rest.len(),
            };
            let name;
            (name, rest) = rest.split_at(end);
            level += 1;
            if self.path.get(level).is_none_or(|&index| self.name(index) != name) {
                self.path.truncate(level);
                self.push(name);
            }
        }
        self.path[..=level].iter().for_each(|&index| self.slots[index].keys += 1);
        let mut own_node = None;
        if rest.is_empty() {
            self.slots[self.path[level]].is_key = true;
            own_node = Some(self.path[level]);
        }
        AddedKey { nodes: &self.path[..=level], own_node }
    }

    /// Adds a child to the last node of `path`.
    fn push(&mut self, name: &[u8]) {
        self.path.iter().for_each(|&index| self.slots[index].descendants += 1);
        self.path.push(self.slots.len());
        self.names.extend_from_slice(name);
        self.slots.push(Slot { name_end: self.names.len(), ..Slot::default() });
    }

    fn name(&self, index: usize) -> &[u8] {
        let start = index.checked_sub(1).map_or(0, |previous| self.slots[previous].name_end);
        &self.names[start..self.slots[index].name_end]
    }
}

/// A prefix and the keys that start with it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct KeyNode<'t> {
    tree: &'t KeyTree,
    index: usize,
}

impl<'t> KeyNode<'t> {
    /// Returns the last segment of the prefix, including its delimiter.
    pub(crate) fn name(self) -> &'t [u8] {
        self.tree.name(self.index)
    }

    /// Returns the number of nodes that were created before this one.
    pub(crate) fn index(self) -> usize {
        self.index
    }

    pub(crate) fn keys(self) -> u64 {
        self.tree.slots[self.index].keys
    }

    /// Returns whether the prefix is itself a key.
    pub(crate) fn is_key(self) -> bool {
        self.tree.slots[self.index].is_key
    }

    /// Returns the children, sorted by name.
    pub(crate) fn children(self) -> impl Iterator<Item = Self> {
        let child = move |index| (index < self.end()).then_some(Self { index, ..self });
        iter::successors(child(self.index + 1), move |previous| child(previous.end()))
    }

    /// Returns the index that follows the last descendant.
    fn end(self) -> usize {
        self.index + 1 + self.tree.slots[self.index].descendants
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use super::*;

    /// The number of keys, and whether the node is a key, by the names that lead to the node.
    type Nodes = BTreeMap<Vec<String>, (u64, bool)>;

    fn list(node: KeyNode<'_>, path: &[String], nodes: &mut Vec<(Vec<String>, (u64, bool))>) {
        nodes.push((path.to_vec(), (node.keys(), node.is_key())));
        for child in node.children() {
            let name = String::from_utf8(child.name().to_vec()).unwrap();
            list(child, &[path, &[name]].concat(), nodes);
        }
    }

    #[test]
    fn tree_agrees_with_a_map_of_paths() {
        for seed in 0..300 {
            let mut random = fastrand::Rng::with_seed(seed);
            let delimiter = ["/", "//", "/0"][random.usize(..3)];
            let depth = [1, 2, usize::MAX][random.usize(..3)];
            let mut key =
                |_| (0..random.u8(..7)).map(|_| ['.', '/', '0'][random.usize(..3)]).collect();
            let keys: BTreeSet<String> = (0..40).map(&mut key).collect();
            let mut tree = KeyTree::new(b"root");
            let mut model = Nodes::new();
            for key in &keys {
                tree.add(key.as_bytes(), delimiter.as_bytes(), depth);
                let names: Vec<_> = key.split_inclusive(delimiter).map(str::to_owned).collect();
                for level in 0..=names.len().min(depth) {
                    let (count, is_key) = model.entry(names[..level].to_vec()).or_default();
                    *count += 1;
                    *is_key |= level == names.len();
                }
            }
            let mut nodes = Vec::new();
            list(tree.root(), &[], &mut nodes);
            assert_eq!(nodes, Vec::from_iter(model), "seed {seed}");
        }
    }
}
