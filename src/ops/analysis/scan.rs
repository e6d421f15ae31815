//! Reads the selected keys of a cluster at one revision.

use std::collections::VecDeque;

use bytes::Bytes;
use prost::Message;

use crate::client::{Client, Code, Error, MAX_IN_FLIGHT, Pipeline, RangeCursor};
use crate::keys::analysis::{KeyScope, KeySelector, Level, OnProgress};
use crate::pb::errors;
use crate::pb::etcdserverpb::{RangeRequest, RangeResponse};
use crate::pb::mvccpb::KeyValue;

const PAGE_BYTES: usize = 4 << 20;
const FIRST_PAGE_KEYS: i64 = 100;
/// The number of keys in the first pages of several ranges together, until a page shows their size.
const FIRST_PAGES_KEYS: usize = 256;
/// The maximum number of values per page. A page's key limit is estimated from the previous page,
/// so this cap bounds the response if large values follow small ones.
const MAX_PAGE_VALUES: usize = 1000;
const MAX_PAGE_KEYS: usize = 10_000;
/// The key limit of the requests that discover which Kubernetes resources exist. One response can
/// cover many resources that have few keys.
const DISCOVERY_KEYS: i64 = 250;
/// The most keys that a scan of one level requests for each key that it needed of the last page.
/// etcd before 3.7 loads the value of every key that it returns.
const LEVEL_GROWTH: i64 = 32;
/// Each page of a level is this many keys longer than the last, until whole subdirectories fit.
/// That bounds the requests, each of which makes etcd count the remaining keys.
const LEVEL_STEP: i64 = 8;

/// What a scan of one level knows of its pages so far.
struct LevelPages {
    count: i64,
    /// The keys of the last page that were no repeats of a subdirectory.
    needed: i64,
    /// The keys of the last page before the subdirectory in which it ended.
    complete: i64,
}

impl LevelPages {
    /// Pages stay short while each ends in a large subdirectory, and double while skipping saves little.
    fn next_limit(&self) -> i64 {
        self.needed * LEVEL_GROWTH + 2 * self.complete + self.count * LEVEL_STEP
    }
}

pub(crate) fn range_of(scope: &KeyScope) -> RangeRequest {
    match scope {
        KeyScope::Key(key) => RangeRequest::new(key),
        KeyScope::Prefix(prefix) => RangeRequest::prefix(prefix),
        KeyScope::Range(start, end) => RangeRequest {
            range_end: end.clone().unwrap_or_else(|| vec![0]).into(),
            ..RangeRequest::prefix(start)
        },
    }
}

fn read_of(scope: &KeyScope, options: &RangeRequest) -> RangeRequest {
    let RangeRequest { key, range_end, .. } = range_of(scope);
    RangeRequest { key, range_end, ..options.clone() }
}

/// Returns a cheap single-key read that any user with read access to `scope` is allowed to make.
pub(super) fn probe(scope: &KeyScope) -> RangeRequest {
    RangeRequest { key: range_of(scope).key, keys_only: true, ..RangeRequest::default() }
}

/// Returns the selector's scopes, except for speculative ones that the user may not read. A
/// speculative scope is one that was added only because the cluster might be OpenShift.
pub(crate) async fn readable_scopes(
    client: &Client,
    selector: &KeySelector,
) -> Result<Vec<KeyScope>, Error> {
    let mut scopes = Vec::new();
    for scope in selector.scopes() {
        if selector.is_speculative(scope) {
            match client.range(RangeRequest { serializable: true, ..probe(scope) }).await {
                Err(error) if error.code() == Code::PermissionDenied => continue,
                reply => _ = reply?,
            }
        }
        scopes.push(scope.clone());
    }
    Ok(scopes)
}

/// Returns the scopes to watch for the events of `scopes`.
///
/// That is one enclosing range if the user may read it, because only a single watch shows the
/// order of the changes within a transaction.
pub(crate) async fn scopes_to_watch(
    client: &Client,
    scopes: &[KeyScope],
) -> Result<Vec<KeyScope>, Error> {
    match enclosing(scopes) {
        Some(enclosing) if may_read(client, &enclosing).await? => Ok(vec![enclosing]),
        _ => Ok(scopes.to_vec()),
    }
}

pub(crate) async fn may_read(client: &Client, scope: &KeyScope) -> Result<bool, Error> {
    match check_permission(client, scope).await {
        Err(error) if error.code() == Code::PermissionDenied => Ok(false),
        result => result.map(|()| true),
    }
}

/// Returns the range around sorted scopes, if there are several.
pub(super) fn enclosing(scopes: &[KeyScope]) -> Option<KeyScope> {
    let [first, .., last] = scopes else { return None };
    Some(KeyScope::Range(first.start().to_vec(), last.end()))
}

/// Fails unless the user may read all of `scope`.
pub(super) async fn check_permission(client: &Client, scope: &KeyScope) -> Result<(), Error> {
    // etcd checks the permission before the revision, so this request reads no key.
    let request = RangeRequest { revision: i64::MAX, count_only: true, ..range_of(scope) };
    match client.range(request).await {
        Err(error) if !error.is(errors::FUTURE_REVISION) => Err(error),
        _ => Ok(()),
    }
}

/// Returns the scopes that a scan must read. If the selector has an object filter, this first
/// lists keys to discover which Kubernetes resources exist.
async fn exact_scopes(
    client: &Client,
    selector: &KeySelector,
    options: &RangeRequest,
) -> Result<Vec<KeyScope>, Error> {
    if !selector.objects().is_set() {
        return Ok(selector.scopes().to_vec());
    }
    let mut found: Vec<_> = selector.exact_keys().iter().cloned().map(KeyScope::Key).collect();
    let readable = readable_scopes(client, selector).await?;
    for scope in &readable {
        if matches!(scope, KeyScope::Key(_)) {
            found.push(scope.clone());
            continue;
        }
        let mut cursor =
            RangeCursor::new(RangeRequest { keys_only: true, ..read_of(scope, options) });
        while let Some(request) = cursor.request(DISCOVERY_KEYS) {
            let page = client.range(request).await?;
            cursor.advance(&page);
            let mut objects: Vec<_> =
                page.kvs.iter().map(|pair| selector.root().parse(&pair.key)).collect();
            objects.dedup_by_key(|object| object.map(|object| object.collection));
            for object in objects.iter().flatten() {
                found.extend(selector.objects().scopes_of_resource(object));
            }
            if let Some(Some(last)) = objects.last()
                && selector.root().is_certain(last)
            {
                cursor.skip_prefix(last.collection);
            }
        }
    }
    Ok(KeyScope::intersect_all(&KeyScope::disjoint(found), &readable))
}

/// Reads keys one page at a time. No request is pending between pages, so a slow caller causes no
/// timeout.
pub(super) struct Scan<'a> {
    client: &'a Client,
    progress: OnProgress<'a>,
    /// The unfinished ranges in reverse key order, so that the current range is the last element.
    cursors: Vec<RangeCursor>,
    /// Whether the current range has had its first page.
    is_started: bool,
    /// The number of keys that fit in a page, judging by the last one.
    fitting: usize,
    level: LevelPages,
    /// The first pages of the next ranges. `None` stands for a range that the user may not read.
    first_pages: VecDeque<Option<RangeResponse>>,
    pipeline: Pipeline,
    done: u64,
    /// The total number of keys in the finished ranges and the current range.
    total: u64,
}

impl<'a> Scan<'a> {
    /// `options` has the revision and the other settings of each request.
    pub(super) async fn begin(
        client: &'a Client,
        selector: &KeySelector,
        options: &RangeRequest,
        progress: OnProgress<'a>,
    ) -> Result<Self, Error> {
        let scopes = exact_scopes(client, selector, options).await?;
        let cursor = |scope| RangeCursor::new(read_of(scope, options));
        let cursors = scopes.iter().rev().map(cursor).collect();
        Ok(Self {
            client,
            progress,
            cursors,
            is_started: false,
            fitting: FIRST_PAGES_KEYS,
            level: LevelPages { count: 0, needed: 1, complete: 0 },
            first_pages: VecDeque::new(),
            pipeline: Pipeline::default(),
            done: 0,
            total: 0,
        })
    }

    /// Returns the next page in key order. A page can be empty.
    pub(super) async fn next_page(&mut self) -> Result<Option<Vec<KeyValue>>, Error> {
        self.next_page_up_to(i64::MAX).await
    }

    /// Like [`Self::next_page`], but skips the rest of a subdirectory that has had a selected key.
    pub(super) async fn next_page_of(
        &mut self,
        level: Level<'_>,
        selector: &KeySelector,
    ) -> Result<Option<Vec<KeyValue>>, Error> {
        let Some(mut page) = self.next_page_up_to(self.level.next_limit()).await? else {
            return Ok(None);
        };
        if page.is_empty() {
            return Ok(Some(page));
        }
        let received = page.len();
        let mut listed: Option<Bytes> = None;
        // The number of keys since the last needed one.
        let mut skipped = 0;
        page.retain(|pair| {
            if listed.as_ref().is_some_and(|name| pair.key.starts_with(name)) {
                skipped += 1;
                return false;
            }
            skipped = 0;
            let name = level.subdirectory(&pair.key).filter(|_| selector.contains(&pair.key));
            listed = name.map(|name| pair.key.slice_ref(name));
            true
        });
        if let (Some(name), Some(cursor)) = (listed, self.cursors.last_mut()) {
            cursor.skip_prefix(&name);
        }
        self.level.count += 1;
        self.level.complete = (received - skipped) as i64;
        // A page can also be short because the cursor's window has ended.
        if page.len() < received || page.len() as i64 > self.level.needed {
            self.level.needed = page.len() as i64;
        }
        Ok(Some(page))
    }

    async fn next_page_up_to(&mut self, keys: i64) -> Result<Option<Vec<KeyValue>>, Error> {
        let Some(cursor) = self.cursors.last() else { return Ok(None) };
        let limit = if self.is_started { self.fitting as i64 } else { FIRST_PAGE_KEYS };
        let Some(request) = cursor.request(limit.min(keys)) else {
            self.cursors.pop();
            self.is_started = false;
            return Ok(Some(Vec::new()));
        };
        let max_limit = if request.keys_only { MAX_PAGE_KEYS } else { MAX_PAGE_VALUES };
        let page = match self.take_first_page().await? {
            Some(page) => page,
            None => self.client.range(request).await?,
        };
        let current = self.cursors.len() - 1;
        self.cursors[current].advance(&page);
        if !self.is_started {
            self.total += page.count.unsigned_abs();
        }
        if page.more || (!self.is_started && !page.kvs.is_empty()) {
            let fitting = PAGE_BYTES / page.encoded_len().div_ceil(page.kvs.len().max(1));
            self.fitting = fitting.clamp(2, max_limit);
        }
        self.is_started = true;
        self.done += page.kvs.len() as u64;
        (self.progress)(self.done, self.total);
        Ok(Some(page.kvs))
    }

    /// Returns the first page of the current range, if it is due and was read with those of the
    /// next ranges. A namespace has a range for each resource, and most of them are empty.
    async fn take_first_page(&mut self) -> Result<Option<RangeResponse>, Error> {
        if self.is_started {
            return Ok(None);
        }
        let ranges = self.cursors.len().min(MAX_IN_FLIGHT);
        if self.first_pages.is_empty() && ranges > 1 {
            let limit = ((self.fitting / ranges) as i64).clamp(2, FIRST_PAGE_KEYS);
            let cursors = self.cursors.iter().rev().take(ranges);
            let requests = cursors.filter_map(|cursor| cursor.request(limit));
            let client = self.client;
            let read = |request| async move {
                match client.range(request).await {
                    // Defer the denial, because the caller may stop before that range, or need the
                    // keys before it.
                    Err(error) if error.code() == Code::PermissionDenied => Ok(None),
                    page => page.map(Some),
                }
            };
            self.first_pages = self.pipeline.call_each(requests, read).await?.into();
        }
        Ok(self.first_pages.pop_front().flatten())
    }
}
