//! What the `k8s` commands have in common.

use std::ffi::OsString;
use std::io::{self, Write};

use crate::cmd::output::OutputFormat;
use crate::cmd::selection::SelectorArgs;
use crate::cmd::{Error, Exit};
use crate::keys::analysis::{KeySelector, KeySource, SourceError};
use crate::keys::kubernetes::EncryptionConfigError;

/// Keeps a read error apart, because `ekctl` can ask the cluster about its cause.
#[derive(Debug)]
pub(crate) enum TaskError {
    Source(SourceError),
    Other(Error),
}

pub(super) fn no_objects(selector: &KeySelector) -> Error {
    Error::new(format_args!("found no Kubernetes objects; searched {selector}")).hint(
        "deleted objects need --rev or an older backup, and a custom --etcd-prefix \
         needs --k8s-root",
    )
}

impl From<TaskError> for Error {
    fn from(error: TaskError) -> Self {
        match error {
            TaskError::Source(error) => error.into(),
            TaskError::Other(error) => error,
        }
    }
}

impl From<Error> for TaskError {
    fn from(error: Error) -> Self {
        Self::Other(error)
    }
}

impl From<EncryptionConfigError> for TaskError {
    fn from(error: EncryptionConfigError) -> Self {
        Error::usage(error).into()
    }
}

impl From<SourceError> for TaskError {
    fn from(error: SourceError) -> Self {
        Self::Source(error)
    }
}

impl From<io::Error> for TaskError {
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
pub(crate) trait KubernetesTask {
    fn selected(&self) -> &Selected;

    fn run(
        &self,
        source: &dyn KeySource,
        selector: &KeySelector,
        format: OutputFormat,
        out: &mut dyn Write,
    ) -> Result<Exit, TaskError>;
}
