//! An interval tree that finds the key ranges containing a key.
//!
//! ```text
//!                 [c, k) max_end = unbounded
//!                /      \
//!  [a, d) max_end = m    [f, unbounded) max_end = unbounded
//!        \
//!         [b, m) max_end = m
//! ```
//! Nodes are ordered by start, then by end. `max_end` is the largest end in a node's subtree. The
//! tree is a treap with random priorities, so no insertion order makes it deep. Watchers of the
//! same range share a node.

use std::cmp::Ordering;
use std::rc::Rc;

/// The exclusive end of a range, or `None` if the range is unbounded.
pub(super) type UpperBound = Option<Rc<[u8]>>;

/// An index into `Intervals::nodes`.
type NodeId = u32;
const NONE: NodeId = NodeId::MAX;

#[derive(Debug)]
struct Node {
    start: Rc<[u8]>,
    end: UpperBound,
    max_end: UpperBound,
    members: Vec<u32>,
    priority: u32,
    left: NodeId,
    right: NodeId,
}

/// A set of watchers, indexed by their key ranges.
#[derive(Debug)]
pub(super) struct Intervals {
    nodes: Vec<Node>,
    free: Vec<NodeId>,
    root: NodeId,
    random: fastrand::Rng,
}

impl Default for Intervals {
    fn default() -> Self {
        Self { nodes: Vec::new(), free: Vec::new(), root: NONE, random: fastrand::Rng::new() }
    }
}

/// Compares two ends. An unbounded end is the greatest.
fn compare_ends(a: &UpperBound, b: &UpperBound) -> Ordering {
    match (a, b) {
        (None, None) => Ordering::Equal,
        (None, Some(_)) => Ordering::Greater,
        (Some(_), None) => Ordering::Less,
        (Some(a), Some(b)) => a.cmp(b),
    }
}

impl Intervals {
    /// Adds a watcher, and returns its index among the watchers of the same range.
    pub(super) fn insert(&mut self, start: &Rc<[u8]>, end: &UpperBound, member: u32) -> u32 {
        if let Some(at) = self.find(start, end) {
            let members = &mut self.node_mut(at).members;
            members.push(member);
            return (members.len() - 1) as u32;
        }
        let node = Node {
            start: Rc::clone(start),
            end: end.clone(),
            max_end: end.clone(),
            members: vec![member],
            priority: self.random.u32(..),
            left: NONE,
            right: NONE,
        };
        let new = match self.free.pop() {
            Some(at) => {
                *self.node_mut(at) = node;
                at
            }
            None => {
                self.nodes.push(node);
                (self.nodes.len() - 1) as NodeId
            }
        };
        self.root = self.insert_node(self.root, new);
        0
    }

    /// Removes the watcher at `index` from the range's list, as `Vec::swap_remove` does. Returns
    /// the watcher that moved to `index`, if one did.
    pub(super) fn remove(&mut self, start: &Rc<[u8]>, end: &UpperBound, index: u32) -> Option<u32> {
        let at = self.find(start, end)?;
        let members = &mut self.node_mut(at).members;
        members.swap_remove(index as usize);
        let moved = members.get(index as usize).copied();
        if members.is_empty() {
            self.root = self.remove_node(self.root, at);
            let node = self.node_mut(at);
            node.start = Rc::from([]);
            node.end = None;
            node.max_end = None;
            node.members = Vec::new();
            self.free.push(at);
        }
        moved
    }

    /// Calls `visit` for each watcher whose range contains `key`.
    pub(super) fn containing(&self, key: &[u8], visit: &mut impl FnMut(u32)) {
        self.visit_subtree(self.root, key, visit);
    }

    pub(super) fn drain(&mut self, mut visit: impl FnMut(u32)) {
        for node in self.nodes.drain(..) {
            node.members.into_iter().for_each(&mut visit);
        }
        self.free.clear();
        self.root = NONE;
    }

    fn visit_subtree(&self, at: NodeId, key: &[u8], visit: &mut impl FnMut(u32)) {
        let mut at = at;
        // The recursion is bounded by the treap's depth, which is logarithmic.
        while let Some(node) = self.nodes.get(at as usize) {
            if node.max_end.as_ref().is_some_and(|max_end| **max_end <= *key) {
                return;
            }
            self.visit_subtree(node.left, key, visit);
            if *node.start > *key {
                return;
            }
            if node.end.as_ref().is_none_or(|end| *key < **end) {
                node.members.iter().copied().for_each(&mut *visit);
            }
            at = node.right;
        }
    }

    fn node(&self, at: NodeId) -> &Node {
        &self.nodes[at as usize]
    }

    fn node_mut(&mut self, at: NodeId) -> &mut Node {
        &mut self.nodes[at as usize]
    }

    fn order(&self, start: &[u8], end: &UpperBound, at: NodeId) -> Ordering {
        let node = self.node(at);
        start.cmp(&node.start).then_with(|| compare_ends(end, &node.end))
    }

    fn find(&self, start: &[u8], end: &UpperBound) -> Option<NodeId> {
        let mut at = self.root;
        while at != NONE {
            at = match self.order(start, end, at) {
                Ordering::Less => self.node(at).left,
                Ordering::Equal => return Some(at),
                Ordering::Greater => self.node(at).right,
            };
        }
        None
    }

    fn update_max_end(&mut self, at: NodeId) {
        let node = self.node(at);
        let mut max_end = &node.end;
        for child in [node.left, node.right] {
            if child != NONE && compare_ends(&self.node(child).max_end, max_end).is_gt() {
                max_end = &self.node(child).max_end;
            }
        }
        let max_end = max_end.clone();
        self.node_mut(at).max_end = max_end;
    }

    /// Inserts `new` into the subtree `at`, and returns the subtree's new root.
    fn insert_node(&mut self, at: NodeId, new: NodeId) -> NodeId {
        if at == NONE {
            return new;
        }
        if self.node(new).priority > self.node(at).priority {
            let (left, right) = self.split(at, new);
            let node = self.node_mut(new);
            (node.left, node.right) = (left, right);
            self.update_max_end(new);
            return new;
        }
        let (start, end) = (Rc::clone(&self.node(new).start), self.node(new).end.clone());
        if self.order(&start, &end, at).is_lt() {
            let left = self.insert_node(self.node(at).left, new);
            self.node_mut(at).left = left;
        } else {
            let right = self.insert_node(self.node(at).right, new);
            self.node_mut(at).right = right;
        }
        self.update_max_end(at);
        at
    }

    /// Splits the subtree `at` into the nodes that sort before `by` and those that sort after it.
    fn split(&mut self, at: NodeId, by: NodeId) -> (NodeId, NodeId) {
        if at == NONE {
            return (NONE, NONE);
        }
        let (start, end) = (Rc::clone(&self.node(by).start), self.node(by).end.clone());
        if self.order(&start, &end, at).is_lt() {
            let (before, after) = self.split(self.node(at).left, by);
            self.node_mut(at).left = after;
            self.update_max_end(at);
            (before, at)
        } else {
            let (before, after) = self.split(self.node(at).right, by);
            self.node_mut(at).right = before;
            self.update_max_end(at);
            (at, after)
        }
    }

    /// Removes `target` from the subtree `at`, which must contain it. Returns the new root.
    fn remove_node(&mut self, at: NodeId, target: NodeId) -> NodeId {
        if at == target {
            let (left, right) = (self.node(at).left, self.node(at).right);
            return self.join(left, right);
        }
        let (start, end) = (Rc::clone(&self.node(target).start), self.node(target).end.clone());
        if self.order(&start, &end, at).is_lt() {
            let left = self.remove_node(self.node(at).left, target);
            self.node_mut(at).left = left;
        } else {
            let right = self.remove_node(self.node(at).right, target);
            self.node_mut(at).right = right;
        }
        self.update_max_end(at);
        at
    }

    /// Joins two subtrees. Every node in `left` must sort before every node in `right`.
    fn join(&mut self, left: NodeId, right: NodeId) -> NodeId {
        if left == NONE || right == NONE {
            return if left == NONE { right } else { left };
        }
        if self.node(left).priority > self.node(right).priority {
            let below = self.join(self.node(left).right, right);
            self.node_mut(left).right = below;
            self.update_max_end(left);
            left
        } else {
            let below = self.join(left, self.node(right).left);
            self.node_mut(right).left = below;
            self.update_max_end(right);
            right
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    fn bytes(number: u8) -> Rc<[u8]> {
        Rc::from([number])
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(32))]

        #[test]
        fn tree_matches_a_list_model(
            steps in prop::collection::vec((0u8..4, 0u8..12, 0u8..13), 1..200),
        ) {
            let mut tree = Intervals::default();
            // The model maps each watcher to its range and index.
            let mut list: BTreeMap<u32, (Rc<[u8]>, UpperBound, u32)> = BTreeMap::new();
            for (id, (action, a, b)) in steps.into_iter().enumerate() {
                let id = id as u32;
                if action < 3 {
                    let end = (b < 12).then(|| bytes(b));
                    let index = tree.insert(&bytes(a), &end, id);
                    list.insert(id, (bytes(a), end, index));
                } else if let Some(target) = list.keys().nth(usize::from(a)).copied() {
                    let (start, end, index) = list.remove(&target).unwrap();
                    if let Some(moved) = tree.remove(&start, &end, index) {
                        list.get_mut(&moved).unwrap().2 = index;
                    }
                }
                for key in 0..13 {
                    let mut found = Vec::new();
                    tree.containing(&[key], &mut |watcher| found.push(watcher));
                    found.sort_unstable();
                    let holds = |(start, end, _): &(Rc<[u8]>, UpperBound, u32)| {
                        *start <= bytes(key) && end.as_ref().is_none_or(|end| bytes(key) < *end)
                    };
                    let expected: Vec<_> =
                        list.iter().filter(|(_, range)| holds(range)).map(|(n, _)| *n).collect();
                    prop_assert_eq!(found, expected);
                }
            }
            let mut all = Vec::new();
            tree.drain(|watcher| all.push(watcher));
            all.sort_unstable();
            prop_assert!(all.iter().eq(list.keys()));
            tree.containing(b"a", &mut |_| panic!("the tree should be empty"));
        }
    }

    #[test]
    fn sorted_insertions_keep_the_tree_shallow() {
        let mut tree = Intervals::default();
        let key = |n: u32| -> Rc<[u8]> { Rc::from(n.to_be_bytes()) };
        for n in 0..20_000 {
            tree.insert(&key(n), &Some(key(n + 2)), n);
        }
        let depth = |tree: &Intervals| {
            let mut max = 0;
            let mut rest = vec![(tree.root, 1)];
            while let Some((at, depth)) = rest.pop() {
                if at != NONE {
                    max = max.max(depth);
                    rest.extend([
                        (tree.node(at).left, depth + 1),
                        (tree.node(at).right, depth + 1),
                    ]);
                }
            }
            max
        };
        // A random treap of 20,000 nodes has a depth of about 35, and practically never reaches 80.
        assert!(depth(&tree) < 80);
        let mut found = Vec::new();
        tree.containing(&key(777), &mut |n| found.push(n));
        assert_eq!(found, [776, 777]);
    }
}
