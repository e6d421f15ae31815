//! Reads the write-ahead log of a member.
//!
//! To read what a server would replay, call [`Log::open`], [`Log::summarize`] and [`each_entry`].
//! The log is read twice, because `summarize` must first find the entries that later ones replace.
//! To see every record of a log that may be damaged, call [`Log::open_all`], [`Log::survey`] and
//! [`Log::each`]. Memory use does not grow with the number of entries.
//!
//! [`Log::open_all`] fixes the end of the log, so every pass sees the same records even if a server
//! is writing.
//!
//! # Examples
//!
//! ```
//! use std::path::Path;
//! use etcdkit::inspect::logs::Log;
//!
//! let listing = Log::list(Path::new("tests/fixtures/data-3.6/member/wal"))?;
//! let report = Log::open_all(&listing, false)?.survey();
//! assert_eq!(report.first_index, Some(1));
//! assert!(report.findings.is_empty());
//! # Ok::<(), etcdkit::inspect::logs::OpenError>(())
//! ```

mod blocks;
mod end;
mod entries;
mod frames;
mod pin;
mod source;
mod superseded;
mod touches;
mod verdict;

use std::io;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use super::keyspace::history::read_meta;
use super::{Opening, with_database};
use crate::base::disk;
use crate::format::data_dir::layout;
use crate::format::schema::StorageVersion;
use crate::format::snap::{self, FileKind};
use crate::format::wal::{self, Access, Wal};
use crate::pb::raftpb::HardState;
use crate::pb::wire::Bad;

pub use crate::base::disk::Error as DiskError;
pub use crate::format::snap::{Error as SnapError, Snap};
pub(crate) use crate::format::wal::Listing;
pub use crate::format::wal::{
    Break, BreakKind, ConfChange, ConfChangeType, Entry, EntryKind, Error as OpenError, Fault,
    Finding, Live, Located, Metadata, Position, ReadAllError, Record, RecordKind, Report, Segment,
    SegmentName, Severity, SnapshotRecord, Start, Summary, describe,
};
pub use blocks::each_entry;
pub(crate) use blocks::{try_each_entry, workers};
pub(crate) use end::{EndProblem, LostEnd, MemberFiles, is_truncated};
pub(crate) use entries::{After, EntriesError, OpeningStep, ReadRules, WalEntries};
pub(crate) use frames::{CrcCheck, FrameEvent, Remainder, StoredFrame};
pub(crate) use pin::{has_writer, pin};
pub(crate) use source::WalLocation;
pub(crate) use superseded::Superseded;
pub use touches::KeyFilter;
pub(crate) use touches::{each_put, find_put_after};
pub(crate) use verdict::{WalHealth, WalVerdict};

/// A `.snap` file that could not be read.
#[derive(Debug)]
pub struct Skipped {
    /// The path of the file.
    pub file: PathBuf,
    /// Why it could not be read.
    pub error: SnapError,
}

/// The result of [`find_snapshot`].
#[derive(Debug, Default)]
pub struct Found {
    /// The newest snapshot that can be read.
    pub snapshot: Option<Snap>,
    /// Newer files that could not be read, newest first.
    pub skipped: Vec<Skipped>,
    /// Files that etcd does not expect in this directory.
    pub unexpected: Vec<PathBuf>,
}

/// Finds the newest readable `.snap` file. Unlike etcd, it does not rename unreadable ones.
pub fn find_snapshot(folder: &Path) -> io::Result<Found> {
    let mut found = Found::default();
    let mut names = Vec::new();
    for (path, kind) in snap::list(folder)? {
        match kind {
            FileKind::Snap(_) => names.push(path),
            FileKind::Db | FileKind::DefragScratch => {}
            _ => found.unexpected.push(path),
        }
    }
    for file in names.into_iter().rev() {
        match Snap::read(&file) {
            Ok(snapshot) => {
                found.snapshot = Some(snapshot);
                break;
            }
            Err(error) => found.skipped.push(Skipped { file, error }),
        }
    }
    Ok(found)
}

/// Returns whether the member with its database in `folder` should have `.snap` files.
///
/// etcd 3.8 writes none, and it keeps the storage version 3.7 until every member is upgraded. This
/// therefore returns false for 3.7 and later. It returns true if the version is unknown.
pub(crate) fn expects_snap_files(folder: &Path, no_mmap: bool) -> bool {
    let opening = Opening { no_mmap, ..Opening::default() };
    let version = with_database(&folder.join(layout::DATABASE_NAME), &opening, |database| {
        Ok::<_, super::OpenError>(read_meta(&database.tx())?.0.version())
    });
    match version {
        Ok(StorageVersion::Stored(version)) => (version.major, version.minor) < (3, 7),
        _ => true,
    }
}

/// A write-ahead log that is open for reading.
#[derive(Debug)]
pub struct Log {
    wal: Wal,
    extent: Extent,
    member_files: MemberFiles,
    /// Files in the directory that are neither segments nor `.tmp` files.
    pub ignored: Vec<PathBuf>,
}

/// How much of a WAL is open.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Extent {
    Whole,
    /// The last segments, without the earlier ones.
    Tail,
    /// One segment, without the rest of its directory.
    Segment,
}

fn ignored(listing: &Listing) -> Vec<PathBuf> {
    let temporary = |path: &Path| path.extension().is_some_and(|end| end == "tmp");
    listing.ignored.iter().filter(|path| !temporary(path)).cloned().collect()
}

fn access(no_mmap: bool) -> Access {
    if no_mmap { Access::Positioned } else { Access::Mapped }
}

impl Log {
    /// Lists the segments in a WAL directory.
    pub fn list(folder: &Path) -> Result<Listing, OpenError> {
        Listing::read(folder)
    }

    /// Returns a listing of one segment file, which may have any name.
    pub fn list_segment(file: &Path) -> Listing {
        let name = file.file_name().and_then(|name| SegmentName::parse(name.to_str()?));
        let segments =
            vec![(name.unwrap_or(SegmentName { sequence: 0, index: 0 }), file.to_owned())];
        Listing { folder: file.to_owned(), segments, ignored: Vec::new() }
    }

    /// Returns the listed files that are neither segments nor `.tmp` files.
    pub fn ignored(listing: &Listing) -> Vec<PathBuf> {
        ignored(listing)
    }

    /// Opens the segments that can contain entries after `index`.
    pub fn open(listing: &Listing, index: u64, no_mmap: bool) -> Result<Self, OpenError> {
        let part = listing.select(index)?;
        let extent = if part.start == 0 { Extent::Whole } else { Extent::Tail };
        Ok(Self::listed(Wal::open(listing, part, access(no_mmap))?, listing, extent))
    }

    /// Opens all segments. [`Log::survey`] reports those that are missing or unreadable.
    pub fn open_all(listing: &Listing, no_mmap: bool) -> Result<Self, OpenError> {
        let is_known_to_be_in_use = false;
        Ok(Self::open_each(listing, no_mmap)?.pin_end(is_known_to_be_in_use))
    }

    fn open_each(listing: &Listing, no_mmap: bool) -> Result<Self, OpenError> {
        if listing.segments.is_empty() {
            return Err(OpenError::NoSegment { folder: listing.folder.clone() });
        }
        Ok(Self::listed(Wal::open_each(listing, access(no_mmap)), listing, Extent::Whole))
    }

    fn listed(wal: Wal, listing: &Listing, extent: Extent) -> Self {
        let extent = if listing.folder.is_file() { Extent::Segment } else { extent };
        Self { extent, ignored: ignored(listing), ..Self::of(wal) }
    }

    /// Wraps segments that are already open.
    pub fn of(wal: Wal) -> Self {
        Self {
            wal,
            extent: Extent::Whole,
            member_files: MemberFiles::default(),
            ignored: Vec::new(),
        }
    }

    /// Records where the log ends now, so that every later pass ignores appended records.
    ///
    /// `is_in_use` says that the caller already knows of a server. Otherwise this looks for one.
    fn pin_end(self, is_in_use: bool) -> Self {
        let (wal, is_live) = pin(self.wal, is_in_use);
        Self { wal, member_files: MemberFiles { is_live, ..self.member_files }, ..self }
    }

    /// Like [`Self::pin_end`], but also keeps `member_files` for the verdict.
    fn with_member_files(self, member_files: MemberFiles) -> Self {
        let is_in_use = member_files.is_live;
        Self { member_files, ..self }.pin_end(is_in_use)
    }

    /// Reads the log as a server that starts from the snapshot `start` would.
    pub fn summarize(&self, start: Start) -> Result<Summary, ReadAllError> {
        wal::read_all(&self.wal, start)
    }

    /// Like [`Log::summarize`], but can start after any entry. See [`wal::read_across`].
    pub fn summarize_across(&self, index: u64) -> Result<Summary, ReadAllError> {
        wal::read_across(&self.wal, index)
    }

    /// Returns the last committed snapshot record, unless the log is damaged.
    fn last_snapshot(&self) -> Option<SnapshotRecord> {
        wal::valid_snapshots(&self.wal).ok()?.pop()
    }

    /// Checks the whole log and returns every finding.
    pub fn survey(&self) -> Report {
        let mut report = wal::check(&self.wal);
        if self.extent == Extent::Segment {
            verdict::allow_for_earlier_segments(&mut report);
        }
        report
    }

    /// Returns the index of the first entry written, and the lowest index of any entry.
    ///
    /// The lowest index is below the first if a new leader rewrote entries of an earlier segment.
    fn first_and_lowest_index(&self) -> Option<(u64, u64)> {
        let mut found = None;
        let mut cursor = wal::Cursor::new(&self.wal);
        while let Some(Ok(located)) = cursor.next() {
            if let Ok(Content::Entry(entry)) = Content::of(&located.record) {
                let (_, lowest) = found.get_or_insert((entry.index, entry.index));
                *lowest = entry.index.min(*lowest);
            }
        }
        found
    }

    /// Calls `each` for every record and decoding failure, including those that etcd would not
    /// reach. Stops at the first error that `each` returns.
    pub fn each<E>(
        &self,
        mut each: impl FnMut(Result<Located<'_>, Break>) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut cursor = wal::Cursor::looking_ahead(&self.wal);
        while let Some(event) = cursor.next() {
            each(event)?;
        }
        Ok(())
    }

    /// Like [`Log::each`], but ends a segment at a zero length field, as etcd does.
    pub fn each_seen<E>(
        &self,
        mut each: impl FnMut(Result<Located<'_>, Break>) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut cursor = wal::Cursor::new(&self.wal);
        while let Some(event) = cursor.next() {
            each(event)?;
        }
        Ok(())
    }

    /// Returns the segment file that contains a position.
    pub fn file(&self, at: Position) -> &Path {
        self.wal.path(at.segment)
    }

    /// Returns the length of the segment file that contains a position.
    pub fn file_length(&self, at: Position) -> u64 {
        self.wal.segments().get(at.segment).map_or(0, |segment| segment.image().len())
    }
}

/// The decoded payload of a record.
#[derive(Debug)]
pub enum Content<'a> {
    Metadata(Metadata),
    Entry(Entry<'a>),
    State(HardState),
    /// The running CRC of all earlier records.
    Crc(u32),
    Snapshot(SnapshotRecord),
    Unknown(i64),
}

impl<'a> Content<'a> {
    pub fn of(record: &Record<'a>) -> Result<Self, Bad> {
        let data = record.data();
        Ok(match record.kind {
            RecordKind::Metadata => Self::Metadata(Metadata::decode(data)?),
            RecordKind::Entry => Self::Entry(Entry::decode(data)?),
            RecordKind::State => Self::State(wal::hard_state(data)?),
            RecordKind::Crc => Self::Crc(record.crc),
            RecordKind::Snapshot => Self::Snapshot(SnapshotRecord::decode(data)?),
            RecordKind::Unknown(number) => Self::Unknown(number),
        })
    }
}

/// The result of `open_raw`.
pub struct RawLog {
    /// The segments before the first one that cannot be opened.
    pub log: Log,
    /// The error for the first segment that cannot be opened.
    pub unopened: Option<DiskError>,
    /// Files that are not segments.
    pub others: Vec<PathBuf>,
}

/// Opens every `*.wal` file in a directory, as `etcd-dump-logs -raw` does.
pub fn open_raw(folder: &Path, no_mmap: bool) -> Result<RawLog, OpenError> {
    let mut listing = Listing::read(folder)?;
    let (named, others) =
        listing.ignored.into_iter().partition(|path| wal::has_segment_extension(path));
    listing.ignored = others;
    let unnamed = SegmentName { sequence: 0, index: 0 };
    let named: Vec<PathBuf> = named;
    listing.segments.extend(named.into_iter().map(|path| (unnamed, path)));
    listing.segments.sort_by(|one, other| one.1.cmp(&other.1));
    let mut unopened = None;
    let mut count = 0;
    for (_, path) in &listing.segments {
        if let Err(error) = disk::open_read_only(path) {
            unopened = Some(error);
            break;
        }
        count += 1;
    }
    let wal = Wal::open(&listing, 0..count, access(no_mmap))?;
    Ok(RawLog { log: Log::of(wal), unopened, others: listing.ignored })
}

/// A filter on the index and the keys of an entry.
#[derive(Debug, Clone, Default)]
pub struct Wanted {
    /// The indexes to keep. `None` keeps all.
    pub indexes: Option<RangeInclusive<u64>>,
    /// The keys that an entry must read or write. `None` keeps all entries.
    pub keys: Option<KeyFilter>,
}

impl Wanted {
    /// Extends the key filter to the revocations in `log` that can have deleted a matching key.
    pub(crate) fn with_revocations_in(self, log: &Log) -> Self {
        Self { keys: self.keys.map(|keys| keys.with_revocations_in(log)), ..self }
    }

    pub fn has(&self, entry: &Entry<'_>) -> bool {
        self.indexes.as_ref().is_none_or(|range| range.contains(&entry.index))
            && self.keys.as_ref().is_none_or(|keys| keys.touched_by(entry))
    }
}
