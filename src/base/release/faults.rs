//! The etcd releases that can lose data or ignore permissions.
//!
//! The facts come from etcd's changelogs and security advisories.

use super::Version;
use super::patches::{AUTHORIZATION_FIXES, PRODUCTION_MINIMUMS, Patches};

/// Each fault, with the first release of each minor version that fixes it. Older fixes come first.
const FAULTS: [(&str, &[(i64, i64)]); 13] = [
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
    ("a power loss can drop a snapshot that a member has received", &[(5, 35), (6, 15), (7, 2)]),
    ("--force-new-cluster can leave a member unable to start", &[(5, 36), (6, 17), (7, 4)]),
    ("a power loss after a defragmentation can drop writes", &[(5, 37), (6, 18), (7, 5)]),
];

/// Returns the release to upgrade to, if `version` has a known authorization bypass.
pub(crate) fn authorization_fix(version: &Version) -> Option<Version> {
    AUTHORIZATION_FIXES.nearest_after(version)
}

/// Describes the faults of `version` that a later patch release fixes, oldest fix first.
pub(crate) fn later_fixes(version: &Version) -> impl Iterator<Item = String> {
    FAULTS.iter().filter_map(|(fault, fixes)| {
        Some(format!("{fault} (fixed in {})", Patches(fixes).after(version)?))
    })
}

/// Explains why etcd advises against `version` in production, if it does.
pub(crate) fn production_warning(version: &Version) -> Option<String> {
    let minimum = PRODUCTION_MINIMUMS.nearest_after(version)?;
    let reason = match PRODUCTION_MINIMUMS.after(version) {
        None => "it no longer gets fixes for data loss".to_owned(),
        Some(_) => later_fixes(version).next()?,
    };
    Some(format!("{version} is below etcd's production minimum of {minimum}: {reason}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn authorization_fix_is_the_nearest_release() {
        let fix = |text| Some(authorization_fix(&Version::parse(text)?)?.to_string());
        assert_eq!(
            ["3.4.23", "3.5.36", "3.6.17", "3.7.4"].map(|it| fix(it).unwrap()),
            ["3.5.37", "3.5.37", "3.6.18", "3.7.5"]
        );
        assert_eq!(["3.5.37", "3.6.18", "3.7.5", "3.8.0"].map(fix), [None, None, None, None]);
    }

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
