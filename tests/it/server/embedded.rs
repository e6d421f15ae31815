//! The embedded server, through its public API.

use std::time::Duration;

use etcdkit::client::{Client, Config, Identity};
use etcdkit::pb::etcdserverpb::{PutRequest, RangeRequest, WatchCreateRequest};
use etcdkit::server::embedded::{Error, Server};

use super::controls::address;
use crate::support::wire;

fn put(value: &str) -> PutRequest {
    PutRequest { key: "k".into(), value: value.to_owned().into(), ..Default::default() }
}

async fn values(server: &Server) -> Vec<bytes::Bytes> {
    let reply = server.client().range(RangeRequest { key: "k".into(), ..Default::default() }).await;
    reply.unwrap().kvs.into_iter().map(|pair| pair.value).collect()
}

#[tokio::test]
async fn servers_are_independent_and_can_be_shared_between_threads() {
    let (first, second) = (Server::start().unwrap(), Server::start().unwrap());
    first.client().put(put("1")).await.unwrap();
    assert_eq!(tokio::spawn(async move { values(&first).await }).await.unwrap(), ["1"]);
    assert!(values(&second).await.is_empty());
}

#[tokio::test]
async fn drop_releases_the_directory_while_a_client_is_connected() {
    let dir = tempfile::tempdir().unwrap();
    let builder = Server::builder().data_dir(dir.path());
    let server = builder.clone().start().unwrap();
    let client = server.client();
    client.put(put("kept")).await.unwrap();
    assert!(matches!(builder.clone().start(), Err(Error::InUse(path)) if path == dir.path()));
    drop(server);
    assert_eq!(values(&builder.start().unwrap()).await, ["kept"]);
}

#[tokio::test]
async fn backup_is_served_without_being_modified() {
    let dir = tempfile::tempdir().unwrap();
    let (data, archive) = (dir.path().join("data"), dir.path().join("backup.tar"));
    let server = Server::builder().data_dir(&data).start().unwrap();
    server.client().put(put("original")).await.unwrap();
    server.stop().unwrap();
    let mut tar = tar::Builder::new(std::fs::File::create(&archive).unwrap());
    tar.append_path_with_name(data.join("member/snap/db"), "backup.db").unwrap();
    tar.finish().unwrap();
    for backup in [&archive, &data, &data] {
        let copy = Server::builder().backup(backup).start().unwrap();
        assert_eq!(values(&copy).await, ["original"]);
        copy.client().put(put("changed")).await.unwrap();
    }
    // A restore would refuse this WAL, so the server does too.
    let segment = data.join("member/wal/0000000000000000-0000000000000000.wal");
    std::fs::write(segment, "not a WAL").unwrap();
    let error = Server::builder().backup(&data).start().unwrap_err();
    assert!(matches!(error, Error::Backup { .. }), "{error}");
    let missing = Server::builder().backup(dir.path().join("missing")).start();
    assert!(matches!(missing, Err(Error::Backup { .. })));
}

#[tokio::test]
async fn port_and_quota_apply() {
    let server = Server::builder().quota_bytes(100_000).threads(2).start().unwrap();
    let error = server.client().put(put(&"x".repeat(200_000))).await.unwrap_err();
    assert!(error.to_string().contains("database space exceeded"), "{error}");
    let port = server.endpoint().rsplit(':').next().unwrap().parse().unwrap();
    assert!(matches!(Server::builder().port(port).start(), Err(Error::Bind { .. })));
}

#[tokio::test]
async fn zero_quota_selects_the_default() {
    let server = Server::builder().quota_bytes(1).quota_bytes(0).start().unwrap();
    server.client().put(put("1")).await.unwrap();
    assert_eq!(values(&server).await, ["1"]);
}

#[tokio::test]
async fn seed_and_generated_credentials_apply() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "k: 007").unwrap();
    let builder = Server::builder().seed(file.path()).auto_auth(true);
    for mtls in [false, true] {
        let server = builder.clone().auto_mtls(mtls).start().unwrap();
        assert_eq!(values(&server).await, ["007"]);
        // Without the password, only the certificate can identify root.
        let client = Client::new(Config { identity: Identity::None, ..server.client_config() });
        assert_eq!(client.unwrap().put(put("1")).await.is_ok(), mtls);
    }
    std::fs::write(&file, "k: 1\nk: 2").unwrap();
    assert!(matches!(builder.start(), Err(Error::Seed(message)) if message.contains(":2: ")));
}

#[tokio::test]
async fn request_size_applies_in_both_directions() {
    let small = Server::builder().max_request_bytes(1024).start().unwrap();
    let error = small.client().put(put(&"x".repeat(2000))).await.unwrap_err();
    assert!(error.to_string().contains("request is too large"), "{error}");
    let large = Server::builder().max_request_bytes(4 << 20).start().unwrap();
    let sender = wire::connect(address(large.endpoint())).await;
    wire::unary::<()>(&sender, "KV/Put", &put(&"x".repeat(3 << 20))).await.unwrap();
}

#[tokio::test]
async fn progress_interval_applies() {
    let interval = Duration::from_millis(100);
    let server = Server::builder().watch_progress_notify_interval(interval).start().unwrap();
    let create =
        WatchCreateRequest { key: "k".into(), progress_notify: true, ..Default::default() };
    let mut watcher = server.client().watch(create).await.unwrap();
    let progress = tokio::time::timeout(Duration::from_secs(120), watcher.next()).await.unwrap();
    assert!(progress.unwrap().unwrap().events.is_empty());
}

#[test]
fn bcrypt_cost_applies() {
    let dir = tempfile::tempdir().unwrap();
    let builder = Server::builder().data_dir(dir.path()).auto_auth(true).bcrypt_cost(5);
    builder.start().unwrap().stop().unwrap();
    let database = std::fs::read(dir.path().join("member/snap/db")).unwrap();
    assert!(database.windows(7).any(|bytes| bytes == b"$2a$05$"));
}
