//! Finds, reads and reaches an etcd that runs in a container or a Pod.
//!
//! This is the only module that runs `docker`, `podman` or `kubectl`. It passes arguments without a
//! shell. Its commands only read and forward: they create nothing, and they read no Secret.
//!
//! Each reply is deserialized once, into the types of `inspect`, `manifest` and `pod_status`. The
//! choice of a container, an address or a volume is a function of those types, and runs no program.
//!
//! `engines` has the code for Docker and Podman, and `pods` that for Kubernetes. A field of the
//! wrong type is an error in an engine's reply. It is skipped in a manifest, which a user may write.
//!
//! A name leads to an address, and another etcd can answer there. The runtime vouches for some
//! addresses. Any other one is a [`Guess`], which the client must check before its first request.
//!
//! The description of a workload can hold passwords, so no message and no `Debug` output quotes it.
//!
//! # Limits
//!
//! - Settings in a ConfigMap, a Secret or most script files are unknown. `ekctl` then uses the
//!   Pod's port whose name contains `client`, or else 2379. It uses TLS if you pass a TLS flag.
//! - A log or a copy of the data may have 256 GiB, and take an hour. The kubelet serves the logs of
//!   only the last two runs of a Pod.

mod engines;
mod error;
mod identity;
mod pods;
#[cfg(test)]
pub(crate) mod recorded;
mod reply;
mod route;
mod routes;
mod runner;
mod selector;
mod service;
mod state;
#[cfg(test)]
mod tests;
mod workload;

pub(crate) use engines::address::ContainerAddress;
pub(crate) use engines::compose::ComposeFile;
pub(crate) use engines::docker::Container;
use engines::engine::Engine;
pub(crate) use engines::inspect;
pub(crate) use engines::volume::ContainerVolume;
pub(crate) use error::Error;
pub(crate) use identity::WorkloadIdentity;
pub(crate) use pods::forward::forwarding_processes;
pub(crate) use pods::kubectl::{Pod, api_server};
pub(crate) use pods::manifest;
pub(crate) use route::{Guess, Unconfirmed, WorkloadRoute};
pub(crate) use routes::WorkloadRoutes;
pub(crate) use runner::Runner;
pub(crate) use selector::{WorkloadOrigin, WorkloadSelector};
pub(crate) use service::EtcdService;
pub(crate) use state::WorkloadState;
pub(crate) use workload::Workload;
