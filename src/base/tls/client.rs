//! The client's check of a server certificate.

use std::sync::{Arc, OnceLock};

use tokio_rustls::rustls::client::danger::{
    HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier,
};
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::rustls::{CertificateError, DigitallySignedStruct, Error, SignatureScheme};

use super::certificate::CertificateInfo;
use super::policy::CertificateUsage;
use super::roots::Roots;
use super::signature;

/// Decides which servers a client trusts. The handshake signature is always verified.
#[derive(Debug)]
pub(crate) enum ServerVerifier {
    /// The certificate must chain to one of these roots and match the server's name.
    Roots(Roots),
    /// Any certificate is accepted: `--insecure-skip-tls-verify`.
    Insecure,
    /// Any certificate is accepted, and stored here with its intermediates.
    Recording(Arc<OnceLock<Vec<CertificateDer<'static>>>>),
}

impl ServerCertVerifier for ServerVerifier {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if let Self::Recording(chain) = self {
            let presented = [leaf].into_iter().chain(intermediates);
            chain.get_or_init(|| presented.map(|der| der.clone().into_owned()).collect());
        }
        if let Self::Roots(roots) = self {
            roots.verify(leaf, intermediates, CertificateUsage::Server, now)?;
            let info = CertificateInfo::parse(leaf).ok_or(CertificateError::BadEncoding)?;
            if !info.is_valid_for(&name.to_str()) {
                let expected = name.to_owned();
                let presented = info.names();
                return Err(CertificateError::NotValidForNameContext { expected, presented }.into());
            }
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        signature::verify_tls12(message, certificate, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        signature::verify_tls13(message, certificate, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        signature::schemes()
    }
}
