//! `history`: shows every stored revision of the selected keys.

use super::deleted::FROM_WAL_HINT;
use super::source::{SourceArgs, native_output, one_input};
use crate::analysis::{KeyHistory, Source};
use crate::cmd::analysis::{HistoryFlags, HistoryView, KubernetesFormat, Logged};
use crate::cmd::offline::{KeyInput, Purpose, file_source};
use crate::cmd::output::{Format, OutputOptions};
use crate::cmd::utl::Context;
use crate::cmd::{Error, Exit, Progress};
use crate::pb::mvccpb::Event;

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct HistoryArgs {
    #[command(flatten)]
    flags: HistoryFlags,
    /// Also search the WAL for changes that were compacted
    #[arg(long)]
    from_wal: bool,
    #[command(flatten)]
    source: SourceArgs,
}

pub(super) fn run(args: &HistoryArgs, context: &mut Context) -> Result<Exit, Error> {
    let (selector, files) = args.flags.selector(1).map_err(Error::usage)?;
    let as_events = KubernetesFormat::named(&context.write_out).is_some();
    let output =
        if as_events { OutputOptions::of(Format::Simple) } else { native_output(context)? };
    output.allows::<HistoryView<'_>>()?;
    let style =
        &args.flags.style(&selector, &context.write_out, &output, true).map_err(Error::usage)?;
    let KeyInput::Database(path) = args.source.input(one_input("history", &files)?, context)?
    else {
        return Err(
            Error::new("a key file has no history").hint("use a snapshot or a data directory")
        );
    };
    if args.from_wal {
        return args.source.at(&path).read_wal_history(context, |wal, context| {
            let changes = wal.changes(&selector)?;
            for (change, number) in changes.iter().zip(1..) {
                if as_events && !change.is_proven {
                    context.note(format_args!("warning: the outcome of event {number} is unknown"));
                }
            }
            let history = KeyHistory {
                compact_revision: wal.incomplete_through(),
                len: changes.len(),
                event: Box::new(|at: usize| {
                    let kv = Some(wal.pair(&changes[at])?);
                    Ok(Event { r#type: changes[at].is_delete.into(), kv, prev_kv: None })
                }),
            };
            let logged = |at: usize| {
                Some(Logged { index: changes[at].index?, outcome_unknown: !changes[at].is_proven })
            };
            output
                .show(&HistoryView { history, logged: Some(&logged), style }, &mut context.out)?;
            Ok(Exit::Success)
        });
    }
    args.source.open(&path, Purpose::Inspect, context, |rows, context| {
        let source = file_source(rows, 0)?;
        let progress = Progress::start(context.mode, "scanning");
        let history = source.changes(&selector, &|done, total| progress.update(done, total))?;
        drop(progress);
        let first = if history.len > 0 { (history.event)(0)?.kv } else { None };
        if history.compact_revision > 0 && first.is_none_or(|pair| pair.version != 1) {
            context.note(FROM_WAL_HINT);
        }
        output.show(&HistoryView { history, logged: None, style }, &mut context.out)?;
        Ok(Exit::Success)
    })
}
