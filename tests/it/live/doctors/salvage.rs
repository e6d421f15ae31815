//! `ekutl salvage` on the members of a real cluster.

use etcdkit::pb::etcdserverpb::compare::TargetUnion;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::*;

use crate::support::assertions::assert_has;
use crate::support::tracked_cluster::{TrackedCluster, each_version};

/// Runs four writers that compete for the same keys, as Kubernetes controllers do.
fn churn(cluster: &TrackedCluster, round: i64) {
    let writers = (0..4).map(|writer| {
        let client = cluster.client(writer % 3);
        let mut random = fastrand::Rng::with_seed(round as u64 * 10 + writer as u64);
        async move {
            for _ in 0..25 {
                let key = bytes::Bytes::from(format!("/pods/{}", random.u8(..30)));
                let read = client.range(RangeRequest { key: key.clone(), ..Default::default() });
                let seen = read.await.unwrap().kvs.first().map_or(0, |pair| pair.mod_revision);
                let target_union = Some(TargetUnion::ModRevision(seen));
                let compare = vec![Compare {
                    key: key.clone(),
                    target: 2,
                    target_union,
                    ..Default::default()
                }];
                let request = Some(match random.u8(..5) {
                    0 => Request::RequestDeleteRange(DeleteRangeRequest {
                        key,
                        ..Default::default()
                    }),
                    _ => Request::RequestPut(PutRequest {
                        key,
                        value: format!("{:900}", random.u32(..)).into(),
                        ..Default::default()
                    }),
                });
                client
                    .txn(TxnRequest {
                        compare,
                        success: vec![RequestOp { request }],
                        failure: vec![],
                    })
                    .await
                    .unwrap();
            }
        }
    });
    cluster.runtime.block_on(futures_util::future::join_all(writers.collect::<Vec<_>>()));
    let revision = cluster.status(0).header.unwrap().revision - 20;
    cluster.shell(&format!("ekctl compaction {revision} --endpoints {}", cluster.url(0)));
}

/// Replaces the directories of all members with a snapshot, and starts them.
fn restore(cluster: &mut TrackedCluster, snapshot: &str) {
    let peers = [0, 1, 2].map(|at| format!("m{at}={}", cluster.peer_url(at))).join(",");
    for at in 0..3 {
        cluster.shell(&format!(
            "rm -r m{at}; ekutl snapshot restore {snapshot} --data-dir m{at} --name m{at} \
             --initial-cluster {peers} --initial-advertise-peer-urls {}",
            cluster.peer_url(at)
        ));
        cluster.start(at);
    }
    cluster.settle();
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn damaged_member_is_recovered_exactly_and_runs_on_etcd() {
    each_version(|cluster| {
        cluster.launch(&["--snapshot-count=70"]);
        let ctl = format!("ekctl --command-timeout 1m --endpoints {}", cluster.url(0));
        let keys = "get / --prefix -w json | jq -c '[.header.revision, .kvs]'";
        churn(cluster, 1);
        // After a restore, the WAL lacks the earlier writes, as it does after a purge.
        cluster.shell(&format!("{ctl} snapshot save first.db"));
        cluster.stop(&[0, 1, 2]);
        restore(cluster, "first.db");
        churn(cluster, 2);
        cluster.shell(&format!("{ctl} snapshot save backup.db"));
        churn(cluster, 3);
        cluster.write();
        let truth = cluster.shell(&format!("{ctl} {keys}"));
        cluster.kill_all(&[0, 1, 2]);

        cluster.expect(0, "ekutl salvage m1 --include-uncommitted --out healthy.db");
        cluster.shell("dd if=/dev/zero of=m2/member/snap/db bs=4096 count=30 conv=notrunc");
        cluster.expect(
            0,
            "ekutl salvage m2 --include-uncommitted --base backup.db --base first.db --out out.db",
        );
        cluster.expect(1, "ekutl salvage m2 --include-uncommitted --base m1 --out both.db");
        for file in ["healthy.db", "both.db"] {
            assert_eq!(
                cluster.shell(&format!("ekutl {}", keys.replace("-w", &format!("{file} -w")))),
                truth,
                "{file}"
            );
        }
        restore(cluster, "out.db");
        assert_eq!(cluster.shell(&format!("{ctl} {keys}")), truth);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn write_without_a_recorded_commit_is_listed_and_can_be_included() {
    each_version(|cluster| {
        cluster.launch(&["--election-timeout=3000"]);
        cluster.stop(&[1, 2]);
        cluster.expect(
            1,
            &format!(
                "ekctl put /orders/last paid --command-timeout 3s --endpoints {}",
                cluster.url(0)
            ),
        );
        cluster.kill(0);
        assert_has(&cluster.expect(1, "ekutl salvage m0 --out without.db"), "put /orders/last");
        assert_eq!(cluster.shell("ekutl get /orders/last without.db"), "");
        cluster.expect(0, "ekutl salvage m0 --include-uncommitted --out with.db");
        assert_eq!(cluster.shell("ekutl get /orders/last with.db"), "/orders/last\npaid\n");
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn forced_member_is_unchanged_and_rejects_the_old_cluster() {
    each_version(|cluster| {
        cluster.launch(&[]);
        // The last write is in the database, but its commit is not in the WAL.
        cluster.stop(&[2]);
        cluster.write();
        cluster.write();
        cluster.shell(&format!("ekctl snapshot save late.db --endpoints {}", cluster.url(0)));
        cluster.stop(&[0, 1]);
        cluster.flags[2].push("--force-new-cluster".into());
        cluster.start(2);
        cluster.settle();
        let ctl = format!("ekctl --command-timeout 1m --endpoints {}", cluster.url(2));
        let keys = "get / --prefix -w json";
        let truth =
            cluster.shell(&format!("{ctl} put /forced 1 >/dev/null; {ctl} {keys} | jq .kvs"));
        cluster.stop(&[2]);
        cluster.expect(0, "ekutl salvage m2 --out out.db");
        assert_eq!(cluster.shell(&format!("ekutl {keys} out.db | jq .kvs")), truth);
        let with_base = "ekutl salvage m2 --base late.db --out no.db";
        assert_has(&cluster.expect(2, with_base), "another history");
        cluster.shell("rm m2/member/snap/db");
        // Only a row can contradict a backup, so without the database its verdict is unknown.
        assert_has(&cluster.expect(1, with_base), "late.db is proven only up to revision");
    });
}
