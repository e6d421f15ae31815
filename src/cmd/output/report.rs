//! Converts a serde report from [`Encoding::Etcd`] to [`Encoding::Plain`].
//!
//! A report's IDs are hex strings in both encodings. Only its names change, and the members that it
//! declares as bytes.

use serde::Serialize;
use serde_json::Value;

use super::Encoding;
use super::plain::text_or_base64;

/// A struct from which JSON, NDJSON and YAML are all derived.
pub(crate) trait StructuredReport: Serialize {
    /// The members that hold base64.
    const BYTES: &[&str] = &[];
    /// The members that hold a map whose keys are data, and so keep their spelling.
    const MAPS: &[&str] = &[];
}

pub(super) fn plain<R: StructuredReport>(value: Value) -> Value {
    match value {
        Value::Array(items) => items.into_iter().map(plain::<R>).collect(),
        Value::Object(members) => {
            members.into_iter().map(|(name, value)| member::<R>(&name, value)).collect()
        }
        other => other,
    }
}

fn member<R: StructuredReport>(name: &str, value: Value) -> (String, Value) {
    let name = Encoding::Plain.name(name);
    match value {
        Value::String(base64) if R::BYTES.contains(&&*name) => {
            let (name, text) = text_or_base64(&name, base64);
            (name, text.into())
        }
        value if R::MAPS.contains(&&*name) => (name.into(), value),
        value => (name.into(), plain::<R>(value)),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[derive(Serialize)]
    struct Example;

    impl StructuredReport for Example {
        const BYTES: &[&str] = &["key", "range_end"];
        const MAPS: &[&str] = &["settings"];
    }

    #[test]
    fn only_names_and_declared_members_change() {
        let report = json!({
            "lostKeys": [{ "key": "YQ==", "rangeEnd": "/w==", "value": "YQ==" }],
            "settings": { "data-dir": "d" },
            "leader": 16, "error": "", "keys": null, "compactRevision": 0,
        });
        let expected = json!({
            "lost_keys": [{ "key": "a", "range_end_b64": "/w==", "value": "YQ==" }],
            "settings": { "data-dir": "d" },
            "leader": 16, "error": "", "keys": null, "compact_revision": 0,
        });
        assert_eq!(plain::<Example>(report), expected);
    }
}
