//! The errors of backups.

use std::io;

use crate::{bolt, client, disk, inspect};

#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    /// The request cannot be met, and a retry would not help.
    #[error("{0}")]
    Invalid(String),
    /// A stored file is missing or has the wrong content.
    #[error("{0}")]
    Damaged(String),
    #[error("{name}: {source}")]
    Io { name: String, source: io::Error },
    #[error(transparent)]
    Cluster(Box<client::Error>),
    /// The member cannot be followed any further. Another one may do.
    #[error("{0}")]
    Member(String),
    /// The server no longer has all of this revision.
    #[error("revision {0} was compacted before it was stored")]
    Compacted(i64),
    #[error("another process changed the backup")]
    Conflict,
    #[error(transparent)]
    Database(Box<dyn std::error::Error + Send + Sync>),
}

impl Error {
    /// Returns a function that adds `name` to an I/O error.
    pub(super) fn io(name: impl ToString) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::Io { name: name.to_string(), source }
    }
}

impl From<client::Error> for Error {
    fn from(error: client::Error) -> Self {
        Self::Cluster(Box::new(error))
    }
}

macro_rules! database_errors {
    ($($kind:ty),*) => {$(
        impl From<$kind> for Error {
            fn from(error: $kind) -> Self {
                Self::Database(Box::new(error))
            }
        }
    )*};
}

database_errors!(
    bolt::Error,
    bolt::WriteError,
    disk::Error,
    inspect::HistoryError,
    inspect::OpenError,
    crate::mvcc::NotKeyValue,
    prost::DecodeError
);

/// Separates damage, which is a finding, from a failure to look.
pub(super) fn finding<T>(result: Result<T, Error>) -> Result<Result<T, String>, Error> {
    match result {
        Err(Error::Damaged(problem)) => Ok(Err(problem)),
        other => other.map(Ok),
    }
}
