//! Reading one `.snap` file or one WAL segment, and listing a `snap` directory.

use std::fs;
use std::ops::RangeInclusive;
use std::sync::Arc;

use etcdkit::disk::{OnDisk, Storage};
use etcdkit::pb::raftpb::{ConfState, HardState};
use etcdkit::snap::SnapName;
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::wal::{self, Entry, EntryKind, Writer};
use serde_json::{Value, json};

use super::sandbox::{OfflineSandbox, SNAPSHOT};
use crate::support::fixtures::{fixture, read_fixture};

const OLDER: &str = "0000000000000002-0000000000000297.snap";
const NEWER: &str = "0000000000000002-00000000000002ca.snap";

#[test]
fn snap_files_of_every_version_decode() {
    for entry in fs::read_dir(fixture("snap")).unwrap() {
        let name = entry.unwrap().file_name().into_string().unwrap();
        let expected = SnapName::parse(&name[name.len() - NEWER.len()..]).unwrap();
        let sandbox = OfflineSandbox::with_input(&format!("snap/{name}"));
        let report = sandbox.succeeds("ekutl snap input -w json").json_lines().remove(0);
        assert_eq!([&report["term"], &report["index"]], [expected.term, expected.index]);
        assert_eq!(report["crc"]["ok"], true);
        let members = report["members"].as_array().unwrap().iter();
        let voters = members.filter(|member| member["isLearner"] == false);
        assert_eq!(
            report["conf_state"]["voters"],
            Value::from_iter(voters.map(|member| member["ID"].clone()))
        );
        let data = sandbox.succeeds("ekutl snap input --data");
        assert_eq!(report["data_size"], data.stdout.len());
        assert_eq!(data.json_lines()[0]["Root"]["Path"], "/");
        for format in ["simple", "json"] {
            let print = |tool| sandbox.succeeds(&format!("{tool} input -w {format}"));
            assert_eq!(print("ekutl snap"), print("ek-dump-logs"));
        }
    }
}

#[test]
fn crc_mismatch_prints_what_still_decodes() {
    let sandbox = OfflineSandbox::with_input(&format!("data-3.6/member/snap/{NEWER}"));
    sandbox.edit("input", |bytes| {
        let version = bytes.windows(5).position(|text| text == b"3.6.0").unwrap();
        bytes[version] = b'7';
    });
    for tool in ["ekutl snap", "ek-dump-logs"] {
        let stdout = sandbox.fails(&format!("{tool} input"), 1, "crc mismatch").stdout;
        for line in ["mismatch (stored", "index:           714", "└── version = 7.6.0"] {
            assert!(stdout.contains(line), "{stdout}");
        }
    }
    OfflineSandbox::with_input(SNAPSHOT).fails("ekutl snap input", 1, "ekutl snapshot status");
}

#[test]
fn directory_listing_names_the_file_that_a_server_starts_from() {
    let sandbox = OfflineSandbox::with_input("data-3.6");
    let statuses = |path: &str| {
        let outcome = sandbox.run(&format!("ekutl snap {path} -w json"));
        let files = outcome.json_lines()[0]["files"].as_array().unwrap().clone();
        (Value::from_iter(files.iter().map(|file| file["status"].clone())), outcome.code)
    };
    assert_eq!(statuses("input/member/snap"), (json!(["unused", "selected"]), 0));

    let add =
        |name, source| sandbox.write(&format!("input/member/snap/{name}"), read_fixture(source));
    let foreign = "snap/3.7.1-removed-0000000000000003-0000000000000070.snap";
    add("0000000000000003-0000000000000070.snap", foreign);
    add("0000000000000004-0000000000000070.snap.broken", foreign);
    add("00000000000002ca.snap.db", "data-3.6/member/snap/db");
    let expected = |database| json!(["unused", "selected", "not-in-wal", "set-aside", database]);
    assert_eq!(statuses("input"), (expected("unused"), 0));
    add("db", "killed-3.7/member/snap/db");
    assert_eq!(statuses("input"), (expected("replaces-db"), 0));

    sandbox.edit(&format!("input/member/snap/{NEWER}"), |bytes| bytes[100] ^= 1);
    let stdout = sandbox.fails("ekutl snap input", 1, "crc mismatch").stdout;
    assert!(stdout.contains(&format!("start from {OLDER}")), "{stdout}");
}

#[test]
fn snap_still_abbreviates_snapshot() {
    let sandbox = OfflineSandbox::with_input(SNAPSHOT);
    for tool in ["ekutl", "etcdutl"] {
        let status = sandbox.succeeds(&format!("{tool} -w json snap status input"));
        assert_eq!(status.json_lines()[0]["revision"], 703);
    }
}

pub(super) fn create_wal(sandbox: &OfflineSandbox) -> Writer {
    let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
    let options = wal::Options {
        release: Release::V3_6,
        ahead: wal::Preallocation::Never,
        segment_bytes: 1024,
    };
    let metadata = wal::Metadata { node_id: 1, cluster_id: 2 };
    wal::create(&storage, &sandbox.path("log"), metadata, &options).unwrap()
}

fn append(writer: &mut Writer, term: u64, indexes: RangeInclusive<u64>, commit: u64) {
    let entries = indexes.map(|index| Entry { kind: EntryKind::Normal, term, index, data: None });
    let state = HardState { term: Some(term), vote: Some(1), commit: Some(commit) };
    writer.append(entries, Some(state)).unwrap();
}

fn entry_field(sandbox: &OfflineSandbox, arguments: &str, field: &str) -> Value {
    let outcome = sandbox.succeeds(&format!("ek-dump-logs -w json {arguments}"));
    assert_eq!(outcome.stderr, "");
    outcome
        .json_lines()
        .iter()
        .filter(|line| line["type"] == "entry")
        .map(|line| line[field].clone())
        .collect()
}

#[test]
fn segment_from_the_middle_is_read_under_any_name() {
    let sandbox = OfflineSandbox::new();
    let mut writer = create_wal(&sandbox);
    append(&mut writer, 1, 1..=50, 50);
    append(&mut writer, 1, 51..=100, 100);
    let middle = "log/0000000000000001-0000000000000033.wal";
    fs::copy(sandbox.path(middle), sandbox.path("copy")).unwrap();
    for input in [middle, "copy", "- <copy", "--all copy"] {
        assert_eq!(entry_field(&sandbox, input, "index"), Value::from_iter(51..=100), "{input}");
    }
    assert_eq!(entry_field(&sandbox, "copy --start-index 98", "index"), json!([99, 100]));
    assert_eq!(sandbox.succeeds("ek-dump-logs --raw copy").stdout.matches("Entry: ").count(), 50);
    let empty = "log/0000000000000002-0000000000000065.wal";
    assert_eq!(entry_field(&sandbox, empty, "index"), json!([]));
}

#[test]
fn entries_that_a_snapshot_replaced_are_not_committed() {
    let sandbox = OfflineSandbox::new();
    let mut writer = create_wal(&sandbox);
    append(&mut writer, 1, 1..=4, 1);
    let conf_state = Some(ConfState::default());
    writer.append_snapshot(&wal::SnapshotRecord { index: 3, term: 2, conf_state }).unwrap();
    append(&mut writer, 2, 4..=4, 4);
    assert_eq!(
        entry_field(&sandbox, "--all --wal-dir log", "state"),
        json!(["committed", "uncommitted", "uncommitted", "overridden", "committed"])
    );
}
