//! Finds etcd's record in a line that other programs have prefixed, quoted or split.
//!
//! A record is recognized by its own header, so any prefix works. The prefix still matters: it
//! tells interleaved programs apart, and it has the only time of a line without a header.

use std::net::IpAddr;

use super::Time;
use super::crash::Crash;
use super::fields::{Members, Value, split_string};
use super::lines::MAX_LINE_BYTES;
use super::record::{Record, split_word};
use super::time::Stamp;

/// How far into a line a record may start.
const MAX_PREFIX_BYTES: usize = 512;
/// The most layers of quoting.
const MAX_DEPTH: usize = 4;

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Prefix<'a> {
    /// The host, Pod or container.
    pub(super) source: &'a str,
    /// syslog's name for the program.
    pub(super) program: &'a str,
    pub(super) stamp: Option<Stamp>,
}

#[derive(Debug)]
pub(super) enum Content<'a> {
    Record(Record<'a>),
    Text(&'a str),
    TooLong,
}

type Visit<'v> = &'v mut dyn FnMut(Prefix<'_>, Content<'_>);

#[derive(Debug, Default)]
pub(super) struct Unwrapper {
    /// The parts so far of a line that a container runtime has split.
    parts: String,
}

impl Unwrapper {
    /// Calls `visit` once, unless the line is continued by the next one.
    pub(super) fn line(&mut self, line: &str, visit: Visit<'_>) {
        self.unwrap(line, Prefix::default(), 0, visit);
    }

    pub(super) fn is_continued(&self) -> bool {
        !self.parts.is_empty()
    }

    /// Visits a line whose last part is missing.
    pub(super) fn finish(&mut self, visit: Visit<'_>) {
        self.join("", true, Prefix::default(), 0, visit);
    }

    fn unwrap<'a>(
        &mut self,
        line: &'a str,
        mut prefix: Prefix<'a>,
        depth: usize,
        visit: Visit<'_>,
    ) {
        let mut text = line;
        while depth <= MAX_DEPTH && line.len() - text.len() < MAX_PREFIX_BYTES {
            text = text.trim_ascii_start();
            if let Some(record) = Record::parse(text) {
                return visit(prefix, Content::Record(record));
            }
            if text.starts_with('{') {
                return self.envelope(text, prefix, depth, visit);
            }
            // syslog's escape for the tabs of the console format and of stack traces
            if !prefix.program.is_empty() && text.contains("#011") {
                return self.unwrap(&text.replace("#011", "\t"), prefix, depth + 1, visit);
            }
            if let ("stderr" | "stdout", rest) = split_word(text)
                && let (tag @ ("P" | "F"), part) = split_word(rest)
            {
                return self.join(part, tag == "F", prefix, depth, visit);
            }
            if let Some(quoted) = logrus_message(text) {
                prefix.program = "etcd";
                return self.unwrap(&quoted.text(), prefix, depth + 1, visit);
            }
            match prefix.take_element(text) {
                Some(rest) => text = rest,
                None => break,
            }
        }
        let (unknown, content) = search(text).unwrap_or(("", Content::Text(text)));
        if prefix.source.is_empty() {
            prefix.source = leading_names(unknown);
        }
        visit(prefix, content);
    }

    /// Reads a JSON object of Docker, journalctl or a log collector.
    fn envelope<'a>(
        &mut self,
        text: &'a str,
        mut prefix: Prefix<'a>,
        depth: usize,
        visit: Visit<'_>,
    ) {
        let (mut line, mut is_docker) = (Value::default(), text.starts_with(r#"{"log":"#));
        for (name, value) in Members(text) {
            is_docker &= matches!(name, "log" | "stream" | "attrs" | "time");
            match name {
                "log" | "MESSAGE" | "message" | "line" | "textPayload" => line = value,
                "_HOSTNAME" => prefix.source = value.0,
                "SYSLOG_IDENTIFIER" => prefix.program = value.0,
                "time" | "timestamp" => prefix.stamp = Stamp::split(value.0).map(|it| it.0),
                "__REALTIME_TIMESTAMP" => {
                    let time = value.number().and_then(|it| Time::from_seconds(it as f64 / 1e6));
                    prefix.stamp = time.map(Stamp::Full);
                }
                _ => {}
            }
        }
        if line.is_empty() {
            return visit(prefix, Content::Text(text));
        }
        let line = line.text();
        let is_last = !is_docker || line.ends_with('\n');
        self.join(line.trim_end_matches(['\r', '\n']), is_last, prefix, depth, visit);
    }

    fn join(
        &mut self,
        part: &str,
        is_last: bool,
        prefix: Prefix<'_>,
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
                line if line.len() > MAX_LINE_BYTES => visit(prefix, Content::TooLong),
                line => self.unwrap(&line, prefix, depth + 1, visit),
            }
        }
    }
}

impl<'a> Prefix<'a> {
    /// Takes one of `TIME`, `TIME host program[pid]:`, `name |`, `[pod/name]` and `ADDRESS:`.
    fn take_element(&mut self, text: &'a str) -> Option<&'a str> {
        if let Some((stamp, rest)) = Stamp::split(text) {
            self.stamp.get_or_insert(stamp);
            let (host, after_host) = split_word(rest);
            let (tag, message) = split_word(after_host);
            // Without a PID, `fatal error:` would look like a host and a program.
            let is_tag = tag.ends_with("]:")
                || tag == "etcd:"
                || tag.ends_with(':') && matches!(stamp, Stamp::Yearless { .. });
            if !is_tag || !host.bytes().all(is_name_byte) {
                return Some(rest);
            }
            (self.source, self.program) = (host, tag.split(['[', ':']).next()?);
            return Some(message);
        }
        let (word, rest) = split_word(text);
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

/// k0s quotes each line of etcd in a line of its own.
fn logrus_message(text: &str) -> Option<Value<'_>> {
    let (message, rest) = split_string(text.strip_prefix("time=")?.split_once(" msg=\"")?.1)?;
    rest.split(' ').any(|field| field == "component=etcd").then_some(Value(message))
}

/// Finds a record or a Go crash after an unknown prefix, and returns both.
fn search(text: &str) -> Option<(&str, Content<'_>)> {
    let bytes = text.as_bytes();
    (0..bytes.len().min(MAX_PREFIX_BYTES)).find_map(|at| {
        let content = match bytes[at..] {
            [b'{', b'"', b'l', ..] | [b'2', b'0', ..] | [b'r', b'a', ..] => {
                Content::Record(Record::parse(&text[at..])?)
            }
            [b'p' | b'f' | b'i' | b'S', ..] if Crash::starts_at(&text[at..]) => {
                Content::Text(&text[at..])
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
