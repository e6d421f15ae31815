//! Checks all segments of a WAL in one pass, and summarizes their content.
//!
//! The pass continues after zeros and broken frames, so a finding can say which records follow it.
//! `inspect::verify` compares the result with the database and the `.snap` files.

mod content;
mod finding;

use std::path::Path;

use finding::describe_zero_sector;
pub use finding::{Fault, Finding, Severity, UnsupportedRequest};

use crate::pb::raftpb::HardState;

use super::cursor::{Break, BreakKind, Cursor, Located, Position};
use super::frame::RecordKind;
use super::leader_snapshot::LeaderSnapshot;
use super::log::{Live, Start, describe};
use super::order::Order;
use super::payload::{
    self, ConfChange, ConfChangeType, Entry, EntryKind, Metadata, SnapshotRecord,
};
use super::segment::{SegmentName, Wal};

/// The number of findings that are listed. The rest are only counted.
const MAX_LISTED: usize = 1000;

/// A membership change in the log. A server may still reject it when it applies the entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    pub at: Position,
    pub index: u64,
    pub node_id: u64,
    pub kind: ConfChangeType,
    /// The member as JSON. It is empty for a removal.
    pub context: Box<[u8]>,
}

/// A summary of a log's content, and the problems found in it.
#[derive(Debug, Default)]
pub struct Report {
    pub metadata: Option<Metadata>,
    /// The last hard state.
    pub hard_state: Option<HardState>,
    /// The index of the first entry that is still in the log.
    pub first_index: Option<u64>,
    /// The index from which the log should have no gap. This is `first_index`, or the index after
    /// the newest snapshot that was received from a leader.
    pub whole_from: Option<u64>,
    /// The index and term of the last entry that etcd would read. If a snapshot from a leader
    /// supersedes that entry, these are the snapshot's index and term.
    pub last: Option<(u64, u64)>,
    /// All snapshot records in the order written, including uncommitted ones.
    pub snapshots: Vec<SnapshotRecord>,
    /// The segment and offset of each record in `snapshots`.
    pub snapshots_at: Vec<(usize, u64)>,
    /// The entries that have not been overwritten.
    pub live: Live,
    /// All membership changes in the order written, including overwritten ones.
    pub changes: Vec<Change>,
    /// The number of records that etcd would read.
    pub records: u64,
    /// The name that the next segment would have. This is set only if the last segment's file ends
    /// exactly at the end of its last record.
    ///
    /// etcd truncates a segment after its last record when it starts the next segment. A value here
    /// therefore suggests that the next segment is missing. It is not proof, because a copied or
    /// trimmed segment can end in the same way.
    pub follower: Option<SegmentName>,
    /// The index of the last entry that etcd would not read. etcd stops reading at a torn record,
    /// and at a length field that is 0 or too large.
    pub beyond: Option<u64>,
    pub findings: Vec<Finding>,
}

/// Walks all segments of a log and lists every finding.
pub fn check(wal: &Wal) -> Report {
    check_and_visit(wal, |_| {})
}

/// Like [`check`], but also passes each record to `visit`. That saves the caller a second pass.
pub(crate) fn check_and_visit(wal: &Wal, mut visit: impl FnMut(&Located<'_>)) -> Report {
    let mut walk = Walk::new(wal);
    let mut cursor = Cursor::looking_ahead(wal);
    while let Some(event) = cursor.next() {
        match event {
            Ok(located) => {
                walk.record(&located);
                visit(&located);
            }
            Err(stop) => walk.stop(&stop),
        }
    }
    walk.finish()
}

struct Walk<'a> {
    wal: &'a Wal,
    report: Report,
    /// The segment of the previous record or break.
    segment: Option<usize>,
    /// The commit index of the hard state that precedes this segment's first entry.
    header_commit: Option<u64>,
    entry_seen: bool,
    /// Whether records were lost since the last entry. If so, a gap before the next entry is not
    /// reported.
    lost: bool,
    state_at: Option<(usize, u64)>,
    leader_snapshot: LeaderSnapshot,
    /// Gaps that follow a snapshot record, each with the snapshot's index. A gap is reported unless
    /// a later hard state commits that index.
    unconfirmed: Vec<((usize, u64), Fault, u64)>,
    order: Order,
    /// The number of records with a valid checksum so far.
    valid_records: u64,
    /// For each checksum finding: its index in `report.findings`, and the value of `valid_records`
    /// when it was added.
    crc_findings: Vec<(usize, u64)>,
    /// The index of this segment's `Hidden` finding in `report.findings`.
    hidden_finding: Option<usize>,
    /// Whether the previous record passed to `unread_record` was a hard state.
    after_state: bool,
    /// The segment and offset of an apparent torn write, and whether a hard state has followed it.
    /// An entry after that hard state belongs to a later batch. Such an entry proves that the
    /// damaged batch had been synced, so the damage is corruption.
    torn: Option<((usize, u64), bool)>,
    /// Whether etcd would have stopped reading by now.
    ended: bool,
    /// The number of unlisted findings, and their highest severity.
    unlisted: (u64, Severity),
    /// The position just past the last record.
    end: Option<(usize, u64)>,
}

impl<'a> Walk<'a> {
    fn new(wal: &'a Wal) -> Self {
        Self {
            wal,
            report: Report::default(),
            segment: None,
            header_commit: None,
            entry_seen: false,
            lost: false,
            state_at: None,
            leader_snapshot: LeaderSnapshot::default(),
            unconfirmed: Vec::new(),
            order: Order::default(),
            valid_records: 0,
            crc_findings: Vec::new(),
            hidden_finding: None,
            after_state: false,
            torn: None,
            ended: false,
            unlisted: (0, Severity::Torn),
            end: None,
        }
    }

    fn add_finding(
        &mut self,
        segment: usize,
        offset: Option<u64>,
        severity: Severity,
        fault: Fault,
    ) {
        if self.report.findings.len() >= MAX_LISTED {
            let (count, worst) = self.unlisted;
            self.unlisted = (count + 1, worst.max(severity));
            return;
        }
        let file = self.wal.path(segment).to_owned();
        self.report.findings.push(Finding { file, offset, severity, fault });
    }

    fn damaged(&mut self, segment: usize, offset: u64, fault: Fault) {
        self.add_finding(segment, Some(offset), Severity::Damaged, fault);
    }

    fn name(&self, segment: usize) -> Option<SegmentName> {
        self.wal.segments().get(segment).map(|segment| segment.name)
    }

    /// Checks the name and length of each new segment, up to and including `segment`.
    fn enter_segment(&mut self, segment: usize) {
        let from = self.segment.map_or(0, |last| last + 1);
        for current in from..=segment {
            self.header_commit = None;
            self.entry_seen = false;
            self.hidden_finding = None;
            let before = current.checked_sub(1).and_then(|before| self.name(before));
            if let (Some(after), Some(name)) = (before, self.name(current)) {
                if after.sequence >= name.sequence {
                    self.lost = true;
                    let fault = Fault::SameSequence { other: after };
                    self.add_finding(current, None, Severity::Damaged, fault);
                } else if after.sequence + 1 != name.sequence {
                    self.lost = true;
                    let (first, last) = (after.sequence + 1, name.sequence - 1);
                    let fault = Fault::MissingSegments { first, last };
                    self.add_finding(current, None, Severity::Damaged, fault);
                }
            }
            let empty =
                self.wal.segments().get(current).is_some_and(|file| file.image().is_empty());
            if empty {
                self.add_finding(current, None, Severity::Damaged, Fault::EmptySegment);
            }
            self.segment = Some(current);
        }
    }

    fn next_index(&self) -> Option<u64> {
        self.report.last.and_then(|(last, _)| last.checked_add(1))
    }

    fn stop(&mut self, stop: &Break) {
        self.enter_segment(stop.at.segment);
        let last_segment = stop.at.segment + 1 == self.wal.segments().len();
        // A crash can leave a partial record, or zeros that hide the records after them.
        let is_torn = last_segment && stop.is_partial_record()
            || matches!(stop.kind, BreakKind::Hidden { torn: true, .. });
        let severity = if is_torn { Severity::Torn } else { Severity::Damaged };
        let fault = match &stop.kind {
            BreakKind::CutRecord { record, file_length, next_frame, .. } if !is_torn => {
                let left = file_length.saturating_sub(stop.at.offset + 8);
                Fault::Length { record: *record, left, next_frame: *next_frame }
            }
            BreakKind::CutLength { .. } | BreakKind::CutRecord { .. } => {
                Fault::Cut { sentence: describe(&stop.kind) }
            }
            BreakKind::NotARecord { torn, next_frame, .. } => {
                let mut sentence = describe(&stop.kind);
                match (next_frame, torn) {
                    (Some(next), _) => sentence.push_str(&format!(
                        "; the length is wrong: the record itself is valid, and the next one is at \
                         byte {next}"
                    )),
                    (None, Some(empty)) => {
                        sentence = format!("{sentence}; {}", describe_zero_sector(*empty));
                    }
                    (None, None) => {}
                }
                Fault::NotARecord { sentence }
            }
            BreakKind::Crc { kind, stored, computed, torn } => {
                let entry = if *kind == RecordKind::Entry { self.next_index() } else { None };
                let (stored, computed, kind) = (*stored, *computed, *kind);
                if self.report.findings.len() < MAX_LISTED {
                    self.crc_findings.push((self.report.findings.len(), self.valid_records));
                }
                let whole_after = 0;
                let empty = *torn;
                Fault::Crc { stored, computed, kind, entry, whole_after, empty }
            }
            BreakKind::Chain { stored, computed } => {
                // A mismatch is expected after lost records, which are already reported.
                if self.lost {
                    return;
                }
                Fault::Chain { stored: *stored, computed: *computed }
            }
            BreakKind::Hidden { next_frame, .. } => {
                self.hidden_finding = Some(self.report.findings.len());
                Fault::Hidden { next_frame: *next_frame, records: 0, last_entry: None }
            }
            BreakKind::Hollow { .. } => Fault::Hollow { sentence: describe(&stop.kind) },
            BreakKind::Disk(error) => Fault::Disk { sentence: error.reason() },
        };
        self.lost |= !matches!(stop.kind, BreakKind::Crc { .. } | BreakKind::Chain { .. });
        self.ended |= stop.ends_reading();
        if severity == Severity::Torn {
            self.torn = Some(((stop.at.segment, stop.at.offset), false));
        }
        self.add_finding(stop.at.segment, Some(stop.at.offset), severity, fault);
    }

    fn record(&mut self, located: &Located<'_>) {
        self.enter_segment(located.at.segment);
        self.end = Some((located.at.segment, located.at.offset + located.length));
        if located.checked && located.record.kind != RecordKind::Crc {
            self.valid_records += 1;
        }
        if located.hidden || self.ended {
            self.unread_record(located);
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
                    self.header_commit = Some(state.commit());
                }
                if located.checked {
                    let last = self.last_index();
                    let commit = state.commit();
                    if let Some(start) = self.leader_snapshot.take_if_committed(last, commit) {
                        self.continue_from(located.at, start);
                    }
                    self.unconfirmed.retain(|(_, _, index)| *index > commit);
                }
                self.report.hard_state = Some(state);
                self.state_at = Some((segment, offset));
                // The content of a record with a bad checksum cannot be trusted.
                if located.checked {
                    for fault in self.order.state(state) {
                        self.damaged(segment, offset, fault);
                    }
                }
            }),
            RecordKind::Snapshot => SnapshotRecord::decode(record.data()).map(|snapshot| {
                if located.checked
                    && let Some(fault) = self.order.snapshot(&snapshot)
                {
                    self.damaged(segment, offset, fault);
                }
                if located.checked && self.report.last.is_some() {
                    self.leader_snapshot.remember(self.last_index(), &snapshot);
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
                self.skip_damaged_entry();
            } else {
                self.lost = true;
            }
            // A record with a bad checksum has already been reported.
            if located.checked {
                let fault = Fault::Payload { kind: record.kind, sentence: bad.to_string() };
                self.damaged(segment, offset, fault);
            }
        }
    }

    /// Handles a record in a part of the log that etcd would not read.
    fn unread_record(&mut self, located: &Located<'_>) {
        let entry = match located.record.kind {
            RecordKind::Entry => Entry::decode(located.record.data()).ok(),
            _ => None,
        };
        // A hard state ends a synced batch only if it follows an entry. Otherwise it may be a
        // commit index update, which is buffered and written at the front of the next batch.
        // `follows_entry` is true if an earlier entry was seen after the damage, or if a gap in the
        // indexes shows that the damage hid one.
        let follows_entry = self.report.beyond.is_some()
            || entry.is_some_and(|entry| entry.index.saturating_sub(1) > self.last_index());
        if let Some(entry) = entry {
            self.report.beyond = Some(entry.index);
        }
        // A torn region interrupts the running checksum, so the next record cannot be verified. If
        // that record is a hard state, trust it only if the record after it has a valid checksum.
        let is_state = located.record.kind == RecordKind::State;
        let after_state = std::mem::replace(&mut self.after_state, is_state);
        if located.checked
            && let Some((at, state)) = self.torn
        {
            match (located.record.kind, entry) {
                (RecordKind::State, _) => self.torn = Some((at, true)),
                (_, Some(_)) if !follows_entry => self.torn = Some((at, false)),
                (_, Some(entry)) if state || after_state => {
                    self.torn = None;
                    let entry = entry.index;
                    let byte = located.at.offset;
                    self.damaged(at.0, at.1, Fault::Synced { entry, byte });
                }
                _ => {}
            }
        }
        let finding = self.hidden_finding.and_then(|slot| self.report.findings.get_mut(slot));
        if let Some(Finding { fault: Fault::Hidden { records, last_entry, .. }, .. }) = finding {
            *records += 1;
            if let Some(entry) = entry {
                *last_entry = Some(entry.index);
            }
        }
    }

    fn entry(&mut self, located: &Located<'_>, entry: &Entry<'_>) {
        let (segment, offset) = (located.at.segment, located.at.offset);
        // etcd skips an entry with index 0, because it reads only entries above a snapshot's index.
        if entry.index == 0 && located.checked {
            self.damaged(segment, offset, Fault::NoIndex);
            return;
        }
        if !self.entry_seen {
            self.entry_seen = true;
            self.check_segment_name(segment, entry.index);
        }
        let lost = std::mem::take(&mut self.lost);
        match self.report.last {
            // The index in a record with a bad checksum cannot be trusted.
            Some(_) if !located.checked => self.skip_damaged_entry(),
            Some((last, _)) => {
                if entry.index <= last {
                    self.report.live.truncate(located.at, entry.index);
                }
                if entry.index > last.saturating_add(1) && !lost {
                    let gap = Fault::Gap { after: last, found: entry.index };
                    match self.leader_snapshot.take_if_followed_by(last, entry.index) {
                        Some(start) => {
                            self.continue_from(located.at, start);
                            self.unconfirmed.push(((segment, offset), gap, start.index));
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
            self.order.reset();
            return;
        }
        if entry.kind == EntryKind::ConfChange
            && let Ok(ConfChange { node_id, kind, context, .. }) = ConfChange::decode(entry.data())
        {
            let at = located.at;
            let index = entry.index;
            let context = context.into();
            self.report.changes.push(Change { at, index, node_id, kind, context });
        }
        let faults = self.order.entry(entry, !lost).into_iter().chain(entry.content_fault());
        faults.for_each(|fault| self.damaged(segment, offset, fault));
    }

    fn last_index(&self) -> u64 {
        self.report.last.map_or(0, |(index, _)| index)
    }

    /// Continues the log from a snapshot that was received from a leader.
    fn continue_from(&mut self, at: Position, start: Start) {
        let commit = self.report.hard_state.map_or(0, |state| state.commit());
        let base = self.report.whole_from.unwrap_or(0);
        self.report.live.cover(at, commit.saturating_add(1).max(base), self.last_index());
        self.report.last = Some((start.index, start.term));
        self.report.whole_from = start.index.checked_add(1);
        self.order.continue_from(start);
    }

    /// Assumes that a damaged entry has the next index and the same term.
    fn skip_damaged_entry(&mut self) {
        self.report.last = self.next_index().zip(self.report.last.map(|(_, term)| term));
    }

    /// Compares the index in a segment's name with its first entry.
    ///
    /// The entry's index may be lower than the index in the name, because a new leader can
    /// overwrite entries just after a rotation. A leader overwrites only uncommitted entries, so
    /// the entry's index must then be above `header_commit`.
    fn check_segment_name(&mut self, segment: usize, first: u64) {
        let Some(name) = self.name(segment) else { return };
        let overwrites_uncommitted = self.header_commit.is_some_and(|commit| first > commit);
        let contradicts_name = first < name.index && !overwrites_uncommitted;
        if contradicts_name && !self.lost {
            let fault = Fault::SegmentName { claimed: name.index, found: first };
            self.add_finding(segment, None, Severity::Damaged, fault);
        }
    }

    fn finish(mut self) -> Report {
        for (slot, before) in &self.crc_findings {
            if let Some(finding) = self.report.findings.get_mut(*slot)
                && let Fault::Crc { whole_after, .. } = &mut finding.fault
            {
                *whole_after = self.valid_records - before;
            }
        }
        if let Some(last) = self.wal.segments().len().checked_sub(1) {
            self.enter_segment(last);
            if self.report.snapshots.is_empty() && self.report.records > 0 {
                self.add_finding(0, None, Severity::Damaged, Fault::NoSnapshotRecord);
            }
            if self.report.records == 0 && self.report.findings.is_empty() {
                self.damaged(0, 0, Fault::NoRecord);
            }
        }
        if let (Some(last), Some((index, _))) = (self.wal.segments().last(), self.report.last)
            && self.end == Some((self.wal.segments().len() - 1, last.image().len()))
        {
            let sequence = last.name.sequence.saturating_add(1);
            let index = index.saturating_add(1);
            self.report.follower = Some(SegmentName { sequence, index });
        }
        for ((segment, offset), gap, _) in std::mem::take(&mut self.unconfirmed) {
            self.damaged(segment, offset, gap);
        }
        let commit = self.report.hard_state.map_or(0, |state| state.commit());
        // Count a snapshot's index as reached, because a log that begins there may have no entry
        // yet.
        let snapshot = self.report.snapshots.iter().map(|snapshot| snapshot.index).max();
        let last = self.report.last.map(|(index, _)| index).max(snapshot).unwrap_or(0);
        if let Some((segment, offset)) = self.state_at
            && commit > last
        {
            self.damaged(segment, offset, Fault::Commit { commit, last });
        }
        if let (count @ 1.., severity) = self.unlisted {
            let file = self.wal.path(0).parent().unwrap_or(Path::new("")).to_owned();
            let fault = Fault::More { count };
            self.report.findings.push(Finding { file, offset: None, severity, fault });
        }
        self.report
    }
}
