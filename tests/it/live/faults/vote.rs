//! What the vote among the endpoints costs the cluster and the user.

use super::scene::run_at;
use crate::support::cluster::Cluster;
use crate::support::etcd::newest;
use crate::support::process::http_get;

/// Sums the calls that all members have started, and whose labels contain `label`.
fn calls(cluster: &Cluster, label: &str) -> u64 {
    let page = |endpoint: String| http_get(endpoint.parse().unwrap(), "/metrics").unwrap();
    let pages: String = cluster.endpoints().into_iter().map(page).collect();
    let lines = pages.lines().filter(|line| line.starts_with("grpc_server_started_total{"));
    let counts = lines.filter(|line| line.contains(label));
    // The response is chunked, so a chunk can end within a line.
    counts.filter_map(|line| line.rsplit(' ').next()?.parse::<u64>().ok()).sum()
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn get_with_a_password_makes_six_calls_and_one_login() {
    let cluster = Cluster::launch(&newest(), 3, &["--unsafe-no-fsync", "--bcrypt-cost=4"]);
    let run = |script: &str| run_at(&cluster, &cluster.endpoints().join(","), script);
    run("ekctl user add root:pw; ekctl user grant-role root root; ekctl auth enable").ok();
    for at in 0..3 {
        run_at(&cluster, &cluster.url(at), "ekctl --user root:pw get k").ok();
    }
    for _ in 0..5 {
        let before = calls(&cluster, "");
        run("ekctl --user root:pw get k").ok();
        let made = calls(&cluster, "") - before;
        assert!((2..=6).contains(&made), "{made} calls");
    }
    for command in ["get k", "doctor", "watch k"] {
        let before = calls(&cluster, "Authenticate");
        run(&format!("ekctl --user root:wrong {command}")).warns("authentication failed");
        assert_eq!(calls(&cluster, "Authenticate") - before, 1, "{command}");
    }

    cluster.control(&["pause", "m2"]);
    let pair = format!("{},{}", cluster.url(0), cluster.url(2));
    let named = format!(" s for {}, which did not respond", cluster.url(2));
    run_at(&cluster, &pair, "ekctl --user root:pw get k").warns(&named).ok();
}
