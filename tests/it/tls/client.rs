//! When the client uses TLS, and how it reads its files.

use etcdkit::client::{Client, Config};
use etcdkit::pb::etcdserverpb::PutRequest;

use super::setup::{CertificateDir, EKCTL, MUTUAL, assert_rejected, put};
use crate::support::ekd::{start_ekd, within};
use crate::support::process::Server;

#[test]
fn first_tls_endpoint_rules_out_plaintext() {
    let certs = CertificateDir::new();
    let (plain, secure) = (start_ekd(certs.path(), &["--ephemeral"]), certs.serve(&[]));
    for scheme in ["", "http://"] {
        let put_through = |server: &Server| {
            let address = server.endpoint.split_once("://").unwrap().1;
            let mut client = within(certs.path(), EKCTL.as_ref());
            client.arg(format!("--endpoints=unixs://missing.sock,{scheme}{address}"));
            client.args(["--dial-timeout=30s", "--command-timeout=30s"]);
            put(client.env("SSL_CERT_FILE", "ca.crt"))
        };
        assert_rejected(put_through(&plain), "the server uses plaintext");
        assert_eq!(put_through(&secure), Ok(()), "{scheme}");
    }
    assert_eq!(plain.stdout(&["get", "k"]), "");
}

#[tokio::test]
async fn library_endpoint_without_a_scheme_follows_the_first() {
    let dir = tempfile::tempdir().unwrap();
    let plain = start_ekd(dir.path(), &["--ephemeral"]);
    let bare = plain.endpoint.trim_start_matches("http://");
    for (first, second, plaintext) in
        [("https", bare, false), ("https", &plain.endpoint, true), ("http", bare, true)]
    {
        let endpoints = vec![format!("{first}://{bare}"), second.to_owned()];
        let client = Client::new(Config { endpoints, ..Config::default() }).unwrap();
        let put = PutRequest { key: "k".into(), ..Default::default() };
        let reply = client.at(second).wait_for_ready(false).put(put).await;
        assert_eq!(reply.is_ok(), plaintext, "{first}, {second}: {reply:?}");
    }
}

#[test]
fn files_can_be_pipes() {
    let certs = CertificateDir::new();
    let server = certs.serve(&[MUTUAL]);
    std::os::unix::fs::symlink(EKCTL, certs.path().join("etcdctl")).unwrap();
    for program in [EKCTL, "./etcdctl"] {
        // The second command creates several clients.
        for command in ["put k v", "endpoint status --cluster"] {
            let script = format!(
                "\"$0\" --endpoints \"$1\" --dial-timeout=30s --command-timeout=30s \
                 --cacert <(cat ca.crt) --cert <(cat server.crt) --key <(cat server.key) {command}"
            );
            let mut shell = within(certs.path(), "bash".as_ref());
            let output = shell.args(["-c", &script, program, &server.endpoint]).output().unwrap();
            assert!(output.status.success(), "{program} {command}: {output:?}");
        }
    }
}
