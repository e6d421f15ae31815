//! Removes secrets from the error texts that a report quotes.

use std::sync::LazyLock;

use regex::Regex;

const MAX_TEXT_BYTES: usize = 320;

/// Each pattern keeps its first and second group, and hides what is between them.
static SECRETS: LazyLock<[Regex; 7]> = LazyLock::new(|| {
    [
        // The user and password of a URL, and its query
        r"(://)[^/ ]*(@)",
        r#"(://[^ ?]*\?)[^ "]+()"#,
        // The path of a discovery URL is its token.
        r#"(://[^ ]*discovery[^ /]*/)[^ "]+()"#,
        r#"((?i-u:password|passwd|token|secret)[A-Za-z_-]*"?(?:=|: ?))(?:"[^"]*"|[^ ]+)()"#,
        // A mistyped command line can put a password into any argument.
        r#"(invalid (?:boolean )?value )".*"( for )"#,
        r#"()["'].*["']( is not a valid flag)"#,
        // A request in protobuf's text format
        r#"((?:^|[ <{])value:)".*()"#,
    ]
    .map(|pattern| Regex::new(pattern).expect("the pattern is valid"))
});

/// Returns the first line of `text`, without secrets and at a bounded length.
pub(super) fn redact(text: &str) -> String {
    let mut text = text.lines().next().unwrap_or_default().trim().to_owned();
    for pattern in SECRETS.iter() {
        if pattern.is_match(&text) {
            text = pattern.replace_all(&text, "${1}[hidden]${2}").into_owned();
        }
    }
    if text.len() <= MAX_TEXT_BYTES {
        return text;
    }
    // Go puts the cause at the end of an error.
    let end = truncate(&text, text.len() - MAX_TEXT_BYTES / 2).len();
    format!("{} ... {}", truncate(&text, MAX_TEXT_BYTES / 2), &text[end..])
}

pub(super) fn truncate(text: &str, max_bytes: usize) -> &str {
    (0..=max_bytes.min(text.len())).rev().find_map(|end| text.get(..end)).unwrap_or_default()
}
