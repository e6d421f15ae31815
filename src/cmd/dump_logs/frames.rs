//! `--frames`: prints one row per frame, and what follows the last frame of each segment.

use std::io::{self, Write};

use super::args::Options;
use super::damage::{Damage, exit_for};
use super::errors::DumpError;
use super::open::Notes;
use super::row::padded;
use super::table::cell;
use super::{Paths, base};
use crate::base::text::count;
use crate::cmd::number::{decimal, hex};
use crate::cmd::output::{Color, fit};
use crate::cmd::{Exit, Mode};
use crate::format::request_text::EntryText;
use crate::inspect::logs::{
    Content, CrcCheck, FrameEvent, Log, Position, RecordKind, Remainder, Severity, StoredFrame,
    WalHealth,
};

const HEADING: &str = "  OFFSET   LENGTH  PAD  TYPE      CRC       CHECK  SUMMARY";

pub(super) fn dump(
    options: &Options,
    paths: &Paths,
    out: &mut dyn Write,
    errors: &mut dyn Write,
) -> Result<Exit, DumpError> {
    let log = paths.source(options).open_all()?;
    Notes { mode: Mode::Native, paths, out, errors }.segments(&log.ignored)?;
    let verdict = log.verdict();
    let mut damage = Damage::of(&log, &verdict, options);
    let mut printer = Printer {
        log: &log,
        is_json: options.format.is_json(),
        width: fit::terminal_width(),
        segment: String::new(),
        line: Vec::new(),
        frames: 0,
        segments: 0,
    };
    let mut last_finding = None;
    log.each_frame(|event| match event {
        FrameEvent::SegmentStart(at) => printer.start(at, out),
        FrameEvent::Frame(frame) => {
            printer.frame(&frame, out)?;
            damage.write_at(frame.at, out).map(|severity| last_finding = severity.or(last_finding))
        }
        FrameEvent::Gap(at) => damage.write_at(at, out).map(|severity| last_finding = severity),
        FrameEvent::SegmentEnd(at, rest) => {
            damage.write_at(at, out)?;
            printer.end(at, rest, last_finding.take() == Some(Severity::Torn), out)
        }
    })?;
    damage.write_rest(out)?;
    printer.verdict(verdict.health(), out)?;
    exit_for(&verdict, paths)
}

struct Printer<'a> {
    log: &'a Log,
    is_json: bool,
    width: Option<usize>,
    /// The name of the current segment, as a JSON string.
    segment: String,
    line: Vec<u8>,
    frames: u64,
    segments: u64,
}

impl Printer<'_> {
    fn start(&mut self, at: Position, out: &mut dyn Write) -> io::Result<()> {
        let name = base(self.log.file(at));
        self.segments += 1;
        if self.is_json {
            self.segment = serde_json::Value::from(name).to_string();
            return Ok(());
        }
        writeln!(out, "{}\n{}", Color::Name.paint(name), Color::Heading.paint(HEADING))
    }

    fn frame(&mut self, frame: &StoredFrame<'_>, out: &mut dyn Write) -> io::Result<()> {
        self.frames += 1;
        let line = &mut self.line;
        line.clear();
        if self.is_json {
            json_row(line, &self.segment, frame)?;
            return out.write_all(line);
        }
        columns(line, frame)?;
        let start = line.len();
        summary(line, frame)?;
        if self.width.is_some() {
            let [head, text] = [&line[..start], &line[start..]].map(String::from_utf8_lossy);
            return fit::hanging(out, &head, &text, self.width);
        }
        line.push(b'\n');
        out.write_all(line)
    }

    fn end(
        &self,
        at: Position,
        rest: Remainder,
        is_torn: bool,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let offset = at.offset;
        let bytes = self.log.file_length(at).saturating_sub(at.offset);
        let (name, text) = match rest {
            Remainder::Nothing => ("nothing", "end of the file"),
            Remainder::Zeros if is_torn => ("torn", "a torn write that ends in zeros"),
            Remainder::Zeros => ("zeros", "preallocated zeros"),
            Remainder::Ignored => ("ignored", "a length of 0, then data that etcd ignores"),
            Remainder::Broken if is_torn => ("torn", "a torn write"),
            Remainder::Broken => ("damage", "damage"),
        };
        if self.is_json {
            return writeln!(
                out,
                r#"{{"type":"end","segment":{},"offset":{offset},"follows":"{name}","length_bytes":{bytes}}}"#,
                self.segment
            );
        }
        match bytes {
            0 => writeln!(out, "{offset:8}  {text}\n"),
            _ => writeln!(out, "{offset:8}  {text} ({})\n", count(bytes, "byte")),
        }
    }

    fn verdict(&self, health: WalHealth, out: &mut dyn Write) -> io::Result<()> {
        let frames = self.frames;
        let segments = self.segments;
        let (name, color, text) = match health {
            WalHealth::Sound => ("sound", Color::Success, "no damage found"),
            WalHealth::Torn => ("torn", Color::Warning, "the last write is torn"),
            WalHealth::Unknown => ("unknown", Color::Warning, "cannot tell"),
            WalHealth::Damaged => ("damaged", Color::Failure, "damaged"),
        };
        if self.is_json {
            return writeln!(
                out,
                r#"{{"type":"summary","frames":{frames},"segments":{segments},"verdict":"{name}"}}"#
            );
        }
        let frames = count(frames, "frame");
        let segments = count(segments, "segment");
        writeln!(out, "{frames} in {segments}: {}", color.paint(text))
    }
}

fn type_name(frame: &StoredFrame<'_>) -> &'static str {
    match frame.record.map(|record| record.kind) {
        Some(RecordKind::Metadata) => "metadata",
        Some(RecordKind::Entry) => "entry",
        Some(RecordKind::State) => "state",
        Some(RecordKind::Crc) => "crc",
        Some(RecordKind::Snapshot) => "snapshot",
        Some(RecordKind::Unknown(_)) => "unknown",
        None => "invalid",
    }
}

/// Appends the columns before the summary.
fn columns(line: &mut Vec<u8>, frame: &StoredFrame<'_>) -> io::Result<()> {
    for (number, width) in [(frame.at.offset, 8), (frame.size.record, 7), (frame.size.padding, 3)] {
        padded(line, number, width);
        line.extend_from_slice(b"  ");
    }
    cell(line, type_name(frame), 8);
    match frame.record {
        Some(record) => hex(line, &record.crc.to_be_bytes()),
        None => line.extend_from_slice(b"-       "),
    }
    match frame.check {
        CrcCheck::Matches => line.write_all(b"  ok     "),
        CrcCheck::Unknown => line.write_all(b"  -      "),
        CrcCheck::Differs { .. } => write!(line, "  {}    ", Color::Failure.paint("bad")),
    }
}

/// Appends a few words about the record. They hold no stored text, so they need no escaping.
fn summary(line: &mut Vec<u8>, frame: &StoredFrame<'_>) -> io::Result<()> {
    if let CrcCheck::Differs { expected } = frame.check {
        return write!(line, "CRC should be {expected:08x}");
    }
    match frame.record.as_ref().map(Content::of) {
        Some(Ok(Content::Entry(entry))) => {
            line.extend_from_slice(b"term ");
            decimal(line, entry.term);
            line.extend_from_slice(b", index ");
            decimal(line, entry.index);
            line.extend_from_slice(b": ");
            line.write_all(EntryText::operation(&entry).as_bytes())
        }
        Some(Ok(Content::State(it))) => write!(line, "term {}, commit {}", it.term(), it.commit()),
        Some(Ok(Content::Snapshot(it))) => write!(line, "term {}, index {}", it.term, it.index),
        Some(Ok(Content::Metadata(it))) => write!(line, "member {:x}", it.node_id),
        Some(Ok(Content::Crc(_))) => write!(line, "checksum so far"),
        Some(Ok(Content::Unknown(number))) => write!(line, "type {number}"),
        Some(Err(_)) | None => write!(line, "cannot be decoded"),
    }
}

fn json_row(line: &mut Vec<u8>, segment: &str, frame: &StoredFrame<'_>) -> io::Result<()> {
    write!(
        line,
        r#"{{"type":"frame","segment":{segment},"offset":{},"length_bytes":{},"padding_bytes":{},"record":"{}""#,
        frame.at.offset,
        frame.size.record,
        frame.size.padding,
        type_name(frame)
    )?;
    if let Some(record) = frame.record {
        write!(line, r#","crc":{}"#, record.crc)?;
    }
    line.extend_from_slice(br#","crc_matches":"#);
    match frame.check {
        CrcCheck::Matches => line.extend_from_slice(b"true"),
        CrcCheck::Unknown => line.extend_from_slice(b"null"),
        CrcCheck::Differs { expected } => write!(line, r#"false,"expected_crc":{expected}"#)?,
    }
    line.extend_from_slice(br#","summary":""#);
    summary(line, frame)?;
    line.write_all(b"\"}\n")
}
