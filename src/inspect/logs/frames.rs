//! Lists the frames of each segment, and the bytes that follow them.

use super::{BreakKind, Log, Position, Record, RecordKind};
use crate::format::wal::{Cursor, FrameLength};

/// The result of comparing a record's CRC with the running checksum.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CrcCheck {
    Matches,
    Differs {
        expected: u32,
    },
    /// The record or the one before it is missing, so there is nothing to compare.
    Unknown,
}

#[derive(Debug)]
pub(crate) struct StoredFrame<'a> {
    pub(crate) at: Position,
    pub(crate) size: FrameLength,
    /// `None` if the frame holds no valid record.
    pub(crate) record: Option<Record<'a>>,
    pub(crate) check: CrcCheck,
}

/// What follows the last frame of a segment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Remainder {
    Nothing,
    Zeros,
    /// A length field of 0, and then other bytes that hold no frame.
    Ignored,
    /// A frame that is incomplete or cannot be read.
    Broken,
}

#[derive(Debug)]
pub(crate) enum FrameEvent<'a> {
    SegmentStart(Position),
    Frame(StoredFrame<'a>),
    /// No complete frame starts here. [`Log::survey`] says why.
    Gap(Position),
    /// The position is the end of the last frame.
    SegmentEnd(Position, Remainder),
}

impl Log {
    /// Like [`Log::each`], but reports the framing, and also the segments that have no frame.
    pub(crate) fn each_frame<E>(
        &self,
        mut each: impl FnMut(FrameEvent<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        let segments = self.wal.segments().len();
        let mut cursor = Cursor::looking_ahead(&self.wal);
        let mut end = Position::default();
        let mut is_broken = false;
        let mut has_chain = false;
        let mut expected = None;
        each(FrameEvent::SegmentStart(end))?;
        loop {
            let next = cursor.next_with_frame();
            let at = match &next {
                Some((_, Ok(located))) => located.at,
                Some((_, Err(stop))) => stop.at,
                None => Position { segment: segments, offset: 0 },
            };
            while end.segment < at.segment {
                let rest = if is_broken { Remainder::Broken } else { self.remainder(end) };
                each(FrameEvent::SegmentEnd(end, rest))?;
                end = Position { segment: end.segment + 1, offset: 0 };
                is_broken = false;
                if end.segment < segments {
                    each(FrameEvent::SegmentStart(end))?;
                }
            }
            let Some((size, event)) = next else { return Ok(()) };
            let frame = match (size, event.map_err(|stop| stop.kind)) {
                // The record itself is the next event.
                (_, Err(BreakKind::Crc { computed, .. } | BreakKind::Chain { computed, .. })) => {
                    expected = Some(computed);
                    continue;
                }
                (Some(size), Ok(located)) => {
                    let record = located.record;
                    // The cursor accepts any crc record if it has seen no earlier checksum.
                    let is_seed = record.kind == RecordKind::Crc && record.crc != 0 && !has_chain;
                    let check = match expected.take() {
                        Some(expected) => CrcCheck::Differs { expected },
                        None if located.checked && !is_seed => CrcCheck::Matches,
                        None => CrcCheck::Unknown,
                    };
                    end.offset = at.offset + size.length();
                    StoredFrame { at, size, record: Some(record), check }
                }
                (Some(size), Err(BreakKind::NotARecord { next_frame, .. })) => {
                    end.offset = next_frame.unwrap_or(at.offset + size.length());
                    StoredFrame { at, size, record: None, check: CrcCheck::Unknown }
                }
                _ => {
                    is_broken = true;
                    has_chain = false;
                    each(FrameEvent::Gap(at))?;
                    continue;
                }
            };
            is_broken = false;
            has_chain = frame.record.is_some();
            each(FrameEvent::Frame(frame))?;
        }
    }

    fn remainder(&self, end: Position) -> Remainder {
        if end.offset >= self.file_length(end) {
            return Remainder::Nothing;
        }
        match Cursor::unchecked(&self.wal, end).has_only_zeros_left() {
            Ok(true) => Remainder::Zeros,
            Ok(false) => Remainder::Ignored,
            Err(_) => Remainder::Broken,
        }
    }
}
