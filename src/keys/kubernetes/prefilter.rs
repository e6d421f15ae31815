//! Shows, without decoding, that an object cannot contain a word.
//!
//! Text in a decoded object is a stored string, the base64 of stored bytes, or text that the decoder
//! generates: field names, numbers and times. A word that the decoder never generates therefore
//! leaves a trace in the stored bytes.
//!
//! `grep` skips an object without that trace, so this file must list all text that the decoder adds.

use std::fmt::Write;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use regex::bytes::Regex;

use super::schema::SCHEMA;
use super::{cbor, protobuf};

/// The trace of a shorter word would be in most values.
const MIN_WORD: usize = 4;
/// What the decoder generates, apart from the schema's names, numbers and times.
const GENERATED: &str = "apiVersion kind metadata true false null base64";

#[derive(Debug)]
pub(crate) struct Prefilter(Regex);

impl Prefilter {
    /// Returns whether a character can be part of a word. A word never spans two names or values.
    pub(crate) fn is_word_char(c: char) -> bool {
        c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '/')
    }

    /// Creates a filter for objects that contain all words of at least one alternative.
    ///
    /// Returns `None` if an alternative has no word that must leave a trace.
    pub(crate) fn new(alternatives: &[Vec<String>], ignore_case: bool) -> Option<Self> {
        // JSON escapes and embedded CBOR can hide a word. Go escapes only `<`, `>` and `&` in ASCII text.
        let mut traces = vec![r"\\/|\\u(?i:002[df]|003[0-9]|00[4-7]|017f|212a)".to_owned()];
        traces.push(cbor::MAGIC.iter().map(|byte| format!(r"(?-u:\x{byte:02x})")).collect());
        for words in alternatives {
            let word =
                words.iter().filter(|word| leaves_trace(word)).max_by_key(|word| word.len())?;
            traces.push(if ignore_case { format!("(?i:{word})") } else { word.clone() });
            traces.extend((0..4).filter_map(|offset| base64_trace(word, offset, ignore_case)));
        }
        Regex::new(&format!("(?:{})", traces.join(")|(?:"))).ok().map(Self)
    }

    /// Returns true only if neither the value nor its decoded form can match.
    pub(crate) fn excludes(&self, value: &[u8]) -> bool {
        // A Secret's data is decoded once more, so Secrets are always searched.
        let kind_area = match value.strip_prefix(protobuf::MAGIC) {
            Some(envelope) => &envelope[..envelope.len().min(32)],
            None if value.starts_with(b"{") => value,
            None => return false,
        };
        memchr::memmem::find(kind_area, b"Secret").is_none() && !self.0.is_match(value)
    }
}

fn leaves_trace(word: &str) -> bool {
    let word = word.to_ascii_lowercase();
    let is_number_or_time = word.chars().all(|c| c.is_ascii_digit() || "-etz".contains(c));
    let names = SCHEMA.messages.iter().flat_map(|message| &message.fields).map(|field| field.name);
    word.len() >= MIN_WORD
        && !is_number_or_time
        && !names.chain([GENERATED]).any(|name| name.to_ascii_lowercase().contains(&word))
}

/// Returns a pattern for the bytes whose base64 has `word` at `offset` in a group of four.
///
/// Returns `None` if the word is not base64.
fn base64_trace(word: &str, offset: usize, ignore_case: bool) -> Option<String> {
    let end = offset + word.len();
    let padded =
        format!("{}{word}{}", "A".repeat(offset), "A".repeat(end.next_multiple_of(4) - end));
    // A byte comes from two adjacent characters, so four spellings cover every mix of cases.
    let spell = |upper: [bool; 2]| {
        let text =
            if ignore_case { alternate_case(&padded, upper) } else { padded.as_bytes().to_vec() };
        BASE64_STANDARD.decode(text).ok()
    };
    let spellings = [
        spell([false, false])?,
        spell([false, true])?,
        spell([true, false])?,
        spell([true, true])?,
    ];
    let mut pattern = "(?-u)".to_owned();
    for at in (6 * offset).div_ceil(8)..6 * end / 8 {
        let [a, b, c, d] = spellings.each_ref().map(|bytes| bytes[at]);
        let _ = write!(pattern, r"[\x{a:02x}\x{b:02x}\x{c:02x}\x{d:02x}]");
    }
    Some(pattern)
}

/// Sets the case of each letter. `upper` applies to the even and to the odd positions.
fn alternate_case(text: &str, upper: [bool; 2]) -> Vec<u8> {
    let cases = text.bytes().zip(upper.into_iter().cycle());
    cases
        .map(|(c, upper)| if upper { c.to_ascii_uppercase() } else { c.to_ascii_lowercase() })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn excludes(word: &str, ignore_case: bool, value: &[u8]) -> bool {
        Prefilter::new(&[vec![word.to_owned()]], ignore_case)
            .is_some_and(|filter| filter.excludes(value))
    }

    #[test]
    fn only_values_without_a_trace_are_excluded() {
        assert!(excludes("nginx", false, b"k8s\0NGINX") && !excludes("nginx", true, b"k8s\0NGINX"));
        for value in [&b"k8s:enc:aescbc:"[..], b"{\"a\":\"\\u006eginx\"}", b"{\"kind\":\"Secret\"}"]
        {
            assert!(!excludes("nginx", false, value));
        }
        for generated in ["replicas", "2024-01-01T00", "8080", "false"] {
            assert!(!excludes(generated, false, b"k8s\0"));
        }
        for text in ["nGiNxAAA", "AnGiNxAA", "AAnGiNxA", "AAAnGiNx"] {
            let value = [protobuf::MAGIC, &BASE64_STANDARD.decode(text).unwrap()].concat();
            assert!(!excludes("nGiNx", false, &value) && !excludes("nginx", true, &value));
            assert!(excludes("nginx", false, &value));
        }
    }
}
