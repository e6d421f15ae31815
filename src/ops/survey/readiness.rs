//! Decides whether a voter counts for a quorum.
//!
//! Its own probe decides. The leader's view explains a failed probe, and stands in for the probe of
//! a member that cannot be asked. A heartbeat is not enough there, because a voter answers heartbeats
//! while it gets the entries that it has missed.

use super::Liveness;

/// What the leader knows about a member's copy of the raft log.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Replication {
    /// The member is the leader, or the leader receives its messages.
    pub(crate) is_connected: bool,
    pub(crate) receives_snapshot: bool,
    /// How many entries were committed before the check, and are not stored at its end. Later
    /// writes are left out, so a member that keeps up with a busy cluster misses none.
    pub(crate) missing_entries: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Readiness {
    Ready,
    Disconnected,
    Lagging(Lag),
    Unknown,
}

/// Why a member that runs does not count yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lag {
    Snapshot,
    Entries(u64),
    /// Its probe failed, and the leader's view does not show why.
    Stalled,
}

impl Replication {
    fn readiness(self) -> Readiness {
        if !self.is_connected {
            return Readiness::Disconnected;
        }
        // Check this before the snapshot, because a transfer can end during the check.
        if self.missing_entries == Some(0) {
            return Readiness::Ready;
        }
        if self.receives_snapshot {
            return Readiness::Lagging(Lag::Snapshot);
        }
        match self.missing_entries {
            Some(entries) => Readiness::Lagging(Lag::Entries(entries)),
            None => Readiness::Unknown,
        }
    }
}

impl Readiness {
    pub(crate) fn decide(probe: Option<&Liveness>, leader_view: Option<Replication>) -> Self {
        let indirect = leader_view.map_or(Self::Unknown, Replication::readiness);
        match (probe, indirect) {
            (Some(Liveness::Works), _) => Self::Ready,
            (Some(Liveness::Down), _) => Self::Disconnected,
            (Some(Liveness::Fails(_)), Self::Ready | Self::Unknown) => Self::Lagging(Lag::Stalled),
            _ => indirect,
        }
    }

    pub(crate) fn lag(self) -> Option<Lag> {
        match self {
            Self::Lagging(lag) => Some(lag),
            _ => None,
        }
    }
}

/// Continues a sentence such as "m3 is".
impl std::fmt::Display for Lag {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Snapshot => write!(out, "receiving a snapshot"),
            Self::Entries(1) => write!(out, "1 entry behind"),
            Self::Entries(entries) => write!(out, "{entries} entries behind"),
            Self::Stalled => write!(out, "not completing requests"),
        }
    }
}
