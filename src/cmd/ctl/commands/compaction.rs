//! `compaction`: discards the history before a revision.

use std::ffi::OsString;
use std::io::Write;
use std::os::unix::ffi::OsStrExt;

use crate::base::go;
use crate::client::choice::revision_read;
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, formats};
use crate::pb::errors;
use crate::pb::etcdserverpb::{CompactionRequest, RangeRequest};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "compaction [options] <revision>",
    long_about = concat!(
        "Discard the history before a revision\n\n",
        "Compaction frees space inside the database file. Run defrag afterwards to shrink the file.",
    ),
    after_long_help = "  ekctl compaction 1200 --physical\n  ekctl compaction --keep 1000",
    arg = formats::text_only()
)]
pub(crate) struct CompactionArgs {
    /// Return only after the old revisions are deleted from the database
    #[arg(long)]
    pub physical: bool,
    /// Instead of a revision, keep this many revisions before the current one
    #[arg(long, value_name = "uint", help_heading = NATIVE_ONLY)]
    keep: Option<u64>,
    /// Print which revisions would become unreadable, and change nothing
    #[arg(long, help_heading = NATIVE_ONLY)]
    dry_run: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(args: &CompactionArgs, context: &mut CtlContext) -> Result<(), Error> {
    if let Some(kept) = args.keep {
        return keep(kept, args, context);
    }
    let [revision] = &args.args[..] else {
        let hint = "pass the oldest revision to keep, or keep the last N revisions with --keep N";
        return Err(Error::usage("compaction command needs 1 argument").hint(hint));
    };
    let revision = go::flags::int(revision.as_bytes(), 10).map_err(Error::new)?;
    let session = context.connect()?;
    if args.dry_run {
        return preview(revision, current_revision(&session)?, args, &session, &mut context.out);
    }
    let client = session.client.within(session.timeout());
    let request = CompactionRequest { revision, physical: args.physical };
    session.run_logged(RpcName::COMPACT, client.compact(request))?;
    writeln!(context.out, "compacted revision {revision}")?;
    Ok(())
}

/// Succeeds if the history is already short enough, so that a scheduled job can repeat it.
fn keep(kept: u64, args: &CompactionArgs, context: &mut CtlContext) -> Result<(), Error> {
    if !args.args.is_empty() {
        return Err(Error::usage("compaction takes a revision or --keep, not both"));
    }
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let current = current_revision(&session)?;
    let revision = current.saturating_sub_unsigned(kept);
    if args.dry_run {
        return preview(revision, current, args, &session, &mut context.out);
    }
    let compact = async {
        match client.compact(CompactionRequest { revision, physical: args.physical }).await {
            Err(error) if error.is(errors::COMPACTED) => Ok(false),
            result => result.map(|_| true),
        }
    };
    if revision > 0 && session.run(compact)? {
        writeln!(context.out, "compacted revision {revision}")?;
    } else {
        writeln!(context.out, "nothing to compact at revision {current}")?;
    }
    Ok(())
}

/// Fails if etcd would reject the revision.
fn preview(
    revision: i64,
    current: i64,
    args: &CompactionArgs,
    session: &CtlSession,
    out: &mut dyn Write,
) -> Result<(), Error> {
    if revision > current {
        return Err(Error::new(format!(
            "revision {revision} is in the future: the current one is {current}"
        )));
    }
    let oldest = oldest_revision(current, session)?;
    if revision > oldest {
        writeln!(out, "would compact revision {revision}")?;
        writeln!(out, "{} would become unreadable", span(oldest, revision - 1))?;
        writeln!(out, "{} would stay readable", span(revision, current))?;
    } else if args.keep.is_some() || (oldest == 1 && revision >= 0) {
        writeln!(out, "nothing to compact at revision {current}")?;
    } else {
        return Err(Error::new(format!(
            "cannot compact revision {revision}: the history already starts at {oldest}"
        )));
    }
    Ok(())
}

fn span(first: i64, last: i64) -> String {
    if first == last { format!("revision {first}") } else { format!("revisions {first} to {last}") }
}

fn current_revision(session: &CtlSession) -> Result<i64, Error> {
    let client = session.client_with_timeout();
    let reply = session.run(client.range(revision_read()))?;
    Ok(reply.header.unwrap_or_default().revision)
}

/// No cheap call reports the oldest readable revision, so this bisects with reads of one key.
fn oldest_revision(current: i64, session: &CtlSession) -> Result<i64, Error> {
    let (mut low, mut high) = (1, current);
    while low < high {
        let revision = i64::midpoint(low, high);
        let client = session.client_with_timeout();
        let is_readable = async {
            match client.range(RangeRequest { revision, ..revision_read() }).await {
                Err(error) if error.is(errors::COMPACTED) => Ok(false),
                result => result.map(|_| true),
            }
        };
        if session.run(is_readable)? {
            high = revision;
        } else {
            low = revision + 1;
        }
    }
    Ok(low)
}
