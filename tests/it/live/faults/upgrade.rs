//! No command harms a member of a half-upgraded cluster.

use std::thread;

use super::scene::{grpc_proxy, run_at, upgrade, wait_for_cluster_version};
use crate::support::cluster::Cluster;
use crate::support::etcd::{binary, minor};

/// Read-only commands that every release supports.
const READS: [&str; 26] = [
    "get /app/ --prefix",
    "get /app/color --consistency s",
    "watch /app/color --initial --count 1",
    "txn <<<$'\\nget /app/color\\n\\n'",
    "tree",
    "grep green",
    "history /app/color",
    "top",
    "top --watch 100ms",
    "export",
    "lease list",
    "lease timetolive /app/session",
    "lock ls",
    "member list",
    "alarm list",
    "endpoint health --cluster",
    "endpoint status --cluster",
    "endpoint hashkv --cluster",
    "user list",
    "user get alice",
    "role list",
    "role get editors",
    "doctor --sample 0",
    "defrag --cluster --compact --move-leader --disarm --dry-run",
    "snapshot save $$.db",
    "backup run backup-$$ --once",
];

/// Upgrades `m0`, and sends the commands to each member.
fn half_upgraded(old: &str, new: &str) -> Cluster {
    let (old_etcd, new_etcd) = (binary(old, "etcd"), binary(new, "etcd"));
    let cluster = Cluster::launch(&old_etcd, 3, &["--unsafe-no-fsync", "--bcrypt-cost=4"]);
    let setup = "ekctl put /app/color green; ekctl put /app/session 1 --ttl 600
                 ekctl user add alice:pw; ekctl role add editors";
    run_at(&cluster, &cluster.url(0), setup).ok();
    wait_for_cluster_version(&cluster, minor(old));
    upgrade(&cluster, 0, &new_etcd);
    thread::scope(|scope| {
        for at in 0..3 {
            let cluster = &cluster;
            scope.spawn(move || {
                let run = |command| run_at(cluster, &cluster.url(at), &format!("ekctl {command}"));
                for command in READS {
                    let got = run(command);
                    assert_eq!(got.code, 0, "{command} at m{at}: {got:#?}");
                }
                // These fail on some versions.
                for command in ["auth status", "downgrade validate 3.4", "get /app/color --stream"]
                {
                    run(command);
                }
            });
        }
    });
    assert_all_serve(&cluster);
    cluster
}

/// A linearizable read shows that the member has applied every earlier entry.
fn assert_all_serve(cluster: &Cluster) {
    for at in 0..3 {
        assert_eq!(cluster.exit_log(at), None);
        run_at(cluster, &cluster.url(at), "ekctl get k").ok();
    }
}

fn check_upgrade_from_3_4(version: &str) {
    let cluster = half_upgraded("3.4", version);
    let new = binary(version, "etcd");
    let proxy = grpc_proxy(&new, &cluster);
    let passwd = "user passwd alice --interactive=false <<<new";
    for command in
        ["auth status", "downgrade enable 3.3", "downgrade cancel", "user add bob:pw", passwd]
    {
        for name in ["ekctl", "exec -a etcdctl ekctl"] {
            let got = run_at(&cluster, &cluster.url(0), &format!("{name} {command}"));
            assert_ne!(got.warns("can harm a member older than etcd 3.5").code, 0);
        }
    }
    // The proxy has no `/version`, and sends each request to another member.
    for _ in 0..6 {
        assert_ne!(run_at(&cluster, &proxy.endpoint, "ekctl auth status").code, 0);
    }
    run_at(&cluster, &cluster.url(0), "ekctl user add carol --no-password").ok();
    run_at(&cluster, &cluster.url(1), "ekctl user add bob:pw").ok();
    run_at(&cluster, &cluster.url(1), "ekctl auth status").exits(1).warns("needs etcd 3.5");
    assert_all_serve(&cluster);

    upgrade(&cluster, 1, &new);
    upgrade(&cluster, 2, &new);
    wait_for_cluster_version(&cluster, "3.5");
    for endpoint in [&cluster.url(0), &proxy.endpoint] {
        let status = run_at(&cluster, endpoint, "ekctl auth status").ok();
        assert!(status.starts_with("Authentication Status: false"), "{status}");
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn from_3_4_to_3_5_1() {
    check_upgrade_from_3_4("3.5.1");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn downgrade_from_3_5_warns_and_can_be_canceled() {
    let etcd = binary("3.5.1", "etcd");
    let cluster = Cluster::launch(&etcd, 3, &[]);
    wait_for_cluster_version(&cluster, "3.5");
    let run = |command| run_at(&cluster, &cluster.url(0), command);
    run("ekctl downgrade validate 3.4.0").exits(0).warns("members cannot restart");
    assert_eq!(run("exec -a etcdctl ekctl downgrade validate 3.4").exits(0).stderr, "");
    run("ekctl downgrade enable 3.4").exits(1).warns("pass --force");
    run("ekctl downgrade enable 3.4 --force").warns(" downgrade cancel` before any member stops");
    run("ekctl downgrade validate 3.4").warns("downgrade job in progress");
    run("ekctl downgrade cancel").warns("timed out");
    upgrade(&cluster, 2, &etcd);
    assert_all_serve(&cluster);
}

#[test]
#[ignore = "needs etcd 3.5 in ETCDKIT_LIVE"]
fn manual_from_3_4_to_3_5() {
    check_upgrade_from_3_4("3.5");
}

#[test]
#[ignore = "needs etcd 3.5 and 3.6 in ETCDKIT_LIVE"]
fn manual_from_3_5_to_3_6() {
    half_upgraded("3.5", "3.6");
}

#[test]
#[ignore = "needs etcd 3.6 and 3.7 in ETCDKIT_LIVE"]
fn manual_from_3_6_to_3_7() {
    half_upgraded("3.6", "3.7");
}
