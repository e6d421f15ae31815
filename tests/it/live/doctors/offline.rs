//! The advice of `ekutl doctor`, for one member and for several.

use std::time::Duration;

use etcdkit::pb::etcdserverpb::PutRequest;
use futures_util::future::join_all;

use crate::support::assertions::assert_has;
use crate::support::process::eventually;
use crate::support::tracked_cluster::each_version;

const ZERO_METAS: &str = "dd if=/dev/zero bs=4096 count=2 conv=notrunc";

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn damaged_leader_is_replaced() {
    each_version(|cluster| {
        cluster.launch(&[]);
        cluster.kill(0);
        cluster.shell(&format!("{ZERO_METAS} of=m0/member/snap/db"));
        cluster.follow(&cluster.expect(1, "ekutl doctor m0"));
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn removed_member_is_added_again() {
    each_version(|cluster| {
        cluster.launch(&[]);
        // A leader always applies its own removal.
        cluster.shell(&format!("ekctl member remove m0 --wait 1m --endpoints {}", cluster.url(1)));
        cluster.wait_for_exit(0);
        let report = cluster.expect(1, "ekutl doctor m0");
        assert!(!report.contains("member remove"), "{report}");
        cluster.follow(&report);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn removal_that_the_member_only_logged_is_reported() {
    each_version(|cluster| {
        cluster.launch(&["--strict-reconfig-check=false", "--election-timeout=3000"]);
        // Without followers, the leader logs its removal and cannot commit it.
        let id = cluster.id(0);
        cluster.stop(&[1, 2]);
        cluster.expect(
            1,
            &format!(
                "ekctl member remove m0 --force --command-timeout 3s --endpoints {}",
                cluster.url(0)
            ),
        );
        cluster.kill(0);
        let report = cluster.expect(2, "ekutl doctor m0");
        assert_has(&report, &format!("removes this member ({id:x})"));

        // The others remove it while it is down, which only their files show.
        (1..3).for_each(|at| cluster.start(at));
        cluster.settle();
        cluster.shell(&format!("ekctl member remove m0 --wait 1m --endpoints {}", cluster.url(1)));
        cluster.write();
        assert_has(&cluster.expect(1, "ekutl doctor m0 m1 m2"), "m0 removed");
        cluster.follow(&report);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn corrupt_member_is_found_by_comparing_directories() {
    each_version(|cluster| {
        cluster.launch(&[cluster.corruption_check()]);
        cluster.corrupt_value(2);
        cluster.wait_for_alarm("CORRUPT");
        cluster.stop(&[0, 1, 2]);
        let healthy = cluster.expect(0, "ekutl doctor m0");
        assert!(!healthy.contains("member remove"), "{healthy}");
        // Two members cannot outvote each other, but the value also differs from its WAL entry.
        assert_has(&cluster.expect(1, "ekutl doctor m2 m1"), "Keep m1");
        let report = cluster.expect(1, "ekutl doctor m2 m1 m0");
        assert_has(&report, "m2 diverged");
        assert_has(&report, "m2 and m1 differ at revision 3, in key /kept/1");
        cluster.follow(&report);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn lost_quorum_is_rebuilt_from_the_member_that_has_every_write() {
    each_version(|cluster| {
        cluster.launch(&[]);
        cluster.lose_writes(&[2]);
        cluster.stop(&[0, 1, 2]);
        cluster.shell("rm -r m0");
        let report = cluster.expect(1, "ekutl doctor --quorum-lost m2 m1");
        assert_has(&report, "Keep m1");
        cluster.follow(&report);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn lost_quorum_keeps_the_writes_that_only_damaged_members_have() {
    each_version(|cluster| {
        cluster.launch(&[]);
        cluster.stop(&[2]);
        cluster.write();
        cluster.kill_all(&[0, 1]);
        assert_has(&cluster.expect(0, "ekutl doctor m2 m1"), "Keep m1");
        cluster.shell("rm -r m0/member/wal m0/member/snap/db m1/member/snap/db");
        let report = cluster.expect(1, "ekutl doctor m0 m1 m2");
        assert_has(&report, "ekutl salvage m1 --base m2");
        assert_has(&report, "the advice assumes m0");
        cluster.follow(&report);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn full_cluster_is_compacted() {
    each_version(|cluster| {
        cluster.launch(&["--quota-backend-bytes=2000000"]);
        cluster.fill();
        cluster.stop(&[1]);
        let report = cluster.expect(0, "ekutl doctor m1");
        cluster.start(1);
        cluster.settle();
        cluster.follow(report.split_once("This keeps the quota").unwrap().1);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn outdated_copy_does_not_count_toward_a_quorum() {
    each_version(|cluster| {
        cluster.launch(&[]);
        cluster.stop(&[2]);
        cluster.copy(1, "m1.copy");
        cluster.write();
        cluster.stop(&[0, 1]);
        cluster.shell("rm m0/member/snap/db m1/member/snap/db");
        let report = cluster.expect(1, "ekutl doctor m2 m1.copy m1 m0");
        assert_has(&report, "m1.copy m1 outdated");
        cluster.follow(&report);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn newest_copy_of_a_member_casts_its_vote() {
    each_version(|cluster| {
        cluster.launch(&[]);
        cluster.copy(1, "m1.copy");
        cluster.write();
        cluster.stop(&[0, 1, 2]);
        cluster.shell("LC_ALL=C sed -i s/value-7-end/Value-7-end/g m2/member/snap/db");
        for copies in ["m1.copy m1", "m1 m1.copy"] {
            assert_has(&cluster.expect(1, &format!("ekutl doctor {copies} m0 m2")), "m2 diverged");
        }
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn old_leader_with_a_longer_uncommitted_log_is_not_kept() {
    each_version(|cluster| {
        cluster.launch(&["--election-timeout=3000"]);
        cluster.stop(&[1, 2]);
        let client = cluster.client(0).within(Duration::from_secs(2));
        let put = PutRequest { key: "unacknowledged".into(), ..Default::default() };
        cluster.runtime.block_on(join_all((0..40).map(|_| client.put(put.clone()))));
        cluster.kill(0);
        (1..3).for_each(|at| cluster.start(at));
        cluster.settle();
        cluster.write();
        cluster.copy(1, "lagging");
        cluster.write();
        cluster.stop(&[1, 2]);
        cluster.shell("rm m2/member/snap/db");
        assert_has(&cluster.expect(0, "ekutl doctor m0 lagging"), "Keep lagging");
        assert_has(&cluster.expect(1, "ekutl doctor m0 lagging m2"), "Keep lagging");
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn both_doctors_report_a_split_by_force_new_cluster() {
    each_version(|cluster| {
        cluster.launch(&[]);
        cluster.stop(&[2]);
        cluster.write();
        cluster.stop(&[0, 1]);
        for at in [1, 2] {
            // The sides must not reach each other, or one learns of its removal and exits.
            cluster.members().inject("isolate", at);
            cluster.flags[at].push("--force-new-cluster".to_owned());
            cluster.start(at);
            eventually("it leads", || cluster.status(at).leader == cluster.id(at));
        }
        for _ in 0..10 {
            let put = PutRequest { key: "split".into(), ..Default::default() };
            cluster.runtime.block_on(cluster.client(2).put(put)).unwrap();
        }
        let both =
            format!("ekctl doctor --sample 0 --endpoints {},{}", cluster.url(1), cluster.url(2));
        assert_has(&cluster.expect(1, &both), "is not one of its members");
        cluster.stop(&[1, 2]);
        assert_has(&cluster.expect(1, "ekutl doctor m1 m2"), "the cluster was split");
        // Each of these two has acknowledged writes that the other lacks.
        assert_has(&cluster.expect(1, "ekutl doctor m0 m2"), "Cannot tell which to keep");
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn member_without_a_snapshot_rebuilds_its_database() {
    each_version(|cluster| {
        cluster.launch(&[]);
        cluster.stop(&[2]);
        cluster.shell("rm m2/member/snap/db");
        assert_has(&cluster.expect(1, "ekutl doctor m2"), "would start");
        cluster.start(2);
        cluster.settle();
    });
}
