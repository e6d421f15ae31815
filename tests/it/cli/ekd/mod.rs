//! `ekd` as a process.

mod background;
mod backup;
mod cluster;
mod config;
mod detach;
mod directory;
mod drop_in;
mod fixtures;
mod ignored;
mod instances;
mod logs;
mod memory;
mod metrics;
mod request_log;
mod reset;
mod restart;
mod seed;
mod sequences;
mod shell;
mod signals;
mod startup;
