//! Turns the JSON of an engine or of kubectl into the types of `inspect` and `manifest`.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};
use serde_json::Value;

/// Returns `None` if a field has an unexpected type. serde's error would quote the field's value,
/// which can be a password.
pub(super) fn parse<T: DeserializeOwned>(mut document: Value) -> Option<T> {
    remove_nulls(&mut document);
    serde_json::from_value(document).ok()
}

/// Go writes `null` for an empty list or map. Without it, the field gets its default.
fn remove_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, field| !field.is_null());
            fields.values_mut().for_each(remove_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_nulls),
        _ => {}
    }
}

/// Reads a field of a hand-written file. A value of the wrong type counts as absent.
pub(super) fn or_default<'de, D, T>(field: D) -> Result<T, D::Error>
where
    D: Deserializer<'de>,
    T: DeserializeOwned + Default,
{
    Ok(serde_json::from_value(Value::deserialize(field)?).unwrap_or_default())
}

/// Reads a list of a hand-written file, and skips the items of the wrong type.
pub(super) fn valid_items<'de, D, T>(field: D) -> Result<Vec<T>, D::Error>
where
    D: Deserializer<'de>,
    T: DeserializeOwned,
{
    let items: Vec<Value> = or_default(field)?;
    Ok(items.into_iter().flat_map(serde_json::from_value).collect())
}

/// Reads a string that Go leaves empty if it has no value.
pub(super) fn non_empty<'de, D: Deserializer<'de>>(field: D) -> Result<Option<String>, D::Error> {
    Ok(Some(String::deserialize(field)?).filter(|text| !text.is_empty()))
}
