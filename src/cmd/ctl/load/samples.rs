//! Records latencies, error counts and per-second totals.
//!
//! Memory use does not grow with the number of requests.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use hdrhistogram::Histogram;

use crate::client::{self, Cause};
use crate::cmd::Mode;

const SIGNIFICANT_DIGITS: u8 = 3;

/// Requests that ended in one second of the load.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(in super::super) struct Second {
    pub(in super::super) requests: u64,
    /// The total latency, in seconds.
    pub(in super::super) sum: f64,
    pub(in super::super) fastest: f64,
    pub(in super::super) slowest: f64,
}

#[derive(Debug)]
pub(in super::super) struct Samples {
    began: Instant,
    ended: Instant,
    latencies: Histogram<u64>,
    pub(in super::super) requests: u64,
    sum: f64,
    squares: f64,
    fastest: u64,
    slowest: u64,
    mode: Mode,
    pub(in super::super) errors: BTreeMap<String, u64>,
    pub(in super::super) seconds: Vec<Second>,
}

#[expect(clippy::cast_precision_loss, reason = "a latency below 104 days is exact")]
fn seconds(nanos: u64) -> f64 {
    nanos as f64 / 1e9
}

/// Returns the text by which errors are grouped. It omits details that vary, such as the time
/// waited, so that the map does not grow with the number of requests.
fn text(error: &client::Error, mode: Mode) -> String {
    match (error, mode) {
        (_, Mode::Compat) => error.upstream_text(),
        (client::Error::Deadline { failures, .. }, Mode::Native) => {
            let known = failures.iter().filter(|each| !matches!(each.cause, Cause::Pending(_)));
            let causes: Vec<_> = known.map(|each| format!("; {each}")).collect();
            format!("timed out{}", causes.concat())
        }
        (_, Mode::Native) => error.to_string(),
    }
}

impl Samples {
    /// Starts the clock.
    pub(in super::super) fn begin() -> Self {
        let now = Instant::now();
        Self {
            began: now,
            ended: now,
            latencies: Histogram::new_with_max(u64::MAX, SIGNIFICANT_DIGITS)
                .expect("the bounds are valid"),
            requests: 0,
            sum: 0.0,
            squares: 0.0,
            fastest: u64::MAX,
            slowest: 0,
            mode: Mode::Native,
            errors: BTreeMap::new(),
            seconds: Vec::new(),
        }
    }

    /// Like `begin`, but formats errors for `mode`.
    pub(in super::super) fn begin_in(mode: Mode) -> Self {
        Self { mode, ..Self::begin() }
    }

    /// Records a request. A failure is counted by its message, and its latency is not recorded.
    pub(in super::super) fn add(
        &mut self,
        began: Instant,
        ended: Instant,
        error: Option<&client::Error>,
    ) {
        match error {
            Some(error) => *self.errors.entry(text(error, self.mode)).or_default() += 1,
            None => self.add_latency(ended.saturating_duration_since(began), ended),
        }
        self.ended = self.ended.max(ended);
    }

    /// Records a successful request.
    pub(in super::super) fn add_latency(&mut self, latency: Duration, ended: Instant) {
        let nanos = u64::try_from(latency.as_nanos()).unwrap_or(u64::MAX);
        self.latencies.saturating_record(nanos);
        self.requests += 1;
        let took = seconds(nanos);
        self.sum += took;
        self.squares += took * took;
        self.fastest = self.fastest.min(nanos);
        self.slowest = self.slowest.max(nanos);
        self.ended = self.ended.max(ended);
        let second = ended.saturating_duration_since(self.began).as_secs();
        let second = usize::try_from(second).unwrap_or(usize::MAX).min(7 * 86_400);
        if self.seconds.len() <= second {
            self.seconds.resize(second + 1, Second::default());
        }
        let row = &mut self.seconds[second];
        row.fastest = if row.requests == 0 { took } else { row.fastest.min(took) };
        row.slowest = row.slowest.max(took);
        row.requests += 1;
        row.sum += took;
    }

    /// Stops the clock.
    pub(in super::super) fn end(&mut self) {
        self.ended = Instant::now();
    }

    /// Returns the time from the start to the last request, or to the call of `end`.
    pub(in super::super) fn time(&self) -> Duration {
        self.ended - self.began
    }

    /// Returns the successful requests per second.
    pub(in super::super) fn rate(&self) -> f64 {
        let time = self.time().as_secs_f64();
        if time > 0.0 { self.count() / time } else { 0.0 }
    }

    #[expect(clippy::cast_precision_loss, reason = "exact up to 2^53 requests")]
    fn count(&self) -> f64 {
        self.requests as f64
    }

    /// Returns the mean latency. Like the other statistics, it is in seconds, and 0 without
    /// requests.
    pub(in super::super) fn mean(&self) -> f64 {
        if self.requests == 0 { 0.0 } else { self.sum / self.count() }
    }

    pub(in super::super) fn stddev(&self) -> f64 {
        if self.requests == 0 {
            return 0.0;
        }
        let mean = self.mean();
        // Rounding can make the variance slightly negative.
        (self.squares / self.count() - mean * mean).max(0.0).sqrt()
    }

    pub(in super::super) fn fastest(&self) -> f64 {
        if self.requests == 0 { 0.0 } else { seconds(self.fastest) }
    }

    pub(in super::super) fn slowest(&self) -> f64 {
        seconds(self.slowest)
    }

    /// Returns the latency that `percent` of the requests did not exceed.
    pub(in super::super) fn percentile(&self, percent: f64) -> f64 {
        if self.requests == 0 {
            return 0.0;
        }
        // Aim at the middle of the rank, so that rounding cannot select the next sample.
        let rank = (self.count() * percent / 100.0).ceil().max(1.0);
        let nanos = self.latencies.value_at_quantile((rank - 0.5) / self.count());
        seconds(nanos.clamp(self.fastest, self.slowest))
    }

    /// Returns `(upper bound, count)` for buckets on a logarithmic scale.
    pub(in super::super) fn histogram(&self, rows: u32) -> Vec<(f64, u64)> {
        if self.requests == 0 {
            return Vec::new();
        }
        let low = self.fastest().max(1e-9);
        let high = self.slowest().max(1e-9);
        let step = (high / low).powf(1.0 / f64::from(rows));
        let mut counts: Vec<(f64, u64)> = (1..=rows)
            .map(|row| (if row == rows { high } else { low * step.powi(row.cast_signed()) }, 0))
            .collect();
        let mut row = 0;
        for bucket in self.latencies.iter_recorded() {
            let value = seconds(bucket.value_iterated_to().clamp(self.fastest, self.slowest));
            while row + 1 < counts.len() && value > counts[row].0 {
                row += 1;
            }
            counts[row].1 += bucket.count_at_value();
        }
        counts
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn of(latencies: &[u64]) -> Samples {
        let mut samples = Samples::begin();
        for &nanos in latencies {
            samples.add_latency(Duration::from_nanos(nanos), samples.began);
        }
        samples
    }

    proptest! {
        /// The tolerance is the width of one bucket.
        #[test]
        fn percentiles_agree_with_sorting(mut all in prop::collection::vec(1u64..10_000_000, 1..300), percent in 1u32..=100) {
            let samples = of(&all);
            all.sort_unstable();
            let at = (all.len() * percent as usize).div_ceil(100) - 1;
            let exact = seconds(all[at]);
            let found = samples.percentile(f64::from(percent));
            prop_assert!(found >= exact && found <= exact * 1.001, "{} for {}", found, exact);
            let counted: u64 = samples.histogram(10).iter().map(|(_, count)| count).sum();
            prop_assert_eq!(counted, all.len() as u64);
        }
    }

    #[test]
    fn mean_and_deviation() {
        let samples = of(&[1_000_000_000, 3_000_000_000]);
        assert_eq!((samples.mean(), samples.stddev()), (2.0, 1.0));
        assert_eq!((samples.fastest(), samples.slowest()), (1.0, 3.0));
    }

    #[test]
    fn empty_samples_do_not_divide_by_zero() {
        let samples = Samples::begin();
        assert_eq!((samples.mean(), samples.stddev(), samples.percentile(99.0)), (0.0, 0.0, 0.0));
        assert!(samples.histogram(10).is_empty());
    }

    #[test]
    fn failures_are_counted_by_their_text() {
        let mut samples = Samples::begin();
        let now = Instant::now();
        samples.add(now, now, Some(&client::Error::Closed));
        samples.add(now, now, None);
        assert_eq!(samples.requests, 1);
        assert_eq!(samples.errors.values().sum::<u64>(), 1);
        let failures = vec![client::Failure { endpoint: "h:1".into(), cause: Cause::Refused }];
        let late = |millis| client::Error::Deadline {
            after: Duration::from_millis(millis),
            failures: failures.clone(),
            outcome: client::Outcome::Unknown,
        };
        let refused = client::Error::Unreachable(failures.clone());
        for (error, ours, original) in [
            (&refused, "h:1: connection refused", "context deadline exceeded"),
            (&late(1), "timed out; h:1: connection refused", "context deadline exceeded"),
            (&late(2), "timed out; h:1: connection refused", "context deadline exceeded"),
        ] {
            assert_eq!(text(error, Mode::Native), ours);
            assert_eq!(text(error, Mode::Compat), original);
        }
    }
}
