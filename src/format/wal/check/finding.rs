//! The findings of a WAL check, and their messages.

use std::fmt;
use std::path::PathBuf;

use crate::base::release::RELEASED;
use crate::format::wal::{EntryKind, Metadata, RecordKind, SegmentName};

/// The severity of a finding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// A crash interrupted the last write. etcd repairs this by truncating the WAL.
    Torn,
    /// Data is corrupt or missing.
    Damaged,
}

/// One problem and its location.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    pub file: PathBuf,
    /// The file offset of the record, or `None` if the finding concerns the whole file.
    pub offset: Option<u64>,
    pub severity: Severity,
    pub fault: Fault,
}

/// The kinds of problem that the check reports.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Fault {
    /// The segment file is empty.
    EmptySegment,
    /// The segments with sequence numbers `first` to `last` are missing.
    MissingSegments { first: u64, last: u64 },
    /// The WAL has no records: the first length field of each segment is 0.
    NoRecord,
    /// Two segments have the same sequence number.
    SameSequence { other: SegmentName },
    /// The index in the file name does not match the first entry.
    SegmentName { claimed: u64, found: u64 },
    /// A record fails its checksum.
    Crc {
        stored: u32,
        computed: u32,
        kind: RecordKind,
        /// The expected index of the entry at this position.
        entry: Option<u64>,
        /// The number of later records that have valid checksums.
        whole_after: u64,
        /// The offset of an all-zero sector within the record.
        empty: Option<u64>,
    },
    /// A crc record does not match the checksum of the preceding records.
    Chain { stored: u32, computed: u32 },
    /// The segment ends inside a record. In the last segment, a crash can cause this.
    Cut { sentence: String },
    /// A length field claims a record of `record` bytes. With its padding, that record does not fit
    /// in the `left` bytes that remain. `next_frame` is the offset at which records resume.
    Length { record: u64, left: u64, next_frame: Option<u64> },
    /// A frame does not contain a valid record.
    NotARecord { sentence: String },
    /// Corruption that looks like a torn write. `entry`, at offset `byte`, follows the damage and
    /// belongs to a later batch. This proves that the damaged data had been synced.
    Synced { entry: u64, byte: u64 },
    /// Records follow a length field of 0, where etcd stops reading.
    Hidden { next_frame: u64, records: u64, last_entry: Option<u64> },
    /// A record type that no etcd version writes.
    UnknownType { kind: i64 },
    /// A record has a valid checksum, but its content cannot be decoded.
    Payload { kind: RecordKind, sentence: String },
    /// An entry's request or membership change cannot be decoded.
    Request { entry: u64, kind: EntryKind, bytes: usize },
    /// A request that no etcd from 3.4 to 3.7 can apply. Servers panic on it.
    Unserved { entry: u64, why: UnsupportedRequest },
    /// An entry with index 0, which all readers skip.
    NoIndex,
    /// An entry of a type that servers panic on.
    EntryType { entry: u64, kind: EntryKind },
    /// The member in a membership change cannot be decoded. Servers panic on it.
    Context { entry: u64, bytes: usize, sentence: String },
    /// An entry has a lower term than the previous entry.
    EntryTerm { entry: u64, term: u64, before: u64 },
    /// The term or commit index of a hard state decreases.
    Back { what: &'static str, before: u64, found: u64 },
    /// The member changed or cleared its vote within one term.
    Votes { term: u64, votes: [u64; 2] },
    /// A snapshot record and the entry at its index have different terms.
    SnapshotTerm { index: u64, term: u64, entry: u64 },
    /// Entries are missing between two indexes.
    Gap { after: u64, found: u64 },
    /// Metadata records disagree.
    Metadata { first: Metadata, found: Metadata },
    /// The log has no snapshot record, not even the initial one at index 0.
    NoSnapshotRecord,
    /// The last hard state commits an entry that is not in the log.
    Commit { commit: u64, last: u64 },
    /// A record overlaps a large hole in a sparse file.
    Hollow { sentence: String },
    /// An I/O error. The data itself may be intact.
    Disk { sentence: String },
    /// The number of further findings that are not listed.
    More { count: u64 },
}

/// The reason that etcd cannot apply a request even though it can decode the request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnsupportedRequest {
    /// The request has no known operation. `unknown` is the number of its first unknown field.
    Nothing { unknown: Option<u32> },
    /// The request has neither a header nor an ID.
    NoHeader,
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: ", self.file.display())?;
        if let Some(offset) = self.offset {
            write!(f, "byte {offset}: ")?;
        }
        self.fault.fmt(f)
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::EmptySegment => write!(f, "the segment is an empty file"),
            Self::NoRecord => write!(
                f,
                "expected the crc record that starts a WAL, found a length field of 0: the segment \
                 is blank or was zeroed"
            ),
            Self::MissingSegments { first, last } if first == last => {
                write!(f, "the segment before this one, number {first:016x}, is missing")
            }
            Self::MissingSegments { first, last } => {
                write!(f, "the segments before this one, {first:016x} to {last:016x}, are missing")
            }
            Self::SameSequence { other } => {
                write!(f, "the segment has the same sequence number as {other}")
            }
            Self::SegmentName { claimed, found } => write!(
                f,
                "the file name says that entries begin at index {claimed} ({claimed:#x}), but the \
                 first entry is {found}"
            ),
            Self::Crc { stored, computed, kind, entry, whole_after, empty } => {
                write!(f, "crc mismatch in ")?;
                match (kind, entry) {
                    (RecordKind::Entry, Some(entry)) => write!(f, "the record of entry {entry}")?,
                    (kind, _) => write!(f, "a record of type {kind}")?,
                }
                write!(f, ": stored {stored:08x}, computed {computed:08x}; ")?;
                if let Some(empty) = empty {
                    write!(f, "{}; ", describe_zero_sector(*empty))?;
                }
                match whole_after {
                    0 => write!(f, "no valid record follows"),
                    1 => write!(f, "1 valid record follows"),
                    count => write!(f, "{count} valid records follow"),
                }
            }
            Self::Chain { stored, computed } => write!(
                f,
                "crc mismatch between segments: stored {stored:08x}, computed {computed:08x} from \
                 the previous records"
            ),
            Self::Length { record, left, next_frame } => {
                write!(f, "a length field of {record} exceeds the {left} bytes left in the file")?;
                match next_frame {
                    Some(next) => write!(f, "; records resume at byte {next}"),
                    None => write!(f, "; no record was found after it"),
                }
            }
            Self::Cut { sentence }
            | Self::NotARecord { sentence }
            | Self::Hollow { sentence }
            | Self::Disk { sentence } => f.write_str(sentence),
            Self::Synced { entry, byte } => write!(
                f,
                "this is corruption, not a torn write: entry {entry}, at byte {byte}, was written \
                 after this part was synced. etcd would truncate the WAL here"
            ),
            Self::Hidden { next_frame, records, last_entry } => {
                write!(
                    f,
                    "a length field of 0 ends the segment, but {records} records follow it, \
                     starting at byte {next_frame}"
                )?;
                match last_entry {
                    Some(entry) => write!(f, ", up to entry {entry}"),
                    None => Ok(()),
                }
            }
            Self::UnknownType { kind } => write!(f, "a record of unknown type {kind}"),
            Self::Payload { kind, sentence } => {
                write!(f, "cannot decode a record of type {kind}: {sentence}")
            }
            Self::Request { entry, kind: EntryKind::Normal, bytes } => {
                write!(f, "entry {entry}: its {bytes} bytes are not a valid request")
            }
            Self::Request { entry, bytes, .. } => {
                write!(f, "entry {entry}: its {bytes} bytes are not a valid membership change")
            }
            Self::Unserved { entry, why } => {
                write!(f, "entry {entry}: ")?;
                match why {
                    UnsupportedRequest::Nothing { unknown: Some(field) } => write!(
                        f,
                        "expected a request of etcd {RELEASED}, found unknown field {field}"
                    )?,
                    UnsupportedRequest::Nothing { unknown: None } => {
                        write!(f, "expected a request of etcd {RELEASED}, found an empty request")?;
                    }
                    UnsupportedRequest::NoHeader => {
                        write!(f, "expected a request with a header or an ID, found neither")?;
                    }
                }
                write!(f, "; etcd panics on this entry")
            }
            Self::NoIndex => {
                write!(f, "expected an entry index of at least 1, found index 0")
            }
            Self::EntryType { entry, kind } => {
                let kind = match kind {
                    EntryKind::Normal => 0,
                    EntryKind::ConfChange => 1,
                    EntryKind::ConfChangeV2 => 2,
                    EntryKind::Unknown(kind) => *kind,
                };
                write!(
                    f,
                    "entry {entry}: expected type 0 or 1, found {kind}; etcd panics on this entry"
                )
            }
            Self::Context { entry, bytes, sentence } => write!(
                f,
                "entry {entry}: expected the changed member as JSON, found {bytes} bytes that are \
                 invalid ({sentence}); etcd panics on this entry"
            ),
            Self::EntryTerm { entry, term, before } => write!(
                f,
                "entry {entry} has term {term}, which is lower than term {before} of the previous \
                 entry"
            ),
            Self::Back { what, before, found } => {
                write!(f, "the hard state goes backward, from {what} {before} to {what} {found}")
            }
            Self::Votes { term, votes: [one, other] } => write!(
                f,
                "a vote for {other:x} in term {term} conflicts with an earlier vote for {one:x}"
            ),
            Self::SnapshotTerm { index, term, entry } => write!(
                f,
                "the snapshot record at index {index} has term {term}, but entry {index} has term \
                 {entry}"
            ),
            Self::Gap { after, found } => {
                write!(f, "entry {found} follows entry {after}: {} missing", found - after - 1)
            }
            Self::Metadata { first, found } => write!(
                f,
                "conflicting metadata: found member {:x} of cluster {:x}, expected member {:x} of \
                 cluster {:x}",
                found.node_id, found.cluster_id, first.node_id, first.cluster_id
            ),
            Self::More { count } => write!(f, "{count} more findings, not listed"),
            Self::NoSnapshotRecord => {
                write!(f, "the WAL has no snapshot record, not even the initial one at index 0")
            }
            Self::Commit { commit, last } => {
                write!(
                    f,
                    "the last hard state commits entry {commit}, but the last entry is {last}"
                )
            }
        }
    }
}

impl Fault {
    /// Returns the index of the affected entry, if the fault concerns one.
    pub fn entry(&self) -> Option<u64> {
        match self {
            Self::Crc { entry, .. } => *entry,
            Self::Request { entry, .. }
            | Self::Unserved { entry, .. }
            | Self::EntryType { entry, .. }
            | Self::Context { entry, .. }
            | Self::EntryTerm { entry, .. }
            | Self::SnapshotTerm { index: entry, .. }
            | Self::Gap { found: entry, .. } => Some(*entry),
            _ => None,
        }
    }
}

/// Describes a sector that a crash may have left unwritten.
pub(super) fn describe_zero_sector(sector: u64) -> String {
    format!("the sector at byte {sector} is all zeros, as if never written")
}

impl fmt::Display for RecordKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Metadata => f.write_str("metadata"),
            Self::Entry => f.write_str("entry"),
            Self::State => f.write_str("state"),
            Self::Crc => f.write_str("crc"),
            Self::Snapshot => f.write_str("snapshot"),
            Self::Unknown(number) => number.fmt(f),
        }
    }
}
