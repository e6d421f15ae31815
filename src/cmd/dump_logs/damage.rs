//! Prints the verdict on a log, and turns it into an exit code.
//!
//! `--all` and `--frames` print each finding where it occurs. The other listings end with notes.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::path::Path;

use super::args::{Format, Options};
use super::errors::DumpError;
use super::{Paths, base, json};
use crate::cmd::Exit;
use crate::cmd::output::{Color, escape_for_terminal, fit};
use crate::inspect::logs::{Finding, Log, Position, Severity, WalHealth, WalVerdict};

/// The findings beyond this number are only counted in the notes.
const MAX_NOTES: usize = 10;

pub(super) struct Damage<'a> {
    verdict: &'a WalVerdict,
    log: &'a Log,
    options: &'a Options,
    /// The unprinted findings by file and offset. A finding about a whole file is at offset 0.
    places: BTreeMap<(&'a Path, u64), Vec<&'a Finding>>,
}

impl<'a> Damage<'a> {
    pub(super) fn of(log: &'a Log, verdict: &'a WalVerdict, options: &'a Options) -> Self {
        let mut places: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for finding in &verdict.report.findings {
            let place = (&*finding.file, finding.offset.unwrap_or(0));
            places.entry(place).or_default().push(finding);
        }
        Self { verdict, log, options, places }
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

    /// Prints the findings whose position was never visited, such as those of an empty file, and
    /// then what is missing at the end.
    pub(super) fn write_rest(self, out: &mut dyn Write) -> io::Result<()> {
        self.places.values().flatten().try_for_each(|finding| self.write(finding, out))?;
        let Some(end) = self.verdict.end else { return Ok(()) };
        let health = if end.is_certain() { WalHealth::Damaged } else { WalHealth::Unknown };
        self.write_line(&self.verdict.last_file, None, health, &end.to_string(), out)
    }

    fn write(&self, finding: &Finding, out: &mut dyn Write) -> io::Result<()> {
        let health = match finding.severity {
            Severity::Torn => WalHealth::Torn,
            Severity::Damaged => WalHealth::Damaged,
        };
        self.write_line(&finding.file, finding.offset, health, &finding.fault.to_string(), out)
    }

    fn write_line(
        &self,
        file: &Path,
        offset: Option<u64>,
        health: WalHealth,
        fault: &str,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let file = base(file);
        if self.options.format.is_json() {
            let mut line = Vec::new();
            json::damage(&mut line, &file, offset, health, fault);
            return out.write_all(&line);
        }
        let place = offset.map_or(file.clone(), |offset| format!("{file}:{offset}"));
        let (color, word) = match health {
            WalHealth::Torn => (Color::Warning, "torn"),
            WalHealth::Unknown => (Color::Warning, "doubt"),
            WalHealth::Sound | WalHealth::Damaged => (Color::Failure, "damage"),
        };
        if self.options.frames || self.options.format == Format::Table {
            let label = format!("{}: ", color.paint(word));
            return fit::hanging(out, &label, &format!("{place}: {fault}"), fit::terminal_width());
        }
        let row = format!("{place}\t{word}\t\t\t\t{fault}\n");
        let row = if self.options.terminal { escape_for_terminal(&row) } else { row };
        out.write_all(row.as_bytes())
    }
}

/// Fails if the log is damaged, or may have lost its end. A torn write is not damage.
pub(super) fn exit_for(verdict: &WalVerdict, paths: &Paths) -> Result<Exit, DumpError> {
    match verdict.health() {
        WalHealth::Sound | WalHealth::Torn => Ok(Exit::Success),
        WalHealth::Unknown => Err(DumpError::Inconclusive { has_data_dir: paths.snap.is_some() }),
        WalHealth::Damaged => Err(DumpError::Damaged { findings: verdict.damaged_places() }),
    }
}

/// Ends a listing with a note for each finding. Fails unless the listing is known to be complete.
///
/// `noted` is the file and the offset of a torn write that already has its note.
pub(super) fn conclude(
    verdict: &WalVerdict,
    noted: Option<(&Path, u64)>,
    paths: &Paths,
    errors: &mut dyn Write,
) -> Result<Exit, DumpError> {
    let is_noted = |finding: &Finding| {
        let place = finding.offset.map(|offset| (&*finding.file, offset));
        finding.severity == Severity::Torn && place == noted
    };
    let findings: Vec<_> = verdict.report.findings.iter().filter(|it| !is_noted(it)).collect();
    for finding in findings.iter().take(MAX_NOTES) {
        writeln!(errors, "ek-dump-logs: note: {}", paths.display(finding))?;
    }
    if let more @ 1.. = findings.len().saturating_sub(MAX_NOTES) {
        writeln!(errors, "ek-dump-logs: note: {more} more findings; --all lists them")?;
    }
    if let Some(end) = verdict.end {
        let file = paths.display(verdict.last_file.display());
        writeln!(errors, "ek-dump-logs: note: {file}: {end}")?;
    }
    if verdict.has_all_entries() { Ok(Exit::Success) } else { exit_for(verdict, paths) }
}
