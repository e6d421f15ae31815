//! Builds the words of a description, and escapes the bytes of clients.

use std::fmt::{Display, Write as _};

use crate::format::mvcc::{End, KeyRange};
use crate::pb::quote::quote_open;
use crate::pb::requests::prefix_end;

/// The number of bytes that are shown of a key or a name.
const MAX_SHOWN_BYTES: usize = 256;

/// Escapes `bytes` as Go's `%q` does, without the quotes. Long input is cut, and its size is added.
pub(crate) fn escaped(bytes: &[u8]) -> String {
    let mut out = Vec::new();
    quote_open(&mut out, &bytes[..bytes.len().min(MAX_SHOWN_BYTES)]);
    let mut text = String::from_utf8(out).expect("invalid UTF-8 is escaped");
    if bytes.len() > MAX_SHOWN_BYTES {
        let _ = write!(text, "...({} bytes)", bytes.len());
    }
    text
}

/// The escaped `key` and `range_end` of a request.
#[derive(Debug)]
pub(crate) struct EscapedKeys {
    pub(crate) key: String,
    /// Empty for a single key.
    pub(crate) range_end: String,
}

/// Words that are separated by spaces. A field is left out if it has its default value.
#[derive(Debug, Default)]
pub(crate) struct RequestWords {
    pub(crate) text: String,
    /// The last range that was added.
    pub(crate) keys: Option<EscapedKeys>,
}

impl RequestWords {
    pub(crate) fn word(&mut self, word: impl Display) -> &mut Self {
        if !self.text.is_empty() && !self.text.ends_with(['[', '(']) {
            self.text.push(' ');
        }
        self.append(word)
    }

    /// Continues the last word.
    pub(crate) fn append(&mut self, text: impl Display) -> &mut Self {
        let _ = write!(self.text, "{text}");
        self
    }

    pub(crate) fn key(&mut self, key: &[u8]) -> &mut Self {
        self.range(key, &[])
    }

    pub(crate) fn range(&mut self, start: &[u8], range_end: &[u8]) -> &mut Self {
        let key = escaped(start);
        let end = escaped(range_end);
        match KeyRange::new(start, range_end).end {
            End::One => self.word(format_args!("\"{key}\"")),
            End::Open if start == [0] => self.word("all keys"),
            End::Open => self.word(format_args!("from \"{key}\"")),
            End::Before(_) if prefix_end(start).is_some_and(|end| end == range_end) => {
                self.word(format_args!("prefix \"{key}\""))
            }
            End::Before(_) => self.word(format_args!("from \"{key}\" to \"{end}\"")),
        };
        self.keys = Some(EscapedKeys { key, range_end: end });
        self
    }

    /// Adds a field even if it has its default value.
    pub(crate) fn field(&mut self, name: &str, value: impl Display) -> &mut Self {
        self.word(format_args!("{name}={value}"))
    }

    pub(crate) fn name(&mut self, name: &str, text: impl AsRef<[u8]>) -> &mut Self {
        self.field(name, format_args!("\"{}\"", escaped(text.as_ref())))
    }

    pub(crate) fn number(&mut self, name: &str, number: i64) -> &mut Self {
        if number == 0 { self } else { self.field(name, number) }
    }

    /// Adds a lease ID in hex, as `etcdctl` prints it.
    pub(crate) fn lease(&mut self, id: i64) -> &mut Self {
        if id == 0 { self } else { self.field("lease", format_args!("{id:016x}")) }
    }

    pub(crate) fn member(&mut self, id: u64) -> &mut Self {
        if id == 0 { self } else { self.field("member", format_args!("{id:x}")) }
    }

    pub(crate) fn flag(&mut self, name: &str, is_set: bool) -> &mut Self {
        if is_set { self.word(name) } else { self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_are_named_by_their_kind() {
        for (key, range_end, text) in [
            (&b"a"[..], &b""[..], r#""a""#),
            (b"a/", b"a0", r#"prefix "a/""#),
            (b"a", b"c", r#"from "a" to "c""#),
            (b"a", b"\0", r#"from "a""#),
            (b"\0", b"\0", "all keys"),
            (b"\x1b[2J\n\"\xff", b"", r#""\x1b[2J\n\"\xff""#),
            ("é\u{202e}".as_bytes(), b"", r#""é\u202e""#),
        ] {
            assert_eq!(RequestWords::default().range(key, range_end).text, text);
        }
    }

    #[test]
    fn long_key_is_cut() {
        assert_eq!(escaped(&[b'k'; 256]), "k".repeat(256));
        assert_eq!(escaped(&[b'k'; 1000]), "k".repeat(256) + "...(1000 bytes)");
    }
}
