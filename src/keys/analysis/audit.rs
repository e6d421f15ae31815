//! Finds the Kubernetes objects that cannot be decoded, and the encryption keys that are in use.

use std::collections::BTreeMap;

use serde::Serialize;

use super::{Fetch, KeySelector, KeySource, OnProgress, SourceError, json};
use crate::keys::kubernetes::{
    DecodeError, DecodedObject, KeyName, ObjectDecoder, ObjectKey, validate,
};
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum AuditState {
    Ok,
    /// The decoder does not know the object's kind or one of its fields.
    Partial,
    /// Decrypting the value needs a key management service, or no encryption keys were given.
    Encrypted,
    /// An API server with the given configuration cannot read the value.
    Undecryptable,
    Damaged,
}

/// A Secret, an encrypted object or an object with a problem.
#[derive(Debug, Serialize)]
pub(crate) struct Entry {
    #[serde(flatten, serialize_with = "json::key")]
    pub(crate) key: Vec<u8>,
    pub(crate) state: AuditState,
    pub(crate) encryption: Option<KeyName>,
    pub(crate) problem: Option<String>,
}

#[derive(Debug, Default, Serialize)]
pub(crate) struct ObjectAudit {
    pub(crate) revision: i64,
    /// The number of objects that were checked.
    pub(crate) checked: u64,
    pub(crate) unencrypted_secrets: u64,
    pub(crate) objects: Vec<Entry>,
}

impl ObjectAudit {
    pub(crate) fn run(
        source: &dyn KeySource,
        selector: &KeySelector,
        decoder: &ObjectDecoder,
        expects_keys: bool,
        progress: OnProgress<'_>,
    ) -> Result<Self, SourceError> {
        let mut audit = Self { revision: source.revision(), ..Self::default() };
        for pair in source.scan(selector, Fetch::Values, progress)? {
            let pair = pair?;
            let key = selector.root().parse(&pair.key);
            let mut is_secret = key.is_some_and(|key| key.is_secret());
            let (state, problem) =
                match decoder.decode(&pair.key, &pair.value, 0) {
                    Ok(Some(decoded)) => {
                        is_secret |= decoded.object["apiVersion"] == "v1"
                            && decoded.object["kind"] == "Secret";
                        classify(&pair, key, &decoded, decoder)
                    }
                    Ok(None) if key.is_none() => continue,
                    Ok(None) => (AuditState::Damaged, Some(NOT_AN_OBJECT.to_owned())),
                    Err(
                        error @ (DecodeError::WrongKey { .. } | DecodeError::MissingKey { .. }),
                    ) if expects_keys => (AuditState::Undecryptable, Some(error.to_string())),
                    Err(error) if error.is_encrypted() => {
                        (AuditState::Encrypted, Some(error.to_string()))
                    }
                    Err(error) => (AuditState::Damaged, Some(error.to_string())),
                };
            let encryption = decoder.encryption_key(&pair.value);
            audit.checked += 1;
            if is_secret && encryption.is_none() {
                audit.unencrypted_secrets += 1;
            }
            if is_secret || encryption.is_some() || problem.is_some() {
                audit.objects.push(Entry { key: pair.key.to_vec(), state, encryption, problem });
            }
        }
        Ok(audit)
    }

    pub(crate) fn count(&self, state: AuditState) -> usize {
        self.objects.iter().filter(|entry| entry.state == state).count()
    }

    /// Counts the objects that use each encryption key.
    pub(crate) fn keys(&self) -> BTreeMap<&KeyName, u64> {
        let mut keys = BTreeMap::new();
        for key in self.objects.iter().filter_map(|entry| entry.encryption.as_ref()) {
            *keys.entry(key).or_default() += 1;
        }
        keys
    }
}

fn classify(
    pair: &KeyValue,
    key: Option<ObjectKey<'_>>,
    DecodedObject { object, warnings }: &DecodedObject,
    decoder: &ObjectDecoder,
) -> (AuditState, Option<String>) {
    if let Some(warning) = warnings.first().filter(|warning| warning.is_damage()) {
        return (AuditState::Damaged, Some(warning.to_string()));
    }
    if let Some(key) = key {
        let defects = validate(Some(&key), object);
        if !defects.is_empty() {
            let messages: Vec<_> = defects.iter().map(ToString::to_string).collect();
            return (AuditState::Damaged, Some(messages.join("; ")));
        }
        let api_version = object["apiVersion"].as_str().unwrap_or_default();
        if !decoder.is_configured_for(&key, api_version, [&pair.key, &pair.value]) {
            let problem = match decoder.encryption_key(&pair.value) {
                Some(name) => format!("the configuration has {name} only for other resources"),
                None => NO_IDENTITY.to_owned(),
            };
            return (AuditState::Undecryptable, Some(problem));
        }
    }
    match warnings.first() {
        Some(warning) => (AuditState::Partial, Some(warning.to_string())),
        None => (AuditState::Ok, None),
    }
}

const NO_IDENTITY: &str =
    "the value is not encrypted, and the configuration has no identity provider for this resource";

pub(crate) const NOT_AN_OBJECT: &str = "the value is not in a storage format of Kubernetes";
