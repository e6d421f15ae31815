//! Replies to RangeStream requests, in chunks of adaptive size.

use std::collections::VecDeque;

use prost::encoding::{WireType, encode_key, encode_varint, message};

use super::range::{INITIAL_CAPACITY, MAX_HEADER_BYTES};
use super::reply::{MAX_BUFFERED_BYTES, RangeReply};
use super::scan::Scan;
use super::sink::{Projection, Sink};
use crate::format::mvcc::{NotKeyValue, Revision};
use crate::pb::etcdserverpb::{RangeRequest, ResponseHeader};
use crate::server::grpc::Encoded;
use crate::store::{Error, RangeSummary, StoreView};

/// The state of a RangeStream call. Each chunk may be read from a newer view.
///
/// A range that is not sorted by key is read whole and then split, because the next chunk cannot be
/// found by resuming from a key.
#[derive(Debug)]
pub(crate) struct RangeChunks {
    request: RangeRequest,
    /// The header from the start of the call. The last chunk carries it.
    header: ResponseHeader,
    size: ChunkSize,
    remaining: u64,
    sent: u64,
    /// The size of the last chunk, which is reserved for the next one.
    last_bytes: usize,
    sorted: Option<VecDeque<RangeReply>>,
    done: bool,
}

/// Adapts the number of keys per chunk by etcd's rule.
#[derive(Debug, Clone, Copy)]
struct ChunkSize {
    /// The number of keys in the next chunk.
    keys: u64,
    /// The target size of a chunk, in bytes.
    target: usize,
}

impl ChunkSize {
    const INITIAL_KEYS: u64 = 10;

    /// Doubles or halves the key count if a chunk of `bytes` was far from the target.
    fn adapt(&mut self, bytes: usize) {
        if bytes < self.target / 2 {
            self.keys = self.keys.saturating_mul(2);
        } else if bytes > self.target.saturating_mul(2) {
            self.keys = (self.keys / 2).max(1);
        }
    }
}

#[derive(Debug)]
struct Splitter {
    chunks: VecDeque<RangeReply>,
    current: RangeReply,
    at: i64,
    keys: u64,
    size: ChunkSize,
}

impl Sink for Splitter {
    fn record(
        &mut self,
        row: Revision,
        record: &[u8],
        projection: Projection,
    ) -> Result<usize, NotKeyValue> {
        if self.keys == self.size.keys {
            self.size.adapt(self.current.len() - FRONT_BYTES);
            self.keys = 0;
            let full = std::mem::replace(&mut self.current, new_chunk(0, self.at));
            self.chunks.push_back(finish_chunk(full, None));
        }
        self.keys += 1;
        // The chunks outlive the view, so they defer no record.
        self.current.encoded.record(row, record, projection)
    }
}

impl RangeChunks {
    /// Starts a stream. `header` has the revision of `view`, and `target` is `--max-request-bytes`.
    /// Fails if the revision is compacted or in the future.
    pub(crate) fn begin(
        view: &StoreView,
        mut request: RangeRequest,
        header: ResponseHeader,
        target: usize,
    ) -> Result<Self, Error> {
        // Pin the revision, so that all chunks are consistent.
        request.revision = view.at(request.revision)?;
        let remaining = u64::try_from(request.limit).ok().filter(|limit| *limit > 0);
        // Clearing the order is safe, because validation accepts only orders equivalent to `NONE`.
        request.sort_order = 0;
        let remaining = remaining.unwrap_or(u64::MAX);
        // As in etcd, a negative limit also disables chunking.
        let keys = if request.limit < 0 { u64::MAX } else { ChunkSize::INITIAL_KEYS };
        let size = ChunkSize { keys, target };
        Ok(Self {
            request,
            header,
            size,
            remaining,
            sent: 0,
            last_bytes: 0,
            sorted: None,
            done: false,
        })
    }

    /// Returns the next encoded `RangeStreamResponse`, or `None` after the last. Fails if the
    /// revision has been compacted, or if the store cannot be read.
    pub(crate) async fn next(&mut self, view: &StoreView) -> Result<Option<RangeReply>, Error> {
        if self.done {
            return Ok(None);
        }
        if self.request.count_only || self.request.sort_target != 0 {
            if self.sorted.is_none() {
                self.sorted = Some(self.split_sorted(view).await?);
            }
            let chunk = self.sorted.as_mut().and_then(VecDeque::pop_front);
            self.done = self.sorted.as_ref().is_none_or(VecDeque::is_empty);
            return Ok(chunk);
        }
        let keys = self.size.keys.min(self.remaining);
        self.request.limit = i64::try_from(keys).unwrap_or(i64::MAX);
        let mut scan = Scan::begin_chunk(view, &self.request)?;
        let mut chunk = new_chunk(self.last_bytes, scan.at);
        scan.finish(view, &mut chunk).await?;
        let Scan { more, emitted, last, .. } = scan;
        self.sent += emitted;
        self.remaining -= emitted;
        self.done = !more || self.remaining == 0;
        if let Some(last) = last {
            let mut next = last;
            next.push(0);
            self.request.key = next.into();
        }
        if self.done {
            let rest = if more { self.count_rest(view).await? } else { 0 };
            chunk.push_totals(RangeSummary { count: self.sent + rest, more });
        }
        self.last_bytes = chunk.len() - FRONT_BYTES;
        self.size.adapt(self.last_bytes);
        Ok(Some(finish_chunk(chunk, self.done.then_some(&self.header))))
    }

    async fn split_sorted(&self, view: &StoreView) -> Result<VecDeque<RangeReply>, Error> {
        let at = self.request.revision;
        let current = new_chunk(0, at);
        let mut splitter =
            Splitter { chunks: VecDeque::new(), current, at, keys: 0, size: self.size };
        let mut scan = Scan::begin(view, &self.request)?;
        scan.finish(view, &mut splitter).await?;
        splitter.current.push_totals(scan.answer());
        splitter.chunks.push_back(finish_chunk(splitter.current, Some(&self.header)));
        Ok(splitter.chunks)
    }

    /// Counts the keys after the last one that was sent.
    async fn count_rest(&self, view: &StoreView) -> Result<u64, Error> {
        let request = RangeRequest { count_only: true, limit: 0, ..self.request.clone() };
        let mut scan = Scan::begin(view, &request)?;
        scan.finish(view, &mut Vec::new()).await?;
        Ok(scan.counted())
    }
}

/// The room before a chunk's keys: the tag and the length of its `RangeResponse`, and the header.
const FRONT_BYTES: usize = 11 + MAX_HEADER_BYTES;

/// Starts a `RangeResponse` of about `bytes`, which [`finish_chunk`] wraps without copying it.
fn new_chunk(bytes: usize, at: i64) -> RangeReply {
    let capacity = bytes.min(MAX_BUFFERED_BYTES) + INITIAL_CAPACITY;
    RangeReply::new(Encoded::with_front(FRONT_BYTES, capacity), at)
}

/// Adds the header, if there is one, and wraps the chunk in a `RangeStreamResponse`.
fn finish_chunk(mut chunk: RangeReply, header: Option<&ResponseHeader>) -> RangeReply {
    let header_bytes = header.map_or(0, |header| message::encoded_len(1, header));
    let mut front = Vec::with_capacity(FRONT_BYTES);
    encode_key(1, WireType::LengthDelimited, &mut front);
    encode_varint((header_bytes + chunk.len() - FRONT_BYTES) as u64, &mut front);
    if let Some(header) = header {
        message::encode(1, header, &mut front);
    }
    chunk.encoded.put_front(FRONT_BYTES, &front);
    chunk
}
