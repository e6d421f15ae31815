//! The result of a verification: findings, and facts about the database and the WAL.
//!
//! A sound value looks damaged if a client wrote zeros that start exactly at a sector, and the WAL
//! no longer has that write.
//!
//! The output of `etcdutl backup --with-v3`, or of an etcdctl 3.4 restore, can look damaged until
//! etcd has started on it.

use std::fmt;
use std::path::PathBuf;

use super::FindingCause;
use crate::format::bolt::check;
use crate::format::schema::{Member, Version};
use crate::format::wal;

/// The severity of a finding, from least to most serious.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// Information about a healthy file.
    Note,
    /// A crash interrupted the last write. A server repairs this at its next start.
    Torn,
    /// The state of the file is unknown: it could not be read, or the evidence is inconclusive.
    Unread,
    /// Data is corrupt or missing.
    Damaged,
}

impl From<wal::Severity> for Severity {
    fn from(severity: wal::Severity) -> Self {
        match severity {
            wal::Severity::Torn => Self::Torn,
            wal::Severity::Damaged => Self::Damaged,
        }
    }
}

impl Severity {
    /// Returns the verdict to print when this is the highest severity in a report.
    pub(crate) fn verdict_name(self) -> &'static str {
        match self {
            Self::Note => "sound",
            Self::Unread => "unknown",
            other => other.word(),
        }
    }

    /// Returns the name that reports use for this severity.
    pub fn word(self) -> &'static str {
        match self {
            Self::Note => "note",
            Self::Torn => "torn",
            Self::Unread => "unread",
            Self::Damaged => "damaged",
        }
    }
}

/// The location of a finding. Every field except `byte` also appears in the finding's message.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Place {
    /// The offset from the start of the file.
    pub byte: Option<u64>,
    /// The database page.
    pub page: Option<u64>,
    /// The element within that page.
    pub element: Option<u64>,
    /// The index of the WAL entry.
    pub entry: Option<u64>,
}

impl Place {
    pub(super) const UNKNOWN: Self = Self { byte: None, page: None, element: None, entry: None };

    pub(super) fn byte(byte: u64) -> Self {
        Self::from(Some(byte))
    }
}

impl From<Option<u64>> for Place {
    fn from(byte: Option<u64>) -> Self {
        Self { byte, ..Self::UNKNOWN }
    }
}

impl From<&wal::Finding> for Place {
    fn from(finding: &wal::Finding) -> Self {
        Self { entry: finding.fault.entry(), ..Self::from(finding.offset) }
    }
}

impl From<&check::Finding> for Place {
    fn from(finding: &check::Finding) -> Self {
        Self {
            byte: finding.place(),
            page: finding.page.map(|page| page.0),
            element: finding.element.map(|element| element as u64),
            entry: None,
        }
    }
}

/// One problem or note.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// How the finding affects the verdict.
    pub severity: Severity,
    /// The file or directory that the finding concerns.
    pub file: PathBuf,
    /// The position inside `file`, as far as it is known.
    pub place: Place,
    /// A description for people. Its wording can change between releases.
    pub what: String,
    pub(crate) cause: FindingCause,
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}: ", self.severity.word(), self.file.display())?;
        if let Some(byte) = self.place.byte {
            write!(f, "byte {byte}: ")?;
        }
        f.write_str(&self.what)
    }
}

/// The detected kind of the input.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    DataDir,
    Database,
    Snapshot,
    /// A single WAL segment.
    Segment,
    /// A single `.snap` file.
    Snap,
}

/// Overrides the detection of a file's kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum As {
    Database,
    Snapshot,
}

/// Facts about the readable part of a database.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DatabaseFacts {
    /// The number of pages that the current commit uses.
    pub pages_in_use: u64,
    /// The number of pages that the database has allocated, including free ones.
    pub high_water_mark: u64,
    /// Rows of bucket `key`.
    pub revisions: u64,
    /// The number of keys at the last revision.
    pub keys: u64,
    /// The revision of the last row in bucket `key`, if there is one.
    pub last_revision: Option<i64>,
    /// The revision of the last compaction, even if it has not finished.
    pub compacted: Option<i64>,
    /// The index of the last WAL entry that the database has applied.
    pub consistent_index: Option<u64>,
    /// The raft term of that entry. etcd 3.4 does not store it.
    pub term: Option<u64>,
    /// The version of the format, which etcd stores since 3.6.
    pub storage_version: Option<Version>,
    /// The voters and learners in bucket `members`.
    pub members: Vec<Member>,
    /// Whether `members` is incomplete because some rows could not be read.
    pub members_in_part: bool,
    /// The IDs in bucket `members_removed`.
    pub removed: Vec<u64>,
    /// The SHA-256 that is stored at the end of a snapshot, whether or not it matches.
    pub trailer: Option<[u8; 32]>,
    /// The file has neither a meta page nor a leaf page, so it is probably not a database.
    pub foreign: bool,
    /// Every bucket could be read to its end.
    pub complete: bool,
    /// The read was complete and no tree page is damaged, so the counts are exact.
    pub exact: bool,
    /// No row has the key of a Kubernetes object. This is false if that is unknown.
    pub(crate) lacks_kubernetes_keys: bool,
    /// `None` if the page structure has a finding.
    pub(crate) used_pages: Option<check::UsedPages>,
}

/// Facts about the readable part of a WAL.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LogFacts {
    /// The number of segment files.
    pub segments: usize,
    /// The number of records of all types, not only entries.
    pub records: u64,
    /// The index of the first entry, if there is one.
    pub first_index: Option<u64>,
    /// The first index after the WAL's last gap, or else `first_index`. A snapshot from a leader
    /// can leave a gap.
    pub whole_from: Option<u64>,
    /// The index of the last entry, if there is one. It may not be committed.
    pub last_index: Option<u64>,
    /// The last recorded commit index. The real one can be higher.
    pub commit: u64,
    /// The newest snapshot a server may start from.
    pub snapshot_index: u64,
    /// The WAL is undamaged, so the counts are exact.
    pub exact: bool,
}

impl LogFacts {
    pub(super) fn of(report: &wal::Report, segments: usize) -> Self {
        let commit = report.hard_state.as_ref().map_or(0, |state| state.commit());
        let snapshot = report.snapshots.iter().rfind(|snapshot| snapshot.index <= commit);
        Self {
            segments,
            records: report.records,
            first_index: report.first_index,
            whole_from: report.whole_from,
            last_index: report.last.map(|(index, _)| index),
            commit,
            snapshot_index: snapshot.map_or(0, |snapshot| snapshot.index),
            exact: !report.findings.iter().any(|found| found.severity == wal::Severity::Damaged),
        }
    }
}

/// The result of [`verify`](super::verify).
#[derive(Debug)]
pub struct Report {
    /// The input that was verified.
    pub path: PathBuf,
    /// What the input was verified as.
    pub kind: Kind,
    /// The file was detected as a plain database, so it has no SHA-256 to check.
    ///
    /// This is false if the file is named `db` or the caller specified its kind, because the user
    /// expects no hash in those cases.
    pub without_hash: bool,
    /// Another process has the database open for writing.
    pub live: bool,
    /// Facts about the database, if one was read.
    pub database: Option<DatabaseFacts>,
    /// Facts about the WAL, if one was read.
    pub log: Option<LogFacts>,
    /// Every problem and note. A sound input can have notes.
    pub findings: Vec<Finding>,
}

impl Report {
    /// Returns the highest severity, or [`Severity::Note`] if there are no findings.
    pub fn verdict(&self) -> Severity {
        self.findings.iter().map(|finding| finding.severity).max().unwrap_or(Severity::Note)
    }

    /// Returns the cause of each finding.
    pub(crate) fn causes(&self) -> impl Iterator<Item = &FindingCause> {
        self.findings.iter().map(|finding| &finding.cause)
    }

    pub(crate) fn has(&self, cause: &FindingCause) -> bool {
        self.causes().any(|own| own == cause)
    }

    /// Returns the number of files that could not be read.
    pub(crate) fn unread_files(&self) -> usize {
        let unread = self.findings.iter().filter(|finding| finding.severity == Severity::Unread);
        unread.filter(|finding| !finding.cause.is_doubt()).count()
    }
}
