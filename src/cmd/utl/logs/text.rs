//! The report of `ekutl logs` for people.

use std::cmp::Reverse;
use std::io::{self, Write};
use std::time::Duration;

use unicode_width::UnicodeWidthStr;

use super::clock::{Clock, after, dated_range, duration};
use super::strips;
use crate::cmd::output::fit::paragraph;
use crate::cmd::output::{humanize, single_line};
use crate::server_log::{Event, EventKind, MAX_LINE_BYTES, Options, Phase, Problem, Report};
use crate::text::count;

/// The most rows without `--all`.
const MAX_PROBLEMS_OF_A_KIND: usize = 6;
const MAX_EVENTS: usize = 15;
const MAX_PREFIXES: usize = 5;
const MAX_NOTES: usize = 8;
/// A shorter silence says little, because etcd repeats some checks only every 30 seconds.
const MIN_QUIET_SECONDS: u64 = 60;

const INTERLEAVED: &str = "The lines of several members are mixed without a prefix, so rows can \
    name the wrong member. Use one file per member, or `kubectl logs --prefix`.";

struct Printer<'a> {
    report: &'a Report,
    clock: Clock,
    all: bool,
    /// The width of the terminal, if there is one.
    width: Option<usize>,
    out: &'a mut dyn Write,
}

pub(super) fn write(
    report: &Report,
    options: Options,
    all: bool,
    width: Option<usize>,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut printer = Printer { report, clock: Clock::new(report, options), all, width, out };
    printer.problems()?;
    printer.timeline()?;
    printer.slowness()?;
    printer.input()
}

impl Printer<'_> {
    fn limit(&self, rows: usize) -> usize {
        if self.all { usize::MAX } else { rows }
    }

    /// Writes text that may come from a log, and wraps it on a terminal.
    fn line(&mut self, prefix: &str, text: &str) -> io::Result<()> {
        paragraph(self.out, prefix, &single_line(text), self.width.unwrap_or(usize::MAX))
    }

    fn table(&mut self, rows: Vec<Vec<String>>) -> io::Result<()> {
        align(rows).iter().try_for_each(|row| writeln!(self.out, "  {row}"))
    }

    fn omitted(&mut self, prefix: &str, rows: usize, noun: &str) -> io::Result<()> {
        match rows {
            0 => Ok(()),
            _ => writeln!(self.out, "{prefix}... --all prints {}", count(rows as u64, noun)),
        }
    }

    fn problems(&mut self) -> io::Result<()> {
        if self.clock.period.is_some_and(|(first, last)| first > last) {
            writeln!(self.out, "The logs have no record in the selected period.")?;
        }
        if self.report.interleaved {
            self.line("", INTERLEAVED)?;
        }
        if self.report.problems.is_empty() {
            return writeln!(self.out, "These lines show no known problem.");
        }
        writeln!(self.out, "Problems")?;
        let mut groups: Vec<_> = self.report.problems.chunk_by(|a, b| a.kind == b.kind).collect();
        let is_open = |it: &Problem| it.ended.is_none() && !it.kind.is_momentary();
        groups.sort_by_key(|group| !group.iter().any(is_open));
        groups.into_iter().try_for_each(|group| self.problems_of_a_kind(group))
    }

    fn problems_of_a_kind(&mut self, group: &[Problem]) -> io::Result<()> {
        let Problem { meaning, next_step, .. } = group[0];
        let (initial, rest) = meaning.split_at(usize::from(!meaning.starts_with("etcd")));
        self.line("  ", &format!("{}{rest}", initial.to_uppercase()))?;
        let mut shown: Vec<_> = group.iter().collect();
        if shown.len() > self.limit(MAX_PROBLEMS_OF_A_KIND) {
            shown.sort_by_key(|it| (it.ended.is_some(), Reverse(it.span.last)));
            shown.truncate(MAX_PROBLEMS_OF_A_KIND);
        }
        // Rows with the same error are adjacent, so that it is printed once.
        shown.sort_by_cached_key(|it| {
            (it.detail.is_none(), group.iter().position(|other| other.detail == it.detail))
        });
        let rows = align(shown.iter().map(|problem| self.problem_row(problem)).collect());
        for (index, (problem, row)) in shown.iter().zip(rows).enumerate() {
            self.line("    ", &row)?;
            if let Some(detail) = &problem.detail
                && shown.get(index + 1).is_none_or(|next| next.detail != problem.detail)
            {
                self.line("      ", detail)?;
            }
        }
        self.omitted("    ", group.len() - shown.len(), "more row")?;
        self.line("    Next: ", next_step)
    }

    fn problem_row(&self, problem: &Problem) -> Vec<String> {
        let Problem { member, span, .. } = problem;
        let who = match (problem.phase, &problem.peer) {
            (Phase::FailedStart, _) => format!("{member} failed to start"),
            (Phase::Exit, _) if problem.detail.is_some() => format!("{member} exited"),
            (_, Some(peer)) => format!("{member} to {peer}"),
            _ if problem.addresses.is_empty() => member.clone(),
            _ => format!("{member} from {}", list(&problem.addresses)),
        };
        let mut times = if span.count == 1 { "once".to_owned() } else { count(span.count, "time") };
        times.extend(problem.longest.map(|longest| format!(", up to {}", duration(longest))));
        if problem.phase == Phase::Running && problem.periods.len() > 1 {
            let lengths =
                problem.periods.iter().map(|it| it.ended.unwrap_or(it.last).since(it.first));
            let longest = duration(lengths.max().unwrap_or_default());
            times += &format!(" in {} periods of up to {longest}", problem.periods.len());
        }
        let end = match problem.ended {
            Some(time) => format!("ended {}", after(span.last, time)),
            None if problem.phase != Phase::Running => "no end logged".to_owned(),
            None if problem.quiet_seconds >= MIN_QUIET_SECONDS => {
                format!("not seen for {}", duration(Duration::from_secs(problem.quiet_seconds)))
            }
            None => "no end logged".to_owned(),
        };
        vec![
            who,
            self.clock.span(span),
            times,
            end,
            format!("{}:{}", self.short_path(&span.file), span.line),
        ]
    }

    /// Returns the directory that all files share.
    fn directory(&self) -> &str {
        let mut files = self.report.members.iter().flat_map(|member| &member.files);
        let first = files.next().map_or("", String::as_str);
        let mut directories = first.rmatch_indices('/').map(|(at, _)| &first[..=at]);
        directories.find(|it| files.clone().all(|file| file.starts_with(it))).unwrap_or_default()
    }

    fn short_path<'p>(&self, file: &'p str) -> &'p str {
        file.strip_prefix(self.directory()).unwrap_or(file)
    }

    fn timeline(&mut self) -> io::Result<()> {
        let is_shared = |a: &Event, b: &Event| {
            (a.kind, &a.text, a.span.count, b.span.count) == (EventKind::Started, &b.text, 1, 1)
                && a.member != b.member
                && self.clock.time(a.span.first) == self.clock.time(b.span.first)
        };
        let rows: Vec<_> = self.report.events.chunk_by(is_shared).collect();
        if rows.is_empty() {
            return Ok(());
        }
        writeln!(self.out, "\nTimeline")?;
        let hidden = rows.len().saturating_sub(self.limit(MAX_EVENTS));
        self.omitted("  ", hidden, "earlier row")?;
        for row in &rows[hidden..] {
            let Event { text, span, .. } = &row[0];
            let mut members: Vec<_> = row.iter().map(|event| event.member.as_str()).collect();
            members.sort_unstable();
            let mut text = format!("{} {text}", members.join(", "));
            if span.count > 1 {
                text += &format!(" ({} times until {})", span.count, after(span.first, span.last));
            }
            self.line(&format!("  {}  ", self.clock.time(span.first)), &text)?;
        }
        Ok(())
    }

    fn slowness(&mut self) -> io::Result<()> {
        let slow = &self.report.slow_requests;
        if !slow.members.is_empty() {
            writeln!(self.out, "\nSlow requests")?;
        }
        for member in &slow.members {
            let longest = duration(member.longest_wait.unwrap_or_default());
            let retries = if member.read_retries == 1 {
                "wait for the leader"
            } else {
                "waits for the leader"
            };
            let waited = format!("small, which probably waited (up to {longest})");
            let parts = [
                (member.expensive, "expensive"),
                (member.waited, &waited),
                (member.other, "other"),
                (member.failed, "failed"),
                (member.read_retries, retries),
            ];
            let parts = parts.iter().filter(|it| it.0 > 0).map(|(n, text)| format!("{n} {text}"));
            self.line("  ", &format!("{}: {}", member.member, Vec::from_iter(parts).join("; ")))?;
        }
        if !slow.expensive.is_empty() {
            let headings = [
                "EXPENSIVE PREFIX",
                "MEMBER",
                "COUNT",
                "TOTAL",
                "LARGEST",
                "KEYS",
                "LONGEST",
                "CLIENT",
            ];
            let mut rows = vec![headings.map(str::to_owned).to_vec()];
            rows.extend(slow.expensive.iter().take(self.limit(MAX_PREFIXES)).map(|it| {
                let prefix = it.prefix.as_deref().unwrap_or("not logged");
                vec![
                    if prefix.is_empty() { "any key" } else { prefix }.to_owned(),
                    it.member.clone(),
                    it.span.count.to_string(),
                    humanize(it.total_bytes),
                    humanize(it.max_bytes),
                    it.max_keys.to_string(),
                    it.longest.map(duration).unwrap_or_default(),
                    list(&it.clients),
                ]
            }));
            let hidden = slow.expensive.len() + 1 - rows.len();
            self.table(rows)?;
            self.omitted("  ", hidden, "more row")?;
        }
        let Some(width) = self.width else { return Ok(()) };
        let label = self.report.members.iter().map(|it| it.name.width()).fold(6, usize::max);
        let rows =
            strips::rows(self.report, &self.clock, width.saturating_sub(label + 5).clamp(20, 100));
        if !rows.is_empty() {
            writeln!(self.out)?;
            self.table(rows)?;
            writeln!(self.out, "  {}", strips::LEGEND)?;
        }
        Ok(())
    }

    fn input(&mut self) -> io::Result<()> {
        let Report { members, lines, harmless, notes, .. } = self.report;
        match single_line(self.directory()).as_str() {
            "" | "./" => writeln!(self.out, "\nLogs")?,
            directory => writeln!(self.out, "\nLogs in {directory}")?,
        }
        let rows = members.iter().map(|it| {
            let id = it.id.map(|id| id.to_string()).filter(|id| *id != it.name).unwrap_or_default();
            vec![
                it.name.clone(),
                id,
                it.version.clone().unwrap_or_default(),
                dated_range(it.first, it.last),
            ]
        });
        self.table(rows.collect())?;
        let mut text =
            format!("{} from etcd, {} not etcd's", count(lines.etcd, "line"), lines.other);
        if lines.too_long > 0 {
            text +=
                &format!(", {} skipped for exceeding {} MiB", lines.too_long, MAX_LINE_BYTES >> 20);
        }
        if lines.cut > 0 {
            text += &format!(", {} cut short", lines.cut);
        }
        self.line("  ", &format!("{text}. Counts are lower bounds."))?;
        if !harmless.is_empty() {
            self.line("  Harmless: ", &Vec::from_iter(harmless.keys().copied()).join(", "))?;
        }
        // The notes on skipped files come first, and a directory can have many.
        let hidden = notes.len().saturating_sub(self.limit(MAX_NOTES));
        notes[hidden..].iter().try_for_each(|note| self.line("  Note: ", note))?;
        self.omitted("  ", hidden, "more note")
    }
}

fn list(addresses: &[String]) -> String {
    match addresses {
        [] => "not logged".to_owned(),
        [a, b, c, _, ..] => format!("{a}, {b}, {c} and others"),
        _ => addresses.join(", "),
    }
}

/// Escapes the cells, and pads them into columns. An empty column takes no room.
fn align(mut rows: Vec<Vec<String>>) -> Vec<String> {
    rows.iter_mut().flatten().for_each(|cell| *cell = single_line(cell));
    for column in 0..rows.first().map_or(0, Vec::len) {
        if let Some(width @ 1..) = rows.iter().map(|row| row[column].width()).max() {
            for cell in rows.iter_mut().map(|row| &mut row[column]) {
                cell.push_str(&" ".repeat(width + 2 - cell.width()));
            }
        }
    }
    rows.iter().map(|row| row.concat().trim_end().to_owned()).collect()
}
