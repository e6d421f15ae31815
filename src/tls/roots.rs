//! Trust anchors, and validation of a peer's certificate chain against them.

use std::time::Duration;

use tokio_rustls::rustls::pki_types::{CertificateDer, UnixTime};
use tokio_rustls::rustls::{CertificateError, DistinguishedName};

use super::aws_lc::{self, Rejection};
use super::certificate::parse;
use super::error::{Error, rejected};
use super::pem::PemFile;
use super::policy::{self, Usage};
use super::protocol::provider;

/// Bounds the work that one handshake can cause.
const MAX_INTERMEDIATES: usize = 32;

/// A set of trusted certificates. Each may be a root CA, an intermediate CA or a peer's own.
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

    fn new(certificates: Vec<CertificateDer<'static>>) -> Self {
        let root = |der: CertificateDer<'static>| {
            let subject = parse(&der).ok()?.subject().as_raw().to_vec().into();
            Some(Root { der, subject })
        };
        Self(certificates.into_iter().filter_map(root).collect())
    }

    pub(super) fn subjects(&self) -> Vec<DistinguishedName> {
        self.0.iter().map(|root| root.subject.clone()).collect()
    }

    /// Checks that `leaf` is trusted for `usage` at `now`. Host names are not checked.
    pub(super) fn verify(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        usage: Usage,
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
        let is_named = |root: &&Root| {
            presented.iter().any(|each| each.issuer().as_raw() == root.subject.as_ref())
        };
        // During a CA rotation several roots have the same name. AWS-LC would try only one.
        let peer = Peer { leaf, intermediates, usage, now };
        let mut failure = CertificateError::UnknownIssuer;
        for root in self.0.iter().filter(is_named) {
            match peer.verify(&root.der) {
                Ok(()) => return Ok(()),
                Err(CertificateError::UnknownIssuer) => {}
                Err(error) => failure = error,
            }
        }
        Err(failure)
    }
}

/// What a peer presented, and the conditions to check it under.
struct Peer<'a> {
    leaf: &'a CertificateDer<'a>,
    intermediates: &'a [CertificateDer<'a>],
    usage: Usage,
    now: UnixTime,
}

impl Peer<'_> {
    fn verify(&self, root: &CertificateDer<'_>) -> Result<(), CertificateError> {
        let intermediates: Vec<&[u8]> = self.intermediates.iter().map(|der| &der[..]).collect();
        match aws_lc::verify(self.leaf, &intermediates, root, self.seconds()) {
            Ok(chain) => policy::check(&chain, self.usage),
            Err(rejection @ (Rejection::NoPath | Rejection::Other(_))) => {
                self.verify_with_webpki(root).unwrap_or_else(|| Err(self.explain(rejection)))
            }
            Err(rejection) => Err(self.explain(rejection)),
        }
    }

    /// Looks for a path that AWS-LC misses and Go finds. Returns `None` if there is none.
    ///
    /// AWS-LC takes a leaf with its CA's subject for self-signed, does not backtrack, and does not
    /// match a renewed CA if the leaf names the old serial number.
    fn verify_with_webpki(
        &self,
        root: &CertificateDer<'_>,
    ) -> Option<Result<(), CertificateError>> {
        let Self { intermediates, now, .. } = *self;
        let anchors = [webpki::anchor_from_trusted_cert(root).ok()?];
        let leaf = webpki::EndEntityCert::try_from(self.leaf).ok()?;
        let algorithms = provider().signature_verification_algorithms.all;
        let usage = match self.usage {
            Usage::Server => webpki::KeyUsage::server_auth(),
            Usage::Client => webpki::KeyUsage::client_auth(),
        };
        let path =
            leaf.verify_for_usage(algorithms, &anchors, intermediates, now, usage, None, None);
        let path = match path {
            Ok(path) => path,
            Err(webpki::Error::CertExpired { time, not_after }) => {
                return Some(Err(CertificateError::ExpiredContext { time, not_after }));
            }
            Err(webpki::Error::CertNotValidYet { time, not_before }) => {
                return Some(Err(CertificateError::NotValidYetContext { time, not_before }));
            }
            Err(_) => return None,
        };
        // webpki ignores the root's validity period and critical extensions.
        if let Err(rejection) = aws_lc::verify(root, &[], root, self.seconds()) {
            return Some(Err(self.explain(rejection)));
        }
        let used: Vec<_> = path.intermediate_certificates().map(|each| each.der()).collect();
        let mut chain = vec![&self.leaf[..]];
        chain.extend(used.iter().map(|der| &der[..]));
        // webpki does not enforce policy constraints.
        for der in &chain {
            if parse(der).ok()?.policy_constraints().ok()?.is_some() {
                return None;
            }
        }
        chain.push(root);
        Some(policy::check(&chain, self.usage))
    }

    fn seconds(&self) -> i64 {
        self.now.as_secs().cast_signed()
    }

    fn explain(&self, rejection: Rejection<'_>) -> CertificateError {
        let time = self.now;
        let unix = |time: x509_parser::time::ASN1Time| {
            UnixTime::since_unix_epoch(Duration::from_secs(time.timestamp().max(0).cast_unsigned()))
        };
        match rejection {
            Rejection::Malformed => CertificateError::BadEncoding,
            Rejection::NoPath => CertificateError::UnknownIssuer,
            Rejection::Expired(der) => parse(der).map_or(CertificateError::Expired, |culprit| {
                let not_after = unix(culprit.validity().not_after);
                CertificateError::ExpiredContext { time, not_after }
            }),
            Rejection::NotYetValid(der) => {
                parse(der).map_or(CertificateError::NotValidYet, |culprit| {
                    let not_before = unix(culprit.validity().not_before);
                    CertificateError::NotValidYetContext { time, not_before }
                })
            }
            Rejection::Policy => rejected("violates a policy constraint of its CA"),
            Rejection::Other(reason) => rejected(format!("failed chain validation: {reason}")),
        }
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
        let verify = |der: &[u8]| roots.verify(&der.into(), &[], Usage::Client, UnixTime::now());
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
