//! Derives `ndjson` from the JSON of the offline tools.
//!
//! The encoding is that of `plain`: text for bytes, hex strings for IDs, and snake_case names.
//! Unlike etcd's responses, these documents give one name several meanings, such as the `id` of a
//! page and of a member. Each caller therefore lists its [`Fields`]. No field is added or left out.

use std::fmt;
use std::io::{self, Write};

use serde::de::{Deserializer as _, MapAccess, Visitor};
use serde_json::value::RawValue;

use super::plain::{hex, snake, text_or_base64};

/// The fields that need a conversion, by their snake_case names, at any depth.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Fields {
    /// Strings in base64.
    pub(crate) bytes: &'static [&'static str],
    /// Numbers of 64 bits, or lists of them. [`MEMBER_IDS`] need not be listed.
    pub(crate) ids: &'static [&'static str],
    /// Objects whose names or strings are data, and must not change.
    pub(crate) verbatim: &'static [&'static str],
}

const MEMBER_IDS: [&str; 8] = [
    "cluster_id",
    "member_id",
    "removed",
    "removed_member",
    "voters",
    "voters_outgoing",
    "learners",
    "learners_next",
];

impl Fields {
    pub(crate) const NONE: Self = Self { bytes: &[], ids: &[], verbatim: &[] };
    /// The reports of `ekutl`.
    pub(crate) const REPORT: Self =
        Self { bytes: &["key", "range_end"], ids: &["id"], ..Self::NONE };

    /// Converts one document to one line.
    pub(crate) fn convert(&self, json: &[u8]) -> io::Result<Vec<u8>> {
        let mut line = Vec::with_capacity(json.len() + 1);
        self.value(serde_json::from_slice(json)?, false, &mut line)?;
        line.push(b'\n');
        Ok(line)
    }

    /// Parses one level at a time, because a transaction can exceed serde_json's nesting limit.
    /// The writer of each document bounds its depth.
    fn value(&self, value: &RawValue, is_id: bool, out: &mut Vec<u8>) -> io::Result<()> {
        let text = value.get();
        match text.as_bytes().first() {
            Some(b'{') => {
                let members = serde_json::Deserializer::from_str(text).deserialize_map(Members)?;
                out.push(b'{');
                for (at, (name, value)) in members.into_iter().enumerate() {
                    out.extend((at > 0).then_some(b','));
                    self.member(&snake(&name), value, out)?;
                }
                out.push(b'}');
            }
            Some(b'[') => {
                let items: Vec<&RawValue> = serde_json::from_str(text)?;
                out.push(b'[');
                for (at, item) in items.into_iter().enumerate() {
                    out.extend((at > 0).then_some(b','));
                    self.value(item, is_id, out)?;
                }
                out.push(b']');
            }
            Some(b'-' | b'0'..=b'9') if is_id => write!(out, "\"{}\"", hex(&text.parse()?))?,
            _ => out.extend_from_slice(text.as_bytes()),
        }
        Ok(())
    }

    fn member(&self, name: &str, value: &RawValue, out: &mut Vec<u8>) -> io::Result<()> {
        if self.bytes.contains(&name) && value.get().starts_with('"') {
            let (name, text) = text_or_base64(name, serde_json::from_str(value.get())?);
            write!(out, "\"{name}\":")?;
            return Ok(serde_json::to_writer(out, &text)?);
        }
        serde_json::to_writer(&mut *out, name)?;
        out.push(b':');
        if self.verbatim.contains(&name) {
            out.write_all(value.get().as_bytes())
        } else {
            self.value(value, self.ids.contains(&name) || MEMBER_IDS.contains(&name), out)
        }
    }
}

/// Collects the members of an object in their order, without parsing their values.
struct Members;

impl<'de> Visitor<'de> for Members {
    type Value = Vec<(String, &'de RawValue)>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        std::iter::from_fn(|| map.next_entry().transpose()).collect()
    }
}

/// A writer that converts each complete line of JSON.
pub(crate) struct Lines<'a> {
    out: &'a mut dyn Write,
    fields: Fields,
    line: Vec<u8>,
}

impl<'a> Lines<'a> {
    pub(crate) fn new(out: &'a mut dyn Write, fields: Fields) -> Self {
        Self { out, fields, line: Vec::new() }
    }
}

impl Write for Lines<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let end = memchr::memchr(b'\n', bytes).map_or(bytes.len(), |at| at + 1);
        self.line.extend_from_slice(&bytes[..end]);
        if self.line.ends_with(b"\n") {
            self.out.write_all(&self.fields.convert(&self.line)?)?;
            self.line.clear();
        }
        Ok(end)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}
