//! Proxies, slow connections, malformed replies and the metrics page.

use std::net::SocketAddr;
use std::time::Duration;

use etcdkit::client::{Cause, Client, Config, Outcome, Proxy, Tls};
use etcdkit::pb::etcdserverpb::{PutResponse, RangeResponse};
use tokio::io::{AsyncReadExt, AsyncWriteExt, copy_bidirectional};
use tokio::net::TcpStream;

use super::retry::{put, skip_time};
use crate::support::certificates::{Authority, acceptor};
use crate::support::client::client_of;
use crate::support::fake_server::{Exchange, FakeServer, RawServer};
use crate::support::files::write_file;
use crate::support::requests::get;

async fn accept(exchange: Exchange) {
    exchange.answer(&PutResponse::default()).await;
}

async fn read_headers(socket: &mut TcpStream) -> String {
    let mut headers = String::new();
    while !headers.ends_with("\r\n\r\n") {
        headers.push(socket.read_u8().await.unwrap().into());
    }
    headers
}

/// A proxy that connects `etcd.test:2379` to `server` for the user `u` with the password `p@`.
async fn connect_proxy(server: SocketAddr, tls: bool) -> RawServer {
    RawServer::start(move |mut socket| async move {
        let headers = read_headers(&mut socket).await;
        assert!(headers.starts_with("CONNECT etcd.test:2379 HTTP/1.1\r\n"), "{headers}");
        if !headers.contains("authorization: Basic dTpwQA==\r\n") {
            return socket
                .write_all(b"HTTP/1.1 407 No\r\ncontent-length: 0\r\n\r\n")
                .await
                .unwrap();
        }
        let mut upstream = TcpStream::connect(server).await.unwrap();
        let mut response = b"HTTP/1.1 200 OK\r\n\r\n".to_vec();
        if !tls {
            // The server's first frame may share a packet with the response.
            upstream.read_buf(&mut response).await.unwrap();
        }
        socket.write_all(&response).await.unwrap();
        let _ = copy_bidirectional(&mut socket, &mut upstream).await;
    })
    .await
}

#[tokio::test]
async fn calls_pass_through_a_connect_proxy() {
    let (authority, directory) = (Authority::new(), tempfile::tempdir().unwrap());
    for secure in [false, true] {
        let tls = secure.then(|| acceptor(&authority.issue(&["etcd.test"]), None));
        let server = FakeServer::start_with(tls, accept).await;
        let proxy = connect_proxy(server.address, secure).await;
        let client = |password: &str| {
            let ca = secure.then(|| write_file(directory.path(), "ca.crt", &authority.pem()));
            let (endpoints, tls) =
                (vec!["etcd.test:2379".to_owned()], Tls { ca, ..Tls::default() });
            let proxy = Proxy::new(&format!("http://u:{password}@{}", proxy.address), "other.test");
            Client::builder(Config { endpoints, tls, ..Config::default() })
                .proxy(proxy)
                .build()
                .unwrap()
        };
        client("p%40").put(put("k")).await.unwrap();
        let error = client("wrong").put(put("k")).await.unwrap_err();
        let expected = format!("etcd.test:2379: proxy {}: 407 ", proxy.address);
        assert!(error.to_string().starts_with(&expected), "{error}");
        assert_eq!((error.outcome(), server.count("Put")), (Outcome::NotApplied, 1));
    }
}

#[tokio::test]
async fn slow_connection_completes() {
    let server = FakeServer::start(accept).await;
    let address = server.address;
    let slow = RawServer::start(move |mut socket| async move {
        skip_time(Duration::from_millis(2500)).await;
        let _ =
            copy_bidirectional(&mut socket, &mut TcpStream::connect(address).await.unwrap()).await;
    })
    .await;
    let client = Client::new(Config { endpoints: vec![slow.endpoint()], ..Config::default() });
    client.unwrap().put(put("k")).await.unwrap();
    assert_eq!(server.count("Put"), 1);
}

#[tokio::test]
async fn retry_does_not_wait_for_a_hanging_handshake() {
    let hanging = RawServer::silent().await;
    let server = FakeServer::numbered(|n, exchange| async move {
        if n == 0 {
            exchange.reject(14, "etcdserver: leader changed").await
        } else {
            accept(exchange).await
        }
    })
    .await;
    let endpoints = [format!("https://{}", hanging.address), format!("http://{}", server.address)];
    let client = client_of(&endpoints, |config| {
        config.connect_timeout = Duration::from_secs(600);
        config.tls.skip_verify = true;
    });
    client.within(Duration::from_secs(60)).range(get("k")).await.unwrap();
    assert_eq!(server.count("Range"), 2);
}

#[tokio::test]
async fn unary_reply_must_be_one_message() {
    for count in [0, 2] {
        let server = FakeServer::start(move |mut exchange: Exchange| async move {
            for _ in 0..count {
                exchange.send(&PutResponse::default());
            }
            exchange.reject(0, "").await;
        })
        .await;
        let error = client_of(&[server.endpoint()], |_| {}).put(put("k")).await.unwrap_err();
        assert!(error.to_string().contains("invalid gRPC reply"), "{error}");
        assert_eq!((error.outcome(), server.count("Put")), (Outcome::Unknown, 1));
    }
}

#[tokio::test]
async fn oversized_reply_has_the_message_of_grpc_go() {
    let server = FakeServer::start(|exchange: Exchange| async move {
        exchange.answer(&RangeResponse { count: 300, ..Default::default() }).await;
    })
    .await;
    let client = client_of(&[server.endpoint()], |config| config.max_reply = 2);
    assert_eq!(
        client.range(get("k")).await.unwrap_err().upstream_text(),
        "rpc error: code = ResourceExhausted desc = grpc: received message larger than max (3 vs. 2)"
    );
}

#[tokio::test]
async fn metrics_honors_the_call_timeout_and_close() {
    let server = RawServer::silent().await;
    let timeout = Some(Duration::from_millis(50));
    let client = client_of(&[server.endpoint()], |config| config.call_timeout = timeout);
    let cause = client.metrics().await.unwrap_err().failures().remove(0).cause;
    assert!(matches!(cause, Cause::Silent(_)), "{cause:?}");
    client.close();
    assert!(matches!(client.metrics().await, Err(etcdkit::client::Error::Closed)));
}

#[tokio::test]
async fn metrics_page_must_be_complete() {
    let fetch = async |response: &'static str| {
        let server = RawServer::start(move |mut socket| async move {
            read_headers(&mut socket).await;
            socket.write_all(format!("HTTP/1.1 {response}").as_bytes()).await.unwrap();
        })
        .await;
        let page = client_of(&[server.endpoint()], |_| {}).metrics().await;
        page.map_err(|error| error.failures().remove(0).cause)
    };
    let chunked = "200 OK\r\ntransfer-encoding: chunked\r\n\r\n4\r\nx 1\n\r\n0\r\n\r\n";
    assert_eq!(fetch(chunked).await.unwrap(), "x 1\n");
    assert!(matches!(fetch("200 OK\r\ncontent-length: 9\r\n\r\nx 1\n").await, Err(Cause::Lost(_))));
    let missing = Cause::Protocol("/metrics returned 404 Not Found".to_owned());
    assert_eq!(fetch("404 Not Found\r\n\r\n").await, Err(missing));
    for (body, limit) in
        [("x 1\n".repeat(100_001), "100000 lines"), ("x".repeat((8 << 20) + 1), "8 MiB")]
    {
        let refusal = Cause::Protocol(format!("/metrics response exceeds {limit}"));
        assert_eq!(fetch(format!("200 OK\r\n\r\n{body}").leak()).await, Err(refusal));
    }
}
