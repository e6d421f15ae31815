//! What the catalog says about a cause, and the groups of causes.

use super::CauseId;

pub(crate) struct Entry {
    /// A clause without a capital or a period.
    pub(crate) meaning: &'static str,
    /// The first step. It never discards data, because a log does not show which data is worth keeping.
    pub(crate) repair: &'static str,
}

/// The part of an entry that only the manual shows.
#[cfg(test)]
#[allow(dead_code, reason = "the generator of the page is in another crate")]
pub(crate) struct Reference {
    pub(crate) id: CauseId,
    pub(crate) page: &'static str,
    pub(crate) exits: &'static [&'static str],
}

/// Defines [`CauseId`]. An entry has its meaning, its repair, a page of the manual, and the errors
/// with which etcd exits. `docs/causes.md` has its other messages and its usual reasons.
macro_rules! catalog {
    ($($name:ident {
        meaning: $meaning:expr,
        repair: $repair:expr,
        page: $page:expr,
        $(exits: [$($exit:expr),*],)?
    })*) => {
        /// A cause. Its name in kebab case is a stable identifier, and its order is its rank.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize)]
        #[serde(rename_all = "kebab-case")]
        pub(crate) enum CauseId { $($name),* }

        impl CauseId {
            pub(crate) fn entry(self) -> super::entry::Entry {
                match self {
                    $(Self::$name => super::entry::Entry { meaning: $meaning, repair: $repair }),*
                }
            }

            #[cfg(test)]
            pub(crate) const REFERENCE: &[super::Reference] = &[$(super::Reference {
                id: Self::$name,
                page: $page,
                exits: &[$($($exit),*)?],
            }),*];
        }
    };
}
pub(super) use catalog;

impl CauseId {
    /// Returns the cause that etcd's log shows for this one.
    pub(crate) fn as_logged(self) -> Self {
        match self {
            Self::WrongWalDir | Self::NoVolume => Self::AlreadyBootstrapped,
            Self::ForeignData => Self::LostEntries,
            Self::InvalidCertificate => Self::OwnCertificateRejected,
            Self::WrongPeerUrl => Self::UnreachablePeer,
            Self::LostQuorum => Self::NoLeader,
            other => other,
        }
    }

    /// Returns whether the member cannot use its data directory as it is.
    pub(crate) fn concerns_data(self) -> bool {
        (Self::DamagedDatabase..=Self::RemovedMember).contains(&self)
    }

    /// Returns whether the member has trouble reaching its peers.
    pub(crate) fn concerns_peers(self) -> bool {
        self.is_tls()
            || matches!(
                self,
                Self::ClusterIdMismatch | Self::UnreachablePeer | Self::NotJoined | Self::NoLeader
            )
    }

    pub(crate) fn is_tls(self) -> bool {
        (Self::ExpiredCertificate..=Self::FailedHandshake).contains(&self)
    }

    /// Returns whether each record is an incident that was over when etcd logged it.
    pub(crate) fn is_momentary(self) -> bool {
        matches!(self, Self::SlowSync | Self::Stalled | Self::ReadTimeout | Self::DroppedMessages)
    }
}
