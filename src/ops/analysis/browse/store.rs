//! Gives the key browser's threads blocking access to a running cluster.

use std::sync::{Mutex, PoisonError};

use tokio::runtime::Runtime;
use tokio::sync::Notify;

use super::feed::Feed;
use super::list::Lister;
use crate::client::Client;
use crate::keys::analysis::browse::{BrowseStore, ChildrenPage, ChildrenRequest, Update};
use crate::keys::analysis::{KeySelector, KeySource, SourceError};
use crate::ops::analysis::ClusterSource;
use crate::pb::etcdserverpb::{LeaseTimeToLiveRequest, RangeRequest};
use crate::pb::mvccpb::KeyValue;

pub(crate) struct ClusterStore<'a> {
    client: Client,
    runtime: &'a Runtime,
    selector: KeySelector,
    lister: Mutex<Lister>,
    closed: Notify,
}

impl<'a> ClusterStore<'a> {
    pub(crate) fn new(client: Client, runtime: &'a Runtime, selector: KeySelector) -> Self {
        Self { client, runtime, selector, lister: Mutex::default(), closed: Notify::new() }
    }
}

impl BrowseStore for ClusterStore<'_> {
    fn selector(&self) -> &KeySelector {
        &self.selector
    }

    fn list(&self, listing: &ChildrenRequest) -> Result<ChildrenPage, SourceError> {
        let mut lister = self.lister.lock().unwrap_or_else(PoisonError::into_inner);
        Ok(self.runtime.block_on(lister.list(&self.client, &self.selector, listing))?)
    }

    fn get(&self, key: &[u8]) -> Result<Option<KeyValue>, SourceError> {
        let request = RangeRequest::new(key);
        Ok(self.runtime.block_on(self.client.range(request))?.kvs.pop())
    }

    fn source(&self) -> Result<Box<dyn KeySource + '_>, SourceError> {
        let client = self.client.clone();
        Ok(Box::new(ClusterSource::open(client, self.runtime, &self.selector, 0)?))
    }

    fn remaining_ttl(&self, id: i64) -> Option<i64> {
        let request = LeaseTimeToLiveRequest { id, keys: false };
        let reply = self.runtime.block_on(async { self.client.lease_time_to_live(request).await });
        Some(reply.ok()?.ttl.max(0))
    }

    fn updates(&self) -> Box<dyn Iterator<Item = Update> + '_> {
        let mut feed = Feed::new(&self.client, &self.selector);
        Box::new(std::iter::from_fn(move || {
            self.runtime.block_on(async {
                tokio::select! {
                    biased;
                    () = self.closed.notified() => None,
                    update = feed.next() => Some(update),
                }
            })
        }))
    }

    fn close(&self) {
        self.closed.notify_one();
        self.client.close();
    }
}
