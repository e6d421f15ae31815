//! Implements [`KeySource`] for a running cluster.

use bytes::Bytes;
use tokio::runtime::Runtime;

use super::deleted_values::{DeletedValues, pair_before};
use super::history::{changes, deletions};
use super::leases::remaining_ttls;
use super::load::Load;
use super::recent::recent_changes;
use super::replay::Replay;
use super::scan::{Scan, probe};
use super::{AnalysisError, LongReplay, granted_ttls};
use crate::client::{Client, Error, MAX_IN_FLIGHT, Pipeline};
use crate::keys::analysis::{
    Deletions, Fetch, KeyHistory, KeyScope, KeySelector, KeySource, OnProgress, Recent,
    SourceError, SourceStream,
};
use crate::pb::errors;
use crate::pb::etcdserverpb::{RangeRequest, ResponseHeader};
use crate::pb::mvccpb::{Event, KeyValue};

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

/// Returns whether a cluster has denied the read.
pub(crate) fn is_denied(error: &SourceError) -> bool {
    let SourceError::Read(error) = error else { return false };
    matches!(error.downcast_ref(), Some(AnalysisError::Rpc(it)) if it.is(errors::PERMISSION_DENIED))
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
        selector: &KeySelector,
        revision: i64,
    ) -> Result<Self, SourceError> {
        Self::open_with(client, runtime, selector, revision, false)
    }

    /// Like [`ClusterSource::open`]. If `serializable` is set, a scan needs no quorum.
    pub(crate) fn open_with(
        client: Client,
        runtime: &'r Runtime,
        selector: &KeySelector,
        revision: i64,
        serializable: bool,
    ) -> Result<Self, SourceError> {
        // The patterns may have left no scope.
        let mut scopes = selector.scopes().iter().chain(selector.without_patterns().scopes());
        let scope = scopes.find(|scope| !selector.is_speculative(scope));
        let request = RangeRequest {
            revision,
            serializable,
            ..probe(scope.unwrap_or(&KeyScope::Prefix(Vec::new())))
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

    /// Returns the seconds that each lease has left, or `None` for a lease that is gone.
    pub(crate) fn remaining_ttls(&self, ids: &[i64]) -> Result<Vec<Option<i64>>, SourceError> {
        Ok(self.runtime.block_on(remaining_ttls(&self.client, &Pipeline::default(), ids))?)
    }

    fn replay<'a>(&'a self, selector: &'a KeySelector) -> Result<Replay<'a>, AnalysisError> {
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
        selector: &KeySelector,
        recent: Recent,
    ) -> Result<KeyHistory<'_>, SourceError> {
        let (compact_revision, mut events) =
            self.runtime.block_on(recent_changes(&self.replay(selector)?, recent))?;
        if recent.needs_previous {
            self.runtime.block_on(
                Pipeline::eager().call_each(&mut events, |event| self.add_previous(event)),
            )?;
        }
        Ok(KeyHistory {
            compact_revision,
            len: events.len(),
            event: Box::new(move |index| Ok(events[index].clone())),
        })
    }

    async fn add_previous(&self, event: &mut Event) -> Result<(), Error> {
        if let Some(pair) = event.kv.as_ref().filter(|pair| pair.version != 1) {
            event.prev_kv = pair_before(&self.client, pair.key.clone(), pair.mod_revision).await?;
        }
        Ok(())
    }
}

/// Returns the items of each batch, until `next` returns `None`.
fn batches<'a, T: 'a>(
    mut next: impl FnMut() -> Result<Option<Vec<T>>, Error> + 'a,
) -> SourceStream<'a, T> {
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

impl KeySource for ClusterSource<'_> {
    fn revision(&self) -> i64 {
        self.revision
    }

    fn scan<'a>(
        &'a self,
        selector: &'a KeySelector,
        fetch: Fetch<'a>,
        progress: OnProgress<'a>,
    ) -> Result<SourceStream<'a, KeyValue>, SourceError> {
        let options = RangeRequest {
            revision: self.revision,
            keys_only: fetch.is_keys_only(),
            serializable: self.serializable,
            ..RangeRequest::default()
        };
        let scan = Scan::begin(&self.client, selector, &options, progress);
        let mut scan = self.runtime.block_on(scan)?;
        let pairs = batches(move || match fetch {
            Fetch::Level(level) => self.runtime.block_on(scan.next_page_of(level, selector)),
            _ => self.runtime.block_on(scan.next_page()),
        });
        let has_filter = selector.has_filter();
        Ok(Box::new(pairs.filter_map(move |pair| match pair {
            Err(error) => Some(Err(error)),
            Ok(pair) if has_filter && !selector.contains(&pair.key) => None,
            Ok(pair) => fetch.apply(pair).map(Ok),
        })))
    }

    fn changes(
        &self,
        selector: &KeySelector,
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
        selector: &'a KeySelector,
        progress: OnProgress<'a>,
    ) -> Result<Deletions<'a>, SourceError> {
        let deleted = self.runtime.block_on(deletions(&self.replay(selector)?))?;
        let values = DeletedValues::new(&self.client, self.runtime);
        let mut done = 0;
        let keys = batches(move || {
            let Some(batch) = deleted[done..].chunks(MAX_IN_FLIGHT).next() else {
                return Ok(None);
            };
            let found = values.read_batch(batch)?;
            done += batch.len();
            progress(done as u64, deleted.len() as u64);
            Ok(Some(found))
        });
        Ok(Deletions { keys, compacted: 0 })
    }

    fn deleted_keys<'a>(
        &'a self,
        selector: &'a KeySelector,
    ) -> Result<SourceStream<'a, Bytes>, SourceError> {
        let deleted = self.runtime.block_on(deletions(&self.replay(selector)?))?;
        Ok(Box::new(deleted.into_iter().map(|(key, _)| Ok(key))))
    }

    fn can_seek(&self) -> bool {
        true
    }

    fn lease_ttl(&self, id: i64) -> Result<Option<i64>, SourceError> {
        Ok(self.lease_ttls(&[id])?[0])
    }

    fn lease_ttls(&self, ids: &[i64]) -> Result<Vec<Option<i64>>, SourceError> {
        Ok(self.runtime.block_on(granted_ttls(&self.client, &Pipeline::default(), ids))?)
    }
}
