//! A zero-copy codec for the protobuf `KeyValue` that each row of the `key` bucket holds.
//!
//! ```text
//!  0a len key | 10 create | 18 mod | 20 version | 2a len value | 30 lease
//! ```
//! Each field starts with a tag byte, shown in hex. Any field may be absent. A tombstone has only
//! the key. The row that `snapshot restore --bump-revision` adds has no fields.
//!
//! Decoding borrows from the row, because commands that scan a database decode millions of rows.

use bytes::Bytes;
use prost::encoding::encoded_len_varint;

use super::{Revision, RowKey};
use crate::base::disk::Fields;
use crate::pb::wire::Wire;
use crate::pb::{mvccpb, write};

/// A version of a key, borrowed from the row it was stored in.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct KeyValue<'a> {
    pub key: &'a [u8],
    /// The main revision of the put that created the key.
    pub create: i64,
    /// The main revision of this change.
    pub modified: i64,
    /// The number of puts since the key was created, including the first.
    pub version: i64,
    pub value: &'a [u8],
    /// The ID of the attached lease, or 0 if there is none.
    pub lease: i64,
}

/// The bytes are not a valid `KeyValue` message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("byte {offset}: expected {expected}")]
pub struct NotKeyValue {
    /// The offset of the error within the row's value.
    pub offset: usize,
    pub expected: &'static str,
}

const MAX_GROUP_DEPTH: u32 = 64;

const VARINT: u64 = 0;
const FIXED64: u64 = 1;
const BYTES: u64 = 2;
const GROUP: u64 = 3;
const GROUP_END: u64 = 4;
const FIXED32: u64 = 5;

/// A protobuf field reader that tracks its offset for error messages.
struct Reader<'a> {
    fields: Fields<'a>,
    length: usize,
}

impl<'a> Reader<'a> {
    fn offset(&self) -> usize {
        self.length - self.fields.rest().len()
    }

    #[cold]
    fn error(&self, expected: &'static str) -> NotKeyValue {
        NotKeyValue { offset: self.offset(), expected }
    }

    fn varint(&mut self) -> Result<u64, NotKeyValue> {
        let mut wire = Wire::new(self.fields.rest());
        let value = wire.varint();
        let consumed = self.fields.take(wire.at()).unwrap_or_default();
        // `Wire` drops bits beyond the 64th. In a stored row, such bits indicate corruption.
        if consumed.get(9).is_some_and(|tenth| *tenth > 1) {
            return Err(self.error("a varint of 64 bits"));
        }
        value.map_err(|_| self.error("the rest of a varint"))
    }

    #[inline]
    fn bytes(&mut self) -> Result<&'a [u8], NotKeyValue> {
        let length = self.varint()?;
        usize::try_from(length)
            .ok()
            .and_then(|length| self.fields.take(length).ok())
            .ok_or_else(|| self.error("a field of the declared length"))
    }

    #[inline]
    fn number(&mut self, wire_type: u64) -> Result<i64, NotKeyValue> {
        if wire_type != VARINT {
            return Err(self.error("a varint field"));
        }
        Ok(self.varint()?.cast_signed())
    }

    /// Skips an unknown field, including any groups nested in it.
    fn skip(&mut self, number: u64, wire_type: u64) -> Result<(), NotKeyValue> {
        let mut groups = vec![number];
        let mut wire_type = wire_type;
        let mut number = number;
        loop {
            match wire_type {
                VARINT => drop(self.varint()?),
                FIXED64 => drop(self.fields.take(8).map_err(|_| self.error("8 bytes"))?),
                BYTES => drop(self.bytes()?),
                FIXED32 => drop(self.fields.take(4).map_err(|_| self.error("4 bytes"))?),
                GROUP if groups.len() <= MAX_GROUP_DEPTH as usize => groups.push(number),
                GROUP_END if groups.len() > 1 && groups.last() == Some(&number) => {
                    groups.pop();
                }
                _ => return Err(self.error("a protobuf field")),
            }
            if groups.len() == 1 {
                return Ok(());
            }
            (number, wire_type) = self.tag()?;
        }
    }

    #[inline]
    fn tag(&mut self) -> Result<(u64, u64), NotKeyValue> {
        let tag = self.varint()?;
        let number = tag >> 3;
        if number == 0 || number > (1 << 29) - 1 {
            return Err(self.error("a field number"));
        }
        Ok((number, tag & 7))
    }
}

impl<'a> KeyValue<'a> {
    /// Decodes a stored row without copying it.
    ///
    /// # Errors
    /// Fails on invalid protobuf. Also fails if a known field has the wrong wire type, although
    /// etcd 3.7 skips such a field.
    #[inline]
    pub fn decode(bytes: &'a [u8]) -> Result<Self, NotKeyValue> {
        Self::decode_in_order(bytes).map_or_else(|| Self::decode_any(bytes), Ok)
    }

    /// The fast path for rows as etcd writes them: known fields in order, and no negative numbers.
    #[inline]
    fn decode_in_order(mut rest: &'a [u8]) -> Option<Self> {
        /// Reads `tag` and the varint after it. Returns 0 if `rest` does not start with `tag`.
        ///
        /// This runs six times per row, so it avoids the offset tracking and error values of
        /// [`Wire`]. It leaves ten-byte varints, such as negative numbers, to the slow path.
        #[inline(always)]
        fn field(rest: &mut &[u8], tag: u8) -> Option<i64> {
            if rest.first() != Some(&tag) {
                return Some(0);
            }
            let mut value = 0;
            for at in 1..10 {
                let byte = *rest.get(at)?;
                value |= i64::from(byte & 0x7f) << (7 * (at - 1));
                if byte < 0x80 {
                    *rest = &rest[at + 1..];
                    return Some(value);
                }
            }
            None
        }
        let rest = &mut rest;
        let length = usize::try_from(field(rest, 0x0a)?).ok()?;
        let key = rest.split_off(..length)?;
        let create = field(rest, 0x10)?;
        let modified = field(rest, 0x18)?;
        let version = field(rest, 0x20)?;
        let length = usize::try_from(field(rest, 0x2a)?).ok()?;
        let value = rest.split_off(..length)?;
        let lease = field(rest, 0x30)?;
        rest.is_empty().then_some(Self { key, create, modified, version, value, lease })
    }

    #[cold]
    fn decode_any(bytes: &'a [u8]) -> Result<Self, NotKeyValue> {
        let mut reader = Reader { fields: Fields::new(bytes), length: bytes.len() };
        let mut kv = Self::default();
        while !reader.fields.rest().is_empty() {
            let (number, wire_type) = reader.tag()?;
            match number {
                1 | 5 if wire_type != BYTES => return Err(reader.error("a length-delimited field")),
                1 => kv.key = reader.bytes()?,
                2 => kv.create = reader.number(wire_type)?,
                3 => kv.modified = reader.number(wire_type)?,
                4 => kv.version = reader.number(wire_type)?,
                5 => kv.value = reader.bytes()?,
                6 => kv.lease = reader.number(wire_type)?,
                _ => reader.skip(number, wire_type)?,
            }
        }
        Ok(kv)
    }

    /// Appends the encoding that etcd 3.4 to 3.7 store: fields in order, without default values.
    pub fn encode(&self, out: &mut Vec<u8>) {
        fn bytes(out: &mut Vec<u8>, tag: u8, bytes: &[u8]) {
            if !bytes.is_empty() {
                out.push(tag);
                write::varint(out, bytes.len() as u64);
                out.extend_from_slice(bytes);
            }
        }
        fn number(out: &mut Vec<u8>, tag: u8, number: i64) {
            if number != 0 {
                out.push(tag);
                write::varint(out, number.cast_unsigned());
            }
        }
        bytes(out, 0x0a, self.key);
        number(out, 0x10, self.create);
        number(out, 0x18, self.modified);
        number(out, 0x20, self.version);
        bytes(out, 0x2a, self.value);
        number(out, 0x30, self.lease);
    }

    /// Returns the number of bytes that [`Self::encode`] appends.
    #[inline]
    pub(crate) fn encoded_len(&self) -> usize {
        let field = |number: u64| if number == 0 { 0 } else { 1 + encoded_len_varint(number) };
        let numbers = [self.create, self.modified, self.version, self.lease]
            .map(|number| field(number.cast_unsigned()));
        let bytes = [self.key, self.value].map(|bytes| field(bytes.len() as u64) + bytes.len());
        numbers.iter().chain(&bytes).sum()
    }

    /// Returns whether etcd could have stored this `KeyValue` in `length` bytes, under `row`.
    #[inline]
    pub(crate) fn is_plausible(&self, row: RowKey, length: usize) -> bool {
        let Revision { main, sub } = row.revision;
        let has_valid_fields = if self.key.is_empty() {
            // `snapshot restore --bump-revision` writes an empty row.
            length == 0 && !row.tombstone
        } else if row.tombstone {
            *self == Self { key: self.key, ..Self::default() }
        } else {
            self.modified == main
                && (1..=main).contains(&self.create)
                && (1..=main).contains(&self.version)
                && (self.version == 1) == (self.create == main)
        };
        // Half of the range leaves room for the revisions that a replay adds.
        let is_in_range = (1..Revision::LAST / 2).contains(&main) && i32::try_from(sub).is_ok();
        // A size that differs from etcd's encoding means that a field tag is corrupt.
        has_valid_fields && is_in_range && self.encoded_len() == length
    }

    /// Copies the row into the message that the API returns.
    pub(crate) fn to_message(self) -> mvccpb::KeyValue {
        mvccpb::KeyValue {
            key: Bytes::copy_from_slice(self.key),
            create_revision: self.create,
            mod_revision: self.modified,
            version: self.version,
            value: Bytes::copy_from_slice(self.value),
            lease: self.lease,
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use prost::Message;

    use super::*;

    /// A row written by etcd 3.4.23, with key `lk`, value `lv` and a lease.
    const LEASED: &[u8] =
        b"\x0a\x02lk\x10\x07\x18\x07\x20\x01\x2a\x02lv\x30\x89\xf0\xa6\x84\x87\xc5\xe8\xfc\x7a";

    #[test]
    fn stored_row_decodes_without_a_copy() {
        let kv = KeyValue::decode(LEASED).unwrap();
        let lease = 0x7af9_a228_7089_b809;
        let want = KeyValue { key: b"lk", create: 7, modified: 7, version: 1, value: b"lv", lease };
        assert_eq!(kv, want);
        assert!(LEASED.as_ptr_range().contains(&kv.value.as_ptr()));
        let mut encoded = Vec::new();
        kv.encode(&mut encoded);
        assert_eq!(encoded, LEASED);
    }

    #[test]
    fn empty_message_decodes_to_defaults() {
        assert_eq!(KeyValue::decode(b""), Ok(KeyValue::default()));
    }

    #[test]
    fn errors_report_the_offset() {
        let error_of = |bytes: &[u8]| KeyValue::decode(bytes).unwrap_err().to_string();
        assert_eq!(error_of(b"\x0a\x05ab"), "byte 2: expected a field of the declared length");
        assert_eq!(
            error_of(b"\x0a\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"),
            "byte 11: expected a field of the declared length"
        );
        assert_eq!(error_of(b"\x08\x01"), "byte 1: expected a length-delimited field");
        assert_eq!(error_of(b"\x12\x01a"), "byte 1: expected a varint field");
        assert_eq!(error_of(b"\x10\xff"), "byte 2: expected the rest of a varint");
        assert_eq!(
            error_of(b"\x10\xff\xff\xff\xff\xff\xff\xff\xff\xff\x02"),
            "byte 11: expected a varint of 64 bits"
        );
        assert_eq!(error_of(b"\x02"), "byte 1: expected a field number");
        assert_eq!(error_of(b"\x3c"), "byte 1: expected a protobuf field");
        assert_eq!(error_of(&b"\x3b".repeat(200)), "byte 65: expected a protobuf field");
    }

    #[test]
    fn unknown_fields_are_skipped() {
        let bytes = b"\x0a\x01k\x38\x05\x3b\x40\x01\x3c\x42\x02xy\x4d\0\0\0\0\x20\x02";
        assert_eq!(
            KeyValue::decode(bytes),
            Ok(KeyValue { key: b"k", version: 2, ..KeyValue::default() })
        );
    }

    proptest! {
        #[test]
        fn encoding_and_decoding_match_prost(
            key: Vec<u8>, value: Vec<u8>, numbers: [i64; 4],
        ) {
            let [create_revision, mod_revision, version, lease] = numbers;
            let message = crate::pb::mvccpb::KeyValue {
                key: key.clone().into(), value: value.clone().into(),
                create_revision, mod_revision, version, lease,
            };
            let bytes = message.encode_to_vec();
            let kv = KeyValue::decode(&bytes).unwrap();
            prop_assert_eq!((kv.encoded_len(), kv.to_message()), (bytes.len(), message));
            let want = KeyValue {
                key: &key, create: create_revision, modified: mod_revision, version,
                value: &value, lease,
            };
            prop_assert_eq!(kv, want);
            let mut encoded = Vec::new();
            kv.encode(&mut encoded);
            prop_assert_eq!(encoded, bytes);
        }

        #[test]
        fn arbitrary_bytes_do_not_panic_or_contradict_prost(bytes: Vec<u8>) {
            if let (Ok(kv), Ok(message)) =
                (KeyValue::decode(&bytes), crate::pb::mvccpb::KeyValue::decode(&bytes[..]))
            {
                prop_assert_eq!(kv.key, &message.key[..]);
                prop_assert_eq!(kv.lease, message.lease);
            }
        }
    }
}
