//! Unary calls, streams and access control over HTTP.

use serde_json::json;

use super::http_client::{base64, call, next_line, post, send, wait_for_watchers};
use crate::support::in_memory::InMemoryServer;

#[tokio::test]
async fn put_and_range_use_etcds_json_mapping() {
    let server = InMemoryServer::start();
    call(server.address, "/v3/lease/grant", json!({"ID": i64::MAX, "TTL": "6e2"})).await;
    let put =
        json!({"key": "YQ", "value": "_-8", "lease": i64::MAX, "prev_kv": null, "other": [{}]});
    call(server.address, "/v3/kv/put", put).await;
    let range = json!({"key": "AA==", "rangeEnd": "AA==", "sort_order": "DESCEND"});
    let reply = call(server.address, "/v3beta/kv/range", range).await;
    assert_eq!(
        reply["kvs"].to_string(),
        r#"[{"key":"YQ==","create_revision":"2","mod_revision":"2","version":"1","value":"/+8=","lease":"9223372036854775807"}]"#
    );
}

#[tokio::test]
async fn large_value_round_trips() {
    let server = InMemoryServer::start();
    let value = base64(vec![0xfb; 1_500_000]);
    call(server.address, "/v3/kv/put", json!({"key": "YQ==", "value": value})).await;
    let reply = call(server.address, "/v3/kv/range", json!({"key": "YQ=="})).await;
    assert!(reply["kvs"][0]["value"] == value);
}

#[tokio::test]
async fn grpc_errors_become_http_statuses() {
    let server = InMemoryServer::start();
    for (path, status, code, message) in [
        ("/v3/kv/put", 400, 3, "etcdserver: key is not provided"),
        ("/v3/lease/revoke", 404, 5, "etcdserver: requested lease not found"),
        ("/v3/election/leader", 500, 2, "election: no leader"),
        ("/v3/unknown", 404, 5, "Not Found"),
    ] {
        let expected = json!({"code": code, "message": message});
        assert_eq!(post(server.address, path, "").await, (status, expected));
    }
}

#[tokio::test]
async fn keepalive_answers_each_message_in_its_own_chunk() {
    let server = InMemoryServer::start();
    call(server.address, "/v3/lease/grant", json!({"ID": 1, "TTL": 600})).await;
    let mut replies =
        send(server.address, "/v3/lease/keepalive", &[], r#"{"ID":1}{"ID":2} {"ID":1}"#).await;
    for ttl in [json!("600"), json!(null), json!("600")] {
        assert_eq!(next_line(&mut replies).await.unwrap()["result"]["TTL"], ttl);
    }
    assert_eq!(next_line(&mut replies).await, None);
}

#[tokio::test]
async fn watch_runs_until_the_client_leaves_or_the_server_stops() {
    let server = InMemoryServer::start();
    let create = json!({"create_request": {"key": "YQ==", "filters": ["NOPUT"]}});
    let abandoned = send(server.address, "/v3/watch", &[], &create).await;
    let mut watch = send(server.address, "/v3/watch", &[], &create).await;
    assert_eq!(next_line(&mut watch).await.unwrap()["result"]["created"], true);
    drop(abandoned);
    wait_for_watchers(server.address, 1).await;

    call(server.address, "/v3/kv/put", json!({"key": "YQ=="})).await;
    call(server.address, "/v3/kv/deleterange", json!({"key": "YQ=="})).await;
    let deleted = json!([{"type": "DELETE", "kv": {"key": "YQ==", "mod_revision": "3"}}]);
    assert_eq!(next_line(&mut watch).await.unwrap()["result"]["events"], deleted);

    server.stop();
    let stopped = json!({"error": {"code": 14, "message": "etcdserver: server stopped"}});
    assert_eq!(next_line(&mut watch).await, Some(stopped));
    assert_eq!(next_line(&mut watch).await, None);
}

#[tokio::test]
async fn host_whitelist_and_cors_apply_to_the_gateway() {
    let server = InMemoryServer::start_with(|_, listen| {
        listen.rules.hosts = vec!["localhost".to_owned()];
        listen.rules.cors = vec!["http://app.test:80".to_owned()];
    });
    let status = async |header| send(server.address, "/v3/maintenance/status", &[header], "").await;
    assert_eq!(status(("host", "other.test")).await.status(), 421);
    let listed = status(("origin", "http://app.test:80")).await;
    assert_eq!(listed.headers()["access-control-allow-origin"], "http://app.test:80");
    let unlisted = status(("origin", "http://other.test:80")).await;
    assert!(!unlisted.headers().contains_key("access-control-allow-origin"));
}
