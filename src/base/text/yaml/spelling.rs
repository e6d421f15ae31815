//! Shows how to quote a value that starts with one of YAML's special characters.

use serde_saphyr::granit_parser::Marker;

use super::DocumentPurpose;

/// The characters that an unquoted value cannot start with.
const SPECIAL: [char; 6] = ['!', '*', '@', '%', '>', '|'];
/// The longest value that fits into a message.
const MAX_SHOWN_BYTES: usize = 80;
/// A value of this size, such as `!=`, is too short to be a secret.
const MAX_PUBLIC_BYTES: usize = 2;

/// Returns the advice for the value at `start`, if its first character needs quotes.
///
/// `has_flow_parent` says whether the parser has reported an open `{` or `[`.
pub(super) fn quoting_advice(
    text: &str,
    start: Marker,
    has_flow_parent: bool,
    purpose: DocumentPurpose,
) -> Option<String> {
    let (before, rest) = text.split_at_checked(start.byte_offset()?)?;
    let first = rest.chars().next().filter(|first| SPECIAL.contains(first))?;
    let before = before.rsplit('\n').next()?;
    let mut value = rest.lines().next()?.split(" #").next()?;
    // The parser reads ahead, so it can fail before it reports a bracket on the same line.
    if has_flow_parent || before.matches(['{', '[']).count() > before.matches(['}', ']']).count() {
        value = value.split([',', '}', ']']).next()?;
    }
    let is_name = !before.trim_end().ends_with(':');
    if is_name {
        value = value.split(": ").next()?;
    }
    let value = value.trim_end();
    // Show long values only for a transaction, because any value of the other formats can be a
    // password.
    let limit =
        if purpose == DocumentPurpose::Transaction { MAX_SHOWN_BYTES } else { MAX_PUBLIC_BYTES };
    if value.len() > limit {
        return Some(format!("put the value in quotes, as in \"{first}...\""));
    }
    Some(format!("write {} with the quotes", serde_json::Value::from(value)))
}
