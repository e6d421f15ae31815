//! The `k8s` commands. Each tool adds its own way to open the source.

mod audit;
mod decode;
mod encode;
mod manifests;
mod task;

pub(crate) use audit::AuditFlags;
pub(crate) use decode::DecodeArgs;
pub(crate) use encode::{
    EncodeArgs, bypass_warning, explain_defects, explain_encoding, warn_of_defects,
};
pub(crate) use manifests::ManifestFlags;
pub(crate) use task::{KubernetesTask, Selected, TaskError};
