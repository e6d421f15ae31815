//! `check`: tests a cluster or disk against a workload.

mod datascale;
mod disk;
mod perf;
mod signals;

use std::ffi::OsString;
use std::io::{self, Write};
use std::time::Duration;

use crate::base::go::flags::quoted;
use crate::client::Client;
use crate::cmd::ctl::load::{Samples, raise_open_file_limit};
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::output::permission::prefix_end;
use crate::cmd::{Error, formats};
use crate::pb::etcdserverpb::{CompactionRequest, DeleteRangeRequest, RangeRequest};

#[derive(Debug, clap::Args)]
#[command(arg = formats::text_only())]
pub(crate) struct Check {
    #[command(subcommand)]
    pub command: CheckCommand,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum CheckCommand {
    /// Write keys for 60 seconds and grade throughput and latency
    #[command(override_usage = "perf [options]")]
    #[command(after_long_help = "  ekctl check perf --load m")]
    Perf(PerfArgs),
    /// Write many keys and report the memory growth of the first endpoint
    #[command(override_usage = "datascale [options]")]
    #[command(after_long_help = "  ekctl check datascale --load s --auto-compact")]
    Datascale(DatascaleArgs),
    /// Test whether a local disk syncs fast enough for the WAL
    #[command(
        next_help_heading = crate::cmd::parser::NATIVE_ONLY,
        override_usage = "disk --dir <directory>",
        arg = formats::report()
    )]
    #[command(after_long_help = "  ekctl check disk --dir /var/lib/etcd")]
    Disk(disk::DiskArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct PerfArgs {
    /// Writes per second: s (150), m (1,000), l (8,000) or xl (15,000)
    #[arg(long, value_name = "string", default_value = "s")]
    pub load: String,
    /// Unused prefix for the test keys
    #[arg(long, value_name = "string", default_value = "/etcdctl-check-perf/")]
    pub prefix: OsString,
    /// Afterwards, discard the history of all keys in the cluster
    #[arg(long)]
    pub auto_compact: bool,
    /// Afterwards, defragment each endpoint
    #[arg(long)]
    pub auto_defrag: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct DatascaleArgs {
    /// Keys to write: s (10,000), m (100,000), l (1 million) or xl (3 million)
    #[arg(long, value_name = "string", default_value = "s")]
    pub load: String,
    /// Unused prefix for the test keys
    #[arg(long, value_name = "string", default_value = "/etcdctl-check-datascale/")]
    pub prefix: OsString,
    /// Afterwards, discard the history of all keys in the cluster
    #[arg(long)]
    pub auto_compact: bool,
    /// Afterwards, defragment each endpoint
    #[arg(long)]
    pub auto_defrag: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

/// etcdctl's time limit for the cleanup.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) fn run(command: &CheckCommand, context: &mut CtlContext) -> Result<(), Error> {
    match command {
        CheckCommand::Perf(args) => perf::run(args, context),
        CheckCommand::Datascale(args) => datascale::run(args, context),
        CheckCommand::Disk(args) => disk::run(args, context),
    }
}

/// Returns the index, from 0 to 3, of the workload size with this long or short name.
fn model(name: &str) -> Result<usize, Error> {
    match name {
        "s" | "small" => Ok(0),
        "m" | "medium" => Ok(1),
        "l" | "large" => Ok(2),
        "xl" | "xLarge" => Ok(3),
        _ => Err(Error::with(crate::cmd::Exit::Unsupported, format!("unknown load option {name}"))),
    }
}

/// Creates `count` clients. As in etcdctl, each has its own connection.
fn clients(count: usize, context: &mut CtlContext) -> Result<(CtlSession, Vec<Client>), Error> {
    let setup = context.configure()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    // Fail early if the context is read-only. A check would otherwise count rejected writes for a
    // minute before it reports them.
    if let Some(by) = setup.read_only.clone() {
        return Err(session.advise(&crate::client::Error::ReadOnly { by, method: "Put" }));
    }
    raise_open_file_limit(count * setup.globals.endpoints.len());
    let mut clients = vec![session.client.clone()];
    while clients.len() < count {
        clients.push(setup.client(&setup.globals.endpoints)?);
    }
    Ok((session, clients))
}

/// Returns `prefix` followed by `size` bytes: a random number padded with zeros.
fn random_key(prefix: &[u8], size: usize) -> bytes::Bytes {
    let number = super::bench::keys::key(fastrand::u64(..i64::MAX.unsigned_abs()), size);
    [prefix, &number].concat().into()
}

/// Returns whether the prefix has keys. The cleanup would delete them, so the check must not run.
fn is_used(prefix: &[u8], session: &CtlSession) -> Result<bool, Error> {
    let request = RangeRequest {
        key: key_of(prefix),
        range_end: prefix_end(prefix).into(),
        limit: 1,
        ..Default::default()
    };
    let client = session.client_with_timeout();
    let found = session.run_logged(RpcName::RANGE, client.range(request))?;
    Ok(!found.kvs.is_empty())
}

/// Returns the start of a prefix's range. The empty prefix starts at `\0`.
fn key_of(prefix: &[u8]) -> bytes::Bytes {
    if prefix.is_empty() { bytes::Bytes::from_static(b"\0") } else { prefix.to_vec().into() }
}

fn delete_all(prefix: &[u8]) -> DeleteRangeRequest {
    let key = key_of(prefix);
    let range_end = prefix_end(prefix).into();
    DeleteRangeRequest { key, range_end, prev_kv: false }
}

fn compact(revision: i64, session: &CtlSession, context: &mut CtlContext) -> Result<(), Error> {
    writeln!(context.out, "Compacting with revision {revision}")?;
    context.out.flush()?;
    let client = session.client.within(CLEANUP_TIMEOUT);
    let request = CompactionRequest { revision, physical: true };
    session.run_logged(RpcName::COMPACT, client.compact(request))?;
    writeln!(context.out, "Compacted with revision {revision}")?;
    Ok(())
}

fn defragment(session: &CtlSession, context: &mut CtlContext) -> Result<(), Error> {
    for endpoint in session.client.endpoints() {
        let name = quoted(endpoint.as_bytes());
        writeln!(context.out, "Defragmenting {name}")?;
        context.out.flush()?;
        let client = session.client.at(&endpoint).within(CLEANUP_TIMEOUT);
        session.run_logged(RpcName::DEFRAGMENT, client.defragment())?;
        writeln!(context.out, "Defragmented {name}")?;
    }
    Ok(())
}

/// Prints the request errors. Returns `true` if there were none.
fn no_errors(samples: &Samples, out: &mut dyn Write) -> io::Result<bool> {
    if samples.errors.is_empty() {
        return Ok(true);
    }
    writeln!(out, "FAIL: too many errors")?;
    for (error, count) in &samples.errors {
        writeln!(out, "FAIL: ERROR({error}) -> {count}")?;
    }
    Ok(false)
}
