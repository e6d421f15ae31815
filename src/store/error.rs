//! Errors from reading or writing the store.

use std::path::PathBuf;

use crate::base::disk;
use crate::format::bolt;
use crate::format::mvcc::{BadRowKey, OutOfRange, Revision};

/// An error from reading or writing the store.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Read(#[from] bolt::Error),
    #[error(transparent)]
    Write(#[from] bolt::WriteError),
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(transparent)]
    OutOfRange(#[from] OutOfRange),
    /// The index refers to a row that the database does not contain.
    #[error("{}: the key bucket has no row for revision {}.{}", file.display(), row.main, row.sub)]
    Missing { file: PathBuf, row: Revision },
    #[error("{}: bucket key: {source}: {}", file.display(), key.escape_ascii())]
    RowKey { file: PathBuf, key: Vec<u8>, source: BadRowKey },
    #[error("bucket key, row {}.{}: {reason}", row.main, row.sub)]
    Row { row: Revision, reason: String },
    #[error("{}: {source}", file.display())]
    Schema { file: PathBuf, source: crate::format::schema::Undecodable },
    /// The store accepts no more writes, usually because the commit thread has exited.
    #[error("database writes have stopped: {reason}")]
    Stopped { reason: String },
}
