//! Escapes the text of a JSON string. etcd's encoders differ, and programs compare their bytes.

use std::fmt::{self, Display};

/// The escapes of one encoder. Each escapes quotes, backslashes and control characters.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Escapes {
    /// The only control character with a short form is the newline.
    Minimal,
    /// The zap logger also writes `\r` and `\t`.
    Zap,
    /// Go's `encoding/json` also writes `\b` and `\f`, and escapes `<`, `>`, `&`, U+2028 and U+2029.
    Go,
}

/// Displays the escaped text, without quotes.
pub(crate) struct Escaped<'t>(pub(crate) &'t str, pub(crate) Escapes);

impl Display for Escaped<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(text, escapes) = *self;
        let mut written = 0;
        for (at, character) in text.char_indices() {
            let short = match (character, escapes) {
                ('"' | '\\', _) => Some(character),
                ('\n', _) => Some('n'),
                ('\r', Escapes::Zap | Escapes::Go) => Some('r'),
                ('\t', Escapes::Zap | Escapes::Go) => Some('t'),
                ('\u{8}', Escapes::Go) => Some('b'),
                ('\u{c}', Escapes::Go) => Some('f'),
                ('\0'..='\u{1f}', _) | ('<' | '>' | '&' | '\u{2028}' | '\u{2029}', Escapes::Go) => {
                    None
                }
                _ => continue,
            };
            f.write_str(&text[written..at])?;
            match short {
                Some(short) => write!(f, "\\{short}")?,
                None => write!(f, "\\u{:04x}", u32::from(character))?,
            }
            written = at + character.len_utf8();
        }
        f.write_str(&text[written..])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_encoder_has_its_own_escapes() {
        let escaped = |escapes| Escaped("\"\\\n\r\t\u{8}\u{c}<\u{2028}é", escapes).to_string();
        assert_eq!(escaped(Escapes::Minimal), "\\\"\\\\\\n\\u000d\\u0009\\u0008\\u000c<\u{2028}é");
        assert_eq!(escaped(Escapes::Zap), "\\\"\\\\\\n\\r\\t\\u0008\\u000c<\u{2028}é");
        assert_eq!(escaped(Escapes::Go), r#"\"\\\n\r\t\b\f\u003c\u2028é"#);
    }
}
