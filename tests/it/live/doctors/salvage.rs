//! `ekutl salvage` on the members of a real cluster.

use etcdkit::pb::etcdserverpb::compare::TargetUnion;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::*;

use super::site::{Site, assert_has, each_version};

/// Runs four writers that compete for the same keys, as Kubernetes controllers do.
fn churn(site: &Site, round: i64) {
    let writers = (0..4).map(|writer| {
        let client = site.client(writer % 3);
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
    site.runtime.block_on(futures_util::future::join_all(writers.collect::<Vec<_>>()));
    let revision = site.status(0).header.unwrap().revision - 20;
    site.shell(&format!("ekctl compaction {revision} --endpoints {}", site.url(0)));
}

/// Replaces the directories of all members with a snapshot, and starts them.
fn restore(site: &mut Site, snapshot: &str) {
    let peers = [0, 1, 2].map(|at| format!("m{at}={}", site.peer_url(at))).join(",");
    for at in 0..3 {
        site.shell(&format!(
            "rm -r m{at}; ekutl snapshot restore {snapshot} --data-dir m{at} --name m{at} \
             --initial-cluster {peers} --initial-advertise-peer-urls {}",
            site.peer_url(at)
        ));
        site.start(at);
    }
    site.settle();
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn damaged_member_is_recovered_exactly_and_runs_on_etcd() {
    each_version(|site| {
        site.launch(&["--snapshot-count=70"]);
        let ctl = format!("ekctl --command-timeout 1m --endpoints {}", site.url(0));
        let keys = "get / --prefix -w json | jq -c '[.header.revision, .kvs]'";
        churn(site, 1);
        // After a restore, the WAL lacks the earlier writes, as it does after a purge.
        site.shell(&format!("{ctl} snapshot save first.db"));
        site.stop(&[0, 1, 2]);
        restore(site, "first.db");
        churn(site, 2);
        site.shell(&format!("{ctl} snapshot save backup.db"));
        churn(site, 3);
        site.write();
        let truth = site.shell(&format!("{ctl} {keys}"));
        site.kill_all(&[0, 1, 2]);

        site.expect(0, "ekutl salvage m1 --include-uncommitted --out healthy.db");
        site.shell("dd if=/dev/zero of=m2/member/snap/db bs=4096 count=30 conv=notrunc");
        site.expect(
            0,
            "ekutl salvage m2 --include-uncommitted --base backup.db --base first.db --out out.db",
        );
        site.expect(1, "ekutl salvage m2 --include-uncommitted --base m1 --out both.db");
        for file in ["healthy.db", "both.db"] {
            assert_eq!(
                site.shell(&format!("ekutl {}", keys.replace("-w", &format!("{file} -w")))),
                truth,
                "{file}"
            );
        }
        restore(site, "out.db");
        assert_eq!(site.shell(&format!("{ctl} {keys}")), truth);
        site.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn write_without_a_recorded_commit_is_listed_and_can_be_included() {
    each_version(|site| {
        site.launch(&["--election-timeout=3000"]);
        site.stop(&[1, 2]);
        site.expect(
            1,
            &format!(
                "ekctl put /orders/last paid --command-timeout 3s --endpoints {}",
                site.url(0)
            ),
        );
        site.kill(0);
        assert_has(&site.expect(1, "ekutl salvage m0 --out without.db"), "put /orders/last");
        assert_eq!(site.shell("ekutl get /orders/last without.db"), "");
        site.expect(0, "ekutl salvage m0 --include-uncommitted --out with.db");
        assert_eq!(site.shell("ekutl get /orders/last with.db"), "/orders/last\npaid\n");
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn forced_member_is_unchanged_and_rejects_the_old_cluster() {
    each_version(|site| {
        site.launch(&[]);
        // The last write is in the database, but its commit is not in the WAL.
        site.stop(&[2]);
        site.write();
        site.write();
        site.shell(&format!("ekctl snapshot save late.db --endpoints {}", site.url(0)));
        site.stop(&[0, 1]);
        site.flags[2].push("--force-new-cluster".into());
        site.start(2);
        site.settle();
        let ctl = format!("ekctl --command-timeout 1m --endpoints {}", site.url(2));
        let keys = "get / --prefix -w json";
        let truth = site.shell(&format!("{ctl} put /forced 1 >/dev/null; {ctl} {keys} | jq .kvs"));
        site.stop(&[2]);
        site.expect(0, "ekutl salvage m2 --out out.db");
        assert_eq!(site.shell(&format!("ekutl {keys} out.db | jq .kvs")), truth);
        let with_base = "ekutl salvage m2 --base late.db --out no.db";
        assert_has(&site.expect(2, with_base), "another history");
        site.shell("rm m2/member/snap/db");
        assert_has(&site.expect(2, with_base), "another history");
    });
}
