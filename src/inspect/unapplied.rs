//! Compares a data directory's WAL with what its database has applied.

use std::path::{Path, PathBuf};

use prost::Message;

use super::Database;
use crate::format::data_dir::{self, DataDir};
use crate::format::wal::{
    self, Access, Cursor, Entry, Listing, Metadata, Position, RecordKind, SnapshotRecord, Wal,
};
use crate::pb::raftpb::HardState;
use crate::pb::wire::Bad;

/// The result of [`unapplied`].
#[derive(Debug)]
pub struct Unapplied {
    /// How far the WAL is ahead of the database, or why that is unknown.
    pub ahead: Result<UnappliedCount, UnappliedError>,
    /// The member and cluster IDs in the WAL.
    pub metadata: Option<Metadata>,
}

/// The number of WAL entries that the database has not applied.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UnappliedCount {
    /// The number of entries after the database's consistent index.
    pub entries: u64,
    /// How many of `entries` are known to be committed. This is a lower bound, because the commit
    /// index reaches the disk after the entries do. Clients may have had replies for the rest too.
    pub committed: u64,
}

/// The WAL could not be compared with the database.
#[derive(Debug, thiserror::Error)]
pub enum UnappliedError {
    #[error(transparent)]
    Directory(#[from] data_dir::Error),
    #[error(transparent)]
    Segments(wal::Error),
    /// The WAL directory is missing or has no segments.
    #[error(
        "{}: no WAL found; if it is stored elsewhere, use --wal-dir", folder.display()
    )]
    NoLog { folder: PathBuf },
    #[error("{}: the WAL ends at entry {last}, but the database is at entry {index}", folder.display())]
    Ends { folder: PathBuf, last: u64, index: u64 },
    #[error("{}: byte {offset}: {reason}", file.display())]
    Read { file: PathBuf, offset: u64, reason: String },
}

impl From<wal::Error> for UnappliedError {
    fn from(error: wal::Error) -> Self {
        match error.without_log() {
            Some(folder) => Self::NoLog { folder: folder.to_owned() },
            None => Self::Segments(error),
        }
    }
}

/// Counts a data directory's WAL entries after `index`. Returns `None` if `path` is a file.
///
/// `wal` overrides the WAL directory. Segments that end before `index` are not read.
pub fn unapplied(path: &Path, wal: Option<&Path>, index: u64) -> Option<Unapplied> {
    if !path.is_dir() {
        return None;
    }
    let mut metadata = None;
    let ahead = read(path, wal, index, &mut metadata);
    Some(Unapplied { ahead, metadata })
}

/// Returns the member and cluster IDs in a data directory's WAL, or zeros if it cannot be read.
pub(crate) fn logged_ids(path: &Path, wal: Option<&Path>) -> Metadata {
    last_segment_metadata(path, wal).unwrap_or_default()
}

fn last_segment_metadata(path: &Path, wal: Option<&Path>) -> Option<Metadata> {
    let listing = Listing::read(DataDir::open(path).ok()?.with_wal_in(wal).wal()).ok()?;
    let count = listing.segments.len();
    let last = Wal::open(&listing, count.checked_sub(1)?..count, Access::Positioned).ok()?;
    wal::first_metadata(&last)
}

/// Returns the index of the last entry that a database has applied, or 0 if it is unknown.
pub fn applied(database: &Database<'_>) -> u64 {
    // Ignore errors here, because the caller finds any damage when it reads the rows.
    let found = super::keyspace::history::read_meta(&database.tx()).ok();
    found.and_then(|(meta, _)| meta.consistent_index).unwrap_or(0)
}

fn read(
    path: &Path,
    wal: Option<&Path>,
    index: u64,
    metadata: &mut Option<Metadata>,
) -> Result<UnappliedCount, UnappliedError> {
    let directory = DataDir::open(path)?.with_wal_in(wal);
    let listing = Listing::read(directory.wal())?;
    // Skip the segments that end before the database's index.
    let wal = Wal::open(&listing, listing.select(index)?, Access::Mapped)?;
    *metadata = wal::first_metadata(&wal);
    let mut last = None;
    let mut commit = 0;
    let mut cursor = Cursor::new(&wal);
    while let Some(event) = cursor.next() {
        let located = match event {
            Ok(located) => located,
            // A torn tail is normal after the applied index. A tear before that index is damage.
            Err(stop) if stop.ends_quietly() && last >= Some(index) => break,
            Err(stop) => return Err(unreadable(&wal, stop.at, stop.message())),
        };
        let at = located.at;
        let record = located.record;
        let bad = |bad: Bad| unreadable(&wal, at, format!("{}: {bad}", record.kind));
        match record.kind {
            // A new entry overwrites any entries with the same or a higher index. The log therefore
            // ends at the entry that was written last, even if an earlier one had a higher index.
            RecordKind::Entry => last = Some(Entry::decode(record.data()).map_err(bad)?.index),
            // A snapshot from a leader extends the log to its index without writing entries.
            RecordKind::Snapshot => {
                let snapshot = SnapshotRecord::decode(record.data()).map_err(bad)?;
                last = last.max(Some(snapshot.index));
            }
            RecordKind::State => {
                commit = HardState::decode(record.data()).map_or(0, |s| s.commit())
            }
            _ => {}
        }
    }
    let last = last.unwrap_or(0);
    if last < index {
        return Err(UnappliedError::Ends { folder: directory.wal().to_owned(), last, index });
    }
    Ok(UnappliedCount { entries: last - index, committed: commit.min(last).saturating_sub(index) })
}

pub(super) fn unreadable(wal: &Wal, at: Position, reason: String) -> UnappliedError {
    UnappliedError::Read { file: wal.path(at.segment).to_owned(), offset: at.offset, reason }
}
