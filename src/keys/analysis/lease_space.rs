//! Estimates the space that leases take in a database.

use std::fmt;

use crate::base::text::size::humanize;

use serde::Serialize;

/// A lease's element header, ID and record take about 38 bytes, and a page is at most 90% full.
const BYTES_PER_LEASE: u64 = 42;
/// Fewer leases never explain the size of a database.
const MIN_NOTABLE_LEASES: u64 = 1000;
const MIN_NOTABLE_PERCENT: u64 = 10;

#[derive(Debug, Clone, Copy, Serialize)]
pub(crate) struct LeaseSpace {
    pub(crate) count: u64,
    /// The size after a defragmentation.
    pub(crate) estimated_bytes: u64,
}

impl LeaseSpace {
    pub(crate) const ADVICE: &str = "compaction does not remove leases, so check whether a client \
        grants them with a long TTL and never revokes them";

    pub(crate) fn of(count: u64) -> Self {
        Self { count, estimated_bytes: count * BYTES_PER_LEASE }
    }

    /// Returns whether the leases are worth naming in a database with `used_bytes` in use.
    pub(crate) fn is_notable_in(self, used_bytes: u64) -> bool {
        self.count >= MIN_NOTABLE_LEASES
            && used_bytes > 0
            && self.estimated_bytes * 100 / used_bytes >= MIN_NOTABLE_PERCENT
    }
}

impl fmt::Display for LeaseSpace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let size = humanize(self.estimated_bytes);
        write!(f, "{} leases take about {size} of the database", self.count)
    }
}
