//! Errors that name the file and the offset.

use std::io;
use std::path::{Path, PathBuf};

/// Bytes that do not match the file's format.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}: byte {offset}: expected {expected}, found {found}", file.display())]
pub struct Corrupt {
    pub file: PathBuf,
    /// The offset from the start of the file.
    pub offset: u64,
    pub expected: String,
    pub found: String,
}

/// A file operation failed.
#[derive(Debug, thiserror::Error)]
#[error("{}: {}", self.file().display(), self.reason())]
pub enum Error {
    Io {
        file: PathBuf,
        source: io::Error,
    },
    /// A writer's operation failed.
    Failed {
        operation: &'static str,
        file: PathBuf,
        source: io::Error,
    },
    /// The requested range extends past the end of the file.
    PastEnd {
        file: PathBuf,
        length: u64,
        offset: u64,
        wanted: u64,
    },
    Directory {
        file: PathBuf,
    },
    Locked {
        file: PathBuf,
    },
}

impl Error {
    /// Returns the message without the path.
    pub(crate) fn reason(&self) -> String {
        match self {
            Self::Io { source, .. } => source.to_string(),
            Self::Failed { operation, source, .. } => format!("{operation}: {source}"),
            Self::PastEnd { length, offset, wanted, .. } => format!(
                "the file ends at byte {length}, {wanted} bytes at byte {offset} are missing"
            ),
            Self::Directory { .. } => "is a directory, not a file".to_owned(),
            Self::Locked { .. } => "locked by another process".to_owned(),
        }
    }

    /// Returns the path that the error refers to.
    pub fn file(&self) -> &Path {
        match self {
            Self::Io { file, .. }
            | Self::Failed { file, .. }
            | Self::PastEnd { file, .. }
            | Self::Directory { file }
            | Self::Locked { file } => file,
        }
    }
}
