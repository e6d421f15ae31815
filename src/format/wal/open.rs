//! Opens an existing WAL for appending.
//!
//! 1. Lock the segments that a replay from the starting snapshot needs.
//! 2. Read the log. Fail if it ends before the last entry that the database has applied.
//! 3. If the tail is torn, back up the segment and truncate it. Fail if the tail is corrupt.
//! 4. Rewrite the last segment and fsync it.
//!
//! After a failed fsync, the page cache can hold bytes that are not on disk. Another fsync writes
//! those bytes only if they are rewritten first. Step 4 makes them durable before the replay.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::base::disk::{self, Handle, Lock, Open, Storage, Window};

use super::cursor::Position;
use super::encode::Encoder;
use super::log::{Start, Summary, read_all};
use super::repair::{for_each_chunk, repair};
use super::segment::{self, Listing, Segment, SegmentName, Wal};
use super::tail::corrupt_tail;
use super::writer::{Appender, Options, SYNCED_ANCESTORS, Writer};

/// The reason that a log cannot be opened.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    #[error(transparent)]
    Disk(#[from] disk::Error),
    /// Segments are missing or cannot be listed.
    #[error(transparent)]
    Segments(#[from] segment::Error),
    /// A segment's content is invalid.
    #[error("{}: byte {offset}: {problem}", file.display())]
    Unreadable { file: PathBuf, offset: u64, problem: String },
    /// The log ends before `least`, the last entry that the database has applied.
    #[error(
        "{}: byte {offset}: the log ends here, at entry {last}, but the database has applied entry \
         {least}. The WAL is damaged, incomplete or from another member. Nothing was changed. Run \
         `ekutl doctor` on the data directory",
        file.display()
    )]
    Short { file: PathBuf, offset: u64, last: u64, least: u64 },
}

/// A log that was opened for writing.
#[derive(Debug)]
pub struct OpenedWal {
    pub writer: Writer,
    /// The result of reading the log from the starting snapshot.
    pub summary: Summary,
    /// The segments at the time of opening, for replay. Later appends are not visible.
    ///
    /// Drop this value after the replay. It shares the segments' locks with the writer, so keeping
    /// it prevents a purge.
    pub wal: Wal,
    /// The path of the backup copy, if a torn segment was repaired.
    pub repaired: Option<PathBuf>,
}

type OpenSegments = Vec<(SegmentName, Arc<dyn Handle>)>;

fn listing(storage: &dyn Storage, folder: &Path) -> Result<Listing, disk::Error> {
    let mut segments = Vec::new();
    let mut ignored = Vec::new();
    for entry in storage.list(folder)? {
        let path = folder.join(&entry.name);
        match entry.name.to_str().and_then(SegmentName::parse) {
            Some(parsed) if !entry.is_dir => segments.push((parsed, path)),
            _ => ignored.push(path),
        }
    }
    Ok(Listing { folder: folder.to_owned(), segments, ignored })
}

/// Returns a read-only view of the segments at their current lengths.
fn images(files: &OpenSegments) -> Result<Wal, disk::Error> {
    let image = |(name, file): &(SegmentName, Arc<dyn Handle>)| {
        let window: Arc<dyn Window> = file.window(file.length()?)?;
        Ok(Segment::new(*name, Box::new(window)))
    };
    Ok(Wal::new(files.iter().map(image).collect::<Result<_, disk::Error>>()?))
}

/// Opens all segments in `folder` for reading, without locks. Returns `None` if there is no log.
pub fn open_read_only_if_exists(
    storage: &dyn Storage,
    folder: &Path,
) -> Result<Option<Wal>, OpenError> {
    if storage.kind(folder)? != Some(true) {
        return Ok(None);
    }
    let listing = listing(storage, folder)?;
    if listing.segments.is_empty() { Ok(None) } else { Ok(Some(read_only(storage, &listing)?)) }
}

/// Opens all segments for reading. Fails if there is no log, or if a segment is missing.
pub fn open_all_read_only(storage: &dyn Storage, folder: &Path) -> Result<Wal, segment::Error> {
    segments_from(storage, folder, None)
}

/// Opens the segments that a replay after `index` needs. The file names determine the selection.
pub fn open_read_only_from(
    storage: &dyn Storage,
    folder: &Path,
    index: u64,
) -> Result<Wal, segment::Error> {
    segments_from(storage, folder, Some(index))
}

fn segments_from(
    storage: &dyn Storage,
    folder: &Path,
    index: Option<u64>,
) -> Result<Wal, segment::Error> {
    let mut listing = listing(storage, folder).map_err(|error| match error {
        disk::Error::Failed { source, .. } => {
            segment::Error::Folder { folder: folder.to_owned(), source }
        }
        error => error.into(),
    })?;
    let first = listing.segments.first().map_or(0, |(name, _)| name.index);
    let chosen = listing.select(index.unwrap_or(first))?;
    listing.segments.drain(..chosen.start);
    Ok(read_only(storage, &listing)?)
}

fn read_only(storage: &dyn Storage, listing: &Listing) -> Result<Wal, disk::Error> {
    let mut files = OpenSegments::new();
    for (name, path) in &listing.segments {
        files.push((*name, storage.open(path, Open::Read)?));
    }
    images(&files)
}

/// Opens the log in `folder` for a replay from `start`, and for appending.
///
/// `least` is the index of the last entry that the database has applied. If the log ends before
/// that entry, this fails and changes nothing.
pub fn open(
    storage: &Arc<dyn Storage>,
    folder: &Path,
    start: Start,
    least: u64,
    options: &Options,
) -> Result<OpenedWal, OpenError> {
    let listing = listing(&**storage, folder)?;
    let part = listing.select(start.index)?;
    let mut files = OpenSegments::new();
    for (name, path) in listing.segments.get(part).unwrap_or_default() {
        let file = storage.open(path, Open::Write)?;
        if !file.try_lock(Lock::Segment)? {
            return Err(disk::Error::Locked { file: path.clone() }.into());
        }
        files.push((*name, file));
    }
    let Some((name, last)) = files.last().cloned() else {
        return Err(segment::Error::NoSegment { folder: folder.to_owned() }.into());
    };
    let length = last.length()?;

    let wal = images(&files)?;
    let mut summary = read(&wal, start)?;
    let in_last = |at: Position| at.segment + 1 == files.len();
    // A crash can tear only the last segment. Damage in an earlier segment is an error, because
    // acknowledged records follow it.
    if let Some(torn) = summary.torn.as_ref().filter(|torn| !in_last(torn.at)) {
        return Err(unreadable(&wal, torn.at, torn.message()));
    }
    let last_index = |summary: &Summary| summary.last_index.unwrap_or(0).max(start.index);
    if last_index(&summary) < least {
        let at = summary.end;
        let last = last_index(&summary);
        let file = wal.path(at.segment).to_owned();
        return Err(OpenError::Short { file, offset: at.offset, last, least });
    }
    let mut end = if in_last(summary.end) { summary.end.offset } else { 0 };
    // A last segment without a valid record gets a new header below. The header copies the
    // metadata of an earlier segment, so fail if no segment has metadata.
    let lacks_header = end == 0;
    if lacks_header && summary.metadata_bytes.is_none() {
        let at = Position { segment: files.len() - 1, offset: 0 };
        return Err(unreadable(&wal, at, "the segment has no header".to_owned()));
    }
    let mut repaired = None;
    // An interrupted write can also leave data after a length field of 0. The repair saves a copy
    // of that data before removing it.
    if summary.torn.is_some() || !is_zero(&*last, end, length)? {
        if let Some(finding) = corrupt_tail(&images(&vec![(name, last.clone())])?) {
            let problem = format!(
                "{}. Truncating the WAL here could lose acknowledged writes, so nothing was \
                 changed. Run `ekutl doctor` on the data directory",
                finding.fault
            );
            let file = finding.file;
            let offset = finding.offset.unwrap_or(end);
            return Err(OpenError::Unreadable { file, offset, problem });
        }
        repaired = Some(repair(&**storage, &last, end)?);
        summary = read(&images(&files)?, start)?;
        if let Some(torn) = &summary.torn {
            return Err(unreadable(&wal, torn.at, torn.message()));
        }
    }
    let mut encoder = Encoder {
        release: options.release,
        segment_bytes: options.segment_bytes,
        metadata: summary.metadata_bytes.clone(),
        crc: summary.crc,
        state: summary.hard_state,
        last_index: last_index(&summary),
        overridden_to: summary.overridden_to,
        segment: name,
        offset: 0,
    };
    if lacks_header {
        // Restore the missing header. Without it, the log becomes unreadable once the older
        // segments are purged. etcd does not make this repair.
        let mut header = Vec::new();
        encoder.encode_header(&mut header);
        last.write_at(&header, 0)?;
        end = header.len() as u64;
    }
    encoder.offset = end;
    rewrite_and_sync(&*last, end, length.max(options.segment_bytes))?;
    // Sync the WAL directory and its ancestors, because the previous writer may have crashed before
    // it did.
    storage.sync_dir(folder)?;
    storage.sync_above(folder, SYNCED_ANCESTORS)?;
    for path in &listing.ignored {
        if matches!(path.file_name().and_then(|name| name.to_str()), Some("0.tmp" | "1.tmp")) {
            storage.remove_all(path)?;
        }
    }

    let wal = images(&files)?;
    let appender = Appender::new(storage.clone(), folder, files, end, options)?;
    Ok(OpenedWal { writer: Writer::new(encoder, appender), summary, wal, repaired })
}

fn unreadable(wal: &Wal, at: Position, problem: String) -> OpenError {
    OpenError::Unreadable { file: wal.path(at.segment).to_owned(), offset: at.offset, problem }
}

fn read(wal: &Wal, start: Start) -> Result<Summary, OpenError> {
    read_all(wal, start).map_err(|error| {
        let (at, problem) = error.message(start);
        unreadable(wal, at, problem)
    })
}

fn is_zero(file: &dyn Handle, from: u64, to: u64) -> Result<bool, disk::Error> {
    let mut zero = true;
    for_each_chunk(file, from, to, |chunk, _| {
        zero &= disk::is_zero(chunk);
        Ok(())
    })?;
    Ok(zero)
}

/// Rewrites the first `end` bytes of the last segment, preallocates the rest, and syncs the file.
fn rewrite_and_sync(last: &dyn Handle, end: u64, length: u64) -> Result<(), disk::Error> {
    for_each_chunk(last, 0, end, |chunk, at| last.write_at(chunk, at))?;
    match last.allocate(length) {
        // Preallocation only makes appends faster, so a full disk is not an error here.
        Err(disk::Error::Failed { source, .. })
            if source.kind() == std::io::ErrorKind::StorageFull => {}
        outcome => outcome?,
    }
    last.sync_all()
}
