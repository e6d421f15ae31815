//! Flags of etcd 3.4 to 3.6 that 3.7 renamed or removed.
//!
//! `ekd` serves the data directories of those versions, so it also takes their command lines.

use super::rules::LOG_LEVELS;
use super::table::{Flag, FlagKind, FlagSupport};
use super::values::FlagValues;
use crate::base::go;

/// Flags that only lost their `experimental-` prefix, in etcd 3.6.
const GRADUATED: [Flag; 18] = [
    Flag::BootstrapDefragThresholdMegabytes,
    Flag::CompactHashCheckTime,
    Flag::CompactionBatchLimit,
    Flag::CompactionSleepInterval,
    Flag::CorruptCheckTime,
    Flag::DistributedTracingAddress,
    Flag::DistributedTracingInstanceId,
    Flag::DistributedTracingSamplingRate,
    Flag::DistributedTracingServiceName,
    Flag::DowngradeCheckTime,
    Flag::EnableDistributedTracing,
    Flag::MaxLearners,
    Flag::MemoryMlock,
    Flag::PeerSkipClientSanVerification,
    Flag::SnapshotCatchupEntries,
    Flag::WarningApplyDuration,
    Flag::WarningUnaryRequestDuration,
    Flag::WatchProgressNotifyInterval,
];

/// What became of an old flag.
#[derive(Clone, Copy)]
pub(crate) enum Legacy {
    Renamed(Flag),
    Gate(&'static str),
    /// `--debug`, now `--log-level=debug`.
    Debug,
    /// `--enable-v2`.
    V2,
    Removed(FlagKind),
    /// Needs other members, unless it has this value.
    Clustered(&'static str),
}

/// The values that a minor version began to reject, although their flags remain.
const REMOVED_VALUES: [(&str, i64); 3] =
    [("logger=capnslog", 5), ("discovery-fallback=proxy", 6), ("v2-deprecation=not-yet", 6)];

/// The flags of etcd 3.7 that 3.8 rejects. `ekd` still has them.
const REMOVED_IN_3_8: [&str; 2] = [Flag::MaxSnapshots.name(), Flag::V2Deprecation.name()];

pub(crate) fn find(name: &str) -> Option<Legacy> {
    history(name).map(|(_, legacy)| legacy)
}

/// Returns `NAME` or `NAME=VALUE` if etcd 3.`minor` no longer accepts a flag or this value of it.
pub(crate) fn removed_by<'a>(minor: i64, name: &'a str, value: &str) -> Option<&'a str> {
    if minor >= 8 && REMOVED_IN_3_8.contains(&name) {
        return Some(name);
    }
    removal(name, value).filter(|(since, _)| *since <= minor).map(|(_, flag)| flag)
}

/// Returns the version up to 3.7 that removed a flag or this value of it, and `NAME` or `NAME=VALUE`.
pub(crate) fn removal<'a>(name: &'a str, value: &str) -> Option<(i64, &'a str)> {
    let minor = history(name).map(|(minor, _)| minor);
    // etcd 3.7 has no experimental flag at all.
    if let Some(minor) = minor.or(name.starts_with("experimental-").then_some(7)) {
        return Some((minor, name));
    }
    let found = REMOVED_VALUES.iter().find(|(pair, _)| pair.split_once('=') == Some((name, value)));
    found.map(|&(pair, minor)| (minor, pair))
}

/// Returns the minor version that removed a flag, and what became of the flag.
fn history(name: &str) -> Option<(i64, Legacy)> {
    use Legacy::{Clustered, Gate, Removed, Renamed};
    Some(match name {
        "debug" => (5, Legacy::Debug),
        "experimental-backend-bbolt-freelist-type" => (5, Renamed(Flag::BackendBboltFreelistType)),
        "log-output" => (5, Renamed(Flag::LogOutputs)),
        "log-package-levels" => (5, Removed(FlagKind::Text)),
        "next-cluster-version-compatible" => (5, Removed(FlagKind::Bool)),
        "enable-v2" => (6, Legacy::V2),
        "proxy" => (6, Clustered("off")),
        "experimental-enable-v2v3"
        | "proxy-dial-timeout"
        | "proxy-failure-wait"
        | "proxy-read-timeout"
        | "proxy-refresh-interval"
        | "proxy-write-timeout" => (6, Removed(FlagKind::Text)),
        "discovery" => (7, Clustered("")),
        "discovery-proxy" | "experimental-wait-cluster-ready-timeout" => {
            (7, Removed(FlagKind::Text))
        }
        "experimental-compact-hash-check-enabled" => (7, Gate("CompactHashCheck")),
        "experimental-enable-lease-checkpoint" => (7, Gate("LeaseCheckpoint")),
        "experimental-enable-lease-checkpoint-persist" => (7, Removed(FlagKind::Bool)),
        "experimental-initial-corrupt-check" => (7, Gate("InitialCorruptCheck")),
        "experimental-set-member-localaddr" => (7, Gate("SetMemberLocalAddr")),
        "experimental-stop-grpc-service-on-defrag" => (7, Gate("StopGRPCServiceOnDefrag")),
        "experimental-txn-mode-write-with-shared-buffer" => {
            (7, Gate("TxnModeWriteWithSharedBuffer"))
        }
        _ => {
            let flag = Flag::from_name(name.strip_prefix("experimental-")?)?;
            if !GRADUATED.contains(&flag) {
                return None;
            }
            (7, Renamed(flag))
        }
    })
}

/// Returns the minor and patch version from which every release has this flag. An older release
/// may ignore its variable and its YAML key. Some keys came later than their flags, so `file_keys`
/// has its own releases for them.
pub(crate) fn first_release(flag: Flag) -> (i64, i64) {
    if is_new_in_3_6(flag) {
        return (6, 0);
    }
    match flag {
        Flag::TlsMinVersion | Flag::TlsMaxVersion | Flag::ListenClientHttpUrls => (5, 8),
        Flag::MaxConcurrentStreams => (5, 5),
        Flag::BackendBboltFreelistType
        | Flag::EnableLogRotation
        | Flag::LogRotationConfigJson
        | Flag::RaftReadTimeout
        | Flag::RaftWriteTimeout
        | Flag::SelfSignedCertValidity
        | Flag::SocketReuseAddress
        | Flag::SocketReusePort
        | Flag::V2Deprecation => (5, 0),
        _ => (0, 0),
    }
}

/// Recognizes a `--log-level` that only newer versions accept, such as `warning` or `INFO`.
/// Returns the first minor version that accepts it, and the spelling that works in every version.
pub(crate) fn newer_log_level(level: &str) -> Option<(i64, &'static str)> {
    match level.to_lowercase().as_str() {
        "" => Some((5, "info")),
        "warning" => Some((7, "warn")),
        lowercase => LOG_LEVELS
            .into_iter()
            .find(|name| *name == lowercase && *name != level)
            .map(|name| (5, name)),
    }
}

/// Returns whether etcd 3.5 and older lack this flag.
pub(crate) fn is_new_in_3_6(flag: Flag) -> bool {
    match flag {
        Flag::DiscoveryFallback | Flag::DiscoverySrv | Flag::DiscoverySrvName => false,
        Flag::FeatureGates | Flag::LogFormat => true,
        _ => GRADUATED.contains(&flag) || flag.name().starts_with("discovery-"),
    }
}

impl Legacy {
    pub(crate) fn kind(self) -> FlagKind {
        match self {
            Self::Renamed(flag) => flag.kind(),
            Self::Gate(_) | Self::Debug | Self::V2 => FlagKind::Bool,
            Self::Removed(kind) => kind,
            Self::Clustered(_) => FlagKind::Text,
        }
    }

    /// Applies `value`, which `source` set. Call this after all current flags, since they win.
    pub(crate) fn apply(
        self,
        values: &mut FlagValues,
        source: &str,
        value: &str,
    ) -> Result<(), String> {
        let enabled = || go::flags::boolean(value.as_bytes());
        match self {
            Self::Renamed(flag) if values.is_set(flag) => {
                values.warn(format!("{source} is ignored because --{flag} is also set"));
            }
            // Apply these only from a flag. They can fail the start, which a variable or a key that
            // etcd 3.7 ignores must not do.
            Self::Renamed(flag @ (Flag::MemoryMlock | Flag::LogOutputs))
                if !source.starts_with("--") =>
            {
                return Err(format!("the setting is now named {flag}"));
            }
            Self::Renamed(flag) if flag.support() != FlagSupport::NoEffect => {
                values.set(flag, value)?;
                values.notes.push(format!("{source} is applied as --{flag}"));
            }
            Self::Gate(gate) => {
                let gate = format!("{gate}={}", enabled()?);
                // Put this gate first, so that a later mention in `--feature-gates` overrides it.
                values.put(
                    Flag::FeatureGates,
                    &format!("{gate},{}", values.text(Flag::FeatureGates)),
                );
                values.notes.push(format!("{source} is applied as --feature-gates={gate}"));
            }
            Self::Debug if enabled()? && !values.is_set(Flag::LogLevel) => {
                values.put(Flag::LogLevel, "debug");
            }
            Self::V2 if enabled()? => {
                values.warn(format!("{source} is ignored: ekd serves only the v3 API"));
            }
            Self::Clustered(off) if value != off => {
                return Err("ekd runs a single node and cannot join or proxy a cluster".to_owned());
            }
            _ => values.notes.push(format!("{source} was removed from etcd and has no effect")),
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn old_flags_set_their_successors() {
        for name in GRADUATED {
            assert!(find(&format!("experimental-{name}")).is_some(), "{name}");
        }
        let values = FlagValues::from_line(
            "--experimental-compaction-batch-limit 7 --experimental-enable-lease-checkpoint --debug --proxy=off --enable-v2=false",
        );
        assert_eq!(values.int(Flag::CompactionBatchLimit), 7);
        assert_eq!(values.gates(), [("LeaseCheckpoint", true)]);
        assert_eq!(values.text(Flag::LogLevel), "debug");
        assert_eq!(values.warnings, [""; 0]);
    }

    #[test]
    fn current_flag_wins_in_either_order() {
        for line in [
            "--experimental-max-learners=2 --max-learners=3",
            "--max-learners=3 --experimental-max-learners=2",
        ] {
            let values = FlagValues::from_line(line);
            assert_eq!(values.int(Flag::MaxLearners), 3);
            let warning =
                "--experimental-max-learners is ignored because --max-learners is also set";
            assert_eq!(values.warnings, [warning]);
        }
    }
}
