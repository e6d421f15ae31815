//! Reads one file: separates its programs, and gives each of etcd's lines a time.

use std::io::{self, BufRead};
use std::sync::Arc;

use super::crash::{Crash, is_stack_line};
use super::pattern::MessageMatch;
use super::starter::{fatal_message, unit_message};
use crate::base::causes::{CauseGroup, CauseId};
use crate::base::excerpt::{Excerpt, TextOrigin};
use crate::deployment::server_log::Time;
use crate::deployment::server_log::collect::collector::{LogCollector, LogStream};
use crate::deployment::server_log::collect::fact::{ExitSource, LogFact, LoggedExit};
use crate::deployment::server_log::collect::requests::Rate;
use crate::deployment::server_log::parse::call::LoggedCall;
use crate::deployment::server_log::parse::lines::{RawLine, for_each_line};
use crate::deployment::server_log::parse::record::{LogRecord, RecordFormat, RecordLevel};
use crate::deployment::server_log::parse::wrapper::{LineContent, LinePrefix, Unwrapper};
use crate::deployment::server_log::report::LogSpan;
use crate::deployment::server_log::time::Stamp;

/// The most prefixes that are told apart in a file. The member of any others is unknown.
const MAX_PROGRAMS: usize = 256;

/// Estimates the time of a line that has none of its own.
#[derive(Debug, Clone, Copy, Default)]
struct Clock {
    /// The time of the latest record, and the time in its prefix.
    anchor: Option<(Time, Option<Stamp>)>,
}

impl Clock {
    /// Uses the first record, so that the lines before it get its year and zone.
    fn of_head(head: &[u8]) -> Self {
        let mut anchor = None;
        let mut unwrapper = Unwrapper::default();
        for line in head.split(|byte| *byte == b'\n') {
            unwrapper.line(
                RawLine::Text(&String::from_utf8_lossy(line)),
                &mut |prefix, content| {
                    if let LineContent::Record(record) = content
                        && record.has_server_caller()
                    {
                        anchor = anchor.or(record.time.map(|time| (time, prefix.stamp)));
                    }
                },
            );
            if anchor.is_some() {
                break;
            }
        }
        Self { anchor }
    }

    fn estimate(self, stamp: Option<Stamp>, now: Time) -> Time {
        let Some((time, anchor)) = self.anchor else {
            return stamp
                .and_then(|stamp| stamp.resolve(now.plus_days(1)))
                .unwrap_or(Time::UNKNOWN);
        };
        // Add the difference between the two prefixes to the record's time, because the prefixes
        // may be in another zone. A prefix without a year gets the year that is nearest.
        let [from, to] = [anchor, stamp].map(|stamp| stamp?.resolve(time.plus_days(183)));
        from.zip(to).map_or(time, |(from, to)| Time(time.0 + to.0 - from.0))
    }

    fn time_of(&mut self, record: &LogRecord<'_>, stamp: Option<Stamp>, now: Time) -> Time {
        let time = match (record.time, record.format, self.anchor) {
            (None, ..) => return self.estimate(stamp, now),
            // Estimate the time from the prefix, as for the earlier lines. They may have been given
            // another year, and the order must hold.
            (_, RecordFormat::Raft, None) if stamp.is_some() => return self.estimate(stamp, now),
            // Raft's time has no fraction, so keep the more exact time of the previous record.
            (Some(time), RecordFormat::Raft, Some((last, _))) if last.is_in_second_of(time) => last,
            (Some(time), ..) => time,
        };
        self.anchor = Some((time, stamp));
        time
    }
}

/// The lines of a file that have the same prefix.
struct Program {
    source: String,
    name: String,
    stream: LogStream,
    clock: Clock,
    request_rate: Rate,
    /// The number of the latest line of etcd.
    line: u64,
    has_records: bool,
    /// The previous line was etcd's.
    follows_etcd: bool,
    /// An unfinished failure, and whether it followed a line of etcd.
    crash: Option<(Crash, bool)>,
}

impl Program {
    fn finish_crash(&mut self, collector: &mut LogCollector) {
        let Some((crash, follows_etcd)) = self.crash.take() else { return };
        if self.name != "etcd" && !crash.is_etcds(follows_etcd, !self.source.is_empty()) {
            collector.lines.other += crash.lines;
            return;
        }
        collector.lines.etcd += crash.lines;
        let source = if crash.is_panic() { ExitSource::Panic } else { ExitSource::Startup };
        let exit = LoggedExit { kind: crash.kind(), source, detail: crash.text };
        collector.end(&mut self.stream, LogFact::Exit(exit), crash.span.first, crash.span.line);
    }
}

struct Scanner<'c> {
    collector: &'c mut LogCollector,
    file: Arc<str>,
    first_clock: Clock,
    programs: Vec<Program>,
}

/// Reads `input`, which starts with `head`. After an error, the lines before it still count.
pub(crate) fn scan(
    file: &str,
    head: &[u8],
    input: impl BufRead,
    collector: &mut LogCollector,
) -> io::Result<()> {
    let terminator = if !head.contains(&b'\n') && head.contains(&b'\r') { b'\r' } else { b'\n' };
    let first_clock = Clock::of_head(head);
    let mut scanner = Scanner { collector, file: file.into(), first_clock, programs: Vec::new() };
    let mut unwrapper = Unwrapper::default();
    let result = for_each_line(input, terminator, |line| {
        unwrapper.line(line, &mut |prefix, content| scanner.visit(prefix, content));
    });
    unwrapper.finish(&mut |prefix, content| scanner.visit(prefix, content));
    for program in &mut scanner.programs {
        program.finish_crash(scanner.collector);
    }
    if let Some(requests) = &mut scanner.collector.requests {
        let is_silent = |program: &&Program| program.has_records && program.request_rate.is_empty();
        requests.silent_logs += scanner.programs.iter().filter(is_silent).count() as u64;
    }
    let has_etcd = |source: &str| {
        scanner.programs.iter().any(|program| program.source == source && program.has_records)
    };
    scanner.collector.starters.close(file, has_etcd);
    result
}

impl Scanner<'_> {
    fn visit(&mut self, prefix: LinePrefix<'_>, content: LineContent<'_>) {
        let is_counted = match content {
            LineContent::Record(record) => self.record(prefix, &record),
            LineContent::Text(text) => {
                let (prefix, text) = self.split_source(prefix, text);
                self.text(prefix, text.trim())
            }
            LineContent::Markup => {
                self.collector.lines.other += 1;
                return;
            }
            LineContent::TooLong => {
                self.collector.lines.too_long += 1;
                return;
            }
        };
        if !is_counted {
            self.collector.lines.other += 1;
            // Another program's line ends etcd's output only if it has no prefix. Behind a prefix,
            // the line still comes from the process that runs etcd.
            if prefix.source.is_empty()
                && let Some(index) = self.find(prefix)
            {
                self.programs[index].follows_etcd = false;
            }
        }
    }

    /// Splits off a prefix that earlier lines had. A line without a header does not show where its
    /// own prefix ends.
    fn split_source<'a>(&self, prefix: LinePrefix<'a>, text: &'a str) -> (LinePrefix<'a>, &'a str) {
        if !prefix.source.is_empty() {
            return (prefix, text);
        }
        let line = text.trim_start_matches('[');
        let mut known = self.programs.iter().filter(|program| !program.source.is_empty());
        let split = known.find_map(|program| {
            let rest = line.strip_prefix(&program.source)?.strip_prefix([' ', ':', ']'])?;
            Some((LinePrefix { source: &line[..program.source.len()], ..prefix }, rest))
        });
        split.unwrap_or((prefix, text))
    }

    fn find(&self, prefix: LinePrefix<'_>) -> Option<usize> {
        let is_same = |a: &str, b: &str| a.bytes().eq(b.bytes());
        self.programs.iter().position(|known| {
            is_same(&known.source, prefix.source) && is_same(&known.name, prefix.program)
        })
    }

    fn find_or_add(&mut self, prefix: LinePrefix<'_>) -> usize {
        if let Some(index) = self.find(prefix) {
            return index;
        }
        let is_full = self.programs.len() >= MAX_PROGRAMS;
        let prefix =
            if is_full { LinePrefix { source: "", program: "", ..prefix } } else { prefix };
        let index = self.find(prefix).unwrap_or_else(|| {
            self.programs.push(Program {
                source: prefix.source.to_owned(),
                name: prefix.program.to_owned(),
                stream: self.collector.open_stream(&self.file, prefix.source),
                clock: self.first_clock,
                request_rate: Rate::default(),
                line: prefix.line,
                has_records: false,
                follows_etcd: false,
                crash: None,
            });
            self.programs.len() - 1
        });
        if is_full {
            self.collector.writers.mark_mixed(&self.programs[index].stream.cursor);
        }
        index
    }

    /// Returns whether the record is etcd's.
    fn record(&mut self, prefix: LinePrefix<'_>, record: &LogRecord<'_>) -> bool {
        if self.collector.requests.is_some() && LoggedCall::is_in(record) {
            self.request(prefix, record);
            return true;
        }
        if record.has_proxy_caller() {
            let index = self.find_or_add(prefix);
            self.collector.writers.parts[self.programs[index].stream.cursor.part].is_proxy = true;
            return false;
        }
        let known = MessageMatch::find(record);
        let is_etcds = self.is_from_etcd(prefix, record, known.as_ref());
        if is_etcds {
            let index = self.find_or_add(prefix);
            let program = &mut self.programs[index];
            if program.crash.is_some() && (record.format != RecordFormat::Bare || known.is_some()) {
                program.finish_crash(self.collector);
            }
            program.follows_etcd = true;
            program.has_records = true;
            self.collector.starters.record(prefix.source);
            program.line = prefix.line;
            let time = program.clock.time_of(record, prefix.stamp, self.collector.options.now);
            let is_yearless = matches!(prefix.stamp, Some(Stamp::Yearless { .. }));
            self.collector.lacks_year |= is_yearless && program.clock.anchor.is_none();
            self.collector.record(&mut program.stream, record, known.as_ref(), time, prefix.line);
        } else if record.level != RecordLevel::Info {
            let span =
                || LogSpan::at(record.time.unwrap_or(Time::UNKNOWN), &self.file, prefix.line);
            self.collector.starters.foreign_record(prefix.source, record.fields.0, &span);
        }
        is_etcds
    }

    /// `known` is the known message that the record matches.
    fn is_from_etcd(
        &self,
        prefix: LinePrefix<'_>,
        record: &LogRecord<'_>,
        known: Option<&MessageMatch<'_>>,
    ) -> bool {
        let is_bare = record.format == RecordFormat::Bare;
        if is_bare && !prefix.program.is_empty() {
            return prefix.program == "etcd";
        }
        let Some(known) = known else { return record.has_server_caller() };
        let is_distinctive = !known.meaning.is_generic() || known.own_id.is_some();
        if is_distinctive {
            return true;
        }
        if is_bare {
            return record.message.starts_with("etcd Version:")
                || CauseId::of_exit(record.message).is_in(CauseGroup::Data)
                || self.find(prefix).is_some_and(|index| self.programs[index].stream.is_bare);
        }
        // `ekd` logs a flag error without a caller.
        if record.caller.is_empty() { record.time.is_some() } else { record.has_server_caller() }
    }

    fn request(&mut self, prefix: LinePrefix<'_>, record: &LogRecord<'_>) {
        let index = self.find_or_add(prefix);
        let program = &mut self.programs[index];
        let options = self.collector.options;
        let time = program.clock.time_of(record, prefix.stamp, options.now);
        let is_sampled = program.request_rate.reaches_limit(record, time);
        self.collector.lines.etcd += 1;
        self.collector.lacks_zone |= record.format == RecordFormat::Capnslog;
        if options.contains(time)
            && let Some(requests) = &mut self.collector.requests
        {
            requests.add(record, time, is_sampled);
        }
    }

    /// Reads a line without a header. Returns whether it needs no counting as another program's.
    fn text(&mut self, prefix: LinePrefix<'_>, text: &str) -> bool {
        if text.is_empty() || self.continues_trace(prefix, text) {
            return true;
        }
        if Crash::starts_at(text) {
            let index = self.find_or_add(prefix);
            let program = &mut self.programs[index];
            program.finish_crash(self.collector);
            let time = program.clock.estimate(prefix.stamp, self.collector.options.now);
            let crash = Crash::new(text, LogSpan::at(time, &self.file, prefix.line));
            program.line = prefix.line;
            program.crash = Some((crash, program.follows_etcd));
            return true;
        }
        if let Some((program, message)) = unit_message(prefix, text) {
            self.unit_end(LinePrefix { program, ..prefix }, message);
        } else if let Some(message) = fatal_message(text) {
            self.embedder_exit(prefix, &message);
        }
        let is_etcds = self.record(prefix, &LogRecord { message: text, ..LogRecord::default() });
        // Also pass on the lines under etcd's name, because a start script can have that name in a
        // journal.
        if !is_etcds || prefix.program == "etcd" {
            let now = self.collector.options.now;
            let span = || {
                let program = self.programs.iter().find(|known| known.source == prefix.source);
                let clock = program.map_or(self.first_clock, |program| program.clock);
                LogSpan::at(clock.estimate(prefix.stamp, now), &self.file, prefix.line)
            };
            self.collector.starters.line(prefix, text, &span);
        }
        is_etcds
    }

    /// Records the fatal message of a program that embeds etcd as etcd's exit. An embedded etcd
    /// returns its error, and does not log it.
    fn embedder_exit(&mut self, prefix: LinePrefix<'_>, message: &str) {
        let Some(program) = self.find(prefix).map(|index| &mut self.programs[index]) else {
            return;
        };
        if program.stream.is_embedded || (program.has_records && !program.name.is_empty()) {
            let kind = CauseId::of_exit(message);
            let detail = Excerpt::new(message, TextOrigin::Unknown);
            let exit = LogFact::Exit(LoggedExit { kind, source: ExitSource::Starter, detail });
            let time = program.clock.estimate(prefix.stamp, self.collector.options.now);
            program.line = prefix.line;
            self.collector.end(&mut program.stream, exit, time, prefix.line);
        }
    }

    fn continues_trace(&mut self, prefix: LinePrefix<'_>, text: &str) -> bool {
        let Some(index) = self.find(prefix) else { return false };
        let program = &mut self.programs[index];
        if let Some((crash, _)) = &mut program.crash {
            let is_message =
                MessageMatch::find(&LogRecord { message: text, ..LogRecord::default() }).is_some();
            return !is_message && crash.take(text);
        }
        // Count a stack trace as etcd's output, because the console format prints one after an
        // error.
        let is_trace = program.follows_etcd && is_stack_line(text);
        if is_trace {
            self.collector.lines.etcd += 1;
        }
        is_trace
    }

    /// Records the end that systemd reports. etcd cannot log some exits, such as one by SIGKILL.
    fn unit_end(&mut self, prefix: LinePrefix<'_>, message: &str) {
        let Some(program) = self.find(prefix).map(|index| &mut self.programs[index]) else {
            return;
        };
        let time = program.clock.estimate(prefix.stamp, self.collector.options.now);
        // Count a clean end of the unit as a stop, because an embedded etcd may not log one.
        if matches!(message, "Deactivated successfully." | "Succeeded.") && program.has_records {
            self.collector.end(&mut program.stream, LogFact::Closing, time, prefix.line);
        } else if let Some((_, status)) = message.split_once("ain process exited, ")
            && !status.contains("status=0/")
        {
            program.finish_crash(self.collector);
            let is_killed = status.contains("code=killed");
            let kind = if is_killed { CauseId::Killed } else { CauseId::UnknownFatal };
            let detail = Excerpt::new(&format!("systemd reported {status}"), TextOrigin::Known);
            let exit = LoggedExit { kind, source: ExitSource::Systemd, detail };
            // Cite the last line before the exit, because a fatal error of 3.4 has no level here.
            let line = if is_killed { prefix.line } else { program.line };
            self.collector.end(&mut program.stream, LogFact::Exit(exit), time, line);
        }
    }
}
