//! Searches keys and decoded values.
//!
//! A plain value is searched line by line. A Kubernetes object becomes one line per field, such as
//! `spec.containers[0].image: nginx`. Patterns are tried on that line and on the value alone.

use std::io::Write;
use std::ops::ControlFlow;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use regex::bytes::{Regex, RegexBuilder};
use serde_json::Value;

use super::decode_under;
use crate::kubernetes::{DecodeError, Decoder, Prefilter, Root, mask_secret};

#[derive(Debug, Clone, Default)]
pub(crate) struct MatchOptions {
    pub(crate) ignore_case: bool,
    /// The patterns are plain text.
    pub(crate) fixed: bool,
    /// A match must be a whole word.
    pub(crate) word: bool,
    /// A match must be a whole key, line or field value.
    pub(crate) line: bool,
    pub(crate) keys_only: bool,
    pub(crate) values_only: bool,
    /// Reports each match instead of its line.
    pub(crate) only_matching: bool,
    pub(crate) show_secrets: bool,
    /// Also decodes the objects that cannot match, so that all damage is found.
    pub(crate) decode_all: bool,
    pub(crate) root: Root,
}

/// The matches in one key and its value.
#[derive(Debug, Default)]
pub(crate) struct Found {
    pub(crate) key: bool,
    pub(crate) lines: Vec<Vec<u8>>,
    /// The value is a Secret whose data was left out.
    pub(crate) masked: bool,
    /// Why the value could not be searched.
    pub(crate) error: Option<DecodeError>,
}

impl Found {
    pub(crate) fn is_match(&self) -> bool {
        self.key || !self.lines.is_empty()
    }
}

#[derive(Debug)]
pub(crate) struct Matcher {
    regex: Regex,
    /// Matches whole words in text that is not UTF-8. The Unicode word boundaries in `regex` do not
    /// match next to an invalid byte.
    ascii_words: Option<Regex>,
    prefilter: Option<Prefilter>,
    options: MatchOptions,
}

impl Matcher {
    /// Creates a matcher for text that matches any of the patterns.
    pub(crate) fn new(patterns: &[String], options: MatchOptions) -> Result<Self, regex::Error> {
        let (mut alternatives, mut words) = (Vec::new(), Vec::new());
        // As in grep, a line break separates patterns.
        for pattern in patterns.iter().flat_map(|pattern| pattern.split('\n')) {
            let pattern = if options.fixed { regex::escape(pattern) } else { pattern.to_owned() };
            // Compile each pattern alone first, so that an error quotes it as it was typed.
            Regex::new(&pattern)?;
            words.extend(required_words(&pattern));
            alternatives.push(format!("(?:{pattern})"));
        }
        let any = alternatives.join("|");
        let between = |start: &str, end: &str| {
            let pattern = format!("{start}(?:{any}){end}");
            RegexBuilder::new(&pattern).case_insensitive(options.ignore_case).build()
        };
        let (regex, ascii_words) = match (options.line, options.word) {
            (true, _) => (between("^", "$")?, None),
            (_, true) => (
                between(r"\b{start-half}", r"\b{end-half}")?,
                Some(between(r"(?-u:\b{start-half})", r"(?-u:\b{end-half})")?),
            ),
            _ => (between("", "")?, None),
        };
        let prefilter = Prefilter::new(&words, options.ignore_case).filter(|_| !options.decode_all);
        Ok(Self { regex, ascii_words, prefilter, options })
    }

    fn regex_for(&self, text: &[u8]) -> &Regex {
        self.ascii_words.as_ref().filter(|_| str::from_utf8(text).is_err()).unwrap_or(&self.regex)
    }

    /// Returns whether the key or the value matches. Fails if the key does not match and the value
    /// cannot be searched.
    pub(crate) fn test(
        &self,
        decoder: &Decoder,
        key: &[u8],
        value: &[u8],
    ) -> Result<bool, DecodeError> {
        let found = self.find_first(decoder, key, value);
        if found.is_match() { Ok(true) } else { found.error.map_or(Ok(false), Err) }
    }

    pub(crate) fn find(&self, decoder: &Decoder, key: &[u8], value: &[u8]) -> Found {
        let report = if self.options.only_matching { Report::Matches } else { Report::Lines };
        self.search(decoder, key, value, report)
    }

    /// Like `find`, but stops at the first line that matches.
    pub(crate) fn find_first(&self, decoder: &Decoder, key: &[u8], value: &[u8]) -> Found {
        self.search(decoder, key, value, Report::FirstLine)
    }

    fn search(&self, decoder: &Decoder, key: &[u8], value: &[u8], report: Report) -> Found {
        let found = Found {
            key: !self.options.values_only && self.regex_for(key).is_match(key),
            ..Found::default()
        };
        if self.options.keys_only
            || self.prefilter.as_ref().is_some_and(|filter| filter.excludes(value))
        {
            return found;
        }
        let mut search =
            Search { matcher: self, found, report, path: Vec::new(), is_secret: false };
        match self.decode(decoder, key, value) {
            Ok(Some(mut object)) => {
                search.is_secret = object["kind"] == "Secret" && object["apiVersion"] == "v1";
                if !self.options.show_secrets {
                    mask_secret(&mut object, None);
                    search.found.masked = search.is_secret;
                }
                let _ = search.field(&object);
            }
            Ok(None) => _ = search.text(value),
            Err(error) => search.found.error = Some(error),
        }
        search.found
    }

    fn decode(
        &self,
        decoder: &Decoder,
        key: &[u8],
        value: &[u8],
    ) -> Result<Option<Value>, DecodeError> {
        let root = &self.options.root;
        // Skip decoding JSON that cannot be a Kubernetes object. Parsing it would take most of the
        // search time.
        if root.parse(key).is_none()
            && value.starts_with(b"{")
            && memchr::memmem::find(value, b"apiVersion").is_none()
        {
            return Ok(None);
        }
        Ok(decode_under(root, decoder, key, value, 0)?.map(|decoded| decoded.object))
    }

    /// Adds `line` or its matches to `lines` if any of `parts` matches. Returns `Break` if the
    /// search is complete.
    fn record(
        &self,
        line: &[u8],
        parts: &[&[u8]],
        report: Report,
        lines: &mut Vec<Vec<u8>>,
    ) -> ControlFlow<()> {
        let Some(part) = parts.iter().find(|part| self.regex_for(part).is_match(part)) else {
            return ControlFlow::Continue(());
        };
        if report == Report::Matches {
            let matches = self.regex_for(part).find_iter(part).filter(|found| !found.is_empty());
            lines.extend(matches.map(|found| found.as_bytes().to_vec()));
        } else {
            lines.push(line.to_vec());
        }
        if report == Report::FirstLine { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    }
}

/// Splits a valid pattern at `|`, and lists for each alternative the words that a match must have.
///
/// Returns one empty list for a pattern with groups, classes or counted repetitions.
fn required_words(pattern: &str) -> Vec<Vec<String>> {
    let (mut text, mut chars) = (String::new(), pattern.chars());
    while let Some(c) = chars.next() {
        match c {
            '(' | '[' | '{' => return vec![Vec::new()],
            '\\' => match chars.next() {
                Some('-') => text.push('-'),
                Some(c) if c.is_ascii_punctuation() || "bdsw".contains(c) => text.push(' '),
                _ => return vec![Vec::new()],
            },
            // Drop the preceding character, because a match may lack it. That is true even for `+`,
            // because repetitions can be stacked, as in `a+*`.
            '*' | '?' | '+' => {
                text.pop();
                text.push(' ');
            }
            c => text.push(c),
        }
    }
    let words =
        |text: &str| text.split(|c| !Prefilter::is_word_char(c)).map(str::to_owned).collect();
    text.split('|').map(words).collect()
}

/// What a search collects from a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Report {
    FirstLine,
    Lines,
    /// The matches that are not empty.
    Matches,
}

/// The search of one value.
struct Search<'m> {
    matcher: &'m Matcher,
    found: Found,
    report: Report,
    /// The path of the current field. Empty for a plain value.
    path: Vec<u8>,
    is_secret: bool,
}

impl Search<'_> {
    /// Searches a field and its children. The decoder's nesting limit bounds the recursion.
    fn field(&mut self, value: &Value) -> ControlFlow<()> {
        let parent = self.path.len();
        match value {
            Value::Object(members) if !members.is_empty() => {
                members.iter().try_for_each(|(name, member)| {
                    self.path.truncate(parent);
                    self.path.extend((parent > 0).then_some(b'.'));
                    self.path.extend_from_slice(name.as_bytes());
                    self.field(member)
                })
            }
            Value::Array(items) if !items.is_empty() => {
                items.iter().enumerate().try_for_each(|(index, item)| {
                    self.path.truncate(parent);
                    let _ = write!(self.path, "[{index}]");
                    self.field(item)
                })
            }
            // The name of a masked field can match. Its placeholder cannot.
            Value::String(text) if self.found.masked && text == "<masked>" => {
                let line = [&self.path[..], b": ", text.as_bytes()].concat();
                self.matcher.record(&line, &[&self.path], self.report, &mut self.found.lines)
            }
            Value::String(text) if self.is_secret && self.path.starts_with(b"data.") => {
                self.text(BASE64_STANDARD.decode(text).as_deref().unwrap_or(text.as_bytes()))
            }
            Value::String(text) => self.text(text.as_bytes()),
            other => self.text(other.to_string().as_bytes()),
        }
    }

    fn text(&mut self, text: &[u8]) -> ControlFlow<()> {
        let text = text.strip_suffix(b"\n").unwrap_or(text);
        let (mut start, path) = (0, self.path.len());
        memchr::memchr_iter(b'\n', text).chain([text.len()]).try_for_each(|end| {
            let line = &text[std::mem::replace(&mut start, end + 1)..end];
            if path == 0 {
                self.matcher.record(line, &[line], self.report, &mut self.found.lines)
            } else {
                self.path.truncate(path);
                self.path.extend_from_slice(b": ");
                self.path.extend_from_slice(line);
                let parts = [&self.path, line];
                self.matcher.record(&self.path, &parts, self.report, &mut self.found.lines)
            }
        })
    }
}
