//! Works out which entries a server would replay after a snapshot, following etcd 3.6.
//!
//! ```text
//!  written    1 2 3 4 5 6 | 4 5 | 5          three leaders, one log
//!  overwritten      x x x     x              an entry overwrites its index and all above
//!  the log    1 2 3         4     5
//! ```
//!
//! Entries at or below the starting snapshot are skipped. An entry with a repeated index overwrites
//! the earlier entry and all that follow it. A gap is an error. The entries that remain are called
//! live.
//!
//! The list of entries is never held in memory. [`Live`] records where the log was truncated, which
//! is enough to decide whether any given entry is live.

use std::ops::{Range, RangeInclusive};

use crate::base::disk;
use crate::pb::raftpb::HardState;
use crate::pb::wire::Bad;

use super::cursor::{Break, BreakKind, Cursor, Located, Position};
use super::frame::RecordKind;
use super::leader_snapshot::LeaderSnapshot;
use super::payload::{self, Entry, Metadata, SnapshotRecord};
use super::segment::Wal;

/// The snapshot that a reader starts from. Both fields are 0 if there is none.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Start {
    pub index: u64,
    pub term: u64,
}

/// The set of entries that later entries have not overwritten.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Live {
    start: u64,
    /// The position and the first overwritten index of each truncation. The list is sorted by
    /// position and also by index, because a new truncation removes the earlier truncations at the
    /// same or a higher index.
    truncations: Vec<(Position, u64)>,
    /// The position of each snapshot from a leader, and the indexes of the uncommitted entries that
    /// it covered. The list is sorted by position and also by index.
    covered: Vec<(Position, RangeInclusive<u64>)>,
}

impl Live {
    pub(super) fn truncate(&mut self, at: Position, index: u64) {
        while self.truncations.pop_if(|(_, earlier)| *earlier >= index).is_some() {}
        self.truncations.push((at, index));
    }

    /// Records that a snapshot from a leader covered the uncommitted entries `first..=last`.
    pub(super) fn cover(&mut self, at: Position, first: u64, last: u64) {
        if first <= last {
            self.covered.push((at, first..=last));
        }
    }

    /// Returns whether this entry was still uncommitted when a leader's snapshot covered its index.
    ///
    /// The log does not show whether the snapshot includes that entry or a different one.
    pub fn is_passed(&self, at: Position, index: u64) -> bool {
        let slot = self.covered.partition_point(|(_, range)| *range.end() < index);
        self.covered
            .get(slot)
            .is_some_and(|(position, range)| at < *position && range.contains(&index))
    }

    /// Returns whether the entry with `index` that was written at `at` is live.
    pub fn contains(&self, at: Position, index: u64) -> bool {
        let later = self.truncations.partition_point(|(position, _)| *position <= at);
        index > self.start && self.truncations.get(later).is_none_or(|(_, from)| index < *from)
    }
}

/// A summary of the log after a starting snapshot. It does not hold the entries.
#[derive(Debug, Default)]
pub struct Summary {
    pub metadata: Option<Metadata>,
    /// The encoded metadata, which a writer must repeat exactly in each new segment.
    pub metadata_bytes: Option<Vec<u8>>,
    /// The running checksum after the last record.
    pub crc: u32,
    /// The last hard state, or the default if there is none.
    pub hard_state: HardState,
    /// The number of live entries. Their indexes continue from the starting snapshot, with no gaps
    /// except those in `absent`.
    pub entries: u64,
    /// The index ranges that are missing because a leader sent a snapshot instead. Only
    /// [`read_across`] continues past such a range.
    pub absent: Vec<RangeInclusive<u64>>,
    /// The index of the last snapshot from a leader, or 0.
    base: u64,
    /// The number of live entries before that snapshot.
    entries_before_base: u64,
    /// The number of overwritten entries.
    pub overridden: u64,
    /// The highest index of an overwritten entry, or 0.
    pub overridden_to: u64,
    /// The index of the last live entry.
    pub last_index: Option<u64>,
    pub live: Live,
    /// Whether the log has a record of the starting snapshot.
    pub found_start: bool,
    /// The break that ended the log, if a crash could have caused it. See [`Break::ends_quietly`].
    pub torn: Option<Break>,
    /// The position just past the last record.
    pub end: Position,
    /// Positions from which to reread the log: each segment's start, and about one per 256 KiB.
    pub marks: Vec<Mark>,
    /// Where the first pass changed segments. Each pair holds the end of one segment's records and
    /// the next position that was read. A second pass must change segments at the same places.
    jumps: Vec<(Position, Position)>,
}

/// The result of a second pass: the position of a record that has become unreadable, or `None` if
/// the pass read every record.
pub(crate) type UnreadableRecord = Option<Position>;

/// The minimum distance in bytes between two marks in a segment.
const MARK_INTERVAL: u64 = 256 * 1024;

/// A frame from which the log can be reread.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Mark {
    pub at: Position,
    /// The index of the last live entry when this frame was written. If no entry had followed the
    /// latest snapshot yet, this is the snapshot's index.
    last: u64,
}

/// The reason that a log cannot be replayed. Each position is that of the offending record.
#[derive(Debug)]
pub enum ReadAllError {
    Break(Break),
    /// An entry leaves a gap after the previous entry.
    Gap {
        at: Position,
        index: u64,
        term: u64,
        start: Start,
        entries: u64,
    },
    /// A metadata record differs from an earlier one.
    Metadata {
        at: Position,
    },
    /// The snapshot record at the starting snapshot's index has a different term.
    SnapshotMismatch {
        at: Position,
        term: u64,
    },
    UnknownType {
        at: Position,
        kind: i64,
    },
    /// The record is intact, but its payload cannot be decoded.
    Payload {
        at: Position,
        kind: RecordKind,
        bad: Bad,
    },
}

impl ReadAllError {
    /// Returns the position of the offending record.
    pub fn position(&self) -> Position {
        match self {
            Self::Break(stop) => stop.at,
            Self::Gap { at, .. }
            | Self::Metadata { at }
            | Self::SnapshotMismatch { at, .. }
            | Self::UnknownType { at, .. }
            | Self::Payload { at, .. } => *at,
        }
    }
}

/// Reads the whole log, like a server that starts from the snapshot `start`.
pub fn read_all(wal: &Wal, start: Start) -> Result<Summary, ReadAllError> {
    SummaryReader::new(start, ReadMode::LikeServer).read(wal, |_| {})
}

/// Reads the log after `index`, and ignores the term of the snapshot record at that index.
///
/// Unlike [`read_all`], this continues past a gap that a snapshot from a leader explains.
pub fn read_across(wal: &Wal, index: u64) -> Result<Summary, ReadAllError> {
    SummaryReader::across(index).read(wal, |_| {})
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum ReadMode {
    /// Rejects every gap, and a starting snapshot with another term. See [`read_all`].
    LikeServer,
    /// See [`read_across`].
    AcrossLeaderSnapshots,
}

/// Builds a [`Summary`] from the records of a log.
pub(super) struct SummaryReader {
    start: Start,
    mode: ReadMode,
    summary: Summary,
    /// This stays empty in the mode `LikeServer`, so it then explains no gap.
    leader_snapshot: LeaderSnapshot,
    /// A gap after a snapshot record, and the snapshot's index. The gap is an error unless a later
    /// hard state commits that index.
    unconfirmed: Option<(ReadAllError, u64)>,
}

impl SummaryReader {
    fn new(start: Start, mode: ReadMode) -> Self {
        let live = Live { start: start.index, ..Live::default() };
        Self {
            start,
            mode,
            summary: Summary { live, ..Summary::default() },
            leader_snapshot: LeaderSnapshot::default(),
            unconfirmed: None,
        }
    }

    /// Reads like [`read_across`].
    pub(super) fn across(index: u64) -> Self {
        Self::new(Start { index, term: 0 }, ReadMode::AcrossLeaderSnapshots)
    }

    /// Reads the whole log, and also passes each record to `visit`.
    pub(super) fn read(
        mut self,
        wal: &Wal,
        mut visit: impl FnMut(&Located<'_>),
    ) -> Result<Summary, ReadAllError> {
        let mut cursor = Cursor::new(wal);
        while let Some(event) = cursor.next() {
            match event {
                Ok(located) => {
                    self.record(&located)?;
                    visit(&located);
                }
                Err(stop) if stop.ends_quietly() => {
                    self.summary.move_end(stop.at, 0);
                    self.summary.torn = Some(stop);
                    break;
                }
                Err(stop) => return Err(ReadAllError::Break(stop)),
            }
        }
        self.finish()
    }

    #[inline]
    pub(super) fn record(&mut self, located: &Located<'_>) -> Result<(), ReadAllError> {
        let Self { start, mode, ref mut summary, ref mut leader_snapshot, .. } = *self;
        let Located { at, record, length, .. } = *located;
        summary.crc = record.crc;
        summary.move_end(at, length);
        summary.mark(at);
        let payload = |bad| ReadAllError::Payload { at, kind: record.kind, bad };
        match record.kind {
            RecordKind::Crc => {}
            RecordKind::Metadata => match (&summary.metadata_bytes, record.data) {
                (Some(first), data) if first != data.unwrap_or_default() => {
                    return Err(ReadAllError::Metadata { at });
                }
                (None, Some(data)) => {
                    summary.metadata = Some(Metadata::decode(data).map_err(payload)?);
                    summary.metadata_bytes = Some(data.to_vec());
                }
                _ => {}
            },
            RecordKind::State => {
                let state = payload::hard_state(record.data()).map_err(payload)?;
                let last = summary.last();
                let commit = state.commit();
                if let Some(from) = leader_snapshot.take_if_committed(last, commit) {
                    summary.continue_from(at, from.index);
                }
                self.unconfirmed.take_if(|(_, index)| *index <= commit);
                summary.hard_state = state;
            }
            RecordKind::Snapshot => {
                let snapshot = SnapshotRecord::decode(record.data()).map_err(payload)?;
                if snapshot.index == start.index {
                    if mode == ReadMode::LikeServer && snapshot.term != start.term {
                        return Err(ReadAllError::SnapshotMismatch { at, term: snapshot.term });
                    }
                    summary.found_start = true;
                }
                if mode == ReadMode::AcrossLeaderSnapshots {
                    leader_snapshot.remember(summary.last(), &snapshot);
                }
            }
            RecordKind::Entry => {
                let entry = Entry::decode(record.data()).map_err(payload)?;
                if let Err(gap) = summary.add_entry(at, &entry, start) {
                    let last = summary.last();
                    let Some(from) = leader_snapshot.take_if_followed_by(last, entry.index) else {
                        return Err(gap);
                    };
                    // A snapshot from the leader explains the gap. Continue from that snapshot, and
                    // add the entry again.
                    summary.continue_from(at, from.index);
                    self.unconfirmed.get_or_insert((gap, from.index));
                    summary.add_entry(at, &entry, start)?;
                }
            }
            RecordKind::Unknown(kind) => return Err(ReadAllError::UnknownType { at, kind }),
        }
        Ok(())
    }

    pub(super) fn finish(self) -> Result<Summary, ReadAllError> {
        match self.unconfirmed {
            Some((gap, _)) => Err(gap),
            None => Ok(self.summary),
        }
    }
}

impl Summary {
    /// Returns the index of the last snapshot from a leader, or else of the starting snapshot. The
    /// log has no gaps after this index.
    pub fn base(&self) -> u64 {
        self.base.max(self.live.start)
    }

    /// Returns the index of the last live entry, or the base if no entry follows it.
    pub(super) fn last(&self) -> u64 {
        self.base() + (self.entries - self.entries_before_base)
    }

    /// Continues the log from a snapshot that was received from a leader.
    fn continue_from(&mut self, at: Position, index: u64) {
        let last = self.last();
        self.live.cover(at, self.hard_state.commit().max(self.base()).saturating_add(1), last);
        self.absent.push(last + 1..=index);
        self.base = index;
        self.entries_before_base = self.entries;
    }

    /// Visits the live entries in order. `wal` must be the log that produced this summary, because
    /// checksums are not verified again.
    pub fn each_entry<E>(
        &self,
        wal: &Wal,
        visit: impl FnMut(&Entry<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        self.each_entry_above(wal, 0, visit)
    }

    /// Visits the live entries above `index`, without reading most of the log before them.
    ///
    /// The visit ends early, without an error, if the log has become unreadable.
    pub fn each_entry_above<E>(
        &self,
        wal: &Wal,
        index: u64,
        visit: impl FnMut(&Entry<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        self.visit_above(wal, index, visit).map(drop)
    }

    /// Like [`Self::each_entry_above`], but fails if the log has become unreadable.
    pub(crate) fn try_each_entry_above<E: From<disk::Error>>(
        &self,
        wal: &Wal,
        index: u64,
        visit: impl FnMut(&Entry<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        let failed = self.visit_above(wal, index, visit)?;
        failed.map_or(Ok(()), |at| Err(reread_error(wal, at).into()))
    }

    /// Like [`Self::each_entry_above`], but returns the position of a record that has become
    /// unreadable.
    pub(crate) fn visit_above<E>(
        &self,
        wal: &Wal,
        index: u64,
        mut visit: impl FnMut(&Entry<'_>) -> Result<(), E>,
    ) -> Result<UnreadableRecord, E> {
        let Some(mark) = self.mark_below(index) else { return Ok(None) };
        self.visit_between(wal, mark.at..self.end, |entry, _| {
            if entry.index > index { visit(entry) } else { Ok(()) }
        })
    }

    /// Visits the live entries in `range`, which must start at a mark and end at a mark or at the
    /// end of the log. Returns the position of a record that has become unreadable.
    pub(crate) fn visit_between<E>(
        &self,
        wal: &Wal,
        range: Range<Position>,
        mut visit: impl FnMut(&Entry<'_>, Position) -> Result<(), E>,
    ) -> Result<UnreadableRecord, E> {
        let mut cursor = Cursor::unchecked(wal, range.start);
        while cursor.position() < range.end {
            let from = cursor.position();
            let Some(event) = cursor.next() else { return Ok(Some(from)) };
            let at = event.as_ref().map_or_else(|stop| stop.at, |located| located.at);
            // A length of zero ends a segment, so the cursor skips records that have become zeros.
            if at.segment != from.segment && !self.jumps.contains(&(from, at)) {
                return Ok(Some(from));
            }
            // Without checksums, a torn record at the end of the log could decode as an entry.
            if at >= range.end {
                break;
            }
            let Ok(located) = event else { return Ok(Some(at)) };
            if located.record.kind != RecordKind::Entry {
                continue;
            }
            let Ok(entry) = Entry::decode(located.record.data()) else {
                return Ok(Some(located.at));
            };
            if self.live.contains(located.at, entry.index) {
                visit(&entry, located.at)?;
            }
        }
        Ok(None)
    }

    /// Moves the end past the `length` bytes at `at`.
    fn move_end(&mut self, at: Position, length: u64) {
        if self.end.segment != at.segment {
            self.jumps.push((self.end, at));
        }
        self.end = Position { offset: at.offset + length, ..at };
    }

    fn mark(&mut self, at: Position) {
        let far = |Mark { at: last, .. }: &Mark| {
            last.segment != at.segment || at.offset - last.offset >= MARK_INTERVAL
        };
        if self.marks.last().is_none_or(far) {
            self.marks.push(Mark { at, last: self.last() });
        }
    }

    /// Returns the last mark that precedes every live entry above `index`.
    ///
    /// A mark qualifies if its `last` is at most `index`, because any higher entry written before
    /// that mark had already been overwritten.
    fn mark_below(&self, index: u64) -> Option<&Mark> {
        self.marks.iter().rfind(|mark| mark.last <= index).or(self.marks.first())
    }

    /// Appends an entry, which can overwrite earlier ones. Fails without a change if it leaves a
    /// gap.
    fn add_entry(
        &mut self,
        at: Position,
        entry: &Entry<'_>,
        start: Start,
    ) -> Result<(), ReadAllError> {
        let (index, term) = (entry.index, entry.term);
        let base = self.base();
        if index <= base {
            // The snapshot already includes this entry.
            return Ok(());
        }
        let last = self.last();
        if index - 1 > last {
            let start = Start { index: base, ..start };
            return Err(ReadAllError::Gap { at, index, term, start, entries: last - base });
        }
        if index <= last {
            // This entry overwrites those from `index` to `last`.
            self.overridden += last - index + 1;
            self.overridden_to = self.overridden_to.max(last);
            self.live.truncate(at, index);
        }
        self.entries = self.entries_before_base + (index - base);
        self.last_index = Some(index);
        Ok(())
    }
}

/// Visits the entries at `positions`, whose checksums an earlier pass has verified.
pub(crate) fn reread_entries<E>(
    wal: &Wal,
    positions: impl IntoIterator<Item = Position>,
    mut visit: impl FnMut(&Entry<'_>) -> Result<(), E>,
) -> Result<UnreadableRecord, E> {
    let mut cursor = Cursor::unchecked(wal, Position::default());
    for at in positions {
        cursor.seek(at);
        let Some(Ok(located)) = cursor.next() else { return Ok(Some(at)) };
        match Entry::decode(located.record.data()) {
            Ok(entry) if located.at == at => visit(&entry)?,
            _ => return Ok(Some(at)),
        }
    }
    Ok(None)
}

/// Why a record that [`read_all`] accepted cannot be read a second time.
pub(crate) const REREAD_FAILED: &str = "the file changed or the disk failed during the read";

/// Returns the error for a record that [`read_all`] accepted, but that has become unreadable.
pub(crate) fn reread_error(wal: &Wal, at: Position) -> disk::Error {
    let source = std::io::Error::other(format!("byte {}: {REREAD_FAILED}", at.offset));
    disk::Error::Io { file: wal.path(at.segment).to_owned(), source }
}

/// Returns the member and cluster ID from the first metadata record with a valid checksum.
///
/// Every segment's header has a metadata record, so this works on most damaged logs.
pub fn first_metadata(wal: &Wal) -> Option<Metadata> {
    let mut cursor = Cursor::new(wal);
    while let Some(event) = cursor.next() {
        if let Ok(located) = event
            && located.checked
            && located.record.kind == RecordKind::Metadata
            && let Ok(metadata) = Metadata::decode(located.record.data())
        {
            return Some(metadata);
        }
    }
    None
}

/// Returns the snapshot records that a server may start from, in the order written.
///
/// These are the records at or below the last commit index. `wal` must contain all of the log's
/// segments.
pub fn valid_snapshots(wal: &Wal) -> Result<Vec<SnapshotRecord>, ReadAllError> {
    let mut records = Vec::new();
    let mut commit = 0;
    let mut cursor = Cursor::new(wal);
    while let Some(event) = cursor.next() {
        let located = match event {
            Ok(located) => located,
            Err(stop) if stop.ends_quietly() => break,
            Err(stop) => return Err(ReadAllError::Break(stop)),
        };
        let at = located.at;
        let record = located.record;
        let payload = |bad| ReadAllError::Payload { at, kind: record.kind, bad };
        match record.kind {
            RecordKind::Snapshot => {
                records.push(SnapshotRecord::decode(record.data()).map_err(payload)?);
            }
            RecordKind::State => {
                commit = payload::hard_state(record.data()).map_err(payload)?.commit();
            }
            _ => {}
        }
    }
    records.retain(|snapshot| snapshot.index <= commit);
    Ok(records)
}

impl ReadAllError {
    /// Returns the error's position and message. Pass the same `start` as to the failed read.
    pub fn message(&self, start: Start) -> (Position, String) {
        match self {
            Self::Break(stop) => (stop.at, stop.message()),
            Self::Gap { at, index, entries, start, .. } => {
                (*at, format!("expected entry {}, found entry {index}", start.index + entries + 1))
            }
            Self::Metadata { at } => {
                (*at, "the member or cluster ID differs from earlier segments".to_owned())
            }
            Self::SnapshotMismatch { at, term } => (
                *at,
                format!("expected a snapshot record of term {}, found term {term}", start.term),
            ),
            Self::UnknownType { at, kind } => {
                (*at, format!("expected a record of type 1 to 5, found type {kind}"))
            }
            Self::Payload { at, kind, bad } => {
                (*at, format!("cannot decode the {kind} record: {bad}"))
            }
        }
    }
}

impl Break {
    /// Returns the error message, without the position.
    pub fn message(&self) -> String {
        describe(&self.kind)
    }
}

/// Returns the error message for a break, without its position.
pub fn describe(kind: &BreakKind) -> String {
    match kind {
        BreakKind::CutLength { left } => {
            format!(
                "expected a length field of 8 bytes, found {left} bytes up to the end of the file"
            )
        }
        BreakKind::CutRecord { record, padding, file_length, .. } => format!(
            "expected a record of {record} bytes and {padding} of padding, found the end of the file at byte {file_length}"
        ),
        BreakKind::NotARecord { bad, .. } => format!("expected a WAL record, found {bad}"),
        BreakKind::Crc { stored, computed, .. } => {
            format!("checksum mismatch: stored {stored:08x}, computed {computed:08x}")
        }
        BreakKind::Chain { stored, computed } => format!(
            "expected the checksum of the preceding records, {computed:08x}, found {stored:08x}"
        ),
        BreakKind::Hidden { next_frame, .. } => format!(
            "expected a length field, found 0, which ends the segment, though records follow at byte {next_frame}"
        ),
        BreakKind::Hollow { record } => {
            format!("expected a record of {record} bytes, found a hole in the file")
        }
        BreakKind::Disk(error) => error.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(offset: u64) -> Position {
        Position { segment: 0, offset }
    }

    #[test]
    fn overwritten_entries_are_not_live() {
        // This is the example in the module docs, with one byte per record.
        let written = [1, 2, 3, 4, 5, 6, 4, 5, 5];
        let mut summary = Summary::default();
        for (slot, index) in written.into_iter().enumerate() {
            let entry = Entry { kind: 0.into(), term: 1, index, data: None };
            summary.add_entry(at(slot as u64), &entry, Start::default()).unwrap();
        }
        let live: Vec<bool> = written
            .into_iter()
            .enumerate()
            .map(|(slot, index)| summary.live.contains(at(slot as u64), index))
            .collect();
        assert_eq!(live, [true, true, true, false, false, false, true, false, true]);
        assert_eq!((summary.entries, summary.overridden, summary.last_index), (5, 4, Some(5)));
    }

    #[test]
    fn second_pass_fails_if_the_log_has_changed() {
        use crate::base::disk::{InMemory, Open, Storage};
        use crate::format::wal::{self, EntryKind, Options};
        use crate::pb::write::Release;

        let storage: std::sync::Arc<dyn Storage> = std::sync::Arc::new(InMemory::new());
        let folder = std::path::Path::new("wal");
        let options = Options { segment_bytes: 4096, ..Options::new(Release::V3_7) };
        let metadata = Metadata { node_id: 1, cluster_id: 1 };
        let mut writer = wal::create(&storage, folder, metadata, &options).unwrap();
        let entry = |index| Entry { kind: EntryKind::Normal, term: 1, index, data: Some(b"data") };
        for index in 1..=400 {
            writer.append([entry(index)], None).unwrap();
        }
        drop(writer);
        let open = || wal::open_read_only_from(&*storage, folder, 0).unwrap();
        let summary = read_all(&open(), Start::default()).unwrap();
        assert!(summary.end.segment >= 2);
        let mut positions = Vec::new();
        let unreadable =
            summary.visit_between(&open(), summary.marks[0].at..summary.end, |_, at| {
                positions.push(at);
                Ok::<_, ()>(())
            });
        assert_eq!((unreadable, positions.len()), (Ok(None), 400));

        let visit = || summary.try_each_entry_above::<disk::Error>(&open(), 0, |_| Ok(()));
        for at in positions.into_iter().chain(summary.marks.iter().map(|mark| mark.at)) {
            let segment = storage.open(open().path(at.segment), Open::Write).unwrap();
            let mut length = [0; 8];
            segment.read_at(&mut length, at.offset).unwrap();
            for damage in [0xff, 0] {
                segment.write_at(&[damage; 8], at.offset).unwrap();
                assert!(visit().unwrap_err().to_string().contains("the file changed"), "{at:?}");
            }
            segment.write_at(&length, at.offset).unwrap();
        }
        visit().unwrap();
        let segment = storage.open(open().path(summary.end.segment), Open::Write).unwrap();
        segment.write_at(&[0xff; 24], summary.end.offset - 24).unwrap();
        assert!(visit().unwrap_err().to_string().contains("the file changed"));
    }

    #[test]
    fn gap_is_rejected_and_entries_up_to_the_start_are_skipped() {
        let start = Start { index: 10, term: 2 };
        let mut summary =
            Summary { live: Live { start: 10, ..Live::default() }, ..Summary::default() };
        let entry = |index| Entry { kind: 0.into(), term: 2, index, data: None };
        summary.add_entry(at(0), &entry(10), start).unwrap();
        assert_eq!(summary.entries, 0);
        assert!(!summary.live.contains(at(0), 10));
        let gap = summary.add_entry(at(1), &entry(12), start).unwrap_err();
        assert!(matches!(gap, ReadAllError::Gap { index: 12, entries: 0, .. }));
    }

    #[test]
    fn mark_below_returns_the_nearest_earlier_mark() {
        let mut summary = Summary::default();
        for index in 1..=1000 {
            let at = at(index * MARK_INTERVAL / 10);
            summary.mark(at);
            let entry = Entry { kind: 0.into(), term: 1, index, data: None };
            summary.add_entry(at, &entry, Start::default()).unwrap();
        }
        assert_eq!(summary.marks.len(), 100);
        for index in 0..1000 {
            let mark = summary.mark_below(index).unwrap();
            assert_eq!(
                (mark.last, mark.at),
                (index / 10 * 10, at((mark.last + 1) * MARK_INTERVAL / 10))
            );
        }
    }

    proptest::proptest! {
        /// Compares `Live` with the list of entries that etcd builds.
        #[test]
        fn live_set_matches_a_list_of_entries(steps in proptest::collection::vec(0..6_u64, 0..60)) {
            let mut list = Vec::new();
            let mut summary = Summary::default();
            let mut written = Vec::new();
            let at = |slot: usize| at(slot as u64 * MARK_INTERVAL);
            for (slot, back) in steps.into_iter().enumerate() {
                let index = (list.len() as u64 + 1).saturating_sub(back).max(1);
                let entry = Entry { kind: 0.into(), term: 1, index, data: None };
                summary.mark(at(slot));
                summary.add_entry(at(slot), &entry, Start::default()).unwrap();
                list.truncate(usize::try_from(index).unwrap() - 1);
                list.push(slot);
                written.push(index);
            }
            let live: Vec<usize> = written.iter().enumerate()
                .filter(|(slot, index)| summary.live.contains(at(*slot), **index))
                .map(|(slot, _)| slot)
                .collect();
            proptest::prop_assert_eq!(&live, &list);
            for (index, slot) in list.iter().enumerate() {
                let mark = summary.mark_below(index as u64).unwrap();
                proptest::prop_assert!(mark.at <= at(*slot), "{} hides {}", mark.last, index + 1);
            }
            proptest::prop_assert_eq!(summary.entries, list.len() as u64);
            proptest::prop_assert_eq!(summary.overridden, (written.len() - list.len()) as u64);
        }
    }
}
