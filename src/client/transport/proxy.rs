//! HTTP CONNECT proxies: which endpoints use one, and how the tunnel is opened.

use std::fmt;

use bytes::Bytes;
use http::header::{HOST, PROXY_AUTHORIZATION};
use http::{HeaderValue, Request, StatusCode, Uri};
use http_body_util::Empty;
use hyper::upgrade::Upgraded;
use hyper_util::client::proxy::matcher::Matcher;
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;

use crate::base::text::host::is_loopback;
use crate::client::error::Cause;

/// HTTP proxy settings for [`ClientBuilder::proxy`](crate::client::ClientBuilder::proxy).
///
/// The client opens a `CONNECT` tunnel to each endpoint, with or without TLS. Unix sockets,
/// `localhost` and loopback addresses are always dialed directly. The default value uses no proxy.
///
/// # Examples
///
/// ```
/// use etcdkit::client::{Client, Config, Proxy};
///
/// let proxy = Proxy::new("http://proxy.example.com:3128", "10.0.0.0/8,.internal");
/// let client = Client::builder(Config::default()).proxy(proxy).build()?;
/// # Ok::<(), etcdkit::client::Error>(())
/// ```
#[derive(Clone, Default)]
pub struct Proxy {
    url: String,
    exceptions: String,
}

/// The proxy to use for one endpoint.
#[derive(Debug)]
pub(super) struct Tunnel {
    pub(super) host: String,
    pub(super) port: u16,
    /// The endpoint, as `host:port`.
    target: String,
    authorization: Option<HeaderValue>,
}

impl Proxy {
    /// Creates settings from values in the syntax of `HTTPS_PROXY` and `NO_PROXY`.
    ///
    /// `https_proxy` is `[http://][user:password@]host[:port]`, or empty for no proxy. An invalid
    /// value fails the connections that would use it. `no_proxy` is a comma-separated list of
    /// domains, IP addresses, CIDR blocks or `*`. A domain or an address may have a port.
    pub fn new(https_proxy: &str, no_proxy: &str) -> Self {
        Self { url: https_proxy.trim().to_owned(), exceptions: no_proxy.to_owned() }
    }

    /// Returns the proxy for an endpoint, or `None` if it is dialed directly.
    pub(super) fn tunnel_to(&self, host: &str, port: u16) -> Result<Option<Tunnel>, Cause> {
        if self.url.is_empty() || self.bypasses(host.trim_end_matches('.'), port) {
            return Ok(None);
        }
        // The error messages omit the URL, which may contain a password.
        let invalid = |reason| Cause::Proxy(format!("URL {reason}; use http://HOST:PORT"));
        let matcher = Matcher::builder().https(escape_login(&self.url)).build_lossy();
        // `Matcher` returns the parsed proxy URL only for a destination, so pass a dummy one.
        let proxy = matcher.intercept(&Uri::from_static("https://endpoint"));
        let proxy = proxy.ok_or_else(|| invalid("is invalid"))?;
        let uri = proxy.uri();
        let authorization = proxy.basic_auth().cloned();
        let default_port = match uri.scheme_str() {
            Some("http") => 80,
            // Accept `https` but use plain TCP. etcdctl does the same, because grpc-go ignores
            // the scheme.
            Some("https") if authorization.is_none() => 443,
            Some("https") => {
                return Err(invalid("has a password, and TLS to a proxy is unsupported"));
            }
            _ => return Err(invalid("has an unsupported scheme")),
        };
        Ok(Some(Tunnel {
            host: uri.host().unwrap_or_default().trim_matches(['[', ']']).to_owned(),
            port: uri.port_u16().unwrap_or(default_port),
            target: authority(host, port),
            authorization,
        }))
    }

    pub(crate) fn bypasses(&self, host: &str, port: u16) -> bool {
        let entries = || self.exceptions.split(',').map(str::trim);
        if is_loopback(host) || entries().any(|entry| entry == "*") {
            return true;
        }
        let entries: Vec<_> =
            entries().filter_map(|entry| to_curl_syntax(entry, host, port)).collect();
        // `Matcher` tests the exceptions only if it has a proxy, so give it a dummy one.
        let matcher = Matcher::builder().https("http://proxy").no(entries.join(",")).build_lossy();
        let uri = format!("https://{}", authority(host, port)).parse::<Uri>();
        uri.is_ok_and(|uri| matcher.intercept(&uri).is_none())
    }
}

impl fmt::Debug for Proxy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let without_password = self.url.rsplit('@').next().unwrap_or_default();
        f.debug_tuple("Proxy").field(&without_password).field(&self.exceptions).finish()
    }
}

/// Escapes each `@` in the login. Go ends the login at the last one, and [`Matcher`] at the first.
fn escape_login(url: &str) -> String {
    match url.rsplit_once('@') {
        Some((start, host)) => format!("{}@{host}", start.replace('@', "%40")),
        None => url.to_owned(),
    }
}

/// Converts a `NO_PROXY` entry from Go's syntax to curl's, which [`Matcher`] implements.
///
/// Returns `None` if the entry does not apply to the endpoint under Go's extra rules: the entry's
/// port must match, and `.domain` or `*.domain` covers only subdomains.
fn to_curl_syntax<'a>(entry: &'a str, host: &str, port: u16) -> Option<&'a str> {
    let name = match entry.rsplit_once(':') {
        // The guard excludes a bare IPv6 address, which has colons but no port.
        Some((name, entry_port)) if name.ends_with(']') || !name.contains(':') => {
            if entry_port.parse() != Ok(port) {
                return None;
            }
            name
        }
        _ => entry,
    };
    let name = name.trim_matches(['[', ']']).trim_start_matches('*').trim_end_matches('.');
    // `.domain` does not cover the domain itself.
    if name.strip_prefix('.').is_some_and(|domain| domain.eq_ignore_ascii_case(host)) {
        return None;
    }
    Some(name)
}

fn authority(host: &str, port: u16) -> String {
    if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
}

impl Tunnel {
    /// Sends `CONNECT` on a connection to the proxy, and returns the tunneled stream.
    pub(super) async fn open(&self, socket: TcpStream) -> Result<TokioIo<Upgraded>, Cause> {
        let failed = |error: hyper::Error| self.error(error);
        let mut request = Request::connect(&self.target).header(HOST, &self.target);
        if let Some(authorization) = &self.authorization {
            request = request.header(PROXY_AUTHORIZATION, authorization);
        }
        let request = request.body(Empty::<Bytes>::new()).map_err(|error| self.error(error))?;
        let handshake = hyper::client::conn::http1::handshake(TokioIo::new(socket));
        let (mut sender, connection) = handshake.await.map_err(failed)?;
        let upgrade = async {
            let response = sender.send_request(request).await.map_err(failed)?;
            match response.status() {
                status if status.is_success() => hyper::upgrade::on(response).await.map_err(failed),
                status @ StatusCode::PROXY_AUTHENTICATION_REQUIRED => {
                    Err(self
                        .error(format!("{status}; check the user and password in the proxy URL")))
                }
                status => Err(self.error(format!("CONNECT failed with {status}"))),
            }
        };
        let drive = async { connection.with_upgrades().await.map_err(failed) };
        let (upgraded, ()) = tokio::try_join!(upgrade, drive)?;
        Ok(TokioIo::new(upgraded))
    }

    /// Attributes a failure to the proxy rather than to the endpoint.
    pub(super) fn error(&self, reason: impl fmt::Display) -> Cause {
        Cause::Proxy(format!("{}: {reason}", authority(&self.host, self.port)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exceptions_follow_go() {
        for (no_proxy, host, direct) in [
            ("", "etcd.test", false),
            ("", "localhost", true),
            ("", "127.3.2.1", true),
            ("", "::1", true),
            ("*", "192.0.2.1", true),
            ("a.test, ETCD.test", "etcd.test", true),
            ("etcd.test", "m1.etcd.test.", true),
            ("etcd.test", "myetcd.test", false),
            (".etcd.test", "etcd.test", false),
            ("*.etcd.test", "m1.etcd.test", true),
            ("etcd.test:2379", "etcd.test", true),
            ("etcd.test:2380", "etcd.test", false),
            ("192.0.2.0/24", "192.0.2.1", true),
            ("192.0.2.0/31", "192.0.2.2", false),
            ("2001:db8::/32", "2001:db8::1", true),
            ("[2001:db8::1]:2379", "2001:db8::1", true),
        ] {
            let tunnel = Proxy::new("proxy.test:3128", no_proxy).tunnel_to(host, 2379).unwrap();
            assert_eq!(tunnel.is_none(), direct, "{host} with NO_PROXY={no_proxy}");
        }
    }

    #[test]
    fn login_ends_at_the_last_at_sign() {
        for url in ["http://u:p@ss@proxy.test:1", "u:p%40ss@proxy.test:1"] {
            let tunnel = Proxy::new(url, "").tunnel_to("etcd.test", 1).unwrap().unwrap();
            assert_eq!(tunnel.host, "proxy.test");
            // This is `u:p@ss` in base64.
            assert_eq!(tunnel.authorization.unwrap(), "Basic dTpwQHNz");
        }
    }

    #[test]
    fn unusable_urls_fail_without_showing_the_password() {
        for url in ["socks5://u:secret@p:1", "https://u:secret@p:1", "http://u:secret@p q"] {
            let proxy = Proxy::new(url, "");
            let text = format!("{} {proxy:?}", proxy.tunnel_to("etcd.test", 1).unwrap_err());
            assert!(text.starts_with("proxy URL") && !text.contains("secret"), "{text}");
        }
    }
}
