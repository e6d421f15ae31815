//! The TLS flags of `ekd`: listeners, client restrictions, protocol choice and reloading.

use std::fs;
use std::io::{self, Read as _, Write as _};
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt as _;
use std::sync::Arc;

use rustix::process::Signal;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::sign::{CertifiedKey, SingleCertAndKey};
use tokio_rustls::rustls::version::{TLS12, TLS13};
use tokio_rustls::rustls::{self, CipherSuite, SupportedProtocolVersion};

use super::setup::{CertificateDir, EKCTL, IDENTITY, MUTUAL, assert_rejected, fixture};
use crate::support::certificates::ring_provider;
use crate::support::ekd::{ekd, rejected};
use crate::support::process::Server;

/// Fetches /health over HTTP/1.1, presenting `leaf.crt` and signing with `key`.
fn health(
    server: &Server,
    version: &'static SupportedProtocolVersion,
    key: PrivateKeyDer<'static>,
) -> io::Result<CipherSuite> {
    let certificates = |name| CertificateDer::pem_file_iter(fixture(name)).unwrap().flatten();
    let provider = Arc::new(ring_provider());
    let key = provider.key_provider.load_private_key(key).unwrap();
    let identity = CertifiedKey::new(certificates("leaf.crt").collect(), key);
    let mut roots = rustls::RootCertStore::empty();
    roots.add_parsable_certificates(certificates("roots.crt"));
    let config = rustls::ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&[version])
        .unwrap()
        .with_root_certificates(roots)
        .with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity)));
    let session = rustls::ClientConnection::new(config.into(), "127.0.0.1".try_into().unwrap());
    let socket = TcpStream::connect(server.address()).unwrap();
    let mut stream = rustls::StreamOwned::new(session.unwrap(), socket);
    stream.write_all(b"GET /health HTTP/1.1\r\nHost: x\r\n\r\n")?;
    let mut status = [0; 12];
    stream.read_exact(&mut status)?;
    assert_eq!(&status, b"HTTP/1.1 200");
    Ok(stream.conn.negotiated_cipher_suite().unwrap().suite())
}

fn leaf_key() -> PrivateKeyDer<'static> {
    PrivateKeyDer::from_pem_file(fixture("leaf.key")).unwrap()
}

#[test]
fn client_needs_a_certificate_and_its_key() {
    let certs = CertificateDir::new();
    let server = certs.serve(&[MUTUAL]);
    assert_rejected(certs.put(&server.endpoint, None), "--cert and --key");
    for version in [&TLS12, &TLS13] {
        let other = rcgen::KeyPair::generate().unwrap().serialize_der();
        health(&server, version, other.try_into().unwrap()).unwrap_err();
        health(&server, version, leaf_key()).unwrap();
    }
}

/// rustls has no setting that accepts such a name.
#[test]
fn invalid_server_name_is_named_in_the_log() {
    let certs = CertificateDir::new();
    let mut server = certs.serve(&[]);
    let provider = ring_provider();
    let config = rustls::ClientConfig::builder_with_provider(provider.into())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(rustls::RootCertStore::empty())
        .with_no_client_auth();
    let session =
        rustls::ClientConnection::new(config.into(), "localhost.test".try_into().unwrap());
    let mut hello = Vec::new();
    session.unwrap().write_tls(&mut hello).unwrap();
    let at = hello.windows(14).position(|name| name == b"localhost.test").unwrap();
    hello[at..at + 14].copy_from_slice(b"localhost:2379");
    let mut socket = TcpStream::connect(server.address()).unwrap();
    socket.write_all(&hello).unwrap();
    let cause = "sent a server name (SNI) that is neither a DNS name nor an IP address";
    server.wait_until("the cause is logged", |server| server.read_log().find(cause));
}

#[test]
fn versions_and_cipher_suites_are_enforced() {
    let certs = CertificateDir::new();
    let server = certs.serve(&["--tls-min-version=TLS1.3"]);
    health(&server, &TLS13, leaf_key()).unwrap();
    health(&server, &TLS12, leaf_key()).unwrap_err();
    let suites = "--cipher-suites=TLS_RSA_WITH_RC4_128_SHA,TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305";
    let server = certs.serve(&["--tls-max-version=TLS1.2", suites]);
    health(&server, &TLS13, leaf_key()).unwrap_err();
    let suite = health(&server, &TLS12, leaf_key()).unwrap();
    assert_eq!(suite, CipherSuite::TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256);
    let log = server.stop_with(Signal::TERM);
    assert!(log.contains("ignoring the cipher suites TLS_RSA_WITH_RC4_128_SHA:"), "{log}");
}

#[test]
fn revocation_applies_without_a_restart_and_fails_closed() {
    let certs = CertificateDir::new();
    certs.install("empty-pem.crl", "crl");
    let server = certs.serve(&[MUTUAL, "--client-crl-file=crl"]);
    let put = |name| certs.put(&server.endpoint, Some(name));
    put("revoked").unwrap();
    put("intermediate").unwrap();
    certs.install("revoked-der.crl", "crl");
    assert_rejected(put("revoked"), "certificate");
    assert_rejected(put("intermediate"), "certificate");
    put("leaf").unwrap();
    fs::write(certs.path().join("crl"), "").unwrap();
    assert_rejected(put("leaf"), "certificate");
}

#[test]
fn client_names_can_be_restricted() {
    let certs = CertificateDir::new();
    for flag in ["--client-cert-allowed-hostname=x,a.etcd", "--client-cert-allowed-cn=x,leaf"] {
        let server = certs.serve(&[MUTUAL, flag]);
        certs.put(&server.endpoint, Some("leaf")).unwrap();
        assert_rejected(certs.put(&server.endpoint, Some("wrong-name")), "certificate");
    }
}

#[test]
fn rotation_keeps_serving_until_the_new_files_are_valid() {
    let certs = CertificateDir::new();
    let server = certs.serve(&[MUTUAL]);
    let put = |name| certs.put(&server.endpoint, Some(name));
    certs.install("p521.crt", "server.crt");
    put("leaf").unwrap();
    assert_rejected(put("wrong-ca"), "certificate");
    // The new CA bundle is saved as Notepad would.
    let bundle = fs::read_to_string(fixture("wrong-ca.crt")).unwrap().replace('\n', "\r\n");
    fs::write(certs.path().join("ca.crt"), format!("\u{feff}{bundle}")).unwrap();
    put("wrong-ca").unwrap();
    assert_rejected(put("leaf"), "certificate");
    let log = server.stop_with(Signal::TERM);
    assert_eq!(log.matches("server.key does not match the certificate").count(), 1, "{log}");
}

#[test]
fn tls_plaintext_and_unix_listeners_run_together() {
    let certs = CertificateDir::new();
    let listen = "--listen-client-urls=https://127.0.0.1:0,http://127.0.0.1:0,unixs://a.etcd:0";
    let server = certs.serve(&[listen, "--advertise-client-urls=https://a.etcd:1"]);
    for endpoint in
        [server.endpoint.as_str(), &server.endpoint.replace("https", "http"), "unixs://a.etcd:0"]
    {
        assert_eq!(certs.put(endpoint, None), Ok(()), "{endpoint}");
    }
    let log = server.stop_with(Signal::TERM);
    assert_eq!(log.matches("serving client traffic securely").count(), 2, "{log}");
    assert!(log.contains("accepts plaintext clients without certificates"), "{log}");
}

#[test]
fn common_name_is_the_user_only_with_client_cert_auth() {
    let certs = CertificateDir::new();
    for enabled in [true, false] {
        let flag = format!("--client-cert-auth={enabled}");
        let server = certs.serve(&[MUTUAL, &flag, "--bcrypt-cost=4"]);
        for line in [
            "user add root:secret",
            "user add v1 --no-password",
            "role add root",
            "user grant-role root root",
            "user grant-role v1 root",
            "auth enable",
        ] {
            let mut client = certs.client(EKCTL.as_ref(), &server.endpoint, Some("leaf"));
            let output = client.args(line.split(' ')).output().unwrap();
            assert!(output.status.success(), "{line}: {output:?}");
        }
        assert_eq!(certs.put(&server.endpoint, Some("v1")).is_ok(), enabled);
        let reason = if enabled { "permission denied" } else { "user name is empty" };
        assert_rejected(certs.put(&server.endpoint, Some("leaf")), reason);
    }
}

#[test]
fn auto_tls_certificate_is_reused_until_it_expires() {
    let certs = CertificateDir::new();
    let run = || {
        let args = ["run", "--auto-tls", "--data-dir=d", "--", EKCTL, "member", "list"];
        let output = ekd(certs.path()).args(args).output().unwrap();
        assert!(
            String::from_utf8_lossy(&output.stdout).contains("https://127.0.0.1:"),
            "{output:?}"
        );
        fs::read(certs.path().join("d/fixtures/client/cert.pem")).unwrap()
    };
    let first = run();
    assert_eq!(run(), first);
    let key = fs::metadata(certs.path().join("d/fixtures/client/key.pem")).unwrap();
    assert_eq!(key.permissions().mode() & 0o777, 0o600);
    certs.install("expired.crt", "d/fixtures/client/cert.pem");
    assert_ne!(run(), first);
}

#[test]
fn unusable_files_stop_the_start_before_data_is_created() {
    let certs = CertificateDir::new();
    certs.install("p521.key", "other.key");
    fs::write(certs.path().join("locked.key"), "-----BEGIN ENCRYPTED PRIVATE KEY-----\n").unwrap();
    for (flags, message) in [
        ("--cert-file=missing", "missing: no such file or directory"),
        ("--cert-file=server.key", "server.key: no certificate in PEM form"),
        ("--cert-file=/dev/zero", "exceeds 16 MiB"),
        ("--key-file=other.key", "other.key does not match the certificate server.crt"),
        ("--key-file=locked.key", "the private key is encrypted"),
        ("--trusted-ca-file=ca.crt --client-crl-file=ca.crt", "no revocation list"),
        (
            "--tls-max-version=TLS1.2 --cipher-suites=TLS_RSA_WITH_RC4_128_SHA",
            "none of the cipher suites",
        ),
    ] {
        let args: Vec<_> =
            IDENTITY.into_iter().chain(["--port=0"]).chain(flags.split(' ')).collect();
        let log = rejected(certs.path(), &args, 1);
        assert!(log.contains(message), "{log}");
    }
    assert!(!certs.path().join("default.etcd").exists());
}
