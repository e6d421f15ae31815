//! Operations on a live cluster that take many client calls.
//!
//! Nothing here prints. Each operation returns a result or reports events, and `cmd` formats them.

pub(crate) mod analysis;
pub(crate) mod auth;
pub(crate) mod defrag;
pub(crate) mod edit;
pub(crate) mod hashing;
pub(crate) mod leadership;
pub(crate) mod membership;
pub(crate) mod mirror;
pub(crate) mod restart;
pub(crate) mod snapshot_source;
pub(crate) mod space;
pub(crate) mod survey;
pub(crate) mod v2_api;
pub(crate) mod wait;
