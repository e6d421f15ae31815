//! Reads each member's metrics twice. Counters and histograms cover the whole uptime, so only the
//! difference between two readings describes the present.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{Instant, sleep_until};

use super::survey::{Member, WRONG_SENDER};
use crate::client::Client;
use crate::client::members::reason;
use crate::client::prometheus::{self, Filter, Histogram, Page};
use crate::excerpt::Url;
use crate::text::count;

pub(super) const FSYNC: &str = "etcd_disk_wal_fsync_duration_seconds";
const START_TIME: &str = "process_start_time_seconds";

/// One member's metrics.
#[derive(Debug)]
pub(super) struct Metrics {
    url: String,
    read_at: Instant,
    pub(super) text: String,
    page: Page,
    /// The first page and its age. `None` if the second reading failed, or came after a restart.
    earlier: Option<(Page, Duration)>,
}

/// What happened between two readings.
#[derive(Debug, Clone, Copy)]
pub(super) struct Sample<'m> {
    pages: [&'m Page; 2],
    pub(super) seconds: f64,
}

impl Metrics {
    pub(super) fn new(url: &str, text: String, read_at: Instant) -> Self {
        Self { url: url.to_owned(), read_at, page: Page::parse(&text), text, earlier: None }
    }

    async fn fetch(client: &Client, url: &str) -> Result<Self, String> {
        let page = client.at(url).metrics().await.map_err(|error| reason(&error))?;
        Ok(Self::new(url, page, Instant::now()))
    }

    /// Adds the second reading, if it comes from the same process.
    pub(super) fn advance(&mut self, next: Self) {
        // The start time is derived from the boot time, which moves when the clock is adjusted.
        let start = |metrics: &Self| metrics.value(START_TIME).unwrap_or(0.0);
        if (start(self) - start(&next)).abs() <= 1.0 && self.member_id() == next.member_id() {
            let first = std::mem::replace(self, next);
            self.earlier = Some((first.page, self.read_at - first.read_at));
        }
    }

    fn member_id(&self) -> Option<u64> {
        prometheus::member_id(&self.text)
    }

    pub(super) fn value(&self, name: &str) -> Option<f64> {
        self.page.value(name)
    }

    pub(super) fn histogram(&self, name: &str, filter: Filter<'_>) -> Histogram {
        self.page.histogram(name, filter)
    }

    pub(super) fn sample(&self) -> Option<Sample<'_>> {
        let (first, age) = self.earlier.as_ref()?;
        Some(Sample { pages: [first, &self.page], seconds: age.as_secs_f64() })
    }

    /// Returns `None` on platforms where etcd does not report its start time.
    pub(super) fn uptime(&self, now: i64) -> Option<Uptime> {
        Some(Uptime((now as f64 - self.value(START_TIME)?).max(1.0) as u64))
    }
}

impl Sample<'_> {
    pub(super) fn values(self, name: &str, filter: Filter<'_>) -> [f64; 2] {
        self.pages.map(|page| page.sum(name, filter))
    }

    pub(super) fn increase(self, name: &str, filter: Filter<'_>) -> u64 {
        let [first, second] = self.values(name, filter);
        (second - first) as u64
    }

    pub(super) fn histogram(self, name: &str, filter: Filter<'_>) -> Histogram {
        let [first, second] = self.pages.map(|page| page.histogram(name, filter));
        second.since(&first)
    }

    pub(super) fn period(self) -> String {
        format!("in the last {:.1} s", self.seconds)
    }
}

/// How long a member has run, in seconds.
#[derive(Debug, Clone, Copy)]
pub(super) struct Uptime(u64);

impl Uptime {
    pub(super) fn is_under(self, seconds: u64) -> bool {
        self.0 < seconds
    }

    /// Returns the daily average. A shorter uptime counts as one day, so nothing is extrapolated.
    pub(super) fn per_day(self, events: u64) -> u64 {
        events.saturating_mul(86_400) / self.0.max(86_400)
    }

    pub(super) fn period(self) -> String {
        let units = [(86_400, "day"), (3600, "hour"), (60, "minute")];
        let (size, unit) =
            units.into_iter().find(|(size, _)| self.0 >= 2 * size).unwrap_or((1, "second"));
        format!("in {} of uptime", count(self.0 / size, unit))
    }
}

/// Takes the first reading, from `urls` or else from the client ports. Returns an error for each
/// of `urls` that is unusable.
pub(super) async fn start(client: &Client, members: &mut [Member], urls: &[Url]) -> Vec<String> {
    let mut errors = Vec::new();
    let readings =
        join_all(urls.iter().map(async |url| Metrics::fetch(client, &url.address()).await)).await;
    for (url, reading) in urls.iter().zip(readings) {
        let id = reading.as_ref().ok().and_then(Metrics::member_id);
        match (reading, members.iter_mut().find(|member| Some(member.id) == id)) {
            (Ok(metrics), Some(member)) => member.metrics = Some(metrics),
            (Ok(_), None) => {
                errors.push(format!("{url}: its metrics belong to no member of this cluster"))
            }
            (Err(reason), _) => errors.push(format!("{url}: {reason}")),
        }
    }
    join_all(members.iter_mut().filter(|member| member.metrics.is_none()).map(async |member| {
        let Ok(state) = &mut member.state else { return };
        match Metrics::fetch(client, &member.endpoint.address()).await {
            Ok(metrics) if metrics.member_id().is_some_and(|id| id != member.id) => {
                state.metrics_error = Some(WRONG_SENDER.to_owned());
            }
            Ok(metrics) => member.metrics = Some(metrics),
            Err(reason) => state.metrics_error = Some(reason),
        }
    }))
    .await;
    errors
}

/// Takes the second reading, at least `interval` after the first.
pub(super) async fn finish(client: &Client, members: &mut [Member], interval: Duration) {
    join_all(members.iter_mut().flat_map(|member| &mut member.metrics).map(async |metrics| {
        sleep_until(metrics.read_at + interval).await;
        if let Ok(next) = Metrics::fetch(client, &metrics.url).await {
            metrics.advance(next);
        }
    }))
    .await;
}
