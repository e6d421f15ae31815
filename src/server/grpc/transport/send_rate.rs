//! Estimates how many bytes a connection sends in a short time.
//!
//! A new reply waits behind everything that is already queued. Long queues save CPU time on a fast
//! link, but cost seconds on a slow one, so their length follows this estimate.

use std::time::Duration;

use tokio::time::Instant;

const PERIOD: Duration = Duration::from_millis(100);

/// The bounds of the estimate. The maximum is Linux's largest send buffer by default.
pub(crate) const MIN_QUEUE_BYTES: usize = 16 << 10;
const MAX_QUEUE_BYTES: usize = 4 << 20;

#[derive(Debug)]
pub(crate) struct SendRate {
    period_start: Instant,
    /// The bytes written in this period and in the one before.
    current: usize,
    previous: usize,
}

impl SendRate {
    pub(crate) fn new(now: Instant) -> Self {
        Self { period_start: now, current: 0, previous: 0 }
    }

    /// Records a write, and returns how many bytes may be queued. The result is a power of two.
    pub(crate) fn record(&mut self, now: Instant, bytes: usize) -> usize {
        let elapsed = now.duration_since(self.period_start);
        if elapsed >= PERIOD {
            let previous = if elapsed < 2 * PERIOD { self.current } else { 0 };
            *self = Self { previous, ..Self::new(now) };
        }
        self.current = self.current.saturating_add(bytes);
        // The count includes the writes that filled the queue. Taking a fraction of it keeps a
        // longer queue from justifying itself.
        let bytes = self.current.max(self.previous) / 8;
        1 << bytes.clamp(MIN_QUEUE_BYTES, MAX_QUEUE_BYTES).ilog2()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn queue_follows_the_rate() {
        let mut now = Instant::now();
        let mut rate = SendRate::new(now);
        for (bytes_per_millisecond, expected) in
            [(2_000, 16 << 10), (500_000, 4 << 20), (30_000, 256 << 10), (2_000, 16 << 10)]
        {
            let mut queue = 0;
            for _ in 0..250 {
                now += Duration::from_millis(1);
                queue = rate.record(now, bytes_per_millisecond);
            }
            assert_eq!(queue, expected, "{bytes_per_millisecond}");
        }
        assert_eq!(rate.record(now, 100 << 20), MAX_QUEUE_BYTES);
        assert_eq!(rate.record(now + 3 * PERIOD, 1), MIN_QUEUE_BYTES);
    }
}
