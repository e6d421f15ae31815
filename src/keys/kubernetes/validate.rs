//! Checks an object against its key: its kind, name, namespace, UID and the types of its fields.
//!
//! `edit`, `put`, `k8s encode`, `k8s audit` and `k8s manifests` all use this check.

use std::sync::LazyLock;

use memchr::memmem;
use regex::Regex;
use serde_json::Value;

use super::encoder::Path;
use super::field_types::check_message;
use super::layout::{is_namespaced_kind, is_served, skip_root};
use super::schema::SCHEMA;
use super::{ObjectDecoder, ObjectKey, ResourceName, opaque_format};

static VERSION: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"(^|/)v[1-9][0-9]*((alpha|beta)[0-9]+)?$").expect("it is valid"));

/// Why the API server cannot use an object. Messages never quote a field's value.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum ObjectDefect {
    #[error("the Kubernetes API server cannot read YAML from etcd")]
    Yaml,
    #[error("the value is neither protobuf nor JSON with an apiVersion and a kind")]
    NotAnObject,
    #[error("{0}")]
    Undecodable(String),
    #[error("the object's apiVersion does not belong to the resource of its key")]
    ApiVersion,
    #[error("the object's kind does not belong to the resource of its key")]
    Kind,
    #[error("the object has no metadata.name")]
    NoName,
    #[error("the object's name differs from its key")]
    Name,
    #[error("the object has no metadata.namespace")]
    NoNamespace,
    #[error("the object's namespace differs from its key")]
    Namespace,
    #[error("the object has no metadata.uid")]
    NoUid,
    #[error("{path} must be {expected}")]
    Value { path: String, expected: &'static str, is_custom: bool },
}

impl ObjectDefect {
    /// Describes what the API server does with such an object.
    pub(crate) fn consequence(&self) -> &'static str {
        match self {
            Self::NoName | Self::NoNamespace => {
                "after its next start, the API server cannot watch or fully list this resource"
            }
            Self::Name | Self::Namespace => {
                "clients cannot update the object under its listed name"
            }
            Self::NoUid => {
                "`kubectl apply` and other patches of the object fail with \"not found\""
            }
            Self::Value { is_custom: true, .. } => {
                "the API server drops that whole metadata field, such as all labels"
            }
            _ => "lists of this resource can fail",
        }
    }

    /// Returns whether the defect is in the identifying field with this JSON pointer.
    pub(crate) fn concerns(&self, pointer: &str) -> bool {
        matches!(
            (self, pointer),
            (Self::ApiVersion, "/apiVersion")
                | (Self::Kind, "/kind")
                | (Self::NoName | Self::Name, "/metadata/name")
                | (Self::NoNamespace | Self::Namespace, "/metadata/namespace")
        )
    }
}

fn text<'v>(object: &'v Value, pointer: &str) -> &'v str {
    object.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
}

/// Returns the defects of a decoded object. Without a key, those that it has under any key.
pub(crate) fn validate(key: Option<&ObjectKey<'_>>, object: &Value) -> Vec<ObjectDefect> {
    let (api_version, kind) = (text(object, "/apiVersion"), text(object, "/kind"));
    let mut defects = Vec::new();
    // The API server's own records, such as IP ranges, need no identity.
    let is_object = match key {
        Some(key) => is_served(key) || ResourceName::new(kind).matches(key),
        None => kind != "RangeAllocation",
    };
    if is_object {
        defects.extend(key.into_iter().flat_map(|key| check_type(key, api_version, kind)));
        defects.extend(check_name(key, text(object, "/metadata/name")));
        defects.extend(check_namespace(key, object));
        if text(object, "/metadata/uid").is_empty() {
            defects.push(ObjectDefect::NoUid);
        }
    }
    let message = SCHEMA.kind(api_version, kind);
    let report = &mut |path: &Path<'_>, expected| {
        let path = path.to_string();
        let is_custom = message.is_none();
        defects.push(ObjectDefect::Value { path, expected, is_custom });
    };
    match message {
        Some(message) => check_message(message, object, &Path::Root, report),
        None => {
            let path = Path::Root.member("metadata");
            check_message(SCHEMA.object_meta, &object["metadata"], &path, report);
        }
    }
    defects
}

fn check_type(key: &ObjectKey<'_>, api_version: &str, kind: &str) -> Vec<ObjectDefect> {
    let kind_matches_key = ResourceName::new(kind).matches(key);
    let (has_version, has_kind) = match key.group {
        // Only its CRD knows the kind of a custom resource.
        Some(group) => (
            api_version.as_bytes().starts_with(&[group, b"/"].concat()),
            kind_matches_key
                || !matches!(group, b"apiextensions.k8s.io" | b"apiregistration.k8s.io"),
        ),
        None => {
            let is_foreign =
                kind_matches_key && is_served(key) && !SCHEMA.group_has_kind(api_version, kind);
            (VERSION.is_match(api_version) && !is_foreign, kind_matches_key)
        }
    };
    let mut defects = Vec::new();
    if !has_version {
        defects.push(ObjectDefect::ApiVersion);
    }
    if !has_kind {
        defects.push(ObjectDefect::Kind);
    }
    defects
}

fn check_name(key: Option<&ObjectKey<'_>>, name: &str) -> Option<ObjectDefect> {
    if name.is_empty() {
        return Some(ObjectDefect::NoName);
    }
    (segments_from_end(key?).next() != Some(name.as_bytes())).then_some(ObjectDefect::Name)
}

fn check_namespace(key: Option<&ObjectKey<'_>>, object: &Value) -> Option<ObjectDefect> {
    let [api_version, kind, namespace] =
        ["/apiVersion", "/kind", "/metadata/namespace"].map(|pointer| text(object, pointer));
    if namespace.is_empty() {
        let is_namespaced = SCHEMA.kind(api_version, kind).is_some() && is_namespaced_kind(kind);
        // Aggregated API servers can repeat their group in the key, or add other segments.
        let names_one = |key: &ObjectKey<'_>| {
            segments_from_end(key).count() == 2 && !key.resource.contains(&b'.')
        };
        return (is_namespaced || key.is_some_and(names_one)).then_some(ObjectDefect::NoNamespace);
    }
    (segments_from_end(key?).nth(1) != Some(namespace.as_bytes()))
        .then_some(ObjectDefect::Namespace)
}

fn segments_from_end<'k>(key: &ObjectKey<'k>) -> impl Iterator<Item = &'k [u8]> + use<'k> {
    key.name.rsplit(|byte| *byte == b'/').chain(key.namespace)
}

/// Returns the defects of a value for this key. A value of another application has none, and an
/// encrypted one is not checked.
pub(crate) fn validate_value(key: &[u8], value: &[u8]) -> Vec<ObjectDefect> {
    let parsed = ObjectKey::parse(key);
    let is_binary = opaque_format(value).is_some();
    // A shell's `$(...)` drops the zero byte of the protobuf magic number.
    let resembles_object = is_binary
        || value.starts_with(b"k8s\n")
        || memmem::find(value, b"apiVersion").is_some()
        || ["\"kind\"", "\"metadata\""]
            .iter()
            .all(|name| memmem::find(value, name.as_bytes()).is_some());
    if !resembles_object {
        return Vec::new();
    }
    let decoded = match ObjectDecoder::default().decode(key, value, 0) {
        Ok(Some(decoded)) => decoded,
        Err(error) if error.is_encrypted() => return Vec::new(),
        failed => {
            if !is_binary && !parsed.is_some_and(|key| is_served(&key)) {
                return Vec::new();
            }
            if !is_binary && is_yaml(value) {
                return vec![ObjectDefect::Yaml];
            }
            return match failed {
                Err(error) => vec![ObjectDefect::Undecodable(error.to_string())],
                Ok(_) => vec![ObjectDefect::NotAnObject],
            };
        }
    };
    let object = &decoded.object;
    if !is_binary && !is_stored_object(key, object) {
        return Vec::new();
    }
    if let Some(damage) = decoded.warnings.first().filter(|warning| warning.is_damage()) {
        return vec![ObjectDefect::Undecodable(damage.to_string())];
    }
    let key = parsed.filter(is_served).or_else(|| under_custom_root(key, object)).or(parsed);
    validate(key.as_ref(), object)
}

fn is_yaml(value: &[u8]) -> bool {
    let mut lines = value.split(|byte| *byte == b'\n');
    !value.starts_with(b"k8s") && lines.any(|line| line.starts_with(b"apiVersion:"))
}

/// Under a custom root, the UID distinguishes an object that is stored as JSON from a manifest.
pub(super) fn is_stored_object(key: &[u8], object: &Value) -> bool {
    ObjectKey::parse(key).is_some() || object["metadata"]["uid"].is_string()
}

/// Parses a key whose root ends before the object's API group, or before a built-in resource.
fn under_custom_root<'k>(key: &'k [u8], object: &Value) -> Option<ObjectKey<'k>> {
    let group = text(object, "/apiVersion").split('/').next().filter(|group| group.contains('.'));
    match group.and_then(|group| memmem::rfind(key, format!("/{group}/").as_bytes())) {
        Some(slash) => ObjectKey::under(&key[..=slash], key),
        None => ObjectKey::under(key.strip_suffix(skip_root(key, key.len())?)?, key)
            .filter(|key| key.group.is_none()),
    }
}
