//! The server's TLS configuration and its check of client certificates.

use std::path::PathBuf;
use std::sync::Arc;

use tokio_rustls::rustls::client::danger::HandshakeSignatureValid;
use tokio_rustls::rustls::pki_types::{CertificateDer, UnixTime};
use tokio_rustls::rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use tokio_rustls::rustls::server::{ClientHello, NoServerSessionStorage, ResolvesServerCert};
use tokio_rustls::rustls::sign::CertifiedKey;
use tokio_rustls::rustls::{
    self, CertificateError, DigitallySignedStruct, DistinguishedName, ServerConfig, SignatureScheme,
};

use super::certificate::CertificateInfo;
use super::error::{Error, rejected};
use super::pem::PemFile;
use super::policy::CertificateUsage;
use super::protocol::Protocol;
use super::reload::Reloading;
use super::revocation::RevokedSerials;
use super::roots::Roots;
use super::signature;

/// The server omits its list of CA names if the list exceeds this size, because the list must fit
/// in one handshake message.
const MAX_HINT_BYTES: usize = 16 << 10;

/// The PEM files of a certificate chain and its private key.
#[derive(Debug, Clone)]
pub(crate) struct KeyPairFiles {
    pub(crate) cert: PathBuf,
    pub(crate) key: PathBuf,
}

/// What a server requires of client certificates.
#[derive(Debug, Clone, Default)]
pub(crate) struct ClientAuth {
    /// The CA bundle. `None` trusts the operating system's CAs.
    pub(crate) ca: Option<PathBuf>,
    pub(crate) crl: Option<PathBuf>,
    /// A certificate must be valid for one of these hosts. An empty list allows all.
    pub(crate) allowed_hostnames: Vec<String>,
    /// A certificate must have one of these common names. An empty list allows all. A certificate
    /// without a common name matches `""`.
    pub(crate) allowed_common_names: Vec<String>,
}

/// Builds a configuration for gRPC and HTTP. A changed file applies from the next handshake.
pub(crate) fn server_config(
    identity: &KeyPairFiles,
    client_auth: Option<&ClientAuth>,
    protocol: &Protocol,
) -> Result<Arc<ServerConfig>, Error> {
    let paths = vec![identity.cert.clone(), identity.key.clone()];
    let identity = Reloading::new(paths, |files| files[0].with_key(&files[1]))?;
    let builder = protocol.builder()?;
    let builder = match client_auth {
        Some(auth) => builder.with_client_cert_verifier(Arc::new(ClientVerifier::new(auth)?)),
        None => builder.with_no_client_auth(),
    };
    let mut config = builder.with_cert_resolver(Arc::new(identity));
    config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    // Disable session resumption. A resumed session skips verification, so a client could reconnect
    // after its certificate has expired or been revoked.
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    Ok(Arc::new(config))
}

impl ResolvesServerCert for Reloading<CertifiedKey> {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.last_valid())
    }
}

#[derive(Debug)]
struct ClientCas {
    roots: Roots,
    /// The CA names that help a client choose among its certificates.
    hints: &'static [DistinguishedName],
}

impl ClientCas {
    fn parse(files: &[PemFile]) -> Result<Self, Error> {
        let Some(file) = files.first() else {
            return Ok(Self { roots: Roots::system(), hints: &[] });
        };
        let roots = Roots::from_pem(file)?;
        let names = roots.subjects();
        let bytes: usize = names.iter().map(|name| name.as_ref().len()).sum();
        // rustls borrows the hints for the verifier's lifetime, so each CA rotation leaks them.
        Ok(Self { roots, hints: if bytes <= MAX_HINT_BYTES { names.leak() } else { &[] } })
    }
}

#[derive(Debug)]
struct ClientVerifier {
    cas: Reloading<ClientCas>,
    revoked: Option<Reloading<RevokedSerials>>,
    allowed_hostnames: Vec<String>,
    allowed_common_names: Vec<String>,
}

impl ClientVerifier {
    fn new(auth: &ClientAuth) -> Result<Self, Error> {
        let revoked = |path| Reloading::new(vec![path], |files| RevokedSerials::parse(&files[0]));
        Ok(Self {
            cas: Reloading::new(auth.ca.iter().cloned().collect(), ClientCas::parse)?,
            revoked: auth.crl.clone().map(revoked).transpose()?,
            allowed_hostnames: auth.allowed_hostnames.clone(),
            allowed_common_names: auth.allowed_common_names.clone(),
        })
    }
}

impl ClientCertVerifier for ClientVerifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.cas.last_valid().hints
    }

    fn verify_client_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, rustls::Error> {
        self.cas.last_valid().roots.verify(leaf, intermediates, CertificateUsage::Client, now)?;
        if let Some(revoked) = &self.revoked {
            // Reject every client while the list is unreadable, because it may hold new
            // revocations.
            let revoked = revoked
                .current()
                .map_err(|error| rejected(format!("cannot be checked for revocation: {error}")))?;
            revoked.check(leaf)?;
            intermediates.iter().try_for_each(|certificate| revoked.check(certificate))?;
        }
        let info = CertificateInfo::parse(leaf).ok_or(CertificateError::BadEncoding)?;
        let allowed = &self.allowed_hostnames;
        if !allowed.is_empty() && !allowed.iter().any(|host| info.is_valid_for(host)) {
            return Err(CertificateError::NotValidForName.into());
        }
        let allowed = &self.allowed_common_names;
        if !allowed.is_empty() && !allowed.contains(&info.common_name.unwrap_or_default()) {
            return Err(rejected("has a common name that is not allowed").into());
        }
        Ok(ClientCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        signature::verify_tls12(message, certificate, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        signature::verify_tls13(message, certificate, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        signature::schemes()
    }
}
