//! `ekd` as a process.

mod backup;
mod cluster;
mod config;
mod metrics;
mod seed;
mod signals;
mod startup;
