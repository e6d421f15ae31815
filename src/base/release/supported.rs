//! The minor versions of etcd that each tool supports.

use std::fmt;

use super::Version;

/// The newest release. The tools report it as their etcd version.
pub(crate) const NEWEST: &str = "3.7.1";
/// The minor version of [`NEWEST`], as text and as a number.
pub(crate) const API_VERSION: &str = "3.7";
const NEWEST_MINOR: i64 = 7;

/// The published releases.
pub(crate) const RELEASED: Minors = Minors { oldest: 4, newest: NEWEST_MINOR };
/// The versions that the tools read, diagnose and start. A development build has the next version.
pub(crate) const READABLE: Minors = Minors { newest: NEWEST_MINOR + 1, ..RELEASED };
/// The formats in which `ekd` and a restore write. Each has a variant in `pb::write::Release`.
pub(crate) const WRITABLE: Minors = Minors { oldest: 4, newest: 7 };
/// The storage versions between which `ekutl migrate` converts.
pub(crate) const MIGRATABLE: Minors = Minors { oldest: 5, ..RELEASED };
/// The releases to which `ekctl doctor` checks an upgrade.
pub(crate) const UPGRADE_TARGETS: Minors = Minors { oldest: READABLE.oldest + 1, ..READABLE };

/// An inclusive range of minor versions of etcd 3. It displays as "3.4 to 3.7".
#[derive(Debug, Clone, Copy)]
pub(crate) struct Minors {
    pub(crate) oldest: i64,
    pub(crate) newest: i64,
}

impl Minors {
    pub(crate) fn contains(self, version: &Version) -> bool {
        version.major == 3 && (self.oldest..=self.newest).contains(&version.minor)
    }

    pub(crate) fn names(self) -> Vec<String> {
        (self.oldest..=self.newest).map(|minor| format!("3.{minor}")).collect()
    }

    /// Lists the versions as in "3.5, 3.6 or 3.7".
    pub(crate) fn alternatives(self) -> String {
        let older = Self { newest: self.newest - 1, ..self };
        format!("{} or 3.{}", older.names().join(", "), self.newest)
    }
}

impl fmt::Display for Minors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "3.{} to 3.{}", self.oldest, self.newest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spellings_of_the_newest_release_agree() {
        assert_eq!(Version::parse(NEWEST).unwrap().minor, NEWEST_MINOR);
        assert_eq!(API_VERSION, format!("3.{NEWEST_MINOR}"));
    }
}
