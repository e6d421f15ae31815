//! Compaction metrics.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use super::durations::Durations;
use crate::base::calendar::unix_time;

/// Compaction metrics, which the commit thread updates.
#[derive(Debug)]
pub(crate) struct Compactions {
    /// The time to find the rows to delete.
    pub found: Durations,
    /// The time to delete one batch of rows.
    pub pauses: Durations,
    /// The time to delete all rows of a compaction, including the delays between batches.
    pub totals: Durations,
    keys: AtomicU64,
    last: AtomicU64,
}

impl Default for Compactions {
    /// Uses the bucket bounds of etcd's histograms.
    fn default() -> Self {
        Self {
            found: Durations::new(Duration::from_micros(500), 14),
            pauses: Durations::new(Duration::from_millis(1), 13),
            totals: Durations::new(Duration::from_millis(100), 14),
            keys: AtomicU64::new(0),
            last: AtomicU64::new(0),
        }
    }
}

impl Compactions {
    pub(super) fn deleted(&self, rows: usize) {
        self.keys.fetch_add(rows as u64, Ordering::Relaxed);
    }

    pub(super) fn finished(&self, took: Duration) {
        self.totals.record(took);
        self.last.store(unix_time().as_secs(), Ordering::Relaxed);
    }

    /// Returns the number of rows deleted so far.
    pub(crate) fn keys(&self) -> u64 {
        self.keys.load(Ordering::Relaxed)
    }

    /// Returns the Unix time at which the last compaction finished, or 0 if none has since startup.
    pub(crate) fn last(&self) -> u64 {
        self.last.load(Ordering::Relaxed)
    }
}
