//! The read interface that a cluster and a database file share.

use std::error::Error;
use std::io;

use bytes::Bytes;

use super::{KeySelector, Level, NO_PROGRESS, OnProgress};
use crate::pb::mvccpb::{Event, KeyValue};

/// A failed analysis.
#[derive(Debug, thiserror::Error)]
pub(crate) enum SourceError {
    /// Reading the cluster or the file failed. Commands downcast this error to add a hint.
    #[error(transparent)]
    Read(Box<dyn Error + Send + Sync>),
    /// Writing the result failed.
    #[error(transparent)]
    Output(#[from] io::Error),
}

impl SourceError {
    pub(crate) fn other(message: impl Into<String>) -> Self {
        Self::Read(message.into().into())
    }
}

/// Items that are read on demand. Do not continue after an error.
pub(crate) type SourceStream<'a, T> = Box<dyn Iterator<Item = Result<T, SourceError>> + 'a>;

/// Decides from a key, its value and its mod revision whether a scan returns the pair.
pub(crate) type Predicate<'a> = &'a (dyn Fn(&[u8], &[u8], i64) -> bool + Sync);

/// What a scan returns.
#[derive(Clone, Copy)]
pub(crate) enum Fetch<'a> {
    /// Pairs with empty values. A cluster may also omit their leases.
    Keys,
    /// Like `Keys`, but one key inside each subdirectory is enough. A source may return more.
    Level(Level<'a>),
    Values,
    /// Only the pairs that the predicate accepts. The predicate sees each selected key once, in any
    /// order and possibly on several threads.
    Matching(Predicate<'a>),
}

impl Fetch<'_> {
    pub(crate) fn is_keys_only(self) -> bool {
        matches!(self, Self::Keys | Self::Level(_))
    }

    /// Returns what a scan yields for a selected pair.
    pub(crate) fn apply(self, pair: KeyValue) -> Option<KeyValue> {
        match self {
            Self::Keys | Self::Level(_) => Some(KeyValue { value: Default::default(), ..pair }),
            Self::Values => Some(pair),
            Self::Matching(accepts) => {
                accepts(&pair.key, &pair.value, pair.mod_revision).then_some(pair)
            }
        }
    }
}

/// Asks for the latest changes, in the order in which they were made.
///
/// Only changes after the compact revision count, because the earlier ones are incomplete. The
/// result has a compact revision only if that cuts the list short.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Recent {
    /// Only later revisions count. This is at least 1, the revision of an empty store.
    pub(crate) after: i64,
    pub(crate) limit: usize,
    /// Whether each event needs its `prev_kv`.
    pub(crate) needs_previous: bool,
}

/// The retained changes of some keys.
pub(crate) struct KeyHistory<'a> {
    /// 0 if nothing was compacted.
    pub(crate) compact_revision: i64,
    pub(crate) len: usize,
    /// Reads the event at an index below `len`.
    pub(crate) event: Box<dyn Fn(usize) -> Result<Event, SourceError> + 'a>,
}

/// A value that a deleted key had.
#[derive(Debug)]
pub(crate) struct PastValue {
    pub(crate) pair: KeyValue,
    /// The value comes from a WAL request that may have been rejected.
    pub(crate) outcome_unknown: bool,
}

impl PastValue {
    pub(crate) fn stored(pair: KeyValue) -> Self {
        Self { pair, outcome_unknown: false }
    }
}

/// A deleted key.
pub(crate) struct KeyDeletion<'a> {
    pub(crate) last: PastValue,
    /// `None` if the revision cannot be determined.
    pub(crate) deleted_revision: Option<i64>,
    /// The retained values before `last`, newest first, back to the key's creation.
    pub(crate) earlier: SourceStream<'a, PastValue>,
}

pub(crate) struct Deletions<'a> {
    /// In key order.
    pub(crate) keys: SourceStream<'a, KeyDeletion<'a>>,
    /// The number of deleted keys that `keys` omits because their last value was compacted.
    pub(crate) compacted: u64,
}

/// A key space at one revision. Every method blocks, so do not call it from async code.
pub(crate) trait KeySource {
    /// Returns the revision that all reads use.
    fn revision(&self) -> i64;

    /// Returns the selected keys in key order, each once.
    fn scan<'a>(
        &'a self,
        selector: &'a KeySelector,
        fetch: Fetch<'a>,
        progress: OnProgress<'a>,
    ) -> Result<SourceStream<'a, KeyValue>, SourceError>;

    /// Returns whether no key is selected.
    fn is_empty_in(&self, selector: &KeySelector) -> Result<bool, SourceError> {
        Ok(self.scan(selector, Fetch::Keys, NO_PROGRESS)?.next().transpose()?.is_none())
    }

    /// Returns the changes of the selected keys up to the source's revision, ordered by key and
    /// then by revision.
    fn changes(
        &self,
        selector: &KeySelector,
        progress: OnProgress<'_>,
    ) -> Result<KeyHistory<'_>, SourceError>;

    /// Returns the changes of one key.
    fn history(&self, key: &[u8], progress: OnProgress<'_>) -> Result<KeyHistory<'_>, SourceError> {
        self.changes(&KeySelector::key(key), progress)
    }

    /// Returns the selected keys whose last retained change is a deletion.
    fn deleted<'a>(
        &'a self,
        selector: &'a KeySelector,
        progress: OnProgress<'a>,
    ) -> Result<Deletions<'a>, SourceError>;

    /// Like [`KeySource::deleted`], without the values.
    fn deleted_keys<'a>(
        &'a self,
        selector: &'a KeySelector,
    ) -> Result<SourceStream<'a, Bytes>, SourceError> {
        Ok(Box::new(self.deleted(selector, NO_PROGRESS)?.keys.map(|it| Ok(it?.last.pair.key))))
    }

    /// Returns whether this is a key file that has keys. Such a file is written for one selection.
    fn is_filled_key_file(&self) -> bool {
        false
    }

    /// Returns whether a scan reads only the keys that the caller takes. A scan of a file reads all
    /// of it, whatever the selector.
    fn can_seek(&self) -> bool {
        false
    }

    /// Returns the granted TTL in seconds, or `None` if the lease is gone. Leases have no history,
    /// so the result does not depend on the source's revision.
    fn lease_ttl(&self, id: i64) -> Result<Option<i64>, SourceError>;

    /// Like [`KeySource::lease_ttl`], for each of `ids`. A cluster looks them up concurrently.
    fn lease_ttls(&self, ids: &[i64]) -> Result<Vec<Option<i64>>, SourceError> {
        ids.iter().map(|id| self.lease_ttl(*id)).collect()
    }
}
