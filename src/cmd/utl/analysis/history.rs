//! `history`: shows every stored revision of a key.

use std::ffi::OsString;
use std::io;
use std::os::unix::ffi::OsStrExt;

use super::deleted::FROM_WAL_HINT;
use super::source::SourceArgs;
use crate::cmd::analysis::{HistoryView, KubernetesArgs, KubernetesFormat, Logged};
use crate::cmd::output::{Format, Look};
use crate::cmd::utl::source::Purpose;
use crate::cmd::utl::{Context, Failure};
use crate::cmd::{Exit, Progress};
use crate::inspect::analysis::{RowId, key_history};
use crate::pb::mvccpb::Event;

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct HistoryArgs {
    /// Show what changed from each revision to the next
    #[arg(long)]
    diff: bool,
    /// Also search the WAL for changes that were compacted
    #[arg(long)]
    from_wal: bool,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[command(flatten)]
    source: SourceArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(super) fn run(args: &HistoryArgs, context: &mut Context) -> Result<Exit, Failure> {
    let (key, input) = match &args.args[..] {
        [key, input] if !key.is_empty() => (key.as_bytes(), input),
        _ => return Err(Failure::Args("history takes a key and a file or data directory".into())),
    };
    let kubernetes = KubernetesFormat::named(&context.write_out);
    let format = kubernetes.map(|_| Format::Simple).or(Format::named_by_us(&context.write_out));
    let look = Look::of(format.ok_or(Failure::UnknownFormat)?);
    look.allows::<HistoryView<'_, RowId>>()?;
    if args.kubernetes.is_set() && look.format != Format::Simple {
        return Err(Failure::Args(KubernetesArgs::UNUSED.into()));
    }
    let printer = args.kubernetes.printer(kubernetes.unwrap_or(KubernetesFormat::Yaml));
    let printer = printer.map_err(|error| Failure::Args(error.to_string()))?;
    let path = context.database(input)?;
    if args.from_wal {
        return args.source.at(&path).read_wal_history(context, |history, context| {
            let changes = history.changes(key)?;
            for (change, number) in changes.iter().zip(1..).filter(|_| kubernetes.is_some()) {
                if !change.is_proven {
                    context.note(format_args!("warning: the outcome of event {number} is unknown"));
                }
            }
            let view = HistoryView {
                compact_revision: history.incomplete_through(),
                items: &changes,
                load: &|change| {
                    let kv = Some(history.pair(change).map_err(io::Error::other)?);
                    Ok(Event { r#type: change.is_delete.into(), kv, prev_kv: None })
                },
                logged: Some(&|change| {
                    Some(Logged { index: change.index?, outcome_unknown: !change.is_proven })
                }),
                diff: args.diff,
                printer: Some(&printer),
                as_events: kubernetes.is_some(),
            };
            look.show(&view, &mut context.out)?;
            Ok(Exit::Success)
        });
    }
    args.source.open(&path, Purpose::Inspect, context, |rows, context| {
        let progress = Progress::until_done(context.voice, "scanning");
        let ids = key_history(rows, key, &|done, total| progress.update(done, total))?;
        drop(progress);
        let first = ids.first().map(|id| rows.pair(*id)).transpose()?;
        if rows.compact_revision() > 0 && first.is_none_or(|pair| pair.version != 1) {
            context.note(FROM_WAL_HINT);
        }
        let view = HistoryView {
            compact_revision: rows.compact_revision(),
            items: &ids,
            load: &|id: &RowId| rows.event(*id).map_err(io::Error::other),
            logged: None,
            diff: args.diff,
            printer: Some(&printer),
            as_events: kubernetes.is_some(),
        };
        look.show(&view, &mut context.out)?;
        Ok(Exit::Success)
    })
}
