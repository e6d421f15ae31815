//! A list of instructions that the user follows from the first to the last.

use serde::ser::SerializeMap as _;
use serde::{Serialize, Serializer};

use super::{Fix, RepairCommand, Step, StepEffect, StepKind};

/// The steps of one repair. `C` is a command, by default as a line for a shell.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Procedure<C = String> {
    pub(super) steps: Vec<Step<C>>,
    /// The procedure ends with a running etcd and a check.
    pub(crate) is_complete: bool,
}

/// A blank step gives an empty procedure.
impl<C> From<Step<C>> for Procedure<C> {
    fn from(step: Step<C>) -> Self {
        Self { steps: if step.is_blank() { Vec::new() } else { vec![step] }, is_complete: false }
    }
}

impl<C> Procedure<C> {
    /// Returns a procedure with one action.
    pub(crate) fn new(
        description: impl Into<String>,
        commands: impl IntoIterator<Item = C>,
    ) -> Self {
        Step::new(StepKind::Action, description, Vec::from_iter(commands)).into()
    }

    pub(crate) fn empty() -> Self {
        Self { steps: Vec::new(), is_complete: false }
    }

    pub(crate) fn note(text: impl Into<String>) -> Self {
        Step::new(StepKind::Note, text, Vec::new()).into()
    }

    /// States the condition under which the following steps apply.
    pub(crate) fn option(text: impl Into<String>) -> Self {
        Step::new(StepKind::Option, text, Vec::new()).into()
    }

    /// Marks the procedure as one that needs no further steps.
    pub(crate) fn complete(self) -> Self {
        Self { is_complete: true, ..self }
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

    /// Appends the instructions of `next`.
    pub(crate) fn then(mut self, next: Self) -> Self {
        self.steps.extend(next.steps);
        self.is_complete |= next.is_complete;
        self
    }

    /// Puts this prerequisite before each of the alternatives, or returns it alone if there are none.
    pub(crate) fn before_each(self, alternatives: Vec<Self>) -> Vec<Self>
    where
        C: Clone,
    {
        if alternatives.is_empty() {
            return vec![self];
        }
        alternatives.into_iter().map(|alternative| self.clone().then(alternative)).collect()
    }

    pub(crate) fn steps(&self) -> impl Iterator<Item = &Step<C>> {
        self.steps.iter()
    }

    pub(crate) fn commands(&self) -> impl Iterator<Item = &C> {
        self.steps().flat_map(|step| &step.commands)
    }

    pub(crate) fn has_commands(&self) -> bool {
        self.commands().next().is_some()
    }

    /// Returns the command of a procedure that consists of nothing else.
    pub(crate) fn only_command(&self) -> Option<&C> {
        let [step] = &self.steps[..] else { return None };
        let [command] = &step.commands[..] else { return None };
        Some(command)
    }

    /// Joins the descriptions of all steps.
    pub(crate) fn text(&self, separator: &str) -> String {
        Vec::from_iter(self.steps().map(|step| step.description.as_str())).join(separator)
    }

    /// Ends each description with a period, which the hints of `ekctl doctor` lack.
    pub(crate) fn into_sentences(mut self) -> Self {
        for step in &mut self.steps {
            step.description = format!("{}.", step.description.trim_end_matches('.'));
        }
        self
    }
}

/// The documented JSON is the first step, with the others in its field `then`.
impl Serialize for Procedure {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let blank = Step::new(StepKind::Action, "", Vec::new());
        let (first, rest) = self.steps.split_first().unwrap_or((&blank, &[]));
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("description", &first.description)?;
        map.serialize_entry("commands", &first.commands)?;
        if !rest.is_empty() {
            map.serialize_entry("then", rest)?;
        }
        map.end()
    }
}

impl Procedure<RepairCommand> {
    /// Returns whether the plan neither saves nor changes any data or member.
    pub(crate) fn only_reports(&self) -> bool {
        self.steps().filter_map(Step::fix).all(Fix::only_reports)
            && !self
                .steps()
                .any(|part| matches!(part.kind, StepKind::Effect(StepEffect::Restore, _)))
    }

    /// Returns advice without commands, for a state in which no plan is safe.
    pub(crate) fn refusal(condition: &str, guide: &str) -> Self {
        let text = format!("{condition} The guide {guide} has the procedure.");
        Self::manual(text).complete()
    }

    pub(crate) fn manual(description: impl Into<String>) -> Self {
        Self::new(description, [])
    }

    pub(crate) fn shell(
        description: impl Into<String>,
        lines: impl IntoIterator<Item = String>,
    ) -> Self {
        Self::new(description, lines.into_iter().map(RepairCommand::Shell))
    }

    pub(crate) fn ekctl(
        description: impl Into<String>,
        fixes: impl IntoIterator<Item = Fix>,
    ) -> Self {
        Self::new(
            description,
            fixes.into_iter().map(|fix| RepairCommand::Ekctl { fix, via: Vec::new() }),
        )
    }

    /// Makes the last check fail below `revision`, unless the plan already knows its revision.
    pub(crate) fn expecting(mut self, revision: i64) -> Self {
        for command in self.steps.iter_mut().flat_map(|step| &mut step.commands) {
            if let RepairCommand::Ekctl { fix: Fix::Verify { revision: unknown @ 0 }, .. } = command
            {
                *unknown = revision;
            }
        }
        self
    }

    /// Sends every `ekctl` command to the members with these IDs.
    pub(crate) fn via(mut self, members: &[u64]) -> Self {
        for command in self.steps.iter_mut().flat_map(|step| &mut step.commands) {
            if let RepairCommand::Ekctl { via, .. } = command {
                *via = members.to_vec();
            }
        }
        self
    }
}
