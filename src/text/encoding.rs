//! The encodings in which editors save files.

use std::io::{self, Cursor, Read};

/// Converts UTF-16 with a byte order mark to UTF-8 in memory, and passes other input through.
pub(crate) fn to_utf8<'a>(mut input: Box<dyn Read + 'a>) -> io::Result<Box<dyn Read + 'a>> {
    const MAX_BYTES: u64 = 1 << 30;
    let mut bytes = Vec::new();
    input.by_ref().take(2).read_to_end(&mut bytes)?;
    if !matches!(bytes[..], [0xff, 0xfe] | [0xfe, 0xff]) {
        return Ok(Box::new(Cursor::new(bytes).chain(input)));
    }
    if input.take(MAX_BYTES).read_to_end(&mut bytes)? as u64 == MAX_BYTES {
        return Err(io::Error::other("UTF-16 input is limited to 1 GiB; convert it to UTF-8"));
    }
    let text =
        decode_text(&bytes).ok_or_else(|| io::Error::other("the text is not valid UTF-16"))?;
    Ok(Box::new(Cursor::new(text)))
}

/// Decodes UTF-8 with or without a byte order mark, or UTF-16 with one.
pub(crate) fn decode_text(bytes: &[u8]) -> Option<String> {
    let utf16 = |bytes: &[u8], unit: fn([u8; 2]) -> u16| {
        let (pairs, []) = bytes.as_chunks::<2>() else { return None };
        char::decode_utf16(pairs.iter().copied().map(unit)).collect::<Result<String, _>>().ok()
    };
    match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => String::from_utf8(rest.to_vec()).ok(),
    }
}
