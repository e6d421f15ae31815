//! The Watch service over gRPC. The expected values come from etcd 3.7.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::watch_request::RequestUnion;
use etcdkit::pb::etcdserverpb::{
    CompactionRequest, CompactionResponse, DeleteRangeRequest, DeleteRangeResponse, PutRequest,
    PutResponse, RequestOp, TxnRequest, TxnResponse, WatchCancelRequest, WatchCreateRequest,
    WatchProgressRequest, WatchRequest, WatchResponse,
};
use etcdkit::testing::disk::simulator::Random;

use crate::support::effort::quick_or_long;
use crate::support::grpc_stream::Stream;
use crate::support::in_memory::InMemoryServer;
use crate::support::wire::{Sender, connect, unary};

/// A watch stream.
struct Watch(Stream);

impl Watch {
    async fn open(sender: &Sender) -> Self {
        Self(Stream::open(sender, "Watch/Watch", &[]).await)
    }

    fn send(&mut self, union: RequestUnion) {
        self.0.send(&WatchRequest { request_union: Some(union) });
    }

    fn create(&mut self, create: WatchCreateRequest) {
        self.send(RequestUnion::CreateRequest(create));
    }

    fn cancel(&mut self, watch_id: i64) {
        self.send(RequestUnion::CancelRequest(WatchCancelRequest { watch_id }));
    }

    fn progress(&mut self) {
        self.send(RequestUnion::ProgressRequest(WatchProgressRequest {}));
    }

    async fn next(&mut self) -> WatchResponse {
        self.0.next().await.expect("the stream stays open")
    }

    /// Returns the [`summarize`]d next response.
    async fn summary(&mut self) -> String {
        summarize(&self.next().await)
    }
}

fn revision(response: &WatchResponse) -> i64 {
    response.header.as_ref().unwrap().revision
}

/// Formats a response as `WATCH_ID@REVISION` and its flags. Each event follows as
/// `KEY=VALUE:REVISION`, or as `-KEY:REVISION` for a deletion.
fn summarize(response: &WatchResponse) -> String {
    let mut text = format!("{}@{}", response.watch_id, revision(response));
    if response.created {
        text += " created";
    }
    if response.canceled {
        text += " canceled";
    }
    if response.compact_revision != 0 {
        text += &format!(" compacted={}", response.compact_revision);
    }
    if !response.cancel_reason.is_empty() {
        text += &format!(" ({})", response.cancel_reason);
    }
    for event in &response.events {
        let kv = event.kv.as_ref().unwrap();
        let key = kv.key.escape_ascii();
        text += &match event.r#type {
            0 => format!(" {key}={}:{}", kv.value.escape_ascii(), kv.mod_revision),
            _ => format!(" -{key}:{}", kv.mod_revision),
        };
    }
    text
}

fn watch(key: &str, end: &str, start_revision: i64) -> WatchCreateRequest {
    WatchCreateRequest {
        key: Bytes::copy_from_slice(key.as_bytes()),
        range_end: Bytes::copy_from_slice(end.as_bytes()),
        start_revision,
        ..WatchCreateRequest::default()
    }
}

async fn put(sender: &Sender, key: &str, value: impl AsRef<[u8]>) -> i64 {
    let key = Bytes::copy_from_slice(key.as_bytes());
    let value = Bytes::copy_from_slice(value.as_ref());
    let request = PutRequest { key, value, ..PutRequest::default() };
    let answer: PutResponse = unary(sender, "KV/Put", &request).await.unwrap();
    answer.header.unwrap().revision
}

async fn delete(sender: &Sender, key: &str, end: &str) -> i64 {
    let (key, range_end) =
        (Bytes::copy_from_slice(key.as_bytes()), Bytes::copy_from_slice(end.as_bytes()));
    let request = DeleteRangeRequest { key, range_end, prev_kv: false };
    let answer: DeleteRangeResponse = unary(sender, "KV/DeleteRange", &request).await.unwrap();
    answer.header.unwrap().revision
}

async fn compact(sender: &Sender, revision: i64) {
    let request = CompactionRequest { revision, physical: true };
    let _: CompactionResponse = unary(sender, "KV/Compact", &request).await.unwrap();
}

#[tokio::test]
async fn events_reach_only_matching_watchers() {
    let server = InMemoryServer::start();
    let (sender, other) = (connect(server.address).await, connect(server.address).await);
    let mut stream = Watch::open(&sender).await;
    stream.create(watch("a", "", 0));
    assert_eq!(stream.summary().await, "0@1 created");
    // The server runs the second connection on its other runtime.
    assert_eq!(put(&other, "a", "1").await, 2);
    assert_eq!(put(&other, "b", "1").await, 3);
    assert_eq!(delete(&sender, "a", "").await, 4);
    assert_eq!(stream.summary().await, "0@2 a=1:2");
    assert_eq!(stream.summary().await, "0@4 -a:4");
    // A client that has closed its sending side still receives events.
    stream.cancel(0);
    stream.create(watch("a", "c", 3));
    stream.0.half_close();
    assert_eq!(stream.summary().await, "0@4 canceled");
    assert_eq!(stream.summary().await, "1@4 created");
    assert_eq!(stream.summary().await, "1@4 b=1:3 -a:4");
    put(&other, "b", "2").await;
    assert_eq!(stream.summary().await, "1@5 b=2:5");
    drop(stream);
    server.stop();
}

#[tokio::test]
async fn stream_ends_when_the_server_stops() {
    let server = InMemoryServer::start();
    let sender = connect(server.address).await;
    let mut stream = Watch::open(&sender).await;
    stream.create(watch("a", "", 0));
    assert_eq!(stream.summary().await, "0@1 created");
    let stopping = tokio::task::spawn_blocking(|| server.stop());
    assert!(stream.0.next::<WatchResponse>().await.is_none());
    assert_eq!(stream.0.end, Some(("14".into(), "etcdserver: server stopped".into())));
    drop((stream, sender));
    stopping.await.unwrap();
}

#[tokio::test]
async fn malformed_request_ends_the_stream() {
    let server = InMemoryServer::start();
    let sender = connect(server.address).await;
    let mut stream = Stream::open(&sender, "Watch/Watch", &[]).await;
    // An empty request is ignored. A truncated create request is an error.
    stream.send(&WatchRequest::default());
    stream.requests.send_data(crate::support::wire::raw(0, b"\x0a\x05a").into(), false).unwrap();
    assert!(stream.next::<WatchResponse>().await.is_none());
    assert_eq!(stream.end.as_ref().unwrap().0, "13");
}

#[tokio::test]
async fn watch_from_the_compacted_revision_receives_its_tombstone() {
    let server = InMemoryServer::start();
    let sender = connect(server.address).await;
    put(&sender, "a", "1").await;
    put(&sender, "b", "1").await;
    assert_eq!(delete(&sender, "a", "").await, 4);
    compact(&sender, 4).await;
    let mut stream = Watch::open(&sender).await;
    stream.create(watch("a", "c", 4));
    assert_eq!(stream.summary().await, "0@4 created");
    assert_eq!(stream.summary().await, "0@4 -a:4");
    stream.create(watch("a", "c", 3));
    assert_eq!(stream.summary().await, "1@4 created");
    assert_eq!(stream.summary().await, "1@0 canceled compacted=4");
    stream.create(watch("a", "c", -1));
    let rejected = "-1@4 created canceled (etcdserver: mvcc: required revision has been compacted)";
    assert_eq!(stream.summary().await, rejected);
}

/// The transaction puts `x` and then deletes an open-ended range that contains it.
#[tokio::test]
async fn events_of_one_transaction_arrive_in_one_response() {
    let server = InMemoryServer::start();
    let sender = connect(server.address).await;
    let mut stream = Watch::open(&sender).await;
    stream.create(watch("\0", "\0", 0));
    assert_eq!(stream.summary().await, "0@1 created");
    put(&sender, "m", "1").await;
    put(&sender, "x", "1").await;
    stream.next().await;
    stream.next().await;
    let key = |key: &'static str| Bytes::from_static(key.as_bytes());
    let op = |request| RequestOp { request: Some(request) };
    let put_op = |name| {
        let request = PutRequest { key: key(name), value: key("2"), ..PutRequest::default() };
        op(Request::RequestPut(request))
    };
    let delete = DeleteRangeRequest { key: key("m"), range_end: key("\0"), prev_kv: false };
    let txn = TxnRequest {
        success: vec![put_op("x"), op(Request::RequestDeleteRange(delete)), put_op("c")],
        ..TxnRequest::default()
    };
    let answer: TxnResponse = unary(&sender, "KV/Txn", &txn).await.unwrap();
    assert_eq!(answer.header.unwrap().revision, 4);
    assert_eq!(stream.summary().await, "0@4 x=2:4 -m:4 -x:4 c=2:4");
    stream.create(watch("\0", "\0", 4));
    assert_eq!(stream.summary().await, "1@4 created");
    assert_eq!(stream.summary().await, "1@4 x=2:4 -m:4 -x:4 c=2:4");
    compact(&sender, 4).await;
    // As in etcd, the compaction removes the put that its own revision overwrote.
    stream.create(watch("\0", "\0", 4));
    assert_eq!(stream.summary().await, "2@4 created");
    assert_eq!(stream.summary().await, "2@4 -m:4 -x:4 c=2:4");
}

#[tokio::test]
async fn slow_client_blocks_nobody_and_misses_nothing() {
    let server = InMemoryServer::start();
    let (slow, fast) = (connect(server.address).await, connect(server.address).await);
    let mut unread: Vec<Watch> = Vec::new();
    for _ in 0..20 {
        let mut stream = Watch::open(&slow).await;
        stream.create(watch("k", "", 0));
        assert_eq!(stream.summary().await, "0@1 created");
        unread.push(stream);
    }
    let mut read = Watch::open(&fast).await;
    read.create(watch("k", "", 0));
    assert_eq!(read.summary().await, "0@1 created");
    // Each unread stream gets 12 MB, which is far more than any flow-control window.
    for at in 2..602 {
        assert_eq!(put(&fast, "k", vec![b'v'; 20_000]).await, at);
        let response = read.next().await;
        assert_eq!((revision(&response), response.events.len()), (at, 1));
    }
    for stream in &mut unread[..3] {
        let mut next = 2;
        while next < 602 {
            for event in stream.next().await.events {
                assert_eq!(event.kv.unwrap().mod_revision, next);
                next += 1;
            }
        }
        stream.progress();
        assert_eq!(stream.summary().await, "-1@601");
    }
}

#[tokio::test]
async fn twenty_thousand_watchers_share_a_stream() {
    let server = InMemoryServer::start();
    let sender = connect(server.address).await;
    let mut stream = Watch::open(&sender).await;
    const WATCHERS: i64 = 20_000;
    // Alternate between sending and reading, because unread responses block further requests.
    for chunk in 0..WATCHERS / 100 {
        for at in 0..100 {
            let from = format!("a{:05}", chunk * 100 + at);
            stream.create(if at % 2 == 0 { watch("k", "", 0) } else { watch(&from, "z", 0) });
        }
        for at in 0..100 {
            assert_eq!(stream.summary().await, format!("{}@1 created", chunk * 100 + at));
        }
    }
    put(&sender, "k", "1").await;
    let mut counts = BTreeMap::new();
    for _ in 0..WATCHERS {
        let response = stream.next().await;
        *counts.entry(response.watch_id).or_insert(0) += 1;
    }
    assert!(counts.len() as i64 == WATCHERS && counts.values().all(|count| *count == 1));
    put(&sender, "zz", "1").await;
    stream.progress();
    assert_eq!(stream.summary().await, "-1@3");
}

/// The revision, the key, and the new value or `None` for a deletion.
type Event = (i64, String, Option<Vec<u8>>);

/// Mixes writes, compactions and watchers that read at random times, on two runtimes. Each watcher
/// must receive the model's events, and no progress response may precede its events.
#[tokio::test]
async fn random_watchers_receive_the_events_of_a_model() {
    for seed in 0..quick_or_long(1, 3) {
        let server = InMemoryServer::start();
        let mut random = Random::new(seed);
        let writers = [connect(server.address).await, connect(server.address).await];
        let mut model: Vec<Event> = Vec::new();
        let (mut compacted, mut watchers) = (0, Vec::new());
        let mut newest = 1;
        for step in 0..400 {
            let sender = &writers[step % 2];
            match random.below(20) {
                0..12 => {
                    let mut success = Vec::new();
                    let mut used = std::collections::BTreeSet::new();
                    let mut changes = Vec::new();
                    for _ in 0..1 + random.below(4) {
                        let key = format!("k{}", random.below(10));
                        if !used.insert(key.clone()) {
                            continue;
                        }
                        let name = Bytes::copy_from_slice(key.as_bytes());
                        if random.below(4) == 0 {
                            let alive = model.iter().rev().find(|event| event.1 == key);
                            if alive.is_some_and(|event| event.2.is_some()) {
                                changes.push((key, None));
                            }
                            success.push(Request::RequestDeleteRange(DeleteRangeRequest {
                                key: name,
                                ..DeleteRangeRequest::default()
                            }));
                        } else {
                            let value = vec![b'v'; random.below(3000) as usize];
                            changes.push((key, Some(value.clone())));
                            let (key, value) = (name, value.into());
                            success.push(Request::RequestPut(PutRequest {
                                key,
                                value,
                                ..PutRequest::default()
                            }));
                        }
                    }
                    let success =
                        success.into_iter().map(|request| RequestOp { request: Some(request) });
                    let txn = TxnRequest { success: success.collect(), ..TxnRequest::default() };
                    let answer: TxnResponse = unary(sender, "KV/Txn", &txn).await.unwrap();
                    let at = answer.header.unwrap().revision;
                    assert_eq!(at, newest + i64::from(!changes.is_empty()));
                    newest = at;
                    model.extend(changes.into_iter().map(|(key, value)| (at, key, value)));
                }
                12 if newest > compacted + 60 => {
                    compacted += 30;
                    compact(sender, compacted).await;
                }
                13..15 => {
                    let mut stream = Watch::open(sender).await;
                    let start = match random.below(3) {
                        0 => 0,
                        1 => newest + random.below(20) as i64,
                        _ => 1 + random.below(newest as u64) as i64,
                    };
                    let (from, to) = (random.below(10), random.below(11));
                    let (from, mut end) = (format!("k{from}"), format!("k{to}"));
                    if end <= from {
                        end = String::new();
                    }
                    stream.create(watch(&from, &end, start));
                    let visible = revision(&stream.next().await);
                    assert_eq!(visible, newest);
                    let start = if start == 0 { visible + 1 } else { start };
                    watchers.push((stream, from, end, start, Vec::<Event>::new(), false));
                }
                _ if !watchers.is_empty() => {
                    let at = random.below(watchers.len() as u64) as usize;
                    let (stream, from, end, start, received, canceled) = &mut watchers[at];
                    if *canceled {
                        continue;
                    }
                    // Read up to the progress response. The server may not send one, so also stop
                    // when the stream is idle.
                    stream.progress();
                    let inside = inside(from, end, *start);
                    while let Ok(Some(response)) = tokio::time::timeout(
                        Duration::from_millis(20),
                        stream.0.next::<WatchResponse>(),
                    )
                    .await
                    {
                        if response.watch_id == -1 {
                            let progress = revision(&response);
                            let expected =
                                model.iter().filter(|event| event.0 <= progress && inside(event));
                            assert_eq!(
                                expected.count(),
                                received.len(),
                                "every earlier event arrived before the progress response"
                            );
                            break;
                        }
                        *canceled |= response.canceled;
                        record_events(received, response);
                    }
                }
                _ => {}
            }
        }
        for (mut stream, from, end, start, mut received, mut canceled) in watchers {
            let inside = inside(&from, &end, start);
            let expected: Vec<_> = model.iter().filter(|event| inside(event)).cloned().collect();
            while !canceled && received.len() < expected.len() {
                let response = stream.next().await;
                canceled = response.canceled;
                record_events(&mut received, response);
            }
            if canceled {
                assert!(start < compacted);
            }
            assert_eq!(received, expected[..received.len()]);
            assert!(canceled || received.len() == expected.len());
        }
    }
}

fn inside<'a>(from: &'a str, end: &'a str, start: i64) -> impl Fn(&Event) -> bool + 'a {
    move |event| {
        let key = event.1.as_str();
        event.0 >= start && if end.is_empty() { key == from } else { from <= key && key < end }
    }
}

fn record_events(received: &mut Vec<Event>, response: WatchResponse) {
    for event in response.events {
        let kv = event.kv.unwrap();
        let key = String::from_utf8(kv.key.to_vec()).unwrap();
        received.push((kv.mod_revision, key, (event.r#type == 0).then(|| kv.value.to_vec())));
    }
}
