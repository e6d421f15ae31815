//! The errors of backups.

use std::error::Error as _;
use std::io::{self, ErrorKind};
use std::iter::successors;
use std::path::{Path, PathBuf};

use crate::base::diagnostic::Diagnostic;
use crate::base::disk;
use crate::format::bolt;
use crate::{client, inspect};

#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    /// The request cannot be met, and a retry would not help.
    #[error("{0}")]
    Invalid(Diagnostic),
    /// A revision or a time can mean different data in two chains.
    #[error("{0}")]
    Ambiguous(Diagnostic),
    /// No identity decrypts a chain. The chain may be intact.
    #[error("{0}")]
    Identity(Diagnostic),
    /// The cluster does not continue the backup, and the user has chosen not to follow it.
    #[error("{0}")]
    HistoryChanged(Diagnostic),
    /// A stored file is missing or has the wrong content.
    #[error("{0}")]
    Damaged(Diagnostic),
    /// A store expresses the class of the failure as the source's kind. See [`Error::is_permanent`].
    #[error("{name}: {source}")]
    Io { name: String, source: io::Error },
    #[error("cannot buffer data in {} (TMPDIR): {source}", directory.display())]
    Buffer { directory: PathBuf, source: io::Error },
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

/// Why the storage rejects a session token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[cfg_attr(not(feature = "s3"), expect(dead_code, reason = "only S3 has tokens"))]
pub(super) enum BadToken {
    Expired,
    /// MinIO forgets an expired session, but it also knows none while its volume is missing.
    Unknown,
}

impl Error {
    pub(super) fn invalid(diagnostic: impl Into<Diagnostic>) -> Self {
        Self::Invalid(diagnostic.into())
    }

    pub(super) fn ambiguous(diagnostic: impl Into<Diagnostic>) -> Self {
        Self::Ambiguous(diagnostic.into())
    }

    pub(super) fn damaged(diagnostic: impl Into<Diagnostic>) -> Self {
        Self::Damaged(diagnostic.into())
    }

    /// Returns a function that adds `name` to an I/O error.
    pub(super) fn io(name: impl ToString) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::Io { name: name.to_string(), source }
    }

    /// Like [`Error::io`], for the recorder's temporary files in `directory`.
    pub(super) fn buffer(directory: &Path) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::Buffer { directory: directory.to_owned(), source }
    }

    /// Returns whether a retry can help only after someone has changed something.
    ///
    /// Errors of the cluster are not classed here, and count as temporary.
    pub(crate) fn is_permanent(&self) -> bool {
        match self {
            Self::Invalid(_) | Self::Ambiguous(_) | Self::Identity(_) | Self::HistoryChanged(_) => {
                true
            }
            Self::Io { source, .. } => is_permanent(source.kind()),
            _ => false,
        }
    }

    /// Returns the message, with its hints apart from the text.
    pub(crate) fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::Invalid(diagnostic)
            | Self::Ambiguous(diagnostic)
            | Self::Identity(diagnostic)
            | Self::HistoryChanged(diagnostic)
            | Self::Damaged(diagnostic) => diagnostic.clone(),
            #[cfg(feature = "s3")]
            Self::Io { name, source } => super::storage::diagnostic_of(source)
                .unwrap_or_else(|| Diagnostic::new(source))
                .map_text(|text| format!("{name}: {text}")),
            other => Diagnostic::new(other),
        }
    }

    /// Returns why the storage has rejected a token that this process cannot renew.
    pub(super) fn bad_token(&self) -> Option<BadToken> {
        match self {
            #[cfg(feature = "s3")]
            Self::Io { source, .. } if self.is_permanent() => super::storage::bad_token(source),
            _ => None,
        }
    }

    /// Returns whether a write failed for lack of space, in the storage or in `TMPDIR`.
    pub(super) fn is_out_of_space(&self) -> bool {
        use ErrorKind::{FileTooLarge, QuotaExceeded, StorageFull};
        successors(self.source(), |&error| error.source())
            .find_map(|error| error.downcast_ref::<io::Error>())
            .is_some_and(|error| matches!(error.kind(), StorageFull | QuotaExceeded | FileTooLarge))
    }

    /// Returns the kind of an I/O error.
    pub(super) fn io_kind(&self) -> Option<ErrorKind> {
        match self {
            Self::Io { source, .. } => Some(source.kind()),
            _ => None,
        }
    }
}

fn is_permanent(kind: ErrorKind) -> bool {
    matches!(
        kind,
        ErrorKind::InvalidFilename
            | ErrorKind::InvalidInput
            | ErrorKind::IsADirectory
            | ErrorKind::NotADirectory
            | ErrorKind::NotFound
            | ErrorKind::PermissionDenied
            | ErrorKind::ReadOnlyFilesystem
            | ErrorKind::Unsupported
    )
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
    crate::format::mvcc::NotKeyValue,
    prost::DecodeError
);

/// Separates damage, which is a finding, from a failure to look.
pub(super) fn finding<T>(result: Result<T, Error>) -> Result<Result<T, String>, Error> {
    match result {
        Err(Error::Damaged(problem)) => Ok(Err(problem.to_string())),
        other => other.map(Ok),
    }
}
