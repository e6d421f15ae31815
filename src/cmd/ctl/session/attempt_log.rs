//! Reproduces the line that etcd's Go client logs for each failed attempt.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use crate::client::{Cause, Peer, Retried, RetryCallback};
use crate::cmd::ctl::log::{Field, LogLine, client_warns};

pub(super) const DEFAULT_LOGGER: &str = "etcd-client";

/// Returns clientv3's dial target, which holds a client address and the first endpoint.
pub(super) fn target(first: &str, attempts: &Arc<AtomicU32>) -> String {
    format!("etcd-endpoints://{:p}/{}", Arc::as_ptr(attempts), host_of(first))
}

/// Returns a callback that logs and counts the attempts that are retried.
pub(super) fn retry_logger(
    endpoints: &[String],
    attempts: &Arc<AtomicU32>,
    logger: &'static str,
) -> RetryCallback {
    let target = target(endpoints.first().map(String::as_str).unwrap_or_default(), attempts);
    let attempts = attempts.clone();
    RetryCallback(Arc::new(move |Retried { path, number, peer, error }: &Retried<'_>| {
        attempts.store(number + 1, Ordering::Relaxed);
        let error = match error.status() {
            Some(status) => format!("rpc error: code = {} desc = {}", status.code, status.message),
            None => error.upstream_text(),
        };
        log_attempt(logger, &target, *peer, path, *number, &error);
    }))
}

/// Logs a failed attempt as etcd's retry interceptor does.
pub(super) fn log_attempt(
    logger: &str,
    target: &str,
    peer: Option<Peer>,
    method: &str,
    number: u32,
    error: &str,
) {
    if logger == DEFAULT_LOGGER && !client_warns() {
        return;
    }
    let peer = match peer {
        Some(peer) => format!(
            "Peer{{Addr: '{}', LocalAddr: '{}', AuthInfo: '{}'}}",
            peer.remote,
            peer.local,
            if peer.tls { "tls" } else { "insecure" }
        ),
        None => "Peer{Addr: <nil>, LocalAddr: <nil>, AuthInfo: <nil>}".to_owned(),
    };
    LogLine {
        level: "warn",
        logger,
        caller: "v3/retry_interceptor.go:68",
        msg: "retrying of unary invoker failed",
        fields: &[
            ("target", Field::Text(target)),
            ("peer", Field::Text(&peer)),
            ("method", Field::Text(method)),
            ("attempt", Field::Number(number.into())),
            ("error", Field::Text(error)),
        ],
    }
    .write();
}

/// Strips the scheme and path from an endpoint, as Go does for the dial target.
///
/// Unlike `address_in_url`, this keeps a query that follows the port. etcdctl logs it too.
fn host_of(endpoint: &str) -> &str {
    if is_unix(endpoint) {
        let rest = endpoint.split_once(':').map_or(endpoint, |(_, rest)| rest);
        return rest.strip_prefix("//").unwrap_or(rest);
    }
    let rest = endpoint.split_once("://").map_or(endpoint, |(_, rest)| rest);
    let rest = rest.split('/').next().unwrap_or(rest);
    rest.rsplit_once('@').map_or(rest, |(_user, rest)| rest)
}

fn is_unix(endpoint: &str) -> bool {
    endpoint.starts_with("unix:") || endpoint.starts_with("unixs:")
}

/// grpc-go's error when no connection has either succeeded or failed.
pub(super) const NEVER_READY: &str =
    "context deadline exceeded while waiting for connections to become ready";

/// grpc-go's error when the peer closes the connection during the TLS handshake.
const TLS_HANDSHAKE_EOF: &str = "latest balancer error: connection error: desc = \"transport: \
                          authentication handshake failed: EOF\"";

/// Returns the text that grpc-go's balancer reports for the last connection error.
pub(super) fn balancer_text(endpoint: &str, cause: &Cause) -> String {
    let dialing = match cause {
        // Reads are sent before the peer's preface arrives, so a silent peer can show as pending.
        Cause::ConnectTimedOut(_) | Cause::Silent(_) | Cause::Pending(_) | Cause::Leaderless(_) => {
            return NEVER_READY.to_owned();
        }
        Cause::Unanswered(_)
        | Cause::Status(_)
        | Cause::Lost(_)
        | Cause::Reset(_)
        | Cause::Unprocessed(_)
        | Cause::Protocol(_) => return "context deadline exceeded".to_owned(),
        Cause::Refused => {
            let network = if is_unix(endpoint) { "unix" } else { "tcp" };
            format!("dial {network} {}: connect: connection refused", host_of(endpoint))
        }
        Cause::Socket(text) if is_unix(endpoint) => {
            format!("dial unix {}: connect: {text}", host_of(endpoint))
        }
        Cause::Proxy(_) => cause.to_string(),
        Cause::BadAddress(text) if is_unix(endpoint) => format!("dial unix: {text}"),
        Cause::BadAddress(text) => format!("dial tcp: {text}"),
        Cause::Resolve { host, .. } => format!("dial tcp: lookup {host}: no such host"),
        Cause::SpeaksTls => {
            return "latest balancer error: connection error: desc = \"error reading server \
                    preface: EOF\""
                .to_owned();
        }
        Cause::SpeaksPlaintext | Cause::HandshakeClosed => return TLS_HANDSHAKE_EOF.to_owned(),
        other => {
            return format!(
                "latest balancer error: connection error: desc = \"transport: authentication \
                 handshake failed: {other}\""
            );
        }
    };
    format!(
        "latest balancer error: connection error: desc = \"transport: Error while dialing: \
         {dialing}\""
    )
}

#[cfg(test)]
mod tests {
    #[test]
    fn dial_errors_match_grpc_go() {
        use super::{Cause, balancer_text};
        let gone = Cause::Socket("no such file or directory".to_owned());
        for (endpoint, cause, text) in [
            ("unix:///nope", &gone, "dial unix /nope: connect: no such file or directory"),
            ("unixs:///nope", &gone, "dial unix /nope: connect: no such file or directory"),
            ("unix:/nope", &gone, "dial unix /nope: connect: no such file or directory"),
            ("http://u:p@h:1", &Cause::Refused, "dial tcp h:1: connect: connection refused"),
            ("unix://nope:1", &Cause::Refused, "dial unix nope:1: connect: connection refused"),
            ("http://h:1/p", &Cause::Refused, "dial tcp h:1: connect: connection refused"),
        ] {
            let message = balancer_text(endpoint, cause);
            assert!(message.ends_with(&format!("Error while dialing: {text}\"")), "{message}");
        }
    }
}
