//! The ending of `del`, `cp`, `mv`, `import` and `revert`.
//!
//! After success, an error or a signal, it says how far the change got, how to finish it, and how
//! to undo all of it. A script that succeeds gets no advice, unless it has resumed a change.

use nix::sys::signal::Signal;

use super::{BulkInterrupt, EarlierRuns, UndoCommand};
use crate::base::diagnostic::Diagnostic;
use crate::base::os::signals::{ignore_signal, terminate_with};
use crate::cmd::Error;
use crate::cmd::analysis::count;
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::output::write_stderr;
use crate::ops::edit::{RevisionSet, WrittenRevisions, read_at};
use crate::pb::errors;

/// The kind of a change, which decides how a compaction affects a second run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BulkKind {
    /// `del`, whose second run needs no history.
    Deletion,
    /// The values come from the current keys.
    Write,
    /// The values come from a file, or from a command that may have read the history.
    Import,
    /// The values come from the cluster's history, back to this revision.
    Restore(i64),
}

impl BulkKind {
    /// Says how to keep the old values that the change still needs.
    pub(super) fn before_compaction(self) -> Option<&'static str> {
        match self {
            Self::Deletion | Self::Write => None,
            Self::Import => Some(
                "a compaction discards deleted keys and old values, so if a command produces the \
                 input, save the input to a file first",
            ),
            Self::Restore(_) => {
                Some("a compaction discards the values to restore, so save a snapshot first")
            }
        }
    }
}

/// How far a change got.
#[derive(Debug, Clone, Copy)]
pub(crate) struct BulkTally {
    pub(crate) done: u64,
    /// `None` if the keys of a range were not counted.
    pub(crate) total: Option<u64>,
}

pub(crate) struct Ending<'a> {
    pub(crate) session: &'a CtlSession,
    pub(crate) interrupt: &'a BulkInterrupt<'a>,
    pub(crate) kind: BulkKind,
    pub(crate) undo: &'a UndoCommand,
    pub(crate) keep_after: Option<i64>,
    pub(crate) earlier_runs: &'a EarlierRuns,
    /// The revision at which this run read the keys, if there is one.
    pub(crate) read_at: Option<i64>,
    pub(crate) written: &'a WrittenRevisions,
    pub(crate) tally: BulkTally,
}

/// Which of the revisions that the advice needs were compacted.
#[derive(Debug, Clone, Copy, Default)]
struct Compacted {
    for_finish: bool,
    for_undo: bool,
}

impl Ending<'_> {
    /// Ends a command whose writes had this `result`. After success, `show` prints its output.
    pub(crate) fn report(
        &self,
        result: Result<(), Error>,
        show: impl FnOnce() -> Result<(), Error>,
    ) -> Result<(), Error> {
        let ended = match result {
            Ok(()) => self.succeeded(show),
            Err(failure) => Err(self.failed(failure)),
        };
        match self.interrupt.signal.get() {
            // Re-raise the signal after a deletion, because a shell loop stops only if the signal
            // itself ends the process.
            Some(signal) if self.kind == BulkKind::Deletion => {
                let ended = ended.map_err(|error| Error::reported(error.report(self.session.mode)));
                terminate_with(signal);
                ended
            }
            _ => ended,
        }
    }

    fn succeeded(&self, show: impl FnOnce() -> Result<(), Error>) -> Result<(), Error> {
        let mut advice = Vec::new();
        if self.undo.is_on_terminal || self.is_resumed() {
            advice = self.how_to_undo(self.find_compacted().for_undo, false);
        }
        // The user must be able to interrupt the long output of `del --prev-kv`.
        if self.kind == BulkKind::Deletion {
            ignore_signal(Signal::SIGINT, false);
            ignore_signal(Signal::SIGTERM, false);
        }
        let shown = show();
        write_stderr(&lines(&advice));
        shown
    }

    fn failed(&self, failure: Error) -> Error {
        let has_written =
            self.written.in_doubt_after.is_some() || self.revisions().bounds().is_some();
        if !has_written && !self.is_resumed() {
            // Say how far the run got only if that is known. It is not for an uncounted range, if
            // the user may not read the revision.
            let is_outcome_known = self.read_at.is_some() || self.tally.total.is_some();
            let is_interrupted = self.interrupt.signal.get().is_some();
            let mut notes = Vec::new();
            if is_interrupted && is_outcome_known {
                notes.push(Diagnostic::lone_note(self.how_far()));
            }
            return failure.followed_by(lines(&notes));
        }
        let is_full = failure.is(errors::NO_SPACE);
        let compacted = self.find_compacted();
        let mut advice = vec![Diagnostic::lone_note(self.how_far())];
        let is_finished = match self.tally.total {
            Some(total) => self.tally.done >= total,
            None => self.tally.done > 0,
        };
        if !is_finished {
            let ways = self.how_to_finish(compacted.for_finish, is_full);
            advice.extend(ways.into_iter().map(Diagnostic::lone_hint));
        }
        advice.extend(self.how_to_undo(compacted.for_undo, is_full));
        failure.followed_by(lines(&advice))
    }

    fn how_far(&self) -> String {
        let BulkTally { done, total } = self.tally;
        let (verb, noun) =
            if self.kind == BulkKind::Deletion { ("deleted", "key") } else { ("made", "change") };
        let amount = match total {
            Some(total) if done <= total => format!("{done} of {}", count(total, noun)),
            _ => count(done, noun),
        };
        match self.written.in_doubt_after {
            Some(_) if done == 0 => "the last request may have been applied".to_owned(),
            Some(_) => format!("{verb} at least {amount}; the last request may have been applied"),
            None => format!("{verb} {amount}"),
        }
    }

    fn how_to_finish(&self, is_compacted: bool, is_full: bool) -> Vec<String> {
        let start = self.start();
        let resume = format!("run the command again with --keep-after {start}");
        // Advise dropping `--keep-after`, because after a compaction it would keep the command from
        // creating any key.
        let restart = "run the command again without --keep-after";
        let with_larger_quota =
            format!("to finish after you raise the quota and disarm the alarm, {resume}");
        match self.kind {
            BulkKind::Write | BulkKind::Import if is_compacted => {
                vec![format!("revision {start} was compacted; to finish, {restart}")]
            }
            BulkKind::Restore(source) if is_compacted => vec![format!(
                "revision {source} was compacted, so only a backup has the remaining values"
            )],
            BulkKind::Write | BulkKind::Import if is_full => {
                vec![with_larger_quota, format!("to finish after a compaction, {restart}")]
            }
            BulkKind::Restore(_) if is_full => vec![with_larger_quota],
            _ => vec![format!("to finish, {resume}")],
        }
    }

    fn how_to_undo(&self, is_compacted: bool, is_full: bool) -> Vec<Diagnostic> {
        let revisions = self.revisions();
        if is_compacted && let Some(lost) = before(&revisions) {
            let text =
                format!("revision {lost} was compacted, so only a backup has the old values");
            return vec![Diagnostic::lone_note(text)];
        }
        let mut advice = Vec::new();
        if let Some(before) = before(&revisions) {
            let flag = if self.kind == BulkKind::Deletion { "undelete" } else { "undo" };
            let command = self.undo.line(format!("--{flag}={revisions}"));
            let text = format!("to undo this before the next compaction, run:\n  {command}");
            advice.push(Diagnostic::lone_hint(text));
            if is_full {
                advice.push(Diagnostic::lone_note(format_args!(
                    "the undo may need free space too; after a compaction, only an earlier \
                     snapshot has revision {before}"
                )));
            }
        }
        advice.extend(self.limits_of_undo().into_iter().map(Diagnostic::lone_note));
        advice
    }

    /// Says in which ways the undo covers more or less than this run.
    fn limits_of_undo(&self) -> Vec<String> {
        let start = self.start();
        let mut notes = Vec::new();
        match self.earlier_runs {
            EarlierRuns::Compacted => notes.push(format!(
                "revision {start} was compacted, so only a backup can undo an earlier run"
            )),
            EarlierRuns::Unknown => notes.push(format!(
                "the undo lacks any earlier run, because the history since revision {start} cannot \
                 be read"
            )),
            _ => {
                if self.is_resumed() {
                    notes.push(format!(
                        "the undo includes the earlier runs, back to revision {start}"
                    ));
                }
            }
        }
        match (self.written.in_doubt_after, self.kind) {
            (Some(_), BulkKind::Deletion) => notes.push(
                "the undo covers the last request, and also what others delete before you run it"
                    .into(),
            ),
            (Some(_), _) => notes
                .push("only the undo that the next run prints can cover the last request".into()),
            (None, _) => {}
        }
        if self.written.includes_others {
            notes.push("a reply was lost, so the undo also covers what others wrote then".into());
        }
        notes
    }

    /// Returns the revision from before the first run.
    fn start(&self) -> i64 {
        let before_writes = || before(&self.revisions()).or(self.written.in_doubt_after);
        self.keep_after.or(self.read_at).or_else(before_writes).unwrap_or_default()
    }

    /// Returns whether an earlier run may have written something.
    fn is_resumed(&self) -> bool {
        !matches!(self.earlier_runs, EarlierRuns::Known(revisions) if revisions.bounds().is_none())
    }

    /// Returns the revisions to undo.
    fn revisions(&self) -> RevisionSet {
        let mut ranges = Vec::from_iter(self.written.revisions.ranges());
        if let EarlierRuns::Known(earlier) = self.earlier_runs {
            ranges.extend(earlier.ranges());
        }
        // Include all later revisions if a deletion got no reply, because it may still be applied.
        // Such an open range is acceptable only for deletions, whose undo replaces no value.
        if self.kind == BulkKind::Deletion
            && let Some(revision) = self.written.in_doubt_after
        {
            ranges.push(revision + 1..=i64::MAX);
        }
        ranges.into_iter().collect()
    }

    /// Asks the cluster. If it does not answer, the advice stays as it is.
    fn find_compacted(&self) -> Compacted {
        let for_undo = before(&self.revisions()).unwrap_or_else(|| self.start());
        let for_finish = match self.kind {
            BulkKind::Restore(source) => source,
            BulkKind::Deletion | BulkKind::Write | BulkKind::Import => self.start(),
        };
        let client = self.session.client_with_timeout();
        let is_compacted = async |revision| {
            matches!(read_at(&client, self.undo.readable_key.clone(), revision).await, Ok(None))
        };
        let both = async {
            let for_finish = is_compacted(for_finish).await;
            Compacted { for_finish, for_undo: is_compacted(for_undo).await }
        };
        self.interrupt.briefly(both).unwrap_or_default()
    }
}

/// Returns the revision before the first of `revisions`.
fn before(revisions: &RevisionSet) -> Option<i64> {
    revisions.bounds().map(|(first, _)| first - 1)
}

fn lines(advice: &[Diagnostic]) -> String {
    advice.iter().map(|line| format!("{line}\n")).collect()
}
