//! Benchmarks a paged listing at an old revision under concurrent writes, on `ekd` and etcd 3.7.
//!
//! ```text
//!  ETCDKIT_LIVE=.. cargo test --release --test it -- --ignored --nocapture listing_beside_writers
//!  ETCDKIT_KEYS=100000  ETCDKIT_PAGE=500  ETCDKIT_ROUNDS=3
//! ```
//! A tenth of the keys change after the listed revision, and 500 puts a second continue. The CPU
//! cost of the writers is measured first and subtracted.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use etcdkit::client::Client;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::{PutRequest, RangeRequest, RequestOp, TxnRequest};

use crate::support::etcd;
use crate::support::process::Server;
use crate::support::sandbox::EKD;

const WRITERS: u64 = 5;
/// The interval between the puts of one writer.
const PUT_INTERVAL: Duration = Duration::from_millis(10);

fn put(number: u64, value: u8) -> PutRequest {
    // Adjacent keys must not have adjacent revisions.
    let key = format!("/registry/{:016x}", number.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    PutRequest { key: key.into(), value: vec![value; 256].into(), ..PutRequest::default() }
}

async fn load(client: &Client, numbers: std::ops::Range<u64>, value: u8) {
    let first = Arc::new(AtomicU64::new(numbers.start));
    let tasks: Vec<_> = (0..16)
        .map(|_| {
            let (client, first, end) = (client.clone(), Arc::clone(&first), numbers.end);
            tokio::spawn(async move {
                loop {
                    let from = first.fetch_add(128, Ordering::Relaxed);
                    if from >= end {
                        return;
                    }
                    let op = |number| RequestOp {
                        request: Some(Request::RequestPut(put(number, value))),
                    };
                    let success = (from..(from + 128).min(end)).map(op).collect();
                    client.txn(TxnRequest { success, ..TxnRequest::default() }).await.unwrap();
                }
            })
        })
        .collect();
    for task in tasks {
        task.await.unwrap();
    }
}

/// Lists all keys at `revision`. Returns the numbers of keys and pages.
async fn list(client: &Client, revision: i64, limit: i64) -> (usize, usize) {
    let (mut key, mut keys, mut pages) = (Bytes::from_static(b"/registry/"), 0, 0);
    loop {
        let range_end = Bytes::from_static(b"/registry0");
        let request = RangeRequest { key, range_end, revision, limit, ..RangeRequest::default() };
        let page = client.range(request).await.unwrap();
        keys += page.kvs.len();
        pages += 1;
        assert!(page.kvs.iter().all(|kv| kv.value[0] == b'a' && kv.mod_revision <= revision));
        match page.kvs.last() {
            Some(last) if page.more => key = [&last.key[..], b"\0"].concat().into(),
            _ => return (keys, pages),
        }
    }
}

/// Returns the wall-clock time of a listing and the server's CPU time for it, in seconds.
async fn measure(binary: &Path, keys: u64, limit: i64) -> (f64, f64) {
    let scratch = tempfile::tempdir().unwrap();
    let server = Server::start(binary, &scratch.path().join("data"), &["--log-level=error"]);
    let client = server.client().within(Duration::from_secs(600));
    load(&client, 0..keys, b'a').await;
    let newest = client.range(RangeRequest { key: "none".into(), ..RangeRequest::default() });
    let revision = newest.await.unwrap().header.unwrap().revision;
    load(&client, 0..keys / 10, b'b').await;
    let over = Arc::new(AtomicBool::new(false));
    let writers: Vec<_> = (0..WRITERS)
        .map(|writer| {
            let (client, over) = (client.clone(), Arc::clone(&over));
            tokio::spawn(async move {
                let mut number = writer;
                let mut ticks = tokio::time::interval(PUT_INTERVAL);
                while !over.load(Ordering::Relaxed) {
                    ticks.tick().await;
                    number = (number + 7919 * WRITERS) % keys;
                    client.put(put(number, b'b')).await.unwrap();
                }
            })
        })
        .collect();
    // Warm up, then measure the CPU that the writers alone cause.
    tokio::time::sleep(Duration::from_secs(1)).await;
    let (begun, before) = (Instant::now(), server.cpu());
    tokio::time::sleep(Duration::from_secs(2)).await;
    let alone = (server.cpu() - before) / begun.elapsed().as_secs_f64();
    let (begun, before) = (Instant::now(), server.cpu());
    let (found, pages) = list(&client, revision, limit).await;
    let (wall, cpu) = (begun.elapsed().as_secs_f64(), server.cpu() - before);
    assert_eq!((found as u64, pages as u64), (keys, keys.div_ceil(limit.unsigned_abs())));
    over.store(true, Ordering::Relaxed);
    for writer in writers {
        writer.await.unwrap();
    }
    (wall, (cpu - alone * wall).max(0.0))
}

#[tokio::test]
#[ignore = "a benchmark; needs etcd 3.7 in ETCDKIT_LIVE"]
#[expect(clippy::print_stderr, reason = "prints its results")]
async fn manual_listing_beside_writers() {
    let etcd = etcd::binary("3.7", "etcd");
    let ekd = Path::new(EKD);
    let number = |name: &str, default: u64| {
        std::env::var(name).map_or(default, |text| text.parse().unwrap())
    };
    let keys = number("ETCDKIT_KEYS", 100_000);
    let limit = i64::try_from(number("ETCDKIT_PAGE", 500)).unwrap();
    for _ in 0..number("ETCDKIT_ROUNDS", 3) {
        let (theirs, ours) = (measure(&etcd, keys, limit).await, measure(ekd, keys, limit).await);
        eprintln!(
            "{keys} keys in pages of {limit}: etcd {:.2} s, CPU {:.2} s; ekd {:.2} s, CPU {:.2} s; \
             ratio {:.3}, CPU {:.3}",
            theirs.0,
            theirs.1,
            ours.0,
            ours.1,
            ours.0 / theirs.0,
            ours.1 / theirs.1
        );
    }
}
