//! Errors from reading or writing the store.

use std::path::PathBuf;

use crate::bolt;
use crate::disk;
use crate::mvcc::{BadRowKey, OutOfRange, Revision};

/// Why the key space could not answer, or could not be changed.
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
    /// The index knows a row that the file does not have.
    #[error("{}: bucket key has no row {}.{}", file.display(), row.main, row.sub)]
    Missing { file: PathBuf, row: Revision },
    #[error("{}: bucket key: {source}: {}", file.display(), key.escape_ascii())]
    RowKey { file: PathBuf, key: Vec<u8>, source: BadRowKey },
    #[error("bucket key, row {}.{}: {reason}", row.main, row.sub)]
    Row { row: Revision, reason: String },
    #[error("{}: {source}", file.display())]
    Schema { file: PathBuf, source: crate::schema::Undecodable },
    /// The thread that writes the file has ended.
    #[error("database writes have stopped: {reason}")]
    Stopped { reason: String },
}
