//! `ekd` as a process.

mod backup;
mod config;
mod harness;
mod metrics;
mod seed;
mod signals;
mod startup;

pub(crate) use harness::{Server, ekd, rejected, wait_until, within};
