//! Tests `Mutex` against an embedded server.

use std::time::Duration;

use etcdkit::client::{Client, Election, Mutex, Session};
use etcdkit::pb::etcdserverpb::TxnRequest;
use etcdkit::server::embedded::Server;
use futures_util::FutureExt as _;

use crate::support::client::client_of;
use crate::support::proxy::Proxy;

async fn guard_succeeds(client: &Client, mutex: &Mutex) -> bool {
    let txn = TxnRequest { compare: vec![mutex.guard()], ..Default::default() };
    client.txn(txn).await.unwrap().succeeded
}

#[tokio::test]
async fn guard_fails_before_locking_and_after_unlocking() {
    let server = Server::start().unwrap();
    let client = server.client();
    let session = Session::new(&client, 600).await.unwrap();
    let mut mutex = Mutex::new(&session, b"lock");
    assert!(!guard_succeeds(&client, &mutex).await);
    mutex.lock().await.unwrap();
    assert!(guard_succeeds(&client, &mutex).await);
    mutex.unlock().await.unwrap();
    assert!(!guard_succeeds(&client, &mutex).await);
}

#[tokio::test]
async fn lost_completes_without_notice_if_the_key_is_not_held() {
    let server = Server::start().unwrap();
    let client = server.client();
    let session = Session::new(&client, 600).await.unwrap();
    let (mut mutex, mut election) =
        (Mutex::new(&session, b"lock"), Election::new(&session, b"race"));
    assert_eq!(mutex.lost().await.to_string(), "lost the lock: it is not held");
    assert_eq!(election.lost().await.to_string(), "lost the lock: it is not held");
    mutex.try_lock().await.unwrap();
    election.campaign(b"me").await.unwrap();
    assert!(mutex.lost().now_or_never().or(election.lost().now_or_never()).is_none());
    let deposed = tokio::spawn(election.lost());
    election.proclaim(b"still me").await.unwrap();
    for key in [mutex.key(), election.key()] {
        client.delete(key).await.unwrap();
    }
    for lost in [mutex.lost().await, deposed.await.unwrap()] {
        assert_eq!(
            (&*lost.to_string(), lost.time_left()),
            ("lost the lock: its key was deleted", Duration::ZERO)
        );
    }
}

#[tokio::test]
async fn holder_that_is_cut_off_has_a_third_of_the_ttl_to_stop() {
    let server = Server::start().unwrap();
    let proxy =
        Proxy::start(server.endpoint().trim_start_matches("http://").parse().unwrap()).await;
    let session = Session::new(&client_of(&[proxy.endpoint()], |_| {}), 60).await.unwrap();
    let mut mutex = Mutex::new(&session, b"lock");
    mutex.lock().await.unwrap();
    proxy.hold(true);
    let cut_off_at = tokio::time::Instant::now();
    tokio::time::pause();
    let lost = mutex.lost().await;
    assert_eq!(lost.to_string(), "lost the lock: no renewal of its lease was confirmed for 40.0 s");
    assert_eq!(lost.time_left().as_secs_f64().round(), 20.0);
    assert!(cut_off_at.elapsed() + lost.time_left() <= Duration::from_secs(60));
}

#[tokio::test]
async fn handles_of_one_session_share_the_lock() {
    let server = Server::start().unwrap();
    let session = Session::new(&server.client(), 600).await.unwrap();
    let (mut first, mut second) = (Mutex::new(&session, b"lock"), Mutex::new(&session, b"lock"));
    first.try_lock().await.unwrap();
    second.try_lock().await.unwrap();
    assert_eq!(first.revision(), second.revision());
}
