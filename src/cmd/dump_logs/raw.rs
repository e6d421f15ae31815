//! `--raw`: prints every record in the order written, including overwritten entries.

use std::io::{self, Write};
use std::path::Path;
use std::sync::Arc;
use std::{panic, thread};

use crate::cmd::{Exit, Mode};
use crate::inspect::logs::{
    BreakKind, Content, Located, Log, OpenError, RawLog, RecordKind, WalVerdict, open_raw,
};
use crate::pb::fields::{
    ETCDSERVERPB_METADATA, Message, RAFTPB_ENTRY, RAFTPB_HARDSTATE, WALPB_SNAPSHOT,
};
use crate::pb::mask::mask_entry;
use crate::pb::text;

use super::args::Options;
use super::errors::{DumpError, fatal, go_break, go_disk};
use super::{Paths, base, damage};
use crate::cmd::compat::go_error;

pub(super) fn dump(
    options: &Options,
    mode: Mode,
    paths: &Paths,
    out: &mut dyn Write,
    errors: &mut dyn Write,
) -> Result<Exit, DumpError> {
    let opened = match mode {
        Mode::Native => paths.source(options).open_raw(),
        Mode::Compat => open_raw(&paths.wal, options.no_mmap),
    };
    let RawLog { log, unopened, others } = match opened {
        Ok(opened) => opened,
        Err(OpenError::Folder { folder, source }) if mode == Mode::Compat => {
            errors.write_all(unreadable_folder(&folder, &source).as_bytes())?;
            return Ok(Exit::Error);
        }
        Err(error) => return Err(error.into()),
    };
    let log = Arc::new(log);
    let check = if mode == Mode::Native { Some(start_check(Arc::clone(&log))) } else { None };
    let mut warn = |what: String| -> Result<(), DumpError> {
        let line = match mode {
            Mode::Compat => fatal(&what),
            Mode::Native => format!("ek-dump-logs: {}\n", paths.display(what)),
        };
        Ok(errors.write_all(line.as_bytes())?)
    };
    for other in &others {
        warn(format!("Warning: Ignoring not .wal file: {}", base(other)))?;
    }
    // etcd-dump-logs ignores `-end-index` in a raw dump.
    let end_index = if mode == Mode::Native { options.end_index } else { None };
    let from = options.start_index.unwrap_or(0);
    let below = end_index.unwrap_or(u64::MAX);
    let text = match mode {
        Mode::Native => text::write,
        Mode::Compat => text::write_as_original,
    };
    let masks_secrets = options.masks_secrets;
    let mut raw = Raw { log: &log, from, below, text, masks_secrets, desync: false };
    let mut line = Vec::new();
    let mut end = "EOF: All entries were processed.".to_owned();
    let walked = log.each_seen(|event| {
        line.clear();
        let stop = match event {
            Ok(located) => {
                if let Some(what) = raw.record(&located, &mut line) {
                    warn(what).map_err(Some)?;
                }
                return out.write_all(&line).map_err(|error| Some(error.into()));
            }
            Err(stop) => stop,
        };
        let what = go_break(raw.log.file(stop.at), &stop);
        match &stop.kind {
            // etcd-dump-logs adopts each segment's initial CRC without checking it.
            BreakKind::Chain { .. } => {}
            BreakKind::Crc { torn: None, .. } => {
                if !std::mem::replace(&mut raw.desync, true) {
                    let what = format!("Error: Reading entry failed with CRC error: {what}");
                    warn(what).map_err(Some)?;
                }
            }
            _ if stop.ends_quietly() => {
                end =
                    format!("ErrUnexpectedEOF: The last record might be corrupted, error: {what}.");
                return Err(None);
            }
            _ => {
                end.clear();
                warn(format!("Error: Reading failed: {what}")).map_err(Some)?;
                return Err(None);
            }
        }
        Ok(())
    });
    let reached_the_end = walked.is_ok();
    if let Err(Some(failure)) = walked {
        return Err(failure);
    }
    let unopened = if reached_the_end { unopened } else { None };
    match unopened {
        // etcd-dump-logs stops at a segment that is a directory, but still succeeds.
        Some(error) if mode == Mode::Compat => {
            out.flush()?;
            warn(format!("Error: Reading failed: {}", go_disk(&error)))?;
        }
        Some(error) => return Err(DumpError::Unopened(error)),
        None if !end.is_empty() => writeln!(out, "{end}")?,
        None => {}
    }
    let Some(check) = check else { return Ok(Exit::Success) };
    out.flush()?;
    let verdict = check.join().unwrap_or_else(|payload| panic::resume_unwind(payload));
    damage::conclude(&verdict, None, paths, errors)
}

/// The check is a second pass, so it runs beside the listing. The thread is not scoped, because
/// a closed pipe must end the program at once.
fn start_check(log: Arc<Log>) -> thread::JoinHandle<WalVerdict> {
    thread::spawn(move || log.verdict())
}

/// Returns etcd-dump-logs's message for a directory that it cannot read.
fn unreadable_folder(folder: &Path, error: &io::Error) -> String {
    let folder = folder.display();
    let what = go_error(error);
    fatal(&format!("Error: Failed to read directory '{folder}' error:open {folder}: {what}"))
}

struct Raw<'a> {
    log: &'a Log,
    from: u64,
    /// The first index to omit.
    below: u64,
    text: fn(&mut Vec<u8>, &'static Message, &[u8]),
    masks_secrets: bool,
    /// Whether a checksum mismatch was reported since the last CRC record.
    desync: bool,
}

impl Raw<'_> {
    /// Appends the record's line, unless it is filtered out. Returns any message for stderr.
    fn record(&mut self, located: &Located<'_>, out: &mut Vec<u8>) -> Option<String> {
        let record = &located.record;
        // Metadata and checksums have no index, and are always shown.
        let (head, message, index): (_, &'static Message, _) = match Content::of(record) {
            Ok(Content::Crc(crc)) => {
                self.desync = false;
                out.extend_from_slice(format!("CRC: {crc}\n").as_bytes());
                return None;
            }
            Ok(Content::Unknown(number)) => {
                return Some(format!("Unexpected WAL log type: {number}"));
            }
            Ok(Content::Metadata(_)) => ("Metadata", &ETCDSERVERPB_METADATA, u64::MAX),
            Ok(Content::Entry(entry)) => ("Entry", &RAFTPB_ENTRY, entry.index),
            Ok(Content::Snapshot(snapshot)) => ("Snapshot", &WALPB_SNAPSHOT, snapshot.index),
            Ok(Content::State(state)) => ("HardState", &RAFTPB_HARDSTATE, state.commit()),
            // etcd-dump-logs panics here.
            Err(bad) => {
                let file = base(self.log.file(located.at));
                let offset = located.at.offset;
                return Some(format!(
                    "{file}: byte {offset}: a record of type {} that cannot be decoded: {bad}",
                    record.kind
                ));
            }
        };
        let left_out = record.kind == RecordKind::Entry && index >= self.below;
        if !left_out && (index >= self.from || record.kind == RecordKind::Metadata) {
            out.extend_from_slice(head.as_bytes());
            out.extend_from_slice(b": ");
            let is_masked = self.masks_secrets && record.kind == RecordKind::Entry;
            let masked = if is_masked { mask_entry(record.data()) } else { None };
            (self.text)(out, message, masked.as_deref().unwrap_or(record.data()));
            out.push(b'\n');
        }
        None
    }
}
