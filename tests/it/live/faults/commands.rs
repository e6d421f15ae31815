//! Each family of commands gives the right result, or names the true cause.

use std::thread;

use super::scene::{Fault, Scene};
use crate::support::etcd::{binary, newest};

/// Enables authentication. Later scripts log in as root.
const AUTH: &str = "ekctl user add root:pw; ekctl user grant-role root root; ekctl auth enable
                    echo root:pw >user";

/// Reads whose output must contain this text, whichever endpoint they start at.
const READS: [(&str, &str); 17] = [
    ("ekctl get /app/color", "new"),
    ("ekctl get /app/ --prefix", "new"),
    ("ekctl txn <<<$'value(\"/app/color\") = \"new\"\\n\\n\\n'", "SUCCESS"),
    ("ekctl history /app/color", "new"),
    ("ekctl grep new --prefix /app/", "/app/color"),
    ("ekctl export --prefix /app/", "\"new\""),
    (
        "ekctl watch /app/color --rev 2 -- sh -c '[ $ETCD_WATCH_VALUE != \\\"new\\\" ] || kill $PPID' || true",
        "new",
    ),
    (
        "[ $(ekctl lease list | grep -cf new-lease -f old-lease) = 1 ]; ekctl lease list | grep -cf new-lease",
        "1",
    ),
    ("ekctl lease timetolive $(<new-lease)", "granted with TTL(600s)"),
    ("ekctl lease keep-alive --once $(<new-lease)", "TTL(600)"),
    ("ekctl member list", "m1"),
    ("ekctl alarm list; echo none", "none"),
    ("ekctl user list", "alice"),
    ("ekctl role list", "editors"),
    ("ekctl snapshot save $$.db; ekutl get /app/color $$.db", "new"),
    ("ekctl backup run b$$ --once; ekutl get /app/color b$$", "new"),
    ("ekctl top --prefix /app/", "/app/color"),
];

/// Writes, each with a read that must then print this text on the healthy members.
const WRITES: [(&str, &str, &str); 8] = [
    (
        "for n in 1 2 3 4 5 6; do ekctl put /w/put $n; done",
        "get /w/put -w fields",
        "\"Version\" : 6",
    ),
    ("ekctl put /w/del 1; ekctl del /w/del", "get /w/del --deleted", "1"),
    ("ekctl txn <<<$'\\nput /w/txn done\\n\\n'", "get /w/txn", "done"),
    ("ekctl cp /app/color /w/copy", "get /w/copy", "new"),
    ("ekctl import - <<<'{\"/w/import\": \"done\"}'", "get /w/import", "done"),
    ("ekctl put /w/ttl done --ttl 600", "get /w/ttl", "done"),
    ("ekctl lock job -- ekctl put /w/lock done", "get /w/lock", "done"),
    ("ekctl user grant-role alice editors", "user get alice", "editors"),
];

impl Fault {
    /// Returns texts of which an error about this fault must contain one.
    fn causes(self) -> &'static [&'static str] {
        match self {
            Self::Killed => &["connection refused"],
            Self::Paused => &["sent nothing"],
            Self::Isolated => &["no leader", "is not followed by m2"],
            Self::Learner => &["learner"],
            Self::Foreign => &["another cluster", "different clusters"],
        }
    }
}

/// Runs `check` on all items at once, so that their timeouts overlap.
fn each<T: Sync>(items: &[T], check: impl Fn(&T) + Sync) {
    thread::scope(|scope| items.iter().for_each(|item| drop(scope.spawn(|| check(item)))));
}

fn check(etcd: &std::path::Path, fault: Fault, setup: &str) {
    let scene = Scene::new(etcd, fault, &[], setup);
    for (script, expected) in READS {
        each(&[(); 3], |()| {
            let got = scene.run(script);
            assert!(got.code == 0 && got.stdout.contains(expected), "{script}: {got:#?}");
            assert!(!got.stderr.contains("outdated"), "{script}: {got:#?}");
        });
    }
    for (script, read, expected) in WRITES {
        scene.run(script).ok();
        let stored = scene.run_at(&scene.healthy, &format!("ekctl {read}")).ok();
        assert!(stored.contains(expected), "{script}: {stored}");
    }
    for target in [0, 1] {
        scene.run(&format!("ekctl move-leader m{target}")).ok();
        assert_eq!(scene.cluster.leader(), Some(target));
    }
    check_reports(&scene, fault);
    if fault != Fault::Foreign {
        check_faulty_member_alone(&scene, fault);
    }
}

/// Commands that are about every endpoint must mention the fault.
fn check_reports(scene: &Scene, fault: Fault) {
    let reports: &[&str] = match fault {
        Fault::Foreign => &["doctor --sample 0", "defrag --disarm", "get /app/color"],
        _ => &["doctor --sample 0", "endpoint health", "defrag"],
    };
    // A paused member uses up the timeout. The healthy ones need it to be long.
    let timeout = if fault == Fault::Learner { "60s" } else { "8s" };
    each(reports, |command| {
        let got = scene.run(&format!("ekctl {command} --command-timeout {timeout}"));
        let output = format!("{}{}", got.stdout, got.stderr);
        let may_be_late = fault == Fault::Foreign && command.starts_with("get");
        let has_cause = fault.causes().iter().any(|cause| output.contains(cause));
        assert!(has_cause || may_be_late && got.stdout.contains("new"), "{command}: {got:#?}");
        let may_pass = fault == Fault::Learner || may_be_late;
        assert!(got.code != 0 || may_pass, "{command}: {got:#?}");
    });
}

/// With no other endpoint, a command names the cause, whether it fails or succeeds.
fn check_faulty_member_alone(scene: &Scene, fault: Fault) {
    let commands = [
        "get /app/color",
        "put /w/alone 1",
        "history /app/color",
        "lease list",
        "lease timetolive $(<old-lease)",
        "lease keep-alive --once $(<new-lease)",
        "member list",
        "alarm list",
        "user list",
        "lock job true",
        "move-leader m0",
        "snapshot save alone.db",
        "backup run alone --once",
    ];
    each(&commands, |command| {
        let script = format!("ekctl --command-timeout 3s --dial-timeout 3s {command}");
        let got = scene.run_at(&scene.faulty, &script);
        assert!(fault.causes().iter().any(|it| got.stderr.contains(it)), "{command}: {got:#?}");
        assert!(got.code != 0 || got.stderr.contains("outdated"), "{command}: {got:#?}");
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn killed_member() {
    check(&newest(), Fault::Killed, "");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn paused_member() {
    check(&newest(), Fault::Paused, "");
}

/// etcd 3.4 ignores the request for a linearizable member list.
#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn isolated_member() {
    check(&binary("3.4", "etcd"), Fault::Isolated, "");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn isolated_member_with_auth() {
    check(&newest(), Fault::Isolated, AUTH);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn learner() {
    check(&newest(), Fault::Learner, "");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn member_of_another_cluster() {
    check(&newest(), Fault::Foreign, "");
}

/// The other cluster has no users, so a login there would return no token.
#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn member_of_another_cluster_with_auth() {
    check(&newest(), Fault::Foreign, AUTH);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn snapshot_without_a_quorum_has_the_newest_data_and_a_warning() {
    let scene = Scene::new(&newest(), Fault::Isolated, &[], "");
    scene.run_at(&scene.cluster.url(1), "ekctl get /app/color").ok();
    scene.cluster.control(&["kill", "m0"]);
    let saved = scene.run("ekctl snapshot save --json s.db").warns("may be outdated");
    let expected = format!("the snapshot may be outdated: {} has no leader", scene.cluster.url(1));
    assert_eq!(saved.json()["warning"], expected);
    assert_eq!(scene.run("ekutl get /app/color s.db").ok(), "/app/color\nnew\n");
}

/// A forced member keeps the cluster ID, leads itself and serves linearizable reads.
#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn member_that_was_forced_into_its_own_cluster_is_left_out() {
    for setup in ["", AUTH] {
        let scene = Scene::new(&newest(), Fault::Isolated, &[], setup);
        scene.cluster.kill(2);
        scene.cluster.run_with(2, &["--force-new-cluster"]);
        let forced = scene.run_at(&scene.faulty, "ekctl get /app/color --wait-for-ready").ok();
        assert_eq!(forced, "/app/color\nold\n");
        for _ in 0..6 {
            assert_eq!(scene.run("ekctl get /app/color").ok(), "/app/color\nnew\n");
        }
        let saved = scene.run("ekctl snapshot save s.db >&2; ekutl get /app/color s.db");
        assert_eq!(saved.warns("another cluster with the same ID").ok(), "/app/color\nnew\n");
        scene.run("ekctl defrag --compact").exits(1).warns("nothing was defragmented");
        let report = scene.run("ekctl doctor --sample 0 --command-timeout 8s").exits(1).stdout;
        assert!(report.contains(&format!("{} has this cluster's ID", scene.faulty)), "{report}");
        let pair = format!("{},{}", scene.faulty, scene.cluster.url(0));
        scene.run_at(&pair, "ekctl put k v").exits(1).warns("different clusters with the same ID");
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn forced_member_without_auth_does_not_win_against_a_majority_with_auth() {
    let scene = Scene::new(&newest(), Fault::Isolated, &[], "");
    scene.cluster.kill(2);
    scene.cluster.run_with(2, &["--force-new-cluster"]);
    scene.run_at(&scene.faulty, "ekctl get /app/color --wait-for-ready").ok();
    scene.run_at(&scene.healthy, AUTH).ok();
    for _ in 0..4 {
        assert_eq!(scene.run("ekctl get /app/color").ok(), "/app/color\nnew\n");
    }
    scene.run("ETCDCTL_USER= ekctl get /app/color").exits(1).warns("user name is empty");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn two_clusters_with_one_endpoint_each_are_rejected() {
    let scene = Scene::new(&newest(), Fault::Foreign, &[], "");
    let both = format!("{},{}", scene.faulty, scene.cluster.url(0));
    for (command, code) in [("put k v", 1), ("get k --member m0", 1), ("snapshot save s.db", 5)] {
        scene.run_at(&both, &format!("ekctl {command}")).exits(code).warns("different clusters");
    }
}
