//! Tests of `ekctl tree`.

use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call, outcome};
use crate::support::fake_server::{Exchange, FakeServer};
use crate::support::responses::{header, pair};
use crate::support::shell::bash;

#[tokio::test(flavor = "multi_thread")]
async fn keys_are_grouped_by_delimiter() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        let request: RangeRequest = exchange.message().await.unwrap();
        assert!(request.keys_only);
        let kvs = ["/a/x", "/a/y", "/b"].map(|key| pair(key, "", 2)).to_vec();
        exchange.answer(&RangeResponse { header: header(2), kvs, more: false, count: 3 }).await;
    })
    .await;
    for (args, tree) in [
        (&["tree", "/", "--depth=1", "--count"][..], "/ (3)\n├── a/ (2)\n└── b\n"),
        (&["tree", "/", "--delimiter=:"], "/\n├── a/x\n├── a/y\n└── b\n"),
    ] {
        assert_eq!(call("ekctl", &fake, args, "").await, outcome(tree, "", 0));
    }
}

#[test]
fn delimiter_after_the_prefix_is_not_a_level() {
    let script = "echo '{/app/db/host: x, /app/port: x, /apps/a: x}' >keys.yaml
        ekd run --seed keys.yaml -- ekctl tree /app --depth 1";
    let tree = bash(tempfile::tempdir().unwrap().path(), script);
    assert_eq!(tree, "/app\n├── /\n│   ├── db/\n│   └── port\n└── s/\n");
}
