//! `ekctl snapshot save` to stdout and with compression.

use std::fs;
use std::io::{self, Read};
use std::os::unix::fs::PermissionsExt;
use std::task::{Context, Waker};

use etcdkit::client::{Client, Config};
use etcdkit::pb::etcdserverpb::SnapshotResponse;
use sha2::{Digest, Sha256};

use super::run::{shell, stderr};
use crate::support::fake_server::{Exchange, FakeServer, RawServer, refusing_endpoint};

const FORMATS: [&str; 3] = ["", "--compress=gzip", "--compress=zstd"];

/// Incompressible data followed by its hash, so that encoders produce output before the end.
fn snapshot() -> Vec<u8> {
    let mut data = vec![0; 512 << 10];
    fastrand::Rng::with_seed(1).fill(&mut data);
    [&data[..], &Sha256::digest(&data)].concat()
}

/// Sends `data` and ends the stream with the status `code`.
async fn reply(mut exchange: Exchange, data: &[u8], code: u32) {
    if exchange.path.ends_with("Authenticate") {
        return exchange.reject(9, "etcdserver: authentication is not enabled").await;
    }
    for chunk in data.chunks(32 << 10) {
        exchange.send(&SnapshotResponse { blob: chunk.to_vec().into(), ..Default::default() });
    }
    exchange.reject(code, "stopping").await;
}

async fn serving(data: Vec<u8>, code: u32) -> FakeServer {
    FakeServer::start(move |exchange| async move { reply(exchange, &data, code).await }).await
}

fn unpack(format: &str, bytes: &[u8]) -> io::Result<Vec<u8>> {
    let mut data = Vec::new();
    match format {
        "--compress=gzip" => {
            flate2::read::GzDecoder::new(bytes).read_to_end(&mut data).map(|_| data)
        }
        "--compress=zstd" => zstd::decode_all(bytes),
        _ => Ok(bytes.to_vec()),
    }
}

#[tokio::test]
async fn stdout_and_files_hold_the_snapshot_in_each_format() {
    let (refusing, server) = (serving(Vec::new(), 7).await, serving(snapshot(), 0).await);
    for format in FORMATS {
        let directory = tempfile::tempdir().unwrap();
        let save = format!(
            "ekctl snapshot save {format} --endpoints={},{}",
            refusing.address, server.address
        );
        let piped = shell(directory.path(), &format!("{save} -")).await;
        assert_eq!((piped.status.code(), stderr(&piped)), (Some(0), ""));
        assert!(unpack(format, &piped.stdout).unwrap() == snapshot(), "{format}");

        let saved = shell(directory.path(), &format!("{save} out")).await;
        assert_eq!(saved.stdout, b"Snapshot saved at out\n", "{}", stderr(&saved));
        let file = directory.path().join("out");
        assert!(fs::read(&file).unwrap() == piped.stdout, "{format}");
        assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, 0o600);
        assert_eq!(directory.path().read_dir().unwrap().count(), 1);
    }
}

#[tokio::test]
async fn failed_download_never_looks_complete() {
    let mut changed = snapshot();
    changed[100] ^= 1;
    let half = snapshot()[..256 << 10].to_vec();
    for (data, code, message) in [
        (changed, 0, "sha256 mismatch"),
        (half.clone(), 0, "checksum not found"),
        (half, 14, "stopping"),
    ] {
        // The endpoint that answers first becomes the source, so both have the same fault.
        let (server, spare) = (serving(data.clone(), code).await, serving(data, code).await);
        for format in FORMATS {
            let directory = tempfile::tempdir().unwrap();
            let file = directory.path().join("out");
            fs::write(&file, "previous").unwrap();
            let save = format!(
                "ekctl snapshot save {format} --endpoints={},{}",
                server.address, spare.address
            );
            let piped = shell(directory.path(), &format!("{save} -")).await;
            let saved = shell(directory.path(), &format!("{save} out")).await;
            for output in [&piped, &saved] {
                assert_eq!(output.status.code(), Some(5));
                assert!(stderr(output).contains(message), "{}", stderr(output));
            }
            assert!(format.is_empty() || unpack(format, &piped.stdout).is_err(), "{format}");
            assert_eq!(fs::read_to_string(file).unwrap(), "previous");
            assert_eq!(directory.path().read_dir().unwrap().count(), 1);
        }
        let downloads = server.count("Snapshot") + spare.count("Snapshot");
        assert_eq!(downloads, 2 * FORMATS.len(), "data from two members must not be mixed");
    }
}

#[tokio::test]
async fn endpoint_that_answers_first_is_the_source() {
    let slow = FakeServer::start(|exchange: Exchange| async move {
        if exchange.path.ends_with("Range") {
            std::future::pending::<()>().await;
        }
        reply(exchange, &snapshot()[..256 << 10], 0).await;
    });
    let (slow, quick) = (slow.await, serving(snapshot(), 0).await);
    let directory = tempfile::tempdir().unwrap();
    let save = format!("ekctl snapshot save --endpoints={},{} -", slow.address, quick.address);
    let output = shell(directory.path(), &save).await;
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert!(output.stdout == snapshot());
    assert_eq!([slow.count("Snapshot"), quick.count("Snapshot")], [0, 1]);
}

#[tokio::test]
async fn password_prompt_stays_out_of_the_stream() {
    let (server, directory) = (serving(snapshot(), 0).await, tempfile::tempdir().unwrap());
    let line =
        format!("echo pw | ekctl snapshot save - --user=root --endpoints={}", server.address);
    let output = shell(directory.path(), &line).await;
    assert!(output.status.success() && output.stdout == snapshot(), "{}", stderr(&output));
}

#[tokio::test]
async fn unknown_compression_is_rejected() {
    let (server, directory) = (serving(snapshot(), 0).await, tempfile::tempdir().unwrap());
    let line = format!("ekctl snapshot save out --compress=xz --endpoints={}", server.address);
    let output = shell(directory.path(), &line).await;
    assert_eq!(stderr(&output), "Error: --compress must be gzip or zstd, found \"xz\"\n");
    assert_eq!((output.status.code(), server.count("Snapshot")), (Some(128), 0));
}

#[tokio::test]
async fn overlapping_saves_publish_only_their_own_data() {
    let server = serving(snapshot(), 0).await;
    let config = || Config { endpoints: vec![server.endpoint()], ..Config::default() };
    for order in [&[0][..], &[1], &[0, 1], &[1, 0]] {
        let clients = [0, 1].map(|_| Client::new(config()).unwrap());
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("backup.db");
        fs::write(directory.path().join("backup.db.part"), "left by a killed run").unwrap();
        clients[0].save_snapshot(&path, |_| {}).await.unwrap();
        fs::remove_file(&path).unwrap();
        let mut saves =
            clients.each_ref().map(|client| Box::pin(client.save_snapshot(&path, |_| {})));
        // The first poll creates the temporary file.
        for save in &mut saves {
            assert!(save.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());
        }
        for &next in order {
            saves[next].as_mut().await.unwrap();
            assert!(fs::read(&path).unwrap() == snapshot(), "{order:?}");
            assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o600);
        }
        drop(saves);
        assert_eq!(directory.path().read_dir().unwrap().count(), 1, "{order:?}");
    }
}

#[tokio::test]
async fn running_etcdctl_cannot_publish_an_unfinished_save() {
    let server = serving(snapshot(), 0).await;
    let config = Config { endpoints: vec![server.endpoint()], ..Config::default() };
    let (client, directory) = (Client::new(config).unwrap(), tempfile::tempdir().unwrap());
    let [path, part] = ["backup.db", "backup.db.part"].map(|name| directory.path().join(name));
    fs::write(&path, "earlier backup").unwrap();
    // etcdctl writes this file without a lock, and then renames whatever has its name.
    fs::write(&part, "download").unwrap();
    let mut save = Box::pin(client.save_snapshot(&path, |_| {}));
    assert!(save.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());
    let _ = fs::rename(&part, &path);
    assert_eq!(fs::read(&path).unwrap(), b"earlier backup");
    save.await.unwrap();
    assert!(fs::read(&path).unwrap() == snapshot());
}

#[tokio::test]
async fn waiting_for_one_endpoint_does_not_block_the_next() {
    let (frozen, server) = (RawServer::silent().await, serving(snapshot(), 0).await);
    let directory = tempfile::tempdir().unwrap();
    for first in [refusing_endpoint(), frozen.endpoint()] {
        let flags = format!("--wait-for-ready --endpoints={first},{}", server.address);
        let saved = shell(directory.path(), &format!("ekctl snapshot save - {flags}")).await;
        let names_it = stderr(&saved).contains(&format!("for {first}, which did not respond"));
        assert_eq!((saved.status.code(), names_it), (Some(0), true), "{}", stderr(&saved));
        assert!(saved.stdout == snapshot());
    }
}
