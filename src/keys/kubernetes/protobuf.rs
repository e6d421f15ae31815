//! Converts protobuf objects to JSON by walking the field table.
//!
//! ```text
//! envelope    1 { 1 apiVersion, 2 kind }    2 object
//! ```
//!
//! Go encodes a pointer only if it is set, and every other scalar or struct even if it is zero.
//! A missing scalar or struct therefore means that the writer's release did not have the field.

use std::collections::BTreeSet;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Map, Value, json};

use super::cbor;
use super::decoder::{DecodeError, DecodeWarning, MAX_DEPTH};
use super::raw::{Raw, RawFields};
use super::schema::{Element, Field, Rule, SCHEMA, Shape};
use crate::base::calendar;
use crate::pb::wire::{self, Wire};

pub(super) const MAGIC: &[u8] = b"k8s\0";

/// Go's zero time, 0001-01-01, in Unix seconds.
const ZERO_TIME: i64 = -62_135_596_800;

/// Decodes the bytes that follow [`MAGIC`].
pub(super) fn decode(
    bytes: &[u8],
    warnings: &mut BTreeSet<DecodeWarning>,
) -> Result<Value, DecodeError> {
    let envelope = RawFields::parse(bytes)?;
    let type_meta = RawFields::parse(envelope.bytes(1)?)?;
    let (api_version, kind) = (type_meta.text(1)?, type_meta.text(2)?);
    if kind.is_empty() {
        return Err(DecodeError::NoKind);
    }
    let body = envelope.bytes(2)?;
    let mut walker = Walker { warnings, depth: 0 };
    let mut object = match SCHEMA.kind(&api_version, &kind) {
        Some(message) => walker.message(message, body)?.json,
        None => {
            walker.warnings.insert(DecodeWarning::UnknownKind(format!("{api_version} {kind}")));
            unknown_kind(&RawFields::parse(body)?)
        }
    };
    if let Value::Object(members) = &mut object {
        members.insert("apiVersion".into(), api_version.into());
        members.insert("kind".into(), kind.into());
    }
    Ok(object)
}

/// Shows the metadata by name, if field 1 has its form, and the other fields by number.
fn unknown_kind(fields: &RawFields<'_>) -> Value {
    let mut warnings = BTreeSet::new();
    let mut walker = Walker { warnings: &mut warnings, depth: 0 };
    let metadata = fields.bytes(1).and_then(|bytes| walker.message(SCHEMA.object_meta, bytes));
    let is_damaged = warnings.iter().any(DecodeWarning::is_damage);
    let mut metadata = if is_damaged { None } else { metadata.ok() };
    let mut object = Map::new();
    for number in fields.numbers() {
        if number == 1
            && let Some(metadata) = metadata.take()
        {
            object.insert("metadata".to_owned(), metadata.json);
        } else {
            object.extend([fields.numbered(number)]);
        }
    }
    object.into()
}

/// A converted value, and whether Go considers it the zero value of its type.
struct Converted {
    json: Value,
    zero: bool,
}

impl Converted {
    fn new(json: impl Into<Value>) -> Self {
        let json = json.into();
        let zero = json.is_null() || json == false || json == "" || json.as_f64() == Some(0.0);
        Self { json, zero }
    }
}

struct Walker<'w> {
    warnings: &'w mut BTreeSet<DecodeWarning>,
    depth: usize,
}

impl Walker<'_> {
    fn message(&mut self, index: usize, bytes: &[u8]) -> Result<Converted, DecodeError> {
        if self.depth == MAX_DEPTH {
            return Err(DecodeError::TooDeep);
        }
        let message = SCHEMA.message(index);
        let raw = RawFields::parse(bytes)?;
        let unknown = |number| DecodeWarning::UnknownField { message: message.name, number };
        let mut object = Map::new();
        let mut zero = true;
        for number in raw.numbers() {
            if message.fields.binary_search_by_key(&number, |field| field.number).is_err() {
                self.warnings.insert(unknown(number));
                object.extend([raw.numbered(number)]);
                zero = false;
            }
        }
        for field in &message.fields {
            self.depth += 1;
            let converted = self.field(field, &raw);
            self.depth -= 1;
            match converted {
                Ok(converted) => {
                    zero &= converted.as_ref().is_none_or(|converted| converted.zero);
                    insert(&mut object, field, converted);
                }
                Err(DecodeError::WireType) => {
                    // Alpha APIs have reused field numbers for other types.
                    self.warnings.insert(if message.name.contains("alpha") {
                        unknown(field.number)
                    } else {
                        DecodeWarning::WireType { message: message.name, field: field.name }
                    });
                    object.extend([raw.numbered(field.number)]);
                    zero = false;
                }
                Err(error) => return Err(error),
            }
        }
        Ok(Converted { json: object.into(), zero })
    }

    /// Returns `None` if the field is absent.
    fn field(
        &mut self,
        field: &Field,
        raw: &RawFields<'_>,
    ) -> Result<Option<Converted>, DecodeError> {
        let Some(last) = raw.all(field.number).last() else { return Ok(None) };
        let json = match field.shape {
            Shape::Value => return self.element(field.element, last).map(Some),
            Shape::Pointer => self.element(field.element, last)?.json,
            Shape::List => self.list(field.element, raw, field.number)?,
            Shape::Map => {
                let mut map = Map::new();
                for entry in raw.all(field.number) {
                    let Raw::Bytes(entry) = entry else { return Err(DecodeError::WireType) };
                    let entry = RawFields::parse(entry)?;
                    let value = entry.all(2).last().unwrap_or(Raw::Bytes(&[]));
                    map.insert(entry.text(1)?, self.element(field.element, value)?.json);
                }
                map.into()
            }
        };
        Ok(Some(Converted { json, zero: false }))
    }

    fn list(
        &mut self,
        element: Element,
        raw: &RawFields<'_>,
        number: u32,
    ) -> Result<Value, DecodeError> {
        let mut items = Vec::new();
        for item in raw.all(number) {
            match (element, item) {
                (Element::Bool | Element::Int32 | Element::Int64, Raw::Bytes(packed)) => {
                    let mut wire = Wire::new(packed);
                    while wire.at() < packed.len() {
                        items.push(self.element(element, Raw::Varint(wire.varint()?))?.json);
                    }
                }
                _ => items.push(self.element(element, item)?.json),
            }
        }
        Ok(items.into())
    }

    fn element(&mut self, element: Element, raw: Raw<'_>) -> Result<Converted, DecodeError> {
        match (element, raw) {
            (Element::Message(index), Raw::Bytes(bytes)) => self.message(index, bytes),
            (Element::Union(index), Raw::Bytes(bytes)) => {
                let mut message = self.message(index, bytes)?.json;
                let fields = message.as_object_mut().into_iter().flat_map(Map::values_mut);
                Ok(Converted::new(fields.rev().find(|field| !field.is_null()).map(Value::take)))
            }
            (Element::Wrapper(index), Raw::Bytes(bytes)) => {
                let field = SCHEMA.wrapped_field(index);
                let items = self.field(field, &RawFields::parse(bytes)?)?;
                let empty = if field.shape == Shape::Map { json!({}) } else { json!([]) };
                Ok(items.unwrap_or(Converted::new(empty)))
            }
            _ => leaf(element, raw).map(Converted::new),
        }
    }
}

/// Adds a field to its parent by the rules of Go's `encoding/json`.
fn insert(object: &mut Map<String, Value>, field: &Field, converted: Option<Converted>) {
    use Element::{Bool, Bytes, Float, Int32, Int64, String, Unsigned};
    let scalar = matches!(field.element, String | Bytes | Bool | Int32 | Int64 | Unsigned | Float);
    let nullable = field.shape != Shape::Value || field.element == Bytes;
    let json = match (field.rule, converted) {
        (Rule::Always, None) if nullable => Value::Null,
        (_, None) | (Rule::OmitZero, Some(Converted { zero: true, .. })) => return,
        (Rule::OmitEmpty, Some(Converted { zero: true, .. })) if scalar => return,
        (Rule::Inline, Some(Converted { json: Value::Object(members), .. })) => {
            return object.extend(members);
        }
        (_, Some(converted)) => converted.json,
    };
    object.insert(field.name.to_owned(), json);
}

/// Converts an element that needs no table lookup.
fn leaf(element: Element, raw: Raw<'_>) -> Result<Value, DecodeError> {
    Ok(match (element, raw) {
        (Element::Bool, Raw::Varint(int)) => (int != 0).into(),
        (Element::Int32, Raw::Varint(int)) => wire::low_32(int).cast_signed().into(),
        (Element::Int64, Raw::Varint(int)) => int.cast_signed().into(),
        (Element::Unsigned, Raw::Varint(int)) => int.into(),
        (Element::Float, Raw::Fixed64(bytes)) => f64::from_le_bytes(bytes).into(),
        (Element::String, Raw::Bytes(bytes)) => String::from_utf8_lossy(bytes).into(),
        (Element::Bytes, Raw::Bytes(bytes)) => BASE64_STANDARD.encode(bytes).into(),
        (Element::Time | Element::MicroTime, Raw::Bytes(bytes)) => {
            time(&RawFields::parse(bytes)?, element == Element::MicroTime)?
        }
        (Element::Quantity, Raw::Bytes([])) => "0".into(),
        (Element::Quantity, Raw::Bytes(bytes)) => RawFields::parse(bytes)?.text(1)?.into(),
        (Element::IntOrString, Raw::Bytes(bytes)) => {
            let fields = RawFields::parse(bytes)?;
            if fields.int(1)? == 0 { fields.int(2)?.into() } else { fields.text(3)?.into() }
        }
        (Element::Json, Raw::Bytes(bytes)) => decode_document(RawFields::parse(bytes)?.bytes(1)?)?,
        _ => return Err(DecodeError::WireType),
    })
}

/// Decodes the JSON or CBOR that a field embeds.
pub(super) fn decode_document(document: &[u8]) -> Result<Value, DecodeError> {
    if document.is_empty() {
        return Ok(Value::Null);
    }
    if document.starts_with(cbor::MAGIC) {
        return cbor::decode(document);
    }
    Ok(serde_json::from_slice(document)?)
}

fn time(fields: &RawFields<'_>, with_microseconds: bool) -> Result<Value, DecodeError> {
    let (seconds, nanoseconds) = (fields.int(1)?, fields.int(2)?);
    if fields.numbers().next().is_none() || seconds == ZERO_TIME {
        return Ok(Value::Null);
    }
    let ((year, month, day), hour, minute, second) = calendar::date_time(seconds);
    let fraction =
        if with_microseconds { format!(".{:06}", nanoseconds / 1000) } else { String::new() };
    Ok(format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}{fraction}Z").into())
}
