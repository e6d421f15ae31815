//! Finds the defects that remain possible in a value that decodes.
//!
//! The API server fails to list a resource if one object has the wrong kind or a field of the wrong
//! type. It lists an object whose name differs from its key, but cannot update or delete it.

use std::sync::LazyLock;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use regex::Regex;
use serde_json::Value;

use super::schema::{Element, Field, Rule, SCHEMA, Shape};
use super::{ObjectKey, ResourceName};

static VERSION: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"(^|/)v[1-9][0-9]*((alpha|beta)[0-9]+)?$").expect("it is valid"));

pub(super) static QUANTITY: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^ *[+-]?[0-9]*\.?[0-9]*([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)? *$")
        .expect("it is valid")
});

/// Why the API server cannot use a decoded object. Messages never quote an object's data.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Defect {
    #[error("the object is damaged: its apiVersion or kind does not belong to this resource")]
    Kind,
    #[error("the object is damaged: its name or namespace differs from its key")]
    Name,
    #[error("the object is damaged: field {field} of {message} has an invalid value")]
    Value { message: &'static str, field: &'static str },
}

/// Checks a decoded object against its key and against the field table.
pub(crate) fn validate(key: &ObjectKey<'_>, object: &Value) -> Result<(), Defect> {
    let text = |pointer| object.pointer(pointer).and_then(Value::as_str).unwrap_or_default();
    let (api_version, kind) = (text("/apiVersion"), text("/kind"));
    if key.is_api_object() {
        let belongs = match key.group {
            Some(group) => api_version.as_bytes().starts_with(&[group, b"/"].concat()),
            None => ResourceName::new(kind).matches(key) && VERSION.is_match(api_version),
        };
        if !belongs {
            return Err(Defect::Kind);
        }
        // Aggregated API servers can put more segments before the namespace.
        let path = [b"/", key.namespace.unwrap_or_default(), b"/", key.name].concat();
        let name = match text("/metadata/namespace") {
            "" => format!("/{}", text("/metadata/name")),
            namespace => format!("/{namespace}/{}", text("/metadata/name")),
        };
        if !path.ends_with(name.as_bytes()) {
            return Err(Defect::Name);
        }
    }
    match SCHEMA.kind(api_version, kind) {
        Some(message) => check_message(message, object),
        None => check_message(SCHEMA.object_meta, &object["metadata"]),
    }
}

/// The decoder has already limited the depth of `value`.
fn check_message(index: usize, value: &Value) -> Result<(), Defect> {
    let message = SCHEMA.message(index);
    for field in &message.fields {
        let member = if field.rule == Rule::Inline { value } else { &value[field.name] };
        if !is_valid(field, member)? {
            return Err(Defect::Value { message: message.name, field: field.name });
        }
    }
    Ok(())
}

fn is_valid(field: &Field, value: &Value) -> Result<bool, Defect> {
    match (field.shape, value) {
        (_, Value::Null) => Ok(true),
        (Shape::Value | Shape::Pointer, _) => are_valid(field.element, [value]),
        (Shape::List, Value::Array(items)) => are_valid(field.element, items),
        (Shape::Map, Value::Object(members)) => are_valid(field.element, members.values()),
        _ => Ok(false),
    }
}

fn are_valid<'v>(
    element: Element,
    values: impl IntoIterator<Item = &'v Value>,
) -> Result<bool, Defect> {
    for value in values {
        let valid = match (element, value) {
            (Element::Json | Element::Union(_), _) | (_, Value::Null) => true,
            (Element::Message(index), Value::Object(_)) => {
                check_message(index, value)?;
                true
            }
            (Element::Wrapper(index), _) => is_valid(SCHEMA.wrapped_field(index), value)?,
            (Element::Bool, _) => value.is_boolean(),
            (Element::Int32 | Element::Int64, _) => value.is_i64(),
            (Element::Unsigned, _) => value.is_u64(),
            (Element::IntOrString, _) => value.is_i64() || value.is_string(),
            (Element::String | Element::Time | Element::MicroTime, _) => value.is_string(),
            (Element::Bytes, Value::String(text)) => BASE64_STANDARD.decode(text).is_ok(),
            (Element::Quantity, Value::String(text)) => QUANTITY.is_match(text),
            (Element::Float | Element::Quantity, _) => value.is_number(),
            (Element::Bytes | Element::Message(_), _) => false,
        };
        if !valid {
            return Ok(false);
        }
    }
    Ok(true)
}
