//! `--all`: prints every record with its position and state, and any damage between records.
//!
//! The default output is tab-separated. `docs/reference/dump-tools.md` defines the states.

use std::convert::Infallible;
use std::io::Write;

use crate::cmd::{Exit, Mode};
use crate::inspect::logs::{Content, Entry, Located, Log, Report, Superseded};

use super::args::{Format, Options};
use super::damage::{Damage, exit_for};
use super::errors::DumpError;
use super::normal::entry_types;
use super::open::{Notes, conf_state_json};
use super::row::{self, Shape, Types};
use super::table::RecordTable;
use super::{Paths, base, json, kubernetes, select};
use crate::cmd::output::{Encoding, escape_for_terminal};

/// The status of an entry in the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum State {
    Committed,
    Uncommitted,
    Overridden,
    Unread,
}

impl State {
    pub(super) fn word(self) -> &'static str {
        match self {
            Self::Committed => "committed",
            Self::Uncommitted => "uncommitted",
            Self::Overridden => "overridden",
            Self::Unread => "unread",
        }
    }
}

pub(super) fn dump(
    options: &Options,
    mode: Mode,
    paths: &Paths,
    out: &mut dyn Write,
    errors: &mut dyn Write,
) -> Result<Exit, DumpError> {
    let log = paths.source(options).open_all()?;
    Notes { mode: Mode::Native, paths, out, errors }.segments(&log.ignored)?;
    let mut verdict = log.verdict();
    // Compatibility mode judges only the records.
    if mode == Mode::Compat {
        verdict.end = None;
    }
    let types = entry_types(options, mode, errors)?;
    let mut all = All {
        log: &log,
        report: &verdict.report,
        table: None,
        to_skip: 0,
        superseded: Superseded::find(&log),
        types,
        options,
        wanted: options.wanted().with_revocations_in(&log),
        start: options.start_index,
        only_entries: options.entry_type.is_some()
            || options.start_index.is_some()
            || options.wanted().keys.is_some()
            || options.wanted().indexes.is_some(),
        json: options.format.is_json(),
        ended: false,
        line: Vec::new(),
    };
    all.measure();
    match &all.table {
        Some(table) => table.heading(out)?,
        None if all.json => {}
        None => writeln!(out, "place\trecord\tterm\tindex\tstate\tdata")?,
    }
    let mut damage = Damage::of(&log, &verdict, options);
    log.each(|event| -> Result<(), DumpError> {
        match event {
            Ok(located) => {
                damage.write_at(located.at, out)?;
                all.record(&located, out)
            }
            Err(stop) => {
                all.ended |= stop.ends_reading();
                damage.write_at(stop.at, out)?;
                Ok(())
            }
        }
    })?;
    damage.write_rest(out)?;
    exit_for(&verdict, paths)
}

struct All<'a> {
    log: &'a Log,
    report: &'a Report,
    table: Option<RecordTable>,
    /// How many more selected entries `--last` leaves out.
    to_skip: u64,
    superseded: Superseded,
    types: Types,
    options: &'a Options,
    wanted: crate::inspect::logs::Wanted,
    start: Option<u64>,
    only_entries: bool,
    json: bool,
    /// Whether the dump has passed the point where etcd stops reading.
    ended: bool,
    line: Vec<u8>,
}

impl All<'_> {
    fn is_selected(&self, entry: &Entry<'_>) -> bool {
        self.start.is_none_or(|start| entry.index > start)
            && select::matches(self.options, &self.types, &self.wanted, entry)
    }

    /// Reads the selected entries in advance, if `--last` or the table needs that.
    fn measure(&mut self) {
        let mut table = (self.options.format == Format::Table).then(RecordTable::new);
        if table.is_none() && self.options.last.is_none() {
            return;
        }
        let mut selected = 0u64;
        let Ok(()) = self.log.each::<Infallible>(|event| {
            if let Ok(located) = event
                && let Ok(Content::Entry(entry)) = Content::of(&located.record)
                && self.is_selected(&entry)
            {
                selected += 1;
                if let Some(table) = &mut table {
                    table.measure(&entry);
                }
            }
            Ok(())
        });
        self.table = table;
        self.to_skip = self.options.last.map_or(0, |last| selected.saturating_sub(last));
    }

    fn state(&self, located: &Located<'_>, entry: &Entry<'_>) -> State {
        let commit = self.report.hard_state.map_or(0, |state| state.commit());
        if located.hidden || self.ended || entry.index == 0 {
            State::Unread
        } else if !self.report.live.contains(located.at, entry.index) {
            State::Overridden
        } else if entry.index <= commit
            && !self.report.live.is_passed(located.at, entry.index)
            && !self.superseded.contains(located.at, entry.index)
        {
            State::Committed
        } else {
            State::Uncommitted
        }
    }

    fn record(&mut self, located: &Located<'_>, out: &mut dyn Write) -> Result<(), DumpError> {
        // Skip an undecodable record here. It is reported as a separate finding.
        let Ok(content) = Content::of(&located.record) else { return Ok(()) };
        let mut state = None;
        let mut shape = None;
        if let Content::Entry(entry) = &content {
            if !self.is_selected(entry) {
                return Ok(());
            }
            if self.to_skip > 0 {
                self.to_skip -= 1;
                return Ok(());
            }
            shape = Shape::of(entry);
            state = Some(self.state(located, entry));
        } else if self.only_entries || self.to_skip > 0 {
            return Ok(());
        }
        if let Some(table) = &self.table {
            return Ok(table.row(&content, state, out)?);
        }
        let file = base(self.log.file(located.at));
        self.line.clear();
        let write_line = |content: &Content<'_>, line: &mut Vec<u8>| {
            if self.json {
                let encoding = self.options.format.encoding();
                json::record(line, encoding, &file, located.at.offset, content, shape, state);
            } else {
                let place = format!("{file}:{}\t", located.at.offset);
                let place = if self.options.terminal { escape_for_terminal(&place) } else { place };
                line.extend_from_slice(place.as_bytes());
                text(line, content, shape, state, self.options.terminal);
            }
        };
        match &content {
            Content::Entry(entry) => {
                kubernetes::write_entry(self.options, entry, &mut self.line, |entry, line| {
                    write_line(&Content::Entry(*entry), line)
                })
            }
            other => write_line(other, &mut self.line),
        }
        out.write_all(&self.line)?;
        Ok(())
    }
}

/// Appends the columns after the position, and a newline.
fn text(
    out: &mut Vec<u8>,
    content: &Content<'_>,
    shape: Option<Shape>,
    state: Option<State>,
    escape: bool,
) {
    let columns = match content {
        Content::Metadata(metadata) => {
            let node = metadata.node_id;
            let cluster = metadata.cluster_id;
            format!("metadata\t\t\t\tnodeID={node:x} clusterID={cluster:x}")
        }
        Content::Crc(crc) => format!("crc\t\t\t\t{crc:08x}"),
        Content::State(state) => {
            let vote = state.vote();
            let commit = state.commit();
            format!("state\t{}\t\t\tvote={vote:x} commit={commit}", state.term())
        }
        Content::Snapshot(snapshot) => {
            let state = snapshot.conf_state.as_ref();
            let state = state.map_or(String::new(), |s| {
                format!("confstate={}", conf_state_json(s, Encoding::Etcd))
            });
            format!("snapshot\t{}\t{}\t\t{state}", snapshot.term, snapshot.index)
        }
        Content::Unknown(number) => format!("type {number}\t\t\t\t"),
        Content::Entry(entry) => {
            let word = state.map_or("", State::word);
            format!("entry\t{}\t{}\t{word}\t", entry.term, entry.index)
        }
    };
    out.extend_from_slice(columns.as_bytes());
    if let Content::Entry(entry) = content {
        match shape {
            Some(shape) => row::body(out, shape, entry, escape),
            None => out.extend_from_slice(format!("{:?}", entry.kind).as_bytes()),
        }
    }
    out.push(b'\n');
}
