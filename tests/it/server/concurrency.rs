//! Tests of the Lock and Election services, called through the gateway.

use std::net::SocketAddr;

use serde_json::{Value, json};
use tokio::task::JoinHandle;

use super::gateway::http_client::{
    base64, call, next_line, post, read_json, send, wait_for_watchers,
};
use crate::support::in_memory::InMemoryServer;

const LOCK: &str = "/v3/lock/lock";
const CAMPAIGN: &str = "/v3/election/campaign";

/// Grants `lease` and returns a request that joins the queue `q` with it.
async fn contender(address: SocketAddr, lease: i64) -> Value {
    call(address, "/v3/lease/grant", json!({"ID": lease, "TTL": 600})).await;
    json!({"name": base64("q"), "lease": lease, "value": base64(lease.to_string())})
}

async fn acquire(address: SocketAddr, path: &str, lease: i64) -> Value {
    call(address, path, contender(address, lease).await).await
}

/// Starts a call and waits until it is blocked, which brings the server to `watchers` watchers.
async fn enqueue(
    address: SocketAddr,
    path: &'static str,
    lease: i64,
    watchers: usize,
) -> JoinHandle<(u16, Value)> {
    let waiter = tokio::spawn(post(address, path, contender(address, lease).await));
    wait_for_watchers(address, watchers).await;
    waiter
}

async fn revoke(address: SocketAddr, lease: i64) {
    call(address, "/v3/lease/revoke", json!({"ID": lease})).await;
}

#[tokio::test]
async fn lock_protects_a_read_modify_write() {
    let server = InMemoryServer::start();
    let address = server.address;
    let counter = async || {
        let reply = call(address, "/v3/kv/range", json!({"key": "bg=="})).await;
        reply["kvs"][0]["value"].as_str().unwrap_or_default().to_owned()
    };
    let worker = async |lease| {
        let request = contender(address, lease).await;
        for _ in 0..5 {
            let held = call(address, LOCK, &request).await;
            let value = counter().await + "AAAA";
            call(address, "/v3/kv/put", json!({"key": "bg==", "value": value})).await;
            call(address, "/v3/lock/unlock", json!({"key": held["key"]})).await;
        }
    };
    futures_util::future::join_all((1..=6).map(&worker)).await;
    assert_eq!(counter().await, "AAAA".repeat(30));
}

#[tokio::test]
async fn waiters_acquire_in_arrival_order() {
    let server = InMemoryServer::start();
    acquire(server.address, LOCK, 1).await;
    let second = enqueue(server.address, LOCK, 255, 1).await;
    let third = enqueue(server.address, LOCK, -26, 2).await;
    for (holder, next, key, revision) in [(1, second, "q/ff", "5"), (255, third, "q/-1a", "6")] {
        revoke(server.address, holder).await;
        let (_, reply) = next.await.unwrap();
        assert_eq!(reply["key"], base64(key));
        assert_eq!(reply["header"]["revision"], revision);
    }
}

#[tokio::test]
async fn canceled_and_timed_out_waiters_leave_the_queue() {
    let server = InMemoryServer::start();
    acquire(server.address, LOCK, 1).await;
    let create = json!({"key": base64("q/"), "range_end": base64("q0"), "filters": ["NOPUT"]});
    let mut deletions =
        send(server.address, "/v3/watch", &[], json!({"create_request": create})).await;
    next_line(&mut deletions).await;
    let mut deleted = async || {
        next_line(&mut deletions).await.unwrap()["result"]["events"][0]["kv"]["key"].take()
    };

    enqueue(server.address, LOCK, 2, 2).await.abort();
    assert_eq!(deleted().await, base64("q/2"));

    let request = contender(server.address, 3).await;
    let response = send(server.address, LOCK, &[("grpc-timeout", "1m")], request).await;
    assert_eq!(
        read_json(response).await,
        (504, json!({"code": 4, "message": "context deadline exceeded"}))
    );
    assert_eq!(deleted().await, base64("q/3"));
}

#[tokio::test]
async fn waiter_that_lost_its_lease_does_not_win() {
    for (path, message) in [(LOCK, "mutex: session is expired"), (CAMPAIGN, "election: not leader")]
    {
        let server = InMemoryServer::start();
        acquire(server.address, path, 1).await;
        let waiter = enqueue(server.address, path, 2, 1).await;
        revoke(server.address, 2).await;
        revoke(server.address, 1).await;
        assert_eq!(waiter.await.unwrap(), (500, json!({"code": 2, "message": message})));
    }
}

#[tokio::test]
async fn shutdown_answers_waiters() {
    let server = InMemoryServer::start();
    acquire(server.address, LOCK, 1).await;
    let waiter = enqueue(server.address, LOCK, 2, 1).await;
    server.stop();
    let stopped = json!({"code": 14, "message": "etcdserver: server stopped"});
    assert_eq!(waiter.await.unwrap(), (503, stopped));
}

#[tokio::test]
async fn lock_without_a_lease_gets_one_for_sixty_seconds() {
    let server = InMemoryServer::start();
    let held = call(server.address, LOCK, json!({"name": base64("q")})).await;
    let range = call(server.address, "/v3/kv/range", json!({"key": held["key"]})).await;
    let lease = json!({"ID": range["kvs"][0]["lease"]});
    assert_eq!(call(server.address, "/v3/lease/timetolive", lease).await["grantedTTL"], "60");
}

#[tokio::test]
async fn observer_follows_proclamations_and_successors() {
    let server = InMemoryServer::start();
    let address = server.address;
    let observer =
        tokio::spawn(send(address, "/v3/election/observe", &[], json!({"name": base64("q")})));
    wait_for_watchers(address, 1).await;
    let first = acquire(address, CAMPAIGN, 1).await;
    let mut observer = observer.await.unwrap();
    let second = enqueue(address, CAMPAIGN, 2, 2).await;

    let proclaim = json!({"leader": first["leader"], "value": base64("new")});
    call(address, "/v3/election/proclaim", &proclaim).await;
    call(address, "/v3/election/resign", json!({"leader": first["leader"]})).await;
    assert_eq!(second.await.unwrap().1["leader"]["key"], base64("q/2"));
    for value in ["1", "new", "2"] {
        assert_eq!(next_line(&mut observer).await.unwrap()["result"]["kv"]["value"], base64(value));
    }
    let (_, late) = post(address, "/v3/election/proclaim", &proclaim).await;
    assert_eq!(late["message"], "election: not leader");
}
