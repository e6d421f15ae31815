//! Counts and lists in messages.

use std::borrow::Borrow;

/// Formats a number and a noun with a regular plural: `1 key`, `2 keys`, `2 entries`.
pub(crate) fn count(number: u64, noun: &str) -> String {
    if number == 1 {
        return format!("1 {noun}");
    }
    match noun.strip_suffix('y') {
        Some(stem) if !stem.ends_with(['a', 'e', 'o', 'u']) => format!("{number} {stem}ies"),
        _ => format!("{number} {noun}s"),
    }
}

/// Joins words as a sentence does: `a`, `a and b`, `a, b and c`.
pub(crate) fn and_list(words: &[impl Borrow<str>]) -> String {
    match words {
        [first @ .., last] if !first.is_empty() => {
            format!("{} and {}", first.join(", "), last.borrow())
        }
        _ => words.concat(),
    }
}
