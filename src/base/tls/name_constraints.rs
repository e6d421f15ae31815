//! Checks subject alternative names against name constraints, by Go's rules.
//!
//! Go is stricter than RFC 5280. Excluding a URI or email domain also excludes its subdomains. A
//! wildcard is excluded if it matches any excluded name. Constraints also apply to self-issued CAs.

use std::net::IpAddr;

use tokio_rustls::rustls::CertificateError;
use x509_parser::prelude::{GeneralName, GeneralSubtree, X509Certificate};

use super::error::rejected;
use crate::base::text::host;

/// Applies each certificate's constraints to all certificates below it. The leaf comes first.
pub(super) fn check(chain: &[X509Certificate<'_>]) -> Result<(), CertificateError> {
    let malformed = |_| CertificateError::BadEncoding;
    for (depth, issuer) in chain.iter().enumerate() {
        let Some(constraints) = issuer.name_constraints().map_err(malformed)? else { continue };
        let permitted = constraints.value.permitted_subtrees.as_deref().unwrap_or_default();
        let excluded = constraints.value.excluded_subtrees.as_deref().unwrap_or_default();
        if !permitted.iter().chain(excluded).all(|subtree| is_valid_constraint(&subtree.base)) {
            return Err(rejected("has a malformed name constraint in its chain"));
        }
        for subject in &chain[..depth] {
            let names = subject.subject_alternative_name().map_err(malformed)?;
            for name in names.iter().flat_map(|names| &names.value.general_names) {
                check_name(name, permitted, excluded).map_err(rejected)?;
            }
        }
    }
    Ok(())
}

fn check_name(
    name: &GeneralName<'_>,
    permitted: &[GeneralSubtree<'_>],
    excluded: &[GeneralSubtree<'_>],
) -> Result<(), &'static str> {
    let name = Name::parse(name)
        .ok_or("has a name that cannot be checked against its CA's name constraints")?;
    let mut matches =
        permitted.iter().filter_map(|it| name.matches(&it.base, is_within)).peekable();
    if matches.peek().is_some() && !matches.any(|matched| matched) {
        return Err("has a name outside the permitted subtrees of its CA");
    }
    if excluded.iter().any(|it| name.matches(&it.base, overlaps) == Some(true)) {
        return Err("has a name in an excluded subtree of its CA");
    }
    Ok(())
}

/// The parts of a name that constraints apply to.
enum Name<'a> {
    Dns(&'a str),
    UriHost(&'a str),
    Email { user: &'a str, domain: &'a str },
    Ip(&'a [u8]),
    Unconstrained,
}

impl<'a> Name<'a> {
    fn parse(name: &GeneralName<'a>) -> Option<Self> {
        match *name {
            GeneralName::DNSName(name) => is_domain(name).then_some(Self::Dns(name)),
            GeneralName::URI(uri) => uri_host(uri).map(Self::UriHost),
            GeneralName::RFC822Name(address) => {
                mailbox(address).map(|(user, domain)| Self::Email { user, domain })
            }
            GeneralName::IPAddress(octets) => Some(Self::Ip(octets)),
            _ => Some(Self::Unconstrained),
        }
    }

    /// Returns whether the name matches, or `None` if the constraint is for another type of name.
    fn matches(
        &self,
        constraint: &GeneralName<'_>,
        domain_matches: fn(&str, &str) -> bool,
    ) -> Option<bool> {
        Some(match (self, constraint) {
            (Self::Dns(name), GeneralName::DNSName(base))
            | (Self::UriHost(name), GeneralName::URI(base)) => domain_matches(name, base),
            (Self::Email { user, domain }, GeneralName::RFC822Name(base)) => match mailbox(base) {
                Some(exact) => exact.0 == *user && exact.1.eq_ignore_ascii_case(domain),
                None => domain_matches(domain, base),
            },
            (Self::Ip(address), GeneralName::IPAddress(base)) => {
                let (network, mask) = base.split_at(base.len() / 2);
                address.len() == network.len()
                    && address
                        .iter()
                        .zip(network)
                        .zip(mask)
                        .all(|((a, b), mask)| (a ^ b) & mask == 0)
            }
            _ => return None,
        })
    }
}

/// Returns whether a constraint is well formed. The caller must reject a malformed exclusion,
/// because it would match nothing and so allow every name.
fn is_valid_constraint(constraint: &GeneralName<'_>) -> bool {
    match *constraint {
        GeneralName::RFC822Name(address) if address.contains('@') => mailbox(address).is_some(),
        GeneralName::DNSName(base) | GeneralName::URI(base) | GeneralName::RFC822Name(base) => {
            base != "." && is_domain(base.strip_prefix('.').unwrap_or(base))
        }
        GeneralName::IPAddress(network_and_mask) => matches!(network_and_mask.len(), 8 | 32),
        GeneralName::Invalid(..) => false,
        _ => true,
    }
}

fn is_domain(name: &str) -> bool {
    let is_label =
        |label: &str| !label.is_empty() && label.bytes().all(|byte| byte.is_ascii_graphic());
    name.is_empty() || name.split('.').all(is_label)
}

/// Returns the host of a URI if it is a domain name.
fn uri_host(uri: &str) -> Option<&str> {
    let address = host::address_in_url(uri.split_once(':')?.1.strip_prefix("//")?);
    let (host, port) = address.split_once(':').unwrap_or((address, ""));
    let is_name =
        !host.is_empty() && !host.contains(['[', '%', '\\']) && host.parse::<IpAddr>().is_err();
    (is_name && is_domain(host) && port.bytes().all(|byte| byte.is_ascii_digit())).then_some(host)
}

/// Splits an email address. Quoting is rejected, because it gives one mailbox several spellings.
fn mailbox(address: &str) -> Option<(&str, &str)> {
    let (user, domain) = address.split_once('@')?;
    let is_plain =
        |part: &str| !part.is_empty() && !part.contains(['"', '\\', '@']) && is_domain(part);
    (is_plain(user) && is_plain(domain)).then_some((user, domain))
}

/// Whether `name` is `base` or a subdomain. A leading dot in `base` selects only subdomains.
fn is_within(name: &str, base: &str) -> bool {
    name.to_ascii_lowercase().strip_suffix(&base.to_ascii_lowercase()).is_some_and(|rest| {
        base.is_empty() || base.starts_with('.') || rest.is_empty() || rest.ends_with('.')
    })
}

/// Like [`is_within`], but also true if `name` is a wildcard that matches `base`.
fn overlaps(name: &str, base: &str) -> bool {
    let parents = name.split_once('.').zip(base.split_once('.'));
    is_within(name, base)
        || name.starts_with('*') && parents.is_some_and(|(a, b)| a.1.eq_ignore_ascii_case(b.1))
}
