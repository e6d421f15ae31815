//! Builds an index bottom-up from sorted keys.

use super::{Child, Entry, Index, Inner, Leaf, MAX_CHILDREN, MAX_LEAF_BYTES, MAX_LEAF_KEYS, Node};

/// The leaves of one contiguous key range.
#[derive(Debug, Default)]
pub(in crate::store) struct SortedLeaves {
    full: Vec<Leaf>,
    /// The leaf being filled. It is copied to `full` rather than moved, so that the finished leaves
    /// have no spare capacity.
    open: Leaf,
}

impl SortedLeaves {
    /// Appends a key, which must be greater than all earlier ones.
    pub(in crate::store) fn push(&mut self, key: &[u8], entry: &Entry) {
        if self.open.slots.len() == MAX_LEAF_KEYS
            || self.open.keys.len() + key.len() > MAX_LEAF_BYTES
        {
            self.close_leaf();
        }
        self.open.insert(self.open.slots.len(), key, entry);
    }

    fn close_leaf(&mut self) {
        let Leaf { keys, slots } = &mut self.open;
        if !slots.is_empty() {
            self.full.push(Leaf { keys: keys.clone(), slots: slots.clone() });
            keys.clear();
            slots.clear();
        }
    }
}

impl Index {
    /// Joins ascending key ranges into one index. Each entry's `link` is a provisional position in
    /// the store's revision history. `relink` maps that position to the final one.
    pub(in crate::store) fn from_sorted(
        ranges: Vec<SortedLeaves>,
        relink: impl Fn(u64) -> u64,
    ) -> Self {
        let mut keys = 0;
        // The nodes of one tree level, each with its first key.
        let mut level = Vec::new();
        for mut range in ranges {
            range.close_leaf();
            for mut leaf in range.full {
                keys += leaf.slots.len() as u64;
                leaf.slots.iter_mut().for_each(|slot| slot.link = relink(slot.link));
                level.push((leaf.key(0).to_vec(), Child::of(Node::Leaf(leaf))));
            }
        }
        while level.len() > 1 {
            let mut nodes = std::mem::take(&mut level).into_iter();
            while nodes.len() > 0 {
                let (mut first_keys, children): (Vec<_>, _) =
                    nodes.by_ref().take(MAX_CHILDREN).unzip();
                let mut inner = Inner { children, ..Inner::default() };
                inner.set_separators(&first_keys[1..]);
                level.push((first_keys.swap_remove(0), Child::of(Node::Inner(inner))));
            }
        }
        match level.pop() {
            Some((_, root)) => Self { root: root.node, alive: root.alive, keys },
            None => Self::default(),
        }
    }
}
