//! `--all`: prints every record with its position and state, and any damage between records.
//!
//! The output is tab-separated. `docs/reference/dump-tools.md` defines the states.

use std::collections::BTreeMap;
use std::io::Write;

use crate::cmd::{Exit, Mode};
use crate::inspect::logs::{
    Content, Entry, Finding, Located, Log, Position, Report, Severity, Superseded,
};

use super::args::Options;
use super::errors::DumpError;
use super::normal::entry_types;
use super::open::{Notes, conf_state_json};
use super::row::{self, Shape, Types};
use super::{Paths, base, json, kubernetes};
use crate::cmd::output::escape_for_terminal;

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
    let listing = paths.list_wal()?;
    let log = Log::open_all(&listing, options.no_mmap).map_err(DumpError::Open)?;
    Notes { mode: Mode::Native, paths, out, errors }.segments(&log.ignored)?;
    let report = log.survey();
    let types = entry_types(options, mode, errors)?;
    let mut all = All {
        log: &log,
        report: &report,
        damage: Damage::of(&report),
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
    if !all.json {
        writeln!(out, "place\trecord\tterm\tindex\tstate\tdata")?;
    }
    log.each(|event| -> Result<(), DumpError> {
        match event {
            Ok(located) => {
                all.damage_at(located.at, out)?;
                all.record(&located, out)
            }
            Err(stop) => {
                all.ended |= stop.ends_reading();
                all.damage_at(stop.at, out)
            }
        }
    })?;
    all.remaining_damage(out)?;
    let findings = report.findings.iter().filter(|f| f.severity == Severity::Damaged).count();
    if findings > 0 { Err(DumpError::Damaged { findings }) } else { Ok(Exit::Success) }
}

/// Findings by file and offset. A finding about a whole file is at offset 0.
struct Damage<'a>(BTreeMap<(&'a std::path::Path, u64), Vec<&'a Finding>>);

impl<'a> Damage<'a> {
    fn of(report: &'a Report) -> Self {
        let mut places: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for finding in &report.findings {
            let place = (&*finding.file, finding.offset.unwrap_or(0));
            places.entry(place).or_default().push(finding);
        }
        Self(places)
    }
}

struct All<'a> {
    log: &'a Log,
    report: &'a Report,
    damage: Damage<'a>,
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
    fn damage_at(&mut self, at: Position, out: &mut dyn Write) -> Result<(), DumpError> {
        if self.damage.0.is_empty() {
            return Ok(());
        }
        let file = self.log.file(at);
        for finding in self.damage.0.remove(&(file, at.offset)).into_iter().flatten() {
            self.finding(finding, out)?;
        }
        Ok(())
    }

    /// Prints the findings whose position was never visited, such as those of an empty file.
    fn remaining_damage(&mut self, out: &mut dyn Write) -> Result<(), DumpError> {
        for finding in std::mem::take(&mut self.damage.0).into_values().flatten() {
            self.finding(finding, out)?;
        }
        Ok(())
    }

    fn finding(&mut self, finding: &Finding, out: &mut dyn Write) -> Result<(), DumpError> {
        let torn = finding.severity == Severity::Torn;
        let file = base(&finding.file);
        let offset = finding.offset;
        if self.json {
            self.line.clear();
            json::damage(&mut self.line, &file, offset, torn, &finding.fault.to_string());
            out.write_all(&self.line)?;
            return Ok(());
        }
        let place = offset.map_or(file.clone(), |offset| format!("{file}:{offset}"));
        let word = if torn { "torn" } else { "damage" };
        let row = format!("{place}\t{word}\t\t\t\t{}\n", finding.fault);
        let row = if self.options.terminal { escape_for_terminal(&row) } else { row };
        Ok(out.write_all(row.as_bytes())?)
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
        // An undecodable record is reported as a separate finding.
        let Ok(content) = Content::of(&located.record) else { return Ok(()) };
        let mut state = None;
        let mut shape = None;
        if let Content::Entry(entry) = &content {
            shape = Shape::of(entry);
            state = Some(self.state(located, entry));
            let shown = row::shown(self.options, &self.types, shape, entry);
            let before = self.start.is_some_and(|start| entry.index <= start);
            if !shown || before || !self.wanted.has(entry) {
                return Ok(());
            }
        } else if self.only_entries {
            return Ok(());
        }
        let file = base(self.log.file(located.at));
        self.line.clear();
        let write_line = |content: &Content<'_>, line: &mut Vec<u8>| {
            if self.json {
                json::record(line, &file, located.at.offset, content, shape, state);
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
            let state =
                state.map_or(String::new(), |s| format!("confstate={}", conf_state_json(s)));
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
