//! Reads a member's ports and HTTP pages without gRPC.

mod metrics;
pub(super) mod ports;
pub(crate) mod prometheus;
