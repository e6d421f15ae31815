//! Edits a Kubernetes object: protobuf as YAML, and JSON as it is stored.

use serde::de::IgnoredAny;
use serde_json::Value;

use crate::base::diagnostic::Diagnostic;
use crate::base::go::flags::quoted;
use crate::cmd::Error;
use crate::cmd::analysis::k8s::{explain_defects, explain_encoding};
use crate::cmd::output::yaml;
use crate::keys::kubernetes::{
    Editable, ObjectDefect, encode, json_object, parse_object, validate_value,
};
use crate::pb::mvccpb::KeyValue;

pub(super) struct StoredObject<'a> {
    pair: &'a KeyValue,
    form: Form,
}

enum Form {
    Protobuf { stored: Editable, yaml: String },
    Json(Value),
}

impl<'a> StoredObject<'a> {
    /// Returns `None` if the value is not an object, and an error if an edit would lose a part of it.
    pub(super) fn open(pair: &'a KeyValue) -> Result<Option<Self>, Error> {
        let KeyValue { key, value, .. } = pair;
        let refusal = |reason: String| {
            Error::new(format!("cannot edit {} without losing data: {reason}", quoted(key)))
                .hint("use `kubectl edit`, or repair the output of `k8s decode` for `k8s encode`")
        };
        let opened = Editable::open(key, value).map_err(|error| refusal(error.to_string()))?;
        let Some(stored) = opened else {
            return Ok(
                json_object(key, value).map(|object| Self { pair, form: Form::Json(object) })
            );
        };
        let yaml = yaml::to_string(&stored.object)?;
        if parse_object(yaml.as_bytes()).ok().as_ref() != Some(&stored.object) {
            return Err(refusal("YAML cannot represent one of its values".into()));
        }
        Ok(Some(Self { pair, form: Form::Protobuf { stored, yaml } }))
    }

    /// Returns the text for the editor, and the extension of its file.
    pub(super) fn text(&self) -> (&[u8], &'static str) {
        match &self.form {
            Form::Protobuf { yaml, .. } => (yaml.as_bytes(), "yaml"),
            Form::Json(_) => (&self.pair.value, "json"),
        }
    }

    /// Returns the value to store, or `None` if `text` changes nothing.
    pub(super) fn encode(&self, text: &[u8]) -> Result<Option<Vec<u8>>, Diagnostic> {
        if let Form::Json(_) = self.form {
            serde_json::from_slice::<IgnoredAny>(text)
                .map_err(|error| format!("the object must remain valid JSON: {error}"))?;
        }
        let new = parse_object(text)?;
        let (old, value) = match &self.form {
            Form::Protobuf { stored, .. } if stored.object == new => return Ok(None),
            Form::Protobuf { stored, .. } => (&stored.object, stored.encode(&new)),
            Form::Json(old) => match encode(&new) {
                // An object of a newer release has unknown fields, and JSON keeps them.
                Err(error) if encode(old).is_ok() => (old, Err(error)),
                _ => (old, Ok(text.trim_ascii_start().to_vec())),
            },
        };
        let value = value.map_err(|error| explain_encoding(&error))?;
        let key = &self.pair.key;
        let [before, after] = [&self.pair.value[..], &value].map(|it| validate_value(key, it));
        for field in ["/apiVersion", "/kind", "/metadata/namespace", "/metadata/name"] {
            let is_wrong = |defects: &[ObjectDefect]| defects.iter().any(|it| it.concerns(field));
            let is_repaired = is_wrong(&before) && !is_wrong(&after);
            if old.pointer(field) != new.pointer(field) && !is_repaired {
                let rule = "a Kubernetes object must keep its apiVersion, kind, namespace and name";
                return Err(Diagnostic::new(rule)
                    .note("these fields can change only to match the key")
                    .hint("to replace the whole object, pipe `ekctl k8s encode` to `ekctl put`"));
            }
        }
        // Require the UID. Under a custom root, JSON without one would pass as another
        // application's value.
        if matches!(self.form, Form::Json(_)) && json_object(key, &value).is_none() {
            return Err("a Kubernetes object must keep a metadata.uid".into());
        }
        Ok(Some(value))
    }
}

/// Rejects a value that has a defect which the old one lacked. Returns the defects that remain.
pub(super) fn check_defects(
    key: &[u8],
    old: &[u8],
    new: &[u8],
) -> Result<Vec<ObjectDefect>, Diagnostic> {
    let before = validate_value(key, old);
    let (remaining, added): (Vec<_>, Vec<_>) =
        validate_value(key, new).into_iter().partition(|defect| before.contains(defect));
    explain_defects(&added).reduce(Diagnostic::join).map_or(Ok(remaining), Err)
}
