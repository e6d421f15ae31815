//! The rules by which etcd and its clients accept a certificate.
//!
//! The chain can come from a handshake or from a file.

use std::fmt;

use crate::base::calendar::utc_minute;
use crate::base::text::count;
use crate::base::tls::{CertificateChain, CertificateUsage, ChainDistrust, Roots};
use crate::deployment::server_config::Flag;

const DAY: i64 = 86_400;
const WARNING_PERIOD: i64 = 30 * DAY;

/// What a certificate's role demands. The default demands only valid dates.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Requirements<'a> {
    pub(super) usages: &'a [CertificateUsage],
    /// The hosts at which the holder is dialed. The certificate must name at least one.
    pub(super) hosts: &'a [String],
    /// The CAs of the other side, if they are known. They apply to the first of `usages`.
    pub(super) roots: Option<&'a Roots>,
}

/// The end of a validity period. It displays as the rest of the sentence "the certificate ...".
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Expiry {
    /// In Unix seconds, as is `now`.
    pub(super) at: i64,
    pub(super) now: i64,
}

impl Expiry {
    pub(super) fn has_passed(self) -> bool {
        self.at < self.now
    }

    /// Returns the expiry if it has passed or is near.
    pub(super) fn if_due(at: i64, now: i64) -> Option<Self> {
        (at.saturating_sub(now) < WARNING_PERIOD).then_some(Self { at, now })
    }
}

impl fmt::Display for Expiry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.at.saturating_sub(self.now).div_euclid(DAY) {
            ..0 => write!(f, "expired on {}", utc_minute(self.at)),
            0 => write!(f, "expires on {}", utc_minute(self.at)),
            days => write!(f, "expires in {}", count(days.unsigned_abs(), "day")),
        }
    }
}

/// What is wrong with a certificate. It displays as the rest of the sentence "the certificate ...".
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Defect {
    Expiry(Expiry),
    AuthorityExpiry(Expiry),
    /// The validity period starts at this Unix time.
    NotYetValid(i64),
    WrongName {
        wanted: Vec<String>,
        has: Vec<String>,
    },
    MissingUsage(CertificateUsage),
    UnknownAuthority,
    /// It has none of the names in a flag such as `--peer-cert-allowed-cn`.
    NotAllowed {
        flag: Flag,
        names: Vec<String>,
    },
    Other(String),
}

impl Defect {
    /// Returns whether a handshake fails today.
    pub(super) fn is_fatal(&self) -> bool {
        match self {
            Self::Expiry(expiry) | Self::AuthorityExpiry(expiry) => expiry.has_passed(),
            _ => true,
        }
    }

    pub(super) fn remedy(&self) -> String {
        match self {
            Self::Expiry(_) => "renew it".to_owned(),
            Self::AuthorityExpiry(_) => "renew the CA certificate".to_owned(),
            Self::NotYetValid(_) => "check the clocks, or reissue it".to_owned(),
            Self::WrongName { wanted, .. } => {
                format!("reissue it with {} among its alternative names", wanted.join(", "))
            }
            Self::MissingUsage(usage) => format!("reissue it with {}", usage.name()),
            Self::UnknownAuthority => "reissue it from the cluster's CA".to_owned(),
            Self::NotAllowed { names, .. } => format!("reissue it for {}", names.join(" or ")),
            Self::Other(_) => "reissue it".to_owned(),
        }
    }
}

impl fmt::Display for Defect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Expiry(expiry) => expiry.fmt(f),
            Self::AuthorityExpiry(expiry) => write!(f, "depends on a CA certificate that {expiry}"),
            Self::NotYetValid(start) => write!(f, "is not valid before {}", utc_minute(*start)),
            Self::WrongName { wanted, has } => {
                let has = if has.is_empty() { "no host".to_owned() } else { has.join(", ") };
                write!(f, "is valid for {has}, not for {}", wanted.join(", "))
            }
            Self::MissingUsage(usage) => write!(f, "lacks the extended key usage {}", usage.name()),
            Self::UnknownAuthority => f.write_str("is not signed by a trusted CA"),
            Self::NotAllowed { flag, .. } => write!(f, "has no name that --{flag} allows"),
            Self::Other(problem) => f.write_str(problem),
        }
    }
}

/// Returns every defect of `chain` at the Unix time `now`.
pub(super) fn defects(
    chain: &CertificateChain,
    required: Requirements<'_>,
    now: i64,
) -> Vec<Defect> {
    let leaf = &chain.leaf;
    let mut defects = Vec::from_iter(Expiry::if_due(leaf.not_after, now).map(Defect::Expiry));
    if leaf.not_before > now {
        defects.push(Defect::NotYetValid(leaf.not_before));
    }
    let missing = required.usages.iter().filter(|usage| !chain.allows(**usage));
    defects.extend(missing.copied().map(Defect::MissingUsage));
    // Skip the validation after a fatal defect. It stops at the first problem, so it would only
    // repeat that defect.
    if !defects.iter().any(Defect::is_fatal) {
        defects.extend(authority_defect(chain, required, now));
    }
    if !required.hosts.is_empty() && !required.hosts.iter().any(|host| leaf.is_valid_for(host)) {
        defects.push(Defect::WrongName { wanted: required.hosts.to_vec(), has: leaf.names() });
    }
    defects
}

fn authority_defect(
    chain: &CertificateChain,
    required: Requirements<'_>,
    now: i64,
) -> Option<Defect> {
    let Some((roots, usage)) = required.roots.zip(required.usages.first()) else {
        return Expiry::if_due(chain.intermediate_expiry()?, now).map(Defect::AuthorityExpiry);
    };
    // Also validate at a time in the near future. That finds the expiry of the CA that this chain
    // needs, and ignores retired ones.
    let soon = (now + WARNING_PERIOD).min(chain.leaf.not_after - 1);
    let distrust = [now, soon].iter().find_map(|time| chain.verify(roots, *usage, *time).err())?;
    Some(match distrust {
        ChainDistrust::UnknownAuthority => Defect::UnknownAuthority,
        ChainDistrust::Expired(at) => Defect::AuthorityExpiry(Expiry { at, now }),
        ChainDistrust::Other(problem) => Defect::Other(problem),
    })
}
