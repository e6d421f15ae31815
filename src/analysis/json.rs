//! Writes byte strings to JSON without loss.
//!
//! UTF-8 becomes a string under the plain name, such as `key`. Other bytes become base64 under
//! the name with `_b64` appended.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::Value;

/// Returns the name and value of the member that represents `bytes`.
pub(crate) fn member(name: &str, bytes: &[u8]) -> (String, Value) {
    match str::from_utf8(bytes) {
        Ok(text) => (name.to_owned(), text.into()),
        Err(_) => (format!("{name}_b64"), BASE64_STANDARD.encode(bytes).into()),
    }
}
