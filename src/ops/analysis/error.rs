//! The error type of the online analyses.

use std::io;

use crate::client::{Error, WatchError};

#[derive(Debug, thiserror::Error)]
pub(crate) enum AnalysisError {
    #[error(transparent)]
    Rpc(#[from] Error),
    #[error(transparent)]
    Watch(WatchError),
    #[error("the server closed the watch before it sent all events")]
    WatchClosed,
    #[error("timed out while waiting for past events from the server")]
    WatchTimeout,
    /// Writing an export failed.
    #[error(transparent)]
    Output(#[from] io::Error),
}

impl From<WatchError> for AnalysisError {
    fn from(error: WatchError) -> Self {
        match error {
            WatchError::Failed(error) => Self::Rpc(error),
            other => Self::Watch(other),
        }
    }
}
