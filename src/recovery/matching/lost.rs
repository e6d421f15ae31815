//! Stands in for the keys that were live when the WAL began, and whose rows a compaction has removed.
//!
//! Any key without a row can be such a lost key, until a request writes or deletes it. The solver
//! proves nothing about a lost key. The match may therefore choose the outcome of a request that depends
//! on one, and it chooses the one that fits the estimated revisions.

use rangemap::RangeSet;

use super::Doubt;
use super::estimate::RevisionEstimate;
use crate::format::mvcc::{End, KeyRange};

pub(super) struct LostKeys {
    pub(super) estimate: RevisionEstimate,
    /// The keys that a request has deleted. None of them is lost, whether or not it existed.
    deleted: RangeSet<Vec<u8>>,
}

impl LostKeys {
    pub(super) fn new(estimate: RevisionEstimate) -> Self {
        Self { estimate, deleted: RangeSet::new() }
    }

    /// Returns whether a key that is not known to be live can exist.
    pub(super) fn may_hold(&self, key: &[u8]) -> bool {
        !self.deleted.contains(&key.to_vec())
    }

    /// Takes a range out of the lost keys, and returns whether it can have had one.
    pub(super) fn delete(&mut self, range: KeyRange<'_>) -> Result<bool, Doubt> {
        let end = match range.end {
            End::One => [range.start, &[0]].concat(),
            End::Before(end) if range.start < end => end.to_vec(),
            End::Before(_) => return Ok(false),
            End::Open => return Err(Doubt),
        };
        let range = range.start.to_vec()..end;
        let had_key = self.deleted.gaps(&range).next().is_some();
        self.deleted.insert(range);
        Ok(had_key)
    }
}
