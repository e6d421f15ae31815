//! Builds a snapshot from a chain, without a server.

mod compact;
mod database;
mod leases;
mod output;

pub(super) use database::with_replay;
pub(crate) use output::RestoreOptions;
