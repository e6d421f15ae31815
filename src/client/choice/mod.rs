//! Decides which endpoints to trust.
//!
//! A member that answers can be cut off, outdated or from another cluster. The choice has three
//! steps:
//!
//! 1. `poll` asks every endpoint for its cluster ID. The ID with the most endpoints wins, and a tie
//!    is an error.
//! 2. `split` applies the same rule if endpoints with that ID form separate clusters.
//! 3. A linearizable read proves that a member is current. Its status does not: a member that is
//!    cut off reports its old leader for a while, and forever if it can still hear that leader.
//!
//! `etcd grpc-proxy` passes each request to another member, so no answer from it describes the next
//! one. `grpc_proxy` recognizes it. Balanced calls may use it, but it never counts as a member.
//!
//! | caller | steps |
//! |---|---|
//! | A balanced call with several endpoints ([`ClusterPin`]) | 1 and 2, and again after a member changes its cluster |
//! | `doctor` and `defrag`, which act on every endpoint ([`Client::vet_endpoints`]) | 1 and 2 |
//! | A command that needs one member's own data ([`Client::choose_member`]) | all |
//!
//! [`Client::vet_endpoints`]: super::Client::vet_endpoints
//! [`Client::choose_member`]: super::Client::choose_member

mod grpc_proxy;
mod pin;
mod poll;
mod probe;
mod ranking;
mod split;

pub(crate) use grpc_proxy::is_proxy_list;
pub(crate) use pin::ClusterPin;
pub(super) use pin::VoteScope;
pub(crate) use probe::revision_read;
pub(super) use probe::{ask_leader, ask_view, is_final};
pub(super) use ranking::majority;
pub(crate) use ranking::{Candidate, EndpointStanding};
