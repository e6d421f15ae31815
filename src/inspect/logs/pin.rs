//! Fixes the end of a WAL that a server may be writing, so that every pass reads the same bytes.
//!
//! ```text
//!  last segment   | record | record | rec 00 00 00 ..    when it is pinned
//!                 | record | record | record | rec ..    a moment later
//!  pinned         | record | record | 00 00 00 00 ..     in every pass
//! ```
//!
//! A server only appends, so the bytes before the last nonzero one are final. The rest of the
//! segment reads as zeros. While a server has the log open, an incomplete last record is a write in
//! progress, and reads as zeros too. The log of a stopped member reads exactly as it is stored.

use std::borrow::Cow;
use std::path::Path;
use std::sync::Arc;

use crate::base::disk::{self, Image, is_zero};
use crate::format::wal::{Cursor, Segment, SegmentName, Wal};

/// The number of bytes that one step of the search for the end reads.
const CHUNK_BYTES: u64 = 256 * 1024;
const BLOCK_BYTES: usize = 4096;

/// Returns the log as it is now, and whether it is being written.
///
/// `is_in_use` says that the caller already knows of a server.
pub(crate) fn pin(wal: Wal, is_in_use: bool) -> (Wal, bool) {
    let is_locked = is_in_use || has_writer(&wal);
    let mut segments = wal.into_segments();
    let Some(last) = segments.pop() else { return (Wal::new(segments), is_locked) };
    let name = last.name;
    let file = Arc::<dyn Image>::from(last.into_image());
    let length = file.len();
    // The pass that reaches an unreadable byte reports it.
    let end = end_of_data(&*file).unwrap_or(length);
    let is_live = is_locked || has_grown(&*file, end);
    let mut prefix = Prefix { file, end, length };
    if is_live && let Some(end) = end_of_records(name, prefix.clone()) {
        // A file that is growing can end inside a length field.
        prefix.length = end.max(length - length % 8);
        prefix.end = end;
    }
    segments.push(Segment::new(name, Box::new(prefix)));
    (Wal::new(segments), is_live)
}

/// Returns whether a server holds the lock of the log.
pub(crate) fn has_writer(wal: &Wal) -> bool {
    // etcd briefly unlocks a segment that it has just created, but not the one before it.
    wal.segments().iter().rev().take(2).any(|segment| {
        disk::open_read_only(segment.path()).is_ok_and(|file| file.has_segment_writer())
    })
}

/// Notices a writer whose lock is not visible, as on a network filesystem.
fn has_grown(file: &dyn Image, end: u64) -> bool {
    let next = usize::try_from(file.len() - end).map_or(BLOCK_BYTES, |left| left.min(BLOCK_BYTES));
    file.bytes(end, next).is_ok_and(|bytes| !is_zero(&bytes))
        || file.path().metadata().is_ok_and(|now| now.is_file() && now.len() > file.len())
}

/// Returns the offset after the last nonzero byte.
fn end_of_data(file: &dyn Image) -> Result<u64, disk::Error> {
    let mut end = file.len();
    while end > 0 {
        let start = end.saturating_sub(CHUNK_BYTES);
        if is_hole(file, start, end) {
            end = start_of_hole(file, end).min(start);
            continue;
        }
        let bytes = file.bytes(start, (end - start) as usize)?;
        for block in bytes.rchunks(BLOCK_BYTES) {
            if !is_zero(block) {
                return Ok(end - block.iter().rev().take_while(|byte| **byte == 0).count() as u64);
            }
            end -= block.len() as u64;
        }
    }
    Ok(0)
}

fn is_hole(file: &dyn Image, start: u64, end: u64) -> bool {
    file.data_from(start).is_none_or(|data| data >= end)
}

/// Finds by bisection where the hole before `end` starts.
fn start_of_hole(file: &dyn Image, end: u64) -> u64 {
    let (mut low, mut high) = (0, end);
    while low < high {
        let middle = low.midpoint(high);
        if is_hole(file, middle, end) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    high
}

/// Returns the offset after the last record that has a valid checksum.
fn end_of_records(name: SegmentName, segment: Prefix) -> Option<u64> {
    let wal = Wal::new(vec![Segment::new(name, Box::new(segment))]);
    let mut cursor = Cursor::looking_ahead(&wal);
    let mut end = None;
    while let Some(event) = cursor.next() {
        if let Ok(located) = event
            && located.checked
        {
            end = Some(located.at.offset + located.length);
        }
    }
    end
}

/// The first `end` bytes of a file, followed by zeros up to `length`.
#[derive(Clone)]
struct Prefix {
    file: Arc<dyn Image>,
    end: u64,
    length: u64,
}

impl Image for Prefix {
    fn path(&self) -> &Path {
        self.file.path()
    }

    fn len(&self) -> u64 {
        self.length
    }

    fn bytes(&self, offset: u64, length: usize) -> Result<Cow<'_, [u8]>, disk::Error> {
        let wanted = length as u64;
        if offset.saturating_add(wanted) > self.length {
            let file = self.path().to_owned();
            return Err(disk::Error::PastEnd { file, length: self.length, offset, wanted });
        }
        let stored = self.end.saturating_sub(offset).min(wanted) as usize;
        let mut bytes = self.file.bytes(offset, stored)?;
        if stored < length {
            bytes.to_mut().resize(length, 0);
        }
        Ok(bytes)
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        self.file.data_from(offset).filter(|data| *data < self.end)
    }

    fn forget(&self, offset: u64, length: u64) {
        self.file.forget(offset, length);
    }
}

#[cfg(test)]
mod tests;
