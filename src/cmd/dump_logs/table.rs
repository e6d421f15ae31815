//! `-w table`: prints one readable line per entry.
//!
//! The table is streamed, so the widths are fixed before the first row. A long user name shifts
//! the rest of its row.

use std::io::{self, Write};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use super::all::State;
use super::args::Options;
use super::errors::DumpError;
use super::normal::{entry_types, finish};
use super::open::{Notes, open};
use super::{Paths, row, select};
use crate::cmd::output::{Color, fit};
use crate::cmd::{Exit, Mode};
use crate::format::request_text::EntryText;
use crate::inspect::logs::{Content, Entry, Position, try_each_entry, workers};

const USER_WIDTH: usize = 8;
/// The least width, which fits every operation on keys and members.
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
    let log = &opened.log;
    let summary = &opened.summary;
    let types = entry_types(options, Mode::Native, errors)?;
    let wanted = select::wanted(options, &types, &opened)?;
    let index_width = summary.last_index.unwrap_or(0).to_string().len().max("INDEX".len());
    let term_width = summary.hard_state.term().to_string().len().max("TERM".len());
    let is_selected = |entry: &Entry<'_>| select::matches(options, &types, &wanted, entry);
    let widest = AtomicUsize::new(OPERATION_WIDTH);
    let measure = |entry: &Entry<'_>, _: Position, _: &mut Vec<u8>| {
        let width = EntryText::operation(entry).len();
        if width > widest.load(Relaxed) && is_selected(entry) {
            widest.fetch_max(width, Relaxed);
        }
        false
    };
    try_each_entry(log, summary, workers(), measure, |_| Ok::<_, DumpError>(()))?;
    let operation_width = widest.into_inner();
    let heading = format!(
        "{:>index_width$}  {:>term_width$}  {:USER_WIDTH$}  {:operation_width$}  REQUEST",
        "INDEX", "TERM", "USER", "OPERATION"
    );
    writeln!(out, "{}", Color::Heading.paint(heading))?;
    let is_committed = opened.commit_test();
    let terminal = fit::terminal_width();
    let line = |entry: &Entry<'_>, at: Position, out: &mut Vec<u8>| {
        if !is_selected(entry) {
            return false;
        }
        let EntryText { user, operation, details } = EntryText::of(entry);
        let row_start = out.len();
        for (number, width) in [(entry.index, index_width), (entry.term, term_width)] {
            row::padded(out, number, width);
            out.extend_from_slice(&[b' '; GAP]);
        }
        cell(out, if user.is_empty() { "-" } else { &user }, USER_WIDTH);
        cell(out, operation, operation_width);
        let details_start = out.len();
        out.extend_from_slice(details.as_bytes());
        out.truncate(out.trim_ascii_end().len());
        if !is_committed(entry.index, at) {
            out.extend_from_slice(b" (no commit recorded)");
        }
        match terminal {
            Some(width) if out.len() > details_start => wrap(out, row_start, details_start, width),
            _ => out.push(b'\n'),
        }
        true
    };
    try_each_entry(log, summary, workers(), line, |block| {
        out.write_all(block).map_err(DumpError::Output)
    })?;
    finish(&opened, Mode::Native, paths, out, errors)
}

/// Rewrites the last row of `out`, so that its details wrap at spaces and stay in their column.
fn wrap(out: &mut Vec<u8>, row_start: usize, details_start: usize, width: usize) {
    let row = out.split_off(row_start);
    let (columns, details) = row.split_at(details_start - row_start);
    let [columns, details] = [columns, details].map(String::from_utf8_lossy);
    fit::hanging(out, &columns, &details, Some(width)).expect("writing to a vector");
}

pub(super) fn cell(out: &mut Vec<u8>, text: &str, width: usize) {
    out.extend_from_slice(text.as_bytes());
    out.resize(out.len() + width.saturating_sub(text.chars().count()) + GAP, b' ');
}

/// The table of `--all`, which has a row for every record. It holds the widths of its columns.
pub(super) struct RecordTable {
    index: usize,
    term: usize,
    operation: usize,
    terminal: Option<usize>,
}

impl RecordTable {
    const STATE_WIDTH: usize = "uncommitted".len();

    pub(super) fn new() -> Self {
        let index = "INDEX".len();
        let term = "TERM".len();
        Self { index, term, operation: OPERATION_WIDTH, terminal: fit::terminal_width() }
    }

    /// Widens the columns to fit `entry`.
    pub(super) fn measure(&mut self, entry: &Entry<'_>) {
        let digits = |number: u64| number.max(1).ilog10() as usize + 1;
        self.index = self.index.max(digits(entry.index));
        self.term = self.term.max(digits(entry.term));
        self.operation = self.operation.max(EntryText::operation(entry).len());
    }

    fn columns(&self, [index, term, state, operation]: [&str; 4], color: Color) -> String {
        let state = color.paint(state);
        format!(
            "{index:>0$}  {term:>1$}  {state:2$}  {operation:3$}  ",
            self.index,
            self.term,
            Self::STATE_WIDTH,
            self.operation
        )
    }

    pub(super) fn heading(&self, out: &mut dyn Write) -> io::Result<()> {
        let columns = self.columns(["INDEX", "TERM", "STATE", "OPERATION"], Color::Plain);
        writeln!(out, "{}", Color::Heading.paint(columns + "DETAILS"))
    }

    pub(super) fn row(
        &self,
        content: &Content<'_>,
        state: Option<State>,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let (index, term, operation, details) = match content {
            Content::Entry(entry) => {
                let EntryText { user, operation, mut details } = EntryText::of(entry);
                if !user.is_empty() {
                    details += &format!(" (by {user})");
                }
                (Some(entry.index), Some(entry.term), operation, details)
            }
            Content::State(it) => {
                let details = format!("commit={} vote={:x}", it.commit(), it.vote());
                (None, Some(it.term()), "hard state", details)
            }
            Content::Snapshot(it) => (Some(it.index), Some(it.term), "snapshot", String::new()),
            Content::Metadata(it) => (
                None,
                None,
                "metadata",
                format!("member={:x} cluster={:x}", it.node_id, it.cluster_id),
            ),
            Content::Crc(crc) => (None, None, "crc", format!("{crc:08x}")),
            Content::Unknown(number) => (None, None, "unknown", format!("type={number}")),
        };
        let [index, term] = [index, term].map(|it| it.map_or("-".to_owned(), |it| it.to_string()));
        let color = match state {
            None | Some(State::Committed) => Color::Plain,
            Some(State::Uncommitted) => Color::Warning,
            Some(State::Overridden | State::Unread) => Color::Failure,
        };
        let columns =
            self.columns([&index, &term, state.map_or("-", State::word), operation], color);
        fit::hanging(out, &columns, details.trim(), self.terminal)
    }
}
