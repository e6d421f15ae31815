//! Test controls: expire leases, drop streams and inject errors.
//!
//! The check for an injected error is added to the gRPC methods only if the controls are enabled,
//! so it costs other servers nothing.

mod fault;
pub(super) mod http;
mod state;

pub use fault::Fault;
pub(crate) use state::Controls;
