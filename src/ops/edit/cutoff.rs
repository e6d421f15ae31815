//! Implements `--keep-after`, which stops a bulk edit from undoing writes and deletions that are
//! newer than a given revision.

use std::collections::HashSet;

use bytes::Bytes;

use super::{Action, Change};

/// A revision limit: writes and deletions that are newer than `revision` must not be undone.
#[derive(Debug)]
pub(crate) struct Cutoff {
    pub(crate) revision: i64,
    /// The keys deleted after `revision`. `None` if that history was compacted, in which case every
    /// absent key counts as deleted.
    pub(crate) deleted: Option<HashSet<Bytes>>,
}

impl Cutoff {
    /// Returns whether `change` would undo a write or a deletion that is newer than the cutoff.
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
