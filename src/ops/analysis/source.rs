//! Implements [`Source`] for a running cluster.

use bytes::Bytes;
use futures_util::future::try_join_all;
use tokio::runtime::Runtime;

use super::history::{changes, deletions};
use super::load::Load;
use super::recent::recent_changes;
use super::replay::Replay;
use super::scan::{Scan, probe};
use super::{AnalysisError, LongReplay};
use crate::analysis::{
    Deletion, Deletions, Fetch, KeyHistory, OnProgress, PastValue, Recent, Scope, Selector, Source,
    SourceError, Stream,
};
use crate::client::{Client, Error};
use crate::pb::errors;
use crate::pb::etcdserverpb::{LeaseTimeToLiveRequest, RangeRequest, ResponseHeader};
use crate::pb::mvccpb::{Event, KeyValue};

/// The number of concurrent requests for earlier values.
const CONCURRENT_READS: usize = 32;

impl From<AnalysisError> for SourceError {
    fn from(error: AnalysisError) -> Self {
        Self::Read(Box::new(error))
    }
}

impl From<Error> for SourceError {
    fn from(error: Error) -> Self {
        AnalysisError::Rpc(error).into()
    }
}

#[derive(Debug)]
pub(crate) struct ClusterSource<'r> {
    client: Client,
    runtime: &'r Runtime,
    revision: i64,
    header: ResponseHeader,
    serializable: bool,
    long_replay: LongReplay,
}

impl<'r> ClusterSource<'r> {
    /// Opens the cluster at `revision`, or at the current revision if `revision` is 0. Reads one
    /// key in `selector` to check that the revision is available.
    pub(crate) fn open(
        client: Client,
        runtime: &'r Runtime,
        selector: &Selector,
        revision: i64,
    ) -> Result<Self, SourceError> {
        Self::open_with(client, runtime, selector, revision, false)
    }

    /// Like [`ClusterSource::open`]. If `serializable` is set, a scan needs no quorum.
    pub(crate) fn open_with(
        client: Client,
        runtime: &'r Runtime,
        selector: &Selector,
        revision: i64,
        serializable: bool,
    ) -> Result<Self, SourceError> {
        // The patterns may have left no scope.
        let mut scopes = selector.scopes().iter().chain(selector.without_patterns().scopes());
        let scope = scopes.find(|scope| !selector.is_speculative(scope));
        let request = RangeRequest {
            revision,
            serializable,
            ..probe(scope.unwrap_or(&Scope::Prefix(Vec::new())))
        };
        let header = runtime.block_on(async { client.range(request).await })?.header;
        let header = header.unwrap_or_default();
        let revision = if revision > 0 { revision } else { header.revision };
        Ok(Self { client, runtime, revision, header, serializable, long_replay: LongReplay::Allow })
    }

    /// Sets what happens before a read of the history that can stall the cluster's writes.
    pub(crate) fn on_long_replay(self, long_replay: LongReplay) -> Self {
        Self { long_replay, ..self }
    }

    fn replay<'a>(&'a self, selector: &'a Selector) -> Result<Replay<'a>, AnalysisError> {
        let load = Load::new(self.header.revision, self.long_replay);
        self.runtime.block_on(Replay::new(&self.client, selector, self.revision, load))
    }

    /// Returns the header of the first response, which has the cluster's revision at that time.
    pub(crate) fn header(&self) -> ResponseHeader {
        self.header
    }

    /// Returns the latest changes of the selected keys, oldest first.
    pub(crate) fn recent(
        &self,
        selector: &Selector,
        recent: Recent,
    ) -> Result<KeyHistory<'_>, SourceError> {
        let (compact_revision, mut events) =
            self.runtime.block_on(recent_changes(&self.replay(selector)?, recent))?;
        if recent.needs_previous {
            for batch in events.chunks_mut(CONCURRENT_READS) {
                let reads = batch.iter_mut().map(|event| self.add_previous(event));
                self.runtime.block_on(try_join_all(reads))?;
            }
        }
        Ok(KeyHistory {
            compact_revision,
            len: events.len(),
            event: Box::new(move |index| Ok(events[index].clone())),
        })
    }

    async fn add_previous(&self, event: &mut Event) -> Result<(), Error> {
        if let Some(pair) = event.kv.as_ref().filter(|pair| pair.version != 1) {
            let previous = self.value_before(pair.key.clone(), pair.mod_revision).await?;
            event.prev_kv = previous.map(|value| value.pair);
        }
        Ok(())
    }

    async fn value_before(&self, key: Bytes, revision: i64) -> Result<Option<PastValue>, Error> {
        let request = RangeRequest { key, revision: revision - 1, ..RangeRequest::default() };
        Ok(self.client.range(request).await?.kvs.pop().map(PastValue::stored))
    }

    fn values_before(&self, last: &KeyValue) -> Stream<'_, PastValue> {
        let mut newer = Some(last.clone());
        Box::new(std::iter::from_fn(move || {
            let pair = newer.take().filter(|pair| pair.version > 1)?;
            match self.runtime.block_on(self.value_before(pair.key, pair.mod_revision)) {
                Ok(value) => value.inspect(|value| newer = Some(value.pair.clone())).map(Ok),
                Err(error) if error.is(errors::COMPACTED) => None,
                Err(error) => Some(Err(error.into())),
            }
        }))
    }
}

/// Returns the items of each batch, until `next` returns `None`.
fn batches<'a, T: 'a>(
    mut next: impl FnMut() -> Result<Option<Vec<T>>, Error> + 'a,
) -> Stream<'a, T> {
    let mut batch = Vec::new().into_iter();
    Box::new(std::iter::from_fn(move || {
        while batch.len() == 0 {
            match next() {
                Ok(items) => batch = items?.into_iter(),
                Err(error) => return Some(Err(error.into())),
            }
        }
        batch.next().map(Ok)
    }))
}

impl Source for ClusterSource<'_> {
    fn revision(&self) -> i64 {
        self.revision
    }

    fn scan<'a>(
        &'a self,
        selector: &'a Selector,
        fetch: Fetch<'a>,
        progress: OnProgress<'a>,
    ) -> Result<Stream<'a, KeyValue>, SourceError> {
        let options = RangeRequest {
            revision: self.revision,
            keys_only: matches!(fetch, Fetch::Keys),
            serializable: self.serializable,
            ..RangeRequest::default()
        };
        let scan = Scan::begin(&self.client, selector, &options, progress);
        let mut scan = self.runtime.block_on(scan)?;
        let pairs = batches(move || self.runtime.block_on(scan.next_page()));
        let has_filter = selector.has_filter();
        Ok(Box::new(pairs.filter_map(move |pair| match pair {
            Err(error) => Some(Err(error)),
            Ok(pair) if has_filter && !selector.contains(&pair.key) => None,
            Ok(pair) => fetch.apply(pair).map(Ok),
        })))
    }

    fn changes(
        &self,
        selector: &Selector,
        _: OnProgress<'_>,
    ) -> Result<KeyHistory<'_>, SourceError> {
        let (compact_revision, events) = self.runtime.block_on(changes(&self.replay(selector)?))?;
        Ok(KeyHistory {
            compact_revision,
            len: events.len(),
            event: Box::new(move |index| Ok(events[index].clone())),
        })
    }

    fn deleted<'a>(
        &'a self,
        selector: &'a Selector,
        progress: OnProgress<'a>,
    ) -> Result<Deletions<'a>, SourceError> {
        let deleted = self.runtime.block_on(deletions(&self.replay(selector)?))?;
        let mut done = 0;
        let keys = batches(move || {
            let Some(batch) = deleted[done..].chunks(CONCURRENT_READS).next() else {
                return Ok(None);
            };
            let reads =
                batch.iter().map(|(key, revision)| self.value_before(key.clone(), *revision));
            let values = self.runtime.block_on(try_join_all(reads))?;
            done += batch.len();
            progress(done as u64, deleted.len() as u64);
            let found = values.into_iter().zip(batch).filter_map(|(last, (_, revision))| {
                let last = last?;
                Some(Deletion {
                    earlier: self.values_before(&last.pair),
                    last,
                    deleted_revision: Some(*revision),
                })
            });
            Ok(Some(found.collect()))
        });
        Ok(Deletions { keys, compacted: 0 })
    }

    fn lease_ttl(&self, id: i64) -> Result<Option<i64>, SourceError> {
        let request = LeaseTimeToLiveRequest { id, keys: false };
        let reply =
            self.runtime.block_on(async { self.client.lease_time_to_live(request).await })?;
        Ok(Some(reply.granted_ttl).filter(|ttl| *ttl > 0))
    }
}
