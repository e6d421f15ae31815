//! Tests of Kubernetes decoding and the analysis commands, run through the binaries.

#[cfg(all(feature = "browse", target_os = "linux"))]
mod browse;
mod diff;
mod export;
mod get;
mod grep;
mod harness;
mod history;
mod k8s_decode;
mod k8s_manifests;
mod k8s_restore;
mod kubernetes;
mod report;
mod scripting;
mod selection_everywhere;
mod selector;
mod top;
mod undelete;
