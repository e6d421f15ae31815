//! Builds the findings of the cluster checks, with commands that name their members.

use super::checks::Check;
use super::survey::Member;
use crate::base::causes::CauseId;
use crate::doctor::repair::{Command, Fix, Plan};
use crate::doctor::{self, Severity, Start};

/// A finding whose `ekctl` commands have no connection flags yet.
pub(crate) type Finding = doctor::Finding<Command>;

impl Finding {
    pub(super) fn new(check: Check, severity: Severity, message: impl Into<String>) -> Self {
        Self {
            check: Some(check),
            severity,
            cause: check.usual_cause(severity),
            message: message.into(),
            effect: Start::Starts,
            repair: None,
            removes: Vec::new(),
            snapshot_receiver: None,
        }
    }

    /// Replaces the usual cause of the check.
    pub(super) fn caused_by(self, cause: CauseId) -> Self {
        Self { cause: Some(cause), ..self }
    }

    /// Adds an instruction without commands to the repair.
    pub(super) fn hint(self, text: impl Into<String>) -> Self {
        self.step(text, [])
    }

    /// Adds an instruction and its commands to the repair.
    pub(super) fn step(
        self,
        text: impl Into<String>,
        commands: impl IntoIterator<Item = Command>,
    ) -> Self {
        self.then(Plan::each(text, commands))
    }

    pub(super) fn then(self, plan: Plan) -> Self {
        Self { repair: self.repair.into_iter().chain([plan]).reduce(Plan::then), ..self }
    }
}

impl Command {
    /// Sends `fix` to the members in `via`.
    pub(super) fn new(fix: Fix, via: &[&Member]) -> Self {
        Self::Ekctl { fix, via: via.iter().map(|member| member.id).collect() }
    }

    pub(super) fn backup(member: &Member) -> Self {
        Self::new(member.for_repair().backup(), &[member])
    }
}
