//! `ls`: lists one level of the keys of a database.

use super::source::{SourceArgs, explain_order, one_input};
use crate::cmd::analysis::LsFlags;
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct LsArgs {
    #[command(flatten)]
    flags: LsFlags,
    #[command(flatten)]
    source: SourceArgs,
}

pub(super) fn run(args: &LsArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let (ls, files) = args.flags.prepare(1).map_err(Error::usage)?;
    let format = context.output()?.format;
    let explain = |failure| explain_order(failure, args.flags.arguments(), "ls PREFIX");
    let input = args.source.input(one_input("ls", &files)?, context).map_err(explain)?;
    let listing = args.source.read(&input, ls.revision, context, |keys, _| {
        let source = keys.source();
        Ok(ls.read(source, &|leases| source.lease_ttls(leases))?)
    })?;
    listing.write(format, &mut context.out)?;
    Ok(Exit::Success)
}
