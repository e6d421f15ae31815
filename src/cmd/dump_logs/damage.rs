//! The findings of a log, which `--all` and `--frames` print where they occur.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::path::Path;

use super::args::{Format, Options};
use super::errors::DumpError;
use super::{base, json};
use crate::cmd::Exit;
use crate::cmd::output::{Color, escape_for_terminal, fit};
use crate::inspect::logs::{Finding, Log, Position, Report, Severity};

pub(super) struct Damage<'a> {
    log: &'a Log,
    options: &'a Options,
    /// The unprinted findings by file and offset. A finding about a whole file is at offset 0.
    places: BTreeMap<(&'a Path, u64), Vec<&'a Finding>>,
}

impl<'a> Damage<'a> {
    pub(super) fn of(log: &'a Log, report: &'a Report, options: &'a Options) -> Self {
        let mut places: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for finding in &report.findings {
            let place = (&*finding.file, finding.offset.unwrap_or(0));
            places.entry(place).or_default().push(finding);
        }
        Self { log, options, places }
    }

    /// Prints the findings at a position, and returns their highest severity.
    pub(super) fn write_at(
        &mut self,
        at: Position,
        out: &mut dyn Write,
    ) -> io::Result<Option<Severity>> {
        if self.places.is_empty() {
            return Ok(None);
        }
        let findings = self.places.remove(&(self.log.file(at), at.offset)).unwrap_or_default();
        findings.iter().try_for_each(|finding| self.write(finding, out))?;
        Ok(findings.iter().map(|finding| finding.severity).max())
    }

    /// Prints the findings whose position was never visited, such as those of an empty file.
    pub(super) fn write_rest(self, out: &mut dyn Write) -> io::Result<()> {
        self.places.values().flatten().try_for_each(|finding| self.write(finding, out))
    }

    fn write(&self, finding: &Finding, out: &mut dyn Write) -> io::Result<()> {
        let Finding { offset, fault, .. } = finding;
        let torn = finding.severity == Severity::Torn;
        let file = base(&finding.file);
        if self.options.format.is_json() {
            let mut line = Vec::new();
            json::damage(&mut line, &file, *offset, torn, &fault.to_string());
            return out.write_all(&line);
        }
        let place = offset.map_or(file.clone(), |offset| format!("{file}:{offset}"));
        let (color, word) =
            if torn { (Color::Warning, "torn") } else { (Color::Failure, "damage") };
        if self.options.frames || self.options.format == Format::Table {
            let label = format!("{}: ", color.paint(word));
            return fit::hanging(out, &label, &format!("{place}: {fault}"), fit::terminal_width());
        }
        let row = format!("{place}\t{word}\t\t\t\t{fault}\n");
        let row = if self.options.terminal { escape_for_terminal(&row) } else { row };
        out.write_all(row.as_bytes())
    }
}

/// Fails if the log is damaged. A torn write is not damage.
pub(super) fn exit_for(report: &Report) -> Result<Exit, DumpError> {
    let findings = report.findings.iter().filter(|f| f.severity == Severity::Damaged).count();
    if findings > 0 { Err(DumpError::Damaged { findings }) } else { Ok(Exit::Success) }
}
