//! Searches JSON and CSV exports for quoted log lines.
//!
//! No vendor's schema is known here. A string is a log line if it holds a record, or if a field of
//! its name held one before. It gets the labels of the objects around it. The search works line by
//! line, because a JSON parser would reject a cut export, and would hold a large one in memory.

use csv_core::{ReadFieldResult, Reader, ReaderBuilder};

use super::fields::{FieldValue, split_string};
use super::labels::Labels;
use super::lines::MAX_LINE_BYTES;
use super::record::LogRecord;
use super::wrapper::holds_record;
use crate::base::excerpt::truncate;

/// Lines wait for labels that follow them, until they take this much memory.
const MAX_PENDING_BYTES: usize = 8 << 20;
const MAX_NESTING: usize = 32;
/// How far into a row without headings a record is searched.
const MAX_LEADING_QUOTES: usize = 64;
const MAX_NAME_BYTES: usize = 100;
/// The most text of a record whose fields a collector has parsed.
const MAX_FIELDS_BYTES: usize = 16 << 10;
/// These fields also hold the lines without a header that precede the first record.
const USUAL_FIELDS: [&str; 6] = ["log", "message", "@message", "line", "content", "textPayload"];

#[derive(Debug)]
pub(crate) struct Quoted {
    pub(crate) text: String,
    pub(crate) labels: Labels,
    pub(crate) line: u64,
}

/// An object or an array that is not closed yet.
#[derive(Debug, Default)]
struct Frame {
    is_array: bool,
    /// The name of the current field. An array has the name of the field that holds it.
    name: String,
    labels: Labels,
    /// The position of its first line in `pending`.
    start: usize,
    /// Its scalar fields as JSON, in case it is a record itself.
    fields: String,
}

#[derive(Debug, Default)]
pub(crate) struct Search {
    frames: Vec<Frame>,
    pending: Vec<Quoted>,
    pending_bytes: usize,
    /// The name of the field that held the latest record.
    field: Option<String>,
    /// The lines whose labels are complete.
    pub(crate) found: Vec<Quoted>,
    /// The number of lines so far, including the pending ones.
    pub(crate) count: u64,
}

pub(crate) fn starts_json(text: &str) -> bool {
    let rest = text.trim_start_matches(['[', '{', ' ', '\t']);
    text.starts_with(['[', '{']) && (rest.is_empty() || rest.starts_with('"'))
}

impl Search {
    /// Returns whether `line` can be the next line of the open document.
    pub(crate) fn is_continued_by(&self, line: &str) -> bool {
        let Some(frame) = self.frames.last() else { return false };
        let text = line.trim().trim_matches(',');
        match text.as_bytes().first() {
            None | Some(b'"' | b'}' | b']') => true,
            _ => frame.is_array && (starts_json(text) || !text.contains([' ', '\t'])),
        }
    }

    /// Reads a piece of JSON that does not end inside a string.
    pub(crate) fn json(&mut self, mut text: &str, line: u64) {
        loop {
            text = text.trim_start_matches([' ', '\t', '\r', ',', ':']);
            text = match text.as_bytes().first() {
                None => return,
                Some(b'{' | b'[') if self.frames.len() >= MAX_NESTING => return self.finish(line),
                Some(byte @ (b'{' | b'[')) => {
                    self.open(*byte == b'[');
                    &text[1..]
                }
                Some(b'}' | b']') => {
                    self.close(line);
                    &text[1..]
                }
                Some(b'"') => {
                    let Some((string, rest)) = split_string(&text[1..]) else {
                        return self.finish(line);
                    };
                    if rest.trim_ascii_start().starts_with(':') {
                        self.set_name(string);
                    } else if !self.string(&FieldValue(string).text(), line) {
                        self.scalar(&text[..string.len() + 2]);
                    }
                    rest
                }
                Some(_) => {
                    let end = text.find([',', '}', ']', '"']).unwrap_or(text.len());
                    self.scalar(&text[..end]);
                    &text[end..]
                }
            };
        }
    }

    /// Reads a row of a table. A column without a heading is known by its number.
    pub(crate) fn row(&mut self, headings: &[String], cells: &[String], line: u64) {
        self.open(false);
        for (index, cell) in cells.iter().enumerate() {
            self.set_name(headings.get(index).unwrap_or(&index.to_string()));
            if !self.string(cell, line) && starts_json(cell) {
                self.json(cell, line);
                self.frames.truncate(1);
            }
        }
        self.finish(line);
    }

    /// Ends the document, which may be incomplete.
    pub(crate) fn finish(&mut self, line: u64) {
        while !self.frames.is_empty() {
            self.close(line);
        }
    }

    /// Returns the labels in an object.
    pub(crate) fn labels_of(object: &str) -> Labels {
        let mut search = Self::default();
        search.json(object.trim_end().strip_suffix('}').unwrap_or(object), 0);
        search.frames.into_iter().next().unwrap_or_default().labels
    }

    fn open(&mut self, is_array: bool) {
        let name = match self.frames.last() {
            Some(parent) if is_array => parent.name.clone(),
            _ => String::new(),
        };
        let start = self.pending.len();
        self.frames.push(Frame { is_array, name, start, ..Frame::default() });
    }

    fn set_name(&mut self, name: &str) {
        if let Some(frame) = self.frames.last_mut() {
            truncate(name, MAX_NAME_BYTES).clone_into(&mut frame.name);
        }
    }

    fn scalar(&mut self, json: &str) {
        if let Some(Frame { is_array: false, name, fields, .. }) = self.frames.last_mut()
            && fields.len() + json.len() < MAX_FIELDS_BYTES
        {
            fields.extend([if fields.is_empty() { "{\"" } else { ",\"" }, name, "\":", json]);
        }
    }

    /// Returns whether `text` is a log line.
    fn string(&mut self, text: &str, line: u64) -> bool {
        let Some((frame, outer)) = self.frames.split_last_mut() else { return false };
        let is_known_field = self.field.as_ref() == Some(&frame.name);
        let is_line = if holds_record(text) {
            // Skip a repeated text, because some collectors keep the original line in a second
            // field.
            if !is_known_field && self.pending.last().is_some_and(|last| last.text == text) {
                return true;
            }
            self.field = Some(frame.name.clone());
            true
        } else {
            // Exclude numbers, because Loki pairs each line with a timestamp in an array.
            (is_known_field
                || USUAL_FIELDS.iter().any(|usual| usual.eq_ignore_ascii_case(&frame.name)))
                && !text.bytes().all(|byte| byte.is_ascii_digit())
        };
        if is_line {
            self.push(text.to_owned(), line);
        } else if let Some(parent) = outer.last_mut()
            && (frame.is_array || frame.name == "name")
        {
            parent.labels.add(&parent.name, text);
        } else {
            frame.labels.add(&frame.name, text);
        }
        is_line
    }

    fn push(&mut self, text: String, line: u64) {
        self.count += 1;
        self.pending_bytes += text.len() + size_of::<Quoted>();
        self.pending.push(Quoted { text, labels: Labels::default(), line });
    }

    fn close(&mut self, line: u64) {
        let Some(Frame { mut labels, start, mut fields, is_array, .. }) = self.frames.pop() else {
            return;
        };
        fields.push('}');
        if start == self.pending.len() && LogRecord::parse(&fields).is_some() {
            self.push(fields, line);
            // The object is etcd's own record. Use its labels only if they name a Pod, because etcd
            // has fields such as `host` too.
            labels = if labels.has_pod() { labels } else { Labels::default() };
        }
        self.pending[start..].iter_mut().for_each(|line| line.labels.fill(&labels));
        match self.frames.last_mut() {
            // The elements of an array are separate entries, which share no labels.
            Some(parent) if !parent.is_array && !is_array && start == self.pending.len() => {
                parent.labels.fill(&labels);
            }
            Some(parent) if parent.is_array => self.limit_memory(),
            Some(_) => {}
            None => self.release(),
        }
    }

    pub(crate) fn limit_memory(&mut self) {
        // Allow twice the memory inside an object, whose labels may still follow. In an array, the
        // search is between two entries.
        let factor = if self.frames.last().is_some_and(|frame| frame.is_array) { 1 } else { 2 };
        if self.pending_bytes > factor * MAX_PENDING_BYTES {
            self.release();
        }
    }

    fn release(&mut self) {
        for frame in self.frames.iter_mut().rev() {
            let lines = &mut self.pending[std::mem::take(&mut frame.start)..];
            lines.iter_mut().for_each(|line| line.labels.fill(&frame.labels));
        }
        self.found.append(&mut self.pending);
        self.pending_bytes = 0;
    }
}

/// Splits the rows of a CSV file.
#[derive(Debug)]
pub(crate) struct Table {
    reader: Box<Reader>,
    pub(crate) headings: Vec<String>,
    /// The lines so far of a row that has a line break in a cell.
    row: String,
}

impl Table {
    fn new(delimiter: u8) -> Self {
        let reader = Box::new(ReaderBuilder::new().delimiter(delimiter).build());
        Self { reader, headings: Vec::new(), row: String::new() }
    }

    /// Recognizes a row of headings that names a usual field, a label or a time.
    pub(crate) fn with_headings(line: &str) -> Option<Self> {
        if line.contains([':', '{', '=']) || line.contains(", ") {
            return None;
        }
        let mut table = Self::new(line.bytes().find(|byte| b",;\t".contains(byte))?);
        table.headings = table.split(line)?;
        let line = line.to_ascii_lowercase();
        let mut words = USUAL_FIELDS.iter().chain(&["time", "date", "pod", "host"]);
        words.any(|word| line.contains(word)).then_some(table)
    }

    /// Recognizes a row by a quoted cell that starts with JSON or with a record of etcd 3.4.
    pub(crate) fn of_row(line: &str) -> Option<Self> {
        memchr::memchr_iter(b'"', line.as_bytes()).take(MAX_LEADING_QUOTES).find_map(|at| {
            let delimiter = line[..at].bytes().last().unwrap_or(b',');
            let cell = &line[at + 1..];
            let is_row = b",;\t".contains(&delimiter)
                && (cell.starts_with("{\"\"") || LogRecord::parse(cell).is_some());
            is_row.then(|| Self::new(delimiter))
        })
    }

    pub(crate) fn is_continued(&self) -> bool {
        !self.row.is_empty()
    }

    /// Returns the cells of a row, unless the next line continues it.
    pub(crate) fn split(&mut self, line: &str) -> Option<Vec<String>> {
        // An odd number of quotes opens a quoted cell, or closes the one that is open.
        let is_open = self.is_continued() != (line.matches('"').count() % 2 == 1);
        self.row.extend([line, "\n"]);
        if is_open && self.row.len() <= MAX_LINE_BYTES {
            return None;
        }
        Some(self.take_row())
    }

    pub(crate) fn take_row(&mut self) -> Vec<String> {
        let row = std::mem::take(&mut self.row);
        let mut input = row.as_bytes();
        let mut cell = vec![0; row.len()];
        let mut cells = Vec::new();
        self.reader.reset();
        loop {
            let (result, read, written) = self.reader.read_field(input, &mut cell);
            cells.push(String::from_utf8_lossy(&cell[..written]).into_owned());
            input = &input[read..];
            if input.is_empty() || !matches!(result, ReadFieldResult::Field { .. }) {
                return cells;
            }
        }
    }
}
