//! RPC counters, kept per runtime.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use super::super::grpc::CallOutcome;
use super::Count;
use crate::pb::status::Code;
use crate::store::Durations;

pub(super) const CODES: usize = 17;

/// The messages that one call received and sent.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Traffic {
    /// The number of messages, and their total size without frame prefixes.
    pub received: (u64, u64),
    pub sent: (u64, u64),
}

/// The `grpc_type` label of a method.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Unary,
    ServerStream,
    Bidi,
}

impl Kind {
    pub(super) fn label(self) -> &'static str {
        match self {
            Self::Unary => "unary",
            Self::ServerStream => "server_stream",
            Self::Bidi => "bidi_stream",
        }
    }
}

macro_rules! methods {
    ($($kind:ident $service:literal $($method:literal)*;)*) => {
        /// The path and type of every method. As in etcd, each has metrics before its first call.
        pub(super) const METHODS: &[(&str, Kind)] = &[$($(
            (concat!("/", $service, "/", $method), Kind::$kind),
        )*)*];
    };
}

methods! {
    Unary "etcdserverpb.KV" "Range" "Put" "DeleteRange" "Txn" "Compact";
    ServerStream "etcdserverpb.KV" "RangeStream";
    Bidi "etcdserverpb.Watch" "Watch";
    Unary "etcdserverpb.Lease" "LeaseGrant" "LeaseRevoke" "LeaseTimeToLive" "LeaseLeases";
    Bidi "etcdserverpb.Lease" "LeaseKeepAlive";
    Unary "etcdserverpb.Cluster" "MemberAdd" "MemberRemove" "MemberUpdate" "MemberList" "MemberPromote";
    Unary "etcdserverpb.Maintenance" "Alarm" "Status" "Defragment" "Hash" "HashKV" "MoveLeader" "Downgrade";
    ServerStream "etcdserverpb.Maintenance" "Snapshot";
    Unary "etcdserverpb.Auth" "AuthEnable" "AuthDisable" "AuthStatus" "Authenticate" "UserAdd" "UserGet"
        "UserList" "UserDelete" "UserChangePassword" "UserGrantRole" "UserRevokeRole" "RoleAdd" "RoleGet"
        "RoleList" "RoleDelete" "RoleGrantPermission" "RoleRevokePermission";
    Unary "grpc.health.v1.Health" "Check" "List";
    ServerStream "grpc.health.v1.Health" "Watch";
    Unary "v3lockpb.Lock" "Lock" "Unlock";
    Unary "v3electionpb.Election" "Campaign" "Proclaim" "Leader" "Resign";
    ServerStream "v3electionpb.Election" "Observe";
}

/// The methods in etcd's request duration histogram, each with its `type` label.
pub(super) const REQUESTS: [(&str, &str); 8] = [
    ("/etcdserverpb.KV/Range", "Range"),
    ("/etcdserverpb.KV/Put", "Put"),
    ("/etcdserverpb.KV/DeleteRange", "DeleteRange"),
    ("/etcdserverpb.KV/Txn", "Txn"),
    ("/etcdserverpb.KV/Compact", "Compaction"),
    ("/etcdserverpb.Lease/LeaseGrant", "LeaseGrant"),
    ("/etcdserverpb.Lease/LeaseRevoke", "LeaseRevoke"),
    ("/etcdserverpb.Maintenance/Alarm", "Alarm"),
];

/// Creates the `[failed, succeeded]` histograms of request latency, with etcd's buckets.
fn requests() -> [Durations; 2] {
    [(); 2].map(|()| Durations::new(Duration::from_millis(1), 14))
}

/// Creates the `[failed, succeeded]` histograms of range latency, with etcd's buckets.
fn ranges() -> [Durations; 2] {
    [(); 2].map(|()| Durations::new(Duration::from_micros(100), 20))
}

pub(super) fn method_index(path: &str) -> Option<usize> {
    METHODS.iter().position(|(own, _)| *own == path)
}

#[derive(Debug, Default)]
struct Method {
    started: Count,
    codes: [Count; CODES],
    received: Count,
    sent: Count,
    /// The number of calls in each latency bucket.
    took: [Count; BUCKETS],
    nanoseconds: Count,
    /// Present only for the methods in [`REQUESTS`].
    requests: Option<Box<[Durations; 2]>>,
}

/// The upper bounds of the latency buckets in milliseconds, as in gRPC's default histogram.
pub(super) const BOUNDS: [u64; BUCKETS - 1] =
    [5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000];
/// The last bucket has no upper bound.
pub(super) const BUCKETS: usize = 12;

/// The maximum number of client API versions to track. Further versions count as unknown.
const MAX_VERSIONS: usize = 32;

/// The RPC counters of one runtime. Only that runtime writes them.
#[derive(Debug)]
pub(crate) struct CallCounters {
    methods: Vec<Method>,
    received: Count,
    sent: Count,
    /// The `[unary, stream]` call counts for each client API version.
    versions: [(OnceLock<Box<str>>, [Count; 2]); MAX_VERSIONS],
    unknown: [Count; 2],
    watched: [AtomicU64; 5],
    ranges: [Durations; 2],
    /// Whether to record the latency histogram of every method.
    timed: bool,
}

/// The watch metrics of a runtime: streams, watchers, slow watchers, total events, queued events.
pub(super) type WatchCounts = [u64; 5];

impl CallCounters {
    /// `timed` enables the latency histogram of every method.
    pub(super) fn new(timed: bool) -> Self {
        Self {
            timed,
            methods: METHODS
                .iter()
                .map(|(path, _)| {
                    let is_timed = REQUESTS.iter().any(|(own, _)| own == path);
                    let requests = is_timed.then(|| Box::new(requests()));
                    Method { requests, ..Method::default() }
                })
                .collect(),
            received: Count::default(),
            sent: Count::default(),
            versions: Default::default(),
            unknown: Default::default(),
            watched: Default::default(),
            ranges: ranges(),
        }
    }

    pub(in super::super) fn started(&self, method: &str, streams: bool, version: Option<&str>) {
        if let Some(index) = method_index(method) {
            self.methods[index].started.add(1);
        }
        self.version(version)[usize::from(streams)].add(1);
    }

    pub(in super::super) fn watch(&self, now: WatchCounts) {
        for (own, now) in self.watched.iter().zip(now) {
            own.store(now, Ordering::Relaxed);
        }
    }

    /// Records the time to read a range or one RangeStream chunk.
    pub(in super::super) fn record_range(&self, took: Duration, succeeded: bool) {
        self.ranges[usize::from(succeeded)].record(took);
    }

    fn version(&self, version: Option<&str>) -> &[Count; 2] {
        let Some(version) = version else { return &self.unknown };
        for (own, counts) in &self.versions {
            if **own.get_or_init(|| version.into()) == *version {
                return counts;
            }
        }
        &self.unknown
    }

    pub(in super::super) fn ended(&self, call: &CallOutcome) {
        let traffic = call.traffic;
        self.received.add(traffic.received.1);
        self.sent.add(traffic.sent.1);
        let Some(index) = method_index(call.method) else { return };
        let method = &self.methods[index];
        if let Some(count) = method.codes.get(call.code as usize) {
            count.add(1);
        }
        if let Some(requests) = &method.requests {
            requests[usize::from(call.code == Code::Ok)].record(call.took);
        }
        if self.timed {
            let bucket = BOUNDS.partition_point(|bound| Duration::from_millis(*bound) < call.took);
            method.took[bucket].add(1);
            method.nanoseconds.add(u64::try_from(call.took.as_nanos()).unwrap_or(u64::MAX));
        }
        method.received.add(traffic.received.0);
        method.sent.add(traffic.sent.0);
    }
}

/// The totals over all runtimes.
#[derive(Debug)]
pub(super) struct Totals {
    /// For each of [`METHODS`]: calls started, calls by code, messages received, messages sent.
    pub(super) methods: Vec<(u64, [u64; CODES], u64, u64)>,
    /// For each of [`METHODS`]: calls by latency bucket and total nanoseconds, if recorded.
    pub(super) took: Option<Vec<([u64; BUCKETS], u64)>>,
    pub(super) received: u64,
    pub(super) sent: u64,
    pub(super) versions: std::collections::BTreeMap<Box<str>, [u64; 2]>,
    pub(super) watched: WatchCounts,
    /// The `[failed, succeeded]` latencies for each of [`REQUESTS`].
    pub(super) requests: [[Durations; 2]; REQUESTS.len()],
    /// The `[failed, succeeded]` latencies of range reads.
    pub(super) ranges: [Durations; 2],
}

impl Totals {
    pub(super) fn of<'c>(all: impl IntoIterator<Item = &'c CallCounters>) -> Self {
        let mut sums = Self {
            methods: vec![Default::default(); METHODS.len()],
            took: None,
            received: 0,
            sent: 0,
            versions: std::collections::BTreeMap::new(),
            watched: WatchCounts::default(),
            requests: REQUESTS.map(|_| requests()),
            ranges: ranges(),
        };
        for calls in all {
            for (sum, method) in sums.methods.iter_mut().zip(&calls.methods) {
                sum.0 += method.started.get();
                for (sum, count) in sum.1.iter_mut().zip(&method.codes) {
                    *sum += count.get();
                }
                sum.2 += method.received.get();
                sum.3 += method.sent.get();
            }
            for ((path, _), sums) in REQUESTS.iter().zip(&sums.requests) {
                let own =
                    method_index(path).and_then(|index| calls.methods[index].requests.as_deref());
                for (sum, own) in sums.iter().zip(own.into_iter().flatten()) {
                    sum.add(own);
                }
            }
            for (sum, own) in sums.ranges.iter().zip(&calls.ranges) {
                sum.add(own);
            }
            if calls.timed {
                let took = sums.took.get_or_insert_with(|| vec![Default::default(); METHODS.len()]);
                for (sum, method) in took.iter_mut().zip(&calls.methods) {
                    for (sum, count) in sum.0.iter_mut().zip(&method.took) {
                        *sum += count.get();
                    }
                    sum.1 += method.nanoseconds.get();
                }
            }
            sums.received += calls.received.get();
            sums.sent += calls.sent.get();
            let known = calls.versions.iter().filter_map(|(version, counts)| {
                version.get().map(|version| (version.clone(), counts))
            });
            for (version, counts) in known.chain([("unknown".into(), &calls.unknown)]) {
                let sum = sums.versions.entry(version).or_default();
                for (sum, count) in sum.iter_mut().zip(counts) {
                    *sum += count.get();
                }
            }
            for (sum, now) in sums.watched.iter_mut().zip(&calls.watched) {
                *sum += now.load(Ordering::Relaxed);
            }
        }
        sums
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_are_summed_over_runtimes() {
        let (one, other) = (CallCounters::new(true), CallCounters::new(true));
        let range = "/etcdserverpb.KV/Range";
        let ended = |code, sent, milliseconds| CallOutcome {
            method: range,
            streams: false,
            code,
            traffic: Traffic { received: (1, 5), sent },
            took: Duration::from_millis(milliseconds),
            peer: None,
        };
        one.started(range, false, Some("3.5.9"));
        one.ended(&ended(Code::Ok, (1, 40), 5));
        other.started(range, false, None);
        other.ended(&ended(Code::OutOfRange, (0, 0), 60_000));
        other.started("/v3lockpb.Lock/Lock", false, Some("3.5.9"));
        let sums = Totals::of([&one, &other]);
        let (started, codes, received, sent) = sums.methods[0];
        assert_eq!((started, received, sent), (2, 2, 1));
        assert_eq!((codes[0], codes[Code::OutOfRange as usize]), (1, 1));
        assert_eq!((sums.received, sums.sent), (10, 40));
        let (buckets, nanoseconds) = sums.took.as_ref().unwrap()[0];
        assert_eq!(buckets, [1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]);
        assert_eq!(nanoseconds, 60_005_000_000);
        assert!(Totals::of([&CallCounters::new(false)]).took.is_none());
        let [refused, succeeded] = &sums.requests[0];
        assert_eq!(refused.total(), Duration::from_secs(60));
        assert_eq!((succeeded.total(), succeeded.cumulative()[2].1), (Duration::from_millis(5), 0));
        assert_eq!(succeeded.cumulative()[3].1, 1);
        assert_eq!((sums.versions["3.5.9"], sums.versions["unknown"]), ([2, 0], [1, 0]));
    }

    #[test]
    fn tracked_client_versions_are_bounded() {
        let calls = CallCounters::new(false);
        for number in 0..100 {
            calls.started("", true, Some(&number.to_string()));
        }
        let sums = Totals::of([&calls]);
        assert_eq!(sums.versions.len(), MAX_VERSIONS + 1);
        assert_eq!(sums.versions["unknown"][1], 100 - MAX_VERSIONS as u64);
    }
}
