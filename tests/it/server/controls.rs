//! The test controls, through the embedded server and over HTTP.

use std::io::Write as _;
use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

use etcdkit::client::Code;
use etcdkit::pb::etcdserverpb::watch_request::RequestUnion;
use etcdkit::pb::etcdserverpb::{self as pb};
use etcdkit::server::embedded::{Delay, Error, Fault, Server};

use crate::support::ekd::start_ekd;
use crate::support::wire;

fn start() -> Server {
    Server::builder().test_controls(true).threads(2).start().unwrap()
}

pub(super) fn address(endpoint: &str) -> SocketAddr {
    endpoint.trim_start_matches("http://").parse().unwrap()
}

/// Returns the status and the body. `rest` holds any headers, the blank line and the body.
fn request(endpoint: &str, method: &str, control: &str, rest: &str) -> (u16, String) {
    let mut stream = TcpStream::connect(address(endpoint)).unwrap();
    let head = format!("{method} /ekd/test/{control} HTTP/1.1\r\nHost: localhost");
    write!(stream, "{head}\r\nConnection: close\r\n{rest}").unwrap();
    let response = std::io::read_to_string(stream).unwrap();
    let body = response.split_once("\r\n\r\n").unwrap().1;
    (response[9..12].parse().unwrap(), body.trim().to_owned())
}

pub(super) fn post(endpoint: &str, control: &str) -> (u16, String) {
    request(endpoint, "POST", control, "\r\n")
}

/// Sends one put, without retries.
async fn put(server: &Server, key: &'static str, lease: i64) -> Result<(), (u32, String)> {
    let put = pb::PutRequest { key: key.into(), lease, ..Default::default() };
    let sender = wire::connect(address(server.endpoint())).await;
    wire::unary::<pb::PutResponse>(&sender, "KV/Put", &put).await.map(drop)
}

async fn keys(server: &Server) -> Vec<bytes::Bytes> {
    let all = pb::RangeRequest { key: "\0".into(), range_end: "\0".into(), ..Default::default() };
    server.client().range(all).await.unwrap().kvs.into_iter().map(|pair| pair.key).collect()
}

#[tokio::test]
async fn one_hour_lease_expires_without_sleeping() {
    let server = start();
    for (key, id, ttl) in [("hour", 1, 3600), ("day", 2, 86_400)] {
        server.client().lease_grant(pb::LeaseGrantRequest { id, ttl }).await.unwrap();
        put(&server, key, id).await.unwrap();
    }
    assert_eq!(server.advance_leases(Duration::from_secs(1800)).unwrap(), 0);
    assert_eq!(keys(&server).await, ["day", "hour"]);
    assert_eq!(post(server.endpoint(), "advance-leases?seconds=1800").1, r#"{"expired":1}"#);
    assert_eq!(keys(&server).await, ["day"]);
    assert_eq!(server.advance_leases(Duration::MAX).unwrap(), 1);
    assert!(keys(&server).await.is_empty());
}

#[tokio::test]
async fn calls_fail_before_or_after_they_are_applied() {
    let server = start();
    server.fail_next(Fault::new("no-space").method("Txn").count(5)).unwrap();
    server.fail_next(Fault::new("no-leader").count(2)).unwrap();
    assert_eq!(post(server.endpoint(), "fail-next?error=timeout&method=put&when=after").0, 200);
    for (key, error) in [("a", "no leader"), ("b", "no leader"), ("c", "request timed out")] {
        assert_eq!(put(&server, key, 0).await, Err((14, format!("etcdserver: {error}"))));
    }
    put(&server, "d", 0).await.unwrap();
    assert_eq!(keys(&server).await, ["c", "d"]);
    assert_eq!(server.clear_faults().unwrap(), 5);
    server.client().txn(pb::TxnRequest::default()).await.unwrap();
}

#[tokio::test]
async fn dropped_streams_end_with_unavailable_and_clients_resume() {
    let server = start();
    let (client, create) =
        (server.client(), pb::WatchCreateRequest { key: "k".into(), ..Default::default() });
    let mut watcher = client.watch(create.clone()).await.unwrap();
    let mut sender = wire::connect(address(server.endpoint())).await;
    let head = wire::request("/etcdserverpb.Watch/Watch", "POST", &[wire::GRPC]);
    let (response, mut requests) = sender.send_request(head, false).unwrap();
    let create = pb::WatchRequest { request_union: Some(RequestUnion::CreateRequest(create)) };
    requests.send_data(wire::framed(&create).into(), false).unwrap();
    let mut body = response.await.unwrap().into_body();
    body.data().await.unwrap().unwrap();

    assert_eq!(server.drop_streams().unwrap(), 2);
    put(&server, "k", 0).await.unwrap();
    assert!(body.data().await.is_none());
    assert_eq!(body.trailers().await.unwrap().unwrap()["grpc-status"], "14");
    assert_eq!(watcher.next().await.unwrap().unwrap().events.len(), 1);
    assert_eq!(post(server.endpoint(), "drop-streams").1, r#"{"dropped":1}"#);
}

#[test]
fn controls_are_absent_without_the_flag() {
    let dir = tempfile::tempdir().unwrap();
    let embedded = Server::start().unwrap();
    let normal = start_ekd(dir.path(), &["--ephemeral"]);
    let enabled = start_ekd(dir.path(), &["--ephemeral", "--test-controls"]);
    for control in [
        "advance-leases?seconds=1",
        "drop-streams",
        "fail-next?error=timeout",
        "delay-next?seconds=1",
        "clear-faults",
        "restart",
        "reset",
    ] {
        let endpoints = [embedded.endpoint(), &normal.endpoint, &enabled.endpoint];
        assert_eq!(endpoints.map(|endpoint| post(endpoint, control).0), [404, 404, 200]);
    }
    assert!(post(&normal.endpoint, "reset").1.contains("--test-controls"));
    assert!(matches!(embedded.drop_streams(), Err(Error::ControlsDisabled)));
    assert!(matches!(embedded.restart(Duration::ZERO), Err(Error::ControlsDisabled)));
    assert!(matches!(embedded.reset(), Err(Error::ControlsDisabled)));
    let persistent = Server::builder().test_controls(true).data_dir(dir.path()).start();
    assert!(matches!(persistent, Err(Error::Conflict(_))));
}

#[test]
fn browsers_and_invalid_requests_have_no_effect() {
    let server = start();
    for (method, rest, status) in [
        ("POST", "Origin: http://localhost\r\n\r\n", 403),
        ("POST", "Origin: null\r\n\r\n", 403),
        ("POST", "Sec-Fetch-Site: same-origin\r\n\r\n", 403),
        ("GET", "\r\n", 405),
        ("POST", "Content-Length: 7\r\n\r\ncount=2", 400),
    ] {
        assert_eq!(request(server.endpoint(), method, "fail-next?error=timeout", rest).0, status);
    }
    for end in
        ["s", "&count=0", "&cuont=2", "&error=corrupt", "&method=Get", "&method=Watch&when=after"]
    {
        assert_eq!(post(server.endpoint(), &format!("fail-next?error=timeout{end}")).0, 400);
    }
    for query in ["", "seconds=3601", "seconds=1&count=0", "seconds=1&method=Watch&when=after"] {
        assert_eq!(post(server.endpoint(), &format!("delay-next?{query}")).0, 400);
    }
    for seconds in ["", "-1", "1h", "inf", "NaN"] {
        assert_eq!(post(server.endpoint(), &format!("advance-leases?seconds={seconds}")).0, 400);
    }
    assert_eq!(server.clear_faults().unwrap(), 0);
}

#[tokio::test]
async fn default_fault_covers_streamed_ranges() {
    let server = start();
    let sender = wire::connect(address(server.endpoint())).await;
    let range = pb::RangeRequest { key: "a".into(), ..Default::default() };
    for fault in [Fault::new("no-leader"), Fault::new("unavailable").after_apply()] {
        server.fail_next(fault).unwrap();
        let reply = wire::unary::<()>(&sender, "KV/RangeStream", &range).await;
        assert_eq!(reply, Err((14, "etcdserver: no leader".to_owned())));
    }
    wire::unary::<()>(&sender, "KV/RangeStream", &range).await.unwrap();
}

#[tokio::test]
async fn deadline_ends_the_wait_for_a_request_body() {
    let server = start();
    server.fail_next(Fault::new("no-leader").method("Put")).unwrap();
    let sender = wire::connect(address(server.endpoint())).await;
    // A call with an injected fault, a blocking method and an ordinary method.
    for path in ["/etcdserverpb.KV/Put", "/v3lockpb.Lock/Lock", "/etcdserverpb.KV/Range"] {
        let request = wire::request(path, "POST", &[wire::GRPC, ("grpc-timeout", "50m")]);
        let mut sender = sender.clone().ready().await.unwrap();
        let (answer, _unsent_body) = sender.send_request(request, false).unwrap();
        let answer = tokio::time::timeout(Duration::from_secs(30), wire::finish(answer)).await;
        answer.expect(path).assert_rejected(Code::DeadlineExceeded, "context deadline exceeded");
    }
}

#[tokio::test]
async fn delayed_call_runs_late_or_ends_at_its_deadline() {
    let server = start();
    let sender = wire::connect(address(server.endpoint())).await;
    let short = Duration::from_millis(100);
    for (key, delay) in [("a", Delay::new(short)), ("b", Delay::new(short).after_apply())] {
        server.delay_next(delay).unwrap();
        let begun = Instant::now();
        put(&server, key, 0).await.unwrap();
        assert!(begun.elapsed() >= short);
    }
    assert_eq!(post(server.endpoint(), "delay-next?seconds=3600&method=Put&count=3").0, 200);
    let request = wire::framed(&pb::PutRequest { key: "c".into(), ..Default::default() });
    let headers = [wire::GRPC, ("grpc-timeout", "300m")];
    let response = wire::send(&sender, "/etcdserverpb.KV/Put", "POST", &headers, request).await;
    assert_eq!(response.status().0, "4");
    assert_eq!(keys(&server).await, ["a", "b"]);
    assert_eq!(server.clear_faults().unwrap(), 2);
}

#[tokio::test]
async fn connection_serves_other_calls_while_a_reply_is_delayed() {
    let server = start();
    let sender = wire::connect(address(server.endpoint())).await;
    server.delay_next(Delay::new(Duration::from_secs(3600)).method("Put").after_apply()).unwrap();
    let put = pb::PutRequest { key: "a".into(), ..Default::default() };
    let range = pb::RangeRequest { key: "a".into(), ..Default::default() };
    let read = || wire::unary::<pb::RangeResponse>(&sender, "KV/Range", &range);
    tokio::select! {
        reply = wire::unary::<()>(&sender, "KV/Put", &put) => panic!("no delay: {reply:?}"),
        () = async { while read().await.unwrap().count == 0 {} } => {}
    }
}
