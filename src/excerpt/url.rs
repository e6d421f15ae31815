//! Redacts a URL, and keeps it usable in a command.

use std::borrow::Borrow;
use std::fmt;
use std::ops::Deref;

use serde::Serialize;

use super::text::{escape, shorten};

/// This exceeds the longest host name and the longest path of a socket.
const MAX_BYTES: usize = 1024;

/// A URL or `host:port` without its user, password, query and fragment.
///
/// A client of etcd uses none of those parts, so a valid URL still leads to the same server.
#[derive(Debug, Clone, Default, Eq, Serialize)]
#[serde(transparent)]
pub(crate) struct Url {
    text: String,
    #[serde(skip)]
    is_redacted: bool,
}

impl Url {
    /// Redacts, escapes and cuts `text`, which does not have to be valid.
    pub(crate) fn new(text: impl AsRef<str>) -> Self {
        let text = text.as_ref().trim();
        let (scheme, mut rest) = split_scheme(text);
        if !is_socket(text) {
            // People do not escape the `/`, `?` or `#` in a password, so only the last `@` ends it.
            rest = rest.rsplit('@').next().unwrap_or_default();
            rest = rest.split(['?', '#']).next().unwrap_or_default();
        }
        let shown = shorten(escape([scheme, rest].concat()), MAX_BYTES);
        Self { is_redacted: shown != text, text: shown }
    }

    /// Returns whether this differs from the original, and so cannot stand for it in etcd's settings.
    pub(crate) fn is_redacted(&self) -> bool {
        self.is_redacted
    }

    /// Splits a list at the commas that are not in a password, and skips empty items.
    pub(crate) fn list(text: &str) -> Vec<Self> {
        let (mut items, mut start) = (Vec::new(), 0);
        for (comma, _) in text.match_indices(',') {
            let before_next_scheme = text[comma..].split("://").next().unwrap_or_default();
            if !(before_next_scheme.contains('@') && ends_in_password(&text[start..comma])) {
                items.push(&text[start..comma]);
                start = comma + 1;
            }
        }
        items.push(&text[start..]);
        items.into_iter().filter(|item| !item.trim().is_empty()).map(Self::new).collect()
    }
}

/// Splits after `://`, if a scheme precedes that.
fn split_scheme(text: &str) -> (&str, &str) {
    let scheme = text.split_once("://").map(|it| it.0).filter(|it| !it.contains([':', '@']));
    text.split_at(scheme.map_or(0, |it| it.len() + "://".len()))
}

fn is_socket(text: &str) -> bool {
    let scheme = text.split(':').next().unwrap_or_default();
    ["unix", "unixs"].iter().any(|it| it.eq_ignore_ascii_case(scheme))
}

/// Returns whether the text after the last colon cannot be a port.
fn ends_in_password(text: &str) -> bool {
    let end = split_scheme(text).1.rsplit_once(':').filter(|_| !is_socket(text));
    end.is_some_and(|(_, end)| end.split('/').next().unwrap_or(end).trim().parse::<u16>().is_err())
}

impl PartialEq for Url {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl Deref for Url {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

/// `join` needs this.
impl Borrow<str> for Url {
    fn borrow(&self) -> &str {
        &self.text
    }
}

impl fmt::Display for Url {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn password_can_contain_any_character() {
        for scheme in ["", "http://", "HTTPS://"] {
            for middle in ('\0'..='\u{7f}').chain(['é']) {
                let url = format!("{scheme}root:can{middle}ary@[::1]:1");
                let list = Url::list(&format!("a:1,{url}, {url},http://b:2/metrics"));
                let expected = format!("a:1 {scheme}[::1]:1 {scheme}[::1]:1 http://b:2/metrics");
                assert_eq!(list.join(" "), expected, "{middle:?}");
            }
        }
    }

    #[test]
    fn addresses_and_their_typos_stay() {
        for text in ["https://a.b:1/", "a:237x", "http//a:1", "unix:///run/etcd@1/s", "unixs:@a"] {
            assert_eq!(&*Url::new(text), text);
        }
        assert_eq!(Url::list("a,b:x,,http://u:p@c:1,").join(" "), "a b:x http://c:1");
    }

    #[test]
    fn url_is_redacted_escaped_and_cut() {
        assert_eq!(&*Url::new("http://a:1/metrics?token=canary"), "http://a:1/metrics");
        assert_eq!(&*Url::new("http://a\u{1b}[2J\n:1"), r"http://a\u{1b}[2J\n:1");
        assert_eq!(Url::new("a".repeat(9999)).len(), MAX_BYTES + " ... ".len());
    }
}
