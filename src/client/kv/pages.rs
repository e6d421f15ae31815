//! Reads a large range in pages at one revision.
//!
//! A page can take several requests, because [`RangeCursor`] narrows each request's key range.

use bytes::Bytes;
use tokio::sync::oneshot;

use super::keys::next_key;
use super::range_cursor::RangeCursor;
use crate::client::Client;
use crate::client::error::Error;
use crate::client::layers::call::TokenChoice;
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::pb::etcdserverpb::{RangeRequest, RangeResponse};
use prost::Message;

const PAGE_BYTES: usize = 1 << 20;
const FIRST_PAGE: i64 = 1000;
const LARGEST_PAGE: i64 = 100_000;

/// The pages of a range in key order, returned by [`Client::pages`].
///
/// The next page is fetched while the caller processes the current one.
#[derive(Debug)]
pub struct Pages {
    client: Client,
    request: RangeRequest,
    /// The number of keys per page, if the caller chose one.
    fixed: Option<i64>,
    size: i64,
    /// The number of keys left under the request's limit, if it has one.
    left: Option<i64>,
    ahead: Option<oneshot::Receiver<Result<(RangeResponse, Rest), Error>>>,
    over: bool,
}

impl Client {
    /// Reads a range in pages of `size` keys, or of about 1 MiB if `size` is `None`.
    ///
    /// All pages are read at the request's revision or, if that is 0, at the first page's revision.
    /// Returns `None` unless the request sorts by ascending key, which is the default.
    ///
    /// # Examples
    ///
    /// ```no_run
    /// use etcdkit::pb::etcdserverpb::RangeRequest;
    ///
    /// # async fn example(client: etcdkit::client::Client) -> Result<(), etcdkit::client::Error> {
    /// let mut pages = client.pages(RangeRequest::prefix("app/"), None).expect("sorted by key");
    /// while let Some(page) = pages.next().await? {
    ///     println!("{} keys", page.kvs.len());
    /// }
    /// # Ok(()) }
    /// ```
    pub fn pages(&self, request: RangeRequest, size: Option<i64>) -> Option<Pages> {
        // etcd sorts by any `sort_target` other than the key, even if `sort_order` is unset.
        let by_key = request.sort_target == i32::from(SortTarget::Key)
            && request.sort_order != i32::from(SortOrder::Descend);
        if !by_key {
            return None;
        }
        Some(Pages {
            client: self.clone(),
            left: (request.limit > 0).then_some(request.limit),
            fixed: size.filter(|size| *size > 0),
            size: FIRST_PAGE,
            request,
            ahead: None,
            over: false,
        })
    }

    /// Reads a range, and also returns a handle to the member that served it.
    ///
    /// That member has already applied the reply's revision. Further reads at that revision can
    /// therefore be serializable if they use the returned handle.
    pub async fn range_with_member(
        &self,
        request: &RangeRequest,
    ) -> Result<(RangeResponse, Self), Error> {
        let (reply, channel) =
            self.core.unary(&self.options, request.clone(), TokenChoice::Current).await?;
        let mut member = self.clone();
        member.options.endpoint = Some(channel);
        Ok((reply, member))
    }
}

impl Pages {
    /// Returns the next page, or `None` after the last. The first page's `count` covers the whole
    /// range.
    ///
    /// # Errors
    ///
    /// Fails if the read fails, for example because the revision was compacted. Later calls return
    /// `None`.
    pub async fn next(&mut self) -> Result<Option<RangeResponse>, Error> {
        if self.over {
            return Ok(None);
        }
        let page = match self.ahead.take() {
            Some(ahead) => ahead.await.unwrap_or(Err(Error::Closed)),
            None => self.client.range_with_member(&self.page()).await.map(|(page, member)| {
                // Read later pages from the same member. A serializable read on another member
                // would fail if that member has not applied this revision yet.
                if self.request.serializable {
                    self.client = member;
                }
                let mut cursor = RangeCursor::new(self.request.clone());
                cursor.advance(&page);
                let count = page.count - page.kvs.len() as i64;
                (page, Rest { cursor, read: RangeResponse { count, ..RangeResponse::default() } })
            }),
        };
        self.over = true;
        let (page, rest) = page?;
        if let Some(header) = &page.header
            && self.request.revision == 0
        {
            self.request.revision = header.revision;
        }
        let taken = i64::try_from(page.kvs.len()).unwrap_or(i64::MAX);
        self.left = self.left.map(|left| left - taken);
        if page.more
            && self.left != Some(0)
            && let Some(last) = page.kvs.last()
        {
            let bytes = page.encoded_len().max(1);
            let fit = taken.saturating_mul(PAGE_BYTES as i64) / i64::try_from(bytes).unwrap_or(1);
            self.size = fit.clamp(1, LARGEST_PAGE);
            self.request.key = next_key(&last.key);
            self.over = false;
            self.fetch_ahead(rest);
        }
        Ok(Some(page))
    }

    /// Returns the first key and the revision of the next page, from which a new read can resume.
    ///
    /// The position does not advance past the last page, so use it only while pages remain.
    pub fn position(&self) -> (&Bytes, i64) {
        (&self.request.key, self.request.revision)
    }

    fn page(&self) -> RangeRequest {
        let size = self.fixed.unwrap_or(self.size);
        let limit = self.left.map_or(size, |left| left.min(size));
        RangeRequest { limit, ..self.request.clone() }
    }

    fn fetch_ahead(&mut self, rest: Rest) {
        let (mut sender, receiver) = oneshot::channel();
        let client = self.client.clone();
        let limit = self.page().limit;
        self.client.core.balancer.shared.tasks.spawn(async move {
            let page = tokio::select! {
                page = rest.take(&client, limit) => page,
                // `Pages` was dropped. Cancel the request, or it would keep the client alive.
                () = sender.closed() => return,
            };
            let _ = sender.send(page);
        });
        self.ahead = Some(receiver);
    }
}

/// The part of a range that follows the pages returned so far.
#[derive(Debug)]
struct Rest {
    cursor: RangeCursor,
    /// `kvs` holds the keys that were fetched but not yet returned. `count` is the number of keys
    /// not yet returned, fetched or not. `more` comes from the last reply.
    read: RangeResponse,
}

impl Rest {
    /// Returns the next page, as if one request with `limit` had covered the whole remaining range.
    async fn take(mut self, client: &Client, limit: i64) -> Result<(RangeResponse, Self), Error> {
        let length = usize::try_from(limit).unwrap_or(usize::MAX);
        let read = &mut self.read;
        // Read until the page is full and it is known whether another key follows.
        while (read.kvs.len() < length || read.kvs.len() == length && !read.more)
            && let Some(request) = self.cursor.request(limit)
        {
            let mut reply = client.range(request).await?;
            self.cursor.advance(&reply);
            read.kvs.append(&mut reply.kvs);
            read.header = reply.header;
            read.more = reply.more;
        }
        let kvs: Vec<_> = read.kvs.drain(..length.min(read.kvs.len())).collect();
        let more = read.more || !read.kvs.is_empty();
        let page = RangeResponse { header: read.header, kvs, more, count: read.count };
        read.count -= page.kvs.len() as i64;
        Ok((page, self))
    }
}
