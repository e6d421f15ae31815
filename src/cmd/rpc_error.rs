//! Turns the errors of a cluster into command errors, with a hint for each common cause.

use super::config::connection::ConnectionSetting;
use super::{Error, ErrorKind};
use crate::client::{self, Cause, Code, Outcome, WatchError};
use crate::inspect::HistoryError;
use crate::keys::analysis::SourceError;
use crate::ops::analysis::AnalysisError;
use crate::pb::errors;

impl From<&client::Error> for Error {
    fn from(error: &client::Error) -> Self {
        let failures = error.failures();
        let is_misrouted = failures.iter().any(|it| matches!(it.cause, Cause::OtherMember(_)));
        let messages = failures.into_iter().filter_map(|failure| match failure.cause {
            Cause::Status(status) => Some(status.message),
            _ => None,
        });
        let kind = if is_misrouted {
            ErrorKind::OtherMember
        } else {
            ErrorKind::Rejected(messages.collect())
        };
        Self::new(error)
            .with_compat_text(error.upstream_text())
            .with_kind(kind)
            .hints(hint(error))
            .suspect(suspects(error))
    }
}

/// Returns the connection settings that can cause `error`.
pub(crate) fn suspects(error: &client::Error) -> &'static [ConnectionSetting] {
    use client::ConfigError::{CertificateWithoutKey, File, KeyMismatch, NoPem, Tls};
    match error {
        client::Error::Login(error) => return suspects(error),
        client::Error::Config(
            CertificateWithoutKey(_) | File { .. } | KeyMismatch { .. } | NoPem { .. } | Tls(_),
        ) => return &[ConnectionSetting::Tls],
        _ => {}
    }
    // Also suspect the endpoints, because the right credentials fail in the same way on the wrong
    // server.
    if error.is(errors::AUTH_FAILED) || error.is(errors::INVALID_AUTH_TOKEN) {
        return &[ConnectionSetting::Endpoints, ConnectionSetting::Login];
    }
    let failures = error.failures();
    if failures.iter().any(|failure| failure.cause.is_tls_failure()) {
        return &[ConnectionSetting::Endpoints, ConnectionSetting::Tls];
    }
    if matches!(error, client::Error::Unreachable(_))
        || failures.iter().any(|failure| is_unreached(&failure.cause))
    {
        return &[ConnectionSetting::Endpoints];
    }
    &[]
}

fn is_unreached(cause: &Cause) -> bool {
    matches!(
        cause,
        Cause::BadAddress(_)
            | Cause::Resolve { .. }
            | Cause::Refused
            | Cause::ConnectTimedOut(_)
            | Cause::Socket(_)
            | Cause::Proxy(_)
            | Cause::OtherMember(_)
            | Cause::Silent(_)
            | Cause::NotHttp2(_)
    )
}

impl From<&WatchError> for Error {
    fn from(error: &WatchError) -> Self {
        let message = match error {
            WatchError::Failed(error) => return error.into(),
            WatchError::Canceled { status, .. } => status.message.clone(),
            WatchError::Compacted { .. } => errors::COMPACTED.to_owned(),
        };
        Self::new(error).with_kind(ErrorKind::Rejected(vec![message]))
    }
}

impl From<SourceError> for Error {
    fn from(error: SourceError) -> Self {
        let error = match error {
            SourceError::Output(error) => return error.into(),
            SourceError::Read(error) => error,
        };
        match error.downcast_ref() {
            Some(AnalysisError::Rpc(error)) => error.into(),
            Some(AnalysisError::Watch(error)) => error.into(),
            _ => error.downcast::<HistoryError>().map_or_else(Self::new, |error| (*error).into()),
        }
    }
}

pub(crate) const NO_LEADER: &str = "the member is cut off, or most members are down; list every member in --endpoints, run `ekctl doctor`, or read possibly stale data with `ekctl get --consistency s`";

const WAITS_FOR_QUORUM: &str = "after a start, etcd answers only once it has joined a quorum; check that most members are running and can reach each other";

pub(crate) const LIST_MEMBERS: &str = "list the members' own client URLs in --endpoints";

/// Names the etcd release that added an unimplemented method.
fn version_hint(text: &str) -> Option<&'static str> {
    const CALLS: [(&str, &str); 4] = [
        ("RangeStream", "this needs etcd 3.7 or later; upgrade the server, or bypass any proxy"),
        ("AuthStatus", "this needs etcd 3.5 or later; upgrade the server, or bypass any proxy"),
        ("Downgrade", "this needs etcd 3.5 or later; upgrade the server, or bypass any proxy"),
        ("MemberPromote", "this needs etcd 3.4 or later; upgrade the server, or bypass any proxy"),
    ];
    CALLS.iter().find(|(name, _)| text.contains(name)).map(|(_, version_hint)| *version_hint)
}

fn has_leaderless_member(error: &client::Error) -> bool {
    error.failures().iter().any(|failure| match &failure.cause {
        Cause::Leaderless(_) => true,
        Cause::Status(status) => status.message == errors::NO_LEADER,
        _ => false,
    })
}

/// Returns whether a missing leader is all that the user must know about a failed request.
pub(super) fn needs_leader(error: &client::Error) -> bool {
    let has_own_advice =
        error.outcome() == Outcome::Unknown || matches!(error, client::Error::Login(_));
    error.is(errors::NO_LEADER) || has_leaderless_member(error) && !has_own_advice
}

fn hint(error: &client::Error) -> Option<&'static str> {
    match error {
        client::Error::MixedClusters(_) | client::Error::SplitCluster { .. } => {
            return Some("list the endpoints of only one cluster");
        }
        client::Error::ReadOnly { .. } => {
            return Some("to make changes, use --context with a context that is not read-only");
        }
        client::Error::ClusterTooOld { .. } => {
            return Some(
                "start every member and finish the upgrade; the cluster version follows \
                 within a few seconds",
            );
        }
        client::Error::GrpcProxy { .. } => return Some(LIST_MEMBERS),
        client::Error::RequestTooLarge { .. } => {
            return Some(
                "this is the client's limit; raise it with --max-request-bytes, and the \
                 server's limit too",
            );
        }
        client::Error::Reply { .. } if error.code() == Code::ResourceExhausted => {
            return Some("this is the client's limit; raise it with --max-recv-bytes");
        }
        error if error.is_request_too_large() => {
            return Some("send less data at once, or start etcd with a higher --max-request-bytes");
        }
        _ => {}
    }
    let text = error.status().map(|status| status.message.as_str()).unwrap_or_default();
    match text {
        errors::USER_EMPTY => {
            return Some(
                "authentication is enabled; pass --user NAME or a client certificate \
                 (for a backup whose password you lack, see `ekutl auth reset-root`)",
            );
        }
        errors::NO_SPACE => {
            return Some(
                "the write may still have been applied; `ekctl doctor` prints the `defrag` \
                 command that frees space and clears the alarm",
            );
        }
        errors::NOT_FOR_LEARNER if matches!(error, client::Error::Login(_)) => {
            return Some(
                "a learner rejects password logins; to see its state, run `endpoint status \
                 --cluster` with a voter in --endpoints",
            );
        }
        errors::NOT_FOR_LEARNER => {
            return Some(
                "a learner serves only `get --consistency=s` and `endpoint status`; use \
                 another endpoint, or run `member promote`",
            );
        }
        errors::ROOT_USER_MISSING => {
            return Some("add the user root before you enable authentication");
        }
        _ if needs_leader(error) => return Some(NO_LEADER),
        errors::COMPACTED => {
            return Some(
                "use a newer revision; `ekctl endpoint status -w fields` shows the current one",
            );
        }
        _ => {}
    }
    if error.status().is_some_and(|status| status.code == Code::Unimplemented) {
        return version_hint(text);
    }
    match (error.outcome(), has_leaderless_member(error)) {
        (Outcome::Unknown, true) => {
            return Some(
                "it may have been applied; run `ekctl doctor`, and check the result before \
                 you retry",
            );
        }
        (Outcome::Unknown, false) => {
            return Some("it may have been applied; check the result before you retry");
        }
        (_, true) if matches!(error, client::Error::Login(_)) => {
            return Some(
                "a password login needs a leader; list every member in --endpoints, use a \
                 client certificate, or read a data directory with `ekutl`",
            );
        }
        _ => {}
    }
    connection_hint(error)
}

/// Returns the hint for the way in which the endpoints failed.
fn connection_hint(error: &client::Error) -> Option<&'static str> {
    let failures = error.failures();
    let is_silent = failures.iter().any(|failure| matches!(failure.cause, Cause::Silent(_)));
    let all_timed_out = failures.iter().all(|it| matches!(it.cause, Cause::ConnectTimedOut(_)));
    let specific = failures.iter().find_map(|failure| match &failure.cause {
        Cause::SpeaksTls => {
            Some("use an https:// endpoint, and --cacert if the server has a private CA")
        }
        Cause::SpeaksPlaintext => Some("use an http:// endpoint"),
        Cause::UnknownAuthority => Some("pass the server's CA certificate with --cacert FILE"),
        Cause::WrongName { .. } => Some(
            "use one of the certificate's names in --endpoints, or pass it with \
             --tls-server-name",
        ),
        Cause::NoClientCertificate => Some("pass a client certificate with --cert and --key"),
        Cause::ClientCertificate(_) => Some(
            "--cert must allow clientAuth and be signed by a CA in the server's --trusted-ca-file",
        ),
        Cause::NotHttp2(_) => Some(
            "this may be a peer port, which is 2380 by default; use the member's client port, \
             which is 2379 by default",
        ),
        Cause::BadAddress(_) => Some("endpoints look like 127.0.0.1:2379 or https://host:2379"),
        Cause::ConnectTimedOut(_) if all_timed_out => {
            Some("check that the host is up, and that no firewall drops connections to that port")
        }
        Cause::Refused if !is_silent => {
            Some("check that etcd is running and that --endpoints has the right port")
        }
        _ => None,
    });
    specific.or(is_silent.then_some(WAITS_FOR_QUORUM))
}
