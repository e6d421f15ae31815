//! Escapes text and formats sizes for people.

use std::borrow::Cow;

use super::terminal::{Notation, escape_text};
use crate::cmd::{printable, quote_open};

/// Escapes control characters other than newline and tab, so that a terminal cannot act on them.
pub(crate) fn escape_controls(text: &str) -> Cow<'_, str> {
    escape_text(text, Notation::Rust)
}

/// Like [`escape_controls`], but also escapes newlines and tabs.
pub(crate) fn single_line(text: &str) -> String {
    escape_controls(text).replace('\n', "\\n").replace('\t', "\\t")
}

/// Converts bytes to text, and escapes anything unprintable.
pub(crate) fn printable_bytes(bytes: &[u8]) -> String {
    match std::str::from_utf8(bytes) {
        // Backslashes are escaped too, so that different bytes never print alike.
        Ok(text) if text.chars().all(|c| c != '\\' && printable(c)) => text.to_owned(),
        _ => {
            let mut quoted = Vec::new();
            quote_open(&mut quoted, bytes);
            String::from_utf8_lossy(&quoted).into_owned()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::escape_controls;

    #[test]
    fn control_characters_are_escaped() {
        assert_eq!(escape_controls("a\tb\nü"), "a\tb\nü");
        assert_eq!(escape_controls("a\x1b[2J\r\u{9b}b"), "a\\u{1b}[2J\\r\\u{9b}b");
    }
}
