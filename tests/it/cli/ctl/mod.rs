//! Tests of `ekctl`.

mod arguments;
pub(crate) mod cluster_changes;
pub(crate) mod commands;
mod connection;
pub(crate) mod errors;
pub(crate) mod harness;
mod help;
mod hints;
pub(crate) mod output;
pub(crate) mod recorded;
pub(crate) mod terminal;
pub(crate) mod unhealthy;
pub(crate) mod usage;
