//! `bench`: a single-threaded load generator with the flags of etcd's `benchmark` tool.

mod harness;
pub(crate) mod keys;
mod lease;
mod put;
mod range;
mod report;
mod stm;
mod txn;
mod watch;

use crate::cmd::ctl::load::{RequestSchedule, Samples, drive, locally};
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::{Error, formats};
use harness::{Harness, run_single};

const KEYS_STAY: &str =
    "The keys that a benchmark writes stay in the cluster. They have no prefix.";

#[derive(Debug, clap::Args)]
#[command(arg = formats::report(), after_help = KEYS_STAY)]
pub(crate) struct Bench {
    #[command(subcommand)]
    pub command: BenchCommand,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum BenchCommand {
    /// Measure writes of random or sequential keys
    #[command(override_usage = "put [options]", after_help = KEYS_STAY)]
    #[command(after_long_help = "  ekctl bench put --clients 100 --conns 10 --total 100000")]
    Put(put::PutArgs),
    /// Measure reads of a key, range or prefix
    #[command(override_usage = "range [options] <key> [range_end]")]
    #[command(after_long_help = "  ekctl bench range /app/ --prefix --clients 10")]
    Range(range::RangeArgs),
    /// Measure transactions of one or more writes
    #[command(override_usage = "txn-put [options]", after_help = KEYS_STAY)]
    #[command(after_long_help = "  ekctl bench txn-put --txn-ops 8 --key-space-size 1000")]
    TxnPut(txn::TxnPutArgs),
    /// Measure a mix of read and write transactions
    #[command(override_usage = "txn-mixed [options]", after_help = KEYS_STAY)]
    #[command(after_long_help = "  ekctl bench txn-mixed --rw-ratio 4")]
    TxnMixed(txn::TxnMixedArgs),
    /// Measure watch creation and event delivery
    #[command(override_usage = "watch [options]", after_help = KEYS_STAY)]
    #[command(after_long_help = "  ekctl bench watch --streams 10 --watch-per-stream 100")]
    Watch(watch::WatchArgs),
    /// Measure the delay between a write and its watch events
    #[command(override_usage = "watch-latency [options]", after_help = KEYS_STAY)]
    #[command(after_long_help = "  ekctl bench watch-latency --put-rate 100")]
    WatchLatency(watch::LatencyArgs),
    /// Measure lease renewals, with one lease per client
    #[command(override_usage = "lease-keepalive [options]")]
    #[command(after_long_help = "  ekctl bench lease-keepalive --clients 50")]
    LeaseKeepalive(lease::LeaseArgs),
    /// Measure read-modify-write transactions that retry on conflict
    #[command(override_usage = "stm [options]", after_help = KEYS_STAY)]
    #[command(after_long_help = "  ekctl bench stm --keys 100 --keys-per-txn 2 --clients 10")]
    Stm(stm::StmArgs),
}

/// The flags that every benchmark accepts.
#[derive(Debug, clap::Args)]
pub(crate) struct Shared {
    /// Concurrent clients, each with one request in flight
    #[arg(long, value_name = "uint", default_value = "1")]
    pub clients: u64,
    /// Connections shared among the clients
    #[arg(long, value_name = "uint", default_value = "1")]
    pub conns: u64,
    /// Also report each second separately
    #[arg(long)]
    pub sample: bool,
    /// Do not round the results
    #[arg(long)]
    pub precise: bool,
}

pub(crate) fn run(command: &BenchCommand, context: &mut CtlContext) -> Result<(), Error> {
    match command {
        BenchCommand::Put(args) => put::run(args, context),
        BenchCommand::Range(args) => range::run(args, context),
        BenchCommand::TxnPut(args) => txn::run_put(args, context),
        BenchCommand::TxnMixed(args) => txn::run_mixed(args, context),
        BenchCommand::Watch(args) => watch::run(args, context),
        BenchCommand::WatchLatency(args) => watch::run_latency(args, context),
        BenchCommand::LeaseKeepalive(args) => lease::run(args, context),
        BenchCommand::Stm(args) => stm::run(args, context),
    }
}
