//! `bench txn-put` and `bench txn-mixed`: measure transactions.

use std::cell::RefCell;
use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::rc::Rc;
use std::time::Instant;

use bytes::Bytes;

use super::keys::{check, key, random};
use super::range::serializable;
use super::{Harness, RequestSchedule, Samples, Shared, drive, locally, run_single};
use crate::client::Client;
use crate::cmd::Error;
use crate::cmd::ctl::session::CtlContext;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{PutRequest, RangeRequest, RequestOp, TxnRequest};

#[derive(Debug, clap::Args)]
pub(crate) struct TxnPutArgs {
    #[command(flatten)]
    pub shared: Shared,
    /// Bytes per key
    #[arg(long, value_name = "uint", default_value = "8")]
    pub key_size: u64,
    /// Bytes per value
    #[arg(long, value_name = "uint", default_value = "8")]
    pub val_size: u64,
    /// Writes in each transaction
    #[arg(long, value_name = "uint", default_value = "1")]
    pub txn_ops: u64,
    /// Limit in requests per second; 0 means none
    #[arg(long, value_name = "uint", default_value = "0")]
    pub rate: u64,
    /// Requests to send
    #[arg(long, value_name = "uint", default_value = "10000")]
    pub total: u64,
    /// Number of distinct keys to choose from
    #[arg(long, value_name = "uint", default_value = "1")]
    pub key_space_size: u64,
}

#[derive(Debug, clap::Args)]
pub(crate) struct TxnMixedArgs {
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
    /// End of the range to read; defaults to the end of the key space
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub end_key: OsString,
    /// Most keys to return per read; 0 means all
    #[arg(long, value_name = "int", default_value = "1000")]
    pub limit: i64,
    /// Number of distinct keys to choose from
    #[arg(long, value_name = "uint", default_value = "1")]
    pub key_space_size: u64,
    /// Read mode: l is linearizable; s is local and may be stale
    #[arg(long, value_name = "string", default_value = "l")]
    pub consistency: String,
    /// Reads per write
    #[arg(long, value_name = "float", default_value = "1")]
    pub rw_ratio: String,
    /// Accepted and ignored, as in etcd's benchmark.
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

fn then(ops: impl IntoIterator<Item = Request>) -> TxnRequest {
    let success = ops.into_iter().map(|request| RequestOp { request: Some(request) }).collect();
    TxnRequest { success, ..Default::default() }
}

pub(super) fn run_put(args: &TxnPutArgs, context: &mut CtlContext) -> Result<(), Error> {
    let size = check(args.key_size, args.key_space_size)?;
    let ops = args.txn_ops;
    let space = args.key_space_size;
    if ops > space {
        return Err(Error::usage(format!(
            "expected --txn-ops no larger than --key-space-size, got txn-ops({ops}) \
             key-space-size({space})"
        )));
    }
    let value = random(args.val_size);
    let load = async move |client: &Client, turn: u64| {
        let puts = (0..ops).map(|op| {
            let number = (turn.wrapping_mul(ops).wrapping_add(op)) % space;
            let key = key(number, size);
            let value = value.clone();
            Request::RequestPut(PutRequest { key, value, ..Default::default() })
        });
        client.txn(then(puts)).await.map(|_| ())
    };
    run_single("txn-put", &args.shared, (args.total, args.rate), context, load)
}

pub(super) fn run_mixed(args: &TxnMixedArgs, context: &mut CtlContext) -> Result<(), Error> {
    let size = check(args.key_size, args.key_space_size)?;
    let ratio: f64 = match args.rw_ratio.parse() {
        Ok(ratio) if ratio >= 0.0 => ratio,
        _ => {
            return Err(Error::usage(format!(
                "--rw-ratio must be a non-negative number, found {:?}",
                args.rw_ratio
            )));
        }
    };
    // An infinite ratio means only reads.
    let reads = if ratio.is_finite() { ratio / (1.0 + ratio) } else { 1.0 };
    let serializable = serializable(&args.consistency)?;
    let read = RangeRequest {
        key: Bytes::from_static(b"\0"),
        range_end: match args.end_key.as_bytes() {
            b"" => Bytes::from_static(b"\0"),
            end => Bytes::copy_from_slice(end),
        },
        limit: args.limit,
        serializable,
        ..Default::default()
    };
    let value = random(args.val_size);
    let space = args.key_space_size;
    let harness = Harness::connect(&args.shared, context)?;
    let turns = Rc::new(RequestSchedule::new(args.total, args.rate));
    let read_samples = Rc::new(RefCell::new(Samples::begin()));
    let write_samples = Rc::new(RefCell::new(Samples::begin()));
    let both = Rc::new(RefCell::new(Samples::begin()));
    let reads_to = read_samples.clone();
    let writes_to = write_samples.clone();
    let load = async move |client: &Client, turn: u64| {
        let is_read = fastrand::f64() < reads;
        let request = if is_read {
            Request::RequestRange(read.clone())
        } else {
            let key = key(turn % space, size);
            let value = value.clone();
            Request::RequestPut(PutRequest { key, value, ..Default::default() })
        };
        let began = Instant::now();
        let result = client.txn(then([request])).await.map(|_| ());
        let samples = if is_read { &reads_to } else { &writes_to };
        samples.borrow_mut().add(began, Instant::now(), result.as_ref().err());
        result
    };
    harness.session.block_on(locally(async {
        let work = drive(&harness.clients, &turns, &both, load);
        harness.supervise(&turns, args.total, &both, work).await;
    }));
    let taken = |samples: Rc<RefCell<Samples>>| samples.replace(Samples::begin());
    let loads = vec![
        harness.load("txn-mixed read", taken(read_samples)),
        harness.load("txn-mixed write", taken(write_samples)),
    ];
    harness.show(&args.shared, loads, context)
}
