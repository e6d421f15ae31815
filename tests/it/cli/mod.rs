//! Tests that run the binaries and compare stdout, stderr and the exit code.

mod cluster_ops;
mod containers;
mod ctl;
mod dump_db;
mod dump_frames;
mod dump_logs;
mod dump_tree;
mod ekd;
mod native_output;
mod usability;
mod utl;
mod verdicts;
