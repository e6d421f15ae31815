//! gRPC, the gateway and the health endpoints on one TLS connection.

use std::sync::Arc;

use etcdkit::pb::etcdserverpb::{RangeRequest, RangeResponse};
use tokio::net::TcpStream;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::{TlsConnector, rustls};

use crate::support::certificates::ring_provider;
use crate::support::ekd::start_ekd;
use crate::support::fixtures::fixture;
use crate::support::process::Server;
use crate::support::wire::{RawResponse, Sender, finish, request, send, unary};

/// Starts a server with mutual TLS and connects over HTTP/2 with the common name `leaf`.
async fn connect(dir: &tempfile::TempDir, flag: &str) -> (Server, Sender) {
    let [ca, cert, key] = ["tls/roots.crt", "tls/leaf.crt", "tls/leaf.key"].map(fixture);
    let mut args = vec!["--ephemeral", "--bcrypt-cost=4", flag];
    for (name, path) in [("--trusted-ca-file", &ca), ("--cert-file", &cert), ("--key-file", &key)] {
        args.extend([name, path.to_str().unwrap()]);
    }
    let server = start_ekd(dir.path(), &args);

    let mut roots = rustls::RootCertStore::empty();
    roots.add_parsable_certificates(CertificateDer::pem_file_iter(ca).unwrap().flatten());
    let chain = CertificateDer::pem_file_iter(cert).unwrap().flatten().collect();
    let mut config = rustls::ClientConfig::builder_with_provider(ring_provider().into())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(roots)
        .with_client_auth_cert(chain, PrivateKeyDer::from_pem_file(key).unwrap())
        .unwrap();
    config.alpn_protocols = vec![b"h2".to_vec()];
    let socket = TcpStream::connect(server.address()).await.unwrap();
    let handshake =
        TlsConnector::from(Arc::new(config)).connect("127.0.0.1".try_into().unwrap(), socket);
    let (sender, connection) = h2::client::handshake(handshake.await.unwrap()).await.unwrap();
    tokio::spawn(connection);
    (server, sender)
}

async fn post(sender: &Sender, path: &str, body: &str) -> RawResponse {
    send(sender, path, "POST", &[], body.into()).await
}

/// Sends the body only after another call has finished, and returns the HTTP status.
async fn send_late_body(sender: &Sender, path: &str, method: &str) -> u16 {
    let head = request(path, method, &[("content-length", "2")]);
    let (answer, mut body) =
        sender.clone().ready().await.unwrap().send_request(head, false).unwrap();
    for _ in 0..2 {
        grpc_count(sender).await;
    }
    body.send_data("{}".into(), true).expect("the stream is not reset");
    finish(answer).await.http
}

async fn grpc_count(sender: &Sender) -> i64 {
    let request = RangeRequest { key: "a".into(), ..RangeRequest::default() };
    unary::<RangeResponse>(sender, "KV/Range", &request).await.unwrap().count
}

#[tokio::test]
async fn http2_is_routed_by_content_type() {
    let dir = tempfile::tempdir().unwrap();
    // The whitelist applies only to plaintext.
    let (_server, sender) = connect(&dir, "--host-whitelist=other.test").await;
    assert_eq!(post(&sender, "/v3/kv/put", r#"{"key":"YQ=="}"#).await.http, 200);
    assert_eq!(grpc_count(&sender).await, 1);
    let health = send(&sender, "/health", "GET", &[], Vec::new()).await;
    assert_eq!(health.data, r#"{"health":"true","reason":""}"#);
    let head = send(&sender, "/metrics", "HEAD", &[], Vec::new()).await;
    assert_eq!((head.http, head.data.len()), (200, 0));
}

#[tokio::test]
async fn common_name_does_not_authenticate_a_gateway_call() {
    let dir = tempfile::tempdir().unwrap();
    let (_server, sender) = connect(&dir, "--client-cert-auth").await;
    for name in ["root", "leaf"] {
        let user = format!(r#"{{"name":"{name}","password":"secret"}}"#);
        assert_eq!(post(&sender, "/v3/auth/user/add", &user).await.http, 200);
        let grant = format!(r#"{{"user":"{name}","role":"root"}}"#);
        assert_eq!(post(&sender, "/v3/auth/user/grant", &grant).await.http, 200);
    }
    assert_eq!(post(&sender, "/v3/auth/enable", "").await.http, 200);
    let put = post(&sender, "/v3beta/kv/put", r#"{"key":"YQ=="}"#).await;
    assert_eq!(put.http, 400);
    assert!(put.data.starts_with(b"CommonName of client"));
    assert_eq!(send_late_body(&sender, "/v3/kv/put", "POST").await, 400);
    assert_eq!(grpc_count(&sender).await, 0);
}

#[tokio::test]
async fn rejection_does_not_reset_a_request_whose_body_is_late() {
    let dir = tempfile::tempdir().unwrap();
    let (_server, sender) = connect(&dir, "--client-cert-auth").await;
    assert_eq!(send_late_body(&sender, "/v3/kv/get", "POST").await, 404);
    assert_eq!(send_late_body(&sender, "/v3/kv/put", "PUT").await, 501);
}
