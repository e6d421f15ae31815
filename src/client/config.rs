//! The client's configuration.

use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use super::error::{ConfigError, Error};
use super::transport::dial::Peer;
use crate::base::excerpt::Url;
use crate::pb::redact::Redacted;

/// The settings of a [`Client`](super::Client).
///
/// # Examples
///
/// ```
/// use etcdkit::client::{Config, Identity, Tls};
///
/// let config = Config {
///     endpoints: vec!["https://10.0.0.1:2379".into()],
///     tls: Tls { ca: Some("ca.crt".into()), ..Tls::default() },
///     identity: Identity::Password { user: "app".into(), password: "secret".into() },
///     ..Config::default()
/// };
/// assert!(config.tls.is_set());
/// ```
#[derive(Clone)]
pub struct Config {
    /// The servers, in the forms that [`Endpoint`](super::Endpoint) lists. Defaults to
    /// `127.0.0.1:2379`.
    pub endpoints: Vec<String>,
    /// TLS settings. Setting any field also enables TLS for `host:port` and `unix` endpoints.
    pub tls: Tls,
    /// The credentials.
    pub identity: Identity,
    /// The timeout for connecting to an endpoint, and for receiving the server's first HTTP/2
    /// frame. Defaults to 20 s.
    ///
    /// Calls use the other endpoints while one is slow to connect.
    pub connect_timeout: Duration,
    /// The timeout of a unary call, unless the `Client` handle sets its own. Defaults to none.
    pub call_timeout: Option<Duration>,
    /// The timeout of a login. By default, only the call's deadline applies.
    pub login_timeout: Option<Duration>,
    /// HTTP/2 keepalive pings. Enabled by default.
    pub keepalive: Option<Keepalive>,
    /// The maximum size of an encoded request in bytes. Defaults to 2 MiB.
    pub max_request: usize,
    /// The maximum size of a reply in bytes. Defaults to 2 GiB.
    pub max_reply: usize,
    /// The maximum number of attempts per call, including the first. Defaults to 100.
    pub max_attempts: u32,
    /// The delay between rounds of retries. A round is `endpoints.len() / 2 + 1` failed attempts.
    /// Defaults to 25 ms.
    pub backoff: Duration,
    /// The fraction by which `backoff` varies at random. Defaults to 0.1.
    pub jitter: f64,
    /// Whether a call keeps trying when no endpoint accepts a connection. Defaults to `false`.
    pub wait_for_ready: bool,
    /// Whether calls and logins require a leader. A leaderless member then rejects a call at once,
    /// and the client retries it on another member.
    ///
    /// Serializable reads are not affected. Defaults to `false`.
    pub require_leader: bool,
    /// How often to run [`Client::sync_members`](super::Client::sync_members). Defaults to never.
    pub auto_sync: Option<Duration>,
    /// How long a call waits on a quiet connection before the client pings the server.
    ///
    /// If the ping also goes unanswered for this long, reads move to another endpoint. Defaults to
    /// 500 ms.
    pub patience: Duration,
    /// A callback that runs when a unary call reached a server and failed with a retryable error.
    pub retried: Option<RetryCallback>,
}

impl fmt::Debug for Config {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let endpoints: Vec<_> =
            self.endpoints.iter().map(|text| Url::new(text).to_string()).collect();
        f.debug_struct("Config")
            .field("endpoints", &endpoints)
            .field("tls", &self.tls)
            .field("identity", &self.identity)
            .field("connect_timeout", &self.connect_timeout)
            .field("call_timeout", &self.call_timeout)
            .field("login_timeout", &self.login_timeout)
            .field("keepalive", &self.keepalive)
            .field("max_request", &self.max_request)
            .field("max_reply", &self.max_reply)
            .field("max_attempts", &self.max_attempts)
            .field("backoff", &self.backoff)
            .field("jitter", &self.jitter)
            .field("wait_for_ready", &self.wait_for_ready)
            .field("require_leader", &self.require_leader)
            .field("auto_sync", &self.auto_sync)
            .field("patience", &self.patience)
            .field("retried", &self.retried)
            .finish()
    }
}

/// The callback in [`Config::retried`].
#[derive(Clone)]
pub struct RetryCallback(pub Arc<dyn Fn(&Retried<'_>) + Send + Sync>);

impl fmt::Debug for RetryCallback {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RetryCallback")
    }
}

/// A failed attempt, as passed to [`Config::retried`].
#[derive(Debug)]
pub struct Retried<'a> {
    /// The gRPC method, such as `/etcdserverpb.KV/Range`.
    pub path: &'static str,
    /// The attempt's number, starting at 0.
    pub number: u32,
    /// The attempt's TCP connection.
    pub peer: Option<Peer>,
    /// Why the attempt failed.
    pub error: &'a Error,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            endpoints: vec!["127.0.0.1:2379".to_owned()],
            tls: Tls::default(),
            identity: Identity::None,
            connect_timeout: Duration::from_secs(20),
            call_timeout: None,
            login_timeout: None,
            keepalive: Some(Keepalive::default()),
            max_request: 2 << 20,
            max_reply: i32::MAX as usize,
            max_attempts: 100,
            backoff: Duration::from_millis(25),
            jitter: 0.10,
            wait_for_ready: false,
            require_leader: false,
            auto_sync: None,
            patience: Duration::from_millis(500),
            retried: None,
        }
    }
}

/// TLS settings. Each new connection rereads the files, so certificates can be rotated.
///
/// For certificates in memory, see [`ClientBuilder::ca_pem`](super::ClientBuilder::ca_pem).
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Tls {
    /// A PEM file of trusted certificates, used instead of the system's.
    pub ca: Option<PathBuf>,
    /// Accept a `ca` file without certificates, as Go does. No server is then trusted.
    pub ca_may_be_empty: bool,
    /// A PEM file with the client's certificate chain. Requires `key`.
    pub cert: Option<PathBuf>,
    /// A PEM file with the private key of `cert`.
    pub key: Option<PathBuf>,
    /// The name to verify in server certificates, instead of the endpoint's host.
    pub server_name: Option<String>,
    /// Accept any server certificate. This allows anyone on the network to impersonate the server.
    pub skip_verify: bool,
    /// Use TLS for `host:port` and `unix` endpoints even if no other field is set.
    pub required: bool,
}

impl Tls {
    /// Returns whether any field differs from its default.
    pub fn is_set(&self) -> bool {
        *self != Self::default()
    }

    /// Loads the files without connecting.
    ///
    /// # Errors
    ///
    /// Fails if a file is unreadable or invalid, or if the key does not match the certificate.
    pub fn check(&self) -> Result<(), ConfigError> {
        super::transport::tls::TlsCache::new(self.clone()).settings().map(|_| ())
    }
}

/// The credentials that the client presents. `Debug` hides the password and the token.
#[derive(Clone, Default, PartialEq, Eq)]
pub enum Identity {
    /// No token. The server may take the user from the client certificate.
    #[default]
    None,
    /// Logs in at the first call, and again when the token expires. Ignored if either field is
    /// empty.
    Password { user: String, password: String },
    /// A token issued elsewhere, such as a JWT. The client never renews it.
    Token(String),
}

impl fmt::Debug for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::None => f.write_str("None"),
            Self::Password { user, .. } => {
                f.debug_struct("Password").field("user", user).field("password", &Redacted).finish()
            }
            Self::Token(_) => f.debug_tuple("Token").field(&Redacted).finish(),
        }
    }
}

/// Settings for the HTTP/2 pings that detect dead connections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Keepalive {
    /// How long a connection may be quiet before a ping.
    ///
    /// The default and minimum is 10 s, because servers disconnect clients that ping too often.
    pub interval: Duration,
    /// How long to wait for a ping's reply before closing. Defaults to 6 s. Zero means 20 s.
    pub timeout: Duration,
    /// Whether to ping even while no call is active. Use this with care, because etcd disconnects
    /// idle clients that ping more often than every 2 hours.
    pub while_idle: bool,
}

impl Default for Keepalive {
    fn default() -> Self {
        Self {
            interval: Duration::from_secs(10),
            timeout: Duration::from_secs(6),
            while_idle: false,
        }
    }
}

impl Keepalive {
    /// Returns the interval after applying the minimum.
    pub(super) fn pace(&self) -> Duration {
        self.interval.max(Duration::from_secs(10))
    }

    /// Returns the timeout after applying the default.
    pub(crate) fn limit(&self) -> Duration {
        if self.timeout.is_zero() { Duration::from_secs(20) } else { self.timeout }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pings_are_never_closer_than_servers_allow() {
        for (given, used) in [(0, 10), (2, 10), (10, 10), (30, 30)] {
            let keepalive =
                Keepalive { interval: Duration::from_secs(given), ..Keepalive::default() };
            assert_eq!(keepalive.pace(), Duration::from_secs(used));
        }
    }

    #[test]
    fn zero_ping_timeout_selects_the_default() {
        for (given, used) in [(0, 20), (6, 6)] {
            let keepalive =
                Keepalive { timeout: Duration::from_secs(given), ..Keepalive::default() };
            assert_eq!(keepalive.limit(), Duration::from_secs(used));
        }
    }
}
