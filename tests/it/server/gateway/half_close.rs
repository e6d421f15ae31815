//! HTTP/1 clients that close their sending side.

use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use super::http_client::{base64, bounded, call, wait_for_watchers};
use crate::support::in_memory::InMemoryServer;

#[tokio::test]
async fn probe_is_answered_in_full_and_then_closed() {
    let server = InMemoryServer::start();
    for path in ["/livez", "/readyz", "/health", "/version", "/metrics"].repeat(10) {
        for version in ["HTTP/1.0", "HTTP/1.1"] {
            let mut stream = TcpStream::connect(server.address).await.unwrap();
            let request = format!("GET {path} {version}\r\nHost: x\r\n\r\n");
            stream.write_all(request.as_bytes()).await.unwrap();
            stream.shutdown().await.unwrap();
            let mut response = String::new();
            bounded(stream.read_to_string(&mut response)).await.unwrap();
            let (head, body) = response.split_once("\r\n\r\n").expect(&request);
            assert!(head.starts_with(&format!("{version} 200")), "{head}");
            assert!(
                head.lines().any(|line| line == format!("content-length: {}", body.len())),
                "{head}"
            );
        }
    }
}

#[tokio::test]
async fn watch_and_lock_waiter_are_freed_even_after_a_probe() {
    let server = InMemoryServer::start();
    let lock = json!({"name": base64("q")});
    call(server.address, "/v3/lease/grant", json!({"ID": 1, "TTL": 600})).await;
    call(server.address, "/v3/lock/lock", json!({"name": base64("q"), "lease": 1})).await;
    for (path, body) in [("watch", json!({"create_request": {"key": "YQ=="}})), ("lock/lock", lock)]
    {
        let mut stream = TcpStream::connect(server.address).await.unwrap();
        let requests = format!(
            "GET /livez HTTP/1.1\r\nHost: x\r\n\r\n\
             POST /v3/{path} HTTP/1.1\r\nHost: x\r\nContent-Length: {}\r\n\r\n{body}",
            body.to_string().len()
        );
        stream.write_all(requests.as_bytes()).await.unwrap();
        wait_for_watchers(server.address, 1).await;
        stream.shutdown().await.unwrap();
        wait_for_watchers(server.address, 0).await;
    }
    let queue = json!({"key": base64("q/"), "range_end": base64("q0")});
    bounded(async { while call(server.address, "/v3/kv/range", &queue).await["count"] != "1" {} })
        .await;
}
