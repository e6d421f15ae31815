//! Finds where the dump starts, and scans the log from there.

use std::io::{self, Write};
use std::path::Path;

use super::args::Options;
use super::errors::{DumpError, fatal, go_snap};
use super::{Paths, path_for_mode};
use crate::cmd::Mode;
use crate::inspect::logs::{
    Fault, Finding, Found, Log, OpenError, Position, ReadAllError, Severity, Snap, SnapError,
    SnapshotRecord, Start, Summary, Superseded, expects_snap_files, find_snapshot,
};
use crate::pb::raftpb::ConfState;

/// A log that was opened at the requested start and scanned once.
pub(super) struct Opened {
    pub(super) snapshot: Option<SnapshotRecord>,
    pub(super) log: Log,
    pub(super) summary: Summary,
    /// The index that selected the first segment.
    chosen_by: u64,
}

/// Prints warnings: as JSON on stdout in compatibility mode, and on stderr in native mode.
pub(super) struct Notes<'a> {
    pub(super) mode: Mode,
    pub(super) paths: &'a Paths,
    pub(super) out: &'a mut dyn Write,
    pub(super) errors: &'a mut dyn Write,
}

impl Notes<'_> {
    /// Prints a note on stderr.
    pub(super) fn note(&mut self, message: impl ToString) -> io::Result<()> {
        writeln!(self.errors, "ek-dump-logs: note: {}", self.paths.display(message))
    }

    fn warn(&mut self, message: &str, path: &Path) -> Result<(), DumpError> {
        match self.mode {
            Mode::Compat => {
                let name = path.file_name().unwrap_or(path.as_os_str());
                let path = serde_json::Value::from(name.to_string_lossy());
                writeln!(self.out, r#"{{"level":"warn","msg":"{message}","path":{path}}}"#)?;
            }
            Mode::Native => self.note(format_args!("{}: {message}", path.display()))?,
        }
        Ok(())
    }

    fn snapshots(&mut self, found: &Found) -> Result<(), DumpError> {
        for path in &found.unexpected {
            self.warn("found unexpected non-snap file; skipping", path)?;
        }
        for skipped in &found.skipped {
            let message = format!("skipped a snapshot: {}", skipped.error);
            match self.mode {
                Mode::Compat => writeln!(self.errors, "{}", fatal(&message).trim_end())?,
                Mode::Native => self.note(message)?,
            }
        }
        Ok(())
    }

    pub(super) fn segments(&mut self, ignored: &[std::path::PathBuf]) -> Result<(), DumpError> {
        for path in ignored {
            self.warn("ignored file in WAL directory", path)?;
        }
        Ok(())
    }

    /// Reports the entries that are missing from the log, and a torn tail.
    fn limits(&mut self, log: &Log, summary: &Summary) -> Result<(), DumpError> {
        for absent in &summary.absent {
            let first = absent.start();
            let last = absent.end();
            self.note(format_args!(
                "entries {first} to {last} are not in the log: a snapshot from \
                 the leader replaced them"
            ))?;
        }
        if let (Mode::Native, Some(torn)) = (self.mode, &summary.torn) {
            let file = log.file(torn.at).display();
            let offset = torn.at.offset;
            let what = crate::inspect::logs::describe(&torn.kind);
            self.note(format_args!("{file}: byte {offset}: the log ends here: {what}"))?;
        }
        Ok(())
    }

    /// In compatibility mode, logs etcd's warning for an unreadable `-start-snap` file.
    fn named_snapshot(&mut self, path: &Path, error: &SnapError) -> Result<(), DumpError> {
        if self.mode == Mode::Native {
            return Ok(());
        }
        let shown = serde_json::Value::from(path.to_string_lossy().as_ref());
        let (message, more) = match error {
            SnapError::Empty { .. } => ("failed to read empty snapshot file", String::new()),
            SnapError::NoData { .. } => ("failed to read empty snapshot data", String::new()),
            SnapError::Crc { stored, computed, .. } => {
                ("snap file is corrupt", format!(r#","prev-crc":{stored},"new-crc":{computed}"#))
            }
            other => {
                let message = match other {
                    SnapError::Envelope { .. } => "failed to unmarshal snappb.Snapshot",
                    SnapError::Raft { .. } => "failed to unmarshal raftpb.Snapshot",
                    _ => "failed to read a snap file",
                };
                let error = serde_json::Value::from(go_snap(other));
                (message, format!(r#","error":{error}"#))
            }
        };
        writeln!(self.out, r#"{{"level":"warn","msg":"{message}","path":{shown}{more}}}"#)?;
        Ok(())
    }
}

/// Finds the starting point and scans the log. With `text`, it prints the header lines. As in
/// etcd-dump-logs, they appear even if the scan fails.
pub(super) fn open(
    options: &Options,
    paths: &Paths,
    notes: &mut Notes<'_>,
    text: bool,
) -> Result<Opened, DumpError> {
    if paths.is_segment {
        return open_segment(options, paths, notes, text);
    }
    let native = notes.mode == Mode::Native;
    if native
        && options.anywhere()
        && let Some(opened) = open_from_first_segment(options, paths, notes, text)?
    {
        return Ok(opened);
    }
    let mut snapshot = match options.start_index {
        Some(_) => None,
        None => find_start(options, paths, notes)?.map(record_of),
    };
    let mut opened = open_at(snapshot.clone(), options, paths, native);
    if opened.is_err()
        && let Some(record) = snapshot_without_file(options, paths, snapshot.as_ref())
    {
        if native {
            notes.note(format_args!(
                "the snapshot at index {} has no .snap file, which is normal for etcd 3.8",
                record.index
            ))?;
        }
        snapshot = Some(record);
        opened = open_at(snapshot.clone(), options, paths, native);
    }
    if text {
        match options.start_index {
            Some(index) => writeln!(notes.out, "Start dumping log entries from index {index}.")?,
            None => snapshot_lines(notes.out, snapshot.as_ref())?,
        }
    }
    notes.segments(&Log::ignored(&paths.list_wal()?))?;
    let opened = opened?;
    notes.limits(&opened.log, &opened.summary)?;
    if native
        && options.entry_type.is_some()
        && let Some(SnapshotRecord { index: index @ 1.., .. }) = snapshot
    {
        notes.note(format_args!(
            "entries up to {index} precede the snapshot and were skipped; \
                 use --from 1 or --all to include them"
        ))?;
    }
    Ok(opened)
}

/// Scans the log after `snapshot`, or else from the requested index.
fn open_at(
    snapshot: Option<SnapshotRecord>,
    options: &Options,
    paths: &Paths,
    native: bool,
) -> Result<Opened, DumpError> {
    let start = match &snapshot {
        Some(found) => Start { index: found.index, term: found.term },
        None => Start { index: options.start_index.unwrap_or(0), term: 0 },
    };
    let listing = paths.list_wal()?;
    // Native mode needs only the entries after the index, which may start a new segment.
    // etcd-dump-logs requires the segment that holds the index itself.
    let after = u64::from(native && options.start_index.is_some());
    let chosen_by = start.index.saturating_add(after);
    let log = match Log::open(&listing, chosen_by, options.no_mmap) {
        Ok(log) => log,
        Err(OpenError::NotFound { .. }) if options.start_index.is_some() => {
            let first = listing.segments.first().map_or(0, |(name, _)| name.index);
            let folder = paths.wal.clone();
            let index = start.index;
            return Err(DumpError::Before { folder, index, first });
        }
        Err(error) => return Err(DumpError::Open(error)),
    };
    let read = match options.start_index {
        // Native mode ignores a snapshot record at this index. etcd-dump-logs requires its term to
        // be 0.
        Some(index) if native => log.summarize_across(index),
        _ => log.summarize(start),
    };
    let summary = match read {
        Ok(summary) => summary,
        Err(error) => return Err(read_failure(&log, error)),
    };
    if !summary.found_start && options.start_index.is_none() {
        let folder = paths.wal.clone();
        let index = start.index;
        let why = log.survey().findings.first().map(ToString::to_string);
        return Err(DumpError::StartNotFound { folder, index, why });
    }
    Ok(Opened { snapshot, log, summary, chosen_by })
}

fn record_of(snap: Snap) -> SnapshotRecord {
    SnapshotRecord { index: snap.index, term: snap.term, conf_state: Some(snap.conf_state) }
}

/// Returns the WAL's last snapshot record, if it is newer than `file` and needs no `.snap` file.
fn snapshot_without_file(
    options: &Options,
    paths: &Paths,
    file: Option<&SnapshotRecord>,
) -> Option<SnapshotRecord> {
    let is_start_given = options.start_index.is_some() || options.start_snap.is_some();
    if is_start_given || expects_snap_files(paths.snap.as_ref()?, options.no_mmap) {
        return None;
    }
    let log = Log::open_all(&paths.list_wal().ok()?, options.no_mmap).ok()?;
    log.last_snapshot().filter(|record| record.index > file.map_or(0, |file| file.index))
}

/// Opens one segment. It starts at its first entry, because the file may have been renamed.
fn open_segment(
    options: &Options,
    paths: &Paths,
    notes: &mut Notes<'_>,
    text: bool,
) -> Result<Opened, DumpError> {
    let chosen_by = u64::MAX;
    let log = Log::open(&paths.list_wal()?, chosen_by, options.no_mmap).map_err(DumpError::Open)?;
    let (first, lowest) = log.first_and_lowest_index().unwrap_or_default();
    let start = first.saturating_sub(1).max(options.start_index.unwrap_or(0));
    let summary = log.summarize_across(start).map_err(|error| read_failure(&log, error))?;
    if text {
        writeln!(notes.out, "Start dumping log entries from index {start}.")?;
    }
    if lowest < first {
        notes.note(format_args!(
            "this segment also rewrites the log from entry {lowest}; --all \
             shows those entries"
        ))?;
    }
    notes.limits(&log, &summary)?;
    Ok(Opened { snapshot: None, log, summary, chosen_by })
}

/// Opens the log at its first segment, because a filter can match entries anywhere. If that fails
/// and there is a snapshot directory to fall back on, prints a note and returns `None`.
fn open_from_first_segment(
    options: &Options,
    paths: &Paths,
    notes: &mut Notes<'_>,
    text: bool,
) -> Result<Option<Opened>, DumpError> {
    let listing = paths.list_wal()?;
    // A segment's name holds the index of its first entry.
    let chosen_by = listing.segments.first().map_or(0, |(name, _)| name.index);
    let start = chosen_by.saturating_sub(1);
    let opened = Log::open(&listing, chosen_by, options.no_mmap).map_err(DumpError::Open);
    let read = opened.and_then(|log| match log.summarize_across(start) {
        Ok(summary) => Ok(Opened { snapshot: None, log, summary, chosen_by }),
        Err(error) => Err(read_failure(&log, error)),
    });
    let opened = match read {
        Ok(opened) => opened,
        Err(failure) if paths.snap.is_none() => return Err(failure),
        Err(failure) => {
            let what = failure.diagnostic().text;
            notes.note(format_args!("entries before the newest snapshot were skipped: {what}"))?;
            return Ok(None);
        }
    };
    notes.segments(&Log::ignored(&listing))?;
    if text {
        writeln!(notes.out, "Start dumping log entries from index {start}.")?;
    }
    notes.limits(&opened.log, &opened.summary)?;
    Ok(Some(opened))
}

impl Opened {
    /// Returns a test of whether the log records the commit of the entry with an index and a position.
    pub(super) fn commit_test(&self) -> impl Fn(u64, Position) -> bool + Sync {
        let (summary, superseded) = (&self.summary, Superseded::find(&self.log));
        move |index, at| {
            index <= summary.hard_state.commit()
                && !summary.live.is_passed(at, index)
                && !superseded.contains(at, index)
        }
    }

    /// Returns the damage that etcd does not report, apart from the torn tail. A running server may
    /// be writing the log, so a finding counts only if a second scan confirms it.
    fn findings(&self, options: &Options, paths: &Paths) -> Vec<Finding> {
        let listing = paths.list_wal().ok();
        let head = listing.as_ref().and_then(|listing| listing.segments.first());
        let whole = head.is_some_and(|(_, path)| self.log.file(Position::default()) == path);
        let torn = self.summary.torn.as_ref().map(|torn| (self.log.file(torn.at), torn.at.offset));
        let mut found = self.log.survey().findings;
        found.retain(|finding| {
            // If earlier segments were skipped, the snapshot record can be in one of them.
            let elsewhere = finding.fault == Fault::NoSnapshotRecord && !whole;
            let reported = finding.severity == Severity::Torn
                && torn
                    .is_some_and(|(file, at)| (&*finding.file, finding.offset) == (file, Some(at)));
            !(elsewhere || reported)
        });
        if found.is_empty() {
            return found;
        }
        if let Some(Ok(log)) = listing.map(|all| Log::open(&all, self.chosen_by, options.no_mmap)) {
            let again = log.survey().findings;
            found.retain(|finding| again.contains(finding));
        }
        found
    }

    /// Prints the findings as notes after the dump.
    pub(super) fn note_findings(
        &self,
        options: &Options,
        paths: &Paths,
        errors: &mut dyn Write,
    ) -> Result<(), DumpError> {
        /// Findings beyond this limit are only counted.
        const MAX_NOTES: usize = 10;
        let found = self.findings(options, paths);
        for finding in found.iter().take(MAX_NOTES) {
            writeln!(errors, "ek-dump-logs: note: {}", paths.display(finding))?;
        }
        if let more @ 1.. = found.len().saturating_sub(MAX_NOTES) {
            writeln!(errors, "ek-dump-logs: note: {more} more findings; --all lists them")?;
        }
        Ok(())
    }
}

fn read_failure(log: &Log, error: ReadAllError) -> DumpError {
    DumpError::Read { file: log.file(error.position()).to_owned(), error }
}

fn find_start(
    options: &Options,
    paths: &Paths,
    notes: &mut Notes<'_>,
) -> Result<Option<Snap>, DumpError> {
    // Without a data directory, `open_from_first_segment` has already read the log or failed.
    let Some(folder) = &paths.snap else { return Ok(None) };
    if let Some(name) = &options.start_snap {
        let path = path_for_mode(notes.mode, folder.join(name));
        return match Snap::read(&path) {
            Ok(snapshot) => Ok(Some(snapshot)),
            Err(error) => {
                notes.named_snapshot(&path, &error)?;
                Err(DumpError::Snap(error))
            }
        };
    }
    let found = find_snapshot(folder)
        .map_err(|source| DumpError::SnapFolder { folder: folder.clone(), source })?;
    notes.snapshots(&found)?;
    Ok(found.snapshot)
}

fn snapshot_lines(out: &mut dyn Write, snapshot: Option<&SnapshotRecord>) -> Result<(), DumpError> {
    writeln!(out, "Snapshot:")?;
    match snapshot {
        None => writeln!(out, "empty")?,
        Some(found) => {
            let conf_state = found.conf_state.clone().unwrap_or_default();
            let nodes: Vec<String> = conf_state.voters.iter().map(|id| format!("{id:x}")).collect();
            let term = found.term;
            let index = found.index;
            let nodes = nodes.join(" ");
            let conf_state = conf_state_json(&conf_state);
            writeln!(out, "term={term} index={index} nodes=[{nodes}] confstate={conf_state}")?;
        }
    }
    writeln!(out, "Start dumping log entries from snapshot.")?;
    Ok(())
}

/// Formats a `raftpb.ConfState` as Go's `encoding/json` does, without empty lists.
pub(super) fn conf_state_json(state: &ConfState) -> String {
    let mut text = String::from("{");
    for (name, ids) in [
        ("voters", &state.voters),
        ("learners", &state.learners),
        ("voters_outgoing", &state.voters_outgoing),
        ("learners_next", &state.learners_next),
    ] {
        if !ids.is_empty() {
            let ids: Vec<String> = ids.iter().map(u64::to_string).collect();
            text += &format!("\"{name}\":[{}],", ids.join(","));
        }
    }
    text + &format!("\"auto_leave\":{}}}", state.auto_leave())
}
