//! The same log gives the same report in every form.

use std::sync::LazyLock;

use proptest::prelude::*;
use proptest::sample::Index;
use serde_json::{Value, json};

use super::harness::{recorded, report, report_of, rows};
use crate::support::sweep;

const STAMP: &str = "2026-12-29T05:00:00.123456789Z";
const FOREIGN: &str = r#"E1229 05:00:00.000000 812 server.go:1] "leaderelection lost"
{"level":"fatal","ts":"2026-12-29T05:00:00Z","caller":"storage/s3.go:1","msg":"failed to start"}
{"level":"warn","ts":"2026-12-29T05:00:00Z","caller":"v3@v3.5.9/retry_interceptor.go:63","msg":"retrying"}
open /etc/app.conf: permission denied
panic: another program failed
goroutine 1 [running]:
	app/main.go:12 +0x1d
"#;

fn halves(line: &str) -> (&str, &str) {
    (line.len() / 2..).find_map(|at| line.split_at_checked(at)).unwrap()
}

fn console(line: &str) -> String {
    let Ok(Value::Object(mut fields)) = line.parse() else { return line.to_owned() };
    let header = ["ts", "level", "logger", "caller", "msg"].map(|name| fields.shift_remove(name));
    let header: Vec<_> = header.iter().flatten().filter_map(Value::as_str).collect();
    format!("{}\t{}", header.join("\t"), Value::Object(fields)).replace("\t{}", "")
}

const FORMS: [fn(&str) -> String; 16] = [
    console,
    |line| console(line).replace('\t', "   "),
    |line| format!("Dez 29 13:00:00 node etcd[812]: {line}"),
    |line| format!("Dec 29 05:00:00 node etcd: {}", console(line).replace('\t', "#011")),
    |line| format!("2026-12-29T05:00:00+0000 node k3s[812]: {line}"),
    |line| json!({"_HOSTNAME": "node", "MESSAGE": line}).to_string(),
    |line| format!("{STAMP} stderr P {}\n{STAMP} stderr F {}", halves(line).0, halves(line).1),
    |line| {
        let (first, second) = halves(line);
        format!("{}\n{}", json!({"log": first}), json!({"log": format!("{second}\n")}))
    },
    |line| format!("\x1b[32metcd-1  |\x1b[0m {line}\r"),
    |line| format!("[pod/etcd-node/etcd] {STAMP} {line}"),
    |line| format!("192.0.2.1: {line}"),
    |line| format!("time=\"{STAMP}\" level=info msg={} component=etcd", json!(line)),
    |line| format!("etcd-node etcd {line}"),
    |line| json!(line).to_string(),
    |line| format!("1,\"{}\"", line.replace('"', "\"\"")),
    |line| format!("> {line}"),
];

fn wrap(log: &str, form: impl Fn(&str) -> String) -> String {
    log.lines().map(|line| form(line) + "\n").collect()
}

fn findings(report: &Value) -> [Vec<String>; 4] {
    [
        rows(&report["leaders"], "term id name change"),
        rows(&report["problems"], "kind phase member peer first last count ended"),
        rows(&report["events"], "member text count"),
        rows(&report["slowRequests"]["members"], "member expensive waited other"),
    ]
}

#[test]
fn wrappers_change_nothing() {
    let names = ["3.4-failover/m3", "3.5-crashes/m3", "3.7-failover/m3"];
    for name in sweep::last_or_all(names) {
        let log: String = recorded(name).split_inclusive('\n').take(400).collect();
        let expected = findings(&report(&log));
        for form in FORMS {
            assert_eq!(findings(&report(wrap(&log, form))), expected, "{name}: {}", form("LINE"));
        }
        let marked = format!("\u{feff}{log}");
        let utf16: Vec<_> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(findings(&report(utf16)), expected);
        let mixed = report([FOREIGN, &log, FOREIGN].concat());
        assert_eq!(findings(&mixed), expected);
        assert_eq!(mixed["lines"]["other"], 14);
    }
}

#[test]
fn members_in_one_file_are_told_apart() {
    for incident in ["3.4-failover", "3.5-partition"] {
        let logs = ["m1", "m2", "m3"].map(|name| (name, recorded(&format!("{incident}/{name}"))));
        let expected = findings(&report_of(&logs));
        assert_eq!(findings(&report(String::from_iter(logs.iter().map(|it| &*it.1)))), expected);
        let mut lines = Vec::new();
        for (name, log) in &logs {
            lines.extend(log.lines().map(|line| format!("etcd-{name} | {line}\n")).enumerate());
        }
        lines.sort();
        assert_eq!(
            findings(&report(String::from_iter(lines.into_iter().map(|it| it.1)))),
            expected
        );
    }
}

#[test]
fn merged_and_repeated_logs_show_no_false_kills() {
    let log = ["m1", "m2", "m3"].map(|name| recorded(&format!("3.5-pause/{name}"))).concat();
    let mut lines: Vec<_> = log.split_inclusive('\n').collect();
    lines.sort_by_key(|line| line.split('"').nth(7));
    for (log, interleaved) in [(lines.concat(), true), (log.repeat(2), false)] {
        let report = report(log);
        assert_eq!(report["interleaved"], interleaved);
        assert_eq!(rows(&report["leaders"], "name"), ["m3", "m1", "m3"]);
        assert!(rows(&report["problems"], "kind").iter().all(|kind| kind == "stalled"));
    }
}

#[test]
fn a_flag_error_is_found_behind_an_unknown_prefix() {
    let log = "flag provided but not defined: -a\nUsage:\n\n  etcd [flags]";
    let report = report(wrap(log, |line| format!("etcd-0 etcd {line}")));
    assert_eq!(rows(&report["problems"], "kind first"), ["invalid-settings"]);
}

#[test]
fn etcd_3_4_under_systemd_has_no_headers() {
    let log = recorded("3.4-failover/m3");
    let native = report(wrap(&log, |line| match line.split_once(" | ") {
        Some((time, rest)) => {
            format!("Dec 29 {} n etcd[1]: {}", &time[11..19], rest.split_once(": ").unwrap().1)
        }
        None if line.starts_with("raft") => format!("Dec 29 {} n etcd[1]: {line}", &line[15..23]),
        None => String::new(),
    }));
    let plain = report(log);
    assert_eq!(rows(&native["leaders"], "term change"), rows(&plain["leaders"], "term change"));
    assert_eq!(rows(&native["problems"], "kind ended"), rows(&plain["problems"], "kind ended"));
    assert_eq!(native["members"][0]["first"], "2026-12-29T05:26:16.000000Z");
}

#[test]
fn times_are_converted_to_utc() {
    for ts in
        ["1767323045.25", r#""2026-01-02T11:04:05.25+0800""#, r#""2026-01-01T22:04:05.250-05:00""#]
    {
        let report = report(format!(r#"{{"msg":"slow fdatasync","ts":{ts},"level":"warn"}}"#));
        assert_eq!(report["problems"][0]["first"], "2026-01-02T03:04:05.250000Z");
    }
}

static LINES: LazyLock<Vec<String>> = LazyLock::new(|| {
    let logs = ["3.4-failover/m3", "3.5-crashes/m3", "3.7-failover/m1"].map(recorded);
    logs.concat().lines().map(str::to_owned).collect()
});

proptest! {
    #![proptest_config(ProptestConfig {
        cases: sweep::seeds(24) as u32,
        rng_seed: proptest::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn rotation_at_any_line_changes_nothing(cuts: [Index; 2], turn in 0..3usize) {
        let log = recorded("3.5-failover/m1");
        let lines: Vec<_> = log.split_inclusive('\n').collect();
        let mut cuts = cuts.map(|cut| cut.index(lines.len()));
        cuts.sort_unstable();
        let mut files = [
            ("etcd.log.2", lines[..cuts[0]].concat()),
            ("etcd.log.1", lines[cuts[0]..cuts[1]].concat()),
            ("etcd.log", lines[cuts[1]..].concat()),
        ];
        files.rotate_left(turn);
        prop_assert_eq!(findings(&report_of(&files)), findings(&report(&log)));
    }

    #[cfg(feature = "test-util")]
    #[test]
    fn fuzzed_lines_do_not_panic(edits in prop::collection::vec(any::<([Index; 3], u8)>(), 300)) {
        let mut log = Vec::new();
        for ([line, form, at], byte) in edits {
            let mut line = form.get(&FORMS)(line.get::<String>(&LINES)).into_bytes();
            let at = at.index(line.len() + 1);
            if byte % 3 == 0 { line.truncate(at) } else { line.insert(at, byte) }
            log.extend(line.into_iter().chain([b'\n']));
        }
        etcdkit::testing::fuzzing::server_log(&log);
    }
}
