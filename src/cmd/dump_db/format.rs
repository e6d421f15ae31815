//! Formats bytes as bbolt's `--format` flag does.

use crate::base::sha256::Sha256;
use crate::cmd::number::{decimal, hex};
use crate::cmd::quote::{printable, quote, quote_open};
use crate::inspect::db::RowKey;

/// A value of `--format`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Format {
    Auto,
    AsciiEncoded,
    Hex,
    Bytes,
    Redacted,
}

impl Format {
    /// Parses a format name. The error uses bbolt's text.
    pub(super) fn named(name: &str) -> Result<Self, String> {
        Ok(match name {
            "auto" => Self::Auto,
            "ascii-encoded" => Self::AsciiEncoded,
            "hex" => Self::Hex,
            "bytes" => Self::Bytes,
            "redacted" => Self::Redacted,
            other => return Err(format!("formatBytes: unsupported format: {other}")),
        })
    }

    /// Appends `bytes`. On a terminal, unprintable bytes are escaped.
    pub(super) fn write(self, out: &mut Vec<u8>, bytes: &[u8], terminal: bool) {
        match self {
            Self::Auto if all_printable(bytes) => out.extend_from_slice(bytes),
            Self::Auto | Self::Hex => hex(out, bytes),
            Self::AsciiEncoded => quote(out, bytes),
            Self::Bytes => raw(out, bytes, terminal),
            Self::Redacted => {
                out.extend_from_slice(b"<redacted len:");
                decimal(out, bytes.len() as u64);
                out.extend_from_slice(b" sha256:");
                hex(out, &Sha256::digest(bytes));
                out.push(b'>');
            }
        }
    }
}

/// Appends bytes unchanged, except that unprintable bytes are escaped on a terminal.
pub(super) fn raw(out: &mut Vec<u8>, bytes: &[u8], terminal: bool) {
    if terminal && !all_printable(bytes) {
        quote_open(out, bytes);
    } else {
        out.extend_from_slice(bytes);
    }
}

/// Returns whether `bytes` is UTF-8 with only printable characters.
pub(super) fn all_printable(bytes: &[u8]) -> bool {
    bytes.iter().all(|byte| matches!(byte, b' '..=b'~'))
        || std::str::from_utf8(bytes).is_ok_and(|text| text.chars().all(printable))
}

/// Appends a key: quoted if it is printable, and otherwise in hexadecimal.
pub(super) fn key(out: &mut Vec<u8>, bytes: &[u8]) {
    if all_printable(bytes) { quote(out, bytes) } else { hex(out, bytes) }
}

/// Like [`key`], but a key of the bucket `key` appears as its revision.
pub(super) fn key_in(out: &mut Vec<u8>, bucket: &[u8], bytes: &[u8]) {
    match RowKey::decode(bytes) {
        Ok(row) if bucket == b"key" => out.extend_from_slice(revision(row).as_bytes()),
        _ => key(out, bytes),
    }
}

/// Formats a revision as `main.sub`.
pub(super) fn revision(row: RowKey) -> String {
    format!("{}.{}", row.revision.main, row.revision.sub)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_match_bbolt() {
        for (name, bytes, want) in [
            ("auto", &b"plain"[..], "plain"),
            ("auto", b"a\nb", "610a62"),
            ("auto", "né".as_bytes(), "né"),
            ("auto", b"\xff", "ff"),
            ("ascii-encoded", b"a\nb", "\"a\\nb\""),
            ("hex", b"az", "617a"),
            ("bytes", b"a\nb", "a\nb"),
            (
                "redacted",
                b"hello",
                "<redacted len:5 sha256:2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824>",
            ),
        ] {
            let mut out = Vec::new();
            Format::named(name).unwrap().write(&mut out, bytes, false);
            assert_eq!(String::from_utf8(out).unwrap(), want);
        }
        let error = Format::named("bogus").unwrap_err();
        assert_eq!(error, "formatBytes: unsupported format: bogus");
        let mut out = Vec::new();
        Format::Bytes.write(&mut out, b"\x1b[2J", true);
        assert_eq!(out, br"\x1b[2J");
    }
}
