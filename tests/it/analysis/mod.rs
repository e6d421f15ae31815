//! Tests of Kubernetes decoding and the analysis commands, run through the binaries.

#[cfg(all(feature = "browse", target_os = "linux"))]
mod browse;
mod diff;
mod export;
mod grep;
mod harness;
mod history;
mod kubernetes;
mod report;
mod selector;
mod top;
mod undelete;
