//! A certificate with its intermediates, for inspection outside a handshake.

use std::path::Path;
use std::time::Duration;

use tokio_rustls::rustls::CertificateError;
use tokio_rustls::rustls::pki_types::{CertificateDer, UnixTime};
use x509_parser::prelude::{ParsedExtension, X509Certificate};

use super::certificate::{CertificateInfo, parse};
use super::error::{Error, certificate_problem};
use super::pem::PemFile;
use super::policy::{CertificateUsage, check_usage};
use super::roots::Roots;

/// The certificates that a server presented or that a file holds, leaf first.
#[derive(Debug, Clone)]
pub(crate) struct CertificateChain {
    pub(crate) leaf: CertificateInfo,
    certificates: Vec<CertificateDer<'static>>,
}

/// Why a set of roots does not vouch for a chain.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ChainDistrust {
    UnknownAuthority,
    /// The leaf or one of its CAs expired at this Unix time.
    Expired(i64),
    /// Completes the sentence "the certificate ...".
    Other(String),
}

impl CertificateChain {
    /// Returns `None` if the leaf is missing or malformed.
    pub(crate) fn new(certificates: Vec<CertificateDer<'static>>) -> Option<Self> {
        Some(Self { leaf: CertificateInfo::parse(certificates.first()?)?, certificates })
    }

    pub(crate) fn read(path: &Path) -> Result<Self, Error> {
        let file = PemFile::read(path)?;
        Self::new(file.certificates()?).ok_or_else(|| file.unusable("the certificate is malformed"))
    }

    fn parsed(&self) -> impl Iterator<Item = X509Certificate<'_>> {
        self.certificates.iter().filter_map(|der| parse(der).ok())
    }

    /// Returns whether the leaf's extended key usage is absent or includes `usage`.
    pub(crate) fn allows(&self, usage: CertificateUsage) -> bool {
        self.parsed().next().is_some_and(|leaf| check_usage(&leaf, usage).is_ok())
    }

    pub(crate) fn is_self_issued(&self) -> bool {
        self.parsed().next().is_some_and(|leaf| is_issued_by(&leaf, &leaf))
    }

    /// Returns whether the chain could lead to a root that has one of these DER-encoded subjects.
    pub(crate) fn names_any(&self, subjects: &[Vec<u8>]) -> bool {
        self.parsed().any(|each| {
            let names = [each.subject().as_raw(), each.issuer().as_raw()];
            subjects.iter().any(|subject| names.contains(&subject.as_slice()))
        })
    }

    /// Returns the key identifier of the CA, if the leaf states one and has no intermediates.
    pub(crate) fn authority_key(&self) -> Option<&[u8]> {
        if self.certificates.len() != 1 {
            return None;
        }
        let leaf = self.parsed().next()?;
        leaf.extensions().iter().find_map(|extension| match extension.parsed_extension() {
            ParsedExtension::AuthorityKeyIdentifier(id) => Some(id.key_identifier.as_ref()?.0),
            _ => None,
        })
    }

    /// Returns when the intermediate CA that issued the leaf expires, if the chain includes it.
    pub(crate) fn intermediate_expiry(&self) -> Option<i64> {
        let mut all = self.parsed();
        let leaf = all.next()?;
        let issuers = all.filter(|each| is_issued_by(&leaf, each) && !is_issued_by(each, each));
        issuers.map(|issuer| issuer.validity().not_after.timestamp()).max()
    }

    /// Validates the chain at a Unix time. Host names are not checked.
    pub(crate) fn verify(
        &self,
        roots: &Roots,
        usage: CertificateUsage,
        time: i64,
    ) -> Result<(), ChainDistrust> {
        let time = UnixTime::since_unix_epoch(Duration::from_secs(time.max(0).cast_unsigned()));
        let result = roots.verify(&self.certificates[0], &self.certificates[1..], usage, time);
        result.map_err(|error| match error {
            CertificateError::UnknownIssuer => ChainDistrust::UnknownAuthority,
            CertificateError::ExpiredContext { not_after, .. } => {
                ChainDistrust::Expired(not_after.as_secs().cast_signed())
            }
            other => ChainDistrust::Other(certificate_problem(&other)),
        })
    }
}

fn is_issued_by(certificate: &X509Certificate<'_>, issuer: &X509Certificate<'_>) -> bool {
    certificate.issuer().as_raw() == issuer.subject().as_raw()
}
