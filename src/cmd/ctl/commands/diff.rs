//! `diff`: compares the cluster with a backup, a key file or an earlier revision.

use std::ffi::OsString;

use crate::analysis::Source;
use crate::cmd::analysis::{DiffFlags, SummaryFormat, is_clearly_prefix};
use crate::cmd::ctl::session::{Context, verdict};
use crate::cmd::input::InputArgs;
use crate::cmd::offline::read_backup;
use crate::cmd::{Error, Exit, Progress, formats};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "diff [options] [prefix...] [file|data-dir]",
    after_help = "Lists the keys that were added (+), removed (-) or changed (~) from A to B. A is \
                  the file, or the cluster at --rev. B is the cluster. The file is a backup, \
                  or any file that `import` reads. A prefix selects the same keys on both sides.\n\n\
                  Exit codes: 0 if the keys are the same, 1 if they differ, 2 on an error.",
    after_long_help = "  ekctl diff backup.db --namespace shop\n  \
                       ekctl diff app.yaml --prefix /app/\n  \
                       ekctl diff --rev 1200 --prefix /app/ --values",
    arg = formats::report()
)]
pub struct DiffArgs {
    #[command(flatten)]
    flags: DiffFlags,
    #[command(flatten)]
    input: InputArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(in crate::cmd::ctl) fn run(args: &DiffArgs, context: &mut Context) -> Result<(), Error> {
    verdict(compare(args, context))
}

fn compare(
    DiffArgs { flags, input, args }: &DiffArgs,
    context: &mut Context,
) -> Result<Exit, Error> {
    let (selector, files) =
        flags.keys.with_optional_input(args, 1, flags.has_revision()).map_err(Error::usage)?;
    if files.is_empty() && !flags.has_revision() {
        return Err(Error::usage("diff takes a file or data directory, or --rev-a"));
    }
    let session = context.connect()?;
    let format = SummaryFormat::of(session.output.format)?;
    let printer = flags.printer(selector.root(), format).map_err(Error::usage)?;
    let [rev_a, rev_b] = flags.revisions();
    let mut show = |a: &dyn Source| {
        let b = session.source(&selector, rev_b)?;
        let progress = Progress::start_while_printing(context.mode, "comparing");
        let update = |done, total| progress.update(done, total);
        Ok(printer.compare([a, &b], &selector, &update, format, &mut context.out)?)
    };
    match files.first() {
        Some(file) => read_backup(file, rev_a, flags.verify(), input, |keys| show(keys.source()))
            .map_err(|error| explain_two_prefixes(error, args)),
        None => show(&session.source(&selector, rev_a)?),
    }
}

/// Adds a hint for `diff /prod/ /staging/`, whose second argument was read as a file.
fn explain_two_prefixes(error: Error, args: &[OsString]) -> Error {
    match args {
        [first, second] if is_clearly_prefix(first) && is_clearly_prefix(second) => error.hint(
            "diff does not compare two prefixes; `ekctl cp --prefix --overwrite --dry-run A B` \
             lists the keys of A that are missing or different in B; swap A and B for the rest",
        ),
        _ => error,
    }
}
