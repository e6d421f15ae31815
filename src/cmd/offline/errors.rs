//! Turns the errors of offline readers and writers into command errors.
//!
//! Each conversion sets the native message, its hint, and the message and exit code of etcdutl.

use std::path::Path;

use crate::base::go::flags::quoted;
use crate::base::text::shell::quote_path;
use crate::cmd::compat::go_error;
use crate::cmd::output::escape_controls;
use crate::cmd::parser::Given;
use crate::cmd::{Error, ErrorKind, Exit};
use crate::format::data_dir::Error as DataDirError;
use crate::format::input;
use crate::inspect::verify::VerifyError;
use crate::inspect::{DiskError, HistoryError, OpenError, OutOfRange, RowFault, StatusError};
use crate::maintain::{
    ClusterError, DefragError, MigrateError, Occupant, RestoreError, unused_path,
};
use crate::store::ReplayError;
use crate::{backup, recovery};

/// The maximum number of findings to print without `--all`.
pub(crate) const PRINTED: usize = 200;

const STOP_SERVER: &str = "stop the server that uses this directory, or raise --timeout";
const RUN_DOCTOR: &str = "run `ekutl doctor` on the data directory";

/// Repeats the flags that say how to unpack an input, each after a space.
pub(crate) fn input_flags(given: &[Given]) -> String {
    const FLAGS: [&str; 4] =
        ["identity", "archive-path", "max-unpacked-size", "max-archive-entries"];
    let mut flags = String::new();
    for flag in given.iter().filter(|flag| FLAGS.contains(&&*flag.name)) {
        for value in &flag.values {
            flags += &format!(" --{} {}", flag.name, quote_path(Path::new(value)));
        }
    }
    flags
}

/// Returns the command that recovers the keys of a damaged input. `flags` is from [`input_flags`].
pub(crate) fn salvage_hint(input: &Path, wal_dir: Option<&Path>, flags: &str) -> String {
    let wal = wal_dir.map(|wal| format!(" --wal-dir {}", quote_path(wal))).unwrap_or_default();
    let out = unused_path(Path::new("recovered"), ".db", Path::exists);
    format!(
        "run `ekutl salvage {}{wal}{flags} --out {}`, and use that snapshot instead",
        quote_path(input),
        quote_path(&out)
    )
}

/// etcdutl panics if it cannot get the database lock.
fn lock_exit(is_locked: bool) -> Option<Exit> {
    is_locked.then_some(Exit::BadConnection)
}

fn damage_if(is_damage: bool) -> ErrorKind {
    if is_damage { ErrorKind::Damage } else { ErrorKind::Other }
}

impl From<input::Error> for Error {
    fn from(error: input::Error) -> Self {
        Self::from(error.diagnostic()).with_kind(damage_if(error.is_damage()))
    }
}

impl From<recovery::Error> for Error {
    fn from(error: recovery::Error) -> Self {
        Self::new(&error).hints(error.hint())
    }
}

impl From<DataDirError> for Error {
    fn from(error: DataDirError) -> Self {
        Self::new(error)
    }
}

impl From<VerifyError> for Error {
    fn from(error: VerifyError) -> Self {
        Self::with(Exit::CannotTell, error.to_string())
    }
}

impl From<OpenError> for Error {
    fn from(error: OpenError) -> Self {
        HistoryError::from(error).into()
    }
}

impl From<HistoryError> for Error {
    fn from(error: HistoryError) -> Self {
        let is_damage = match &error {
            HistoryError::Open(error) => matches!(error, OpenError::Bolt(_)),
            other => !matches!(other, HistoryError::OutOfRange(_)),
        };
        let is_timeout = matches!(&error, HistoryError::Open(error) if error.is_timeout());
        Self::new(&error)
            .with_kind(damage_if(is_damage))
            .hints(
                is_timeout.then_some("omit --timeout to read the database while the server runs"),
            )
            .with_compat_text(etcdutl_message(&error))
            .with_compat_exit(lock_exit(is_locked(&error)))
    }
}

impl From<StatusError> for Error {
    fn from(error: StatusError) -> Self {
        let (text, compat_text) = match error {
            StatusError::History(error) => return error.into(),
            StatusError::NilBucket { ref key, .. } => {
                (error.to_string(), format!("nil bucket: {}", quoted(key)))
            }
            StatusError::Damaged { file, findings } => {
                let lines: Vec<String> = findings.iter().map(ToString::to_string).collect();
                let summary =
                    format!("snapshot file integrity check failed. {} errors found.", lines.len());
                let text = format!("{}: {summary}{}", file.display(), list_findings(&lines));
                (text, format!("{summary}\n{}", lines.join("\n")))
            }
        };
        Self::new(text).with_kind(ErrorKind::Damage).with_compat_text(compat_text)
    }
}

impl From<ReplayError> for Error {
    fn from(error: ReplayError) -> Self {
        let converted = Self::new(&error);
        match error {
            ReplayError::Disk(DiskError::Locked { .. }) => converted.hint(STOP_SERVER),
            ReplayError::NoLog { .. } | ReplayError::Directory(_) | ReplayError::Disk(_) => {
                converted
            }
            _ => converted.with_kind(ErrorKind::Damage),
        }
    }
}

impl From<MigrateError> for Error {
    fn from(error: MigrateError) -> Self {
        let compat_text = match &error {
            MigrateError::NoStart { .. } => {
                Some("failed to read wal: wal: snapshot not found".to_owned())
            }
            MigrateError::NoSegment { index } => Some(format!(
                "failed to open wal: [openAtIndex] selectWALFiles failed: wal: file not found \
                 which matches the snapshot index '{index}'"
            )),
            other => other.disk().and_then(go_disk_error),
        };
        Self::new(&error)
            .hints(migrate_hint(&error))
            .with_compat_text(compat_text)
            .with_compat_exit(lock_exit(error.is_locked()))
    }
}

impl From<ClusterError> for Error {
    fn from(error: ClusterError) -> Self {
        RestoreError::from(error).into()
    }
}

impl From<RestoreError> for Error {
    fn from(error: RestoreError) -> Self {
        let converted = Self::new(&error).hints(restore_hint(&error));
        match &error {
            RestoreError::Short { file, length: ..32 } => {
                converted.with_compat_text(format!("seek {}: invalid argument", file.display()))
            }
            RestoreError::Source(DiskError::Failed { operation, file, source }) => {
                Self::new(format_args!("{operation} {}: {}", file.display(), go_error(source)))
            }
            RestoreError::Disk(error) => converted.with_compat_text(go_disk_error(error)),
            RestoreError::Hash { expected, found, .. } => {
                let text =
                    format!("expected sha256 {}, got {}", go_bytes(expected), go_bytes(found));
                converted.with_kind(ErrorKind::Damage).with_compat_text(text)
            }
            RestoreError::NoBucket { .. } | RestoreError::RowKey { .. } => {
                converted.with_kind(ErrorKind::Damage)
            }
            RestoreError::Db(error) => converted.with_kind(damage_if(error.disk().is_none())),
            RestoreError::Cluster(ClusterError::NoLocalName { name }) => {
                converted.hint(format_args!(
                    "list this member with --initial-cluster {name}=PEER_URL, and pass the same \
                     URL to --initial-advertise-peer-urls"
                ))
            }
            _ => converted,
        }
    }
}

pub(crate) fn defrag_error(directory: &Path, error: &DefragError) -> Error {
    // Leave out "Failed to defragment", because the defragmentation itself succeeded.
    if matches!(error, DefragError::Unsynced { .. }) {
        return Error::new(error);
    }
    let hint = if error.is_locked() {
        Some(
            "stop the server first, or defragment it online with \
             `ekctl defrag --endpoints CLIENT_URLS`",
        )
    } else if matches!(error, DefragError::Read(_)) {
        Some(RUN_DOCTOR)
    } else {
        None
    };
    Error::new(error)
        .hints(hint)
        .with_compat_text(error.disk().and_then(go_disk_error))
        .with_compat_exit(lock_exit(error.is_locked()))
        .under(&format!("Failed to defragment etcd data[{}]", directory.display()))
}

fn migrate_hint(error: &MigrateError) -> Option<&'static str> {
    if error.is_locked() {
        return Some(STOP_SERVER);
    }
    if error.disk().is_some() {
        return None;
    }
    Some(match error {
        MigrateError::Lock(_) => return None,
        MigrateError::Unmarked => "this looks like etcd 3.4 data; run etcd 3.5 on it first",
        MigrateError::Obstacle(_) => "--dry-run lists what blocks the migration",
        MigrateError::OpenLog(error) if error.without_log().is_some() => {
            "if the WAL is stored elsewhere, name its directory with --wal-dir"
        }
        _ => RUN_DOCTOR,
    })
}

fn restore_hint(error: &RestoreError) -> Option<&'static str> {
    Some(match error {
        RestoreError::Occupied { occupant, .. } => match occupant {
            Occupant::Other => "move the old data aside, or choose a new or empty directory",
            Occupant::Running => "another restore to it is running",
            Occupant::Interrupted => {
                "a restore was interrupted; remove `member.unfinished` and restore again"
            }
            Occupant::Begun => {
                "a restore was interrupted or has just started; if none is running, remove \
                 `member.unfinished` and restore again"
            }
        },
        RestoreError::WalExists { .. } => "choose a --wal-dir that does not exist yet",
        RestoreError::WalUnfinished { .. } => {
            "remove it if no other restore is running, or choose another --wal-dir"
        }
        RestoreError::InUse { .. } => {
            "stop the server, or restore a snapshot from `ekctl snapshot save`"
        }
        RestoreError::Short { .. } => "the file is truncated; download it again",
        RestoreError::TooFar { .. } => "use a smaller --bump-revision",
        _ => return None,
    })
}

/// Lists as many findings as `verify` prints by default. Each follows a newline.
fn list_findings(findings: &[String]) -> String {
    let mut text: String = findings.iter().take(PRINTED).flat_map(|line| ["\n", line]).collect();
    if let rest @ 1.. = findings.len().saturating_sub(PRINTED) {
        text.push_str(&format!("\n... and {rest} more: `ekutl verify --all` prints them"));
    }
    text
}

/// Formats a file error as Go does.
fn go_disk_error(error: &DiskError) -> Option<String> {
    match error {
        DiskError::Failed { operation, file, source } => {
            Some(format!("{operation} {}: {}", file.display(), go_error(source)))
        }
        DiskError::Io { file, source } => {
            Some(format!("open {}: {}", file.display(), go_error(source)))
        }
        DiskError::Directory { file } => Some(format!("open {}: is a directory", file.display())),
        _ => None,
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
            let key = quoted(&row.key);
            let value = quoted(&row.value);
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
            go_disk_error(error).unwrap_or_else(|| error.to_string())
        }
        other => other.to_string(),
    }
}

impl From<backup::Error> for Error {
    fn from(error: backup::Error) -> Self {
        match error {
            backup::Error::Cluster(error) => Self::from(&*error),
            other => other.diagnostic().map_lines(|line| escape_controls(line).into_owned()).into(),
        }
    }
}
