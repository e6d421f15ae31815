//! Reads a member's ports and HTTP pages outside the calls of the client.

pub(super) mod held;
mod metrics;
pub(super) mod ports;
pub(crate) mod prometheus;
