//! Tests of `ekctl`.

mod arguments;
mod cluster_changes;
mod commands;
mod connection;
mod debug;
mod errors;
mod harness;
mod help;
mod hints;
mod recorded;
mod terminal;
mod unhealthy;
mod usage;
