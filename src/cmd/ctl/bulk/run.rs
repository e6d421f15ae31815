//! Shows, confirms and applies a plan.

use std::cell::Cell;
use std::io::{self, IsTerminal, Write};

use super::describe::totals;
use super::overview::{add_risks, sections};
use super::report::{BulkReport, explain};
use super::skipped::{Hints, list_skipped, report_skipped};
use super::{
    BulkArgs, BulkInterrupt, BulkKind, BulkTally, EarlierRuns, Ending, UndoCommand, add_volumes,
};
use crate::base::diagnostic::Diagnostic;
use crate::client::Client;
use crate::cmd::analysis::{KubernetesPrinter, SummaryFormat, count, escape};
use crate::cmd::ctl::confirm::{can_ask, cluster_name};
use crate::cmd::ctl::findings::{Approved, Consent, Findings};
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::output::{OutputFormat, write_note};
use crate::cmd::{Error, Exit, Progress};
use crate::keys::analysis::KeySelector;
use crate::keys::key_file::seed::KeyFile;
use crate::keys::kubernetes::KubernetesRoot;
use crate::ops::edit::{
    Cutoff, EditAction, EditError, EditPlan, EditSummary, EditWriter, Goal, KeyEdit, PlanApplier,
    Review, ReviewOptions,
};
use crate::pb::errors;

pub(crate) const IMPORT_EXPIRED: &str =
    "pass --ignore-leases to import keys without leases, or --skip-leased to leave them out";

/// When to ask for confirmation on a terminal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ask {
    Always,
    /// Only if a check has found a Kubernetes risk, or could not rule one out.
    IfRisky,
}

/// One run of a bulk command.
pub(crate) struct BulkRun<'a> {
    args: &'a BulkArgs,
    session: &'a CtlSession,
    pub(crate) client: Client,
    pub(crate) format: SummaryFormat,
    root: &'a KubernetesRoot,
    printer: KubernetesPrinter,
    cutoff: Option<Cutoff>,
    /// The command reads its input from stdin, so an answer must come from the terminal itself.
    pub(crate) reads_stdin: bool,
    /// The plan undoes certain revisions, so a second run would skip the same keys.
    pub(crate) undoes_revisions: bool,
    pub(crate) force: bool,
    pub(crate) kind: BulkKind,
    undo: UndoCommand,
    /// The file whose leases an import grants.
    pub(crate) leases: Option<&'a KeyFile>,
}

impl<'a> BulkRun<'a> {
    /// `selector` has the keys that may be written. `current` is the revision of the plan.
    pub(crate) fn new(
        args: &'a BulkArgs,
        session: &'a CtlSession,
        selector: &'a KeySelector,
        current: i64,
        undo: UndoCommand,
    ) -> Result<Self, Error> {
        let printer = args.kubernetes.printer(OutputFormat::Yaml);
        let printer = printer.map_err(Error::usage)?;
        let format = SummaryFormat::of(session.output.format);
        let is_on_screen = format == SummaryFormat::Text && io::stdout().is_terminal();
        Ok(Self {
            args,
            session,
            client: session.client_with_timeout(),
            format,
            root: selector.root(),
            printer: printer.under(selector.root()).hiding_managed_fields(is_on_screen),
            cutoff: args.cutoff(session, selector, current)?,
            reads_stdin: false,
            undoes_revisions: false,
            force: false,
            kind: BulkKind::Write,
            undo: undo.with_safety_flags(args),
            leases: None,
        })
    }

    /// Starts the review that produces a plan.
    pub(crate) fn review(&self) -> Review<'_> {
        let options = ReviewOptions {
            allow_unsafe: self.args.allow_unsafe,
            skip_leased: self.args.skip_leased,
            deletes_leased: self.force || self.args.allow_unsafe || self.undoes_revisions,
            keep_previous: self.args.values,
            cutoff: self.cutoff.as_ref(),
            root: self.root,
            decoder: self.printer.decoder(),
        };
        Review::new(&self.client, &self.session.runtime, options)
    }

    /// Adds the risks of a plan to `findings`, and decides whether to apply it. `action` describes
    /// the plan, such as `Copy A to B`.
    pub(crate) fn decide(
        &self,
        action: &str,
        plan: &EditPlan,
        ask: Ask,
        mut findings: Findings,
    ) -> Result<Approved, Error> {
        self.add_findings(plan, &mut findings)?;
        if findings.needs_force() && plan.summary.leased > 0 && !self.args.skip_leased {
            let keys = count(plan.summary.leased, "key");
            let text = format!("--force would also delete {keys} with a live lease");
            findings.refuse(Diagnostic::new(text).hint("add --skip-leased to keep such keys"));
        }
        findings.ask_if(ask == Ask::Always);
        let consent = Consent {
            force: self.force,
            yes: self.args.yes,
            writes: !self.args.dry_run && plan.summary.written() > 0,
            can_ask: can_ask(self.reads_stdin),
            refusal: if self.kind == BulkKind::Import { Exit::InvalidInput } else { Exit::Error },
            declined: "nothing was changed",
        };
        findings.decide(consent, || {
            let sections = sections(plan, self.root).map_err(|error| self.explain(error.into()))?;
            let cluster = cluster_name(self.session);
            let totals = totals(&plan.summary);
            Ok(format!("{action} on {cluster}:{sections}\n{totals}. Continue?"))
        })
    }

    pub(crate) fn add_findings(
        &self,
        plan: &EditPlan,
        findings: &mut Findings,
    ) -> Result<(), Error> {
        let added = add_risks(plan, self.root, self.args.dry_run, findings);
        added.map_err(|error| self.explain(error.into()))?;
        add_volumes(&plan.volumes, findings);
        Ok(())
    }

    /// Returns the report of a dry run.
    pub(crate) fn dry_run<'p>(
        &'p self,
        plan: &'p EditPlan,
        revision: Option<i64>,
    ) -> BulkReport<'p> {
        BulkReport::dry_run(plan, revision, self.args.values.then_some(&self.printer))
    }

    /// Applies or lists a plan that was made at `revision`. `title` starts the summary line.
    pub(crate) fn run(
        &self,
        title: &str,
        plan: &EditPlan,
        goal: Goal<'_>,
        revision: i64,
        _: Approved,
        out: &mut dyn Write,
    ) -> Result<(), Error> {
        if self.args.dry_run {
            self.dry_run(plan, Some(revision)).write(self.format, out)?;
            return self.report_skipped(&plan.summary);
        }
        // Print how to resume as soon as the plan takes several transactions, because a killed
        // process cannot print it. A single transaction is atomic, and needs no advice.
        let start = self.args.keep_after.unwrap_or(revision);
        let is_split = Cell::new(false);
        let on_split = || {
            if !is_split.replace(true) {
                write_note(format_args!(
                    "if this is interrupted, run the command again with --keep-after {start}"
                ));
            }
        };
        let earlier_runs = self.earlier_runs(plan, goal);
        let interrupt = BulkInterrupt::listen(self.session)?;
        let mut writer = self.writer(&interrupt).on_split(&on_split);
        let mut summary = EditSummary::default();
        let result = self.apply(&interrupt, &mut writer, plan, &mut summary, None);
        let tally = BulkTally { done: summary.written(), total: Some(plan.summary.written()) };
        self.ending(&interrupt, &writer, &earlier_runs, Some(revision), tally)
            .report(result, || {
                Ok(BulkReport::finished(title, &summary, Some(revision)).write(self.format, out)?)
            })?;
        self.report_skipped(&summary)
    }

    pub(crate) fn earlier_runs(&self, plan: &EditPlan, goal: Goal<'_>) -> EarlierRuns {
        let find = |cutoff| EarlierRuns::find(self.session, cutoff, &plan.traces, goal);
        self.cutoff.as_ref().map(find).unwrap_or_default()
    }

    pub(crate) fn writer<'w>(&'w self, interrupt: &'w BulkInterrupt<'_>) -> EditWriter<'w> {
        EditWriter::new(&self.client).until(&interrupt.must_stop)
    }

    /// Calls [`PlanApplier::apply`] with a progress bar, until a signal arrives.
    pub(crate) fn apply(
        &self,
        interrupt: &BulkInterrupt<'_>,
        writer: &mut EditWriter<'_>,
        plan: &EditPlan,
        summary: &mut EditSummary,
        rejected: Option<&mut EditPlan>,
    ) -> Result<(), Error> {
        let progress = Progress::start(self.session.mode, "writing");
        let progress = &|done, total| progress.update(done, total);
        let applier = PlanApplier { leases: self.leases, progress };
        let applied = interrupt.run(applier.apply(writer, plan, summary, rejected))?;
        applied.map_err(|error| self.explain(error))
    }

    pub(crate) fn ending<'e>(
        &'e self,
        interrupt: &'e BulkInterrupt<'e>,
        writer: &'e EditWriter<'_>,
        earlier_runs: &'e EarlierRuns,
        read_at: Option<i64>,
        tally: BulkTally,
    ) -> Ending<'e> {
        Ending {
            session: self.session,
            interrupt,
            kind: self.kind,
            undo: &self.undo,
            keep_after: self.args.keep_after,
            earlier_runs,
            read_at,
            written: &writer.written,
            tally,
        }
    }

    /// Lists the skipped keys. Fails if one of them needs the user's attention.
    pub(crate) fn report_skipped(&self, summary: &EditSummary) -> Result<(), Error> {
        self.report_leased(summary);
        report_skipped(summary, &self.hints())
    }

    /// Lists the leased keys that stay although the user has not asked for that.
    fn report_leased(&self, summary: &EditSummary) {
        if summary.leased > 0 && !self.args.skip_leased {
            let name = |change: &KeyEdit| escape(&change.key);
            let keys = list_skipped(summary, &[EditAction::Leased], summary.leased, name);
            let total = count(summary.leased, "key");
            let text =
                format!("kept {total} with a live lease, which a client may depend on:{keys}");
            write_note(
                Diagnostic::new(text)
                    .hint("--force deletes such keys, except those of a held lock"),
            );
        }
    }

    pub(crate) fn explain(&self, error: EditError) -> Error {
        let failure = explain(error, self.session);
        if !failure.is(errors::NO_SPACE) {
            return failure;
        }
        // Warn about a compaction, because that is the usual repair of a full database.
        failure.hints(self.kind.before_compaction())
    }

    fn hints(&self) -> Hints {
        let modified = if self.undoes_revisions {
            "`ekctl history KEY` shows the old value and the later writes"
        } else if self.args.keep_after.is_some() {
            "--keep-after has kept these later writes; without it, they would be overwritten or deleted"
        } else {
            "to include the changed keys, run the command again"
        };
        Hints {
            modified,
            expired: match self.leases {
                Some(_) => IMPORT_EXPIRED,
                None => "`revert --restore-expired` restores such keys without a lease",
            },
            fails_if_expired: self.leases.is_some(),
        }
    }
}
