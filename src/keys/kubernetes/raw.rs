//! Reads protobuf fields without a schema.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Map, Value, json};

use super::DecodeError;
use crate::pb::wire::{self, Wire};

/// Bytes below this many unknown messages are not parsed further.
const MAX_GUESSED_DEPTH: usize = 16;

/// Returns whether a member's name has the form of an unknown field, such as `#12`.
pub(super) fn is_numbered(name: &str) -> bool {
    name.strip_prefix('#').is_some_and(|number| number.parse::<u32>().is_ok())
}

/// A field's value as it appears on the wire.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Raw<'a> {
    Varint(u64),
    Fixed64([u8; 8]),
    Bytes(&'a [u8]),
    /// A wire type that Kubernetes does not use.
    Other(&'a [u8]),
}

impl Raw<'_> {
    /// The wire format does not distinguish text, messages and bytes, so this picks what fits.
    fn guess(self, depth: usize) -> Value {
        let binary = |bytes: &[u8]| json!({"base64": BASE64_STANDARD.encode(bytes)});
        let bytes = match self {
            Self::Varint(int) => return int.cast_signed().into(),
            Self::Fixed64(bytes) => return binary(&bytes),
            Self::Other(bytes) => return binary(bytes),
            Self::Bytes(bytes) => bytes,
        };
        let is_binary = |c: char| c.is_control() && !c.is_ascii_whitespace();
        let text = str::from_utf8(bytes).ok().filter(|text| !text.contains(is_binary));
        // A newline is also the tag of field 1.
        if text.is_none_or(|text| text.starts_with('\n'))
            && depth < MAX_GUESSED_DEPTH
            && let Ok(fields) = RawFields::parse(bytes)
        {
            let members = fields.numbers().map(|number| fields.guess(number, depth + 1));
            return members.collect::<Map<_, _>>().into();
        }
        text.map_or_else(|| binary(bytes), Value::from)
    }
}

/// The fields of one message, sorted by number. Repeated fields keep their order.
pub(super) struct RawFields<'a>(Vec<(u32, Raw<'a>)>);

impl<'a> RawFields<'a> {
    pub(super) fn parse(bytes: &'a [u8]) -> Result<Self, wire::Bad> {
        let mut wire = Wire::new(bytes);
        let mut fields = Vec::new();
        while let Some(tag) = wire.tag()? {
            let raw = match tag.wire {
                wire::VARINT => Raw::Varint(wire.varint()?),
                wire::BYTES => Raw::Bytes(wire.bytes(tag)?),
                other => {
                    let skipped = wire.skip(tag)?;
                    match skipped.last_chunk() {
                        Some(bytes) if other == wire::FIXED64 => Raw::Fixed64(*bytes),
                        _ => Raw::Other(skipped),
                    }
                }
            };
            fields.push((tag.number, raw));
        }
        fields.sort_by_key(|(number, _)| *number);
        Ok(Self(fields))
    }

    pub(super) fn all(&self, number: u32) -> impl Iterator<Item = Raw<'a>> {
        let start = self.0.partition_point(|field| field.0 < number);
        self.0.iter().skip(start).take_while(move |field| field.0 == number).map(|field| field.1)
    }

    /// Returns each field number once.
    pub(super) fn numbers(&self) -> impl Iterator<Item = u32> {
        self.0.chunk_by(|a, b| a.0 == b.0).filter_map(|fields| Some(fields.first()?.0))
    }

    pub(super) fn bytes(&self, number: u32) -> Result<&'a [u8], DecodeError> {
        match self.all(number).last() {
            Some(Raw::Bytes(bytes)) => Ok(bytes),
            Some(_) => Err(DecodeError::WireType),
            None => Ok(&[]),
        }
    }

    pub(super) fn text(&self, number: u32) -> Result<String, DecodeError> {
        Ok(String::from_utf8_lossy(self.bytes(number)?).into_owned())
    }

    pub(super) fn int(&self, number: u32) -> Result<i64, DecodeError> {
        match self.all(number).last() {
            Some(Raw::Varint(int)) => Ok(int.cast_signed()),
            Some(_) => Err(DecodeError::WireType),
            None => Ok(0),
        }
    }

    /// Converts a field of unknown type to a member named `#NUMBER`.
    pub(super) fn numbered(&self, number: u32) -> (String, Value) {
        self.guess(number, 0)
    }

    fn guess(&self, number: u32, depth: usize) -> (String, Value) {
        let mut values: Vec<_> = self.all(number).map(|raw| raw.guess(depth)).collect();
        (format!("#{number}"), if values.len() == 1 { values.remove(0) } else { values.into() })
    }
}
