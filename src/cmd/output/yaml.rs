//! YAML output.

use std::io::{self, Write};

use serde::{Serialize, Serializer};
use serde_json::Value;

/// Quotes the strings that Go's YAML parser, and so kubectl, cannot read as a literal block.
struct Portable<'a>(&'a Value);

impl Serialize for Portable<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Value::String(text) if text.trim_start_matches(['\n', ' ']).starts_with('\t') => {
                serde_saphyr::DoubleQuoted(text).serialize(serializer)
            }
            Value::Array(items) => serializer.collect_seq(items.iter().map(Portable)),
            Value::Object(members) => {
                serializer.collect_map(members.iter().map(|(name, value)| (name, Portable(value))))
            }
            other => other.serialize(serializer),
        }
    }
}

/// Serializes `value`. Multi-line strings become literal blocks, and long lines are not folded.
pub(crate) fn to_string(value: &impl Serialize) -> io::Result<String> {
    let options = serde_saphyr::ser_options! { folded_wrap_chars: usize::MAX / 2 };
    let value = serde_json::to_value(value)?;
    serde_saphyr::to_string_with_options(&Portable(&value), options).map_err(io::Error::other)
}

/// Serializes `value` with every scalar on one line, so that line-based tools can read it.
pub(crate) fn to_compact_string(value: &impl Serialize) -> io::Result<String> {
    let options = serde_saphyr::ser_options! { prefer_block_scalars: false };
    serde_saphyr::to_string_with_options(value, options).map_err(io::Error::other)
}

/// Writes `value` as one document of a stream, starting with `---`.
pub(crate) fn write_document(value: &impl Serialize, out: &mut dyn Write) -> io::Result<()> {
    write!(out, "---\n{}", to_string(value)?)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::{Value, json};

    proptest! {
        #[test]
        fn strings_round_trip(text in "[a1e.:#'\" \t\r\n\u{0}\u{85}\u{2028}\u{feff}-]{0,8}") {
            let value = json!({"kvs": [{"value": text}], "count": 1});
            for yaml in [super::to_string(&value), super::to_compact_string(&value)] {
                let read: Value = crate::cmd::config::yaml(&yaml.unwrap()).unwrap();
                prop_assert_eq!(&read, &value);
            }
        }
    }
}
