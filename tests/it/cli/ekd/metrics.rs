//! The metrics, health and version endpoints.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use rustix::process::Signal;

use crate::support::ekd::start_ekd;
use crate::support::fixtures;
use crate::support::process::{free_ports, wait_until};

#[test]
fn health_version_and_metrics_are_on_the_client_port_and_on_their_own() {
    let dir = tempfile::tempdir().unwrap();
    let free = format!("127.0.0.1:{}", free_ports(1)[0]);
    let metrics = format!("--listen-metrics-urls=http://{free}");
    let mut server = start_ekd(dir.path(), &["--ephemeral", &metrics]);
    server.stdout(&["put", "a", "12345"]);
    server.stdout(&["get", "a"]);
    server.stdout(&["txn", "--help"]);
    let text = server.http("/metrics");
    assert!(text.contains("text/plain; version=0.0.4; charset=utf-8; escaping=underscores"));
    for line in [
        "etcd_server_has_leader 1",
        "etcd_server_version{server_version=\"3.7.1\"} 1",
        "etcd_mvcc_put_total 1",
        "etcd_mvcc_range_total 1",
        "etcd_debugging_mvcc_keys_total 1",
        "etcd_debugging_mvcc_total_put_size_in_bytes 6",
        "grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 1",
        "grpc_server_started_total{grpc_method=\"Watch\",grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"} 0",
        "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"+Inf\"} 1",
    ] {
        assert!(text.lines().any(|found| found == line), "{line} is not in {text}");
    }
    assert!(!text.contains("grpc_server_handling_seconds"), "this needs --metrics=extensive");
    assert!(server.http("/version").contains("\"etcdserver\":\"3.7.1\""));
    server.endpoint = format!("http://{free}");
    assert!(server.http("/health").contains("{\"health\":\"true\",\"reason\":\"\"}"));
    assert!(server.http("/livez").starts_with("HTTP/1.1 200 OK"));
    assert!(
        server.http("/version").starts_with("HTTP/1.1 404"),
        "the metrics port has no /version"
    );
}

/// Returns the type, histogram bucket bounds and label names of each metric, by name.
fn parse_metrics(text: &str) -> BTreeMap<String, (String, Vec<String>, BTreeSet<String>)> {
    let mut metrics: BTreeMap<String, (String, Vec<String>, BTreeSet<String>)> = BTreeMap::new();
    let mut family = String::new();
    for line in text.lines() {
        if let Some((name, kind)) = line.strip_prefix("# TYPE ").and_then(|l| l.split_once(' ')) {
            family = name.to_owned();
            let first =
                metrics.insert(family.clone(), (kind.to_owned(), Vec::new(), BTreeSet::new()));
            assert!(first.is_none(), "{name} is declared twice");
        } else if let Some((name, labels)) = line.split_once('{') {
            assert!(name.starts_with(&family), "{line} is listed under {family}");
            let (_, bounds, names) = metrics.get_mut(&family).unwrap();
            for label in labels.split_once('}').unwrap().0.split("\",") {
                let (label, value) = label.split_once("=\"").unwrap();
                let value = value.trim_end_matches('"').to_owned();
                if label != "le" {
                    names.insert(label.to_owned());
                } else if !bounds.contains(&value) {
                    bounds.push(value);
                }
            }
        }
    }
    metrics
}

/// The metrics of etcd that ekd does not export.
const NOT_EXPORTED: [&str; 14] = [
    "etcd_debugging_disk_backend_commit_rebalance_duration_seconds",
    "etcd_debugging_disk_backend_commit_spill_duration_seconds",
    "etcd_debugging_disk_backend_commit_write_duration_seconds",
    "etcd_debugging_server_watch_send_loop_control_stream_duration_seconds",
    "etcd_debugging_server_watch_send_loop_progress_duration_seconds",
    "etcd_debugging_server_watch_send_loop_watch_stream_duration_per_event_seconds",
    "etcd_debugging_server_watch_send_loop_watch_stream_duration_seconds",
    "etcd_debugging_store_expires_total",
    "etcd_debugging_store_reads_total",
    "etcd_debugging_store_watch_requests_total",
    "etcd_debugging_store_watchers",
    "etcd_debugging_store_writes_total",
    "etcd_grpc_proxy_",
    "etcd_server_go_version",
];

#[test]
fn metrics_match_the_names_buckets_and_labels_of_etcd() {
    let dir = tempfile::tempdir().unwrap();
    let flags = ["--data-dir=d", "--snapshot-count=5", "--warning-apply-duration=0s"];
    let gates = "--feature-gates=PriorityRequest=true";
    let server = start_ekd(dir.path(), &[flags[0], flags[1], flags[2], gates]);
    for value in 0..10 {
        server.stdout(&["put", "a", &value.to_string()]);
    }
    server.stdout(&["get", "a"]);
    assert!(!server.ctl(&["put", "a", "1", "--lease=77"]).status.success());
    let granted = server.stdout(&["lease", "grant", "100"]);
    let id = granted.split_whitespace().nth(1).unwrap();
    server.stdout(&["lease", "keep-alive", "--once", id]);
    server.stdout(&["lease", "grant", "1"]);
    server.stdout(&["compaction", "--physical", "8"]);
    server.stdout(&["defrag"]);
    let count = |text: &str, sample: &str| {
        let value = text.lines().find_map(|line| line.strip_prefix(sample)?.strip_prefix(' '));
        value.map(|value| value.parse::<f64>().unwrap())
    };
    // Wait for the Raft snapshot and for the expiry of the short lease.
    let text = wait_until("the snapshot and the expiry are counted", || {
        let text = server.http("/metrics");
        let snapshots = count(&text, "etcd_snap_fsync_duration_seconds_count");
        let expired = count(&text, "etcd_debugging_server_lease_expired_total");
        (snapshots > Some(0.0) && expired == Some(1.0)).then_some(text)
    });
    for (sample, want) in [
        (
            "etcd_server_apply_duration_seconds_count{op=\"Put\",success=\"true\",version=\"v3\"}",
            10.0,
        ),
        (
            "etcd_server_apply_duration_seconds_count{op=\"Put\",success=\"false\",version=\"v3\"}",
            1.0,
        ),
        (
            "etcd_server_apply_duration_seconds_count{op=\"Compaction\",success=\"true\",version=\"v3\"}",
            1.0,
        ),
        ("etcd_server_request_duration_seconds_count{type=\"Put\",success=\"true\"}", 10.0),
        ("etcd_server_request_duration_seconds_count{type=\"Put\",success=\"false\"}", 1.0),
        ("etcd_server_request_duration_seconds_count{type=\"Range\",success=\"true\"}", 1.0),
        ("etcd_server_range_duration_seconds_count{success=\"true\"}", 1.0),
        ("etcd_server_feature_enabled{name=\"PriorityRequest\",stage=\"ALPHA\"}", 1.0),
        ("etcd_server_feature_enabled{name=\"FastLeaseKeepAlive\",stage=\"BETA\"}", 1.0),
        ("etcd_server_feature_enabled{name=\"AllAlpha\",stage=\"ALPHA\"}", 0.0),
        ("etcd_debugging_lease_renewed_total", 1.0),
        ("etcd_debugging_lease_ttl_total_sum", 102.0),
        ("etcd_debugging_lease_ttl_total_bucket{le=\"2\"}", 1.0),
        ("etcd_debugging_mvcc_db_compaction_keys_total", 6.0),
        ("etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count", 1.0),
        ("etcd_debugging_auth_revision", 1.0),
        ("etcd_disk_defrag_inflight", 0.0),
    ] {
        assert_eq!(count(&text, sample), Some(want), "{sample} in {text}");
    }
    // The published view holds one read transaction, and its successor may hold another.
    let open = count(&text, "etcd_mvcc_db_open_read_transactions");
    assert!(open >= Some(1.0) && open < Some(10.0), "{open:?}");
    // The threshold is 0s, so every batch counts as slow.
    assert!(count(&text, "etcd_server_slow_apply_total") >= Some(14.0), "{text}");
    assert!(count(&text, "etcd_debugging_mvcc_db_compaction_last") > Some(1.7e9), "{text}");
    let both = |name: &str| {
        let of = |kind| count(&text, &format!("etcd_disk_wal_{kind}_duration_seconds_{name}"));
        (of("write").unwrap(), of("fsync").unwrap())
    };
    assert_eq!(both("count").0, both("count").1);
    assert!(both("sum").0 > 0.0 && both("sum").1 > 0.0);

    let ours = parse_metrics(&text);
    let path = fixtures::fixture("metrics-3.7.1.txt");
    for line in fs::read_to_string(path).unwrap().lines() {
        let [name, kind, bounds, labels] = line.split(' ').collect::<Vec<_>>()[..] else {
            panic!("{line}")
        };
        let absent = NOT_EXPORTED.iter().any(|absent| name.starts_with(absent));
        let Some((own_kind, own_bounds, own_labels)) = ours.get(name) else {
            assert!(absent, "{name} is missing");
            continue;
        };
        assert!(!absent, "{name} is exported");
        assert_eq!(own_kind, kind, "{name}");
        let own_bounds = own_bounds.join(",");
        assert_eq!(if own_bounds.is_empty() { "-" } else { &own_bounds }, bounds, "{name}");
        let own_labels = own_labels.iter().cloned().collect::<Vec<_>>().join(",");
        assert_eq!(if own_labels.is_empty() { "-" } else { &own_labels }, labels, "{name}");
    }
    let log = server.stop_with(Signal::TERM);
    for line in [
        "\"msg\":\"triggering snapshot\"",
        "\"msg\":\"saved snapshot to disk\",\"snapshot-index\":",
        "\"msg\":\"finished scheduled compaction\",\"compact-revision\":8",
        "\"msg\":\"apply request took too long\"",
        "\"snapshot-catchup-entries\":5000,\"v2-deprecation\":\"write-only\"",
    ] {
        assert!(log.contains(line), "{line} is not in {log}");
    }
}

#[test]
fn extensive_metrics_and_slow_requests_are_reported() {
    let dir = tempfile::tempdir().unwrap();
    let flags = ["--ephemeral", "--metrics=extensive", "--warning-unary-request-duration=0s"];
    let server = start_ekd(dir.path(), &flags);
    server.stdout(&["put", "a", "12345"]);
    let text = server.http("/metrics");
    let of = |method: &str| {
        format!("grpc_method=\"{method}\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"")
    };
    for line in [
        "# TYPE grpc_server_handling_seconds histogram".to_owned(),
        format!("grpc_server_handling_seconds_bucket{{{},le=\"+Inf\"}} 1", of("Put")),
        format!("grpc_server_handling_seconds_count{{{}}} 1", of("Put")),
        format!("grpc_server_handling_seconds_bucket{{{},le=\"0.005\"}} 0", of("Range")),
        format!("grpc_server_handling_seconds_sum{{{}}} 0", of("Range")),
    ] {
        assert!(text.lines().any(|found| found == line), "{line} is not in {text}");
    }
    let log = server.stop_with(Signal::TERM);
    let stats = log.lines().find(|line| line.contains("\"msg\":\"request stats\"")).unwrap();
    let stats: serde_json::Value = serde_json::from_str(stats).unwrap();
    assert_eq!(stats["response type"], "/etcdserverpb.KV/Put");
    assert_eq!(stats["request size"], 10);
    assert!(stats["remote"].as_str().unwrap().starts_with("127.0.0.1:"), "{stats}");
}
