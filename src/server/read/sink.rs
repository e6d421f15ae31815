//! Destinations for the records of a range: an encoded reply, or decoded messages.

use bytes::{BufMut as _, BytesMut};
use prost::encoding::{WireType, encode_key, encode_varint};

use crate::format::mvcc::{KeyValue, NotKeyValue, Revision};
use crate::pb::{mvccpb, write};
use crate::server::grpc::Encoded;

/// Receives the records of a range in order.
pub(super) trait Sink {
    /// Appends the encoded `KeyValue` of `row`. Returns the bytes to count toward the slice's limit.
    fn record(
        &mut self,
        row: Revision,
        record: &[u8],
        projection: Projection,
    ) -> Result<usize, NotKeyValue>;

    /// Announces that about `bytes` more will follow.
    fn reserve(&mut self, _bytes: usize) {}
}

/// The fields of a record that a response includes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Projection {
    Full,
    WithoutValue,
    /// Omits the value and the lease. etcd 3.7 serves `keys_only` from its index, which lacks both.
    Key,
}

impl Projection {
    fn apply<'r>(self, record: KeyValue<'r>) -> KeyValue<'r> {
        match self {
            Self::Full => record,
            Self::WithoutValue => KeyValue { value: b"", ..record },
            Self::Key => KeyValue { value: b"", lease: 0, ..record },
        }
    }
}

/// Appends each record as a `RangeResponse.kvs` field.
impl Sink for Encoded {
    fn record(
        &mut self,
        _: Revision,
        record: &[u8],
        projection: Projection,
    ) -> Result<usize, NotKeyValue> {
        let changed;
        let record = if projection == Projection::Full {
            record
        } else {
            let mut out = Vec::with_capacity(record.len());
            projection.apply(KeyValue::decode(record)?).encode(&mut out);
            changed = out;
            &changed
        };
        put_record(self.fields(), record);
        Ok(record.len())
    }
}

/// Appends a `RangeResponse.kvs` field.
pub(super) fn put_record(out: &mut BytesMut, record: &[u8]) {
    out.reserve(field_length(record));
    encode_key(2, WireType::LengthDelimited, out);
    encode_varint(record.len() as u64, out);
    out.put_slice(record);
}

/// Returns the number of bytes that [`put_record`] appends.
pub(super) fn field_length(record: &[u8]) -> usize {
    1 + write::varint_length(record.len() as u64) + record.len()
}

impl Sink for Vec<mvccpb::KeyValue> {
    fn record(
        &mut self,
        _: Revision,
        record: &[u8],
        projection: Projection,
    ) -> Result<usize, NotKeyValue> {
        self.push(projection.apply(KeyValue::decode(record)?).to_message());
        Ok(record.len())
    }
}
