//! `ekd` as a process.

mod backup;
mod cluster;
mod config;
mod harness;
mod metrics;
mod seed;
mod signals;
mod startup;

pub(crate) use harness::{ekd, rejected, start_ekd, within};
