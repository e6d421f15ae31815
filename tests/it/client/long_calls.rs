//! Calls that wait for a long time, and streams that nobody reads.

use std::time::Duration;

use etcdkit::client::{Cause, Outcome};
use etcdkit::pb::etcdserverpb::{RangeResponse, SnapshotResponse};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::mpsc;
use tokio::time::Instant;

use super::retry::{put, skip_time};
use crate::support::client::client_of;
use crate::support::fake_server::{Exchange, FakeServer, RawServer};
use crate::support::requests::get;

const PING: u8 = 6;
const GOAWAY: u8 = 7;

fn frame(kind: u8, flags: u8, payload: &[u8]) -> Vec<u8> {
    let length = u8::try_from(payload.len()).unwrap();
    [&[0, 0, length, kind, flags, 0, 0, 0, 0], payload].concat()
}

/// The server answers the first ping, and ends the connection at the second, as etcd does after too
/// many. It never answers the call.
#[tokio::test]
async fn pings_are_ten_seconds_apart_and_a_goaway_leaves_the_outcome_unknown() {
    let (sender, mut pings) = mpsc::unbounded_channel();
    let server = RawServer::start(move |mut socket| {
        let sender = sender.clone();
        async move {
            socket.write_all(&frame(4, 0, &[])).await.unwrap();
            socket.read_exact(&mut [0; 24]).await.unwrap();
            // Stream 1 was received, and the error is ENHANCE_YOUR_CALM.
            let goaway = frame(GOAWAY, 0, b"\0\0\0\x01\0\0\0\x0btoo_many_pings");
            let mut has_answered = false;
            let mut header = [0; 9];
            while socket.read_exact(&mut header).await.is_ok() {
                let mut payload = vec![0; usize::from(u16::from_be_bytes([header[1], header[2]]))];
                socket.read_exact(&mut payload).await.unwrap();
                if header[3] != PING {
                    continue;
                }
                sender.send(Instant::now()).unwrap();
                if std::mem::replace(&mut has_answered, true) {
                    socket.write_all(&goaway).await.unwrap();
                    socket.shutdown().await.unwrap();
                } else {
                    socket.write_all(&frame(PING, 1, &payload)).await.unwrap();
                }
            }
        }
    })
    .await;
    let client = client_of(&[server.endpoint()], |config| config.keepalive = None);
    let call = tokio::spawn(async move { client.put(put("k")).await });
    let first = pings.recv().await.unwrap();
    skip_time(Duration::from_secs(10)).await;
    let distance = pings.recv().await.unwrap() - first;
    assert!(distance >= Duration::from_secs(10), "{distance:?}");

    let error = call.await.unwrap().unwrap_err();
    assert_eq!(error.outcome(), Outcome::Unknown);
    assert!(matches!(error.failures()[0].cause, Cause::Lost(_)), "{error}");
}

#[tokio::test]
async fn unread_streams_do_not_block_other_calls() {
    let server = FakeServer::start(|mut exchange: Exchange| async move {
        if exchange.path.ends_with("/Range") {
            // The reply is too large for any part of the connection window that is left over.
            let kvs = vec![crate::support::responses::pair("k", &"v".repeat(1 << 20), 2); 16];
            return exchange.answer(&RangeResponse { kvs, ..Default::default() }).await;
        }
        let chunk = SnapshotResponse { blob: vec![0; 32 << 10].into(), ..Default::default() };
        (0..256).for_each(|_| exchange.send(&chunk));
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[server.endpoint()], |_| {}).within(Duration::from_secs(60));
    let mut unread = Vec::new();
    for _ in 0..4 {
        let mut stream = client.snapshot();
        stream.next().await.unwrap();
        unread.push(stream);
    }
    assert_eq!(client.range(get("k")).await.unwrap().kvs.len(), 16);
}
