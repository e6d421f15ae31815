//! Detects the format of an input file from the fields of its first JSON object.

use std::collections::HashMap;
use std::fmt;

use serde::Deserializer as _;
use serde::de::{MapAccess, Visitor};
use serde_json::value::RawValue;

use crate::keys::key_file::export::SIGNATURE;

/// The fields that identify a format.
const FIELDS: [&str; 12] = [
    "type",
    "format",
    "ttl",
    "records",
    "header",
    "kvs",
    "key",
    "key_b64",
    "value",
    "value_b64",
    "mod_revision",
    "create_revision",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Export,
    /// Lines of an export without its header.
    ExportLines,
    /// `get -w json`
    Range,
    /// `get -w ndjson`
    Pairs,
    /// A plain map, or a document with sections.
    Document,
}

impl Form {
    /// Detects the format from the start of a file. `head` may be cut off at any point.
    pub(super) fn detect(head: &str) -> Self {
        let head = head.trim();
        if head.starts_with(SIGNATURE) || SIGNATURE.starts_with(head) {
            return Self::Export;
        }
        let mut members = HashMap::new();
        // Ignore a parse error, because the fields before it are enough. The reader of the detected
        // format reports any real error.
        let _ = serde_json::Deserializer::from_str(head).deserialize_map(Members(&mut members));
        let has = |name: &str| members.contains_key(name);
        let is_nested = |name| members.get(name).is_some_and(|it| it.starts_with(['{', '[']));
        let has_key = has("key") || has("key_b64");
        let has_value = has("value") || has("value_b64");
        let kind = members.get("type").and_then(|it| serde_json::from_str::<String>(it).ok());
        match Self::of_export_line(kind.as_deref(), &has) {
            Some(form) => form,
            None if is_nested("header") || is_nested("kvs") => Self::Range,
            None if has_key && (has_value || has("mod_revision") || has("create_revision")) => {
                Self::Pairs
            }
            None => Self::Document,
        }
    }

    /// Recognizes a line of an export by its `type` and its other fields.
    pub(super) fn of_export_line(kind: Option<&str>, has: &dyn Fn(&str) -> bool) -> Option<Self> {
        match kind? {
            "header" if has("format") => Some(Self::Export),
            "key" if ["key", "key_b64", "value", "value_b64"].into_iter().any(has) => {
                Some(Self::ExportLines)
            }
            "lease" if has("ttl") => Some(Self::ExportLines),
            "end" if has("records") => Some(Self::ExportLines),
            _ => None,
        }
    }
}

/// Collects the [`FIELDS`] and their JSON text until the object ends or parsing fails. A truncated
/// value becomes an empty list.
struct Members<'a, 'de>(&'a mut HashMap<&'static str, &'de str>);

impl<'de> Visitor<'de> for Members<'_, 'de> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        while let Some(name) = map.next_key::<String>()? {
            let field = FIELDS.into_iter().find(|field| *field == name);
            self.0.extend(field.map(|field| (field, "[]")));
            let value = map.next_value::<&RawValue>()?;
            self.0.extend(field.map(|field| (field, value.get())));
        }
        Ok(())
    }
}
