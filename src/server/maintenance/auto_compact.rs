//! Automatic compaction by age or by revision count.
//!
//! [`Compactor`] takes the time as a parameter, so tests need no real clock.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use crate::format::mvcc::OutOfRange;
use crate::pb::etcdserverpb::CompactionRequest;
use crate::server::node::ServerNode;
use crate::server::write::propose::{Unanswered, WriteRequest};
use crate::store::ApplyRefusal;

/// `--auto-compaction-mode` and `--auto-compaction-retention`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CompactionRetention {
    /// Keeps the history of this period.
    Time(Duration),
    /// Keeps this many revisions.
    Revisions(i64),
}

/// The maximum interval between periodic compactions.
const HOUR: Duration = Duration::from_secs(3600);

const REVISION_MODE_INTERVAL: Duration = Duration::from_secs(300);

/// The number of revision samples per retention period, or per hour if that is shorter.
const SAMPLES: u32 = 10;

/// Decides when to compact and at which revision, on etcd's schedule.
#[derive(Debug)]
pub(crate) struct Compactor {
    retention: CompactionRetention,
    /// The sampled revisions, oldest first.
    samples: VecDeque<i64>,
    next_sample: Instant,
    next_compaction: Instant,
    /// The revision of the last successful compaction.
    last: i64,
}

impl Compactor {
    pub(crate) fn new(retention: CompactionRetention, now: Instant) -> Self {
        let next_compaction = now + Self::first_delay(retention);
        Self { retention, samples: VecDeque::new(), next_sample: now, next_compaction, last: 0 }
    }

    fn first_delay(retention: CompactionRetention) -> Duration {
        match retention {
            CompactionRetention::Time(kept) => kept,
            CompactionRetention::Revisions(_) => REVISION_MODE_INTERVAL,
        }
    }

    /// Returns the delay between samples, which is also the delay before a retry.
    fn interval(&self) -> Duration {
        match self.retention {
            CompactionRetention::Time(kept) => kept.min(HOUR) / SAMPLES,
            CompactionRetention::Revisions(_) => REVISION_MODE_INTERVAL,
        }
    }

    /// Returns when to call [`Compactor::tick`] next.
    pub(crate) fn next(&self) -> Instant {
        match self.retention {
            CompactionRetention::Time(_) => self.next_sample,
            CompactionRetention::Revisions(_) => self.next_compaction,
        }
    }

    /// Samples the current `revision`. Returns the revision to compact at, if a compaction is due.
    pub(crate) fn tick(&mut self, now: Instant, revision: i64) -> Option<i64> {
        match self.retention {
            CompactionRetention::Time(kept) => {
                if now < self.next_sample {
                    return None;
                }
                let interval = self.interval();
                self.next_sample = now + interval;
                // As in etcd, read the oldest sample before adding the new one.
                let oldest = self.samples.front().copied();
                let max_samples = kept.as_nanos().checked_div(interval.as_nanos()).unwrap_or(0) + 1;
                let max_samples = usize::try_from(max_samples).unwrap_or(usize::MAX);
                self.samples.push_back(revision);
                while self.samples.len() > max_samples {
                    self.samples.pop_front();
                }
                oldest.filter(|oldest| now >= self.next_compaction && *oldest != self.last)
            }
            CompactionRetention::Revisions(kept) => {
                if now < self.next_compaction {
                    return None;
                }
                self.next_compaction = now + REVISION_MODE_INTERVAL;
                let at = revision.saturating_sub(kept);
                (at > 0 && at != self.last).then_some(at)
            }
        }
    }

    /// Records the result of a compaction. A revision that was already compacted counts as success.
    pub(crate) fn done(&mut self, now: Instant, at: i64, compacted: bool) {
        if compacted {
            self.last = at;
        }
        if let CompactionRetention::Time(kept) = self.retention {
            let wait = if compacted { kept.min(HOUR) } else { self.interval() };
            self.next_compaction = now + wait;
            // As in etcd, restart the sampling timer after a compaction.
            self.next_sample = now + self.interval();
        }
    }

    fn mode(&self) -> &'static str {
        match self.retention {
            CompactionRetention::Time(_) => "periodic",
            CompactionRetention::Revisions(_) => "revision",
        }
    }
}

/// Runs automatic compaction until the task is dropped.
pub(crate) async fn compact(node: ServerNode, retention: CompactionRetention) {
    let mut compactor = Compactor::new(retention, Instant::now());
    loop {
        tokio::time::sleep_until(compactor.next().into()).await;
        let revision = node.view().revision();
        let Some(at) = compactor.tick(Instant::now(), revision) else { continue };
        // Only a leader compacts.
        if !node.has_leader() {
            continue;
        }
        let mode = compactor.mode();
        let begun = Instant::now();
        tracing::info!(revision = at, mode, "starting auto {mode} compaction");
        let request = CompactionRequest { revision: at, physical: false };
        let outcome = match node.propose(WriteRequest::Compact(request)).await {
            Err(Unanswered::Refused(ApplyRefusal::OutOfRange(OutOfRange::Compacted))) => Ok(()),
            other => other.map(drop),
        };
        compactor.done(Instant::now(), at, outcome.is_ok());
        match outcome {
            Ok(()) => {
                let took = begun.elapsed().as_secs_f64();
                tracing::info!(revision = at, took, "completed auto {mode} compaction");
            }
            Err(error) => tracing::warn!(revision = at, %error, "failed auto {mode} compaction"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Simulates one write per second. Returns the time and revision of each compaction.
    fn run(retention: CompactionRetention, seconds: u64, step: u64) -> Vec<(u64, i64)> {
        let start = Instant::now();
        let mut compactor = Compactor::new(retention, start);
        let mut done = Vec::new();
        for second in (0..=seconds).step_by(usize::try_from(step).unwrap()) {
            let now = start + Duration::from_secs(second);
            if compactor.next() > now {
                continue;
            }
            let revision = i64::try_from(second).unwrap() + 1;
            if let Some(at) = compactor.tick(now, revision) {
                compactor.done(now, at, true);
                done.push((second, at));
            }
        }
        done
    }

    /// As in etcd 3.7, compactions after the first keep a tenth more than the retention period.
    #[test]
    fn short_retention_follows_etcds_schedule() {
        let found = run(CompactionRetention::Time(Duration::from_secs(60)), 3600, 1);
        assert_eq!(found[..3], [(60, 1), (120, 55), (180, 115)]);
    }

    #[test]
    fn long_retention_compacts_hourly() {
        let found = run(CompactionRetention::Time(10 * HOUR), 13 * 3600, 10);
        assert_eq!(found, [(36_000, 1), (39_600, 3241), (43_200, 6841), (46_800, 10_441)]);
    }

    #[test]
    fn revision_mode_keeps_the_newest_revisions() {
        let found = run(CompactionRetention::Revisions(500), 1200, 1);
        // The revision is 301 after 300 seconds, and 601 after 600.
        assert_eq!(found, [(600, 101), (900, 401), (1200, 701)]);
    }

    #[test]
    fn maximum_retention_does_not_overflow() {
        let longest = Duration::from_nanos(i64::MAX.unsigned_abs());
        assert_eq!(run(CompactionRetention::Time(longest), 7200, 60), []);
    }

    #[test]
    fn failed_compaction_is_retried_after_one_interval() {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        let mut compactor =
            Compactor::new(CompactionRetention::Time(Duration::from_secs(60)), start);
        for second in (0..60).step_by(6) {
            assert_eq!(compactor.tick(at(second), 5), None);
        }
        assert_eq!(compactor.tick(at(60), 9), Some(5));
        compactor.done(at(60), 5, false);
        assert_eq!(compactor.tick(at(61), 9), None);
        assert_eq!(compactor.tick(at(66), 9), Some(5));
        compactor.done(at(66), 5, true);
        for second in (72..126).step_by(6) {
            assert_eq!(compactor.tick(at(second), 9), None, "a minute after the last");
        }
        assert_eq!(compactor.tick(at(126), 9), Some(9));
    }
}
