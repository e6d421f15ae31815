//! Turns a plan into lines for a shell. No doctor can print a plan in another way.

use super::{Fix, Procedure, RepairCommand, RepairPlan, Step, StepKind, disk, host, safeguards};
use crate::base::excerpt::Url;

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
    /// Adds the safeguards, the hosts, and the flags that `route` gives for a command and its members.
    pub(crate) fn finish(self, route: &dyn Fn(&Fix, &[u64]) -> CommandRoute) -> Procedure {
        let plan = host::announce_changes(safeguards::apply(self));
        // The checks and the backup must reach the same etcd as the change.
        let needs_certainty = !plan.only_reports();
        let mut result = Procedure { is_complete: plan.is_complete, ..Procedure::empty() };
        let mut noted = Vec::new();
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
                let mut found = route(fix, via);
                if needs_certainty && found.is_ambiguous {
                    let is_usual = found.target == route(fix, &[]).target;
                    found.use_placeholder(if is_usual { "CLIENT_URLS" } else { "MEMBER_URL" });
                }
                found.notes.extend(fix.saved_file().and_then(disk::placeholder_note));
                found.notes.retain(|note| !noted.contains(note));
                result = result.then(Procedure::note(found.notes.join(" ")));
                noted.extend(found.notes);
                connection = format!(" {}{}", found.target, found.credentials);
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
