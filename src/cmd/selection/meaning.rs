//! Guesses what an exclusion that matches no key was meant to match.

use crate::keys::analysis::Glob;

const SEPARATORS: &[u8] = b", \n|;";

/// Returns the exclusions that `exclusion` stands for in the syntax of gitignore, a list or a
/// regular expression. A relative pattern may start below any of `bases`.
///
/// The search ignores the case of these patterns, so the exclusion itself is one of them.
pub(super) fn likely_meanings(exclusion: &Glob, bases: &[&[u8]]) -> Vec<Glob> {
    let typed = exclusion.typed();
    let mut spellings = vec![typed.to_vec(), exclusion.with_sets_as_braces(), from_regex(typed)];
    spellings.push(without_stray_bytes(typed));
    spellings.push(typed.iter().copied().filter(|byte| *byte != b' ').collect());
    spellings.extend(from_list(typed));
    spellings.retain(|text| !text.is_empty());
    let relative = spellings.iter().flat_map(|text| from_relative(text, bases));
    let mut texts = Vec::from_iter(spellings.iter().cloned().chain(relative));
    texts.extend(texts.clone().iter().filter_map(|text| subtree_of(text)));
    let exclusions = texts.iter().map(|text| Glob::exclusion(text));
    // Also try each text without its final slash, which can be a habit after the name of a single
    // key.
    let names = texts.iter().filter_map(|text| text.strip_suffix(b"/"));
    let single_keys = names.filter(|name| !name.ends_with(b"*")).map(Glob::new);
    let mut meanings: Vec<Glob> = Vec::new();
    for glob in exclusions.chain(single_keys).flatten() {
        if !glob.is_all() && meanings.iter().all(|known| known.typed() != glob.typed()) {
            meanings.push(glob);
        }
    }
    meanings
}

/// Removes what joining or quoting variables leaves behind, and the `!` of gitignore.
fn without_stray_bytes(text: &[u8]) -> Vec<u8> {
    let text = String::from_utf8_lossy(text);
    let text = text.trim().trim_matches(['"', '\'']).trim_start_matches('!');
    let mut bytes = Vec::from(text);
    bytes.dedup_by(|a, b| *a == b'/' && *b == b'/');
    bytes
}

pub(super) fn is_list(text: &[u8]) -> bool {
    from_list(text).len() > 1
}

/// Returns the start of a key, up to the slash before its last segment.
pub(super) fn parent_of(key: &[u8]) -> &[u8] {
    let name = key.strip_suffix(b"/").unwrap_or(key);
    &key[..name.iter().rposition(|byte| *byte == b'/').map_or(0, |at| at + 1)]
}

/// Splits a list. In `/app/a,b`, the later items are siblings of the first.
fn from_list(text: &[u8]) -> Vec<Vec<u8>> {
    if text.contains(&b'{') || text.contains(&b'(') {
        return Vec::new();
    }
    let mut items = text.split(|byte| SEPARATORS.contains(byte)).filter(|item| !item.is_empty());
    let Some(first) = items.next() else { return Vec::new() };
    let parent = parent_of(first);
    let complete = |item: &[u8]| {
        if first.starts_with(b"/") && !item.starts_with(b"/") {
            [parent, item].concat()
        } else {
            item.to_vec()
        }
    };
    // Split at spaces alone only if each item is a whole key. In `/app/My Files/`, the space is a
    // part of one name.
    let has_only_spaces = !text.iter().any(|byte| b",\n|;".contains(byte));
    if has_only_spaces && items.clone().any(|item| complete(item) != item) {
        return Vec::new();
    }
    [first].into_iter().chain(items).map(complete).collect()
}

/// Returns whether `key` shows that the separators in an absolute `exclusion` are parts of names.
pub(super) fn shares_separator(exclusion: &[u8], key: &[u8]) -> bool {
    exclusion.starts_with(b"/")
        && SEPARATORS.iter().any(|it| exclusion.contains(it) && key.contains(it))
}

fn from_regex(text: &[u8]) -> Vec<u8> {
    let text = String::from_utf8_lossy(text);
    let mut text = text.trim_start_matches('^').trim_end_matches('$').replace(".*", "*");
    if text.contains('(') {
        text = text.replace('(', "{").replace('|', ",").replace(')', "}");
    }
    text.into_bytes()
}

fn from_relative(text: &[u8], bases: &[&[u8]]) -> Vec<Vec<u8>> {
    let text = text.strip_prefix(b"./").unwrap_or(text);
    if text.is_empty() || text == b"/" || text.starts_with(b"*") {
        return Vec::new();
    }
    let name = text.strip_prefix(b"/").unwrap_or(text);
    let mut texts = Vec::new();
    for base in bases.iter().filter(|base| !base.is_empty() && !text.starts_with(base)) {
        let has_separator = base.last().is_some_and(u8::is_ascii_punctuation);
        texts.push([*base, if has_separator { &b""[..] } else { b"/" }, name].concat());
    }
    // As in gitignore, a leading slash anchors the pattern. Any other can match at any depth.
    if name == text {
        texts.push([&b"*/"[..], name, if name.ends_with(b"/") { &b"*"[..] } else { b"" }].concat());
    }
    if name.starts_with(b".") {
        texts.push([b"*", name].concat());
    }
    texts
}

/// A glob must match the whole key, so one that names a directory misses the keys below it.
fn subtree_of(text: &[u8]) -> Option<Vec<u8>> {
    let has_wildcard = text.iter().any(|byte| b"*?[".contains(byte));
    let directory = text.strip_suffix(b"/").unwrap_or(text);
    if !has_wildcard || text.ends_with(b"*") {
        return None;
    }
    Some([directory, b"/*"].concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn meanings_match_the_intended_key() {
        for (base, typed, key, is_meant) in [
            ("/app/", "secrets/", "/app/secrets/db", true),
            ("/app/", "secrets", "/app/eu/secrets/db", true),
            ("/app/", "./secrets/*", "/app/secrets/db", true),
            ("/app", "/secrets/", "/app/secrets/db", true),
            ("/app/", "app/secrets/", "/app/secrets/db", true),
            ("session:", "admin:", "session:admin:1", true),
            ("/app/", "/app/a/,/app/b/", "/app/b/1", true),
            ("/app/", "a/, b/", "/app/b/1", true),
            ("/app/", "/app/*/secrets/", "/app/eu/secrets/db", true),
            ("/app/", "*/secrets", "/app/secrets/db", true),
            ("/app/", "^/app/secrets/.*", "/app/secrets/db", true),
            ("/app/", ".tmp", "/app/a.tmp", true),
            ("/app/", "/app/[éè]*", "/app/été", true),
            ("/app/", "/app//secrets/", "/app/secrets/db", true),
            ("/app/", "'/app/secrets/'", "/app/secrets/db", true),
            ("/app/", "/app/secrets/\r", "/app/secrets/db", true),
            ("/app/", "!/app/secrets/", "/app/secrets/db", true),
            ("/app/", "/app/(a|b)/", "/app/b/1", true),
            ("/app/", "/app/a/;/app/b/", "/app/b/1", true),
            ("/app/", "/app/a,b", "/app/b/1", true),
            ("/app/", "/app/a/ /app/b/", "/app/a/1", true),
            ("/app/", "/app/license/", "/app/license", true),
            ("/app/", "/app/*/license/", "/app/eu/license", true),
            ("/app/", "/app/license/", "/app/licenses", false),
            ("/app/", "/app/*/", "/app/port", false),
            ("/app/", "/app/My Files/", "/app/MySQL", false),
            ("/app/", "/app/locks/", "/app/port", false),
            ("/app/", "/locks/", "/app/eu/locks/1", false),
            ("/app/", "tmp", "/app/eu/tmpl", false),
            ("/app/", "*.tmp", "/app/port", false),
            ("", "/locks/", "/app/locks/1", false),
        ] {
            let exclusion = Glob::exclusion(typed.as_bytes()).unwrap();
            let meanings = likely_meanings(&exclusion, &[base.as_bytes()]);
            assert_eq!(meanings.iter().any(|it| it.matches(key.as_bytes())), is_meant, "{typed}");
        }
    }
}
