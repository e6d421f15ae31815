//! Browser access control for HTTP requests: `--cors` and `--host-whitelist`.

use std::net::Ipv4Addr;

use hyper::header::{self, HOST, HeaderValue, ORIGIN};
use hyper::{HeaderMap, Request, Response, StatusCode};

use super::context::LocalRules;
use super::http::error;
use crate::base::text::host::split_host_port;
use crate::pb::status::Code;
use crate::server::error::Refused;
use crate::server::grpc::ResponseBody;
use crate::server::grpc::transport::call::ClientPeer;

/// Returns the `Access-Control-Allow-Origin` value for a request, if its origin is allowed.
pub(super) fn allowed_origin(origins: &[String], headers: &HeaderMap) -> Option<HeaderValue> {
    if origins.iter().any(|listed| listed == "*") {
        return Some(HeaderValue::from_static("*"));
    }
    // Also try the origin with its default port. etcd's `--cors` requires a port, and a browser
    // leaves out the default one.
    let is_listed = |origin: &&HeaderValue| {
        let Ok(origin) = origin.to_str() else { return false };
        let port = if origin.starts_with("https:") { ":443" } else { ":80" };
        origins.iter().any(|listed| listed == origin || listed.strip_suffix(port) == Some(origin))
    };
    headers.get(ORIGIN).filter(is_listed).cloned()
}

/// Enforces `--cors`. A browser sends a simple POST or opens a WebSocket without asking first.
///
/// Clients other than browsers send no origin, or the server's own address.
pub(super) fn check_origin<B>(
    rules: &LocalRules,
    peer: &ClientPeer,
    request: &Request<B>,
) -> Result<(), Refused> {
    let headers = request.headers();
    let Some(origin) = headers.get(ORIGIN) else { return Ok(()) };
    let origin = String::from_utf8_lossy(origin.as_bytes());
    // HTTP/2 has the host in the URI.
    let is_own_host = |(_, host): (&str, &str)| match request.uri().authority() {
        Some(own) => own == host,
        None => headers.get(HOST).is_some_and(|own| own == host),
    };
    let is_own = |parts: (&str, &str)| is_own_host(parts) && !may_be_rebound(parts.1, rules, peer);
    if origin.split_once("://").is_some_and(is_own)
        || allowed_origin(&rules.cors, headers).is_some()
    {
        return Ok(());
    }
    let text = format!("origin {origin} is not allowed; add it to --cors");
    Err(Refused::with(Code::PermissionDenied, text))
}

/// Returns whether a web page on this machine may have pointed its own DNS name at the server.
///
/// TLS and `--host-whitelist` rule that out. No page controls an IP address, a name without a
/// domain, or one below `localhost`.
fn may_be_rebound(host: &str, rules: &LocalRules, peer: &ClientPeer) -> bool {
    let is_local = peer.address.is_some_and(|address| address.ip().to_canonical().is_loopback());
    let name = split_host_port(host).map_or(host, |(name, _port)| name);
    let is_fixed = name.rsplit_once('.').is_none_or(|(_, domain)| domain == "localhost")
        || name.parse::<Ipv4Addr>().is_ok()
        || rules.hosts.iter().any(|listed| listed == name);
    is_local && !peer.tls && !is_fixed
}

pub(super) fn add_cors_headers(headers: &mut HeaderMap, origin: HeaderValue) {
    headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    let methods = HeaderValue::from_static("POST, GET, OPTIONS, PUT, DELETE");
    headers.insert(header::ACCESS_CONTROL_ALLOW_METHODS, methods);
    let names = HeaderValue::from_static("accept, content-type, authorization");
    headers.insert(header::ACCESS_CONTROL_ALLOW_HEADERS, names);
}

/// Returns whether the `Host` header, without its port, is on the whitelist.
pub(super) fn host_allowed(hosts: &[String], headers: &HeaderMap) -> bool {
    if hosts.is_empty() || hosts.iter().any(|listed| listed == "*") {
        return true;
    }
    let host = headers.get(HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
    let name = split_host_port(host).map_or(host, |(name, _port)| name);
    hosts.iter().any(|listed| listed == name)
}

/// Returns the response for a host that is not on the whitelist.
pub(super) fn misdirected(headers: &HeaderMap) -> Response<ResponseBody> {
    let host = headers.get(HOST).map(HeaderValue::as_bytes).unwrap_or_default();
    let host = String::from_utf8_lossy(host).into_owned();
    let text = format!(
        "The request was rejected because the host {host} is not on the whitelist.\n\
         The whitelist protects against DNS rebinding (CVE-2018-5702).\n\
         To allow the host, list it in --host-whitelist; to allow every host, set --host-whitelist='*'.\n"
    );
    error(StatusCode::MISDIRECTED_REQUEST, text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_are_compared_without_their_port() {
        let allowed = |host: &'static str| {
            let headers = HeaderMap::from_iter([(HOST, HeaderValue::from_static(host))]);
            host_allowed(&["db.test".to_owned(), "::1".to_owned()], &headers)
        };
        assert!(allowed("db.test") && allowed("db.test:2379"));
        assert!(!allowed("other.test:2379") && !allowed("db.test.other"));
        assert!(
            allowed("[::1]:2379") && allowed("::1") && allowed("db.test:") && allowed("db.test:x")
        );
        for host in ["[::1]", "[::1]x:1", "db.test:1:2", "[db.test:1", "[[::1]]:1", "[::1]:1:2", ""]
        {
            assert!(!allowed(host), "{host}");
        }
        assert!(host_allowed(&[], &HeaderMap::new()));
        assert!(host_allowed(&["*".to_owned()], &HeaderMap::new()));
    }
}
