//! The errors of `ekutl`: their messages and exit codes in native and compatibility mode.

use std::fmt::Display;
use std::io;
use std::path::{Path, PathBuf};

use super::super::output::ShowError;
use super::super::{Exit, Mode};
use super::verify::PRINTED;
use crate::cmd::compat::go_error;
use crate::cmd::compat::go_flags::quoted;
use crate::inspect::verify::VerifyError;
use crate::inspect::{
    DataDirError, DiskError, HistoryError, OpenError, OutOfRange, RowFault, StatusError,
};
use crate::maintain::{ClusterError, DefragError, MigrateError, RestoreError};
use crate::store::ReplayError;

/// The reason that a command failed.
#[derive(Debug)]
pub(super) enum Failure {
    /// Invalid arguments. The exit code is 128.
    Args(String),
    UnknownFormat,
    /// An unsupported flag value. The exit code is 4.
    Unknown(String),
    /// The command does not support the output format.
    Format(ShowError),
    /// Any other error. The exit code is 1.
    Refused(String),
    /// The input is damaged, as this message describes.
    Damaged(String),
    /// The path is the wrong kind of file or directory.
    What(DataDirError),
    /// The input's metadata cannot be read, usually because the file does not exist.
    Stat {
        path: PathBuf,
        source: io::Error,
    },
    Status(StatusError),
    History(HistoryError),
    /// `verify` could not check the input.
    CannotTell(VerifyError),
    Restore(RestoreError),
    /// The log could not be replayed.
    Replay(Box<ReplayError>),
    Defrag {
        directory: PathBuf,
        source: Box<DefragError>,
    },
    Migrate(Box<MigrateError>),
    /// Writing to stdout failed.
    Stdout(io::Error),
    /// Another failure with a next step.
    WithHint(Box<Failure>, String),
    /// Another failure with a different exit code.
    WithExit(Box<Failure>, Exit),
}

impl From<crate::input::Error> for Failure {
    fn from(error: crate::input::Error) -> Self {
        error.hint().into_iter().fold(Self::new(&error), Self::with_hint)
    }
}

impl From<MigrateError> for Failure {
    fn from(error: MigrateError) -> Self {
        Self::Migrate(Box::new(error))
    }
}

impl From<ReplayError> for Failure {
    fn from(error: ReplayError) -> Self {
        Self::Replay(Box::new(error))
    }
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        Self::Stdout(error)
    }
}

impl From<ShowError> for Failure {
    fn from(error: ShowError) -> Self {
        match error {
            // Values are read while they are printed, so this may be a read error.
            ShowError::Io(error) => match error.downcast::<HistoryError>() {
                Ok(error) => Self::History(error),
                Err(error) => Self::Stdout(error),
            },
            other => Self::Format(other),
        }
    }
}

impl From<RestoreError> for Failure {
    fn from(error: RestoreError) -> Self {
        Self::Restore(error)
    }
}

impl From<ClusterError> for Failure {
    fn from(error: ClusterError) -> Self {
        Self::Restore(error.into())
    }
}

impl From<StatusError> for Failure {
    fn from(error: StatusError) -> Self {
        match error {
            StatusError::History(error) => Self::History(error),
            other => Self::Status(other),
        }
    }
}

impl From<HistoryError> for Failure {
    fn from(error: HistoryError) -> Self {
        Self::History(error)
    }
}

impl From<DataDirError> for Failure {
    fn from(error: DataDirError) -> Self {
        Self::What(error)
    }
}

impl From<OpenError> for Failure {
    fn from(error: OpenError) -> Self {
        Self::History(error.into())
    }
}

impl Failure {
    /// Creates a failure that prints `message` and exits with code 1.
    pub(super) fn new(message: impl Display) -> Self {
        Self::Refused(message.to_string())
    }

    pub(super) fn with_hint(self, hint: impl Display) -> Self {
        Self::WithHint(Box::new(self), hint.to_string())
    }

    pub(super) fn with_exit(self, exit: Exit) -> Self {
        match self {
            // A closed pipe ends every command quietly.
            Self::Stdout(ref error) if error.kind() == io::ErrorKind::BrokenPipe => self,
            _ => Self::WithExit(Box::new(self), exit),
        }
    }

    /// Returns the text that follows `Error: `.
    pub(super) fn text(&self, mode: Mode) -> String {
        match self {
            Self::Args(text) | Self::Unknown(text) | Self::Refused(text) | Self::Damaged(text) => {
                text.clone()
            }
            Self::WithHint(failure, _) | Self::WithExit(failure, _) => failure.text(mode),
            Self::What(error) => error.to_string(),
            Self::Replay(error) => error.to_string(),
            Self::Migrate(error) => migrate_message(error, mode),
            Self::Defrag { source, .. } if matches!(**source, DefragError::Unsynced { .. }) => {
                source.to_string()
            }
            Self::Defrag { directory, source } => {
                let source = source
                    .disk()
                    .and_then(|error| go_disk_error(error, mode))
                    .unwrap_or_else(|| source.to_string());
                format!("Failed to defragment etcd data[{}] ({source})", directory.display())
            }
            Self::UnknownFormat => "unsupported output format".to_owned(),
            Self::Format(error) => error.to_string(),
            Self::Stat { path, source } => {
                format!("stat {}: {}", path.display(), go_error(source))
            }
            Self::Status(StatusError::NilBucket { key, .. }) if mode == Mode::Compat => {
                format!("nil bucket: {}", quoted(key))
            }
            Self::Status(StatusError::Damaged { file, findings }) if mode == Mode::Native => {
                list_findings(file, findings)
            }
            Self::Status(StatusError::Damaged { findings, .. }) => {
                let lines: Vec<String> = findings.iter().map(ToString::to_string).collect();
                let (count, lines) = (lines.len(), lines.join("\n"));
                format!("snapshot file integrity check failed. {count} errors found.\n{lines}")
            }
            Self::Status(error) => error.to_string(),
            Self::History(error) if mode == Mode::Compat => etcdutl_message(error),
            Self::History(error) => error.to_string(),
            Self::CannotTell(error) => error.to_string(),
            Self::Restore(error) => restore_message(error, mode),
            Self::Stdout(error) => error.to_string(),
        }
    }

    pub(super) fn exit(&self, mode: Mode) -> Exit {
        match self {
            Self::WithHint(failure, _) => failure.exit(mode),
            Self::WithExit(_, exit) => *exit,
            Self::Args(_) => Exit::BadArgs,
            Self::UnknownFormat | Self::Unknown(_) | Self::Format(_) => Exit::Unsupported,
            Self::CannotTell(_) => Exit::CannotTell,
            // etcdutl panics if it cannot get the lock.
            Self::History(error) if mode == Mode::Compat && is_locked(error) => Exit::BadConnection,
            Self::Defrag { source, .. } if mode == Mode::Compat && source.is_locked() => {
                Exit::BadConnection
            }
            Self::Migrate(error) if mode == Mode::Compat && error.is_locked() => {
                Exit::BadConnection
            }
            _ => Exit::Error,
        }
    }
}

fn migrate_message(error: &MigrateError, mode: Mode) -> String {
    if mode == Mode::Compat {
        match error {
            MigrateError::NoStart { .. } => {
                return "failed to read wal: wal: snapshot not found".to_owned();
            }
            MigrateError::NoSegment { index } => {
                return format!(
                    "failed to open wal: [openAtIndex] selectWALFiles failed: wal: file not found \
                     which matches the snapshot index '{index}'"
                );
            }
            _ => {}
        }
    }
    error.disk().and_then(|error| go_disk_error(error, mode)).unwrap_or_else(|| error.to_string())
}

/// Lists as many findings as `verify` prints by default.
fn list_findings(file: &Path, findings: &[impl ToString]) -> String {
    let count = findings.len();
    let mut text =
        format!("{}: snapshot file integrity check failed. {count} errors found.", file.display());
    for finding in findings.iter().take(PRINTED) {
        text.push_str(&format!("\n{}", finding.to_string()));
    }
    if count > PRINTED {
        text.push_str(&format!(
            "\n... and {} more: `ekutl verify --all` prints them",
            count - PRINTED
        ));
    }
    text
}

/// In compatibility mode, formats a file error as Go does.
fn go_disk_error(error: &DiskError, mode: Mode) -> Option<String> {
    match error {
        DiskError::Failed { operation, file, source } if mode == Mode::Compat => {
            Some(format!("{operation} {}: {}", file.display(), go_error(source)))
        }
        DiskError::Io { file, source } if mode == Mode::Compat => {
            Some(format!("open {}: {}", file.display(), go_error(source)))
        }
        DiskError::Directory { file } if mode == Mode::Compat => {
            Some(format!("open {}: is a directory", file.display()))
        }
        _ => None,
    }
}

fn restore_message(error: &RestoreError, mode: Mode) -> String {
    match error {
        RestoreError::Short { file, length: ..32 } if mode == Mode::Compat => {
            format!("seek {}: invalid argument", file.display())
        }
        RestoreError::Source(DiskError::Failed { operation, file, source }) => {
            format!("{operation} {}: {}", file.display(), go_error(source))
        }
        RestoreError::Disk(failed) => {
            go_disk_error(failed, mode).unwrap_or_else(|| error.to_string())
        }
        RestoreError::Hash { expected, found, .. } if mode == Mode::Compat => {
            format!("expected sha256 {}, got {}", go_bytes(expected), go_bytes(found))
        }
        other => other.to_string(),
    }
}

/// Formats bytes as Go prints a `[]byte`: `[1 2 3]`.
fn go_bytes(bytes: &[u8]) -> String {
    let numbers: Vec<String> = bytes.iter().map(ToString::to_string).collect();
    format!("[{}]", numbers.join(" "))
}

fn is_locked(error: &HistoryError) -> bool {
    matches!(error, HistoryError::Open(OpenError::Disk(DiskError::Locked { .. })))
}

/// Returns etcdutl's message, or ours for errors on which etcdutl panics.
fn etcdutl_message(error: &HistoryError) -> String {
    use crate::inspect::BoltError;
    match error {
        HistoryError::OutOfRange(error @ (OutOfRange::Compacted | OutOfRange::Future)) => {
            error.to_string()
        }
        HistoryError::Row { row, .. } => {
            let (key, value) = (quoted(&row.key), quoted(&row.value));
            let inner = match row.fault {
                RowFault::Key(error) => format!("cannot parse revision key: {key} err: {error}"),
                RowFault::Value(error) => {
                    format!("cannot unmarshal value, key: {key} value: {value} err: {error}")
                }
                // etcdutl panics.
                RowFault::Bucket => return error.to_string(),
            };
            format!("error during bucket key iteration, name: \"key\" err: {inner}")
        }
        HistoryError::Open(OpenError::Bolt(BoltError::NoMeta { file, .. })) => {
            // bbolt reports an invalid one-page file as too small.
            let length = std::fs::metadata(file).map_or(0, |found| found.len());
            let small = (4096..8192).contains(&length);
            if small { "file size too small 4096" } else { "invalid database" }.to_owned()
        }
        HistoryError::Open(OpenError::Disk(error)) => {
            go_disk_error(error, Mode::Compat).unwrap_or_else(|| error.to_string())
        }
        other => other.to_string(),
    }
}
