//! The checks of `ekctl doctor` that need real members: peers, the gateway and upgrades.

use serde_json::Value;

use super::scene::run_at;
use crate::support::cluster::Cluster;
use crate::support::etcd::{binary, newest};
use crate::support::fake_server::refusing_endpoint;

/// Returns the status and the message of each finding of `check`.
fn findings(report: &str, check: &str) -> Vec<String> {
    let report: Value = serde_json::from_str(report).unwrap();
    let own = report["findings"].as_array().unwrap().iter().filter(|it| it["check"] == check);
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    own.map(|it| format!("{}: {}", text(&it["status"]), text(&it["message"]))).collect()
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn stale_peer_url_is_named() {
    let cluster = Cluster::launch(&newest(), 3, &["--unsafe-no-fsync"]);
    let run = |script: &str| run_at(&cluster, &cluster.url(0), script);
    let report = run("ekctl doctor --sample 0 -w json").ok();
    assert_eq!(findings(&report, "reads"), ["ok: linearizable reads work on m0, m1, m2"]);
    assert_eq!(findings(&report, "peer-urls"), ["ok: m0, m1, m2 accept connections"]);

    let stale = format!("http://{}", refusing_endpoint());
    let report = run(&format!(
        "ekctl member update m2 --peer-urls {stale} >&2; ekctl doctor --sample 0 -w json"
    ));
    let expected =
        format!("warning: cannot connect to the peer URL of m2 ({stale}: connection refused)");
    assert_eq!(findings(&report.stdout, "peer-urls"), [expected]);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn upgrade_check_names_only_the_removed_flags() {
    let flags = ["--unsafe-no-fsync", "--enable-v2", "--cors=https://secret.example:443"];
    let cluster = Cluster::launch(&binary("3.5.1", "etcd"), 1, &flags);
    let doctor = |version| {
        run_at(
            &cluster,
            &cluster.url(0),
            &format!("ekctl doctor --sample 0 -w json --etcd-version {version}"),
        )
    };
    let report = doctor("3.6").exits(1).stdout;
    assert_eq!(
        findings(&report, "upgrade"),
        [
            "error: the v2 API is on at m0, so one request for /health writes a WAL entry that \
             crashes etcd 3.6",
            "error: cannot upgrade from 3.5.1 to 3.6 on m0",
            "error: etcd 3.6 rejects --enable-v2 on m0",
            "skipped: v2 data, leftover members and old WAL entries are visible only in the files",
        ]
    );
    assert!(!report.contains("secret"), "{report}");
    doctor("3.5").ok();
    doctor("3.9").exits(128);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn missing_gateway_and_missing_links_are_named() {
    let cluster = Cluster::launch(&newest(), 3, &["--unsafe-no-fsync"]);
    cluster.kill(2);
    cluster.control(&["start", "m2", "--", "--enable-grpc-gateway=false"]);
    let doctor =
        |flags| run_at(&cluster, &cluster.url(0), &format!("ekctl doctor -w json {flags}"));
    let report = doctor("--sample 0").stdout;
    let expected = "warning: there is no JSON gateway at the client URL of m2";
    assert_eq!(findings(&report, "gateway"), [expected]);

    cluster.control(&["isolate", "m2"]);
    let links = findings(&doctor("").stdout, "peer-links").concat();
    assert!(links.contains("m2 receives nothing") || links.contains("m2 has no peer"), "{links}");
}
