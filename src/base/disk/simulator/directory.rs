//! A simulated directory, with its visible and its durable entries.

use std::collections::BTreeMap;
use std::ffi::OsString;

use super::Random;

#[derive(Debug, Clone, Default)]
pub(super) struct Directory {
    pub(super) visible: BTreeMap<OsString, usize>,
    pub(super) durable: BTreeMap<OsString, usize>,
    pub(super) pending: Vec<Change>,
}

#[derive(Debug, Clone)]
pub(super) enum Change {
    Link(OsString, usize),
    Unlink(OsString),
    Rename(OsString, OsString, usize),
    /// Two names get new nodes at once.
    Exchange([(OsString, usize); 2]),
}

impl Change {
    pub(super) fn apply(&self, names: &mut BTreeMap<OsString, usize>) {
        match self {
            Change::Link(name, node) => {
                names.insert(name.clone(), *node);
            }
            Change::Exchange(entries) => names.extend(entries.clone()),
            Change::Unlink(name) => {
                names.remove(name);
            }
            Change::Rename(from, to, node) => {
                if names.get(from) == Some(node) {
                    names.remove(from);
                }
                names.insert(to.clone(), *node);
            }
        }
    }
}

impl Directory {
    pub(super) fn change(&mut self, change: Change) {
        change.apply(&mut self.visible);
        self.pending.push(change);
    }

    /// Makes a random subset of the pending changes durable, and drops the others.
    pub(super) fn persist_randomly(&mut self, random: &mut Random) {
        let in_order = random.one_in(2);
        let until = random.below(self.pending.len() as u64 + 1);
        for (number, change) in std::mem::take(&mut self.pending).iter().enumerate() {
            let happened = if in_order { (number as u64) < until } else { random.one_in(2) };
            if happened {
                change.apply(&mut self.durable);
            }
        }
    }
}
