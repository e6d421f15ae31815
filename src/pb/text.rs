//! Prints an encoded message in the protobuf text format, as etcd 3.6 does.
//!
//! ```text
//!  header:<ID:9 > put:<key:"foo" value:"bar\000" lease:7 > 99:"unknown"
//! ```
//!
//! Fields appear in declaration order, each followed by a space. Zero values are omitted unless the
//! field tracks presence. If a singular field appears twice, the last scalar wins and messages are
//! merged. Bytes other than printable ASCII are escaped in octal. Unknown fields come last, by
//! number.

use super::fields::{self, Field, Kind, Message};
use super::quote::quote;
use super::wire::{BYTES, FIXED32, FIXED64, GROUP, MAX_DEPTH, Tag, VARINT, Wire, low_32};

/// Appends a message as text. If [`super::wire::check`] rejects it, only the readable part appears.
pub(crate) fn write(out: &mut Vec<u8>, message: &'static Message, bytes: &[u8]) {
    let merge_budget = bytes.len().saturating_mul(4);
    Writer { out, hide_password: false, omit_unknown_raft_fields: false, merge_budget }
        .message(message, bytes, MAX_DEPTH);
}

/// Like [`write()`], but omits the unknown fields of raft messages, as etcd 3.6 does.
pub(crate) fn write_as_original(out: &mut Vec<u8>, message: &'static Message, bytes: &[u8]) {
    let merge_budget = bytes.len().saturating_mul(4);
    Writer { out, hide_password: false, omit_unknown_raft_fields: true, merge_budget }
        .message(message, bytes, MAX_DEPTH);
}

/// Like `write`, but replaces the new password of a password change by `<value removed>`. As in
/// etcd 3.6, other passwords and hashes are printed.
pub fn write_without_password(out: &mut Vec<u8>, message: &'static Message, bytes: &[u8]) {
    let merge_budget = bytes.len().saturating_mul(4);
    Writer { out, hide_password: true, omit_unknown_raft_fields: false, merge_budget }
        .message(message, bytes, MAX_DEPTH);
}

#[derive(Clone, Copy)]
enum Value<'a> {
    Number(u64),
    Bytes(&'a [u8]),
}

/// One occurrence of a known field.
#[derive(Clone, Copy)]
struct Slot<'a> {
    /// The field's position in declaration order.
    index: usize,
    field: &'static Field,
    value: Value<'a>,
}

/// Returns the known fields in declaration order, and whether there are unknown ones. Only the last
/// field of each oneof is kept.
fn slots<'a>(message: &'static Message, bytes: &'a [u8]) -> (Vec<Slot<'a>>, bool) {
    let mut found = Vec::with_capacity(8);
    let mut unknown = false;
    let mut oneof = false;
    let mut wire = Wire::new(bytes);
    while let Ok(Some(tag)) = wire.tag() {
        let Some((index, field)) = message.field(tag.number) else {
            unknown = true;
            if wire.skip(tag).is_err() {
                break;
            }
            continue;
        };
        oneof |= field.oneof != 0;
        let read = match field.kind {
            Kind::Text | Kind::Bytes | Kind::Message(_) => wire.bytes(tag).map(|bytes| {
                found.push(Slot { index, field, value: Value::Bytes(bytes) });
            }),
            _ => {
                let add = |number| found.push(Slot { index, field, value: Value::Number(number) });
                if field.repeated { wire.numbers(tag, add) } else { wire.number(tag).map(add) }
            }
        };
        if read.is_err() {
            break;
        }
    }
    if oneof {
        let mut later: u64 = 0;
        let mut keep: Vec<bool> = found
            .iter()
            .rev()
            .map(|slot| {
                let bit = if slot.field.oneof == 0 { 0 } else { 1 << (slot.field.oneof & 63) };
                let first = later & bit == 0;
                later |= bit;
                first
            })
            .collect();
        found.retain(|_| keep.pop().unwrap_or(true));
    }
    if !found.is_sorted_by_key(|slot| slot.index) {
        found.sort_by_key(|slot| slot.index);
    }
    (found, unknown)
}

struct Writer<'o> {
    out: &'o mut Vec<u8>,
    hide_password: bool,
    omit_unknown_raft_fields: bool,
    /// The bytes that merging may still copy. This bounds the cost of nested duplicates.
    merge_budget: usize,
}

impl Writer<'_> {
    fn message(&mut self, message: &'static Message, bytes: &[u8], depth: usize) {
        let Some(depth) = depth.checked_sub(1) else { return };
        let (slots, unknown) = slots(message, bytes);
        let hidden = self.hide_password
            && std::ptr::eq(message, &fields::ETCDSERVERPB_AUTHUSERCHANGEPASSWORDREQUEST);
        for same in slots.chunk_by(|one, other| one.index == other.index) {
            let [.., last] = same else { continue };
            let field = last.field;
            if field.repeated {
                for slot in same {
                    self.field(field, slot.value, depth);
                }
            } else if let (Kind::Message(_), [_, _, ..]) = (field.kind, same) {
                self.merged(field, same, depth);
            } else if hidden && field.name == "password" && !is_zero(field, last.value) {
                self.field(field, Value::Bytes(b"<value removed>"), depth);
            } else if field.explicit || !is_zero(field, last.value) {
                self.field(field, last.value, depth);
            }
        }
        if unknown && !(self.omit_unknown_raft_fields && message.name.starts_with("raftpb.")) {
            self.unknown(message, bytes);
        }
    }

    /// Prints a message field that appears several times. Concatenating the encodings merges them.
    fn merged(&mut self, field: &'static Field, same: &[Slot<'_>], depth: usize) {
        let mut whole = Vec::new();
        for slot in same {
            if let Value::Bytes(bytes) = slot.value {
                let Some(merge_budget) = self.merge_budget.checked_sub(bytes.len()) else { break };
                self.merge_budget = merge_budget;
                whole.extend_from_slice(bytes);
            }
        }
        self.field(field, Value::Bytes(&whole), depth);
    }

    fn field(&mut self, field: &'static Field, value: Value<'_>, depth: usize) {
        self.out.extend_from_slice(field.name.as_bytes());
        self.out.push(b':');
        match (field.kind, value) {
            (Kind::Message(nested), Value::Bytes(bytes)) => {
                self.out.push(b'<');
                self.message(nested, bytes, depth);
                self.out.push(b'>');
            }
            (_, Value::Bytes(bytes)) => quoted(self.out, bytes),
            (Kind::Bool, Value::Number(number)) => {
                self.out.extend_from_slice(if number != 0 { b"true" } else { b"false" });
            }
            (Kind::Enum(list), Value::Number(number)) => {
                let number = enum_number(number);
                match list.name(number) {
                    Some(name) => self.out.extend_from_slice(name.as_bytes()),
                    None => decimal(self.out, number),
                }
            }
            (Kind::Int, Value::Number(number)) => decimal(self.out, number.cast_signed()),
            (_, Value::Number(number)) => decimal(self.out, number),
        }
        self.out.push(b' ');
    }

    fn unknown(&mut self, message: &'static Message, bytes: &[u8]) {
        let mut wire = Wire::new(bytes);
        while let Ok(Some(tag)) = wire.tag() {
            let known = message.field(tag.number).is_some();
            let Ok(field) = wire.skip(tag) else { return };
            if !known && unknown_field(self.out, field).is_none() {
                return;
            }
        }
    }
}

/// Truncates a varint to an enum value, as Go does.
pub(super) fn enum_number(number: u64) -> i32 {
    low_32(number).cast_signed()
}

fn is_zero(field: &Field, value: Value<'_>) -> bool {
    match (field.kind, value) {
        // An empty message is still printed.
        (Kind::Message(_), _) => false,
        (Kind::Enum(_), Value::Number(number)) => enum_number(number) == 0,
        (_, Value::Number(number)) => number == 0,
        (_, Value::Bytes(bytes)) => bytes.is_empty(),
    }
}

/// Prints one unknown field, including the contents of a group. Returns `None` if Go's stricter
/// printer would stop, at an overflowing varint or an invalid length.
fn unknown_field(out: &mut Vec<u8>, bytes: &[u8]) -> Option<()> {
    let mut wire = Wire::new(bytes);
    while wire.at() < bytes.len() {
        let start = wire.at();
        let tag = strict_varint(&mut wire, bytes)?;
        let number = u32::try_from(tag >> 3).ok().filter(|n| (1..=i32::MAX as u32).contains(n))?;
        let kind = (tag & 7) as u8;
        if kind == super::wire::END_GROUP {
            out.extend_from_slice(b"} ");
            continue;
        }
        decimal(out, number);
        match kind {
            VARINT => {
                out.push(b':');
                let value = strict_varint(&mut wire, bytes)?;
                decimal(out, value);
            }
            FIXED64 | FIXED32 => {
                out.push(b':');
                let field = wire.skip(Tag { number, wire: kind, start }).ok()?;
                let value = match kind {
                    FIXED64 => u64::from_le_bytes(*field.last_chunk()?),
                    _ => u32::from_le_bytes(*field.last_chunk()?).into(),
                };
                decimal(out, value);
            }
            BYTES => {
                out.push(b':');
                let field = wire.bytes(Tag { number, wire: BYTES, start }).ok()?;
                quote(out, field);
            }
            GROUP => out.extend_from_slice(b" {"),
            other => {
                out.push(b':');
                out.extend_from_slice(b"/* unknown wire type ");
                decimal(out, other);
                out.extend_from_slice(b" */");
            }
        }
        out.push(b' ');
    }
    Some(())
}

/// Reads a varint, or returns `None` if it overflows 64 bits.
fn strict_varint(wire: &mut Wire<'_>, bytes: &[u8]) -> Option<u64> {
    let start = wire.at();
    let value = wire.varint().ok()?;
    let fits = wire.at() - start < 10 || *bytes.get(wire.at() - 1)? <= 1;
    fits.then_some(value)
}

/// For each byte: its escaped form padded to four bytes, and the length of that form.
#[expect(clippy::indexing_slicing, clippy::cast_possible_truncation, reason = "byte < 256")]
const ESCAPES: ([[u8; 4]; 256], [u8; 256]) = {
    let mut text = [[0; 4]; 256];
    let mut length = [0; 256];
    let mut byte = 0;
    while byte < 256 {
        let short = match byte as u8 {
            b'\n' => b'n',
            b'\r' => b'r',
            b'\t' => b't',
            b'"' => b'"',
            b'\\' => b'\\',
            _ => 0,
        };
        (text[byte], length[byte]) = if short != 0 {
            ([b'\\', short, 0, 0], 2)
        } else if byte >= 0x20 && byte < 0x7f {
            ([byte as u8, 0, 0, 0], 1)
        } else {
            let octal = byte as u8;
            ([b'\\', b'0' + (octal >> 6), b'0' + (octal >> 3 & 7), b'0' + (octal & 7)], 4)
        };
        byte += 1;
    }
    (text, length)
};

/// Appends bytes in quotes, with C-style and octal escapes.
#[expect(clippy::indexing_slicing, reason = "a byte indexes the table, and yields at most four")]
pub(crate) fn quoted(out: &mut Vec<u8>, bytes: &[u8]) {
    const CHUNK: usize = 64;
    out.reserve(bytes.len() + 2);
    out.push(b'"');
    let mut buffer = [0; 4 * CHUNK];
    for chunk in bytes.chunks(CHUNK) {
        // This test has no branch, so that it vectorizes.
        let plain = chunk.iter().fold(true, |all, &byte| {
            all & (byte.wrapping_sub(0x20) < 0x5f) & (byte != b'"') & (byte != b'\\')
        });
        if plain {
            out.extend_from_slice(chunk);
            continue;
        }
        // Always copying four bytes avoids a branch. The next byte overwrites the padding.
        let mut end = 0;
        for &byte in chunk {
            let index = usize::from(byte);
            if let Some(space) = buffer.get_mut(end..end + 4) {
                space.copy_from_slice(&ESCAPES.0[index]);
            }
            end += usize::from(ESCAPES.1[index]);
        }
        out.extend_from_slice(&buffer[..end]);
    }
    out.push(b'"');
}

/// Appends a number.
pub(crate) fn decimal(out: &mut Vec<u8>, number: impl itoa::Integer) {
    out.extend_from_slice(itoa::Buffer::new().format(number).as_bytes());
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pb::wire::check;

    fn text(message: &'static Message, bytes: &[u8]) -> String {
        check(message, bytes).expect("a message that etcd decodes");
        let mut out = Vec::new();
        write_without_password(&mut out, message, bytes);
        String::from_utf8(out).expect("the text form is ASCII but for unknown strings")
    }

    fn request(bytes: &[u8]) -> String {
        text(&fields::ETCDSERVERPB_INTERNALRAFTREQUEST, bytes)
    }

    #[test]
    fn fields_come_in_the_order_of_declaration() {
        // put{value "\n\0é", key "k"}, then header{ID 9}.
        let bytes = [
            &[0x22, 9, 0x2a - 0x18, 4, b'\n', 0, 0xc3, 0xa9, 0x0a, 1, b'k'][..],
            &[0xa2, 6, 2, 8, 9],
        ]
        .concat();
        assert_eq!(request(&bytes), r#"header:<ID:9 > put:<key:"k" value:"\n\000\303\251" > "#);
        assert_eq!(request(&[]), "");
        assert_eq!(request(&[0x52, 0]), "alarm:<> ");
    }

    #[test]
    fn zeros_are_printed_if_presence_is_tracked() {
        let txn = |compare: &[u8]| {
            let inner = [&[0x0a, compare.len() as u8], compare].concat();
            request(&[&[0x32, inner.len() as u8], &inner[..]].concat())
        };
        // result EQUAL and target VERSION are zeros; a version of 0 is a choice.
        assert_eq!(txn(&[8, 0, 0x10, 0, 0x1a, 0, 0x20, 0]), "txn:<compare:<version:0 > > ");
        // The last field of a oneof wins, even if it is empty.
        assert_eq!(txn(&[0x20, 5, 0x3a, 0]), "txn:<compare:<value:\"\" > > ");
        assert_eq!(txn(&[0x3a, 0, 0x20, 5]), "txn:<compare:<version:5 > > ");
        assert_eq!(
            txn(&[0x08, 9, 0x82, 4, 1, 0]),
            "txn:<compare:<result:9 range_end:\"\\000\" > > "
        );
        let entry = &fields::RAFTPB_ENTRY;
        assert_eq!(text(entry, &[8, 0, 0x10, 2, 0x18, 2]), "Term:2 Index:2 ");
        assert_eq!(
            text(entry, &[8, 1, 0x10, 2, 0x22, 0]),
            "Term:2 Type:EntryConfChange Data:\"\" "
        );
    }

    #[test]
    fn duplicate_fields_are_merged_or_replaced() {
        // put{key a, lease 1}, put{key b}: key b, lease 1.
        let bytes = [0x22, 5, 0x0a, 1, b'a', 0x18, 1, 0x22, 3, 0x0a, 1, b'b'];
        assert_eq!(request(&bytes), r#"put:<key:"b" lease:1 > "#);
        assert_eq!(request(&[8, 1, 8, 2]), "ID:2 ");
        // In a oneof a message replaces: success{request_put{key a}, request_put{lease 1}}.
        let op = [0x12, 3, 0x0a, 1, b'a', 0x12, 2, 0x18, 1];
        let txn = [&[0x32, op.len() as u8 + 2, 0x12, op.len() as u8], &op[..]].concat();
        assert_eq!(request(&txn), "txn:<success:<request_put:<lease:1 > > > ");
    }

    #[test]
    fn unknown_fields_come_last() {
        // 500: varint 5; 501: "'\x01é"; 502: 4 bytes; 503: 8 bytes; group 504 {505: 1}; ID 3.
        let tag = |number: u16, kind: u16| {
            let tag = number << 3 | kind;
            vec![(tag & 0x7f) as u8 | 0x80, (tag >> 7) as u8]
        };
        let mut bytes = Vec::new();
        for (head, rest) in [
            (tag(500, 0), &[5][..]),
            (tag(501, 2), &[4, b'\'', 1, 0xc3, 0xa9]),
            (tag(502, 5), &[1, 0, 0, 0]),
            (tag(503, 1), &[2, 0, 0, 0, 0, 0, 0, 0]),
            (tag(504, 3), &[]),
            (tag(505, 0), &[1]),
            (tag(504, 4), &[]),
            (vec![8], &[3]),
        ] {
            bytes.extend(head);
            bytes.extend(rest);
        }
        assert_eq!(request(&bytes), r#"ID:3 500:5 501:"'\x01é" 502:1 503:2 504 { 505:1 } "#);
    }

    #[test]
    fn upstream_omits_unknown_raft_fields() {
        // Unknown field 10 in a hard state, in a WAL snapshot record, and in its conf state.
        let state = [0x18, 6, 0x50, 0];
        let mark = [8, 1, 0x1a, 4, 8, 7, 0x50, 9, 0x50, 0];
        let both = |message, bytes: &[u8]| {
            let mut ours = Vec::new();
            let mut original = Vec::new();
            write(&mut ours, message, bytes);
            write_as_original(&mut original, message, bytes);
            [ours, original].map(|text| String::from_utf8(text).expect("ASCII"))
        };
        assert_eq!(both(&fields::RAFTPB_HARDSTATE, &state), ["commit:6 10:0 ", "commit:6 "]);
        let [ours, original] = both(&fields::WALPB_SNAPSHOT, &mark);
        assert_eq!(ours, "index:1 conf_state:<voters:7 10:9 > 10:0 ");
        assert_eq!(original, "index:1 conf_state:<voters:7 > 10:0 ");
    }

    #[test]
    fn one_password_is_removed() {
        // auth_user_change_password{name a, password b}
        let bytes = [0xfa, 0x44, 6, 0x0a, 1, b'a', 0x12, 1, b'b'];
        let want = r#"auth_user_change_password:<name:"a" password:"<value removed>" > "#;
        assert_eq!(request(&bytes), want);
        let bytes = [0xe2, 0x44, 6, 0x0a, 1, b'a', 0x12, 1, b'b'];
        assert_eq!(request(&bytes), r#"auth_user_add:<name:"a" password:"b" > "#);
    }

    #[test]
    fn every_byte_is_escaped_as_gogo_escapes_it() {
        for byte in 0..=255_u8 {
            for length in [1, 63, 64, 65, 200] {
                let mut bytes = vec![b'-'; length];
                bytes[length / 2] = byte;
                let want = match byte {
                    b'\n' => "\\n".to_owned(),
                    b'\r' => "\\r".to_owned(),
                    b'\t' => "\\t".to_owned(),
                    b'"' => "\\\"".to_owned(),
                    b'\\' => "\\\\".to_owned(),
                    0x20..0x7f => char::from(byte).to_string(),
                    _ => format!("\\{byte:03o}"),
                };
                let (before, after) = (length / 2, length - length / 2 - 1);
                let want = format!("\"{}{want}{}\"", "-".repeat(before), "-".repeat(after));
                let mut out = Vec::new();
                quoted(&mut out, &bytes);
                assert_eq!(String::from_utf8(out).expect("ASCII"), want);
            }
        }
        let mut out = Vec::new();
        quoted(&mut out, &[0xff; 1000]);
        assert_eq!(out.len(), 4002);
    }
}
