//! The default output: the starting snapshot, the WAL metadata, and one line per entry.

use std::io::{self, Write};
use std::path::Path;
use std::time::SystemTime;

use crate::cmd::compat::go_flags;
use crate::cmd::compat::go_log::log_date;
use crate::cmd::{Exit, Mode};
use crate::inspect::logs::{
    Entry, Fault, Finding, Found, Log, OpenError, Position, ReadAllError, Severity, Snap,
    SnapError, Start, Summary,
};
use crate::inspect::logs::{find_snapshot, try_each_entry, workers};
use crate::pb::raftpb::ConfState;

use super::args::Options;
use super::decoder::Decoder;
use super::errors::{DumpError, fatal, go_snap};
use super::row::{self, Shape, Types};
use super::{Paths, kubernetes, path_for_mode};

/// A log that was opened at the requested start and scanned once.
pub(super) struct Opened {
    pub(super) snapshot: Option<Snap>,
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
    fn note(&mut self, message: impl ToString) -> io::Result<()> {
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

/// Finds the starting point and scans the log. With `text`, it prints the header lines at the same
/// steps as etcd-dump-logs, so that they appear even if a later step fails.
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
    let mut start = Start::default();
    let mut snapshot = None;
    if let Some(index) = options.start_index {
        if text {
            writeln!(notes.out, "Start dumping log entries from index {index}.")?;
        }
        start.index = index;
    } else {
        snapshot = find_start(options, paths, notes)?;
        if let Some(found) = &snapshot {
            start = Start { index: found.index, term: found.term };
        }
        if text {
            snapshot_lines(notes.out, snapshot.as_ref())?;
        }
    }
    let listing = paths.list_wal()?;
    notes.segments(&Log::ignored(&listing))?;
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
    notes.limits(&log, &summary)?;
    if native && options.entry_type.is_some() && options.start_index.is_none() && start.index > 0 {
        let index = start.index;
        notes.note(format_args!(
            "entries up to {index} precede the snapshot and were skipped; \
                 use --from 1 or --all to include them"
        ))?;
    }
    Ok(Opened { snapshot, log, summary, chosen_by })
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

fn snapshot_lines(out: &mut dyn Write, snapshot: Option<&Snap>) -> Result<(), DumpError> {
    writeln!(out, "Snapshot:")?;
    match snapshot {
        None => writeln!(out, "empty")?,
        Some(found) => {
            let nodes: Vec<String> =
                found.conf_state.voters.iter().map(|id| format!("{id:x}")).collect();
            let term = found.term;
            let index = found.index;
            let nodes = nodes.join(" ");
            let conf_state = conf_state_json(&found.conf_state);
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

pub(super) fn dump(
    options: &Options,
    mode: Mode,
    paths: &Paths,
    out: &mut dyn Write,
    errors: &mut dyn Write,
) -> Result<Exit, DumpError> {
    let opened = open(options, paths, &mut Notes { mode, paths, out, errors }, true)?;
    let Opened { log, summary, .. } = &opened;
    let metadata = summary.metadata.unwrap_or_default();
    let state = &summary.hard_state;
    writeln!(
        out,
        "WAL metadata:\nnodeID={:x} clusterID={:x} term={} commitIndex={} vote={:x}",
        metadata.node_id,
        metadata.cluster_id,
        state.term(),
        state.commit(),
        state.vote()
    )?;
    writeln!(out, "WAL entries: {}", summary.entries)?;
    if let Some(last) = summary.last_index {
        writeln!(out, "lastIndex={last}")?;
    }
    write!(out, "term\t     index\ttype\tdata")?;
    if options.stream_decoder.is_some() {
        write!(out, "\tdecoder_status\tdecoded_data")?;
    }
    writeln!(out)?;
    let types = entry_types(options, mode, errors)?;
    let wanted = options.wanted().with_revocations_in(log);
    let escape = options.terminal;
    let shape = |entry: &Entry<'_>| {
        let shape = Shape::of(entry)?;
        (types.have(shape, entry) && wanted.has(entry)).then_some(shape)
    };
    let count = if let Some(command) = &options.stream_decoder {
        out.flush()?;
        let mut decoder = Decoder::start(command)?;
        let count = decoder.run(log, summary, shape, escape, out)?;
        let Some(count) = count else { return Ok(Exit::Success) };
        decoder.finish(errors)?;
        count
    } else {
        let line = |entry: &Entry<'_>, _: Position, out: &mut Vec<u8>| {
            let Some(shape) = shape(entry) else { return false };
            kubernetes::write_entry(options, entry, out, |entry, out| {
                row::write(out, shape, entry, escape);
                out.push(b'\n');
            });
            true
        };
        try_each_entry(log, summary, workers(), line, |block| {
            out.write_all(block).map_err(DumpError::Output)
        })?
    };
    out.write_all(&[b"\nEntry types (", options.types(), b") count is : "].concat())?;
    writeln!(out, "{count}")?;
    if mode == Mode::Native {
        out.flush()?;
        opened.note_findings(options, paths, errors)?;
    }
    Ok(Exit::Success)
}

/// Returns the requested entry types. Like etcd-dump-logs, it warns about unknown types and ignores
/// them.
pub(super) fn entry_types(
    options: &Options,
    mode: Mode,
    errors: &mut dyn Write,
) -> Result<Types, DumpError> {
    let (types, unknown) = Types::parse(options.types());
    for word in unknown {
        let message = match mode {
            Mode::Compat => {
                let message = [b"[", word, b"] is not a valid entry-type, ignored.\nPlease set entry-type to one or more of the following:\nConfigChange, Normal, Request, InternalRaftRequest,\nIRRRange, IRRPut, IRRDeleteRange, IRRTxn,\nIRRCompaction, IRRLeaseGrant, IRRLeaseRevoke, IRRLeaseCheckpoint\n"];
                [log_date(SystemTime::now()).as_bytes(), b" ", &message.concat()].concat()
            }
            Mode::Native => format!(
                "ek-dump-logs: note: {} is not an entry type and is ignored; see --help\n",
                go_flags::quoted(word)
            )
            .into_bytes(),
        };
        errors.write_all(&message)?;
    }
    Ok(types)
}
