//! Reads what a server shows in its handshake, without trusting it.

use std::sync::{Arc, OnceLock};

use tokio::io::{AsyncRead, AsyncWrite};
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::client::ResolvesClientCert;
use tokio_rustls::rustls::pki_types::ServerName;
use tokio_rustls::rustls::sign::CertifiedKey;
use tokio_rustls::rustls::{ClientConfig, SignatureScheme};

use super::chain::Chain;
use super::client::ServerVerifier;
use super::protocol::provider;

/// The server's half of a handshake. Nothing in it is verified.
#[derive(Debug, Clone)]
pub(crate) struct Handshake {
    pub(crate) chain: Chain,
    /// The DER-encoded subjects of the CAs whose client certificates the server accepts. `None` if
    /// it asks for no certificate.
    pub(crate) client_authorities: Option<Vec<Vec<u8>>>,
}

/// Shakes hands without a client certificate. It consumes `stream`, so that nobody can send a
/// request to the unverified server.
pub(crate) async fn observe_handshake(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    host: &str,
) -> Option<Handshake> {
    let certificates = Arc::new(OnceLock::new());
    let request = Arc::new(CertificateRequest::default());
    let config = ClientConfig::builder_with_provider(Arc::clone(provider()))
        .with_safe_default_protocol_versions()
        .expect("the default provider supports the default versions")
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(ServerVerifier::Recording(certificates.clone())))
        .with_client_cert_resolver(request.clone());
    let name = ServerName::try_from(host.to_owned()).ok()?;
    // A TLS 1.2 server that requires a certificate ends the handshake, but has shown its own.
    let _ = TlsConnector::from(Arc::new(config)).connect(name, stream).await;
    let chain = Chain::new(certificates.get()?.clone())?;
    Some(Handshake { chain, client_authorities: request.0.get().cloned() })
}

#[derive(Debug, Default)]
struct CertificateRequest(OnceLock<Vec<Vec<u8>>>);

impl ResolvesClientCert for CertificateRequest {
    fn resolve(&self, subjects: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.0.get_or_init(|| subjects.iter().map(|subject| subject.to_vec()).collect());
        None
    }

    fn has_certs(&self) -> bool {
        false
    }
}
