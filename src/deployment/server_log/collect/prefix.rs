//! Finds the key prefix in etcd's text form of a request.

use crate::base::excerpt::truncate;
use crate::deployment::server_log::classify::pattern::split_at;

/// Returns the prefix of a request's first range, or the directory of its single key.
///
/// The request can have a second layer of escapes, as in JSON. The result keeps all escapes.
pub(super) fn prefix_of(request: &str) -> Option<&str> {
    let (key, rest) = split_literal(split_at(request, "key:")?.1)?;
    let Some(rest) = rest.trim_ascii_start().strip_prefix("range_end:") else {
        return Some(key.rfind('/').filter(|at| *at > 0).map_or(key, |at| &key[..=at]));
    };
    let end = split_literal(rest)?.0;
    if matches!(end, r"\\000" | r"\\x00" | r"\000") {
        return Some("");
    }
    // Derive the prefix from the range end, because the later pages of a list start inside the
    // prefix, but keep its end.
    let common = key.bytes().zip(end.bytes()).take_while(|(a, b)| a == b).count();
    let rests = (&key.as_bytes()[common..], &end.as_bytes()[common..]);
    let is_prefix = matches!(rests, ([a, ..], [b]) if a.wrapping_add(1) == *b);
    let length = if is_prefix { common + 1 } else { common };
    Some(truncate(key, length))
}

/// Splits the content of a leading `"..."` or `\"...\"` from the text after it.
fn split_literal(text: &str) -> Option<(&str, &str)> {
    let extra: usize = if text.starts_with('\\') { 1 } else { 0 };
    let text = text[extra..].strip_prefix('"')?;
    let backslashes = |at: usize| text[..at].bytes().rev().take_while(|it| *it == b'\\').count();
    // Each layer doubles a backslash of the key.
    let is_closing = |at: &usize| backslashes(*at) % (2 << extra) == extra;
    let end = memchr::memchr_iter(b'"', text.as_bytes()).find(is_closing)?;
    Some((&text[..end - extra], &text[end + 1..]))
}
