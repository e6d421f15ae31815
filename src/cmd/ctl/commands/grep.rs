//! `grep`: searches the keys and values of a cluster.

use crate::cmd::analysis::{FilterStage, GREP_HELP, GrepFlags, SummaryFormat};
use crate::cmd::ctl::session::{CtlContext, verdict};
use crate::cmd::{Error, Exit, formats};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "grep [options] <pattern> [prefix...]",
    after_help = GREP_HELP,
    after_long_help = "  ekctl grep -F db.internal --prefix /app/\n  \
                       ekctl grep 'image: nginx' --namespace shop",
    arg = formats::summary()
)]
pub(crate) struct GrepArgs {
    #[command(flatten)]
    flags: GrepFlags,
}

pub(in crate::cmd::ctl) fn run(args: &GrepArgs, context: &mut CtlContext) -> Result<(), Error> {
    verdict(search(&args.flags, context))
}

fn search(flags: &GrepFlags, context: &mut CtlContext) -> Result<Exit, Error> {
    let (grep, _) = flags.prepare(0).map_err(Error::usage)?;
    let session = context.connect()?;
    let format = SummaryFormat::of(session.output.format);
    let source = session.source(&grep.selector, grep.revision)?;
    grep.run(&source, FilterStage::AfterSource, format, &mut context.out)
        .map_err(|error| session.explain_read(error, &grep.selector))
}
