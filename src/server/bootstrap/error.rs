//! The errors that stop a server or keep it from starting.

use super::refused::DirectoryRefused;
use crate::base::disk;
use crate::format::{bolt, snap, wal};
use crate::store;

/// Why a server failed to start or stopped.
///
/// Further variants wrap errors about the data directory, the database and the WAL. Their types
/// are internal, so use a wildcard pattern and the `Display` message.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[doc(hidden)]
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[doc(hidden)]
    #[error(transparent)]
    Database(#[from] bolt::WriteError),
    #[doc(hidden)]
    #[error(transparent)]
    Store(#[from] store::Error),
    #[doc(hidden)]
    #[error(transparent)]
    Log(#[from] wal::WriteError),
    /// The operating system could not start a thread.
    #[error("cannot start a thread for {name}: {source}; check the process limit (ulimit -u)")]
    Thread { name: &'static str, source: std::io::Error },
    #[doc(hidden)]
    #[error(transparent)]
    Open(#[from] wal::OpenError),
    #[doc(hidden)]
    #[error(transparent)]
    Snap(#[from] snap::Error),
    #[doc(hidden)]
    #[error(transparent)]
    Refused(#[from] DirectoryRefused),
    /// The data directory has no member, and the options forbid creating one.
    #[error("{reason}")]
    NotMade { reason: String },
    /// A write, an fsync or the store failed while the server was running.
    #[error("the server has stopped: {reason}")]
    Failed { reason: String },
}

impl Error {
    /// Returns whether another process has locked the database.
    pub(crate) fn is_locked(&self) -> bool {
        matches!(self, Self::Database(bolt::WriteError::Disk(disk::Error::Locked { .. })))
    }
}
