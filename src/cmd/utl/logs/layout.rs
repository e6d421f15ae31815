//! Fits the lines of the report to a terminal. Piped output keeps whole names and lines.

use std::io::{self, Write};

use unicode_width::UnicodeWidthStr;

use super::clock::Clock;
use crate::base::text::count;
use crate::cmd::output::columns::{align, split_word};
use crate::cmd::output::fit::paragraph;
use crate::cmd::output::single_line;
use crate::deployment::server_log::{LogSpan, LogTimeRange, ServerLogReport};

/// On a terminal, a longer path is shortened if the list of logs has the rest.
pub(super) const MAX_PATH_COLUMNS: usize = 24;

pub(super) struct Printer<'a> {
    pub(super) report: &'a ServerLogReport,
    pub(super) clock: Clock,
    all: bool,
    /// The width of the terminal, if there is one.
    pub(super) width: Option<usize>,
    pub(super) out: &'a mut dyn Write,
    /// The directory that all files share.
    pub(super) directory: &'a str,
    /// The domain that is left out of the members' names.
    domain: &'a str,
}

impl<'a> Printer<'a> {
    pub(super) fn new(
        report: &'a ServerLogReport,
        options: LogTimeRange,
        all: bool,
        width: Option<usize>,
        out: &'a mut dyn Write,
    ) -> Self {
        let directory = shared_directory(report.authors().flat_map(|member| &member.files));
        let domain = if width.is_some() { shared_domain(report).unwrap_or_default() } else { "" };
        Self { report, clock: Clock::new(report, options), all, width, out, directory, domain }
    }

    pub(super) fn limit(&self, rows: usize) -> usize {
        if self.all { usize::MAX } else { rows }
    }

    pub(super) fn name<'n>(&self, name: &'n str) -> &'n str {
        name.strip_suffix(self.domain).unwrap_or(name)
    }

    pub(super) fn short_path<'p>(&self, file: &'p str) -> &'p str {
        file.strip_prefix(self.directory).unwrap_or(file)
    }

    /// Formats the file and the line of a row that names `member`.
    pub(super) fn place(&self, member: Option<&str>, span: &LogSpan) -> String {
        let mut path = self.short_path(&span.file);
        let is_too_long = self.width.is_some() && path.width() > MAX_PATH_COLUMNS;
        if is_too_long
            && let Some(name) = member
            && let Some(directory) = self.member_directory(name, &span.file)
        {
            path = &span.file[directory.len()..];
        }
        format!("{path}:{}", span.line)
    }

    /// Returns the directory that the files of the member `name` share, if `file` is one of them.
    fn member_directory(&self, name: &str, file: &str) -> Option<&str> {
        let member = self.report.authors().find(|member| member.name == name)?;
        if !member.files.iter().any(|own| own == file) {
            return None;
        }
        Some(shared_directory(member.files.iter()))
    }

    /// Writes text that may come from a log, and wraps it on a terminal.
    pub(super) fn line(&mut self, prefix: &str, text: &str) -> io::Result<()> {
        let text = single_line(text);
        let width = self.width.unwrap_or(usize::MAX);
        let room = width.saturating_sub(prefix.len()).max(MAX_PATH_COLUMNS);
        let words = Vec::from_iter(text.split(' ').flat_map(|word| split_word(word, room)));
        paragraph(self.out, prefix, &words.join(" "), width)
    }

    pub(super) fn fits(&self, indent: usize, lines: &[String]) -> bool {
        let Some(width) = self.width else { return true };
        lines.iter().all(|line| indent + line.width() <= width)
    }

    /// Writes a row without columns, and wraps it between its cells.
    pub(super) fn cells(&mut self, indent: &str, cells: &[String]) -> io::Result<()> {
        let mut prefix = indent.to_owned();
        let mut line = String::new();
        for cell in cells.iter().filter(|cell| !cell.is_empty()) {
            let longer = format!("{line}{cell}");
            if !line.is_empty() && !self.fits(prefix.len(), &[longer]) {
                self.line(&prefix, line.trim_end())?;
                line.clear();
                prefix = format!("{indent}    ");
            }
            line.push_str(cell);
            line.push_str("  ");
        }
        self.line(&prefix, line.trim_end())
    }

    /// Writes the rows in columns if those fit. `after` can add lines below a row.
    pub(super) fn rows(
        &mut self,
        indent: &str,
        rows: &[Vec<String>],
        after: impl Fn(&mut Self, usize) -> io::Result<()>,
    ) -> io::Result<()> {
        let lines = align(rows);
        let fits = self.fits(indent.len(), &lines);
        for (index, (cells, line)) in rows.iter().zip(lines).enumerate() {
            if fits {
                writeln!(self.out, "{indent}{line}")?;
            } else {
                self.cells(indent, cells)?;
            }
            after(self, index)?;
        }
        Ok(())
    }

    /// Writes a table whose first row has the headings. If it is too wide, each cell is written as
    /// `heading: value` instead.
    pub(super) fn table(&mut self, mut rows: Vec<Vec<String>>) -> io::Result<()> {
        const INDENT: &str = "  ";
        if !self.fits(INDENT.len(), &align(&rows)) {
            let headings = rows.remove(0);
            for row in &mut rows {
                for (cell, heading) in row.iter_mut().zip(&headings) {
                    *cell = format!("{}: {cell}", heading.to_lowercase());
                }
            }
        }
        self.rows(INDENT, &rows, |_, _| Ok(()))
    }

    /// Says how many rows only `--all` prints, if there are any.
    pub(super) fn omitted(&mut self, prefix: &str, rows: usize, noun: &str) -> io::Result<()> {
        if rows == 0 {
            return Ok(());
        }
        writeln!(self.out, "{prefix}... --all prints {}", count(rows as u64, noun))
    }
}

pub(super) fn times(number: u64) -> String {
    if number == 1 { "once".to_owned() } else { count(number, "time") }
}

/// Returns the deepest directory that holds all `files`, with its last slash. It can be empty.
pub(super) fn shared_directory<'f>(mut files: impl Iterator<Item = &'f String> + Clone) -> &'f str {
    let Some(first) = files.next() else { return "" };
    for (slash, _) in first.rmatch_indices('/') {
        let directory = &first[..=slash];
        if files.clone().all(|file| file.starts_with(directory)) {
            return directory;
        }
    }
    ""
}

/// Returns the longest domain that ends the name of every member, with its leading dot.
fn shared_domain(report: &ServerLogReport) -> Option<&str> {
    let first = &report.members.first()?.name;
    for (dot, _) in first.match_indices('.') {
        let suffix = &first[dot..];
        let is_domain = dot > 0
            && suffix[1..].starts_with(char::is_alphabetic)
            && !suffix.contains([':', ')', '/']);
        if is_domain && report.members.iter().all(|member| member.name.ends_with(suffix)) {
            return Some(suffix);
        }
    }
    None
}
