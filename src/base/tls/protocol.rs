//! TLS versions and cipher suites.

use std::sync::{Arc, LazyLock};

use tokio_rustls::rustls::crypto::{CryptoProvider, aws_lc_rs};
use tokio_rustls::rustls::{self, ConfigBuilder, ServerConfig, WantsVerifier};

use super::error::Error;

/// Suites that Go knows and rustls omits: CBC, RC4 and those without forward secrecy.
const LEGACY_SUITES: [&str; 16] = [
    "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
    "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
    "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
    "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
    "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA",
    "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
    "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256",
    "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
    "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
    "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
    "TLS_RSA_WITH_AES_128_CBC_SHA",
    "TLS_RSA_WITH_AES_128_CBC_SHA256",
    "TLS_RSA_WITH_AES_128_GCM_SHA256",
    "TLS_RSA_WITH_AES_256_CBC_SHA",
    "TLS_RSA_WITH_AES_256_GCM_SHA384",
    "TLS_RSA_WITH_RC4_128_SHA",
];

/// Returns the crypto provider for all connections. It is never installed as the process default,
/// because that choice belongs to the application.
pub(crate) fn provider() -> &'static Arc<CryptoProvider> {
    static PROVIDER: LazyLock<Arc<CryptoProvider>> =
        LazyLock::new(|| Arc::new(aws_lc_rs::default_provider()));
    &PROVIDER
}

/// A cipher suite that etcd's `--cipher-suites` accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CipherSuite {
    Supported(rustls::CipherSuite),
    /// A valid name for a suite that is never negotiated.
    Legacy,
}

impl CipherSuite {
    /// Looks up a suite by its IANA name.
    pub(crate) fn from_name(name: &str) -> Option<Self> {
        let mut supported = provider().cipher_suites.iter().map(|suite| suite.suite());
        if let Some(suite) = supported.find(|suite| has_name(*suite, name)) {
            return Some(Self::Supported(suite));
        }
        LEGACY_SUITES.contains(&name).then_some(Self::Legacy)
    }
}

/// The versions and cipher suites that a server offers.
#[derive(Debug, Clone)]
pub(crate) struct Protocol {
    pub(crate) tls12: bool,
    pub(crate) tls13: bool,
    /// The allowed TLS 1.2 suites, or empty for all. As in Go, the TLS 1.3 suites are fixed.
    pub(crate) cipher_suites: Vec<CipherSuite>,
}

impl Protocol {
    pub(super) fn builder(&self) -> Result<ConfigBuilder<ServerConfig, WantsVerifier>, Error> {
        let mut provider = CryptoProvider::clone(provider());
        provider.cipher_suites.retain(|suite| {
            suite.tls13().is_some()
                || self.cipher_suites.is_empty()
                || self.cipher_suites.contains(&CipherSuite::Supported(suite.suite()))
        });
        let mut versions = Vec::new();
        if self.tls13 {
            versions.push(&rustls::version::TLS13);
        }
        if self.tls12 {
            versions.push(&rustls::version::TLS12);
        }
        ServerConfig::builder_with_provider(Arc::new(provider))
            .with_protocol_versions(&versions)
            .map_err(|_| Error::NoCipherSuite)
    }
}

fn has_name(suite: rustls::CipherSuite, name: &str) -> bool {
    let own = suite.as_str().unwrap_or_default();
    // etcd also accepts the TLS 1.2 ChaCha20 suites without their hash.
    own.replace("TLS13_", "TLS_") == name
        || name.ends_with("WITH_CHACHA20_POLY1305") && own.strip_suffix("_SHA256") == Some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suites_have_the_names_that_etcd_accepts() {
        let mut names = ["AES_128_GCM_SHA256", "AES_256_GCM_SHA384", "CHACHA20_POLY1305_SHA256"]
            .iter()
            .flat_map(|cipher| {
                ["", "ECDHE_RSA_WITH_", "ECDHE_ECDSA_WITH_"].map(|kx| format!("TLS_{kx}{cipher}"))
            })
            .collect::<Vec<_>>();
        names.extend(["RSA", "ECDSA"].map(|key| format!("TLS_ECDHE_{key}_WITH_CHACHA20_POLY1305")));
        for name in names {
            let suite = CipherSuite::from_name(&name);
            assert!(matches!(suite, Some(CipherSuite::Supported(_))), "{name}");
        }
        for name in LEGACY_SUITES {
            assert_eq!(CipherSuite::from_name(name), Some(CipherSuite::Legacy));
        }
        for name in ["", "TLS13_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_AES_128_GCM"] {
            assert_eq!(CipherSuite::from_name(name), None, "{name}");
        }
    }
}
