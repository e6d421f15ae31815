//! Reads chosen members of a JSON object.
//!
//! A JSON parser would reject a line that a pager has cut, and would decode much that is not needed.

use std::borrow::Cow;
use std::time::Duration;

/// The value of a field, with its escapes and without its quotes. A missing field is empty.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct FieldValue<'a>(pub(crate) &'a str);

impl<'a> FieldValue<'a> {
    pub(crate) fn is_empty(self) -> bool {
        self.0.is_empty()
    }

    /// Decodes the escapes, unless one of them is not valid in JSON.
    pub(crate) fn text(self) -> Cow<'a, str> {
        if !self.0.contains('\\') {
            return self.0.into();
        }
        serde_json::from_str(&["\"", self.0, "\""].concat()).map_or(self.0.into(), Cow::Owned)
    }

    /// Parses a member or cluster ID. etcd logs 0 for an ID that it does not know yet.
    pub(crate) fn id(self) -> Option<u64> {
        u64::from_str_radix(self.0, 16).ok().filter(|id| *id != 0)
    }

    /// Parses the leading digits.
    pub(crate) fn number(self) -> Option<u64> {
        self.0[..self.0.bytes().take_while(u8::is_ascii_digit).count()].parse().ok()
    }

    pub(crate) fn duration(self) -> Option<Duration> {
        crate::base::text::duration::parse(self.0).ok()
    }
}

/// The remaining members of an object. Iteration ends before a value that is incomplete.
#[derive(Debug, Clone, Default)]
pub(crate) struct ObjectMembers<'a>(pub(crate) &'a str);

impl<'a> ObjectMembers<'a> {
    /// Finds several members in one pass.
    pub(crate) fn get<const N: usize>(&self, names: [&str; N]) -> [FieldValue<'a>; N] {
        pick(self.clone(), names)
    }
}

impl<'a> Iterator for ObjectMembers<'a> {
    type Item = (&'a str, FieldValue<'a>);

    fn next(&mut self) -> Option<Self::Item> {
        let start = self.0.bytes().position(|byte| !matches!(byte, b'{' | b',' | b' '))?;
        let (name, rest) = split_string(self.0[start..].strip_prefix('"')?)?;
        let rest = rest.trim_ascii_start().strip_prefix(':')?.trim_ascii_start();
        let (value, rest) = match rest.strip_prefix('"') {
            Some(string) => split_string(string)?,
            None => rest.split_at(unquoted_length(rest)?),
        };
        self.0 = rest;
        Some((name, FieldValue(value)))
    }
}

/// Returns the value of each of `names`.
#[inline]
pub(crate) fn pick<'a, const N: usize>(
    fields: impl Iterator<Item = (&'a str, FieldValue<'a>)>,
    names: [&str; N],
) -> [FieldValue<'a>; N] {
    let mut values = [FieldValue::default(); N];
    let found = fields.filter_map(|(name, it)| Some((names.iter().position(|n| *n == name)?, it)));
    for (index, value) in found.take(N) {
        values[index] = value;
    }
    values
}

/// Splits the text after an opening quote at the closing quote.
#[inline]
pub(crate) fn split_string(text: &str) -> Option<(&str, &str)> {
    let bytes = text.as_bytes();
    let is_unescaped =
        |at: &usize| bytes[..*at].iter().rev().take_while(|it| **it == b'\\').count() % 2 == 0;
    let end = memchr::memchr_iter(b'"', bytes).find(is_unescaped)?;
    Some((&text[..end], &text[end + 1..]))
}

/// Returns the length of a leading number, literal, array or object.
fn unquoted_length(text: &str) -> Option<usize> {
    let mut at = 0;
    let mut depth = 0usize;
    loop {
        match text.as_bytes().get(at)? {
            b',' | b'}' | b']' if depth == 0 => return Some(at),
            b'[' | b'{' => depth += 1,
            b']' | b'}' => depth -= 1,
            b'"' => at += split_string(&text[at + 1..])?.0.len() + 1,
            _ => {}
        }
        at += 1;
    }
}
