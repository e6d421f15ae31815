//! `ekd` as a process.

mod backup;
mod cluster;
mod config;
mod fixtures;
mod metrics;
mod seed;
mod signals;
mod startup;
