//! Tests whether a backup is an earlier state of a cluster.
//!
//! The test compares the revisions of keys. IDs cannot be used: a snapshot has no cluster ID, and a
//! restore changes the member IDs.

use bytes::Bytes;

use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) enum KeyLineage {
    /// There is no evidence yet: every key seen so far was written after the backup's revision.
    #[default]
    Unknown,
    Shared,
    /// The cluster had this key at the backup's revision, but the backup lacks the key or has a
    /// different record for it.
    Diverged(Bytes),
}

impl KeyLineage {
    /// Updates the verdict from one key. `current` is the key in the cluster, and `past` is the
    /// same key in the backup, which was taken at `revision`.
    pub(super) fn observe(&mut self, revision: i64, past: Option<&KeyValue>, current: &KeyValue) {
        if current.create_revision > revision || matches!(self, Self::Diverged(_)) {
            return;
        }
        match past {
            Some(past) if past == current => *self = Self::Shared,
            Some(past)
                if current.mod_revision > revision
                    && past.create_revision == current.create_revision => {}
            _ => *self = Self::Diverged(current.key.clone()),
        }
    }
}
