//! Shows how to quote a value that starts with one of YAML's special characters.

use serde_saphyr::granit_parser::Marker;

/// The characters that an unquoted value cannot start with.
const SPECIAL: [char; 6] = ['!', '*', '@', '%', '>', '|'];
/// An error does not show the value of a field whose name contains one of these words.
const PRIVATE_NAMES: [&str; 4] = ["pass", "secret", "token", "user"];
/// A longer value would not fit a message.
const MAX_SHOWN_BYTES: usize = 80;

/// Returns the advice for the value at `start`, if its first character needs quotes.
///
/// `is_in_flow` says whether the value is inside `{}` or `[]`, where a comma ends it.
pub(super) fn quoting_advice(text: &str, start: Marker, is_in_flow: bool) -> Option<String> {
    let (before, rest) = text.split_at_checked(start.byte_offset()?)?;
    let first = rest.chars().next().filter(|first| SPECIAL.contains(first))?;
    let line = rest.lines().next()?.split(" #").next()?;
    let value = if is_in_flow { line.split([',', '}', ']']).next()? } else { line };
    // The value can be the name of a field.
    let value = value.split(": ").next()?.trim_end();
    if may_be_private(before) || value.len() > MAX_SHOWN_BYTES {
        return Some(format!("put the value in quotes, as in \"{first}...\""));
    }
    Some(format!("write {} with the quotes", serde_json::Value::from(value)))
}

/// Returns whether the value after `before` may be a password.
fn may_be_private(before: &str) -> bool {
    let line = before.trim_end().lines().next_back().unwrap_or_default();
    // Without a name of its own, the value can be the rest of any earlier one on its line.
    let name = line.strip_suffix(':').and_then(|start| start.rsplit(['{', ',']).next());
    let name = name.unwrap_or(line).to_lowercase();
    PRIVATE_NAMES.iter().any(|word| name.contains(word))
}
