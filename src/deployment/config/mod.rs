//! Reads the configuration of a real etcd: a container, a Pod manifest, a systemd unit, an
//! environment file or etcd's YAML file.
//!
//! Each form yields a command line and an environment, to which `launch` applies etcd's rules with
//! `server_config`. Nothing that a file names is run, and no error quotes a value.

mod checks;
mod docker;
mod ekd;
mod env_file;
mod launch;
mod load;
mod pod;
#[cfg(test)]
mod tests;
pub(super) mod unit;
mod unit_needs;
mod words;
mod workload;

pub(crate) use load::{is_pod_manifest, load, load_for_client, load_process, read_named};
pub(crate) use unit_needs::{Requirement, UnitNeed};
pub(crate) use workload::{connection_settings, identity, load_workload, service, target_service};
