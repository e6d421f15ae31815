//! `diff`: compares two snapshots, members or revisions.

use std::ffi::OsString;

use super::source::{SourceArgs, native_look, resolve};
use crate::cmd::analysis::{Comparison, DiffFlags, SummaryFormat};
use crate::cmd::utl::source::Purpose;
use crate::cmd::utl::{Context, Failure};
use crate::cmd::{Exit, Progress};
use crate::inspect::analysis::{Rows, Side, diff};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct DiffArgs {
    #[command(flatten)]
    flags: DiffFlags,
    /// Apply the WAL of each data directory in memory first
    #[arg(long)]
    replay: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &DiffArgs, context: &mut Context) -> Result<Exit, Failure> {
    compare(args, context).map_err(|failure| failure.with_exit(Exit::CannotTell))
}

fn compare(args: &DiffArgs, context: &mut Context) -> Result<Exit, Failure> {
    let flags = &args.flags;
    let (selector, files) = flags.keys.with_inputs(&args.args, 2).map_err(Failure::new)?;
    if !matches!((files.len(), flags.has_revision()), (2, _) | (1, true)) {
        const USAGE: &str =
            "diff takes two files or data directories, or one with --rev-a or --rev-b";
        return Err(
            Failure::new(USAGE).with_hint("`ekctl diff FILE` compares a file with a cluster")
        );
    }
    let printer = flags.printer(selector.root()).map_err(Failure::new)?;
    let format = SummaryFormat::of(native_look(context)?.format)?;
    let show = |a: &Rows<'_>, b: &Rows<'_>, context: &mut Context| {
        let [rev_a, rev_b] = flags.revisions();
        let revisions = [resolve(a, rev_a)?, resolve(b, rev_b)?];
        let sides =
            [Side { rows: a, revision: revisions[0] }, Side { rows: b, revision: revisions[1] }];
        let progress = Progress::until_done(context.voice, "comparing");
        let update = |done, total| progress.update(done, total);
        let diff = diff(sides, &selector, flags.strict, !flags.summary, &update)?;
        drop(progress);
        let changes = Box::new(diff.changes.iter().map(|(_, change)| {
            let (old, new) = (change.a.map(|id| a.pair(id)), change.b.map(|id| b.pair(id)));
            Ok([old.transpose()?, new.transpose()?])
        }));
        let found = Comparison {
            revisions,
            changes,
            totals: Some(diff.totals),
            divergence: diff.divergence,
        };
        Ok(printer.write(found, format, &mut context.out)?)
    };
    let paths = files.iter().map(|input| context.database(input));
    let paths = paths.collect::<Result<Vec<_>, _>>()?;
    let source = |side: usize| SourceArgs::new(args.replay && paths[side].is_dir());
    source(0).open(&paths[0], Purpose::Complete, context, |a, context| match paths.get(1) {
        Some(path) => {
            source(1).open(path, Purpose::Complete, context, |b, context| show(a, b, context))
        }
        None => show(a, a, context),
    })
}
