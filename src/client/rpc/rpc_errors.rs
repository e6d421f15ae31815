//! etcd's error messages. Like clientv3, the client classifies errors by message, not by code.

use crate::client::error::{Code, Outcome};
use crate::pb::errors;

/// An error message that clientv3 knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::client) struct KnownError {
    /// The message without the prefix `etcdserver: `.
    pub(in crate::client) text: &'static str,
    /// The code that clientv3 assigns, regardless of the code that the server sent.
    pub(in crate::client) code: Code,
    /// The outcome of a write that failed with this message.
    pub(in crate::client) outcome: Outcome,
}

const PREFIX: &str = "etcdserver: ";

const fn unprefixed(message: &str) -> &str {
    message.split_at(PREFIX.len()).1
}

pub(in crate::client) const NO_LEADER: &str = unprefixed(errors::NO_LEADER);
pub(in crate::client) const LEARNER: &str = unprefixed(errors::NOT_FOR_LEARNER);
pub(in crate::client) const INVALID_TOKEN: &str = unprefixed(errors::INVALID_AUTH_TOKEN);
pub(in crate::client) const DENIED: &str = unprefixed(errors::PERMISSION_DENIED);
pub(in crate::client) const NO_USER: &str = unprefixed(errors::USER_EMPTY);
pub(in crate::client) const OLD_REVISION: &str = unprefixed(errors::AUTH_OLD_REVISION);
/// The form of `OLD_REVISION` that etcd 3.4 and early 3.5 send.
pub(in crate::client) const OLD_HEADER: &str = "auth: revision in header is old";
pub(in crate::client) const AUTH_FAILED: &str = unprefixed(errors::AUTH_FAILED);
pub(in crate::client) const AUTH_NOT_ENABLED: &str = unprefixed(errors::AUTH_NOT_ENABLED);
pub(in crate::client) const LEASE_NOT_FOUND: &str = unprefixed(errors::LEASE_NOT_FOUND);
pub(in crate::client) const LEASE_EXISTS: &str = unprefixed(errors::LEASE_EXISTS);
pub(in crate::client) const COMPACTED: &str = unprefixed(errors::COMPACTED);
pub(in crate::client) const FUTURE_REVISION: &str = unprefixed(errors::FUTURE_REVISION);
/// The member's apply backlog is too long, so it rejects the write before proposing it.
pub(in crate::client) const TOO_MANY: &str = unprefixed(errors::TOO_MANY_REQUESTS);
const NO_SPACE: &str = unprefixed(errors::NO_SPACE);
pub(in crate::client) const DROPPED: &str = "raft proposal dropped";
/// The start of gRPC's error for a message above the receiver's limit.
pub(in crate::client) const MESSAGE_TOO_LARGE: &str = "grpc: received message larger than max";

/// Returns a message without etcd's prefix.
pub(in crate::client) fn bare(message: &str) -> &str {
    message.strip_prefix(PREFIX).unwrap_or(message)
}

/// Returns whether a new token may fix the error with this unprefixed message.
pub(in crate::client) fn is_stale_token(message: &str) -> bool {
    matches!(message, INVALID_TOKEN | NO_USER | OLD_REVISION | OLD_HEADER)
}

/// Returns the message in a watch's cancel reason, which may be a formatted gRPC error.
pub(in crate::client) fn description(reason: &str) -> &str {
    reason.split_once(" desc = ").map_or(reason, |(_, text)| text)
}

/// Looks a message up in clientv3's table.
pub(in crate::client) fn known(message: &str) -> Option<KnownError> {
    let text = message.strip_prefix(PREFIX)?;
    let find = |list: &[&'static str], code, outcome| {
        list.iter().find(|known| **known == text).map(|text| KnownError { text, code, outcome })
    };
    use Outcome::{NotApplied, Unknown};
    find(INVALID_ARGUMENT, Code::InvalidArgument, NotApplied)
        .or_else(|| find(&[INVALID_TOKEN], Code::Unauthenticated, NotApplied))
        .or_else(|| find(&[DENIED], Code::PermissionDenied, NotApplied))
        .or_else(|| find(OUT_OF_RANGE, Code::OutOfRange, NotApplied))
        // etcd can apply the write that exceeds the quota, and still return this error.
        .or_else(|| find(&[NO_SPACE], Code::ResourceExhausted, Unknown))
        .or_else(|| find(&[TOO_MANY], Code::ResourceExhausted, NotApplied))
        .or_else(|| {
            find(
                &[LEASE_NOT_FOUND, unprefixed(errors::MEMBER_NOT_FOUND)],
                Code::NotFound,
                NotApplied,
            )
        })
        .or_else(|| find(FAILED_PRECONDITION, Code::FailedPrecondition, NotApplied))
        .or_else(|| find(&[unprefixed(errors::UNHEALTHY)], Code::Unavailable, NotApplied))
        .or_else(|| find(UNAVAILABLE, Code::Unavailable, Unknown))
        .or_else(|| find(&[unprefixed(errors::CORRUPT)], Code::DataLoss, NotApplied))
}

/// Returns the outcome of a write that failed with this status. Unrecognized errors give `Unknown`.
pub(in crate::client) fn write_outcome(
    code: Code,
    message: &str,
    asked_for_leader: bool,
) -> Outcome {
    if let Some(known) = known(message) {
        // A member without a leader rejects a require-leader call before it reads the request.
        return if known.text == NO_LEADER && asked_for_leader {
            Outcome::NotApplied
        } else {
            known.outcome
        };
    }
    let text = bare(message);
    // The server checks its size limit before it decodes the request.
    let is_rejected_early = REJECTED_EARLY.contains(&text) || text.starts_with(MESSAGE_TOO_LARGE);
    // An old server does not have the method.
    let is_unimplemented = code == Code::Unimplemented;
    if is_rejected_early || is_unimplemented { Outcome::NotApplied } else { Outcome::Unknown }
}

/// Messages that prove a write was not applied, in addition to those in clientv3's table.
const REJECTED_EARLY: &[&str] = &[
    DROPPED,
    OLD_HEADER,
    unprefixed(errors::MEMBERSHIP_GUARDED),
    unprefixed(errors::PERMISSION_NOT_GIVEN),
    unprefixed(errors::INVALID_CLIENT_API_VERSION),
    unprefixed(errors::VALUE_PROVIDED),
    unprefixed(errors::AUTH_FAILED),
];

const INVALID_ARGUMENT: &[&str] = &[
    unprefixed(errors::EMPTY_KEY),
    unprefixed(errors::KEY_NOT_FOUND),
    unprefixed(errors::VALUE_PROVIDED),
    unprefixed(errors::LEASE_PROVIDED),
    unprefixed(errors::TOO_MANY_OPS),
    unprefixed(errors::DUPLICATE_KEY),
    unprefixed(errors::INVALID_SORT_OPTION),
    unprefixed(errors::REQUEST_TOO_LARGE),
    unprefixed(errors::MEMBER_BAD_URLS),
    unprefixed(errors::DOWNGRADE_VERSION_FORMAT),
    unprefixed(errors::DOWNGRADE_TARGET),
    NO_USER,
    unprefixed(errors::ROLE_EMPTY),
    unprefixed(errors::AUTH_FAILED),
    unprefixed(errors::INVALID_AUTH_MANAGEMENT),
    OLD_REVISION,
];

const OUT_OF_RANGE: &[&str] = &[COMPACTED, FUTURE_REVISION, unprefixed(errors::LEASE_TTL)];

const FAILED_PRECONDITION: &[&str] = &[
    LEASE_EXISTS,
    unprefixed(errors::MEMBER_EXISTS),
    unprefixed(errors::PEER_URL_EXISTS),
    unprefixed(errors::MEMBERS_NOT_STARTED),
    unprefixed(errors::MEMBER_NOT_LEARNER),
    unprefixed(errors::LEARNER_NOT_READY),
    unprefixed(errors::TOO_MANY_LEARNERS),
    unprefixed(errors::CLUSTER_ID_MISMATCH),
    unprefixed(errors::ROOT_USER_MISSING),
    unprefixed(errors::ROOT_ROLE_MISSING),
    unprefixed(errors::USER_EXISTS),
    unprefixed(errors::USER_NOT_FOUND),
    unprefixed(errors::ROLE_EXISTS),
    unprefixed(errors::ROLE_NOT_FOUND),
    unprefixed(errors::ROLE_NOT_GRANTED),
    unprefixed(errors::PERMISSION_NOT_GRANTED),
    AUTH_NOT_ENABLED,
    unprefixed(errors::NOT_LEADER),
    unprefixed(errors::NOT_CAPABLE),
    unprefixed(errors::BAD_TRANSFEREE),
    unprefixed(errors::CLUSTER_VERSION_UNKNOWN),
    unprefixed(errors::DOWNGRADE_IN_PROCESS),
    unprefixed(errors::NO_DOWNGRADE),
    LEARNER,
];

const UNAVAILABLE: &[&str] = &[
    NO_LEADER,
    unprefixed(errors::LEADER_CHANGED),
    unprefixed(errors::TIMEOUT),
    unprefixed(errors::TIMEOUT_LEADER_FAILURE),
    unprefixed(errors::TIMEOUT_CONNECTION_LOST),
    unprefixed(errors::STOPPED),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn known_message_needs_its_prefix() {
        assert_eq!(known("etcdserver: no leader").map(|k| k.code), Some(Code::Unavailable));
        assert_eq!(known("no leader"), None);
        assert_eq!(known("etcdserver: something new"), None);
    }

    #[test]
    fn no_leader_is_harmless_only_where_a_leader_was_asked_for() {
        let outcome = |asked| write_outcome(Code::Unavailable, "etcdserver: no leader", asked);
        assert_eq!(outcome(true), Outcome::NotApplied);
        assert_eq!(outcome(false), Outcome::Unknown);
    }

    #[test]
    fn unrecognized_error_has_an_unknown_outcome() {
        for (code, text) in [
            (Code::Unknown, "context deadline exceeded"),
            (Code::DeadlineExceeded, "context deadline exceeded"),
            (Code::Canceled, "context canceled"),
            (Code::Unavailable, "there is no address available"),
            (Code::Unavailable, "etcdserver: request timed out"),
            (Code::Internal, "boom"),
        ] {
            assert_eq!(write_outcome(code, text, true), Outcome::Unknown, "{text}");
        }
    }
}
