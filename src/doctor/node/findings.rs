//! Collects the results of the checks of a node.

use super::log::cite;
use crate::base::causes::CauseId;
use crate::deployment::server_log::LogProblem;
use crate::doctor::repair::Procedure;
use crate::doctor::{DoctorFinding, StartForecast};

#[derive(Default)]
pub(super) struct Findings {
    /// A fault has no repair if the advice for the data is its repair.
    pub(super) faults: Vec<DoctorFinding>,
    /// What to do if the repairs of the faults are impossible.
    pub(super) last_resort: Option<Procedure>,
    pub(super) warnings: Vec<String>,
    /// The checks that did not run, each with the reason.
    pub(super) skipped: Vec<String>,
    /// The problems that the doctor looked for, and does not see now. etcd can have another view.
    pub(super) ruled_out: Vec<CauseId>,
    /// The file and the line of each logged problem that a fault quotes as its evidence.
    pub(super) cited: Vec<(String, u64)>,
    /// Nothing shows that a series of restarts is over.
    pub(super) is_restarting: bool,
    /// The member runs, and has a known reason not to serve yet.
    pub(super) is_starting: bool,
    /// The member cannot load a file that it reads for every TLS handshake.
    pub(super) fails_handshakes: bool,
    /// The process that has locked the database is not an etcd.
    pub(super) has_foreign_lock: bool,
    /// Nothing shows whether etcd starts or serves, for example because a file is unreadable.
    pub(super) is_inconclusive: bool,
}

impl Findings {
    pub(super) fn fault(
        &mut self,
        cause: CauseId,
        effect: StartForecast,
        text: String,
        repair: impl Into<Option<Procedure>>,
    ) {
        if self.faults.iter().all(|fault| fault.message != text) {
            let fault = DoctorFinding::fault(cause, effect, text);
            self.faults.push(DoctorFinding { repair: repair.into(), ..fault });
        }
    }

    /// Returns whether etcd's log would show one of the faults as `kind`.
    pub(super) fn has(&self, kind: CauseId) -> bool {
        self.faults.iter().any(|fault| fault.logged_cause() == Some(kind))
    }

    /// Quotes `problem` as the evidence for a fault, so that it is not also reported alone.
    pub(super) fn cite(&mut self, problem: &LogProblem) -> String {
        self.cited.push(place(problem));
        cite(problem)
    }

    pub(super) fn has_cited(&self, problem: &LogProblem) -> bool {
        self.cited.contains(&place(problem))
    }

    pub(super) fn prevent_start(&self) -> bool {
        self.faults.iter().any(|fault| fault.effect >= StartForecast::Hangs)
    }
}

fn place(problem: &LogProblem) -> (String, u64) {
    (problem.span.file.to_string(), problem.span.line)
}
