//! Renders a repair plan as shell commands. Every doctor prints its plans through this module.

use super::{Fix, Procedure, RepairCommand, RepairPlan, Step, StepKind, disk, host, safeguards};
use crate::base::excerpt::Url;

/// The recipients of a command that names none, so that the doctor chooses them.
const ANY_MEMBERS: &[u64] = &[];

/// How an `ekctl` command reaches its members.
#[derive(Debug, Clone, Default)]
pub(crate) struct CommandRoute {
    /// The flags that select the members.
    pub(crate) target: String,
    /// The flags for TLS and the login, each after a space.
    pub(crate) credentials: String,
    /// The URLs in `target`.
    pub(crate) urls: Vec<Url>,
    /// One of those URLs may lead to another etcd.
    pub(crate) is_ambiguous: bool,
    /// What the user must add to the commands.
    pub(crate) notes: Vec<String>,
}

impl CommandRoute {
    fn use_placeholder(&mut self, word: &str) {
        self.target = format!("--endpoints {word}");
        self.notes.push(format!(
            "Replace {word} with {} only if that leads to the same etcd from this machine. \
             Otherwise, use the address that reaches it.",
            Url::join(&self.urls, ",")
        ));
    }
}

impl RepairPlan {
    /// Adds the safeguards, the hosts and the connection flags. `route_for` returns the flags for a
    /// command and the IDs of the members that must receive it.
    pub(crate) fn finish(self, route_for: &dyn Fn(&Fix, &[u64]) -> CommandRoute) -> Procedure {
        let plan = host::announce_changes(safeguards::apply(self));
        // If the plan saves or changes anything, print no URL that may lead to another etcd. Its
        // checks and its backup must reach the same etcd as its change.
        let saves_or_changes = !plan.only_reports();
        let mut result = Procedure { is_complete: plan.is_complete, ..Procedure::empty() };
        let mut printed_notes = Vec::new();
        for part in plan.steps() {
            let mut lines = Vec::new();
            let mut connection = String::new();
            for command in &part.commands {
                let (fix, via) = match command {
                    RepairCommand::Ekctl { fix, via } => (fix, via),
                    RepairCommand::Shell(line) => {
                        lines.push(line.clone());
                        continue;
                    }
                };
                let mut route = route_for(fix, via);
                if saves_or_changes && route.is_ambiguous {
                    let is_default_target = route.target == route_for(fix, ANY_MEMBERS).target;
                    let placeholder = if is_default_target { "CLIENT_URLS" } else { "MEMBER_URL" };
                    route.use_placeholder(placeholder);
                }
                route.notes.extend(fix.saved_file().and_then(disk::placeholder_note));
                // Print each note only once, before the first command that needs it.
                route.notes.retain(|note| !printed_notes.contains(note));
                result = result.then(Procedure::note(route.notes.join(" ")));
                printed_notes.extend(route.notes);
                connection = format!(" {}{}", route.target, route.credentials);
                lines.push(format!("ekctl {fix}{connection}"));
            }
            let kind = match part.fix() {
                Some(Fix::Backup { .. } | Fix::Export { .. }) => StepKind::Backup,
                _ => part.kind.clone(),
            };
            let step = Step { connection, ..Step::new(kind, &part.description, lines) };
            result = result.then(step.into());
        }
        result
    }
}
