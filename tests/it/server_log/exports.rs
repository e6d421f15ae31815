//! The exports of log collectors, and support bundles.

use std::io::{Cursor, Write};

use serde_json::{Value, json};

use super::harness::{SLOW_SYNC, explain, identify, recorded, report, report_of, rows, zap};

#[test]
fn every_export_keeps_its_pods_apart() {
    let lines = [
        ("p1", identify(1, 1)),
        ("p2", identify(2, 2)),
        ("p1", zap(3, "warn", SLOW_SYNC)),
        ("p2", "panic: invalid page type\n".to_owned()),
        ("p1", identify(5, 1)),
    ];
    let each = |form: &dyn Fn(&str, &str) -> String| {
        String::from_iter(lines.iter().map(|(pod, line)| form(pod, line.trim_end()) + "\n"))
    };
    let list =
        |form: fn(&str, &str) -> Value| Value::from_iter(lines.iter().map(|it| form(it.0, &it.1)));
    let streams = ["p1", "p2"].map(|pod| {
        let values = lines.iter().filter(|it| it.0 == pod).map(|it| json!(["17", it.1]));
        json!({"values": Value::from_iter(values), "stream": {"pod": pod}})
    });
    let cell = |line: &str| line.replace('"', "\"\"");
    for export in [
        each(&|pod, line| json!({"labels": {"pod": pod}, "line": line}).to_string()),
        each(&|pod, line| json!({"log": line, "kubernetes": {"pod_name": pod}}).to_string()),
        each(&|pod, line| json!({"_source": {"any": line, "pod": {"name": pod}}}).to_string()),
        each(&|pod, line| format!("2026-01-02T00:00:00Z {{job=\"a\", pod=\"{pod}\"}} {line}")),
        each(&|pod, line| format!("00:00:01 {pod} | {line}")),
        each(&|pod, line| json!({"log": line, "pod_name.keyword": pod}).to_string()),
        "Host,Content\r\n".to_owned() + &each(&|pod, line| format!("{pod},\"{}\"\r", cell(line))),
        "Text;Pod Name\n".to_owned() + &each(&|pod, line| format!("\"{}\n\";{pod}", cell(line))),
        list(|pod, line| json!({"line": line, "fields": {"pod": pod}})).to_string(),
        format!(
            "{:#}",
            json!({"events": list(|pod, it| json!({"message": it, "logStreamName": pod}))})
        ),
        format!(
            "{:#}",
            list(|pod, it| json!({"body": it.parse().unwrap_or(json!(it)), "pod": pod}))
        ),
        format!("{:#}", json!({"data": {"result": streams}})),
    ] {
        let problems = rows(&report(&export)["problems"], "kind member");
        assert_eq!(problems, ["damaged-database p2", "slow-sync p1"], "{export}");
    }
}

#[test]
fn ansibles_list_of_lines_is_read() {
    for log in ["3.4-failover/m2", "3.5-crashes/m3"].map(recorded) {
        let list = json!({"stdout_lines": Vec::from_iter(log.lines())});
        let problems = |log: &str| rows(&report(log)["problems"], "kind member count");
        assert!(!problems(&log).is_empty());
        assert_eq!(problems(&format!("ok: [host] => {list:#}")), problems(&log));
    }
}

#[test]
fn an_export_in_one_line_can_be_long_and_cut() {
    let entry = |at| json!({"line": zap(at, "warn", SLOW_SYNC), "pod": "p"});
    let export = Value::from_iter((0..40_000).map(entry)).to_string();
    let report = report(&export[..export.len() - 50]);
    assert_eq!(rows(&report["problems"], "member count line"), ["p 39999 1"]);
}

fn tar(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut builder = tar::Builder::new(Vec::new());
    for (name, content) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(content.len() as u64);
        builder.append_data(&mut header, name, *content).unwrap();
    }
    builder.into_inner().unwrap()
}

#[test]
fn nested_bundles_are_read_within_the_limits() {
    let log = recorded("3.5-failover/m1");
    let inner =
        tar(&[("a/0.log", log.as_bytes()), ("b/etcd.log", log.as_bytes()), ("c", b"Error: other")]);
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    zip.start_file("node.tar.zst", zip::write::SimpleFileOptions::default()).unwrap();
    zip.write_all(&zstd::encode_all(&inner[..], 1).unwrap()).unwrap();
    let files = [("x.zip", zip.finish().unwrap().into_inner())];
    let whole = report_of(&files);
    let expensive = rows(&whole["slowRequests"]["expensive"], "member count file");
    assert_eq!(expensive, ["m1 8 x.zip/node.tar.zst/a/0.log"]);
    assert_eq!(whole["starterErrors"], json!([]));
    explain(&files, &["--max-archive-entries=1"]).exits(2).warns("--max-archive-entries");
    explain(&files, &["--max-unpacked-size=30000"]).exits(2).warns("--max-unpacked-size");

    let cut = report(&inner[..log.len() + 2000]);
    assert_eq!(rows(&cut["slowRequests"]["expensive"], "count"), ["8"]);
    assert!(cut["notes"][0].as_str().unwrap().contains("is truncated"));
    let deep = (0..4).fold(inner, |it, _| tar(&[("t", &it)]));
    explain(&[("t", deep)], &[]).exits(2).warns("4 nested archives");
}

#[test]
fn a_clients_log_is_named() {
    for line in [
        r#"E0102 03:04:05.000000 1 status.go:71] received an error: "etcdserver: no leader""#,
        r#"{"level":"warn","caller":"v3/retry.go:1","msg":"retrying","target":"etcd-endpoints://1"}"#,
        "2026-01-02 03:04:05,678 ERROR: Failed to get list of machines from http://a:2379/v3",
    ] {
        explain(&[("a", line)], &[]).exits(2).warns("an etcd client").warns("journalctl -u etcd");
    }
}
