//! `-w table`: prints one readable line per entry.
//!
//! The table is streamed, so the widths are fixed before the first row. A longer cell shifts the
//! rest of its row.

use std::io::Write;

use super::Paths;
use super::args::Options;
use super::errors::DumpError;
use super::normal::entry_types;
use super::open::{Notes, open};
use super::row::{self, Shape};
use crate::cmd::output::Color;
use crate::cmd::{Exit, Mode};
use crate::inspect::logs::{Entry, Position, try_each_entry, workers};
use crate::request_text::EntryText;

const USER_WIDTH: usize = 8;
/// Every operation on keys and members fits.
const OPERATION_WIDTH: usize = 13;
const GAP: usize = 2;

pub(super) fn dump(
    options: &Options,
    paths: &Paths,
    out: &mut dyn Write,
    errors: &mut dyn Write,
) -> Result<Exit, DumpError> {
    let mut notes = Notes { mode: Mode::Native, paths, out, errors };
    let opened = open(options, paths, &mut notes, false)?;
    if let (Some(snapshot), None) = (&opened.snapshot, &options.start_snap) {
        notes.note(format_args!(
            "starting after the snapshot at entry {}; --from 1 shows all",
            snapshot.index
        ))?;
    }
    let (log, summary) = (&opened.log, &opened.summary);
    let types = entry_types(options, Mode::Native, errors)?;
    let wanted = options.wanted().with_revocations_in(log);
    let index_width = summary.last_index.unwrap_or(0).to_string().len().max("INDEX".len());
    let term_width = summary.hard_state.term().to_string().len().max("TERM".len());
    let heading = format!(
        "{:>index_width$}  {:>term_width$}  {:USER_WIDTH$}  {:OPERATION_WIDTH$}  REQUEST",
        "INDEX", "TERM", "USER", "OPERATION"
    );
    writeln!(out, "{}", Color::Heading.paint(heading))?;
    let is_committed = opened.commit_test();
    let line = |entry: &Entry<'_>, at: Position, out: &mut Vec<u8>| {
        // Finding the shape takes a pass over the entry, and only `--entry-type` needs it.
        let has_type =
            options.entry_type.is_none() || row::shown(options, &types, Shape::of(entry), entry);
        if !has_type || !wanted.has(entry) {
            return false;
        }
        let EntryText { user, operation, details } = EntryText::of(entry);
        for (number, width) in [(entry.index, index_width), (entry.term, term_width)] {
            row::padded(out, number, width);
            out.extend_from_slice(&[b' '; GAP]);
        }
        cell(out, if user.is_empty() { "-" } else { &user }, USER_WIDTH);
        cell(out, operation, OPERATION_WIDTH);
        out.extend_from_slice(details.as_bytes());
        out.truncate(out.trim_ascii_end().len());
        if !is_committed(entry.index, at) {
            out.extend_from_slice(b" (no commit recorded)");
        }
        out.push(b'\n');
        true
    };
    try_each_entry(log, summary, workers(), line, |block| {
        out.write_all(block).map_err(DumpError::Output)
    })?;
    out.flush()?;
    opened.note_findings(options, paths, errors)?;
    Ok(Exit::Success)
}

fn cell(out: &mut Vec<u8>, text: &str, width: usize) {
    out.extend_from_slice(text.as_bytes());
    out.resize(out.len() + width.saturating_sub(text.chars().count()) + GAP, b' ');
}
