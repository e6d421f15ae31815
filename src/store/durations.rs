//! A histogram of durations with atomic counters.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// A lock-free histogram of durations with exponential buckets.
#[derive(Debug)]
pub(crate) struct Durations {
    /// The inclusive upper bound of each bucket, in nanoseconds.
    bounds: Box<[u64]>,
    /// The count of each bucket, followed by the count above the last bound.
    counts: Box<[AtomicU64]>,
    nanoseconds: AtomicU64,
}

impl Durations {
    /// Creates a histogram whose bucket bounds start at `first` and then double.
    pub(crate) fn new(first: Duration, buckets: u32) -> Self {
        let first = nanoseconds(first);
        let bounds: Box<[u64]> =
            (0..buckets).map(|bucket| first.saturating_mul(1 << bucket.min(63))).collect();
        let counts = (0..=buckets).map(|_| AtomicU64::new(0)).collect();
        Self { bounds, counts, nanoseconds: AtomicU64::new(0) }
    }

    pub(crate) fn record(&self, duration: Duration) {
        self.record_many(duration, 1);
    }

    /// Records the same duration `count` times.
    pub(crate) fn record_many(&self, duration: Duration, count: u64) {
        let nanoseconds = nanoseconds(duration);
        let bucket = self.bounds.partition_point(|bound| *bound < nanoseconds);
        self.counts[bucket].fetch_add(count, Ordering::Relaxed);
        self.nanoseconds.fetch_add(nanoseconds.saturating_mul(count), Ordering::Relaxed);
    }

    /// Adds the counts of `other`, which must have the same buckets.
    pub(crate) fn add(&self, other: &Self) {
        debug_assert_eq!(self.bounds, other.bounds);
        for (own, count) in self.counts.iter().zip(&other.counts) {
            own.fetch_add(count.load(Ordering::Relaxed), Ordering::Relaxed);
        }
        let nanoseconds = other.nanoseconds.load(Ordering::Relaxed);
        self.nanoseconds.fetch_add(nanoseconds, Ordering::Relaxed);
    }

    /// Returns each upper bound with its cumulative count. The last bound is `None`, for infinity.
    pub(crate) fn cumulative(&self) -> Vec<(Option<Duration>, u64)> {
        let bounds = self.bounds.iter().map(|bound| Some(Duration::from_nanos(*bound)));
        let mut sum = 0;
        let add = |(bound, count): (_, &AtomicU64)| {
            sum += count.load(Ordering::Relaxed);
            (bound, sum)
        };
        bounds.chain([None]).zip(self.counts.iter()).map(add).collect()
    }

    /// Returns the sum of all recorded durations.
    pub(crate) fn total(&self) -> Duration {
        Duration::from_nanos(self.nanoseconds.load(Ordering::Relaxed))
    }
}

fn nanoseconds(duration: Duration) -> u64 {
    u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bucket_bounds_are_inclusive_and_histograms_add_up() {
        let durations = Durations::new(Duration::from_millis(1), 3);
        for milliseconds in [0, 1, 2, 3, 4, 5, 500] {
            durations.record(Duration::from_millis(milliseconds));
        }
        let counts: Vec<_> = durations.cumulative().into_iter().map(|(_, count)| count).collect();
        assert_eq!(counts, [2, 3, 5, 7]);
        assert_eq!(durations.cumulative()[2].0, Some(Duration::from_millis(4)));
        assert_eq!(durations.total(), Duration::from_millis(515));
        let sum = Durations::new(Duration::from_millis(1), 3);
        sum.record_many(Duration::from_millis(2), 4);
        sum.add(&durations);
        let counts: Vec<_> = sum.cumulative().into_iter().map(|(_, count)| count).collect();
        assert_eq!(counts, [2, 7, 9, 11]);
        assert_eq!(sum.total(), Duration::from_millis(523));
    }
}
