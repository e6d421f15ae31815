//! What `ekctl doctor` learns from ports that do not serve it.

use std::path::Path;

use etcdkit::pb::etcdserverpb::*;

use super::run::{shell, stderr};
use crate::support::certificates::{Authority, Pair, acceptor};
use crate::support::fake_server::{Exchange, FakeServer, RawServer, refusing_endpoint};
use crate::support::files::write_file;

const DOCTOR: &str = "ekctl doctor --sample 0 --cacert ca.crt --cert own.crt --key own.key";

fn expired(authority: &Authority, host: &str) -> Pair {
    authority.issue_with(&[host], |params| params.not_after = rcgen::date_time_ymd(2020, 1, 2))
}

fn write_credentials(directory: &Path, authority: &Authority, own: &Pair) {
    write_file(directory, "ca.crt", &authority.pem());
    write_file(directory, "own.crt", &own.cert);
    write_file(directory, "own.key", &own.key);
}

#[track_caller]
fn assert_contains(text: &str, expected: &str) {
    assert!(text.contains(expected), "{expected:?} is missing from\n{text}");
}

#[tokio::test]
async fn unverified_ports_show_their_certificates_and_get_no_request() {
    let (authority, directory) = (Authority::new(), tempfile::tempdir().unwrap());
    write_credentials(directory.path(), &authority, &authority.issue(&[]));
    let tls = acceptor(&expired(&authority, "127.0.0.1"), None);
    let port = FakeServer::start_with(Some(tls), |it: Exchange| it.plain(404, "")).await;
    let urls = vec![format!("https://{}", port.address)];
    let tls = acceptor(&authority.issue(&["127.0.0.1"]), Some(&authority));
    let seed = FakeServer::start_with(Some(tls), |exchange: Exchange| async move {
        let header = Some(ResponseHeader { cluster_id: 7, member_id: 1, ..Default::default() });
        match exchange.path.rsplit('/').next().unwrap() {
            "Status" => {
                exchange.answer(&StatusResponse { header, leader: 1, ..Default::default() }).await
            }
            "MemberList" => {
                let member = |id| Member { id, name: format!("m{id}"), ..Default::default() };
                let other = Member { client_ur_ls: urls.clone(), peer_ur_ls: urls, ..member(2) };
                exchange
                    .answer(&MemberListResponse { header, members: vec![member(1), other] })
                    .await;
            }
            _ => exchange.reject(12, "unimplemented").await,
        }
    })
    .await;
    let output = shell(directory.path(), &format!("{DOCTOR} --endpoints {}", seed.address)).await;
    let report = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    assert_contains(&report, "error    reachability   m2 runs, but the TLS handshake fails");
    assert_contains(&report, "error    certificates   the server certificate of m2 expired on");
    let last =
        "Fix first (certificates): the peer certificate of m2 expired on 2020-01-02 00:00 UTC";
    assert_eq!(report.lines().last(), Some(last));

    let output = shell(directory.path(), &format!("{DOCTOR} --endpoints {}", port.address)).await;
    assert_eq!((output.status.code(), &*output.stdout), (Some(2), &[][..]));
    assert_contains(
        stderr(&output),
        &format!("the server certificate at {} expired", port.address),
    );
    assert_eq!(port.count(""), 0);
}

#[tokio::test]
async fn silent_handshake_gets_the_hint_about_the_quorum() {
    let (authority, directory) = (Authority::new(), tempfile::tempdir().unwrap());
    write_credentials(directory.path(), &authority, &expired(&authority, "client"));
    let silent = RawServer::silent().await;
    let flags =
        format!("--endpoints {},{} --command-timeout 1s", refusing_endpoint(), silent.address);
    let lines = [DOCTOR, "ekctl get k --cacert ca.crt"].map(|line| format!("{line} {flags}"));
    let (doctor, get) =
        tokio::join!(shell(directory.path(), &lines[0]), shell(directory.path(), &lines[1]));
    for output in [&doctor, &get] {
        assert_contains(stderr(output), "accepted the connection but sent nothing");
        assert_contains(stderr(output), "etcd answers only once it has joined a quorum");
    }
    assert_eq!(doctor.status.code(), Some(2));
    assert_contains(stderr(&doctor), "the client certificate own.crt expired on 2020-01-02");
}
