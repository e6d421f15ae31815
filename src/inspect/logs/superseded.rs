//! Finds the WAL entries that were replaced by a snapshot from a new leader.
//!
//! A deposed leader can have uncommitted entries past the index of a snapshot that it later
//! receives. The commit index then moves beyond those entries although they never took effect.

use super::{Content, Log};
use crate::format::wal::{Cursor, Position};

/// The position of each snapshot record whose term conflicts with the log, and the commit index
/// before that record.
#[derive(Debug)]
pub(crate) struct Superseded(Vec<(Position, u64)>);

impl Superseded {
    pub(crate) fn find(log: &Log) -> Self {
        let mut conflicts = Vec::new();
        let mut commit = 0;
        // A `(first index, term)` pair for each term in the log.
        let mut terms: Vec<(u64, u64)> = Vec::new();
        let mut cursor = Cursor::unchecked(&log.wal, Position::default());
        while let Some(Ok(located)) = cursor.next() {
            match Content::of(&located.record) {
                Ok(Content::State(state)) => commit = state.commit(),
                Ok(Content::Entry(entry)) => {
                    terms.truncate(terms.partition_point(|(first, _)| *first < entry.index));
                    if terms.last().is_none_or(|(_, term)| *term != entry.term) {
                        terms.push((entry.index, entry.term));
                    }
                }
                Ok(Content::Snapshot(snapshot)) if snapshot.index > commit => {
                    let up_to = terms.partition_point(|(first, _)| *first <= snapshot.index);
                    if terms[..up_to].last().is_some_and(|(_, term)| *term != snapshot.term) {
                        conflicts.push((located.at, commit));
                    }
                }
                _ => {}
            }
        }
        Self(conflicts)
    }

    /// Returns whether the entry at `at` was uncommitted when a conflicting snapshot arrived.
    pub(crate) fn contains(&self, at: Position, index: u64) -> bool {
        let next = self.0.partition_point(|(snapshot, _)| *snapshot < at);
        self.0.get(next).is_some_and(|(_, commit)| index > *commit)
    }
}
