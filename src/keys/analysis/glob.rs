//! The patterns of `--glob` and `--exclude`.

use std::fmt;

use globset::GlobBuilder;
use regex::bytes::{Regex, RegexBuilder};

use super::{GlobSet, KeyScope};

const MAX_ALTERNATIVES: usize = 256;

/// A [`GlobSet`] compiles the whole pattern again for each alternative that has its own literal.
const MAX_INDEXED_ALTERNATIVES: usize = 8;

#[derive(Debug, thiserror::Error)]
pub(crate) enum GlobError {
    #[error("the pattern is empty")]
    Empty,
    #[error("a pattern with wildcards must be UTF-8; ? matches any byte")]
    NotUtf8,
    #[error("{}", .0.kind())]
    Syntax(#[from] globset::Error),
    #[error(transparent)]
    Regex(#[from] regex::Error),
}

/// A pattern that matches the bytes of a whole key.
#[derive(Debug, Clone)]
pub(crate) struct Glob {
    text: Vec<u8>,
    /// Whether `text` ends with a `*` that the user did not type. Messages omit it.
    has_implied_star: bool,
    /// The keys that the literal start allows.
    pub(super) scope: KeyScope,
    /// `None` if every key of the scope matches.
    regex: Option<Regex>,
}

impl Glob {
    pub(crate) fn new(text: &[u8]) -> Result<Self, GlobError> {
        Self::parse(text, KeyScope::Key)
    }

    /// Like [`Glob::new`], but a pattern without `*`, `?` or `[` is a prefix.
    pub(crate) fn exclusion(text: &[u8]) -> Result<Self, GlobError> {
        let glob = Self::parse(text, KeyScope::Prefix)?;
        let has_only_braces = glob.regex.is_some() && !text.iter().any(|it| b"*?[".contains(it));
        if !has_only_braces {
            return Ok(glob);
        }
        Ok(Self { has_implied_star: true, ..Self::new(&[text, b"*"].concat())? })
    }

    fn parse(text: &[u8], without_wildcard: fn(Vec<u8>) -> KeyScope) -> Result<Self, GlobError> {
        if text.is_empty() {
            return Err(GlobError::Empty);
        }
        let (scope, regex) = match split_literal(text) {
            (literal, b"") => (without_wildcard(literal), None),
            (literal, b"*" | b"**") => (KeyScope::Prefix(literal), None),
            (literal, _) => (KeyScope::Prefix(literal), Some(compile(text)?)),
        };
        Ok(Self { text: text.to_vec(), has_implied_star: false, scope, regex })
    }

    /// Returns the pattern as the user wrote it.
    pub(crate) fn typed(&self) -> &[u8] {
        if self.has_implied_star { &self.text[..self.text.len() - 1] } else { &self.text }
    }

    /// Returns whether the pattern looks like a subtree, but matches only the subtree's own key.
    pub(crate) fn misses_subtree(&self) -> bool {
        self.regex.is_some() && self.text.ends_with(b"/")
    }

    /// Returns the text after a leading `!`, which would exclude keys in ripgrep and gitignore.
    pub(crate) fn after_negation(&self) -> Option<&[u8]> {
        self.text.strip_prefix(b"!")
    }

    /// Returns whether a set such as `[aé]` has a character of several bytes.
    pub(crate) fn has_non_ascii_set(&self) -> bool {
        tokens(&self.text).any(|token| token.starts_with(b"[") && !token.is_ascii())
    }

    /// Returns one pattern for each combination of the alternatives in braces. Beyond
    /// [`MAX_ALTERNATIVES`], the patterns keep their remaining braces.
    pub(crate) fn alternatives(&self) -> Vec<Self> {
        let done = expand_all_braces(&self.text, MAX_ALTERNATIVES);
        if done.len() == 1 {
            return vec![self.clone()];
        }
        let globs = done.iter().filter_map(|text| Self::new(text).ok());
        globs.map(|glob| Self { has_implied_star: self.has_implied_star, ..glob }).collect()
    }

    /// Returns a list of literals for each alternative. A matching key contains all of one list.
    pub(super) fn required_literals(&self) -> Vec<Vec<Vec<u8>>> {
        let texts = expand_all_braces(&self.text, MAX_INDEXED_ALTERNATIVES);
        texts.iter().map(|text| literals(text)).collect()
    }

    /// Returns whether every key matches.
    pub(crate) fn is_all(&self) -> bool {
        self.text.iter().all(|byte| *byte == b'*')
    }

    /// Returns the pattern with braces in place of each set that has a non-ASCII character.
    pub(crate) fn with_sets_as_braces(&self) -> Vec<u8> {
        tokens(self.typed()).flat_map(set_as_braces).collect()
    }

    /// Returns the bytes that every matching key starts with.
    pub(crate) fn literal_start(&self) -> &[u8] {
        self.scope.start()
    }

    /// Returns whether the pattern is one key or one prefix.
    pub(super) fn is_plain(&self) -> bool {
        self.regex.is_none()
    }

    /// Returns a regular expression for the same keys, in which a dot must match any byte.
    pub(super) fn to_regex(&self) -> String {
        if let Some(regex) = &self.regex {
            return regex.as_str().to_owned();
        }
        let bytes = String::from_iter(self.literal_start().iter().map(|it| format!(r"\x{it:02x}")));
        format!("(?-u)^{bytes}{}", if matches!(self.scope, KeyScope::Key(_)) { "$" } else { "" })
    }

    pub(crate) fn matches(&self, key: &[u8]) -> bool {
        self.scope.contains(key) && self.regex.as_ref().is_none_or(|regex| regex.is_match(key))
    }
}

impl fmt::Display for Glob {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\"", self.typed().escape_ascii())
    }
}

/// Returns one text for each combination of alternatives. Beyond `limit`, the texts keep braces.
fn expand_all_braces(text: &[u8], limit: usize) -> Vec<Vec<u8>> {
    let mut pending = vec![text.to_vec()];
    let mut done = Vec::new();
    while let Some(text) = pending.pop() {
        match expand_braces(&text) {
            Some(texts) if done.len() + pending.len() + texts.len() <= limit => {
                pending.extend(texts.into_iter().rev());
            }
            _ => done.push(text),
        }
    }
    done
}

/// Returns the runs of bytes that are outside the wildcards and braces of a pattern.
fn literals(text: &[u8]) -> Vec<Vec<u8>> {
    let mut runs = Vec::new();
    let mut run = Vec::new();
    let mut depth = 0_usize;
    // globset's `**` can absorb a slash on either side, or an escaped `,` or `{` before it.
    let has_double_star = text.windows(2).any(|pair| pair == b"**");
    for token in tokens(text) {
        match token {
            b"{" => depth += 1,
            b"}" => depth = depth.saturating_sub(1),
            b"*" | b"?" | [b'[', ..] => {}
            [.., b'/' | b',' | b'{'] if has_double_star => {}
            [.., byte] if depth == 0 => {
                run.push(*byte);
                continue;
            }
            _ => {}
        }
        runs.push(std::mem::take(&mut run));
    }
    runs.push(run);
    runs.retain(|run| !run.is_empty());
    runs
}

/// Rewrites a set that has a non-ASCII character as braces. Any other token stays as it is.
fn set_as_braces(token: &[u8]) -> Vec<u8> {
    match token {
        [b'[', members @ .., b']'] if !members.is_ascii() => {
            let members = String::from_utf8_lossy(members);
            let members = Vec::from_iter(members.chars().map(String::from));
            format!("{{{}}}", members.join(",")).into_bytes()
        }
        _ => token.to_vec(),
    }
}

/// Returns one text for each alternative of the first braces, if there are any.
fn expand_braces(text: &[u8]) -> Option<Vec<Vec<u8>>> {
    // The offsets of the opening brace, and of the commas after it.
    let mut marks = Vec::new();
    let mut depth = 0;
    let mut at = 0;
    for token in tokens(text) {
        match (token, depth) {
            (b"{", 0) | (b",", 1) => marks.push(at),
            (b"}", 1) => {
                marks.push(at);
                let (before, after) = (&text[..marks[0]], &text[at + 1..]);
                let expand = |pair: &[usize]| [before, &text[pair[0] + 1..pair[1]], after].concat();
                return Some(marks.windows(2).map(expand).collect());
            }
            _ => {}
        }
        if token == b"{" {
            depth += 1;
        } else if token == b"}" && depth > 0 {
            depth -= 1;
        }
        at += token.len();
    }
    None
}

/// Returns the unescaped bytes before the first wildcard, and the rest of the pattern.
fn split_literal(mut rest: &[u8]) -> (Vec<u8>, &[u8]) {
    let mut literal = Vec::new();
    loop {
        match rest {
            [] | [b'\\'] | [b'*' | b'?' | b'[' | b'{', ..] => return (literal, rest),
            [b'\\', byte, tail @ ..] | [byte, tail @ ..] => {
                literal.push(*byte);
                rest = tail;
            }
        }
    }
}

/// Splits a pattern into sets, escaped bytes and single bytes.
fn tokens(mut rest: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || {
        let length = match rest {
            [] => return None,
            [b'[', b'!' | b'^', members @ ..] | [b'[', members @ ..] => {
                // The first member of a set can be `]`.
                let later = members.iter().skip(1).take_while(|byte| **byte != b']').count();
                rest.len() - members.len() + later + 2
            }
            [b'\\', ..] => 2,
            _ => 1,
        };
        rest.split_off(..length.min(rest.len()))
    })
}

/// globset's own matcher takes paths, so only its translation is used.
fn compile(text: &[u8]) -> Result<Regex, GlobError> {
    let text = str::from_utf8(text).map_err(|_| GlobError::NotUtf8)?;
    // In globset, this one pattern matches everything.
    let text = if text == "**/" { "*/" } else { text };
    let glob = GlobBuilder::new(text).backslash_escape(true).empty_alternates(true).build()?;
    Ok(RegexBuilder::new(glob.regex()).dot_matches_new_line(true).build()?)
}

/// Accepts the keys that match no exclusion, and one of the globs if there are any.
#[derive(Debug, Clone, Default)]
pub(crate) struct Patterns {
    pub(crate) globs: GlobSet,
    pub(crate) exclusions: GlobSet,
}

impl Patterns {
    pub(crate) fn is_empty(&self) -> bool {
        self.globs.is_empty() && self.exclusions.is_empty()
    }

    pub(crate) fn excludes(&self, key: &[u8]) -> bool {
        self.exclusions.matches(key)
    }

    pub(crate) fn accepts(&self, key: &[u8]) -> bool {
        !self.excludes(key) && (self.globs.is_empty() || self.globs.matches(key))
    }

    /// Limits sorted, disjoint scopes to the starts of the globs, and cuts out excluded prefixes.
    pub(super) fn narrow(&self, mut scopes: Vec<KeyScope>) -> Vec<KeyScope> {
        if !self.globs.is_empty() {
            let starts = self.globs.iter().map(|glob| glob.scope.clone()).collect();
            scopes = KeyScope::intersect_all(&scopes, &KeyScope::disjoint(starts));
        }
        let prefixes = self.exclusions.iter().filter(|glob| glob.is_plain());
        let excluded = KeyScope::disjoint(prefixes.map(|glob| glob.scope.clone()).collect());
        scopes = KeyScope::intersect_all(&scopes, &KeyScope::complement(&excluded));
        scopes.retain(|scope| !matches!(scope, KeyScope::Key(key) if !self.accepts(key)));
        scopes
    }
}
