//! Decides which endpoints to trust.
//!
//! A member that answers can be cut off, outdated or from another cluster. This module asks every
//! endpoint for its cluster, leader and progress, and applies two rules:
//!
//! - The cluster is the one that most of the responding endpoints belong to. A tie is an error.
//! - Only a linearizable read proves that a member is current. A member that is cut off reports
//!   its old leader until its election timeout passes, and forever if it can still hear that leader.
//!
//! | caller | uses |
//! |---|---|
//! | A command that needs one member's own data, such as `snapshot save` | [`Client::choose_member`] |
//! | A balanced call with several endpoints | [`ClusterPin`] |
//! | `doctor`, which waits for every member | [`majority`], [`Client::confirm_current`] |
//!
//! [`Client::choose_member`]: super::Client::choose_member
//! [`Client::confirm_current`]: super::Client::confirm_current

mod pin;
mod poll;
mod probe;
mod ranking;

pub(crate) use pin::ClusterPin;
pub(super) use probe::{ask_leader, ask_view};
pub(super) use ranking::majority;
pub(crate) use ranking::{Candidate, Standing};
