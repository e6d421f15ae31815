//! The parser of the versions that etcd stores and reports, such as `3.6.0`.

use std::fmt;

use super::READABLE;

/// A semantic version, parsed as leniently as etcd parses it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Version {
    pub major: i64,
    pub minor: i64,
    pub patch: i64,
    /// The text after `-`, or empty if there is none.
    pub pre_release: String,
    /// The text after `+`, or empty if there is none.
    pub build: String,
}

/// How far the offline tools know a stored version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum VersionSupport {
    Known,
    /// A later release, whose files may differ in any way.
    Unknown,
    /// No release has this version, so the row is corrupt.
    Invalid,
}

impl Version {
    /// Classifies a cluster version.
    pub(crate) fn support(&self) -> VersionSupport {
        const NEWEST: i64 = READABLE.newest;
        match (self.major, self.minor) {
            (3, 0..=NEWEST) => VersionSupport::Known,
            // Treat a current minor version under another major version as damage, because one
            // changed byte gives such a version.
            (..3, _) | (_, ..0 | 4..=NEWEST) => VersionSupport::Invalid,
            _ => VersionSupport::Unknown,
        }
    }

    /// Classifies a storage version. etcd rejects one below 3.5.
    pub(crate) fn storage_support(&self) -> VersionSupport {
        if (self.major, self.minor) < (3, 5) { VersionSupport::Invalid } else { self.support() }
    }

    pub fn new(major: i64, minor: i64, patch: i64) -> Self {
        Self { major, minor, patch, pre_release: String::new(), build: String::new() }
    }

    /// Parses a version. Returns `None` if `text` is invalid.
    pub fn parse(text: &str) -> Option<Self> {
        let (text, build) = text.split_once('+').unwrap_or((text, ""));
        let (text, pre_release) = text.split_once('-').unwrap_or((text, ""));
        if !are_identifiers(build) || !are_identifiers(pre_release) {
            return None;
        }
        let mut parts = text.split('.').map(|part| part.parse().ok());
        let mut next = || parts.next().flatten();
        let (major, minor, patch) = (next()?, next()?, next()?);
        if parts.next().is_some() {
            return None;
        }
        let pre_release = pre_release.to_owned();
        let build = build.to_owned();
        Some(Self { major, minor, patch, pre_release, build })
    }

    /// Parses a release as users type it: `3.6`, `3.6.14` or `v3.6.14`.
    pub(crate) fn parse_release(text: &str) -> Option<Self> {
        let text = text.strip_prefix('v').unwrap_or(text);
        Self::parse(text).or_else(|| Self::parse(&format!("{text}.0")))
    }
}

impl fmt::Display for Version {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}.{}.{}", self.major, self.minor, self.patch)?;
        for (mark, part) in [('-', &self.pre_release), ('+', &self.build)] {
            if !part.is_empty() {
                write!(out, "{mark}{part}")?;
            }
        }
        Ok(())
    }
}

/// Returns whether `text` is a valid pre-release or build of a version. It can be empty.
fn are_identifiers(text: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
    text.is_empty() || text.split('.').all(|part| !part.is_empty() && part.bytes().all(is_allowed))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_round_trip() {
        for text in ["3.6.0", "3.8.0-alpha.0", "3.5.1+git", "3.5.1-rc.1+git-12"] {
            assert_eq!(Version::parse(text).unwrap().to_string(), text);
        }
        for text in ["03.6.0", "3.6.0-"] {
            assert_eq!(Version::parse(text), Some(Version::new(3, 6, 0)));
        }
    }

    #[test]
    fn later_versions_are_unknown_and_not_invalid() {
        let support = |text| Version::parse(text).unwrap().storage_support();
        assert_eq!(["3.5.0", "3.8.0"].map(support), [VersionSupport::Known; 2]);
        assert_eq!(["3.9.0", "3.14.0", "4.0.0"].map(support), [VersionSupport::Unknown; 3]);
        assert_eq!(["3.4.0", "2.9.0", "7.6.0"].map(support), [VersionSupport::Invalid; 3]);
    }

    #[test]
    fn invalid_versions_are_rejected() {
        for text in ["", "3.6", "3.6.0.1", "3.x.0", "v3.6.0", "3.6.0-a_b", "3..0"] {
            assert_eq!(Version::parse(text), None, "{text}");
        }
    }
}
