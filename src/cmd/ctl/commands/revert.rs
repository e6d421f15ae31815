//! `revert`: returns keys to their state at a revision, in a backup or in a key file.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::{ChecksumArgs, count, escape};
use crate::cmd::ctl::bulk::{
    Ask, BulkArgs, BulkKind, BulkRun, UndoCommand, check_deletions, explain, is_compacted,
    name_permission, needs_force, warn_about_unselected,
};
use crate::cmd::ctl::findings::Findings;
use crate::cmd::ctl::long_replay::{FOR_DELETED, FOR_HISTORY};
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::input::InputArgs;
use crate::cmd::offline::{StoredKeys, read_backup};
use crate::cmd::output::warn;
use crate::cmd::selection::{
    CandidateKeys, Positional, SelectorArgs, describe_empty_prefix, name_in_prompt,
};
use crate::cmd::{Error, Exit, Progress, formats};
use crate::inspect::analysis::FileSource;
use crate::keys::analysis::{KeySelector, KeySource};
use crate::keys::key_file::seed::{KeyFile, Verify};
use crate::ops::analysis::AnalysisError;
use crate::ops::edit::{
    BackupMismatch, Goal, Revert, RevisionSet, Undo, Undone, find_mismatch, plan_revert,
};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "revert [options] [key...]",
    after_help = "With --rev or --from, selected keys that were created since then are deleted, \
                  unless they are on a live lease. \
                  A key is skipped if it changes while the command runs, or if the change is \
                  unsafe: it affects a held lock, or removes a Kubernetes object with finalizers \
                  or a bound volume. The exit code is then 7.",
    after_long_help = "  ekctl revert /app/config --rev 1200\n  \
                       ekctl revert --prefix /app/ --from backup.db --dry-run",
    arg = formats::summary()
)]
pub(crate) struct RevertArgs {
    /// Revision to return to
    #[arg(long, value_name = "int", visible_alias = "to-rev")]
    rev: Option<i64>,
    /// Snapshot, data directory, continuous backup (LOCATION@TIME) or key file to return to
    #[arg(long, value_name = "file")]
    from: Option<OsString>,
    /// Only recreate the keys that these revisions deleted, as in 11,13-20 or 11-
    #[arg(long, value_name = "revisions")]
    undelete: Option<String>,
    /// Only undo the puts and deletions of these revisions
    #[arg(long, value_name = "revisions")]
    undo: Option<String>,
    #[command(flatten)]
    selector: SelectorArgs,
    #[command(flatten)]
    bulk: BulkArgs,
    /// Also restore keys whose lease has ended, without a lease
    #[arg(long)]
    restore_expired: bool,
    #[command(flatten)]
    checksum: ChecksumArgs,
    #[command(flatten)]
    input: InputArgs,
    /// Go on despite an empty prefix or a doubtful backup, and also delete leased keys
    #[arg(long)]
    force: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

impl RevertArgs {
    fn selector(&self) -> Result<KeySelector, Error> {
        if self.args.is_empty() && !self.selector.selects() {
            return Err(Error::usage(
                "name the keys to revert, or select them with --prefix or --namespace",
            ));
        }
        let parsed = self.selector.build(&self.args, 0, Positional::Key);
        Ok(parsed.map_err(Error::usage)?.0)
    }

    /// Names the state to return to.
    fn target(&self) -> Result<String, Error> {
        match (self.rev, self.from.as_ref().map(|path| escape(path.as_bytes()))) {
            (None, None) => Err(Error::usage("give the state to return to with --rev or --from")
                .hint("`ekctl history KEY` lists the revisions of a key")),
            (Some(..=0), _) => Err(Error::usage("--rev must be positive")),
            (Some(revision), None) => Ok(format!("revision {revision}")),
            (Some(revision), Some(file)) => Ok(format!("revision {revision} of {file}")),
            (None, Some(file)) => Ok(file),
        }
    }
}

pub(crate) fn run(args: &RevertArgs, context: &mut CtlContext) -> Result<(), Error> {
    let selector = args.selector()?;
    args.bulk.check()?;
    let done = match (&args.undelete, &args.undo) {
        (Some(_), Some(_)) => Err(Error::usage("--undelete cannot be used with --undo")),
        (Some(revisions), None) => undo(args, Undone::Deletions, revisions, &selector, context),
        (None, Some(revisions)) => undo(args, Undone::AllWrites, revisions, &selector, context),
        (None, None) => revert(args, &selector, context),
    };
    done.map_err(|failure| {
        name_permission(failure, &format!("revert needs read and write permission for {selector}"))
    })
}

/// Undoes certain revisions, and keeps what all others wrote.
fn undo(
    args: &RevertArgs,
    undone: Undone,
    revisions: &str,
    selector: &KeySelector,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let (flag, verb, action, long_replay) = match undone {
        Undone::Deletions => ("--undelete", "deleted", "Recreate the deleted keys of", FOR_DELETED),
        Undone::AllWrites => ("--undo", "changed", "Undo the changes of", FOR_HISTORY),
    };
    if args.rev.is_some() || args.from.is_some() {
        return Err(Error::usage(format!("{flag} cannot be used with --rev or --from")));
    }
    let revisions: RevisionSet =
        revisions.parse().map_err(|reason| Error::usage(format!("invalid {flag}: {reason}")))?;
    let session = context.connect()?;
    let current = session.source(selector, 0)?.revision();
    let (first, last) = existing_bounds(&revisions, current)?;
    let before = (first - 1).max(1);
    let undo = UndoCommand::new(selector, &args.selector.objects, context);
    let mut bulk = BulkRun::new(&args.bulk, &session, selector, current, undo)?;
    bulk.undoes_revisions = true;
    bulk.force = args.force;
    bulk.kind = BulkKind::Restore(before);
    let progress = Progress::start(session.mode, "reading the history");
    let writes = Undo::find(&bulk.client, selector, undone, &revisions, current, long_replay);
    let writes = session.block_on(writes);
    // This check comes second, because a compaction can also happen during the search.
    if is_compacted(&session, selector, before)? {
        return Err(Error::new(format!("the values before revision {first} were compacted"))
            .hint(format_args!(
                "replace {flag} with --from FILE to revert all selected keys to a backup; that \
                 also undoes all later changes to them"
            ))
            .hint(format_args!(
                "if the backup is newer than revision {before}, add --rev {before}"
            )));
    }
    let writes = writes.map_err(|error| {
        let is_proxy = matches!(error, AnalysisError::Proxy);
        let failure = session.explain(error.into());
        if !is_proxy {
            return failure;
        }
        failure.hint(format_args!(
            "`--rev {before}` works through any proxy, but also undoes the later changes"
        ))
    })?;
    if writes.is_empty() {
        return Err(Error::new(format!(
            "revision {revisions} {verb} nothing that matches {selector}"
        )));
    }
    // Warn about an argument that names no written key. It is often a second revision or prefix.
    let is_argument = |key: &&Vec<u8>| args.args.iter().any(|word| word.as_bytes() == *key);
    for key in selector.exact_keys().iter().filter(is_argument).filter(|key| !writes.contains(key))
    {
        warn(format_args!("revision {revisions} {verb} no key named {}", escape(key)));
    }
    let plan = writes.plan(&bulk.client, &session.runtime, args.restore_expired, bulk.review());
    let mut plan = plan.map_err(|error| bulk.explain(error))?;
    if !args.force {
        let kept = writes.keep_moved_values(plan, &bulk.client, selector, &revisions, long_replay);
        plan = session.block_on(kept).map_err(|error| bulk.explain(error))?;
    }
    drop(progress);
    // Only the state after the last revision has the keys that it created.
    let newest = if undone == Undone::AllWrites { last } else { (last - 1).max(1) };
    let [oldest, newest] = [before, newest].map(|revision| session.source(selector, revision));
    let keys = [CandidateKeys::Live(&oldest?), CandidateKeys::Live(&newest?)];
    let findings = Findings::of_selection(args.selector.patterns.check(selector, &keys)?);
    let action = format!("{action} {}", name_in_prompt(selector));
    let approved = bulk.decide(&action, &plan, Ask::Always, findings)?;
    bulk.run(
        "Reverted",
        &plan,
        Goal::Deletes(&|key| writes.contains(key)),
        current,
        approved,
        &mut context.out,
    )
}

/// Returns the first and the last revision to undo. Fails if the last is after `current`.
fn existing_bounds(revisions: &RevisionSet, current: i64) -> Result<(i64, i64), Error> {
    let (first, last) = revisions.bounds().unwrap_or_default();
    // An open range ends at the current revision. It is empty if it begins right after that, as for
    // a failed command that wrote nothing. If it begins even later, the check below rejects it.
    let last = if !revisions.is_open() {
        last
    } else if first > current + 1 {
        first
    } else {
        current
    };
    if last > current {
        return Err(Error::new(format!(
            "revision {last} is in the future; the cluster is at {current}"
        )));
    }
    Ok((first, last))
}

fn revert(
    args: &RevertArgs,
    selector: &KeySelector,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let target = args.target()?;
    let session = context.connect()?;
    let cluster = session.source(selector, 0)?;
    let current = cluster.revision();
    let revision = args.rev.unwrap_or(0);
    let undo = UndoCommand::new(selector, &args.selector.objects, context);
    let mut bulk = BulkRun::new(&args.bulk, &session, selector, current, undo)?;
    if args.from.is_none() {
        bulk.kind = BulkKind::Restore(revision);
    }
    bulk.force = args.force;
    bulk.reads_stdin = args.from.as_ref().is_some_and(|path| path == "-");
    let mut ask = Ask::Always;
    let compare = |past: &dyn KeySource| {
        let keys = [CandidateKeys::Live(&cluster), CandidateKeys::Live(past)];
        let mut findings = Findings::of_selection(args.selector.patterns.check(selector, &keys)?);
        if let Some(reason) = describe_empty_prefix(selector, "the revert") {
            findings.refuse(needs_force(reason));
        }
        let progress = Progress::start(session.mode, "comparing");
        let update = |done, total| progress.update(done, total);
        plan_revert(&cluster, past, selector, args.restore_expired, bulk.review(), &update)
            .map(|revert| (revert, findings))
            .map_err(|error| bulk.explain(error))
    };
    let verify = args.checksum.verify(Verify::Always);
    let (Revert { plan, newest, missing, .. }, mut findings) = match &args.from {
        Some(path) => read_backup(path, revision, verify, args.force, &args.input, |keys| {
            let file = match keys {
                StoredKeys::Database(file) => file,
                StoredKeys::File(file) => {
                    reject_accounts(file, &target)?;
                    let (revert, mut findings) = compare(file)?;
                    check_key_file(file, &revert, selector, &target, &mut findings)?;
                    return Ok((revert, findings));
                }
            };
            // Ask only about risks if the backup comes from stdin, because scripts pipe one to
            // `revert` without `--yes`.
            if bulk.reads_stdin {
                ask = Ask::IfRisky;
            }
            let (revert, mut findings) = compare(file)?;
            match check_origin(&revert, file, current, &target, &session, &mut findings) {
                Err(error) if args.force => {
                    let cause = &error.diagnostic().text;
                    warn(format_args!("cannot check the origin of {target}: {cause}"));
                }
                checked => checked?,
            }
            Ok((revert, findings))
        })?,
        None if revision > current => {
            return Err(Error::new(format!(
                "{target} is in the future; the cluster is at {current}"
            )));
        }
        None if is_compacted(&session, selector, revision)? => {
            return Err(Error::new(format!("{target} was compacted"))
                .hint("revert to a backup with --from FILE")
                .hint(format_args!(
                    "if the backup is newer than {target}, keep --rev {revision}"
                )));
        }
        None => compare(&session.source(selector, revision)?)?,
    };
    if newest.is_none() && plan.len() == 0 {
        let mut finding =
            Diagnostic::new(format!("nothing matches {selector}, now or in {target}"));
        if !missing.is_empty() {
            finding = finding.hint("pass --prefix to select every key that starts with it");
        }
        if !args.force {
            return Err(Error::with(Exit::Error, finding));
        }
        findings.refuse(finding);
    }
    let spared = plan.summary.leased;
    if newest.is_none() && plan.len() > spared {
        findings.refuse(needs_force(format_args!(
            "nothing in {target} matches {selector}, so the revert would only delete {}",
            count(plan.len() - spared, "key")
        )));
    }
    for key in missing {
        warn(format_args!("key {} does not exist, now or in {target}", escape(&key)));
    }
    let action = format!("Revert {} to {target}", name_in_prompt(selector));
    let approved = bulk.decide(&action, &plan, ask, findings)?;
    bulk.run("Reverted", &plan, Goal::Deletes(&|_| true), current, approved, &mut context.out)
}

fn reject_accounts(file: &KeyFile, name: &str) -> Result<(), Error> {
    if file.has_accounts() {
        return Err(Error::new(format!("{name}: revert does not set up users, roles or auth"))
            .hint("remove those sections"));
    }
    Ok(())
}

/// Applies the checks of `import --prune`, because nothing ties a key file to this cluster.
fn check_key_file(
    file: &KeyFile,
    Revert { coverage, plan, .. }: &Revert,
    selector: &KeySelector,
    name: &str,
    findings: &mut Findings,
) -> Result<(), Error> {
    if file.doubts().is_some() {
        findings.refuse(needs_force(format_args!("{name} may not be an exact copy of the keys")));
    }
    if coverage.selected > 0
        && let Some(part) = coverage.emptied()
    {
        findings.refuse(needs_force(format_args!(
            "nothing in {name} matches {part}, so the revert would only delete there"
        )));
    }
    check_deletions(file, name, plan, findings)?;
    // Warn about unselected keys only for a map. It is typed by hand, so such a key may be a
    // mistake. For an export, a selection is the usual way to take a part.
    if matches!(file, KeyFile::Document(_)) {
        warn_about_unselected(file.key_count() - coverage.selected, selector, findings);
    }
    Ok(())
}

/// Refuses a backup that may not be an earlier state of the cluster.
fn check_origin(
    revert: &Revert,
    file: &FileSource<'_>,
    current: i64,
    name: &str,
    session: &CtlSession,
    findings: &mut Findings,
) -> Result<(), Error> {
    let revision = file.revision();
    let mismatch =
        session.block_on(find_mismatch(&session.client_with_timeout(), revert, file, current));
    let reason = match mismatch.map_err(|error| explain(error, session))? {
        None => return Ok(()),
        Some(BackupMismatch::Newer) => {
            format!("it is at revision {revision}, but the cluster is at {current}")
        }
        Some(BackupMismatch::Key(key)) => {
            format!("they disagree about {} at revision {revision}", escape(&key))
        }
        Some(BackupMismatch::Unrelated) => {
            "they have no member and no unchanged key in common".into()
        }
    };
    findings.refuse(needs_force(format_args!("{name} may be from another cluster: {reason}")));
    Ok(())
}
