//! `backup prune`: removes old chains.

use std::ffi::OsString;
use std::time::Duration;

use super::command::{open, with_progress};
use crate::backup::{BackupRetention, BackupTime};
use crate::cmd::analysis::{SummaryFormat, count};
use crate::cmd::output::humanize;
use crate::cmd::period::parse_period;
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit};

#[derive(Debug, clap::Args)]
pub(super) struct PruneArgs {
    /// Keep this many of the newest intact chains
    #[arg(long, value_name = "uint")]
    keep: Option<u64>,
    /// Keep what is needed to restore this far back, such as 7d
    #[arg(long, value_name = "period", value_parser = parse_period)]
    keep_for: Option<Duration>,
    /// Do not keep the last chain from before the cluster was restored or replaced
    #[arg(long)]
    drop_earlier_histories: bool,
    /// Only show what would be removed
    #[arg(long)]
    dry_run: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(
    args: &PruneArgs,
    format: SummaryFormat,
    context: &mut UtlContext,
) -> Result<Exit, Error> {
    if args.keep.is_none() && args.keep_for.is_none() {
        return Err(Error::usage("say what to keep, with --keep or --keep-for"));
    }
    let now = BackupTime::now();
    let retention = BackupRetention {
        chains: args.keep.unwrap_or(1).try_into().unwrap_or(usize::MAX),
        since: args.keep_for.map(|age| now.minus(age)),
        now,
        earlier_histories: !args.drop_earlier_histories,
    };
    let backup = open(&args.args, None)?;
    let mut pruned = with_progress(context, "pruning", |progress| {
        backup.prune(retention, args.dry_run, progress)
    })?;
    pruned.warnings.append(&mut pruned.protections);
    for warning in &pruned.warnings {
        context.warn(warning);
    }
    for name in &pruned.unfinished {
        context.note(format_args!(
            "{name} is unfinished, and stays because a recorder may still be writing it"
        ));
    }
    format.write(&pruned, &mut context.out, |pruned, out| {
        let verb = if args.dry_run { "Would remove" } else { "Removed" };
        let removed = count(pruned.removed.len() as u64, "chain");
        let size = humanize(pruned.size_bytes);
        writeln!(out, "{verb} {removed} ({size}), leaving {}", pruned.kept.len())?;
        pruned.removed.iter().try_for_each(|name| writeln!(out, "  {name}"))
    })?;
    Ok(Exit::Success)
}
