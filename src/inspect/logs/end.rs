//! Decides whether entries are missing after the last readable one.
//!
//! A copy that lacks its newest segment, or the rest of that segment, is a valid, shorter WAL. The
//! database proves the loss if it has applied a later entry. Otherwise only signs remain, and a
//! crash at the wrong moment can leave each of them.

use std::fmt;
use std::path::PathBuf;

use crate::format::snap::FileKind;
use crate::format::wal::{Fault, Report, SEGMENT_BYTES, SegmentName, Severity, Wal};

/// A copy that is interrupted ends at a multiple of this size.
const BLOCK_BYTES: u64 = 512;

/// What the member's other files say about its WAL.
#[derive(Debug, Clone, Default)]
pub(crate) struct MemberFiles {
    /// The consistent index of the database, which was read before the WAL.
    pub(crate) applied: Option<u64>,
    /// The files in the `snap` directory.
    pub(crate) snap_files: Vec<(PathBuf, FileKind)>,
    /// Whether a server is writing the WAL.
    pub(crate) is_live: bool,
}

/// A reason to believe that the WAL has lost its end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum EndProblem {
    /// The database has applied an entry after `last`.
    BehindDatabase {
        applied: u64,
        last: u64,
        /// The last entry after a damaged part.
        beyond: Option<u64>,
        /// The segment that would follow the last one, if that is closed.
        follower: Option<SegmentName>,
    },
    Lost(LostEnd),
    /// The last file is cut off after entry `last`. See [`is_truncated`].
    Truncated {
        last: u64,
    },
    /// A segment that was read alone ends with an incomplete record.
    IncompleteSegment,
}

impl EndProblem {
    /// Examines the last segments of a WAL, or all of them. `report` is the result of their check.
    pub(crate) fn find(wal: &Wal, report: &Report, member_files: &MemberFiles) -> Option<Self> {
        let last = last_index(wal, report);
        if let Some(applied) = member_files.applied.filter(|applied| *applied > last) {
            let beyond = report.beyond;
            let follower = report.follower;
            return Some(Self::BehindDatabase { applied, last, beyond, follower });
        }
        // Ignore the signs below in a live WAL, because a server closes a segment before it creates
        // the next. Ignore them in a damaged WAL too, because it has its own findings.
        let is_damaged = report.findings.iter().any(|found| found.severity == Severity::Damaged);
        if member_files.is_live || is_damaged {
            return None;
        }
        let highest = report.snapshots.iter().map(|record| record.index).fold(last, u64::max);
        let is_closed = report.follower.is_some();
        if let Some(end) = LostEnd::find(wal, is_closed, highest, &member_files.snap_files) {
            return Some(Self::Lost(end));
        }
        let is_cut = report.findings.iter().any(|found| matches!(found.fault, Fault::Cut { .. }));
        let database_ends_here_too = member_files.applied == Some(last);
        if is_truncated(wal, is_cut, is_closed) && !database_ends_here_too {
            return Some(Self::Truncated { last });
        }
        None
    }

    /// Examines a segment that was read without the rest of its WAL.
    ///
    /// A crash tears only the last segment, and one file does not show whether it is the last.
    pub(crate) fn find_in_segment(wal: &Wal, report: &Report, is_live: bool) -> Option<Self> {
        match report.findings.iter().map(|finding| finding.severity).max() {
            Some(Severity::Torn) => Some(Self::IncompleteSegment),
            None if !is_live && is_truncated(wal, false, report.follower.is_some()) => {
                Some(Self::Truncated { last: last_index(wal, report) })
            }
            None | Some(Severity::Damaged) => None,
        }
    }

    /// Returns whether no crash explains the problem.
    pub(crate) fn is_certain(self) -> bool {
        match self {
            Self::BehindDatabase { .. } => true,
            Self::Lost(end) => end.is_full && end.later_snapshot.is_some(),
            Self::Truncated { .. } | Self::IncompleteSegment => false,
        }
    }
}

/// Returns the index of the last entry, or of the last one before a WAL without entries.
fn last_index(wal: &Wal, report: &Report) -> u64 {
    if let Some((index, _)) = report.last {
        return index;
    }
    let commit = report.hard_state.map_or(0, |state| state.commit());
    let snapshots = report.snapshots.iter().map(|record| record.index);
    let before = wal.segments().first().map_or(0, |first| first.name.index.saturating_sub(1));
    snapshots.chain([before]).filter(|index| *index <= commit).max().unwrap_or(0)
}

impl fmt::Display for EndProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::BehindDatabase { applied, last, beyond, follower } => {
                write!(
                    f,
                    "consistent_index {applied} is beyond the last WAL entry, {last}: etcd would \
                     skip new writes up to that index"
                )?;
                match (beyond, follower) {
                    (Some(last), _) => {
                        write!(f, "; entries up to {last} exist after the damaged part")
                    }
                    (None, Some(next)) => {
                        write!(f, "; the last segment is closed, so {next} is probably missing")
                    }
                    (None, None) => Ok(()),
                }
            }
            Self::Lost(end) if self.is_certain() => write!(f, "{end}: the last segment is missing"),
            Self::Lost(end) => {
                write!(f, "{end}: later entries are missing, or etcd crashed just then")
            }
            Self::Truncated { last } => write!(
                f,
                "the file ends after entry {last}, and is shorter than a preallocated segment: it \
                 was truncated, or etcd crashed after an earlier repair"
            ),
            Self::IncompleteSegment => f.write_str(
                "the last record is incomplete, and one segment cannot show whether a crash \
                 interrupted that write or entries are lost",
            ),
        }
    }
}

/// Returns whether the last segment looks like an interrupted copy. `is_cut` says that its file ends
/// inside a record, and `is_closed` that it ends with one.
///
/// A crash leaves a preallocated file at its length. A segment that etcd has repaired is shorter
/// and closed, but its length is rarely a multiple of 512 bytes.
pub(crate) fn is_truncated(wal: &Wal, is_cut: bool, is_closed: bool) -> bool {
    let is_block_aligned =
        wal.segments().last().is_some_and(|last| last.image().len().is_multiple_of(BLOCK_BYTES));
    !is_full(wal) && (is_cut || (is_closed && is_block_aligned))
}

/// Returns whether the last segment has the length at which a server closes it.
fn is_full(wal: &Wal) -> bool {
    let Some((last, earlier)) = wal.segments().split_last() else { return false };
    // The earlier segments show whether the server used a smaller size than etcd's.
    let limit = match earlier.iter().map(|segment| segment.image().len()).min() {
        Some(length @ 1..SEGMENT_BYTES) => 1 << length.ilog2(),
        _ => SEGMENT_BYTES,
    };
    last.image().len() >= limit
}

/// The signs that a whole segment is missing after the last one. At least one is present.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct LostEnd {
    last_index: u64,
    /// The last segment is full and closed, so etcd had begun to create the next one.
    is_full: bool,
    /// The index of a `.snap` file that this member wrote after `last_index`.
    later_snapshot: Option<u64>,
}

impl LostEnd {
    /// `is_closed` says that the last segment ends with its last record. `last_index` is the
    /// highest index of an entry or a snapshot record.
    pub(crate) fn find(
        wal: &Wal,
        is_closed: bool,
        last_index: u64,
        snap_files: &[(PathBuf, FileKind)],
    ) -> Option<Self> {
        if wal.segments().is_empty() {
            return None;
        }
        // A repaired or trimmed segment is closed too, but it is not full.
        let is_full = is_closed && is_full(wal);
        // Skip a snapshot from the leader, because a follower saves it before it logs it. The
        // `.snap.db` file with the same index identifies such a snapshot.
        let is_received =
            |index| snap_files.iter().any(|(_, kind)| *kind == FileKind::SnapDb(Some(index)));
        let later_snapshot = snap_files
            .iter()
            .filter_map(|(_, kind)| match kind {
                FileKind::Snap(Some(name)) => Some(name.index),
                _ => None,
            })
            .filter(|index| *index > last_index && !is_received(*index))
            .max();
        (is_full || later_snapshot.is_some()).then_some(Self {
            last_index,
            is_full,
            later_snapshot,
        })
    }
}

impl fmt::Display for LostEnd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the WAL ends at entry {}", self.last_index)?;
        if self.is_full {
            write!(f, " with a full segment that no other follows")?;
        }
        match self.later_snapshot {
            Some(index) => write!(f, ", but a .snap file has index {index}"),
            None => Ok(()),
        }
    }
}
