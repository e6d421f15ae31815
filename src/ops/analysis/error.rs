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
    #[error("the endpoint is a gRPC proxy, which does not tell when all past events have arrived")]
    Proxy,
    /// The caller chose [`LongReplay::Refuse`](super::LongReplay::Refuse).
    #[error("the history is too long to read without stalling writes")]
    LongReplay,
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
