//! The test controls `restart` and `reset`.

use std::io::{ErrorKind, Read as _, Write as _};
use std::net::TcpStream;
use std::time::Duration;

use etcdkit::client::Client;
use etcdkit::pb::etcdserverpb::{self as pb};
use etcdkit::server::embedded::{Builder, Error, Fault, Server};
use rustix::process::Signal;

use super::controls::{address, post};
use crate::support::ekd::start_ekd;
use crate::support::frames::{PREFACE, SETTINGS, frame, read_frame};
use crate::support::process::eventually;
use crate::support::requests::{get, put, watch};
use crate::support::wire;

fn builder() -> Builder {
    Server::builder().test_controls(true).threads(2).bcrypt_cost(4)
}

/// Runs a control over HTTP, while the test's clients keep running.
async fn control(server: &Server, name: &'static str) {
    let endpoint = server.endpoint().to_owned();
    let reply = tokio::task::spawn_blocking(move || post(&endpoint, name)).await.unwrap();
    assert_eq!(reply, (200, "{}".to_owned()), "{name}");
}

/// Returns the store's revision and the value of `key`.
async fn read(client: &Client, key: &str) -> (i64, Option<bytes::Bytes>) {
    let reply = client.range(get(key)).await.unwrap();
    (reply.header.unwrap().revision, reply.kvs.first().map(|pair| pair.value.clone()))
}

fn is_refused(endpoint: &str) -> bool {
    let connected = TcpStream::connect(address(endpoint));
    connected.is_err_and(|error| error.kind() == ErrorKind::ConnectionRefused)
}

#[tokio::test]
async fn client_logs_in_again_and_resumes_its_watch_after_a_restart() {
    let server = builder().auto_auth(true).start().unwrap();
    let client = server.client();
    client.lease_grant(pb::LeaseGrantRequest { id: 7, ttl: 3600 }).await.unwrap();
    let mut watcher = client.watch(watch("k", 0)).await.unwrap();
    for value in ["over HTTP", "embedded"] {
        match value {
            "embedded" => server.restart(Duration::ZERO).unwrap(),
            _ => control(&server, "restart").await,
        }
        server.client().put(pb::PutRequest { lease: 7, ..put("k", value) }).await.unwrap();
        let events = watcher.next().await.unwrap().unwrap().events;
        assert_eq!(events[0].kv.as_ref().unwrap().value, value);
    }
    assert_eq!(read(&client, "k").await, (3, Some("embedded".into())));
}

#[tokio::test]
async fn restart_forgets_tokens_and_keeps_pending_faults() {
    let seed = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&seed, "users:\n  root:\n    password: secret\n").unwrap();
    let server = builder().seed(seed.path()).start().unwrap();
    let login = pb::AuthenticateRequest { name: "root".into(), password: "secret".into() };
    let sender = wire::connect(address(server.endpoint())).await;
    let reply = wire::unary::<pb::AuthenticateResponse>(&sender, "Auth/Authenticate", &login).await;
    let token = reply.unwrap().token;
    let status = async || {
        let mut sender = wire::connect(address(server.endpoint())).await;
        let head =
            wire::request("/etcdserverpb.KV/Range", "POST", &[wire::GRPC, ("token", &token)]);
        let (response, mut body) = sender.send_request(head, false).unwrap();
        body.send_data(wire::framed(&get("k")).into(), true).unwrap();
        wire::finish(response).await.status().1
    };
    assert_eq!(status().await, "");
    server.fail_next(Fault::new("timeout").method("Txn").count(3)).unwrap();
    control(&server, "restart").await;
    assert_eq!(status().await, "etcdserver: invalid auth token");
    assert_eq!(server.clear_faults().unwrap(), 3);
}

#[tokio::test]
async fn reply_follows_the_close_of_every_other_connection() {
    let server = builder().start().unwrap();
    for name in ["restart", "reset"] {
        // These clients open an HTTP/2 connection, and then ignore the server's GOAWAY.
        let sockets = [(); 4].map(|()| {
            let mut socket = TcpStream::connect(address(server.endpoint())).unwrap();
            socket.write_all(&[PREFACE, &frame(SETTINGS, 0, 0, &[])].concat()).unwrap();
            read_frame(&mut socket).unwrap();
            socket
        });
        control(&server, name).await;
        for mut socket in sockets {
            socket.set_read_timeout(Some(Duration::from_secs(3))).unwrap();
            socket.read_to_end(&mut Vec::new()).unwrap();
        }
    }
}

#[tokio::test]
async fn port_refuses_connections_while_the_server_is_away() {
    let server = builder().start().unwrap();
    server.client().put(put("k", "kept")).await.unwrap();
    control(&server, "restart?seconds=3600").await;
    eventually("the port is closed", || is_refused(server.endpoint()));
    assert!(matches!(server.advance_leases(Duration::ZERO), Err(Error::Control(_))));
    // A second restart replaces the remaining time.
    server.restart(Duration::from_millis(50)).unwrap();
    eventually("the server is back", || !is_refused(server.endpoint()));
    assert_eq!(read(&server.client(), "k").await, (2, Some("kept".into())));
    server.restart(Duration::MAX).unwrap();
    server.stop().unwrap();
}

#[tokio::test]
async fn reset_returns_to_the_seed() {
    let seed = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&seed, "k: seeded").unwrap();
    let server = builder().seed(seed.path()).auto_auth(true).quota_bytes(500_000).start().unwrap();
    drop(seed);
    for over_http in [true, false, true] {
        let client = server.client();
        client.put(put("k", "changed")).await.unwrap();
        client.lease_grant(pb::LeaseGrantRequest { id: 7, ttl: 3600 }).await.unwrap();
        client.role_add(pb::AuthRoleAddRequest { name: "role".into() }).await.unwrap();
        let user = pb::AuthUserAddRequest {
            name: "user".into(),
            password: "pw".into(),
            ..Default::default()
        };
        client.user_add(user).await.unwrap();
        client.compact(pb::CompactionRequest { revision: 3, physical: false }).await.unwrap();
        let error = client.put(put("large", &"x".repeat(600_000))).await.unwrap_err();
        assert!(error.to_string().contains("database space exceeded"), "{error}");
        server.fail_next(Fault::new("no-space").count(100)).unwrap();
        if over_http {
            control(&server, "reset").await;
        } else {
            server.reset().unwrap();
        }
        // The next round would fail if an alarm, the lease, the role or the user were left.
        assert_eq!(read(&server.client(), "k").await, (2, Some("seeded".into())));
    }
}

#[tokio::test]
async fn backup_keeps_writes_over_a_restart_and_loses_them_in_a_reset() {
    let dir = tempfile::tempdir().unwrap();
    let source = Server::builder().data_dir(dir.path()).start().unwrap();
    source.client().put(put("k", "original")).await.unwrap();
    source.stop().unwrap();
    for backup in [dir.path().to_owned(), dir.path().join("member/snap/db")] {
        let server = builder().backup(backup).auto_mtls(true).start().unwrap();
        for defragment in [false, true, false] {
            server.client().put(put("k", "changed")).await.unwrap();
            if defragment {
                server.client().defragment().await.unwrap();
            }
            server.restart(Duration::ZERO).unwrap();
            assert_eq!(read(&server.client(), "k").await, (3, Some("changed".into())));
            server.reset().unwrap();
            assert_eq!(read(&server.client(), "k").await, (2, Some("original".into())));
        }
        server.stop().unwrap();
    }
}

#[test]
fn reset_does_not_need_the_backup() {
    let dir = tempfile::tempdir().unwrap();
    Server::builder().data_dir(dir.path()).start().unwrap().stop().unwrap();
    let server = builder().backup(dir.path()).start().unwrap();
    drop(dir);
    server.reset().unwrap();
    server.stop().unwrap();
}

#[test]
fn process_restarts_and_resets_and_stops_on_a_signal_while_away() {
    let dir = tempfile::tempdir().unwrap();
    let server =
        start_ekd(dir.path(), &["--ephemeral", "--test-controls", "--guard-membership=false"]);
    let value = || server.stdout(&["get", "k", "--print-value-only"]);
    server.stdout(&["put", "k", "v"]);
    // A second voter blocks all writes, and would keep the server from starting.
    server.stdout(&["member", "add", "other", "--peer-urls=http://127.0.0.1:1"]);
    assert_eq!(post(&server.endpoint, "restart").0, 200);
    assert_eq!(value(), "v\n");
    assert_eq!(post(&server.endpoint, "reset").0, 200);
    assert_eq!(value(), "");
    for invalid in ["restart?seconds=-1", "restart?seconds=", "restart?second=1", "reset?seconds=1"]
    {
        assert_eq!(post(&server.endpoint, invalid).0, 400, "{invalid}");
    }
    assert_eq!(post(&server.endpoint, "restart?seconds=3600").0, 200);
    assert!(is_refused(&server.endpoint));
    assert!(server.stop_with(Signal::TERM).contains("closed etcd server"));
    assert_eq!(dir.path().join("tmp").read_dir().unwrap().count(), 0);
}
