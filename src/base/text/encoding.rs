//! The encodings in which editors save files.

use std::io::{self, Cursor, Read};

use encoding_rs::{Encoding, UTF_8};

use super::bounded;

/// Returns whether `bytes` start with the byte order mark of UTF-16.
pub(crate) fn is_utf16(bytes: &[u8]) -> bool {
    Encoding::for_bom(bytes).is_some_and(|(encoding, _)| encoding != UTF_8)
}

/// Converts UTF-16 with a byte order mark to UTF-8 in memory, and passes other input through.
pub(crate) fn to_utf8<'a>(mut input: Box<dyn Read + 'a>) -> io::Result<Box<dyn Read + 'a>> {
    const MAX_BYTES: u64 = 1 << 30;
    let mut bytes = Vec::new();
    input.by_ref().take(2).read_to_end(&mut bytes)?;
    if !is_utf16(&bytes) {
        return Ok(Box::new(Cursor::new(bytes).chain(input)));
    }
    let bytes = bounded::read(bytes.chain(input), MAX_BYTES)
        .map_err(|error| io::Error::other(format!("cannot convert UTF-16 in memory: {error}")))?;
    let text =
        decode_text(&bytes).ok_or_else(|| io::Error::other("the text is not valid UTF-16"))?;
    Ok(Box::new(Cursor::new(text)))
}

/// Decodes UTF-8 with or without a byte order mark, or UTF-16 with one.
pub(crate) fn decode_text(bytes: &[u8]) -> Option<String> {
    let (encoding, mark) = Encoding::for_bom(bytes).unwrap_or((UTF_8, 0));
    encoding.decode_without_bom_handling_and_without_replacement(&bytes[mark..]).map(String::from)
}
