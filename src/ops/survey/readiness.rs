//! Decides whether a voter can store a new entry now. Only such a voter counts for a quorum.
//!
//! A heartbeat does not prove that. A voter stores entries in order, so it must first get all that
//! it has missed, and it answers heartbeats meanwhile.

/// What is known about a member's copy of the raft log.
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

/// Why a connected member cannot store a new entry yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lag {
    Snapshot,
    Entries(u64),
}

impl Replication {
    pub(crate) fn readiness(self) -> Readiness {
        match self.missing_entries {
            _ if !self.is_connected => Readiness::Disconnected,
            // A transfer can end during the check.
            Some(0) => Readiness::Ready,
            _ if self.receives_snapshot => Readiness::Lagging(Lag::Snapshot),
            Some(entries) => Readiness::Lagging(Lag::Entries(entries)),
            None => Readiness::Unknown,
        }
    }
}

impl Readiness {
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
        }
    }
}
