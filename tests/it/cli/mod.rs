//! Tests that run the binaries and compare stdout, stderr and the exit code.

mod cluster_ops;
pub(crate) mod ctl;
pub(crate) mod dump_db;
pub(crate) mod dump_logs;
pub(crate) mod ekd;
mod usability;
pub(crate) mod utl;
