//! `ls`: lists one level of keys.

use crate::cmd::analysis::{Ls, LsFlags};
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::{Error, formats};
use crate::keys::analysis::{KeySelector, SourceError};
use crate::ops::analysis::{ClusterSource, is_denied};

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
    let explain = |error| session.explain_read(error, &ls.selector);
    let source = open(&session, &ls).map_err(explain)?;
    let listing = ls.read(&source, &|leases| source.remaining_ttls(leases));
    let listing = listing.map_err(explain)?;
    Ok(listing.write(session.output.format, &mut context.out)?)
}

/// Opening reads one key. The user may be allowed to read a listed key, but not its directory.
fn open<'s>(session: &'s CtlSession, ls: &Ls<'_>) -> Result<ClusterSource<'s>, SourceError> {
    let open_at = |selector: &KeySelector| {
        ClusterSource::open(session.client_with_timeout(), &session.runtime, selector, ls.revision)
    };
    let mut source = open_at(&ls.selector);
    for key in ls.own_keys() {
        if source.as_ref().is_err_and(is_denied) {
            source = open_at(&key);
        }
    }
    source
}
