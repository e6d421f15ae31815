//! Readings of a member's metrics. Counters and histograms cover the whole uptime, so only the
//! difference between two readings describes the present.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{Instant, sleep_until};

use super::status::WRONG_SENDER;
use crate::client::Client;
use crate::client::members::reason;
use crate::client::prometheus::{self, Filter, Histogram, Page};
use crate::excerpt::Url;
use crate::text::count;

pub(crate) const FSYNC: &str = "etcd_disk_wal_fsync_duration_seconds";
pub(crate) const METRICS_HINT: &str =
    "if etcd has --listen-metrics-urls, pass those URLs with --metrics-urls";
const START_TIME: &str = "process_start_time_seconds";

/// One member's metrics.
#[derive(Debug)]
pub(crate) struct Metrics {
    pub(crate) url: String,
    read_at: Instant,
    pub(crate) text: String,
    page: Page,
    /// The first page and its age. `None` if the second reading failed, or came after a restart.
    earlier: Option<(Page, Duration)>,
}

/// What happened between two readings.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Sample<'m> {
    pages: [&'m Page; 2],
    pub(crate) seconds: f64,
}

impl Metrics {
    pub(crate) fn new(url: &str, text: String, read_at: Instant) -> Self {
        Self { url: url.to_owned(), read_at, page: Page::parse(&text), text, earlier: None }
    }

    pub(crate) async fn fetch(client: &Client, url: &str) -> Result<Self, String> {
        let page = client.at(url).metrics().await.map_err(|error| reason(&error))?;
        Ok(Self::new(url, page, Instant::now()))
    }

    /// Like [`Self::fetch`], but rejects a page that does not come from the member `id`.
    pub(crate) async fn fetch_from(client: &Client, url: &str, id: u64) -> Result<Self, String> {
        let metrics = Self::fetch(client, url).await?;
        match metrics.member_id() {
            Some(sender) if sender != id => Err(WRONG_SENDER.to_owned()),
            None if !metrics.text.lines().any(|line| line.starts_with("etcd_")) => {
                Err("/metrics has no metrics of etcd".to_owned())
            }
            _ => Ok(metrics),
        }
    }

    /// Reads separate metrics listeners, which can be in any order. Returns the readings of the
    /// members `ids`, and an error for each other URL.
    pub(crate) async fn fetch_all(
        client: &Client,
        urls: &[Url],
        ids: &[u64],
    ) -> (BTreeMap<u64, Self>, Vec<String>) {
        let readings = join_all(urls.iter().map(async |url| {
            let metrics = Self::fetch(client, &url.address()).await?;
            let id = metrics.member_id().filter(|id| ids.contains(id));
            Ok::<_, String>((id.ok_or("its metrics belong to no member of this cluster")?, metrics))
        }));
        let (mut found, mut errors) = (BTreeMap::new(), Vec::new());
        for (url, reading) in urls.iter().zip(readings.await) {
            match reading {
                Ok((id, metrics)) => _ = found.insert(id, metrics),
                Err(reason) => errors.push(format!("{url}: {reason}")),
            }
        }
        (found, errors)
    }

    /// Returns whether this member has ever tried to send a raft message to `peer`.
    pub(crate) fn has_addressed(&self, peer: u64) -> bool {
        let id = format!("{peer:x}");
        ["etcd_network_peer_sent_bytes_total", "etcd_network_peer_sent_failures_total"]
            .into_iter()
            .any(|name| self.page.sum(name, &[("To", &id)]) > 0.0)
    }

    /// Returns whether this member is sending a raft snapshot to `peer`.
    pub(crate) fn sends_snapshot_to(&self, peer: u64) -> bool {
        sends_snapshot_to(&self.page, peer)
    }

    /// Returns whether this member has a connection to `peer`.
    pub(crate) fn has_link(&self, peer: u64) -> bool {
        has_link(&self.page, peer)
    }

    /// Returns whether this member is sending a snapshot to a client.
    pub(crate) fn sends_backup(&self) -> bool {
        let count = |name| self.page.sum(name, &[("grpc_method", "Snapshot")]);
        count("grpc_server_started_total") > count("grpc_server_handled_total")
    }

    /// Takes the second reading, at least `interval` after the first.
    pub(crate) async fn read_again(&mut self, client: &Client, interval: Duration) {
        sleep_until(self.read_at + interval).await;
        if let Ok(next) = Self::fetch(client, &self.url).await {
            self.advance(next);
        }
    }

    /// Adds the second reading, if it comes from the same process.
    pub(crate) fn advance(&mut self, next: Self) {
        if next.since(self).is_some() {
            let first = std::mem::replace(self, next);
            self.earlier = Some((first.page, self.read_at - first.read_at));
        }
    }

    /// Returns what happened after `earlier`, if both readings come from the same process.
    pub(crate) fn since<'m>(&'m self, earlier: &'m Self) -> Option<Sample<'m>> {
        // The start time is derived from the boot time, which moves when the clock is adjusted.
        let start = |metrics: &Self| metrics.value(START_TIME).unwrap_or(0.0);
        let is_same =
            (start(self) - start(earlier)).abs() <= 1.0 && self.member_id() == earlier.member_id();
        let seconds = (self.read_at - earlier.read_at).as_secs_f64();
        is_same.then_some(Sample { pages: [&earlier.page, &self.page], seconds })
    }

    pub(crate) fn member_id(&self) -> Option<u64> {
        prometheus::member_id(&self.text)
    }

    pub(crate) fn value(&self, name: &str) -> Option<f64> {
        self.page.value(name)
    }

    pub(crate) fn histogram(&self, name: &str, filter: Filter<'_>) -> Histogram {
        self.page.histogram(name, filter)
    }

    /// Returns each feature gate, and whether it is on. etcd reports them since 3.6.
    pub(crate) fn feature_gates(&self) -> Vec<(&str, bool)> {
        let gates = self.page.by_label("etcd_server_feature_enabled", "name");
        gates.into_iter().map(|(name, value)| (name, value > 0.0)).collect()
    }

    pub(crate) fn sample(&self) -> Option<Sample<'_>> {
        let (first, age) = self.earlier.as_ref()?;
        Some(Sample { pages: [first, &self.page], seconds: age.as_secs_f64() })
    }

    /// Returns `None` on platforms where etcd does not report its start time.
    pub(crate) fn uptime(&self, now: i64) -> Option<Uptime> {
        Some(Uptime((now as f64 - self.value(START_TIME)?).max(1.0) as u64))
    }
}

impl Sample<'_> {
    pub(crate) fn values(self, name: &str, filter: Filter<'_>) -> [f64; 2] {
        self.pages.map(|page| page.sum(name, filter))
    }

    pub(crate) fn increase(self, name: &str, filter: Filter<'_>) -> u64 {
        let [first, second] = self.values(name, filter);
        (second - first) as u64
    }

    pub(crate) fn histogram(self, name: &str, filter: Filter<'_>) -> Histogram {
        let [first, second] = self.pages.map(|page| page.histogram(name, filter));
        second.since(&first)
    }

    /// Returns whether the sampled member had a connection to `peer` at each of the two readings.
    pub(crate) fn link(self, peer: u64) -> [bool; 2] {
        self.pages.map(|page| has_link(page, peer))
    }

    /// Returns whether the sampled member was sending a raft snapshot to `peer` at either reading.
    pub(crate) fn sends_snapshot_to(self, peer: u64) -> bool {
        self.pages.iter().any(|page| sends_snapshot_to(page, peer))
    }

    /// Returns whether a raft message from `peer` arrived. [`Self::link`] alone proves little,
    /// because etcd can count a connection as active long after it went silent.
    pub(crate) fn has_heard(self, peer: u64) -> bool {
        let id = format!("{peer:x}");
        self.increase("etcd_network_peer_received_bytes_total", &[("From", &id)]) > 0
    }

    pub(crate) fn period(self) -> String {
        format!("in the last {:.1} s", self.seconds)
    }
}

fn has_link(page: &Page, peer: u64) -> bool {
    page.sum("etcd_network_active_peers", &[("Remote", &format!("{peer:x}"))]) > 0.0
}

fn sends_snapshot_to(page: &Page, peer: u64) -> bool {
    page.sum("etcd_network_snapshot_send_inflights_total", &[("To", &format!("{peer:x}"))]) > 0.0
}

/// How long a member has run, in seconds.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Uptime(u64);

impl Uptime {
    pub(crate) fn is_under(self, seconds: u64) -> bool {
        self.0 < seconds
    }

    /// Returns the daily average. A shorter uptime counts as one day, so nothing is extrapolated.
    pub(crate) fn per_day(self, events: u64) -> u64 {
        events.saturating_mul(86_400) / self.0.max(86_400)
    }

    pub(crate) fn period(self) -> String {
        let units = [(86_400, "day"), (3600, "hour"), (60, "minute")];
        let (size, unit) =
            units.into_iter().find(|(size, _)| self.0 >= 2 * size).unwrap_or((1, "second"));
        format!("in {} of uptime", count(self.0 / size, unit))
    }
}
