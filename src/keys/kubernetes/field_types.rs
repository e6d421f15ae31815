//! Finds the fields of a decoded object whose values do not fit the field table.

use std::sync::LazyLock;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use regex::Regex;
use serde_json::Value;

use super::encoder::{Path, describe};
use super::schema::{Element, Field, Rule, SCHEMA, Shape};
use crate::base::calendar::Timestamp;

pub(super) static QUANTITY: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^ *[+-]?[0-9]*\.?[0-9]*([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)? *$")
        .expect("it is valid")
});

/// Takes the position of an invalid value, and what it should be.
type Report<'a> = &'a mut dyn FnMut(&Path<'_>, &'static str);

/// The decoder has already limited the depth of `value`.
pub(super) fn check_message(index: usize, value: &Value, path: &Path<'_>, report: Report<'_>) {
    for field in &SCHEMA.message(index).fields {
        match field.rule {
            Rule::Inline => check_field(field, value, path, report),
            _ => check_field(field, &value[field.name], &path.member(field.name), report),
        }
    }
}

fn check_field(field: &Field, value: &Value, path: &Path<'_>, report: Report<'_>) {
    match (field.shape, value) {
        (_, Value::Null) => {}
        (Shape::Value | Shape::Pointer, _) => check_element(field.element, value, path, report),
        (Shape::List, Value::Array(items)) => {
            for (index, item) in items.iter().enumerate() {
                check_element(field.element, item, &Path::Item(path, index), report);
            }
        }
        (Shape::Map, Value::Object(members)) => {
            for (name, member) in members {
                check_element(field.element, member, &path.member(name), report);
            }
        }
        (Shape::List, _) => report(path, "a list"),
        (Shape::Map, _) => report(path, "a map"),
    }
}

fn check_element(element: Element, value: &Value, path: &Path<'_>, report: Report<'_>) {
    let is_valid = match (element, value) {
        (Element::Json, _) | (_, Value::Null) => true,
        (Element::Union(index), _) => {
            match SCHEMA.message(index).fields.iter().find(|it| it.is_alternative_for(value)) {
                Some(field) => return check_field(field, value, path, report),
                None => false,
            }
        }
        (Element::Message(index), Value::Object(_)) => {
            return check_message(index, value, path, report);
        }
        (Element::Wrapper(index), _) => {
            return check_field(SCHEMA.wrapped_field(index), value, path, report);
        }
        (Element::Bool, _) => value.is_boolean(),
        (Element::Int32 | Element::Int64, _) => value.is_i64(),
        (Element::Unsigned, _) => value.is_u64(),
        (Element::IntOrString, _) => value.is_i64() || value.is_string(),
        (Element::String, _) => value.is_string(),
        (Element::Time | Element::MicroTime, _) => {
            value.as_str().and_then(Timestamp::parse_rfc3339).is_some()
        }
        (Element::Bytes, Value::String(text)) => BASE64_STANDARD.decode(text).is_ok(),
        (Element::Quantity, Value::String(text)) => QUANTITY.is_match(text),
        (Element::Float | Element::Quantity, _) => value.is_number(),
        (Element::Bytes | Element::Message(_), _) => false,
    };
    if !is_valid {
        report(path, describe(element));
    }
}
