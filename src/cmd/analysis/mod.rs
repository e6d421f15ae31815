//! The flags and printers that the analysis commands of `ekctl` and `ekutl` share.

mod kubernetes;

pub(crate) use kubernetes::{KubernetesArgs, KubernetesFormat, KubernetesPrinter};
