//! The commands with which a job checks its backups: `snapshot status`, `status` and `snapshot list`.

use std::fs::{self, File};
use std::time::{Duration, UNIX_EPOCH};

use serde_json::{Value, json};

use super::sandbox::{OfflineSandbox, SNAPSHOT};
use crate::support::files::files;
use crate::support::fixtures::read_fixture;
use crate::support::sandbox::Outcome;

/// Returns the snapshot with a changed bit that only its SHA-256 shows: the end of a meta page is unused.
fn changed_snapshot() -> Vec<u8> {
    let mut snapshot = read_fixture(SNAPSHOT);
    snapshot[4000] ^= 1;
    snapshot
}

fn without_end(bytes: usize) -> Vec<u8> {
    let snapshot = read_fixture(SNAPSHOT);
    snapshot[..snapshot.len() - bytes].to_vec()
}

fn with_meta_pages(byte: u8) -> Vec<u8> {
    let mut snapshot = read_fixture(SNAPSHOT);
    snapshot[..8192].fill(byte);
    snapshot
}

fn packed(bytes: &[u8]) -> Vec<u8> {
    zstd::encode_all(bytes, 1).unwrap()
}

#[test]
fn status_prints_its_result_and_fails_for_a_wrong_hash() {
    let sandbox = OfflineSandbox::new();
    for (content, code) in [
        (read_fixture(SNAPSHOT), 0),
        (without_end(32), 0),
        (without_end(1), 1),
        (changed_snapshot(), 1),
        (packed(&changed_snapshot()), 1),
    ] {
        sandbox.write("input", content);
        for command in ["snapshot status", "status"] {
            let outcome = sandbox.run(&format!("ekutl {command} input -w json")).exits(code);
            // etcdutl reports this revision.
            assert_eq!(outcome.json_lines()[0]["revision"], 703, "{outcome:?}");
        }
        let hashed = sandbox.run("ekutl hashkv - -w json <input").exits(code);
        assert_eq!(hashed.json_lines()[0]["hashRevision"], 703);
    }
    sandbox.fails("ekutl snapshot status input", 1, "input: the SHA-256 at the end does not match");
    sandbox.run("ekutl snapshot status input --strict-exit").exits(1);
    sandbox.write("input", changed_snapshot());
    sandbox.succeeds("etcdutl snapshot status input");
    sandbox.succeeds("etcdutl hashkv input");
}

/// Creates the files in the directory `backups`, a day apart.
fn with_backups(contents: &[(&str, Vec<u8>)]) -> OfflineSandbox {
    let sandbox = OfflineSandbox::new();
    fs::create_dir_all(sandbox.path("backups/older.db")).unwrap();
    for (day, (name, content)) in (0..).zip(contents) {
        let path = sandbox.path("backups").join(name);
        fs::write(&path, content).unwrap();
        File::open(path)
            .unwrap()
            .set_modified(UNIX_EPOCH + Duration::from_secs(day * 86_400))
            .unwrap();
    }
    sandbox
}

fn list(sandbox: &OfflineSandbox, code: i32) -> Vec<Value> {
    let mut lines = sandbox.run("ekutl snapshot list backups -w json").exits(code).json_lines();
    serde_json::from_value(lines[0]["snapshots"].take()).unwrap()
}

#[test]
fn list_shows_only_snapshots_and_changes_nothing() {
    let sandbox = with_backups(&[
        ("z.db.before-703", read_fixture(SNAPSHOT)),
        ("packed", packed(&read_fixture(SNAPSHOT))),
        ("copy.db", without_end(32)),
        ("secret.db.age", b"age-encryption.org/v1\n".to_vec()),
        ("notes.txt", b"notes".to_vec()),
        ("copy.db.sha256", b"0123  copy.db\n".to_vec()),
        ("job.lock", Vec::new()),
        ("0000000000000002-00000000000002ca.snap", b"\x08\x01".to_vec()),
        ("job.log.zst", packed(b"a line\n")),
        ("program.zst", packed(b"\x7fELF\0\0")),
        ("state.sqlite", b"SQLite format 3\0".to_vec()),
        ("next.db.part", without_end(5000)),
    ]);
    let before = files(&sandbox.path("backups"));
    let listed = list(&sandbox, 0);
    let row = |it: &Value| json!([it["name"], it["modified"], it["revision"], it["checksum"]]);
    assert_eq!(
        Vec::from_iter(listed.iter().map(row)),
        [
            json!(["z.db.before-703", "1970-01-01T00:00:00Z", 703, "ok"]),
            json!(["packed", "1970-01-02T00:00:00Z", 703, "ok"]),
            json!(["copy.db", "1970-01-03T00:00:00Z", 703, "none"]),
            json!(["secret.db.age", "1970-01-04T00:00:00Z", null, "not-checked"]),
        ]
    );
    let keys = sandbox.run("ekutl get '' --prefix backups/packed -w json").json()["count"].take();
    assert_eq!(listed[0]["keys"], keys);
    assert!(files(&sandbox.path("backups")) == before);
}

#[test]
fn list_fails_for_each_kind_of_damage_and_shows_the_rest() {
    let archive = packed(&read_fixture(SNAPSHOT));
    for (name, content) in [
        ("changed.db", changed_snapshot()),
        ("short", without_end(5000)),
        ("pages.db", without_end(32 + 4096)),
        ("hash.db", without_end(1)),
        ("short.db.zst", archive[..archive.len() / 2].to_vec()),
        ("empty.db", Vec::new()),
        ("empty.db.zst", packed(b"")),
        ("zeros.db", vec![0; 20_000]),
        ("nothing.db.gz", Vec::new()),
        ("nothing.snap", Vec::new()),
        ("zeros.gz", vec![0; 20_000]),
        ("etcd-20260106", with_meta_pages(0)),
        ("packed-20260106", packed(&with_meta_pages(0))),
        ("a.db.before-6.2", with_meta_pages(0xab)),
        ("a.db.before-6-bytes", with_meta_pages(0xab)),
        ("logged.db", [br#"{"level":"info","ts":1}"#, &read_fixture(SNAPSHOT)[..]].concat()),
    ] {
        let sandbox = with_backups(&[(name, content), ("sound.db", read_fixture(SNAPSHOT))]);
        let listed = list(&sandbox, 1);
        assert_eq!([&listed[0]["damaged"], &listed[1]["damaged"]], [true, false], "{listed:?}");
        let problem = listed[0]["problem"].as_str().unwrap();
        assert!(problem.starts_with(&format!("backups/{name}")), "{problem}");
    }
}

#[test]
fn list_does_not_pass_a_file_that_it_cannot_read() {
    let sandbox = with_backups(&[("a.db.zst", packed(&read_fixture(SNAPSHOT)))]);
    let mut command = sandbox.command("ekutl snapshot list backups");
    let outcome = Outcome::from(command.env("TMPDIR", "missing").output().unwrap()).exits(2);
    assert!(outcome.stdout.contains("not checked: backups/a.db.zst"), "{outcome:?}");
}

#[test]
fn list_fails_for_an_empty_file_only_in_a_series() {
    for (name, code) in [("etcd-snapshot-node1-1799443200", 1), ("etcd-snapshot.lock", 0)] {
        let sound = ("etcd-snapshot-node1-1799400000", read_fixture(SNAPSHOT));
        assert_eq!(
            list(&with_backups(&[(name, Vec::new()), sound]), code).len(),
            1 + code as usize
        );
    }
}

#[test]
fn list_that_has_checked_nothing_fails() {
    let encrypted = ("a.db.age", b"age-encryption.org/v1\n".to_vec());
    assert_eq!(list(&with_backups(&[encrypted]), 2).len(), 1);
    let sandbox = with_backups(&[]);
    sandbox.fails("ekutl snapshot list backups", 2, "has no snapshot files");
    sandbox.fails("ekutl snapshot list missing", 2, "cannot list missing");
}
