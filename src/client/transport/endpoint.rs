//! Parses endpoint strings.

use std::fmt;
use std::path::PathBuf;

use http::uri::{Authority, Scheme, Uri};

use crate::base::excerpt::Url;
use crate::base::text::host::{
    address_in_url, is_loopback, is_wildcard, split_host_port_leniently,
};

/// Starts the placeholder of [`remove_logins`], which ends with a position in the list.
const HIDDEN: &str = "[hidden item";

/// A parsed endpoint.
///
/// | form | TLS | name verified in the certificate |
/// |---|---|---|
/// | `http://host:port` | never | |
/// | `https://host:port` | always | the host |
/// | `host:port`, `[v6]:port` | if any TLS setting is given | the host |
/// | `unix:path`, `unix://path` | if any TLS setting is given | the file name, up to a colon |
/// | `unixs:path`, `unixs://path` | always | the file name, up to a colon |
///
/// There is no default port. A URL's user and path are ignored. Unlike in clientv3, one client can
/// mix TLS and plaintext endpoints.
#[derive(Clone)]
pub struct Endpoint {
    /// The original string, without surrounding whitespace.
    pub text: String,
    pub(crate) target: Target,
    pub(crate) tls: bool,
    /// The name to verify in the server's certificate.
    pub(crate) name: String,
    pub(crate) authority: Authority,
    /// The scheme and authority of requests.
    pub(crate) origin: Uri,
}

impl fmt::Debug for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = Url::new(&self.text).to_string();
        f.debug_struct("Endpoint")
            .field("text", &text)
            .field("tls", &self.tls)
            .finish_non_exhaustive()
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Target {
    Tcp {
        host: String,
        port: u16,
    },
    Unix(PathBuf),
    /// The error message for an invalid address. As in etcdctl, it is reported at dial time.
    Bad(String),
}

impl Endpoint {
    /// Parses `text`. An invalid address is reported when the endpoint is dialed.
    pub fn parse(text: &str, tls_is_set: bool) -> Self {
        let text = text.trim();
        let (scheme, rest) = split(text);
        // Go's URL parser ignores the case of the scheme.
        let scheme = scheme.to_ascii_lowercase();
        let scheme = scheme.as_str();
        let tls = match scheme {
            "http" => false,
            "https" | "unixs" => true,
            _ => tls_is_set,
        };
        let (target, authority) = match scheme {
            "unix" | "unixs" => {
                let last = rest.rsplit('/').next().unwrap_or(rest);
                if rest.is_empty() {
                    (Target::Bad("missing address".to_owned()), "")
                } else {
                    (Target::Unix(PathBuf::from(rest)), last)
                }
            }
            "http" | "https" => {
                let address = address_in_url(rest);
                (address_of(address), address)
            }
            "" => (address_of(rest), rest),
            other => (Target::Bad(format!("unsupported URL scheme {other}")), rest),
        };
        let name = match &target {
            // Strip the trailing dot of an SRV target, because names in certificates have none.
            Target::Tcp { host, .. } => host.trim_end_matches('.').to_owned(),
            _ => authority.split(':').next().unwrap_or(authority).to_owned(),
        };
        let authority =
            Authority::try_from(authority).unwrap_or_else(|_| Authority::from_static("localhost"));
        let origin = Uri::builder()
            .scheme(if tls { Scheme::HTTPS } else { Scheme::HTTP })
            .authority(authority.clone())
            .path_and_query("/")
            .build()
            .expect("every part is valid");
        Self { text: text.to_owned(), target, tls, name, authority, origin }
    }

    /// Parses the address of a URL. Without a scheme, it does not use TLS.
    pub(crate) fn of(url: &Url) -> Self {
        Self::parse(&url.address(), false)
    }

    /// Returns whether the address means the machine on which it is used.
    pub(crate) fn is_local(&self) -> bool {
        let Target::Tcp { host, .. } = &self.target else { return true };
        is_loopback(host) || is_wildcard(host)
    }

    pub(crate) fn port(&self) -> Option<u16> {
        if let Target::Tcp { port, .. } = self.target { Some(port) } else { None }
    }
}

/// Reduces each endpoint to its address, so that no message can quote a login that a client ignores.
///
/// Returns the endpoints that a login makes invalid. Each becomes a placeholder that is also
/// invalid, so a client dials the same servers in the same way. A comma in a password splits it
/// over several items, so the other invalid items then become placeholders too.
pub(crate) fn remove_logins(endpoints: &mut [String]) -> Vec<Url> {
    let invalid: Vec<_> = endpoints.iter().map(Url::new).filter(has_invalid_login).collect();
    for (position, text) in (1..).zip(endpoints) {
        let url = Url::new(&text);
        let Endpoint { target, tls, .. } = Endpoint::parse(text, false);
        let may_hold_password_part = !invalid.is_empty() && matches!(target, Target::Bad(_));
        if invalid.contains(&url) || may_hold_password_part {
            // Keep `https://`, because the first endpoint's scheme can turn on TLS for the others.
            *text = format!("{}{HIDDEN} {position}]", if tls { "https://" } else { "" });
        } else {
            *text = url.address();
        }
    }
    invalid
}

fn has_invalid_login(url: &Url) -> bool {
    url.exact().contains('@')
        && Endpoint::parse(url.exact(), false).target != Endpoint::of(url).target
}

/// Splits off the scheme, which ends in `://`. `unix:` and `unixs:` need no slashes.
fn split(text: &str) -> (&str, &str) {
    if let Some((scheme, rest)) = text.split_once("://") {
        return (scheme, rest);
    }
    match text.split_once(':') {
        Some((scheme, rest)) if ["unix", "unixs"].contains(&&*scheme.to_ascii_lowercase()) => {
            (scheme, rest)
        }
        _ => ("", text),
    }
}

/// Parses `host:port` or `[ipv6]:port`. The errors match Go's, because users search for them.
fn address_of(address: &str) -> Target {
    if address.is_empty() {
        return Target::Bad("missing address".to_owned());
    }
    if address.starts_with(HIDDEN) {
        return Target::Bad("the address is invalid, and may contain a password".to_owned());
    }
    let (host, port) = match split_host_port_leniently(address) {
        Ok(parts) => parts,
        Err(problem) => return Target::Bad(format!("address {address}: {problem}")),
    };
    match port.parse() {
        // Go's dialer treats an empty host as localhost.
        Ok(port) if host.is_empty() => Target::Tcp { host: "localhost".to_owned(), port },
        Ok(port) => Target::Tcp { host: host.to_owned(), port },
        Err(_) if port.bytes().all(|c| c.is_ascii_digit()) => {
            Target::Bad(format!("address {port}: invalid port"))
        }
        Err(_) => Target::Bad(format!("lookup tcp/{port}: unknown port")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tcp(host: &str, port: u16) -> Target {
        Target::Tcp { host: host.to_owned(), port }
    }

    #[test]
    fn every_form_is_parsed() {
        for (text, set, target, tls, name, authority) in [
            ("http://h:1/p/q", true, tcp("h", 1), false, "h", "h:1"),
            ("https://h:1", false, tcp("h", 1), true, "h", "h:1"),
            ("http://u:p@h:1/q", false, tcp("h", 1), false, "h", "h:1"),
            ("https://a@b@[::1]:1?x@y", false, tcp("::1", 1), true, "::1", "[::1]:1"),
            ("HTTP://h:1", true, tcp("h", 1), false, "h", "h:1"),
            ("UNIXS:///r/a", false, Target::Unix("/r/a".into()), true, "a", "a"),
            (" h:2379 ", false, tcp("h", 2379), false, "h", "h:2379"),
            ("h:2379", true, tcp("h", 2379), true, "h", "h:2379"),
            ("https://h.org.:1", false, tcp("h.org.", 1), true, "h.org", "h.org.:1"),
            ("[::1]:2379", false, tcp("::1", 2379), false, "::1", "[::1]:2379"),
            ("https://[fe80::1]:5", false, tcp("fe80::1", 5), true, "fe80::1", "[fe80::1]:5"),
            ("unix:a/b.sock", false, Target::Unix("a/b.sock".into()), false, "b.sock", "b.sock"),
            ("unix://a.sock", true, Target::Unix("a.sock".into()), true, "a.sock", "a.sock"),
            ("unix:///r/a:12", false, Target::Unix("/r/a:12".into()), false, "a", "a:12"),
            ("unixs:///r/a", false, Target::Unix("/r/a".into()), true, "a", "a"),
        ] {
            let endpoint = Endpoint::parse(text, set);
            assert_eq!(endpoint.target, target, "{text}");
            assert_eq!((endpoint.tls, endpoint.name.as_str()), (tls, name), "{text}");
            assert_eq!(endpoint.authority.as_str(), authority, "{text}");
        }
    }

    #[test]
    fn invalid_logins_are_hidden_in_place() {
        for (list, expected, addresses) in [
            ("a:1,b:x,http://u:p@c:1", "a:1,b:x,http://c:1", ""),
            ("u:p@a,u:p@b", "[1],[2]", "a,b"),
            ("a:x,b:1,u:p@c:1", "[1],b:1,[3]", "c:1"),
            ("http://u:p,q,r@a:1,b:1", "[1],[2],[3],b:1", "a:1"),
            ("https://u:1/p@a:1,b:1", "https://[1],b:1", "https://a:1"),
        ] {
            let mut endpoints = Vec::from_iter(list.split(',').map(str::to_owned));
            assert_eq!(Url::join(&remove_logins(&mut endpoints), ","), addresses);
            assert_eq!(endpoints.join(","), expected.replace('[', "[hidden item "));
        }
    }

    #[test]
    fn invalid_addresses_have_go_errors() {
        for (text, why) in [
            ("localhost", "address localhost: missing port in address"),
            ("http://h", "address h: missing port in address"),
            ("h:port", "lookup tcp/port: unknown port"),
            ("h:99999", "address 99999: invalid port"),
            ("u@h:1:2", "address u@h:1:2: too many colons in address"),
            ("http://", "missing address"),
            ("::1:2379", "address ::1:2379: too many colons in address"),
            ("[::1]", "address [::1]: missing port in address"),
            ("[::1", "address [::1: missing ']' in address"),
            ("ftp://h:1", "unsupported URL scheme ftp"),
            ("unix:", "missing address"),
            ("", "missing address"),
        ] {
            assert_eq!(Endpoint::parse(text, false).target, Target::Bad(why.to_owned()), "{text}");
        }
    }
}
