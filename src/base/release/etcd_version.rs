//! The version for which a doctor judges a member or a cluster.

use std::fmt;

use serde::{Serialize, Serializer};

use super::{READABLE, RELEASED, Version};

/// A minor version, with its patch number if that is known. It displays without the patch number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct EtcdVersion {
    major: i64,
    minor: i64,
    /// The files record no patch number, so it comes from the user, an image or a log.
    patch: Option<i64>,
}

impl EtcdVersion {
    /// The version for data that records none.
    pub(crate) const ASSUMED: Self = Self::new(3, RELEASED.newest);

    pub(crate) const fn new(major: i64, minor: i64) -> Self {
        Self { major, minor, patch: None }
    }

    /// Parses a supported version: `3.6`, `3.6.14` or `v3.6.14`.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let version = Version::parse_release(text)?;
        let patch = (text.split('.').count() > 2).then_some(version.patch);
        Some(Self { patch, ..Self::of(&version)? })
    }

    /// Returns the exact release, if it is known.
    pub(crate) fn release(self) -> Option<Version> {
        Some(Version::new(self.major, self.minor, self.patch?))
    }

    pub(crate) fn of(version: &Version) -> Option<Self> {
        READABLE.contains(version).then_some(Self::new(version.major, version.minor))
    }

    /// Returns the next minor version, if it is supported.
    pub(crate) fn next(self) -> Option<Self> {
        Self::of(&Version::new(self.major, self.minor + 1, 0))
    }

    pub(crate) fn minor(self) -> i64 {
        self.minor
    }

    pub(crate) fn patch(self) -> Option<i64> {
        self.patch
    }
}

impl fmt::Display for EtcdVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.major, self.minor)
    }
}

impl Serialize for EtcdVersion {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// Returns the first minor version of etcd 3 that an upgrade from `from` to `to` would skip.
pub(crate) fn skipped_minor(from: i64, to: i64) -> Option<i64> {
    from.checked_add(1).filter(|next| *next < to)
}
