//! Shortens the values that `history` prints on a terminal.

use crate::cmd::output::humanize;

/// The lines of text that one value may take.
const MAX_LINES: usize = 20;
/// The characters of text that one value may take, which fill that many lines of 80 columns.
const MAX_CHARACTERS: usize = MAX_LINES * 80;
/// A binary value of this size fits one line when it is escaped.
const MAX_BINARY_BYTES: usize = 20;

/// Describes a binary value that is too long to print. The checksum shows whether two values differ.
pub(super) fn describe_binary(value: &[u8]) -> Option<String> {
    let is_binary = || value.contains(&0) || str::from_utf8(value).is_err();
    if value.len() <= MAX_BINARY_BYTES || !is_binary() {
        return None;
    }
    let size = humanize(value.len() as u64);
    Some(format!("(binary, {size}, CRC-32 {:08x})", crc32fast::hash(value)))
}

/// Returns the start of a text that is too long to print. `size` is that of the stored value.
pub(super) fn shorten_text(text: &str, size: usize) -> Option<String> {
    let after_lines = text.match_indices('\n').nth(MAX_LINES - 1).map(|(at, _)| at + 1);
    let after_characters = text.char_indices().nth(MAX_CHARACTERS).map(|(at, _)| at);
    let end = after_lines.into_iter().chain(after_characters).min()?;
    if end >= text.len() {
        return None;
    }
    Some(format!("{}… ({} in all)", &text[..end], humanize(size as u64)))
}
