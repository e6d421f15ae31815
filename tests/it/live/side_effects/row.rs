//! One command line of the test, with its class and its circumstances.

use super::classes::Class;

/// The moment at which a row gets SIGINT.
#[derive(Debug, Clone, Copy)]
pub(super) enum Interrupt {
    /// A member has replied to this RPC, and the relay holds the reply.
    AtRpc(&'static str),
    /// This shell condition holds. The command's output is in the file `$OUT`.
    When(&'static str),
}

#[derive(Debug)]
pub(super) struct Row {
    pub(super) class: Class,
    /// One shell command, which starts with the tool. `Scene::command` lists the variables.
    pub(super) line: String,
    pub(super) setup: &'static str,
    pub(super) expected: &'static [&'static str],
    pub(super) possible: &'static [&'static str],
    pub(super) exit_codes: &'static [i32],
    pub(super) interrupt: Option<Interrupt>,
    pub(super) needs: Option<Need>,
    /// The oldest member that lets the command succeed. With an older one, it may refuse.
    pub(super) since: &'static str,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Need {
    Terminal,
    /// The learner `m3`, which an earlier row has added, must run.
    Learner,
    /// The command sees a node whose only etcd is `m2`. Without that right, the row is skipped.
    Node,
}

impl Class {
    pub(super) fn row(self, line: impl Into<String>) -> Row {
        Row {
            class: self,
            line: line.into(),
            setup: "",
            expected: &[],
            possible: &[],
            exit_codes: &[0],
            interrupt: None,
            needs: None,
            since: "3.4",
        }
    }

    /// Returns a row for each line of `lines`, which follow `tool`.
    pub(super) fn rows(self, tool: &str, lines: &str) -> Vec<Row> {
        lines.lines().map(|line| self.row(format!("{tool} {}", line.trim()))).collect()
    }
}

impl Row {
    /// Runs `setup` first. Its effects do not count.
    pub(super) fn after(self, setup: &'static str) -> Self {
        Self { setup, ..self }
    }

    /// Names the effects that the line asks for, and that must occur. A final `*` matches any text.
    pub(super) fn does(self, expected: &'static [&'static str]) -> Self {
        Self { expected, ..self }
    }

    /// Like [`Row::does`], for effects that need not occur.
    pub(super) fn may(self, possible: &'static [&'static str]) -> Self {
        Self { possible, ..self }
    }

    pub(super) fn exits(self, exit_codes: &'static [i32]) -> Self {
        Self { exit_codes, ..self }
    }

    /// Interrupts the command, which may then exit with any code.
    pub(super) fn interrupted(self, interrupt: Interrupt) -> Self {
        Self { interrupt: Some(interrupt), ..self }
    }

    pub(super) fn needs(self, need: Need) -> Self {
        Self { needs: Some(need), ..self }
    }

    pub(super) fn since(self, since: &'static str) -> Self {
        Self { since, ..self }
    }

    /// Returns whether the line runs the command `name`, which can end in `--dry-run`.
    pub(super) fn runs(&self, name: &str) -> bool {
        let command = name.trim_end_matches(" --dry-run");
        format!("{} ", self.line).starts_with(&format!("{command} "))
            && self.line.contains(" --dry-run") == (command != name)
    }
}
