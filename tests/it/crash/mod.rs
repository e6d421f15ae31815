//! Tests that kill processes and inject disk faults.

mod endurance;
mod killed_tools;
mod server;
