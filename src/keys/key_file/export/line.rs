//! The JSON form of each line of an export.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::Extent;
use crate::pb::mvccpb::KeyValue;

pub(super) const FORMAT: &str = "etcdkit-export";
pub(super) const VERSION: u64 = 1;
/// The first bytes of every export that etcdkit writes.
pub(crate) const SIGNATURE: &str = r#"{"type":"header","format":"etcdkit-export""#;

#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "lowercase", expecting = "a JSON object with a type")]
pub(super) enum Line {
    Header {
        format: String,
        version: u64,
        revision: Option<i64>,
        #[serde(default, skip_serializing_if = "Extent::is_all")]
        selections: Extent,
    },
    Lease {
        id: String,
        ttl: i64,
    },
    Key(KeyLine),
    End {
        records: u64,
        crc32: String,
    },
}

/// Unknown fields are errors, so a misspelled `lease` in an edited file is not ignored.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct KeyLine {
    #[serde(skip_serializing_if = "Option::is_none")]
    key: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    key_b64: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    value_b64: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    lease: Option<String>,
    create_revision: i64,
    mod_revision: i64,
    version: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    deleted_revision: Option<i64>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) outcome_unknown: bool,
}

impl KeyLine {
    pub(super) fn new(pair: &KeyValue, deleted_revision: Option<i64>) -> Self {
        let (key, key_b64) = encode(&pair.key);
        let (value, value_b64) = encode(&pair.value);
        Self {
            key,
            key_b64,
            value,
            value_b64,
            lease: (pair.lease != 0).then(|| format!("{:016x}", pair.lease)),
            create_revision: pair.create_revision,
            mod_revision: pair.mod_revision,
            version: pair.version,
            deleted_revision,
            outcome_unknown: false,
        }
    }

    pub(super) fn has_value(&self) -> bool {
        self.value.is_some() || self.value_b64.is_some()
    }

    pub(super) fn into_pair(self) -> Result<KeyValue, String> {
        let key = decode("key", self.key, self.key_b64)?;
        if key.is_empty() {
            return Err("the key is empty".into());
        }
        let value = decode("value", self.value, self.value_b64)?;
        let lease = self.lease.as_deref().map_or(Ok(0), parse_lease)?;
        let Self { create_revision, mod_revision, version, .. } = self;
        Ok(KeyValue { key, value, lease, create_revision, mod_revision, version })
    }
}

pub(super) fn parse_lease(id: &str) -> Result<i64, String> {
    let parsed = u64::from_str_radix(id, 16).map(u64::cast_signed);
    parsed.map_err(|_| "a lease ID must have 1 to 16 hexadecimal digits".into())
}

/// Returns either text or base64. Valid UTF-8 also becomes base64 if it has control characters
/// other than tabs and line breaks, because JSON escapes each one in up to six bytes.
fn encode(bytes: &[u8]) -> (Option<String>, Option<String>) {
    let is_binary = |byte: &u8| *byte < b' ' && !matches!(byte, b'\t' | b'\n' | b'\r');
    match str::from_utf8(bytes) {
        Ok(text) if !bytes.iter().any(is_binary) => (Some(text.to_owned()), None),
        _ => (None, Some(BASE64_STANDARD.encode(bytes))),
    }
}

fn decode(name: &str, text: Option<String>, base64: Option<String>) -> Result<Bytes, String> {
    match (text, base64.map(|base64| BASE64_STANDARD.decode(base64))) {
        (Some(text), None) => Ok(text.into()),
        (None, Some(Ok(bytes))) => Ok(bytes.into()),
        (None, Some(Err(_))) => Err(format!("{name}_b64 is not valid base64")),
        _ => Err(format!("a key record needs exactly one of {name} and {name}_b64")),
    }
}
