//! The client on a real three-member cluster whose members are killed, frozen or partitioned.

use std::collections::{BTreeMap, HashMap};
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use etcdkit::client::{Client, Error, KeepAliveError, Outcome, WatchError, Watcher};
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::*;
use etcdkit::pb::{v3electionpb, v3lockpb};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

use crate::live::client::JUST_BEFORE_RENEWAL;
use crate::support::client::client_of;
use crate::support::cluster::Cluster;
use crate::support::etcd;
use crate::support::process::until;
use crate::support::proxy::Proxy;
use crate::support::requests::{get, put, watch};

/// The number of concurrent puts.
const WRITERS: usize = 32;

/// The result of one put.
struct PutResult {
    key: String,
    began: Instant,
    error: Option<Error>,
}

/// Concurrent puts of unique keys, and concurrent reads.
struct Workload {
    stop: Arc<AtomicBool>,
    acknowledged: Arc<Semaphore>,
    writers: JoinSet<Vec<PutResult>>,
    readers: JoinSet<u64>,
    prefix: &'static str,
    /// The endpoint of a frozen member, and the period in which it resumed.
    resumed: Option<(String, Range<Instant>)>,
}

impl Workload {
    fn begin(client: &Client, prefix: &'static str) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let acknowledged = Arc::new(Semaphore::new(0));
        let next = Arc::new(AtomicU64::new(0));
        let (mut writers, mut readers) = (JoinSet::new(), JoinSet::new());
        for _ in 0..WRITERS {
            let (client, stop, next) = (client.clone(), stop.clone(), next.clone());
            let acknowledged = acknowledged.clone();
            writers.spawn(async move {
                let mut all = Vec::new();
                while !stop.load(Ordering::SeqCst) {
                    let key = format!("{prefix}/{:08}", next.fetch_add(1, Ordering::SeqCst));
                    let began = Instant::now();
                    let error = client.put(put(&key, "x")).await.err();
                    acknowledged.add_permits(usize::from(error.is_none()));
                    all.push(PutResult { key, began, error });
                    tokio::time::sleep(Duration::from_millis(2)).await;
                }
                all
            });
        }
        for _ in 0..2 {
            let (client, stop) = (client.clone(), stop.clone());
            readers.spawn(async move {
                let mut count = 0;
                while !stop.load(Ordering::SeqCst) {
                    client.range(get("ready")).await.expect("a read does not fail");
                    count += 1;
                    tokio::time::sleep(Duration::from_millis(2)).await;
                }
                count
            });
        }
        Self { stop, acknowledged, writers, readers, prefix, resumed: None }
    }

    /// Waits until 200 more puts are acknowledged.
    async fn progress(&self) {
        self.acknowledged.forget_permits(usize::MAX);
        let more =
            tokio::time::timeout(Duration::from_secs(60), self.acknowledged.acquire_many(200));
        more.await.expect("puts succeed").unwrap().forget();
    }

    /// Resumes a frozen member, and waits until it acknowledges a write.
    async fn resume(&mut self, cluster: &Cluster, at: usize) {
        let (endpoint, began) = (cluster.endpoint(at), Instant::now());
        cluster.inject("resume", at);
        let member = cluster.client().at(&endpoint).within(Duration::from_secs(1));
        let rejoined = async {
            leader_of(cluster, &[0, 1, 2]).await;
            until("a write succeeds", async || member.put(put("ready", "1")).await.is_ok()).await;
        };
        tokio::time::timeout(Duration::from_secs(30), rejoined).await.expect("the member rejoins");
        self.resumed = Some((endpoint, began..Instant::now()));
    }

    /// A resumed etcd accepts puts before its peer connections are back, and can drop them.
    fn timed_out_during_resume(&self, began: Instant, error: &Error) -> bool {
        let Error::Status { endpoint, status, outcome: Outcome::Unknown } = error else {
            return false;
        };
        let Some((member, period)) = &self.resumed else { return false };
        endpoint == member
            && period.contains(&began)
            && status.message.starts_with("etcdserver: request timed out")
    }

    /// Stops the workload, and compares the result of each put with the stored keys.
    ///
    /// No put that began after `recovered_at` may have failed, except by a timeout on a member
    /// that was resuming. Returns the numbers of puts that were acknowledged, were not applied, and
    /// have an unknown outcome.
    async fn end(mut self, client: &Client, recovered_at: Instant) -> [usize; 3] {
        self.stop.store(true, Ordering::SeqCst);
        while let Some(count) = self.readers.join_next().await {
            assert!(count.unwrap() > 0);
        }
        let mut results = BTreeMap::new();
        while let Some(all) = self.writers.join_next().await {
            results.extend(all.unwrap().into_iter().map(|result| (result.key.clone(), result)));
        }
        let mut all = client
            .pages(
                RangeRequest {
                    key: format!("{}/", self.prefix).into(),
                    range_end: format!("{}0", self.prefix).into(),
                    ..Default::default()
                },
                None,
            )
            .unwrap();
        let mut stored = HashMap::new();
        while let Some(page) = all.next().await.unwrap() {
            for kv in page.kvs {
                stored.insert(String::from_utf8_lossy(&kv.key).into_owned(), kv.version);
            }
        }
        let mut counts = [0; 3];
        for (key, result) in &results {
            let version = stored.remove(key);
            assert_ne!(version.unwrap_or(1), 2, "{key} was written twice");
            let outcome = result.error.as_ref().map(Error::outcome);
            match (outcome, version) {
                (None, Some(_)) => counts[0] += 1,
                (None, None) => panic!("{key} was acknowledged and is lost"),
                (Some(Outcome::NotApplied), None) => counts[1] += 1,
                (Some(Outcome::NotApplied), Some(_)) => panic!("{key} was applied after all"),
                (Some(Outcome::Unknown), _) => counts[2] += 1,
                (Some(Outcome::Applied), _) => panic!("{key}: {:?}", result.error),
            }
            if let Some(error) = &result.error
                && !self.timed_out_during_resume(result.began, error)
            {
                let delay = result.began.saturating_duration_since(recovered_at);
                assert!(delay.is_zero(), "{key} began {delay:?} after the recovery: {error}");
            }
        }
        assert!(stored.is_empty(), "keys that nobody wrote");
        counts
    }
}

/// Waits until all `members` agree on a leader among them, and returns its index.
async fn leader_of(cluster: &Cluster, members: &[usize]) -> usize {
    let (client, started) = (cluster.client(), Instant::now());
    loop {
        assert!(started.elapsed().as_secs() < 120, "members {members:?} elected no leader");
        let mut leaders = Vec::new();
        let mut ids = HashMap::new();
        for at in members {
            let member = client.at(&cluster.endpoint(*at)).within(Duration::from_secs(1));
            if let Ok(status) = member.status().await {
                ids.insert(status.header.unwrap().member_id, *at);
                leaders.push(status.leader);
            }
        }
        if leaders.len() == members.len()
            && leaders.iter().all(|leader| *leader == leaders[0])
            && let Some(at) = ids.get(&leaders[0])
        {
            return *at;
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Sends reads to every endpoint in turn. A read on a frozen member returns only after the client
/// has marked that connection as unresponsive, and has retried on another.
async fn wait_until_frozen_member_is_avoided(client: &Client) {
    let reads = (0..2 * WRITERS).map(|_| client.range(get("ready")));
    futures_util::future::try_join_all(reads).await.expect("a read does not fail");
}

async fn id_of(cluster: &Cluster, at: usize) -> u64 {
    let client = cluster.client().at(&cluster.endpoint(at)).within(Duration::from_secs(5));
    client.status().await.unwrap().header.unwrap().member_id
}

fn others(at: usize) -> Vec<usize> {
    (0..3).filter(|other| *other != at).collect()
}

fn client_requiring_leader(cluster: &Cluster) -> Client {
    cluster.client_with(|config| config.require_leader = true).within(Duration::from_secs(30))
}

const PAUSE: Duration = Duration::from_millis(500);

#[expect(clippy::print_stderr, reason = "prints the counts for --nocapture")]
fn print_counts(what: &str, counts: [usize; 3]) {
    let [known, refused, unknown] = counts;
    eprintln!("{what}: {known} acknowledged, {refused} not applied, {unknown} unknown");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn put_outcomes_are_accurate_while_a_member_is_killed_or_frozen() {
    for (version, binary) in etcd::sampled_servers() {
        let cluster = Cluster::start(&binary, 3, &[]).await;
        let client = client_requiring_leader(&cluster);
        for (prefix, leader, killed) in [
            ("killed-leader", true, true),
            ("killed-follower", false, true),
            ("frozen-leader", true, false),
            ("frozen-follower", false, false),
        ] {
            let first = leader_of(&cluster, &[0, 1, 2]).await;
            let victim = if leader { first } else { (first + 1) % 3 };
            let mut workload = Workload::begin(&client, prefix);
            workload.progress().await;
            if killed {
                cluster.kill(victim);
            } else {
                cluster.inject("pause", victim);
            }
            leader_of(&cluster, &others(victim)).await;
            if !killed {
                wait_until_frozen_member_is_avoided(&client).await;
            }
            let recovered_at = Instant::now();
            if killed {
                workload.progress().await;
                cluster.run(victim);
            } else {
                // Every writer may be waiting on the frozen member, so there is no event to wait
                // for. The member stays frozen to show that new puts avoid it.
                tokio::time::sleep(4 * PAUSE).await;
                workload.resume(&cluster, victim).await;
            }
            let all = leader_of(&cluster, &[0, 1, 2]);
            tokio::time::timeout(Duration::from_secs(30), all).await.expect("the member rejoins");
            workload.progress().await;
            let counts = workload.end(&client, recovered_at).await;
            print_counts(&format!("etcd {version}, {prefix}"), counts);
            assert!(counts[0] > WRITERS, "{counts:?}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn put_outcomes_are_accurate_while_the_leader_moves() {
    for (version, binary) in etcd::sampled_servers() {
        let cluster = Cluster::start(&binary, 3, &[]).await;
        let client = client_requiring_leader(&cluster);
        let workload = Workload::begin(&client, "moved");
        for _ in 0..3 {
            workload.progress().await;
            let leader = leader_of(&cluster, &[0, 1, 2]).await;
            let target_id = id_of(&cluster, (leader + 1) % 3).await;
            let at = client.at(&cluster.endpoint(leader));
            at.move_leader(MoveLeaderRequest { target_id }).await.unwrap();
        }
        leader_of(&cluster, &[0, 1, 2]).await;
        let recovered_at = Instant::now();
        workload.progress().await;
        let counts = workload.end(&client, recovered_at).await;
        print_counts(&format!("etcd {version}, leader moved three times"), counts);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn partitioned_member_is_avoided() {
    for (version, binary) in etcd::servers_where(|version| version >= "3.5") {
        let cluster = Cluster::start(&binary, 3, &[]).await;
        let client = client_requiring_leader(&cluster);
        for (prefix, leader) in [("cut-follower", false), ("cut-leader", true)] {
            let first = leader_of(&cluster, &[0, 1, 2]).await;
            let victim = if leader { first } else { (first + 1) % 3 };
            let id = id_of(&cluster, victim).await;
            // Watch on every member, so that one watch is on the isolated member.
            let mut watchers = Vec::new();
            for at in 0..3 {
                let own = client_of(&[cluster.endpoint(at)], |_| {});
                watchers.push(own.watch(watch(&format!("{prefix}-w"), 0)).await.unwrap());
                own.set_endpoints(&cluster.endpoints());
            }
            let workload = Workload::begin(&client, prefix);
            workload.progress().await;
            cluster.inject("isolate", victim);
            leader_of(&cluster, &others(victim)).await;
            // The isolated member notices the loss of its leader after an election timeout or two.
            let alone = cluster.client().at(&cluster.endpoint(victim));
            let alone = alone.within(Duration::from_secs(30));
            while alone.status().await.unwrap().leader != 0 {
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
            let recovered_at = Instant::now();
            for n in 1..=40u32 {
                client.put(put(&format!("{prefix}-w"), &n.to_string())).await.unwrap();
                // With `require_leader`, even a serializable read avoids the isolated member.
                let stale = RangeRequest { serializable: true, ..get("ready") };
                let reply = client.require_leader(true).range(stale).await.unwrap();
                assert_ne!(reply.header.unwrap().member_id, id);
            }
            for watcher in &mut watchers {
                let seen = tokio::time::timeout(Duration::from_secs(30), values(watcher, 40));
                let seen = seen.await.expect("the watch has moved");
                assert_eq!(seen, (1..=40).map(|n: u32| n.to_string()).collect::<Vec<_>>());
            }
            cluster.inject("heal", victim);
            let all = leader_of(&cluster, &[0, 1, 2]);
            tokio::time::timeout(Duration::from_secs(60), all).await.expect("the member rejoins");
            let counts = workload.end(&client, recovered_at).await;
            print_counts(&format!("etcd {version}, {prefix}"), counts);
        }
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn reads_are_spread_evenly_and_survive_a_dead_member() {
    for (_, binary) in etcd::sampled_servers() {
        let cluster = Cluster::start(&binary, 3, &[]).await;
        // A member that is still starting, or that seems silent under load, would lose its turn.
        let client = cluster.client_with(|config| config.patience = Duration::from_secs(20));
        let client = client.within(Duration::from_secs(20));
        for endpoint in cluster.endpoints() {
            client.at(&endpoint).wait_for_ready(true).range(get("ready")).await.unwrap();
        }
        async fn spread(client: &Client, calls: usize) -> HashMap<u64, usize> {
            let mut spread = HashMap::new();
            for _ in 0..calls {
                let reply = client.range(get("ready")).await.unwrap();
                *spread.entry(reply.header.unwrap().member_id).or_default() += 1;
            }
            spread
        }
        let mut thirds: Vec<_> = spread(&client, 100).await.into_values().collect();
        thirds.sort_unstable();
        assert_eq!(thirds, [33, 33, 34]);
        let follower = (leader_of(&cluster, &[0, 1, 2]).await + 1) % 3;
        let id = id_of(&cluster, follower).await;
        cluster.kill(follower);
        let halves = spread(&client, 100).await;
        assert!(!halves.contains_key(&id), "{halves:?}");
        assert!(halves.values().all(|count| (48..=52).contains(count)), "{halves:?}");
        cluster.run(follower);
        while !spread(&client, 3).await.contains_key(&id) {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        let mut thirds: Vec<_> = spread(&client, 300).await.into_values().collect();
        thirds.sort_unstable();
        assert_eq!(thirds, [100, 100, 100]);
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn lost_quorum_errors_name_every_endpoint() {
    for (_, binary) in etcd::sampled_servers() {
        let cluster = Cluster::start(&binary, 3, &[]).await;
        cluster.kill_all([0, 1]);
        let left = cluster.client().at(&cluster.endpoint(2)).within(Duration::from_secs(5));
        until("the leader is lost", async || left.status().await.unwrap().leader == 0).await;
        let client = client_requiring_leader(&cluster).within(Duration::from_secs(4));
        let stale = RangeRequest { serializable: true, ..get("ready") };
        let plain = client_of(&cluster.endpoints(), |_| {}).within(Duration::from_secs(4));
        for _ in 0..10 {
            assert_eq!(plain.range(stale.clone()).await.unwrap().kvs.len(), 1);
        }
        for error in [
            client.put(put("k", "v")).await.unwrap_err(),
            client.range(get("ready")).await.unwrap_err(),
            plain.put(put("k", "v")).await.unwrap_err(),
        ] {
            let text = error.to_string();
            assert!(matches!(error, Error::Deadline { .. } | Error::Status { .. }), "{text}");
            // The error names the surviving member, and each dead member with its cause.
            assert_eq!(text.matches("connection refused").count(), 2, "{text}");
            assert!(text.contains(&cluster.endpoint(2)), "{text}");
        }
        let error = client.put(put("k", "v")).await.unwrap_err();
        assert_eq!(error.outcome(), Outcome::NotApplied, "the member rejects it without a leader");
        let error = plain.put(put("k", "v")).await.unwrap_err();
        assert_eq!(error.outcome(), Outcome::Unknown, "the member may still propose it");
    }
}

async fn values(watcher: &mut Watcher, count: usize) -> Vec<String> {
    let mut values = Vec::new();
    while values.len() < count {
        let reply = watcher.next().await.unwrap().expect("the watch ended early");
        for event in reply.events {
            values.push(String::from_utf8_lossy(&event.kv.unwrap().value).into_owned());
        }
    }
    values
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn watch_moves_away_from_a_frozen_member() {
    let binary = etcd::newest();
    let cluster = Cluster::start(&binary, 3, &[]).await;
    leader_of(&cluster, &[0, 1, 2]).await;
    for victim in 0..3 {
        let rest: Vec<_> = others(victim).into_iter().map(|at| cluster.endpoint(at)).collect();
        let writer = client_of(&rest, |_| {}).within(Duration::from_secs(20));
        // The client knows only the victim at first, so the watch starts there.
        let key = format!("frozen-{victim}");
        let client = client_of(&[cluster.endpoint(victim)], |_| {});
        let mut watcher = client.watch(watch(&key, 0)).await.unwrap();
        client.set_endpoints(&cluster.endpoints());
        writer.put(put(&key, "1")).await.unwrap();
        assert_eq!(values(&mut watcher, 1).await, ["1"]);
        cluster.inject("pause", victim);
        leader_of(&cluster, &others(victim)).await;
        tokio::time::sleep(2 * PAUSE).await;
        for n in 2..=20u32 {
            writer.put(put(&key, &n.to_string())).await.unwrap();
        }
        let seen = tokio::time::timeout(Duration::from_secs(30), values(&mut watcher, 19)).await;
        let seen = seen.expect("within the time of a keepalive and its answer");
        assert_eq!(seen, (2..=20).map(|n: u32| n.to_string()).collect::<Vec<_>>());
        cluster.inject("resume", victim);
        leader_of(&cluster, &[0, 1, 2]).await;
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn compaction_during_a_disconnect_reports_the_missing_revisions() {
    for (_, binary) in etcd::sampled_servers() {
        let cluster = Cluster::start(&binary, 1, &[]).await;
        let proxy = Proxy::start(cluster.endpoint(0).parse().unwrap()).await;
        let direct = cluster.client().within(Duration::from_secs(20));
        let through = client_of(&[proxy.endpoint()], |_| {});
        let mut watcher = through.watch(watch("c", 0)).await.unwrap();
        let first = direct.put(put("c", "1")).await.unwrap().header.unwrap().revision;
        assert_eq!(values(&mut watcher, 1).await, ["1"]);
        proxy.close(true);
        for n in 2..=9u32 {
            direct.put(put("c", &n.to_string())).await.unwrap();
        }
        let request = CompactionRequest { revision: first + 6, physical: true };
        direct.compact(request).await.unwrap();
        proxy.close(false);
        match watcher.next().await {
            Err(WatchError::Compacted { wanted, compacted, .. }) => {
                assert_eq!((wanted, compacted), (first + 1, first + 6));
            }
            other => panic!("{other:?}"),
        }
        // The revision in the error is enough to resume.
        let mut again = through.watch(watch("c", first + 6)).await.unwrap();
        assert_eq!(values(&mut again, 3).await, ["7", "8", "9"]);
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn events_of_one_revision_arrive_together_above_the_message_limit() {
    for (_, binary) in etcd::sampled_servers() {
        let cluster = Cluster::start(&binary, 1, &[]).await;
        let client = cluster.client().within(Duration::from_secs(20));
        let value = "v".repeat(11_000);
        let write = || TxnRequest {
            success: (0..128)
                .map(|n| RequestOp {
                    request: Some(Request::RequestPut(put(&format!("f/{n:03}"), &value))),
                })
                .collect(),
            ..Default::default()
        };
        client.txn(write()).await.unwrap();
        let request =
            WatchCreateRequest { range_end: "f0".into(), prev_kv: true, ..watch("f/", 0) };
        let mut watcher = client.watch(request).await.unwrap();
        let revision = client.txn(write()).await.unwrap().header.unwrap().revision;
        let reply = watcher.next().await.unwrap().unwrap();
        assert_eq!(reply.events.len(), 128);
        let size: usize = reply
            .events
            .iter()
            .map(|event| {
                assert_eq!(event.kv.as_ref().unwrap().mod_revision, revision);
                event.kv.as_ref().unwrap().value.len() + event.prev_kv.as_ref().unwrap().value.len()
            })
            .sum();
        assert!(size > 2 << 20, "more than the server sends in one message: {size}");
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn short_lease_survives_its_leader_but_not_the_quorum() {
    for (version, binary) in etcd::servers_where(|version| version >= "3.5") {
        let cluster = Cluster::start(&binary, 3, &[]).await;
        let client = cluster.client().within(Duration::from_secs(10));
        // The TTL must outlast an election with a split vote.
        let lease = client.lease_grant(LeaseGrantRequest { ttl: 9, id: 0 }).await.unwrap().id;
        let owned = PutRequest { lease, ..put("owned", "x") };
        client.put(owned).await.unwrap();
        let mut kept = client.keep_alive(lease);
        kept.next().await.unwrap();
        let leader = leader_of(&cluster, &[0, 1, 2]).await;
        tokio::time::sleep(JUST_BEFORE_RENEWAL).await;
        cluster.kill(leader);
        for _ in 0..6 {
            assert_eq!(kept.next().await.unwrap().ttl, 9, "etcd {version}");
        }
        assert_eq!(client.range(get("owned")).await.unwrap().kvs.len(), 1);
        // Without a second member there is no quorum, so the lease cannot be renewed.
        let second = others(leader)[0];
        cluster.kill(second);
        let gone = tokio::time::timeout(Duration::from_secs(20), kept.gone()).await;
        let gone = gone.expect("soon after the TTL");
        assert!(matches!(gone, KeepAliveError::Unanswered { id, .. } if id == lease), "{gone}");
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn lock_and_election_services_work() {
    for (_, binary) in etcd::sampled_servers() {
        let cluster = Cluster::start(&binary, 1, &[]).await;
        let client = cluster.client().within(Duration::from_secs(20));
        let grant = || client.lease_grant(LeaseGrantRequest { ttl: 60, id: 0 });
        let (one, two) = (grant().await.unwrap().id, grant().await.unwrap().id);
        let lock = |lease| v3lockpb::LockRequest { name: "l".into(), lease };
        let held = client.lock(lock(one)).await.unwrap();
        assert_eq!(held.key, format!("l/{one:x}"), "the key that a client would make");
        let waiting = tokio::spawn({
            let client = client.clone();
            let request = lock(two);
            async move { client.lock(request).await }
        });
        let both = || RangeRequest { range_end: "l0".into(), ..get("l/") };
        until("both queue", async || client.range(both()).await.unwrap().kvs.len() >= 2).await;
        assert!(!waiting.is_finished());
        client.unlock(v3lockpb::UnlockRequest { key: held.key }).await.unwrap();
        assert_eq!(waiting.await.unwrap().unwrap().key, format!("l/{two:x}"));

        let leader_now = || v3electionpb::LeaderRequest { name: "e".into() };
        let error = client.leader(leader_now()).await.unwrap_err();
        assert!(error.upstream_text().contains("no leader"), "{error}");
        let mut observed = client.observe(&leader_now());
        let request =
            v3electionpb::CampaignRequest { name: "e".into(), lease: one, value: "us".into() };
        let won = client.campaign(request).await.unwrap().leader.unwrap();
        assert_eq!(client.leader(leader_now()).await.unwrap().kv.unwrap().value, "us");
        assert_eq!(observed.next().await.unwrap().unwrap().kv.unwrap().value, "us");
        let request =
            v3electionpb::ProclaimRequest { leader: Some(won.clone()), value: "still".into() };
        client.proclaim(request).await.unwrap();
        assert_eq!(observed.next().await.unwrap().unwrap().kv.unwrap().value, "still");
        client.resign(v3electionpb::ResignRequest { leader: Some(won) }).await.unwrap();
        let error = client.leader(leader_now()).await.unwrap_err();
        assert!(error.upstream_text().contains("no leader"), "{error}");
    }
}

#[tokio::test]
#[ignore = "five minutes"]
async fn manual_each_version_keeps_connections_for_five_idle_minutes() {
    let binary = etcd::newest();
    let cluster = Cluster::start(&binary, 1, &[]).await;
    // etcd would close a connection that really pinged every two seconds.
    let frequent_pinger = || {
        let keepalive = etcdkit::client::Keepalive {
            interval: Duration::from_secs(2),
            ..etcdkit::client::Keepalive::default()
        };
        cluster.client_with(|config| config.keepalive = Some(keepalive))
    };
    let (idle, watching) = (frequent_pinger(), frequent_pinger());
    idle.range(get("ready")).await.unwrap();
    let mut watcher = watching.watch(watch("w", 0)).await.unwrap();
    let peers = || {
        let peer = |client: &Client| client.peer(&cluster.endpoint(0)).unwrap().local;
        (peer(&idle), peer(&watching))
    };
    let before = peers();
    tokio::time::sleep(Duration::from_secs(310)).await;
    idle.put(put("w", "1")).await.unwrap();
    assert_eq!(values(&mut watcher, 1).await, ["1"]);
    assert_eq!(peers(), before, "the same connections as before");
}
