//! The versions that the server reports and stores.

use crate::format::schema::Version;
use crate::pb::write::Release;

/// The etcd version that the server reports. Clients use it to detect features.
pub(crate) const VERSION: &str = crate::base::release::NEWEST;

/// Returns the cluster version of a data directory in the format of `release`.
pub(crate) fn version_of(release: Release) -> Version {
    Version::new(3, release.minor(), 0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::release::WRITABLE;

    #[test]
    fn every_writable_version_has_an_encoding() {
        assert!(Release::ALL.map(Release::minor).into_iter().eq(WRITABLE.oldest..=WRITABLE.newest));
    }
}
