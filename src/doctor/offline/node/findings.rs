//! Collects the results of the checks of a node.

use crate::doctor::offline::{Start, Step};
use crate::server_log::ProblemKind;

/// Something that keeps the member from starting, joining or serving.
pub(super) struct Fault {
    /// How etcd would log it.
    pub(super) kind: ProblemKind,
    pub(super) effect: Start,
    pub(super) text: String,
    pub(super) repair: Step,
}

#[derive(Default)]
pub(super) struct Findings {
    pub(super) faults: Vec<Fault>,
    /// What to do if the repairs of the faults are impossible.
    pub(super) last_resort: Option<Step>,
    pub(super) warnings: Vec<String>,
    /// The checks that did not run, each with the reason.
    pub(super) skipped: Vec<String>,
    /// The problems that a complete check has ruled out for the present.
    pub(super) ruled_out: Vec<ProblemKind>,
    /// The doctor lacks the permission to read a file.
    pub(super) is_inconclusive: bool,
}

impl Findings {
    pub(super) fn fault(&mut self, kind: ProblemKind, effect: Start, text: String, repair: Step) {
        if self.faults.iter().all(|fault| fault.text != text) {
            self.faults.push(Fault { kind, effect, text, repair });
        }
    }

    pub(super) fn has(&self, kind: ProblemKind) -> bool {
        self.faults.iter().any(|fault| fault.kind == kind)
    }

    pub(super) fn prevent_start(&self) -> bool {
        self.faults.iter().any(|fault| fault.effect >= Start::Hangs)
    }
}
