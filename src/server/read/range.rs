//! Replies to Range requests.

use prost::encoding::{WireType, encode_key, encode_varint, message};

use super::reply::RangeReply;
use super::scan::{SLICE, Scan, has_filters};
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::pb::etcdserverpb::{RangeRequest, RangeResponse, ResponseHeader};
use crate::pb::mvccpb;
use crate::server::grpc::Encoded;
use crate::store::{Error, RangeSummary, StoreView};

/// Evaluates a range without yielding, for use in a transaction. The response has no header. Fails
/// if the revision is compacted or in the future, or if the store cannot be read.
pub fn range(view: &StoreView, request: &RangeRequest) -> Result<RangeResponse, Error> {
    let mut scan = Scan::begin(view, request)?;
    let mut kvs = Vec::new();
    while !scan.step(view, &mut kvs, SLICE)? {}
    Ok(response(scan.answer(), kvs))
}

fn response(answer: RangeSummary, kvs: Vec<mvccpb::KeyValue>) -> RangeResponse {
    RangeResponse { header: None, kvs, more: answer.more, count: answer.count.cast_signed() }
}

/// Like [`range()`], but periodically yields to other tasks.
pub(super) async fn range_yielding(
    view: &StoreView,
    request: &RangeRequest,
) -> Result<RangeResponse, Error> {
    let mut scan = Scan::begin(view, request)?;
    let mut kvs = Vec::new();
    scan.finish(view, &mut kvs).await?;
    Ok(response(scan.answer(), kvs))
}

/// Like [`range()`], but yields periodically and returns the encoded response with `header`.
pub(crate) async fn encoded(
    view: &StoreView,
    request: &RangeRequest,
    header: &ResponseHeader,
) -> Result<RangeReply, Error> {
    let mut scan = Scan::begin(view, request)?;
    let mut out = Encoded::with_capacity(INITIAL_CAPACITY);
    message::encode(1, header, out.fields());
    let mut reply = RangeReply::new(out, scan.at);
    scan.finish(view, &mut reply).await?;
    reply.push_totals(scan.answer());
    Ok(reply)
}

/// The initial size of a reply buffer. It fits one key-value pair of typical size.
pub(super) const INITIAL_CAPACITY: usize = 512;

/// A header has a tag, a length and four tagged varints.
pub(super) const MAX_HEADER_BYTES: usize = 2 + 4 * 11;

/// Returns whether `request` asks for one page of an unfiltered listing in key order.
pub(crate) fn is_page(request: &RangeRequest) -> bool {
    request.limit > 0
        && !request.count_only
        && request.sort_target() == SortTarget::Key
        && request.sort_order() != SortOrder::Descend
        && !has_filters(request)
}

/// An encoded page without its header, which is added when the page is sent.
#[derive(Debug)]
pub(crate) struct Page {
    reply: RangeReply,
    /// The request for the next page at the same revision, if there is one.
    pub next: Option<RangeRequest>,
}

impl Page {
    /// Reads a page, with `size` bytes reserved for it. `request` must satisfy [`is_page`]. Fails
    /// in the same cases as [`range()`].
    pub(crate) async fn read(
        view: &StoreView,
        request: &RangeRequest,
        size: usize,
    ) -> Result<Self, Error> {
        let mut scan = Scan::begin(view, request)?;
        scan.last = Some(Vec::new());
        let out = Encoded::with_front(MAX_HEADER_BYTES, size.max(INITIAL_CAPACITY));
        let mut reply = RangeReply::new(out, scan.at);
        scan.finish(view, &mut reply).await?;
        reply.push_totals(scan.answer());
        let next = if scan.more
            && let Some(mut key) = scan.last.take()
        {
            key.push(0);
            Some(RangeRequest { key: key.into(), revision: scan.at, ..request.clone() })
        } else {
            None
        };
        Ok(Self { reply, next })
    }

    /// Returns the size of the reply without its header.
    pub(crate) fn size(&self) -> usize {
        self.reply.len() - MAX_HEADER_BYTES
    }

    /// Adds the header and returns the finished reply.
    pub(crate) fn with(mut self, header: &ResponseHeader) -> RangeReply {
        let mut fields = Vec::with_capacity(MAX_HEADER_BYTES);
        message::encode(1, header, &mut fields);
        self.reply.encoded.put_front(MAX_HEADER_BYTES, &fields);
        self.reply
    }
}

/// Appends the `more` and `count` fields, which follow the keys.
pub(super) fn encode_totals(out: &mut Encoded, answer: RangeSummary) {
    let out = out.fields();
    if answer.more {
        encode_key(3, WireType::Varint, out);
        encode_varint(1, out);
    }
    if answer.count > 0 {
        encode_key(4, WireType::Varint, out);
        encode_varint(answer.count, out);
    }
}
