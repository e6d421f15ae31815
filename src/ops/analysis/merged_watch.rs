//! Merges the watches of several ranges in revision order.
//!
//! An event is held until every other watch has reached its revision. A watch shows that with a
//! later event or with a progress notification. A notification covers a whole stream, so each
//! watch has a stream of its own.
//!
//! A gRPC proxy ignores progress requests. There, the merge orders the events until all watches are
//! silent, which covers a short backlog. It passes on later events as they arrive.

use std::time::Duration;

use futures_util::future::select_all;
use tokio::time::{Instant, sleep_until};

use super::replay::{PROGRESS_INTERVAL, notifies_early, revision_of};
use crate::client::{Client, WatchError, Watcher};
use crate::pb::etcdserverpb::{RangeRequest, ResponseHeader, WatchCreateRequest, WatchResponse};
use crate::pb::mvccpb::Event;

/// A watch that is silent for this long is assumed to have caught up, because etcd sends a batch of
/// past events every 100 ms to a watch that is behind.
const QUIET_PERIOD: Duration = Duration::from_secs(1);

struct Part {
    watcher: Watcher,
    held: Vec<Event>,
    /// All events up to this revision have arrived.
    reached: i64,
}

pub(crate) struct MergedWatch {
    parts: Vec<Part>,
    header: ResponseHeader,
    /// How long the watches must be silent before a progress notification can be trusted.
    silence: Duration,
    ask_at: Instant,
    wants_progress: bool,
    is_ordered: bool,
}

impl MergedWatch {
    /// Watches disjoint `ranges` with the other settings of `request`. Several ranges need a start
    /// revision.
    pub(crate) async fn start(
        client: &Client,
        ranges: &[RangeRequest],
        request: &WatchCreateRequest,
    ) -> Result<Self, WatchError> {
        let mut parts = Vec::new();
        for (range, stream) in ranges.iter().zip(0..) {
            let key = range.key.clone();
            let range_end = range.range_end.clone();
            let request = WatchCreateRequest { key, range_end, ..request.clone() };
            let watcher = client.watch_stream(stream).watch(request).await?;
            parts.push(Part { watcher, held: Vec::new(), reached: 0 });
        }
        let has_early_notifications =
            parts.len() > 1 && client.status().await.is_ok_and(|it| notifies_early(&it));
        let is_unreliable = has_early_notifications || is_proxied(&parts);
        Ok(Self {
            parts,
            header: ResponseHeader::default(),
            silence: if is_unreliable { QUIET_PERIOD } else { Duration::ZERO },
            ask_at: Instant::now(),
            wants_progress: request.progress_notify,
            is_ordered: true,
        })
    }

    /// Returns `false` once a gRPC proxy has made the merge give up the order of the revisions.
    pub(crate) fn is_ordered(&self) -> bool {
        self.is_ordered
    }

    /// Asks each watch that holds no events how far it is.
    pub(crate) fn request_progress(&self) {
        for part in self.parts.iter().filter(|part| part.held.is_empty()) {
            part.watcher.request_progress();
        }
    }

    /// Like [`Watcher::next`], and also cancel safe.
    pub(crate) async fn next(&mut self) -> Result<Option<WatchResponse>, WatchError> {
        match &mut self.parts[..] {
            [] => return std::future::pending().await,
            [only] => return only.watcher.next().await,
            _ => {}
        }
        loop {
            let before = self.reached();
            if !self.receive().await? {
                return Ok(None);
            }
            let mut revision = self.reached();
            if !self.is_ordered {
                let held = self.parts.iter().filter_map(|part| part.held.last());
                revision = held.map(revision_of).max().unwrap_or(revision);
            }
            let mut events = Vec::new();
            for Part { held, .. } in &mut self.parts {
                let ready = held.partition_point(|event| revision_of(event) <= revision);
                events.extend(held.drain(..ready));
            }
            events.sort_by_key(revision_of);
            if !events.is_empty() || (self.wants_progress && revision > before) {
                let header = Some(ResponseHeader { revision, ..self.header });
                return Ok(Some(WatchResponse { header, events, ..WatchResponse::default() }));
            }
        }
    }

    fn reached(&self) -> i64 {
        self.parts.iter().map(|part| part.reached).min().unwrap_or(0)
    }

    /// Waits for one response, or gives up the order. Returns `false` if a watch has ended.
    async fn receive(&mut self) -> Result<bool, WatchError> {
        loop {
            let is_holding = self.parts.iter().any(|part| !part.held.is_empty());
            // A part that holds events is not read, which bounds the memory. The part that is
            // furthest behind never holds any.
            let waiting =
                self.parts.iter_mut().enumerate().filter(|(_, part)| part.held.is_empty());
            let mut reads = Vec::new();
            for (at, part) in waiting {
                reads.push(Box::pin(async move { (at, part.watcher.next().await) }));
            }
            let received = tokio::select! {
                biased;
                (received, ..) = select_all(reads) => Some(received),
                () = sleep_until(self.ask_at), if is_holding => None,
            };
            let Some((at, response)) = received else {
                if is_proxied(&self.parts) {
                    self.is_ordered = false;
                    return Ok(true);
                }
                self.request_progress();
                self.ask_at = Instant::now() + PROGRESS_INTERVAL.max(self.silence);
                continue;
            };
            let Some(response) = response? else { return Ok(false) };
            self.header = response.header.unwrap_or_default();
            let last = response.events.last().map(revision_of);
            if last.is_some() {
                self.ask_at = Instant::now() + self.silence;
            }
            let part = &mut self.parts[at];
            part.reached = part.reached.max(last.unwrap_or(self.header.revision));
            part.held = response.events;
            return Ok(true);
        }
    }
}

fn is_proxied(parts: &[Part]) -> bool {
    parts.iter().any(|part| part.watcher.is_proxied())
}
