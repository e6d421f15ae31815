//! Shows, confirms and applies a plan.

use std::io::{self, Write};

use bytes::Bytes;

use super::report::{Report, describe, explain, totals};
use crate::analysis::{Scope, Selector};
use crate::client::analysis::deleted_between;
use crate::client::edit::{Action, Cutoff, Plan, Summary};
use crate::cmd::analysis::{SummaryFormat, count};
use crate::cmd::ctl::args::Stop;
use crate::cmd::ctl::confirm::{PREVIEW_KEYS, cluster_name, confirm, is_interactive, preview};
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::{Session, complain};
use crate::cmd::{Exit, Progress};
use crate::pb::errors;
use crate::pb::etcdserverpb::{RangeRequest, RangeResponse};

#[derive(Debug, clap::Args)]
pub(crate) struct BulkArgs {
    /// List the changes, and write nothing
    #[arg(long)]
    pub(crate) dry_run: bool,
    /// Skip the confirmation prompt
    #[arg(long, short = 'y')]
    yes: bool,
    /// Do not undo any write or deletion made after this revision
    #[arg(long, value_name = "int")]
    keep_after: Option<i64>,
}

/// Reads a key at a revision. Returns `None` if the revision was compacted.
pub(crate) fn read_at(
    session: &Session,
    key: Bytes,
    revision: i64,
) -> Result<Option<RangeResponse>, Failure> {
    let request = RangeRequest { key, revision, ..RangeRequest::default() };
    match session.block_on(session.patient().range(request)) {
        Err(error) if error.status().is_some_and(|it| it.message == errors::COMPACTED) => Ok(None),
        reply => reply.map(Some).map_err(|error| explain(error.into(), session)),
    }
}

pub(crate) fn is_compacted(
    session: &Session,
    selector: &Selector,
    revision: i64,
) -> Result<bool, Failure> {
    // The user may have permission only for the selected keys.
    let key = match selector.scopes().iter().find(|scope| !selector.is_speculative(scope)) {
        Some(Scope::Key(key) | Scope::Prefix(key)) if !key.is_empty() => key.clone(),
        _ => vec![0],
    };
    Ok(read_at(session, key.into(), revision)?.is_none())
}

impl BulkArgs {
    /// Checks `--keep-after` against a cluster at revision `current`.
    pub(crate) fn cutoff(
        &self,
        session: &Session,
        selector: &Selector,
        current: i64,
    ) -> Result<Option<Cutoff>, Failure> {
        let Some(revision) = self.keep_after else { return Ok(None) };
        if !(1..=current).contains(&revision) {
            return Err(Failure::args(format!(
                "--keep-after must be between 1 and the current revision, {current}"
            )));
        }
        let deleted =
            session.block_on(deleted_between(&session.patient(), selector, revision, current));
        // This check comes second, because a compaction can also happen during the watch.
        let compacted = is_compacted(session, selector, revision)?;
        if compacted {
            complain(&format!(
                "warning: revision {revision} was compacted, so every absent key is skipped in case \
                 it was deleted later\n"
            ));
        }
        let deleted = (!compacted).then_some(deleted).transpose();
        Ok(Some(Cutoff {
            revision,
            deleted: deleted.map_err(|error| session.explain(error.into()))?,
        }))
    }

    /// Asks whether to apply a plan. `action` describes it, such as `Copy A to B`.
    pub(crate) fn confirm(
        &self,
        action: &str,
        plan: &Plan,
        session: &Session,
    ) -> Result<(), Failure> {
        if self.dry_run || self.yes || plan.summary.written() == 0 || !is_interactive() {
            return Ok(());
        }
        let first: io::Result<Vec<_>> =
            plan.changes().and_then(|all| all.take(PREVIEW_KEYS).collect());
        let first = first.map_err(|error| explain(error.into(), session))?;
        let keys = preview(first.iter().map(describe), plan.len());
        let (cluster, totals) = (cluster_name(session), totals(&plan.summary));
        if confirm(&format!("{action} on {cluster}:{keys}\n{totals}. Continue?"))? {
            return Ok(());
        }
        Err(Failure::with(Exit::Interrupted, "nothing was changed"))
    }

    /// Applies or lists a plan that was made at `revision`. `title` starts the summary line.
    pub(crate) fn run(
        &self,
        title: &str,
        plan: &Plan,
        revision: i64,
        session: &Session,
        out: &mut dyn Write,
    ) -> Result<(), Failure> {
        let format = SummaryFormat::of(session.look.format)?;
        if self.dry_run {
            Report::dry_run(plan, Some(revision)).write(format, out)?;
            return report_skipped(&plan.summary);
        }
        let resume = format!(
            "run the command again with --keep-after {}",
            self.keep_after.unwrap_or(revision)
        );
        // A killed process cannot print this afterwards.
        if plan.len() > 1 {
            complain(&format!("note: if this is interrupted, {resume}\n"));
        }
        let mut summary = Summary::default();
        if let Err(failure) = apply(plan, session, &mut summary) {
            let (done, all) = (summary.written(), count(plan.summary.written(), "change"));
            complain(&format!("note: made at least {done} of {all}; to finish, {resume}\n"));
            return Err(failure);
        }
        Report::finished(title, &summary, Some(revision)).write(format, out)?;
        report_skipped(&summary)
    }
}

fn apply(plan: &Plan, session: &Session, summary: &mut Summary) -> Result<(), Failure> {
    let (client, progress) = (session.patient(), Progress::until_done(session.voice, "writing"));
    let update = |done, total| progress.update(done, total);
    let applied = session
        .block_on(async { Stop::listen()?.clean_up(plan.apply(&client, summary, &update)).await });
    applied?.map_err(|error| explain(error, session))
}

fn report_skipped(summary: &Summary) -> Result<(), Failure> {
    let Summary { first_skipped, conflicts, too_large, .. } = summary;
    let total @ 1.. = summary.skipped() else { return Ok(()) };
    let keys = preview(first_skipped.iter().map(describe), total);
    let mut text = format!("skipped {}:{keys}", count(total, "key"));
    for (reason, hint) in [
        (Action::Exists, "pass --overwrite to replace existing keys"),
        (
            Action::Modified,
            "to include the changed keys, run the command again without --keep-after",
        ),
        (Action::Expired, "`revert --restore-expired` restores such keys without a lease"),
        (Action::TooLarge, "raise --max-request-bytes on the server and on ekctl"),
    ] {
        if first_skipped.iter().any(|change| change.action() == reason) {
            text += &format!("\nhint: {hint}");
        }
    }
    match (too_large, conflicts) {
        (1.., _) => Err(Failure::error(text)),
        (_, 1..) => Err(Failure::with(Exit::Conflict, text)),
        _ => {
            complain(&format!("warning: {text}\n"));
            Ok(())
        }
    }
}
