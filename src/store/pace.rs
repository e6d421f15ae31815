//! The size and frequency of database transactions.

use std::time::Duration;

/// The batch limits for commits and compactions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BatchLimits {
    /// The number of pending rows that triggers a commit (`--backend-batch-limit`).
    pub rows: usize,
    /// The age of the oldest pending change that triggers a commit (`--backend-batch-interval`).
    pub time: Duration,
    /// The number of rows that a compaction deletes per transaction (`--compaction-batch-limit`).
    pub compact_rows: usize,
    /// The delay between compaction batches (`--compaction-sleep-interval`).
    pub compact_pause: Duration,
}

impl Default for BatchLimits {
    /// Returns etcd's defaults.
    fn default() -> Self {
        Self {
            rows: 10_000,
            time: Duration::from_millis(100),
            compact_rows: 1000,
            compact_pause: Duration::from_millis(10),
        }
    }
}
