//! Collects what the checks of a command find, and decides before the first write: go on, ask, or
//! refuse.

use super::confirm::confirm;
use crate::base::diagnostic::Diagnostic;
use crate::cmd::output::warn;
use crate::cmd::selection::Mistakes;
use crate::cmd::{Error, Exit};

/// Proves that a command may write. Only [`Findings::decide`] constructs it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Approved(());

/// The flags and circumstances that decide about the findings.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Consent {
    pub(crate) force: bool,
    pub(crate) yes: bool,
    /// Whether the command would write anything. If not, a risk is only a warning.
    pub(crate) writes: bool,
    pub(crate) can_ask: bool,
    /// The exit code of a refusal that `--force` overrides.
    pub(crate) refusal: Exit,
    /// The error for a declined question, such as "nothing was deleted".
    pub(crate) declined: &'static str,
}

#[derive(Debug, Default)]
pub(crate) struct Findings {
    mistakes: Mistakes,
    refusals: Vec<Diagnostic>,
    risks: Vec<Diagnostic>,
    warnings: Vec<Diagnostic>,
    asks: bool,
}

impl Findings {
    pub(crate) fn of_selection(mistakes: Mistakes) -> Self {
        Self { mistakes, ..Self::default() }
    }

    /// Adds a finding that stops the command without `--force`.
    pub(crate) fn refuse(&mut self, finding: Diagnostic) {
        self.refusals.push(finding);
    }

    pub(crate) fn needs_force(&self) -> bool {
        !self.refusals.is_empty()
    }

    /// Adds a finding that needs a confirmation, or `--yes`.
    pub(crate) fn risk(&mut self, finding: Diagnostic) {
        self.risks.push(finding);
        self.asks = true;
    }

    /// Adds a finding that stops no script.
    pub(crate) fn warn(&mut self, finding: Diagnostic) {
        self.warnings.push(finding);
    }

    /// Makes the command ask on a terminal if `condition` holds. A script goes on.
    pub(crate) fn ask_if(&mut self, condition: bool) {
        self.asks |= condition;
    }

    /// Returns whether [`Self::decide`] asks the question, unless it refuses.
    pub(crate) fn will_ask(&self, consent: Consent) -> bool {
        self.asks && consent.writes && !consent.yes && consent.can_ask
    }

    /// Prints the findings as warnings, for a command that goes on.
    pub(crate) fn print(&self) {
        self.refusals.iter().for_each(|overridden| warn(&overridden.text));
        self.risks.iter().chain(&self.warnings).for_each(warn);
    }

    /// Like [`Self::decide`], for a command that asks no question and has handled `--force` itself.
    pub(crate) fn refuse_or_warn(self) -> Result<Approved, Error> {
        let consent = Consent {
            force: false,
            yes: true,
            writes: true,
            can_ask: false,
            refusal: Exit::Error,
            declined: "",
        };
        self.decide(consent, || Ok(String::new()))
    }

    /// Fails with every finding that stops the command. Otherwise it prints the findings, and asks
    /// the `question` if one is due.
    pub(crate) fn decide(
        mut self,
        consent: Consent,
        question: impl FnOnce() -> Result<String, Error>,
    ) -> Result<Approved, Error> {
        let mut stops = Vec::new();
        let mut exit = None;
        let mut stop = |findings: &mut Vec<Diagnostic>, code| {
            if exit.is_none() && !findings.is_empty() {
                exit = Some(code);
            }
            stops.append(findings);
        };
        stop(&mut self.mistakes.0, Exit::BadArgs);
        if !consent.force {
            stop(&mut self.refusals, consent.refusal);
        }
        let is_unanswered = consent.writes && !consent.yes && !consent.can_ask;
        if is_unanswered && let Some(last) = self.risks.last_mut() {
            last.hints.push(format!("{}; to accept the risk, pass --yes", consent.declined));
            stop(&mut self.risks, Exit::Interrupted);
        }
        if let Some((mut all, exit)) = stops.into_iter().reduce(Diagnostic::join).zip(exit) {
            all.hints.dedup();
            return Err(Error::with(exit, all));
        }
        self.print();
        if self.will_ask(consent) && !confirm(&question()?)? {
            return Err(Error::with(Exit::Interrupted, consent.declined));
        }
        Ok(Approved(()))
    }
}
