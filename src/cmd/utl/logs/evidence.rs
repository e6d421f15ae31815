//! The sections of the report that show evidence without judging it.

use std::collections::BTreeMap;
use std::io;

use super::layout::{Printer, times};
use crate::cmd::output::single_line;
use crate::deployment::server_log::{ProblemPhase, ServerLogReport, StarterError};

/// The most rows without `--all`.
const MAX_ERRORS: usize = 5;
const MAX_WARNINGS: usize = 5;
const MAX_CHANGES: usize = 8;

/// Returns the lines that follow the message about an input without records.
pub(super) fn last_errors(errors: &[StarterError]) -> String {
    let line = |StarterError { span, text, .. }: &StarterError| {
        let file = single_line(&span.file);
        let text = single_line(text);
        format!("\nthe last error is at {file}:{}:\n  {text}", span.line)
    };
    errors.iter().map(line).collect()
}

impl Printer<'_> {
    pub(super) fn starter_errors(&mut self) -> io::Result<()> {
        let report = self.report;
        let is_shown = |error: &StarterError| is_shown_as_problem(error, report);
        let errors = Vec::from_iter(report.starter_errors.iter().filter(|it| !is_shown(it)));
        if !errors.is_empty() {
            writeln!(self.out, "\nLast error outside etcd")?;
        }
        for StarterError { source, program, text, span, .. } in
            errors.iter().take(self.limit(MAX_ERRORS))
        {
            self.line("  ", text)?;
            let [source, program] = [source, program].map(|it| it.clone().unwrap_or_default());
            self.cells("    ", &[source, program, self.clock.span(span), self.place(None, span)])?;
        }
        self.omitted("  ", errors.len().saturating_sub(self.limit(MAX_ERRORS)), "more error")
    }

    pub(super) fn warnings(&mut self) -> io::Result<()> {
        let warnings = &self.report.warnings;
        if !warnings.is_empty() {
            writeln!(self.out, "\nOther warnings, latest first")?;
        }
        for warning in warnings.iter().take(self.limit(MAX_WARNINGS)) {
            let error = warning.error.as_ref().map(|it| format!(": {it}")).unwrap_or_default();
            self.line("  ", &format!("{}{error}", warning.message))?;
            let span = &warning.span;
            let members = &warning.members;
            let only = if members.len() == 1 { members.first().map(String::as_str) } else { None };
            let members = Vec::from_iter(members.iter().map(|it| self.name(it))).join(", ");
            self.cells(
                "    ",
                &[members, self.clock.span(span), times(span.count), self.place(only, span)],
            )?;
        }
        self.omitted("  ", warnings.len().saturating_sub(self.limit(MAX_WARNINGS)), "more warning")
    }

    pub(super) fn settings(&mut self) -> io::Result<()> {
        let settings = &self.report.settings;
        if !settings.changed.is_empty() || !settings.different.is_empty() {
            writeln!(self.out, "\nSettings")?;
        }
        let hidden = settings.changed.len().saturating_sub(self.limit(MAX_CHANGES));
        self.omitted("  ", hidden, "earlier change")?;
        for change in &settings.changed[hidden..] {
            let [from, to] =
                [&change.from, &change.to].map(|it| if it.is_empty() { "none" } else { it });
            let text = format!(
                "{} changed {} from {from} to {to}",
                self.name(&change.member),
                change.setting
            );
            self.line(&format!("  {}  ", self.clock.time(change.span.first)), &text)?;
        }
        for difference in &settings.different {
            let mut members = BTreeMap::<_, Vec<_>>::new();
            for (member, value) in &difference.values {
                members.entry(value).or_default().push(self.name(member));
            }
            let values = members.iter().map(|(value, it)| format!("{value} on {}", it.join(", ")));
            self.line(
                &format!("  {} differs: ", difference.setting),
                &Vec::from_iter(values).join("; "),
            )?;
        }
        Ok(())
    }
}

/// Returns whether a failed start or an exit in the list of problems already shows `error`.
fn is_shown_as_problem(error: &StarterError, report: &ServerLogReport) -> bool {
    let mut exits = report.problems.iter().filter(|problem| problem.phase != ProblemPhase::Running);
    if error.is_status {
        exits.any(|exit| exit.ended.is_none() && exit.span.file == error.span.file)
    } else {
        exits.any(|exit| exit.detail.as_ref() == Some(&error.text))
    }
}
