//! What the report shows without a rule: other warnings, the starter's error and the settings.

use serde_json::json;

use super::harness::{READY, explain, recorded, report, report_of, rows, start, zap};
use crate::support::sweep;

const THROWAWAY: &str = r#","data-dir":"/var/lib/rancher/k3s/server/db/etcd-tmp""#;

fn journal(second: u32, program: &str, lines: &str) -> String {
    let prefix = format!("2026-01-02T00:00:{second:02}Z n {program}[1]: ");
    lines.lines().flat_map(|line| [&prefix, line, "\n"]).collect()
}

#[test]
fn unknown_warnings_are_listed_apart_from_problems() {
    let log = zap(1, "warn", r#"failed to defragment|"error":"write db.tmp.1: no space left""#)
        + &zap(2, "warn", r#"failed to defragment|"error":"write db.tmp.2: no space left""#)
        + &zap(3, "warn", r#"invalid auth token|"token":"canary.0""#);
    let report = report(&log);
    assert_eq!(report["problems"], json!([]));
    assert_eq!(
        rows(&report["warnings"], "message error count line"),
        ["invalid auth token 1 3", "failed to defragment write db.tmp.2: no space left 2 1"]
    );
    assert!(explain(&[("a", log)], &[]).ok().contains("but they have 3 other warnings."));
}

#[test]
fn a_flood_of_warnings_keeps_the_frequent_and_the_latest() {
    let word = |n: u32| String::from_iter(n.to_string().bytes().map(|it| char::from(it + 49)));
    let mut log = zap(0, "warn", "frequent").repeat(2);
    log.extend((1..=5000).map(|n| zap(n, "warn", &format!("odd {}", word(n)))));
    let files = [("a", log)];
    let (short, all) = (explain(&files, &[]).ok(), explain(&files, &["--all"]).ok());
    assert_eq!((short.matches("odd ").count(), all.matches("odd ").count()), (5, 5000 - 2048));
    assert!(short.contains("odd faaa") && short.contains("2048 are omitted"), "{short}");
    assert!(all.contains("frequent"));
}

#[test]
fn a_scripts_last_error_is_shown_until_etcd_is_ready() {
    let script = "etcd 08:10:02.11 INFO  ==> Preparing\nError: bad \x07ID\n+ echo canary failed\n";
    let outcome = explain(&[("a", script)], &[]).exits(2);
    outcome.warns("a:2:\n  Error: bad \\u{7}ID\n").warns("before etcd ran");
    explain(&[("a", "etcd 08:10:02.11 WARN  ==> Waiting")], &[]).exits(2).warns("==> Waiting");
    let run = start(1, "a", "") + &zap(2, "info", READY);
    assert_eq!(rows(&report(run.clone() + script)["starterErrors"], "line"), ["4"]);
    assert_eq!(report(script.to_owned() + &run)["starterErrors"], json!([]));
}

#[test]
fn a_warning_is_no_error_if_the_script_continues() {
    let script = "etcd 08:10:02.11 WARN  ==> Auth is off\netcd 08:10:02.12 INFO  ==> Starting\n";
    assert_eq!(report(script.to_owned() + &start(1, "a", ""))["starterErrors"], json!([]));
}

#[test]
fn the_cause_of_a_failed_unit_outranks_its_status() {
    let status = "etcd.service: Main process exited, code=exited, status=1/FAILURE\n\
        etcd.service: Failed with result 'exit-code'.\n\
        etcd.service: Start request repeated too quickly.\n\
        etcd.service: Failed with result 'exit-code'.\n\
        etcd-backup.service: Failed to run";
    for (program, cause) in [
        ("(etcd)", "etcd.service: Failed to locate executable /bin/etcd: No such file"),
        ("start.sh", "mkdir: cannot create directory '/data': Permission denied"),
    ] {
        let log = journal(1, program, cause) + &journal(1, "systemd", status);
        explain(&[("a", log + &journal(2, "cron", "error"))], &[]).exits(2).warns(cause);
    }
    explain(&[("a", journal(1, "systemd", status))], &[]).exits(2).warns("status=1/FAILURE");
}

#[test]
fn unknown_text_keeps_its_secrets() {
    let texts = [
        "etcdctl user add root canary",
        "ran tool --user root:canary",
        "ran tool -p canary",
        "ran tool -pcanary",
        "ETCD_ROOT_PASSWORD=two canary",
        "ETCD_ROOT_PASSWORD is canary",
        "the password for root is canary",
        "Authorization: Bearer canary",
        "login as root:canary",
        "login as root:12-canary",
        "ROOT_PW: canary",
        "accessKey=canary and s3_key=canary",
        "https://root:a/canary@b:2379",
        "https://root:canary@a/b?c=canary",
        "bad value \"two canary\" or 'canary' or pw=canary",
        "rejected canaryTokenValue.12 and canary.0123456789abcdef and eyJcanary.a.b",
        "header:<ID:1 > put:<key:canary",
    ];
    for text in
        sweep::choose(texts, |text| [format!("{:?}", ["=", ":", "\""].map(|it| text.contains(it)))])
    {
        let script = explain(&[("a", format!("Error: {text}"))], &[]).exits(2).warns("[hidden]");
        let log = zap(0, "warn", &format!("new|\"error\":{}", json!(text)))
            + &zap(0, "error", &format!("new|\"reason\":{}", json!(text)))
            + &format!("2026-01-02 00:00:01.000000 W | etcdserver: {text}");
        let output = script.stderr + &report(log).to_string();
        assert!(!output.contains("canary"), "{output}");
    }
    let long = report(zap(0, "warn", &"word ".repeat(9000)));
    assert_eq!(long["warnings"][0]["message"].as_str().unwrap().len(), 325);
}

#[test]
fn a_throwaway_start_matters_only_if_it_fails() {
    let attempt = |at| {
        let fatal = r#"time="0" level=fatal msg="Failed to reconcile: walpb: crc mismatch""#;
        journal(at, "k3s", &(start(at, "a", THROWAWAY) + fatal))
            + &journal(at, "systemd", "k3s.service: Main process exited, code=exited, status=1/")
    };
    let failed = report([10, 20, 30].map(attempt).concat());
    assert_eq!(rows(&failed["problems"], "kind phase count"), ["damaged-wal failed-start 3"]);
    assert_eq!(rows(&failed["starterErrors"], "program line"), ["k3s 8"]);

    let throwaway = start(3, "a", THROWAWAY)
        + &zap(4, "info", "forcing restart member")
        + &zap(5, "info", "8e9e05c52164694d became leader at term 8")
        + &zap(6, "info", READY)
        + &zap(7, "info", "closing etcd server");
    let real = |at| start(at, "a", r#","data-dir":"/etcd""#) + &zap(at + 1, "info", READY);
    let k3s = report(journal(9, "k3s", &(throwaway.clone() + &real(8))));
    let rke2 = report_of(&[("journal", journal(7, "rke2", &throwaway)), ("pod", real(1))]);
    for report in [k3s, rke2] {
        assert_eq!(rows(&report["events"], "kind"), ["started"]);
        assert_eq!((&report["problems"], &report["settings"]["changed"]), (&json!([]), &json!([])));
    }
}

#[test]
fn settings_are_compared_between_starts_and_members() {
    let begin = |at, name, quota| {
        let urls = format!(r#""listen-peer-urls":["http://u:canary@{name}","http://c"]"#);
        let token = format!(r#""initial-cluster-token":"canary{at}""#);
        start(at, name, &format!(r#","quota-backend-bytes":{quota},{urls},{token}"#))
    };
    let files = [("a", begin(1, "a", 2) + &begin(5, "a", 8)), ("b", begin(1, "b", 2))];
    let section = "\nSettings\n  00:00:05  a changed quota-backend-bytes from 2 to 8\n  \
        quota-backend-bytes differs: 2 on b; 8 on a\n\n";
    assert!(explain(&files, &[]).ok().contains(section));
    assert_eq!(
        report_of(&files)["members"][0]["lastStart"]["settings"],
        json!({"listen-peer-urls": "http://[hidden]@a,http://c", "quota-backend-bytes": "8"})
    );
    // etcd 3.4 logs the same timeout as `1000ms`, and 3.5 as `1s`.
    let upgrade = report(recorded("3.4-failover/m1") + &recorded("3.5-disk/m1"));
    assert_eq!(
        rows(&upgrade["settings"]["changed"], "setting from to"),
        ["etcd-version 3.4.23 3.5.33"]
    );
}

#[test]
fn defragmentation_is_reported_until_it_ends() {
    let begun = zap(1, "info", "starting defragment") + &zap(2, "info", "defragmenting");
    let is_running =
        |log: String| explain(&[("a", log)], &[]).ok().contains("ends during a defragmentation");
    assert!(is_running(begun.clone()));
    for end in [
        zap(3, "info", "finished defragmenting directory"),
        zap(3, "info", "finished defragment"),
        zap(3, "warn", "failed to defragment"),
        start(3, "a", ""),
    ] {
        assert!(!is_running(begun.clone() + &end), "{end}");
    }
}
