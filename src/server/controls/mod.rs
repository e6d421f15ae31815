//! Test controls: expire leases, drop streams and inject errors.
//!
//! Only a server with controls wraps its method table, so other servers never look for a fault.

mod fault;
pub(super) mod http;
mod state;

pub use fault::Fault;
pub(crate) use state::Controls;
