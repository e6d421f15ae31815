//! `ekd` as a process.

mod background;
mod backup;
mod cluster;
mod config;
mod detach;
mod directory;
mod drop_in;
mod fixtures;
mod logs;
mod metrics;
mod request_log;
mod restart;
mod seed;
mod sequences;
mod shell;
mod signals;
mod startup;
