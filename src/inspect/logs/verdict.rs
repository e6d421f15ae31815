//! Judges the health of a WAL. Every listing and `verify` use this verdict.

use std::path::PathBuf;

use super::{EndProblem, Extent, Fault, Finding, Log, Report, Severity};
use crate::format::wal;

/// The condition of a log, from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum WalHealth {
    Sound,
    /// A crash interrupted the last write, and nothing else is wrong.
    Torn,
    /// Entries may be missing, but a crash would leave the same signs.
    Unknown,
    Damaged,
}

/// Everything that is wrong with the open segments.
#[derive(Debug)]
pub(crate) struct WalVerdict {
    pub(crate) report: Report,
    pub(crate) end: Option<EndProblem>,
    /// The segment that `end` concerns.
    pub(crate) last_file: PathBuf,
}

impl Log {
    /// Checks the records, and compares their end with the member's other files.
    pub(crate) fn verdict(&self) -> WalVerdict {
        let mut report = wal::check(&self.wal);
        if self.extent != Extent::Whole {
            allow_for_earlier_segments(&mut report);
        }
        let end = match self.extent {
            Extent::Segment => {
                EndProblem::find_in_segment(&self.wal, &report, self.member_files.is_live)
            }
            Extent::Whole | Extent::Tail => {
                EndProblem::find(&self.wal, &report, &self.member_files)
            }
        };
        let last_file = self.wal.segments().last().map(|last| last.path().to_owned());
        WalVerdict { report, end, last_file: last_file.unwrap_or_default() }
    }
}

/// Drops the findings about a snapshot record or entries that an earlier segment can hold.
pub(super) fn allow_for_earlier_segments(report: &mut Report) {
    let has_entries = report.first_index.is_some();
    report.findings.retain(|finding| match finding.fault {
        Fault::NoSnapshotRecord => false,
        Fault::Commit { .. } => has_entries,
        _ => true,
    });
}

impl WalVerdict {
    pub(crate) fn health(&self) -> WalHealth {
        if self.damaged_places() > 0 {
            return WalHealth::Damaged;
        }
        match self.end {
            Some(_) => WalHealth::Unknown,
            None if self.report.findings.is_empty() => WalHealth::Sound,
            None => WalHealth::Torn,
        }
    }

    /// Counts the findings that are certainly damage.
    pub(crate) fn damaged_places(&self) -> usize {
        let count = self.damage().count();
        if self.has_lost_end() { count + 1 } else { count }
    }

    /// Returns whether a reader is known to get every entry. etcd may still reject one of them.
    pub(crate) fn has_all_entries(&self) -> bool {
        // A missing snapshot record means lost entries only if the log does not begin at entry 1.
        let starts_late = self.report.first_index > Some(1);
        let loses = |finding: &Finding| match &finding.fault {
            Fault::NoSnapshotRecord => starts_late,
            fault => loses_entries(fault),
        };
        self.end.is_none() && !self.damage().any(loses)
    }

    fn has_lost_end(&self) -> bool {
        self.end.is_some_and(EndProblem::is_certain)
    }

    fn damage(&self) -> impl Iterator<Item = &Finding> {
        self.report.findings.iter().filter(|finding| finding.severity == Severity::Damaged)
    }
}

fn loses_entries(fault: &Fault) -> bool {
    match fault {
        Fault::EmptySegment
        | Fault::MissingSegments { .. }
        | Fault::NoRecord
        | Fault::SameSequence { .. }
        | Fault::SegmentName { .. }
        | Fault::Metadata { .. }
        | Fault::Crc { .. }
        | Fault::Chain { .. }
        | Fault::Cut { .. }
        | Fault::Length { .. }
        | Fault::NotARecord { .. }
        | Fault::Synced { .. }
        | Fault::Hidden { .. }
        | Fault::UnknownType { .. }
        | Fault::Payload { .. }
        | Fault::Gap { .. }
        | Fault::Commit { .. }
        | Fault::Hollow { .. }
        | Fault::Disk { .. }
        // The findings that are only counted can be of any kind.
        | Fault::More { .. } => true,
        Fault::Request { .. }
        | Fault::Unserved { .. }
        | Fault::NoIndex
        | Fault::EntryType { .. }
        | Fault::Context { .. }
        | Fault::EntryTerm { .. }
        | Fault::Back { .. }
        | Fault::Votes { .. }
        | Fault::SnapshotTerm { .. }
        | Fault::NoSnapshotRecord => false,
    }
}
