//! Converts an object to the form that the API server stores, by walking the field table.
//!
//! The encoder writes only the fields that the object has. Go also writes every zero scalar and
//! struct, and reads a missing one as zero, so both forms give the API server the same object.
//! Writing the zeros would add the fields of other releases, and alpha APIs reuse field numbers.

use std::fmt;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use prost::encoding::{WireType, encode_key, encode_varint};
use serde_json::{Map, Value};

use super::field_types::QUANTITY;
use super::protobuf::MAGIC;
use super::schema::{Element, Field, Rule, SCHEMA, Shape};
use super::secret::find_masked;
use crate::base::calendar::Timestamp;

/// Returns whether the objects of an API group in the field table are written as JSON.
///
/// A cluster can serve OpenShift's kinds as custom resources, whose storage cannot read protobuf.
/// OpenShift's own API servers use Kubernetes' default storage codec, which reads both formats.
fn is_json_group(group: &str) -> bool {
    matches!(group, "apiextensions.k8s.io" | "apiregistration.k8s.io")
        || group.ends_with(".openshift.io")
}

/// Why an object has no stored form. Messages never quote a field's value.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ObjectEncodeError {
    #[error("the document is not a Kubernetes object: it needs apiVersion and kind")]
    NoKind,
    #[error("kind: unknown kind {0}")]
    UnknownKind(String),
    #[error("{0}: unknown field")]
    UnknownField(String),
    #[error("{path}: expected {expected}, found {found}")]
    WrongType { path: String, expected: &'static str, found: &'static str },
    #[error("{0}: the value is masked")]
    Masked(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum StoredAs {
    Protobuf,
    Json,
    /// JSON without a schema, so only the metadata was checked.
    CustomResource,
}

/// Returns a stored form of `object` that the API server can read, without encryption.
pub(crate) fn encode(object: &Value) -> Result<(Vec<u8>, StoredAs), ObjectEncodeError> {
    let [api_version, _] = type_of(object)?;
    let group = api_version.split_once('/').map_or("", |(group, _)| group);
    let json = || format!("{object}\n").into_bytes();
    // The group of a custom resource always has a dot.
    if group.contains('.') && !SCHEMA.has_group(group) {
        let encoder = Encoder { documents: &[] };
        let metadata = Element::Message(SCHEMA.object_meta);
        let path = Path::Root;
        encoder.element(1, metadata, &object["metadata"], &path.member("metadata"), &mut vec![])?;
        return Ok((json(), StoredAs::CustomResource));
    }
    let protobuf = encode_protobuf(object, &[])?;
    if is_json_group(group) {
        return Ok((json(), StoredAs::Json));
    }
    Ok((protobuf, StoredAs::Protobuf))
}

/// An embedded JSON or CBOR document, and its stored bytes.
pub(super) type Document = (Value, Vec<u8>);

/// Encodes a built-in object. An embedded document that is in `documents` gets those bytes.
pub(super) fn encode_protobuf(
    object: &Value,
    documents: &[Document],
) -> Result<Vec<u8>, ObjectEncodeError> {
    let [api_version, kind] = type_of(object)?;
    let unknown = || ObjectEncodeError::UnknownKind(format!("{kind:?} in {api_version:?}"));
    let index = SCHEMA.kind(api_version, kind).ok_or_else(unknown)?;
    if let Some((parents, name)) = find_masked(object) {
        return Err(ObjectEncodeError::Masked(format!("{parents}{}", Step(name))));
    }
    let members = object.as_object().ok_or(ObjectEncodeError::NoKind)?;
    let body = Encoder { documents }.message(index, members, &Path::Root)?;
    let mut type_meta = Vec::new();
    put_bytes(1, api_version.as_bytes(), &mut type_meta);
    put_bytes(2, kind.as_bytes(), &mut type_meta);
    let mut out = MAGIC.to_vec();
    for (number, bytes) in (1..).zip([&type_meta[..], &body, &[], &[]]) {
        put_bytes(number, bytes, &mut out);
    }
    Ok(out)
}

fn type_of(object: &Value) -> Result<[&str; 2], ObjectEncodeError> {
    let text =
        |name| object[name].as_str().filter(|it| !it.is_empty()).ok_or(ObjectEncodeError::NoKind);
    Ok([text("apiVersion")?, text("kind")?])
}

/// The position of a value in its object, such as `spec.containers[0].name`.
#[derive(Clone, Copy)]
pub(super) enum Path<'a> {
    Root,
    Member(&'a Path<'a>, &'a str),
    Item(&'a Path<'a>, usize),
}

impl<'a> Path<'a> {
    pub(super) fn member(&'a self, name: &'a str) -> Self {
        Self::Member(self, name)
    }

    fn expected(&self, expected: &'static str, value: &Value) -> ObjectEncodeError {
        let found = match value {
            Value::Null => "null",
            Value::Bool(_) => "a boolean",
            Value::Number(_) if expected.contains("integer") => "another number",
            Value::Number(_) => "a number",
            Value::String(_) if expected.contains("such as") => "another string",
            Value::String(_) => "a string",
            Value::Array(_) => "a list",
            Value::Object(_) => "a map",
        };
        ObjectEncodeError::WrongType { path: self.to_string(), expected, found }
    }
}

impl fmt::Display for Path<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Root => Ok(()),
            Self::Member(Self::Root, name) => write!(f, "{}", name.escape_debug()),
            Self::Member(parent, name) => write!(f, "{parent}{}", Step(name)),
            Self::Item(parent, index) => write!(f, "{parent}[{index}]"),
        }
    }
}

/// The name of a member, as it follows its parent in a path.
struct Step<'a>(&'a str);

impl fmt::Display for Step<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let is_plain = self.0.chars().all(|it| it.is_ascii_alphanumeric() || "#$-_".contains(it));
        if is_plain { write!(f, ".{}", self.0) } else { write!(f, "[{:?}]", self.0) }
    }
}

/// Returns whether a message, or one that is inline in it, has a field of this name.
fn has_field(index: usize, name: &str) -> bool {
    SCHEMA.message(index).fields.iter().any(|field| match (field.rule, field.element) {
        (Rule::Inline, Element::Message(inline)) => has_field(inline, name),
        _ => field.name == name,
    })
}

/// The parsers of JSON and YAML limit the depth of its recursion.
struct Encoder<'a> {
    documents: &'a [Document],
}

impl Encoder<'_> {
    fn message(
        &self,
        index: usize,
        members: &Map<String, Value>,
        path: &Path<'_>,
    ) -> Result<Vec<u8>, ObjectEncodeError> {
        // Protobuf stores the type only in the envelope. JSON also has it in an embedded object,
        // such as a claim template.
        let is_type = |name: &str| matches!(name, "apiVersion" | "kind") && SCHEMA.is_kind(index);
        match members.keys().find(|name| !has_field(index, name) && !is_type(name)) {
            Some(name) => Err(ObjectEncodeError::UnknownField(path.member(name).to_string())),
            None => self.fields(index, members, path),
        }
    }

    /// Encodes those `members` that belong to the message.
    fn fields(
        &self,
        index: usize,
        members: &Map<String, Value>,
        path: &Path<'_>,
    ) -> Result<Vec<u8>, ObjectEncodeError> {
        let mut out = Vec::new();
        for field in &SCHEMA.message(index).fields {
            if let (Rule::Inline, Element::Message(inline)) = (field.rule, field.element) {
                if members.keys().any(|name| has_field(inline, name)) {
                    put_bytes(field.number, &self.fields(inline, members, path)?, &mut out);
                }
            } else if let Some(value) = members.get(field.name) {
                self.field(field, value, &path.member(field.name), &mut out)?;
            }
        }
        Ok(out)
    }

    fn field(
        &self,
        field: &Field,
        value: &Value,
        path: &Path<'_>,
        out: &mut Vec<u8>,
    ) -> Result<(), ObjectEncodeError> {
        let Field { number, element, .. } = *field;
        let prints_null = matches!(element, Element::Time | Element::MicroTime | Element::Json);
        match (field.shape, value) {
            (Shape::Value, Value::Null) if prints_null => put_bytes(number, &[], out),
            // Omit any other null. An empty message would set a pointer, and so make
            // `deletionTimestamp: null` a deletion.
            (_, Value::Null) => {}
            (Shape::Value | Shape::Pointer, _) => {
                self.element(number, element, value, path, out)?
            }
            (Shape::List, Value::Array(items)) => {
                for (index, item) in items.iter().enumerate() {
                    self.element(number, element, item, &Path::Item(path, index), out)?;
                }
            }
            (Shape::Map, Value::Object(members)) => {
                for (name, member) in members {
                    let mut entry = Vec::new();
                    put_bytes(1, name.as_bytes(), &mut entry);
                    match (element, member) {
                        // Go reads a null as the zero value, and keeps the entry.
                        (Element::String | Element::Bytes | Element::Quantity, Value::Null) => {
                            put_bytes(2, &[], &mut entry);
                        }
                        _ => self.element(2, element, member, &path.member(name), &mut entry)?,
                    }
                    put_bytes(number, &entry, out);
                }
            }
            (Shape::List, _) => return Err(path.expected("a list", value)),
            (Shape::Map, _) => return Err(path.expected("a map", value)),
        }
        Ok(())
    }

    fn element(
        &self,
        number: u32,
        element: Element,
        value: &Value,
        path: &Path<'_>,
        out: &mut Vec<u8>,
    ) -> Result<(), ObjectEncodeError> {
        let mut body = Vec::new();
        match (element, value) {
            (Element::Message(index), Value::Object(members)) => {
                body = self.message(index, members, path)?;
            }
            (Element::Wrapper(index), _) => {
                self.field(SCHEMA.wrapped_field(index), value, path, &mut body)?;
            }
            (Element::Union(index), _) => {
                for field in &SCHEMA.message(index).fields {
                    if matches!((field.shape, value), (Shape::Value, Value::Object(_))) {
                        // Go sets `Allows` if `additionalProperties` is a schema.
                        put_int(field.number, 1, &mut body);
                    } else if field.is_alternative_for(value) {
                        self.field(field, value, path, &mut body)?;
                    }
                }
                if body.is_empty() && !value.as_array().is_some_and(Vec::is_empty) {
                    return Err(path.expected(describe(element), value));
                }
            }
            (Element::Json | Element::Time | Element::MicroTime, Value::Null) => {}
            (Element::Json, _) => match self.documents.iter().find(|(known, _)| known == value) {
                Some((_, stored)) => put_bytes(1, stored, &mut body),
                None => put_bytes(1, go_json(value).as_bytes(), &mut body),
            },
            _ => {
                return put_leaf(number, element, value, out)
                    .ok_or_else(|| path.expected(describe(element), value));
            }
        }
        put_bytes(number, &body, out);
        Ok(())
    }
}

/// Writes an element that needs no table lookup. Returns `None` if `value` does not fit its type.
fn put_leaf(number: u32, element: Element, value: &Value, out: &mut Vec<u8>) -> Option<()> {
    let int32 = || i32::try_from(value.as_i64()?).ok().map(i64::from);
    let mut body = Vec::new();
    match element {
        Element::Bool => put_int(number, value.as_bool()?.into(), out),
        Element::Int32 => put_int(number, int32()?, out),
        Element::Int64 => put_int(number, value.as_i64()?, out),
        // Every unsigned field in the table has 32 bits.
        Element::Unsigned => put_int(number, u32::try_from(value.as_u64()?).ok()?.into(), out),
        Element::Float => prost::encoding::double::encode(number, &value.as_f64()?, out),
        Element::String => put_bytes(number, value.as_str()?.as_bytes(), out),
        Element::Bytes => {
            let text = value.as_str()?.replace(['\r', '\n'], "");
            put_bytes(number, &BASE64_STANDARD.decode(text).ok()?, out);
        }
        Element::Time | Element::MicroTime => {
            let time = Timestamp::parse_rfc3339(value.as_str()?)?;
            let nanoseconds = time.subsec_nanos();
            let is_exact = element == Element::MicroTime && nanoseconds.is_multiple_of(1000);
            if nanoseconds != 0 && !is_exact {
                return None;
            }
            put_int(1, time.unix_seconds(), &mut body);
            put_int(2, nanoseconds.into(), &mut body);
            put_bytes(number, &body, out);
        }
        Element::Quantity => {
            let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            let has_number = text.trim_start_matches(['+', '-', '.']).starts_with(char::is_numeric);
            // Reject spaces, because only Go's JSON decoder removes them.
            let is_valid = has_number && !text.contains(' ') && QUANTITY.is_match(&text);
            if !is_valid {
                return None;
            }
            put_bytes(1, text.as_bytes(), &mut body);
            put_bytes(number, &body, out);
        }
        Element::IntOrString => {
            let text = value.as_str();
            put_int(1, text.is_some().into(), &mut body);
            put_int(2, if text.is_some() { 0 } else { int32()? }, &mut body);
            put_bytes(3, text.unwrap_or_default().as_bytes(), &mut body);
            put_bytes(number, &body, out);
        }
        Element::Json | Element::Wrapper(_) | Element::Message(_) | Element::Union(_) => {
            return None;
        }
    }
    Some(())
}

pub(super) fn describe(element: Element) -> &'static str {
    match element {
        Element::String => "a string",
        Element::Bytes => "base64 such as dGV4dA==",
        Element::Bool => "true or false",
        Element::Int32 => "a 32-bit integer",
        Element::Int64 => "a 64-bit integer",
        Element::Unsigned => "an unsigned 32-bit integer",
        Element::Float => "a number",
        Element::Time => "a time in whole seconds, such as 2030-01-31T12:00:00Z",
        Element::MicroTime => "a time such as 2030-01-31T12:00:00.000000Z",
        Element::Quantity => "a quantity such as 500m or 2Gi",
        Element::IntOrString => "a 32-bit integer or a string",
        Element::Union(_) => "a schema",
        Element::Json | Element::Wrapper(_) | Element::Message(_) => "a map",
    }
}

/// Escapes the characters that Go's `encoding/json` escapes. A controller compares the bytes of a
/// ControllerRevision's data, and replaces its Pods if they differ.
fn go_json(value: &Value) -> String {
    let escape = |text: String, it: char| text.replace(it, &format!("\\u{:04x}", u32::from(it)));
    ['<', '>', '&', '\u{2028}', '\u{2029}'].into_iter().fold(value.to_string(), escape)
}

fn put_int(number: u32, int: i64, out: &mut Vec<u8>) {
    encode_key(number, WireType::Varint, out);
    encode_varint(int.cast_unsigned(), out);
}

pub(super) fn put_bytes(number: u32, bytes: &[u8], out: &mut Vec<u8>) {
    encode_key(number, WireType::LengthDelimited, out);
    encode_varint(bytes.len() as u64, out);
    out.extend(bytes);
}
