//! Tests the short calls and the request constructors against an embedded server.

use etcdkit::pb::etcdserverpb::compare::CompareResult::{Equal, Greater, Less, NotEqual};
use etcdkit::pb::etcdserverpb::*;
use etcdkit::server::embedded::Server;
use futures_util::{StreamExt as _, TryStreamExt as _};

#[tokio::test]
async fn prefix_selects_exactly_its_keys() {
    let server = Server::start().unwrap();
    let client = server.client();
    let keys: [&[u8]; 7] = [b"\0", b"a", b"a/", b"a/\xff", b"a0", b"\xff", b"\xff\xff"];
    for prefix in keys.into_iter().chain([&b""[..]]) {
        for key in keys {
            client.set(key, "v").await.unwrap();
        }
        let expected: Vec<_> = keys.into_iter().filter(|key| key.starts_with(prefix)).collect();
        let read = client.range(RangeRequest::prefix(prefix)).await.unwrap();
        assert_eq!(read.kvs.iter().map(|pair| &pair.key[..]).collect::<Vec<_>>(), expected);
        let reply = client.delete_range(DeleteRangeRequest::prefix(prefix)).await.unwrap();
        assert_eq!(reply.deleted as usize, expected.len());
    }
}

#[tokio::test]
async fn each_comparison_reads_its_own_field() {
    let server = Server::start().unwrap();
    let client = server.client();
    client.lease_grant(LeaseGrantRequest { id: 9, ttl: 600 }).await.unwrap();
    for value in ["a", "b", "c"] {
        client.put(PutRequest { lease: 9, ..PutRequest::new("k", value) }).await.unwrap();
    }
    for (compare, branch) in [
        (Compare::value("k", Equal, "c"), "then"),
        (Compare::create_revision("k", Equal, 2), "then"),
        (Compare::version("k", Equal, 3), "then"),
        (Compare::mod_revision("k", Equal, 4), "then"),
        (Compare::lease("k", Equal, 9), "then"),
        (Compare::version("k", Less, 4), "then"),
        (Compare::version("k", Greater, 4), "otherwise"),
        (Compare::value("missing", NotEqual, "c"), "otherwise"),
    ] {
        let txn = TxnRequest::new()
            .when(compare.clone())
            .then(PutRequest::new("branch", "then"))
            .otherwise(PutRequest::new("branch", "otherwise"));
        client.txn(txn).await.unwrap();
        assert_eq!(client.get("branch").await.unwrap().unwrap().value, branch, "{compare:?}");
    }
}

#[tokio::test]
async fn watch_stream_yields_events_and_ends_after_an_error() {
    let server = Server::start().unwrap();
    let client = server.client();
    let mut watcher = client.watch(WatchCreateRequest::prefix("a/")).await.unwrap();
    for key in ["a", "b", "a/1"] {
        client.set(key, "v").await.unwrap();
    }
    let response = watcher.try_next().await.unwrap().unwrap();
    assert_eq!(response.events[0].kv.as_ref().unwrap().key, "a/1");

    client.compact(CompactionRequest { revision: 4, physical: true }).await.unwrap();
    let old = WatchCreateRequest { start_revision: 2, ..WatchCreateRequest::new("a") };
    let items: Vec<_> = client.watch(old).await.unwrap().collect().await;
    assert!(matches!(items[..], [Err(etcdkit::client::WatchError::Compacted { .. })]), "{items:?}");
}
