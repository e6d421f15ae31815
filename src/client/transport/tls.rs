//! The client's TLS configuration, and the causes of failed handshakes.
//!
//! The PEM files are read for every connection, so the next connection picks up a rotated
//! certificate or CA. The configuration is rebuilt only if the files have changed.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use tokio_rustls::rustls::client::ResolvesClientCert;
use tokio_rustls::rustls::sign::{CertifiedKey, SingleCertAndKey};
use tokio_rustls::rustls::{
    self, AlertDescription, CertificateError, ClientConfig, InvalidMessage, SignatureScheme,
};

use crate::base::calendar::utc_minute;
pub(crate) use crate::base::tls::io_text;
use crate::base::tls::{self, PemFile, Roots, ServerVerifier};
use crate::client::config::Tls;
use crate::client::error::{Cause, ConfigError};
use crate::pb::redact::debug_only;

/// One client's TLS configuration, cached while its files are unchanged.
pub(crate) struct TlsCache {
    options: Tls,
    /// The PEM data for which `options` names no file.
    in_memory: PemFiles,
    cache: Mutex<Option<(PemFiles, Arc<ClientConfig>)>>,
}

// Omit the cached configuration, which holds the private key and session tickets.
debug_only!(TlsCache: options);

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct PemFiles {
    pub(crate) ca: Option<PemFile>,
    pub(crate) cert: Option<PemFile>,
    pub(crate) key: Option<PemFile>,
}

impl TlsCache {
    pub(crate) fn new(options: Tls) -> Self {
        Self::with_pem(options, PemFiles::default())
    }

    pub(crate) fn with_pem(options: Tls, in_memory: PemFiles) -> Self {
        Self { options, in_memory, cache: Mutex::new(None) }
    }

    /// Returns a configuration for one handshake, and a flag that is set if the server requests a
    /// client certificate.
    pub(crate) fn noting(&self) -> Result<(Arc<ClientConfig>, Arc<AtomicBool>), ConfigError> {
        let mut config = (*self.settings()?).clone();
        let requested = Arc::new(AtomicBool::new(false));
        config.client_auth_cert_resolver = Arc::new(RequestRecorder {
            inner: config.client_auth_cert_resolver.clone(),
            requested: requested.clone(),
        });
        Ok((Arc::new(config), requested))
    }

    pub(crate) fn has_certificate(&self) -> bool {
        self.options.cert.is_some() || self.in_memory.cert.is_some()
    }

    /// The name to verify instead of the endpoint's host.
    pub(crate) fn server_name(&self) -> Option<&str> {
        self.options.server_name.as_deref().filter(|name| !name.is_empty())
    }

    /// Reads the files and returns the configuration for their current contents.
    pub(crate) fn settings(&self) -> Result<Arc<ClientConfig>, ConfigError> {
        let Tls { ca, cert, key, .. } = &self.options;
        if cert.is_some() != key.is_some() {
            return Err(ConfigError::CertificateWithoutKey(match cert {
                Some(_) => "the key is missing",
                None => "the certificate is missing",
            }));
        }
        let mut files = self.in_memory.clone();
        for (file, path) in [(&mut files.ca, ca), (&mut files.cert, cert), (&mut files.key, key)] {
            if let Some(path) = path {
                *file = Some(PemFile::read(path).map_err(config_error)?);
            }
        }
        let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((cached, config)) = &*cache
            && *cached == files
        {
            return Ok(config.clone());
        }
        let config = Arc::new(self.build(&files).map_err(config_error)?);
        *cache = Some((files, config.clone()));
        Ok(config)
    }

    fn build(&self, files: &PemFiles) -> Result<ClientConfig, tls::Error> {
        let verifier = if self.options.skip_verify {
            ServerVerifier::Insecure
        } else {
            match &files.ca {
                Some(ca) if self.options.ca_may_be_empty && !ca.has_blocks() => {
                    ServerVerifier::Roots(Roots::default())
                }
                Some(ca) => ServerVerifier::Roots(Roots::from_pem(ca)?),
                None => ServerVerifier::Roots(Roots::system()),
            }
        };
        let builder = ClientConfig::builder_with_provider(Arc::clone(tls::provider()))
            .with_safe_default_protocol_versions()
            .expect("the default provider supports the default versions")
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier));
        let mut config = match (&files.cert, &files.key) {
            (Some(cert), Some(key)) => {
                let identity = SingleCertAndKey::from(cert.with_key(key)?);
                builder.with_client_cert_resolver(Arc::new(identity))
            }
            _ => builder.with_no_client_auth(),
        };
        config.alpn_protocols = vec![b"h2".to_vec()];
        Ok(config)
    }
}

/// Records that the server requested a client certificate.
#[derive(Debug)]
struct RequestRecorder {
    inner: Arc<dyn ResolvesClientCert>,
    requested: Arc<AtomicBool>,
}

impl ResolvesClientCert for RequestRecorder {
    fn resolve(&self, hints: &[&[u8]], schemes: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.requested.store(true, Ordering::Relaxed);
        self.inner.resolve(hints, schemes)
    }

    fn has_certs(&self) -> bool {
        self.inner.has_certs()
    }
}

/// Returns a configuration for probing whether a server uses TLS. It verifies no certificate.
pub(crate) fn probing() -> Result<Arc<ClientConfig>, ConfigError> {
    TlsCache::new(Tls { skip_verify: true, ..Tls::default() }).settings()
}

fn config_error(error: tls::Error) -> ConfigError {
    match error {
        tls::Error::Io { file, source } => ConfigError::File { file, reason: io_text(&source) },
        tls::Error::NoPem { file, what } => ConfigError::NoPem { file, what },
        tls::Error::Unusable { file, reason } => ConfigError::File { file, reason: reason.into() },
        tls::Error::UnsupportedKey { file } => {
            ConfigError::File { file, reason: tls::Error::UNSUPPORTED_KEY.into() }
        }
        tls::Error::KeyMismatch { cert, key } => ConfigError::KeyMismatch { cert, key },
        other => ConfigError::Tls(other.to_string()),
    }
}

/// Classifies an error from a TLS stream. Returns `None` if it is a plain socket error.
/// `has_certificate` says whether the client is configured with a certificate.
pub(crate) fn cause(error: &io::Error, has_certificate: bool) -> Option<Cause> {
    let error = error.get_ref()?.downcast_ref::<rustls::Error>()?;
    let specific = match error {
        rustls::Error::InvalidMessage(
            InvalidMessage::InvalidContentType | InvalidMessage::UnknownProtocolVersion,
        ) => Some(Cause::SpeaksPlaintext),
        rustls::Error::InvalidCertificate(error) => server_certificate_cause(error),
        rustls::Error::AlertReceived(alert) => client_certificate_cause(*alert, has_certificate),
        _ => None,
    };
    Some(specific.unwrap_or_else(|| Cause::Tls(tls::describe(error, "server"))))
}

/// Whether the server ended the handshake with a TLS alert.
pub(crate) fn is_alert(error: &io::Error) -> bool {
    let error = error.get_ref().and_then(|error| error.downcast_ref::<rustls::Error>());
    matches!(error, Some(rustls::Error::AlertReceived(_) | rustls::Error::NoApplicationProtocol))
}

fn client_certificate_cause(alert: AlertDescription, has_certificate: bool) -> Option<Cause> {
    let reason = match alert {
        // Without a certificate, the client gets either this alert or a connection reset. Report
        // the same cause in both cases.
        AlertDescription::CertificateRequired => return Some(Cause::NoClientCertificate),
        // Older Go servers, such as etcd 3.5.1, send this alert instead.
        AlertDescription::BadCertificate if !has_certificate => {
            return Some(Cause::NoClientCertificate);
        }
        // `DecryptError` means that the client certificate's issuer has the same name as a trusted
        // CA but a different key.
        AlertDescription::UnknownCA | AlertDescription::DecryptError => {
            "the server does not trust the CA that signed it"
        }
        AlertDescription::CertificateExpired => "it has expired or is not valid yet",
        AlertDescription::CertificateRevoked => "it is revoked",
        AlertDescription::UnsupportedCertificate => "it is not valid for client authentication",
        // Go sends `BadCertificate` for most certificate errors, so the alert gives no reason.
        AlertDescription::BadCertificate
        | AlertDescription::CertificateUnknown
        | AlertDescription::AccessDenied => "the server's log has the reason",
        _ => return None,
    };
    Some(Cause::ClientCertificate(reason.to_owned()))
}

fn server_certificate_cause(error: &CertificateError) -> Option<Cause> {
    Some(match error {
        CertificateError::NotValidForNameContext { expected, presented } => {
            Cause::WrongName { wanted: expected.to_str().into_owned(), has: presented.clone() }
        }
        CertificateError::UnknownIssuer => Cause::UnknownAuthority,
        CertificateError::Expired => Cause::Expired(None),
        CertificateError::ExpiredContext { not_after, .. } => {
            Cause::Expired(Some(date(not_after.as_secs())))
        }
        CertificateError::NotValidYet => Cause::NotYetValid(None),
        CertificateError::NotValidYetContext { not_before, .. } => {
            Cause::NotYetValid(Some(date(not_before.as_secs())))
        }
        _ => return None,
    })
}

fn date(seconds: u64) -> String {
    utc_minute(seconds.cast_signed())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_are_formatted_in_utc() {
        assert_eq!(date(0), "1970-01-01 00:00 UTC");
        assert_eq!(date(951_782_400), "2000-02-29 00:00 UTC");
        assert_eq!(date(1_893_456_000 + 3_661), "2030-01-01 01:01 UTC");
    }

    #[test]
    fn bad_certificate_alert_can_mean_a_missing_one() {
        let alert =
            io::Error::other(rustls::Error::AlertReceived(AlertDescription::BadCertificate));
        let rejected = |text: &str| Some(Cause::ClientCertificate(text.to_owned()));
        assert_eq!(cause(&alert, false), Some(Cause::NoClientCertificate));
        assert_eq!(cause(&alert, true), rejected("the server's log has the reason"));
    }

    #[test]
    fn missing_key_is_reported_before_any_file_is_read() {
        let tls = Tls { cert: Some("/nowhere.crt".into()), ..Tls::default() };
        assert!(matches!(tls.check(), Err(ConfigError::CertificateWithoutKey(_))));
        let tls = Tls { ca: Some("/nowhere.ca".into()), ..Tls::default() };
        assert_eq!(tls.check().unwrap_err().to_string(), "/nowhere.ca: no such file or directory");
    }
}
