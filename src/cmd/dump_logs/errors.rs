//! The errors of `ek-dump-logs`, with their native and upstream messages.

use std::io;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use crate::base::diagnostic::Diagnostic;
use crate::base::go;
use crate::cmd::compat::go_error;
use crate::cmd::compat::go_log::log_date;
use crate::cmd::{Error, Exit};
use crate::format::data_dir::Error as DataDirError;
use crate::inspect::logs::{
    Break, BreakKind, DiskError, EntriesError, OpenError, Position, ReadAllError, RecordKind,
    SnapError, describe,
};
use crate::pb::wire::{Bad, What};

/// Why a dump ended early.
pub(super) enum DumpError {
    /// Writing the output failed.
    Output(io::Error),
    /// The path is not a data directory.
    DataDir(DataDirError),
    Input(crate::format::input::Error),
    /// A single segment does not start with a record.
    NoRecord(PathBuf),
    Log(EntriesError),
    /// A segment cannot be opened. The earlier entries have been printed.
    Unopened(DiskError),
    /// A segment became unreadable after it was validated. The earlier entries have been printed.
    Unreadable(DiskError),
    /// The stream decoder failed. There is a message for each mode.
    Decoder {
        compat: String,
        native: String,
    },
    /// The log is damaged, and the findings have already been printed.
    Damaged {
        findings: usize,
    },
    /// Entries may be missing, and the reason has already been printed.
    Inconclusive {
        has_data_dir: bool,
    },
    /// `--frames` was given a `.snap` file.
    NoFrames,
}

impl From<io::Error> for DumpError {
    fn from(error: io::Error) -> Self {
        Self::Output(error)
    }
}

impl From<EntriesError> for DumpError {
    fn from(error: EntriesError) -> Self {
        Self::Log(error)
    }
}

impl From<OpenError> for DumpError {
    fn from(error: OpenError) -> Self {
        Self::Log(error.into())
    }
}

impl From<DiskError> for DumpError {
    fn from(error: DiskError) -> Self {
        Self::Unreadable(error)
    }
}

impl From<DumpError> for Error {
    fn from(error: DumpError) -> Self {
        let exit = match error {
            DumpError::Decoder { .. }
            | DumpError::Inconclusive { .. }
            | DumpError::Log(EntriesError::Read { error: ReadAllError::Payload { .. }, .. }) => {
                Exit::CannotTell
            }
            _ => Exit::Error,
        };
        let compat_text = error.compat();
        match error {
            DumpError::Output(error) => Self::from(error),
            _ => Self::with(exit, error.diagnostic()),
        }
        .with_compat_text(compat_text)
    }
}

const DOCTOR: Option<&str> = Some("run `ekutl doctor` on the data directory");
const AROUND: Option<&str> = Some("--all lists every record that can be read around the damage");

impl DumpError {
    /// Returns the lines that etcd-dump-logs prints.
    fn compat(&self) -> String {
        match self {
            Self::Output(error) => fatal(&error.to_string()),
            Self::Input(_) | Self::NoRecord(_) | Self::NoFrames | Self::Inconclusive { .. } => {
                fatal(&self.diagnostic().text)
            }
            Self::DataDir(error) => fatal(&error.to_string()),
            Self::Log(error) => go_log_error(error),
            Self::Unopened(error) => fatal(&format!("Error: Reading failed: {}", go_disk(error))),
            Self::Unreadable(error) => fatal(&format!("Failed reading WAL: {error}")),
            Self::Decoder { compat, .. } => format!("{}panic: {compat}\n", fatal(compat)),
            Self::Damaged { findings } => fatal(&format!("damaged: {findings} findings")),
        }
    }

    /// Returns the message and the hint for native mode.
    fn diagnostic(&self) -> Diagnostic {
        let (text, hint) = match self {
            Self::Output(error) => (format!("writing to stdout: {error}"), None),
            Self::DataDir(error @ DataDirError::NoDataDir { .. }) => {
                (error.to_string(), Some("to read a directory of .wal files, use --wal-dir"))
            }
            Self::NoRecord(file) => {
                (format!("{}: the file does not start with a WAL record", file.display()), AROUND)
            }
            Self::Input(error) => return error.diagnostic(),
            Self::DataDir(error) => (error.to_string(), None),
            Self::Log(error) => return diagnose(error),
            Self::Unopened(error) | Self::Unreadable(error) => (error.to_string(), AROUND),
            Self::Decoder { native, .. } => (native.clone(), None),
            Self::NoFrames => {
                ("--frames needs a WAL, and the input is a .snap file".to_owned(), None)
            }
            Self::Damaged { findings: 1 } => ("the log is damaged in 1 place".to_owned(), DOCTOR),
            Self::Damaged { findings } => {
                (format!("the log is damaged in {findings} places"), DOCTOR)
            }
            Self::Inconclusive { has_data_dir } => {
                let wider = Some("pass the data directory, whose other files may show it");
                let text = "cannot tell whether entries are missing at the end of the log";
                (text.to_owned(), if *has_data_dir { DOCTOR } else { wider })
            }
        };
        Diagnostic::from(text).hints(hint)
    }
}

/// Returns the message and the hint for native mode.
pub(super) fn diagnose(error: &EntriesError) -> Diagnostic {
    let (text, hint) = match error {
        EntriesError::SnapFolder { folder, source } => (
            format!("{}: {source}", folder.display()),
            Some("--start-index 0 reads the WAL without a snapshot"),
        ),
        EntriesError::Snap(error @ SnapError::Disk(_)) => (error.to_string(), None),
        EntriesError::Snap(error) => (error.to_string(), DOCTOR),
        EntriesError::Open(error @ OpenError::NotFound { .. }) => (
            error.to_string(),
            Some("older segments were purged and no .snap file is usable; try --all"),
        ),
        EntriesError::Open(error @ (OpenError::Missing { .. } | OpenError::Disk(_))) => {
            (error.to_string(), AROUND)
        }
        EntriesError::Open(error @ OpenError::Folder { .. }) => {
            (error.to_string(), Some("if the WAL is stored elsewhere, use --wal-dir"))
        }
        EntriesError::Open(error) => (error.to_string(), None),
        EntriesError::Before { folder, index, first } => (
            format!(
                "{}: expected the entries after index {index}, found a log that begins at {first}",
                folder.display()
            ),
            Some("use --from 1 instead to show every retained entry"),
        ),
        EntriesError::Read { file, error } => (native_read_error(file, error), AROUND),
        EntriesError::StartNotFound { folder, index, why } => {
            let folder = folder.display();
            let what = format!("{folder}: the WAL has no snapshot record at index {index}");
            match why {
                Some(why) => (format!("{what}: {why}"), AROUND),
                None => (what, Some("--start-index does not need a snapshot record")),
            }
        }
    };
    Diagnostic::from(text).hints(hint)
}

/// Returns the lines that etcd-dump-logs prints.
fn go_log_error(error: &EntriesError) -> String {
    let opening =
        |error: &OpenError| format!("Failed opening WAL: [openAtIndex] {}", go_open(error));
    fatal(&match error {
        EntriesError::SnapFolder { folder, source } => {
            format!("Failed loading snapshot: {}", go_directory_error(folder, source))
        }
        EntriesError::Snap(error) => format!("Failed loading snapshot: {}", go_snap(error)),
        // Go can open a directory as a file, and fails only on the read.
        EntriesError::Open(OpenError::Disk(DiskError::Directory { file })) => {
            format!("Failed reading WAL: read {}: is a directory", file.display())
        }
        EntriesError::Open(error) => opening(error),
        EntriesError::Before { folder, index, .. } => {
            opening(&OpenError::NotFound { folder: folder.clone(), index: *index })
        }
        EntriesError::Read { error: ReadAllError::Payload { bad, kind, .. }, .. } => {
            // etcd-dump-logs panics in `pbutil.MustUnmarshal`. The stack trace is omitted.
            return format!("panic: unmarshal should never fail ({})\n", go_payload(bad, *kind));
        }
        EntriesError::Read { file, error } => {
            format!("Failed reading WAL: {}", go_read_all(file, error))
        }
        EntriesError::StartNotFound { .. } => {
            "Failed reading WAL: wal: snapshot not found".to_owned()
        }
    })
}

/// Formats a message as Go's `log.Fatal` does, but with the date in UTC.
pub(super) fn fatal(message: &str) -> String {
    format!("{} {message}\n", log_date(SystemTime::now()))
}

/// Returns Go's error for a directory that cannot be listed. If the path is a file, Go opens it and
/// then fails in `readdirent`.
fn go_directory_error(folder: &Path, error: &io::Error) -> String {
    let verb = if error.kind() == io::ErrorKind::NotADirectory && !ancestor_is_file(folder) {
        "readdirent"
    } else {
        "open"
    };
    format!("{verb} {}: {}", folder.display(), go_error(error))
}

/// After `ENOTDIR`, returns whether the file is an ancestor of `path` rather than `path` itself.
fn ancestor_is_file(path: &Path) -> bool {
    path.symlink_metadata().is_err()
}

/// Returns Go's error for a file that cannot be opened or is a directory.
pub(super) fn go_disk(error: &DiskError) -> String {
    match error {
        DiskError::Directory { file } => format!("read {}: is a directory", file.display()),
        DiskError::Io { file, source } => go_path_error(file, source),
        other => other.to_string(),
    }
}

fn go_path_error(path: &Path, error: &io::Error) -> String {
    format!("open {}: {}", path.display(), go_error(error))
}

pub(super) fn go_snap(error: &SnapError) -> String {
    match error {
        SnapError::Empty { .. } | SnapError::NoData { .. } => "snap: empty snapshot".to_owned(),
        SnapError::Crc { .. } => "snap: crc mismatch".to_owned(),
        SnapError::Envelope { bad, .. } => go_bad(bad, "snapshot", &["Crc", "Data"]),
        SnapError::Raft { bad, .. } => go_bad(bad, "Snapshot", &["Data", "Metadata"]),
        SnapError::Disk(error) => go_disk(error),
        other => other.to_string(),
    }
}

fn go_open(error: &OpenError) -> String {
    let select = |what: String| format!("selectWALFiles failed: {what}");
    match error {
        OpenError::Folder { folder, source } => select(format!(
            "readWALNames failed: [readWALNames] fileutil.ReadDir failed: {}",
            go_directory_error(folder, source)
        )),
        OpenError::NoSegment { .. } => {
            select("readWALNames failed: wal: file not found".to_owned())
        }
        OpenError::NotFound { index, .. } => {
            select(format!("wal: file not found which matches the snapshot index '{index}'"))
        }
        OpenError::Missing { from, .. } => select(format!(
            "wal: file sequence numbers (starting from {from}) do not increase continuously"
        )),
        OpenError::Disk(DiskError::Io { file, source }) => {
            let name = go::flags::quoted(file.as_os_str().as_encoded_bytes());
            let what = go_path_error(file, source);
            format!("openWALFiles failed: [openWALFiles] os.OpenFile failed ({name}): {what}")
        }
        OpenError::Disk(other) => format!("openWALFiles failed: {other}"),
    }
}

fn go_read_all(file: &Path, error: &ReadAllError) -> String {
    match error {
        ReadAllError::Break(stop) => go_break(file, stop),
        ReadAllError::Gap { index, term, start, entries, .. } => format!(
            "wal: slice bounds out of range, snapshot[Index: {}, Term: {}], current entry[Index: {index}, Term: {term}], len(ents): {entries}",
            start.index, start.term
        ),
        ReadAllError::Metadata { .. } => "wal: conflicting metadata found".to_owned(),
        ReadAllError::SnapshotMismatch { .. } => "wal: snapshot mismatch".to_owned(),
        ReadAllError::UnknownType { kind, .. } => format!("unexpected block type {kind}"),
        ReadAllError::Payload { bad, kind, .. } => go_payload(bad, *kind),
    }
}

/// Returns the error of etcd's WAL decoder for `stop`.
pub(super) fn go_break(file: &Path, stop: &Break) -> String {
    let place = format!("in file '{}' at position: {}", super::base(file), stop.at.offset);
    match &stop.kind {
        BreakKind::Crc { torn: Some(_), .. } => format!("unexpected EOF: {place}"),
        BreakKind::Crc { stored, computed, .. } => {
            format!("walpb: crc mismatch: expected: {stored:x} computed: {computed:x}: {place}")
        }
        BreakKind::Chain { .. } => "walpb: crc mismatch".to_owned(),
        BreakKind::NotARecord { torn: Some(_), .. } | BreakKind::CutLength { .. } => {
            "unexpected EOF".to_owned()
        }
        BreakKind::NotARecord { bad, .. } => go_bad(bad, "Record", &["Type", "Crc", "Data"]),
        BreakKind::CutRecord { record, padding, file_length, .. } => {
            let Position { offset, .. } = stop.at;
            let limit = i128::from(*file_length) - i128::from(offset) - i128::from(*padding);
            if i128::from(*record) <= limit {
                return "unexpected EOF".to_owned();
            }
            let name = go::flags::quoted(super::base(file).as_bytes());
            format!(
                "unexpected EOF: [wal] max entry size limit exceeded when reading {name}, recBytes: {record}, fileSize({file_length}) - offset({offset}) - padBytes({padding}) = entryLimit({limit})"
            )
        }
        BreakKind::Hidden { .. } | BreakKind::Hollow { .. } | BreakKind::Disk(_) => {
            describe(&stop.kind)
        }
    }
}

/// Returns gogo/protobuf's error for a record's payload. An error in a nested `ConfState` is
/// attributed to the snapshot record.
fn go_payload(bad: &Bad, kind: RecordKind) -> String {
    match kind {
        RecordKind::Metadata => go_bad(bad, "Metadata", &["NodeID", "ClusterID"]),
        RecordKind::Entry => go_bad(bad, "Entry", &["Type", "Term", "Index", "Data"]),
        RecordKind::State => go_bad(bad, "HardState", &["Term", "Vote", "Commit"]),
        RecordKind::Snapshot => go_bad(bad, "Snapshot", &["Index", "Term", "ConfState"]),
        RecordKind::Crc | RecordKind::Unknown(_) => go_bad(bad, "Record", &["Type", "Crc", "Data"]),
    }
}

/// Returns gogo/protobuf's error for an invalid `message`. `names` lists its fields from number 1.
fn go_bad(bad: &Bad, message: &str, names: &[&str]) -> String {
    match bad.what {
        What::Ends => "unexpected EOF".to_owned(),
        What::NumberTooLong => "proto: integer overflow".to_owned(),
        What::Length => "proto: negative length found during unmarshaling".to_owned(),
        What::FieldNumber { number, tag } => {
            format!("proto: {message}: illegal tag {number} (wire type {tag})")
        }
        What::WireType { number, found } => {
            let place = usize::try_from(number).ok().and_then(|number| number.checked_sub(1));
            let name = place.and_then(|place| names.get(place)).unwrap_or(&"");
            format!("proto: wrong wireType = {found} for field {name}")
        }
        What::NoSuchType(found) => format!("proto: illegal wireType {found}"),
        What::GroupEnd => format!("proto: {message}: wiretype end group for non-group"),
        What::TooDeep => bad.to_string(),
    }
}

fn native_read_error(file: &Path, error: &ReadAllError) -> String {
    let (at, what) = match error {
        ReadAllError::Break(stop) => (stop.at, describe(&stop.kind)),
        ReadAllError::Gap { at, index, start, entries, .. } => {
            (*at, format!("expected entry {}, found entry {index}", start.index + entries + 1))
        }
        ReadAllError::Metadata { at } => {
            (*at, "the member or cluster ID differs from earlier segments".to_owned())
        }
        ReadAllError::SnapshotMismatch { at, term } => {
            (*at, format!("the snapshot record has term {term}, which differs from the .snap file"))
        }
        ReadAllError::UnknownType { at, kind } => {
            (*at, format!("expected a record of type 1 to 5, found type {kind}"))
        }
        ReadAllError::Payload { at, kind, bad } => {
            (*at, format!("cannot decode the {kind} record: {bad}"))
        }
    };
    format!("{}: byte {}: {what}", file.display(), at.offset)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn os_errors_match_go() {
        let error = io::Error::from_raw_os_error(2);
        assert_eq!(go_error(&error), "no such file or directory");
        // Go opens a file successfully, and then fails to list it.
        let error = io::Error::from_raw_os_error(20);
        for (path, verb) in [("/dev/null", "readdirent"), ("/dev/null/x", "open")] {
            let message = go_directory_error(Path::new(path), &error);
            assert_eq!(message, format!("{verb} {path}: not a directory"));
        }
    }

    #[test]
    fn decode_errors_name_the_record_type() {
        let bad = |what| Bad { at: 0, what };
        for (kind, what, want) in [
            (
                RecordKind::State,
                What::GroupEnd,
                "proto: HardState: wiretype end group for non-group",
            ),
            (
                RecordKind::State,
                What::WireType { number: 1, found: 7 },
                "proto: wrong wireType = 7 for field Term",
            ),
            (
                RecordKind::Entry,
                What::WireType { number: 4, found: 0 },
                "proto: wrong wireType = 0 for field Data",
            ),
            (
                RecordKind::Metadata,
                What::FieldNumber { number: 0, tag: 2 },
                "proto: Metadata: illegal tag 0 (wire type 2)",
            ),
            (
                RecordKind::Snapshot,
                What::WireType { number: 2, found: 2 },
                "proto: wrong wireType = 2 for field Term",
            ),
        ] {
            assert_eq!(go_payload(&bad(what), kind), want);
        }
    }
}
