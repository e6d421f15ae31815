//! Recognizes the values that editing or renaming would make unreadable for the API server.

use serde_json::Value;

use super::validate::is_stored_object;
use super::{cbor, encryption, protobuf};

/// Describes a Kubernetes value that is not text.
pub(crate) fn opaque_format(value: &[u8]) -> Option<&'static str> {
    let formats = [
        (protobuf::MAGIC, "a Kubernetes object in protobuf"),
        (cbor::MAGIC, "a Kubernetes object in CBOR"),
        (encryption::MAGIC, "an encrypted Kubernetes object"),
    ];
    formats.into_iter().find(|(magic, _)| value.starts_with(magic)).map(|(_, format)| format)
}

/// Parses an object that the API server stores as JSON.
pub(crate) fn json_object(key: &[u8], value: &[u8]) -> Option<Value> {
    let object: Value = serde_json::from_slice(value).ok()?;
    let has_type = object["apiVersion"].is_string() && object["kind"].is_string();
    (has_type && is_stored_object(key, &object)).then_some(object)
}
