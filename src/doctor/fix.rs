//! The `ekctl` commands that `ekctl doctor` and `ekutl doctor` recommend.

use std::fmt;

use crate::shell::quote;

/// An operation on a cluster. It displays as `ekctl` arguments, quoted for a shell.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Fix {
    Compact {
        revision: i64,
    },
    Defragment,
    /// A defragmentation with the optional steps before and after it.
    Reclaim {
        compact: bool,
        move_leader: bool,
        disarm: bool,
    },
    DisarmAlarms,
    Backup {
        file: String,
    },
    MoveLeader {
        to: u64,
    },
    /// `member` is the member's ID if known, and otherwise its name. The ID is safer, because a
    /// rerun of the command then cannot remove a replacement member that has the same name.
    Remove {
        member: String,
    },
    AddLearner {
        name: String,
        peer_urls: String,
    },
    Promote {
        member: String,
    },
}

/// Returns a new name for a member that shares its name with another.
///
/// etcd merges `--initial-cluster` entries by name, so a member with a duplicate name cannot join.
pub(crate) fn unique_name(name: &str, id: u64) -> String {
    format!("{name}-{id:x}")
}

impl fmt::Display for Fix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Strip leading dashes, because `ekctl` would parse the name as a flag. A replacement
        // member does not need to keep the old name.
        let word = |name: &str| quote(name.trim_start_matches('-'));
        match self {
            Self::Compact { revision } => {
                write!(f, "compaction {revision} --physical --command-timeout=10m")
            }
            Self::Defragment => f.write_str("defrag --command-timeout=10m"),
            Self::Reclaim { compact, move_leader, disarm } => {
                let flags = [
                    (compact, " --compact"),
                    (move_leader, " --move-leader"),
                    (disarm, " --disarm"),
                ];
                let flags: String =
                    flags.iter().filter(|(on, _)| **on).map(|(_, flag)| *flag).collect();
                write!(f, "defrag{flags} --command-timeout=10m")
            }
            Self::DisarmAlarms => f.write_str("alarm disarm"),
            Self::Backup { file } => write!(f, "snapshot save {}", quote(file)),
            Self::MoveLeader { to } => write!(f, "move-leader {to:x}"),
            Self::Remove { member } => write!(f, "member remove {} --wait=1m", word(member)),
            Self::AddLearner { name, peer_urls } => {
                let name = word(name);
                let urls = quote(peer_urls);
                write!(f, "member add {name} --peer-urls {urls} --learner --wait=1m")
            }
            Self::Promote { member } => write!(f, "member promote {} --wait=10m", word(member)),
        }
    }
}
