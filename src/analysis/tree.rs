//! Arranges keys as a directory tree.

use std::collections::BTreeMap;

/// Keys below this depth are counted but get no nodes, because printing and dropping recurse.
const MAX_DEPTH: usize = 250;

/// A prefix and the keys that start with it.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct KeyTree {
    pub(crate) keys: u64,
    /// The prefix is itself a key.
    pub(crate) is_key: bool,
    /// Indexed by the next segment, including its delimiter.
    pub(crate) children: BTreeMap<Vec<u8>, KeyTree>,
}

impl KeyTree {
    /// Adds the part of a key that follows the prefix, down to `depth` levels.
    pub(crate) fn add(&mut self, rest: &[u8], delimiter: &[u8], depth: usize) {
        let (mut node, mut rest) = (self, rest);
        for _ in 0..depth.min(MAX_DEPTH) {
            node.keys += 1;
            if rest.is_empty() {
                node.is_key = true;
                return;
            }
            let end = rest
                .windows(delimiter.len())
                .position(|window| window == delimiter)
                .map_or(rest.len(), |at| at + delimiter.len());
            let (name, behind) = rest.split_at(end);
            node = node.children.entry(name.to_vec()).or_default();
            rest = behind;
        }
        node.keys += 1;
        node.is_key |= rest.is_empty();
    }
}
