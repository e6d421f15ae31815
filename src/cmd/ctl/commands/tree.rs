//! `tree`: shows keys as a directory tree.

use crate::cmd::analysis::TreeFlags;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::{Error, formats};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "tree [options] [prefix...]",
    after_long_help = "  ekctl tree /registry/ --depth 2 --count",
    arg = formats::report()
)]
pub(crate) struct TreeArgs {
    #[command(flatten)]
    flags: TreeFlags,
}

pub(crate) fn run(TreeArgs { flags }: &TreeArgs, context: &mut CtlContext) -> Result<(), Error> {
    let (selector, _) = flags.selector(0).map_err(Error::usage)?;
    let session = context.connect()?;
    let source = session.source(&selector, flags.revision())?;
    let tree =
        flags.read(&source, &selector).map_err(|error| session.explain_read(error, &selector))?;
    context.show(&session.output, &tree)
}
