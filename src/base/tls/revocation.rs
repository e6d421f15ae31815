//! Certificate revocation lists.

use std::collections::HashSet;

use tokio_rustls::rustls::CertificateError;
use x509_parser::num_bigint::BigUint;

use super::certificate::parse;
use super::error::Error;
use super::pem::PemFile;

/// The serial numbers in a CRL file.
///
/// As in etcd, the file is trusted configuration: its issuer, signature and dates are not checked.
#[derive(Debug)]
pub(crate) struct RevokedSerials(HashSet<BigUint>);

impl RevokedSerials {
    /// Parses one or more lists, in DER or PEM.
    pub(crate) fn parse(file: &PemFile) -> Result<Self, Error> {
        let der = if file.has_blocks() {
            file.blocks("revocation list", |label| label == "X509 CRL")?.concat()
        } else {
            file.bytes.clone()
        };
        let mut rest = &der[..];
        let mut serials = HashSet::new();
        loop {
            let (after, list) = x509_parser::parse_x509_crl(rest).map_err(|_| {
                file.unusable("not a certificate revocation list in DER or PEM form")
            })?;
            serials.extend(list.iter_revoked_certificates().map(|entry| entry.serial().clone()));
            rest = after;
            if rest.trim_ascii().is_empty() {
                return Ok(Self(serials));
            }
        }
    }

    pub(crate) fn check(&self, certificate: &[u8]) -> Result<(), CertificateError> {
        if self.0.contains(&parse(certificate)?.serial) {
            return Err(CertificateError::Revoked);
        }
        Ok(())
    }
}
