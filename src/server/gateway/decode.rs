//! Converts a JSON request to protobuf, guided by the message descriptor.
//!
//! prost-reflect's own deserializer accepts different input than etcd does. For example, etcd
//! rejects a duplicate field and accepts `"1e3"` as an integer. This visitor applies etcd's rules
//! and writes the wire format directly, so it builds no tree of values.

use std::cell::Cell;
use std::fmt;

use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};
use serde::de::{self, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::value::RawValue;

use super::scalar;
use crate::pb::status::Code;
use crate::pb::write;
use crate::server::error::Refused;

/// How many characters of an invalid value an error message quotes.
const MAX_QUOTED_CHARS: usize = 200;

/// Appends the first JSON value in `json` to `out` as a `descriptor` message.
///
/// Empty input is an empty message. Text after the first value is ignored, as in etcd.
pub(super) fn to_protobuf(
    descriptor: &MessageDescriptor,
    json: &[u8],
    out: &mut Vec<u8>,
) -> Result<(), Refused> {
    let input = Input { json, error: Cell::new(None) };
    let mut parser = serde_json::Deserializer::from_slice(json);
    let parsed = match json.trim_ascii_start().first() {
        None => Ok(()),
        Some(b'{') => parser.deserialize_map(MessageVisitor { input: &input, descriptor, out }),
        Some(_) => de::Deserialize::deserialize(&mut parser).and_then(|value: &RawValue| {
            let token = if value.get().starts_with('[') { "[" } else { value.get() };
            let at = input.position(value);
            Err(input
                .fail(format!("syntax error {at}: unexpected token {token:.MAX_QUOTED_CHARS$}")))
        }),
    };
    parsed.map_err(|error| Refused::with(Code::InvalidArgument, input.describe(&error)))
}

/// The request text, used to report errors in etcd's format.
struct Input<'a> {
    json: &'a [u8],
    /// Kept outside serde's error, which would append its own position.
    error: Cell<Option<String>>,
}

impl Input<'_> {
    fn fail<E: de::Error>(&self, message: String) -> E {
        self.error.set(Some(message));
        E::custom("invalid request")
    }

    /// Formats the position of `value`, which must borrow from the input.
    fn position(&self, value: &RawValue) -> String {
        let offset = value.get().as_ptr().addr() - self.json.as_ptr().addr();
        let before = String::from_utf8_lossy(&self.json[..offset]);
        let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;
        format!("(line {}:{column})", before.matches('\n').count() + 1)
    }

    fn describe(&self, error: &serde_json::Error) -> String {
        if let Some(message) = self.error.take() {
            return format!("proto: {message}");
        }
        if error.is_eof() {
            return "unexpected EOF".to_owned();
        }
        let line = self.json.split(|byte| *byte == b'\n').nth(error.line().saturating_sub(1));
        let found = line.and_then(|line| line.get(error.column().checked_sub(1)?));
        let text = error.to_string();
        let reason = text.split(" at line ").next().unwrap_or_default();
        match (reason, found.copied().map(char::from)) {
            ("key must be a string", Some(found)) | ("trailing comma", Some(found @ '}')) => {
                format!("invalid character {found:?} looking for beginning of object key string")
            }
            ("expected value" | "trailing comma", Some(found)) => {
                format!("invalid character {found:?} looking for beginning of value")
            }
            ("recursion limit exceeded", _) => {
                "JSON is nested more than 127 levels deep; flatten the transaction or use gRPC"
                    .to_owned()
            }
            _ => format!("invalid JSON: {text:.MAX_QUOTED_CHARS$}"),
        }
    }
}

/// Appends the fields of one JSON object.
struct MessageVisitor<'a> {
    input: &'a Input<'a>,
    descriptor: &'a MessageDescriptor,
    out: &'a mut Vec<u8>,
}

impl<'de> Visitor<'de> for MessageVisitor<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "an object for {}", self.descriptor.name())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        let Self { input, descriptor, out } = self;
        let mut seen_fields = Vec::new();
        let mut seen_oneofs = Vec::new();
        while let Some(key) = map.next_key::<&RawValue>()? {
            let name = scalar::string(key.get()).unwrap_or_default();
            let field = descriptor.get_field_by_name(&name);
            let Some(field) = field.or_else(|| descriptor.get_field_by_json_name(&name)) else {
                map.next_value::<IgnoredAny>()?;
                continue;
            };
            if seen_fields.contains(&field.number()) {
                return Err(input.fail(format!("{}: duplicate field {key}", input.position(key))));
            }
            seen_fields.push(field.number());
            let start = out.len();
            map.next_value_seed(FieldVisitor(ValueSeed { input, field: &field, out }))?;
            if out.len() > start
                && let Some(oneof) = field.containing_oneof()
            {
                if seen_oneofs.contains(&oneof) {
                    let at = input.position(key);
                    let oneof = oneof.full_name();
                    let message =
                        format!("{at}: error parsing {key}, oneof {oneof} is already set");
                    return Err(input.fail(message));
                }
                seen_oneofs.push(oneof);
            }
        }
        Ok(())
    }
}

/// Appends a field given as `null`, one value, or an array of values.
struct FieldVisitor<'a>(ValueSeed<'a>);

impl<'de> DeserializeSeed<'de> for FieldVisitor<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, parser: D) -> Result<(), D::Error> {
        parser.deserialize_option(self)
    }
}

impl<'de> Visitor<'de> for FieldVisitor<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "an array for {}", self.0.field.name())
    }

    fn visit_none<E>(self) -> Result<(), E> {
        Ok(())
    }

    fn visit_some<D: Deserializer<'de>>(self, parser: D) -> Result<(), D::Error> {
        if self.0.field.is_list() {
            parser.deserialize_seq(self)
        } else {
            self.0.deserialize(parser)
        }
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        let ValueSeed { input, field, out } = self.0;
        while items.next_element_seed(ValueSeed { input, field, out })?.is_some() {}
        Ok(())
    }
}

/// Appends one value of a field.
struct ValueSeed<'a> {
    input: &'a Input<'a>,
    field: &'a FieldDescriptor,
    out: &'a mut Vec<u8>,
}

impl<'de> DeserializeSeed<'de> for ValueSeed<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, parser: D) -> Result<(), D::Error> {
        let Self { input, field, out } = self;
        if let Kind::Message(descriptor) = &field.kind() {
            let mut nested = Vec::new();
            parser.deserialize_map(MessageVisitor { input, descriptor, out: &mut nested })?;
            write::bytes(out, field.number(), &nested);
            return Ok(());
        }
        let value: &RawValue = de::Deserialize::deserialize(parser)?;
        scalar::append(out, field, value.get()).map_err(|kind| {
            let at = input.position(value);
            let name = field.json_name();
            let token = value.get();
            input.fail(format!(
                "{at}: invalid value for {kind} field {name}: {token:.MAX_QUOTED_CHARS$}"
            ))
        })
    }
}
