//! The versions that the server reports and stores.

use crate::pb::write::Release;
use crate::schema::Version;

/// The etcd version that the server reports. Clients use it to detect features.
pub const VERSION: &str = "3.7.1";

/// Returns the cluster version of a data directory in the format of `release`.
pub(crate) fn version_of(release: Release) -> Version {
    Version::new(3, release.minor(), 0)
}
