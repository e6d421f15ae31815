//! Pods of Kubernetes.

pub(super) mod forward;
pub(super) mod kubectl;
pub(crate) mod manifest;
pub(super) mod pod_status;
