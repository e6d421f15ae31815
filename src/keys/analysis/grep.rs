//! Searches keys and decoded values.
//!
//! A plain value is searched line by line. A Kubernetes object becomes one line per field, such as
//! `spec.containers[0].image: nginx`. Patterns are tried on that line and on the value alone.
//! If no field matches a pattern that may be copied JSON, the stored JSON is searched as well.
//! The data of a Secret is searched like any field, but its line is reported with a placeholder.

use std::collections::VecDeque;
use std::io::Write;
use std::ops::Range;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use regex::bytes::{Regex, RegexBuilder};
use serde_json::Value;

use super::decode_under;
use super::search_budget::{Budget, SearchLimit, first_prefix};
use crate::keys::kubernetes::{
    DecodeError, KubernetesRoot, MASKED, ObjectDecoder, Prefilter, masked_copy,
};

/// The start of the lines that [`GrepMatches::hide_managed_fields`] removes.
const MANAGED_FIELDS: &[u8] = b"metadata.managedFields[";
/// The memory per thread for the states of a pattern. A pattern that needs more is much slower.
const MAX_DFA_BYTES: usize = 32 << 20;
/// Finding each match can take a pass over the rest of its line.
const MAX_LOCATED_MATCHES: usize = 100;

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
    /// The number of lines to report before each matching line.
    pub(crate) lines_before: usize,
    pub(crate) lines_after: usize,
    /// Fills in [`FoundLine::matches`].
    pub(crate) locates_matches: bool,
    pub(crate) show_secrets: bool,
    /// Also decodes the objects that cannot match, so that all damage is found.
    pub(crate) decode_all: bool,
    pub(crate) root: KubernetesRoot,
}

/// A line that matches, or that is near one.
#[derive(Debug, Default)]
pub(crate) struct FoundLine {
    pub(crate) text: Vec<u8>,
    /// Adjacent lines have consecutive numbers.
    pub(crate) number: usize,
    /// The line itself does not match.
    pub(crate) is_context: bool,
    pub(crate) matches: Vec<Range<usize>>,
    /// The line comes from `metadata.managedFields`.
    is_managed: bool,
}

/// The matches in one key and its value.
#[derive(Debug, Default)]
pub(crate) struct GrepMatches {
    pub(crate) key: bool,
    pub(crate) lines: Vec<FoundLine>,
    /// Why the value could not be searched.
    pub(crate) error: Option<DecodeError>,
    /// Why only a part of the value was searched.
    pub(crate) limit: Option<SearchLimit>,
}

impl GrepMatches {
    pub(crate) fn is_match(&self) -> bool {
        self.key || !self.lines.is_empty()
    }

    /// Removes the lines of `metadata.managedFields`, unless no other line matches. Returns whether
    /// it removed any.
    pub(crate) fn hide_managed_fields(&mut self) -> bool {
        let before = self.lines.len();
        if self.lines.iter().any(|line| !line.is_managed) {
            self.lines.retain(|line| !line.is_managed);
        }
        self.lines.len() < before
    }
}

/// The patterns that may be copied from stored JSON. Other patterns must not see that text, because
/// `image.*latest` would match across its fields.
#[derive(Debug)]
enum StoredJson {
    None,
    Some(Box<GrepMatcher>),
    All,
}

#[derive(Debug)]
pub(crate) struct GrepMatcher {
    regex: Regex,
    /// Matches whole words in text that is not UTF-8. The Unicode word boundaries in `regex` do not
    /// match next to an invalid byte.
    ascii_words: Option<Regex>,
    prefilter: Option<Prefilter>,
    /// The length of text above which a search is timed.
    first_prefix: usize,
    stored_json: StoredJson,
    options: MatchOptions,
}

impl GrepMatcher {
    /// Creates a matcher for text that matches any of the patterns.
    pub(crate) fn new(patterns: &[String], options: MatchOptions) -> Result<Self, regex::Error> {
        let mut alternatives = Vec::new();
        let mut words = Vec::new();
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
            RegexBuilder::new(&pattern)
                .dfa_size_limit(MAX_DFA_BYTES)
                .case_insensitive(options.ignore_case)
                .build()
        };
        let (regex, ascii_words) = if options.line {
            (between("^", "$")?, None)
        } else if options.word {
            let unicode = between(r"\b{start-half}", r"\b{end-half}")?;
            let ascii = between(r"(?-u:\b{start-half})", r"(?-u:\b{end-half})")?;
            (unicode, Some(ascii))
        } else {
            (between("", "")?, None)
        };
        let prefilter =
            if options.decode_all { None } else { Prefilter::new(&words, options.ignore_case) };
        let lines = patterns.iter().flat_map(|pattern| pattern.split('\n'));
        let quoted: Vec<_> = lines.filter(|line| line.contains('"')).map(str::to_owned).collect();
        let stored_json = if options.fixed || quoted.len() == alternatives.len() {
            StoredJson::All
        } else if quoted.is_empty() {
            StoredJson::None
        } else {
            StoredJson::Some(Box::new(Self::new(&quoted, options.clone())?))
        };
        let first_prefix = first_prefix(&any);
        Ok(Self { regex, ascii_words, prefilter, first_prefix, stored_json, options })
    }

    fn regex_for(&self, text: &[u8]) -> &Regex {
        if let Some(ascii_words) = &self.ascii_words
            && str::from_utf8(text).is_err()
        {
            return ascii_words;
        }
        &self.regex
    }

    /// Returns the first matches in a key, if the options ask for their positions.
    pub(crate) fn locate_in_key(&self, key: &[u8]) -> Vec<Range<usize>> {
        if self.options.values_only { Vec::new() } else { self.locate(key, 0) }
    }

    /// Adds `offset` to each position. It skips text that is too long to search without a time limit.
    fn locate(&self, text: &[u8], offset: usize) -> Vec<Range<usize>> {
        if !self.options.locates_matches || text.len() > self.first_prefix {
            return Vec::new();
        }
        let matches = self.regex_for(text).find_iter(text).take(MAX_LOCATED_MATCHES);
        matches
            .filter(|it| !it.is_empty())
            .map(|it| offset + it.start()..offset + it.end())
            .collect()
    }

    pub(crate) fn find(&self, decoder: &ObjectDecoder, key: &[u8], value: &[u8]) -> GrepMatches {
        let report = if self.options.only_matching { Report::Matches } else { Report::Lines };
        self.search(decoder, key, value, report)
    }

    /// Like `find`, but stops at the first line that matches.
    pub(crate) fn find_first(
        &self,
        decoder: &ObjectDecoder,
        key: &[u8],
        value: &[u8],
    ) -> GrepMatches {
        self.search(decoder, key, value, Report::FirstLine)
    }

    fn search(
        &self,
        decoder: &ObjectDecoder,
        key: &[u8],
        value: &[u8],
        report: Report,
    ) -> GrepMatches {
        let found = GrepMatches {
            key: !self.options.values_only && self.regex_for(key).is_match(key),
            ..GrepMatches::default()
        };
        if self.options.keys_only
            || self.prefilter.as_ref().is_some_and(|filter| filter.excludes(value))
        {
            return found;
        }
        let mut search = Search {
            matcher: self,
            found,
            report,
            path: Vec::new(),
            is_secret: false,
            budget: Budget::default(),
            line_number: 0,
            section: Section::default(),
        };
        match self.decode(decoder, key, value) {
            Ok(Some(object)) => search.object(&object, value),
            Ok(None) => {
                let result = search.text(value);
                search.finish(result);
            }
            Err(error) => search.found.error = Some(error),
        }
        search.found
    }

    fn decode(
        &self,
        decoder: &ObjectDecoder,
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
}

/// Splits a valid pattern at `|`, and lists for each alternative the words that a match must have.
///
/// Returns one empty list for a pattern with groups, classes or counted repetitions.
fn required_words(pattern: &str) -> Vec<Vec<String>> {
    let mut text = String::new();
    let mut chars = pattern.chars();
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

/// Why the search of a value ends early.
enum Stop {
    Found,
    Limit(SearchLimit),
}

impl From<SearchLimit> for Stop {
    fn from(limit: SearchLimit) -> Self {
        Self::Limit(limit)
    }
}

/// The search of one value.
struct Search<'m> {
    matcher: &'m GrepMatcher,
    found: GrepMatches,
    report: Report,
    /// The path of the current field. Empty for a plain value.
    path: Vec<u8>,
    is_secret: bool,
    budget: Budget,
    line_number: usize,
    section: Section,
}

/// A run of lines that can be each other's context. `metadata.managedFields` is a separate run,
/// because it can be hidden afterwards.
#[derive(Default)]
struct Section {
    is_managed: bool,
    /// The lines to report if the next one matches.
    preceding: VecDeque<FoundLine>,
    /// The number of lines that are still to be reported after the last match.
    following: usize,
}

impl Search<'_> {
    /// Searches the fields of an object. If none matches, it searches `stored` if that is JSON.
    fn object(&mut self, object: &Value, stored: &[u8]) {
        self.is_secret = object["kind"] == "Secret" && object["apiVersion"] == "v1";
        let masked = if self.matcher.options.show_secrets { None } else { masked_copy(object) };
        let result = self.field(object, masked.as_ref());
        self.finish(result);
        match &self.matcher.stored_json {
            StoredJson::None => return,
            StoredJson::Some(matcher) => self.matcher = matcher,
            StoredJson::All => {}
        }
        if self.found.lines.is_empty() && stored.trim_ascii_start().starts_with(b"{") {
            self.path.clear();
            self.section = Section::default();
            let result = match masked {
                Some(_) => self.confidential(|search| search.text(stored)),
                None => self.text(stored),
            };
            self.finish(result);
        }
    }

    fn finish(&mut self, result: Result<(), Stop>) {
        if let Err(Stop::Limit(limit)) = result {
            self.found.limit = Some(limit);
        }
    }

    /// Searches a field and its children. The decoder's nesting limit bounds the recursion.
    ///
    /// `masked` is the same field in the masked copy of a Secret.
    fn field(&mut self, value: &Value, masked: Option<&Value>) -> Result<(), Stop> {
        if masked.is_some_and(|masked| masked == MASKED) {
            return self.confidential(|search| search.field(value, None));
        }
        let parent = self.path.len();
        match value {
            Value::Object(members) if !members.is_empty() => {
                members.iter().try_for_each(|(name, member)| {
                    self.path.truncate(parent);
                    if parent > 0 {
                        self.path.push(b'.');
                    }
                    self.path.extend_from_slice(name.as_bytes());
                    self.field(member, masked.map(|masked| &masked[name]))
                })
            }
            Value::Array(items) if !items.is_empty() => {
                items.iter().enumerate().try_for_each(|(index, item)| {
                    self.path.truncate(parent);
                    let _ = write!(self.path, "[{index}]");
                    self.field(item, masked.map(|masked| &masked[index]))
                })
            }
            Value::String(text) if self.is_secret && self.path.starts_with(b"data.") => {
                self.secret_data(text.as_bytes())
            }
            Value::String(text) => self.text(text.as_bytes()),
            other => self.text(other.to_string().as_bytes()),
        }
    }

    /// Searches the decoded data of a Secret. If that has no match, it searches the base64 text,
    /// which is the form that manifests have.
    fn secret_data(&mut self, base64: &[u8]) -> Result<(), Stop> {
        let Ok(decoded) = BASE64_STANDARD.decode(base64) else { return self.text(base64) };
        if self.has_match(|search| search.text(base64))?
            && !self.has_match(|search| search.text(&decoded))?
        {
            return self.text(base64);
        }
        self.text(&decoded)
    }

    /// Runs `search` without keeping its lines, and returns whether it found a match.
    fn has_match(
        &mut self,
        search: impl FnOnce(&mut Search<'_>) -> Result<(), Stop>,
    ) -> Result<bool, Stop> {
        let mut trial = Search {
            found: GrepMatches::default(),
            report: Report::FirstLine,
            path: self.path.clone(),
            budget: std::mem::take(&mut self.budget),
            section: Section::default(),
            ..*self
        };
        let result = search(&mut trial);
        self.budget = trial.budget;
        match result {
            Ok(()) => Ok(false),
            Err(Stop::Found) => Ok(true),
            Err(limit) => Err(limit),
        }
    }

    /// Runs `search`, and reports one line with a placeholder instead of its lines.
    fn confidential(
        &mut self,
        search: impl FnOnce(&mut Search<'_>) -> Result<(), Stop>,
    ) -> Result<(), Stop> {
        let is_match = self.has_match(search)?;
        let mut line = self.path.clone();
        if !line.is_empty() {
            line.extend_from_slice(b": ");
        }
        line.extend_from_slice(MASKED.as_bytes());
        self.line_number += 1;
        if is_match {
            // Only a match in the field's name may be highlighted, or be reported by itself.
            let reported = self.found.lines.len();
            self.add(&line, 0, &line[..self.path.len()])?;
            if self.found.lines.len() == reported {
                self.found.lines.push(self.line(MASKED.as_bytes()));
            }
        } else if self.report == Report::Lines {
            self.add_context(&line);
        }
        Ok(())
    }

    fn text(&mut self, text: &[u8]) -> Result<(), Stop> {
        let text = text.strip_suffix(b"\n").unwrap_or(text);
        let mut start = 0;
        let mut whole = std::mem::take(&mut self.path);
        let path = whole.len();
        let result = memchr::memchr_iter(b'\n', text).chain([text.len()]).try_for_each(|end| {
            let line = &text[std::mem::replace(&mut start, end + 1)..end];
            if path == 0 {
                return self.record(line, &[(0, line)]);
            }
            self.budget.add_line(path + line.len())?;
            whole.truncate(path);
            whole.extend_from_slice(b": ");
            whole.extend_from_slice(line);
            self.record(&whole, &[(0, &whole[..]), (whole.len() - line.len(), line)])
        });
        self.path = whole;
        result
    }

    /// Adds `line` or its matches to the result if any of `parts` matches. Each part has its offset.
    fn record(&mut self, line: &[u8], parts: &[(usize, &[u8])]) -> Result<(), Stop> {
        self.line_number += 1;
        let is_managed = parts.len() > 1 && line.starts_with(MANAGED_FIELDS);
        if is_managed != self.section.is_managed {
            self.section = Section { is_managed, ..Section::default() };
        }
        for &(offset, part) in parts {
            let regex = self.matcher.regex_for(part);
            self.budget.add_pass(part.len())?;
            if self.budget.is_match(regex, self.matcher.first_prefix, part)? {
                return self.add(line, offset, part);
            }
        }
        if self.report == Report::Lines {
            self.add_context(line);
        }
        Ok(())
    }

    fn line(&self, text: &[u8]) -> FoundLine {
        let is_managed = self.section.is_managed;
        FoundLine {
            text: text.to_vec(),
            number: self.line_number,
            is_managed,
            ..FoundLine::default()
        }
    }

    fn add_context(&mut self, text: &[u8]) {
        let limit = self.matcher.options.lines_before;
        if self.section.following == 0 && limit == 0 {
            return;
        }
        let line = FoundLine { is_context: true, ..self.line(text) };
        if self.section.following > 0 {
            self.section.following -= 1;
            self.found.lines.push(line);
        } else {
            if self.section.preceding.len() == limit {
                self.section.preceding.pop_front();
            }
            self.section.preceding.push_back(line);
        }
    }

    fn add(&mut self, line: &[u8], offset: usize, part: &[u8]) -> Result<(), Stop> {
        match self.report {
            Report::FirstLine => {
                self.found.lines.push(self.line(line));
                return Err(Stop::Found);
            }
            Report::Lines => {
                let matches = self.matcher.locate(part, offset);
                self.found.lines.extend(self.section.preceding.drain(..));
                self.found.lines.push(FoundLine { matches, ..self.line(line) });
                self.section.following = self.matcher.options.lines_after;
            }
            Report::Matches => {
                // Finding each match can take a pass over the rest of the line.
                for found in self.matcher.regex_for(part).find_iter(part) {
                    if !found.is_empty() {
                        let whole = self.matcher.options.locates_matches.then_some(0..found.len());
                        let matches = Vec::from_iter(whole);
                        self.found.lines.push(FoundLine { matches, ..self.line(found.as_bytes()) });
                    }
                    self.budget.add_pass((part.len() - found.end()) / 16)?;
                }
            }
        }
        Ok(())
    }
}
