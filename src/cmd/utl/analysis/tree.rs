//! `tree`: shows the keys of a database as a directory tree.

use super::source::{SourceArgs, explain_order, one_input};
use crate::cmd::analysis::TreeFlags;
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct TreeArgs {
    #[command(flatten)]
    flags: TreeFlags,
    #[command(flatten)]
    source: SourceArgs,
}

pub(super) fn run(args: &TreeArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let (selector, files) = args.flags.selector(1).map_err(Error::usage)?;
    let output = context.output()?;
    let explain = |failure| explain_order(failure, args.flags.arguments(), "tree PREFIX");
    let input = args.source.input(one_input("tree", &files)?, context).map_err(explain)?;
    let revision = args.flags.revision();
    let tree = args.source.read(&input, revision, context, |keys, _| {
        Ok(args.flags.read(keys.source(), &selector)?)
    })?;
    output.show(&tree, &mut context.out)?;
    Ok(Exit::Success)
}
