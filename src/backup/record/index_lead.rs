//! Notices a restore by the raft index, also when the data that could show it is compacted.
//!
//! Each revision takes a raft entry, so the index minus the revision never falls within one raft
//! log. That difference is the index lead. A restore begins a new log but keeps the revision, or
//! bumps it. The lead then falls, whatever the size of the bump.
//!
//! A lead that has not fallen proves nothing. A copy of a disk keeps its log, for example.

use super::source::{MemberConnection, MemberStatus};
use crate::backup::Error;
use crate::backup::format::State;

impl MemberStatus {
    /// Returns a lower bound of the index lead. `revision` must have been read after this status.
    pub(super) fn index_lead(self, revision: i64) -> i64 {
        self.applied_index.cast_signed().saturating_sub(revision)
    }
}

/// Returns whether `member` has a newer raft log than the cluster that `state` was recorded from.
pub(super) async fn was_restored(
    member: &impl MemberConnection,
    state: &State,
) -> Result<bool, Error> {
    let revision = member.revision().await?;
    let index = member.status().await?.committed_index;
    // Without a recorded lead, assume the lowest possible one, which is that of index 0.
    let recorded = state.index_lead.unwrap_or(state.revision.saturating_neg());
    Ok(index > 0 && index.cast_signed().saturating_sub(revision) < recorded)
}
