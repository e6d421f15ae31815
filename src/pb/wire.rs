//! A zero-copy protobuf reader that follows the rules of etcd 3.4 to 3.6.
//!
//! ```text
//!  message = { tag, value }        tag = varint: field number << 3 | wire type
//!    type 0  varint                  7 bits a byte, low first, at most 10 bytes
//!    type 1  8 bytes                 type 5  4 bytes
//!    type 2  varint length, bytes    type 3, 4  group: skipped whole; etcd never writes one
//! ```
//!
//! Those versions use gogo/protobuf, which is more lenient than other decoders. Strings need not be
//! UTF-8, varint bits beyond 64 are dropped, and field numbers wrap at 2^32. This reader must
//! accept the same input, because etcd has applied every entry that it could decode.

use super::fields::{Field, Kind, Message};
use super::raftpb::ConfState;

/// A decoding error and its offset.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{what} at byte {at}")]
pub struct Bad {
    /// The offset within the innermost message.
    pub at: usize,
    pub what: What,
}

/// The cause of a decoding error.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum What {
    /// The message ends inside a field. etcd reports this as an unexpected end of file.
    #[error("a field cut short")]
    Ends,
    #[error("a number of more than ten bytes")]
    NumberTooLong,
    #[error("a length above 2^63")]
    Length,
    #[error("field number {number}")]
    FieldNumber { number: i32, tag: u64 },
    #[error("field {number} with wire type {found}")]
    WireType { number: u32, found: u8 },
    #[error("wire type {0}, which does not exist")]
    NoSuchType(u8),
    /// An end-group tag has no matching start.
    #[error("the end of a group that did not begin")]
    GroupEnd,
    #[error("messages nested too deep")]
    TooDeep,
}

/// The maximum nesting of messages. Each nested transaction adds two levels.
pub(crate) const MAX_DEPTH: usize = 256;

/// A field's number and wire type, and the offset of its tag.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Tag {
    pub number: u32,
    pub wire: u8,
    pub start: usize,
}

pub(crate) const VARINT: u8 = 0;
pub(crate) const FIXED64: u8 = 1;
pub(crate) const BYTES: u8 = 2;
pub(crate) const GROUP: u8 = 3;
pub(crate) const END_GROUP: u8 = 4;
pub(crate) const FIXED32: u8 = 5;

/// A cursor over an encoded message.
#[derive(Debug, Clone)]
pub(crate) struct Wire<'a> {
    bytes: &'a [u8],
    at: usize,
}

impl<'a> Wire<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, at: 0 }
    }

    /// Returns the offset of the next byte.
    pub(crate) fn at(&self) -> usize {
        self.at
    }

    fn bad<T>(&self, what: What) -> Result<T, Bad> {
        Err(Bad { at: self.at, what })
    }

    /// Reads the next tag, or returns `None` at the end of the message.
    #[inline(always)]
    pub(crate) fn tag(&mut self) -> Result<Option<Tag>, Bad> {
        let start = self.at;
        if start >= self.bytes.len() {
            return Ok(None);
        }
        let tag = self.varint()?;
        let wire = (tag & 7) as u8;
        // gogo truncates the number to an `i32`, which must be positive.
        let number = low_32(tag >> 3);
        if wire == END_GROUP {
            return Err(Bad { at: start, what: What::GroupEnd });
        }
        if number == 0 || number > i32::MAX as u32 {
            let what = What::FieldNumber { number: number.cast_signed(), tag };
            return Err(Bad { at: start, what });
        }
        Ok(Some(Tag { number, wire, start }))
    }

    /// Reads a varint, and drops any bits beyond 64.
    #[inline]
    pub(crate) fn varint(&mut self) -> Result<u64, Bad> {
        let mut value = 0;
        for shift in (0..64).step_by(7) {
            let Some(&byte) = self.bytes.get(self.at) else {
                return self.bad(What::Ends);
            };
            self.at += 1;
            value |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Ok(value);
            }
        }
        self.bad(What::NumberTooLong)
    }

    /// Reads the value of a varint field.
    #[inline(always)]
    pub(crate) fn number(&mut self, tag: Tag) -> Result<u64, Bad> {
        if tag.wire != VARINT {
            let what = What::WireType { number: tag.number, found: tag.wire };
            return Err(Bad { at: tag.start, what });
        }
        self.varint()
    }

    /// Reads the value of a bytes, string or message field.
    #[inline(always)]
    pub(crate) fn bytes(&mut self, tag: Tag) -> Result<&'a [u8], Bad> {
        if tag.wire != BYTES {
            let what = What::WireType { number: tag.number, found: tag.wire };
            return Err(Bad { at: tag.start, what });
        }
        let length = self.varint()?;
        self.take(length)
    }

    #[inline]
    fn take(&mut self, length: u64) -> Result<&'a [u8], Bad> {
        let rest = self.bytes.get(self.at..).unwrap_or_default();
        let taken = usize::try_from(length).ok().and_then(|length| rest.get(..length));
        let Some(taken) = taken else {
            return self.bad(if length > i64::MAX as u64 { What::Length } else { What::Ends });
        };
        self.at += taken.len();
        Ok(taken)
    }

    /// Calls `each` with the values of a repeated integer field, whether packed or not.
    pub(crate) fn numbers(&mut self, tag: Tag, mut each: impl FnMut(u64)) -> Result<(), Bad> {
        if tag.wire != BYTES {
            each(self.number(tag)?);
            return Ok(());
        }
        let length = self.varint()?;
        let mut ahead = self.clone();
        ahead.take(length)?;
        // gogo lets the last varint extend past the end of the packed field.
        while self.at < ahead.at {
            each(self.varint()?);
        }
        Ok(())
    }

    /// Skips a field and returns its bytes, including the tag.
    pub(crate) fn skip(&mut self, tag: Tag) -> Result<&'a [u8], Bad> {
        let mut depth = 0_usize;
        self.at = tag.start;
        loop {
            let wire = (self.varint()? & 7) as u8;
            match wire {
                VARINT => drop(self.varint()?),
                FIXED64 => drop(self.take(8)?),
                FIXED32 => drop(self.take(4)?),
                BYTES => {
                    let length = self.varint()?;
                    self.take(length)?;
                }
                GROUP => depth += 1,
                END_GROUP if depth == 0 => return self.bad(What::GroupEnd),
                END_GROUP => depth -= 1,
                other => return self.bad(What::NoSuchType(other)),
            }
            if depth == 0 {
                return Ok(self.bytes.get(tag.start..self.at).unwrap_or_default());
            }
        }
    }
}

impl Message {
    /// Returns the field with this number, and its index in `fields`.
    #[inline]
    pub(crate) fn field(&'static self, number: u32) -> Option<(usize, &'static Field)> {
        self.fields.iter().enumerate().find(|(_, field)| field.number == number)
    }
}

/// Checks that etcd 3.6 would decode `bytes` as `message`.
pub fn check(message: &'static Message, bytes: &[u8]) -> Result<(), Bad> {
    check_within(message, bytes, MAX_DEPTH)
}

fn check_within(message: &'static Message, bytes: &[u8], depth: usize) -> Result<(), Bad> {
    let mut wire = Wire::new(bytes);
    while let Some(tag) = wire.tag()? {
        let Some((_, field)) = message.field(tag.number) else {
            wire.skip(tag)?;
            continue;
        };
        match field.kind {
            Kind::Text | Kind::Bytes => drop(wire.bytes(tag)?),
            Kind::Message(nested) => {
                let bytes = wire.bytes(tag)?;
                let Some(depth) = depth.checked_sub(1) else {
                    return Err(Bad { at: tag.start, what: What::TooDeep });
                };
                check_within(nested, bytes, depth)?;
            }
            _ => {
                if field.repeated {
                    wire.numbers(tag, drop)?;
                } else {
                    wire.number(tag)?;
                }
            }
        }
    }
    Ok(())
}

/// Truncates to 32 bits, as Go's `uint32(number)` does.
#[expect(clippy::cast_possible_truncation, reason = "Go's conversion drops the high half too")]
pub(crate) fn low_32(number: u64) -> u32 {
    number as u32
}

/// Merges an encoded `raftpb.ConfState` into `state`. The WAL and `.snap` files both contain one.
pub(crate) fn conf_state(state: &mut ConfState, bytes: &[u8]) -> Result<(), Bad> {
    let mut wire = Wire::new(bytes);
    while let Some(tag) = wire.tag()? {
        match tag.number {
            1 => wire.numbers(tag, |id| state.voters.push(id))?,
            2 => wire.numbers(tag, |id| state.learners.push(id))?,
            3 => wire.numbers(tag, |id| state.voters_outgoing.push(id))?,
            4 => wire.numbers(tag, |id| state.learners_next.push(id))?,
            5 => state.auto_leave = Some(wire.number(tag)? != 0),
            _ => drop(wire.skip(tag)?),
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::fields;
    use super::*;

    #[test]
    fn numbers_are_read_as_gogo_reads_them() {
        for (bytes, want) in [
            (&[0x01][..], Some(1)),
            (&[0xac, 0x02], Some(300)),
            (&[0xff; 10], None),
            (&[0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f], Some(u64::MAX)),
            (&[0x80], None),
            (&[], None),
        ] {
            assert_eq!(Wire::new(bytes).varint().ok(), want, "{bytes:02x?}");
        }
    }

    #[test]
    fn unknown_groups_are_skipped_whole() {
        // A group in a group, then field 3.
        let bytes = [0x7b, 0x0b, 0x08, 0x05, 0x0c, 0x7c, 0x1a, 0x01, b'x'];
        let mut wire = Wire::new(&bytes);
        let tag = wire.tag().unwrap().unwrap();
        assert_eq!((tag.number, tag.wire), (15, GROUP));
        assert_eq!(wire.skip(tag).unwrap(), &bytes[..6]);
        let tag = wire.tag().unwrap().unwrap();
        assert_eq!(wire.bytes(tag).unwrap(), b"x");
        assert_eq!(wire.tag(), Ok(None));
    }

    #[test]
    fn a_packed_run_and_single_numbers_are_the_same() {
        let mut seen = Vec::new();
        let mut wire = Wire::new(&[0x0a, 0x03, 0x01, 0xac, 0x02, 0x08, 0x07]);
        while let Some(tag) = wire.tag().unwrap() {
            wire.numbers(tag, |number| seen.push(number)).unwrap();
        }
        assert_eq!(seen, [1, 300, 7]);
    }

    #[test]
    fn rejects_what_gogo_rejects() {
        let request = &fields::ETCDSERVERPB_INTERNALRAFTREQUEST;
        assert_eq!(check(request, &[]), Ok(()));
        // A valid put{key: "a"}, followed by malformed variants.
        assert_eq!(check(request, &[0x22, 3, 0x0a, 1, b'a']), Ok(()));
        assert!(check(request, &[0x20, 3]).is_err());
        assert!(check(request, &[0x22, 4, 0x0a, 1, b'a']).is_err());
        assert!(check(request, &[0x22, 3, 0x0a, 2, b'a']).is_err());
        assert!(check(request, &[0x7c]).is_err());
        assert!(check(request, &[0x02, 0x00]).is_err());
        // Strings need not be UTF-8: header{username: ff}.
        assert_eq!(check(request, &[0xa2, 6, 3, 0x12, 1, 0xff]), Ok(()));
    }

    #[test]
    fn nesting_has_a_bound() {
        // Builds txn{success{txn{success{..}}}} from the inside out.
        let mut bytes = Vec::new();
        for layer in 0..2000 {
            let tag = if layer % 2 == 0 { 0x22 } else { 0x12 };
            let mut length = bytes.len();
            let mut outer = vec![tag];
            while length >= 0x80 {
                outer.push(length as u8 | 0x80);
                length >>= 7;
            }
            outer.push(length as u8);
            outer.append(&mut bytes);
            bytes = outer;
        }
        let refused = check(&fields::ETCDSERVERPB_TXNREQUEST, &bytes).unwrap_err();
        assert_eq!(refused.what, What::TooDeep);
    }
}
