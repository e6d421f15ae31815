//! The Lease service over gRPC. The expected values come from etcd 3.7.

use bytes::Bytes;
use etcdkit::pb::etcdserverpb::{
    DeleteRangeRequest, DeleteRangeResponse, LeaseGrantRequest, LeaseGrantResponse,
    LeaseKeepAliveRequest, LeaseKeepAliveResponse, LeaseLeasesRequest, LeaseLeasesResponse,
    LeaseRevokeRequest, LeaseRevokeResponse, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse,
    PutRequest, PutResponse, RangeRequest, RangeResponse,
};

use crate::support::grpc_stream::Stream;
use crate::support::in_memory::InMemoryServer;
use crate::support::process::until;
use crate::support::wire::{Sender, connect, unary};

type Status = (u32, String);

async fn grant(sender: &Sender, id: i64, ttl: i64) -> Result<LeaseGrantResponse, Status> {
    unary(sender, "Lease/LeaseGrant", &LeaseGrantRequest { id, ttl }).await
}

async fn revoke(sender: &Sender, id: i64) -> Result<i64, Status> {
    let response: Result<LeaseRevokeResponse, _> =
        unary(sender, "Lease/LeaseRevoke", &LeaseRevokeRequest { id }).await;
    response.map(|response| response.header.unwrap().revision)
}

async fn time_to_live(sender: &Sender, id: i64) -> LeaseTimeToLiveResponse {
    let request = LeaseTimeToLiveRequest { id, keys: true };
    unary(sender, "Lease/LeaseTimeToLive", &request).await.unwrap()
}

async fn leases(sender: &Sender) -> Vec<i64> {
    let response: LeaseLeasesResponse =
        unary(sender, "Lease/LeaseLeases", &LeaseLeasesRequest {}).await.unwrap();
    response.leases.iter().map(|lease| lease.id).collect()
}

async fn put(sender: &Sender, key: &str, lease: i64) -> Result<i64, Status> {
    let key = Bytes::copy_from_slice(key.as_bytes());
    let request = PutRequest { key, lease, ..PutRequest::default() };
    let response: Result<PutResponse, _> = unary(sender, "KV/Put", &request).await;
    response.map(|response| response.header.unwrap().revision)
}

async fn keep_alive(stream: &mut Stream, id: i64) -> (i64, i64) {
    stream.send(&LeaseKeepAliveRequest { id });
    let response: LeaseKeepAliveResponse = stream.next().await.unwrap();
    assert_eq!(response.id, id);
    (response.header.unwrap().revision, response.ttl)
}

fn not_found() -> Status {
    (5, "etcdserver: requested lease not found".into())
}

#[tokio::test]
async fn granted_ttl_is_bounded_and_ids_are_unique() {
    let server = InMemoryServer::start();
    let sender = connect(server.address).await;
    let mut short = std::collections::BTreeSet::new();
    for ttl in [0, 1, -5, 2] {
        let granted = grant(&sender, 0, ttl).await.unwrap();
        assert_eq!((granted.ttl, granted.header.unwrap().revision), (2, 1));
        assert!(granted.id > 0 && granted.error.is_empty());
        assert_eq!(time_to_live(&sender, granted.id).await.granted_ttl, 2);
        assert!(short.insert(granted.id), "each ID is new");
    }
    assert_eq!(grant(&sender, -3, 9_000_000_000).await.unwrap().id, -3);
    let too_large = (11, "etcdserver: too large lease TTL".to_owned());
    assert_eq!(grant(&sender, 7, 9_000_000_001).await.unwrap_err(), too_large);
    let exists = (9, "etcdserver: lease already exists".to_owned());
    assert_eq!(grant(&sender, -3, 10).await.unwrap_err(), exists);
    // The short leases may have expired by now.
    let mut listed = leases(&sender).await;
    listed.retain(|id| !short.contains(id));
    assert_eq!(listed, [-3]);
}

#[tokio::test]
async fn keys_stay_attached_until_they_are_moved_or_the_lease_is_revoked() {
    let server = InMemoryServer::start();
    let sender = connect(server.address).await;
    grant(&sender, 1, 1000).await.unwrap();
    grant(&sender, 2, 100).await.unwrap();
    assert_eq!(put(&sender, "x", 3).await.unwrap_err(), not_found());
    for (key, lease) in [("c", 1), ("a", 1), ("b", 1), ("d", 1), ("b", 2), ("d", 0)] {
        put(&sender, key, lease).await.unwrap();
    }
    assert_eq!(leases(&sender).await, [2, 1], "leases are listed in order of expiry");
    let one = time_to_live(&sender, 1).await;
    assert_eq!((one.granted_ttl, one.keys), (1000, vec![Bytes::from("a"), Bytes::from("c")]));
    assert!((990..1000).contains(&one.ttl), "{}", one.ttl);
    let delete = DeleteRangeRequest { key: "a".into(), ..DeleteRangeRequest::default() };
    let _: DeleteRangeResponse = unary(&sender, "KV/DeleteRange", &delete).await.unwrap();
    assert_eq!(time_to_live(&sender, 1).await.keys, ["c"]);
    assert_eq!(revoke(&sender, 1).await, Ok(9));
    assert_eq!(revoke(&sender, 1).await, Err(not_found()));
    let none = time_to_live(&sender, 1).await;
    assert_eq!((none.id, none.ttl, none.granted_ttl, none.keys.len()), (1, -1, 0, 0));
    let all = RangeRequest { key: "a".into(), range_end: "z".into(), ..RangeRequest::default() };
    let rest: RangeResponse = unary(&sender, "KV/Range", &all).await.unwrap();
    let rest: Vec<_> = rest.kvs.iter().map(|kv| (&kv.key[..], kv.lease)).collect();
    assert_eq!(rest, [(&b"b"[..], 2), (&b"d"[..], 0)]);
    // Revoking a lease without keys does not use a revision.
    grant(&sender, 4, 100).await.unwrap();
    assert_eq!(revoke(&sender, 4).await, Ok(9));
}

#[tokio::test]
async fn keepalive_returns_the_granted_ttl_and_0_after_a_revoke() {
    let server = InMemoryServer::start();
    let (sender, other) = (connect(server.address).await, connect(server.address).await);
    grant(&sender, 1, 100).await.unwrap();
    let mut stream = Stream::open(&sender, "Lease/LeaseKeepAlive", &[("hasleader", "true")]).await;
    assert_eq!(keep_alive(&mut stream, 1).await, (1, 100));
    assert_eq!(keep_alive(&mut stream, 2).await, (1, 0));
    assert_eq!(keep_alive(&mut stream, 0).await, (1, 0));
    for id in 10..60 {
        grant(&other, id, 100).await.unwrap();
        assert_eq!(keep_alive(&mut stream, id).await.1, 100, "known as soon as it is granted");
        revoke(&other, id).await.unwrap();
        assert_eq!(keep_alive(&mut stream, id).await.1, 0, "gone as soon as it is revoked");
    }
    stream.half_close();
    assert!(stream.next::<LeaseKeepAliveResponse>().await.is_none());
    assert_eq!(stream.end, Some(("0".into(), String::new())));
}

#[tokio::test]
async fn expired_lease_deletes_its_keys_in_one_revision() {
    let server = InMemoryServer::start();
    let sender = connect(server.address).await;
    grant(&sender, 1, 2).await.unwrap();
    grant(&sender, 2, 1000).await.unwrap();
    let mut stream = Stream::open(&sender, "Lease/LeaseKeepAlive", &[]).await;
    for key in ["b", "a"] {
        put(&sender, key, 1).await.unwrap();
    }
    put(&sender, "c", 2).await.unwrap();
    until("the lease expires", async || time_to_live(&sender, 1).await.ttl < 0).await;
    assert_eq!(keep_alive(&mut stream, 1).await, (5, 0));
    assert_eq!(leases(&sender).await, [2]);
    let all = RangeRequest { key: "a".into(), range_end: "z".into(), ..RangeRequest::default() };
    let rest: RangeResponse = unary(&sender, "KV/Range", &all).await.unwrap();
    assert_eq!((rest.count, rest.header.unwrap().revision), (1, 5));
}
