//! The other clients of the cluster: a writer, a watcher, a renewed lease and an idle lease.
//!
//! They connect to the members directly, so the relays see only the command under test.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use etcdkit::client::{Client, Identity, Watcher};
use etcdkit::pb::etcdserverpb::{
    LeaseGrantRequest, LeaseTimeToLiveRequest, PutRequest, RangeRequest,
};
use futures_util::stream::{self, StreamExt as _};

use crate::support::client::client_of;
use crate::support::requests::{put, watch};

pub(super) const WRITER_KEY: &str = "/by/writer";
/// Its puts divide the raft log into the rows.
pub(super) const MARK_KEY: &str = "/by/mark";
/// The ID of the lease that the writer renews. It holds the lock `/by/lock`.
pub(super) const RENEWED_LEASE: i64 = 0xa1;
const IDLE_LEASE: i64 = 0xa2;

/// The length of the uncompacted history before the first row. A snapshot job replays up to 10,000.
pub(super) const OLD_REVISIONS: i64 = 10_001;

const PATIENCE: Duration = Duration::from_secs(120);
/// The recorder hashes when it connects, for its snapshot, and when it ends.
const MAX_HASHES: f64 = 3.0;
const WRITE_INTERVAL: Duration = Duration::from_millis(20);

/// The metrics that must not change, and the effect if one does.
const METRICS: [(&str, &str); 5] = [
    ("etcd_debugging_auth_revision", "changes the auth revision"),
    ("etcd_debugging_mvcc_compact_revision", "changes the compact revision"),
    ("etcd_mvcc_hash_duration_seconds_count", "hashes a member"),
    ("etcd_mvcc_hash_rev_duration_seconds_count", "hashes a member"),
    ("etcd_disk_backend_defrag_duration_seconds_count", "defragments a member"),
];

pub(super) struct Bystanders {
    /// One client for each member.
    clients: Vec<Client>,
    watcher: Watcher,
    /// The revisions of the writer that the watcher has not received yet.
    unseen: BTreeSet<i64>,
}

/// What the clients can see of the cluster between two commands.
pub(super) struct State {
    term: u64,
    /// The values of [`METRICS`] on each member.
    metrics: Vec<[f64; METRICS.len()]>,
    /// The revision of each key.
    keys: BTreeMap<Bytes, i64>,
    leases: BTreeSet<i64>,
    idle_ttl: i64,
}

impl Bystanders {
    /// Waits until the members at `endpoints` serve.
    pub(super) async fn connect(endpoints: &[String]) -> Self {
        let connect = |endpoint| {
            let client = client_of(std::slice::from_ref(endpoint), |config| {
                config.identity = Identity::Password { user: "root".into(), password: "pw".into() };
                config.call_timeout = Some(PATIENCE);
            });
            client.wait_for_ready(true)
        };
        let clients = Vec::from_iter(endpoints.iter().map(connect));
        let leases = [(RENEWED_LEASE, "/by/lock/a1"), (IDLE_LEASE, "/by/idle")];
        for (id, key) in leases {
            clients[0].lease_grant(LeaseGrantRequest { id, ttl: 7200 }).await.unwrap();
            clients[0].put(PutRequest { lease: id, ..put(key, "x") }).await.unwrap();
        }
        let watcher = clients[2].watch(watch(WRITER_KEY, 1)).await.unwrap();
        Self { clients, watcher, unseen: BTreeSet::new() }
    }

    /// Writes [`OLD_REVISIONS`] revisions.
    pub(super) async fn write_old_history(&self) {
        let puts = stream::iter(0..OLD_REVISIONS).map(|_| self.clients[0].put(put("/by/old", "")));
        puts.buffer_unordered(200).for_each(async |reply| drop(reply.unwrap())).await;
    }

    /// Writes and renews until `is_done`, and returns the failures as effects.
    pub(super) async fn work(&mut self, is_done: &Cell<bool>) -> BTreeSet<String> {
        let mut effects = BTreeSet::new();
        for client in self.clients.iter().cycle().take_while(|_| !is_done.get()) {
            match client.put(put(WRITER_KEY, "x")).await {
                Ok(reply) => _ = self.unseen.insert(reply.header.unwrap().revision),
                Err(error) => _ = effects.insert(format!("fails a write: {error}")),
            }
            if let Err(error) = client.keep_alive_once(RENEWED_LEASE).await {
                effects.insert(format!("fails a renewal: {error}"));
            }
            tokio::time::sleep(WRITE_INTERVAL).await;
        }
        while !self.unseen.is_empty() {
            match tokio::time::timeout(PATIENCE, self.watcher.next()).await {
                Ok(Ok(Some(reply))) => {
                    for event in reply.events {
                        self.unseen.remove(&event.kv.unwrap().mod_revision);
                    }
                }
                other => panic!("the watcher misses {:?}: {other:?}", self.unseen),
            }
        }
        effects
    }

    /// Appends `mark` to the raft log, and returns the term.
    pub(super) async fn mark(&self, mark: &str) -> u64 {
        self.clients[0].put(put(MARK_KEY, mark)).await.unwrap().header.unwrap().raft_term
    }

    /// Ends a row in the raft log, and reads the state once every member has applied that.
    pub(super) async fn observe(&self) -> State {
        let first = &self.clients[0];
        let term = self.mark("end").await;
        let read_metrics = async |client: &Client| {
            client.range(RangeRequest::new(MARK_KEY)).await.unwrap();
            let page = client.metrics().await.unwrap();
            METRICS.map(|(name, _)| {
                let value = page.lines().find_map(|line| line.strip_prefix(&format!("{name} ")));
                value.unwrap_or_else(|| panic!("no metric {name}")).parse::<f64>().unwrap()
            })
        };
        let metrics = futures_util::future::join_all(self.clients.iter().map(read_metrics)).await;
        let all = RangeRequest { keys_only: true, ..RangeRequest::prefix("") };
        let mut pairs = first.range(all).await.unwrap().kvs;
        pairs.retain(|pair| pair.key != WRITER_KEY && pair.key != MARK_KEY);
        let keys = pairs.into_iter().map(|pair| (pair.key, pair.mod_revision)).collect();
        let leases = first.lease_leases().await.unwrap().leases.iter().map(|it| it.id).collect();
        let idle = LeaseTimeToLiveRequest { id: IDLE_LEASE, keys: false };
        let idle_ttl = first.lease_time_to_live(idle).await.unwrap().ttl;
        State { term, metrics, keys, leases, idle_ttl }
    }
}

impl State {
    /// Returns the differences from the `earlier` state as effects.
    pub(super) fn effects_since(&self, earlier: &Self) -> BTreeSet<String> {
        let mut effects = BTreeSet::new();
        if self.term != earlier.term {
            effects.insert("changes the term".to_owned());
        }
        for (now, before) in self.metrics.iter().zip(&earlier.metrics) {
            for (at, (_, effect)) in METRICS.iter().enumerate() {
                let change = (now[at] - before[at]).abs();
                if change > 0.0 {
                    effects.insert((*effect).to_owned());
                }
                if *effect == "hashes a member" && change > MAX_HASHES {
                    effects.insert(format!("hashes a member {change} times"));
                }
            }
        }
        for key in self.keys.keys().chain(earlier.keys.keys()) {
            if self.keys.get(key) != earlier.keys.get(key) {
                effects.insert(format!("changes the key {}", key.escape_ascii()));
            }
        }
        if !self.leases.is_subset(&earlier.leases) {
            effects.insert("leaves a lease".to_owned());
        }
        if !self.leases.is_superset(&earlier.leases) {
            effects.insert("ends a lease".to_owned());
        }
        if self.idle_ttl > earlier.idle_ttl {
            effects.insert("renews the idle lease".to_owned());
        }
        effects
    }
}
