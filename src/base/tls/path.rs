//! Finds a valid path from a peer's certificate to one root.
//!
//! Go accepts a peer if any path is valid. AWS-LC builds only one path, so a rejection starts a
//! search for others. Each candidate must pass [`policy::check`].

use std::cell::Cell;
use std::collections::VecDeque;
use std::time::Duration;

use tokio_rustls::rustls::CertificateError;
use tokio_rustls::rustls::pki_types::{CertificateDer, UnixTime};

use super::aws_lc::{self, Rejection};
use super::certificate::parse;
use super::error::rejected;
use super::policy::{self, CertificateUsage};
use super::protocol::provider;

/// Bounds the search, because certificates with one name can be ordered in many ways.
const MAX_PARTIAL_PATHS: usize = 100;

/// What a peer presented, and the conditions to check it under.
pub(super) struct Peer<'a> {
    pub(super) leaf: &'a CertificateDer<'a>,
    pub(super) intermediates: &'a [CertificateDer<'a>],
    pub(super) usage: CertificateUsage,
    pub(super) now: UnixTime,
}

impl Peer<'_> {
    pub(super) fn verify(&self, root: &CertificateDer<'_>) -> Result<(), CertificateError> {
        let all: Vec<&[u8]> = self.intermediates.iter().map(|der| &der[..]).collect();
        let Err(failure) = self.verify_with_aws_lc(&all, root) else { return Ok(()) };
        let mut others = self.paths_by_name(root)?.into_iter().filter(|path| *path != all);
        if others.any(|path| self.verify_with_aws_lc(&path, root).is_ok()) {
            return Ok(());
        }
        self.verify_with_webpki(root).map_err(|specific| specific.unwrap_or(failure))
    }

    fn verify_with_aws_lc(
        &self,
        intermediates: &[&[u8]],
        root: &[u8],
    ) -> Result<(), CertificateError> {
        let chain = aws_lc::verify(self.leaf, intermediates, root, self.seconds());
        policy::check(&chain.map_err(|rejection| self.explain(rejection))?, self.usage)
    }

    /// Lists the sequences of intermediates whose names link the leaf to `root`, shortest first.
    fn paths_by_name(&self, root: &[u8]) -> Result<Vec<Vec<&[u8]>>, CertificateError> {
        let leaf = parse(self.leaf)?;
        let root = parse(root)?;
        let parsed: Vec<_> =
            self.intermediates.iter().map(|der| parse(der)).collect::<Result<_, _>>()?;
        let mut partial = VecDeque::from([(Vec::new(), leaf.issuer().as_raw())]);
        let mut complete = Vec::new();
        for _ in 0..MAX_PARTIAL_PATHS {
            let Some((path, issuer)) = partial.pop_front() else { break };
            for (der, next) in self.intermediates.iter().map(|der| &der[..]).zip(&parsed) {
                if next.subject().as_raw() == issuer && !path.contains(&der) {
                    partial.push_back(([&path[..], &[der]].concat(), next.issuer().as_raw()));
                }
            }
            if issuer == root.subject().as_raw() {
                complete.push(path);
            }
        }
        Ok(complete)
    }

    /// Uses webpki to look for a path that Go accepts although AWS-LC rejects it. The error is
    /// `None` if webpki has no more specific reason than AWS-LC gave.
    fn verify_with_webpki(
        &self,
        root: &CertificateDer<'_>,
    ) -> Result<(), Option<CertificateError>> {
        let Self { intermediates, now, .. } = *self;
        let anchors = [webpki::anchor_from_trusted_cert(root).map_err(|_| None)?];
        let leaf = webpki::EndEntityCert::try_from(self.leaf).map_err(|_| None)?;
        let algorithms = provider().signature_verification_algorithms.all;
        let usage = match self.usage {
            CertificateUsage::Server => webpki::KeyUsage::server_auth(),
            CertificateUsage::Client => webpki::KeyUsage::client_auth(),
        };
        let failure = Cell::new(None);
        let confirm = |path: &webpki::VerifiedPath<'_>| {
            let used: Vec<_> = path.intermediate_certificates().map(|each| each.der()).collect();
            let used: Vec<_> = used.iter().map(|der| &der[..]).collect();
            self.confirm_webpki_path(&used, root).map_err(|error| {
                failure.set(Some(error));
                // This error makes webpki try the next path.
                webpki::Error::UnknownIssuer
            })
        };
        match leaf.verify_for_usage(
            algorithms,
            &anchors,
            intermediates,
            now,
            usage,
            None,
            Some(&confirm),
        ) {
            Ok(_) => Ok(()),
            Err(webpki::Error::CertExpired { time, not_after }) => {
                Err(Some(CertificateError::ExpiredContext { time, not_after }))
            }
            Err(webpki::Error::CertNotValidYet { time, not_before }) => {
                Err(Some(CertificateError::NotValidYetContext { time, not_before }))
            }
            Err(_) => Err(failure.take()),
        }
    }

    /// Decides whether a path that webpki has validated is accepted.
    fn confirm_webpki_path(
        &self,
        intermediates: &[&[u8]],
        root: &[u8],
    ) -> Result<(), CertificateError> {
        let chain = [&[&self.leaf[..]], intermediates, &[root]].concat();
        policy::check(&chain, self.usage)?;
        if let Err(rejection) = aws_lc::verify(self.leaf, intermediates, root, self.seconds())
            && !rejection.may_be_overruled()
        {
            return Err(self.explain(rejection));
        }
        // Check the root alone, because webpki ignores its validity period.
        aws_lc::verify(root, &[], root, self.seconds()).map_err(|error| self.explain(error))?;
        for der in &chain[..chain.len() - 1] {
            // Reject policy constraints. webpki does not enforce them, and AWS-LC may have stopped
            // before it checked them.
            if !matches!(parse(der)?.policy_constraints(), Ok(None)) {
                return Err(rejected("has a policy constraint that cannot be checked"));
            }
        }
        Ok(())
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
            Rejection::NameConstraint(reason) | Rejection::Other(reason) => {
                rejected(format!("failed chain validation: {reason}"))
            }
        }
    }
}
