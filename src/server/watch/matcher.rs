//! Finds the watchers of a key, using a hash map for single keys and an interval tree for ranges.

use std::collections::HashMap;
use std::rc::Rc;

use super::interval::{Intervals, UpperBound};

#[derive(Debug, Clone)]
pub(super) struct Keys {
    pub(super) start: Rc<[u8]>,
    pub(super) end: End,
}

#[derive(Debug, Clone)]
pub(super) enum End {
    /// Only the key `start`.
    One,
    To(UpperBound),
}

/// A set of watchers, indexed by their keys.
#[derive(Debug, Default)]
pub(super) struct Matcher {
    single: HashMap<Rc<[u8]>, Vec<u32>>,
    ranges: Intervals,
    length: usize,
}

impl Matcher {
    pub(super) fn len(&self) -> usize {
        self.length
    }

    /// Adds a watcher, and returns the index that [`Matcher::remove`] needs.
    pub(super) fn insert(&mut self, keys: &Keys, watcher: u32) -> u32 {
        self.length += 1;
        match &keys.end {
            End::One => {
                let members = self.single.entry(Rc::clone(&keys.start)).or_default();
                members.push(watcher);
                (members.len() - 1) as u32
            }
            End::To(end) => self.ranges.insert(&keys.start, end, watcher),
        }
    }

    /// Removes the watcher of `keys` at `index`. If another watcher moves to `index` as a result,
    /// returns that watcher, so that the caller can update its stored index.
    pub(super) fn remove(&mut self, keys: &Keys, index: u32) -> Option<u32> {
        self.length -= 1;
        let end = match &keys.end {
            End::To(end) => end,
            End::One => {
                let members = self.single.get_mut(&keys.start)?;
                members.swap_remove(index as usize);
                let moved = members.get(index as usize).copied();
                if members.is_empty() {
                    self.single.remove(&keys.start);
                }
                return moved;
            }
        };
        self.ranges.remove(&keys.start, end, index)
    }

    pub(super) fn find(&self, key: &[u8], found: &mut Vec<u32>) {
        if let Some(members) = self.single.get(key) {
            found.extend_from_slice(members);
        }
        self.ranges.containing(key, &mut |watcher| found.push(watcher));
    }

    pub(super) fn drain(&mut self) -> Vec<u32> {
        let mut all = Vec::with_capacity(self.length);
        self.single.drain().for_each(|(_, members)| all.extend(members));
        self.ranges.drain(|watcher| all.push(watcher));
        self.length = 0;
        all
    }
}
