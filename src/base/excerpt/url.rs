//! A URL that keeps its exact value, and prints without its secrets.

use std::fmt;

use serde::{Serialize, Serializer};

use super::text::{escape, shorten};

/// This exceeds the longest host name and the longest path of a socket.
const MAX_BYTES: usize = 1024;

/// A URL or `host:port`, which does not have to be valid.
///
/// The value is never normalized, because etcd derives member IDs from the text of peer URLs. `==`
/// compares that text.
///
/// `Display`, `Debug` and `Serialize` leave out the user, password, query and fragment. A client of
/// etcd uses none of those parts, so a valid URL still leads to the same server in a command.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Url(String);

impl Url {
    /// Removes only the whitespace around `text`, as etcd does.
    pub(crate) fn new(text: impl AsRef<str>) -> Self {
        Self(text.as_ref().trim().to_owned())
    }

    /// Returns the value with any secret in it. It must not get into a message.
    pub(crate) fn exact(&self) -> &str {
        &self.0
    }

    /// Returns the scheme, the host, the port and the path, which are all that a client uses.
    pub(crate) fn address(&self) -> String {
        let (scheme, mut rest) = split_scheme(&self.0);
        if !is_socket(&self.0) {
            // People do not escape the `/`, `?` or `#` in a password, so only the last `@` ends it.
            rest = rest.rsplit('@').next().unwrap_or_default();
            rest = rest.split(['?', '#']).next().unwrap_or_default();
        }
        [scheme, rest].concat()
    }

    /// Returns whether one of `urls` has the same address. Their logins can differ, because a repair
    /// adds a member without the login of its peer URL.
    pub(crate) fn is_among(&self, urls: &[Self]) -> bool {
        let address = self.address();
        urls.iter().any(|other| other.address() == address)
    }

    /// Returns the part before `://`.
    pub(crate) fn scheme(&self) -> Option<&str> {
        split_scheme(&self.0).0.strip_suffix("://")
    }

    pub(crate) fn is_http(&self) -> bool {
        self.scheme() == Some("http")
    }

    pub(crate) fn is_https(&self) -> bool {
        self.scheme() == Some("https")
    }

    /// Returns whether the printed form differs, and so cannot stand for this URL in etcd's settings.
    pub(crate) fn is_redacted(&self) -> bool {
        self.to_string() != self.0
    }

    /// Joins the printed forms of `urls`.
    pub(crate) fn join(urls: &[Self], separator: &str) -> String {
        urls.iter().map(Self::to_string).collect::<Vec<_>>().join(separator)
    }

    /// Splits a list at the commas that are not in a password, and skips empty items.
    pub(crate) fn list(text: &str) -> Vec<Self> {
        let mut items = Vec::new();
        let mut start = 0;
        for (comma, _) in text.match_indices(',') {
            // In `http://u:pa,ss@host:1`, the comma is part of the password: an `@` follows before
            // the next URL starts, and `pa` is not a port.
            let item = &text[start..comma];
            let before_next_scheme = text[comma..].split("://").next().unwrap_or_default();
            let is_in_password = before_next_scheme.contains('@') && ends_in_password(item);
            if !is_in_password {
                items.push(item);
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
    if is_socket(text) {
        return false;
    }
    let (_, address) = split_scheme(text);
    let Some((_, end)) = address.rsplit_once(':') else { return false };
    let port = end.split('/').next().unwrap_or(end);
    port.trim().parse::<u16>().is_err()
}

impl fmt::Display for Url {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&shorten(escape(self.address()), MAX_BYTES))
    }
}

impl fmt::Debug for Url {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.to_string(), f)
    }
}

impl Serialize for Url {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn value_stays_exact_and_every_printed_form_is_redacted() {
        let text = "HTTP://u:canary@Host:080/?canary";
        let url = Url::new(text);
        let shown = "HTTP://Host:080/";
        assert_eq!((url.exact(), &*url.to_string()), (text, shown));
        assert_eq!(format!("{url:?}"), format!("{shown:?}"));
        assert_eq!(serde_json::json!(url), shown);
        assert!(url != Url::new(shown) && url.is_among(&[Url::new(shown)]));
        assert!(!url.is_among(&[Url::new("http://host:80")]));
    }

    #[test]
    fn password_can_contain_any_character() {
        for scheme in ["", "http://", "HTTPS://"] {
            for middle in ('\0'..='\u{7f}').chain(['é']) {
                let url = format!("{scheme}root:can{middle}ary@[::1]:1");
                let list = Url::list(&format!("a:1,{url}, {url},http://b:2/metrics"));
                let expected = format!("a:1 {scheme}[::1]:1 {scheme}[::1]:1 http://b:2/metrics");
                assert_eq!(Url::join(&list, " "), expected, "{middle:?}");
            }
        }
    }

    #[test]
    fn addresses_and_their_typos_stay() {
        for text in ["https://a.b:1/", "a:237x", "http//a:1", "unix:///run/etcd@1/s", "unixs:@a"] {
            assert_eq!(Url::new(text).to_string(), text);
        }
        assert_eq!(Url::join(&Url::list("a,b:x,,http://u:p@c:1,"), " "), "a b:x http://c:1");
    }

    #[test]
    fn url_is_redacted_escaped_and_cut() {
        assert_eq!(Url::new("http://a:1/metrics?token=canary").to_string(), "http://a:1/metrics");
        assert_eq!(Url::new("http://a\u{1b}[2J\n:1").to_string(), r"http://a\u{1b}[2J\n:1");
        assert_eq!(Url::new("a".repeat(9999)).to_string().len(), MAX_BYTES + " ... ".len());
    }
}
