//! The rules in which Go is stricter than the chain validators.
//!
//! These checks run on a chain that a library has already validated, and can only reject it.

use tokio_rustls::rustls::CertificateError;
use x509_parser::oid_registry as oid;
use x509_parser::prelude::{GeneralName, NameConstraints, X509Certificate, X509Version};
use x509_parser::public_key::PublicKey;
use x509_parser::signature_algorithm::SignatureAlgorithm;

use super::certificate::parse;
use super::error::rejected;
use super::name_constraints;

const MIN_ISSUER_RSA_BITS: usize = 1024;

/// The extensions that Go allows to be critical.
const KNOWN_CRITICAL: [oid::Oid<'static>; 10] = [
    oid::OID_X509_EXT_KEY_USAGE,
    oid::OID_X509_EXT_SUBJECT_ALT_NAME,
    oid::OID_X509_EXT_BASIC_CONSTRAINTS,
    oid::OID_X509_EXT_NAME_CONSTRAINTS,
    oid::OID_X509_EXT_CRL_DISTRIBUTION_POINTS,
    oid::OID_X509_EXT_CERTIFICATE_POLICIES,
    oid::OID_X509_EXT_POLICY_MAPPINGS,
    oid::OID_X509_EXT_POLICY_CONSTRAINTS,
    oid::OID_X509_EXT_EXTENDED_KEY_USAGE,
    oid::OID_X509_EXT_INHIBIT_ANY_POLICY,
];

/// The role in which a peer presents its certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CertificateUsage {
    Server,
    Client,
}

impl CertificateUsage {
    /// Returns the name of the extended key usage.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Server => "serverAuth",
            Self::Client => "clientAuth",
        }
    }
}

/// Checks a validated chain of DER certificates, leaf first.
pub(super) fn check(chain: &[&[u8]], usage: CertificateUsage) -> Result<(), CertificateError> {
    let chain: Vec<_> = chain.iter().map(|der| parse(der)).collect::<Result<_, _>>()?;
    for certificate in &chain {
        check_fields(certificate)?;
        check_usage(certificate, usage)?;
    }
    for (intermediates, (subject, issuer)) in (0..).zip(chain.iter().zip(chain.iter().skip(1))) {
        // Compare the names byte for byte, as Go does. AWS-LC ignores case and string type.
        if subject.issuer().as_raw() != issuer.subject().as_raw() {
            return Err(CertificateError::UnknownIssuer);
        }
        if !may_issue(issuer, intermediates) {
            return Err(rejected("was issued by a certificate that may not act as its CA"));
        }
        if !has_strong_signature(subject) {
            return Err(rejected(
                "is signed with an insecure algorithm such as SHA-1; reissue it with SHA-256",
            ));
        }
        if !has_strong_key(issuer) {
            return Err(rejected("was issued by a CA with a weak or unsupported key"));
        }
    }
    name_constraints::check(&chain)
}

fn check_fields(certificate: &X509Certificate<'_>) -> Result<(), CertificateError> {
    if certificate.raw_serial().first().is_some_and(|byte| byte & 0x80 != 0) {
        return Err(rejected("has a negative serial number"));
    }
    let names =
        certificate.subject_alternative_name().map_err(|_| CertificateError::BadEncoding)?;
    if !names.iter().flat_map(|names| &names.value.general_names).all(is_well_formed) {
        return Err(rejected("has a malformed subject alternative name"));
    }
    let extensions =
        certificate.extensions_map().map_err(|_| rejected("has a duplicate extension"))?;
    // Reject a malformed known extension even if it is not critical, because Go always parses it.
    if extensions.values().any(|extension| {
        KNOWN_CRITICAL.contains(&extension.oid) && extension.parsed_extension().error().is_some()
    }) {
        return Err(rejected("has a malformed extension"));
    }
    let unknown_extension = extensions
        .values()
        .any(|extension| extension.critical && !KNOWN_CRITICAL.contains(&extension.oid));
    let constraints = certificate.name_constraints().map_err(|_| CertificateError::BadEncoding)?;
    let unknown_constraint = constraints
        .is_some_and(|extension| extension.critical && has_unknown_name_type(extension.value));
    if unknown_extension || unknown_constraint {
        return Err(CertificateError::UnhandledCriticalExtension);
    }
    Ok(())
}

fn has_unknown_name_type(constraints: &NameConstraints<'_>) -> bool {
    use GeneralName::{DNSName, IPAddress, RFC822Name, URI};
    let lists = constraints.permitted_subtrees.iter().chain(&constraints.excluded_subtrees);
    lists
        .flatten()
        .any(|subtree| !matches!(subtree.base, DNSName(_) | IPAddress(_) | RFC822Name(_) | URI(_)))
}

fn is_well_formed(name: &GeneralName<'_>) -> bool {
    match name {
        GeneralName::DNSName(text) | GeneralName::RFC822Name(text) | GeneralName::URI(text) => {
            text.is_ascii()
        }
        GeneralName::IPAddress(octets) => matches!(octets.len(), 4 | 16),
        GeneralName::Invalid(..) => false,
        _ => true,
    }
}

/// Checks the extended key usage. AWS-LC's own purpose check is stricter than Go's: it rejects
/// `anyExtendedKeyUsage`, and it tests the leaf's key usage bits.
pub(super) fn check_usage(
    certificate: &X509Certificate<'_>,
    usage: CertificateUsage,
) -> Result<(), CertificateError> {
    let extension = certificate.extended_key_usage().map_err(|_| CertificateError::BadEncoding)?;
    let Some(allowed) = extension.map(|extension| extension.value) else { return Ok(()) };
    let listed = match usage {
        CertificateUsage::Server => allowed.server_auth,
        CertificateUsage::Client => allowed.client_auth,
    };
    if listed || allowed.any { Ok(()) } else { Err(CertificateError::InvalidPurpose) }
}

/// Returns whether `issuer` may act as a CA with `intermediates` other CAs below it. webpki skips
/// this check for the root, and AWS-LC leaves self-issued CAs out of the count.
pub(super) fn may_issue(issuer: &X509Certificate<'_>, intermediates: u32) -> bool {
    let is_ca = match issuer.basic_constraints() {
        Ok(Some(it)) => {
            it.value.ca && it.value.path_len_constraint.is_none_or(|max| intermediates <= max)
        }
        Ok(None) => issuer.version() != X509Version::V3,
        Err(_) => false,
    };
    is_ca
        && issuer
            .key_usage()
            .is_ok_and(|usage| usage.is_none_or(|usage| usage.value.key_cert_sign()))
}

fn has_strong_signature(certificate: &X509Certificate<'_>) -> bool {
    let algorithm = &certificate.signature_algorithm;
    if let Ok(SignatureAlgorithm::RSASSA_PSS(pss)) = SignatureAlgorithm::try_from(algorithm) {
        // Go requires a salt as long as the hash.
        return [
            (oid::OID_NIST_HASH_SHA256, 32),
            (oid::OID_NIST_HASH_SHA384, 48),
            (oid::OID_NIST_HASH_SHA512, 64),
        ]
        .iter()
        .any(|(hash, salt)| hash == pss.hash_algorithm_oid() && *salt == pss.salt_length());
    }
    [
        oid::OID_PKCS1_SHA256WITHRSA,
        oid::OID_PKCS1_SHA384WITHRSA,
        oid::OID_PKCS1_SHA512WITHRSA,
        oid::OID_SIG_ECDSA_WITH_SHA256,
        oid::OID_SIG_ECDSA_WITH_SHA384,
        oid::OID_SIG_ECDSA_WITH_SHA512,
        oid::OID_SIG_ED25519,
    ]
    .contains(&algorithm.algorithm)
}

fn has_strong_key(issuer: &X509Certificate<'_>) -> bool {
    let key = issuer.public_key();
    match key.parsed() {
        Ok(PublicKey::RSA(rsa)) => rsa.key_size() >= MIN_ISSUER_RSA_BITS,
        Ok(PublicKey::EC(_)) => {
            let curve = key.algorithm.parameters.as_ref().and_then(|curve| curve.as_oid().ok());
            curve.is_some_and(|curve| {
                [oid::OID_EC_P256, oid::OID_NIST_EC_P384, oid::OID_NIST_EC_P521].contains(&curve)
            })
        }
        _ => key.algorithm.algorithm == oid::OID_SIG_ED25519,
    }
}
