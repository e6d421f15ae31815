//! Rejects invalid JSON before the YAML parser reads it.
//!
//! YAML accepts much invalid JSON with another meaning. It joins two members that lack a comma, and
//! it replaces the line breaks in a string with spaces.

use std::borrow::Cow;
use std::sync::LazyLock;

use regex::Regex;
use serde::de::IgnoredAny;

use super::Error;

/// What to do with a document that starts like JSON, but is not valid JSON.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum InvalidJson {
    Reject,
    /// Reads it as a YAML flow map, unless that would join members or drop line breaks.
    ReadAsYaml,
}

pub(super) const NO_LINE_BREAKS: &str = "invalid JSON: write a line break in a string as \\n";
pub(super) const NO_COMMENTS: &str = "JSON has no comments; remove it or start it with #";

/// Checks the syntax of a document that starts with `{` and a name in double quotes. Any other
/// document is YAML. Comments that start with `#` are allowed.
pub(super) fn check(text: &str) -> Result<(), Error> {
    let rest = skip_comments(text).strip_prefix('{');
    if !rest.is_some_and(|rest| skip_comments(rest).starts_with('"')) {
        return Ok(());
    }
    let Err(error) = serde_json::from_str::<IgnoredAny>(&without_comments(text)) else {
        return Ok(());
    };
    let line = text.lines().nth(error.line().saturating_sub(1)).unwrap_or_default();
    let (before, rest) =
        line.split_at_checked(error.column().saturating_sub(1)).unwrap_or_default();
    if is_comment(rest) {
        return Err(Error::new(error.line(), NO_COMMENTS));
    }
    let message = error.to_string();
    let reason = message.split(" at line ").next().unwrap_or_default();
    let is_at_quote = rest.starts_with('"') || before.trim_end().ends_with('"');
    let advice = match reason {
        _ if reason.starts_with("control character") => "write a line break in a string as \\n",
        "key must be a string" if rest.starts_with('}') => "remove the comma before `}`",
        _ if reason.starts_with("expected `,`") && is_at_quote => {
            "add the missing comma, or check the quotes"
        }
        _ => "if the file is YAML, start it with a `---` line",
    };
    Err(Error::new(error.line(), format!("invalid JSON: {reason}; {advice}")))
}

/// Returns whether an unquoted value seems to include the next member of its map.
///
/// A member starts with a name in quotes and one colon. A command such as `chown "$U":"$G"` has that
/// too, so the name counts only after a number or a keyword, or in a value that `is_suspect`: one
/// that spans lines, or that itself follows its colon without a space.
pub(super) fn lacks_comma(value: &str, is_suspect: bool) -> bool {
    // SQL's `'a'::text` has two colons.
    const NAME: &str = r#"("(\\.|[^"\\])*"|'(''|[^'])*')\s*:($|[^:])"#;
    // A number that ends in punctuation continues with the quoted text, as in `10.0.0."$N":80`.
    // `yes`, `no`, `on` and `off` are not keywords here, because sentences start with them.
    const LITERAL: &str = r"(?i:true|false|null|~\s|[-+.]?[0-9]([-+.:0-9a-z_]*[0-9a-z])?)";
    fn name_after(prefix: &str) -> Regex {
        Regex::new(&format!("{prefix}{NAME}")).expect("the pattern is valid")
    }
    static AFTER_LITERAL: LazyLock<Regex> =
        LazyLock::new(|| name_after(&format!(r"^{LITERAL}\s*")));
    static AFTER_SPACE: LazyLock<Regex> = LazyLock::new(|| name_after(r"\s"));
    value.contains(['"', '\''])
        && (AFTER_LITERAL.is_match(value) || is_suspect && AFTER_SPACE.is_match(value))
}

pub(super) fn is_comment(text: &str) -> bool {
    text.starts_with("//") || text.starts_with("/*")
}

/// Skips white space, and comments in the styles of YAML and JavaScript.
fn skip_comments(mut text: &str) -> &str {
    loop {
        text = text.trim_start();
        let end = match text {
            _ if text.starts_with('#') || text.starts_with("//") => "\n",
            _ if text.starts_with("/*") => "*/",
            _ => return text,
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
