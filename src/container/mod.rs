//! Finds, reads and reaches an etcd that runs in a container or a Pod.
//!
//! This is the only module that runs `docker`, `podman` or `kubectl`. It passes arguments without a
//! shell. Its commands only read and forward: they create nothing, and they read no Secret.
//!
//! The description of a workload can hold passwords, so no message and no `Debug` output quotes it.

mod docker;
mod error;
mod forward;
mod kubectl;
mod routes;
mod runner;
mod service;
mod state;
mod workload;

pub(crate) use docker::Container;
pub(crate) use error::Error;
pub(crate) use forward::forwarding_processes;
pub(crate) use kubectl::{Pod, etcd_container};
pub(crate) use routes::{Route, Routes};
pub(crate) use runner::Runner;
pub(crate) use service::Service;
pub(crate) use state::State;
pub(crate) use workload::{Selector, Workload, items};
