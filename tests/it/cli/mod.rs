//! Tests that run the binaries and compare stdout, stderr and the exit code.

mod cluster_ops;
mod containers;
mod ctl;
mod dump_db;
mod dump_logs;
mod ekd;
mod usability;
mod utl;
