//! Converts an encoded protobuf message to JSON.
//!
//! ```text
//!  {"header":{"ID":9},"put":{"key":"Zm9v","value":"YmFy"}}
//! ```
//!
//! The [`Encoding`] decides how names, IDs and bytes appear. Enums are names, and absent fields are
//! omitted. `<value removed>` replaces the new password of a password change.
//! Unknown fields come last, with their number and wire type. Their `data` is the base64 of a
//! length-delimited value, or of a group without its tags:
//!
//! ```text
//!  "unknown":[{"field":2000,"wire":2,"data":"Cgdu.."},{"field":77,"wire":0,"number":5}]
//! ```

use std::io::Write;

use serde::{Deserialize, Deserializer};

use super::fields::{ETCDSERVERPB_AUTHUSERCHANGEPASSWORDREQUEST as PASSWORD, Field, Kind, Message};
use super::json_encoding::Encoding;
use super::json_escape::{Escaped, Escapes};
use super::text::{decimal, enum_number};
use super::wire::{BYTES, FIXED32, FIXED64, MAX_DEPTH, VARINT, Wire};

/// Returns whether a number in a request is an ID. Protobuf has no type for that.
fn is_id(field: &Field) -> bool {
    matches!(&*Encoding::Plain.name(field.name), "id" | "lease" | "member_id")
}

/// Deserializes `null` as the default value, because Go writes an empty list as `null`.
pub(crate) fn null_is_default<'de, D, T>(from: D) -> Result<T, D::Error>
where
    D: Deserializer<'de>,
    T: Default + Deserialize<'de>,
{
    Ok(Option::deserialize(from)?.unwrap_or_default())
}

/// Appends a message as JSON. If [`super::wire::check`] rejects it, only the readable part appears.
pub fn write(out: &mut Vec<u8>, message: &'static Message, bytes: &[u8], encoding: Encoding) {
    write_within(out, message, bytes, MAX_DEPTH, encoding);
}

fn write_within(
    out: &mut Vec<u8>,
    message: &'static Message,
    bytes: &[u8],
    depth: usize,
    encoding: Encoding,
) {
    out.push(b'{');
    let mut first = true;
    if let Some(depth) = depth.checked_sub(1) {
        for (index, field) in message.fields.iter().enumerate() {
            // This scans the message once per field, which is cheap because requests have few.
            let present = |bytes| occurrences(message, bytes, index).next().is_some();
            if !present(bytes) {
                continue;
            }
            if !std::mem::take(&mut first) {
                out.push(b',');
            }
            member(out, message, field, index, bytes, depth, encoding);
        }
        unknown(out, message, bytes, first, encoding);
    }
    out.push(b'}');
}

/// Appends the `unknown` list, if there are unknown fields. No etcd message has a field of that
/// name.
fn unknown(
    out: &mut Vec<u8>,
    message: &'static Message,
    bytes: &[u8],
    first: bool,
    encoding: Encoding,
) {
    let mut wire = Wire::new(bytes);
    let start = out.len();
    while let Ok(Some(tag)) = wire.tag() {
        let Ok(field) = wire.skip(tag) else { break };
        if message.field(tag.number).is_some() {
            continue;
        }
        if out.len() > start {
            out.push(b',');
        } else if first {
            out.extend_from_slice(b"\"unknown\":[");
        } else {
            out.extend_from_slice(b",\"unknown\":[");
        }
        let number = tag.number;
        let wire = tag.wire;
        out.extend_from_slice(format!(r#"{{"field":{number},"wire":{wire},"#).as_bytes());
        match content(field) {
            Some(Value::Number(number)) => {
                out.extend_from_slice(b"\"number\":");
                decimal(out, number);
            }
            Some(Value::Bytes(bytes)) => bytes_member(out, "data", bytes, encoding),
            None => out.extend_from_slice(b"\"data\":null"),
        }
        out.push(b'}');
    }
    if out.len() > start {
        out.push(b']');
    }
}

/// Returns the value of an encoded field. `field` includes the tag.
fn content(field: &[u8]) -> Option<Value<'_>> {
    let mut wire = Wire::new(field);
    let tag = wire.tag().ok()??;
    let rest = field.get(wire.at()..)?;
    match tag.wire {
        BYTES => wire.bytes(tag).ok().map(Value::Bytes),
        VARINT => wire.varint().ok().map(Value::Number),
        FIXED32 => Some(Value::Number(u32::from_le_bytes(*rest.first_chunk()?).into())),
        FIXED64 => Some(Value::Number(u64::from_le_bytes(*rest.first_chunk()?))),
        // A group's start and end tags have the same length. Neither is part of the value.
        _ => rest.get(..rest.len().checked_sub(wire.at())?).map(Value::Bytes),
    }
}

enum Value<'a> {
    Number(u64),
    Bytes(&'a [u8]),
}

/// Returns each encoded value of the field at `index` in `message.fields`.
fn occurrences<'a>(
    message: &'static Message,
    bytes: &'a [u8],
    index: usize,
) -> impl Iterator<Item = Value<'a>> {
    let mut wire = Wire::new(bytes);
    let mut packed = Vec::new();
    std::iter::from_fn(move || {
        loop {
            if let Some(number) = packed.pop() {
                return Some(Value::Number(number));
            }
            let tag = wire.tag().ok()??;
            match message.field(tag.number) {
                Some((found, field)) if found == index => match field.kind {
                    Kind::Text | Kind::Bytes | Kind::Message(_) => {
                        return Some(Value::Bytes(wire.bytes(tag).ok()?));
                    }
                    _ => {
                        wire.numbers(tag, |number| packed.push(number)).ok()?;
                        packed.reverse();
                    }
                },
                _ => drop(wire.skip(tag).ok()?),
            }
        }
    })
}

/// Appends the name and the value of `field`, which is at `index` in `message.fields`.
fn member(
    out: &mut Vec<u8>,
    message: &'static Message,
    field: &'static Field,
    index: usize,
    bytes: &[u8],
    depth: usize,
    encoding: Encoding,
) {
    let last = if field.repeated { None } else { occurrences(message, bytes, index).last() };
    if let (Kind::Bytes, Some(Value::Bytes(bytes))) = (field.kind, &last) {
        return bytes_member(out, field.name, bytes, encoding);
    }
    string(out, &encoding.name(field.name));
    out.push(b':');
    if std::ptr::eq(message, &PASSWORD) && field.name == "password" {
        string(out, "<value removed>");
    } else if let Some(last) = last {
        value(out, field, last, depth, encoding);
    } else {
        out.push(b'[');
        for (nth, each) in occurrences(message, bytes, index).enumerate() {
            if nth > 0 {
                out.push(b',');
            }
            value(out, field, each, depth, encoding);
        }
        out.push(b']');
    }
}

fn value(
    out: &mut Vec<u8>,
    field: &'static Field,
    value: Value<'_>,
    depth: usize,
    encoding: Encoding,
) {
    match (field.kind, value) {
        (Kind::Message(nested), Value::Bytes(bytes)) => {
            write_within(out, nested, bytes, depth, encoding)
        }
        (Kind::Text, Value::Bytes(bytes)) => string(out, &String::from_utf8_lossy(bytes)),
        (_, Value::Bytes(bytes)) => {
            out.push(b'"');
            super::base64::write(out, bytes).expect("writing to a vector");
            out.push(b'"');
        }
        (_, Value::Number(id)) if encoding == Encoding::Plain && is_id(field) => {
            out.extend_from_slice(encoding.id(id).to_string().as_bytes());
        }
        (Kind::Bool, Value::Number(number)) => {
            out.extend_from_slice(if number != 0 { b"true" } else { b"false" });
        }
        (Kind::Enum(list), Value::Number(number)) => match list.name(enum_number(number)) {
            Some(name) => string(out, name),
            None => out.extend_from_slice(enum_number(number).to_string().as_bytes()),
        },
        (Kind::Int, Value::Number(number)) => {
            decimal(out, number.cast_signed());
        }
        (_, Value::Number(number)) => decimal(out, number),
    }
}

/// Appends a JSON string.
pub(crate) fn string(out: &mut Vec<u8>, text: &str) {
    let _ = write!(out, "\"{}\"", Escaped(text, Escapes::Minimal));
}

/// Appends the name and the value of a member that holds bytes.
pub(crate) fn bytes_member(out: &mut Vec<u8>, name: &str, bytes: &[u8], encoding: Encoding) {
    encoding.write_bytes(out, name, bytes).expect("writing to a vector");
}

#[cfg(test)]
mod tests {
    use super::super::fields;
    use super::*;

    fn json(bytes: &[u8]) -> String {
        let mut out = Vec::new();
        write(&mut out, &fields::ETCDSERVERPB_INTERNALRAFTREQUEST, bytes, Encoding::Etcd);
        String::from_utf8(out).expect("JSON is UTF-8")
    }

    #[test]
    fn request_is_one_object() {
        // put{key foo}, header{ID 9, username "\n\xff"}.
        let bytes =
            [&[0x22, 5, 0x0a, 3, b'f', b'o', b'o'][..], &[0xa2, 6, 6, 8, 9, 0x12, 2, b'\n', 0xff]]
                .concat();
        let want =
            "{\"header\":{\"ID\":9,\"username\":\"\\n\u{fffd}\"},\"put\":{\"key\":\"Zm9v\"}}";
        assert_eq!(json(&bytes), want);
        assert_eq!(json(&[]), "{}");
        assert_eq!(json(&[0xff]), "{}");
    }

    #[test]
    fn unknown_fields_are_shown_by_number() {
        // Tags of fields 500 to 504: varint, bytes, 4 bytes, 8 bytes, a group with {1: 7} in it.
        for (bytes, want) in [
            (&[0xa0, 0x1f, 5][..], r#"{"field":500,"wire":0,"number":5}"#),
            (&[0xaa, 0x1f, 2, b'h', b'i'], r#"{"field":501,"wire":2,"data":"aGk="}"#),
            (&[0xb5, 0x1f, 1, 1, 0, 0], r#"{"field":502,"wire":5,"number":257}"#),
            (&[0xb9, 0x1f, 2, 0, 0, 0, 0, 0, 0, 0], r#"{"field":503,"wire":1,"number":2}"#),
            (&[0xc3, 0x1f, 8, 7, 0xc4, 0x1f], r#"{"field":504,"wire":3,"data":"CAc="}"#),
        ] {
            assert_eq!(json(bytes), format!(r#"{{"unknown":[{want}]}}"#));
            // Unknown fields follow the known ones, in the request and in its put.
            let put = [&[0x22, bytes.len() as u8 + 3, 0x0a, 1, b'k'], bytes].concat();
            let put = [&put[..], bytes, &[8, 1]].concat();
            let want = format!(
                r#"{{"ID":1,"put":{{"key":"aw==","unknown":[{want}]}},"unknown":[{want}]}}"#
            );
            assert_eq!(json(&put), want);
        }
        let two = json(&[0xa0, 0x1f, 5, 0xa8, 0x1f, 6]);
        serde_json::from_str::<serde_json::Value>(&two).expect("JSON");
        assert!(two.contains("},{"), "{two}");
    }

    #[test]
    fn a_new_password_is_not_shown() {
        let bytes = [0xfa, 0x44, 6, 0x0a, 1, b'a', 0x12, 1, b'b'];
        let want = r#"{"auth_user_change_password":{"name":"a","password":"<value removed>"}}"#;
        assert_eq!(json(&bytes), want);
    }

    #[test]
    fn lists_and_enums() {
        // txn{compare{result NOT_EQUAL}, compare{}}
        assert_eq!(
            json(&[0x32, 6, 0x0a, 2, 8, 3, 0x0a, 0]),
            r#"{"txn":{"compare":[{"result":"NOT_EQUAL"},{}]}}"#
        );
    }
}
