//! Recognizes gaps in the log that a snapshot from the leader explains.
//!
//! ```text
//!  written    1 .. 208 | snapshot 912 | commit 912 | 913 ..     the snapshot covers 209 to 912
//!             1 .. 208 | snapshot 912 | 913 | commit 913 ..     the same, written in one batch
//!             1 .. 208 | snapshot 912 | 209 ..                  a crash preceded the commit
//! ```
//! etcd ignores a snapshot record whose index is above the final commit index. The entries after an
//! ignored record must continue from the entries before it.

use super::log::Start;
use super::payload::SnapshotRecord;

/// The latest snapshot record from a leader, which the log may continue from.
#[derive(Debug, Default)]
pub(super) struct LeaderSnapshot(Option<Start>);

impl LeaderSnapshot {
    /// Handles a snapshot record. `last` is the index of the last entry. A record at or below that
    /// index is a local snapshot, and is ignored.
    pub(super) fn remember(&mut self, last: u64, record: &SnapshotRecord) {
        if record.index > last {
            self.0 = Some(Start { index: record.index, term: record.term });
        }
    }

    /// Handles a hard state. Returns the pending snapshot if the snapshot's index is above `last`
    /// and at most `commit`.
    pub(super) fn take_if_committed(&mut self, last: u64, commit: u64) -> Option<Start> {
        let committed = self.0.take_if(|start| start.index <= commit)?;
        (committed.index > last).then_some(committed)
    }

    /// Handles an entry. Returns the pending snapshot if the entry directly follows it. The caller
    /// must check that a later hard state commits the snapshot.
    pub(super) fn take_if_followed_by(&mut self, last: u64, index: u64) -> Option<Start> {
        self.0.take_if(|start| start.index > last && Some(start.index) == index.checked_sub(1))
    }
}
