//! Reads the configuration of a real etcd: a Pod manifest, a systemd unit, an environment file or
//! etcd's YAML file.
//!
//! Each form yields a command line and an environment, to which `launch` applies etcd's rules with
//! the flag table of `ekd`. Nothing that a file names is run, and no error quotes a value.

mod discover;
mod env_file;
mod launch;
mod load;
pub(super) mod pod;
mod unit;
mod words;

pub(super) use discover::{discover, read_log};
pub(super) use load::load;
