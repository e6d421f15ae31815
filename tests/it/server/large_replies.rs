//! Replies that the server encodes while it sends them, and events that its watchers share.

use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use etcdkit::pb::etcdserverpb::watch_request::RequestUnion;
use etcdkit::pb::etcdserverpb::{
    CompactionRequest, CompactionResponse, DefragmentRequest, DefragmentResponse,
    DeleteRangeResponse, PutResponse, RangeRequest, RangeResponse, RangeStreamResponse,
    WatchCreateRequest, WatchRequest, WatchResponse,
};
use etcdkit::pb::mvccpb::KeyValue;
use prost::Message;

use super::gateway::http_client;
use crate::support::grpc_stream::Stream;
use crate::support::in_memory::InMemoryServer;
use crate::support::process::until;
use crate::support::requests::{delete, put, watch};
use crate::support::wire::{GRPC, Sender, call, connect, finish, framed, request, send, unary};

/// Creates a key, and returns the pair that the server must store.
async fn create(sender: &Sender, key: &str, value: &str) -> KeyValue {
    let request = put(key, value);
    let reply: PutResponse = unary(sender, "KV/Put", &request).await.unwrap();
    let revision = reply.header.unwrap().revision;
    KeyValue {
        key: request.key,
        value: request.value,
        create_revision: revision,
        mod_revision: revision,
        version: 1,
        lease: 0,
    }
}

/// Writes 9 MB under `k`, from the last key to the first. The first 30 values are small, so that
/// the server cannot foresee the size of a reply. Returns the pairs in key order.
async fn fill(sender: &Sender) -> Vec<KeyValue> {
    let mut pairs = Vec::new();
    for at in (0..70).rev() {
        let repeats = if at < 30 || at % 4 == 0 { at } else { 100_000 + at };
        let value = format!("{at:02} ").repeat(repeats);
        pairs.insert(0, create(sender, &format!("k{at:02}"), &value).await);
    }
    pairs
}

fn range_from(key: &str) -> RangeRequest {
    RangeRequest { key: key.to_owned().into(), ..RangeRequest::prefix("k") }
}

#[tokio::test]
async fn large_range_has_the_bytes_of_its_message() {
    let server = InMemoryServer::start();
    let sender = connect(server.address).await;
    let pairs = fill(&sender).await;
    let reversed = Vec::from_iter(pairs.iter().rev().cloned());
    let _: DeleteRangeResponse =
        unary(&sender, "KV/DeleteRange", &delete("k69", "")).await.unwrap();
    for (request, kvs, count) in [
        (range_from("k"), &pairs[..69], 69),
        // The first values show that the reply will be large.
        (range_from("k33"), &pairs[33..69], 36),
        (RangeRequest { limit: 66, ..range_from("k") }, &pairs[..66], 69),
        (RangeRequest { revision: 71, ..range_from("k") }, &pairs[..], 70),
        (RangeRequest { sort_order: 2, ..range_from("k") }, &reversed[1..], 69),
    ] {
        let response = call(&sender, "/etcdserverpb.KV/Range", framed(&request)).await;
        assert_eq!(response.status().0, "0");
        let header = RangeResponse::decode(response.messages().remove(0)).unwrap().header;
        assert_eq!(header.unwrap().revision, 72);
        let expected = RangeResponse { header, kvs: kvs.to_vec(), more: request.limit > 0, count };
        assert!(response.data == framed(&expected), "{request:?}");
    }
}

#[tokio::test]
async fn large_range_can_be_compressed_or_converted_to_json() {
    let server = InMemoryServer::start();
    let sender = connect(server.address).await;
    let pairs = fill(&sender).await;
    let request = RangeRequest { limit: 19, ..range_from("k33") };
    let headers = [GRPC, ("grpc-encoding", "gzip")];
    let zipped = send(&sender, "/etcdserverpb.KV/Range", "POST", &headers, framed(&request)).await;
    assert_eq!(zipped.data[0], 1);
    assert!(RangeResponse::decode(zipped.messages().remove(0)).unwrap().kvs == pairs[33..52]);
    let body = r#"{"key":"azMz","range_end":"bA==","limit":19}"#;
    let reply = http_client::call(server.address, "/v3/kv/range", body).await;
    let values = reply["kvs"].as_array().unwrap().iter();
    let values =
        values.map(|pair| BASE64_STANDARD.decode(pair["value"].as_str().unwrap()).unwrap());
    assert!(values.eq(pairs[33..52].iter().map(|pair| &pair.value[..])));
}

#[tokio::test]
async fn stalled_reader_holds_no_pages_and_keeps_its_revision() {
    let server = InMemoryServer::start();
    let (slow, sender) = (connect(server.address).await, connect(server.address).await);
    let pairs = fill(&sender).await;
    let node = server.node();
    let mut stalled = Vec::new();
    // A negative limit puts all keys into one message.
    for (method, limit) in [("Range", 0), ("RangeStream", -1)] {
        let head = request(&format!("/etcdserverpb.KV/{method}"), "POST", &[GRPC]);
        let mut slow = slow.clone().ready().await.unwrap();
        let (response, mut requests) = slow.send_request(head, false).unwrap();
        let range = RangeRequest { limit, ..range_from("k") };
        requests.send_data(framed(&range).into(), true).unwrap();
        stalled.push(response.await.unwrap());
    }
    // Each round deletes other rows of the replies, and replaces the database file.
    for (overwritten, deleted) in [("k61", "k65"), ("k58", "k62")] {
        let database = Arc::downgrade(node.view().base());
        create(&sender, overwritten, "new").await;
        let _: DeleteRangeResponse =
            unary(&sender, "KV/DeleteRange", &delete(deleted, "k69")).await.unwrap();
        let revision = create(&sender, "other", "").await.mod_revision;
        let compaction = CompactionRequest { revision, physical: true };
        let _: CompactionResponse = unary(&sender, "KV/Compact", &compaction).await.unwrap();
        let _: DefragmentResponse =
            unary(&sender, "Maintenance/Defragment", &DefragmentRequest {}).await.unwrap();
        until("the old file is released", async || database.strong_count() == 0).await;
    }
    let stream = finish(async { Ok(stalled.remove(1)) }).await;
    let range = finish(async { Ok(stalled.remove(0)) }).await;
    assert_eq!((range.status().0, stream.status().0), ("0".to_owned(), "0".to_owned()));
    let range = RangeResponse::decode(range.messages().remove(0)).unwrap();
    assert_eq!((range.header.unwrap().revision, range.count), (71, 70));
    assert!(range.kvs == pairs);
    assert!(stream.data == framed(&RangeStreamResponse { range_response: Some(range) }));
}

/// The sizes are around one and two HTTP/2 frames.
#[tokio::test]
async fn watchers_of_a_large_event_each_receive_all_of_it() {
    let server = InMemoryServer::start();
    let sender = connect(server.address).await;
    let mut streams = Vec::new();
    for prev_kv in [false, true] {
        let mut stream = Stream::open(&sender, "Watch/Watch", &[]).await;
        for _ in 0..2 {
            let create =
                RequestUnion::CreateRequest(WatchCreateRequest { prev_kv, ..watch("k", 0) });
            stream.send(&WatchRequest { request_union: Some(create) });
            assert!(stream.next::<WatchResponse>().await.unwrap().created);
        }
        streams.push((stream, prev_kv));
    }
    let mut previous = None;
    for size in (16_360..16_375).chain([20_000, 5, 32_750, 100_000]) {
        let value = String::from_iter(('a'..='w').cycle().take(size));
        let value = create(&sender, "k", &value).await.value;
        for (stream, prev_kv) in &mut streams {
            for _ in 0..2 {
                let event = stream.next::<WatchResponse>().await.unwrap().events.remove(0);
                assert!(event.kv.unwrap().value == value, "{size}");
                let expected = if *prev_kv { previous.clone() } else { None };
                assert!(event.prev_kv.map(|pair| pair.value) == expected, "{size}");
            }
        }
        previous = Some(value);
    }
}
