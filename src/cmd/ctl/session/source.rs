//! Opens the cluster or a backup as a [`Source`](crate::analysis::Source).

use std::ffi::OsStr;
use std::io;

use super::Session;
use crate::analysis::seed::Verify;
use crate::analysis::{Selector, SourceError};
use crate::cmd::ctl::commands::export::explain;
use crate::cmd::ctl::failure::{Failure, words};
use crate::cmd::{Exit, Mode, utl};
use crate::ops::analysis::{AnalysisError, ClusterSource, readable_keys};
use crate::pb::errors;

impl Session {
    /// Opens the cluster at a revision. 0 means the current one.
    pub(crate) fn source(
        &self,
        selector: &Selector,
        revision: i64,
    ) -> Result<ClusterSource<'_>, Failure> {
        ClusterSource::open(self.client_with_timeout(), &self.runtime, selector, revision)
            .map_err(|error| self.explain_read(error, selector))
    }

    /// Like [`Session::explain`]. If permission was denied, it names the keys that were selected
    /// and the keys that the user can read.
    pub(crate) fn explain_read(&self, error: SourceError, selector: &Selector) -> Failure {
        let is_denied = matches!(&error, SourceError::Read(error)
            if matches!(error.downcast_ref(), Some(AnalysisError::Rpc(error))
                if error.is(errors::PERMISSION_DENIED)));
        let failure = self.explain(error);
        if !is_denied {
            return failure;
        }
        let article = if selector.is_all() { "" } else { "the " };
        let advice = match self.block_on(readable_keys(&self.client_with_timeout())) {
            Some((readable, _)) => {
                format!("the user can read the {readable}; select keys with --prefix")
            }
            None => "select keys that the user can read with --prefix".to_owned(),
        };
        failure
            .hint(self.mode, &format!("this needs read permission for {article}{selector}"))
            .hint(self.mode, &advice)
    }

    /// Converts an error as `?` does, but with more hints. It may ask the member why it timed out.
    pub(crate) fn explain(&self, error: SourceError) -> Failure {
        match error {
            SourceError::Read(error) => match error.downcast() {
                Ok(error) => explain(*error, self),
                Err(error) => SourceError::Read(error).into(),
            },
            other => other.into(),
        }
    }
}

impl From<SourceError> for Failure {
    fn from(error: SourceError) -> Self {
        match error {
            SourceError::Output(error) => error.into(),
            SourceError::Read(error) => Self::error(match error.downcast_ref() {
                Some(AnalysisError::Rpc(error)) => words(error, Mode::Native),
                _ => error.to_string(),
            }),
        }
    }
}

/// Calls `read` on a key file, a snapshot, or a data directory whose WAL is replayed in memory.
pub(crate) fn with_file<T>(
    path: &OsStr,
    revision: i64,
    verify: Verify,
    read: impl FnOnce(utl::StoredKeys<'_>) -> Result<T, Failure>,
) -> Result<T, Failure> {
    utl::read_backup(path, revision, verify, read).map_err(Failure::error)?
}

/// Ends a command whose exit code 1 is a result, so that every error must exit with 2.
pub(crate) fn verdict(result: Result<Exit, Failure>) -> Result<(), Failure> {
    match result {
        Ok(Exit::Success) => Ok(()),
        Ok(exit) => Err(Failure::Quiet(exit)),
        Err(Failure::Stdout(error)) if error.kind() != io::ErrorKind::BrokenPipe => {
            Err(Failure::with(Exit::CannotTell, format!("writing to stdout: {error}")))
        }
        Err(failure) => Err(failure.with_exit(Exit::CannotTell)),
    }
}
