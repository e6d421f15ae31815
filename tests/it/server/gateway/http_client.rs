//! An HTTP/1.1 client for the gateway.

use std::net::SocketAddr;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use http::{Request, Response};
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use hyper_util::rt::TokioIo;
use serde_json::Value;

pub(crate) fn base64(bytes: impl AsRef<[u8]>) -> String {
    BASE64_STANDARD.encode(bytes)
}

/// Fails the test instead of hanging.
pub(crate) async fn bounded<T>(future: impl Future<Output = T>) -> T {
    tokio::time::timeout(Duration::from_secs(60), future).await.expect("no reply within a minute")
}

/// Sends a POST on a new connection and waits for the response headers.
pub(crate) async fn send(
    address: SocketAddr,
    path: &str,
    headers: &[(&str, &str)],
    body: impl ToString,
) -> Response<Incoming> {
    let stream = TokioIo::new(tokio::net::TcpStream::connect(address).await.unwrap());
    let (mut sender, connection) = hyper::client::conn::http1::handshake(stream).await.unwrap();
    tokio::spawn(connection);
    let mut request = Request::post(path);
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    let mut request = request.body(body.to_string()).unwrap();
    request.headers_mut().entry("host").or_insert("localhost".parse().unwrap());
    bounded(sender.send_request(request)).await.unwrap()
}

/// Returns the status and JSON body of a response.
pub(crate) async fn read_json(response: Response<Incoming>) -> (u16, Value) {
    let status = response.status().as_u16();
    let body = bounded(response.collect()).await.unwrap().to_bytes();
    (status, serde_json::from_slice(&body).unwrap())
}

pub(crate) async fn post(address: SocketAddr, path: &str, body: impl ToString) -> (u16, Value) {
    read_json(send(address, path, &[], body).await).await
}

/// Makes a call that must succeed.
pub(crate) async fn call(address: SocketAddr, path: &str, body: impl ToString) -> Value {
    let (status, reply) = post(address, path, body).await;
    assert_eq!(status, 200, "{reply}");
    reply
}

/// Reads the next line of a stream. Fails if a chunk holds more than one line.
pub(crate) async fn next_line(response: &mut Response<Incoming>) -> Option<Value> {
    let mut line = Vec::new();
    while !line.ends_with(b"\n") {
        line.extend(bounded(response.frame()).await?.unwrap().into_data().unwrap());
    }
    Some(serde_json::from_slice(&line).unwrap())
}

/// Waits until `/metrics` reports `count` watchers.
pub(crate) async fn wait_for_watchers(address: SocketAddr, count: usize) {
    let sample = format!("\netcd_debugging_mvcc_watcher_total {count}\n");
    let metrics =
        async || send(address, "/metrics", &[], "").await.collect().await.unwrap().to_bytes();
    bounded(async { while !String::from_utf8_lossy(&metrics().await).contains(&sample) {} }).await;
}
