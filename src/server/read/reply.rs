//! An encoded `RangeResponse` that keeps only its first records in memory.

use std::sync::Arc;

use super::deferred::DeferredRecords;
use super::range::encode_totals;
use super::sink::{Projection, Sink};
use crate::format::mvcc::{NotKeyValue, Revision};
use crate::server::grpc::{Encoded, ReplyFrame, StreamedPart};
use crate::server::node::ServerNode;
use crate::store::{RangeSummary, StoreView};

/// Large records beyond this size of a reply are deferred. The allocator usually reuses a buffer of
/// this size, but a larger one costs a fault for each page.
pub(super) const MAX_BUFFERED_BYTES: usize = 4 << 20;

/// The same limit for records below [`LOOKUP_BYTES`]. A deferred record is looked up twice, which
/// costs more than copying a small one. This limit therefore only bounds memory.
const MAX_BUFFERED_SMALL_BYTES: usize = 32 << 20;

/// Finding the length of a record reads about one page, however long the record is.
const LOOKUP_BYTES: usize = 4 << 10;

/// A reply that consists of encoded fields, deferred records and the totals, in that order.
#[derive(Debug)]
pub(crate) struct RangeReply {
    /// Everything but the deferred records.
    pub(super) encoded: Encoded,
    /// The revision of the records.
    at: i64,
    deferred: DeferredRecords,
    defers: bool,
    /// The latest record is shorter than [`LOOKUP_BYTES`].
    has_small_records: bool,
    totals_bytes: usize,
}

impl RangeReply {
    /// Starts a reply that has the fields of `encoded`, and then records of revision `at`.
    pub(super) fn new(encoded: Encoded, at: i64) -> Self {
        Self {
            encoded,
            at,
            deferred: DeferredRecords::default(),
            defers: false,
            has_small_records: false,
            totals_bytes: 0,
        }
    }

    fn max_buffered(&self) -> usize {
        if self.has_small_records { MAX_BUFFERED_SMALL_BYTES } else { MAX_BUFFERED_BYTES }
    }

    /// Appends the totals, after the last record.
    pub(super) fn push_totals(&mut self, totals: RangeSummary) {
        let before = self.encoded.len();
        encode_totals(&mut self.encoded, totals);
        self.totals_bytes = self.encoded.len() - before;
    }

    /// Returns the length of the message, including the deferred records.
    pub(super) fn len(&self) -> usize {
        self.encoded.len() + self.deferred.length
    }

    /// Starts to encode the deferred records. `view` must be able to read the reply's revision.
    pub(crate) fn into_frame(self, node: &ServerNode, view: &Arc<StoreView>) -> ReplyFrame {
        let length = self.deferred.length;
        if length == 0 {
            return self.encoded.into();
        }
        let chunks = self.deferred.spawn(node, view, self.at);
        ReplyFrame::with_gap(
            self.encoded,
            StreamedPart { length, following: self.totals_bytes, chunks },
        )
    }
}

impl Sink for RangeReply {
    /// Reserves space up front, so that the reply is not copied each time its buffer doubles.
    fn reserve(&mut self, bytes: usize) {
        let room = self.max_buffered().saturating_sub(self.encoded.len());
        if bytes <= room {
            self.encoded.fields().reserve(bytes);
        } else if self.has_small_records {
            // Small records fill the buffer first. The last one and the totals can exceed the limit.
            self.encoded.fields().reserve(room + 2 * LOOKUP_BYTES);
        } else {
            self.defers = true;
        }
    }

    fn record(
        &mut self,
        row: Revision,
        record: &[u8],
        projection: Projection,
    ) -> Result<usize, NotKeyValue> {
        self.has_small_records = record.len() < LOOKUP_BYTES;
        if self.encoded.len() >= self.max_buffered() {
            self.defers = true;
        }
        // Defer only full records. A record without its value is little larger than the note that
        // would defer it.
        if !self.defers || projection != Projection::Full {
            return self.encoded.record(row, record, projection);
        }
        self.deferred.push(row, record);
        Ok(record.len().min(LOOKUP_BYTES))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_records_fill_one_buffer_before_any_is_deferred() {
        let record = [0; 4093];
        // A field also has a tag and two bytes of length, so 8,192 fields take 32 MiB.
        let field_bytes = 4096;
        let mut reply = RangeReply::new(Encoded::with_capacity(0), 9000);
        reply.record(Revision::new(1, 0), &record, Projection::Full).unwrap();
        reply.reserve(8999 * field_bytes);
        let capacity = reply.encoded.fields().capacity();
        for main in 2..=9000 {
            reply.record(Revision::new(main, 0), &record, Projection::Full).unwrap();
        }
        reply.push_totals(RangeSummary { count: 9000, more: false });
        assert_eq!(reply.deferred.length, (9000 - 8192) * field_bytes);
        assert_eq!(reply.encoded.fields().capacity(), capacity);
    }
}
