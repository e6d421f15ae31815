//! `history`: shows every retained revision of the selected keys.

use crate::cmd::analysis::{HistoryFlags, HistoryView};
use crate::cmd::ctl::long_replay::FOR_HISTORY;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::{Error, formats};
use crate::keys::analysis::{KeySource, NO_PROGRESS};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "history [options] <key | prefix... --prefix | --last N>",
    after_help = "The default output decodes Kubernetes objects and masks Secrets. Use -w json for \
                  the stored bytes.",
    after_long_help = "  ekctl history /app/config --diff\n  ekctl history --last 20 -w table",
    arg = formats::history()
)]
pub(crate) struct HistoryArgs {
    #[command(flatten)]
    flags: HistoryFlags,
}

pub(in crate::cmd::ctl) fn run(args: &HistoryArgs, context: &mut CtlContext) -> Result<(), Error> {
    let (selector, _) = args.flags.selector(0).map_err(Error::usage)?;
    let session = context.connect()?;
    let style = &args.flags.style(&selector, &session.output).map_err(Error::usage)?;
    let source = session.source(&selector, 0)?.on_long_replay(FOR_HISTORY);
    let history = match args.flags.recent(style, source.revision()) {
        Some(recent) => source.recent(&selector, recent),
        None => source.changes(&selector, NO_PROGRESS),
    };
    let history = history.map_err(|error| session.explain(error))?;
    let view = HistoryView { history, logged: None, who: None, style, may_lack_last_writes: false };
    context.show(&session.output, &view)
}
