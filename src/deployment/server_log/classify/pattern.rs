//! Matches a record against the table of known messages.

use std::sync::LazyLock;

use super::messages::{MESSAGES, MessageMeaning};
use crate::deployment::server_log::parse::fields::{FieldValue, ObjectMembers, pick};
use crate::deployment::server_log::parse::record::{LogRecord, RecordFormat};

const MAX_CAPTURES: usize = 4;
/// raft starts its messages with the ID of the member that logs them.
const OWN_ID: &str = "{self} ";

struct Pattern {
    starts_with_id: bool,
    start: &'static str,
    /// The name of each placeholder, and the text after it.
    steps: Vec<(&'static str, &'static str)>,
    is_exact: bool,
    meaning: MessageMeaning,
}

/// The patterns, by the [`bucket`] of their first text.
static PATTERNS: LazyLock<[Vec<Pattern>; 256]> = LazyLock::new(|| {
    let mut buckets = [const { Vec::new() }; 256];
    for &(text, meaning) in MESSAGES {
        let mut parts = text.trim_start_matches(OWN_ID).trim_end_matches('$').split('{');
        let start = parts.next().unwrap_or_default();
        let steps: Vec<_> = parts.filter_map(|part| part.split_once('}')).collect();
        assert!(steps.len() <= MAX_CAPTURES, "{text}");
        let starts_with_id = text.starts_with(OWN_ID);
        let is_exact = text.ends_with('$');
        let index = bucket(start).expect("a pattern starts with four bytes of text");
        buckets[index].push(Pattern { starts_with_id, start, steps, is_exact, meaning });
    }
    buckets
});

fn bucket(text: &str) -> Option<usize> {
    let start = u32::from_le_bytes(*text.as_bytes().first_chunk()?);
    Some((start.wrapping_mul(0x9e37_79b1) >> 24) as usize)
}

impl Pattern {
    fn capture<'a>(&self, message: &'a str) -> Option<[FieldValue<'a>; MAX_CAPTURES]> {
        let mut rest = message.strip_prefix(self.start)?;
        let mut captures = [FieldValue::default(); MAX_CAPTURES];
        for ((_, text), capture) in self.steps.iter().zip(&mut captures) {
            (capture.0, rest) = if text.is_empty() { (rest, "") } else { split_at(rest, text)? };
        }
        (!self.is_exact || rest.is_empty()).then_some(captures)
    }
}

/// Like `str::split_once`, whose setup costs more than a search of a short text.
pub(crate) fn split_at<'a>(text: &'a str, separator: &str) -> Option<(&'a str, &'a str)> {
    let bytes = text.as_bytes();
    let wanted = separator.as_bytes();
    let at =
        memchr::memchr_iter(*wanted.first()?, bytes).find(|at| bytes[*at..].starts_with(wanted))?;
    Some((&text[..at], &text[at + wanted.len()..]))
}

/// A known message.
pub(crate) struct MessageMatch<'a> {
    pub(crate) meaning: MessageMeaning,
    /// The member that logged it, if the message says so.
    pub(crate) own_id: Option<u64>,
    steps: &'static [(&'static str, &'static str)],
    captures: [FieldValue<'a>; MAX_CAPTURES],
    fields: ObjectMembers<'a>,
}

impl<'a> MessageMatch<'a> {
    pub(crate) fn find(record: &LogRecord<'a>) -> Option<Self> {
        let message = record.message.strip_prefix("raft.node: ").unwrap_or(record.message);
        let digits = message.bytes().take_while(u8::is_ascii_hexdigit).count();
        // IDs are random, so they are longer than a word such as "added".
        let (own_id, message) = match message[digits..].strip_prefix(' ') {
            Some(rest) if digits > 8 => (FieldValue(&message[..digits]).id(), rest),
            _ => (None, message),
        };
        PATTERNS[bucket(message)?].iter().find_map(|pattern| {
            let captures = pattern.capture(message)?;
            if pattern.starts_with_id != own_id.is_some() {
                return None;
            }
            let meaning = match pattern.meaning {
                MessageMeaning::BareExit(source) if record.format == RecordFormat::Bare => {
                    MessageMeaning::Exit(source)
                }
                MessageMeaning::HarmlessIf(error, name) if record.error_text().contains(error) => {
                    MessageMeaning::Harmless(name)
                }
                MessageMeaning::BareExit(_) | MessageMeaning::HarmlessIf(..) => return None,
                meaning => meaning,
            };
            let fields = record.fields.clone();
            Some(Self { meaning, own_id, steps: &pattern.steps, captures, fields })
        })
    }

    /// Returns placeholders or JSON fields by name.
    #[inline]
    pub(crate) fn get<const N: usize>(&self, names: [&str; N]) -> [FieldValue<'a>; N] {
        pick(self.all(), names)
    }

    #[inline]
    pub(crate) fn all(&self) -> impl Iterator<Item = (&'a str, FieldValue<'a>)> {
        let captures = self.steps.iter().zip(&self.captures).map(|(step, value)| (step.0, *value));
        captures.chain(self.fields.clone())
    }
}
