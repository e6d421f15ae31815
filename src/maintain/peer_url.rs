//! Parses peer URLs as etcd does.
//!
//! A URL must first pass the syntax checks of Go's `net/url`. Their order and messages match Go
//! 1.26. An HTTP URL must then have a host and a port, and no path.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use super::cluster::ClusterError;
use crate::base::go::flags::quoted;
use crate::base::text::host::split_host_port;

/// A valid peer URL. URLs are ordered by their text.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PeerUrl {
    pub(super) text: String,
    pub(super) scheme: String,
    pub(super) host: String,
    pub(super) path: String,
}

impl fmt::Display for PeerUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// Accepts an empty string, or a colon followed by any number of digits.
fn check_port(port: &str) -> Result<(), String> {
    let digits = |port: &str| port.bytes().all(|digit| digit.is_ascii_digit());
    if port.is_empty() || port.strip_prefix(':').is_some_and(digits) {
        return Ok(());
    }
    Err(format!("invalid port {} after host", quoted(port.as_bytes())))
}

/// Checks the percent escapes of a host or path, and the characters of a host.
fn check_bytes(text: &str, is_host: bool) -> Result<(), String> {
    for (at, byte) in text.bytes().enumerate() {
        if byte == b'%' {
            let hex = text.as_bytes().get(at + 1..at + 3);
            let hex = hex.filter(|hex| hex.iter().all(u8::is_ascii_hexdigit));
            // A host may escape only non-ASCII bytes and the `%` that starts an IPv6 zone.
            let is_valid = hex.is_some_and(|hex| !is_host || hex[0] >= b'8' || hex == b"25");
            if !is_valid {
                let end = (at + 3).min(text.len());
                let invalid = String::from_utf8_lossy(&text.as_bytes()[at..end]);
                return Err(format!("invalid URL escape {}", quoted(invalid.as_bytes())));
            }
        } else if is_host
            && byte.is_ascii()
            && !byte.is_ascii_alphanumeric()
            && !b"-_.~!$&'()*+,;=:[]<>\"".contains(&byte)
        {
            return Err(format!("invalid character {} in host name", quoted(&[byte])));
        }
    }
    Ok(())
}

fn check_host(scheme: &str, host: &str) -> Result<(), String> {
    let Some(open) = host.rfind('[') else {
        // An HTTP host may contain only one colon, so the port starts at the first colon.
        let colon = match scheme {
            "http" | "https" => host.find(':'),
            _ => host.rfind(':'),
        };
        check_port(colon.map_or("", |at| &host[at..]))?;
        return check_bytes(host, true);
    };
    if open > 0 {
        return Err("invalid IP-literal".to_owned());
    }
    let Some(close) = host.rfind(']') else {
        return Err("missing ']' in host".to_owned());
    };
    check_port(&host[close + 1..])?;
    // `%25` starts the IPv6 zone.
    let address = host[1..close].split("%25").next().unwrap_or_default();
    check_bytes(address, true)?;
    if address.parse::<Ipv4Addr>().is_ok() {
        return Err("invalid IP-literal".to_owned());
    }
    match address.parse::<Ipv6Addr>() {
        Ok(_) => Ok(()),
        Err(_) => Err(format!(
            "invalid host: ParseAddr({}): unable to parse IP",
            quoted(address.as_bytes())
        )),
    }
}

/// Splits a URL into scheme, host and path as `net/url` does.
fn split_url(url: &str) -> Result<(String, &str, &str), String> {
    if url.bytes().any(|byte| byte.is_ascii_control()) {
        return Err("net/url: invalid control character in URL".to_owned());
    }
    let is_scheme = |text: &str| {
        text.starts_with(|c: char| c.is_ascii_alphabetic())
            && text.chars().all(|c| c.is_ascii_alphanumeric() || "+-.".contains(c))
    };
    let (scheme, rest) = match url.split_once(':') {
        Some(("", _)) => return Err("missing protocol scheme".to_owned()),
        Some((scheme, rest)) if is_scheme(scheme) => (scheme.to_ascii_lowercase(), rest),
        _ => (String::new(), url),
    };
    let rest = rest.split('?').next().unwrap_or_default();
    if !rest.starts_with('/') {
        if !scheme.is_empty() {
            return Ok((scheme, "", ""));
        }
        if rest.split('/').next().is_some_and(|first| first.contains(':')) {
            return Err("first path segment in URL cannot contain colon".to_owned());
        }
    }
    let (host, path) = match rest.strip_prefix("//") {
        Some(rest) => {
            let (authority, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
            (authority.rsplit_once('@').map_or(authority, |(_, host)| host), path)
        }
        None => ("", rest),
    };
    check_host(&scheme, host)?;
    check_bytes(path, false)?;
    Ok((scheme, host, path))
}

impl PeerUrl {
    /// Parses a URL. As in etcd, normalization only trims whitespace and lowercases the scheme.
    pub fn parse(input: &str) -> Result<Self, ClusterError> {
        let url = input.trim();
        let own = || url.to_owned();
        let bare = url.split('#').next().unwrap_or_default();
        let (scheme, host, path) = split_url(bare)
            .map_err(|problem| ClusterError::Unparsable { url: bare.to_owned(), problem })?;
        match scheme.as_str() {
            "http" | "https" => {
                if split_host_port(host).is_none() {
                    return Err(ClusterError::NoPort { url: own() });
                }
                if !path.is_empty() {
                    return Err(ClusterError::Path { url: own() });
                }
            }
            "unix" | "unixs" => {}
            _ => return Err(ClusterError::Scheme { url: own() }),
        }
        let text = format!("{scheme}{}", &url[scheme.len()..]);
        Ok(Self { text, scheme, host: host.to_owned(), path: path.to_owned() })
    }

    /// Parses several URLs and sorts them by their text.
    pub fn parse_all<'a>(
        list: impl IntoIterator<Item = &'a str>,
    ) -> Result<Vec<Self>, ClusterError> {
        let mut urls = list.into_iter().map(Self::parse).collect::<Result<Vec<_>, _>>()?;
        urls.sort();
        Ok(urls)
    }

    /// Returns the host and port, with any IP address in canonical form.
    fn canonical_host(&self) -> String {
        let (host, port) = split_host_port(&self.host).unwrap_or((&self.host, ""));
        let port = if port.is_empty() { String::new() } else { format!(":{port}") };
        match host.trim_matches(['[', ']']).parse::<IpAddr>() {
            Ok(IpAddr::V6(ip)) => match ip.to_ipv4_mapped() {
                Some(ip) => format!("{ip}{port}"),
                None => format!("[{ip}]{port}"),
            },
            Ok(IpAddr::V4(ip)) => format!("{ip}{port}"),
            Err(_) => format!("{host}{port}"),
        }
    }

    pub(super) fn same_endpoint(&self, other: &Self) -> bool {
        let key = |url: &Self| (url.scheme.clone(), url.canonical_host(), url.path.clone());
        key(self) == key(other)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(url: &str) -> Result<String, String> {
        PeerUrl::parse(url).map(|url| url.to_string()).map_err(|error| error.to_string())
    }

    #[test]
    fn urls_are_accepted_and_rejected_as_in_etcd() {
        for url in [
            "http://localhost:2380",
            "https://[::1]:1",
            "http://[fe80::1%25e0]:1",
            "unix://x",
            "unix:///a/b",
            "unixs://a:b:1",
            "http://a:",
            "http://u@a:1",
            "http://a:1?b",
        ] {
            assert_eq!(parse(url).unwrap(), url);
        }
        assert_eq!(parse("  HTTP://Host:1 ").unwrap(), "http://Host:1");
        for (url, text) in [
            (
                "127.0.0.1:2380",
                r#"parse "127.0.0.1:2380": first path segment in URL cannot contain colon"#,
            ),
            (":1", r#"parse ":1": missing protocol scheme"#),
            ("localhost:2380", "URL scheme must be http, https, unix, or unixs: localhost:2380"),
            ("", "URL scheme must be http, https, unix, or unixs: "),
            ("bogus", "URL scheme must be http, https, unix, or unixs: bogus"),
            ("http://a", r#"URL address does not have the form "host:port": http://a"#),
            ("http:a:1", r#"URL address does not have the form "host:port": http:a:1"#),
            ("http://a:1/", "URL must not contain a path: http://a:1/"),
            ("http://a:b", r#"parse "http://a:b": invalid port ":b" after host"#),
            ("http://a:1:2", r#"parse "http://a:1:2": invalid port ":1:2" after host"#),
            (
                "http://localhost:2380&b=http://localhost:1",
                "parse \"http://localhost:2380&b=http://localhost:1\": invalid port \
                 \":2380&b=http:\" after host",
            ),
            ("http://a b:1", r#"parse "http://a b:1": invalid character " " in host name"#),
            ("tcp://a:1", "URL scheme must be http, https, unix, or unixs: tcp://a:1"),
            ("tcp://%zz", r#"parse "tcp://%zz": invalid URL escape "%zz""#),
            ("http://%zz:1", r#"parse "http://%zz:1": invalid URL escape "%zz""#),
            ("http://%41:1", r#"parse "http://%41:1": invalid URL escape "%41""#),
            ("unix://%zz", r#"parse "unix://%zz": invalid URL escape "%zz""#),
            ("http://[::1", r#"parse "http://[::1": missing ']' in host"#),
            ("http://a[b:1", r#"parse "http://a[b:1": invalid IP-literal"#),
            ("http://[1.2.3.4]:1", r#"parse "http://[1.2.3.4]:1": invalid IP-literal"#),
            ("http://[::1]x:1", r#"parse "http://[::1]x:1": invalid port "x:1" after host"#),
            (
                "http://[abc]:1",
                r#"parse "http://[abc]:1": invalid host: ParseAddr("abc"): unable to parse IP"#,
            ),
            ("%zz", r#"parse "%zz": invalid URL escape "%zz""#),
            ("http://h:1/%z", r#"parse "http://h:1/%z": invalid URL escape "%z""#),
            ("http://h:x/%z", r#"parse "http://h:x/%z": invalid port ":x" after host"#),
            ("http://h:x#y", r#"parse "http://h:x": invalid port ":x" after host"#),
        ] {
            assert_eq!(parse(url).unwrap_err(), text);
        }
    }
}
