//! The etcd releases that can lose or corrupt data. The facts come from etcd's changelogs.

use crate::schema::Version;

/// The oldest releases that etcd recommends for production, as minor and patch versions of etcd 3.
const PRODUCTION_MINIMUMS: [(i64, i64); 2] = [(4, 22), (5, 6)];

/// Each fault, with the first release of each minor version that fixes it. Older fixes come first.
const FAULTS: [(&str, &[(i64, i64)]); 10] = [
    ("defragmentation can corrupt data", &[(4, 4)]),
    ("an unsaved consistent index can corrupt data", &[(4, 8)]),
    ("a crash under load can drop committed writes", &[(5, 3)]),
    ("a crash of a single-member cluster can lose an acknowledged write", &[(4, 21), (5, 5)]),
    ("with authentication, a member can diverge after it receives a snapshot", &[(4, 22), (5, 6)]),
    ("a crash during defragmentation can make revisions diverge", &[(5, 6)]),
    ("a former leader can revoke live leases", &[(4, 31), (5, 13)]),
    ("a crash during compaction can lower the revision", &[(4, 32), (5, 14)]),
    ("a transaction can apply partly", &[(5, 17)]),
    ("defragmenting while a snapshot arrives can corrupt data", &[(4, 38), (5, 23), (6, 5)]),
];

/// Describes the faults of `version` that a later patch release fixes, oldest fix first.
pub(super) fn later_fixes(version: &Version) -> impl Iterator<Item = String> {
    FAULTS.iter().filter_map(|(fault, fixes)| {
        let (minor, patch) = patch_after(version, fixes)?;
        Some(format!("{fault} (fixed in 3.{minor}.{patch})"))
    })
}

/// Explains why etcd advises against `version` in production, if it does.
pub(super) fn production_warning(version: &Version) -> Option<String> {
    let oldest = PRODUCTION_MINIMUMS[0];
    let ((minor, patch), reason) = match (version.major, version.minor) < (3, oldest.0) {
        true => (oldest, "it no longer gets fixes for data loss".to_owned()),
        false => (patch_after(version, &PRODUCTION_MINIMUMS)?, later_fixes(version).next()?),
    };
    Some(format!("{version} is below etcd's production minimum of 3.{minor}.{patch}: {reason}"))
}

/// Returns the one of `releases` that is a later patch of `version`.
fn patch_after(version: &Version, releases: &[(i64, i64)]) -> Option<(i64, i64)> {
    releases.iter().copied().find(|(minor, patch)| {
        (version.major, version.minor) == (3, *minor) && version.patch < *patch
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_releases_below_the_minimum_get_a_warning() {
        let warning = |text| production_warning(&Version::parse(text).unwrap());
        for (version, fix) in [("3.4.21", "3.4.22"), ("3.5.2", "3.5.3"), ("3.5.5", "3.5.6")] {
            assert!(warning(version).unwrap().ends_with(&format!("(fixed in {fix})")));
        }
        assert!(warning("3.3.27").unwrap().contains("minimum of 3.4.22"));
        assert_eq!(["3.4.22", "3.5.6", "3.6.0", "4.0.0"].map(warning), [None, None, None, None]);
    }
}
