//! The `ekctl` commands that `ekctl doctor` and `ekutl doctor` recommend.

use std::fmt;
use std::path::{Path, PathBuf};

use crate::base::excerpt::Url;
use crate::base::text::shell::{quote, quote_path};

/// An operation on a cluster. It displays as `ekctl` arguments, quoted for a shell.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Fix {
    /// A defragmentation with the optional steps before and after it.
    Reclaim {
        compact: bool,
        disarm: bool,
        /// The value of `--if`.
        condition: Option<String>,
    },
    DisarmAlarms,
    Backup {
        file: PathBuf,
    },
    /// Saves the keys of a member that cannot send a snapshot.
    Export {
        file: PathBuf,
    },
    MoveLeader {
        to: u64,
    },
    /// `member` is the member's ID if known, and otherwise its name. The ID is safer, because a
    /// rerun of the command then cannot remove a replacement member that has the same name.
    Remove {
        member: String,
        if_safe: bool,
    },
    /// Fails unless the other voters have a quorum without the member with this ID or name.
    CanStop {
        member: String,
    },
    AddLearner {
        name: String,
        peer_urls: Vec<Url>,
    },
    Promote {
        member: String,
    },
    UpdatePeerUrls {
        id: u64,
        peer_urls: Vec<Url>,
    },
    /// Fails unless the member with this ID answers.
    Identify {
        id: u64,
    },
    ListMembers,
    ShowStatus,
    /// Lists the prefixes whose live keys take the most space.
    ShowUsage,
    /// Lists the keys in which a member's files differ from the cluster.
    Compare {
        data: PathBuf,
    },
    /// Fails if a backup or a data directory has keys that the cluster lacks.
    FindMissing {
        data: PathBuf,
    },
    /// Waits for an answer, which a cluster also gives during an alarm.
    AwaitAnswer,
    AwaitMember {
        name: String,
    },
    AwaitHealth {
        whole_cluster: bool,
    },
    Diagnose,
    /// The last check of a plan, which compares hashes at any size. `revision` is the lowest one
    /// that it accepts, or 0 if that is unknown.
    Verify {
        revision: i64,
    },
}

impl Fix {
    /// Returns whether the command does no harm if it reaches the wrong etcd.
    pub(super) fn only_reports(&self) -> bool {
        matches!(
            self,
            Self::ListMembers
                | Self::ShowStatus
                | Self::ShowUsage
                | Self::AwaitAnswer
                | Self::AwaitMember { .. }
                | Self::AwaitHealth { .. }
                | Self::Diagnose
                | Self::Verify { .. }
        )
    }

    pub(super) fn saved_file(&self) -> Option<&Path> {
        match self {
            Self::Backup { file } | Self::Export { file } => Some(file),
            _ => None,
        }
    }

    /// Returns whether the command needs `--metrics-urls` if the client ports serve only gRPC.
    pub(crate) fn reads_metrics(&self) -> bool {
        matches!(
            self,
            Self::Remove { .. }
                | Self::Promote { .. }
                | Self::CanStop { .. }
                | Self::Reclaim { .. }
        )
    }

    pub(super) fn changes_membership(&self) -> bool {
        matches!(self, Self::Remove { .. } | Self::AddLearner { .. } | Self::UpdatePeerUrls { .. })
    }
}

/// The flags of a wait. The timeout exceeds the five minutes that the kubelet can take to restart a
/// Pod.
const WAIT: &str = "--wait-for-ready --command-timeout=6m";

impl fmt::Display for Fix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Strip leading dashes, because `ekctl` would parse the name as a flag. A replacement
        // member does not need to keep the old name.
        let word = |name: &str| quote(name.trim_start_matches('-'));
        match self {
            Self::Reclaim { compact, disarm, condition } => {
                let compact = if *compact { " --compact" } else { "" };
                let disarm = if *disarm { " --disarm" } else { "" };
                let condition = condition.as_ref().map(|value| format!(" --if '{value}'"));
                let condition = condition.unwrap_or_default();
                write!(f, "defrag{compact}{disarm}{condition} --command-timeout=10m")
            }
            Self::UpdatePeerUrls { id, peer_urls } => {
                let urls = quote(&Url::join(peer_urls, ","));
                write!(f, "member update {id:x} --peer-urls {urls} --if-safe")
            }
            Self::Identify { id } => write!(f, "endpoint status --member={id:x}"),
            // Wait, because a member that the previous step restarted may still lack peer
            // connections.
            Self::CanStop { member } => write!(f, "status --can-stop {} --wait=20s", word(member)),
            Self::ListMembers => f.write_str("member list"),
            Self::ShowStatus => f.write_str("endpoint status -w table"),
            Self::ShowUsage => f.write_str("top"),
            // Use --force, because the data is often damaged, and its readable keys still count.
            Self::Compare { data } => write!(f, "diff {} --force", quote_path(data)),
            // Read serializably, because the search for a current member has its own, short
            // timeout.
            Self::AwaitAnswer => write!(f, "member list --consistency s {WAIT}"),
            Self::AwaitHealth { whole_cluster: false } => write!(f, "endpoint health {WAIT}"),
            Self::AwaitHealth { whole_cluster: true } => {
                write!(f, "endpoint health --cluster {WAIT}")
            }
            Self::AwaitMember { name } => {
                write!(f, "endpoint status --member={} {WAIT}", quote(name))
            }
            Self::Diagnose => f.write_str("doctor"),
            Self::Verify { revision: ..=1 } => f.write_str("doctor --compare-hashes"),
            Self::Verify { revision } => {
                write!(f, "doctor --min-revision {revision} --compare-hashes")
            }
            Self::DisarmAlarms => f.write_str("alarm disarm"),
            // Use --force, because a plan must save the member's own data even if it is doubtful.
            Self::Backup { file } => write!(f, "snapshot save {} --force", quote_path(file)),
            Self::Export { file } => write!(f, "export --out {}", quote_path(file)),
            Self::FindMissing { data } => write!(f, "diff {} --removed --force", quote_path(data)),
            Self::MoveLeader { to } => write!(f, "move-leader {to:x}"),
            Self::Remove { member, if_safe } => {
                let check = if *if_safe { " --if-safe" } else { "" };
                write!(f, "member remove {} --wait=1m{check}", word(member))
            }
            Self::AddLearner { name, peer_urls } => {
                let name = word(name);
                let urls = quote(&Url::join(peer_urls, ","));
                write!(f, "member add {name} --peer-urls {urls} --learner --wait=1m --if-safe")
            }
            Self::Promote { member } => write!(f, "member promote {} --wait=10m", word(member)),
        }
    }
}
