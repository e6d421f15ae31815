//! The ways in which one attempt can fail.

use std::error::Error as _;

use crate::client::error::{Cause, Code, Error, Failure, Outcome, Status};
use crate::client::rpc::rpc_errors;
use crate::client::transport::conn::Broken;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.cause())]
pub(crate) enum AttemptError {
    /// The server returned an error.
    Status(Status),
    /// The stream or its connection failed.
    Broken(Broken),
    /// The client abandoned the attempt because the server stopped responding.
    Unresponsive(Cause),
    /// The request was not sent, because the member is not part of the client's cluster.
    Excluded(String),
    /// The request was not sent, because a member may be unable to apply it.
    ClusterTooOld { method: &'static str, needed: u64, found: Option<u64> },
    /// The reply was invalid or too large. `outcome` applies if the request was a write.
    Reply { code: Code, reason: String, outcome: Outcome },
}

impl AttemptError {
    /// A failure that happened before the request message was sent.
    pub(crate) fn unsent(cause: Cause) -> Self {
        Self::Broken(Broken { cause, unprocessed: true })
    }

    /// A reply that violates the gRPC protocol.
    pub(super) fn protocol(reason: &str) -> Self {
        let reason = format!("invalid gRPC reply: {reason}");
        Self::Reply { code: Code::Internal, reason, outcome: Outcome::Unknown }
    }

    /// Converts the error of a generated client whose receive limit is `max_reply`.
    ///
    /// The transport reports server statuses and connection failures as an `AttemptError`, which
    /// tonic keeps as the `source` of `status`. Any other `status` comes from tonic's decoder.
    pub(crate) fn from_tonic(status: &tonic::Status, max_reply: usize) -> Self {
        if let Some(error) = status.source().and_then(|source| source.downcast_ref::<Self>()) {
            return error.clone();
        }
        let message = status.message();
        let (code, reason) = if status.code() == tonic::Code::OutOfRange {
            // Use grpc-go's wording, which scripts match. The size is only in tonic's message text.
            let size = message.split(' ').find(|word| word.parse::<u64>().is_ok()).unwrap_or("?");
            let reason = format!("{} ({size} vs. {max_reply})", rpc_errors::MESSAGE_TOO_LARGE);
            (Code::ResourceExhausted, reason)
        } else if message.starts_with("failed to decode Protobuf") {
            (Code::Internal, format!("the reply does not decode: {message}"))
        } else {
            return Self::protocol(message);
        };
        // A server sends a reply message only after it has applied the request.
        Self::Reply { code, reason, outcome: Outcome::Applied }
    }

    /// Returns the server's error message without the `etcdserver: ` prefix.
    pub(crate) fn server_message(&self) -> Option<&str> {
        match self {
            Self::Status(status) => Some(rpc_errors::bare(&status.message)),
            _ => None,
        }
    }

    pub(crate) fn cause(&self) -> Cause {
        match self {
            Self::Status(status) => Cause::Status(status.clone()),
            Self::Broken(Broken { cause, .. }) | Self::Unresponsive(cause) => cause.clone(),
            Self::Excluded(reason) => Cause::Unprocessed(reason.clone()),
            Self::ClusterTooOld { .. } => Cause::Unprocessed("the cluster is too old".to_owned()),
            Self::Reply { reason, .. } => Cause::Protocol(reason.clone()),
        }
    }

    /// Converts the last attempt's failure into the error of the whole call.
    pub(crate) fn into_error(self, endpoint: &str, outcome: Outcome) -> Error {
        let endpoint = endpoint.to_owned();
        match self {
            Self::Status(status) => Error::Status { endpoint, status, outcome },
            Self::Reply { code, reason, .. } => Error::Reply { endpoint, code, reason, outcome },
            Self::ClusterTooOld { method, needed, found } => Error::ClusterTooOld {
                method,
                needed: format!("3.{needed}"),
                found: found.map_or("not decided yet".to_owned(), |minor| format!("3.{minor}")),
            },
            Self::Broken(_) | Self::Unresponsive(_) | Self::Excluded(_) => {
                Error::Lost { failure: Failure { endpoint, cause: self.cause() }, outcome }
            }
        }
    }
}
