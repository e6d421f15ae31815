//! What the `k8s` commands have in common.

use std::ffi::OsString;
use std::io::{self, Write};

use crate::analysis::{Selector, Source, SourceError};
use crate::cmd::Exit;
use crate::cmd::analysis::{KubernetesFormat, SelectorArgs};
use crate::kubernetes::ConfigError;

#[derive(Debug)]
pub(crate) enum Error {
    Args(String),
    Format(String),
    Failed(String),
    Source(SourceError),
}

impl Error {
    pub(super) fn no_objects(selector: &Selector) -> Self {
        Self::Failed(format!(
            "found no Kubernetes objects; searched {selector}\n\
             hint: deleted objects need --rev or an older backup, and a custom --etcd-prefix needs --k8s-root"
        ))
    }
}

impl From<ConfigError> for Error {
    fn from(error: ConfigError) -> Self {
        Self::Args(error.to_string())
    }
}

impl From<SourceError> for Error {
    fn from(error: SourceError) -> Self {
        Self::Source(error)
    }
}

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Self {
        Self::Source(error.into())
    }
}

#[derive(Debug, clap::Args)]
pub(crate) struct Selected {
    #[command(flatten)]
    pub(crate) selector: SelectorArgs,
    /// Read at this revision instead of the latest
    #[arg(long, value_name = "int")]
    pub(crate) rev: Option<i64>,
    #[arg(hide = true)]
    pub(crate) args: Vec<OsString>,
}

/// A command that reads a selection from a cluster or a file.
pub(crate) trait Task {
    fn selected(&self) -> &Selected;

    /// `format` is the value of `--write-out`.
    fn run(
        &self,
        source: &dyn Source,
        selector: &Selector,
        format: &str,
        out: &mut dyn Write,
    ) -> Result<Exit, Error>;
}

/// Parses `--write-out` for a command that prints objects.
pub(super) fn object_format(name: &str) -> Result<KubernetesFormat, Error> {
    match name {
        "simple" | "yaml" => Ok(KubernetesFormat::Yaml),
        "json" | "ndjson" => Ok(KubernetesFormat::Json),
        _ => KubernetesFormat::named(name)
            .ok_or_else(|| Error::Format(format!("-w must be yaml or json, found {name:?}"))),
    }
}
