//! Builds the bounded tree of prefixes and keys that the report draws as a treemap.

use std::collections::HashMap;

use super::grouping::prefixes;
use super::{KeyList, Ranking, UsageTotals};

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct TreeNode {
    /// The index of an earlier node. Node 0 is the root and its own parent.
    pub(crate) parent: usize,
    /// The part of the name that follows the parent's name.
    pub(crate) segment: Vec<u8>,
    /// The total usage, including that of descendants that the tree omits.
    pub(crate) usage: UsageTotals,
}

/// Returns the `limit` largest prefixes of `groups`, followed by a leaf for each of `keys`.
pub(crate) fn prefix_tree<'k>(
    mut groups: KeyList<UsageTotals>,
    keys: impl Iterator<Item = (&'k [u8], UsageTotals)>,
    delimiter: u8,
    limit: usize,
) -> Vec<TreeNode> {
    // Visit the groups in sorted order. A prefix's total is then final once a group no longer
    // starts with that prefix, so `open` holds only the prefixes of the current group.
    groups.sort();
    let mut open: Vec<(&[u8], UsageTotals)> = vec![(b"", UsageTotals::default())];
    let mut largest = Ranking::new(limit);
    for (name, usage) in groups.iter() {
        while let Some(closed) = open.pop_if(|(prefix, _)| !name.starts_with(prefix)) {
            largest.offer(closed.1.bytes(), || closed);
        }
        let new = prefixes(name, delimiter).skip(open.len() - 1);
        open.extend(new.map(|prefix| (prefix, UsageTotals::default())));
        open.iter_mut().for_each(|(_, total)| *total += *usage);
    }
    open.into_iter().for_each(|closed| largest.offer(closed.1.bytes(), || closed));

    // `largest` yields each parent before its children, because a parent is at least as large and
    // wins a tie by name.
    let mut indexes: HashMap<&[u8], usize> = HashMap::new();
    let node = |indexes: &HashMap<&[u8], usize>, name: &[u8], usage| {
        let ancestors = prefixes(name, delimiter)
            .map_while(|prefix| Some((*indexes.get(prefix)?, prefix.len())));
        let (parent, length) = ancestors.last().unwrap_or_default();
        TreeNode { parent, segment: name[length..].to_vec(), usage }
    };
    let mut nodes = Vec::new();
    for (name, usage) in largest.finish() {
        nodes.push(node(&indexes, name, usage));
        indexes.insert(name, nodes.len() - 1);
    }
    nodes.extend(keys.map(|(key, usage)| node(&indexes, key, usage)));
    nodes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pruned_prefixes_count_toward_their_parents() {
        let usage = |live_bytes| UsageTotals { live_bytes, ..UsageTotals::default() };
        let mut groups = KeyList::default();
        for (name, bytes) in [("/a/y/", 2), ("b/", 1), ("/a/x/", 10), ("", 4)] {
            groups.push(name.as_bytes(), usage(bytes));
        }
        let tree = prefix_tree(groups, [(&b"/a/y/k"[..], usage(2))].into_iter(), b'/', 3);
        let expected = [(0, "", 17), (0, "/a/", 12), (1, "x/", 10), (1, "y/k", 2)].map(
            |(parent, name, bytes)| TreeNode { parent, segment: name.into(), usage: usage(bytes) },
        );
        assert_eq!(tree, expected);
    }
}
