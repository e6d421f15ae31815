//! Reads the logs of real servers, so that a change in their wording is noticed.

use serde_json::Value;

use super::harness::{READY, report, rows};
use crate::support::cluster::Cluster;
use crate::support::etcd;
use crate::support::process::until;
use crate::support::sandbox::run;

#[test]
fn ekd_logs_are_understood() {
    let home = tempfile::tempdir().unwrap();
    let report = report(
        run(home.path(), "ekd", &["run", "--name=a", "--log-level=info", "--", "true"]).stderr,
    );
    assert_eq!(rows(&report["events"], "member kind"), ["a started", "a stopped"]);
    assert_eq!(rows(&report["problems"], "kind"), [""; 0]);
    assert_eq!(report["lines"]["other"], 0);
}

#[tokio::test]
#[ignore = "needs etcd"]
async fn each_version_logs_a_kill_and_a_handover() {
    for (version, binary) in etcd::servers() {
        let cluster = Cluster::start(&binary, 3, &[]).await;
        let name = |at| cluster.member(at)["name"].as_str().unwrap().to_owned();
        let leader = || (0..100).find_map(|_| cluster.leader()).expect("a leader");
        let explain = || run(cluster.directory(), "ekutl", &["logs", ".", "-w=json"]).json();
        let expect = |report: &Value, list: &str, fields, row: String| {
            assert!(rows(&report[list], fields).contains(&row), "{version}: {row}: {report:#}");
        };

        let killed = leader();
        cluster.kill(killed);
        cluster.ready().await;
        cluster.run(killed);
        // The outage ends with this line. A change of leader can delay it by several seconds.
        let is_back = async || cluster.log(killed).matches(READY).count() == 2;
        until("the restarted member serves", is_back).await;

        let report = explain();
        assert_eq!(rows(&report["members"], "name"), [0, 1, 2].map(name));
        assert!(rows(&report["members"], "version").iter().all(|it| it.starts_with(version)));
        let lost = name(killed);
        expect(&report, "problems", "kind member ended", format!("unlogged-stop {lost} ended"));
        expect(&report, "problems", "kind peer ended", format!("unreachable-peer {lost} ended"));
        expect(&report, "leaders", "change", "election".into());

        let stopped = leader();
        cluster.inject("stop", stopped);
        cluster.ready().await;

        let report = explain();
        let stop = format!("{} was stopped by SIGTERM", name(stopped));
        expect(&report, "events", "member text", stop);
        // On a busy machine, the leader can change before the stop, or the transfer can time out.
        let has_handover = rows(&report["leaders"], "change").contains(&"handover".into());
        let timeouts = rows(&report["leaders"], "change").into_iter().filter(|it| it == "election");
        assert!(has_handover || timeouts.count() > 1, "{version}: {report:#}");
    }
}

#[tokio::test]
#[ignore = "needs etcd"]
async fn no_version_leaks_a_secret() {
    for (version, binary) in etcd::servers() {
        let prefix = if version < "3.6" { "experimental-" } else { "" };
        let threshold = format!("--{prefix}warning-apply-duration=1ns");
        let cluster = Cluster::start(&binary, 1, &[&threshold]).await;
        let ekctl = |command: &str| {
            let command = format!("--endpoints {} {command}", cluster.url(0));
            run(cluster.directory(), "ekctl", &Vec::from_iter(command.split(' ')))
        };
        for command in ["user add root:canary", "user grant-role root root", "auth enable"] {
            ekctl(command).exits(0);
        }
        ekctl("--user root:canary put canary canary").exits(0);
        ekctl("--user root:canary put canary canary --lease 1").warns("lease");
        ekctl("--user root:canary2 get a").warns("authentication failed");
        ekctl("--auth-jwt-token canary.1 get a").warns("invalid auth token");

        assert!(cluster.log(0).contains("canary"), "{version}");
        let report = report(cluster.log(0)).to_string();
        assert!(report.contains("invalid auth token"), "{version}: {report}");
        assert!(!report.contains("canary"), "{version}: {report}");
    }
}
