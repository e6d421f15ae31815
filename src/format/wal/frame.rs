//! Encodes and decodes frames. A frame is a length field, a record, and padding to a multiple of 8.
//!
//! ```text
//!  offset  0          8                 8+len      8+len+pad
//!          +----------+-----------------+----------+
//!          | length   | walpb.Record    | 0 ... 0  |  next frame
//!          +----------+-----------------+----------+
//!  length is a little-endian u64:
//!    bits 0-55    len, the size of the record without padding
//!    bits 56-58   pad, 0 to 7
//!    bit 63       set if pad is not 0
//!  walpb.Record has the protobuf fields 1 type, 2 crc and 3 data. Only data can be absent.
//! ```
//!
//! A length field of 0 marks preallocated space, and ends the segment. Very old files have unpadded
//! frames with bit 63 clear. In newer files, every frame starts at a multiple of 8.

use crate::pb::wire::{Bad, Wire, low_32};
use crate::pb::write::{self, varint_length};

pub(super) const LENGTH_FIELD_BYTES: u64 = 8;

/// A decoded length field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct FrameLength {
    pub(crate) record: u64,
    pub(crate) padding: u64,
}

impl FrameLength {
    /// Decodes a length field. Returns `None` for zero, which ends the segment.
    pub(super) fn decode(field: u64) -> Option<Self> {
        if field == 0 {
            return None;
        }
        let padding = if field >> 63 == 1 { field >> 56 & 7 } else { 0 };
        Some(Self { record: field & ((1 << 56) - 1), padding })
    }

    /// Returns the frame for a record of `record` bytes, with etcd's padding.
    pub(super) fn for_record(record: u64) -> Self {
        Self { record, padding: (8 - record % 8) % 8 }
    }

    /// Encodes the length field. The record must be shorter than 2^56 bytes.
    pub(super) fn encode(self) -> u64 {
        let top = if self.padding == 0 { 0 } else { 0x80 | self.padding };
        self.record | top << 56
    }

    /// Returns the frame's size, including the length field. It is at most 2^56 + 15.
    pub(crate) fn length(self) -> u64 {
        LENGTH_FIELD_BYTES + self.record + self.padding
    }

    /// Returns whether `field` has the padding that etcd would write, and no other bits set.
    pub(super) fn is_canonical(self, field: u64) -> bool {
        self.record > 0 && field == Self::for_record(self.record).encode()
    }
}

/// The type of a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecordKind {
    Metadata,
    Entry,
    State,
    Crc,
    Snapshot,
    Unknown(i64),
}

impl From<i64> for RecordKind {
    fn from(number: i64) -> Self {
        match number {
            1 => Self::Metadata,
            2 => Self::Entry,
            3 => Self::State,
            4 => Self::Crc,
            5 => Self::Snapshot,
            other => Self::Unknown(other),
        }
    }
}

impl RecordKind {
    fn number(self) -> i64 {
        match self {
            Self::Metadata => 1,
            Self::Entry => 2,
            Self::State => 3,
            Self::Crc => 4,
            Self::Snapshot => 5,
            Self::Unknown(other) => other,
        }
    }
}

/// A `walpb.Record`, the content of a frame.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Record<'a> {
    pub kind: RecordKind,
    /// The running checksum after this record. A crc record repeats the checksum without changing
    /// it.
    pub crc: u32,
    /// The payload. etcd distinguishes absent from empty data only when it compares metadata.
    pub data: Option<&'a [u8]>,
}

impl<'a> Record<'a> {
    #[inline]
    pub fn decode(bytes: &'a [u8]) -> Result<Self, Bad> {
        let mut kind = 0;
        let mut crc = 0;
        let mut data = None;
        let mut wire = Wire::new(bytes);
        while let Some(tag) = wire.tag()? {
            match tag.number {
                1 => kind = wire.number(tag)?.cast_signed(),
                // Like etcd, keep only the low 32 bits.
                2 => crc = low_32(wire.number(tag)?),
                3 => data = Some(wire.bytes(tag)?),
                _ => drop(wire.skip(tag)?),
            }
        }
        Ok(Self { kind: kind.into(), crc, data })
    }

    /// Returns the data, or an empty slice if it is absent.
    pub fn data(&self) -> &'a [u8] {
        self.data.unwrap_or_default()
    }
}

/// Appends a record's frame to `out`. The data is passed in two parts, to avoid a copy.
///
/// Like every etcd release, this writes the type and checksum even if they are 0, and omits absent
/// data.
pub(super) fn encode(out: &mut Vec<u8>, kind: RecordKind, crc: u32, data: Option<(&[u8], &[u8])>) {
    let kind = kind.number().cast_unsigned();
    let length = data.map(|(head, rest)| (head.len() + rest.len()) as u64);
    let field = |value: u64| 1 + varint_length(value) as u64;
    let data_field = length.map_or(0, |length| field(length) + length);
    let frame = FrameLength::for_record(field(kind) + field(crc.into()) + data_field);
    out.extend_from_slice(&frame.encode().to_le_bytes());
    write::number(out, 1, kind);
    write::number(out, 2, crc.into());
    if let Some((head, rest)) = data {
        write::bytes_head(out, 3, head.len() + rest.len());
        out.extend_from_slice(head);
        out.extend_from_slice(rest);
    }
    out.resize(out.len() + usize::try_from(frame.padding).unwrap_or(0), 0);
}

/// Decodes the record at the start of `bytes` without using a frame's length. Returns the record
/// and its size.
///
/// This accepts only etcd's layout, in which every record except a crc record has data.
pub(super) fn decode_unframed(bytes: &[u8]) -> Option<(Record<'_>, u64)> {
    let [0x08, kind @ 1..=5, ..] = *bytes else { return None };
    let kind = RecordKind::from(i64::from(kind));
    let mut wire = Wire::new(bytes.get(2..)?);
    let crc = wire.tag().ok()?.filter(|tag| tag.number == 2)?;
    let crc = low_32(wire.number(crc).ok()?);
    let mut data = None;
    if kind != RecordKind::Crc {
        let tag = wire.tag().ok()?.filter(|tag| tag.number == 3)?;
        data = Some(wire.bytes(tag).ok()?);
    }
    Some((Record { kind, crc, data }, wire.at() as u64 + 2))
}

/// Returns the frame and record type, if `head` begins with a frame that etcd could have written.
/// `left` is the number of bytes from the start of `head` to the end of the file.
///
/// The length field, padding and record must agree, and the type must be known. This reads only the
/// start of the record, so it is cheap enough to try at every offset.
pub(super) fn plausible(head: &[u8], left: u64) -> Option<(FrameLength, RecordKind)> {
    let (field, record) = head.split_first_chunk::<8>()?;
    let field = u64::from_le_bytes(*field);
    let frame = FrameLength::decode(field)?;
    if !frame.is_canonical(field) || frame.length() > left {
        return None;
    }
    // Expect the bytes `08 <type> 10 <crc>`, and then either the end of the record or `1a <data
    // length>`.
    let [0x08, kind @ 1..=5, 0x10, ..] = *record else { return None };
    let mut wire = Wire::new(record);
    let mut crc_seen = false;
    let mut data = None;
    while wire.at() as u64 != frame.record {
        let tag = wire.tag().ok()??;
        match tag.number {
            1 if tag.start == 0 => drop(wire.number(tag).ok()?),
            2 if !crc_seen => {
                wire.number(tag).ok()?;
                crc_seen = true;
            }
            3 if crc_seen && tag.wire == crate::pb::wire::BYTES => {
                data = Some(wire.varint().ok()?);
                break;
            }
            _ => return None,
        }
    }
    let total = data.map_or(Some(wire.at() as u64), |data| data.checked_add(wire.at() as u64));
    (total == Some(frame.record)).then(|| (frame, RecordKind::from(i64::from(kind))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn length_field_decodes_to_length_and_padding() {
        let frame =
            FrameLength::decode(u64::from_le_bytes([0x1f, 0, 0, 0, 0, 0, 0, 0x81])).unwrap();
        assert_eq!((frame.record, frame.padding, frame.length()), (31, 1, 40));
        assert_eq!(FrameLength::decode(0), None);
        // If bit 63 is clear, the padding bits are ignored.
        let old = FrameLength::decode(31 | 5 << 56).unwrap();
        assert_eq!((old.record, old.padding), (31, 0));
        let huge = FrameLength::decode(u64::MAX).unwrap();
        assert_eq!((huge.record, huge.padding), ((1 << 56) - 1, 7));
    }

    #[test]
    fn frames_round_trip() {
        for length in 0..300 {
            let data = vec![7; length];
            let (head, rest) = data.split_at(length / 3);
            let mut out = vec![1];
            encode(&mut out, RecordKind::State, u32::MAX - 5, Some((head, rest)));
            let bytes = &out[1..];
            assert_eq!(bytes.len() % 8, 0);
            let (frame, kind) = plausible(bytes, bytes.len() as u64).unwrap();
            assert_eq!((frame.length(), kind), (bytes.len() as u64, RecordKind::State));
            let record = Record::decode(&bytes[8..8 + usize::try_from(frame.record).unwrap()]);
            let want = Record { kind, crc: u32::MAX - 5, data: Some(&data) };
            assert_eq!(record.unwrap(), want);
        }
        let mut out = Vec::new();
        encode(&mut out, RecordKind::Crc, 0, None);
        assert_eq!(out, [4, 0, 0, 0, 0, 0, 0, 0x84, 8, 4, 0x10, 0, 0, 0, 0, 0]);
    }

    #[test]
    fn records_of_etcd_3_4_decode() {
        let record = Record::decode(&[0x08, 4, 0x10, 0]).unwrap();
        assert_eq!(record, Record { kind: RecordKind::Crc, crc: 0, data: None });
        let record = Record::decode(&[0x08, 2, 0x10, 0x80, 1, 0x1a, 0]).unwrap();
        assert_eq!(record, Record { kind: RecordKind::Entry, crc: 128, data: Some(&[]) });
    }

    #[test]
    fn only_frames_that_etcd_could_write_are_plausible() {
        let mut bytes = vec![4, 0, 0, 0, 0, 0, 0, 0x84, 8, 4, 0x10, 0, 0, 0, 0, 0];
        let found = plausible(&bytes, 16).unwrap();
        assert_eq!(found, (FrameLength { record: 4, padding: 4 }, RecordKind::Crc));
        assert!(plausible(&bytes, 15).is_none());
        bytes[9] = 6;
        assert!(plausible(&bytes, 16).is_none());
        bytes[9] = 4;
        bytes[7] = 0;
        assert!(plausible(&bytes, 16).is_none());
    }
}
