//! Writes byte strings to JSON without loss.
//!
//! UTF-8 becomes a string under the plain name, such as `key`. Other bytes become base64 under
//! the name with `_b64` appended.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde::Serializer;
use serde_json::Value;

/// Returns the name and value of the JSON field that represents `bytes`.
pub(crate) fn member(name: &str, bytes: &[u8]) -> (String, Value) {
    match str::from_utf8(bytes) {
        Ok(text) => (name.to_owned(), text.into()),
        Err(_) => (format!("{name}_b64"), BASE64_STANDARD.encode(bytes).into()),
    }
}

/// Serializes a flattened field as `key` or `key_b64`.
pub(crate) fn key<S: Serializer>(bytes: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map([member("key", bytes)])
}

/// Serializes a flattened field as `name` or `name_b64`.
pub(crate) fn name<S: Serializer>(bytes: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map([member("name", bytes)])
}
