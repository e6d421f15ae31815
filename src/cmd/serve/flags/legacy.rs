//! Flags of etcd 3.4 to 3.6 that 3.7 renamed or removed.
//!
//! `ekd` serves the data directories of those versions, so it also takes their command lines.

use super::table::{Flag, Kind, Support, flag};
use super::values::Values;
use crate::cmd::compat::go_flags;

/// Flags that only lost their `experimental-` prefix.
const GRADUATED: [&str; 19] = [
    "backend-bbolt-freelist-type",
    "bootstrap-defrag-threshold-megabytes",
    "compact-hash-check-time",
    "compaction-batch-limit",
    "compaction-sleep-interval",
    "corrupt-check-time",
    "distributed-tracing-address",
    "distributed-tracing-instance-id",
    "distributed-tracing-sampling-rate",
    "distributed-tracing-service-name",
    "downgrade-check-time",
    "enable-distributed-tracing",
    "max-learners",
    "memory-mlock",
    "peer-skip-client-san-verification",
    "snapshot-catchup-entries",
    "warning-apply-duration",
    "warning-unary-request-duration",
    "watch-progress-notify-interval",
];

/// What became of an old flag.
#[derive(Clone, Copy)]
pub(crate) enum Legacy {
    Renamed(&'static Flag),
    Gate(&'static str),
    /// `--debug`, now `--log-level=debug`.
    Debug,
    /// `--enable-v2`.
    V2,
    Removed(Kind),
    /// Needs other members, unless it has this value.
    Clustered(&'static str),
}

pub(crate) fn find(name: &str) -> Option<Legacy> {
    Some(match name {
        "experimental-compact-hash-check-enabled" => Legacy::Gate("CompactHashCheck"),
        "experimental-enable-lease-checkpoint" => Legacy::Gate("LeaseCheckpoint"),
        "experimental-initial-corrupt-check" => Legacy::Gate("InitialCorruptCheck"),
        "experimental-set-member-localaddr" => Legacy::Gate("SetMemberLocalAddr"),
        "experimental-stop-grpc-service-on-defrag" => Legacy::Gate("StopGRPCServiceOnDefrag"),
        "experimental-txn-mode-write-with-shared-buffer" => {
            Legacy::Gate("TxnModeWriteWithSharedBuffer")
        }
        "debug" => Legacy::Debug,
        "enable-v2" => Legacy::V2,
        "log-output" => Legacy::Renamed(flag("log-outputs")?),
        "discovery" => Legacy::Clustered(""),
        "proxy" => Legacy::Clustered("off"),
        "experimental-enable-lease-checkpoint-persist" | "next-cluster-version-compatible" => {
            Legacy::Removed(Kind::Bool)
        }
        "discovery-proxy"
        | "experimental-enable-v2v3"
        | "experimental-wait-cluster-ready-timeout"
        | "log-package-levels"
        | "proxy-dial-timeout"
        | "proxy-failure-wait"
        | "proxy-read-timeout"
        | "proxy-refresh-interval"
        | "proxy-write-timeout" => Legacy::Removed(Kind::Text),
        _ => {
            let name =
                name.strip_prefix("experimental-").filter(|name| GRADUATED.contains(name))?;
            Legacy::Renamed(flag(name)?)
        }
    })
}

/// Returns whether etcd 3.5 and older lack this flag of the table.
pub(crate) fn is_new_in_3_6(name: &str) -> bool {
    match name {
        "backend-bbolt-freelist-type"
        | "discovery-fallback"
        | "discovery-srv"
        | "discovery-srv-name" => false,
        "feature-gates" | "log-format" => true,
        _ => GRADUATED.contains(&name) || name.starts_with("discovery-"),
    }
}

impl Legacy {
    pub(crate) fn kind(self) -> Kind {
        match self {
            Self::Renamed(flag) => flag.kind,
            Self::Gate(_) | Self::Debug | Self::V2 => Kind::Bool,
            Self::Removed(kind) => kind,
            Self::Clustered(_) => Kind::Text,
        }
    }

    /// Applies `value`, which `source` set. Call this after all current flags, since they win.
    pub(crate) fn apply(
        self,
        values: &mut Values,
        source: &str,
        value: &str,
    ) -> Result<(), String> {
        let enabled = || go_flags::boolean(value.as_bytes());
        match self {
            Self::Renamed(Flag { name, .. }) if values.is_set(name) => {
                values.warn(format!("{source} is ignored because --{name} is also set"));
            }
            // These can fail the start, which a variable or a key that etcd 3.7 ignores must not do.
            Self::Renamed(Flag { name: name @ ("memory-mlock" | "log-outputs"), .. })
                if !source.starts_with("--") =>
            {
                return Err(format!("the setting is now named {name}"));
            }
            Self::Renamed(flag) if flag.support != Support::NoEffect => {
                values.set(flag, value)?;
                values.notes.push(format!("{source} is applied as --{}", flag.name));
            }
            Self::Gate(gate) => {
                let gate = format!("{gate}={}", enabled()?);
                // The last mention of a gate wins.
                values.put("feature-gates", &format!("{gate},{}", values.text("feature-gates")));
                values.notes.push(format!("{source} is applied as --feature-gates={gate}"));
            }
            Self::Debug if enabled()? && !values.is_set("log-level") => {
                values.put("log-level", "debug");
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
        let values = Values::from_line(
            "--experimental-compaction-batch-limit 7 --experimental-enable-lease-checkpoint --debug --proxy=off --enable-v2=false",
        );
        assert_eq!(values.int("compaction-batch-limit"), 7);
        assert_eq!(values.gates(), [("LeaseCheckpoint", true)]);
        assert_eq!(values.text("log-level"), "debug");
        assert_eq!(values.warnings, [""; 0]);
    }

    #[test]
    fn flags_that_the_upgrade_check_rejects_are_known() {
        for name in crate::doctor::upgrade::removed_flag_names() {
            assert!(find(name).is_some() && flag(name).is_none(), "{name}");
        }
    }

    #[test]
    fn current_flag_wins_in_either_order() {
        for line in [
            "--experimental-max-learners=2 --max-learners=3",
            "--max-learners=3 --experimental-max-learners=2",
        ] {
            let values = Values::from_line(line);
            assert_eq!(values.int("max-learners"), 3);
            let warning =
                "--experimental-max-learners is ignored because --max-learners is also set";
            assert_eq!(values.warnings, [warning]);
        }
    }
}
