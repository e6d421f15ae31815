//! Tests of `ekutl status` on recorded inputs. `live::offline_status` compares it with real etcd.

use std::fs;

use serde_json::{Value, json};

use super::sandbox::{FIRST_SEGMENT, OfflineSandbox, SNAPSHOT};
use crate::support::files::files;
use crate::support::fixtures::read_fixture;
use crate::support::shell::bash;

fn status(sandbox: &OfflineSandbox, arguments: &str, code: i32) -> Value {
    sandbox.run(&format!("ekutl status {arguments} -w ndjson")).exits(code).json_lines().remove(0)
}

#[test]
fn killed_member_shows_what_etcd_served_after_a_restart() {
    for name in ["killed-3.5", "killed-3.7"] {
        let sandbox = OfflineSandbox::with_data(name);
        let served: Value =
            serde_json::from_slice(&read_fixture(&format!("{name}/get-all.json"))).unwrap();
        let before = files(&sandbox.path("data"));
        let text = sandbox.succeeds("ekutl status data").stdout;
        let header = &served["header"];
        for row in [
            format!("Member    {:x}, k\n", header["member_id"].as_u64().unwrap()),
            format!("Cluster   {:x}, 1 member\n", header["cluster_id"].as_u64().unwrap()),
            format!("Revision  {}, compacted at 5\n", header["revision"]),
            format!("Keys      {}\n", served["count"]),
            "replayed from the WAL".to_owned(),
        ] {
            assert!(text.contains(&row), "{row}\n{text}");
        }
        assert!(text.lines().count() < 24 && text.lines().all(|line| line.len() <= 80), "{text}");
        assert!(files(&sandbox.path("data")) == before);
    }
}

/// The WAL adds five members. It promotes one of two learners, and removes one voter.
#[test]
fn members_come_from_the_wal_of_an_archive() {
    let sandbox = OfflineSandbox::with_data("data-3.5");
    bash(&sandbox.path(""), "tar czf a.tgz data");
    let got = status(&sandbox, "a.tgz", 0);
    assert_eq!([&got["members"], &got["learners"], &got["wal"]["last_index"]], [4, 1, 105]);
    assert!(got["path"].as_str().unwrap().starts_with("a.tgz"), "{got}");
}

#[test]
fn damaged_part_is_named_and_the_rest_is_shown() {
    let snap = "member/snap/0000000000000002-00000000000002ca.snap";
    for (file, named, unknown, (known, value)) in [
        ("member/snap/db", "snap/db", "/keys", ("/wal/last_index", 718)),
        (FIRST_SEGMENT, "member/wal", "/max_v2_keys", ("/snap/last_index", 714)),
        (snap, "02ca.snap", "/replayed_index", ("/snap/last_index", 663)),
    ] {
        let sandbox = OfflineSandbox::with_data("data-3.6");
        sandbox.edit(&format!("data/{file}"), |bytes| {
            let middle = bytes.len() / 2;
            bytes[100..middle].fill(0xff);
        });
        let got = status(&sandbox, "data", 1);
        assert!(got["problems"][0].as_str().unwrap().contains(named), "{got}");
        assert_eq!(got.pointer(unknown), Some(&Value::Null), "{got}");
        assert_eq!(got.pointer(known), Some(&json!(value)), "{got}");
        assert_eq!(got["member_id"], "9174365267f7af9");
    }
}

#[test]
fn missing_parts_are_unknown() {
    let sandbox = OfflineSandbox::with_data("killed-3.7");
    fs::rename(sandbox.path("data/member/wal"), sandbox.path("wal")).unwrap();
    let text = sandbox.run("ekutl status data").exits(1).stdout;
    assert!(text.contains("WAL       -\n") && text.contains("--wal-dir"), "{text}");
    assert_eq!(status(&sandbox, "data --wal-dir wal", 0)["revision"], 13);
    fs::remove_file(sandbox.path("data/member/snap/db")).unwrap();
    let text = sandbox.run("ekutl status data --wal-dir wal").exits(1).stdout;
    assert!(text.contains("Keys      -\n") && text.contains("Alarms    -\n"), "{text}");
}

#[test]
fn truncated_snapshot_is_reported() {
    let sandbox = OfflineSandbox::with_input(SNAPSHOT);
    assert_eq!(status(&sandbox, "input", 0)["kind"], "snapshot");
    sandbox.edit("input", |bytes| bytes.truncate(bytes.len() - 5));
    let got = status(&sandbox, "input", 1);
    assert_eq!([&got["revision"], &got["keys"]], [703, 26]);
    assert!(got["problems"][0].as_str().unwrap().contains("truncated"), "{got}");
}

/// A wiped member has an empty WAL, and etcd 3.8 has no `.snap` file.
#[test]
fn v2_keys_are_counted_and_unusual_members_are_not_damaged() {
    for (name, v2_keys) in
        [("v2-leftover-3.5.33", Some(1)), ("wiped-3.5", Some(0)), ("purged-3.8.0-alpha.0", None)]
    {
        let sandbox = OfflineSandbox::with_input(&format!("recovery/{name}.tar.zst"));
        assert_eq!(status(&sandbox, "input", 0)["max_v2_keys"], json!(v2_keys), "{name}");
    }
}
