//! `ls`: lists one level of keys.

use crate::cmd::analysis::LsFlags;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::{Error, formats};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "ls [options] [prefix...]",
    after_help = "Prints one full name on each line. A directory ends with a slash, and /app lists \
                  the directory /app/. The TTL is the time that the key's lease has left.",
    after_long_help = "  ekctl ls\n  ekctl ls -l /app",
    arg = formats::report()
)]
pub(crate) struct LsArgs {
    #[command(flatten)]
    flags: LsFlags,
}

pub(crate) fn run(LsArgs { flags }: &LsArgs, context: &mut CtlContext) -> Result<(), Error> {
    let (ls, _) = flags.prepare(0).map_err(Error::usage)?;
    let session = context.connect()?;
    let source = session.source(&ls.selector, ls.revision)?;
    let listing = ls.read(&source, &|leases| source.remaining_ttls(leases));
    let listing = listing.map_err(|error| session.explain_read(error, &ls.selector))?;
    Ok(listing.write(session.output.format, &mut context.out)?)
}
