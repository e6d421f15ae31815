//! Implements `--keep-after`, which stops a bulk edit from undoing writes and deletions that are
//! newer than a given revision.

use std::collections::HashMap;

use bytes::Bytes;

use crate::ops::edit::{EditAction, KeyEdit};

/// A revision limit: writes and deletions that are newer than `revision` must not be undone.
#[derive(Debug)]
pub(crate) struct Cutoff {
    pub(crate) revision: i64,
    /// The keys deleted after `revision`, each with the revision of its first deletion. `None` if
    /// that history was compacted, in which case every absent key counts as deleted.
    pub(crate) deleted: Option<HashMap<Bytes, i64>>,
}

impl Cutoff {
    /// Returns the reason to skip `change`, if it may undo a write or a deletion that is newer than
    /// the cutoff.
    pub(super) fn objection(&self, change: &KeyEdit) -> Option<EditAction> {
        let is_newer = |revision| revision > self.revision;
        if change.source.as_ref().is_some_and(|source| is_newer(source.mod_revision)) {
            return change.writes().then_some(EditAction::Modified);
        }
        let is_modified = match (change.action(), &self.deleted) {
            (EditAction::Overwrite | EditAction::Delete, _) => is_newer(change.revision),
            (EditAction::Create, Some(deleted)) => deleted.contains_key(&change.key),
            (EditAction::Create, None) => return Some(EditAction::MaybeDeleted),
            _ => false,
        };
        is_modified.then_some(EditAction::Modified)
    }
}
