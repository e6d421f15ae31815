//! Readings of a member's metrics. Counters and histograms cover the whole uptime, so only the
//! difference between two readings describes the present.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::{Instant, sleep_until};

use super::Reply;
use crate::base::release::Version;
use crate::base::text::count;
use crate::client::Client;
use crate::client::members::reason;
use crate::client::prometheus::{self, Histogram, LabelFilter, MetricsPage};

pub(crate) const FSYNC: &str = "etcd_disk_wal_fsync_duration_seconds";
const ACTIVE_PEERS: &str = "etcd_network_active_peers";
const SNAPSHOTS_IN_FLIGHT: &str = "etcd_network_snapshot_send_inflights_total";
const START_TIME: &str = "process_start_time_seconds";

/// One member's metrics.
#[derive(Debug)]
pub(crate) struct MemberMetrics {
    read_at: Instant,
    pub(crate) text: String,
    page: MetricsPage,
    /// The first page and its age. `None` if the second reading failed, or came after a restart.
    earlier: Option<(MetricsPage, Duration)>,
}

/// What happened between two readings.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Sample<'m> {
    pages: [&'m MetricsPage; 2],
    pub(crate) seconds: f64,
}

/// A copy of its database that a member is sending. A defragmentation must wait for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Transfer {
    Backup,
    RaftSnapshot,
}

/// Continues a sentence such as "m1 is sending".
impl std::fmt::Display for Transfer {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.write_str(match self {
            Self::Backup => "a backup",
            Self::RaftSnapshot => "a snapshot to another member",
        })
    }
}

impl Reply for MemberMetrics {
    fn sender(&self) -> Option<u64> {
        prometheus::member_id(&self.text)
    }
}

impl MemberMetrics {
    pub(crate) fn new(text: String, read_at: Instant) -> Self {
        Self { read_at, page: MetricsPage::parse(&text), text, earlier: None }
    }

    /// Reads the page at the endpoint chosen with [`Client::at`], whichever member serves it.
    pub(super) async fn fetch(port: &Client) -> Result<Self, String> {
        let page = port.metrics().await.map_err(|error| reason(&error))?;
        Ok(Self::new(page, Instant::now()))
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

    /// Returns whether the link to each peer is active. A link that never came up is absent.
    pub(super) fn peer_links(&self) -> BTreeMap<u64, bool> {
        let links = self.page.by_label(ACTIVE_PEERS, "Remote").into_iter();
        links.filter_map(|(id, it)| Some((u64::from_str_radix(id, 16).ok()?, it > 0.0))).collect()
    }

    /// Returns the transfer that is under way, or why the page cannot show one.
    pub(crate) fn transfer(&self) -> Result<Option<Transfer>, &'static str> {
        const STARTED: &str = "grpc_server_started_total";
        let count = |name| self.page.sum(name, &[("grpc_method", "Snapshot")]);
        if count(STARTED) > count("grpc_server_handled_total") {
            Ok(Some(Transfer::Backup))
        } else if self.page.sum(SNAPSHOTS_IN_FLIGHT, &[]) > 0.0 {
            Ok(Some(Transfer::RaftSnapshot))
        } else if self.value(STARTED).is_some() {
            Ok(None)
        } else {
            Err("the page does not count gRPC calls")
        }
    }

    pub(crate) fn cluster_version(&self) -> Option<Version> {
        let versions = self.page.by_label("etcd_cluster_version", "cluster_version");
        Version::parse_release(versions.into_iter().find(|(_, value)| *value > 0.0)?.0)
    }

    /// Returns when this reading is `age` old.
    pub(crate) async fn wait_for_age(&self, age: Duration) {
        sleep_until(self.read_at + age).await;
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
        // Allow a difference of one second. The start time is derived from the boot time, which
        // moves when the clock is adjusted.
        let start = |metrics: &Self| metrics.value(START_TIME).unwrap_or(0.0);
        let is_same_process =
            (start(self) - start(earlier)).abs() <= 1.0 && self.sender() == earlier.sender();
        let seconds = (self.read_at - earlier.read_at).as_secs_f64();
        is_same_process.then_some(Sample { pages: [&earlier.page, &self.page], seconds })
    }

    pub(crate) fn value(&self, name: &str) -> Option<f64> {
        self.page.value(name)
    }

    pub(crate) fn histogram(&self, name: &str, filter: LabelFilter<'_>) -> Histogram {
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

    /// Returns when the process started, in Unix seconds. etcd does not report that on every platform.
    pub(crate) fn start_time(&self) -> Option<f64> {
        self.value(START_TIME)
    }

    pub(crate) fn uptime(&self, now: i64) -> Option<Uptime> {
        Some(Uptime((now as f64 - self.start_time()?).max(1.0) as u64))
    }
}

impl Sample<'_> {
    pub(crate) fn values(self, name: &str, filter: LabelFilter<'_>) -> [f64; 2] {
        self.pages.map(|page| page.sum(name, filter))
    }

    pub(crate) fn increase(self, name: &str, filter: LabelFilter<'_>) -> u64 {
        let [first, second] = self.values(name, filter);
        (second - first) as u64
    }

    pub(crate) fn histogram(self, name: &str, filter: LabelFilter<'_>) -> Histogram {
        let [first, second] = self.pages.map(|page| page.histogram(name, filter));
        second.since(&first)
    }

    /// Returns whether the sampled member had a connection to `peer` at both readings.
    pub(crate) fn is_always_linked(self, peer: u64) -> bool {
        self.pages.iter().all(|page| has_link(page, peer))
    }

    /// Returns whether the sampled member had a connection to `peer` at neither reading.
    pub(crate) fn is_never_linked(self, peer: u64) -> bool {
        !self.pages.iter().any(|page| has_link(page, peer))
    }

    /// Returns whether the sampled member had a connection to `peer` at the second reading.
    pub(crate) fn is_linked_now(self, peer: u64) -> bool {
        let [_, latest] = self.pages;
        has_link(latest, peer)
    }

    /// Returns whether the sampled member was sending a raft snapshot to `peer` at either reading.
    pub(crate) fn sends_snapshot_to(self, peer: u64) -> bool {
        self.pages.iter().any(|page| sends_snapshot_to(page, peer))
    }

    /// Returns whether a raft message from `peer` arrived. A link alone proves little,
    /// because etcd can count a connection as active long after it went silent.
    pub(crate) fn has_heard(self, peer: u64) -> bool {
        let id = format!("{peer:x}");
        self.increase("etcd_network_peer_received_bytes_total", &[("From", &id)]) > 0
    }

    pub(crate) fn period(self) -> String {
        format!("in the last {:.1} s", self.seconds)
    }
}

fn has_link(page: &MetricsPage, peer: u64) -> bool {
    page.sum(ACTIVE_PEERS, &[("Remote", &format!("{peer:x}"))]) > 0.0
}

fn sends_snapshot_to(page: &MetricsPage, peer: u64) -> bool {
    page.sum(SNAPSHOTS_IN_FLIGHT, &[("To", &format!("{peer:x}"))]) > 0.0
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
