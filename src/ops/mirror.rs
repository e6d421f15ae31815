//! Copies a prefix to another cluster, and then forwards every later change.

mod destination;

use std::cell::Cell;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use tokio::time::{Instant, timeout};

use self::destination::MirrorDestination;
use crate::client::{Cause, Client, Code, Error, Syncer, WatchError, Watcher};
use crate::pb::errors;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{
    DeleteRangeRequest, LeaseGrantRequest, LeaseRevokeRequest, LeaseTimeToLiveRequest, PutRequest,
    WatchResponse,
};
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};

/// The size limit of a batch during the initial copy. Servers accept 1.5 MiB by default.
const BATCH_BYTES: usize = 1 << 20;
const RECONNECT_DELAY: Duration = Duration::from_secs(1);
/// How long the prefix may be quiet before the mirror asks the source for its progress.
const CHECKPOINT_INTERVAL: Duration = Duration::from_millis(500);
/// The interval and the timeout of the destination's check while the prefix is quiet.
const VERIFY_INTERVAL: Duration = Duration::from_secs(5);
/// The seconds after which the lease of [`is_same_cluster`] ends, if it cannot be revoked.
const PROBE_TTL: i64 = 60;

#[derive(Debug)]
pub(crate) struct MirrorOptions<'a> {
    pub(crate) prefix: &'a [u8],
    /// Replaces `prefix` in the destination's keys.
    pub(crate) destination_prefix: &'a [u8],
    /// The first revision to copy. With 0 or 1, the existing keys are copied first.
    pub(crate) start_revision: i64,
    /// The maximum number of operations per transaction. If it is 0, existing keys are copied one
    /// at a time, and the changes of each later revision are sent in one transaction. `retry` can
    /// still split that transaction.
    pub(crate) max_txn_ops: usize,
    /// Whether existing keys are copied in transactions, instead of one put per key.
    pub(crate) batch_existing: bool,
    /// Whether to wait for an unavailable destination, to split a batch that the destination
    /// rejects as too large, to stop if the destination was restored, and to request progress.
    pub(crate) retry: bool,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum MirrorError {
    #[error("cannot read the source: {0}")]
    Read(#[source] Error),
    #[error("cannot watch the source: {0}")]
    Watch(#[from] WatchError),
    #[error("cannot write a key to the destination: {source}")]
    Put { key: Bytes, value_size: usize, source: Error },
    #[error("cannot write to the destination: {0}")]
    Txn(#[source] Error),
}

/// A one-way copy between two clusters.
pub(crate) struct Mirror<'a> {
    source: &'a Client,
    destination: &'a Client,
    options: MirrorOptions<'a>,
    note: &'a dyn Fn(&str),
    /// Starts as `options.max_txn_ops`, and shrinks when the destination rejects a transaction for
    /// having too many operations.
    max_txn_ops: Cell<usize>,
    copied: Cell<u64>,
    last_verified: Cell<Instant>,
    resume_revision: &'a AtomicI64,
}

impl<'a> Mirror<'a> {
    /// Creates a mirror. It calls `note` with each problem that does not end it.
    pub(crate) fn new(
        source: &'a Client,
        destination: &'a Client,
        options: MirrorOptions<'a>,
        note: &'a dyn Fn(&str),
        resume_revision: &'a AtomicI64,
    ) -> Self {
        let max_txn_ops = Cell::new(options.max_txn_ops);
        Self {
            source,
            destination,
            options,
            note,
            max_txn_ops,
            copied: Cell::new(0),
            last_verified: Cell::new(Instant::now()),
            resume_revision,
        }
    }

    /// Returns the number of puts and deletes applied so far.
    pub(crate) fn copied(&self) -> u64 {
        self.copied.get()
    }

    /// Mirrors until an error occurs or the source client is closed.
    ///
    /// After the initial copy, `resume_revision` holds the `start_revision` that continues the mirror.
    pub(crate) async fn run(&self) -> Result<(), MirrorError> {
        let after = self.options.start_revision.max(1) - 1;
        let syncer = Syncer::new(self.source, self.options.prefix, after)
            .await
            .map_err(MirrorError::Read)?;
        let destination = &mut MirrorDestination::new(self.destination, self.note);
        if after == 0 {
            self.copy_existing(&syncer, destination).await?;
        }
        self.resume_revision.store(syncer.revision() + 1, Ordering::Relaxed);
        // Ask for progress notifications. Without them, a compaction would overtake an idle prefix.
        let mut watcher = syncer.updates_with_progress().await?;
        while let Some(response) = self.next(&mut watcher, destination).await? {
            for events in batches(&response.events, self.max_txn_ops.get()) {
                self.apply(destination, events.iter().map(|event| self.operation(event)).collect())
                    .await?;
            }
            let applied = match response.events.last() {
                Some(event) => event.kv.as_ref().map_or(0, |kv| kv.mod_revision),
                None => response.header.map_or(0, |header| header.revision),
            };
            self.resume_revision.fetch_max(applied + 1, Ordering::Relaxed);
        }
        Ok(())
    }

    /// Waits for the next response, and checks on both clusters meanwhile.
    async fn next(
        &self,
        watcher: &mut Watcher,
        destination: &mut MirrorDestination<'_>,
    ) -> Result<Option<WatchResponse>, MirrorError> {
        if !self.options.retry {
            return Ok(watcher.next().await?);
        }
        loop {
            if let Ok(response) = timeout(CHECKPOINT_INTERVAL, watcher.next()).await {
                return Ok(response?);
            }
            watcher.request_checkpoint();
            if self.last_verified.get().elapsed() >= VERIFY_INTERVAL {
                // Fail only for a changed history. The next write deals with any other error.
                let result = timeout(VERIFY_INTERVAL, destination.verify()).await;
                if let Ok(Err(error @ Error::HistoryChanged { .. })) = result {
                    return Err(MirrorError::Txn(error));
                }
                self.last_verified.set(Instant::now());
            }
        }
    }

    async fn copy_existing(
        &self,
        syncer: &Syncer,
        destination: &mut MirrorDestination<'_>,
    ) -> Result<(), MirrorError> {
        let mut pages = syncer.base();
        while let Some(page) = pages.next().await.map_err(MirrorError::Read)? {
            let mut batch = Vec::new();
            let mut bytes = 0;
            for pair in page.kvs {
                let size =
                    pair.key.len() + self.options.destination_prefix.len() + pair.value.len();
                let full = batch.len() >= self.max_txn_ops.get() || bytes + size > BATCH_BYTES;
                if full || !self.options.batch_existing {
                    self.apply(destination, std::mem::take(&mut batch)).await?;
                    bytes = 0;
                }
                bytes += size;
                batch.push(self.put(pair));
            }
            self.apply(destination, batch).await?;
        }
        Ok(())
    }

    fn operation(&self, event: &Event) -> Request {
        let pair = event.kv.clone().unwrap_or_default();
        match event.r#type() {
            EventType::Put => self.put(pair),
            EventType::Delete => {
                let key = self.destination_key(&pair.key);
                Request::RequestDeleteRange(DeleteRangeRequest::new(key))
            }
        }
    }

    fn put(&self, pair: KeyValue) -> Request {
        let key = self.destination_key(&pair.key);
        Request::RequestPut(PutRequest { key, value: pair.value, ..Default::default() })
    }

    fn destination_key(&self, key: &[u8]) -> Bytes {
        map_key(key, self.options.prefix, self.options.destination_prefix).into()
    }

    /// Applies `ops` in order. With `retry`, halves any batch that the destination finds too large.
    async fn apply(
        &self,
        destination: &mut MirrorDestination<'_>,
        ops: Vec<Request>,
    ) -> Result<(), MirrorError> {
        let mut pending = if ops.is_empty() { Vec::new() } else { vec![&ops[..]] };
        while let Some(batch) = pending.pop() {
            let Err(source) = self.send_with_retry(destination, batch).await else {
                self.copied.set(self.copied.get() + batch.len() as u64);
                continue;
            };
            if let [Request::RequestPut(put)] = batch {
                let key = put.key.clone();
                let value_size = put.value.len();
                return Err(MirrorError::Put { key, value_size, source });
            }
            let too_many = source.is(errors::TOO_MANY_OPS);
            let over_limit = too_many || source.is_request_too_large();
            if !over_limit || !self.options.retry || batch.len() == 1 {
                return Err(MirrorError::Txn(source));
            }
            let (first, second) = batch.split_at(batch.len().div_ceil(2));
            let limit = self.max_txn_ops.get();
            if too_many && (limit == 0 || first.len() < limit) {
                self.max_txn_ops.set(first.len());
            }
            pending.extend([second, first]);
        }
        Ok(())
    }

    /// Sends a batch. With `retry`, resends it until an outage ends. That is safe even if the
    /// outcome is unknown, because applying a batch twice leaves the same keys and values.
    async fn send_with_retry(
        &self,
        destination: &mut MirrorDestination<'_>,
        ops: &[Request],
    ) -> Result<(), Error> {
        if !self.options.retry {
            return destination.write_unchecked(ops).await.map(drop);
        }
        let mut reported = false;
        while let Err(error) = destination.write(ops).await {
            if !is_outage(&error) {
                return Err(error);
            }
            if !std::mem::replace(&mut reported, true) {
                (self.note)(&format!("waiting for the destination: {error}"));
            }
            tokio::time::sleep(RECONNECT_DELAY).await;
        }
        Ok(())
    }
}

/// Returns whether `source` has a lease that was just granted in `destination`.
///
/// Equal IDs prove nothing, because etcd derives them from the peer URLs, and a restore keeps them.
/// A lease changes no key and no revision.
pub(crate) async fn is_same_cluster(source: &Client, destination: &Client) -> Result<bool, Error> {
    let id = fastrand::i64(1..);
    destination.lease_grant(LeaseGrantRequest { ttl: PROBE_TTL, id }).await?;
    let found = source.lease_time_to_live(LeaseTimeToLiveRequest { id, keys: false }).await;
    let _ = destination.lease_revoke(LeaseRevokeRequest { id }).await;
    Ok(found?.granted_ttl > 0)
}

/// Returns whether the error may be temporary. A bad certificate, for example, is permanent.
fn is_outage(error: &Error) -> bool {
    let lost = matches!(error, Error::Lost { .. });
    (lost || matches!(error.code(), Code::Unavailable | Code::DeadlineExceeded))
        && error.failures().iter().all(|failure| is_temporary(&failure.cause))
}

fn is_temporary(cause: &Cause) -> bool {
    matches!(
        cause,
        Cause::Refused
            | Cause::ConnectTimedOut(_)
            | Cause::Silent(_)
            | Cause::Socket(_)
            | Cause::Proxy(_)
            | Cause::OtherMember(_)
            | Cause::Lost(_)
            | Cause::Reset(_)
            | Cause::Unprocessed(_)
            | Cause::Unanswered(_)
            | Cause::Pending(_)
            | Cause::Resolve { .. }
            | Cause::Status(_)
    )
}

/// Groups events by revision, with at most `limit` per group. 0 means no limit.
fn batches(events: &[Event], limit: usize) -> Vec<&[Event]> {
    let revision = |event: &Event| event.kv.as_ref().map_or(0, |pair| pair.mod_revision);
    let same = events.chunk_by(|a, b| revision(a) == revision(b));
    same.flat_map(|run| run.chunks(if limit == 0 { usize::MAX } else { limit })).collect()
}

/// Replaces the first `from` in `key` with `to`. An empty `from` matches at the start.
fn map_key(key: &[u8], from: &[u8], to: &[u8]) -> Vec<u8> {
    let at = if from.is_empty() {
        Some(0)
    } else {
        key.windows(from.len()).position(|window| window == from)
    };
    match at {
        Some(at) => [&key[..at], to, &key[at + from.len()..]].concat(),
        None => key.to_vec(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_are_mapped_as_go_replaces() {
        for (key, from, to, mapped) in [
            (&b"p/x"[..], &b"p/"[..], &b"q/"[..], &b"q/x"[..]),
            (b"p/p/x", b"p/", b"", b"p/x"),
            (b"x", b"", b"q/", b"q/x"),
            (b"x", b"", b"", b"x"),
            (b"x", b"longer", b"q", b"x"),
        ] {
            assert_eq!(map_key(key, from, to), mapped);
        }
    }

    #[test]
    fn events_of_one_revision_stay_together() {
        let event = |mod_revision| Event {
            kv: Some(KeyValue { mod_revision, ..Default::default() }),
            ..Default::default()
        };
        let events: Vec<_> = [5, 5, 5, 6, 7, 7].into_iter().map(event).collect();
        let sizes = |limit| batches(&events, limit).iter().map(|run| run.len()).collect::<Vec<_>>();
        assert_eq!(sizes(128), [3, 1, 2]);
        assert_eq!(sizes(2), [2, 1, 1, 2]);
        assert_eq!(sizes(0), [3, 1, 2]);
        assert!(batches(&[], 1).is_empty());
    }
}
