//! Finds the Kubernetes client that wrote a revision, from the object's `managedFields`.
//!
//! The API server gives the writer's entry the current time. An entry therefore names the writer
//! only if no earlier value has its manager, operation, subresource and time. A scale has no time.
//! Any other entry without one may be a part that the API server split from another client's entry.

use std::collections::{HashMap, HashSet};

use serde_json::Value;

use super::decode_under;
use crate::keys::kubernetes::{KubernetesRoot, ObjectDecoder};
use crate::pb::mvccpb::KeyValue;

/// A `managedFields` entry. A field that the entry lacks is empty.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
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
    #[error("the object may be a restored copy of the one that was deleted")]
    MayBeRestored,
    #[error("the object was written directly to etcd, not by the API server")]
    Direct,
}

/// `None` if the key does not hold a Kubernetes object.
pub(crate) type FoundClient = Option<Result<KubernetesClient, UnknownClient>>;

/// How a value relates to the earlier ones that the tracker has seen.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Predecessor {
    /// The value creates the key.
    Absent,
    /// It replaces the last value.
    Last,
    /// It was derived from one of them, or from a value that is older than all of them.
    Logged,
    Missing,
}

/// Takes the values of one key after another, each key's oldest first.
pub(crate) struct ClientTracker<'a> {
    root: &'a KubernetesRoot,
    decoder: &'a ObjectDecoder,
    key: Vec<u8>,
    state: KeyState,
}

#[derive(Default)]
struct KeyState {
    is_object: bool,
    /// The create revision and the version of the last revision.
    last: (i64, i64),
    /// The entries of the earlier values, by UID.
    entries: HashMap<String, HashSet<KubernetesClient>>,
    /// The times are in UTC and have one length, so they sort as text.
    latest_time: String,
    /// The latest time in the first logged value. That request may have lost a race against a
    /// write that the WAL no longer has, whose entry would seem new in the next value.
    unseen_through: String,
    /// An object that was never seen has been deleted, so the next one may be a restored copy.
    deleted_unseen: bool,
}

impl<'a> ClientTracker<'a> {
    pub(crate) fn new(root: &'a KubernetesRoot, decoder: &'a ObjectDecoder) -> Self {
        Self { root, decoder, key: Vec::new(), state: KeyState::default() }
    }

    /// Takes a change that is known to have happened.
    pub(crate) fn next(&mut self, pair: &KeyValue, is_delete: bool) -> FoundClient {
        self.select(&pair.key);
        let predecessor = match pair.version {
            1 => Predecessor::Absent,
            2.. if self.state.last == (pair.create_revision, pair.version - 1) => Predecessor::Last,
            _ => Predecessor::Missing,
        };
        self.state.last = (pair.create_revision, pair.version);
        self.take((!is_delete).then_some(&pair.value[..]), predecessor)
    }

    /// Takes the value of a request that may have failed, or `None` for a delete. The caller must
    /// pass every request for the key that may have succeeded since the first one.
    pub(crate) fn next_logged(
        &mut self,
        key: &[u8],
        value: Option<&[u8]>,
        is_create: bool,
    ) -> FoundClient {
        self.select(key);
        self.take(value, if is_create { Predecessor::Absent } else { Predecessor::Logged })
    }

    /// Resets the state if `key` differs from the previous key.
    fn select(&mut self, key: &[u8]) {
        if key != self.key {
            self.key = key.to_vec();
            self.state = KeyState::default();
        }
    }

    fn take(&mut self, value: Option<&[u8]>, predecessor: Predecessor) -> FoundClient {
        let state = &mut self.state;
        let Some(value) = value else {
            state.deleted_unseen = state.entries.is_empty();
            return state.is_object.then_some(Err(UnknownClient::Deleted));
        };
        let decoded = decode_under(self.root, self.decoder, &self.key, value, 0).transpose();
        state.is_object = decoded.is_some();
        Some(match decoded? {
            Ok(decoded) => state.add(&decoded.object["metadata"], predecessor),
            Err(error) => {
                // Forget the earlier entries. Otherwise the next value would seem to add the
                // entries of this unreadable one.
                state.entries.clear();
                let is_encrypted = error.is_encrypted();
                Err(if is_encrypted { UnknownClient::Encrypted } else { UnknownClient::Damaged })
            }
        })
    }
}

impl KeyState {
    /// Records the `managedFields` of the next value, and returns the client that wrote it.
    fn add(
        &mut self,
        metadata: &Value,
        predecessor: Predecessor,
    ) -> Result<KubernetesClient, UnknownClient> {
        let uid = text(metadata, "uid");
        let has_seen_uid = self.entries.contains_key(&uid);
        let seen = self.entries.entry(uid).or_default();
        let entries = metadata["managedFields"].as_array().into_iter().flatten().map(|entry| {
            let [manager, operation, subresource, time] =
                ["manager", "operation", "subresource", "time"].map(|name| text(entry, name));
            KubernetesClient { manager, operation, subresource, time }
        });
        let new: Vec<_> = entries
            .filter(|entry| !entry.time.is_empty() || entry.subresource == "scale")
            // The API server gives this name to the fields that had no owner.
            .filter(|entry| entry.manager != "before-first-apply")
            .filter(|entry| seen.insert(entry.clone()))
            .collect();
        let client = match (predecessor, has_seen_uid) {
            (Predecessor::Absent, true) => Err(UnknownClient::WrittenBack),
            (Predecessor::Absent, false) if self.deleted_unseen => {
                Err(UnknownClient::MayBeRestored)
            }
            (Predecessor::Absent, false) | (Predecessor::Last | Predecessor::Logged, true) => {
                self.choose(&new)
            }
            _ => Err(UnknownClient::NoPrevious),
        };
        let times = new.iter().map(|entry| &entry.time);
        self.latest_time = times.fold(&self.latest_time, Ord::max).clone();
        if predecessor == Predecessor::Logged && !has_seen_uid {
            self.unseen_through.clone_from(&self.latest_time);
        }
        client
    }

    /// Picks the writer from the entries that no earlier value has.
    fn choose(&self, new: &[KubernetesClient]) -> Result<KubernetesClient, UnknownClient> {
        match new {
            [] => Err(UnknownClient::NoEntry),
            [scale] if scale.time.is_empty() => Ok(scale.clone()),
            [entry] if entry.time < self.latest_time => Err(UnknownClient::WrittenBack),
            [entry] if entry.time <= self.unseen_through => Err(UnknownClient::NoPrevious),
            [entry] => Ok(entry.clone()),
            _ => Err(UnknownClient::SeveralEntries),
        }
    }
}

fn text(object: &Value, name: &str) -> String {
    object[name].as_str().unwrap_or_default().to_owned()
}
