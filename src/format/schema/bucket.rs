//! The names of etcd's buckets.

use super::keys;

/// One of the ten buckets that etcd creates at startup. The variants are in name order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Bucket {
    Alarm,
    Auth,
    AuthRoles,
    AuthUsers,
    Cluster,
    Key,
    Lease,
    Members,
    MembersRemoved,
    Meta,
}

impl Bucket {
    pub const ALL: [Self; 10] = [
        Self::Alarm,
        Self::Auth,
        Self::AuthRoles,
        Self::AuthUsers,
        Self::Cluster,
        Self::Key,
        Self::Lease,
        Self::Members,
        Self::MembersRemoved,
        Self::Meta,
    ];

    /// Returns the bucket's name in the database.
    pub fn name(self) -> &'static str {
        match self {
            Self::Alarm => "alarm",
            Self::Auth => "auth",
            Self::AuthRoles => "authRoles",
            Self::AuthUsers => "authUsers",
            Self::Cluster => "cluster",
            Self::Key => "key",
            Self::Lease => "lease",
            Self::Members => "members",
            Self::MembersRemoved => "members_removed",
            Self::Meta => "meta",
        }
    }

    /// Returns the bucket with this name, or `None` if etcd has no such bucket.
    pub fn named(name: &[u8]) -> Option<Self> {
        Self::ALL.into_iter().find(|bucket| bucket.name().as_bytes() == name)
    }

    /// Returns whether the database hash of etcd 3.6 and 3.7 excludes this row.
    ///
    /// `Maintenance.Hash` and `etcd-dump-db hash` skip the rows that differ between healthy
    /// members.
    pub fn unhashed(bucket: &[u8], key: &[u8]) -> bool {
        bucket == Self::Meta.name().as_bytes()
            && matches!(key, keys::CONSISTENT_INDEX | keys::TERM | keys::STORAGE_VERSION)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn buckets_are_sorted_and_found_by_name() {
        assert!(Bucket::ALL.is_sorted_by_key(|bucket| bucket.name()));
        for bucket in Bucket::ALL {
            assert_eq!(Bucket::named(bucket.name().as_bytes()), Some(bucket));
        }
        assert_eq!(Bucket::named(b"keys"), None);
    }
}
