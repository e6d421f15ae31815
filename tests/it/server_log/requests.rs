//! `ekutl logs --requests`.

use std::fs;

use serde_json::{Value, json};

use crate::support::etcd;
use crate::support::process::{Server, eventually};
use crate::support::sandbox::{self, Outcome};
use crate::support::shell::bash;

/// Returns the record of a put, `millis` after 03:04:00.
fn put(level: &str, millis: u32, took: &str, key: &str) -> String {
    let time = format!("2026-01-02T03:04:{:02}.{:03}Z", millis / 1000, millis % 1000);
    let record = json!({
        "level": level, "ts": time, "caller": "v3rpc/interceptor.go:182", "msg": "request stats",
        "time spent": took, "remote": "10.0.0.1:4000", "response type": "/etcdserverpb.KV/Put",
        "request size": 16, "response size": 28,
        "request content": format!("key:{key:?} value:\"secret\""),
    });
    format!("{record}\n")
}

fn count(log: &str, flags: &[&str]) -> Outcome {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("log"), log).unwrap();
    sandbox::run(directory.path(), "ekutl", &[&["logs", "--requests", "log"], flags].concat())
}

#[test]
fn requests_in_the_period_count_once_and_show_no_value() {
    let log =
        String::from_iter((0..4).map(|n| put("debug", n * 1000, "250ms", "/a\"/b"))).repeat(2);
    let flags = ["--since=2026-01-02 03:04:01", "--until=2026-01-02 03:04:02", "-w", "ndjson"];
    let expected = json!({
        "client": "10.0.0.1", "method": "Put", "prefix": "/a\\\"/", "merged": false, "count": 2,
        "request_bytes": 32, "response_bytes": 56, "total_seconds": 0.5, "longest_seconds": 0.25,
    });
    assert_eq!(count(&log, &flags).warns("2 repeated").warns("watches").json_lines(), [expected]);
    assert!(!count(&log, &[]).ok().contains("secret"));
    assert!(count(&log[..log.len() - 20], &[]).ok().contains("1 truncated record"));
    count("not a log\n", &[]).exits(2);
}

#[test]
fn coverage_follows_the_level_the_durations_and_the_rate() {
    let series = |gap: u32| String::from_iter((0..100).map(|n| put("debug", n * gap, "1ms", "k")));
    for (log, coverage) in [
        (series(11), "all"),
        (series(10), "sampled"),
        (put("warn", 0, "301ms", "k"), "slow"),
        (put("warn", 0, "90µs", "k"), "unknown"),
        (put("warn", 0, "1s", "k") + &put("debug", 1, "1ms", "k"), "unknown"),
    ] {
        assert_eq!(count(&log, &["-w", "json"]).json()["coverage"], coverage);
    }
}

#[test]
fn member_without_the_setting_makes_the_coverage_unknown() {
    let directory = tempfile::tempdir().unwrap();
    let start = json!({
        "level": "info", "ts": "2026-01-02T03:00:00.000Z", "caller": "embed/serve.go:103",
        "msg": "ready to serve client requests",
    });
    fs::write(directory.path().join("a"), format!("{start}\n{}", put("debug", 0, "1ms", "k")))
        .unwrap();
    fs::write(directory.path().join("b"), format!("{start}\n")).unwrap();
    let run = |logs| bash(directory.path(), &format!("ekutl logs --requests {logs} 2>&1"));
    assert!(run("a").contains("logged every request"));
    for text in ["cannot tell", "no request in 1 of the logs", "password hashes"] {
        assert!(run("a b").contains(text), "{text}");
    }
    assert!(!count(&put("warn", 0, "90µs", "k"), &[]).ok().contains("1ns"));
}

#[test]
fn fast_request_with_a_large_response_is_not_slow() {
    let directory = tempfile::tempdir().unwrap();
    for (took, expected) in [("2ms", false), ("400ms", true)] {
        let log = put("warn", 0, took, "k").replace(":28,", ":2000000,").replace("/Put", "/Range");
        fs::write(directory.path().join("log"), log).unwrap();
        let text = sandbox::run(directory.path(), "ekutl", &["logs", "log"]).stdout;
        assert_eq!(text.contains("Slow requests"), expected, "{text}");
    }
}

#[test]
fn rare_rows_are_merged_without_losing_a_request() {
    let key = |n: u32| if n < 50 { "/hot/k".to_owned() } else { format!("/{n}/k") };
    let log = String::from_iter((0..20_100).map(|n| put("debug", n, "1ms", &key(n))));
    let rows = count(&log, &["-w", "ndjson"]).warns("rare ones are merged").json_lines();
    assert_eq!(rows.iter().map(|row| row["count"].as_u64().unwrap()).sum::<u64>(), 20_100);
    assert_eq!(json!([rows[0]["merged"], rows[0]["client"]]), json!([true, "10.0.0.1"]));
    assert_eq!(json!([rows[1]["prefix"], rows[1]["count"]]), json!(["/hot/", 50]));
}

/// Sends gRPC messages with curl, which can choose its own address.
const LOAD: &str = r#"
send() {
  for _ in $(seq $1); do
    printf "\0\0\0\0$4" | curl -sS --noproxy '*' --http2-prior-knowledge --interface $2 -o /dev/null \
      -H 'content-type: application/grpc' --data-binary @- http://$endpoint/etcdserverpb.KV/$3
  done
}
send 5 127.0.0.2 Put '\x09\x0a\x04/a/k\x12\x01v'
send 3 127.0.0.3 Range '\x0a\x0a\x03/a/\x12\x03/a0'
send 2 127.0.0.4 DeleteRange '\x06\x0a\x04/b/k'
"#;

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn known_load_from_three_addresses_is_counted_exactly() {
    for (version, program) in etcd::servers() {
        let other = match etcd::minor(version) {
            "3.4" => Some(("--debug", "all")),
            "3.5" => None,
            _ => Some(("--warning-unary-request-duration=1ns --log-format=console", "unknown")),
        };
        for (flags, coverage) in
            other.into_iter().chain([("--logger=zap --log-level=debug", "all")])
        {
            let directory = tempfile::tempdir().unwrap();
            let flags = Vec::from_iter(flags.split(' '));
            let server = Server::start(&program, &directory.path().join("data"), &flags);
            eventually("etcd serves", || server.try_http("/version").is_ok());
            bash(directory.path(), &format!("endpoint={}{LOAD}", server.endpoint));
            let report = count(&server.read_log(), &["-w", "json"]).json();
            let rows = report["requests"].as_array().unwrap().iter();
            let fields = ["client", "method", "prefix", "count", "requestBytes"];
            let found = Value::from_iter(rows.map(|row| json!(fields.map(|name| &row[name]))));
            let expected = json!([
                ["127.0.0.2", "Put", "/a/", 5, 45],
                ["127.0.0.3", "Range", "/a/", 3, 30],
                ["127.0.0.4", "DeleteRange", "/b/", 2, 12],
            ]);
            assert_eq!(found, expected, "etcd {version} {flags:?}");
            assert_eq!(report["coverage"], coverage, "etcd {version} {flags:?}");
        }
    }
}
