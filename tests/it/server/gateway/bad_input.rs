//! Invalid, oversized, deeply nested and stalled requests.

use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use super::http_client::{bounded, call, post, read_json, send};
use crate::support::in_memory::InMemoryServer;

#[tokio::test]
async fn invalid_json_is_rejected_with_its_position() {
    let server = InMemoryServer::start();
    for (body, message) in [
        ("{", "unexpected EOF"),
        ("[]", "proto: syntax error (line 1:1): unexpected token ["),
        ("{a:1}", "invalid character 'a' looking for beginning of object key string"),
        (
            "{\"compare\":[\n {\"key\":\"a\"}]}",
            r#"proto: (line 2:9): invalid value for bytes field key: "a""#,
        ),
        (r#"{"success":[],"success":[]}"#, r#"proto: (line 1:15): duplicate field "success""#),
        (
            r#"{"compare":[{"version":0,"lease":1}]}"#,
            r#"proto: (line 1:26): error parsing "lease", oneof etcdserverpb.Compare.target_union is already set"#,
        ),
    ] {
        let expected = json!({"code": 3, "message": message});
        assert_eq!(post(server.address, "/v3/kv/txn", body).await, (400, expected));
    }
}

#[tokio::test]
async fn watch_without_a_valid_request_fails() {
    let server = InMemoryServer::start();
    for body in ["", "nonsense", "{", r#"{"create_request":{"key":"not base64"}}"#] {
        let (status, reply) = post(server.address, "/v3/watch", body).await;
        assert_eq!((status, &reply["error"]["code"]), (400, &json!(3)), "{body}");
    }
}

#[tokio::test]
async fn nesting_is_limited() {
    let server = InMemoryServer::start();
    let nested = |depth: usize| {
        let innermost = r#"{"success":[{"request_put":{"key":"YQ==","prev_kv":true}}]}"#;
        r#"{"success":[{"request_txn":"#.repeat(depth - 1) + innermost + &"}]}".repeat(depth - 1)
    };
    assert_eq!(send(server.address, "/v3/kv/txn", &[], nested(42)).await.status(), 200);
    for depth in [43, 50_000] {
        let (status, reply) = post(server.address, "/v3/kv/txn", nested(depth)).await;
        assert_eq!(status, 400);
        assert_eq!(
            reply["message"],
            "JSON is nested more than 127 levels deep; flatten the transaction or use gRPC"
        );
    }
    // Unknown fields are skipped without recursion.
    let unknown = format!(r#"{{"other":{}{}}}"#, "[".repeat(200_000), "]".repeat(200_000));
    assert_eq!(call(server.address, "/v3/kv/txn", unknown).await["header"]["revision"], "2");
}

#[tokio::test]
async fn oversized_requests_are_rejected() {
    let server = InMemoryServer::start_with(|_, listen| listen.limits.receive = 1000);
    let put = |bytes| json!({"key": "YQ==", "value": "A".repeat(bytes)});
    let expected = json!({
        "code": 8,
        "message": "JSON request exceeds 2000 bytes; send less or raise --max-request-bytes",
    });
    for headers in [&[][..], &[("transfer-encoding", "chunked")]] {
        let response = send(server.address, "/v3/kv/put", headers, put(100_000)).await;
        assert_eq!(read_json(response).await, (429, expected.clone()));
    }
    assert_eq!(
        post(server.address, "/v3/watch", put(4000)).await,
        (429, json!({"error": expected}))
    );
    let (_, reply) = post(server.address, "/v3/kv/put", put(1600)).await;
    assert_eq!(reply["message"], "grpc: received message larger than max (1206 vs. 1000)");
}

#[tokio::test]
async fn incomplete_bodies_do_not_block_other_clients() {
    let server = InMemoryServer::start_with(|_, listen| listen.runtimes = 1);
    let announce = async |length: u64| {
        let mut stream = TcpStream::connect(server.address).await.unwrap();
        let head =
            format!("POST /v3/kv/put HTTP/1.1\r\nhost: a\r\ncontent-length: {length}\r\n\r\n{{");
        stream.write_all(head.as_bytes()).await.unwrap();
        stream
    };
    let _stalled = announce(100).await;
    let mut response = String::new();
    bounded(announce(1 << 40).await.read_to_string(&mut response)).await.unwrap();
    assert!(response.starts_with("HTTP/1.1 429 "), "{response}");
    let reply = call(server.address, "/v3/kv/put", json!({"key": "YQ=="})).await;
    assert_eq!(reply["header"]["revision"], "2");
}
