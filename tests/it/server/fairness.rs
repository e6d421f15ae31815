//! Large replies must not hold up the other calls of their connection.
//!
//! The client opens its flow-control window by hand, so the tests count bytes instead of seconds.

use std::io::Write as _;
use std::net::TcpStream;
use std::time::Duration;

use etcdkit::pb::etcdserverpb::watch_request::RequestUnion;
use etcdkit::pb::etcdserverpb::{self as pb};
use etcdkit::server::embedded::Server;
use prost::Message;

use crate::support::frames::{
    DATA, END_HEADERS, END_STREAM, HEADERS, PREFACE, SETTINGS, WINDOW_UPDATE, call_headers, frame,
    read_frame,
};
use crate::support::process::{http_get, until};
use crate::support::requests;
use crate::support::wire::framed;

/// HTTP/2's initial connection window.
const FIRST_WINDOW: usize = 65_535;

/// An HTTP/2 client that only the connection window limits.
struct Client {
    socket: TcpStream,
    next_stream: u32,
    window: usize,
}

impl Client {
    fn connect(server: &Server) -> Self {
        let socket = TcpStream::connect(server.endpoint().trim_start_matches("http://")).unwrap();
        socket.set_nodelay(true).unwrap();
        socket.set_read_timeout(Some(Duration::from_secs(120))).unwrap();
        let mut client = Self { socket, next_stream: 1, window: FIRST_WINDOW };
        // Stream windows of 1 GiB, and frames of up to 4 MiB as in gRPC's C core.
        let settings = [0, 4, 0x40, 0, 0, 0, 0, 5, 0, 0x40, 0, 0];
        client.send(&[PREFACE, &frame(SETTINGS, 0, 0, &settings)].concat());
        client
    }

    fn send(&mut self, bytes: &[u8]) {
        self.socket.write_all(bytes).unwrap();
    }

    fn call(&mut self, method: &str, flags: u8, request: &impl Message) -> u32 {
        let stream = self.next_stream;
        self.next_stream += 2;
        let headers = call_headers(&format!("/etcdserverpb.{method}"));
        self.send(&frame(HEADERS, END_HEADERS, stream, &headers));
        self.send(&frame(DATA, flags, stream, &framed(request)));
        stream
    }

    /// Returns the type, the flags and the stream of the next frame.
    fn read(&mut self) -> (u8, u8, u32) {
        let (kind, flags, stream, payload) = read_frame(&mut self.socket).unwrap();
        if kind == DATA {
            self.window -= payload.len();
        }
        (kind, flags, stream)
    }

    /// Waits until `count` more calls have a reply ready. Headers need no window.
    fn wait_for_headers(&mut self, count: usize) {
        for _ in 0..count {
            while !matches!(self.read(), (HEADERS, END_HEADERS, _)) {}
        }
    }

    fn open_window(&mut self, bytes: usize) {
        self.send(&frame(WINDOW_UPDATE, 0, 0, &u32::try_from(bytes).unwrap().to_be_bytes()));
        self.window += bytes;
    }

    fn exhaust_window(&mut self) {
        while self.window > 0 {
            self.read();
        }
    }

    /// Opens the window by `step` at a time until `stream` ends, and returns the total.
    fn window_needed_by(&mut self, stream: u32, step: usize) -> usize {
        let mut opened = 0;
        loop {
            if self.window == 0 {
                self.open_window(step);
                opened += step;
            }
            if self.read() == (HEADERS, END_HEADERS | END_STREAM, stream) {
                return opened;
            }
        }
    }
}

/// Starts a server whose key `large` has a value of `size` bytes at revision 2.
async fn start(size: usize) -> Server {
    let server = Server::builder().test_controls(true).start().unwrap();
    server.client().put(requests::put("large", &"x".repeat(size))).await.unwrap();
    server
}

fn watch(key: &str, revision: i64) -> pb::WatchRequest {
    let create = RequestUnion::CreateRequest(requests::watch(key, revision));
    pb::WatchRequest { request_union: Some(create) }
}

/// Fills the window with `count` reads or watch backlogs of the key `large`.
fn congest(mut client: Client, method: &str, count: usize) -> Client {
    for _ in 0..count {
        match method {
            "Watch/Watch" => client.call(method, 0, &watch("large", 2)),
            _ => client.call(method, END_STREAM, &requests::get("large")),
        };
    }
    client.wait_for_headers(count);
    client.exhaust_window();
    client
}

#[tokio::test]
async fn keepalives_renew_a_lease_while_the_window_is_full() {
    let server = start(100_000).await;
    let observer = server.client();
    for (id, method) in [(1, "KV/Range"), (2, "Watch/Watch")] {
        observer.lease_grant(pb::LeaseGrantRequest { id, ttl: 3600 }).await.unwrap();
        let mut client = congest(Client::connect(&server), method, 2);
        let renewal = pb::LeaseKeepAliveRequest { id };
        let stream = client.call("Lease/LeaseKeepAlive", 0, &renewal);
        client.wait_for_headers(1);
        for _ in 0..4 {
            server.advance_leases(Duration::from_secs(1800)).unwrap();
            client.send(&frame(DATA, 0, stream, &framed(&renewal)));
            let request = pb::LeaseTimeToLiveRequest { id, keys: false };
            let ttl = async || observer.lease_time_to_live(request).await.unwrap().ttl;
            until("the lease is renewed", async || ttl().await > 1800).await;
        }
    }
}

#[tokio::test]
async fn watch_requests_are_handled_while_the_window_is_full() {
    let server = start(100_000).await;
    let mut client = congest(Client::connect(&server), "Watch/Watch", 1);
    for watchers in 2..5 {
        client.send(&frame(DATA, 0, 1, &framed(&watch("other", 0))));
        let address = client.socket.peer_addr().unwrap();
        let line = format!("\netcd_debugging_mvcc_watcher_total {watchers}\n");
        let metrics = || http_get(address, "/metrics").unwrap();
        until("the watcher exists", async || metrics().contains(&line)).await;
    }
}

#[tokio::test]
async fn small_reply_waits_for_about_one_frame_of_each_large_one() {
    for (method, count, size) in [
        ("KV/Range", 16, 1_000_000),
        ("KV/Range", 100, 200_000),
        ("KV/RangeStream", 16, 1_000_000),
        ("Watch/Watch", 12, 1_000_000),
    ] {
        let server = start(size).await;
        // The window updates of grpc-go on a slow link, and those of a client with a large window.
        for step in [16 << 10, 1 << 20] {
            let mut client = Client::connect(&server);
            client.open_window(step);
            let mut client = congest(client, method, count);
            let small = client.call("KV/Range", END_STREAM, &requests::get("small"));
            client.wait_for_headers(1);
            // etcd sends one frame of every other reply first.
            let limit = count * (16 << 10) + 2 * step;
            let needed = client.window_needed_by(small, step);
            assert!(needed <= limit, "{count} of {method}: {needed} bytes in steps of {step}");
        }
    }
}
