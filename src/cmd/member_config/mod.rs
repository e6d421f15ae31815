//! Reads the configuration of a real etcd: a container, a Pod manifest, a systemd unit, an
//! environment file or etcd's YAML file.
//!
//! Each form yields a command line and an environment, to which `launch` applies etcd's rules with
//! the flag table of `ekd`. Nothing that a file names is run, and no error quotes a value.

mod discover;
mod docker;
mod env_file;
mod launch;
mod load;
pub(super) mod pod;
mod unit;
mod words;
mod workload;

pub(super) use discover::{discover, read_log};
pub(super) use load::load;
pub(super) use workload::{load_workload, peers, repair_site, service};
