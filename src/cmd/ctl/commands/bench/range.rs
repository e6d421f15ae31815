//! `bench range`: measures reads.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use bytes::Bytes;

use super::{Shared, run_single};
use crate::client::{self, Client};
use crate::cmd::Error;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::output::permission::prefix_end;
use crate::pb::etcdserverpb::RangeRequest;

/// The page size that the Kubernetes watch cache uses.
const PAGE_SIZE: i64 = 10_000;

#[derive(Debug, clap::Args)]
pub(crate) struct RangeArgs {
    #[command(flatten)]
    pub shared: Shared,
    /// Limit in requests per second; 0 means none
    #[arg(long, value_name = "uint", default_value = "0")]
    pub rate: u64,
    /// Requests to send
    #[arg(long, value_name = "uint", default_value = "10000")]
    pub total: u64,
    /// Read mode: l is linearizable; s is local and may be stale
    #[arg(long, value_name = "string", default_value = "l")]
    pub consistency: String,
    /// Most keys to return per read; 0 means all
    #[arg(long, value_name = "int", default_value = "0")]
    pub limit: i64,
    /// Count the keys instead of reading them
    #[arg(long)]
    pub count_only: bool,
    /// Omit the values
    #[arg(long)]
    pub keys_only: bool,
    /// Receive each range as a stream (etcd 3.7 or later)
    #[arg(long)]
    pub stream: bool,
    /// Read each range in pages of 10,000 keys
    #[arg(long)]
    pub paginate: bool,
    /// Read every key that starts with the given key
    #[arg(long)]
    pub prefix: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

/// Parses `--consistency`: `s` is serializable and `l` is linearizable.
pub(super) fn serializable(consistency: &str) -> Result<bool, Error> {
    match consistency {
        "l" => Ok(false),
        "s" => Ok(true),
        other => Err(Error::usage(format!("unknown consistency {other:?}; use l or s"))),
    }
}

pub(super) fn run(args: &RangeArgs, context: &mut CtlContext) -> Result<(), Error> {
    let bytes = |at: usize| args.args.get(at).map(|arg| Bytes::copy_from_slice(arg.as_bytes()));
    if args.args.len() > 2 || (args.args.is_empty() && !args.prefix) {
        return Err(Error::usage("bench range takes a key and an optional range end"));
    }
    if args.args.len() == 2 && args.prefix {
        return Err(Error::usage("a range end and --prefix cannot be used together"));
    }
    if args.paginate && args.limit > 0 {
        return Err(Error::usage("--paginate and --limit are mutually exclusive"));
    }
    if args.paginate && args.stream {
        return Err(Error::usage("--paginate and --stream are mutually exclusive"));
    }
    if args.count_only && args.keys_only {
        return Err(Error::usage(
            "`--keys-only` and `--count-only` cannot be set at the same time",
        ));
    }
    let serializable = serializable(&args.consistency)?;
    let mut key = bytes(0).unwrap_or_default();
    let range_end =
        if args.prefix { Bytes::from(prefix_end(&key)) } else { bytes(1).unwrap_or_default() };
    if key.is_empty() {
        key = Bytes::from_static(b"\0");
    }
    let request = RangeRequest {
        key,
        range_end,
        limit: if args.paginate { PAGE_SIZE } else { args.limit },
        serializable,
        count_only: args.count_only,
        keys_only: args.keys_only,
        ..Default::default()
    };
    let paginate = args.paginate;
    let stream = args.stream;
    let load = async move |client: &Client, _turn: u64| {
        if paginate {
            pages(client, request.clone()).await
        } else if stream {
            let mut messages = client.range_stream(&request);
            while messages.next().await?.is_some() {}
            Ok(())
        } else {
            client.range(request.clone()).await.map(|_| ())
        }
    };
    run_single("range", &args.shared, (args.total, args.rate), context, load)
}

/// Reads all pages of a range at the revision of the first page.
async fn pages(client: &Client, mut request: RangeRequest) -> Result<(), client::Error> {
    loop {
        let reply = client.range(request.clone()).await?;
        if request.revision == 0 {
            request.revision = reply.header.unwrap_or_default().revision;
        }
        if !reply.more {
            return Ok(());
        }
        let Some(last) = reply.kvs.last() else { return Ok(()) };
        request.key = [&last.key[..], &[0]].concat().into();
    }
}
