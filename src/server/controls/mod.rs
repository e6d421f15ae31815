//! Test controls: expire leases, drop streams, inject errors, and restart or reset the server.
//!
//! The check for an injected error is added to the gRPC methods only if the controls are enabled,
//! so it costs other servers nothing.

mod fault;
pub(super) mod http;
mod restart;
mod state;

pub use fault::Fault;
pub(crate) use restart::{OpenConnection, Restart};
pub(crate) use state::Controls;
