//! Protects the writes that were made after a dry run, or between two runs of a command.

use std::collections::HashSet;

use bytes::Bytes;

use super::{Action, Change};

/// A revision after which no write or deletion may be undone.
#[derive(Debug)]
pub(crate) struct Cutoff {
    pub(crate) revision: i64,
    /// The keys that were deleted later. `None` after a compaction: any absent key may be one.
    pub(crate) deleted: Option<HashSet<Bytes>>,
}

impl Cutoff {
    /// Returns whether a change would undo something newer.
    pub(super) fn forbids(&self, change: &Change) -> bool {
        if change.source.as_ref().is_some_and(|source| source.mod_revision > self.revision) {
            return change.writes();
        }
        match change.action() {
            Action::Overwrite | Action::Delete => change.revision > self.revision,
            Action::Create => self.deleted.as_ref().is_none_or(|keys| keys.contains(&change.key)),
            _ => false,
        }
    }
}
