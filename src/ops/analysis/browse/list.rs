//! Lists the direct children of a key prefix, skipping the contents of each subdirectory.
//!
//! Skipping a subdirectory takes a new request. etcd counts every key in a request's range,
//! whatever the request's limit. If each range ran to the end of the prefix, etcd would count most
//! keys once per subdirectory.
//!
//! The lister therefore prefers `RangeStream` (etcd 3.7), which does not count keys. On older
//! servers, it limits its requests to a short key range, the [`Window`], once a request has made
//! the server count many keys.

use std::time::{Duration, Instant};

use bytes::Bytes;

use crate::client::{Client, Code, Error, next_key};
use crate::format::mvcc::range_order::prefix_end;
use crate::keys::analysis::browse::{ChildrenPage, ChildrenRequest};
use crate::keys::analysis::{KeyScope, KeySelector};
use crate::pb::etcdserverpb::{RangeRequest, RangeResponse};

const PROBE_KEYS: usize = 64;
/// A request is costly if the server counts at least this many keys for it. Counting them takes
/// longer than a few round trips.
const COSTLY_KEYS: i64 = 10_000;
/// After this long, a listing returns a partial page, so that the screen fills gradually.
const PAGE_TIME: Duration = Duration::from_millis(25);
/// The maximum number of bytes by which `Window::depth` may exceed the listed prefix's length. This
/// bounds the number of requests needed to widen a window to the whole prefix.
const MAX_WINDOW_DEPTH: usize = 48;

/// Limits the range of a request. The range end is the first `depth` bytes of the start key, with
/// `span` added to the last of those bytes. For example, with a `depth` of 7 and a `span` of 1, a
/// range that starts at `/pods/abc` ends at `/pods/b`.
#[derive(Debug, Clone, Copy, Default)]
struct Window {
    /// If this is 0, the window does not limit the range.
    depth: usize,
    span: u8,
    /// Whether a request was costly despite the window. If so, `span` restarts at 1 the next time
    /// that `depth` decreases, because the wider range probably holds many keys too.
    is_dense: bool,
}

impl Window {
    fn end(&self, start: &[u8]) -> Option<Vec<u8>> {
        let (last, head) = start[..self.depth.min(start.len())].split_last()?;
        match last.checked_add(self.span) {
            Some(last) => Some([head, &[last]].concat()),
            None => prefix_end(head),
        }
    }

    /// Widens the window after a request has read everything up to `end`.
    fn widen(&mut self, end: &[u8]) {
        self.span = self.span.saturating_mul(2);
        if end.len() < self.depth {
            self.depth = end.len();
            if std::mem::take(&mut self.is_dense) {
                self.span = 1;
            }
        }
    }

    /// Narrows the window after a costly request, which moved the listing from `start` to `next`.
    fn narrow(&mut self, prefix: &[u8], start: &[u8], next: &[u8]) {
        let shared = start.iter().zip(next).take_while(|(a, b)| a == b).count();
        let is_dense = self.depth > 0;
        let depth = if is_dense { self.depth.max(shared + 1) } else { next.len() - 1 };
        *self = Self { depth: depth.min(prefix.len() + MAX_WINDOW_DEPTH), span: 1, is_dense };
    }
}

/// Lists directories. The stored state only makes later requests cheaper, and never changes a
/// result.
#[derive(Debug, Default)]
pub(super) struct Lister {
    lacks_streams: bool,
    /// The key at which the next page starts, and the window to resume with.
    resume: Option<(Vec<u8>, Window)>,
    /// The first key that the last costly request returned. A directory that contains this key is
    /// probably large, so its listing starts with a short range.
    crowded: Option<Bytes>,
}

impl Lister {
    pub(super) async fn list(
        &mut self,
        client: &Client,
        selector: &KeySelector,
        listing: &ChildrenRequest,
    ) -> Result<ChildrenPage, Error> {
        let mut lacks_streams = self.lacks_streams;
        let read = async |start: &[u8], end: Option<&[u8]>| {
            probe(client, start, end, &mut lacks_streams).await
        };
        let page = self.list_with(read, selector, listing).await;
        self.lacks_streams = lacks_streams;
        page
    }

    async fn list_with(
        &mut self,
        mut read: impl AsyncFnMut(&[u8], Option<&[u8]>) -> Result<RangeResponse, Error>,
        selector: &KeySelector,
        listing: &ChildrenRequest,
    ) -> Result<ChildrenPage, Error> {
        let began = Instant::now();
        let resumed = self.resume.take_if(|(next, _)| *next == listing.from);
        let mut window = resumed.map(|(_, window)| window).unwrap_or_default();
        let mut crowded = self
            .crowded
            .take_if(|key| key.starts_with(&listing.prefix) && listing.from == listing.prefix);
        let mut page = ChildrenPage { next: Some(listing.from.clone()), ..ChildrenPage::default() };
        let mut is_first = true;
        while let Some((start, end)) =
            page.next.take().and_then(|next| next_range(selector, &listing.prefix, &next))
        {
            page.next = Some(start.clone());
            if !std::mem::take(&mut is_first)
                && (page.entries.len() >= listing.limit || began.elapsed() > PAGE_TIME)
            {
                self.resume = Some((start, window));
                break;
            }
            let hint = crowded
                .take()
                .filter(|key| key[..] >= start[..])
                .map(|key| next_key(&key).to_vec());
            let is_hinted = hint.is_some();
            let end = [end, window.end(&start), hint].into_iter().flatten().min();
            let reply = read(&start, end.as_deref()).await?;
            for key in reply.kvs.iter().map(|pair| &pair.key[..]) {
                match &page.next {
                    Some(next) if key < &next[..] => {}
                    Some(_) if selector.contains(key) => page.push(listing, key),
                    Some(_) => page.next = next_candidate(selector, key),
                    None => {}
                }
            }
            let Some(next) = page.next.take() else { break };
            if reply.count >= COSTLY_KEYS || is_hinted {
                window.narrow(&listing.prefix, &start, &next);
                self.crowded = reply.kvs.first().map(|pair| pair.key.clone());
            } else if let Some(end) = end.as_ref().filter(|end| !reply.more || next >= **end) {
                window.widen(end);
            }
            page.next = if reply.more { Some(next) } else { end.map(|end| end.max(next)) };
        }
        Ok(page)
    }
}

/// Reads the first keys of a range. The response's `count` is the number of keys that the server
/// had to count.
async fn probe(
    client: &Client,
    start: &[u8],
    end: Option<&[u8]>,
    lacks_streams: &mut bool,
) -> Result<RangeResponse, Error> {
    let range_end = match end {
        // This range holds only `start`, so request that single key. If the user has permission for
        // only that key, some etcd versions reject the equivalent range request.
        Some(end) if end == next_key(start) => Bytes::new(),
        end => Bytes::copy_from_slice(end.unwrap_or(b"\0")),
    };
    let request = RangeRequest {
        key: start.to_vec().into(),
        range_end,
        keys_only: true,
        ..RangeRequest::default()
    };
    if !*lacks_streams {
        match read_stream(client, &request).await {
            Err(error) if error.code() == Code::Unimplemented => *lacks_streams = true,
            reply => return reply,
        }
    }
    client.range(RangeRequest { limit: PROBE_KEYS as i64, ..request }).await
}

/// Reads at least `PROBE_KEYS` keys if they exist, and then cancels the stream. The request sets no
/// limit, because a limit would make etcd count the remaining keys.
async fn read_stream(client: &Client, request: &RangeRequest) -> Result<RangeResponse, Error> {
    let mut stream = client.range_stream(request);
    let mut reply = RangeResponse::default();
    while !reply.more
        && let Some(chunk) = stream.next().await?
    {
        reply.kvs.extend(chunk.range_response.unwrap_or_default().kvs);
        reply.more = reply.kvs.len() >= PROBE_KEYS;
    }
    Ok(reply)
}

/// Returns the key at which to continue after the selector has rejected `key`. This skips the rest
/// of a rejected resource or namespace.
fn next_candidate(selector: &KeySelector, key: &[u8]) -> Option<Vec<u8>> {
    let following = Some(next_key(key).to_vec());
    let Some(object) = selector.root().parse(key) else { return following };
    let scopes = selector.objects().scopes_of_resource(&object);
    if !selector.objects().is_set() || scopes.iter().any(|scope| scope.contains(key)) {
        return following;
    }
    let starts =
        scopes.iter().map(KeyScope::start).chain(selector.exact_keys().iter().map(Vec::as_slice));
    starts
        .filter(|start| *start > key)
        .map(<[u8]>::to_vec)
        .chain(prefix_end(object.collection))
        .min()
}

/// Returns the first range at or after `from` that is in both `prefix` and a selected scope.
fn next_range(
    selector: &KeySelector,
    prefix: &[u8],
    from: &[u8],
) -> Option<(Vec<u8>, Option<Vec<u8>>)> {
    for scope in selector.scopes() {
        let start = from.max(scope.start()).max(&b"\0"[..]);
        let end = scope.end().into_iter().chain(prefix_end(prefix)).min();
        if end.as_deref().is_none_or(|end| start < end) {
            return Some((start.to_vec(), end));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::keys::analysis::ObjectFilter;
    use crate::pb::mvccpb::KeyValue;

    /// Checks each listing against a model of etcd 3.6. Returns how many keys the model counted.
    async fn check(mut keys: Vec<Vec<u8>>, selector: &KeySelector, prefixes: &[&str]) -> usize {
        keys.sort();
        keys.dedup();
        let mut lister = Lister::default();
        let mut counted = 0;
        for &prefix in prefixes {
            let mut listing = ChildrenRequest {
                prefix: prefix.into(),
                from: prefix.into(),
                delimiter: b'/',
                limit: usize::MAX,
            };
            let selected = keys.iter().map(Vec::as_slice).filter(|key| selector.contains(key));
            let expected = ChildrenPage::select(&listing, selected).entries;
            let mut found = Vec::new();
            listing.limit = 20;
            loop {
                let read = async |start: &[u8], end: Option<&[u8]>| {
                    let position = |bound: &[u8]| keys.partition_point(|key| &key[..] < bound);
                    let range = &keys[position(start)..end.map_or(keys.len(), position)];
                    counted += range.len();
                    let pair =
                        |key: &Vec<u8>| KeyValue { key: key.clone().into(), ..KeyValue::default() };
                    let kvs = range.iter().take(PROBE_KEYS).map(pair).collect();
                    Ok(RangeResponse {
                        header: None,
                        kvs,
                        more: range.len() > PROBE_KEYS,
                        count: range.len() as i64,
                    })
                };
                let page = lister.list_with(read, selector, &listing).await.unwrap();
                found.extend(page.entries.into_keys());
                let Some(next) = page.next else { break };
                listing.from = next;
            }
            assert!(found.iter().eq(expected.keys()), "{prefix}");
        }
        counted
    }

    #[tokio::test]
    async fn namespace_is_listed_across_resources() {
        let mut keys = vec![b"/registry/health".to_vec()];
        for n in 0..200 {
            keys.push(format!("/registry/namespaces/n{n}").into());
            keys.push(format!("/registry/minions/n{n}").into());
            for resource in ["pods", "example.test/widgets", "services/specs"] {
                keys.push(format!("/registry/{resource}/n{n}/x").into());
            }
        }
        let objects =
            ObjectFilter { namespaces: vec!["n7".into(), "n15".into()], ..Default::default() };
        let selector = KeySelector::new(Vec::new(), vec![b"/registry/minions/n9".into()], objects);
        check(keys, &selector, &["", "/registry/", "/registry/pods/", "/registry/namespaces/"])
            .await;
    }

    #[tokio::test]
    async fn windows_lose_no_child() {
        let mut random = fastrand::Rng::with_seed(1);
        let key = |_| (0..random.usize(1..16)).map(|_| b"\0/0\xff"[random.usize(..4)]).collect();
        let keys: Vec<_> = (0..30_000).map(key).collect();
        let some = KeySelector::new(
            vec![b"0/0".into(), b"\xff".into()],
            vec![b"0/".into()],
            Default::default(),
        );
        for selector in [KeySelector::all(), some] {
            check(keys.clone(), &selector, &["", "0/"]).await;
        }
    }

    #[tokio::test]
    async fn keys_are_not_counted_once_per_directory() {
        const KEYS: usize = 100_000;
        let keys = (0..KEYS).map(|n| format!("/root/app{:02}/{n:06}", n / 1000).into()).collect();
        // Requests that ran to the end of the prefix would count each key 50 times.
        let counted = check(keys, &KeySelector::all(), &["", "/root/"]).await;
        assert!(counted < 10 * KEYS, "{counted}");
    }
}
