//! Recognizes the values that editing or renaming would make unreadable for the API server.

use serde_json::Value;

use super::{ObjectKey, cbor, encryption, protobuf};

/// Describes a Kubernetes value that is not text.
pub(crate) fn opaque_format(value: &[u8]) -> Option<&'static str> {
    let formats = [
        (protobuf::MAGIC, "a Kubernetes object in protobuf"),
        (cbor::MAGIC, "a Kubernetes object in CBOR"),
        (encryption::MAGIC, "an encrypted Kubernetes object"),
    ];
    formats.into_iter().find(|(magic, _)| value.starts_with(magic)).map(|(_, format)| format)
}

/// Returns the kind, namespace and name of an object that the API server stores as JSON.
///
/// Under a custom root, the UID distinguishes a stored object from a manifest.
pub(crate) fn json_identity(key: &[u8], value: &[u8]) -> Option<[Value; 3]> {
    let object: Value = serde_json::from_slice(value).ok()?;
    let (kind, metadata) = (&object["kind"], &object["metadata"]);
    let is_stored = ObjectKey::parse(key).is_some() || metadata["uid"].is_string();
    (is_stored && object["apiVersion"].is_string() && kind.is_string())
        .then(|| [kind, &metadata["namespace"], &metadata["name"]].map(Value::clone))
}
