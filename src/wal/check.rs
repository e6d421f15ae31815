//! Checks all segments of a WAL in one pass, and summarizes their content.
//!
//! The pass continues after zeros and broken frames, so a finding can say which records follow it.
//! `inspect::verify` compares the result with the database and the `.snap` files.

mod content;
mod finding;

use std::path::Path;

use finding::never_written;
pub use finding::{Fault, Finding, Severity, Unserved};

use crate::pb::raftpb::HardState;

use super::cursor::{Break, BreakKind, Cursor, Located, Position};
use super::frame::RecordKind;
use super::log::{Live, Start, describe};
use super::order::Order;
use super::payload::{
    self, ConfChange, ConfChangeType, Entry, EntryKind, Metadata, SnapshotRecord,
};
use super::received::Received;
use super::segment::{SegmentName, Wal};

/// The number of findings that are listed. The rest are only counted.
const MAX_LISTED: usize = 1000;

/// An entry that changes who is a member, unless a server refuses that.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    pub at: Position,
    pub index: u64,
    pub node_id: u64,
    pub kind: ConfChangeType,
    /// The member as JSON; empty for a removal.
    pub context: Box<[u8]>,
}

/// What a log holds, and what is wrong with it.
#[derive(Debug, Default)]
pub struct Report {
    pub metadata: Option<Metadata>,
    /// The last one.
    pub hard_state: Option<HardState>,
    /// Index of the first entry still in the log.
    pub first_index: Option<u64>,
    /// From where on none is missing: that, or what follows the newest snapshot that a leader sent in
    /// place of entries.
    pub whole_from: Option<u64>,
    /// Index and term of the last entry that etcd would read, or of a snapshot that came in its place.
    pub last: Option<(u64, u64)>,
    /// Snapshot records in the order written, above the commit index or not.
    pub snapshots: Vec<SnapshotRecord>,
    /// Where each of them stands: segment and byte.
    pub snapshots_at: Vec<(usize, u64)>,
    /// Which entries later ones have not replaced.
    pub live: Live,
    /// Membership changes in the order written, replaced by later ones or not.
    pub changes: Vec<Change>,
    /// Records of all segments up to where etcd stops reading.
    pub records: u64,
    /// The name a segment after the last one has, if the last one was closed for another: etcd
    /// cuts it off behind its last record then. A copied or trimmed one looks the same.
    pub follower: Option<SegmentName>,
    /// Index of the last entry found beyond that: behind a zero length field, a torn record or a
    /// length field that reaches too far.
    pub beyond: Option<u64>,
    pub findings: Vec<Finding>,
}

/// Walks all segments of a log and lists every finding.
pub fn check(wal: &Wal) -> Report {
    let mut walk = Walk::new(wal);
    let mut cursor = Cursor::looking_ahead(wal);
    while let Some(event) = cursor.next() {
        match event {
            Ok(located) => walk.record(&located),
            Err(stop) => walk.stop(&stop),
        }
    }
    walk.finish()
}

/// The state of [`check`] between records.
struct Walk<'a> {
    wal: &'a Wal,
    report: Report,
    /// The segment the last event came from.
    segment: Option<usize>,
    /// In this segment: the commit index its first hard state had before any entry, if any.
    head_commit: Option<u64>,
    entry_seen: bool,
    /// Records were lost since the last entry: a gap is no finding of its own.
    lost: bool,
    state_at: Option<(usize, u64)>,
    received: Received,
    /// Gaps that a snapshot record explains if a hard state commits it yet, and its index.
    unproved: Vec<((usize, u64), Fault, u64)>,
    order: Order,
    /// Records of a right checksum so far, and for each checksum finding how many there were.
    whole: u64,
    crc: Vec<(usize, u64)>,
    hidden: Option<usize>,
    /// The previous record past the end is a hard state.
    after_state: bool,
    /// What looks torn, and whether a hard state has followed it: an entry after that is of a later
    /// batch, which is written when the one before has been synced.
    torn: Option<((usize, u64), bool)>,
    /// etcd reads no further.
    ended: bool,
    /// Findings that are not listed, and the worst of them.
    more: (u64, Severity),
    /// Just past the last record.
    end: Option<(usize, u64)>,
}

impl<'a> Walk<'a> {
    fn new(wal: &'a Wal) -> Self {
        Self {
            wal,
            report: Report::default(),
            segment: None,
            head_commit: None,
            entry_seen: false,
            lost: false,
            state_at: None,
            received: Received::default(),
            unproved: Vec::new(),
            order: Order::default(),
            whole: 0,
            crc: Vec::new(),
            hidden: None,
            after_state: false,
            torn: None,
            ended: false,
            more: (0, Severity::Torn),
            end: None,
        }
    }

    fn find(&mut self, segment: usize, offset: Option<u64>, severity: Severity, fault: Fault) {
        if self.report.findings.len() >= MAX_LISTED {
            let (count, worst) = self.more;
            self.more = (count + 1, worst.max(severity));
            return;
        }
        let file = self.wal.path(segment).to_owned();
        self.report.findings.push(Finding { file, offset, severity, fault });
    }

    fn damaged(&mut self, segment: usize, offset: u64, fault: Fault) {
        self.find(segment, Some(offset), Severity::Damaged, fault);
    }

    fn name(&self, segment: usize) -> Option<SegmentName> {
        self.wal.segments().get(segment).map(|segment| segment.name)
    }

    /// Looks at the names and lengths of the segments up to the one an event came from.
    fn enter(&mut self, segment: usize) {
        let from = self.segment.map_or(0, |last| last + 1);
        for passed in from..=segment {
            self.head_commit = None;
            self.entry_seen = false;
            self.hidden = None;
            let before = passed.checked_sub(1).and_then(|before| self.name(before));
            if let (Some(after), Some(name)) = (before, self.name(passed)) {
                if after.sequence >= name.sequence {
                    self.lost = true;
                    let fault = Fault::SameSequence { other: after };
                    self.find(passed, None, Severity::Damaged, fault);
                } else if after.sequence + 1 != name.sequence {
                    self.lost = true;
                    let (first, last) = (after.sequence + 1, name.sequence - 1);
                    let fault = Fault::MissingSegments { first, last };
                    self.find(passed, None, Severity::Damaged, fault);
                }
            }
            let empty = self.wal.segments().get(passed).is_some_and(|s| s.image().is_empty());
            if empty {
                self.find(passed, None, Severity::Damaged, Fault::EmptySegment);
            }
            self.segment = Some(passed);
        }
    }

    /// The index an entry at this place has to have.
    fn next_index(&self) -> Option<u64> {
        self.report.last.and_then(|(last, _)| last.checked_add(1))
    }

    fn stop(&mut self, stop: &Break) {
        self.enter(stop.at.segment);
        let last_segment = stop.at.segment + 1 == self.wal.segments().len();
        let severity = |torn: bool| if torn { Severity::Torn } else { Severity::Damaged };
        let (severity, fault) = match &stop.kind {
            BreakKind::CutLength { .. } => {
                (severity(last_segment), Fault::Cut { sentence: describe(&stop.kind) })
            }
            BreakKind::CutRecord { record, file_length, canonical, next_frame, .. } => {
                let torn = last_segment && *canonical && next_frame.is_none();
                if torn {
                    (Severity::Torn, Fault::Cut { sentence: describe(&stop.kind) })
                } else {
                    let left = file_length.saturating_sub(stop.at.offset + 8);
                    let (record, next_frame) = (*record, *next_frame);
                    (Severity::Damaged, Fault::Length { record, left, next_frame })
                }
            }
            BreakKind::NotARecord { torn, next_frame, .. } => {
                let mut sentence = describe(&stop.kind);
                match (next_frame, torn) {
                    (Some(next), _) => sentence.push_str(&format!(
                        "; the length is wrong: the record itself is valid, and the next one is at \
                         byte {next}"
                    )),
                    (None, Some(empty)) => {
                        sentence = format!("{sentence}; {}", never_written(*empty));
                    }
                    (None, None) => {}
                }
                let torn = torn.is_some() && next_frame.is_none();
                (severity(torn), Fault::NotARecord { sentence })
            }
            BreakKind::Crc { kind, stored, computed, torn } => {
                let entry = if *kind == RecordKind::Entry { self.next_index() } else { None };
                let (stored, computed, kind) = (*stored, *computed, *kind);
                if self.report.findings.len() < MAX_LISTED {
                    self.crc.push((self.report.findings.len(), self.whole));
                }
                let (whole_after, empty) = (0, *torn);
                let fault = Fault::Crc { stored, computed, kind, entry, whole_after, empty };
                (severity(torn.is_some()), fault)
            }
            BreakKind::Chain { stored, computed } => {
                // With segments missing in between this says nothing new.
                if self.lost {
                    return;
                }
                (Severity::Damaged, Fault::Chain { stored: *stored, computed: *computed })
            }
            BreakKind::Hidden { next_frame, torn } => {
                self.hidden = Some(self.report.findings.len());
                let next_frame = *next_frame;
                let last_entry = None;
                (severity(*torn), Fault::Hidden { next_frame, records: 0, last_entry })
            }
            BreakKind::Hollow { .. } => {
                (Severity::Damaged, Fault::Hollow { sentence: describe(&stop.kind) })
            }
            BreakKind::Disk(error) => {
                // It names the file itself; a finding has it already.
                let (text, file) = (error.to_string(), self.wal.path(stop.at.segment));
                let named = format!("{}: ", file.display());
                let text = text.strip_prefix(&named).unwrap_or(&text);
                (Severity::Damaged, Fault::Disk { sentence: text.to_owned() })
            }
        };
        self.lost |= !matches!(stop.kind, BreakKind::Crc { .. } | BreakKind::Chain { .. });
        self.ended |= stop.ends_reading();
        if severity == Severity::Torn {
            self.torn = Some(((stop.at.segment, stop.at.offset), false));
        }
        self.find(stop.at.segment, Some(stop.at.offset), severity, fault);
    }

    fn record(&mut self, located: &Located<'_>) {
        self.enter(located.at.segment);
        self.end = Some((located.at.segment, located.at.offset + located.length));
        if located.checked && located.record.kind != RecordKind::Crc {
            self.whole += 1;
        }
        if located.hidden || self.ended {
            self.beyond(located);
            return;
        }
        self.report.records += 1;
        let (segment, offset) = (located.at.segment, located.at.offset);
        let record = located.record;
        let decoded = match record.kind {
            RecordKind::Crc => Ok(()),
            RecordKind::Metadata => {
                Metadata::decode(record.data()).map(|found| match self.report.metadata {
                    Some(first) if first != found => {
                        self.damaged(segment, offset, Fault::Metadata { first, found });
                    }
                    _ => self.report.metadata = Some(found),
                })
            }
            RecordKind::State => payload::hard_state(record.data()).map(|state| {
                if !self.entry_seen {
                    self.head_commit = Some(state.commit());
                }
                if located.checked {
                    let (last, commit) = (self.last_index(), state.commit());
                    if let Some(start) = self.received.state(last, commit) {
                        self.go_on(located.at, start);
                    }
                    self.unproved.retain(|(_, _, index)| *index > commit);
                }
                self.report.hard_state = Some(state);
                self.state_at = Some((segment, offset));
                // What a wrong checksum covers may be any number.
                if located.checked {
                    for fault in self.order.state(state) {
                        self.damaged(segment, offset, fault);
                    }
                }
            }),
            RecordKind::Snapshot => SnapshotRecord::decode(record.data()).map(|snapshot| {
                let wrong = self.order.snapshot(&snapshot).filter(|_| located.checked);
                if let Some(fault) = wrong {
                    self.damaged(segment, offset, fault);
                }
                if located.checked && self.report.last.is_some() {
                    self.received.snapshot(self.last_index(), &snapshot);
                }
                self.report.snapshots.push(snapshot);
                self.report.snapshots_at.push((segment, offset));
            }),
            RecordKind::Entry => {
                Entry::decode(record.data()).map(|entry| self.entry(located, &entry))
            }
            RecordKind::Unknown(kind) => {
                self.damaged(segment, offset, Fault::UnknownType { kind });
                Ok(())
            }
        };
        if let Err(bad) = decoded {
            if record.kind == RecordKind::Entry && self.report.last.is_some() {
                self.damaged_entry();
            } else {
                self.lost = true;
            }
            // A record of a wrong checksum has been reported already.
            if located.checked {
                let fault = Fault::Payload { kind: record.kind, sentence: bad.to_string() };
                self.damaged(segment, offset, fault);
            }
        }
    }

    /// A record where etcd does not read.
    fn beyond(&mut self, located: &Located<'_>) {
        let entry = match located.record.kind {
            RecordKind::Entry => Entry::decode(located.record.data()).ok(),
            _ => None,
        };
        // A hard state ends a batch only if an entry precedes it. One that just moves the commit
        // index is buffered, and written at the front of the next batch without an fsync.
        let follows_entry = self.report.beyond.is_some()
            || entry.is_some_and(|entry| entry.index.saturating_sub(1) > self.last_index());
        if let Some(entry) = entry {
            self.report.beyond = Some(entry.index);
        }
        // The first record after a gap cannot be checked, but the next one continues its checksum.
        let is_state = located.record.kind == RecordKind::State;
        let after_state = std::mem::replace(&mut self.after_state, is_state);
        if let Some((place, state)) = self.torn.filter(|_| located.checked) {
            match (located.record.kind, entry) {
                (RecordKind::State, _) => self.torn = Some((place, true)),
                (_, Some(_)) if !follows_entry => self.torn = Some((place, false)),
                (_, Some(entry)) if state || after_state => {
                    self.torn = None;
                    let (entry, byte) = (entry.index, located.at.offset);
                    self.damaged(place.0, place.1, Fault::Synced { entry, byte });
                }
                _ => {}
            }
        }
        let finding = self.hidden.and_then(|place| self.report.findings.get_mut(place));
        if let Some(Finding { fault: Fault::Hidden { records, last_entry, .. }, .. }) = finding {
            *records += 1;
            if let Some(entry) = entry {
                *last_entry = Some(entry.index);
            }
        }
    }

    fn entry(&mut self, located: &Located<'_>, entry: &Entry<'_>) {
        let (segment, offset) = (located.at.segment, located.at.offset);
        // As etcd: no start lies below it, so it is passed by.
        if entry.index == 0 && located.checked {
            self.damaged(segment, offset, Fault::NoIndex);
            return;
        }
        if !self.entry_seen {
            self.entry_seen = true;
            self.first_of_segment(segment, entry.index);
        }
        let lost = std::mem::take(&mut self.lost);
        match self.report.last {
            // What a wrong checksum covers may be any number: not to be gone on from.
            Some(_) if !located.checked => self.damaged_entry(),
            Some((last, _)) => {
                if entry.index <= last {
                    self.report.live.cut(located.at, entry.index);
                }
                if entry.index > last.saturating_add(1) && !lost {
                    let gap = Fault::Gap { after: last, found: entry.index };
                    match self.received.entry(last, entry.index) {
                        Some(start) => {
                            self.go_on(located.at, start);
                            self.unproved.push(((segment, offset), gap, start.index));
                        }
                        None => self.damaged(segment, offset, gap),
                    }
                }
                self.report.last = Some((entry.index, entry.term));
            }
            None => {
                self.report.first_index = Some(entry.index);
                self.report.whole_from = Some(entry.index);
                self.report.last = Some((entry.index, entry.term));
            }
        }
        if !located.checked {
            self.order.lose();
            return;
        }
        if entry.kind == EntryKind::ConfChange
            && let Ok(ConfChange { node_id, kind, context, .. }) = ConfChange::decode(entry.data())
        {
            let (at, index, context) = (located.at, entry.index, context.into());
            self.report.changes.push(Change { at, index, node_id, kind, context });
        }
        let wrong = self.order.entry(entry, !lost).into_iter().chain(entry.content_fault());
        wrong.for_each(|fault| self.damaged(segment, offset, fault));
    }

    fn last_index(&self) -> u64 {
        self.report.last.map_or(0, |(index, _)| index)
    }

    /// Goes on from a snapshot that came in place of entries.
    fn go_on(&mut self, at: Position, start: Start) {
        let commit = self.report.hard_state.map_or(0, |state| state.commit());
        let base = self.report.whole_from.unwrap_or(0);
        self.report.live.pass(at, commit.saturating_add(1).max(base), self.last_index());
        self.report.last = Some((start.index, start.term));
        self.report.whole_from = start.index.checked_add(1);
        self.order.go_on(start);
    }

    /// Goes on as if a damaged entry were the one that has to stand there.
    fn damaged_entry(&mut self) {
        self.report.last = self.next_index().zip(self.report.last.map(|(_, term)| term));
    }

    /// Holds a segment's name against its first entry. A new leader may replace entries right
    /// after a cut, so that the first one lies below the name's index; but only such as the hard
    /// state at the segment's head has not committed.
    fn first_of_segment(&mut self, segment: usize, first: u64) {
        let Some(name) = self.name(segment) else { return };
        let replaced = self.head_commit.is_some_and(|commit| first > commit);
        let lies = first < name.index && !replaced;
        if lies && !self.lost {
            let fault = Fault::SegmentName { claimed: name.index, found: first };
            self.find(segment, None, Severity::Damaged, fault);
        }
    }

    fn finish(mut self) -> Report {
        for (place, before) in &self.crc {
            if let Some(finding) = self.report.findings.get_mut(*place)
                && let Fault::Crc { whole_after, .. } = &mut finding.fault
            {
                *whole_after = self.whole - before;
            }
        }
        if let Some(last) = self.wal.segments().len().checked_sub(1) {
            self.enter(last);
            if self.report.snapshots.is_empty() && self.report.records > 0 {
                self.find(0, None, Severity::Damaged, Fault::NoSnapshotRecord);
            }
            if self.report.records == 0 && self.report.findings.is_empty() {
                self.damaged(0, 0, Fault::NoRecord);
            }
        }
        if let (Some(last), Some((index, _))) = (self.wal.segments().last(), self.report.last)
            && self.end == Some((self.wal.segments().len() - 1, last.image().len()))
        {
            let (sequence, index) = (last.name.sequence.saturating_add(1), index.saturating_add(1));
            self.report.follower = Some(SegmentName { sequence, index });
        }
        for ((segment, offset), gap, _) in std::mem::take(&mut self.unproved) {
            self.damaged(segment, offset, gap);
        }
        let commit = self.report.hard_state.map_or(0, |state| state.commit());
        // A log that begins at a snapshot may hold no entry after it yet.
        let snapshot = self.report.snapshots.iter().map(|snapshot| snapshot.index).max();
        let last = self.report.last.map(|(index, _)| index).max(snapshot).unwrap_or(0);
        if let Some((segment, offset)) = self.state_at
            && commit > last
        {
            self.damaged(segment, offset, Fault::Commit { commit, last });
        }
        if let (count @ 1.., severity) = self.more {
            let file = self.wal.path(0).parent().unwrap_or(Path::new("")).to_owned();
            let fault = Fault::More { count };
            self.report.findings.push(Finding { file, offset: None, severity, fault });
        }
        self.report
    }
}
