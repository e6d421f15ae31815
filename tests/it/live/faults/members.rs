//! Commands find each member by its ID, whatever it advertises and whatever stands in front of it.

use super::scene::{grpc_proxy, run_at};
use crate::support::cluster::Cluster;
use crate::support::etcd::{newest, newest_version};
use crate::support::process::{eventually, free_ports};
use crate::support::proxy::Proxy;

/// Restarts `m1` with other advertised client URLs.
fn advertise(cluster: &Cluster, urls: &str) {
    cluster.control(&["stop", "m1"]);
    cluster.control(&["start", "m1", "--", "--advertise-client-urls", urls]);
    let list = || run_at(cluster, &cluster.url(0), "ekctl member list | grep m1").ok();
    eventually("the URLs are published", || urls.split(',').all(|url| list().contains(url)));
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn cluster_flag_reaches_each_member_once_or_names_it() {
    let cluster = Cluster::launch(&newest(), 3, &["--unsafe-no-fsync"]);
    let run = |command: &str| run_at(&cluster, &cluster.url(0), &format!("ekctl {command}"));
    let commands =
        ["defrag --move-leader=false", "endpoint health", "endpoint status", "endpoint hashkv"];

    let unused = format!("http://127.0.0.1:{}", free_ports(1)[0]);
    advertise(&cluster, &format!("{unused},{},{}", cluster.url(1), cluster.peer_url(1)));
    for command in commands {
        let lines = run(&format!("{command} --cluster")).ok();
        assert_eq!(lines.lines().count(), 3, "{lines}");
        assert!((0..3).all(|at| lines.contains(&cluster.url(at))), "{lines}");
    }
    let report = run("doctor --sample 0").ok();
    assert!(report.contains(&format!("{unused} of m1 is unused")), "{report}");
    assert!(report.contains(&format!("{} of m1 is a peer URL", cluster.peer_url(1))), "{report}");
    // The advertised peer URL belongs to a relay, so the member's own listener comes from its log.
    let listener = r#"$(grep -om1 '"listen-peer-urls":[^]]*' m0.log | cut -d'"' -f4)"#;
    let at_peer_port = run(&format!("get k --endpoints {listener}"));
    // etcd 3.5 serves gRPC on its peer port too.
    if newest_version() < "3.6" {
        at_peer_port.ok();
    } else {
        at_peer_port.exits(1).warns("may be a peer port");
    }

    advertise(&cluster, &cluster.url(0));
    for command in commands {
        run(&format!("{command} --cluster")).exits(1).warns("member m1 was not reached");
        run_at(&cluster, &cluster.endpoints().join(","), &format!("ekctl {command} --cluster"))
            .ok();
    }
    let report = run("doctor --sample 0").stdout;
    assert!(report.contains(&format!("{} is shared by m0, m1", cluster.url(0))), "{report}");

    cluster.control(&["kill", "m1"]);
    cluster.control(&["kill", "m2"]);
    let list = run("member list --command-timeout 2s").warns("may be outdated").ok();
    assert_eq!(list.lines().count(), 3, "{list}");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn unstarted_learner_is_named_but_does_not_prevent_defrag() {
    let cluster = Cluster::launch(&newest(), 1, &["--unsafe-no-fsync", "--bcrypt-cost=4"]);
    let setup = format!(
        "ekctl member add m1 --learner --peer-urls http://127.0.0.1:{} --wait 1m
         ekctl user add root:pw; ekctl auth enable",
        free_ports(1)[0]
    );
    run_at(&cluster, &cluster.url(0), &setup).ok();
    let run = |command: &str| {
        run_at(&cluster, &cluster.url(0), &format!("ekctl {command} --cluster --user root:pw"))
    };
    for command in ["endpoint health", "endpoint status", "endpoint hashkv"] {
        let got = run(command).exits(1).warns("it was added but has not started");
        assert!(got.stdout.starts_with(&cluster.url(0)), "{got:#?}");
    }
    let lines = run("defrag").warns("a learner cannot be defragmented; skipped").ok();
    assert_eq!(lines.matches("Finished").count(), 1, "{lines}");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn grpc_proxy_is_not_a_member() {
    let cluster = Cluster::launch(&newest(), 3, &["--unsafe-no-fsync"]);
    let proxy = grpc_proxy(&newest(), &cluster);
    let alone = |command: &str| run_at(&cluster, &proxy.endpoint, &format!("ekctl {command}"));
    for (command, code) in [
        ("doctor --sample 0", 2),
        ("defrag --cluster", 1),
        ("defrag", 1),
        ("endpoint health --cluster", 1),
        ("move-leader m1", 1),
        ("get k --member m1", 1),
        ("snapshot save s.db", 0),
        ("member list", 0),
        ("endpoint hashkv", 0),
    ] {
        alone(command).exits(code).warns(&format!("{} is a gRPC proxy", proxy.endpoint));
    }

    let all = format!("{},{}", proxy.endpoint, cluster.endpoints().join(","));
    let first = |command: &str| run_at(&cluster, &all, &format!("ekctl {command}"));
    let report = first("doctor --sample 0").ok();
    assert!(
        report.contains("3 of 3 voters are active") && report.contains("gRPC proxy"),
        "{report}"
    );
    assert_eq!(first("defrag").ok().matches("Finished").count(), 3);
    assert!(!first("snapshot save s.db").exits(0).stderr.contains("outdated"));
    first("get k --member m1").ok();
    // Each call starts at a random endpoint.
    for _ in 0..6 {
        assert_eq!(first("member list").ok().lines().count(), 3);
        assert_eq!(first("endpoint status --cluster").ok().lines().count(), 3);
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn status_of_a_learner_uses_the_login_of_a_voter() {
    let mut cluster = Cluster::launch(&newest(), 1, &["--unsafe-no-fsync", "--bcrypt-cost=4"]);
    cluster.add_member(true);
    let (voter, learner) = (cluster.url(0), cluster.url(1));
    run_at(&cluster, &voter, "ekctl user add root:pw; ekctl auth enable").ok();
    let status = |endpoints: &str, flags| {
        run_at(&cluster, endpoints, &format!("ekctl endpoint status --user root:pw {flags}"))
    };
    for (endpoints, flags) in
        [(&voter, "--cluster"), (&voter, "--member m1"), (&format!("{learner},{voter}"), "")]
    {
        let lines = status(endpoints, flags).ok();
        assert!(lines.contains(&learner), "{lines}");
    }
    status(&learner, "").exits(1).warns("a learner rejects password logins");
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn a_load_balancer_cannot_redirect_the_member_flag() {
    let cluster = Cluster::launch(&newest(), 3, &["--unsafe-no-fsync"]);
    advertise(&cluster, &format!("http://127.0.0.1:{}", free_ports(1)[0]));
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let members = [1, 2, 0].map(|at| cluster.endpoint(at).parse().unwrap());
    let balancer = runtime.block_on(Proxy::balance(members.into()));
    run_at(&cluster, &balancer.endpoint(), "ekctl --member m1 defrag").ok();
    assert_eq!([0, 1, 2].map(|at| cluster.log(at).contains("defragment")), [false, true, false]);
}
