//! Collects findings, each with a machine-readable cause that the `recovery` module acts on.

use std::ops::RangeInclusive;
use std::path::Path;

use super::{Finding, Place, Severity};
use crate::format::bolt::check::Problem;
use crate::format::mvcc::Revision;
use crate::format::schema::Bucket;
use crate::format::wal::Fault;

/// The kind of problem behind a [`Finding`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum FindingCause {
    DatabaseMissing,
    /// The SHA-256 of a saved snapshot is missing or wrong.
    SnapshotHash,
    /// The page structure of the database is invalid.
    Structure(Problem),
    /// A row of this bucket cannot be decoded.
    Undecodable(Bucket),
    /// Rows of this bucket decode, but contradict other rows.
    Inconsistent(Bucket),
    MissingBucket(Bucket),
    /// No supported release accepts the storage version or the cluster version.
    Version,
    /// The data is from a later release, so its content cannot be judged.
    UnknownVersion,
    /// Disk sectors inside the current value with this revision read as zeros.
    ZeroedValue(Revision),
    /// The root page of bucket `key` is outdated, so the tree does not reach all rows.
    StaleRoot,
    /// The database does not hold what the WAL's entries wrote.
    DiffersFromWal,
    /// Entries may be missing after the WAL's last valid record.
    WalEnd,
    /// With the severity `Unread`, a running server has its WAL in another directory.
    WalMissing,
    Wal(Fault),
    NoWalMetadata,
    NoHardState,
    /// The WAL does not reach back to a snapshot that a server can start from.
    WalStartsLate,
    /// A `.snap` file is invalid in a way that makes servers skip it.
    SnapFile,
    /// The `.snap` file with this index has a valid checksum and an invalid v2 store.
    SnapStore(u64),
    /// A `.snap.db` file that a leader sent is invalid.
    ReceivedDatabase,
    /// The WAL lacks this many of the entries that the database has applied.
    IndexBeyondWal(u64),
    IndexBelowSnapshot,
    IndexMissing,
    OtherCluster,
    MemberRemoved,
    /// The recorded membership keeps these minor versions of etcd 3 from serving requests.
    Membership(RangeInclusive<i64>),
    /// Any finding that `recovery` does not need to distinguish.
    Other,
}

impl FindingCause {
    /// Returns whether a finding with the severity `Unread` is a doubt about readable files.
    pub(crate) fn is_doubt(&self) -> bool {
        matches!(self, Self::UnknownVersion | Self::WalEnd | Self::DiffersFromWal)
    }
}

/// Findings in the order in which they were made.
#[derive(Debug, Default)]
pub(super) struct Findings(pub(super) Vec<Finding>);

impl Findings {
    pub(super) fn add(
        &mut self,
        severity: Severity,
        cause: FindingCause,
        file: &Path,
        place: impl Into<Place>,
        what: String,
    ) {
        let file = file.to_owned();
        let place = place.into();
        self.0.push(Finding { severity, file, place, what, cause });
    }

    /// Adds damage that concerns a whole file.
    pub(super) fn damaged(&mut self, cause: FindingCause, file: &Path, what: String) {
        self.add(Severity::Damaged, cause, file, None, what);
    }

    /// Adds a note that concerns a whole file.
    pub(super) fn note(&mut self, file: &Path, what: String) {
        self.add(Severity::Note, FindingCause::Other, file, None, what);
    }

    /// If the data is from an unknown release, turns each finding about its content into a doubt.
    /// A wrong checksum or a broken page is damage in any release.
    pub(super) fn allow_for_unknown_version(&mut self) {
        if !self.0.iter().any(|finding| finding.cause == FindingCause::UnknownVersion) {
            return;
        }
        for finding in &mut self.0 {
            let is_physical = match finding.cause {
                FindingCause::Wal(Fault::Request { .. } | Fault::Unserved { .. })
                | FindingCause::Wal(Fault::EntryType { .. } | Fault::UnknownType { .. }) => false,
                FindingCause::Wal(_)
                | FindingCause::WalMissing
                | FindingCause::SnapshotHash
                | FindingCause::Structure(_) => true,
                _ => false,
            };
            if finding.severity == Severity::Damaged && !is_physical {
                finding.severity = Severity::Unread;
                finding.cause = FindingCause::UnknownVersion;
            }
        }
    }

    /// Adds a finding for a file that could not be read.
    pub(super) fn unread(&mut self, file: &Path, reason: String) {
        self.add(Severity::Unread, FindingCause::Other, file, None, reason);
    }
}
