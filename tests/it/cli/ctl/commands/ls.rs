//! The requests of `ekctl ls`.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call, outcome};
use crate::support::fake_server::{Exchange, FakeServer};
use crate::support::responses::{header, pair};

#[tokio::test(flavor = "multi_thread")]
async fn only_the_keys_of_the_directory_are_read() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        let request: RangeRequest = exchange.message().await.unwrap();
        assert!(request.keys_only && request.key.starts_with(b"/a/"), "{request:?}");
        let kvs = ["/a/x/1", "/a/x/2", "/a/y"].map(|key| pair(key, "", 2)).to_vec();
        exchange.answer(&RangeResponse { header: header(2), kvs, more: false, count: 3 }).await;
    })
    .await;
    assert_eq!(call("ekctl", &fake, &["ls", "/a"], "").await, outcome("/a/x/\n/a/y\n", "", 0));
}

/// Lists `/a/` on a server with `keys`. Returns the number of names, of requests and of sent keys.
async fn cost(keys: impl Iterator<Item = String>) -> [usize; 3] {
    let keys = Arc::new(Vec::from_iter(keys));
    let sent = Arc::new(AtomicUsize::new(0));
    let counter = Arc::clone(&sent);
    let fake = FakeServer::start(move |mut exchange: Exchange| {
        let keys = Arc::clone(&keys);
        let sent = Arc::clone(&counter);
        async move {
            let request: RangeRequest = exchange.message().await.unwrap();
            let [start, end] = [request.key, request.range_end]
                .map(|bound| keys.partition_point(|key| key.as_bytes() < bound));
            let range = &keys[start..end.max(start)];
            let page = range.iter().take(request.limit as usize);
            let kvs = Vec::from_iter(page.map(|key| pair(key, "", 2)));
            sent.fetch_add(kvs.len(), Ordering::Relaxed);
            let more = kvs.len() < range.len();
            let count = range.len() as i64;
            exchange.answer(&RangeResponse { header: header(2), kvs, more, count }).await;
        }
    })
    .await;
    let names = call("ekctl", &fake, &["ls", "/a/"], "").await.stdout.lines().count();
    [names, fake.count("/Range"), sent.load(Ordering::Relaxed)]
}

#[tokio::test(flavor = "multi_thread")]
async fn subdirectories_are_skipped_and_flat_pages_stay_long() {
    let nested = |size| (0..10_000).map(move |n| format!("/a/{:04}/{n:05}", n / size));
    let [names, requests, sent] = cost(nested(5000)).await;
    assert!(names == 2 && requests <= 4 && sent < 100, "{names} {requests} {sent}");
    let [names, requests, _] = cost(nested(100)).await;
    assert!(names == 100 && requests < 20, "{names} {requests}");
    let [names, requests, _] = cost(nested(5)).await;
    assert!(names == 2000 && requests < 20, "{names} {requests}");
    let [names, requests, _] = cost((0..10_000).map(|n| format!("/a/{n:05}"))).await;
    assert!(names == 10_000 && requests < 15, "{names} {requests}");
}
