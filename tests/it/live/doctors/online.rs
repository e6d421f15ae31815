//! The advice of `ekctl doctor`.

use std::time::Duration;

use etcdkit::pb::etcdserverpb::{CompactionRequest, DeleteRangeRequest, PutRequest};

use crate::support::assertions::assert_has;
use crate::support::process::{eventually, free_ports};
use crate::support::tracked_cluster::{TrackedCluster, each_version};

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn dead_member_is_replaced_through_a_context_with_a_password() {
    each_version(|cluster| {
        cluster.launch(&["--bcrypt-cost=4"]);
        cluster.kill(2);
        cluster.write();
        cluster.enable_auth();
        let login = "--user root --password-file password --dial-timeout 20s";
        cluster.shell(&format!("ekctl context add prod {login} --endpoints {}", cluster.url(1)));
        let report = cluster.expect(1, "ekctl doctor --sample 0");
        assert_has(&report, "warning quorum 2 of 3 voters are active; one more failure stops");
        assert_has(&report, "ekctl member promote m2 --wait=10m --context prod --member m1,m0");
        cluster.follow(&report);
        cluster.shell("ekctl auth disable");
        cluster.root = None;
        for at in 0..3 {
            eventually("auth is disabled", || {
                cluster.runtime.block_on(cluster.client(at).hash()).is_ok()
            });
        }
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn member_that_lost_writes_is_replaced() {
    each_version(|cluster| {
        cluster.launch(&[]);
        cluster.lose_writes(&[2]);
        // The commands cannot use this context, because they remove its only endpoint.
        cluster.shell(&format!("ekctl context add local --endpoints {}", cluster.url(2)));
        assert_has(
            &cluster.expect(1, "ekctl doctor --sample 0 --skip-hash"),
            "m2 has revision 6 at index",
        );
        let report = cluster.expect(1, "ekctl doctor --sample 0");
        assert_has(&report, "error hashes the data of m2 differs from the majority");
        cluster.follow(&report);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn corrupt_leader_is_replaced_although_the_alarm_names_a_follower() {
    each_version(|cluster| {
        cluster.launch(&[]);
        let check = cluster.corruption_check();
        cluster.flags[2].push(check.to_owned());
        cluster.corrupt_value(2);
        cluster.lead(2);
        cluster.wait_for_alarm("CORRUPT");
        let report = cluster.doctor(1, 0);
        assert!(!report.contains("the alarm names m2"), "{report}");
        assert_has(&report, "the data of m2 differs from the majority");
        cluster.follow(&report);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn interrupted_replacement_is_finished() {
    each_version(|cluster| {
        cluster.launch(&[cluster.corruption_check()]);
        cluster.corrupt_value(2);
        cluster.wait_for_alarm("CORRUPT");
        cluster.kill(2);
        let ekctl = format!("ekctl --endpoints {}", cluster.url(0));
        cluster.shell(&format!("{ekctl} member remove m2 --wait 1m; rm -r m2"));
        let report = cluster.doctor(1, 0);
        assert_has(
            &report,
            "warning quorum 2 of 2 voters are active; the cluster tolerates no failure",
        );
        assert!(!report.contains("member remove"), "{report}");
        cluster.follow(&report);
        cluster.write();

        let add = format!(
            "{ekctl} member add m2 --learner --wait 1m --peer-urls {}",
            cluster.peer_url(2)
        );
        let settings = cluster.shell(&add);
        cluster.settle();
        cluster.start_with(2, &settings);
        cluster.settle();
        let report = cluster.doctor(0, 0);
        assert_has(&report, "2 members agree at revision 11 (not checked: ");
        cluster.follow(&report);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn full_cluster_behind_a_load_balancer_is_compacted() {
    each_version(|cluster| {
        cluster.launch(&["--quota-backend-bytes=2000000"]);
        // A second listener of m0 stands in for the load balancer.
        let shared = format!("http://127.0.0.1:{}", free_ports(1)[0]);
        let urls = [0, 1, 2].map(|at| format!("{},{shared}", cluster.url(at)));
        cluster.flags = urls.each_ref().map(|urls| vec![format!("--advertise-client-urls={urls}")]);
        cluster.flags[0].push(format!("--listen-client-urls={}", urls[0]));
        cluster.stop(&[0, 1, 2]);
        (0..3).for_each(|at| cluster.start(at));
        eventually("the members have published their URLs", || {
            let list = cluster.shell(&format!("ekctl member list --endpoints {shared} || true"));
            list.matches(&shared).count() == 3
        });
        cluster.settle();
        cluster.lead(0);
        cluster.fill();
        let report = cluster.expect(1, &format!("ekctl doctor --sample 0 --endpoints {shared}"));
        // Only the warning names the shared URL. The table and the commands do not use it.
        assert_has(&report, &format!("warning client-urls {shared} is shared by m0, m1, m2"));
        assert_eq!(report.matches(&shared).count(), 1, "{report}");
        cluster.follow(&report);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn raised_quota_keeps_the_history() {
    each_version(|cluster| {
        cluster.launch(&["--quota-backend-bytes=2000000"]);
        cluster.fill();
        cluster.stop(&[0, 1, 2]);
        cluster.flags.fill(vec!["--quota-backend-bytes=0".to_owned()]);
        (0..3).for_each(|at| cluster.start(at));
        cluster.settle();
        let report = cluster.doctor(1, 0);
        assert!(
            !report.contains("ekctl compaction") && !report.contains("ekctl defrag"),
            "{report}"
        );
        cluster.follow(&report);
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn lost_quorum_is_rebuilt_from_the_survivor() {
    each_version(|cluster| {
        cluster.launch(&[]);
        cluster.stop(&[0, 2]);
        cluster.shell("rm -r m0 m2");
        eventually("m1 has no leader", || cluster.status(1).leader == 0);
        let report = cluster.doctor(1, 1);
        assert_has(&report, "error quorum lost: 1 of 3 voters respond, and 2 are needed");
        assert_has(&report, "ekutl doctor --quorum-lost");
        cluster.follow(&report);
        cluster.kill(1);
        cluster.follow(&cluster.expect(0, "ekutl doctor --quorum-lost m1"));
        cluster.assert_recovered();
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn hashes_are_compared_at_the_compacted_revision_after_a_restart() {
    each_version(|cluster| {
        cluster.launch(&[]);
        cluster.shell(&format!("ekctl compaction 6 --physical --endpoints {}", cluster.url(2)));
        cluster.stop(&[2]);
        cluster.start(2);
        cluster.settle();
        assert_has(&cluster.doctor(0, 0), "ok hashes 3 members agree at revision 6");
        cluster.corrupt_value(2);
        assert_has(&cluster.doctor(1, 0), "the data of m2 differs from the majority");
    });
}

/// Runs doctor five times while two clients put, delete, and compact at the newest revision.
fn assert_under_load(cluster: &TrackedCluster, code: i32, expected: &str) {
    let writers = [0, 1].map(|at| {
        let client = cluster.client(at);
        cluster.runtime.spawn(async move {
            for step in 0_u64.. {
                let key = |offset| format!("/hot/{}", (step + offset) % 7).into();
                let put = client.put(PutRequest { key: key(0), ..Default::default() }).await;
                let _ = client
                    .delete_range(DeleteRangeRequest { key: key(3), ..Default::default() })
                    .await;
                if let (Ok(reply), 0) = (put, step % 25) {
                    let revision = reply.header.unwrap().revision;
                    let _ = client.compact(CompactionRequest { revision, physical: false }).await;
                }
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
        })
    });
    let revision = || cluster.status(0).header.unwrap().revision;
    for _ in 0..5 {
        let before = revision();
        eventually("the writers make progress", || revision() > before + 20);
        assert_has(&cluster.doctor(code, 0), expected);
    }
    writers.iter().for_each(|writer| writer.abort());
    cluster.settle();
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn writers_and_compactions_neither_hide_nor_fake_a_divergence() {
    each_version(|cluster| {
        cluster.launch(&[]);
        assert_under_load(cluster, 0, "ok hashes 3 members agree");
        cluster.corrupt_value(2);
        assert_under_load(cluster, 1, "the data of m2 differs from the majority");
    });
    each_version(|cluster| {
        cluster.launch(&[]);
        cluster.lose_writes(&[2]);
        assert_under_load(cluster, 1, "the data of m2 differs from the majority");
    });
}
