//! Backs up three real members to MinIO while the leader, the recorder and MinIO are killed.
//!
//! `ETCDKIT_RESTORES` sets the number of random revisions that are booted on real etcd.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicI64};
use std::time::Duration;

use etcdkit::client::{Client, Config};
use etcdkit::pb::etcdserverpb::*;
use etcdkit::pb::mvccpb::KeyValue;
use serde_json::Value;

use super::harness::{QUICK, Recorder, delete, put, wait_for_backup};
use super::s3::Minio;
use crate::support::etcd::{binary, newest_version};
use crate::support::process::{Server, eventually};
use crate::support::requests::txn;
use crate::support::tracked_cluster::TrackedCluster;

const KEYLESS: i64 = 1;

/// Leases with even IDs expire during the test.
fn ttl(id: i64) -> i64 {
    if id % 2 == 0 { 3 } else { 1000 + id }
}

fn all_keys(revision: i64) -> RangeRequest {
    RangeRequest { key: "\0".into(), range_end: "\0".into(), revision, ..Default::default() }
}

/// The progress of the workload.
#[derive(Default)]
struct Load {
    revision: AtomicI64,
    expiries: AtomicI64,
    stop: AtomicBool,
}

impl Load {
    /// Writes until it is stopped. Returns the keys that etcd had at each revision.
    async fn run(&self, client: &Client) -> Vec<Vec<KeyValue>> {
        let (mut random, mut states) = (fastrand::Rng::with_seed(7), vec![Vec::new()]);
        for step in (2..).take_while(|_| !self.stop.load(Relaxed)) {
            let mut requests = vec![put(&format!("b{}", random.u8(..20)), &format!("{step}"), 0)];
            let key = format!("a{}", random.u8(..20));
            requests.push(if random.bool() {
                put(&key, "", 0)
            } else {
                delete(&key, &format!("{key}~"))
            });
            // Requests fail while there is no leader. The reads below show what took effect.
            if step % 5 == 0 {
                let _ = client.lease_grant(LeaseGrantRequest { id: step, ttl: ttl(step) }).await;
                requests.extend(["x", "y"].map(|name| put(&format!("{name}{step}"), "", step)));
            }
            let _ = client.txn(txn(requests)).await;
            while let Ok(reply) = client.range(all_keys(states.len() as i64)).await {
                let leased = |keys: &[KeyValue]| keys.iter().filter(|key| key.lease != 0).count();
                let expired = leased(&reply.kvs) < leased(states.last().unwrap());
                self.expiries.fetch_add(expired.into(), Relaxed);
                self.revision.store(states.len() as i64, Relaxed);
                states.push(reply.kvs);
            }
            if step % 10 == 0 && states.len() > 40 {
                let revision = states.len() as i64 - 40;
                let _ = client.compact(CompactionRequest { revision, physical: true }).await;
            }
            tokio::time::sleep(Duration::from_millis(30)).await;
        }
        states
    }

    fn advance(&self, revisions: i64) {
        let target = self.revision.load(Relaxed) + revisions;
        eventually("the load advances", || self.revision.load(Relaxed) >= target);
    }
}

#[test]
#[ignore = "needs real etcd and MinIO"]
fn restores_equal_the_cluster_after_failures() {
    let version = newest_version();
    let etcd = binary(version, "etcd");
    let (mut cluster, mut minio) = (TrackedCluster::new(version, etcd), Minio::new());
    cluster.launch(&[]);
    let endpoints: Vec<_> = (0..3).map(|at| cluster.url(at)).collect();
    let (exports, home) = (minio.exports(), cluster.path(""));
    let flags = format!("s3://bucket/b --hash-interval 500ms --endpoints {}", endpoints.join(","));
    let record = || Recorder::start(&home, &exports, &flags);
    let list = format!("{exports}ekutl backup list s3://bucket/b -w json || true");
    let client = Client::new(Config { endpoints, ..Config::default() })
        .unwrap()
        .within(Duration::from_secs(2));
    cluster
        .runtime
        .block_on(
            cluster.client(0).lease_grant(LeaseGrantRequest { id: KEYLESS, ttl: ttl(KEYLESS) }),
        )
        .unwrap();
    let mut recorder = record();
    wait_for_backup(|| cluster.shell(&list));

    let load = std::sync::Arc::new(Load::default());
    let shared = load.clone();
    let states = cluster.runtime.spawn(async move { shared.run(&client).await });
    load.advance(60);
    // The recorder follows the first endpoint, so it loses its member with the leader.
    cluster.lead(0);
    cluster.kill(0);
    load.advance(20);
    // The second pause is long enough for a compaction to overtake the backup.
    for pause in [10, 70] {
        wait_for_backup(|| cluster.shell(&list));
        drop(recorder);
        load.advance(pause);
        recorder = record();
    }
    wait_for_backup(|| cluster.shell(&list));
    minio.process = None;
    load.advance(30);
    minio.start();
    eventually("leases expire", || load.expiries.load(Relaxed) >= 3);
    load.stop.store(true, Relaxed);
    let states = cluster.runtime.block_on(states).unwrap();
    wait_for_backup(|| cluster.shell(&list));
    recorder.stop();
    cluster.kill_all(&[0, 1, 2]);

    let listing = cluster.shell(&format!("{exports}ekutl backup verify s3://bucket/b -w json"));
    assert!(listing.contains("compacted") && !listing.contains("history-changed"), "{listing}");
    let listing: Value = serde_json::from_str(&listing).unwrap();
    let last = states.len() as i64 - 1;
    let mut listed = BTreeSet::new();
    for chain in listing["chains"].as_array().unwrap() {
        let bound = |name: &str| chain["restorable"][name].as_i64().unwrap();
        listed.extend(bound("first_revision")..=bound("last_revision").min(last));
    }
    assert!(listed.remove(&last) && listed.len() >= 50, "{listing}");
    let count = std::env::var("ETCDKIT_RESTORES").map_or(4, |count| count.parse().unwrap());
    for revision in fastrand::choose_multiple(listed, count).into_iter().chain([last]) {
        check_restore(&cluster, version, &exports, revision, &states[revision as usize]);
    }
}

fn check_restore(
    cluster: &TrackedCluster,
    version: &str,
    exports: &str,
    revision: i64,
    keys: &[KeyValue],
) {
    let report = cluster.shell(&format!(
        "{exports}rm -rf out.db restored
         ekutl backup restore s3://bucket/b --to-rev {revision} --out out.db -w json
         {} snapshot restore out.db --data-dir restored >&2",
        binary(version, "etcdutl").display()
    ));
    let report: Value = serde_json::from_str(&report).unwrap();
    assert_eq!(report["revision"], revision);
    let status = format!("{} snapshot status out.db -w json", binary(version, "etcdutl").display());
    let status: Value =
        serde_json::from_str(&cluster.shell(&format!("{status} 2>/dev/null"))).unwrap();
    // etcdutl reports 0 for a database without rows.
    assert_eq!(status["revision"].as_i64().unwrap().max(1), revision);
    let estimated = report["estimated_leases"].as_array().unwrap();
    let is_estimated = |id: i64| estimated.contains(&format!("{id:016x}").into());
    let ids = keys.iter().map(|key| key.lease).filter(|id| *id != 0).chain([KEYLESS]);
    let expected: BTreeMap<_, _> =
        ids.map(|id| (id, if is_estimated(id) && ttl(id) == 3 { 60 } else { ttl(id) })).collect();

    // Short leases expire soon after the start, so their TTLs are read from the restored file.
    let dump = cluster.shell("ek-dump-db iterate-bucket restored lease --decode");
    for (id, ttl) in &expected {
        assert!(
            dump.contains(&format!("ID={id:016x}, TTL={ttl}s")),
            "revision {revision}: {id:x}\n{dump}"
        );
    }
    let server = Server::start(&binary(version, "etcd"), &cluster.path("restored"), &QUICK);
    let client = server.client();
    cluster.runtime.block_on(async {
        assert_eq!(
            client.range(all_keys(revision)).await.unwrap().kvs,
            keys,
            "revision {revision}"
        );
        let current = client.range(all_keys(0)).await.unwrap().kvs;
        assert!(current.iter().all(|key| keys.contains(key)), "revision {revision}");
        let mut lasting = keys.iter().filter(|key| key.lease == 0 || ttl(key.lease) > 1000);
        assert!(lasting.all(|key| current.contains(key)), "revision {revision}");
        for (&id, &ttl) in expected.iter().filter(|(_, ttl)| **ttl > 1000) {
            let lease =
                client.lease_time_to_live(LeaseTimeToLiveRequest { id, keys: true }).await.unwrap();
            let attached = keys.iter().filter(|key| key.lease == id).count();
            assert_eq!(
                (lease.granted_ttl, lease.keys.len()),
                (ttl, attached),
                "revision {revision}"
            );
        }
    });
}
