//! Tests of TLS connections and their failure causes, with generated certificates.

use std::sync::atomic::{AtomicUsize, Ordering};

use etcdkit::client::{Cause, Client, Config, ConfigError, Error, Tls};
use rcgen::{BasicConstraints, CertificateParams, IsCa, KeyPair};

use crate::client::retry::put;
use crate::support::certificates::{Authority, Pair, acceptor};
use crate::support::client::client_of;
use crate::support::fake_server::{FakeServer, RawServer, reply_ok};
use crate::support::files::write_file;
use crate::support::process::until;
use crate::support::requests::get;

fn client(endpoint: &str, tls: Tls) -> Client {
    client_of(&[endpoint.to_owned()], |config| {
        config.tls = tls;
        config.connect_timeout = std::time::Duration::from_secs(2);
    })
}

async fn cause(client: &Client) -> Cause {
    let error = client.put(put("k")).await.unwrap_err();
    assert_eq!(error.outcome(), etcdkit::client::Outcome::NotApplied, "{error}");
    error.failures().remove(0).cause
}

#[tokio::test]
async fn each_mismatch_has_its_own_cause() {
    let dir = tempfile::tempdir().unwrap();
    let (ours, theirs) = (Authority::new(), Authority::new());
    let ca = Some(write_file(dir.path(), "ca.crt", &ours.pem()));
    let trusting = || Tls { ca: ca.clone(), ..Tls::default() };

    let good =
        FakeServer::start_with(Some(acceptor(&ours.issue(&["127.0.0.1"]), None)), reply_ok).await;
    let url = format!("https://{}", good.endpoint());
    client(&url, trusting()).put(put("k")).await.unwrap();
    // An endpoint without a scheme uses TLS if any TLS option is set.
    client(&good.endpoint(), trusting()).put(put("k")).await.unwrap();

    let other = ours.issue(&["etcd-0.example", "10.9.8.7"]);
    let other = FakeServer::start_with(Some(acceptor(&other, None)), reply_ok).await;
    let url_other = format!("https://{}", other.endpoint());
    let Cause::WrongName { wanted, has } = cause(&client(&url_other, trusting())).await else {
        panic!("expected a name mismatch")
    };
    assert_eq!(wanted, "127.0.0.1");
    assert_eq!(has, ["etcd-0.example", "10.9.8.7"]);
    let named = Tls { server_name: Some("etcd-0.example".into()), ..trusting() };
    client(&url_other, named).put(put("k")).await.unwrap();
    let any = Tls { skip_verify: true, ..Tls::default() };
    client(&url_other, any).put(put("k")).await.unwrap();

    let foreign = theirs.issue(&["127.0.0.1"]);
    let foreign = FakeServer::start_with(Some(acceptor(&foreign, None)), reply_ok).await;
    let url_foreign = format!("https://{}", foreign.endpoint());
    assert_eq!(cause(&client(&url_foreign, trusting())).await, Cause::UnknownAuthority);

    let old = ours.issue_with(&["127.0.0.1"], |params| {
        params.not_before = rcgen::date_time_ymd(2020, 1, 1);
        params.not_after = rcgen::date_time_ymd(2021, 2, 3);
    });
    let old = FakeServer::start_with(Some(acceptor(&old, None)), reply_ok).await;
    let expired = Cause::Expired(Some("2021-02-03 00:00 UTC".into()));
    assert_eq!(cause(&client(&format!("https://{}", old.endpoint()), trusting())).await, expired);

    let plain = FakeServer::start(reply_ok).await;
    let url_plain = format!("https://{}", plain.endpoint());
    assert_eq!(cause(&client(&url_plain, trusting())).await, Cause::SpeaksPlaintext);
    let http_to_tls = format!("http://{}", good.endpoint());
    assert_eq!(cause(&client(&http_to_tls, trusting())).await, Cause::SpeaksTls);
}

#[tokio::test]
async fn disconnect_is_not_blamed_on_a_certificate_that_was_never_requested() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new();
    let ca = Some(write_file(dir.path(), "ca.crt", &ours.pem()));
    let asking = acceptor(&ours.issue(&["127.0.0.1"]), Some(&ours));
    let asking = FakeServer::start_with(Some(asking), reply_ok).await;
    let closing = acceptor(&ours.issue(&["127.0.0.1"]), None);
    let closing = RawServer::start(move |socket| {
        let closing = closing.clone();
        async move { drop(closing.accept(socket).await) }
    })
    .await;
    let asking = format!("https://{}", asking.endpoint());
    let client = client(&asking, Tls { ca, ..Tls::default() });
    assert_eq!(cause(&client).await, Cause::NoClientCertificate);
    let other = cause(&client.at(&format!("https://{}", closing.endpoint()))).await;
    assert!(matches!(other, Cause::Lost(_)), "{other}");
}

#[tokio::test]
async fn disconnect_is_blamed_on_the_certificate_only_if_it_repeats() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new();
    let pair = ours.issue(&["127.0.0.1"]);
    let [ca, cert, key] = [("ca", &ours.pem()), ("cert", &pair.cert), ("key", &pair.key)]
        .map(|(name, text)| Some(write_file(dir.path(), name, text)));
    let tls = Tls { ca, cert, key, ..Tls::default() };
    for repeats in [false, true] {
        let (acceptor, dials) = (acceptor(&pair, Some(&ours)), AtomicUsize::new(0));
        let server = RawServer::start(move |socket| {
            let shakes_hands = repeats || dials.fetch_add(1, Ordering::Relaxed) == 0;
            let handshake = shakes_hands.then(|| acceptor.accept(socket));
            async move { drop(futures_util::future::OptionFuture::from(handshake).await) }
        })
        .await;
        let cause = cause(&client(&format!("https://{}", server.endpoint()), tls.clone())).await;
        assert_eq!(matches!(cause, Cause::ClientCertificate(_)), repeats, "{cause}");
    }
}

#[tokio::test]
async fn client_certificate_is_reloaded_for_each_connection() {
    let dir = tempfile::tempdir().unwrap();
    let (ours, theirs) = (Authority::new(), Authority::new());
    let ca = Some(write_file(dir.path(), "ca.crt", &ours.pem()));
    let server = acceptor(&ours.issue(&["127.0.0.1"]), Some(&ours));
    let mut fake = FakeServer::start_with(Some(server), reply_ok).await;
    let url = format!("https://{}", fake.endpoint());
    let without = client(&url, Tls { ca: ca.clone(), ..Tls::default() });
    assert_eq!(cause(&without).await, Cause::NoClientCertificate);

    let wrong = theirs.issue(&["client"]);
    let cert = Some(write_file(dir.path(), "client.crt", &wrong.cert));
    let key = Some(write_file(dir.path(), "client.key", &wrong.key));
    let with = client(&url, Tls { ca, cert, key, ..Tls::default() });
    assert!(matches!(cause(&with).await, Cause::ClientCertificate(_)));
    // Replace the files. The next connection must use the new certificate.
    let right = ours.issue(&["client"]);
    write_file(dir.path(), "client.crt", &right.cert);
    write_file(dir.path(), "client.key", &right.key);
    // The client caches a failure briefly, so that a retry loop does not flood the server.
    until("a put succeeds", async || with.put(put("k")).await.is_ok()).await;
    fake.stop().await;
    fake.restart().await;
    with.range(get("k")).await.unwrap();
}

#[tokio::test]
async fn each_endpoint_uses_its_own_scheme() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new();
    let ca = Some(write_file(dir.path(), "ca.crt", &ours.pem()));
    let plain = FakeServer::start(reply_ok).await;
    let tls =
        FakeServer::start_with(Some(acceptor(&ours.issue(&["127.0.0.1"]), None)), reply_ok).await;
    let named = ours.issue(&["localhost"]);
    let named = FakeServer::start_with(Some(acceptor(&named, None)), reply_ok).await;
    let mut socket = FakeServer::start(reply_ok).await;
    socket.listen_unix(&dir.path().join("plain.sock"));
    let mut secure =
        FakeServer::start_with(Some(acceptor(&ours.issue(&["etcd.sock"]), None)), reply_ok).await;
    secure.listen_unix(&dir.path().join("etcd.sock"));
    let unix = format!("unix://{}", dir.path().join("plain.sock").display());
    let unixs = format!("unixs://{}", dir.path().join("etcd.sock").display());
    let endpoints = [
        format!("http://{}", plain.endpoint()),
        format!("https://{}", tls.endpoint()),
        format!("https://localhost:{}", named.address.port()),
        unixs,
    ];
    let client = client_of(&endpoints, |config| {
        config.tls = Tls { ca, ..Tls::default() };
    });
    // The balancer skips an endpoint that is still connecting, so repeat until each was used.
    while [&plain, &tls, &named, &secure].iter().any(|fake| fake.count("Put") < 2) {
        client.put(put("k")).await.unwrap();
    }
    let client = client_of(&[unix], |_| {});
    client.put(put("k")).await.unwrap();
    assert_eq!(socket.count("Put"), 1);
}

#[tokio::test]
async fn self_signed_ca_certificate_is_checked_for_name_and_expiry() {
    let dir = tempfile::tempdir().unwrap();
    let make = |names: &[&str], year| {
        let names: Vec<_> = names.iter().map(|name| (*name).to_owned()).collect();
        let mut params = CertificateParams::new(names).unwrap();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.not_before = rcgen::date_time_ymd(2020, 1, 1);
        params.not_after = rcgen::date_time_ymd(year, 2, 3);
        let key = KeyPair::generate().unwrap();
        let cert = params.self_signed(&key).unwrap();
        Pair { cert: cert.pem(), key: key.serialize_pem() }
    };
    for (pair, wanted) in [
        (make(&["127.0.0.1"], 2090), None),
        (make(&["127.0.0.1"], 2021), Some(Cause::Expired(Some("2021-02-03 00:00 UTC".into())))),
        (
            make(&["elsewhere"], 2090),
            Some(Cause::WrongName { wanted: "127.0.0.1".into(), has: vec!["elsewhere".into()] }),
        ),
    ] {
        let fake = FakeServer::start_with(Some(acceptor(&pair, None)), reply_ok).await;
        let ca = Some(write_file(dir.path(), "own.crt", &pair.cert));
        let client = client(&format!("https://{}", fake.endpoint()), Tls { ca, ..Tls::default() });
        match wanted {
            None => drop(client.put(put("k")).await.unwrap()),
            Some(wanted) => assert_eq!(cause(&client).await, wanted),
        }
    }
}

#[tokio::test]
async fn http1_peer_is_reported() {
    let web = RawServer::start(|mut socket| async move {
        use tokio::io::{AsyncReadExt, AsyncWriteExt};
        let mut request = [0; 24];
        socket.read_exact(&mut request).await.unwrap();
        socket.write_all(b"HTTP/1.1 400 Bad Request\r\n\r\n").await.unwrap();
    })
    .await;
    let error = client(&web.endpoint(), Tls::default()).put(put("k")).await.unwrap_err();
    let Cause::NotHttp2(line) = error.failures().remove(0).cause else { panic!("{error}") };
    assert_eq!(line, "HTTP/1.1 400 Bad Request");
}

#[tokio::test]
async fn invalid_files_are_reported_before_connecting() {
    let dir = tempfile::tempdir().unwrap();
    let empty = write_file(dir.path(), "empty.crt", "");
    let tls = Tls { ca: Some(empty.clone()), ..Tls::default() };
    let config = etcdkit::client::Config {
        endpoints: vec!["https://127.0.0.1:1".into()],
        tls,
        ..Default::default()
    };
    let error = Client::new(config).unwrap_err();
    assert!(matches!(&error, Error::Config(ConfigError::NoPem { file, .. }) if *file == empty));
    assert!(error.to_string().ends_with("empty.crt: no certificate in PEM form"), "{error}");
}

#[tokio::test]
async fn certificates_in_memory_replace_the_files() {
    let ca = Authority::new();
    let (server, own) = (ca.issue(&["127.0.0.1"]), ca.issue(&["app"]));
    let fake = FakeServer::start_with(Some(acceptor(&server, Some(&ca))), reply_ok).await;
    let tls = Tls { ca: Some("missing.crt".into()), ..Tls::default() };
    let config = Config { endpoints: vec![fake.endpoint()], tls, ..Config::default() };
    let builder =
        || Client::builder(config.clone()).ca_pem(ca.pem()).client_cert_pem(&own.cert, &own.key);
    builder().build().unwrap().set("k", "v").await.unwrap();

    let distrustful = builder().ca_pem(Authority::new().pem()).build().unwrap();
    assert_eq!(cause(&distrustful).await, Cause::UnknownAuthority);
    let error = builder().client_cert_pem(&own.cert, &server.key).build().unwrap_err();
    assert!(matches!(error, Error::Config(ConfigError::KeyMismatch { .. })), "{error}");
    let error = builder().ca_pem("").build().unwrap_err().to_string();
    assert!(error.contains("<CA in memory>"), "{error}");
}
