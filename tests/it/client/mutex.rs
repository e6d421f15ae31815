//! Tests `Mutex` against an embedded server.

use etcdkit::client::{Client, Mutex, Session};
use etcdkit::pb::etcdserverpb::TxnRequest;
use etcdkit::server::embedded::Server;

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
