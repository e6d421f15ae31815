//! Finds the cause that a logged error shows.

use super::messages::EXIT_CAUSES;
use crate::base::causes::CauseId;

impl CauseId {
    /// Classifies the error with which a process exited.
    pub(crate) fn of_exit(error: &str) -> Self {
        let error = error.to_ascii_lowercase();
        let cause = EXIT_CAUSES.iter().find(|(_, parts)| parts.iter().any(|it| error.contains(it)));
        cause.map_or(Self::UnknownFatal, |(kind, _)| *kind)
    }

    /// Classifies the error of a connection. Returns `None` if it does not concern TLS.
    pub(crate) fn of_tls(error: &str) -> Option<Self> {
        let has = |part| error.contains(part);
        Some(if has("certificate") || has("x509: ") || has("does not match any of DNSNames") {
            if has("remote error") {
                Self::OwnCertificateRejected
            } else if has("expired") {
                Self::ExpiredCertificate
            } else {
                Self::RejectedCertificate
            }
        } else if has("tls: ") || has("HTTP response to HTTPS client") {
            Self::FailedHandshake
        } else {
            return None;
        })
    }

    /// Classifies the name of an alarm, or the error of a request that an alarm rejected.
    pub(crate) fn of_alarm(text: &str) -> Option<Self> {
        let has = |parts: &[&str]| parts.iter().any(|part| text.contains(part));
        if has(&["NOSPACE", "etcdserver: no space", "database space exceeded"]) {
            return Some(Self::QuotaExceeded);
        }
        has(&["CORRUPT", "etcdserver: corrupt cluster"]).then_some(Self::Divergence)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_exit_in_the_catalog_yields_its_cause() {
        for reference in CauseId::REFERENCE {
            for exit in reference.exits {
                assert_eq!(CauseId::of_exit(exit), reference.id, "{exit}");
            }
        }
    }
}
