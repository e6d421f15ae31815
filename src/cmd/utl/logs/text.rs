//! The report of `ekutl logs` for people.

use std::cmp::Reverse;
use std::io::{self, Write};
use std::time::Duration;

use unicode_width::UnicodeWidthStr;

use super::clock::{after, dated_range, duration};
use super::layout::{MAX_PATH_COLUMNS, Printer, shared_directory, times};
use super::strips;
use crate::base::calendar::utc_minute;
use crate::base::causes::{CauseGroup, CauseId};
use crate::base::text::count;
use crate::cmd::output::columns::align;
use crate::cmd::output::humanize;
use crate::deployment::server_log::{
    EventKind, LogEvent, LogProblem, LogTimeRange, MAX_LINE_BYTES, ProblemPhase, ServerLogReport,
};

/// The most rows without `--all`.
const MAX_PROBLEMS_OF_A_KIND: usize = 6;
const MAX_EVENTS: usize = 15;
const MAX_PREFIXES: usize = 5;
const MAX_METHODS: usize = 8;
const MAX_NOTES: usize = 8;
/// A shorter silence says little, because etcd repeats some checks only every 30 seconds.
const MIN_QUIET_SECONDS: u64 = 60;

/// A longer name stands above its strip.
const MAX_LABEL_COLUMNS: usize = 24;

const UNATTRIBUTED: &str = "The lines of several members are mixed without a prefix, so the member \
    of some is unknown. Use one file per member, or `kubectl logs --prefix`.";

pub(super) fn write(
    report: &ServerLogReport,
    options: LogTimeRange,
    all: bool,
    width: Option<usize>,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut printer = Printer::new(report, options, all, width, out);
    printer.defragmentations()?;
    printer.problems()?;
    printer.starter_errors()?;
    printer.warnings()?;
    printer.settings()?;
    printer.timeline()?;
    printer.slowness()?;
    printer.input()
}

impl Printer<'_> {
    fn defragmentations(&mut self) -> io::Result<()> {
        for member in &self.report.members {
            let Some(since) = member.defragmenting_since else { continue };
            let text = format!(
                "The log of {} ends during a defragmentation that began{}. A member serves no \
                 requests while it defragments.",
                member.name,
                since.utc().map_or(" earlier".to_owned(), |it| {
                    format!(" on {}", utc_minute(it.unix_seconds()))
                })
            );
            self.line("", &text)?;
            writeln!(self.out)?;
        }
        Ok(())
    }

    fn problems(&mut self) -> io::Result<()> {
        if self.clock.period.is_some_and(|(first, last)| first > last) {
            writeln!(self.out, "The logs have no record in the selected period.")?;
        }
        if !self.report.unattributed.is_empty() {
            self.line("", UNATTRIBUTED)?;
        }
        if self.report.problems.is_empty() {
            let ServerLogReport { starter_errors, warnings, slow_requests, .. } = self.report;
            let slow = slow_requests.members.iter().map(|it| it.expensive + it.waited + it.other);
            let counts = [
                (starter_errors.len() as u64, "outside error"),
                (warnings.iter().map(|it| it.span.count).sum(), "other warning"),
                (slow.sum(), "slow request"),
            ];
            let rest =
                Vec::from_iter(counts.iter().filter(|it| it.0 > 0).map(|it| count(it.0, it.1)));
            let but = if rest.is_empty() { "" } else { ", but they have " };
            return self.line(
                "",
                &format!("These lines show no known problem{but}{}.", rest.join(" and ")),
            );
        }
        writeln!(self.out, "Problems")?;
        let mut groups: Vec<_> = self.report.problems.chunk_by(|a, b| a.kind == b.kind).collect();
        let is_open = |it: &LogProblem| it.ended.is_none() && !it.kind.is_in(CauseGroup::Momentary);
        groups.sort_by_key(|group| !group.iter().any(is_open));
        groups.into_iter().try_for_each(|group| self.problems_of_a_kind(group))
    }

    fn problems_of_a_kind(&mut self, group: &[LogProblem]) -> io::Result<()> {
        let LogProblem { meaning, next_step, .. } = group[0];
        if meaning.starts_with("etcd") {
            self.line("  ", meaning)?;
        } else {
            let (initial, rest) = meaning.split_at(1);
            self.line("  ", &format!("{}{rest}", initial.to_uppercase()))?;
        }
        let mut shown: Vec<_> = group.iter().collect();
        if shown.len() > self.limit(MAX_PROBLEMS_OF_A_KIND) {
            shown.sort_by_key(|it| (it.ended.is_some(), Reverse(it.span.last)));
            shown.truncate(MAX_PROBLEMS_OF_A_KIND);
        }
        // Rows with the same error are adjacent, so that it is printed once.
        shown.sort_by_cached_key(|it| {
            (it.detail.is_none(), group.iter().position(|other| other.detail == it.detail))
        });
        let rows = Vec::from_iter(shown.iter().map(|problem| self.problem_row(problem)));
        self.rows("    ", &rows, |printer, index| match &shown[index].detail {
            Some(detail)
                if shown.get(index + 1).is_none_or(|it| it.detail.as_ref() != Some(detail)) =>
            {
                printer.line("      ", detail)
            }
            _ => Ok(()),
        })?;
        self.omitted("    ", group.len() - shown.len(), "more row")?;
        self.line("    Next: ", next_step)
    }

    fn problem_row(&self, problem: &LogProblem) -> Vec<String> {
        let member = self.name(&problem.member);
        let span = &problem.span;
        let who = match (problem.phase, problem.peer.as_ref().map(|it| self.name(it))) {
            (ProblemPhase::FailedStart, _) => format!("{member} failed to start"),
            (ProblemPhase::Exit, _) if problem.detail.is_some() => format!("{member} exited"),
            (_, Some(peer)) if problem.kind == CauseId::Eviction => {
                format!("{member} evicted {peer}")
            }
            (_, Some(peer)) => format!("{member} to {peer}"),
            (_, None) if problem.addresses.is_empty() => match &problem.user {
                Some(user) => format!("{member} denied {user}"),
                None => member.to_owned(),
            },
            (_, None) => format!("{member} from {}", list(&problem.addresses)),
        };
        let mut times = times(span.count);
        times.extend(problem.longest.map(|longest| format!(", up to {}", duration(longest))));
        if problem.phase == ProblemPhase::Running && problem.periods.len() > 1 {
            let lengths =
                problem.periods.iter().map(|it| it.ended.unwrap_or(it.last).since(it.first));
            let longest = duration(lengths.max().unwrap_or_default());
            times += &format!(" in {} periods of up to {longest}", problem.periods.len());
        }
        let end = match problem.ended {
            Some(time) => format!("ended {}", after(span.last, time)),
            None if problem.phase != ProblemPhase::Running => "no end logged".to_owned(),
            None if problem.quiet_seconds >= MIN_QUIET_SECONDS => {
                format!("not seen for {}", duration(Duration::from_secs(problem.quiet_seconds)))
            }
            None => "no end logged".to_owned(),
        };
        vec![who, self.clock.span(span), times, end, self.place(Some(&problem.member), span)]
    }

    fn timeline(&mut self) -> io::Result<()> {
        let is_shared = |a: &LogEvent, b: &LogEvent| {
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
            let LogEvent { text, span, .. } = &row[0];
            let mut members: Vec<_> = row.iter().map(|event| self.name(&event.member)).collect();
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
            self.line(
                "  ",
                &format!("{}: {}", self.name(&member.member), Vec::from_iter(parts).join("; ")),
            )?;
        }
        self.slow_methods()?;
        self.expensive_prefixes()?;
        self.activity_strips()
    }

    fn expensive_prefixes(&mut self) -> io::Result<()> {
        let slow = &self.report.slow_requests;
        if slow.expensive.is_empty() {
            return Ok(());
        }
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
                self.name(&it.member).to_owned(),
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
        self.omitted("  ", hidden, "more row")
    }

    fn activity_strips(&mut self) -> io::Result<()> {
        let Some(width) = self.width else { return Ok(()) };
        let labels = self.report.authors().map(|it| self.name(&it.name).width());
        let label = labels.filter(|it| *it <= MAX_LABEL_COLUMNS).fold(6, usize::max);
        let mut rows =
            strips::rows(self.report, &self.clock, width.saturating_sub(label + 5).clamp(20, 100));
        if rows.is_empty() {
            return Ok(());
        }
        writeln!(self.out)?;
        let mut long_names = Vec::new();
        for row in &mut rows {
            let name = self.name(&row[0]).to_owned();
            if name.width() > label {
                row[0].clear();
                long_names.push(Some(name));
            } else {
                row[0] = name;
                long_names.push(None);
            }
        }
        for (name, strip) in long_names.iter().zip(align(&rows)) {
            if let Some(name) = name {
                self.line("  ", name)?;
            }
            writeln!(self.out, "  {strip}")?;
        }
        writeln!(self.out, "  {}", strips::LEGEND)
    }

    fn slow_methods(&mut self) -> io::Result<()> {
        let methods = &self.report.slow_requests.methods;
        if methods.is_empty() {
            return Ok(());
        }
        let headings = ["METHOD", "MEMBER", "COUNT", "LONGEST", "MAIN CLIENT"];
        let mut rows = vec![headings.map(str::to_owned).to_vec()];
        rows.extend(methods.iter().take(self.limit(MAX_METHODS)).map(|it| {
            vec![
                it.method.clone(),
                self.name(&it.member).to_owned(),
                it.span.count.to_string(),
                it.longest.map(duration).unwrap_or_default(),
                list(it.main_client.as_slice()),
            ]
        }));
        let hidden = methods.len() + 1 - rows.len();
        self.table(rows)?;
        self.omitted("  ", hidden, "more row")
    }

    fn input(&mut self) -> io::Result<()> {
        let ServerLogReport { lines, harmless, notes, .. } = self.report;
        let members = Vec::from_iter(self.report.authors());
        writeln!(self.out)?;
        match self.directory {
            "" | "./" => writeln!(self.out, "Logs")?,
            directory => self.line("Logs in ", directory)?,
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
        self.rows("  ", &Vec::from_iter(rows), |printer, index| {
            let name = &members[index].name;
            let files = &members[index].files;
            let paths = match printer.short_path(shared_directory(files.iter())) {
                directory if files.len() > 1 && !directory.is_empty() => vec![directory.to_owned()],
                _ => files.iter().map(|it| printer.short_path(it).to_owned()).collect(),
            };
            let is_obvious = members.iter().all(|it| it.files == *files)
                || paths.iter().all(|it| it.starts_with(name) && it.width() <= MAX_PATH_COLUMNS);
            if is_obvious { Ok(()) } else { printer.line("      ", &list(&paths)) }
        })?;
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
        // If there are too many notes, hide the first ones. The notes on skipped files come first,
        // and a directory can have many.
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
