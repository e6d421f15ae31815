//! `compaction`: discards the history before a revision.

use std::ffi::OsString;
use std::io::Write;
use std::os::unix::ffi::OsStrExt;

use crate::cmd::compat::go_flags;
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::Context;
use crate::pb::etcdserverpb::CompactionRequest;

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "compaction [options] <revision>",
    long_about = concat!(
        "Discard the history before a revision\n\n",
        "Compaction frees space inside the database file. Run defrag afterwards to shrink the file.",
    ),
    after_long_help = "  ekctl compaction 1200 --physical"
)]
pub struct CompactionArgs {
    /// Return only after the old revisions are deleted from the database
    #[arg(long)]
    pub physical: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(args: &CompactionArgs, context: &mut Context) -> Result<(), Failure> {
    let [revision] = &args.args[..] else {
        return Err(Failure::args("compaction command needs 1 argument"));
    };
    let revision = go_flags::int(revision.as_bytes(), 10).map_err(Failure::error)?;
    let session = context.connect()?;
    let client = session.client.within(session.timeout());
    let request = CompactionRequest { revision, physical: args.physical };
    session.block_on(session.call("KV/Compact", client.compact(request)))?;
    writeln!(context.out, "compacted revision {revision}")?;
    Ok(())
}
