//! Edits a protobuf Kubernetes object as YAML.

use crate::cmd::Error;
use crate::cmd::analysis::k8s::explain_encoding;
use crate::cmd::compat::go_flags::quoted;
use crate::cmd::output::yaml;
use crate::diagnostic::Diagnostic;
use crate::kubernetes::{Editable, parse_object};
use crate::pb::mvccpb::KeyValue;

/// The fields that must agree with the key.
const IDENTITY: [&str; 4] = ["/apiVersion", "/kind", "/metadata/namespace", "/metadata/name"];

pub(super) struct YamlObject {
    stored: Editable,
    pub(super) text: String,
}

impl YamlObject {
    /// Returns `None` if the value is not a protobuf object, and an error if an edit would lose a
    /// part of it.
    pub(super) fn open(KeyValue { key, value, .. }: &KeyValue) -> Result<Option<Self>, Error> {
        let refusal = |reason: String| {
            Error::new(format!("cannot edit {} without losing data: {reason}", quoted(key)))
                .hint("use `kubectl edit`, or repair the output of `k8s decode` for `k8s encode`")
        };
        let opened = Editable::open(key, value).map_err(|error| refusal(error.to_string()))?;
        let Some(stored) = opened else { return Ok(None) };
        let text = yaml::to_string(&stored.object)?;
        if parse_object(text.as_bytes()).ok().as_ref() != Some(&stored.object) {
            return Err(refusal("YAML cannot represent one of its values".into()));
        }
        Ok(Some(Self { stored, text }))
    }

    /// Returns the value to store, or `None` if `text` has the same object.
    pub(super) fn encode(&self, text: &[u8]) -> Result<Option<Vec<u8>>, Diagnostic> {
        let (old, new) = (&self.stored.object, parse_object(text)?);
        if new == *old {
            return Ok(None);
        }
        if IDENTITY.iter().any(|field| old.pointer(field) != new.pointer(field)) {
            return Err(
                "a Kubernetes object must keep its apiVersion, kind, namespace and name".into()
            );
        }
        self.stored.encode(&new).map(Some).map_err(|error| explain_encoding(&error))
    }
}
