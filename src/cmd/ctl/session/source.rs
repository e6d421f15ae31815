//! Opens the cluster as a [`KeySource`](crate::keys::analysis::KeySource).

use super::CtlSession;
use crate::cmd::ctl::commands::export::explain;
use crate::cmd::{Error, Exit};
use crate::keys::analysis::{KeySelector, SourceError};
use crate::ops::analysis::{ClusterSource, is_denied, readable_keys};

impl CtlSession {
    /// Opens the cluster at a revision. 0 means the current one.
    pub(crate) fn source(
        &self,
        selector: &KeySelector,
        revision: i64,
    ) -> Result<ClusterSource<'_>, Error> {
        ClusterSource::open(self.client_with_timeout(), &self.runtime, selector, revision)
            .map_err(|error| self.explain_read(error, selector))
    }

    /// Like [`CtlSession::explain`]. If permission was denied, it names the keys that were selected
    /// and the keys that the user can read.
    pub(crate) fn explain_read(&self, error: SourceError, selector: &KeySelector) -> Error {
        let is_denied = is_denied(&error);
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
        failure.hint(format!("this needs read permission for {article}{selector}")).hint(advice)
    }

    /// Converts an error as `?` does, but with more hints. It may ask the member why it timed out.
    pub(crate) fn explain(&self, error: SourceError) -> Error {
        match error {
            SourceError::Read(error) => match error.downcast() {
                Ok(error) => explain(*error, self),
                Err(error) => SourceError::Read(error).into(),
            },
            other => other.into(),
        }
    }
}

/// Ends a command whose exit code 1 is a result, so that every error must exit with 2.
pub(crate) fn verdict(result: Result<Exit, Error>) -> Result<(), Error> {
    match result {
        Ok(Exit::Success) => Ok(()),
        Ok(exit) => Err(Error::reported(exit)),

        Err(failure) => Err(failure.with_exit(Exit::CannotTell)),
    }
}
