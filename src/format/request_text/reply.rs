//! Reads single fields of an encoded reply. Decoding it would copy every key and value.

use crate::pb::wire::{Tag, Wire};

/// Returns each occurrence of a field, with a cursor at its value.
fn occurrences(message: &[u8], number: u32) -> impl Iterator<Item = (Wire<'_>, Tag)> {
    let mut wire = Wire::new(message);
    let fields = std::iter::from_fn(move || {
        let tag = wire.tag().ok()??;
        let value = wire.clone();
        wire.skip(tag).ok().map(|_| (value, tag))
    });
    fields.filter(move |(_, tag)| tag.number == number)
}

/// Returns the values of a message, bytes or string field.
pub(crate) fn parts(message: &[u8], number: u32) -> impl Iterator<Item = &[u8]> {
    occurrences(message, number).filter_map(|(mut wire, tag)| wire.bytes(tag).ok())
}

/// Returns the first of [`parts`], or an empty one.
pub(crate) fn part(message: &[u8], number: u32) -> &[u8] {
    parts(message, number).next().unwrap_or_default()
}

/// Returns an integer or boolean field, or 0.
pub(crate) fn integer(message: &[u8], number: u32) -> i64 {
    let value = occurrences(message, number).find_map(|(mut wire, tag)| wire.number(tag).ok());
    value.unwrap_or(0).cast_signed()
}

/// Returns the revision in the `header` of a reply.
pub(crate) fn revision(reply: &[u8]) -> Option<i64> {
    Some(integer(part(reply, 1), 3)).filter(|revision| *revision != 0)
}

/// `RangeResponse.count`.
pub(crate) fn range_count(reply: &[u8]) -> i64 {
    integer(reply, 4)
}

/// `DeleteRangeResponse.deleted`.
pub(crate) fn deleted(reply: &[u8]) -> i64 {
    integer(reply, 2)
}

/// `TxnResponse.succeeded`.
pub(crate) fn succeeded(reply: &[u8]) -> bool {
    integer(reply, 2) != 0
}
