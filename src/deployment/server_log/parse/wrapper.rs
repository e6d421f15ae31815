//! Finds etcd's record in a line that other programs have prefixed, quoted or split.
//!
//! A record is recognized by its own header, so any prefix works. The prefix still matters: it
//! tells interleaved programs apart, and it has the only time of a line without a header.

use std::net::IpAddr;
use std::rc::Rc;

use super::fields::{FieldValue, ObjectMembers, split_string};
use super::labels::Labels;
use super::lines::{MAX_LINE_BYTES, RawLine};
use super::quoted::{Quoted, Search, Table, starts_json};
use super::record::{LogRecord, split_word};
use crate::deployment::server_log::attribute::writers::file_family;
use crate::deployment::server_log::classify::crash::Crash;
use crate::deployment::server_log::time::Stamp;

/// How far into a line a record may start.
const MAX_PREFIX_BYTES: usize = 512;
/// The most layers of quoting.
const MAX_DEPTH: usize = 4;

#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct LinePrefix<'a> {
    /// The host, Pod or container.
    pub(crate) source: &'a str,
    /// syslog's name for the program.
    pub(crate) program: &'a str,
    pub(crate) stamp: Option<Stamp>,
    /// The number of the line in its file.
    pub(crate) line: u64,
}

#[derive(Debug)]
pub(crate) enum LineContent<'a> {
    Record(LogRecord<'a>),
    Text(&'a str),
    /// A line of an export that quotes nothing.
    Markup,
    TooLong,
}

type Visit<'v> = &'v mut dyn FnMut(LinePrefix<'_>, LineContent<'_>);

#[derive(Debug, Default)]
pub(crate) struct Unwrapper {
    /// The parts so far of a line that a container runtime has split.
    parts: String,
    /// The number of complete lines so far.
    count: u64,
    /// The number of the line at which the current record began.
    first: u64,
    /// The current line began with a [`Line::Piece`].
    has_pieces: bool,
    /// The source that the latest heading names.
    section: Option<Rc<str>>,
    search: Search,
    table: Option<Table>,
}

impl Unwrapper {
    /// Calls `visit` for each log line that is complete after `line`.
    pub(crate) fn line(&mut self, line: RawLine<'_>, visit: Visit<'_>) {
        if self.parts.is_empty() && !self.table.as_ref().is_some_and(Table::is_continued) {
            self.first = self.count + 1;
        }
        let section = self.section.clone();
        let source = section.as_deref().unwrap_or_default();
        let prefix = LinePrefix { source, line: self.first, ..LinePrefix::default() };
        let is_rest = std::mem::replace(&mut self.has_pieces, matches!(line, RawLine::Piece(_)));
        if !self.has_pieces {
            self.count += 1;
        }
        match line {
            RawLine::Text(text) if !is_rest => self.whole_line(text, prefix, visit),
            RawLine::Text(text) | RawLine::Piece(text) => self.search.json(text, self.first),
            RawLine::TooLong => visit(prefix, LineContent::TooLong),
        }
        self.visit_found(prefix, visit);
    }

    /// Visits the lines that wait for a part that is missing.
    pub(crate) fn finish(&mut self, visit: Visit<'_>) {
        let prefix = LinePrefix { line: self.first, ..LinePrefix::default() };
        if let Some(mut table) = self.table.take().filter(Table::is_continued) {
            let cells = table.take_row();
            self.search.row(&table.headings, &cells, self.first);
        }
        self.search.finish(self.first);
        self.visit_found(prefix, visit);
        self.join("", true, prefix, 0, visit);
    }

    fn whole_line(&mut self, line: &str, prefix: LinePrefix<'_>, visit: Visit<'_>) {
        let before = self.search.count;
        let in_row = self.table.as_ref().is_some_and(Table::is_continued);
        if self.search.is_continued_by(line) {
            self.search.json(line, self.first);
        } else {
            self.search.finish(self.first);
            self.visit_found(prefix, visit);
            if !in_row && let Some(record) = LogRecord::parse(line) {
                return visit_record(line, record, prefix, visit);
            } else if let Some(source) = section_source(line) {
                self.section = Some(source.into());
            } else if self.count == 1
                && let Some(table) = Table::with_headings(line)
            {
                self.table = Some(table);
            } else if !in_row && starts_json(line) && docker_entry(line).is_none() {
                self.search.json(line, self.first);
            } else if !in_row
                && line.trim_ascii_start().starts_with('"')
                && let Ok(text) = serde_json::from_str::<String>(line.trim_end_matches([',', ' ']))
            {
                // Unquote a line that is one JSON string. `jq` prints such lines without `-r`, and
                // Ansible prints a list of them.
                return self.unwrap(text.trim_end(), prefix, 1, visit);
            } else if !self.table_row(line) {
                return self.unwrap(line, prefix, 0, visit);
            }
        }
        // The line belongs to an export, but completed no log line.
        if self.search.count == before {
            visit(
                prefix,
                if line.starts_with("{\"") { LineContent::Text(line) } else { LineContent::Markup },
            );
        }
    }

    /// Returns whether `line` is part of a CSV table.
    fn table_row(&mut self, line: &str) -> bool {
        if self.table.is_none() {
            self.table = Table::of_row(line);
        }
        let Some(table) = &mut self.table else { return false };
        // This is no table row if the record's quotes are not doubled. The record then only has a
        // prefix.
        if line.contains("{\"level\"") {
            return false;
        }
        if let Some(cells) = table.split(line) {
            self.search.row(&table.headings, &cells, self.first);
        }
        true
    }

    fn visit_found(&mut self, prefix: LinePrefix<'_>, visit: Visit<'_>) {
        self.search.limit_memory();
        if !self.search.found.is_empty() {
            let found = std::mem::take(&mut self.search.found);
            self.visit_quoted(found, prefix, 0, visit);
        }
    }

    fn visit_quoted(
        &mut self,
        found: Vec<Quoted>,
        outer: LinePrefix<'_>,
        depth: usize,
        visit: Visit<'_>,
    ) {
        for Quoted { text, labels, line } in found {
            let source = labels.source();
            let prefix = LinePrefix {
                source: if source.is_empty() { outer.source } else { &source },
                program: if labels.program().is_empty() { outer.program } else { labels.program() },
                stamp: labels.stamp.or(outer.stamp),
                line,
            };
            text.lines().for_each(|text| self.unwrap(text, prefix, depth + 1, visit));
        }
    }

    fn unwrap<'a>(
        &mut self,
        line: &'a str,
        mut prefix: LinePrefix<'a>,
        depth: usize,
        visit: Visit<'_>,
    ) {
        let mut text = line;
        while depth <= MAX_DEPTH && line.len() - text.len() < MAX_PREFIX_BYTES {
            text = text.trim_ascii_start();
            if let Some(record) = LogRecord::parse(text) {
                return visit_record(text, record, prefix, visit);
            }
            if let Some((labels, rest)) = Labels::split_set(text) {
                let quoted = Quoted { text: rest.to_owned(), labels, line: prefix.line };
                return self.visit_quoted(vec![quoted], prefix, depth, visit);
            }
            if text.starts_with('{') {
                return self.envelope(text, prefix, depth, visit);
            }
            // Undo syslog's escape for the tabs of the console format and of stack traces.
            if !prefix.program.is_empty() && text.contains("#011") {
                return self.unwrap(&text.replace("#011", "\t"), prefix, depth + 1, visit);
            }
            // In the CRI format, `P` marks a partial line, and `F` its final part.
            if let ("stderr" | "stdout", rest) = split_word(text)
                && let (tag @ ("P" | "F"), part) = split_word(rest)
            {
                return self.join(part, tag == "F", prefix, depth, visit);
            }
            // k0s quotes each line of etcd in a line of its own.
            if let Some((quoted, fields)) = logrus_message(text)
                && fields.split(' ').any(|field| field == "component=etcd")
            {
                prefix.program = "etcd";
                return self.unwrap(&FieldValue(quoted).text(), prefix, depth + 1, visit);
            }
            match prefix.take_element(text) {
                Some(rest) => text = rest,
                None => break,
            }
        }
        let (unknown, content) = search(text).unwrap_or(("", LineContent::Text(text)));
        if prefix.source.is_empty() {
            prefix.source = leading_names(unknown);
        }
        visit(prefix, content);
    }

    /// Reads a JSON object of Docker, journalctl or a log collector.
    fn envelope<'a>(
        &mut self,
        text: &'a str,
        mut prefix: LinePrefix<'a>,
        depth: usize,
        visit: Visit<'_>,
    ) {
        if let Some([line, time]) = docker_entry(text) {
            prefix.stamp = Stamp::split(time.0).map(|it| it.0).or(prefix.stamp);
            let line = line.text();
            let part = line.trim_end_matches(['\r', '\n']);
            return self.join(part, line.ends_with('\n'), prefix, depth, visit);
        }
        let mut search = Search::default();
        search.json(text, prefix.line);
        search.finish(prefix.line);
        if search.found.is_empty() {
            visit(prefix, LineContent::Text(text));
        }
        self.visit_quoted(search.found, prefix, depth, visit);
    }

    fn join(
        &mut self,
        part: &str,
        is_last: bool,
        prefix: LinePrefix<'_>,
        depth: usize,
        visit: Visit<'_>,
    ) {
        if is_last && self.parts.is_empty() {
            return self.unwrap(part, prefix, depth + 1, visit);
        }
        if self.parts.len() <= MAX_LINE_BYTES {
            self.parts.push_str(part);
        }
        if is_last {
            match std::mem::take(&mut self.parts) {
                line if line.len() > MAX_LINE_BYTES => visit(prefix, LineContent::TooLong),
                line => self.unwrap(&line, prefix, depth + 1, visit),
            }
        }
    }
}

impl<'a> LinePrefix<'a> {
    /// Takes one of `TIME`, `TIME host program[pid]:`, `name |`, `[pod/name]` and `ADDRESS:`.
    fn take_element(&mut self, text: &'a str) -> Option<&'a str> {
        if let Some((stamp, rest)) = Stamp::split(text) {
            self.stamp.get_or_insert(stamp);
            let (host, after_host) = split_word(rest);
            let (tag, message) = split_word(after_host);
            // Accept a tag without a PID only in these cases, or `fatal error:` would look like a
            // host and a program.
            let is_tag = tag.ends_with("]:")
                || tag == "etcd:"
                || tag.ends_with(':') && matches!(stamp, Stamp::Yearless { .. });
            if !is_tag || !host.bytes().all(is_name_byte) {
                return Some(rest);
            }
            self.source = host;
            self.program = tag.split(['[', ':']).next()?;
            return Some(message);
        }
        let (word, rest) = match split_word(text) {
            // goreman, which runs etcd's Procfile, puts the time of day before the name.
            (time, rest) if matches!(time.as_bytes(), [_, _, b':', _, _, b':', _, _]) => {
                split_word(rest)
            }
            words => words,
        };
        let (source, rest) = if let ("|", rest) = split_word(rest) {
            (word, rest)
        } else if let Some(pod) = word.strip_prefix("[pod/") {
            (pod.strip_suffix(']')?, rest)
        } else {
            (word.strip_suffix(':').filter(|it| it.parse::<IpAddr>().is_ok())?, rest)
        };
        self.source = source;
        Some(rest)
    }
}

fn is_name_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || b"-._/".contains(&byte)
}

/// Returns the quoted message of a line in the format of logrus, and the fields after it.
pub(crate) fn logrus_message(text: &str) -> Option<(&str, &str)> {
    split_string(text.strip_prefix("time=")?.split_once(" msg=\"")?.1)
}

/// Returns the text and the time of an entry of Docker, which splits long lines.
fn docker_entry(text: &str) -> Option<[FieldValue<'_>; 2]> {
    if !text.starts_with(r#"{"log":""#) {
        return None;
    }
    let mut entry = [FieldValue::default(); 2];
    for (name, value) in ObjectMembers(text) {
        match name {
            "log" => entry[0] = value,
            "time" => entry[1] = value,
            "stream" | "attrs" => {}
            _ => return None,
        }
    }
    Some(entry).filter(|it| !it[0].is_empty())
}

/// Reads the heading that `kubectl cluster-info dump` or `tail` prints between two logs.
fn section_source(line: &str) -> Option<String> {
    if let Some(rest) = line.strip_prefix("==== START logs for container ") {
        let (container, pod) = rest.split_once(" of pod ")?;
        let (namespace, pod) = split_word(pod).0.split_once('/')?;
        let mut labels = Labels::default();
        for (name, value) in [("container", container), ("namespace", namespace), ("pod", pod)] {
            labels.add(name, value);
        }
        return Some(labels.source());
    }
    if line.starts_with("==== END logs ") {
        return Some(String::new());
    }
    let file = line.strip_prefix("==> ")?.trim_end().strip_suffix(" <==")?;
    Some(file_family(file))
}

/// Visits a record, with the Pod that a collector has added to the record's fields as its source.
/// Such a collector reorders the fields, or appends an object.
fn visit_record(text: &str, record: LogRecord<'_>, prefix: LinePrefix<'_>, visit: Visit<'_>) {
    let is_rewritten = record.fields.0.len() == text.len() || text.ends_with("}}");
    if is_rewritten
        && text.contains("pod")
        && let labels = Search::labels_of(text)
        && labels.has_pod()
    {
        return visit(
            LinePrefix { source: &labels.source(), ..prefix },
            LineContent::Record(record),
        );
    }
    visit(prefix, LineContent::Record(record));
}

/// Returns whether a string holds a record or a crash, which may be quoted once more.
pub(crate) fn holds_record(text: &str) -> bool {
    LogRecord::parse(text).is_some() || search(text).is_some() || text.contains(r#"{\"level\":"#)
}

/// Finds a record or a Go crash after an unknown prefix, and returns both.
fn search(text: &str) -> Option<(&str, LineContent<'_>)> {
    let bytes = text.as_bytes();
    (0..bytes.len().min(MAX_PREFIX_BYTES)).find_map(|at| {
        let content = match bytes[at..] {
            [b'{', b'"', b'l', ..] | [b'2', b'0', ..] | [b'r', b'a', ..] => {
                LineContent::Record(LogRecord::parse(&text[at..])?)
            }
            [b'p' | b'f' | b'i' | b'S', ..] if Crash::starts_at(&text[at..]) => {
                LineContent::Text(&text[at..])
            }
            _ => return None,
        };
        Some((&text[..at], content))
    })
}

/// Returns the start of an unknown prefix, without times and numbers that change from line to line.
fn leading_names(prefix: &str) -> &str {
    let prefix = prefix.trim_start_matches(['[', ' ']);
    let end = prefix.bytes().take_while(|it| is_name_byte(*it) || *it == b' ').count();
    let words = prefix[..end].split_inclusive(' ');
    let names = words.take_while(|word| !word.starts_with(|c: char| c.is_ascii_digit()));
    prefix[..names.map(str::len).sum()].trim_end()
}
