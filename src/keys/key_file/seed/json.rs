//! Finds invalid JSON before a YAML parser reads it.
//!
//! YAML accepts much invalid JSON with another meaning. It joins two members that lack a comma, and
//! it replaces the line breaks in a string with spaces.

use std::borrow::Cow;

use serde::de::IgnoredAny;

use super::Error;

/// Checks the syntax of a document that starts with `{` and a name in double quotes. Any other
/// document is YAML. Comments that start with `#` are allowed.
pub(crate) fn check_json(text: &str) -> Result<(), Error> {
    let rest = skip_comments(text).strip_prefix('{');
    if !rest.is_some_and(|rest| skip_comments(rest).starts_with('"')) {
        return Ok(());
    }
    let Err(error) = serde_json::from_str::<IgnoredAny>(&without_comments(text)) else {
        return Ok(());
    };
    let message = error.to_string();
    let reason = message.split(" at line ").next().unwrap_or_default();
    let advice = "correct it, or start the file with a `---` line if it is YAML";
    Err(Error::new(error.line(), format!("invalid JSON: {reason}; {advice}")))
}

/// Skips white space, and comments in the styles of YAML and JavaScript.
pub(super) fn skip_comments(mut text: &str) -> &str {
    loop {
        text = text.trim_start();
        let end = if text.starts_with('#') || text.starts_with("//") {
            "\n"
        } else if text.starts_with("/*") {
            "*/"
        } else {
            return text;
        };
        text = text.split_once(end).map_or("", |(_, rest)| rest);
    }
}

/// Removes each `#` comment that follows white space outside a string. Line numbers do not change.
fn without_comments(text: &str) -> Cow<'_, str> {
    if !text.contains('#') {
        return text.into();
    }
    let mut json = String::with_capacity(text.len());
    for line in text.lines() {
        let mut in_string = false;
        let mut is_escaped = false;
        let mut previous = b' ';
        let comment = line.bytes().position(|byte| {
            let starts_comment = !in_string && byte == b'#' && previous.is_ascii_whitespace();
            in_string ^= byte == b'"' && !is_escaped;
            is_escaped = byte == b'\\' && !is_escaped;
            previous = byte;
            starts_comment
        });
        json += &line[..comment.unwrap_or(line.len())];
        json.push('\n');
    }
    json.into()
}
