//! Chooses where a listing of entries starts, and scans the log from there.

use std::io;
use std::path::{Path, PathBuf};

use super::source::LIST_ATTEMPTS;
use super::{
    Found, Listing, Log, OpenError, Position, ReadAllError, Snap, SnapError, SnapshotRecord, Start,
    Summary, Superseded, WalLocation, WalVerdict, expects_snap_files, find_snapshot,
};

/// Where the caller wants the entries to start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum After<'a> {
    /// At the first segment. If damage stops that scan, after the newest snapshot.
    Nothing,
    NewestSnapshot,
    SnapFile(&'a Path),
    Index(u64),
}

/// Whose rules decide which logs can be read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReadRules {
    EtcdDumpLogs,
    Native,
}

/// Something that happened on the way to the entries, and that the user should know.
#[derive(Debug)]
pub(crate) enum OpeningStep {
    /// The scan from the first segment failed, so the entries start after the newest snapshot.
    FellBack(EntriesError),
    /// The `snap` directory has these unusable files.
    SearchedSnapFiles(Found),
    /// The starting snapshot has this index, and no `.snap` file.
    NoSnapFile(u64),
    StartsAfterSnapshot(Option<SnapshotRecord>),
    StartsAfterIndex(u64),
    /// The WAL directory has these other files.
    Ignored(Vec<PathBuf>),
    /// A single segment also rewrites the log from this index, which is before its first entry.
    Rewrites(u64),
}

/// Why the entries cannot be read.
#[derive(Debug)]
pub(crate) enum EntriesError {
    SnapFolder {
        folder: PathBuf,
        source: io::Error,
    },
    Snap(SnapError),
    Open(OpenError),
    Read {
        file: PathBuf,
        error: ReadAllError,
    },
    StartNotFound {
        folder: PathBuf,
        index: u64,
        /// The first damage in the log, if any was found.
        why: Option<String>,
    },
    /// The log starts at index `first`, which is after the requested `index`.
    Before {
        folder: PathBuf,
        index: u64,
        first: u64,
    },
}

impl From<OpenError> for EntriesError {
    fn from(error: OpenError) -> Self {
        Self::Open(error)
    }
}

/// A log that was opened at its start and scanned once.
#[derive(Debug)]
pub(crate) struct WalEntries {
    pub(crate) snapshot: Option<SnapshotRecord>,
    pub(crate) log: Log,
    pub(crate) summary: Summary,
    /// All segments, if the caller wanted them and `log` has only those after the snapshot.
    whole: Option<Log>,
}

impl WalEntries {
    /// Opens the entries `after` a point. `steps` is filled even if that fails.
    pub(crate) fn open(
        source: WalLocation<'_>,
        after: After<'_>,
        rules: ReadRules,
        steps: &mut Vec<OpeningStep>,
    ) -> Result<Self, EntriesError> {
        let mut search = Search { source, rules, steps };
        if source.is_segment {
            let index = if let After::Index(index) = after { index } else { 0 };
            return search.in_segment(index);
        }
        match after {
            After::Nothing => search.everywhere(),
            After::NewestSnapshot => search.after_newest_snapshot(),
            After::SnapFile(path) => search.after_snap_file(path),
            After::Index(index) => search.after_index(index),
        }
    }

    fn of(log: Log, summary: Summary) -> Self {
        Self { snapshot: None, log, summary, whole: None }
    }

    /// Judges the segments that the caller asked for.
    pub(crate) fn verdict(&self) -> WalVerdict {
        self.whole.as_ref().unwrap_or(&self.log).verdict()
    }

    /// Returns a test of whether the log records the commit of the entry with an index and a position.
    pub(crate) fn commit_test(&self) -> impl Fn(u64, Position) -> bool + Sync {
        let summary = &self.summary;
        let superseded = Superseded::find(&self.log);
        move |index, at| {
            index <= summary.hard_state.commit()
                && !summary.live.is_passed(at, index)
                && !superseded.contains(at, index)
        }
    }

    /// Returns whether the scan ended at an incomplete record before the last segment.
    fn stops_early(&self) -> bool {
        let segments = self.log.wal.segments().len();
        self.summary.torn.as_ref().is_some_and(|torn| torn.at.segment + 1 < segments)
    }
}

struct Search<'a> {
    source: WalLocation<'a>,
    rules: ReadRules,
    steps: &'a mut Vec<OpeningStep>,
}

impl Search<'_> {
    /// Reads one segment from its first entry, because the file may have been renamed.
    fn in_segment(&mut self, index: u64) -> Result<WalEntries, EntriesError> {
        let log = self.open(|_| u64::MAX)?;
        let (first, lowest) = log.first_and_lowest_index().unwrap_or_default();
        let start = first.saturating_sub(1).max(index);
        let summary = log.summarize_across(start).map_err(|error| read_error(&log, error))?;
        self.steps.push(OpeningStep::StartsAfterIndex(start));
        if lowest < first {
            self.steps.push(OpeningStep::Rewrites(lowest));
        }
        Ok(WalEntries::of(log, summary))
    }

    /// Reads the whole log, or as much of its end as the damage allows.
    fn everywhere(&mut self) -> Result<WalEntries, EntriesError> {
        let whole = self.scan_from_first_segment();
        let cause = match whole {
            Err(error) if self.source.snap.is_none() => return Err(error),
            Err(error) => error,
            Ok((start, mut entries)) => match self.break_to_skip(&mut entries) {
                Some(error) => error,
                None => {
                    self.steps.push(OpeningStep::Ignored(entries.log.ignored.clone()));
                    self.steps.push(OpeningStep::StartsAfterIndex(start));
                    return Ok(entries);
                }
            },
        };
        self.steps.push(OpeningStep::FellBack(cause));
        let entries = self.after_newest_snapshot()?;
        Ok(WalEntries { whole: Some(self.source.open_all()?), ..entries })
    }

    /// Also returns the index before the first segment.
    fn scan_from_first_segment(&self) -> Result<(u64, WalEntries), EntriesError> {
        let log =
            self.open(|listing| listing.segments.first().map_or(0, |(name, _)| name.index))?;
        // A segment's name holds the index of its first entry.
        let first = log.wal.segments().first().map_or(0, |segment| segment.name.index);
        let start = first.saturating_sub(1);
        let summary = log.summarize_across(start).map_err(|error| read_error(&log, error))?;
        Ok((start, WalEntries::of(log, summary)))
    }

    /// Takes the break that ended a scan early, if a scan from the newest snapshot gets past it.
    fn break_to_skip(&self, entries: &mut WalEntries) -> Option<EntriesError> {
        if !entries.stops_early() || self.source.snap.is_none() {
            return None;
        }
        let mut trial = Search { source: self.source, rules: self.rules, steps: &mut Vec::new() };
        if trial.after_newest_snapshot().ok()?.stops_early() {
            return None;
        }
        Some(read_error(&entries.log, ReadAllError::Break(entries.summary.torn.take()?)))
    }

    fn after_newest_snapshot(&mut self) -> Result<WalEntries, EntriesError> {
        let mut snapshot = None;
        if let Some(folder) = self.source.snap {
            let mut found = find_snapshot(folder)
                .map_err(|source| EntriesError::SnapFolder { folder: folder.to_owned(), source })?;
            snapshot = found.snapshot.take().map(record_of);
            self.steps.push(OpeningStep::SearchedSnapFiles(found));
        }
        let mut entries = self.scan_after(snapshot.as_ref());
        if entries.is_err()
            && let Some(record) = self.snapshot_without_file(snapshot.as_ref())
        {
            self.steps.push(OpeningStep::NoSnapFile(record.index));
            entries = self.scan_after(Some(&record));
            snapshot = Some(record);
        }
        self.announce(OpeningStep::StartsAfterSnapshot(snapshot))?;
        entries
    }

    fn after_snap_file(&mut self, path: &Path) -> Result<WalEntries, EntriesError> {
        let snapshot = record_of(Snap::read(path).map_err(EntriesError::Snap)?);
        let entries = self.scan_after(Some(&snapshot));
        self.announce(OpeningStep::StartsAfterSnapshot(Some(snapshot)))?;
        entries
    }

    fn after_index(&mut self, index: u64) -> Result<WalEntries, EntriesError> {
        self.announce(OpeningStep::StartsAfterIndex(index))?;
        // The entries after the index may start a new segment. etcd-dump-logs also requires the
        // segment that holds the index itself.
        let first_needed = match self.rules {
            ReadRules::Native => index.saturating_add(1),
            ReadRules::EtcdDumpLogs => index,
        };
        let log = match self.open(|_| first_needed) {
            Err(OpenError::NotFound { folder, .. }) => {
                let first = self.source.list()?.segments.first().map_or(0, |(name, _)| name.index);
                return Err(EntriesError::Before { folder, index, first });
            }
            log => log?,
        };
        let summary = match self.rules {
            ReadRules::Native => log.summarize_across(index),
            // A snapshot record at this index must have term 0.
            ReadRules::EtcdDumpLogs => log.summarize(Start { index, term: 0 }),
        };
        let summary = summary.map_err(|error| read_error(&log, error))?;
        Ok(WalEntries::of(log, summary))
    }

    /// Records the start before any error of the scan, as etcd-dump-logs prints them.
    fn announce(&mut self, start: OpeningStep) -> Result<(), OpenError> {
        self.steps.push(start);
        self.steps.push(OpeningStep::Ignored(Log::ignored(&self.source.list()?)));
        Ok(())
    }

    fn scan_after(&self, snapshot: Option<&SnapshotRecord>) -> Result<WalEntries, EntriesError> {
        let start = snapshot
            .map_or(Start::default(), |record| Start { index: record.index, term: record.term });
        let log = self.open(|_| start.index)?;
        let summary = log.summarize(start).map_err(|error| read_error(&log, error))?;
        // Accept a missing snapshot record in a live WAL, because a server writes the `.snap` file
        // before it logs that record.
        let record_may_follow = log.member_files.is_live && snapshot.is_some();
        if !summary.found_start && !record_may_follow {
            let folder = self.source.wal.to_owned();
            let index = start.index;
            let why = log.survey().findings.first().map(ToString::to_string);
            return Err(EntriesError::StartNotFound { folder, index, why });
        }
        Ok(WalEntries { snapshot: snapshot.cloned(), ..WalEntries::of(log, summary) })
    }

    /// Returns the WAL's last snapshot record, if it is newer than `file` and needs no `.snap` file.
    fn snapshot_without_file(&self, file: Option<&SnapshotRecord>) -> Option<SnapshotRecord> {
        if expects_snap_files(self.source.snap?, self.source.no_mmap) {
            return None;
        }
        let record = self.source.open_all().ok()?.last_snapshot()?;
        (record.index > file.map_or(0, |file| file.index)).then_some(record)
    }

    /// Opens the segments from the one that holds the index which `first_needed` chooses.
    fn open(&self, first_needed: impl Fn(&Listing) -> u64) -> Result<Log, OpenError> {
        let open =
            |listing: &Listing| Log::open(listing, first_needed(listing), self.source.no_mmap);
        if self.rules == ReadRules::EtcdDumpLogs {
            return open(&self.source.list()?);
        }
        let member_files = self.source.member_files();
        let mut attempt = 1;
        loop {
            match open(&self.source.list()?) {
                Err(OpenError::Disk(error))
                    if !error.file().exists() && attempt < LIST_ATTEMPTS =>
                {
                    attempt += 1;
                }
                log => return Ok(log?.with_member_files(member_files)),
            }
        }
    }
}

fn record_of(snap: Snap) -> SnapshotRecord {
    SnapshotRecord { index: snap.index, term: snap.term, conf_state: Some(snap.conf_state) }
}

fn read_error(log: &Log, error: ReadAllError) -> EntriesError {
    EntriesError::Read { file: log.file(error.position()).to_owned(), error }
}
