//! Errors in TLS files, and plain descriptions of failed handshakes.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use tokio_rustls::rustls::{
    self, AlertDescription, CertificateError, InvalidMessage, OtherError, PeerIncompatible,
    PeerMisbehaved,
};

use crate::base::os::error::strip_error_number;

/// Why a TLS configuration cannot be built.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error("{}: {}", file.display(), io_text(source))]
    Io { file: PathBuf, source: io::Error },
    #[error("{}: no {what} in PEM form", file.display())]
    NoPem { file: PathBuf, what: &'static str },
    #[error("{}: {reason}", file.display())]
    Unusable { file: PathBuf, reason: &'static str },
    #[error("{}: {}", file.display(), Self::UNSUPPORTED_KEY)]
    UnsupportedKey { file: PathBuf },
    #[error("the private key {} does not match the certificate {}", key.display(), cert.display())]
    KeyMismatch { cert: PathBuf, key: PathBuf },
    #[error(
        "none of the cipher suites is supported; add an ECDHE suite with AES-GCM or ChaCha20, or allow TLS 1.3"
    )]
    NoCipherSuite,
    #[error("cannot generate a certificate: {0}")]
    Generate(#[from] rcgen::Error),
}

impl Error {
    pub(crate) const UNSUPPORTED_KEY: &str =
        "unsupported private key; use RSA (2048 to 8192 bits), P-256, P-384, P-521 or Ed25519";

    pub(super) fn io(file: &Path) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::Io { file: file.to_owned(), source }
    }
}

/// Formats an I/O error without Rust's `(os error 2)` suffix.
pub(crate) fn io_text(error: &io::Error) -> String {
    let text = error.to_string();
    match strip_error_number(&text) {
        Some(message) => message.to_lowercase(),
        None => text,
    }
}

/// Rejects a certificate. `problem` completes the sentence "the certificate ...".
pub(super) fn rejected(problem: impl Into<String>) -> CertificateError {
    CertificateError::Other(OtherError(Arc::new(io::Error::other(problem.into()))))
}

/// Returns a phrase that completes the sentence "the certificate ...".
pub(super) fn certificate_problem(error: &CertificateError) -> String {
    use CertificateError as E;
    let problem = match error {
        E::Other(other) => return other.0.to_string(),
        E::BadEncoding => "is malformed",
        E::Expired | E::ExpiredContext { .. } => "has expired",
        E::NotValidYet | E::NotValidYetContext { .. } => "is not valid yet",
        E::Revoked => "is revoked",
        E::UnknownIssuer => "is signed by an unknown authority",
        E::BadSignature => "does not match the key that signed the handshake",
        E::UnhandledCriticalExtension => "has an unknown critical extension",
        E::NotValidForName | E::NotValidForNameContext { .. } => "has no allowed host name",
        E::InvalidPurpose | E::InvalidPurposeContext { .. } => {
            "has the wrong extended key usage; servers need serverAuth and clients need clientAuth"
        }
        _ => "uses an unsupported algorithm",
    };
    problem.to_owned()
}

/// Describes why a client's handshake failed, for the server's log.
pub(crate) fn handshake_error(error: &io::Error) -> String {
    match error.get_ref().and_then(|inner| inner.downcast_ref()) {
        Some(error) => format!("tls: {}", describe(error, "client")),
        None => io_text(error),
    }
}

/// Describes a TLS failure in plain words, because the messages of rustls contain Rust identifiers.
/// `peer` is "client" or "server".
pub(crate) fn describe(error: &rustls::Error, peer: &str) -> String {
    use {AlertDescription as Alert, PeerIncompatible as Incompatible, rustls::Error as E};
    let problem = match error {
        E::InvalidCertificate(error) => &format!("certificate {}", certificate_problem(error)),
        E::NoCertificatesPresented => "sent no certificate",
        E::InvalidMessage(
            InvalidMessage::InvalidContentType | InvalidMessage::UnknownProtocolVersion,
        ) => "did not start a TLS handshake; it may be using http:// instead of https://",
        E::AlertReceived(Alert::ProtocolVersion)
        | E::PeerIncompatible(
            Incompatible::ServerDoesNotSupportTls12Or13
            | Incompatible::SupportedVersionsExtensionRequired
            | Incompatible::Tls12NotOffered
            | Incompatible::Tls12NotOfferedOrEnabled,
        ) => "supports none of the enabled TLS versions",
        E::AlertReceived(Alert::HandshakeFailure | Alert::InsufficientSecurity) => {
            "rejected the handshake; check the cipher suites and whether a certificate is required"
        }
        E::PeerIncompatible(_) => "supports none of the enabled cipher suites or algorithms",
        E::AlertReceived(Alert::NoApplicationProtocol) | E::NoApplicationProtocol => {
            "does not offer HTTP/2"
        }
        E::AlertReceived(
            Alert::BadCertificate
            | Alert::CertificateExpired
            | Alert::CertificateUnknown
            | Alert::UnknownCA
            | Alert::UnsupportedCertificate,
        ) => "rejected the certificate that it was sent; check its CA file and the host name",
        E::AlertReceived(Alert::DecodeError) => "could not parse a certificate or another message",
        E::AlertReceived(alert) => {
            &format!("closed the connection with alert {}", u8::from(*alert))
        }
        E::PeerMisbehaved(PeerMisbehaved::ServerNameMustContainOneHostName) => {
            "sent a server name (SNI) that is neither a DNS name nor an IP address"
        }
        E::InvalidMessage(_)
        | E::PeerMisbehaved(_)
        | E::InappropriateMessage { .. }
        | E::InappropriateHandshakeMessage { .. } => "sent an invalid TLS message",
        other => return other.to_string(),
    };
    format!("the {peer} {problem}")
}
