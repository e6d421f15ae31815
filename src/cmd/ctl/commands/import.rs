//! `import`: writes the keys of a file to the cluster.

use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::{self, BufWriter, IsTerminal, Read};

use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::{
    ChecksumArgs, SummaryFormat, count, escape, key_file_hint, misnamed_map,
};
use crate::cmd::ctl::bulk::{
    Ask, BulkArgs, BulkInterrupt, BulkKind, BulkReport, BulkRun, BulkTally, IMPORT_EXPIRED,
    UndoCommand, check_deletions, explain, list_protected, list_skipped, name_permission,
    needs_force, warn_about_unselected,
};
use crate::cmd::ctl::findings::Findings;
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::output::{stderr, warn, write_stderr_line};
use crate::cmd::selection::{
    CandidateKeys, Positional, SelectorArgs, describe_empty_prefix, name_in_prompt,
};
use crate::cmd::{Error, Exit, Progress, formats};
use crate::format::input::{decompress, to_utf8};
use crate::keys::analysis::KeySource;
use crate::keys::key_file::export::ReadError;
use crate::keys::key_file::seed::{KeyFile, Verify};
use crate::ops::edit::{
    EditAction, EditError, EditPlan, EditSummary, EditWriter, Goal, Import, KeyEdit, Prune,
};
use crate::pb::errors;

/// How often a key is compared and written before the import gives up.
const MAX_ATTEMPTS: u32 = 32;

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "import [options] [prefix... --prefix] [file]",
    after_help = "The input is an export, the output of `get -w json` or `-w ndjson`, or a YAML or \
                  JSON map of keys to values. It is read from stdin if no file is given, and may be \
                  compressed with gzip, zstd or xz. It is checked completely before the first \
                  write. To finish an interrupted import, run it again.\n\n\
                  Exit codes: 3 if the input is invalid, 7 if keys were skipped because they \
                  exist with another value or lease, their lease has ended, or the change is unsafe.",
    after_long_help = "  ekctl import --dry-run app.ndjson\n  \
                       ekctl import --prune --prefix /app/ app.yaml\n  \
                       ekutl export --deleted --exact-key /app/config backup.db | ekctl import",
    arg = formats::summary()
)]
pub(crate) struct ImportArgs {
    /// Replace keys that exist with another value or lease
    #[arg(long)]
    overwrite: bool,
    /// Make the selected keys match the file: overwrite them, and delete those that it lacks
    #[arg(long)]
    prune: bool,
    #[command(flatten)]
    selector: SelectorArgs,
    #[command(flatten)]
    bulk: BulkArgs,
    /// Import keys without their leases, so that they never expire
    #[arg(long)]
    ignore_leases: bool,
    #[command(flatten)]
    checksum: ChecksumArgs,
    /// Go on despite a doubtful input or an empty prefix, and also prune leased keys
    #[arg(long)]
    force: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(in crate::cmd::ctl) fn run(args: &ImportArgs, context: &mut CtlContext) -> Result<(), Error> {
    const USAGE: &str = "import takes one file, or its input on stdin";
    if args.args.len() > 1 && !args.selector.is_set() {
        return Err(Error::usage(USAGE));
    }
    let parsed = args.selector.build(&args.args, 1, Positional::Rejected);
    let (selector, files) = parsed.map_err(Error::usage)?;
    let path = match &files[..] {
        [] if !io::stdin().is_terminal() => None,
        [path] => (path != "-").then_some(path.as_os_str()),
        _ => return Err(Error::usage(USAGE)),
    };
    args.bulk.check()?;
    if args.prune && !args.selector.selects() {
        return Err(Error::usage(
            "--prune needs --prefix or --namespace; --prefix '' --force selects every key",
        ));
    }
    if !args.prune {
        args.selector.warn_about_empty_prefix();
    }
    let session = context.connect()?;
    let file = read(args, path, &session)?;
    let import = Import {
        file: &file,
        selector: &selector,
        overwrite: args.overwrite || args.prune,
        ignore_leases: args.ignore_leases,
    };
    let (result, keys) = if args.prune {
        (prune(args, import, path, &session, context), selector.to_string())
    } else {
        (merge(args, import, path, &session, context), "each key that it imports".into())
    };
    let needed = format!("import needs read and write permission for {keys}");
    result.map_err(|failure| name_permission(failure, &needed))
}

fn read(args: &ImportArgs, path: Option<&OsStr>, session: &CtlSession) -> Result<KeyFile, Error> {
    let _progress = Progress::start(session.mode, "reading");
    let file = open(path, args.checksum.verify(Verify::Always))
        .map_err(|error| rejected(path, &error.to_string(), key_file_hint(&error)))?;
    if !args.force
        && let Some(doubts) = file.doubts()
    {
        return Err(rejected(path, &doubts, "pass --force to import it as it is"));
    }
    if let Some((reason, hint)) = misnamed_map(&file, &name(path)) {
        if args.prune || !args.force {
            return Err(rejected(path, reason, hint));
        }
        write_stderr_line(Diagnostic::warning(format_args!("{} {reason}", name(path))).hint(hint));
    }
    if file.has_accounts() {
        let hint = "remove those sections, and load them with `ekctl auth apply`";
        return Err(rejected(path, "import does not set up users, roles or auth", hint));
    }
    Ok(file)
}

/// Makes the selected keys match the file.
fn prune(
    args: &ImportArgs,
    import: Import<'_>,
    path: Option<&OsStr>,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let selector = import.selector;
    let cluster = session.source(selector, 0)?;
    let undo = UndoCommand::new(selector, &args.selector.objects, context);
    let mut bulk = BulkRun::new(&args.bulk, session, selector, cluster.revision(), undo)?;
    bulk.kind = BulkKind::Import;
    bulk.force = args.force;
    bulk.reads_stdin = path.is_none();
    bulk.leases = Some(import.file);
    let progress = Progress::start(session.mode, "comparing");
    let plan =
        import.plan_prune(&cluster, bulk.review(), &|done, total| progress.update(done, total));
    drop(progress);
    let Prune { plan, coverage } = plan.map_err(|error| bulk.explain(error))?;
    let keys = [CandidateKeys::Live(import.file), CandidateKeys::Live(&cluster)];
    let mut findings = Findings::of_selection(args.selector.patterns.check(selector, &keys)?);
    if let Some(reason) = describe_empty_prefix(selector, "--prune") {
        findings.refuse(needs_force(reason));
    }
    let name = name(path);
    let unmatched = if coverage.selected == 0 { Some(selector) } else { coverage.emptied() };
    if let Some(part) = unmatched {
        findings.refuse(needs_force(format_args!(
            "{name}: no key in the file matches {part}, so --prune would only delete there"
        )));
    }
    check_deletions(import.file, &name, &plan, &mut findings)?;
    warn_about_unselected(import.file.key_count() - coverage.selected, selector, &mut findings);
    let action = format!("Make {} match {name}", name_in_prompt(selector));
    let approved = bulk.decide(&action, &plan, Ask::Always, findings)?;
    let goal = Goal::Deletes(&|_| true);
    bulk.run("Imported", &plan, goal, cluster.revision(), approved, &mut context.out)
}

/// Writes the keys of the file, and leaves all others as they are.
fn merge(
    args: &ImportArgs,
    import: Import<'_>,
    path: Option<&OsStr>,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    // Read only the prefixes that cover the file, because the selection can be far wider than the
    // file, and than the user's permissions.
    let cover = import.cover(&session.client_with_timeout(), &session.runtime);
    let cover = cover.map_err(|error| explain(error, session))?;
    let resumed_at = match args.bulk.keep_after {
        Some(_) => Some(session.source(&cover, 0)?.revision()),
        None => None,
    };
    let undo = UndoCommand::new(&cover, &args.selector.objects, context);
    let out = &mut context.out;
    let mut bulk = BulkRun::new(&args.bulk, session, &cover, resumed_at.unwrap_or(0), undo)?;
    bulk.kind = BulkKind::Import;
    bulk.reads_stdin = path.is_none();
    bulk.leases = Some(import.file);
    let progress = Progress::start(session.mode, "comparing");
    let plan = import.plan(bulk.review(), &|done, total| progress.update(done, total));
    drop(progress);
    let plan = plan.map_err(|error| bulk.explain(error))?;
    let mistakes =
        args.selector.patterns.check(import.selector, &[CandidateKeys::Live(import.file)])?;
    let mut findings = Findings::of_selection(mistakes);
    let selected = plan.summary.written() + plan.summary.skipped() + plan.summary.unchanged;
    let unselected = import.file.key_count().saturating_sub(selected);
    warn_about_unselected(unselected, import.selector, &mut findings);
    if unselected > 0 && selected == 0 && matches_nothing(import, session)? {
        bulk.force = args.force;
        findings.refuse(needs_force(format_args!(
            "no key in {} or in the cluster matches {}",
            name(path),
            import.selector
        )));
    }
    bulk.decide(&format!("Import {}", name(path)), &plan, Ask::IfRisky, findings)?;
    let mut summary = EditSummary::default();
    if !args.bulk.dry_run {
        let total = Some(plan.summary.written());
        let earlier_runs = bulk.earlier_runs(&plan, Goal::Puts);
        let interrupt = BulkInterrupt::listen(session)?;
        let mut writer = bulk.writer(&interrupt);
        let result = write(import, plan, &bulk, &interrupt, &mut writer, &mut summary);
        let tally = BulkTally { done: summary.written(), total };
        bulk.ending(&interrupt, &writer, &earlier_runs, resumed_at, tally)
            .report(result, || {
                Ok(BulkReport::finished("Imported", &summary, None).write(bulk.format, out)?)
            })?;
    } else if bulk.format == SummaryFormat::Text && !args.bulk.values {
        // List the changes on stderr, because scripts expect only the summary line on stdout.
        bulk.dry_run(&plan, None).write_changes(&mut BufWriter::new(stderr()))?;
        summary = plan.summary;
        BulkReport::finished("Dry run", &summary, None).write(bulk.format, out)?;
    } else {
        bulk.dry_run(&plan, None).write(bulk.format, out)?;
        summary = plan.summary;
    }
    if import.file.key_count() == 0 {
        warn("the input has no keys; check the command that produced it");
    }
    match resumed_at {
        Some(_) => bulk.report_skipped(&summary),
        None => report_skipped(&summary, import.file),
    }
}

/// Returns whether neither the file nor the cluster has a selected key, as with a mistyped prefix.
fn matches_nothing(import: Import<'_>, session: &CtlSession) -> Result<bool, Error> {
    let selector = import.selector;
    if !import.file.is_empty_in(selector)? {
        return Ok(false);
    }
    let cluster = session.source(selector, 0);
    match cluster.and_then(|it| it.is_empty_in(selector).map_err(|error| session.explain(error))) {
        // The selection can be wider than the user's permissions.
        Err(error) if error.is(errors::PERMISSION_DENIED) => Ok(false),
        result => result,
    }
}

/// Applies a plan. A key that changed since it was read is compared and reviewed again.
fn write(
    import: Import<'_>,
    mut plan: EditPlan,
    bulk: &BulkRun<'_>,
    interrupt: &BulkInterrupt<'_>,
    writer: &mut EditWriter<'_>,
    summary: &mut EditSummary,
) -> Result<(), Error> {
    let explain = |error| bulk.explain(error);
    for _ in 0..MAX_ATTEMPTS {
        let mut rejected = EditPlan::default();
        bulk.apply(interrupt, writer, &plan, summary, Some(&mut rejected))?;
        if rejected.len() == 0 {
            return Ok(());
        }
        interrupt.run(import.put_oversized(writer, &rejected, summary))?.map_err(explain)?;
        plan = import.plan_retry(&rejected, bulk.review()).map_err(explain)?;
        let mut findings = Findings::default();
        bulk.add_findings(&plan, &mut findings)?;
        findings.print();
    }
    let first = plan.changes().and_then(|mut changes| changes.next().transpose());
    let key = first.map_err(|error| explain(error.into()))?.unwrap_or_default().key;
    Err(explain(EditError::Contended { key }))
}

fn name(path: Option<&OsStr>) -> String {
    path.map_or("stdin".into(), |path| escape(path.as_encoded_bytes()))
}

/// Reads a key file, or stdin if there is no `path`.
fn open(path: Option<&OsStr>, verify: Verify) -> Result<KeyFile, ReadError> {
    let input: Box<dyn Read> = match path.map(File::open).transpose()? {
        Some(file) if KeyFile::starts_with_json(&file) => return KeyFile::open(file, verify),
        Some(file) => Box::new(file),
        None => Box::new(io::stdin()),
    };
    KeyFile::read(&mut to_utf8(decompress(input)?)?, None, verify)
}

fn rejected(path: Option<&OsStr>, reason: &str, hint: &str) -> Error {
    let name = name(path);
    Error::with(Exit::InvalidInput, format!("{name}: {reason}; nothing was imported")).hint(hint)
}

fn report_skipped(summary: &EditSummary, file: &KeyFile) -> Result<(), Error> {
    let list = |action, total| {
        let names = list_skipped(summary, &[action], total, |change: &KeyEdit| escape(&change.key));
        (count(total, "key"), names)
    };
    let mut errors = Vec::from_iter(list_protected(summary));
    if summary.expired > 0 {
        let (keys, names) = list(EditAction::Expired, summary.expired);
        let reason = match file {
            KeyFile::Get(_) => "is not in the cluster",
            _ => "ended before the export",
        };
        let text = format!("skipped {keys} whose lease {reason}:{names}");
        errors.push(Diagnostic::new(text).hint(IMPORT_EXPIRED));
    }
    if summary.conflicts > 0 {
        let (keys, names) = list(EditAction::Exists, summary.conflicts);
        errors.push(
            Diagnostic::new(format!(
                "skipped {keys} with another value or lease in the cluster:{names}"
            ))
            .hint("pass --overwrite to replace existing keys"),
        );
    }
    let joined = errors.into_iter().reduce(Diagnostic::join);
    joined.map_or(Ok(()), |text| Err(Error::with(Exit::Conflict, text)))
}
