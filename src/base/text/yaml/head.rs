//! Examines the start of a long input, so that a wrong one is refused before the rest is read.

use std::cell::Cell;

use encoding_rs::UTF_8;
use serde_saphyr::granit_parser::{ErrorKind, Event, Parser};

use super::document::{MAX_DEPTH, MAX_NAME_CHARS, NOT_A_MAP, TOO_DEEP, options};
use super::{DocumentPurpose, Error, parse};

/// The number of bytes that a reader examines before it reads the rest.
pub(crate) const HEAD_BYTES: u64 = 1 << 20;

/// Fails if no input that starts with `head` can be a map of keys, or a series of JSON objects.
///
/// `head` is UTF-8, or UTF-16 with a byte order mark. It may be cut off at any byte.
pub(crate) fn check_head(head: &[u8]) -> Result<(), Error> {
    let (text, ..) = UTF_8.decode(head);
    // JSON allows characters that YAML forbids, and a file may have several JSON objects.
    let may_be_json = text.trim_start().starts_with('{');
    // A cut after the first dash of `---`, or of a key, looks like the start of a list.
    let is_cut_after_dash = text.ends_with('-');
    let has_reached_cut = Cell::new(false);
    let cut = std::iter::from_fn(|| {
        has_reached_cut.set(true);
        None
    });
    let not_a_map = |line: usize| Error::new(line, format!("the file {NOT_A_MAP}"));
    let mut depth = 0;
    for event in Parser::new_from_iter_with_options(text.chars().chain(cut), options()) {
        let (event, span) = match event {
            Ok(event) => event,
            Err(error) if matches!(error.kind(), ErrorKind::RecursionLimitExceeded) => {
                return Err(Error::new(error.marker().line(), TOO_DEEP));
            }
            Err(_) if may_be_json || has_reached_cut.get() => return Ok(()),
            // Report the error as for a short file, with its advice.
            Err(_) => return parse(&text, DocumentPurpose::Keys).map(drop),
        };
        let line = span.start.line();
        match event {
            Event::SequenceStart(..) if depth == 0 && !is_cut_after_dash => {
                return Err(not_a_map(line));
            }
            // Reject only a text that is too long for a key. A shorter text may be a key whose
            // colon follows the cut.
            Event::Scalar(value, ..) if depth == 0 && value.chars().count() > MAX_NAME_CHARS => {
                return Err(not_a_map(line));
            }
            Event::SequenceStart(..) | Event::MappingStart(..) => depth += 1,
            Event::SequenceEnd | Event::MappingEnd => depth -= 1,
            _ => {}
        }
        if depth > MAX_DEPTH {
            return Err(Error::new(line, TOO_DEEP));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valid_file_passes_wherever_it_is_cut() {
        for text in [
            "# note\n---\n/a: &x 1\n\"/b: c\": 'two\n  lines'\n/é: !!binary AP8=\n/d: |\n  [\n/e: *x\n",
            "keys: {/a: \"\\u00e9\"}\nroles:\n  app:\n    - {access: read, key: /a}\n",
            "{\"/a\": \"\u{7f}\", \"/b\": \"[[\"}",
            "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\",\"value\":\"2\"}\n",
        ] {
            let utf16 =
                format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
            for bytes in [text.as_bytes().to_vec(), utf16] {
                for length in 0..=bytes.len() {
                    assert!(check_head(&bytes[..length]).is_ok(), "{length} bytes of {text:?}");
                }
            }
        }
    }
}
