//! `bench put`: measures writes.

use std::time::Duration;

use super::keys::{check, key, random};
use super::{Harness, RequestSchedule, Shared, locally};
use crate::base::go::flags::GoDuration;
use crate::client::Client;
use crate::cmd::Error;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::humanize;
use crate::pb::etcdserverpb::{CompactionRequest, HashKvRequest, PutRequest, RangeRequest};

#[derive(Debug, clap::Args)]
pub(crate) struct PutArgs {
    #[command(flatten)]
    pub shared: Shared,
    /// Bytes per key
    #[arg(long, value_name = "uint", default_value = "8")]
    pub key_size: u64,
    /// Bytes per value
    #[arg(long, value_name = "uint", default_value = "8")]
    pub val_size: u64,
    /// Limit in requests per second; 0 means none
    #[arg(long, value_name = "uint", default_value = "0")]
    pub rate: u64,
    /// Requests to send
    #[arg(long, value_name = "uint", default_value = "10000")]
    pub total: u64,
    /// Number of distinct keys to choose from
    #[arg(long, value_name = "uint", default_value = "1")]
    pub key_space_size: u64,
    /// Choose keys in order instead of at random
    #[arg(long)]
    pub sequential_keys: bool,
    /// Compact this often during the run; 0s means never
    #[arg(long, value_name = "duration", default_value = "0s")]
    pub compact_interval: GoDuration,
    /// Revisions that each compaction retains
    #[arg(long, value_name = "int", default_value = "1000")]
    pub compact_index_delta: i64,
    /// Afterwards, time a hash of the key space
    #[arg(long)]
    pub check_hashkv: bool,
}

pub(super) fn run(args: &PutArgs, context: &mut CtlContext) -> Result<(), Error> {
    let size = check(args.key_size, args.key_space_size)?;
    let value = random(args.val_size);
    let space = args.key_space_size;
    let sequential = args.sequential_keys;
    let request = async move |client: &Client, turn: u64| {
        let number = if sequential { turn % space } else { fastrand::u64(..space) };
        let key = key(number, size);
        let value = value.clone();
        client.put(PutRequest { key, value, ..Default::default() }).await.map(|_| ())
    };
    let harness = Harness::connect(&args.shared, context)?;
    let turns = RequestSchedule::new(args.total, args.rate);
    let every = args.compact_interval.wait();
    let samples = harness.session.block_on(locally(async {
        let load = harness.drive(turns, args.total, request);
        if every.is_zero() {
            return Ok(load.await);
        }
        tokio::select! {
            samples = load => Ok(samples),
            failure = compact(&harness, every, args.compact_index_delta) => Err(failure),
        }
    }))?;
    let load = harness.load("put", samples);
    harness.show(&args.shared, vec![load], context)?;
    if args.check_hashkv { hash(&harness, context) } else { Ok(()) }
}

/// Compacts periodically. Returns only on failure.
async fn compact(harness: &Harness, every: Duration, delta: i64) -> Error {
    let client = &harness.session.client;
    let client = client.within(Duration::from_secs(5));
    loop {
        tokio::time::sleep(every).await;
        let request = RangeRequest::new("foo");
        let revision = match harness.session.run_async(client.range(request)).await {
            Ok(reply) => reply.header.unwrap_or_default().revision - delta,
            Err(failure) => return failure,
        };
        if revision > 0 {
            let request = CompactionRequest { revision, physical: false };
            if let Err(failure) = harness.session.run_async(client.compact(request)).await {
                return failure;
            }
        }
    }
}

/// Prints the first endpoint's hash, the time taken to compute it, and the database size.
fn hash(harness: &Harness, context: &mut CtlContext) -> Result<(), Error> {
    use std::io::Write;
    let endpoint = harness.session.client.endpoints().swap_remove(0);
    let client = harness.session.client.at(&endpoint);
    let began = std::time::Instant::now();
    let request = HashKvRequest { revision: 0 };
    let hash = harness.session.run(client.hash_kv(request))?;
    let took = GoDuration::from(began.elapsed());
    let status = harness.session.run(client.status())?;
    let size = humanize(u64::try_from(status.db_size).unwrap_or_default());
    // Keep this text out of JSON output.
    let text = format!(
        "\nhash of all keys\n  endpoint  {endpoint}\n  hash      {}\n  took      {took}\n  db size   {size}\n",
        hash.hash
    );
    match harness.session.output.format {
        crate::cmd::output::OutputFormat::Simple => context.out.write_all(text.as_bytes())?,
        _ => crate::cmd::output::write_stderr(&text),
    }
    Ok(())
}
