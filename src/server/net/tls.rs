//! The TLS handshake of an accepted connection.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::io::AsyncReadExt as _;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::pki_types::CertificateDer;

use crate::server::grpc::transport::call::ClientPeer;
use crate::server::grpc::transport::connection::{HEADER_TIMEOUT, Io};
use crate::server::grpc::transport::rewind::Rewind;

/// How long a client has to complete the handshake. The value is etcd's.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// The first byte of every TLS connection.
const HANDSHAKE_RECORD: u8 = 0x16;

#[derive(Debug, Clone)]
pub struct TlsListener {
    /// Must verify every client certificate that it accepts.
    pub(crate) config: Arc<ServerConfig>,
    /// Extracts the common name from a client certificate.
    pub(crate) common_name: fn(&CertificateDer<'_>) -> Option<String>,
    /// Whether a common name identifies a user (`--client-cert-auth`).
    pub(crate) client_cert_auth: bool,
}

#[derive(Debug, Clone)]
pub enum Security {
    Plaintext,
    Tls(TlsListener),
    /// The client's first byte selects TLS or plaintext.
    Mixed(TlsListener),
}

impl Security {
    /// Runs the TLS handshake if the connection needs one, and identifies the client.
    pub(super) async fn negotiate(
        &self,
        mut stream: Box<dyn Io>,
        address: Option<SocketAddr>,
    ) -> io::Result<(Box<dyn Io>, ClientPeer)> {
        let tls = match self {
            Self::Plaintext => None,
            Self::Tls(tls) => Some(tls),
            Self::Mixed(tls) => {
                let first = timeout(HEADER_TIMEOUT, stream.read_u8()).await??;
                stream = Box::new(Rewind::new([first][..].into(), stream));
                (first == HANDSHAKE_RECORD).then_some(tls)
            }
        };
        let Some(tls) = tls else {
            return Ok((stream, ClientPeer { address, ..ClientPeer::default() }));
        };
        // Boxed, so that plaintext connections do not reserve memory for the TLS state.
        Box::pin(tls.handshake(stream, address)).await.inspect_err(|error| {
            // TCP health checks connect and close without a handshake.
            if error.kind() != io::ErrorKind::UnexpectedEof {
                tracing::warn!(
                    "remote-addr" = address.map(tracing::field::display),
                    error = crate::base::tls::handshake_error(error),
                    "rejected connection on client endpoint"
                );
            }
        })
    }

    pub(super) fn client_cert_auth(&self) -> bool {
        matches!(self, Self::Tls(tls) | Self::Mixed(tls) if tls.client_cert_auth)
    }
}

impl TlsListener {
    async fn handshake(
        &self,
        stream: Box<dyn Io>,
        address: Option<SocketAddr>,
    ) -> io::Result<(Box<dyn Io>, ClientPeer)> {
        let accept = TlsAcceptor::from(Arc::clone(&self.config)).accept(stream);
        let stream = timeout(HANDSHAKE_TIMEOUT, accept).await.map_err(|_| {
            let message = format!("the TLS handshake did not finish within {HANDSHAKE_TIMEOUT:?}");
            io::Error::new(io::ErrorKind::TimedOut, message)
        })??;
        let leaf = stream.get_ref().1.peer_certificates().and_then(<[_]>::first);
        let common_name = leaf.map(|leaf| (self.common_name)(leaf).unwrap_or_default().into());
        Ok((Box::new(stream), ClientPeer { address, tls: true, common_name }))
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::AsyncWriteExt as _;
    use tokio_rustls::rustls::crypto::aws_lc_rs;
    use tokio_rustls::rustls::server::ResolvesServerCertUsingSni;

    use super::*;

    fn listener() -> TlsListener {
        let config = ServerConfig::builder_with_provider(aws_lc_rs::default_provider().into())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_cert_resolver(Arc::new(ResolvesServerCertUsingSni::new()));
        TlsListener { config: config.into(), common_name: |_| None, client_cert_auth: false }
    }

    #[tokio::test(start_paused = true)]
    async fn stalled_handshake_times_out() {
        let partial_hello = &[HANDSHAKE_RECORD, 3, 1, 2, 0, 1][..];
        for (security, sent) in [
            (Security::Tls(listener()), &[][..]),
            (Security::Tls(listener()), partial_hello),
            (Security::Mixed(listener()), partial_hello),
        ] {
            let (mut client, server) = tokio::io::duplex(1024);
            client.write_all(sent).await.unwrap();
            let start = tokio::time::Instant::now();
            let error = security.negotiate(Box::new(server), None).await.err().unwrap();
            assert_eq!((error.kind(), start.elapsed().as_secs()), (io::ErrorKind::TimedOut, 10));
            assert_eq!(client.read(&mut [0]).await.unwrap(), 0);
        }
    }

    #[tokio::test]
    async fn mixed_listener_keeps_the_first_plaintext_byte() {
        let (mut client, server) = tokio::io::duplex(1024);
        client.write_all(b"GET /").await.unwrap();
        let security = Security::Mixed(listener());
        let (mut stream, peer) = security.negotiate(Box::new(server), None).await.unwrap();
        let mut received = [0; 5];
        stream.read_exact(&mut received).await.unwrap();
        assert_eq!((&received, peer.tls), (b"GET /", false));
    }
}
