//! Replies to Range requests.

use prost::encoding::{WireType, encode_key, encode_varint, message};

use super::scan::{SLICE, Scan, has_filters};
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::pb::etcdserverpb::{RangeRequest, RangeResponse, ResponseHeader};
use crate::pb::mvccpb;
use crate::server::grpc::Encoded;
use crate::store::{Answer, Error, View};

/// Answers a range at once, without a header: of a transaction.
///
/// # Errors
/// The revision is compacted or not there yet; the key space cannot be read.
pub fn range(view: &View, request: &RangeRequest) -> Result<RangeResponse, Error> {
    let mut scan = Scan::begin(view, request)?;
    let mut kvs = Vec::new();
    while !scan.step(view, &mut kvs, SLICE)? {}
    Ok(response(scan.answer(), kvs))
}

fn response(answer: Answer, kvs: Vec<mvccpb::KeyValue>) -> RangeResponse {
    RangeResponse { header: None, kvs, more: answer.more, count: answer.count.cast_signed() }
}

/// The same, letting others run between slices.
///
/// # Errors
/// As [`range()`].
pub(super) async fn range_yielding(
    view: &View,
    request: &RangeRequest,
) -> Result<RangeResponse, Error> {
    let mut scan = Scan::begin(view, request)?;
    let mut kvs = Vec::new();
    scan.finish(view, &mut kvs).await?;
    Ok(response(scan.answer(), kvs))
}

/// Answers a range with its header, encoded; letting others run between slices.
///
/// # Errors
/// As [`range()`].
pub async fn encoded(
    view: &View,
    request: &RangeRequest,
    header: &ResponseHeader,
) -> Result<Encoded, Error> {
    let mut scan = Scan::begin(view, request)?;
    let mut out = Encoded::with_capacity(INITIAL_CAPACITY);
    message::encode(1, header, out.fields());
    scan.finish(view, &mut out).await?;
    encode_totals(&mut out, scan.answer());
    Ok(out)
}

/// Room for a reply with one key of middling size.
pub(super) const INITIAL_CAPACITY: usize = 512;

/// Room for a header: a tag, a length, four numbers.
const MAX_HEADER_BYTES: usize = 2 + 4 * 11;

/// Whether an answer to this is one page of several that are in the order of their keys.
pub fn is_page(request: &RangeRequest) -> bool {
    request.limit > 0
        && !request.count_only
        && request.sort_target() == SortTarget::Key
        && request.sort_order() != SortOrder::Descend
        && !has_filters(request)
}

/// One of several pages, but for its header: that is of the time when it is sent.
#[derive(Debug)]
pub struct Page {
    reply: Encoded,
    /// The request for the page behind it, if there is one: at the same revision.
    pub next: Option<RangeRequest>,
}

impl Page {
    /// Reads a page ([`is_page`]) of about `size` bytes; letting others run between slices.
    ///
    /// # Errors
    /// As [`range()`].
    pub async fn read(view: &View, request: &RangeRequest, size: usize) -> Result<Self, Error> {
        let mut scan = Scan::begin(view, request)?;
        scan.last = Some(Vec::new());
        let mut reply = Encoded::with_front(MAX_HEADER_BYTES, size.max(INITIAL_CAPACITY));
        scan.finish(view, &mut reply).await?;
        encode_totals(&mut reply, scan.answer());
        let last = scan.last.take().filter(|_| scan.more);
        let next = last.map(|mut key| {
            key.push(0);
            RangeRequest { key: key.into(), revision: scan.at, ..request.clone() }
        });
        Ok(Self { reply, next })
    }

    /// Bytes of the reply without its header.
    pub fn size(&self) -> usize {
        self.reply.len() - MAX_HEADER_BYTES
    }

    /// The reply.
    pub fn with(mut self, header: &ResponseHeader) -> Encoded {
        let mut fields = Vec::with_capacity(MAX_HEADER_BYTES);
        message::encode(1, header, &mut fields);
        self.reply.put_front(MAX_HEADER_BYTES, &fields);
        self.reply
    }
}

/// The fields behind the keys.
pub(super) fn encode_totals(out: &mut Encoded, answer: Answer) {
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
