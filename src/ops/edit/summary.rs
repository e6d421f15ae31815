//! Counts changes by their result.

use bytes::Bytes;
use serde::Serialize;

use super::{EditAction, KeyEdit};

const LISTED_KEYS: usize = 10;

/// What a command did, or would do in a dry run.
#[derive(Debug, Clone, Default, Serialize)]
pub(crate) struct EditSummary {
    pub(crate) created: u64,
    pub(crate) overwritten: u64,
    pub(crate) unchanged: u64,
    /// Keys that were skipped to keep what another client wrote.
    pub(crate) conflicts: u64,
    /// Keys that were skipped because their lease has ended.
    pub(crate) expired: u64,
    /// Keys that were deleted, including the source keys of a move.
    pub(crate) deleted: u64,
    pub(crate) too_large: u64,
    /// Keys that were skipped because the change is unsafe.
    pub(crate) protected: u64,
    /// Keys that were skipped because they have a lease.
    pub(crate) leased: u64,
    /// The first `LISTED_KEYS` changes of each count of skipped keys, without their values.
    #[serde(skip)]
    pub(crate) first_skipped: Vec<KeyEdit>,
}

impl EditSummary {
    pub(super) fn count(&mut self, change: &KeyEdit) {
        let counter = match change.action() {
            EditAction::Keep => &mut self.unchanged,
            EditAction::Create => &mut self.created,
            EditAction::Overwrite => &mut self.overwritten,
            EditAction::Delete => &mut self.deleted,
            EditAction::Exists
            | EditAction::Modified
            | EditAction::MaybeDeleted
            | EditAction::LastCopy => &mut self.conflicts,
            EditAction::Expired => &mut self.expired,
            EditAction::TooLarge => &mut self.too_large,
            EditAction::Protected => &mut self.protected,
            EditAction::Leased => &mut self.leased,
        };
        *counter += 1;
        if change.writes() {
            if change.source.is_some() {
                self.deleted += 1;
            }
        } else if change.action() != EditAction::Keep && *counter <= LISTED_KEYS as u64 {
            self.first_skipped.push(KeyEdit {
                value: Bytes::new(),
                previous: Bytes::new(),
                ..change.clone()
            });
        }
    }

    pub(crate) fn written(&self) -> u64 {
        self.created + self.overwritten + self.deleted
    }

    pub(crate) fn skipped(&self) -> u64 {
        self.conflicts + self.expired + self.too_large + self.protected + self.leased
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.written() + self.skipped() + self.unchanged == 0
    }
}
