//! Tests that kill processes and inject disk faults.

pub(crate) mod endurance;
pub(crate) mod killed_tools;
pub(crate) mod server;
