//! The retry policy: a pure function from a failed attempt to the next step.
//!
//! | failure | repeatable request | other request |
//! |---|---|---|
//! | not sent, or not processed | retry | retry |
//! | expired token | log in and retry | log in and retry |
//! | rejection by a learner | retry elsewhere | retry elsewhere |
//! | "no leader", if a leader was required | retry elsewhere | retry elsewhere |
//! | "too many requests" | try each endpoint once | try each endpoint once |
//! | "raft proposal dropped" | retry | retry |
//! | `Unavailable`, `Canceled`, `DeadlineExceeded` | retry elsewhere | fail, outcome unknown |
//! | lost or silent connection | retry elsewhere | fail, outcome unknown |
//! | anything else | fail | fail, outcome depends on the message |
//!
//! A request is repeatable if applying it twice is harmless.
//!
//! The policy differs from clientv3 on purpose:
//!
//! - clientv3 resends a write after `Canceled`, `DeadlineExceeded` and two obsolete gRPC error
//!   messages. That can apply the write twice.
//! - clientv3 fails if one lagging member returns "too many requests", even if the other members
//!   would accept the request.

use crate::client::error::{Code, Outcome, Status};
use crate::client::grpc::error::AttemptError;
use crate::client::grpc::method::RpcMethod;
use crate::client::rpc::rpc_errors;

/// The step that follows a failed attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Decision {
    /// Send again. The server never processed the request.
    Resend,
    /// Retry, on another endpoint if there is one.
    Retry,
    /// Get a new token, then retry.
    LogIn,
    /// The endpoint is a learner. Retry on another.
    Learner,
    /// The endpoint returned "too many requests". Retry on one that this call has not tried yet.
    Overloaded,
    /// Fail with this outcome.
    Return(Outcome),
}

/// The properties of a call that affect the decision.
#[derive(Debug, Clone, Copy)]
pub(crate) struct CallFacts {
    /// The client has a user name and a password.
    pub(crate) can_log_in: bool,
    /// The request required a leader, with the `hasleader` header.
    pub(crate) asked_for_leader: bool,
    pub(crate) endpoints: usize,
}

pub(crate) fn decide(method: RpcMethod, error: &AttemptError, facts: CallFacts) -> Decision {
    match error {
        AttemptError::Broken(broken) if broken.unprocessed => Decision::Resend,
        AttemptError::Excluded(_) => Decision::Resend,
        AttemptError::ClusterTooOld { .. } => Decision::Return(Outcome::NotApplied),
        AttemptError::Broken(_) | AttemptError::Unresponsive(_) if method.repeatable => {
            Decision::Retry
        }
        AttemptError::Broken(_) | AttemptError::Unresponsive(_) | AttemptError::Reply { .. } => {
            Decision::Return(outcome(method, error, facts.asked_for_leader))
        }
        AttemptError::Status(status) => {
            decide_status(method, status, facts, outcome(method, error, facts.asked_for_leader))
        }
    }
}

/// Returns whether the failed attempt was applied.
pub(crate) fn outcome(method: RpcMethod, error: &AttemptError, asked_for_leader: bool) -> Outcome {
    if !method.writes {
        return Outcome::NotApplied;
    }
    match error {
        AttemptError::Broken(broken) if broken.unprocessed => Outcome::NotApplied,
        AttemptError::Excluded(_) | AttemptError::ClusterTooOld { .. } => Outcome::NotApplied,
        AttemptError::Broken(_) | AttemptError::Unresponsive(_) => Outcome::Unknown,
        AttemptError::Reply { outcome, .. } => *outcome,
        AttemptError::Status(status) => {
            rpc_errors::write_outcome(status.code, &status.message, asked_for_leader)
        }
    }
}

fn decide_status(
    method: RpcMethod,
    status: &Status,
    facts: CallFacts,
    outcome: Outcome,
) -> Decision {
    let text = match rpc_errors::bare(&status.message) {
        text @ (rpc_errors::DROPPED | rpc_errors::OLD_HEADER) => text,
        text if rpc_errors::known(&status.message).is_some() => text,
        _ => "",
    };
    match text {
        rpc_errors::INVALID_TOKEN | rpc_errors::NO_USER if facts.can_log_in => {
            return Decision::LogIn;
        }
        // A client that authenticates by certificate has no token to renew, so it retries without
        // logging in.
        rpc_errors::OLD_REVISION | rpc_errors::OLD_HEADER => {
            return if facts.can_log_in { Decision::LogIn } else { Decision::Retry };
        }
        rpc_errors::LEARNER if facts.endpoints > 1 => return Decision::Learner,
        rpc_errors::NO_LEADER if facts.asked_for_leader => return Decision::Retry,
        rpc_errors::DROPPED => return Decision::Retry,
        rpc_errors::TOO_MANY => return Decision::Overloaded,
        _ => {}
    }
    if !method.repeatable {
        return Decision::Return(outcome);
    }
    let transient = match rpc_errors::known(&status.message) {
        Some(known) => known.code == Code::Unavailable && known.text != "unhealthy cluster",
        None => match status.code {
            Code::Unavailable | Code::Canceled | Code::DeadlineExceeded => true,
            // A former leader returns "not a primary lessor" with the code `Unknown`. Servers
            // before 3.5 also use that code for timeouts.
            Code::Unknown => matches!(
                rpc_errors::bare(&status.message),
                "context deadline exceeded" | "not a primary lessor" | "context canceled"
            ),
            _ => false,
        },
    };
    if transient { Decision::Retry } else { Decision::Return(outcome) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::error::Cause;
    use crate::client::grpc::method::RpcShape;
    use crate::client::transport::conn::Broken;

    const WRITE: RpcMethod = RpcMethod {
        path: "",
        shape: RpcShape::Unary,
        repeatable: false,
        writes: true,
        learner: false,
        leader: true,
        min_cluster: None,
    };
    const READ: RpcMethod = RpcMethod { repeatable: true, writes: false, ..WRITE };
    const FACTS: CallFacts = CallFacts { can_log_in: true, asked_for_leader: true, endpoints: 3 };

    fn status(code: Code, text: &str) -> AttemptError {
        AttemptError::Status(Status::new(code, text))
    }

    #[test]
    fn every_row_of_the_table() {
        use Decision::{Learner, LogIn, Overloaded, Resend, Retry, Return};
        use Outcome::{NotApplied, Unknown};
        let broken = |unprocessed| {
            AttemptError::Broken(Broken { cause: Cause::Lost("x".to_owned()), unprocessed })
        };
        let left = AttemptError::Unresponsive(Cause::Lost("x".to_owned()));
        for (error, read, write) in [
            (broken(true), Resend, Resend),
            (AttemptError::Excluded("x".to_owned()), Resend, Resend),
            (broken(false), Retry, Return(Unknown)),
            (left, Retry, Return(Unknown)),
            (status(Code::Unauthenticated, "etcdserver: invalid auth token"), LogIn, LogIn),
            (status(Code::InvalidArgument, "etcdserver: user name is empty"), LogIn, LogIn),
            (
                status(Code::InvalidArgument, "etcdserver: revision of auth store is old"),
                LogIn,
                LogIn,
            ),
            (status(Code::Unknown, "auth: revision in header is old"), LogIn, LogIn),
            (
                status(Code::FailedPrecondition, "etcdserver: rpc not supported for learner"),
                Learner,
                Learner,
            ),
            (status(Code::Unavailable, "etcdserver: no leader"), Retry, Retry),
            (status(Code::Unknown, "raft proposal dropped"), Retry, Retry),
            (
                status(Code::ResourceExhausted, "etcdserver: too many requests"),
                Overloaded,
                Overloaded,
            ),
            (status(Code::Unavailable, "etcdserver: request timed out"), Retry, Return(Unknown)),
            (status(Code::Unavailable, "there is no address available"), Retry, Return(Unknown)),
            (status(Code::DeadlineExceeded, "context deadline exceeded"), Retry, Return(Unknown)),
            (status(Code::Canceled, "context canceled"), Retry, Return(Unknown)),
            (status(Code::Unknown, "context deadline exceeded"), Retry, Return(Unknown)),
            (status(Code::Internal, "x"), Return(NotApplied), Return(Unknown)),
            (
                status(Code::ResourceExhausted, "etcdserver: mvcc: database space exceeded"),
                Return(NotApplied),
                Return(Unknown),
            ),
            (
                status(Code::Unavailable, "etcdserver: unhealthy cluster"),
                Return(NotApplied),
                Return(NotApplied),
            ),
            // A known etcd message takes precedence over the status code.
            (
                status(Code::Unavailable, "etcdserver: permission denied"),
                Return(NotApplied),
                Return(NotApplied),
            ),
        ] {
            assert_eq!(decide(READ, &error, FACTS), read, "read, {error:?}");
            assert_eq!(decide(WRITE, &error, FACTS), write, "write, {error:?}");
        }
    }

    #[test]
    fn repeatable_write_still_has_an_outcome() {
        let revoke = RpcMethod { repeatable: true, ..WRITE };
        let timed_out = status(Code::Unavailable, "etcdserver: request timed out");
        let dropped = status(Code::Unknown, "raft proposal dropped");
        let full = status(Code::ResourceExhausted, "etcdserver: mvcc: database space exceeded");
        for (error, what, left) in [
            (timed_out, Decision::Retry, Outcome::Unknown),
            (dropped, Decision::Retry, Outcome::NotApplied),
            (full, Decision::Return(Outcome::Unknown), Outcome::Unknown),
        ] {
            assert_eq!(decide(revoke, &error, FACTS), what, "{error:?}");
            assert_eq!(outcome(revoke, &error, true), left, "{error:?}");
            assert_eq!(outcome(READ, &error, true), Outcome::NotApplied);
        }
    }

    #[test]
    fn without_credentials_a_bad_token_is_final() {
        let facts = CallFacts { can_log_in: false, ..FACTS };
        let bad = status(Code::Unauthenticated, "etcdserver: invalid auth token");
        assert_eq!(decide(READ, &bad, facts), Decision::Return(Outcome::NotApplied));
        assert_eq!(decide(WRITE, &bad, facts), Decision::Return(Outcome::NotApplied));
    }

    #[test]
    fn a_write_without_a_leader_is_not_sent_again_unless_a_leader_was_asked_for() {
        let facts = CallFacts { asked_for_leader: false, ..FACTS };
        let none = status(Code::Unavailable, "etcdserver: no leader");
        assert_eq!(decide(WRITE, &none, facts), Decision::Return(Outcome::Unknown));
        assert_eq!(decide(READ, &none, facts), Decision::Retry);
    }
}
