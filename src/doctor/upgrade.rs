//! Checks the path of an upgrade, and a command line for removed flags.

use crate::base::release::patches::UPGRADE_MINIMUMS;
use crate::base::release::{EtcdVersion, UPGRADE_TARGETS, Version, skipped_minor};
use crate::deployment::EtcdCommandLine;
use crate::deployment::server_config::{Flag, legacy};

/// Why the v2 API stops an upgrade to 3.6 or later.
pub(super) const V2_API_DANGER: &str =
    "one request for /health writes a WAL entry that crashes etcd 3.6";
pub(super) const TURN_OFF_V2_API: &str = "Turn the v2 API off on every member that has it on, \
    which also cuts off any v2 client. Remove --enable-v2, ETCD_ENABLE_V2 or enable-v2 from the \
    settings, and restart those members on their current release, as `ekctl member restart` does.";

/// Parses the release that a cluster is to be upgraded to: `3.6`, `3.6.14` or `v3.6.14`.
pub(crate) fn parse_target(text: &str) -> Option<EtcdVersion> {
    EtcdVersion::of(&Version::parse_release(text).filter(|it| UPGRADE_TARGETS.contains(it))?)
}

/// Says what must happen before a member that runs `version` can move to `target`.
pub(super) fn obstacle(version: &str, target: EtcdVersion) -> Option<String> {
    let Some(version) = Version::parse(version) else {
        return Some("this is not the version of an etcd release".to_owned());
    };
    let minor = version.minor;
    if (version.major, minor) > (3, target.minor()) {
        return Some(format!("{target} is older, so this is a downgrade; see `ekctl downgrade`"));
    }
    if let Some(next) = skipped_minor(minor, target.minor()) {
        return Some(format!(
            "etcd upgrades by one minor version at a time; upgrade to 3.{next} first"
        ));
    }
    if minor >= target.minor() {
        return None;
    }
    let minimum = UPGRADE_MINIMUMS.after(&version)?;
    Some(format!("upgrade to {minimum} or a later 3.{minor} release first"))
}

/// What a member's command line shows. Its other flags can hold secrets, and are not kept.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Flags {
    /// The flags that the target release rejects.
    pub(super) removed: Vec<String>,
    /// etcd then ignores the other flags, and reads its settings from a file.
    pub(super) has_config_file: bool,
}

pub(super) fn find_flags(line: &EtcdCommandLine, target: EtcdVersion) -> Flags {
    // Skip a name with one of these characters, because no release had such a flag.
    let flags = line.flags().filter(|(name, _)| !name.contains(['_', '.']));
    let removed = flags.filter_map(|(name, value)| legacy::removed_by(target.minor(), name, value));
    Flags {
        removed: removed.map(|flag| format!("--{flag}")).collect(),
        has_config_file: line.has(Flag::ConfigFile.name()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn value_of_another_flag_is_not_a_flag() {
        let line = EtcdCommandLine::parse(&["--name".to_owned(), "--enable-v2".to_owned()]);
        assert_eq!(find_flags(&line, EtcdVersion::new(3, 6)), Flags::default());
    }

    #[test]
    fn only_removed_flags_are_kept() {
        let line = "--name a --auth-token=jwt,key=secret -enable-v2=false --v2-deprecation not-yet \
                    --logger zap --proxy-failure-wait=5 --experimental-initial-corrupt-check \
                    --discovery=https://secret --discovery-srv x --proxy-p@ss";
        let args: Vec<_> = line.split(' ').map(str::to_owned).collect();
        let line = EtcdCommandLine::parse(&args);
        let removed = |target| find_flags(&line, parse_target(target).unwrap()).removed.join(" ");
        let by_3_6 = "--enable-v2 --v2-deprecation=not-yet --proxy-failure-wait";
        assert_eq!(removed("3.5"), "");
        assert_eq!(removed("v3.6.14"), by_3_6);
        assert_eq!(
            removed("3.7"),
            format!("{by_3_6} --experimental-initial-corrupt-check --discovery")
        );
        assert_eq!(["3.9", "4.6", "3"].map(parse_target), [None, None, None]);
    }
}
