//! Predicts when a replay of the history can stall a member's writes.
//!
//! etcd sends a watch that is behind [`BATCH_REVISIONS`] revisions at a time. For each batch, it
//! reads every later revision of every key, and applies no write meanwhile. A watch of a quiet range
//! therefore costs one pass over the history, and a watch of a busy range takes quadratic time.
//!
//! The helpers of [`lookahead`](super::lookahead) divide the number of passes by up to 16. The time
//! stays quadratic, and writes still wait for a whole pass.
//!
//! If the user may not read all keys, a replay can fail through a gRPC proxy, where `revert --rev`
//! still works. Before etcd 3.4.31 and 3.5.13, it can end too early if more than 512 watches are
//! behind at once.

use std::cell::Cell;

use super::AnalysisError;

pub(super) const BATCH_REVISIONS: i64 = 1000;
/// A replay is long if its watches receive more revisions than this, or if one pass reads more.
pub(crate) const MAX_SHORT_REPLAY: i64 = 10_000;
/// In a database below this size, a pass over [`MAX_SMALL_PASS`] revisions takes less than a second.
const SMALL_DATABASE_BYTES: i64 = 200_000_000;
const MAX_SMALL_PASS: i64 = 200_000;

/// What to do before a replay that can stall writes.
#[derive(Debug, Clone, Copy)]
pub(crate) enum LongReplay {
    Allow,
    /// Calls the function once, with the number of revisions that etcd searches, and continues.
    Announce(fn(i64)),
    Refuse,
}

/// Returns the warning before etcd searches this many revisions.
pub(crate) fn long_replay_warning(revisions: i64) -> String {
    format!("etcd must search at least {revisions} revisions, which can stall its writes")
}

/// The load of all watches of one replay.
pub(super) struct Load {
    /// The cluster's revision.
    pub(super) current: i64,
    policy: Cell<LongReplay>,
    received: Cell<i64>,
    /// The number of revisions that one pass may read.
    max_pass: i64,
}

impl Load {
    pub(super) fn new(current: i64, policy: LongReplay) -> Self {
        Self {
            current,
            policy: Cell::new(policy),
            received: Cell::new(0),
            max_pass: MAX_SHORT_REPLAY,
        }
    }

    /// Takes the size of the database into account, because the time of a pass depends on bytes.
    pub(super) fn set_database_size(&mut self, bytes: i64) {
        if bytes < SMALL_DATABASE_BYTES {
            self.max_pass = MAX_SMALL_PASS;
        }
    }

    /// Returns whether a watch from `start` makes the replay long, if it gets `expected` revisions.
    pub(super) fn is_long(&self, start: i64, expected: i64) -> bool {
        self.current - start > self.max_pass || self.received.get() + expected > MAX_SHORT_REPLAY
    }

    /// Applies the policy to a long replay from `start`.
    pub(super) fn report(&self, start: i64) -> Result<(), AnalysisError> {
        match self.policy.get() {
            LongReplay::Allow => {}
            LongReplay::Announce(announce) => {
                self.policy.set(LongReplay::Allow);
                announce(self.current - start + 1);
            }
            LongReplay::Refuse => return Err(AnalysisError::LongReplay),
        }
        Ok(())
    }

    /// Records a full batch, which lay in `first..=newest`, of a watch that must reach `last`.
    ///
    /// Only its events show how busy a range is. The rest is assumed to be as busy as this batch.
    pub(super) fn add_batch(
        &self,
        first: i64,
        newest: i64,
        last: i64,
    ) -> Result<(), AnalysisError> {
        self.received.set(self.received.get() + BATCH_REVISIONS);
        let expected = (last - newest).max(0) * BATCH_REVISIONS / (newest - first + 1);
        if self.is_long(first, expected) {
            self.report(first)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pass_is_long_unless_the_database_is_known_to_be_small() {
        let is_long = |revisions: i64, bytes: Option<i64>| {
            let mut load = Load::new(revisions + 1, LongReplay::Allow);
            if let Some(bytes) = bytes {
                load.set_database_size(bytes);
            }
            load.is_long(1, 0)
        };
        assert!(!is_long(10_000, Some(500_000_000)));
        assert!(is_long(50_000, Some(500_000_000)));
        assert!(is_long(50_000, None));
        assert!(!is_long(80_000, Some(110_000_000)));
        assert!(is_long(300_000, Some(110_000_000)));
    }
}
