//! The requests of `ekctl ls`.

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
