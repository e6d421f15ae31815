//! `ekd` as a process.

mod background;
mod backup;
mod cluster;
mod config;
mod detach;
mod directory;
mod drop_in;
mod fixtures;
mod metrics;
mod request_log;
mod seed;
mod shell;
mod signals;
mod startup;
