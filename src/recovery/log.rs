//! Finds every WAL entry with a valid checksum, including those after damage.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::Error;
use super::buckets::Buckets;
use crate::format::data_dir::DataDir;
use crate::format::schema::{Bucket, LoggedChange, Roster};
use crate::format::snap::{self, FileKind, Snap, SnapName};
use crate::format::wal::{
    self, Access, BreakKind, Cursor, Entry, EntryKind, Listing, Located, Metadata, Position,
    RecordKind, ScannedWal, SegmentName, SnapshotRecord, Wal, WalScanner,
};
use crate::inspect::logs::{LostEnd, is_truncated};
use crate::pb::etcdserverpb::InternalRaftRequest;
use crate::pb::raftpb::ConfState;

/// The waits before the end of a running member's WAL is read again.
const REREAD_PAUSES: [Duration; 3] =
    [Duration::from_millis(10), Duration::from_millis(100), Duration::from_millis(500)];

/// What follows the last valid entry.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Tail {
    #[default]
    Clean,
    /// A write that a crash interrupted, and that was therefore never acknowledged.
    Torn,
    /// Damage that may have destroyed further entries.
    Damaged,
}

/// Entries with consecutive indexes. A run is never empty.
#[derive(Debug)]
struct Run {
    first: u64,
    positions: Vec<Position>,
}

impl Run {
    fn last(&self) -> u64 {
        self.first + (self.positions.len() as u64 - 1)
    }

    /// Returns the positions of the entries with an index in `range`.
    fn within(&self, range: &RangeInclusive<u64>) -> &[Position] {
        let (from, to) = (self.first.max(*range.start()), self.last().min(*range.end()));
        if from > to {
            return &[];
        }
        &self.positions[(from - self.first) as usize..=(to - self.first) as usize]
    }
}

/// An index of the usable entries of a WAL.
#[derive(Debug)]
pub(crate) struct WalIndex {
    scanned: ScannedWal,
    /// The `.snap` file of the newest committed snapshot record.
    snap: Option<Snap>,
    pub(crate) summary: Summary,
}

/// What one pass over all records found.
#[derive(Debug, Default)]
pub(crate) struct Summary {
    runs: Vec<Run>,
    pub(crate) metadata: Option<Metadata>,
    pub(crate) commit: u64,
    /// The term of the last entry.
    pub(crate) term: u64,
    pub(super) tail: Tail,
    /// Some record is damaged. A torn tail does not count.
    pub(crate) damaged: bool,
    /// The position just past the last record with a valid checksum.
    end: Option<Position>,
    /// The last segment has no preallocated space left, as if another segment had followed it.
    pub(super) closed: bool,
    /// The cluster may have been restored from a snapshot, whose keys are not in the WAL.
    pub(super) restored: bool,
    /// The highest index in the name of a `.snap` file.
    pub(crate) newest_snap_file: u64,
    lost_end: Option<LostEnd>,
    /// The last file ends inside a record.
    is_cut: bool,
    /// The segment and the offset of the first unreadable record in the last segment.
    first_break: Option<(SegmentName, u64)>,
    snapshots: Vec<SnapshotRecord>,
    pub(crate) changes: Vec<LoggedChange>,
    /// The entries that `--force-new-cluster` overwrote.
    discarded: Vec<Run>,
    /// A segment that another member wrote.
    foreign_segment: Option<usize>,
}

impl WalIndex {
    /// Scans the WAL of a data directory. A missing WAL has no entries and a damaged tail.
    ///
    /// With `is_live`, a server may be appending to the last segment.
    pub(super) fn read(directory: &DataDir, no_mmap: bool, is_live: bool) -> Result<Self, Error> {
        // A server writes a `.snap` file after its entry, so list the files first.
        let snap_files = snap::list(&directory.snap()).unwrap_or_default();
        // Do not map a live WAL. A server truncates the segment that it closes, which would break a
        // mapping.
        let access = if no_mmap || is_live { Access::Positioned } else { Access::Mapped };
        let mut wal = open(directory, access)?;
        let mut scanner = WalScanner::new(&wal);
        let mut summary = Summary::scan(&wal, None, &mut scanner);
        if is_live {
            for pause in REREAD_PAUSES {
                // Wait and scan again. A record that the server was writing is whole by then, and
                // real damage stays.
                let Some(until) = summary.first_break else { break };
                std::thread::sleep(pause);
                wal = open(directory, access)?;
                scanner = WalScanner::new(&wal);
                summary = Summary::scan(&wal, Some(until), &mut scanner);
            }
            summary.closed = false;
            summary.is_cut = false;
            // The WAL keeps growing, so other readers must not rely on this scan.
            scanner.give_up();
        }
        Ok(Self::new(directory, &snap_files, scanner.finish(wal), summary))
    }

    /// Indexes the undamaged WAL of a stopped member. `summary` has taken each of its records.
    pub(crate) fn of_checked(
        directory: &DataDir,
        scanned: ScannedWal,
        mut summary: Summary,
    ) -> Self {
        summary.finish(&scanned.wal);
        Self::new(directory, &snap::list(&directory.snap()).unwrap_or_default(), scanned, summary)
    }

    fn new(
        directory: &DataDir,
        snap_files: &[(PathBuf, FileKind)],
        scanned: ScannedWal,
        mut summary: Summary,
    ) -> Self {
        for (_, kind) in snap_files {
            if let FileKind::Snap(Some(name)) = kind {
                summary.restored |= name.term == 1;
                summary.newest_snap_file = summary.newest_snap_file.max(name.index);
            }
        }
        let snapshots = summary.snapshots.iter().map(|record| record.index);
        let last = snapshots.fold(summary.last_index(), u64::max);
        summary.lost_end = LostEnd::find(&scanned.wal, summary.closed, last, snap_files);
        let snap = summary.snapshot().and_then(|record| read_snap(&directory.snap(), record));
        Self { scanned, snap, summary }
    }

    /// Returns the WAL for other readers, if the member is stopped and every record is valid.
    pub(crate) fn scanned(&self) -> Option<&ScannedWal> {
        if self.summary.damaged || self.scanned.summary().is_none() {
            return None;
        }
        Some(&self.scanned)
    }

    /// Returns the index ranges of consecutive usable entries, in ascending order.
    pub(super) fn runs(&self) -> impl DoubleEndedIterator<Item = RangeInclusive<u64>> {
        self.summary.runs.iter().map(|run| run.first..=run.last())
    }

    /// Returns the last index of the run that contains `index`.
    pub(super) fn run_end(&self, index: u64) -> Option<u64> {
        self.runs().find(|run| run.contains(&index)).map(|run| *run.end())
    }

    pub(crate) fn last_index(&self) -> u64 {
        self.summary.last_index()
    }

    /// Returns the end of the run that starts from an empty key space, if the WAL has one.
    pub(crate) fn initial_run_end(&self) -> Option<u64> {
        if self.summary.restored { None } else { self.run_end(1) }
    }

    /// Returns the index of the newest committed snapshot record, or 0.
    pub(crate) fn snapshot_index(&self) -> u64 {
        self.summary.snapshot().map_or(0, |snapshot| snapshot.index)
    }

    /// Returns the v2 store as of [`Self::snapshot_index`], if its `.snap` file is readable.
    pub(crate) fn v2_store(&self) -> Option<snap::Store> {
        self.snap.as_ref()?.store().ok()
    }

    /// Returns why entries may be missing from the end of the WAL.
    pub(crate) fn end_problem(
        &self,
        applied: Option<u64>,
        database_is_damaged: bool,
    ) -> Option<String> {
        let summary = &self.summary;
        let last = self.last_index().max(self.snapshot_index());
        // Use the index of the newest `.snap` file only if the database is damaged, because a crash
        // can leave that file ahead of the WAL.
        let snap = if database_is_damaged { summary.newest_snap_file } else { 0 };
        let known = summary.commit.max(applied.unwrap_or(0)).max(snap);
        // Distrust a torn tail if there is other damage, because a crash is then an unlikely cause.
        let suspicious = summary.tail == Tail::Torn && (summary.damaged || database_is_damaged);
        let reason = if last == 0 {
            "the WAL is missing or has no valid entry".to_owned()
        } else if last < known {
            format!("the WAL ends at entry {last}, but entry {known} was committed")
        } else if summary.tail == Tail::Damaged || suspicious {
            format!("the WAL is damaged after entry {last}")
        } else if let Some(end) = summary.lost_end {
            end.to_string()
        } else if is_truncated(&self.scanned.wal, summary.is_cut, summary.closed)
            && applied != Some(last)
        {
            format!("the last WAL segment may be truncated after entry {last}")
        } else if summary.closed && applied.is_none() {
            format!("a WAL segment may be missing after entry {last}")
        } else {
            return None;
        };
        Some(format!("{reason}, so the last writes may be missing"))
    }

    /// Drops the entries that the cluster is not known to have committed.
    pub(super) fn drop_uncommitted(&mut self, buckets: &Buckets) {
        self.summary.truncate(self.committed(buckets));
    }

    /// Returns the index of the last entry that is known to be committed.
    pub(super) fn committed(&self, buckets: &Buckets) -> u64 {
        self.replay_membership(buckets).1
    }

    /// Returns the voting members as of the last committed entry.
    pub(super) fn voters(&self, buckets: &Buckets) -> BTreeSet<u64> {
        self.replay_membership(buckets).0.voters().collect()
    }

    /// Returns the members as of the last committed entry, and the index of that entry.
    pub(super) fn replay_membership(&self, buckets: &Buckets) -> (Roster, u64) {
        let applied = buckets.meta().consistent_index.unwrap_or(0);
        let (mut roster, known_at) = self.initial_roster(buckets, applied);
        let changes = self.summary.changes.iter().filter(|change| change.index > known_at);
        let own = self.summary.metadata.map(|metadata| metadata.node_id);
        let end = roster.replay(changes, own, self.summary.commit.max(applied), self.last_index());
        (roster, end)
    }

    /// Returns the most reliable record of the membership, and the index that it reflects.
    fn initial_roster(&self, buckets: &Buckets, applied: u64) -> (Roster, u64) {
        let members: Vec<_> = buckets.members().collect();
        let removed: Vec<_> = buckets.removed_members().collect();
        let snap = self.snap.as_ref();
        let empty = ConfState::default();
        let snapshot = self.summary.snapshot().and_then(|record| {
            let state = record.conf_state.as_ref().or(snap.map(|snap| &snap.conf_state))?;
            Some((state, record.index))
        });
        // etcd 3.4 and 3.5 do not keep bucket `members` current, so the WAL takes precedence,
        // unless it has lost entries that the database applied.
        let intact = !members.is_empty() && !buckets.damaged.contains(&Bucket::Members);
        let has_gap = |index: u64| index < applied && self.run_end(index + 1) < Some(applied);
        match snapshot.or(self.run_end(1).map(|_| (&empty, 0))) {
            Some((state, index)) if !(intact && has_gap(index)) => {
                let store = snap.and_then(|snap| snap.store().ok());
                (Roster::from_snapshot(state, store.as_ref(), &members, &removed), index)
            }
            _ => (Roster::from_members(&members, removed), applied),
        }
    }

    /// Visits the usable entries with an index in `range`, in order.
    pub(crate) fn each_entry(
        &self,
        range: RangeInclusive<u64>,
        visit: impl FnMut(&Entry<'_>) -> Result<(), Error>,
    ) -> Result<(), Error> {
        self.reread(self.summary.runs.iter().flat_map(|run| run.within(&range)).copied(), visit)
    }

    /// Visits the usable [cluster entries](Entry::is_cluster_entry), in order.
    pub(crate) fn each_cluster_entry(
        &self,
        mut visit: impl FnMut(&Entry<'_>),
    ) -> Result<(), Error> {
        let entries = self.scanned.cluster_entries().iter();
        let usable = entries.filter(|(at, index)| self.position(*index) == Some(*at));
        self.reread(usable.map(|(at, _)| *at), |entry| {
            visit(entry);
            Ok(())
        })
    }

    fn position(&self, index: u64) -> Option<Position> {
        let runs = &self.summary.runs;
        let run = runs.get(runs.partition_point(|run| run.last() < index))?;
        run.within(&(index..=index)).first().copied()
    }

    fn reread(
        &self,
        positions: impl Iterator<Item = Position>,
        visit: impl FnMut(&Entry<'_>) -> Result<(), Error>,
    ) -> Result<(), Error> {
        match wal::reread_entries(&self.scanned.wal, positions, visit)? {
            Some(at) => Err(Error::Changed(self.scanned.wal.path(at.segment).to_owned())),
            None => Ok(()),
        }
    }

    /// Returns the term of the last usable entry at or below `index`, or 0.
    pub(crate) fn term_at(&self, index: u64) -> Result<u64, Error> {
        let last = self.summary.runs.iter().rev().find_map(|run| run.within(&(0..=index)).last());
        let mut term = 0;
        self.reread(last.copied().into_iter(), |entry| {
            term = entry.term;
            Ok(())
        })?;
        Ok(term)
    }

    /// Returns the entries that `--force-new-cluster` overwrote from `index` on, each with its
    /// request. Older etcd releases also overwrite entries that the database has already applied.
    pub(super) fn discarded_at(
        &self,
        index: u64,
    ) -> Result<Vec<Option<InternalRaftRequest>>, Error> {
        let runs = self.summary.discarded.iter();
        let mut found = Vec::new();
        let positions = runs.filter(|run| run.first == index).flat_map(|run| &run.positions);
        self.reread(positions.copied(), |entry| {
            found.push(entry.request());
            Ok(())
        })?;
        Ok(found)
    }

    /// Visits the v3 requests with an index in `range`, in order.
    pub(super) fn each_request(
        &self,
        range: RangeInclusive<u64>,
        mut visit: impl FnMut(u64, &InternalRaftRequest),
    ) -> Result<(), Error> {
        self.each_entry(range, |entry| {
            if let Some(request) = entry.request() {
                visit(entry.index, &request);
            }
            Ok(())
        })
    }
}

fn open(directory: &DataDir, access: Access) -> Result<Wal, Error> {
    match Listing::read(directory.wal()) {
        Ok(listing) => Ok(Wal::open_each(&listing, access)),
        Err(wal::Error::Folder { folder, source })
            if source.kind() != std::io::ErrorKind::NotFound =>
        {
            Err(Error::Read { path: folder, source })
        }
        Err(_) => Ok(Wal::new(Vec::new())),
    }
}

/// Returns the `.snap` file of a snapshot record, if it is readable.
pub(super) fn read_snap(folder: &Path, record: &SnapshotRecord) -> Option<Snap> {
    let name = SnapName { term: record.term, index: record.index };
    Snap::read(&folder.join(name.to_string())).ok()
}

impl Summary {
    /// Stops early after the record at `until`, if that and all before it in its segment are valid.
    fn scan(wal: &Wal, until: Option<(SegmentName, u64)>, scanner: &mut WalScanner) -> Self {
        let mut summary = Self::default();
        let count = wal.segments().len();
        let mut cursor = Cursor::looking_ahead(wal);
        let place = |at: Position| wal.segments().get(at.segment).map(|one| (one.name, at.offset));
        while let Some(event) = cursor.next() {
            if let Err(stop) = &event {
                scanner.give_up();
                if stop.at.segment + 1 == count {
                    summary.first_break = summary.first_break.or(place(stop.at));
                }
            }
            match event {
                // Skip a record whose checksum was not confirmed. The preceding break accounts for
                // it.
                Ok(located) if !located.checked => {}
                Ok(located) => {
                    summary.add(&located);
                    scanner.record(&located);
                    if summary.first_break.is_none()
                        && until.is_some()
                        && place(located.at) == until
                    {
                        return summary;
                    }
                }
                Err(stop) if stop.at.segment + 1 == count && stop.is_partial_record() => {
                    summary.is_cut |= matches!(
                        stop.kind,
                        BreakKind::CutLength { .. } | BreakKind::CutRecord { .. }
                    );
                    summary.mark(Tail::Torn);
                }
                Err(_) => summary.mark(Tail::Damaged),
            }
        }
        summary.finish(wal);
        summary
    }

    /// Takes the next record with a valid checksum.
    pub(crate) fn add(&mut self, located: &Located<'_>) {
        self.end = Some(Position { offset: located.at.offset + located.length, ..located.at });
        if self.record(located).is_none() {
            self.mark(Tail::Damaged);
        }
    }

    fn finish(&mut self, wal: &Wal) {
        match (self.end, wal.segments().last()) {
            (Some(end), Some(last)) if end.segment + 1 == wal.segments().len() => {
                self.closed = end.offset == last.image().len();
            }
            _ => self.mark(Tail::Damaged),
        }
    }

    fn mark(&mut self, tail: Tail) {
        self.tail = self.tail.max(tail);
        self.damaged |= tail == Tail::Damaged;
        // A restore writes its snapshot record right after the entries of term 1.
        self.restored |= self.term == 1;
    }

    /// Takes a record, or returns `None` if it is invalid. The checksum does not cover the record's
    /// type, so the content must also be plausible for that type.
    fn record(&mut self, located: &Located<'_>) -> Option<()> {
        if self.foreign_segment == Some(located.at.segment) {
            return None;
        }
        let data = located.record.data();
        match located.record.kind {
            RecordKind::Crc => {}
            RecordKind::Metadata => {
                let found = Metadata::decode(data).ok()?;
                if *self.metadata.get_or_insert(found) != found {
                    // Skip the whole segment as another WAL's only if this is its real metadata
                    // record. That comes directly after the crc record, within 24 bytes.
                    self.foreign_segment =
                        if located.at.offset <= 24 { Some(located.at.segment) } else { None };
                    return None;
                }
            }
            RecordKind::State => {
                let state = wal::hard_state(data).ok().filter(|state| state.term() >= self.term)?;
                let received = self.last_index() + 1..=state.commit();
                if self.snapshots.last().is_some_and(|snapshot| received.contains(&snapshot.index))
                {
                    // A snapshot from the leader replaces this member's uncommitted entries.
                    self.truncate(self.commit);
                }
                self.commit = self.commit.max(state.commit());
            }
            RecordKind::Snapshot => {
                let snapshot = SnapshotRecord::decode(data).ok()?;
                self.restored |= snapshot.term == 1;
                self.snapshots.push(snapshot);
            }
            RecordKind::Entry => self.entry(located.at, &Entry::decode(data).ok()?)?,
            RecordKind::Unknown(_) => return None,
        }
        Some(())
    }

    fn entry(&mut self, at: Position, entry: &Entry<'_>) -> Option<()> {
        // Raft never replaces a committed entry. The upper limit keeps index arithmetic safe.
        let possible = self.commit.min(self.last_index()) + 1..1 << 63;
        if !possible.contains(&entry.index) || entry.content_fault().is_some() {
            return None;
        }
        let after_damage = std::mem::take(&mut self.tail) != Tail::Clean;
        self.damaged |= after_damage;
        if (after_damage || entry.index > self.last_index() + 1) && entry.term != self.term {
            // Drop the uncommitted entries, because the missing records may have replaced them.
            self.truncate(self.commit);
        }
        // A new leader's first entry is empty, so only a forced start overwrites with this kind.
        if let Some(run) =
            self.runs.last().filter(|run| (run.first..=run.last()).contains(&entry.index))
            && entry.kind == EntryKind::ConfChange
        {
            let positions = run.positions[(entry.index - run.first) as usize..].to_vec();
            self.discarded.push(Run { first: entry.index, positions });
        }
        self.truncate(entry.index - 1);
        match self.runs.last_mut() {
            Some(run) if run.last() + 1 == entry.index => run.positions.push(at),
            _ => self.runs.push(Run { first: entry.index, positions: vec![at] }),
        }
        self.term = entry.term;
        if entry.kind == EntryKind::ConfChange {
            self.changes.push(LoggedChange::decode(entry)?);
        }
        Some(())
    }

    fn last_index(&self) -> u64 {
        self.runs.last().map_or(0, Run::last)
    }

    fn snapshot(&self) -> Option<&SnapshotRecord> {
        self.snapshots.iter().rfind(|snapshot| snapshot.index <= self.commit)
    }

    /// Drops the entries after index `last`.
    fn truncate(&mut self, last: u64) {
        if last >= self.last_index() {
            return;
        }
        self.changes.retain(|change| change.index <= last);
        self.runs.retain(|run| run.first <= last);
        if let Some(run) = self.runs.last_mut() {
            run.positions.truncate((last - run.first + 1) as usize);
        }
    }
}
