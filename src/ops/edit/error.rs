//! The errors of planning and writing changes.

use std::io;

use bytes::Bytes;

use crate::client::Error;
use crate::keys::analysis::SourceError;
use crate::keys::key_file::export::ReadError;

#[derive(Debug, thiserror::Error)]
pub(crate) enum EditError {
    #[error(transparent)]
    Rpc(#[from] Error),
    #[error(transparent)]
    Source(#[from] SourceError),
    #[error(transparent)]
    Input(#[from] ReadError),
    #[error("cannot keep the planned changes in a temporary file: {0}")]
    Spool(#[from] io::Error),
    #[error("key \"{}\" ({bytes} bytes) exceeds the request size limit", key.escape_ascii())]
    TooLarge { key: Bytes, bytes: usize },
    #[error("another client keeps changing key \"{}\"", key.escape_ascii())]
    Contended { key: Bytes },
    #[error("the destination \"{}\" is inside the source", key.escape_ascii())]
    Overlap { key: Bytes },
    #[error("key \"{}\" would get an empty name", key.escape_ascii())]
    EmptyName { key: Bytes },
    #[error(
        "key \"{}\" holds a Kubernetes object, whose name and encryption depend on its key",
        key.escape_ascii()
    )]
    BoundToKey { key: Bytes },
}
