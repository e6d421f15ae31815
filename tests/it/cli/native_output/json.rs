//! Masks the fields of a JSON document, and indents it for a snapshot.

use serde_json::Value;

const WIDTH: usize = 100;

/// Replaces the value of each field with one of these names by its type.
pub(super) fn mask_fields(value: &mut Value, names: &[&str]) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| mask_fields(item, names)),
        Value::Object(fields) => {
            for (name, field) in fields {
                if names.contains(&name.as_str()) {
                    mask(field);
                } else {
                    mask_fields(field, names);
                }
            }
        }
        _ => {}
    }
}

/// An object keeps its field names, and an array keeps its first item.
fn mask(value: &mut Value) {
    match value {
        Value::Null => {}
        Value::Bool(_) => *value = "[boolean]".into(),
        Value::Number(_) => *value = "[number]".into(),
        Value::String(_) => *value = "[string]".into(),
        Value::Array(items) => {
            items.truncate(1);
            items.iter_mut().for_each(mask);
        }
        Value::Object(fields) => fields.values_mut().for_each(mask),
    }
}

/// Formats a value with one line for each item, unless the whole value fits on a line.
pub(super) fn indented(value: &Value, indent: usize) -> String {
    let nested = |item| indented(item, indent + 2);
    let (open, items, close): (_, Vec<_>, _) = match value {
        Value::Array(items) => ('[', items.iter().map(nested).collect(), ']'),
        Value::Object(fields) => {
            let field = |(name, item)| format!("{}: {}", serde_json::json!(name), nested(item));
            ('{', fields.iter().map(field).collect(), '}')
        }
        _ => return value.to_string(),
    };
    let line = items.join(", ");
    if indent + line.len() < WIDTH && !line.contains('\n') {
        return format!("{open}{line}{close}");
    }
    let margin = " ".repeat(indent);
    format!("{open}\n{margin}  {}\n{margin}{close}", items.join(&format!(",\n{margin}  ")))
}
