//! Verifies that a peer holds the private key of its certificate.
//!
//! The helpers in rustls parse the certificate with webpki, which rejects X.509 v1. The functions
//! here avoid that by giving webpki only the public key.

use tokio_rustls::rustls::client::danger::HandshakeSignatureValid;
use tokio_rustls::rustls::crypto::verify_tls13_signature_with_raw_key;
use tokio_rustls::rustls::pki_types::SubjectPublicKeyInfoDer;
use tokio_rustls::rustls::{CertificateError, DigitallySignedStruct, Error, SignatureScheme};
use x509_parser::public_key::PublicKey;

use super::certificate::parse;
use super::error::rejected;
use super::protocol::provider;

pub(super) fn schemes() -> Vec<SignatureScheme> {
    provider().signature_verification_algorithms.supported_schemes()
}

pub(super) fn verify_tls12(
    message: &[u8],
    certificate: &[u8],
    signed: &DigitallySignedStruct,
) -> Result<HandshakeSignatureValid, Error> {
    let key = public_key(certificate)?;
    let key =
        webpki::RawPublicKeyEntity::try_from(&key).map_err(|_| CertificateError::BadEncoding)?;
    // In TLS 1.2 a scheme does not fix the curve, so it maps to several algorithms.
    let valid = (provider().signature_verification_algorithms.mapping.iter())
        .filter(|(scheme, _)| *scheme == signed.scheme)
        .flat_map(|(_, algorithms)| *algorithms)
        .any(|algorithm| key.verify_signature(*algorithm, message, signed.signature()).is_ok());
    if !valid {
        return Err(CertificateError::BadSignature.into());
    }
    Ok(HandshakeSignatureValid::assertion())
}

pub(super) fn verify_tls13(
    message: &[u8],
    certificate: &[u8],
    signed: &DigitallySignedStruct,
) -> Result<HandshakeSignatureValid, Error> {
    let algorithms = provider().signature_verification_algorithms;
    verify_tls13_signature_with_raw_key(message, &public_key(certificate)?, signed, &algorithms)
}

fn public_key(certificate: &[u8]) -> Result<SubjectPublicKeyInfoDer<'_>, CertificateError> {
    let key = parse(certificate)?.tbs_certificate.subject_pki;
    // Without this check, a short key would be reported as a bad signature.
    if matches!(key.parsed(), Ok(PublicKey::RSA(rsa)) if rsa.modulus.len() < 2048 / 8) {
        return Err(rejected(
            "has an RSA key shorter than 2048 bits; reissue it with a longer key",
        ));
    }
    Ok(key.raw.into())
}
