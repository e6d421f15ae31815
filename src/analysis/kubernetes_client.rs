//! Finds the Kubernetes client that wrote a revision, from the object's `managedFields`.
//!
//! The API server gives the writer's entry the current time and the fields that it set. Other
//! entries can only lose fields, so losing one does not identify the writer. An object that is
//! written back directly to etcd keeps its old entries, so those must not count either.

use serde_json::Value;

use super::decode_under;
use crate::kubernetes::{Decoder, Root};
use crate::pb::mvccpb::KeyValue;

/// A `managedFields` entry. A field that the entry lacks is empty.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct KubernetesClient {
    pub(crate) manager: String,
    pub(crate) operation: String,
    pub(crate) subresource: String,
    pub(crate) time: String,
}

/// Why the client is unknown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(crate) enum UnknownClient {
    #[error("managedFields does not record a deletion")]
    Deleted,
    #[error("the object is encrypted")]
    Encrypted,
    #[error("the object is damaged")]
    Damaged,
    #[error("the previous revision is not available for a comparison")]
    NoPrevious,
    #[error("no managedFields entry records this change")]
    NoEntry,
    #[error("several managedFields entries changed")]
    SeveralEntries,
    #[error("the object was written back with its earlier managedFields")]
    WrittenBack,
    #[error("the object was written directly to etcd, not by the API server")]
    Direct,
}

/// Takes the changes of one key after another, each key's oldest first.
pub(crate) struct ClientTracker<'a> {
    root: &'a Root,
    decoder: &'a Decoder,
    key: Vec<u8>,
    is_object: bool,
    /// The create revision, the version and the entries of the last readable revision.
    previous: Option<(i64, i64, Vec<Value>)>,
    /// The UIDs and the latest time in the earlier revisions of the key.
    uids: Vec<Value>,
    latest_time: String,
}

impl<'a> ClientTracker<'a> {
    pub(crate) fn new(root: &'a Root, decoder: &'a Decoder) -> Self {
        let (key, uids, latest_time) = Default::default();
        Self { root, decoder, key, is_object: false, previous: None, uids, latest_time }
    }

    /// Returns `None` if the key does not hold a Kubernetes object.
    pub(crate) fn next(
        &mut self,
        pair: &KeyValue,
        is_delete: bool,
    ) -> Option<Result<KubernetesClient, UnknownClient>> {
        if pair.key != self.key {
            *self = Self { key: pair.key.to_vec(), ..Self::new(self.root, self.decoder) };
        }
        let previous = self.previous.take();
        if is_delete {
            return self.is_object.then_some(Err(UnknownClient::Deleted));
        }
        let decoded = decode_under(self.root, self.decoder, &pair.key, &pair.value, 0).transpose();
        self.is_object = decoded.is_some();
        let mut metadata = match decoded? {
            Ok(mut decoded) => {
                decoded.object.get_mut("metadata").map(Value::take).unwrap_or_default()
            }
            Err(error) if error.is_encrypted() => return Some(Err(UnknownClient::Encrypted)),
            Err(_) => return Some(Err(UnknownClient::Damaged)),
        };
        let entries = match metadata.get_mut("managedFields").map(Value::take) {
            Some(Value::Array(entries)) => entries,
            _ => Vec::new(),
        };
        let uid = &metadata["uid"];
        let client = match previous {
            _ if pair.version == 1 && self.uids.contains(uid) => Err(UnknownClient::WrittenBack),
            _ if pair.version == 1 => self.find_writer(&[], &entries),
            Some((created, version, old))
                if version > 0
                    && (created, version + 1) == (pair.create_revision, pair.version) =>
            {
                self.find_writer(&old, &entries)
            }
            _ => Err(UnknownClient::NoPrevious),
        };
        if !uid.is_null() && !self.uids.contains(uid) {
            self.uids.push(uid.clone());
        }
        // The times are in UTC and have one length, so they sort as text.
        let times = entries.iter().map(|entry| text(entry, "time"));
        self.latest_time = times.fold(self.latest_time.as_str(), Ord::max).to_owned();
        self.previous = Some((pair.create_revision, pair.version, entries));
        Some(client)
    }

    fn find_writer(&self, old: &[Value], new: &[Value]) -> Result<KubernetesClient, UnknownClient> {
        let is_writer = |entry: &&Value| {
            let is_same = |other: &&Value| {
                let identity = ["manager", "operation", "subresource", "apiVersion"];
                identity.iter().all(|name| entry[name] == other[name])
            };
            old.iter().find(is_same).is_none_or(|before| {
                before["time"] != entry["time"] || has_more(&entry["fieldsV1"], &before["fieldsV1"])
            })
        };
        let entry = match new.iter().filter(is_writer).collect::<Vec<_>>()[..] {
            [] => return Err(UnknownClient::NoEntry),
            [entry] => entry,
            _ => return Err(UnknownClient::SeveralEntries),
        };
        let [manager, operation, subresource, time] =
            ["manager", "operation", "subresource", "time"]
                .map(|name| text(entry, name).to_owned());
        if !time.is_empty() && time < self.latest_time {
            return Err(UnknownClient::WrittenBack);
        }
        Ok(KubernetesClient { manager, operation, subresource, time })
    }
}

fn text<'v>(entry: &'v Value, name: &str) -> &'v str {
    entry[name].as_str().unwrap_or_default()
}

/// Returns whether the field set `new` has a field that `old` lacks. The decoder bounds the depth.
fn has_more(new: &Value, old: &Value) -> bool {
    let mut fields = new.as_object().into_iter().flatten();
    fields.any(|(name, below)| old.get(name).is_none_or(|before| has_more(below, before)))
}
