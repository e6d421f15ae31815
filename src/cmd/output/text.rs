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

/// Formats a size as etcdctl does: in powers of 1000, with one decimal below ten.
pub(crate) fn humanize(bytes: u64) -> String {
    const UNITS: [&str; 7] = ["B", "kB", "MB", "GB", "TB", "PB", "EB"];
    if bytes < 10 {
        return format!("{bytes} B");
    }
    #[expect(clippy::cast_precision_loss, reason = "etcdctl also rounds a float")]
    let size = bytes as f64;
    // Avoid logarithms, which would be the only reason for `ekctl` to load libm.
    let mut unit = 0;
    let mut one = 1.0;
    while size >= one * 1000.0 && unit + 1 < UNITS.len() {
        (unit, one) = (unit + 1, one * 1000.0);
    }
    let value = (size / one * 10.0 + 0.5).floor() / 10.0;
    let unit = UNITS[unit];
    if value < 10.0 { format!("{value:.1} {unit}") } else { format!("{value:.0} {unit}") }
}

#[cfg(test)]
mod tests {
    use super::{escape_controls, humanize};

    #[test]
    fn control_characters_are_escaped() {
        assert_eq!(escape_controls("a\tb\nü"), "a\tb\nü");
        assert_eq!(escape_controls("a\x1b[2J\r\u{9b}b"), "a\\u{1b}[2J\\r\\u{9b}b");
    }

    #[test]
    fn sizes_use_decimal_units() {
        for (bytes, text) in [
            (0, "0 B"),
            (9, "9 B"),
            (10, "10 B"),
            (999, "999 B"),
            (1000, "1.0 kB"),
            (24576, "25 kB"),
            (8_400_000, "8.4 MB"),
            (2_147_483_648, "2.1 GB"),
            (u64::MAX, "18 EB"),
        ] {
            assert_eq!(humanize(bytes), text);
        }
    }
}
