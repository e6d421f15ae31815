//! The client's errors: what failed on each endpoint, and whether a write took effect.

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use h2::Reason;

pub(super) use super::Code;
use super::rpc::rpc_errors;
use crate::base::excerpt::Url;
use crate::pb::errors;

/// Whether a failed write took effect. A failed read is always `NotApplied`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    /// The write had no effect, so it is safe to repeat.
    NotApplied,
    /// The write may have been applied, or may be applied shortly. Read the key before repeating
    /// it.
    Unknown,
    /// The write was applied, but its reply was invalid or too large.
    Applied,
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NotApplied => "not applied",
            Self::Unknown => "outcome unknown",
            Self::Applied => "applied",
        })
    }
}

/// Why one attempt at one endpoint failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Cause {
    /// The endpoint is not a valid address.
    #[error("{0}")]
    BadAddress(String),
    /// The host name could not be resolved.
    #[error("cannot resolve {host}: {reason}")]
    Resolve { host: String, reason: String },
    /// Nothing listens on the address.
    #[error("connection refused")]
    Refused,
    /// The connection was not established within this time.
    #[error("could not connect within {}", seconds(.0))]
    ConnectTimedOut(Duration),
    /// Another socket error.
    #[error("{0}")]
    Socket(String),
    /// The HTTP proxy failed, or its URL is invalid.
    #[error("proxy {0}")]
    Proxy(String),
    /// Another member answers, or may answer, at the address of a container or a Pod.
    #[error("{0}")]
    OtherMember(String),
    /// The server accepted the connection but sent nothing for this long.
    #[error("accepted the connection but sent nothing for {}", seconds(.0))]
    Silent(Duration),
    /// The server requires TLS.
    #[error("the server requires TLS, but the client used plaintext")]
    SpeaksTls,
    /// The server does not use TLS.
    #[error("the server uses plaintext, but the client used TLS")]
    SpeaksPlaintext,
    /// The server responded in another protocol, starting with this text.
    #[error("the server does not support HTTP/2: it sent {0:?}")]
    NotHttp2(String),
    /// The server certificate covers the names in `has`, but not `wanted`.
    #[error("the server certificate is valid for {}, not {wanted:?}", names(.has))]
    WrongName { wanted: String, has: Vec<String> },
    /// No trusted authority signed the server certificate.
    #[error("the server certificate is signed by an unknown authority")]
    UnknownAuthority,
    /// The server certificate has expired. Holds the date if it is known.
    #[error("the server certificate has expired{}", dated(.0))]
    Expired(Option<String>),
    /// The server certificate is not valid yet. Holds the date if it is known.
    #[error("the server certificate is not valid yet{}", dated(.0))]
    NotYetValid(Option<String>),
    /// The server rejected the client certificate.
    #[error("client certificate rejected: {0}")]
    ClientCertificate(String),
    /// The server requires a client certificate, and got none.
    #[error("client certificate rejected: the server asked for one and none was configured")]
    NoClientCertificate,
    /// The server closed the connection without a TLS alert. A port forwarder without a backend
    /// does so too.
    #[error("tls: it closed the connection during the handshake")]
    HandshakeClosed,
    /// Another TLS error.
    #[error("tls: {0}")]
    Tls(String),
    /// A TLS file could not be loaded for this connection.
    #[error(transparent)]
    Files(#[from] ConfigError),
    /// The connection closed before the reply arrived.
    #[error("connection lost: {0}")]
    Lost(String),
    /// The server reset the stream with this HTTP/2 error code. The connection stays open.
    #[error("the server ended the call (RST_STREAM, {:?})", Reason::from(*.0))]
    Reset(u32),
    /// The server reported with GOAWAY or REFUSED_STREAM that it did not process the request.
    #[error("the server did not process the request: {0}")]
    Unprocessed(String),
    /// An established connection or stream was silent for this long.
    #[error("the server has been unresponsive for {}", seconds(.0))]
    Unanswered(Duration),
    /// The deadline passed this long after the request was sent.
    #[error("no response within {}", seconds(.0))]
    Pending(Duration),
    /// Like `Pending`, but the member has no leader. The client never returns this variant. A
    /// caller can replace `Pending` with it after the member's Status RPC reports no leader.
    #[error("no response within {}: it has no leader", seconds(.0))]
    Leaderless(Duration),
    /// The server returned an error.
    #[error("{0}")]
    Status(Status),
    /// The reply violated the protocol.
    #[error("protocol error: {0}")]
    Protocol(String),
}

impl Cause {
    /// Returns whether the client may have ended the handshake because of the server's certificate.
    pub(crate) fn is_bad_server_certificate(&self) -> bool {
        matches!(
            self,
            Self::WrongName { .. }
                | Self::UnknownAuthority
                | Self::Expired(_)
                | Self::NotYetValid(_)
                | Self::Tls(_)
        )
    }

    /// Returns whether the server rejected the client certificate, or its absence.
    pub(crate) fn is_bad_client_certificate(&self) -> bool {
        matches!(self, Self::ClientCertificate(_) | Self::NoClientCertificate)
    }

    /// Returns whether a server answered, but the two sides did not agree on TLS.
    pub(crate) fn is_tls_failure(&self) -> bool {
        self.is_bad_server_certificate()
            || self.is_bad_client_certificate()
            || matches!(self, Self::SpeaksTls | Self::SpeaksPlaintext)
    }
}

/// An error returned by a server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Status {
    /// The gRPC status code.
    pub code: Code,
    /// The server's message, such as `etcdserver: no leader`.
    pub message: String,
}

impl Status {
    /// Creates a status.
    pub fn new(code: Code, message: impl Into<String>) -> Self {
        Self { code, message: message.into() }
    }

    /// Formats the status as clientv3 does. The code is included unless the message is etcd's own.
    pub fn upstream_text(&self) -> String {
        if rpc_errors::known(&self.message).is_some() {
            self.message.clone()
        } else {
            format!("rpc error: code = {} desc = {}", self.code, self.message)
        }
    }

    /// Returns the code that clientv3 reports, which it derives from the message if it can.
    pub fn upstream_code(&self) -> Code {
        rpc_errors::known(&self.message).map_or(self.code, |known| known.code)
    }
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match rpc_errors::known(&self.message) {
            Some(_) => f.write_str(&self.message),
            None => write!(f, "{}: {}", self.code, self.message),
        }
    }
}

/// The failure of one endpoint.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    /// The endpoint, as it was configured. `Display` leaves out its user, password and query.
    pub endpoint: String,
    /// What went wrong.
    pub cause: Cause,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", Url::new(&self.endpoint), self.cause)
    }
}

/// An invalid client configuration.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ConfigError {
    /// The endpoint list is empty.
    #[error("no available endpoints")]
    NoEndpoints,
    /// A file could not be read or parsed.
    #[error("{}: {reason}", file.display())]
    File { file: PathBuf, reason: String },
    /// Only one of the client certificate and its key was given.
    #[error("a client certificate and its key must be given together: {}", .0)]
    CertificateWithoutKey(&'static str),
    /// A file lacks the expected PEM block.
    #[error("{}: no {what} in PEM form", file.display())]
    NoPem { file: PathBuf, what: &'static str },
    /// The key does not match the certificate.
    #[error("{}: does not belong to the certificate {}", key.display(), cert.display())]
    KeyMismatch { cert: PathBuf, key: PathBuf },
    /// The TLS library rejected the settings.
    #[error("{0}")]
    Tls(String),
    /// Both a token and a user were given.
    #[error("a token and a user name cannot be used together")]
    TokenAndUser,
    /// The named value cannot be sent in an HTTP header.
    #[error("the {0} contains characters that are invalid in an HTTP header")]
    Header(&'static str),
}

/// An error from a call.
///
/// # Examples
///
/// ```
/// use etcdkit::client::{Client, Config, Outcome};
/// use etcdkit::pb::etcdserverpb::PutRequest;
///
/// # #[tokio::main(flavor = "current_thread")]
/// # async fn main() -> Result<(), etcdkit::client::Error> {
/// let endpoints = vec!["unix:missing.sock".into()];
/// let client = Client::new(Config { endpoints, ..Config::default() })?;
/// let error = client.put(PutRequest { key: "k".into(), ..Default::default() }).await.unwrap_err();
///
/// assert_eq!(error.outcome(), Outcome::NotApplied);
/// assert_eq!(error.failures()[0].endpoint, "unix:missing.sock");
/// # Ok(()) }
/// ```
#[derive(Debug, Clone, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The configuration is invalid. Nothing was sent.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// No endpoint accepted a connection. Nothing was applied.
    #[error("{}", unreachable(.0))]
    Unreachable(Vec<Failure>),
    /// A server returned an error.
    #[error("{}: {status}", Url::new(endpoint))]
    Status { endpoint: String, status: Status, outcome: Outcome },
    /// The connection failed or went silent after the request was sent.
    #[error("{}: {} ({outcome})", Url::new(&failure.endpoint), failure.cause)]
    Lost { failure: Failure, outcome: Outcome },
    /// The deadline passed. `failures` holds each endpoint's last failure.
    ///
    /// An endpoint that returned an error and then stalled on the retry appears twice.
    #[error("{}", deadline(after, failures))]
    Deadline { after: Duration, failures: Vec<Failure>, outcome: Outcome },
    /// The request exceeds [`Config::max_request`](super::Config::max_request), and was not sent.
    #[error("trying to send message larger than max ({size} vs. {limit})")]
    RequestTooLarge { size: usize, limit: usize },
    /// The reply is invalid, or exceeds [`Config::max_reply`](super::Config::max_reply).
    #[error("{}: {reason}", Url::new(endpoint))]
    Reply { endpoint: String, code: Code, reason: String, outcome: Outcome },
    /// The login failed, so the request was not applied.
    #[error("{0}")]
    Login(Box<Error>),
    /// [`Client::reject_old_cluster`](super::Client::reject_old_cluster) found an old server.
    #[error("{}: etcd {version} is older than {oldest}", Url::new(endpoint))]
    OldCluster { endpoint: String, version: String, oldest: &'static str },
    /// The endpoints belong to several clusters, and none has the most. Nothing was sent.
    ///
    /// Holds each endpoint that responded, with its cluster ID.
    #[error("the endpoints belong to different clusters: {}", clusters(.0))]
    MixedClusters(Vec<(String, u64)>),
    /// Equally many endpoints belong to two clusters that have the same ID. Nothing was sent.
    #[error(
        "{} and {} belong to different clusters with the same ID",
        Url::new(one),
        Url::new(other)
    )]
    #[non_exhaustive]
    SplitCluster { one: String, other: String },
    /// The client is read-only, and `method` can change the cluster. Nothing was sent.
    #[error("{by} is read-only, so the {method} request was not sent")]
    #[non_exhaustive]
    ReadOnly { by: String, method: &'static str },
    /// A member may be too old to apply `method`, as during a rolling upgrade. Nothing was sent.
    #[error(
        "the {method} request was not sent, because it can harm a member older than etcd {needed}, and the cluster version is {found}"
    )]
    #[non_exhaustive]
    ClusterTooOld { method: &'static str, needed: String, found: String },
    /// The operation needs the members themselves, but only `etcd grpc-proxy` responded.
    #[error("{} is a gRPC proxy, which hides the members behind it", Url::new(endpoint))]
    #[non_exhaustive]
    GrpcProxy { endpoint: String },
    /// The cluster no longer has the history that a watch or a mirror was following.
    #[error("the cluster was restored or replaced: {evidence}")]
    #[non_exhaustive]
    HistoryChanged { evidence: String },
    /// The client was dropped or closed.
    #[error("the client is closed")]
    Closed,
}

impl Error {
    pub(super) fn mixed_clusters<'e>(ids: impl Iterator<Item = (&'e str, Option<u64>)>) -> Self {
        Self::MixedClusters(ids.filter_map(|(endpoint, id)| Some((endpoint.into(), id?))).collect())
    }

    /// Returns whether the failed write took effect.
    pub fn outcome(&self) -> Outcome {
        match self {
            Self::Status { outcome, .. }
            | Self::Lost { outcome, .. }
            | Self::Deadline { outcome, .. }
            | Self::Reply { outcome, .. } => *outcome,
            Self::Config(_)
            | Self::Unreachable(_)
            | Self::RequestTooLarge { .. }
            | Self::Login(_)
            | Self::OldCluster { .. }
            | Self::MixedClusters(_)
            | Self::SplitCluster { .. }
            | Self::ClusterTooOld { .. }
            | Self::GrpcProxy { .. }
            | Self::HistoryChanged { .. }
            | Self::ReadOnly { .. }
            | Self::Closed => Outcome::NotApplied,
        }
    }

    /// Returns whether a later attempt may succeed.
    pub(crate) fn is_transient(&self) -> bool {
        match self {
            Self::Unreachable(_) | Self::Deadline { .. } | Self::Lost { .. } => true,
            Self::Status { status, .. } => status.upstream_code() == Code::Unavailable,
            Self::Login(error) => error.is_transient(),
            _ => false,
        }
    }

    /// Returns the server's error, if there is one.
    pub fn status(&self) -> Option<&Status> {
        match self {
            Self::Status { status, .. } => Some(status),
            Self::Login(error) => error.status(),
            _ => None,
        }
    }

    /// Returns the gRPC code that clientv3 would report.
    pub fn code(&self) -> Code {
        match self {
            Self::Status { status, .. } => status.upstream_code(),
            Self::Lost { failure: Failure { cause: Cause::Reset(reason), .. }, .. } => {
                reset_code(Reason::from(*reason))
            }
            Self::Unreachable(_) | Self::Lost { .. } => Code::Unavailable,
            Self::Deadline { .. } => Code::DeadlineExceeded,
            Self::RequestTooLarge { .. } => Code::ResourceExhausted,
            Self::Reply { code, .. } => *code,
            Self::Login(error) => error.code(),
            Self::Config(_) => Code::InvalidArgument,
            Self::OldCluster { .. }
            | Self::MixedClusters(_)
            | Self::SplitCluster { .. }
            | Self::ClusterTooOld { .. }
            | Self::GrpcProxy { .. }
            | Self::HistoryChanged { .. }
            | Self::ReadOnly { .. } => Code::FailedPrecondition,
            Self::Closed => Code::Canceled,
        }
    }

    /// Returns the endpoints involved, each with its cause.
    pub fn failures(&self) -> Vec<Failure> {
        match self {
            Self::Unreachable(failures) | Self::Deadline { failures, .. } => failures.clone(),
            Self::Lost { failure, .. } => vec![failure.clone()],
            Self::Status { endpoint, status, .. } => {
                vec![Failure { endpoint: endpoint.clone(), cause: Cause::Status(status.clone()) }]
            }
            Self::Reply { endpoint, reason, .. } => {
                vec![Failure { endpoint: endpoint.clone(), cause: Cause::Protocol(reason.clone()) }]
            }
            Self::Login(error) => error.failures(),
            Self::Config(_)
            | Self::RequestTooLarge { .. }
            | Self::OldCluster { .. }
            | Self::MixedClusters(_)
            | Self::SplitCluster { .. }
            | Self::ClusterTooOld { .. }
            | Self::GrpcProxy { .. }
            | Self::HistoryChanged { .. }
            | Self::ReadOnly { .. }
            | Self::Closed => Vec::new(),
        }
    }

    /// Returns the message that etcdctl 3.7 prints for the same failure.
    pub fn upstream_text(&self) -> String {
        match self {
            Self::Status { status, .. } => status.upstream_text(),
            Self::Unreachable(_) | Self::Deadline { .. } => "context deadline exceeded".to_owned(),
            Self::Lost { failure: Failure { cause: Cause::Reset(reason), .. }, .. } => format!(
                "rpc error: code = {} desc = stream terminated by RST_STREAM with error code: {:?}",
                self.code(),
                Reason::from(*reason)
            ),
            Self::Lost { failure, .. } => {
                format!("rpc error: code = Unavailable desc = {}", failure.cause)
            }
            Self::RequestTooLarge { .. } => {
                format!("rpc error: code = ResourceExhausted desc = {self}")
            }
            Self::Reply { code, reason, .. } => format!("rpc error: code = {code} desc = {reason}"),
            Self::Login(error) => error.upstream_text(),
            Self::Config(_)
            | Self::MixedClusters(_)
            | Self::SplitCluster { .. }
            | Self::ClusterTooOld { .. }
            | Self::GrpcProxy { .. }
            | Self::HistoryChanged { .. }
            | Self::ReadOnly { .. } => self.to_string(),
            Self::OldCluster { .. } => "etcdclient: old cluster version".to_owned(),
            Self::Closed => {
                "rpc error: code = Canceled desc = grpc: the client connection is closing"
                    .to_owned()
            }
        }
    }

    /// Returns whether the server's message equals `text`, ignoring the `etcdserver: ` prefix.
    pub fn is_text(&self, text: &str) -> bool {
        self.status().is_some_and(|status| rpc_errors::bare(&status.message) == text)
    }

    /// Returns whether the server sent `message`, which is a constant of [`crate::pb::errors`].
    pub(crate) fn is(&self, message: &str) -> bool {
        self.is_text(rpc_errors::bare(message))
    }

    /// Returns whether the request exceeded the client's or the server's size limit.
    pub fn is_request_too_large(&self) -> bool {
        matches!(self, Self::RequestTooLarge { .. })
            || self.is(errors::REQUEST_TOO_LARGE)
            || self
                .status()
                .is_some_and(|status| status.message.starts_with(rpc_errors::MESSAGE_TOO_LARGE))
    }
}

/// Maps the reason of a stream reset to a status code, as grpc-go does.
fn reset_code(reason: Reason) -> Code {
    match reason {
        Reason::CANCEL => Code::Canceled,
        Reason::ENHANCE_YOUR_CALM | Reason::FLOW_CONTROL_ERROR => Code::ResourceExhausted,
        Reason::INADEQUATE_SECURITY => Code::PermissionDenied,
        _ => Code::Internal,
    }
}

fn seconds(time: &Duration) -> String {
    if time.subsec_millis() == 0 {
        format!("{} s", time.as_secs())
    } else {
        format!("{} ms", time.as_millis())
    }
}

fn names(names: &[String]) -> String {
    if names.is_empty() { "no names".to_owned() } else { names.join(", ") }
}

fn clusters(ids: &[(String, u64)]) -> String {
    ids.iter()
        .map(|(endpoint, id)| format!("{} to {id:x}", Url::new(endpoint)))
        .collect::<Vec<_>>()
        .join(", ")
}

fn dated(date: &Option<String>) -> String {
    date.as_ref().map(|date| format!(" ({date})")).unwrap_or_default()
}

pub(super) fn listed(failures: &[Failure]) -> String {
    failures.iter().map(Failure::to_string).collect::<Vec<_>>().join("; ")
}

fn unreachable(failures: &[Failure]) -> String {
    match failures {
        [only] => only.to_string(),
        _ => format!("all endpoints failed: {}", listed(failures)),
    }
}

fn deadline(after: &Duration, failures: &[Failure]) -> String {
    // List leaderless endpoints first, because a missing leader explains the timeout.
    let (mut leaderless, others): (Vec<_>, Vec<_>) =
        failures.iter().cloned().partition(|failure| matches!(failure.cause, Cause::Leaderless(_)));
    leaderless.dedup_by(|a, b| a.endpoint == b.endpoint);
    let causes =
        leaderless.iter().map(|failure| format!("{} has no leader: ", Url::new(&failure.endpoint)));
    let head = format!("{}timed out after {}", causes.collect::<String>(), seconds(after));
    if others.is_empty() { head } else { format!("{head}: {}", listed(&others)) }
}
