//! Reads all keys of a scope at one revision, in time linear in their number.
//!
//! etcd counts the keys up to `range_end` on every request, whatever the limit. Paging toward a
//! fixed end is therefore quadratic. This scan ends each request at a nearby prefix boundary, and
//! widens that window when it runs out of keys.

use bytes::Bytes;
use prost::Message;

use crate::analysis::{OnProgress, Scope};
use crate::client::keys::range_of_prefix;
use crate::client::{Client, Error, next_key, prefix_end};
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::KeyValue;

const PAGE_BYTES: usize = 4 << 20;
const FIRST_PAGE_KEYS: i64 = 100;
/// Bounds the response when small values are followed by large ones.
const MAX_PAGE_KEYS: usize = 1000;

pub(super) fn range_of(scope: &Scope) -> RangeRequest {
    match scope {
        Scope::Key(key) => RangeRequest { key: key.clone().into(), ..RangeRequest::default() },
        Scope::Prefix(prefix) => range_of_prefix(prefix),
    }
}

pub(super) struct Scan<'a> {
    client: &'a Client,
    progress: OnProgress<'a>,
    /// The next request. `None` after the last page.
    request: Option<RangeRequest>,
    end: Bytes,
    /// The length of the scope's prefix, which is the widest window.
    scope_length: usize,
    /// The prefix whose end is the end of the next request.
    window: Bytes,
    /// How many bytes to drop from the window when it runs out.
    step: usize,
    done: u64,
    total: u64,
    pub(super) revision: i64,
}

impl<'a> Scan<'a> {
    /// Counts the keys and fixes the revision. 0 means the current revision.
    pub(super) async fn begin(
        client: &'a Client,
        scope: &Scope,
        revision: i64,
        progress: OnProgress<'a>,
    ) -> Result<Self, Error> {
        let range = range_of(scope);
        let count = RangeRequest { revision, count_only: true, ..range.clone() };
        let count = client.range(count).await?;
        let revision =
            if revision > 0 { revision } else { count.header.unwrap_or_default().revision };
        let (Scope::Key(prefix) | Scope::Prefix(prefix)) = scope;
        Ok(Self {
            client,
            progress,
            end: range.range_end.clone(),
            request: Some(RangeRequest { revision, limit: FIRST_PAGE_KEYS, ..range }),
            scope_length: prefix.len(),
            window: Bytes::new(),
            step: 1,
            done: 0,
            total: count.count.unsigned_abs(),
            revision,
        })
    }

    /// Returns the next page in key order. A page can be empty.
    pub(super) async fn next_page(&mut self) -> Result<Option<Vec<KeyValue>>, Error> {
        let Some(mut request) = self.request.take() else { return Ok(None) };
        let page = self.client.range(request.clone()).await?;
        self.done += page.kvs.len() as u64;
        (self.progress)(self.done, self.total);
        if let (true, Some(first), Some(last)) = (page.more, page.kvs.first(), page.kvs.last()) {
            let fitting = page.kvs.len() * PAGE_BYTES / page.encoded_len();
            request.limit = fitting.clamp(2, MAX_PAGE_KEYS) as i64;
            request.key = next_key(&last.key);
            let shared = first.key.iter().zip(&last.key).take_while(|(a, b)| a == b).count();
            (self.window, self.step) = (last.key.slice(..shared), 1);
        } else if request.range_end == self.end {
            return Ok(Some(page.kvs));
        } else {
            request.key = request.range_end;
            self.window = request.key.slice(..request.key.len().saturating_sub(self.step));
            self.step = self.step.saturating_mul(2);
        }
        let within_scope = self.window.len() > self.scope_length;
        request.range_end = if within_scope { prefix_end(&self.window) } else { self.end.clone() };
        self.request = Some(request);
        Ok(Some(page.kvs))
    }
}
