//! Holds a copy of some keys, so that the browser's threads can read a source that they cannot share.

use super::{BrowseStore, ChildrenPage, ChildrenRequest, Update};
use crate::keys::analysis::{
    Deletions, Fetch, KeyHistory, KeySelector, KeySource, NO_PROGRESS, OnProgress, SourceError,
    SourceStream,
};
use crate::pb::mvccpb::KeyValue;

const NO_HISTORY: &str = "this file has no history";

pub(crate) struct MemoryStore {
    selector: KeySelector,
    revision: i64,
    /// In key order.
    pairs: Vec<KeyValue>,
}

impl MemoryStore {
    pub(crate) fn load(source: &dyn KeySource, selector: KeySelector) -> Result<Self, SourceError> {
        let pairs =
            source.scan(&selector, Fetch::Values, NO_PROGRESS)?.collect::<Result<_, _>>()?;
        Ok(Self { selector, revision: source.revision(), pairs })
    }

    fn starting_at(&self, key: &[u8]) -> &[KeyValue] {
        &self.pairs[self.pairs.partition_point(|pair| pair.key < key)..]
    }
}

impl BrowseStore for MemoryStore {
    fn selector(&self) -> &KeySelector {
        &self.selector
    }

    fn list(&self, listing: &ChildrenRequest) -> Result<ChildrenPage, SourceError> {
        let keys = self.starting_at(&listing.from).iter().map(|pair| &pair.key[..]);
        Ok(ChildrenPage::select(listing, keys.take_while(|key| key.starts_with(&listing.prefix))))
    }

    fn get(&self, key: &[u8]) -> Result<Option<KeyValue>, SourceError> {
        Ok(self.starting_at(key).first().filter(|pair| pair.key == key).cloned())
    }

    fn source(&self) -> Result<Box<dyn KeySource + '_>, SourceError> {
        Ok(Box::new(self))
    }

    fn updates(&self) -> Box<dyn Iterator<Item = Update> + '_> {
        Box::new(std::iter::once(Update::Fixed { revision: self.revision }))
    }
}

impl KeySource for &MemoryStore {
    fn revision(&self) -> i64 {
        self.revision
    }

    fn scan<'a>(
        &'a self,
        selector: &'a KeySelector,
        fetch: Fetch<'a>,
        _: OnProgress<'a>,
    ) -> Result<SourceStream<'a, KeyValue>, SourceError> {
        let pairs = self.pairs.iter().filter(|pair| selector.contains(&pair.key)).cloned();
        Ok(Box::new(pairs.filter_map(move |pair| fetch.apply(pair).map(Ok))))
    }

    fn changes(&self, _: &KeySelector, _: OnProgress<'_>) -> Result<KeyHistory<'_>, SourceError> {
        Err(SourceError::other(NO_HISTORY))
    }

    fn deleted<'a>(
        &'a self,
        _: &'a KeySelector,
        _: OnProgress<'a>,
    ) -> Result<Deletions<'a>, SourceError> {
        Err(SourceError::other(NO_HISTORY))
    }

    /// The copy has no leases.
    fn lease_ttl(&self, _: i64) -> Result<Option<i64>, SourceError> {
        Ok(None)
    }
}
