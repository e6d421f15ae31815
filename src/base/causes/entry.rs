//! What the catalog says about a cause, and the groups of causes.

use super::CauseId;

pub(crate) struct Entry {
    /// A clause without a capital or a period.
    pub(crate) meaning: &'static str,
    /// The first step. It never discards data, because a log does not show which data is worth keeping.
    pub(crate) repair: &'static str,
    pub(super) groups: &'static [CauseGroup],
    pub(super) logged_as: Option<CauseId>,
}

/// A property that several causes share.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CauseGroup {
    /// The member cannot use its data directory as it is.
    Data,
    /// The database or the WAL is damaged or gone.
    Damage,
    /// Starting another etcd version on the data can cause it.
    Version,
    /// The member has trouble reaching its peers.
    Peers,
    /// A TLS handshake fails.
    Tls,
    /// Each record is an incident that was over when etcd logged it.
    Momentary,
    /// The repair changes no setting, so a container need not be created again.
    KeepsSettings,
}

/// The part of an entry that only the manual shows.
#[cfg(test)]
#[allow(dead_code, reason = "the generator of the page is in another crate")]
pub(crate) struct Reference {
    pub(crate) id: CauseId,
    pub(crate) page: &'static str,
    pub(crate) exits: &'static [&'static str],
}

/// Defines [`CauseId`]. An entry has its meaning, its repair and a page of the manual. It can also
/// have groups, the cause that etcd's log shows in its place, and the errors with which etcd exits.
/// `docs/reference/causes.md` has its other messages and its usual reasons.
macro_rules! catalog {
    ($($name:ident {
        meaning: $meaning:expr,
        repair: $repair:expr,
        page: $page:expr,
        $(groups: [$($group:ident),*],)?
        $(logged_as: $logged:ident,)?
        $(exits: [$($exit:expr),*],)?
    })*) => {
        /// A cause. Its name in kebab case is a stable identifier, and its order is its rank.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize)]
        #[serde(rename_all = "kebab-case")]
        pub(crate) enum CauseId { $($name),* }

        impl CauseId {
            pub(crate) fn entry(self) -> super::entry::Entry {
                match self {
                    $(Self::$name => super::entry::Entry {
                        meaning: $meaning,
                        repair: $repair,
                        groups: &[$($(super::CauseGroup::$group),*)?],
                        logged_as: None$(.or(Some(Self::$logged)))?,
                    }),*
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
        self.entry().logged_as.unwrap_or(self)
    }

    pub(crate) fn is_in(self, group: CauseGroup) -> bool {
        self.entry().groups.contains(&group)
    }
}
