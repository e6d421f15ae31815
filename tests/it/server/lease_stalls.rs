//! A lease must not expire while the server keeps its holder from renewing it.

use std::io::Write as _;
use std::net::TcpStream;
use std::sync::mpsc;
use std::time::Instant;

use etcdkit::pb::etcdserverpb::*;
use etcdkit::testing::server::{ServerBuilder, ServerNode, WriteRequest};
use futures_util::FutureExt as _;
use prost::Message;

use crate::support::frames::{PREFACE, SETTINGS, frame, read_frame};
use crate::support::grpc_stream::Stream;
use crate::support::in_memory::InMemoryServer;
use crate::support::node::{options, serve};
use crate::support::process::until;
use crate::support::wire::{Sender, connect, unary};

async fn grant(node: &ServerNode, id: i64, ttl: i64) {
    node.propose(WriteRequest::LeaseGrant(LeaseGrantRequest { id, ttl })).await.unwrap();
}

/// Blocks the apply thread until the result is dropped, as a stalled disk or the end of a
/// defragmentation does.
fn stall_apply(node: &ServerNode) -> mpsc::Sender<()> {
    let (resume, resumed) = mpsc::channel();
    assert!(node.query(move |_| resumed.recv().is_ok()).now_or_never().is_none());
    resume
}

/// Waits until a lease is a second overdue, which is two expiry scans.
async fn until_overdue(node: &ServerNode, id: i64) {
    let is_overdue = async || node.lessor().left(id, Instant::now()).unwrap().seconds < 0;
    until("the lease is overdue", is_overdue).await;
}

async fn next_reply(stream: &mut Stream) -> (i64, i64) {
    let reply: LeaseKeepAliveResponse = stream.next().await.unwrap();
    (reply.id, reply.ttl)
}

#[tokio::test]
async fn lease_does_not_expire_during_a_slow_shutdown() {
    let server = InMemoryServer::start();
    let node = server.node();
    // This client does not answer the shutdown's ping, so the shutdown takes its full 7 seconds.
    let mut suspended = TcpStream::connect(server.address).unwrap();
    suspended.write_all(&[PREFACE, &frame(SETTINGS, 0, 0, &[])].concat()).unwrap();
    read_frame(&mut suspended).unwrap();
    grant(&node, 1, 4).await;
    server.stop();
    let left = node.lessor().left(1, Instant::now()).expect("the lease was not revoked");
    assert!(left.seconds < 0, "the shutdown outlasted the lease");
}

#[tokio::test]
async fn lease_starts_over_when_a_slow_start_begins_to_serve() {
    let dir = tempfile::tempdir().unwrap();
    let (node, running) = serve(&options(dir.path()));
    grant(&node, 1, 2).await;
    until_overdue(&node, 1).await;
    let began = Instant::now();
    let serving = ServerBuilder::default().serve(node, running).unwrap();
    // etcd adds one election timeout.
    assert!(serving.node().lessor().left(1, began).unwrap().seconds >= 3);
    serving.stop().unwrap();
}

#[tokio::test]
async fn keepalive_of_an_expired_lease_does_not_delay_other_renewals() {
    let server = InMemoryServer::start();
    let node = server.node();
    let sender = connect(server.address).await;
    let mut stream = Stream::open(&sender, "Lease/LeaseKeepAlive", &[]).await;
    grant(&node, 2, 1000).await;
    grant(&node, 1, 3).await;
    let stall = stall_apply(&node);
    until_overdue(&node, 1).await;
    for id in [1, 2, 2] {
        stream.send(&LeaseKeepAliveRequest { id });
    }
    until("the other lease is renewed", async || node.lessor().renewed() == 2).await;
    drop(stall);
    for reply in [(1, 0), (2, 1000), (2, 1000)] {
        assert_eq!(next_reply(&mut stream).await, reply);
    }
}

async fn auth_call(sender: &Sender, method: &str, request: impl Message) {
    unary::<()>(sender, &format!("Auth/{method}"), &request).await.unwrap();
}

#[tokio::test]
async fn lease_does_not_expire_while_its_permission_check_waits() {
    let server = InMemoryServer::start();
    let node = server.node();
    let sender = connect(server.address).await;
    for name in ["root", "app"] {
        let user =
            AuthUserAddRequest { name: name.into(), password: "p".into(), ..Default::default() };
        auth_call(&sender, "UserAdd", user).await;
    }
    let role = AuthUserGrantRoleRequest { user: "root".into(), role: "root".into() };
    auth_call(&sender, "UserGrantRole", role).await;
    auth_call(&sender, "AuthEnable", AuthEnableRequest {}).await;
    let login = AuthenticateRequest { name: "app".into(), password: "p".into() };
    let login: AuthenticateResponse = unary(&sender, "Auth/Authenticate", &login).await.unwrap();
    let mut stream =
        Stream::open(&sender, "Lease/LeaseKeepAlive", &[("token", &login.token)]).await;

    for id in [3, 1, 2] {
        grant(&node, id, 4).await;
    }
    let stall = stall_apply(&node);
    let headers = [("token", &login.token[..]), ("grpc-timeout", "1S")];
    let mut short_call = Stream::open(&sender, "Lease/LeaseKeepAlive", &headers).await;
    short_call.send(&LeaseKeepAliveRequest { id: 3 });
    for id in [1, 2] {
        stream.send(&LeaseKeepAliveRequest { id });
    }
    until_overdue(&node, 2).await;
    drop(stall);
    for id in [1, 2] {
        assert_eq!(next_reply(&mut stream).await, (id, 4));
    }
    // The keepalive that timed out has still renewed its lease.
    stream.send(&LeaseKeepAliveRequest { id: 3 });
    assert_eq!(next_reply(&mut stream).await, (3, 4));
}
