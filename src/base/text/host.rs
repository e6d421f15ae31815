//! Finds the host and the port in an address, and classifies hosts.

use std::net::IpAddr;

pub(crate) fn is_loopback(host: &str) -> bool {
    host.eq_ignore_ascii_case("localhost")
        || host.parse::<IpAddr>().is_ok_and(|ip| ip.to_canonical().is_loopback())
}

/// Returns whether a listener on `host` accepts connections to every address.
pub(crate) fn is_wildcard(host: &str) -> bool {
    host.parse::<IpAddr>().is_ok_and(|ip| ip.is_unspecified())
}

/// Returns the host and the port of a URL, given the text after its `://`.
///
/// As in Go, a `/`, `?` or `#` ends them even inside a password. Use `excerpt::Url` to hide a login.
pub(crate) fn address_in_url(after_scheme: &str) -> &str {
    let authority = after_scheme.split(['/', '?', '#']).next().unwrap_or_default();
    authority.rsplit_once('@').map_or(authority, |(_login, address)| address)
}

/// Splits `host:port` or `[host]:port`, if Go's `net.SplitHostPort` accepts it.
pub(crate) fn split_host_port(address: &str) -> Option<(&str, &str)> {
    let (host, port) = split_host_port_leniently(address).ok()?;
    let has_stray_delimiter = host.contains(['[', ']']) || port.contains([':', '[', ']']);
    (!has_stray_delimiter).then_some((host, port))
}

/// Like [`split_host_port`], but does not check the characters of the two parts. The error has Go's
/// text.
pub(crate) fn split_host_port_leniently(address: &str) -> Result<(&str, &str), &'static str> {
    const MISSING_PORT: &str = "missing port in address";
    if let Some(rest) = address.strip_prefix('[') {
        let (host, rest) = rest.split_once(']').ok_or("missing ']' in address")?;
        return Ok((host, rest.strip_prefix(':').ok_or(MISSING_PORT)?));
    }
    let (host, port) = address.rsplit_once(':').ok_or(MISSING_PORT)?;
    if host.contains(':') {
        return Err("too many colons in address");
    }
    Ok((host, port))
}
