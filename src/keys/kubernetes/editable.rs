//! Proves that a protobuf object can be decoded and written back without loss.
//!
//! The proof compares the wire fields of the stored value with those of its encoding. A comparison
//! of decoded objects would miss what the decoder itself loses, such as bytes that are not UTF-8.

use std::collections::BTreeMap;

use serde_json::Value;

use super::encoder::{Document, ObjectEncodeError, Path, encode_protobuf};
use super::protobuf::{MAGIC, decode_document};
use super::raw::{Raw, RawFields};
use super::schema::{Element, Rule, SCHEMA, Shape};
use super::{DecodeError, DecodeWarning, ObjectDecoder};

/// Why an object cannot be written back completely.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NotEditable {
    #[error(transparent)]
    Decode(#[from] DecodeError),
    #[error(transparent)]
    Incomplete(#[from] DecodeWarning),
    #[error(transparent)]
    Encode(#[from] ObjectEncodeError),
    #[error("field {0} would not be written back as it is")]
    Lossy(String),
}

/// A protobuf object that the encoder reproduces.
#[derive(Debug)]
pub(crate) struct Editable {
    /// It has no `resourceVersion` unless one is stored. A Secret is not masked.
    pub(crate) object: Value,
    documents: Vec<Document>,
}

impl Editable {
    /// Returns `None` if the value is not an unencrypted protobuf object.
    pub(crate) fn open(key: &[u8], value: &[u8]) -> Result<Option<Self>, NotEditable> {
        if !value.starts_with(MAGIC) {
            return Ok(None);
        }
        let Some(mut decoded) = ObjectDecoder::default().decode(key, value, 0)? else {
            return Ok(None);
        };
        if let Some(warning) = decoded.warnings.pop_first() {
            return Err(warning.into());
        }
        let stored = Leaves::of(value)?;
        let this = Self { object: decoded.object, documents: stored.documents };
        let encoded = this.encode(&this.object)?;
        let [old, new] = [&stored.values, &Leaves::of(&encoded)?.values];
        match old.keys().chain(new.keys()).find(|path| old.get(*path) != new.get(*path)) {
            Some(path) => Err(NotEditable::Lossy(path.clone())),
            None => Ok(Some(this)),
        }
    }

    /// Encodes an edited object. An embedded document that did not change keeps its bytes.
    pub(crate) fn encode(&self, edited: &Value) -> Result<Vec<u8>, ObjectEncodeError> {
        encode_protobuf(edited, &self.documents)
    }
}

/// What Go reads from a value. A zero that Go cannot tell from a missing field is left out.
#[derive(Default)]
struct Leaves<'a> {
    /// By path. The decoder has already limited the depth.
    values: BTreeMap<String, Raw<'a>>,
    documents: Vec<Document>,
}

fn is_zero(raw: Raw<'_>) -> bool {
    matches!(raw, Raw::Varint(0) | Raw::Bytes([]))
}

impl<'a> Leaves<'a> {
    fn of(value: &'a [u8]) -> Result<Self, DecodeError> {
        let envelope = RawFields::parse(value.strip_prefix(MAGIC).unwrap_or_default())?;
        let type_meta = RawFields::parse(envelope.bytes(1)?)?;
        let index = SCHEMA.kind(&type_meta.text(1)?, &type_meta.text(2)?);
        let mut leaves = Self::default();
        leaves.numbered(&envelope, 3, &Path::Root.member("envelope"));
        leaves.message(index.ok_or(DecodeError::NoKind)?, envelope.bytes(2)?, &Path::Root)?;
        Ok(leaves)
    }

    /// Adds the fields from the number `first` on.
    fn numbered(&mut self, fields: &RawFields<'a>, first: u32, path: &Path<'_>) {
        for number in fields.numbers().filter(|number| *number >= first) {
            let raw = fields.all(number).last().filter(|raw| !is_zero(*raw));
            self.values.extend(raw.map(|raw| (format!("{path}.#{number}"), raw)));
        }
    }

    fn message(
        &mut self,
        index: usize,
        bytes: &'a [u8],
        path: &Path<'_>,
    ) -> Result<(), DecodeError> {
        let message = SCHEMA.message(index);
        let fields = RawFields::parse(bytes)?;
        for field in &message.fields {
            let member = if field.rule == Rule::Inline { *path } else { path.member(field.name) };
            for (position, raw) in fields.all(field.number).enumerate() {
                match (field.shape, raw) {
                    (Shape::Map, Raw::Bytes(entry)) => {
                        let entry = RawFields::parse(entry)?;
                        let name = entry.bytes(1)?.escape_ascii().to_string();
                        let value = entry.all(2).last().unwrap_or(Raw::Bytes(&[]));
                        self.element(field.element, value, true, &member.member(&name))?;
                    }
                    (Shape::List, _) => {
                        self.element(field.element, raw, true, &Path::Item(&member, position))?;
                    }
                    (shape, _) => {
                        self.element(field.element, raw, shape == Shape::Pointer, &member)?;
                    }
                }
            }
        }
        let last = message.fields.last().map_or(0, |field| field.number);
        self.numbered(&fields, last + 1, path);
        Ok(())
    }

    /// `has_presence` means that a zero differs from a missing element.
    fn element(
        &mut self,
        element: Element,
        raw: Raw<'a>,
        has_presence: bool,
        path: &Path<'_>,
    ) -> Result<(), DecodeError> {
        let mut own = Raw::Bytes(&[]);
        match (element, raw) {
            (
                Element::Message(it) | Element::Union(it) | Element::Wrapper(it),
                Raw::Bytes(bytes),
            ) => {
                self.message(it, bytes, path)?;
            }
            (Element::Time | Element::MicroTime, Raw::Bytes(bytes @ [_, ..])) => {
                let fields = RawFields::parse(bytes)?;
                // Go drops the digits beyond the precision of the type when it reads a time.
                let fraction = if element == Element::Time { 0 } else { fields.int(2)? / 1000 };
                for (unit, int) in [("seconds", fields.int(1)?), ("microseconds", fraction)] {
                    self.values.insert(format!("{path}.{unit}"), Raw::Varint(int.cast_unsigned()));
                }
                self.numbered(&fields, 3, path);
            }
            (Element::Json | Element::Quantity | Element::IntOrString, Raw::Bytes(bytes)) => {
                let fields = RawFields::parse(bytes)?;
                self.numbered(&fields, 1, path);
                if element == Element::Json {
                    let stored = fields.bytes(1)?;
                    self.documents.push((decode_document(stored)?, stored.to_vec()));
                }
            }
            _ => own = raw,
        }
        if has_presence || !is_zero(own) {
            self.values.insert(path.to_string(), own);
        }
        Ok(())
    }
}
