//! The patch releases that changed a behavior on which etcdkit depends.

use super::Version;

/// Progress notifications no longer overtake earlier events, or fail to arrive.
pub(crate) const ORDERED_PROGRESS: Patches = Patches(&[(4, 31), (5, 13)]);
/// A compaction keeps a deletion at its own revision, so a watch from there reports it.
pub(crate) const KEPT_TOMBSTONES: Patches = Patches(&[(4, 34), (5, 16)]);

/// `--next-cluster-version-compatible` lets etcd 3.4 start on the data of 3.5.
pub(crate) const STARTS_ON_NEXT_VERSION: Patches = Patches(&[(4, 32)]);

/// etcd 3.7 skips the v2 entries for member attributes and the version. Before, it panics on them.
pub(crate) const SKIPS_V2_METADATA: Patches = Patches(&[(7, 4)]);

/// A snapshot works after the database file was deleted. These are the oldest releases that were tested.
pub(crate) const SNAPSHOT_OF_DELETED_FILE: Patches = Patches(&[(5, 33), (6, 14)]);

/// `member update` no longer lists a learner as a voter.
pub(crate) const UPDATE_KEEPS_LEARNER: Patches = Patches(&[(5, 31), (6, 12)]);

/// A put in a transaction needs permission for its lease and for `prev_kv`.
pub(crate) const TXN_PUT_PERMISSIONS: Patches = Patches(&[(4, 44), (5, 30), (6, 11)]);
/// The operations of a nested transaction need permission.
pub(crate) const NESTED_TXN_PERMISSIONS: Patches = Patches(&[(4, 42), (5, 28), (6, 9)]);
/// A permission must cover at least one key.
pub(crate) const NONEMPTY_PERMISSIONS: Patches = Patches(&[(4, 25), (5, 8)]);
/// Root may revoke a lease with an outdated token.
pub(crate) const OUTDATED_ROOT_REVOKES: Patches = Patches(&[(4, 27), (5, 10)]);
/// The authorization bypasses that have a released fix are gone. The latest was an empty range end.
pub(super) const AUTHORIZATION_FIXES: Patches = Patches(&[(5, 37), (6, 18), (7, 5)]);

/// The oldest releases that etcd recommends for production.
pub(super) const PRODUCTION_MINIMUMS: Patches = Patches(&[(4, 22), (5, 6)]);
/// The oldest releases from which etcd's guides allow an upgrade to the next minor version.
pub(crate) const UPGRADE_MINIMUMS: Patches = Patches(&[(5, 32), (6, 11)]);

/// The first release of each minor version that has a change, as minor and patch, oldest first.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Patches(pub(super) &'static [(i64, i64)]);

impl Patches {
    /// Returns the patch number with which 3.`minor` got the change.
    pub(crate) fn of_minor(self, minor: i64) -> Option<i64> {
        self.0.iter().find(|release| release.0 == minor).map(|release| release.1)
    }

    /// Returns the later patch of `version` that brings the change, if `version` lacks it.
    pub(crate) fn after(self, version: &Version) -> Option<Version> {
        if version.major != 3 {
            return None;
        }
        let patch = self.of_minor(version.minor)?;
        (version.patch < patch).then(|| Version::new(3, version.minor, patch))
    }

    /// Like [`Patches::after`], but also covers the minor versions that never got the change.
    pub(crate) fn nearest_after(self, version: &Version) -> Option<Version> {
        match self.0.first() {
            Some(&(minor, patch)) if (version.major, version.minor) < (3, minor) => {
                Some(Version::new(3, minor, patch))
            }
            _ => self.after(version),
        }
    }
}
