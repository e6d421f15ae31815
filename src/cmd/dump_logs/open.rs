//! Opens the entries that the flags select, and prints how their start was chosen.

use std::io::{self, Write};
use std::path::Path;

use super::args::Options;
use super::errors::{DumpError, diagnose, fatal, go_snap};
use super::{Paths, path_for_mode};
use crate::cmd::Mode;
use crate::cmd::output::Encoding;
use crate::inspect::logs::{
    After, EntriesError, Found, Log, OpeningStep, ReadRules, SnapError, SnapshotRecord, Summary,
    WalEntries,
};
use crate::pb::raftpb::ConfState;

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

    /// Prints one step of the choice. With `text`, that includes the header lines.
    fn step(&mut self, step: &OpeningStep, text: bool) -> Result<(), DumpError> {
        match step {
            OpeningStep::FellBack(cause) => {
                let cause = diagnose(cause).text;
                self.note(format_args!(
                    "entries before the newest snapshot were skipped: {cause}"
                ))?;
            }
            OpeningStep::SearchedSnapFiles(found) => self.snapshots(found)?,
            OpeningStep::NoSnapFile(index) if self.mode == Mode::Native => {
                self.note(format_args!(
                    "the snapshot at index {index} has no .snap file, which is normal for etcd 3.8"
                ))?
            }
            OpeningStep::StartsAfterSnapshot(snapshot) if text => {
                snapshot_lines(self.out, snapshot.as_ref())?;
            }
            OpeningStep::StartsAfterIndex(index) if text => {
                writeln!(self.out, "Start dumping log entries from index {index}.")?;
            }
            OpeningStep::Ignored(files) => self.segments(files)?,
            OpeningStep::Rewrites(index) => self.note(format_args!(
                "this segment also rewrites the log from entry {index}; --all shows those entries"
            ))?,
            OpeningStep::NoSnapFile(_)
            | OpeningStep::StartsAfterSnapshot(_)
            | OpeningStep::StartsAfterIndex(_) => {}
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

/// Opens the entries. With `text`, it prints the header lines. As in etcd-dump-logs, they appear
/// even if the scan fails.
pub(super) fn open(
    options: &Options,
    paths: &Paths,
    notes: &mut Notes<'_>,
    text: bool,
) -> Result<WalEntries, DumpError> {
    let is_native = notes.mode == Mode::Native;
    let named = paths.snap.as_ref().zip(options.start_snap.as_ref());
    let named = named.map(|(folder, name)| path_for_mode(notes.mode, folder.join(name)));
    let after = match (options.start_index, &named) {
        (Some(index), _) => After::Index(index),
        (None, Some(file)) => After::SnapFile(file),
        (None, None) if is_native && options.anywhere() => After::Nothing,
        (None, None) => After::NewestSnapshot,
    };
    let rules = if is_native { ReadRules::Native } else { ReadRules::EtcdDumpLogs };
    let mut steps = Vec::new();
    let entries = WalEntries::open(paths.source(options), after, rules, &mut steps);
    steps.iter().try_for_each(|step| notes.step(step, text))?;
    if let (Err(EntriesError::Snap(error)), Some(file)) = (&entries, &named) {
        notes.named_snapshot(file, error)?;
    }
    let entries = entries?;
    notes.limits(&entries.log, &entries.summary)?;
    if is_native
        && options.entry_type.is_some()
        && let Some(SnapshotRecord { index: index @ 1.., .. }) = entries.snapshot
    {
        notes.note(format_args!(
            "entries up to {index} precede the snapshot and were skipped; use --from 1 or --all \
             to include them"
        ))?;
    }
    Ok(entries)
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
            let conf_state = conf_state_json(&conf_state, Encoding::Etcd);
            writeln!(out, "term={term} index={index} nodes=[{nodes}] confstate={conf_state}")?;
        }
    }
    writeln!(out, "Start dumping log entries from snapshot.")?;
    Ok(())
}

/// Formats a `raftpb.ConfState` as Go's `encoding/json` does, without empty lists.
pub(super) fn conf_state_json(state: &ConfState, encoding: Encoding) -> String {
    let mut text = String::from("{");
    for (name, ids) in [
        ("voters", &state.voters),
        ("learners", &state.learners),
        ("voters_outgoing", &state.voters_outgoing),
        ("learners_next", &state.learners_next),
    ] {
        if !ids.is_empty() {
            text += &format!("\"{name}\":{},", encoding.ids(ids));
        }
    }
    text + &format!("\"auto_leave\":{}}}", state.auto_leave())
}
