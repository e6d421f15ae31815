//! Walks the records of a log and verifies their running checksum.
//!
//! ```text
//!  segment 0   [crc: v0] [metadata: v1] [entry: v2] ... [entry: vn]
//!  segment 1   [crc: vn] [metadata: v(n+1)] ...
//!
//!  Each record stores the running checksum. v0 is 0, and each later value is the CRC-32C of the
//!  record's data, seeded with the previous value. A crc record repeats the previous value.
//! ```
//!
//! A crc record must match the running checksum. While the running checksum is still 0, any crc
//! record is accepted, because the earlier segments may have been purged.
//!
//! Anything unreadable is reported as a [`Break`], and the walk continues if it can. A record with
//! a wrong checksum yields a break and then the record, marked as unchecked. After damage, a cursor
//! with look-ahead ([`Cursor::looking_ahead`]) searches for the next bytes that look like a frame,
//! and resumes there.

use std::borrow::Cow;
use std::ops::Range;

use crate::base::disk;
use crate::pb::wire::{Bad, What};

use super::frame::{
    FrameLength, LENGTH_FIELD_BYTES, Record, RecordKind, decode_unframed, plausible,
};
use super::segment::{Segment, Wal};
use crate::base::disk::{first_not_zero, is_zero};

/// A position in a log: an index into [`Wal::segments`], and a byte offset in that segment.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    pub segment: usize,
    pub offset: u64,
}

/// A record and its position.
#[derive(Debug, Clone, Copy)]
pub struct Located<'a> {
    /// The position of the frame's length field.
    pub at: Position,
    /// The length of the whole frame in bytes.
    pub length: u64,
    pub record: Record<'a>,
    /// Whether the checksum was verified. A crc record counts as verified if it matches the running
    /// checksum, or if there is no earlier checksum to compare it with.
    pub checked: bool,
    /// Whether the record follows a length field of 0, so that etcd would not read it.
    pub hidden: bool,
}

/// A record, or a point at which the log is unreadable.
pub type Event<'a> = Result<Located<'a>, Break>;

/// A point at which the log is unreadable or fails a checksum.
#[derive(Debug)]
pub struct Break {
    /// The position at which the frame starts, or should start.
    pub at: Position,
    pub kind: BreakKind,
}

/// The cause of a [`Break`].
///
/// A `torn` field is set if the damage looks like an interrupted write: the record is in the last
/// segment, and all of its bytes in some 512-byte sector are zero. The value is the offset of those
/// zeros. etcd treats such a record as the end of the log.
#[derive(Debug)]
pub enum BreakKind {
    /// The file ends inside a length field.
    CutLength { left: u64 },
    /// The frame extends past the end of the file.
    CutRecord {
        record: u64,
        padding: u64,
        file_length: u64,
        /// Whether the length field and the start of the record look like etcd's output.
        canonical: bool,
        /// The offset of the next frame found in this file, where the walk resumes.
        next_frame: Option<u64>,
    },
    /// The frame does not contain a valid `walpb.Record`.
    ///
    /// With look-ahead, `next_frame` is set if only the frame's length is wrong and the record
    /// itself is intact. The walk then resumes after that record.
    NotARecord { bad: Bad, torn: Option<u64>, next_frame: Option<u64> },
    /// The record fails its checksum. The record itself is the next event.
    Crc { kind: RecordKind, stored: u32, computed: u32, torn: Option<u64> },
    /// A crc record does not match the running checksum.
    Chain { stored: u32, computed: u32 },
    /// A length field of 0 ends the segment, but more frames follow, and the walk resumes at them.
    /// Only a cursor with look-ahead reports this break. `torn` is true if this is the last segment
    /// and the zeros continue to the end of the length field's sector.
    Hidden { next_frame: u64, torn: bool },
    /// A large frame overlaps a hole in a sparse file. The frame is not read.
    Hollow { record: u64 },
    /// A read failed. The walk continues with the next segment.
    Disk(disk::Error),
}

impl Break {
    /// Returns whether etcd, in read-only mode, treats this break as end of data, not as an error.
    pub fn ends_quietly(&self) -> bool {
        match &self.kind {
            BreakKind::CutLength { .. } | BreakKind::CutRecord { .. } => true,
            // etcd treats a record that ends inside a field as an unexpected EOF, in any segment.
            BreakKind::NotARecord { bad, torn, .. } => torn.is_some() || bad.what == What::Ends,
            BreakKind::Crc { torn, .. } => torn.is_some(),
            BreakKind::Hidden { .. } => true,
            BreakKind::Chain { .. } | BreakKind::Hollow { .. } | BreakKind::Disk(_) => false,
        }
    }

    /// Returns whether the record looks partly written. A crash explains that only in the last segment.
    pub(crate) fn is_partial_record(&self) -> bool {
        matches!(
            self.kind,
            BreakKind::CutLength { .. }
                | BreakKind::CutRecord { canonical: true, next_frame: None, .. }
                | BreakKind::NotARecord { torn: Some(_), next_frame: None, .. }
                | BreakKind::Crc { torn: Some(_), .. }
        )
    }

    /// Returns whether etcd, in read-only mode, treats this break as the end of the whole log.
    ///
    /// This is false for a length field of 0, which only ends its segment, and for a break that
    /// etcd reports as an error.
    pub fn ends_reading(&self) -> bool {
        self.ends_quietly() && !matches!(self.kind, BreakKind::Hidden { .. })
    }
}

#[derive(Debug, Clone, Copy)]
enum Chain {
    Value(u32),
    /// The stored and the computed checksum after a mismatch. The damage may be in the data or in
    /// the stored checksum, so the next record's checksum may continue from either value.
    Either(u32, u32),
    /// The value is unknown, because records were lost.
    Unknown,
    /// The cursor does not verify checksums.
    Ignored,
}

/// A decoded record that does not borrow from the window.
struct Decoded {
    kind: RecordKind,
    crc: u32,
    /// The place of the data within the record.
    data: Option<Range<usize>>,
}

impl Decoded {
    /// `body` must start with the bytes that `record` was decoded from.
    fn new(record: &Record<'_>, body: &[u8]) -> Self {
        let place = |data: &[u8]| {
            let start = data.as_ptr().addr() - body.as_ptr().addr();
            start..start + data.len()
        };
        Self { kind: record.kind, crc: record.crc, data: record.data.map(place) }
    }
}

/// A cached range of a segment. The bytes are borrowed if the file is mapped, and copied otherwise.
struct Window<'a> {
    /// The segment that the bytes come from, or `None` if the window is empty.
    segment: Option<&'a Segment>,
    start: u64,
    bytes: Cow<'a, [u8]>,
}

/// A window doubles between these sizes, so a cursor that reads one record copies little.
const MIN_WINDOW_BYTES: u64 = 8 * 1024;
const MAX_WINDOW_BYTES: u64 = 256 * 1024;

impl<'a> Window<'a> {
    const EMPTY: Self = Self { segment: None, start: 0, bytes: Cow::Borrowed(&[]) };

    /// Empties the window and releases its mapped pages. Otherwise the pages of a large log would
    /// stay resident, and could use more memory than the rest of the server.
    fn release(&mut self) {
        let Self { segment, start, bytes } = std::mem::replace(self, Self::EMPTY);
        if let Some(segment) = segment {
            // Start at offset 0, because a page fault in the window can map earlier pages again.
            segment.image().forget(0, start + bytes.len() as u64);
        }
    }

    fn covers(&self, offset: u64, length: u64) -> bool {
        let end = self.start + self.bytes.len() as u64;
        offset >= self.start && offset.checked_add(length).is_some_and(|want| want <= end)
    }

    /// Returns `length` bytes at `offset`. The range must be inside the file.
    #[inline]
    fn get(
        &mut self,
        segment: &'a Segment,
        offset: u64,
        length: u64,
    ) -> Result<&[u8], disk::Error> {
        if !self.covers(offset, length) {
            self.load(segment, offset, length)?;
        }
        Ok(self.loaded(offset, length))
    }

    /// Returns a range that the window covers.
    #[inline]
    fn loaded(&self, offset: u64, length: u64) -> &[u8] {
        let start = usize::try_from(offset - self.start).unwrap_or(usize::MAX);
        let length = usize::try_from(length).unwrap_or(usize::MAX);
        self.bytes.get(start..).and_then(|rest| rest.get(..length)).unwrap_or_default()
    }

    #[cold]
    fn load(&mut self, segment: &'a Segment, offset: u64, length: u64) -> Result<(), disk::Error> {
        let left = segment.image().len().saturating_sub(offset);
        let size = (2 * self.bytes.len() as u64).clamp(MIN_WINDOW_BYTES, MAX_WINDOW_BYTES);
        let wanted = usize::try_from(length.max(size.min(left))).unwrap_or(usize::MAX);
        // Free the old buffer first, so that only one is allocated at a time.
        self.release();
        self.bytes = segment.image().bytes(offset, wanted)?;
        (self.segment, self.start) = (Some(segment), offset);
        Ok(())
    }
}

/// Reads the records of a log in order.
///
/// This is not an [`Iterator`], because each record borrows from the cursor's buffer. Use
/// `while let Some(event) = cursor.next() { .. }`.
pub struct Cursor<'a> {
    wal: &'a Wal,
    window: Window<'a>,
    at: Position,
    /// The index of the first segment that the cursor does not read.
    end: usize,
    chain: Chain,
    look_ahead: bool,
    hidden: bool,
    /// A frame whose checksum mismatch was just reported. Its record is the next event.
    pending: Option<(FrameLength, Decoded)>,
}

impl<'a> Cursor<'a> {
    /// Creates a cursor that reads what etcd reads. A length field of 0 ends a segment.
    pub fn new(wal: &'a Wal) -> Self {
        let end = wal.segments().len();
        Self {
            wal,
            window: Window::EMPTY,
            at: Position::default(),
            end,
            chain: Chain::Value(0),
            look_ahead: false,
            hidden: false,
            pending: None,
        }
    }

    /// Creates a cursor that also searches for frames after a length field that is 0 or too large.
    pub fn looking_ahead(wal: &'a Wal) -> Self {
        Self { look_ahead: true, ..Self::new(wal) }
    }

    /// Creates a cursor that starts at the frame at `at` and skips checksums. Use it to reread
    /// records that were already verified.
    pub fn unchecked(wal: &'a Wal, at: Position) -> Self {
        Self { at, chain: Chain::Ignored, ..Self::new(wal) }
    }

    /// Moves an unchecked cursor to the frame at `at`.
    pub(super) fn seek(&mut self, at: Position) {
        // After a long move, start with a small window again. A large one would read mostly records
        // that the caller skips.
        let end = self.window.start + self.window.bytes.len() as u64;
        if at.segment != self.at.segment || at.offset > end + MIN_WINDOW_BYTES {
            self.window.release();
        }
        self.at = at;
    }

    /// Returns the position at which the next frame should start.
    pub fn position(&self) -> Position {
        self.at
    }

    fn segment(&self) -> Option<&'a Segment> {
        if self.at.segment >= self.end { None } else { self.wal.segments().get(self.at.segment) }
    }

    fn next_segment(&mut self) {
        self.at = Position { segment: self.at.segment + 1, offset: 0 };
        self.window.release();
        self.hidden = false;
    }

    fn stop_at(&self, kind: BreakKind) -> Break {
        Break { at: self.at, kind }
    }

    /// Returns the next record or break, or `None` at the end of the log.
    #[expect(clippy::should_implement_trait, reason = "the result borrows from the cursor")]
    pub fn next(&mut self) -> Option<Event<'_>> {
        self.next_with_frame().map(|(_, event)| event)
    }

    /// Like [`Cursor::next`], but also returns the length field if its frame is inside the file.
    #[inline]
    pub(crate) fn next_with_frame(&mut self) -> Option<(Option<FrameLength>, Event<'_>)> {
        if let Some((frame, record)) = self.pending.take() {
            return Some((Some(frame), Ok(self.emit(frame, record, false))));
        }
        let (segment, frame) = loop {
            let Some(segment) = self.segment() else {
                #[cfg(test)]
                cov_mark::hit!(wal_read_to_end);
                return None;
            };
            match self.frame(segment) {
                Ok(Some(frame)) => break (segment, frame),
                Ok(None) => self.next_segment(),
                Err(stop) => return Some((None, Err(stop))),
            }
        };
        match self.checksum(segment, frame) {
            Ok((record, checked)) => Some((Some(frame), Ok(self.emit(frame, record, checked)))),
            Err(stop) => Some((Some(frame), Err(stop))),
        }
    }

    /// Returns whether the rest of the current segment is all zeros.
    pub(crate) fn has_only_zeros_left(&mut self) -> Result<bool, disk::Error> {
        let Some(segment) = self.segment() else { return Ok(true) };
        Ok(self.first_data(segment, self.at.offset)?.is_none())
    }

    /// Decodes the next length field, and checks that the frame fits in the file. Returns `None` at
    /// the end of the segment.
    fn frame(&mut self, segment: &'a Segment) -> Result<Option<FrameLength>, Break> {
        let at = self.at;
        let file_length = segment.image().len();
        let left = file_length.saturating_sub(at.offset);
        if left == 0 {
            return Ok(None);
        }
        if left < LENGTH_FIELD_BYTES {
            self.skip_segment();
            return Err(Break { at, kind: BreakKind::CutLength { left } });
        }
        let field = match self.window.get(segment, at.offset, LENGTH_FIELD_BYTES) {
            Ok(bytes) => u64_le(bytes),
            Err(error) => return Err(self.disk(error)),
        };
        let Some(frame) = FrameLength::decode(field) else {
            return self.zero_length(segment).map(|()| None);
        };
        if frame.length() > left {
            let canonical = frame.is_canonical(field) && self.starts_like_a_record(segment);
            let next_frame = self.resume(segment, at.offset + LENGTH_FIELD_BYTES);
            if next_frame.is_none() {
                self.skip_segment();
            }
            let (record, padding) = (frame.record, frame.padding);
            let kind = BreakKind::CutRecord { record, padding, file_length, canonical, next_frame };
            return Err(Break { at, kind });
        }
        if disk::has_large_hole(segment.image(), at.offset, frame.length()) {
            if self.resume(segment, at.offset + LENGTH_FIELD_BYTES).is_none() {
                self.skip_segment();
            }
            return Err(Break { at, kind: BreakKind::Hollow { record: frame.record } });
        }
        Ok(Some(frame))
    }

    /// Handles a length field of 0. With look-ahead, searches for frames after it.
    fn zero_length(&mut self, segment: &'a Segment) -> Result<(), Break> {
        let at = self.at;
        if !self.look_ahead {
            return Ok(());
        }
        let data = match self.first_data(segment, at.offset) {
            Ok(Some(data)) => data,
            Ok(None) => return Ok(()),
            Err(error) => return Err(self.disk(error)),
        };
        // Round down to the frame alignment, because a length field can begin with zero bytes.
        let Some(next_frame) = self.resume(segment, data - data % 8) else { return Ok(()) };
        self.hidden = true;
        let torn = self.is_last() && data >= sector_end(at.offset);
        Err(Break { at, kind: BreakKind::Hidden { next_frame, torn } })
    }

    fn first_data(
        &mut self,
        segment: &'a Segment,
        offset: u64,
    ) -> Result<Option<u64>, disk::Error> {
        let length = segment.image().len();
        let mut at = offset;
        while at < length {
            let Some(data) = segment.image().data_from(at) else { return Ok(None) };
            at = data;
            let part = MAX_WINDOW_BYTES.min(length.saturating_sub(at));
            let bytes = self.window.get(segment, at, part)?;
            if let Some(index) = first_not_zero(bytes) {
                return Ok(Some(at + index as u64));
            }
            at += part;
        }
        Ok(None)
    }

    /// With look-ahead, moves to the next plausible frame from `offset`, and returns its offset.
    fn resume(&mut self, segment: &'a Segment, offset: u64) -> Option<u64> {
        if !self.look_ahead {
            return None;
        }
        let found = self.find_frame(segment, offset).ok().flatten()?;
        self.at.offset = found;
        self.chain = Chain::Unknown;
        Some(found)
    }

    /// Finds the first 8-byte-aligned offset, at or after `offset`, that holds a plausible frame.
    /// The frame must be followed by another frame, a length field of 0 or the end of the file.
    fn find_frame(
        &mut self,
        segment: &'a Segment,
        offset: u64,
    ) -> Result<Option<u64>, disk::Error> {
        /// The size of the length field and of the record's fields before its data.
        const PEEK_BYTES: u64 = 8 + 2 + 6 + 11;
        let length = segment.image().len();
        let peek_len = |at: u64| PEEK_BYTES.min(length.saturating_sub(at));
        let mut at = offset.next_multiple_of(8);
        let mut next_hole_check = 0;
        while at + LENGTH_FIELD_BYTES < length {
            if at >= next_hole_check {
                // Skip holes, which contain no frames.
                let Some(data) = segment.image().data_from(at) else { break };
                at = at.max(data - data % 8);
                next_hole_check = at.saturating_add(MAX_WINDOW_BYTES);
                continue;
            }
            let prefix = self.window.get(segment, at, peek_len(at))?;
            if let Some((frame, _)) = plausible(prefix, length - at) {
                let next = at + frame.length();
                // Read without moving the window, because `next` may be far from the scan position.
                let prefix =
                    segment.image().bytes(next, usize::try_from(peek_len(next)).unwrap_or(0))?;
                let ends = prefix.is_empty() || prefix.first_chunk() == Some(&[0; 8]);
                if ends || plausible(&prefix, length - next).is_some() {
                    return Ok(Some(at));
                }
            }
            at += 8;
        }
        Ok(None)
    }

    /// Returns whether the bytes after the current length field look like the start of a record.
    /// Also accepts zeros if the length field is at the end of a sector, because a crash may have
    /// left the next sector unwritten.
    fn starts_like_a_record(&mut self, segment: &'a Segment) -> bool {
        let offset = self.at.offset;
        let left = segment.image().len() - offset;
        let Ok(bytes) = self.window.get(segment, offset, left.min(LENGTH_FIELD_BYTES + 3)) else {
            return false;
        };
        let prefix = bytes.get(8..).unwrap_or_default();
        if sector_end(offset) == offset + LENGTH_FIELD_BYTES && prefix.iter().all(|byte| *byte == 0)
        {
            return true;
        }
        let want = [0x08, 0, 0x10];
        let is = |(&byte, want)| byte == want || (want == 0 && (1..=5).contains(&byte));
        prefix.iter().zip(want).all(is)
    }

    fn skip_segment(&mut self) {
        self.next_segment();
        self.chain = Chain::Unknown;
    }

    fn disk(&mut self, error: disk::Error) -> Break {
        let stop = self.stop_at(BreakKind::Disk(error));
        self.skip_segment();
        stop
    }

    fn is_last(&self) -> bool {
        self.at.segment + 1 == self.end
    }

    /// Verifies the record's checksum and advances the running value. Returns the record, and whether
    /// the checksum could be compared. The frame must be inside the file.
    fn checksum(
        &mut self,
        segment: &'a Segment,
        frame: FrameLength,
    ) -> Result<(Decoded, bool), Break> {
        let at = self.at;
        let is_last = self.is_last();
        let body = match self.window.get(
            segment,
            at.offset + LENGTH_FIELD_BYTES,
            frame.record + frame.padding,
        ) {
            Ok(body) => body,
            Err(error) => return Err(self.disk(error)),
        };
        let torn =
            || if is_last { empty_sector(body, at.offset + LENGTH_FIELD_BYTES) } else { None };
        let record = body.get(..usize::try_from(frame.record).unwrap_or(usize::MAX));
        let record = match Record::decode(record.unwrap_or_default()) {
            Ok(record) => record,
            Err(bad) => {
                let whole = if self.look_ahead { decode_unframed(body) } else { None };
                let whole = whole.filter(|(record, _)| match self.chain {
                    Chain::Value(value) => {
                        crc32c::crc32c_append(value, record.data()) == record.crc
                    }
                    _ => false,
                });
                let torn = torn();
                let mut next_frame = None;
                if let Some((record, length)) = whole {
                    let padded = length.next_multiple_of(LENGTH_FIELD_BYTES);
                    self.at.offset = at.offset + LENGTH_FIELD_BYTES + padded;
                    self.chain = Chain::Value(record.crc);
                    next_frame = Some(self.at.offset);
                } else {
                    self.at.offset = at.offset + frame.length();
                    self.chain = Chain::Unknown;
                }
                return Err(Break { at, kind: BreakKind::NotARecord { bad, torn, next_frame } });
            }
        };
        let stored = record.crc;
        let (next, outcome) = if record.kind == RecordKind::Crc {
            let outcome = match self.chain {
                Chain::Value(0) | Chain::Unknown | Chain::Ignored => Ok(true),
                Chain::Value(value) if value == stored => Ok(true),
                Chain::Either(one, other) if one == stored || other == stored => Ok(true),
                Chain::Value(computed) | Chain::Either(computed, _) => {
                    Err(BreakKind::Chain { stored, computed })
                }
            };
            let ignored = matches!(self.chain, Chain::Ignored);
            (if ignored { Chain::Ignored } else { Chain::Value(stored) }, outcome)
        } else if let Chain::Ignored = self.chain {
            (Chain::Ignored, Ok(false))
        } else {
            let from = |value: u32| crc32c::crc32c_append(value, record.data());
            match self.chain {
                Chain::Unknown | Chain::Ignored => (Chain::Value(stored), Ok(false)),
                Chain::Value(value) if from(value) == stored => (Chain::Value(stored), Ok(true)),
                Chain::Either(one, other) if from(one) == stored || from(other) == stored => {
                    (Chain::Value(stored), Ok(true))
                }
                Chain::Value(value) | Chain::Either(value, _) => {
                    let computed = from(value);
                    let kind = record.kind;
                    let mismatch = BreakKind::Crc { kind, stored, computed, torn: torn() };
                    (Chain::Either(stored, computed), Err(mismatch))
                }
            }
        };
        self.chain = next;
        let record = Decoded::new(&record, body);
        match outcome {
            Ok(checked) => Ok((record, checked)),
            Err(kind) => {
                self.pending = Some((frame, record));
                Err(Break { at, kind })
            }
        }
    }

    /// Returns the record that [`Self::checksum`] has just read, and moves past it.
    #[inline]
    fn emit(
        &mut self,
        frame: FrameLength,
        Decoded { kind, crc, data }: Decoded,
        checked: bool,
    ) -> Located<'_> {
        let at = self.at;
        let hidden = self.hidden;
        let length = frame.length();
        self.at.offset += length;
        let body = self.window.loaded(at.offset + LENGTH_FIELD_BYTES, frame.record);
        let record = Record { kind, crc, data: data.and_then(|data| body.get(data)) };
        Located { at, length, record, checked, hidden }
    }
}

fn u64_le(bytes: &[u8]) -> u64 {
    bytes.first_chunk().map_or(0, |bytes| u64::from_le_bytes(*bytes))
}

/// Returns the first multiple of 512 above `offset`.
fn sector_end(offset: u64) -> u64 {
    (offset / SECTOR + 1) * SECTOR
}

/// The unit that a disk writes atomically.
const SECTOR: u64 = 512;

/// Splits `body` at sector boundaries, and returns the file offset of the first part that is all
/// zeros. `offset` is the file offset of `body`.
fn empty_sector(mut body: &[u8], mut offset: u64) -> Option<u64> {
    while !body.is_empty() {
        let whole = usize::try_from(sector_end(offset) - offset).unwrap_or(usize::MAX);
        let (part, rest) = body.split_at(whole.min(body.len()));
        if is_zero(part) {
            return Some(offset);
        }
        body = rest;
        offset += part.len() as u64;
    }
    None
}
