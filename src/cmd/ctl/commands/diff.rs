//! `diff`: compares the cluster with a backup, a key file or an earlier revision, or two prefixes.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt as _;

use crate::cmd::analysis::{ComparedKeys, DiffFlags, SummaryFormat};
use crate::cmd::ctl::session::{CtlContext, verdict};
use crate::cmd::input::InputArgs;
use crate::cmd::offline::read_backup;
use crate::cmd::output::warn;
use crate::cmd::selection::is_clearly_prefix;
use crate::cmd::{Error, Exit, Progress, formats};
use crate::keys::analysis::{KeySelector, KeySource};
use crate::keys::key_file::seed::KeyFile;

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "diff [options] [prefix...] [file|data-dir]",
    after_help = "Lists the keys that were added (+), removed (-) or changed (~) from A to B. A is \
                  the file, or the cluster at --rev. B is the cluster. The file is a backup, \
                  or any file that `import` reads. Without a selection, an export is compared \
                  only for the keys that it has selected.\n\n\
                  Exit codes: 0 if the keys are the same, 1 if they differ, 2 on an error.",
    after_long_help = "  ekctl diff backup.db --namespace shop\n  \
                       ekctl diff app.yaml --prefix /app/\n  \
                       ekctl diff --rev 1200 --prefix /app/ --values\n  \
                       ekctl diff --prefixes /staging/ /prod/",
    arg = formats::summary()
)]
pub(crate) struct DiffArgs {
    /// Compare the keys below the first argument (A) with those below the second (B)
    #[arg(long)]
    prefixes: bool,
    /// Read the file even if keys could be wrong or missing
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    flags: DiffFlags,
    #[command(flatten)]
    input: InputArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(in crate::cmd::ctl) fn run(args: &DiffArgs, context: &mut CtlContext) -> Result<(), Error> {
    verdict(if args.prefixes { compare_prefixes(args, context) } else { compare(args, context) })
}

fn compare(
    DiffArgs { flags, force, input, args, .. }: &DiffArgs,
    context: &mut CtlContext,
) -> Result<Exit, Error> {
    let (selector, files) =
        flags.keys.with_optional_input(args, 1, flags.has_revision()).map_err(Error::usage)?;
    if files.is_empty() && !flags.has_revision() {
        return Err(Error::usage("diff takes a file or data directory, or --rev-a"));
    }
    let session = context.connect()?;
    let format = SummaryFormat::of(session.output.format);
    let printer = flags.printer(selector.root(), format).map_err(Error::usage)?;
    let [rev_a, rev_b] = flags.revisions();
    let mut show = |a: &dyn KeySource, file: Option<&KeyFile>| {
        let keys = ComparedKeys::new(&selector, file, flags.verify());
        let b = session.source(&keys.scanned, rev_b)?;
        let progress = Progress::start_while_printing(context.mode, "comparing");
        let update = |done, total| progress.update(done, total);
        Ok(printer.compare([a, &b], &keys, &update, format, &mut context.out)?)
    };
    match files.first() {
        Some(file) => read_backup(file, rev_a, flags.verify(), *force, input, |keys| {
            show(keys.source(), keys.key_file())
        })
        .map_err(|error| suggest_prefixes(error, args)),
        None => show(&session.source(&selector, rev_a)?, None),
    }
}

fn compare_prefixes(
    DiffArgs { flags, args, .. }: &DiffArgs,
    context: &mut CtlContext,
) -> Result<Exit, Error> {
    let [first, second] = &args[..] else {
        return Err(Error::usage("--prefixes takes two prefixes, and no file"));
    };
    if flags.keys.is_set() || flags.strict {
        return Err(Error::usage(
            "--prefixes cannot be combined with --strict or a selection flag",
        ));
    }
    let prefixes = [first.as_bytes(), second.as_bytes()];
    if prefixes[0].ends_with(b"/") != prefixes[1].ends_with(b"/") {
        warn(format_args!("only one of the prefixes ends with a slash"));
    }
    let selectors = prefixes.map(KeySelector::prefix);
    let session = context.connect()?;
    let format = SummaryFormat::of(session.output.format);
    let printer = flags.printer(selectors[0].root(), format).map_err(Error::usage)?;
    let [rev_a, rev_b] = flags.revisions();
    let a = session.source(&selectors[0], rev_a)?;
    let b = session.source(&selectors[1], if rev_a == rev_b { a.revision() } else { rev_b })?;
    let progress = Progress::start_while_printing(context.mode, "comparing");
    let update = |done, total| progress.update(done, total);
    Ok(printer.compare_prefixes([&a, &b], prefixes, &update, format, &mut context.out)?)
}

/// Adds a hint for `diff /staging/ /prod/`, whose second argument was read as a file.
fn suggest_prefixes(error: Error, args: &[OsString]) -> Error {
    match args {
        [_, second] if is_clearly_prefix(second) => {
            error.hint("to compare one prefix with another, add --prefixes")
        }
        _ => error,
    }
}
