//! Hides `metadata.managedFields`, which is often longer than the rest of an object.

use serde_json::Value;

/// Removes `metadata.managedFields`, as kubectl does for display. Returns whether it was present.
pub(crate) fn hide_managed_fields(object: &mut Value) -> bool {
    let Some(Value::Object(metadata)) = object.get_mut("metadata") else { return false };
    let before = metadata.len();
    metadata.retain(|name, _| name != "managedFields");
    metadata.len() < before
}
