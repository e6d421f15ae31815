//! `diff`: compares two snapshots, members, key files or revisions.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::source::SourceArgs;
use crate::cmd::analysis::{
    ComparedKeys, DiffFlags, DiffPrinter, KeyComparison, SummaryFormat, warn_if_unmatched,
};
use crate::cmd::offline::{CheckArgs, KeyInput, file_source, resolve};
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit, Progress};
use crate::inspect::analysis::{Side, StoredRevisions, diff};
use crate::keys::analysis::{Fetch, KeySelector, KeySource, NO_PROGRESS, Unmatched};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct DiffArgs {
    #[command(flatten)]
    flags: DiffFlags,
    /// WAL directory of the one input that is a data directory, if it is outside that
    #[arg(long, value_name = "dir")]
    wal_dir: Option<PathBuf>,
    #[command(flatten)]
    checks: CheckArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &DiffArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    compare(args, context).map_err(|failure| failure.with_exit(Exit::CannotTell))
}

fn compare(args: &DiffArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let flags = &args.flags;
    let (selector, files) =
        flags.keys.with_optional_input(&args.args, 2, flags.has_revision()).map_err(Error::new)?;
    if !matches!((files.len(), flags.has_revision()), (2, _) | (1, true)) {
        const USAGE: &str =
            "diff takes two files or data directories, or one with --rev-a or --rev-b";
        return Err(Error::new(USAGE).hint("`ekctl diff FILE` compares a file with a cluster"));
    }
    let format = SummaryFormat::of(context.output()?.format);
    let printer = flags.printer(selector.root(), format).map_err(Error::new)?;
    let [rev_a, rev_b] = flags.revisions();
    let show = |a: &StoredRevisions<'_>, b: &StoredRevisions<'_>, context: &mut UtlContext| {
        compare_databases(a, b, flags, &selector, &printer, format, context)
    };
    let is_member = |file: &Path| files.len() == 1 || file.is_dir();
    let has_one_member = files.iter().filter(|file| is_member(Path::new(file))).count() == 1;
    if args.wal_dir.is_some() && !has_one_member {
        return Err(Error::usage("--wal-dir needs exactly one data directory among the inputs"));
    }
    context.reader.accepts_wal_dir = has_one_member;
    let mut inputs = Vec::new();
    for file in &files {
        let wal_dir = if is_member(Path::new(file)) { args.wal_dir.as_deref() } else { None };
        inputs.push(KeyInput::open(file, wal_dir, flags.verify(), &context.reader)?);
    }
    let source = SourceArgs::new(args.checks);
    match &inputs[..] {
        [KeyInput::Database(input)] => {
            source.open(input, context, |rows, context| show(rows, rows, context))
        }
        [KeyInput::Database(a), KeyInput::Database(b)] => source.open(a, context, |a, context| {
            source.open(b, context, |b, context| show(a, b, context))
        }),
        _ => source.read(&inputs[0], rev_a, context, |a, context| {
            let last = inputs.len() - 1;
            source.read(&inputs[last], rev_b, context, |b, context| {
                let files = [a, b].into_iter().filter_map(|side| side.key_file());
                let keys = ComparedKeys::new(&selector, files, flags.verify());
                let progress = Progress::start_while_printing(context.mode, "comparing");
                let update = |done, total| progress.update(done, total);
                let sides = [a.source(), b.source()];
                Ok(printer.compare(sides, &keys, &update, format, &mut context.out)?)
            })
        }),
    }
}

fn compare_databases(
    a: &StoredRevisions<'_>,
    b: &StoredRevisions<'_>,
    flags: &DiffFlags,
    selector: &KeySelector,
    printer: &DiffPrinter<'_>,
    format: SummaryFormat,
    context: &mut UtlContext,
) -> Result<Exit, Error> {
    let [rev_a, rev_b] = flags.revisions();
    let revisions = [resolve(a, rev_a)?, resolve(b, rev_b)?];
    let sides =
        [Side { rows: a, revision: revisions[0] }, Side { rows: b, revision: revisions[1] }];
    let progress = Progress::start(context.mode, "comparing");
    let update = |done, total| progress.update(done, total);
    // The printer leaves out the leased keys, so it needs the list to count the others.
    let lists = !flags.summary || flags.skips_changes();
    let diff = diff(sides, selector, flags.strict, lists, &update)?;
    let mut unmatched = Unmatched::new(selector);
    diff.changes.iter().for_each(|(key, _)| unmatched.observe(key));
    for Side { rows, revision } in sides {
        if !unmatched.terms().is_empty() {
            for pair in file_source(rows, revision)?.scan(selector, Fetch::Keys, NO_PROGRESS)? {
                unmatched.observe(&pair?.key);
            }
        }
    }
    drop(progress);
    let changes = Box::new(diff.changes.iter().map(|(_, change)| {
        let old = change.a.map(|id| a.pair(id));
        let new = change.b.map(|id| b.pair(id));
        Ok([old.transpose()?, new.transpose()?])
    }));
    let found = KeyComparison {
        revisions,
        changes,
        totals: (!flags.skips_changes()).then_some(diff.totals),
        divergence: diff.divergence,
    };
    let exit = printer.write(found, format, &mut context.out)?;
    warn_if_unmatched(&unmatched);
    Ok(exit)
}
