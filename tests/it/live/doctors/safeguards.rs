//! Plans that would do harm without their safeguards.

use crate::support::advice::{accept_loss, commands, fill_in};
use crate::support::assertions::assert_has;
use crate::support::etcd;
use crate::support::process::Server;
use crate::support::shell::bash;
use crate::support::tracked_cluster::TrackedCluster;

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn plans_for_a_healthy_member_and_for_the_wrong_one_lose_no_key() {
    let cluster = &mut TrackedCluster::new(etcd::newest_version(), etcd::newest());
    cluster.launch(&["--strict-reconfig-check=false"]);

    // The plans for a clone and for a damaged copy stop no process, so the original still runs.
    cluster.copy(2, "copy");
    cluster.shell(
        "printf 'ETCD_%s\n' NAME=clone DATA_DIR=$PWD/copy \
           {LISTEN,INITIAL_ADVERTISE}_PEER_URLS=http://127.0.0.1:1 >clone.env",
    );
    let update = cluster.expect(1, "ekutl doctor --config clone.env");
    let replace = cluster.expect(1, "truncate -s 9000 copy/member/snap/db; ekutl doctor copy");
    for (report, change) in [(&update, "member update"), (&replace, "member remove")] {
        let report = report.replace("Stop m2,", "Stop the copy,").replace("--wait=1m", "");
        let failure = cluster.try_follow(&report).unwrap_err();
        assert_has(&failure, change);
        assert_has(&failure, "connected");
    }

    // Replace the healthy member, and then rebuild the healthy cluster.
    let replace = replace.replace("copy/", "m2/");
    cluster.kill(2);
    cluster.follow(&replace);
    // A second run stops at the removal, before it stops the new member.
    assert_has(&cluster.try_follow(&replace).unwrap_err(), "member remove");
    cluster.assert_recovered();
    cluster.follow(&cluster.shell("ekutl doctor --quorum-lost m0 m1 m2 || :"));
    (0..3).for_each(|at| cluster.assert_saved(at));
    cluster.assert_recovered();

    // The majority loses keys, so the doctor blames the only member that has them.
    cluster.lose_writes(&[1, 2]);
    let report = cluster.doctor(1, 1);
    assert_has(&report, "the data of m0 differs from the majority");
    assert_has(&cluster.try_follow(&report).unwrap_err(), "5 removed");
    cluster.assert_saved(0);

    // Rebuild the cluster from a member that lacks those keys, although salvage warns of a loss.
    cluster.follow(&accept_loss(&cluster.shell("ekutl doctor --quorum-lost m1 || :")));
    cluster.assert_saved(0);
}

#[test]
#[cfg(target_os = "linux")]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn member_with_a_deleted_database_is_saved_before_its_stop() {
    for (version, binary) in etcd::sampled_servers() {
        let work = tempfile::tempdir().unwrap();
        let (run, data) = (|line: &str| bash(work.path(), line), work.path().join("data"));
        // After a restore, the WAL has none of the writes.
        run(
            "ekutl salvage \"$FIXTURES\"/data-3.4 --out a.db; ekutl snapshot restore a.db --data-dir data",
        );
        let start = || {
            let server = Server::start(&binary, &data, &[]);
            server.stdout(&["put", "new", "key", "--wait-for-ready", "--command-timeout=1m"]);
            server
        };
        let server = start();
        let keys = server.stdout(&["get", "", "--prefix"]);
        let inside = run("rm data/member/snap/db; cd data; ekutl doctor . || :");
        assert_has(&inside, "--out /var/tmp/backup-m0-");

        let report = run("ekutl doctor data --log data.log -w json || :");
        let report: serde_json::Value = serde_json::from_str(&report).unwrap();
        let option = report["steps"].as_array().unwrap().last().unwrap();
        let [save, salvage, restore, ..] = &commands(option)[..] else { panic!("{option:#}") };
        let text = option.to_string();
        assert!(text.find(save) < text.find("Stop etcd"), "{option:#}");
        run(&fill_in(&text, save));
        server.stop();
        let import = text.split('`').find(|it| it.starts_with("ekctl import"));
        run(&if import.is_some() { accept_loss(salvage) } else { salvage.clone() });
        run(restore);
        let server = start();
        if let Some(import) = import {
            run(&format!("{import} --endpoints {}", server.endpoint));
        }
        assert_eq!(server.stdout(&["get", "", "--prefix"]), keys, "{version}");
    }
}
