//! `history`: shows every stored revision of the selected keys, and who wrote it.

use super::deleted::FROM_WAL_HINT;
use super::source::{SourceArgs, explain_order, one_input};
use super::who::WhoFinder;
use crate::backup::WriteTimes;
use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::{FindWho, HistoryFlags, HistoryStyle, HistoryView, WalOnlyChange};
use crate::cmd::input::{Opened, environment};
use crate::cmd::offline::{KeyInput, file_source};
use crate::cmd::output::{OutputFormat, OutputOptions};
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit, Progress};
use crate::format::data_dir::Kind;
use crate::inspect::analysis::StoredRevisions;
use crate::keys::analysis::{KeyHistory, KeySelector, KeySource};
use crate::keys::kubernetes::ObjectDecoder;
use crate::pb::mvccpb::Event;
use crate::recovery::{WalChange, WalHistory, WalUse};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct HistoryArgs {
    #[command(flatten)]
    flags: HistoryFlags,
    /// Also search the WAL for changes that were compacted
    #[arg(long)]
    from_wal: bool,
    /// Show who made each change, and who sent the requests whose outcome is not proven
    #[arg(long)]
    who: bool,
    #[command(flatten)]
    source: SourceArgs,
}

pub(super) fn run(args: &HistoryArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let (selector, files) = args.flags.selector(1).map_err(Error::usage)?;
    if args.flags.is_by_revision() && (args.who || args.from_wal) {
        return Err(Error::usage("--last and --since-rev cannot be used with --who or --from-wal")
            .hint("list the changes first, and then pass one of their keys"));
    }
    let output = context.output()?;
    let (style, decoder) = if args.who {
        let found = args.flags.style_with_decoder(&selector, &output);
        found.map(|(style, decoder)| (style, Some(decoder)))
    } else {
        args.flags.style(&selector, &output).map(|style| (style, None))
    }
    .map_err(Error::usage)?;
    let explain = |failure| explain_order(failure, args.flags.arguments(), "history KEY");
    let KeyInput::Database(input) =
        args.source.input(one_input("history", &files)?, context).map_err(explain)?
    else {
        return Err(
            Error::new("a key file has no history").hint("use a snapshot or a data directory")
        );
    };
    let times = if args.who { read_times(&input, context)? } else { None };
    let is_snapshot = matches!(Kind::of(input.path()), Ok(Kind::Snapshot(_)));
    let printer = Printer { selector: &selector, output, style, decoder, times, is_snapshot };
    let usage = if args.who { WalUse::Attribution } else { WalUse::Changes };
    if args.from_wal {
        return args.source.open_wal_history(&input, usage, context, |wal, context| {
            let changes = wal.changes(&selector)?;
            let cannot_mark = output.format.is_kubernetes() || output.format == OutputFormat::Table;
            for (change, number) in changes.iter().zip(1..) {
                if cannot_mark && !change.is_proven {
                    let text = format_args!("the outcome of event {number} is unknown");
                    context.note(Diagnostic::warning(text));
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
            printer.show(history, Some(wal), Some(&changes), context)
        });
    }
    let opened = args.source.source(&input, context)?;
    opened.with_database(&context.reader.opening.clone(), |database| {
        let rows = &StoredRevisions::open(database)?;
        let source = file_source(rows, 0)?;
        let progress = Progress::start(context.mode, "scanning");
        if let Some(recent) = args.flags.recent(&printer.style, source.revision()) {
            let history =
                rows.recent(&selector, recent, &|done, total| progress.update(done, total))?;
            drop(progress);
            return printer.show(history, None, None, context);
        }
        let history = source.changes(&selector, &|done, total| progress.update(done, total))?;
        drop(progress);
        let first = if history.len > 0 { (history.event)(0)?.kv } else { None };
        if history.compact_revision > 0 && first.is_none_or(|pair| pair.version != 1) {
            context.note(Diagnostic::lone_hint(FROM_WAL_HINT));
        }
        let has_wal = || input.path().is_dir() || opened.member().is_some();
        if !args.who || !has_wal() {
            return printer.show(history, None, None, context);
        }
        // The WAL is read second, so it has these revisions even if the member is running.
        input.read_wal_history(&opened, usage, context, |wal, context| {
            printer.show(history, Some(wal), None, context)
        })
    })
}

/// Reads when the revisions were written, if the input is a continuous backup.
fn read_times(input: &Opened, context: &UtlContext) -> Result<Option<WriteTimes>, Error> {
    let Some(choice) = &input.backup else { return Ok(None) };
    let times = choice.write_times(&context.reader.options, &environment())?;
    for warning in &times.warnings {
        context.note(Diagnostic::warning(format_args!("times may be missing: {warning}")));
    }
    Ok(Some(times))
}

struct Printer<'a> {
    selector: &'a KeySelector,
    output: OutputOptions,
    style: HistoryStyle,
    /// Present with `--who`.
    decoder: Option<ObjectDecoder>,
    times: Option<WriteTimes>,
    is_snapshot: bool,
}

impl Printer<'_> {
    /// `changes` has an item for each event, if the events come from the WAL.
    fn show(
        &self,
        history: KeyHistory<'_>,
        wal: Option<&WalHistory<'_>>,
        changes: Option<&[WalChange]>,
        context: &mut UtlContext,
    ) -> Result<Exit, Error> {
        let logged = |at: usize| {
            let change = changes?[at];
            Some(WalOnlyChange { index: change.index?, outcome_unknown: !change.is_proven })
        };
        let who = self.decoder.as_ref().map(|decoder| {
            WhoFinder::new(self.selector, decoder, wal, changes, self.times.as_ref())
        });
        let who = who.transpose()?;
        let view = HistoryView {
            history,
            logged: changes.is_some().then_some(&logged),
            who: who.as_ref().map(|who| who as &dyn FindWho),
            style: &self.style,
            may_lack_last_writes: !self.is_snapshot,
        };
        self.output.show(&view, &mut context.out)?;
        Ok(Exit::Success)
    }
}
