//! etcd's upgrade paths, and the check of a command line for removed flags.
//!
//! The minimum patch releases come from etcd's upgrade guides.

use std::fmt;

use crate::schema::Version;
use crate::server_config::legacy;

/// Returns the first minor version of etcd 3 that an upgrade from `from` to `to` would skip.
pub(super) fn skipped_minor(from: i64, to: i64) -> Option<i64> {
    from.checked_add(1).filter(|next| *next < to)
}

/// A minor release of etcd 3 that a cluster can be upgraded to.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Release {
    minor: i64,
    /// The oldest patch release of the previous minor version that may be upgraded to this one.
    min_patch: i64,
}

const RELEASES: [Release; 3] = [
    Release { minor: 5, min_patch: 0 },
    Release { minor: 6, min_patch: 32 },
    Release { minor: 7, min_patch: 11 },
];

impl Release {
    /// Parses `3.6`, `3.6.14` or `v3.6.14`.
    pub(crate) fn parse(text: &str) -> Option<&'static Self> {
        let version = Version::parse_release(text)?;
        RELEASES.iter().find(|release| (3, release.minor) == (version.major, version.minor))
    }

    /// Returns the newest known release up to a minor version.
    pub(super) fn up_to(minor: i64) -> Option<&'static Self> {
        RELEASES.iter().rfind(|release| release.minor <= minor)
    }

    /// Says what must happen before a member that runs `version` can move to this release.
    pub(super) fn obstacle(&self, version: &str) -> Option<String> {
        let Some(Version { major, minor, patch, .. }) = Version::parse(version) else {
            return Some("this is not the version of an etcd release".to_owned());
        };
        if (major, minor) > (3, self.minor) {
            return Some(format!("{self} is older, so this is a downgrade; see `ekctl downgrade`"));
        }
        if let Some(next) = skipped_minor(minor, self.minor) {
            return Some(format!(
                "etcd upgrades by one minor version at a time; upgrade to 3.{next} first"
            ));
        }
        (minor < self.minor && patch < self.min_patch).then(|| {
            format!("upgrade to 3.{minor}.{} or a later 3.{minor} release first", self.min_patch)
        })
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "3.{}", self.minor)
    }
}

/// What a member's command line shows. Its other flags can hold secrets, and are not kept.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Flags {
    /// The flags that the target release rejects.
    pub(super) removed: Vec<String>,
    /// etcd then ignores the other flags, and reads its settings from a file.
    pub(super) has_config_file: bool,
}

/// Checks the arguments of a command line, without the program name.
pub(super) fn find_flags(args: &[String], target: &Release) -> Flags {
    let mut flags = Flags::default();
    for (at, arg) in args.iter().enumerate() {
        let Some(flag) = arg.strip_prefix("--").or_else(|| arg.strip_prefix('-')) else { continue };
        let next = args.get(at + 1).map_or("", String::as_str);
        let (name, value) = flag.split_once('=').unwrap_or((flag, next));
        if !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-') {
            continue;
        }
        flags.has_config_file |= name == "config-file";
        let removal = legacy::removal(name, value).filter(|(minor, _)| *minor <= target.minor);
        flags.removed.extend(removal.map(|(_, flag)| format!("--{flag}")));
    }
    flags
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_removed_flags_are_kept() {
        let line = "--name a --auth-token=jwt,key=secret -enable-v2=false --v2-deprecation not-yet \
                    --logger zap --proxy-failure-wait=5 --experimental-initial-corrupt-check \
                    --discovery=https://secret --discovery-srv x --proxy-p@ss";
        let args: Vec<_> = line.split(' ').map(str::to_owned).collect();
        let removed = |target| find_flags(&args, Release::parse(target).unwrap()).removed.join(" ");
        let by_3_6 = "--enable-v2 --v2-deprecation=not-yet --proxy-failure-wait";
        assert_eq!(removed("3.5"), "");
        assert_eq!(removed("v3.6.14"), by_3_6);
        assert_eq!(
            removed("3.7"),
            format!("{by_3_6} --experimental-initial-corrupt-check --discovery")
        );
        assert_eq!(["3.8", "4.6", "3"].map(Release::parse), [None, None, None]);
    }
}
