//! One instruction of a procedure.

use serde::Serialize;

use super::host::Host;
use super::{Fix, RepairMember, StepEffect};

/// A command of a plan. Each doctor adds its own connection flags to those of `ekctl`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum RepairCommand {
    /// `via` has the IDs of the members to send it to. If it is empty, the doctor chooses them.
    Ekctl {
        fix: Fix,
        via: Vec<u64>,
    },
    Shell(String),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum StepKind {
    /// Something to do. Without a command, the user does it by hand.
    Action,
    /// An action of a finished plan that saves a member's data.
    Backup,
    /// Something to know.
    Note,
    /// The condition under which the rest of the procedure applies.
    Option,
    /// A declaration for the safeguards. A finished plan has none.
    Effect(StepEffect, Box<RepairMember>),
}

/// An instruction. It is safe only as a part of its [`Procedure`](super::Procedure).
///
/// An instruction with a command has only that one, and at most two sentences. Longer advice is an
/// instruction of its own, without a command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct Step<C = String> {
    pub(crate) description: String,
    pub(crate) commands: Vec<C>,
    #[serde(skip)]
    pub(crate) kind: StepKind,
    /// The connection flags with which the command of a finished plan ends.
    #[serde(skip)]
    pub(super) connection: String,
    /// Without a host, a command runs where the doctor ran, and a manual step runs anywhere.
    #[serde(skip)]
    pub(super) host: Option<Host>,
}

impl<C> Step<C> {
    pub(super) fn new(kind: StepKind, description: impl Into<String>, commands: Vec<C>) -> Self {
        Self {
            description: description.into(),
            commands,
            kind,
            connection: String::new(),
            host: None,
        }
    }

    /// Returns whether the user must carry out this instruction without a command.
    pub(crate) fn is_manual(&self) -> bool {
        self.kind == StepKind::Action && self.commands.is_empty()
    }

    pub(super) fn is_blank(&self) -> bool {
        self.description.is_empty()
            && self.commands.is_empty()
            && !matches!(self.kind, StepKind::Effect(..))
    }
}

impl Step {
    /// Splits one of its commands into the action and the connection flags.
    pub(crate) fn split<'c>(&self, command: &'c str) -> (&'c str, &'c str) {
        command.split_at(command.strip_suffix(&self.connection).unwrap_or(command).len())
    }
}

impl Step<RepairCommand> {
    /// Returns the `ekctl` command of this instruction.
    pub(super) fn fix(&self) -> Option<&Fix> {
        match self.commands.first()? {
            RepairCommand::Ekctl { fix, .. } => Some(fix),
            RepairCommand::Shell(_) => None,
        }
    }
}
