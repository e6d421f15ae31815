//! Quotes bytes as Go's `%q` does. etcd's tools print keys and values in this form.
//!
//! ```text
//!  \a \b \f \n \r \t \v \" \\    by name
//!  \x00                          other control characters below 0x80, bytes that are not UTF-8
//!  \u00a0 \U0001f600             characters that are not printable
//! ```

#![expect(
    clippy::indexing_slicing,
    clippy::cast_possible_truncation,
    reason = "an encoder: indexes are bytes into 256-entry tables, or offsets within one block"
)]

use std::sync::LazyLock;

/// For each byte that is not part of a multi-byte character: its output and that output's length.
const ESCAPES: [([u8; 4], u8); 256] = {
    let mut table = [([0; 4], 0); 256];
    let mut byte = 0;
    while byte < 256 {
        let (high, low) = (HEX[byte >> 4], HEX[byte & 15]);
        table[byte] = match byte as u8 {
            7 => ([b'\\', b'a', 0, 0], 2),
            8 => ([b'\\', b'b', 0, 0], 2),
            9 => ([b'\\', b't', 0, 0], 2),
            10 => ([b'\\', b'n', 0, 0], 2),
            11 => ([b'\\', b'v', 0, 0], 2),
            12 => ([b'\\', b'f', 0, 0], 2),
            13 => ([b'\\', b'r', 0, 0], 2),
            b'"' => ([b'\\', b'"', 0, 0], 2),
            b'\\' => ([b'\\', b'\\', 0, 0], 2),
            b' '..=b'~' => ([byte as u8, 0, 0, 0], 1),
            _ => ([b'\\', b'x', high, low], 4),
        };
        byte += 1;
    }
    table
};

/// 1 for the first byte of a multi-byte character, 2 for a continuation byte, and otherwise 0.
const UTF8_CLASS: [u8; 256] = {
    let mut table = [0; 256];
    let mut byte = 0x80;
    while byte < 256 {
        table[byte] = match byte {
            0x80..=0xbf => 2,
            0xc2..=0xf4 => 1,
            _ => 0,
        };
        byte += 1;
    }
    table
};
const HEX: &[u8; 16] = b"0123456789abcdef";

const BLOCK: usize = 64;

/// Appends `bytes` in quotes.
pub(crate) fn quote(out: &mut Vec<u8>, bytes: &[u8]) {
    out.push(b'"');
    quote_open(out, bytes);
    out.push(b'"');
}

/// Appends the escaped bytes without the surrounding quotes.
pub(crate) fn quote_open(out: &mut Vec<u8>, mut bytes: &[u8]) {
    // This loop dominates a dump. It copies plain text in blocks, and escapes the rest by table.
    while !bytes.is_empty() {
        let block = &bytes[..bytes.len().min(BLOCK)];
        if all_plain(block) {
            out.extend_from_slice(block);
            bytes = &bytes[block.len()..];
            continue;
        }
        // Large enough for a fully escaped block and a character that crosses its end.
        let mut text = [0; 4 * BLOCK + 4];
        let mut length = 0;
        let mut read = 0;
        while read < block.len() {
            let byte = block[read];
            let next = bytes.get(read + 1).copied().unwrap_or(0);
            // Testing two bytes at once makes this branch rare, and so predictable, on random data.
            if UTF8_CLASS[usize::from(byte)] & UTF8_CLASS[usize::from(next)] >> 1 != 0
                && let (Some(character), width) = decode_multibyte(&bytes[read..])
            {
                if printable(character) {
                    text[length..length + width].copy_from_slice(&bytes[read..read + width]);
                    length += width;
                } else {
                    out.extend_from_slice(&text[..length]);
                    length = 0;
                    escape(out, character);
                }
                read += width;
                continue;
            }
            let (as_text, count) = ESCAPES[usize::from(byte)];
            // `length` is at most 252 here. The mask only removes a bounds check.
            let at = length & 0xff;
            text[at..at + 4].copy_from_slice(&as_text);
            length = at + usize::from(count);
            read += 1;
        }
        out.extend_from_slice(&text[..length]);
        bytes = &bytes[read..];
    }
}

/// Returns whether no byte needs escaping. The loop has no branch, so that it vectorizes.
fn all_plain(block: &[u8]) -> bool {
    block.iter().fold(true, |all, &byte| {
        all & (byte.wrapping_sub(32) < 95) & (byte != b'"') & (byte != b'\\')
    })
}

/// Decodes a leading multi-byte character and returns its width, or `(None, 1)` if it is invalid.
fn decode_multibyte(bytes: &[u8]) -> (Option<char>, usize) {
    let rest = |at: usize| bytes.get(at).filter(|byte| **byte & 0xc0 == 0x80);
    let six = |byte: &u8| u32::from(byte & 0x3f);
    let lead = u32::from(bytes[0]);
    let one = rest(1);
    // Overlong encodings, surrogates and values above U+10FFFF are invalid.
    let (code, width, minimum) = match (lead, one, rest(2), rest(3)) {
        (0xc2..=0xdf, Some(a), ..) => ((lead & 0x1f) << 6 | six(a), 2, 0x80),
        (0xe0..=0xef, Some(a), Some(b), _) => {
            ((lead & 0x0f) << 12 | six(a) << 6 | six(b), 3, 0x800)
        }
        (0xf0..=0xf4, Some(a), Some(b), Some(c)) => {
            ((lead & 0x07) << 18 | six(a) << 12 | six(b) << 6 | six(c), 4, 0x10000)
        }
        _ => return (None, 1),
    };
    match char::from_u32(code) {
        Some(character) if code >= minimum => (Some(character), width),
        _ => (None, 1),
    }
}

#[cold]
fn escape(out: &mut Vec<u8>, character: char) {
    let code = u32::from(character);
    let text = if code <= 0xffff { format!("\\u{code:04x}") } else { format!("\\U{code:08x}") };
    out.extend_from_slice(text.as_bytes());
}

/// Implements Go's `strconv.IsPrint`: letters, marks, numbers, punctuation, symbols and U+0020.
pub(crate) fn printable(character: char) -> bool {
    if character.is_ascii() {
        return matches!(character, ' '..='~');
    }
    static PLANE: LazyLock<Box<[u64; 1024]>> = LazyLock::new(|| {
        let mut plane = Box::new([0; 1024]);
        for (word, bits) in plane.iter_mut().enumerate() {
            for bit in 0..64 {
                let code = u32::try_from(word * 64 + bit).unwrap_or(u32::MAX);
                let prints = char::from_u32(code).is_some_and(is_printable_after_letter);
                *bits |= u64::from(prints) << bit;
            }
        }
        plane
    });
    // The standard library's lookup is slow, so a bitmap caches the Basic Multilingual Plane.
    match usize::try_from(u32::from(character)) {
        Ok(code @ 0..=0xffff) => PLANE[code / 64] >> (code % 64) & 1 == 1,
        _ => is_printable_after_letter(character),
    }
}

/// Uses the table behind `escape_debug`. The leading letter keeps combining marks unescaped.
fn is_printable_after_letter(character: char) -> bool {
    let mut text = [0; 8];
    text[0] = b'a';
    let length = 1 + character.encode_utf8(&mut text[1..]).len();
    let text = std::str::from_utf8(&text[..length]).unwrap_or_default();
    text.escape_debug().nth(1) == Some(character)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn quoted(bytes: &[u8]) -> String {
        let mut out = Vec::new();
        quote(&mut out, bytes);
        String::from_utf8(out).unwrap()
    }

    #[test]
    fn output_matches_go() {
        // Each as `fmt.Sprintf("%q")` prints it.
        for (bytes, want) in [
            (&b""[..], r#""""#),
            (
                b"plain text of more than sixteen bytes",
                r#""plain text of more than sixteen bytes""#,
            ),
            (b"\x07\x08\x0c\n\r\t\x0b\"\\'", r#""\a\b\f\n\r\t\v\"\\'""#),
            (b"\x00\x1f\x7f\x80\xff", r#""\x00\x1f\x7f\x80\xff""#),
            ("né 日本".as_bytes(), "\"né 日本\""),
            ("\u{a0}\u{2028}\u{feff}\u{e000}".as_bytes(), r#""\u00a0\u2028\ufeff\ue000""#),
            ("\u{10ffff}😀".as_bytes(), "\"\\U0010ffff😀\""),
            ("e\u{301}".as_bytes(), "\"e\u{301}\""),
            (b"\xe6\x97", r#""\xe6\x97""#),
            (b"\xed\xa0\x80", r#""\xed\xa0\x80""#),
            (
                b"0123456789abcde\"0123456789abcdef\x01",
                r#""0123456789abcde\"0123456789abcdef\x01""#,
            ),
        ] {
            assert_eq!(quoted(bytes), want);
        }
    }

    #[test]
    fn escaping_does_not_depend_on_block_boundaries() {
        for byte in 0..=255u8 {
            let alone = quoted(&[byte]);
            let alone = &alone[1..alone.len() - 1];
            for before in [0, 1, 15, 62, 63, 64, 130] {
                let bytes = [&vec![b'x'; before][..], &[byte], b"yz"].concat();
                assert_eq!(quoted(&bytes), format!("\"{}{alone}yz\"", "x".repeat(before)));
            }
        }
    }

    #[test]
    fn utf8_decoding_matches_the_standard_library() {
        let second = [0x00, 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0, 0xff];
        for first in 0x80..=255u8 {
            for a in second {
                for b in second {
                    for before in [0, 61, 62, 63] {
                        let tail = [first, a, b, 0x80, b'!'];
                        let bytes = [&vec![b'x'; before][..], &tail].concat();
                        let mut want = String::from("\"") + &"x".repeat(before);
                        for chunk in tail.utf8_chunks() {
                            for character in chunk.valid().chars() {
                                match character {
                                    '\0' => want.push_str("\\x00"),
                                    '\x7f' => want.push_str("\\x7f"),
                                    visible if printable(visible) => want.push(visible),
                                    '\u{10000}'..=char::MAX => {
                                        want += &format!("\\U{:08x}", u32::from(character));
                                    }
                                    _ => want += &format!("\\u{:04x}", u32::from(character)),
                                }
                            }
                            for byte in chunk.invalid() {
                                want += &format!("\\x{byte:02x}");
                            }
                        }
                        assert_eq!(quoted(&bytes), want + "\"");
                    }
                }
            }
        }
    }
}
