//! `check`: tests a cluster or disk against a workload.

mod datascale;
mod disk;
mod perf;

use std::ffi::OsString;
use std::io::{self, Write};
use std::time::Duration;

use crate::client::Client;
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::load::{Samples, raise_open_file_limit};
use crate::cmd::ctl::session::{Context, Session};
use crate::cmd::output::permission::prefix_end;
use crate::cmd::quote::quote;
use crate::pb::etcdserverpb::{CompactionRequest, DeleteRangeRequest, RangeRequest};

#[derive(Debug, clap::Args)]
pub struct Check {
    #[command(subcommand)]
    pub command: CheckCommand,
}

#[derive(Debug, clap::Subcommand)]
pub enum CheckCommand {
    /// Write keys for 60 seconds and grade throughput and latency
    #[command(override_usage = "perf [options]")]
    #[command(after_long_help = "  ekctl check perf --load m")]
    Perf(PerfArgs),
    /// Write many keys and report the memory growth of the first endpoint
    #[command(override_usage = "datascale [options]")]
    #[command(after_long_help = "  ekctl check datascale --load s --auto-compact")]
    Datascale(DatascaleArgs),
    /// Test whether a local disk syncs fast enough for the WAL
    #[command(next_help_heading = crate::cmd::compat::cobra::BEYOND, override_usage = "disk --dir <directory>")]
    #[command(after_long_help = "  ekctl check disk --dir /var/lib/etcd")]
    Disk(disk::DiskArgs),
}

#[derive(Debug, clap::Args)]
pub struct PerfArgs {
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
pub struct DatascaleArgs {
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

/// Cleaning up takes no longer than this, as in etcd.
const CLEANUP: Duration = Duration::from_secs(30);

pub(crate) fn run(command: &CheckCommand, context: &mut Context) -> Result<(), Failure> {
    match command {
        CheckCommand::Perf(args) => perf::run(args, context),
        CheckCommand::Datascale(args) => datascale::run(args, context),
        CheckCommand::Disk(args) => disk::run(args, context),
    }
}

/// The model of a load, by its long or short name: 0 to 3.
fn model(name: &str) -> Result<usize, Failure> {
    match name {
        "s" | "small" => Ok(0),
        "m" | "medium" => Ok(1),
        "l" | "large" => Ok(2),
        "xl" | "xLarge" => Ok(3),
        _ => {
            Err(Failure::with(crate::cmd::Exit::Unsupported, format!("unknown load option {name}")))
        }
    }
}

/// A connection for each of `count` clients, as etcd's check makes them.
fn clients(count: usize, context: &mut Context) -> Result<(Session, Vec<Client>), Failure> {
    let setup = context.configure()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    raise_open_file_limit(count * setup.globals.endpoints.len());
    let mut clients = vec![session.client.clone()];
    while clients.len() < count {
        clients.push(setup.client(&setup.globals.endpoints)?);
    }
    Ok((session, clients))
}

/// A key under `prefix`, `size` bytes long behind it: a random number and zeros.
fn random_key(prefix: &[u8], size: usize) -> bytes::Bytes {
    let number = super::bench::keys::key(fastrand::u64(..i64::MAX.unsigned_abs()), size);
    [prefix, &number].concat().into()
}

/// Whether there are keys under the prefix; then nothing may be written there and deleted again.
fn is_used(prefix: &[u8], session: &Session) -> Result<bool, Failure> {
    let request = RangeRequest {
        key: key_of(prefix),
        range_end: prefix_end(prefix).into(),
        limit: 1,
        ..Default::default()
    };
    let client = session.patient();
    let found = session.block_on(session.call("KV/Range", client.range(request)))?;
    Ok(!found.kvs.is_empty())
}

/// A prefix as a key: the empty one begins with the smallest key.
fn key_of(prefix: &[u8]) -> bytes::Bytes {
    if prefix.is_empty() { bytes::Bytes::from_static(b"\0") } else { prefix.to_vec().into() }
}

fn delete_all(prefix: &[u8]) -> DeleteRangeRequest {
    let (key, range_end) = (key_of(prefix), prefix_end(prefix).into());
    DeleteRangeRequest { key, range_end, prev_kv: false }
}

fn compact(revision: i64, session: &Session, context: &mut Context) -> Result<(), Failure> {
    writeln!(context.out, "Compacting with revision {revision}")?;
    context.out.flush()?;
    let client = session.client.within(CLEANUP);
    let request = CompactionRequest { revision, physical: true };
    session.block_on(session.call("KV/Compact", client.compact(request)))?;
    writeln!(context.out, "Compacted with revision {revision}")?;
    Ok(())
}

/// Every endpoint of the client, one after the other.
fn defragment(session: &Session, context: &mut Context) -> Result<(), Failure> {
    for endpoint in session.client.endpoints() {
        let mut name = Vec::new();
        quote(&mut name, endpoint.as_bytes());
        let name = String::from_utf8_lossy(&name);
        writeln!(context.out, "Defragmenting {name}")?;
        context.out.flush()?;
        let client = session.client.at(&endpoint).within(CLEANUP);
        session.block_on(session.call("Maintenance/Defragment", client.defragment()))?;
        writeln!(context.out, "Defragmented {name}")?;
    }
    Ok(())
}

/// Says which requests failed; whether none did.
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
