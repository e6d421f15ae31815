//! A put, delete or move of one key that applies only if the key has not changed since it was read.

use bytes::Bytes;

use super::{EditRisk, UnreadableValue};
use crate::pb::etcdserverpb::compare::CompareResult::Equal;
use crate::pb::etcdserverpb::{Compare, DeleteRangeRequest, PutRequest, RequestOp, TxnRequest};
use crate::pb::mvccpb::KeyValue;

/// What happens to a key, or why it is skipped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, prost::Enumeration)]
pub(crate) enum EditAction {
    /// The key already has the wanted state. A move still deletes its source.
    Keep = 0,
    Create = 1,
    Overwrite = 2,
    Delete = 3,
    /// Skipped: the key has another value or lease, and overwriting is not allowed.
    Exists = 4,
    /// Skipped: another client changed the key, or the source of a move.
    Modified = 5,
    /// Skipped: the lease has ended.
    Expired = 6,
    /// Skipped: the change alone exceeds the request size limit.
    TooLarge = 7,
    /// Skipped: the change has a blocking risk.
    Protected = 8,
    /// Skipped: the key to delete has a lease, or the user has asked to skip every leased key.
    Leased = 9,
    /// Skipped: the key is absent, and the history that would show a later deletion was compacted.
    MaybeDeleted = 10,
    /// Skipped: the key may hold the value of a deleted key that an undo does not restore.
    LastCopy = 11,
}

/// A conditional change of one key. It is a protobuf message so that plans can be stored in a file.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct KeyEdit {
    #[prost(enumeration = "EditAction", tag = "1")]
    pub(crate) action: i32,
    #[prost(bytes = "bytes", tag = "2")]
    pub(crate) key: Bytes,
    /// The mod revision that the key must have. 0 means that the key must be absent.
    #[prost(int64, tag = "3")]
    pub(crate) revision: i64,
    #[prost(bytes = "bytes", tag = "4")]
    pub(crate) value: Bytes,
    #[prost(int64, tag = "5")]
    pub(crate) lease: i64,
    /// The source key of a move, which is deleted in the same transaction. Only its `key` and
    /// `mod_revision` fields are set.
    #[prost(message, optional, tag = "6")]
    pub(crate) source: Option<KeyValue>,
    /// The most serious comes first. A protected change has only the reason for skipping it.
    #[prost(enumeration = "EditRisk", repeated, tag = "7")]
    pub(crate) risks: Vec<i32>,
    /// The evidence for [`EditRisk::EncryptionKey`].
    #[prost(message, optional, tag = "8")]
    pub(crate) unreadable: Option<UnreadableValue>,
    /// The value that is replaced. It is set only for a dry run that shows values.
    #[prost(bytes = "bytes", tag = "9")]
    pub(crate) previous: Bytes,
    /// The key of an object that the same plan restores, and that must be written first. Kubernetes
    /// releases a volume whose claim is missing, and deletes an object whose owner is missing.
    /// For a deletion, it is the key that gets the deleted value back.
    #[prost(bytes = "bytes", tag = "10")]
    pub(crate) prerequisite: Bytes,
    /// The change ends the deletion of a claim. It precedes all others, which can stop the Pods that
    /// delay that deletion.
    #[prost(bool, tag = "11")]
    pub(crate) is_rescue: bool,
    /// The change deletes or replaces a Kubernetes object.
    #[prost(bool, tag = "12")]
    pub(crate) replaces_object: bool,
}

impl KeyEdit {
    /// Builds a put that applies only while the key is still in the state `current`.
    pub(crate) fn put(key: Bytes, value: Bytes, lease: i64, current: Option<&KeyValue>) -> Self {
        let action = match current {
            None => EditAction::Create,
            Some(current) if current.value == value && current.lease == lease => EditAction::Keep,
            Some(_) => EditAction::Overwrite,
        };
        let revision = current.map_or(0, |current| current.mod_revision);
        Self { action: action.into(), key, revision, value, lease, ..Self::default() }
    }

    pub(super) fn delete(current: &KeyValue) -> Self {
        let key = current.key.clone();
        let revision = current.mod_revision;
        Self { action: EditAction::Delete.into(), key, revision, ..Self::default() }
    }

    pub(crate) fn writes(&self) -> bool {
        match self.action() {
            EditAction::Create | EditAction::Overwrite | EditAction::Delete => true,
            EditAction::Keep => self.source.is_some(),
            EditAction::Exists
            | EditAction::Modified
            | EditAction::Expired
            | EditAction::TooLarge
            | EditAction::Protected
            | EditAction::Leased
            | EditAction::LastCopy
            | EditAction::MaybeDeleted => false,
        }
    }

    /// Returns the reason for skipping the change if its prerequisite was not written.
    pub(super) fn without_prerequisite(&self) -> EditAction {
        if self.action() == EditAction::Delete {
            EditAction::LastCopy
        } else {
            EditAction::Modified
        }
    }

    /// Returns the keys that the change depends on, with their expected mod revisions.
    pub(super) fn guards(&self) -> impl Iterator<Item = (&Bytes, i64)> {
        let source = self.source.iter().map(|source| (&source.key, source.mod_revision));
        [(&self.key, self.revision)].into_iter().chain(source)
    }

    /// Returns whether the change is already applied. `current` holds the current state of each key
    /// that `guards` returns, in the same order.
    pub(super) fn is_done(&self, current: &[Option<KeyValue>]) -> bool {
        match current {
            [None] => self.action() == EditAction::Delete,
            [Some(pair)] | [Some(pair), None] if self.action() != EditAction::Delete => {
                pair.value == self.value && pair.lease == self.lease
            }
            _ => false,
        }
    }

    /// Estimates the bytes that the change adds to a transaction.
    pub(super) fn size(&self) -> usize {
        self.value.len() + self.guards().map(|(key, _)| 2 * key.len() + 32).sum::<usize>()
    }

    pub(super) fn to_put(&self) -> PutRequest {
        let key = self.key.clone();
        let value = self.value.clone();
        PutRequest { key, value, lease: self.lease, ..PutRequest::default() }
    }

    pub(super) fn add_to(&self, txn: &mut TxnRequest) {
        txn.compare.extend(
            self.guards().map(|(key, revision)| Compare::mod_revision(key, Equal, revision)),
        );
        let delete = |key: &Bytes| RequestOp::from(DeleteRangeRequest::new(key));
        let write = match self.action() {
            EditAction::Create | EditAction::Overwrite => Some(self.to_put().into()),
            EditAction::Delete => Some(delete(&self.key)),
            _ => None,
        };
        let requests = write.into_iter().chain(self.source.iter().map(|from| delete(&from.key)));
        txn.success.extend(requests);
    }
}
