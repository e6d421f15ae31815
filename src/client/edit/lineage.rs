//! Tests whether a backup is an earlier state of a cluster.
//!
//! The test compares key revisions, because a snapshot has no cluster ID, and a restore changes the
//! member IDs.

use bytes::Bytes;

use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) enum Lineage {
    /// There is no evidence yet: every key seen so far was written after the backup's revision.
    #[default]
    Unknown,
    Shared,
    /// The cluster had this key at the backup's revision, but the backup lacks the key or has a
    /// different record for it.
    Diverged(Bytes),
}

impl Lineage {
    /// Compares a key in the cluster with the same key in a backup of `revision`.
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
