//! Hands out request numbers, up to a total and at a limited rate.

use std::cell::Cell;
use std::time::{Duration, Instant};

/// The maximum lag that is made up for with a burst. Tokio's timers have a resolution of 1 ms, so
/// high rates are unreachable without bursts.
const MAX_CATCH_UP: Duration = Duration::from_millis(10);

/// The request schedule that the workers on one thread share.
#[derive(Debug)]
pub(in super::super) struct RequestSchedule {
    total: u64,
    given: Cell<u64>,
    /// The interval between requests, or `None` if the rate is unlimited.
    interval: Option<Duration>,
    free: Cell<Instant>,
    until: Option<Instant>,
    stopped: Cell<bool>,
}

impl RequestSchedule {
    /// Allows `total` requests, at up to `rate` per second. A rate of 0 is unlimited.
    pub(in super::super) fn new(total: u64, rate: u64) -> Self {
        let interval = if rate == 0 {
            None
        } else {
            Some(Duration::from_secs(1) / u32::try_from(rate).unwrap_or(u32::MAX))
        };
        Self {
            total,
            given: Cell::new(0),
            interval,
            free: Cell::new(Instant::now()),
            until: None,
            stopped: Cell::new(false),
        }
    }

    /// Allows requests until `time` has passed.
    pub(in super::super) fn for_time(time: Duration, rate: u64) -> Self {
        Self { until: Some(Instant::now() + time), ..Self::new(u64::MAX, rate) }
    }

    /// Waits for the next slot and returns its zero-based number, or `None` at the end.
    pub(in super::super) async fn next(&self) -> Option<u64> {
        let turn = self.given.get();
        if turn >= self.total || self.is_over() {
            return None;
        }
        self.given.set(turn + 1);
        if let Some(interval) = self.interval {
            let (at, free) = slot(self.free.get(), Instant::now(), interval);
            self.free.set(free);
            tokio::time::sleep_until(at.into()).await;
            if self.is_over() {
                return None;
            }
        }
        Some(turn)
    }

    fn is_over(&self) -> bool {
        self.stopped.get() || self.until.is_some_and(|until| Instant::now() >= until)
    }

    pub(in super::super) fn stop(&self) {
        self.stopped.set(true);
    }

    pub(in super::super) fn stopped(&self) -> bool {
        self.stopped.get()
    }
}

/// Returns the start time of a request that is ready at `now`, and the next free slot.
fn slot(free: Instant, now: Instant, interval: Duration) -> (Instant, Instant) {
    let oldest = now.checked_sub(MAX_CATCH_UP).unwrap_or(now);
    let at = free.max(oldest);
    (at, at + interval)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slots_are_spaced_and_catch_up_is_bounded() {
        let start = Instant::now() + Duration::from_secs(1);
        let interval = Duration::from_millis(5);
        let (at, free) = slot(start, start, interval);
        assert_eq!((at, free), (start, start + interval));
        // An early request waits for its slot.
        assert_eq!(slot(free, start, interval).0, free);
        // A late request catches up by at most `MAX_CATCH_UP`.
        let late = start + Duration::from_secs(1);
        assert_eq!(slot(free, late, interval).0, late - MAX_CATCH_UP);
    }

    #[test]
    fn turns_stop_at_the_total() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap();
        runtime.block_on(async {
            let turns = RequestSchedule::new(3, 0);
            let mut given = Vec::new();
            while let Some(turn) = turns.next().await {
                given.push(turn);
            }
            assert_eq!(given, [0, 1, 2]);
            assert!(!turns.stopped());
            let turns = RequestSchedule::new(3, 0);
            assert_eq!(turns.next().await, Some(0));
            turns.stop();
            assert_eq!(turns.next().await, None);
            assert!(turns.stopped());
        });
    }
}
