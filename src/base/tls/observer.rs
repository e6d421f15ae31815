//! Reads what a server shows in its handshake, without trusting it.

use std::io;
use std::sync::{Arc, OnceLock};

use tokio::io::{AsyncRead, AsyncWrite};
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::client::ResolvesClientCert;
use tokio_rustls::rustls::pki_types::ServerName;
use tokio_rustls::rustls::sign::CertifiedKey;
use tokio_rustls::rustls::{AlertDescription, ClientConfig, Error, SignatureScheme};

use super::chain::CertificateChain;
use super::client::ServerVerifier;
use super::protocol::provider;

/// The server's half of a handshake. Nothing in it is verified.
#[derive(Debug, Clone)]
pub(crate) struct Handshake {
    pub(crate) chain: CertificateChain,
    /// The DER-encoded subjects of the CAs whose client certificates the server accepts. `None` if
    /// it asks for no certificate.
    pub(crate) client_authorities: Option<Vec<Vec<u8>>>,
}

/// How a port responded to the start of a handshake.
#[derive(Debug, Clone, Default)]
pub(crate) enum Greeting {
    Handshake(Handshake),
    /// The server sent an `internal_error` alert, as etcd does if it cannot load its key pair.
    InternalError,
    /// The server showed no certificate for another reason, or does not use TLS.
    #[default]
    None,
}

impl Greeting {
    pub(crate) fn into_handshake(self) -> Option<Handshake> {
        match self {
            Self::Handshake(handshake) => Some(handshake),
            Self::InternalError | Self::None => None,
        }
    }
}

/// Shakes hands without a client certificate. It consumes `stream`, so that nobody can send a
/// request to the unverified server.
pub(crate) async fn observe_handshake(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    host: &str,
) -> Greeting {
    let certificates = Arc::new(OnceLock::new());
    let request = Arc::new(CertificateRequest::default());
    let config = ClientConfig::builder_with_provider(Arc::clone(provider()))
        .with_safe_default_protocol_versions()
        .expect("the default provider supports the default versions")
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(ServerVerifier::Recording(certificates.clone())))
        .with_client_cert_resolver(request.clone());
    let Ok(name) = ServerName::try_from(host.to_owned()) else { return Greeting::None };
    // Use the certificate even if the handshake fails. A TLS 1.2 server that requires a certificate
    // ends the handshake, but has shown its own.
    let result = TlsConnector::from(Arc::new(config)).connect(name, stream).await;
    match certificates.get().cloned().and_then(CertificateChain::new) {
        Some(chain) => {
            Greeting::Handshake(Handshake { chain, client_authorities: request.0.get().cloned() })
        }
        None if result.is_err_and(|error| is_internal_error(&error)) => Greeting::InternalError,
        None => Greeting::None,
    }
}

fn is_internal_error(error: &io::Error) -> bool {
    let error = error.get_ref().and_then(|source| source.downcast_ref());
    matches!(error, Some(Error::AlertReceived(AlertDescription::InternalError)))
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
