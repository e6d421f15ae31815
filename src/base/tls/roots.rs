//! Trust anchors, and validation of a peer's certificate chain against them.

use tokio_rustls::rustls::pki_types::{CertificateDer, UnixTime};
use tokio_rustls::rustls::{CertificateError, DistinguishedName};

use super::certificate::parse;
use super::error::{Error, rejected};
use super::path::Peer;
use super::pem::PemFile;
use super::policy::{CertificateUsage, may_issue};

/// Bounds the work that one handshake can cause.
const MAX_INTERMEDIATES: usize = 32;

/// A set of trusted certificates. Each may be a root CA, an intermediate CA or a leaf.
#[derive(Debug, Default)]
pub(crate) struct Roots(Vec<Root>);

#[derive(Debug)]
struct Root {
    der: CertificateDer<'static>,
    subject: DistinguishedName,
}

impl Roots {
    /// Trusts the certificates of a CA bundle.
    pub(crate) fn from_pem(file: &PemFile) -> Result<Self, Error> {
        let roots = Self::new(file.certificates()?);
        if roots.0.is_empty() { Err(file.missing("usable CA certificate")) } else { Ok(roots) }
    }

    /// Trusts the operating system's CAs. If there are none, every peer is rejected.
    pub(crate) fn system() -> Self {
        Self::new(rustls_native_certs::load_native_certs().certs)
    }

    /// Also trusts the certificates of `other`.
    #[cfg(feature = "s3")]
    pub(crate) fn extend(&mut self, other: Self) {
        self.0.extend(other.0);
    }

    fn new(certificates: Vec<CertificateDer<'static>>) -> Self {
        let root = |der: CertificateDer<'static>| {
            let subject = parse(&der).ok()?.subject().as_raw().to_vec().into();
            Some(Root { der, subject })
        };
        Self(certificates.into_iter().filter_map(root).collect())
    }

    /// Returns the Unix time at which the last root expires. A bundle may include retired ones.
    pub(crate) fn last_expiry(&self) -> Option<i64> {
        let roots = self.0.iter().filter_map(|root| parse(&root.der).ok());
        roots.map(|root| root.validity().not_after.timestamp()).max()
    }

    /// Returns whether one of the certificates is a CA. The others are trusted leaves.
    pub(crate) fn has_authority(&self) -> bool {
        self.0.iter().any(|root| parse(&root.der).is_ok_and(|root| may_issue(&root, 0)))
    }

    pub(super) fn subjects(&self) -> Vec<DistinguishedName> {
        self.0.iter().map(|root| root.subject.clone()).collect()
    }

    /// Checks that `leaf` is trusted for `usage` at `now`. Host names are not checked.
    pub(super) fn verify(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        usage: CertificateUsage,
        now: UnixTime,
    ) -> Result<(), CertificateError> {
        if intermediates.len() > MAX_INTERMEDIATES {
            return Err(rejected(format!("has more than {MAX_INTERMEDIATES} intermediates")));
        }
        if self.0.iter().any(|root| root.der[..] == leaf[..]) {
            return Peer { leaf, intermediates: &[], usage, now }.verify(leaf);
        }
        let mut presented = vec![parse(leaf)?];
        for intermediate in intermediates {
            presented.push(parse(intermediate)?);
        }
        let is_named_as_issuer = |root: &&Root| {
            presented.iter().any(|each| each.issuer().as_raw() == root.subject.as_ref())
        };
        // Try each root separately. During a CA rotation several roots have the same name, and
        // AWS-LC would try only one of them.
        let peer = Peer { leaf, intermediates, usage, now };
        let mut failure = CertificateError::UnknownIssuer;
        for root in self.0.iter().filter(is_named_as_issuer) {
            match peer.verify(&root.der) {
                Ok(()) => return Ok(()),
                Err(CertificateError::UnknownIssuer) => {}
                Err(error) => failure = error,
            }
        }
        Err(failure)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[test]
    fn every_damaged_certificate_is_rejected() {
        let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/tls");
        let read = |name: &str| PemFile::read(&fixtures.join(name)).unwrap();
        let roots = Roots::from_pem(&read("roots.crt")).unwrap();
        let verify =
            |der: &[u8]| roots.verify(&der.into(), &[], CertificateUsage::Client, UnixTime::now());
        let leaf = read("leaf.crt").certificates().unwrap().remove(0).to_vec();
        assert_eq!(verify(&leaf), Ok(()));
        for offset in 0..leaf.len() {
            let mut changed = leaf.clone();
            changed[offset] ^= 1;
            assert!(verify(&changed).is_err(), "byte {offset} changed");
            assert!(verify(&leaf[..offset]).is_err(), "truncated at {offset}");
        }
    }
}
