//! The tower layers that every call passes through, outermost first.
//!
//! | layer | job |
//! |---|---|
//! | [`read_only`] | Rejects changes if the client is read-only. |
//! | [`deadline`] | Ends the call on time, and reports whether a write was in flight. |
//! | [`retry`] | Repeats failed attempts when [`retry_policy`] says that this is safe. |
//! | [`member_check::ClusterVote`] | Finds the cluster that most endpoints belong to. |
//! | [`auth`] | Attaches the token, and renews it after a server rejects it. |
//! | [`round_robin`] | Chooses the endpoint, and marks the endpoints that fail. |
//! | [`member_check::MemberCheck`] | Skips other clusters, and leaves a member that loses its leader. |
//! | [`version_check`] | Rejects a call whose raft entry an older member cannot apply. |
//! | [`invoke`] | Runs the generated client once. |
//!
//! The client does not use tonic's `Channel`. That type does not balance by round robin, and it can
//! neither send a ping on demand nor wait for the server's SETTINGS frame before a write. A safe
//! retry must also know whether a GOAWAY left the request unprocessed.
//!
//! The layers wrap the generated clients, because retries do not work at the HTTP level: the gRPC
//! status arrives only in the trailers, and an encoded request body cannot be replayed.

pub(crate) mod auth;
pub(crate) mod call;
pub(crate) mod deadline;
pub(crate) mod invoke;
pub(crate) mod member_check;
pub(crate) mod read_only;
pub(crate) mod retry;
mod retry_policy;
pub(crate) mod round_robin;
#[cfg(test)]
mod tests;
pub(crate) mod version_check;
