//! A gRPC proxy that holds the reply to each auth change or transaction until the test releases it.

use std::io;
use std::sync::Arc;

use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::{ClientConfig, RootCertStore};

use crate::support::certificates::{Pair, acceptor, ring_provider};

/// Sending passes a reply on. Dropping loses the reply.
pub(crate) type HeldReply = oneshot::Sender<()>;

pub(crate) struct Proxy {
    pub(crate) endpoint: String,
    pub(crate) changes: mpsc::Receiver<HeldReply>,
    task: JoinHandle<()>,
}

impl Proxy {
    /// `tls` has the authority's certificate, and the pair that the proxy presents to both sides.
    pub(crate) async fn start(target: String, tls: Option<&(String, Pair)>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let endpoint = listener.local_addr().unwrap().to_string();
        let tls = tls.map(|(ca, pair)| (acceptor(pair, None), connector(ca, pair)));
        let (held, changes) = mpsc::channel(1);
        let task = tokio::spawn(async move {
            while let Ok((client, address)) = listener.accept().await {
                let server = TcpStream::connect(&target).await.unwrap();
                client.set_nodelay(true).and(server.set_nodelay(true)).unwrap();
                if let Some((acceptor, connector)) = &tls {
                    let client = acceptor.accept(client).await.unwrap();
                    let server = connector.connect(address.ip().into(), server).await.unwrap();
                    tokio::spawn(forward(client, server, held.clone()));
                } else {
                    tokio::spawn(forward(client, server, held.clone()));
                }
            }
        });
        Self { endpoint, changes, task }
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn forward(
    client: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    server: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    held: mpsc::Sender<HeldReply>,
) -> hyper::Result<()> {
    let (sender, connection) =
        hyper::client::conn::http2::handshake(TokioExecutor::new(), TokioIo::new(server)).await?;
    tokio::spawn(connection);
    let service = service_fn(move |request: http::Request<Incoming>| {
        let verbs = ["Add", "Delete", "Grant", "Revoke", "Change", "Enable", "Disable", "Txn"];
        let is_change = verbs.iter().any(|verb| request.uri().path().contains(verb));
        let reply = sender.clone().send_request(request);
        let held = held.clone();
        async move {
            let reply = reply.await.map_err(io::Error::other)?;
            if is_change {
                let (release, released) = oneshot::channel();
                held.send(release).await.map_err(io::Error::other)?;
                released.await.map_err(io::Error::other)?;
            }
            io::Result::Ok(reply)
        }
    });
    let builder = hyper::server::conn::http2::Builder::new(TokioExecutor::new());
    builder.serve_connection(TokioIo::new(client), service).await
}

fn connector(ca: &str, pair: &Pair) -> TlsConnector {
    let certificate = |pem: &str| CertificateDer::from_pem_slice(pem.as_bytes()).unwrap();
    let mut roots = RootCertStore::empty();
    roots.add(certificate(ca)).unwrap();
    let key = PrivateKeyDer::from_pem_slice(pair.key.as_bytes()).unwrap();
    let mut config = ClientConfig::builder_with_provider(ring_provider().into())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(roots)
        .with_client_auth_cert(vec![certificate(&pair.cert)], key)
        .unwrap();
    config.alpn_protocols = vec![b"h2".to_vec()];
    Arc::new(config).into()
}
