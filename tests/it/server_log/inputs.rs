//! Inputs that are damaged, or are no logs.

use std::fs::{self, File};

use super::harness::{explain, recorded, report, rows, zap};
use crate::support::fixtures::fixture;
use crate::support::sandbox::{Outcome, run, tool};

#[test]
fn an_input_without_records_exits_with_2() {
    for content in ["", "name = hello\n", "{\"level\":\"fatal\",\"msg\":\"another program\"}\n"] {
        let outcome = explain(&[("a", content)], &[]).exits(2).warns("no record of an etcd server");
        assert_eq!(outcome.stdout, "");
    }
    let home = fixture("data-3.6");
    for path in [".", "member", "member/wal"] {
        run(&home, "ekutl", &["logs", path]).exits(2).warns("`ek-dump-logs ");
    }
    run(&home, "ekutl", &["logs", "missing"]).exits(1).warns("missing: No such file");
}

#[test]
fn other_commands_point_to_this_one() {
    let home = tempfile::tempdir().unwrap();
    for name in ["3.4-failover/m1", "3.5-failover/m1"] {
        fs::write(home.path().join("log"), recorded(name)).unwrap();
        for command in ["ekutl verify log", "ekutl doctor log", "ekutl top log", "ek-dump-logs log"]
        {
            let words: Vec<_> = command.split(' ').collect();
            run(home.path(), words[0], &words[1..]).warns("`ekutl logs`");
        }
    }
}

#[test]
fn stdin_can_be_compressed() {
    let home = fixture("server-logs/3.5-disk");
    let log = File::open(home.join("m1.log.zst")).unwrap();
    let output = tool(&home, "ekutl").args(["logs", "-w=json"]).stdin(log).output().unwrap();
    assert_eq!(
        rows(&Outcome::from(output).json()["problems"], "kind file")[0],
        "slow-sync <stdin>"
    );
}

#[test]
fn long_and_cut_lines_are_counted() {
    let sync = zap(0, "warn", r#"slow fdatasync|"took":"2s","expected-duration":"1s""#);
    let report = report(format!("{}\n\0\0{}>\n", "x".repeat(3 << 20), &sync[..sync.len() - 9]));
    assert_eq!(report["lines"].to_string(), r#"{"etcd":1,"other":0,"tooLong":1,"cut":1}"#);
    assert_eq!(rows(&report["problems"], "line longestSeconds"), ["2 2.0"]);
}

#[test]
fn a_truncated_file_is_read_as_far_as_possible() {
    let frame = zstd::encode_all(recorded("3.5-disk/m1").as_bytes(), 1).unwrap();
    let report = report([&frame[..], &frame[..100]].concat());
    assert_eq!(rows(&report["leaders"], "term"), ["2", "3"]);
    assert!(report["notes"][0].as_str().unwrap().contains("could not be read to its end"));
}
