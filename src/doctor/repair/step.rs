//! The instructions and commands that a repair consists of.

use std::path::{Path, PathBuf};

use serde::Serialize;

use super::{Effect, Fix, Member};
use crate::disk::unused_path;
use crate::text::shell::{quote, quote_path};

/// A command of a plan. Each doctor adds its own connection flags to those of `ekctl`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Command {
    /// `via` has the IDs of the members to send it to. If it is empty, the doctor chooses them.
    Ekctl {
        fix: Fix,
        via: Vec<u64>,
    },
    Shell(String),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Kind {
    /// Something to do. Without a command, the user does it by hand.
    Action,
    /// An action of a finished plan that saves a member's data.
    Backup,
    /// Something to know.
    Note,
    /// The condition under which the rest of the procedure applies.
    Option,
    /// A declaration for the safeguards. A finished plan has none.
    Effect(Effect, Box<Member>),
}

/// An instruction, and the rest of its procedure.
///
/// An instruction with a command has only that one, and at most two sentences. Longer advice is an
/// instruction of its own, without a command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct Step<C = String> {
    pub(crate) description: String,
    pub(crate) commands: Vec<C>,
    /// The rest of the same procedure, in order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) then: Vec<Self>,
    /// The procedure ends with a running etcd and a check.
    #[serde(skip)]
    pub(crate) is_complete: bool,
    #[serde(skip)]
    pub(crate) kind: Kind,
    /// The connection flags with which the command of a finished plan ends.
    #[serde(skip)]
    pub(crate) connection: String,
}

impl<C> Step<C> {
    pub(crate) fn new(
        description: impl Into<String>,
        commands: impl IntoIterator<Item = C>,
    ) -> Self {
        let commands = commands.into_iter().collect();
        Self {
            description: description.into(),
            commands,
            then: Vec::new(),
            is_complete: false,
            kind: Kind::Action,
            connection: String::new(),
        }
    }

    pub(crate) fn empty() -> Self {
        Self::new("", [])
    }

    pub(crate) fn note(text: impl Into<String>) -> Self {
        Self { kind: Kind::Note, ..Self::new(text, []) }
    }

    /// Returns whether the user must carry out this instruction without a command.
    pub(crate) fn is_manual(&self) -> bool {
        self.kind == Kind::Action && self.commands.is_empty()
    }

    pub(crate) fn has_commands(&self) -> bool {
        self.parts().any(|part| !part.commands.is_empty())
    }

    /// Returns this instruction without the rest of its procedure.
    pub(crate) fn alone(&self) -> Self
    where
        C: Clone,
    {
        Self {
            is_complete: self.is_complete,
            kind: self.kind.clone(),
            connection: self.connection.clone(),
            ..Self::new(&self.description, self.commands.clone())
        }
    }

    /// Repeats an instruction for several files or members.
    pub(crate) fn each(
        description: impl Into<String>,
        commands: impl IntoIterator<Item = C>,
    ) -> Self {
        let mut commands = commands.into_iter();
        let first = Self::new(description, commands.next());
        commands.fold(first, |all, it| all.then(Self::new("Do the same for the next one.", [it])))
    }

    /// Appends the instructions of `next`. An empty instruction is dropped.
    pub(crate) fn then(mut self, mut next: Self) -> Self {
        let is_complete = self.is_complete || next.is_complete;
        if self.is_blank() {
            return Self { is_complete, ..next };
        }
        let rest = std::mem::take(&mut next.then);
        if !next.is_blank() {
            self.then.push(next);
        }
        self.then.extend(rest);
        Self { is_complete, ..self }
    }

    fn is_blank(&self) -> bool {
        self.description.is_empty()
            && self.commands.is_empty()
            && self.then.is_empty()
            && !matches!(self.kind, Kind::Effect(..))
    }

    /// Puts this prerequisite before each of the alternatives, or returns it alone if there are none.
    pub(crate) fn before_each(self, alternatives: Vec<Self>) -> Vec<Self>
    where
        C: Clone,
    {
        match alternatives.is_empty() {
            true => vec![self],
            false => alternatives.into_iter().map(|it| self.clone().then(it)).collect(),
        }
    }

    /// Returns the instructions of the procedure, in order.
    pub(crate) fn parts(&self) -> impl Iterator<Item = &Self> {
        [self].into_iter().chain(&self.then)
    }

    pub(super) fn map<D>(self, convert: &impl Fn(C) -> D) -> Step<D> {
        Step {
            description: self.description,
            commands: self.commands.into_iter().map(convert).collect(),
            then: self.then.into_iter().map(|step| step.map(convert)).collect(),
            is_complete: self.is_complete,
            kind: self.kind,
            connection: self.connection,
        }
    }
}

impl Step {
    /// Splits one of its commands into the action and the connection flags.
    pub(crate) fn split<'c>(&self, command: &'c str) -> (&'c str, &'c str) {
        command.split_at(command.strip_suffix(&self.connection).unwrap_or(command).len())
    }
}

impl Step<Command> {
    /// Returns whether the plan neither saves nor changes any data or member.
    pub(crate) fn only_reports(&self) -> bool {
        self.parts().filter_map(Self::fix).all(Fix::only_reports)
            && !self.parts().any(|part| matches!(part.kind, Kind::Effect(Effect::Restore, _)))
    }

    /// Returns advice without commands, for a state in which no plan is safe.
    pub(crate) fn refusal(condition: &str, guide: &str) -> Self {
        let text = format!("{condition} The guide docs/guides/{guide}.md has the procedure.");
        Self { is_complete: true, ..Self::manual(text) }
    }

    /// Returns the `ekctl` command of this instruction.
    pub(super) fn fix(&self) -> Option<&Fix> {
        match self.commands.first()? {
            Command::Ekctl { fix, .. } => Some(fix),
            Command::Shell(_) => None,
        }
    }

    pub(crate) fn manual(description: impl Into<String>) -> Self {
        Self::new(description, [])
    }

    pub(crate) fn shell(
        description: impl Into<String>,
        lines: impl IntoIterator<Item = String>,
    ) -> Self {
        Self::new(description, lines.into_iter().map(Command::Shell))
    }

    pub(crate) fn ekctl(
        description: impl Into<String>,
        fixes: impl IntoIterator<Item = Fix>,
    ) -> Self {
        Self::new(description, fixes.into_iter().map(|fix| Command::Ekctl { fix, via: Vec::new() }))
    }

    /// Makes the last check fail below `revision`, unless the plan already knows its revision.
    pub(crate) fn expecting(self, revision: i64) -> Self {
        self.map(&|command| match command {
            Command::Ekctl { fix: Fix::Verify { revision: 0 }, via } => {
                Command::Ekctl { fix: Fix::Verify { revision }, via }
            }
            other => other,
        })
    }

    /// Sends every `ekctl` command to the members with these IDs.
    pub(crate) fn via(self, members: &[u64]) -> Self {
        self.map(&|command| match command {
            Command::Ekctl { fix, .. } => Command::Ekctl { fix, via: members.to_vec() },
            shell => shell,
        })
    }
}

/// Appends `suffix` to the file name, and also a number if that path exists.
pub(crate) fn unused(path: &Path, suffix: &str) -> PathBuf {
    unused_path(path, suffix, |candidate| candidate.symlink_metadata().is_ok())
}

/// Joins commands that must not be separated. Without the parentheses, `bash -e` would go on after
/// a failure of any but the last.
pub(crate) fn as_one(commands: &[String]) -> String {
    match commands {
        [only] => only.clone(),
        all => format!("({})", all.join(" && ")),
    }
}

/// Makes a silent check say why it fails.
pub(super) fn or_fail(check: String, message: &str) -> String {
    format!("{check} || (echo {} >&2; false)", quote(message))
}

pub(crate) fn rename(from: &Path, to: &Path) -> String {
    format!("mv {} {}", quote_path(from), quote_path(to))
}

pub(crate) fn set_aside(path: &Path) -> String {
    rename(path, &unused(path, ".old"))
}
