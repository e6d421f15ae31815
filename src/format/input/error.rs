//! Errors of the input layer, and the next step for each.

use std::path::PathBuf;
use std::{fmt, io};

use super::encryption::DecryptError;
use super::format::{Foreign, SERVER_LOG};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::yaml;

/// The most candidates that an error lists.
const MAX_LISTED: usize = 50;

pub(super) const V2_BACKUP: &str = "is a v2 backup from `etcdctl backup`, and holds no v3 keys";

/// An input could not be unpacked.
#[derive(Debug, thiserror::Error)]
pub(crate) struct Error {
    pub(super) name: String,
    pub(super) kind: ErrorKind,
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.kind {
            // The name is omitted, because a rejected URL may contain a secret.
            ErrorKind::Fetch(diagnostic) => f.write_str(&diagnostic.text),
            kind => write!(f, "{} {kind}", self.name),
        }
    }
}

/// What is wrong. Each message continues a sentence that starts with the input's name.
#[derive(Debug, thiserror::Error)]
pub(super) enum ErrorKind {
    #[error("is {}", .0.description)]
    Foreign(&'static Foreign),
    #[error("{V2_BACKUP}")]
    V2Backup,
    #[error("is a bbolt database, but not one of etcd: it has other buckets")]
    OtherProgram,
    /// A missing or wrong identity. The input may be intact.
    #[error("{}", .0.text)]
    Identity(Diagnostic),
    #[error("does not look like etcd data: its first MiB has no known signature")]
    NoSignature,
    #[error("is not a backup, and cannot be read as a key file: {}", .0.with_line())]
    NoKeyFile(yaml::Error),
    #[error("is empty")]
    Empty,
    #[error("is a terminal")]
    Terminal,
    #[error("is truncated: the archive ends unexpectedly")]
    Truncated,
    #[error("is corrupt: {0}")]
    Corrupt(String),
    #[error("uses an unsupported archive feature: {0}")]
    Unsupported(String),
    #[error("could not be read: {0}")]
    Read(#[source] io::Error),
    #[error("could not be unpacked into {}: {source}", directory.display())]
    Write { directory: PathBuf, source: io::Error },
    #[error("contains the unsafe path {0:?}")]
    UnsafePath(PathBuf),
    #[error("stores {0:?} as a link, and links in archives are not followed")]
    Link(PathBuf),
    #[error("exceeds the limit of {0} unpacked bytes")]
    TooLarge(u64),
    #[error("exceeds the limit of {0} archive entries")]
    TooManyEntries(u64),
    #[error("exceeds the limit of {0} nested archives")]
    TooDeep(usize),
    #[error("contains no snapshot or data directory")]
    NoCandidate,
    #[error("has no entry {0:?}")]
    NoSuchEntry(PathBuf),
    #[error("contains {} possible inputs:{}", .0.len(), list(.0))]
    Ambiguous(Vec<PathBuf>),
    #[error("contains {} possible backups:{}", .0.len(), list(.0))]
    SeveralSnapshots(Vec<PathBuf>),
    #[error("was not unpacked because the operation was cancelled")]
    Cancelled,
    /// A complete message, which does not follow the name.
    #[error("{0}")]
    Fetch(Diagnostic),
}

impl Error {
    /// Reports a server log that was given in place of a backup.
    pub(crate) fn server_log(name: impl fmt::Display) -> Self {
        Self { name: name.to_string(), kind: ErrorKind::Foreign(&SERVER_LOG) }
    }

    /// Reports a bbolt database that etcd did not write.
    pub(crate) fn other_program(name: impl fmt::Display) -> Self {
        Self { name: name.to_string(), kind: ErrorKind::OtherProgram }
    }

    /// Returns whether the packaging is truncated or corrupt.
    pub(crate) fn is_damage(&self) -> bool {
        matches!(self.kind, ErrorKind::Truncated | ErrorKind::Corrupt(_))
    }

    /// Returns whether the packaging has no content.
    pub(crate) fn is_empty(&self) -> bool {
        matches!(self.kind, ErrorKind::Empty)
    }

    /// Returns whether reading the input or writing its copy failed, which says nothing about it.
    pub(crate) fn is_io(&self) -> bool {
        matches!(self.kind, ErrorKind::Read(_) | ErrorKind::Write { .. })
    }

    /// Returns whether the input is intact, and holds no snapshot or data directory.
    pub(crate) fn is_no_backup(&self) -> bool {
        match self.kind {
            ErrorKind::Foreign(foreign) => !foreign.may_be_backup,
            ErrorKind::V2Backup | ErrorKind::OtherProgram | ErrorKind::NoCandidate => true,
            _ => false,
        }
    }

    /// Returns the message, with what the user can do next.
    pub(crate) fn diagnostic(&self) -> Diagnostic {
        match &self.kind {
            ErrorKind::Fetch(diagnostic) => diagnostic.clone(),
            ErrorKind::Identity(cause) => Diagnostic::new(self).hints(&cause.hints),
            _ => Diagnostic::new(self).hints(self.hint()),
        }
    }

    /// Returns whether the input could not be fetched or decrypted, so its content is unknown.
    pub(crate) fn is_fetch(&self) -> bool {
        matches!(self.kind, ErrorKind::Fetch(_) | ErrorKind::Identity(_))
    }

    fn hint(&self) -> Option<&'static str> {
        let hint = match &self.kind {
            ErrorKind::Foreign(foreign) => foreign.hint,
            ErrorKind::V2Backup => {
                "use a snapshot from `etcdctl snapshot save`, or the data directory of a member"
            }
            ErrorKind::OtherProgram => "`ek-dump-db` lists its buckets and checks its pages",
            ErrorKind::NoSignature => {
                "if it is a damaged snapshot, pass it to `ekutl verify --as db`, `ekutl doctor` or \
                 `ekutl salvage`, which read all of it"
            }
            ErrorKind::Empty => "check the command that produced it",
            ErrorKind::Terminal => "pipe a backup into the command, or name a file",
            ErrorKind::Truncated | ErrorKind::Corrupt(_) => {
                "download it again. If this is the only copy, unpack the readable part with \
                 `age -d`, `gzip -dc`, `zstd -dc`, `xz -dc` or `tar -x`. `ekutl salvage part.db --out \
                 recovered.db` recovers a partial snapshot"
            }
            ErrorKind::Unsupported(_) | ErrorKind::TooDeep(_) => {
                "unpack it with another tool first"
            }
            ErrorKind::Write { .. } => "set TMPDIR to a writable directory with enough free space",
            ErrorKind::UnsafePath(_) => {
                "check where the archive came from; entries must not use `..` or pass through a link"
            }
            ErrorKind::Link(_) => {
                "create the archive with `tar --dereference --hard-dereference`, or choose one \
                 file with --archive-path"
            }
            ErrorKind::TooLarge(_) => "raise the limit with --max-unpacked-size",
            ErrorKind::TooManyEntries(_) => "raise the limit with --max-archive-entries",
            ErrorKind::NoCandidate => "to read a specific entry, name it with --archive-path",
            ErrorKind::NoSuchEntry(_) => "omit --archive-path to search the whole archive",
            ErrorKind::Ambiguous(_) => "choose one with --archive-path",
            ErrorKind::SeveralSnapshots(_) => "name one of them instead of the directory",
            ErrorKind::Read(_)
            | ErrorKind::Fetch(_)
            | ErrorKind::Identity(_)
            | ErrorKind::NoKeyFile(_)
            | ErrorKind::Cancelled => return None,
        };
        Some(hint)
    }
}

/// Classifies an error from the source or from a decoder. Write errors are mapped explicitly.
impl From<io::Error> for ErrorKind {
    fn from(error: io::Error) -> Self {
        match error.downcast::<Self>() {
            Ok(kind) => kind,
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Self::Truncated,
            Err(error) if error.raw_os_error().is_some() => Self::Read(error),
            Err(error) => Self::Corrupt(error.to_string()),
        }
    }
}

impl From<DecryptError> for ErrorKind {
    fn from(error: DecryptError) -> Self {
        match error {
            DecryptError::Identity(cause) => Self::Identity(cause),
            DecryptError::Io(error) => error.into(),
        }
    }
}

fn list(paths: &[PathBuf]) -> String {
    let line = |path: &PathBuf| match path.to_string_lossy() {
        name if name.is_empty() => "\n  .".to_owned(),
        name => format!("\n  {}", name.escape_debug()),
    };
    let mut text: String = paths.iter().take(MAX_LISTED).map(line).collect();
    if paths.len() > MAX_LISTED {
        text.push_str(&format!("\n  ... and {} more", paths.len() - MAX_LISTED));
    }
    text
}
