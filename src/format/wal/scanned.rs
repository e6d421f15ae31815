//! Keeps what one pass over a log has found, so that later readers need no further pass.
//!
//! A reader learns its starting snapshot only at the end of the log. The pass therefore starts at the
//! index in the name of the first segment, and its summary serves every start that it covers. The pass
//! also notes the position of each [cluster entry](Entry::is_cluster_entry).
//!
//! If the pass fails, or does not cover a start, [`ScannedWal`] reads the log again. It then reports
//! the same error as a server.

use std::convert::Infallible;
use std::sync::Arc;

use super::cursor::{Located, Position};
use super::frame::RecordKind;
use super::log::{
    ReadAllError, Start, Summary, SummaryReader, UnreadableRecord, read_all, reread_entries,
    valid_snapshots,
};
use super::payload::{Entry, SnapshotRecord};
use super::segment::Wal;

/// All segments of a log, and what one pass has found in them.
#[derive(Debug)]
pub(crate) struct ScannedWal {
    pub(crate) wal: Wal,
    /// `None` if the pass has failed.
    summary: Option<Arc<Summary>>,
    outline: Outline,
}

/// The few records that describe the cluster.
#[derive(Debug, Default)]
struct Outline {
    snapshots: Vec<SnapshotRecord>,
    /// The position and the index of each cluster entry, including the overwritten ones.
    entries: Vec<(Position, u64)>,
}

impl Outline {
    #[inline]
    fn record(&mut self, located: &Located<'_>) {
        let data = located.record.data();
        if located.record.kind == RecordKind::Snapshot {
            self.snapshots.extend(SnapshotRecord::decode(data));
        } else if located.record.kind == RecordKind::Entry
            && let Ok(entry) = Entry::decode(data)
            && entry.is_cluster_entry()
        {
            self.entries.push((located.at, entry.index));
        }
    }
}

/// Builds a [`ScannedWal`] during a pass that the caller makes for another purpose.
pub(crate) struct WalScanner {
    /// `None` after an invalid record.
    reader: Option<SummaryReader>,
    outline: Outline,
}

impl WalScanner {
    pub(crate) fn new(wal: &Wal) -> Self {
        Self { reader: Some(reader_of(wal)), outline: Outline::default() }
    }

    #[inline]
    pub(crate) fn record(&mut self, located: &Located<'_>) {
        self.outline.record(located);
        if self.reader.as_mut().is_some_and(|reader| reader.record(located).is_err()) {
            self.give_up();
        }
    }

    /// Discards the summary. A summary is wrong if the cursor has reported a break.
    pub(crate) fn give_up(&mut self) {
        self.reader = None;
    }

    pub(crate) fn finish(self, wal: Wal) -> ScannedWal {
        let summary = self.reader.and_then(|reader| reader.finish().ok());
        ScannedWal { wal, summary: summary.map(Arc::new), outline: self.outline }
    }
}

/// Returns a reader that starts at the index in the name of the first segment.
fn reader_of(wal: &Wal) -> SummaryReader {
    let first = wal.segments().first().map_or(0, |segment| segment.name.index);
    SummaryReader::across(first.saturating_sub(1))
}

impl ScannedWal {
    pub(crate) fn read(wal: Wal) -> Self {
        let mut outline = Outline::default();
        let summary = reader_of(&wal).read(&wal, |located| outline.record(located)).ok();
        Self { wal, summary: summary.map(Arc::new), outline }
    }

    /// Returns the summary of the whole log, unless the pass has failed.
    pub(crate) fn summary(&self) -> Option<&Summary> {
        self.summary.as_deref()
    }

    /// Returns the same as [`valid_snapshots`].
    pub(crate) fn valid_snapshots(&self) -> Result<Vec<SnapshotRecord>, ReadAllError> {
        let Some(summary) = &self.summary else { return valid_snapshots(&self.wal) };
        let is_committed = |record: &&SnapshotRecord| record.index <= summary.hard_state.commit();
        Ok(self.outline.snapshots.iter().filter(is_committed).cloned().collect())
    }

    /// Like [`read_all`], but the summary can also include entries at or below `start`.
    pub(crate) fn read_all(&self, start: Start) -> Result<Arc<Summary>, ReadAllError> {
        match &self.summary {
            Some(summary) if self.covers(summary, start) => Ok(Arc::clone(summary)),
            _ => read_all(&self.wal, start).map(Arc::new),
        }
    }

    /// Returns whether a server that starts from `start` reads the entries that `summary` has after it.
    fn covers(&self, summary: &Summary, start: Start) -> bool {
        let mut records = self.outline.snapshots.iter();
        if records.any(|record| record.index == start.index && record.term != start.term) {
            return false;
        }
        // A server skips the entries up to its start, so it misses that they overwrote later ones.
        if summary.overridden_to > start.index && summary.last() <= start.index {
            return false;
        }
        summary.base() <= start.index
    }

    /// Returns the position and the index of each cluster entry that the pass has seen, including the
    /// overwritten ones.
    pub(crate) fn cluster_entries(&self) -> &[(Position, u64)] {
        &self.outline.entries
    }

    /// Visits the live cluster entries of `summary` above `index`.
    pub(crate) fn visit_cluster_entries(
        &self,
        summary: &Summary,
        index: u64,
        mut visit: impl FnMut(&Entry<'_>),
    ) -> UnreadableRecord {
        let visit = |entry: &Entry<'_>| {
            if entry.is_cluster_entry() {
                visit(entry);
            }
            Ok::<_, Infallible>(())
        };
        let Ok(unreadable) = if self.summary.is_some() {
            // Skip the uncommitted entries that a leader's snapshot has replaced.
            let live = self.outline.entries.iter().filter(|&&(at, own)| {
                own > index && summary.live.contains(at, own) && !summary.live.is_passed(at, own)
            });
            reread_entries(&self.wal, live.map(|(at, _)| *at), visit)
        } else {
            summary.visit_above(&self.wal, index, visit)
        };
        unreadable
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use fastrand::Rng;

    use super::*;
    use crate::base::disk::{InMemory, Storage};
    use crate::format::wal::{self, EntryKind, Metadata, Options};
    use crate::pb::raftpb::HardState;
    use crate::pb::write::Release;

    /// A put without a key, and a change of the cluster version.
    const REQUESTS: [&[u8]; 2] = [b"\x22\x00", b"\xa2\x51\x00"];
    const METADATA: Metadata = Metadata { node_id: 1, cluster_id: 1 };

    fn committed(term: u64, index: u64) -> HardState {
        HardState { term: Some(term), vote: Some(1), commit: Some(index) }
    }

    /// Writes a log with overwritten entries, local and received snapshots, and purged segments.
    fn random_log(random: &mut Rng) -> Wal {
        let storage: Arc<dyn Storage> = Arc::new(InMemory::new());
        let folder = Path::new("wal");
        let options = Options { segment_bytes: 512, ..Options::new(Release::V3_4) };
        let mut writer = wal::create(&storage, folder, METADATA, &options).unwrap();
        let mut commit = 0;
        let mut term = 1;
        for _ in 0..random.usize(..40) {
            let last = writer.encoder().last_index();
            let mut first = last + 1;
            match random.u8(..10) {
                0 | 1 => {
                    term += 1;
                    first = random.u64(commit + 1..=first);
                }
                2 => {
                    let index = random.u64(commit..=last + 4);
                    // The writer refuses some of these, and then writes nothing.
                    let _ =
                        writer.append_snapshot(&SnapshotRecord { index, term, conf_state: None });
                    continue;
                }
                3 => {
                    writer.release(commit);
                    writer.purge(2).unwrap();
                }
                _ => {}
            }
            let indexes = first..first + random.u64(..4);
            let mut entry = |index| {
                let data = Some(REQUESTS[random.usize(..2)]);
                Entry { kind: EntryKind::Normal, term, index, data }
            };
            writer.append(Vec::from_iter(indexes.map(&mut entry)), None).unwrap();
            if random.bool() {
                commit = random.u64(commit..=writer.encoder().last_index());
                writer.append([], Some(committed(term, commit))).unwrap();
            }
        }
        writer.flush().unwrap();
        drop(writer);
        wal::open_all_read_only(&*storage, folder).unwrap()
    }

    /// Returns the index and the term of each entry after `index`, and whether it is a cluster entry.
    fn entries_after(wal: &Wal, summary: &Summary, index: u64) -> Vec<(u64, u64, bool)> {
        let mut found = Vec::new();
        let Ok(unreadable) = summary.visit_above::<Infallible>(wal, index, |entry| {
            found.push((entry.index, entry.term, entry.is_cluster_entry()));
            Ok(())
        });
        assert_eq!(unreadable, None);
        found
    }

    fn assert_same_reading(scanned: &ScannedWal, start: Start) {
        let wal = &scanned.wal;
        let (ours, expected) = match (scanned.read_all(start), read_all(wal, start)) {
            (Ok(ours), Ok(expected)) => (ours, expected),
            (Err(ours), Err(expected)) => {
                return assert_eq!(ours.message(start), expected.message(start));
            }
            different => panic!("{start:?}: {different:?}"),
        };
        let end = |it: &Summary| (it.last_index.max(Some(start.index)), it.hard_state, it.end);
        assert_eq!(end(&ours), end(&expected), "{start:?}");
        let mut entries = entries_after(wal, &expected, start.index);
        assert_eq!(entries_after(wal, &ours, start.index), entries, "{start:?}");
        let mut others = Vec::new();
        let unreadable = scanned.visit_cluster_entries(&ours, start.index, |entry| {
            others.push((entry.index, entry.term, true))
        });
        entries.retain(|(.., is_cluster_entry)| *is_cluster_entry);
        assert_eq!((others, unreadable), (entries, None), "{start:?}");
    }

    #[test]
    fn entries_that_a_snapshot_has_replaced_are_skipped() {
        let storage: Arc<dyn Storage> = Arc::new(InMemory::new());
        let folder = Path::new("wal");
        let mut writer =
            wal::create(&storage, folder, METADATA, &Options::new(Release::V3_4)).unwrap();
        let entry =
            |index| Entry { kind: EntryKind::Normal, term: 1, index, data: Some(REQUESTS[1]) };
        writer.append([entry(1), entry(2)], Some(committed(1, 1))).unwrap();
        writer.append_snapshot(&SnapshotRecord { index: 9, term: 1, conf_state: None }).unwrap();
        writer.append([entry(10)], Some(committed(1, 10))).unwrap();
        drop(writer);

        let scanned = ScannedWal::read(wal::open_all_read_only(&*storage, folder).unwrap());
        let mut seen = Vec::new();
        scanned
            .visit_cluster_entries(scanned.summary().unwrap(), 0, |entry| seen.push(entry.index));
        assert_eq!(seen, [1, 10]);
    }

    #[test]
    fn one_pass_answers_like_a_new_pass_from_any_start() {
        let mut covered = 0;
        for seed in 0..150 {
            let scanned = ScannedWal::read(random_log(&mut Rng::with_seed(seed)));
            assert_eq!(scanned.valid_snapshots().unwrap(), valid_snapshots(&scanned.wal).unwrap());
            let last = scanned.summary().map_or(0, Summary::last);
            let records = scanned.outline.snapshots.iter();
            let recorded = records.map(|it| Start { index: it.index, term: it.term });
            for start in recorded.chain((0..last + 3).map(|index| Start { index, term: 1 })) {
                assert_same_reading(&scanned, start);
                if scanned.summary().is_some_and(|summary| scanned.covers(summary, start)) {
                    covered += 1;
                }
            }
        }
        assert!(covered > 500, "only {covered} starts have used the first pass");
    }
}
