//! Detects the format of a stored value and decodes it.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use serde_json::Value;

use super::encoder::put_bytes;
use super::resource::is_built_in;
use super::schema::SCHEMA;
use super::{EncryptionKeyring, KeyName, ObjectKey, cbor, encryption, mask_secret, protobuf};
use crate::pb::wire;

/// The nesting limit for protobuf and CBOR. serde_json applies the same limit to JSON.
pub(super) const MAX_DEPTH: usize = 128;

/// Why a Kubernetes value could not be decoded. Messages never quote the value.
#[derive(Debug, thiserror::Error)]
pub(crate) enum DecodeError {
    #[error("invalid protobuf: {0}")]
    Protobuf(#[from] wire::Bad),
    #[error("invalid protobuf: a field has the wrong wire type")]
    WireType,
    #[error("invalid protobuf: the envelope has no kind")]
    NoKind,
    #[error("the value resembles a Kubernetes object, but its header is damaged")]
    Header,
    #[error("invalid JSON: {0}")]
    Json(#[from] serde_json::Error),
    #[error("invalid CBOR: {0}")]
    Cbor(&'static str),
    #[error("the object is nested more than {MAX_DEPTH} levels deep")]
    TooDeep,
    #[error("the Secret is not in a known format; use -w simple to print the stored bytes")]
    UnrecognizedSecret,
    #[error(
        "the value is encrypted by KMS provider {name}, which needs the cluster's key service; \
         read the object through the API server"
    )]
    Kms { name: String },
    #[error(
        "the value is encrypted with {provider} key {name}; \
         pass an --encryption-config file that contains this key"
    )]
    MissingKey { provider: String, name: String },
    #[error(
        "{provider} key {name} does not decrypt the value; \
         use the configuration that was active when the value was written"
    )]
    WrongKey { provider: String, name: String },
}

impl DecodeError {
    /// Returns whether the value stayed encrypted. Every other error means that it is damaged.
    pub(crate) fn is_encrypted(&self) -> bool {
        matches!(self, Self::Kms { .. } | Self::MissingKey { .. } | Self::WrongKey { .. })
    }
}

/// Why a decoded object has members that are named by field number.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, thiserror::Error)]
pub(crate) enum DecodeWarning {
    #[error("the object is damaged: field {field} of {message} has the wrong wire type")]
    WireType { message: &'static str, field: &'static str },
    #[error("the object is damaged: {0} is not the kind of this resource")]
    WrongKind(String),
    #[error("unknown kind {0}; its fields have numbers instead of names")]
    UnknownKind(String),
    #[error("unknown field #{number} of {message}; the cluster may be newer than etcdkit")]
    UnknownField { message: &'static str, number: u32 },
}

impl DecodeWarning {
    /// Returns whether the API server cannot read the object.
    pub(crate) fn is_damage(&self) -> bool {
        matches!(self, Self::WireType { .. } | Self::WrongKind(_))
    }
}

#[derive(Debug)]
pub(crate) struct DecodedObject {
    /// Members are sorted by name, as kubectl prints them. Secrets are not masked.
    pub(crate) object: Value,
    /// The most serious comes first.
    pub(crate) warnings: BTreeSet<DecodeWarning>,
}

#[derive(Debug, Default)]
pub(crate) struct ObjectDecoder {
    keyring: EncryptionKeyring,
}

impl ObjectDecoder {
    pub(crate) fn new(keyring: EncryptionKeyring) -> Self {
        Self { keyring }
    }

    /// Returns whether the decoder has an encryption configuration.
    pub(crate) fn is_configured(&self) -> bool {
        !self.keyring.is_empty()
    }

    /// Returns the key that a value is encrypted with, whether or not the keyring has it.
    pub(crate) fn encryption_key(&self, value: &[u8]) -> Option<KeyName> {
        Some(self.keyring.key_name(value.strip_prefix(encryption::MAGIC)?))
    }

    /// Returns whether an API server with this decoder's configuration can read a decoded value.
    ///
    /// [`Self::decode`] tries the keys of every resource and accepts any unencrypted value.
    pub(crate) fn is_configured_for(
        &self,
        key: &ObjectKey<'_>,
        api_version: &str,
        [etcd_key, value]: [&[u8]; 2],
    ) -> bool {
        let group = api_version.split_once('/').map_or("", |(group, _)| group);
        let resource = String::from_utf8_lossy(key.resource);
        // The value is known to decode, so its first bytes identify the output of the right key.
        let starts = [protobuf::MAGIC, cbor::MAGIC, b"{\""];
        let is_object = |plain: &[u8]| starts.iter().any(|start| plain.starts_with(start));
        !key.is_api_object() || self.keyring.reads([&resource, group], etcd_key, value, is_object)
    }

    /// Decodes a value, or returns `None` if it does not belong to Kubernetes.
    ///
    /// A positive `mod_revision` becomes `metadata.resourceVersion`, which is not stored.
    pub(crate) fn decode(
        &self,
        key: &[u8],
        value: &[u8],
        mod_revision: i64,
    ) -> Result<Option<DecodedObject>, DecodeError> {
        let decoded = match value.strip_prefix(encryption::MAGIC) {
            Some(encrypted) => {
                self.keyring.decrypt(key, encrypted, |plain| parse(plain).transpose())?.map(Some)
            }
            None => parse(value),
        };
        let resource = ObjectKey::parse(key).map(|key| key.resource);
        let mut decoded = match decoded {
            Ok(Some(decoded)) => decoded,
            // Callers print foreign values as they are, which would reveal a damaged Secret.
            Ok(None) if resource == Some(b"secrets") && !value.is_empty() => {
                return Err(DecodeError::UnrecognizedSecret);
            }
            Ok(None) if resource.is_some() && resembles_object(value) => {
                return Err(DecodeError::Header);
            }
            Err(_) if resource.is_none() && !value.starts_with(b"k8s") => return Ok(None),
            other => return other,
        };
        // A newer cluster can store a known resource in a new version, but not as a new kind.
        let text = |name: &str| decoded.object[name].as_str().unwrap_or_default();
        if let Some(DecodeWarning::UnknownKind(kind)) = decoded.warnings.first()
            && ObjectKey::parse(key)
                .is_some_and(|key| key.group.is_none() && is_built_in(key.resource))
            && !SCHEMA.group_has_kind(text("apiVersion"), text("kind"))
        {
            decoded.warnings = [DecodeWarning::WrongKind(kind.clone())].into();
        }
        if mod_revision > 0
            && let Some(Value::Object(metadata)) = decoded.object.get_mut("metadata")
        {
            metadata.insert("resourceVersion".into(), mod_revision.to_string().into());
        }
        decoded.object.sort_all_objects();
        Ok(Some(decoded))
    }
}

fn parse(value: &[u8]) -> Result<Option<DecodedObject>, DecodeError> {
    let mut warnings = BTreeSet::new();
    let object = if let Some(envelope) = value.strip_prefix(protobuf::MAGIC) {
        protobuf::decode(envelope, &mut warnings)?
    } else if value.starts_with(cbor::MAGIC) {
        cbor::decode(value)?
    } else if value.starts_with(b"{") && str::from_utf8(value).is_ok() {
        serde_json::from_slice(value)?
    } else {
        return Ok(None);
    };
    let is_object = object["apiVersion"].is_string() && object["kind"].is_string();
    Ok(is_object.then_some(DecodedObject { object, warnings }))
}

/// Returns whether `bytes` contain the magic number of a format that people cannot read.
pub(crate) fn contains_binary_object(bytes: &[u8]) -> bool {
    let magics = [protobuf::MAGIC, encryption::MAGIC, cbor::MAGIC];
    magics.iter().any(|magic| memchr::memmem::find(bytes, magic).is_some())
}

/// Recognizes an object with one wrong byte in its magic number, or JSON that lost its type.
/// Other applications also use `/registry/`, so the key alone proves nothing.
fn resembles_object(value: &[u8]) -> bool {
    let is_near = |magic: &[u8]| {
        value.len() > magic.len() && magic.iter().zip(value).filter(|(a, b)| a != b).count() <= 1
    };
    let contains = |text: &str| memchr::memmem::find(value, text.as_bytes()).is_some();
    [b"k8s\0\n", encryption::MAGIC, cbor::MAGIC].into_iter().any(is_near)
        || (contains(r#""metadata":{"#) && contains(r#""creationTimestamp":"#))
}

/// The fuzz target: decodes `data` as a key, as a value, and as the payload of each format.
pub(crate) fn fuzz(data: &[u8]) {
    const PREFIXES: [&[u8]; 5] = [
        b"",
        cbor::MAGIC,
        b"k8s:enc:aescbc:v1:k:",
        b"k8s:enc:aesgcm:v1:k:",
        b"k8s:enc:secretbox:v1:k:",
    ];
    static DECODER: LazyLock<ObjectDecoder> = LazyLock::new(|| {
        let keys = format!("{{keys: [{{name: k, secret: {}=}}]}}", "A".repeat(43));
        let providers = format!("[{{aescbc: {keys}}}, {{aesgcm: {keys}}}, {{secretbox: {keys}}}]");
        let keyring = EncryptionKeyring::parse(&format!("resources: [{{providers: {providers}}}]"));
        ObjectDecoder::new(keyring.expect("the configuration is valid"))
    });
    let kinds = [("v1", "Pod"), ("v1", "Secret"), ("apiextensions.k8s.io/v1", CRD)];
    let objects = kinds.map(|(api_version, kind)| envelope(api_version, kind, data));
    for value in PREFIXES.map(|prefix| [prefix, data].concat()).iter().chain(&objects) {
        if let Ok(Some(mut decoded)) = DECODER.decode(data, value, 1) {
            mask_secret(&mut decoded.object, None);
            assert!(decoded.object["kind"].is_string());
        }
    }
}

const CRD: &str = "CustomResourceDefinition";

fn envelope(api_version: &str, kind: &str, body: &[u8]) -> Vec<u8> {
    let type_meta = [field(1, api_version.as_bytes()), field(2, kind.as_bytes())].concat();
    [protobuf::MAGIC, &field(1, &type_meta), &field(2, body)].concat()
}

fn field(number: u32, bytes: &[u8]) -> Vec<u8> {
    let mut out = Vec::new();
    put_bytes(number, bytes, &mut out);
    out
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn decode(value: &[u8]) -> Result<Option<DecodedObject>, DecodeError> {
        ObjectDecoder::default().decode(b"/registry/things/a", value, 7)
    }

    /// A CRD whose only version has the given OpenAPI schema.
    fn crd(schema: Vec<u8>) -> Vec<u8> {
        let body = [1, 4, 7, 2].iter().fold(schema, |inner, number| field(*number, &inner));
        envelope("apiextensions.k8s.io/v1", CRD, &body)
    }

    #[test]
    fn unknown_kind_keeps_its_metadata() {
        let body = [field(1, &field(1, b"web")), field(2, b"spec")].concat();
        let decoded = decode(&envelope("example.test/v1", "Route", &body)).unwrap().unwrap();
        assert_eq!(decoded.object["metadata"], json!({"name": "web", "resourceVersion": "7"}));
        assert_eq!(decoded.object["#2"], "spec");
        let warning = DecodeWarning::UnknownKind("example.test/v1 Route".into());
        assert_eq!(decoded.warnings, [warning].into());
    }

    #[test]
    fn unknown_and_mistyped_fields_are_reported() {
        let body = [field(1, &field(1, b"a")), field(4, b"not a bool"), field(99, b"")].concat();
        let decoded = decode(&envelope("v1", "ConfigMap", &body)).unwrap().unwrap();
        assert_eq!(decoded.object["metadata"]["name"], "a");
        let message = "core.v1.ConfigMap";
        let mistyped = DecodeWarning::WireType { message, field: "immutable" };
        assert_eq!(
            decoded.warnings,
            [mistyped, DecodeWarning::UnknownField { message, number: 99 }].into()
        );
    }

    #[test]
    fn schema_unions_print_the_alternative_that_is_set() {
        let items = field(24, &field(1, &field(5, b"string")));
        let decoded = decode(&crd([items, field(30, b"\x08\x00")].concat())).unwrap().unwrap();
        assert_eq!(
            decoded.object["spec"]["versions"][0]["schema"]["openAPIV3Schema"],
            json!({"items": {"type": "string"}, "additionalProperties": false})
        );
    }

    #[test]
    fn nesting_is_limited_in_every_format() {
        let nested = |depth| crd((0..depth).fold(Vec::new(), |inner, _| field(28, &inner)));
        assert!(decode(&nested(100)).unwrap().is_some());
        assert!(matches!(decode(&nested(5000)), Err(DecodeError::TooDeep)));
        for opener in [0x81, 0xc6] {
            let value = [cbor::MAGIC, &[opener; 5000]].concat();
            assert!(matches!(decode(&value), Err(DecodeError::TooDeep)));
        }
        assert!(matches!(decode(&b"{\"a\":".repeat(5000)), Err(DecodeError::Json(_))));
    }

    #[test]
    fn foreign_values_are_not_errors() {
        for value in [&b""[..], b"text", b"{\"a\":1}", b"{\"broken"] {
            assert!(ObjectDecoder::default().decode(b"/app/a", value, 1).unwrap().is_none());
        }
    }

    #[test]
    fn kms_values_name_their_provider() {
        let error = decode(b"k8s:enc:kms:v2:vault:\x01\x02").unwrap_err();
        assert!(matches!(error, DecodeError::Kms { name } if name == "vault"));
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_do_not_panic(data: Vec<u8>) {
            fuzz(&data);
        }
    }
}
