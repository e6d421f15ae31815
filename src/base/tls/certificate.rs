//! The names and the validity period of a certificate.

use std::net::IpAddr;

use tokio_rustls::rustls::CertificateError;
use tokio_rustls::rustls::pki_types::CertificateDer;
use x509_parser::asn1_rs::{BmpString, Tag};
use x509_parser::prelude::{AttributeTypeAndValue, GeneralName, X509Certificate};

/// What a certificate states about its subject. Parsing verifies nothing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct CertificateInfo {
    pub(crate) subject: String,
    pub(crate) common_name: Option<String>,
    /// Start of the validity period, in Unix seconds.
    pub(crate) not_before: i64,
    /// End of the validity period, in Unix seconds.
    pub(crate) not_after: i64,
    pub(crate) dns_names: Vec<String>,
    pub(crate) ip_addresses: Vec<IpAddr>,
}

impl CertificateInfo {
    /// Parses a DER certificate.
    pub(crate) fn parse(der: &[u8]) -> Option<Self> {
        let certificate = parse(der).ok()?;
        // Go uses the last common name if there are several.
        let common_name = certificate.subject().iter_common_name().last().and_then(text);
        let mut info = Self {
            subject: certificate.subject().to_string(),
            common_name: common_name.filter(|name| !name.is_empty()),
            not_before: certificate.validity().not_before.timestamp(),
            not_after: certificate.validity().not_after.timestamp(),
            dns_names: Vec::new(),
            ip_addresses: Vec::new(),
        };
        let alternative = certificate.subject_alternative_name().ok()?;
        for name in alternative.iter().flat_map(|names| &names.value.general_names) {
            match *name {
                GeneralName::DNSName(name) => info.dns_names.push(name.to_owned()),
                GeneralName::IPAddress(octets) => info.ip_addresses.push(ip_address(octets)?),
                _ => {}
            }
        }
        Some(info)
    }

    /// Whether a subject alternative name matches `host`. The common name never counts.
    pub(crate) fn is_valid_for(&self, host: &str) -> bool {
        match host.trim_matches(['[', ']']).parse::<IpAddr>() {
            Ok(ip) => self.ip_addresses.iter().any(|own| own.to_canonical() == ip.to_canonical()),
            Err(_) => self.dns_names.iter().any(|pattern| matches(pattern, host)),
        }
    }

    /// The DNS names and then the IP addresses, escaped for display.
    pub(crate) fn names(&self) -> Vec<String> {
        let names = self.dns_names.iter().map(|name| name.escape_debug().to_string());
        names.chain(self.ip_addresses.iter().map(IpAddr::to_string)).collect()
    }
}

/// Returns the subject's common name, unless it is missing or empty.
pub(crate) fn common_name(certificate: &CertificateDer<'_>) -> Option<String> {
    CertificateInfo::parse(certificate)?.common_name
}

/// Parses exactly one DER certificate.
pub(super) fn parse(der: &[u8]) -> Result<X509Certificate<'_>, CertificateError> {
    match x509_parser::parse_x509_certificate(der) {
        Ok(([], certificate)) => Ok(certificate),
        _ => Err(CertificateError::BadEncoding),
    }
}

fn text(attribute: &AttributeTypeAndValue<'_>) -> Option<String> {
    let value = attribute.attr_value();
    match value.tag() {
        // Old OpenSSL configurations use this type for names with `_` or `@`. Go reads it as
        // Latin-1.
        Tag::T61String => Some(value.data.iter().copied().map(char::from).collect()),
        Tag::BmpString => BmpString::try_from(value.clone()).ok().map(|text| text.string()),
        _ => attribute.as_str().ok().map(str::to_owned),
    }
}

fn ip_address(octets: &[u8]) -> Option<IpAddr> {
    let v4 = <[u8; 4]>::try_from(octets).map(IpAddr::from);
    v4.or_else(|_| <[u8; 16]>::try_from(octets).map(IpAddr::from)).ok()
}

/// Returns whether `pattern` matches `host`. A wildcard matches exactly one label, the leftmost.
fn matches(pattern: &str, host: &str) -> bool {
    let host = host.strip_suffix('.').unwrap_or(host);
    match (pattern.strip_prefix("*."), host.split_once('.')) {
        (Some(parent), Some((label, rest))) => {
            !label.is_empty() && !rest.is_empty() && rest.eq_ignore_ascii_case(parent)
        }
        _ => !host.is_empty() && pattern.eq_ignore_ascii_case(host),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wildcard_matches_one_leftmost_label() {
        for (pattern, host, expected) in [
            ("*.etcd", "etcd-0.etcd", true),
            ("*.ETCD", "a.etcd.", true),
            ("Etcd", "etcd", true),
            ("*.etcd", "etcd", false),
            ("*.etcd", ".etcd", false),
            ("*.etcd", "a.b.etcd", false),
            ("a*.etcd", "ab.etcd", false),
            ("a.*.etcd", "a.b.etcd", false),
            ("*", "etcd", false),
            ("", "", false),
        ] {
            assert_eq!(matches(pattern, host), expected, "{pattern} {host}");
        }
    }
}
