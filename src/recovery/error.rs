//! Errors that stop a recovery command. Damage that can be skipped is reported instead.

use std::io;
use std::path::PathBuf;

use super::sources::MAX_BASES;
use crate::base::disk;
use crate::format::{bolt, data_dir};
use crate::inspect::OpenError;
use crate::inspect::verify::VerifyError;
use crate::store;

#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error(transparent)]
    Input(#[from] data_dir::Error),
    #[error(transparent)]
    Open(#[from] OpenError),
    #[error(transparent)]
    Verify(#[from] VerifyError),
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(transparent)]
    Write(#[from] bolt::WriteError),
    #[error(transparent)]
    Store(#[from] store::Error),
    #[error("cannot apply WAL entry {index}: {source}")]
    Replay { index: u64, source: Box<store::ReplayError> },
    #[error("cannot hash the password: {0}")]
    Hash(#[from] bcrypt::BcryptError),
    #[error("the password must be 1 to {} bytes long", store::auth::MAX_PASSWORD_BYTES)]
    PasswordLength,
    #[error("cannot read {}: {source}", path.display())]
    Read { path: PathBuf, source: io::Error },
    #[error("cannot write to {}: {source}", path.display())]
    Output { path: PathBuf, source: io::Error },
    #[error(
        "cannot create a temporary file in {}: {source}; set TMPDIR to a writable directory",
        path.display()
    )]
    Scratch { path: PathBuf, source: io::Error },
    #[error("{} already exists", .0.display())]
    OutputExists(PathBuf),
    #[error("{} is inside the input directory", .0.display())]
    OutputInsideInput(PathBuf),
    #[error("{} changed while it was being read", .0.display())]
    Changed(PathBuf),
    #[error("found no recoverable keys in {}", .0.display())]
    NothingRecovered(PathBuf),
    #[error("found no readable auth data in {}", .0.display())]
    NoAuthData(PathBuf),
    #[error("cannot recover revision {wanted}: the input holds revisions {oldest} to {newest}")]
    RevisionUnavailable { wanted: i64, oldest: i64, newest: i64 },
    #[error("{} is from another history than the input: {reason}", base.display())]
    OtherHistory { base: PathBuf, reason: String },
    #[error("found no etcd data in the base {}", .0.display())]
    EmptyBase(PathBuf),
    #[error("at most {MAX_BASES} bases can be combined")]
    TooManyBases,
    #[error("{} is not a data directory, so it has no WAL", .0.display())]
    NoWal(PathBuf),
    #[error("cannot make a complete copy of the input: {0}")]
    Incomplete(String),
    #[error("cannot make a complete copy of the input: {0}")]
    UnreadWal(String),
    #[error("cannot check for v2 content: {0}")]
    Unchecked(String),
}

impl Error {
    /// Returns what the user can do next.
    pub(crate) fn hint(&self) -> Option<&'static str> {
        Some(match self {
            Self::OutputExists(_) | Self::OutputInsideInput(_) | Self::Output { .. } => {
                "choose another path with --out"
            }
            Self::NoAuthData(_) | Self::Replay { .. } | Self::Unchecked(_) => {
                "run `ekutl doctor` on it"
            }
            Self::NoWal(_) => "pass the data directory of a member, such as /var/lib/etcd",
            Self::UnreadWal(_) => "pass the data directory instead of its database file",
            Self::Changed(_) => "stop etcd and try again",
            Self::NothingRecovered(_) => "add a backup or another member's data with --base",
            Self::OtherHistory { .. } => {
                "use a backup of this cluster, or salvage each source separately"
            }
            Self::RevisionUnavailable { wanted, oldest, .. } if wanted < oldest => {
                "that revision was compacted; add the last backup from before it with --base, which \
                 helps if the WAL reaches back to that backup; for a continuous backup, pass \
                 LOCATION@REVISION"
            }
            Self::RevisionUnavailable { .. } => {
                "omit --to-rev to recover the newest revision; if a backup holds the revision, \
                 salvage that backup separately"
            }
            Self::Incomplete(_) => "run `ekutl salvage` first, then use its output as the input",
            _ => return None,
        })
    }
}
