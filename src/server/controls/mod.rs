//! Test controls: expire leases, drop streams, inject errors and delays, restart and reset.
//!
//! The check for an injection is added to the gRPC methods only if the controls are enabled,
//! so it costs other servers nothing.

mod delay;
mod fault;
pub(super) mod http;
mod restart;
mod state;

pub use delay::Delay;
pub use fault::Fault;
pub(crate) use restart::{OpenConnection, Restart};
pub(crate) use state::Controls;
