//! Recognizes the values that an API server has stored.

use serde_json::Value;

use super::validate::is_stored_object;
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

impl<'k> ObjectKey<'k> {
    /// Like [`ObjectKey::parse`], but only for a value in one of the API server's formats.
    ///
    /// Service registries also keep their keys under `/registry/`.
    pub(crate) fn of_stored(key: &'k [u8], value: &[u8]) -> Option<Self> {
        let object = Self::parse(key)?;
        (opaque_format(value).is_some() || typed_json(value).is_some()).then_some(object)
    }
}

/// Parses an object that the API server stores as JSON.
pub(crate) fn json_object(key: &[u8], value: &[u8]) -> Option<Value> {
    typed_json(value).filter(|object| is_stored_object(key, object))
}

fn typed_json(value: &[u8]) -> Option<Value> {
    let object: Value = serde_json::from_slice(value).ok()?;
    (object["apiVersion"].is_string() && object["kind"].is_string()).then_some(object)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kubernetes_data_needs_both_the_key_and_the_value() {
        for (value, is_object) in [
            (&b"k8s\0\n\x09\n\x02v1"[..], true),
            (b"\xd9\xd9\xf7\xa0", true),
            (b"k8s:enc:aescbc:v1:key:x", true),
            (br#"{"kind":"Widget","apiVersion":"example.test/v1"}"#, true),
            (br#"{"kind":"grpc","address":"10.0.0.1:80"}"#, false),
            (br#"["apiVersion","kind"]"#, false),
            (b"10.0.0.1:80", false),
            (b"", false),
        ] {
            let text = value.escape_ascii();
            assert_eq!(
                ObjectKey::of_stored(b"/registry/pods/shop/web", value).is_some(),
                is_object,
                "{text}"
            );
            assert_eq!(ObjectKey::of_stored(b"/templates/pods/web", value), None, "{text}");
        }
    }
}
