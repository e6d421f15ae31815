//! Replays the WAL of a data directory on top of its database, without a server.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use etcdkit::pb::etcdserverpb::{
    InternalRaftRequest, LeaseCheckpoint, LeaseCheckpointRequest, LeaseGrantRequest,
};
use etcdkit::pb::leasepb::Lease;
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::store::{ReplayError, ReplayOptions, replay};
use etcdkit::wal::{ConfChange, ConfChangeType, Entry, EntryKind};
use prost::Message;
use serde_json::Value;

use crate::support::data_dir::{db_of, new_directory, segment, serve_puts, small_options};
use crate::support::files::open_wal;
use crate::support::node::put;
use crate::support::recorded_responses::{base64, holds, killed, number};
use crate::support::sandbox;
use crate::support::scenarios::each_fixture;

/// Runs the same check on the output of `ekutl get '' --from-key --replay`.
fn command_holds(dir: &Path, answers: &dyn Fn(&str) -> Option<String>, name: &str) {
    let args = ["get", "", "--from-key", "--replay", "-w", "json", "."];
    let outcome = sandbox::run(dir, "ekutl", &args);
    assert_eq!(outcome.code, 0, "{name}: {}", outcome.stderr);
    let found = outcome.json();
    let stored: Value = serde_json::from_str(&answers("get-all.json").unwrap()).unwrap();
    assert!(found["kvs"] == stored["kvs"], "{name}: keys");
    assert_eq!(number(&found["count"]), number(&stored["count"]), "{name}");
    for field in ["cluster_id", "member_id", "revision"] {
        assert_eq!(found["header"][field], stored["header"][field], "{name}: {field}");
    }
    let key = |kv: &Value| base64(kv["key"].as_str().unwrap());
    let keys: BTreeSet<_> = found["kvs"].as_array().unwrap().iter().map(key).collect();
    for line in answers("acknowledged.txt").unwrap_or_default().lines() {
        let acknowledged = line.split(['\t', ' ']).next().unwrap();
        assert!(keys.contains(acknowledged.as_bytes()), "{name}: {line} was acknowledged");
    }
}

#[test]
fn replay_of_a_killed_server_matches_its_responses_after_restart() {
    for version in ["3.5", "3.7"] {
        let (dir, answers) = killed(version);
        let before = listing(&dir);
        let replayed = replay(&dir, None, ReplayOptions::default()).unwrap();
        assert!(replayed.to > replayed.from + 3, "{version}: the WAL is ahead of the database");
        holds(&replayed.view, &answers, version);
        drop(replayed);
        command_holds(&dir, &answers, version);
        assert_eq!(listing(&dir), before, "{version}: nothing was written");
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn replay_matches_etcd_for_every_directory() {
    each_fixture(|fixture, directory| {
        let (name, data_dir) = (fixture.name(), directory.join("data"));
        let before = listing(&data_dir);
        let replayed = replay(&data_dir, None, ReplayOptions::default())
            .unwrap_or_else(|error| panic!("{name}: {error}"));
        assert!(replayed.to > replayed.from || !fixture.is("killed"), "{name}: nothing to replay");
        let answers = |file: &str| fixture.response(file);
        holds(&replayed.view, &answers, &name);
        drop(replayed);
        command_holds(&data_dir, &answers, &name);
        assert_eq!(listing(&data_dir), before, "{name}: the directory changed");
    });
}

/// Returns the path, length and modification time of every file.
fn listing(dir: &Path) -> Vec<(PathBuf, u64, std::time::SystemTime)> {
    let (mut found, mut dirs) = (Vec::new(), vec![dir.to_owned()]);
    while let Some(dir) = dirs.pop() {
        for entry in std::fs::read_dir(dir).unwrap() {
            let entry = entry.unwrap();
            let meta = entry.metadata().unwrap();
            if meta.is_dir() {
                dirs.push(entry.path());
            }
            found.push((entry.path(), meta.len(), meta.modified().unwrap()));
        }
    }
    found.sort();
    found
}

/// A crash can tear only the last segment, so this is corruption.
#[test]
fn truncated_earlier_segment_fails_the_replay() {
    let dir = tempfile::tempdir().unwrap();
    let mut options = small_options(dir.path(), Release::V3_7);
    options.segment_bytes = 1 << 13;
    serve_puts(&options, 1);
    let early = std::fs::read(db_of(&options)).unwrap();
    serve_puts(&options, 10);
    std::fs::write(db_of(&options), early).unwrap();
    assert_eq!(
        replay(&options.data_dir, None, ReplayOptions::default()).unwrap().count().unwrap(),
        10
    );
    let first = std::fs::OpenOptions::new().write(true).open(segment(&options)).unwrap();
    first.set_len(first.metadata().unwrap().len() - 10).unwrap();
    let error = replay(&options.data_dir, None, ReplayOptions::default()).unwrap_err().to_string();
    assert!(error.contains("0000000000000000-0000000000000000.wal: byte "), "{error}");
}

/// The torn entry has the index of an earlier entry, and must not replace it.
#[test]
fn torn_tail_is_reported_and_not_applied() {
    let (_dir, options) = new_directory(Release::V3_7);
    let early = std::fs::read(db_of(&options)).unwrap();
    let last = serve_puts(&options, 2);
    std::fs::write(db_of(&options), early).unwrap();
    let mut opened = open_wal(&options.data_dir, Release::V3_7);
    let data = put("tail", &"v".repeat(2000)).encode(7, Release::V3_7);
    let entry = Entry { kind: EntryKind::Normal, term: 3, index: last, data: Some(&data) };
    let at = usize::try_from(opened.summary.end.offset).unwrap();
    opened.writer.append([entry], None).unwrap();
    drop(opened);
    let mut damaged = std::fs::read(segment(&options)).unwrap();
    let sector = (at / 512 + 1) * 512;
    damaged[sector..sector + 512].fill(0);
    std::fs::write(segment(&options), damaged).unwrap();
    let replayed = replay(&options.data_dir, None, ReplayOptions::default()).unwrap();
    assert_eq!((replayed.to, replayed.count().unwrap()), (last, 2));
    let warning = replayed.warnings.join("; ");
    assert!(warning.contains(&format!("byte {at}: ignored a torn write")), "{warning}");
}

/// Only the voter knows which later entries are committed.
#[test]
fn non_voter_replays_only_committed_entries() {
    let (_dir, options) = new_directory(Release::V3_7);
    let conf = |kind, node_id, context: &[u8]| {
        ConfChange { id: 0, kind, node_id, context }.encode(Release::V3_7)
    };
    let member = br#"{"id":7,"peerURLs":["http://other"],"name":"o"}"#;
    let add = conf(ConfChangeType::AddNode, 7, member);
    let leave = conf(ConfChangeType::RemoveNode, 0x8e9e_05c5_2164_694d, b"");
    let commit = crate::support::data_dir::append(
        &options,
        Release::V3_7,
        EntryKind::ConfChange,
        &[&add, &leave],
    );
    let data = put("tail", "v").encode(7, Release::V3_7);
    crate::support::data_dir::write(&options, Release::V3_7, EntryKind::Normal, &[&data], false);
    let replayed = replay(&options.data_dir, None, ReplayOptions::default()).unwrap();
    assert_eq!(replayed.voters, [7].into());
    assert_eq!((replayed.to, replayed.count().unwrap()), (commit, 1));
}

#[test]
fn lease_checkpoints_are_stored_only_since_3_6() {
    for (release, stored) in [(Release::V3_5, false), (Release::V3_7, true)] {
        let (_dir, options) = new_directory(release);
        let grant = InternalRaftRequest {
            lease_grant: Some(LeaseGrantRequest { ttl: 900, id: 5 }),
            ..InternalRaftRequest::default()
        };
        let checkpoints = vec![LeaseCheckpoint { id: 5, remaining_ttl: 600 }];
        let left = InternalRaftRequest {
            lease_checkpoint: Some(LeaseCheckpointRequest { checkpoints }),
            ..InternalRaftRequest::default()
        };
        let (grant, left) = (grant.encode_to_vec(), left.encode_to_vec());
        crate::support::data_dir::append(&options, release, EntryKind::Normal, &[&grant, &left]);
        let replayed = replay(&options.data_dir, None, ReplayOptions::default()).unwrap();
        let reader = etcdkit::bolt::Reader::open(&*replayed.image).unwrap();
        let bucket = reader.tx().bucket(b"lease").unwrap().unwrap();
        let row = bucket.get(&5_u64.to_be_bytes()).unwrap().unwrap();
        let lease = Lease::decode(&row[..]).unwrap();
        assert_eq!((lease.ttl, lease.remaining_ttl), (900, if stored { 600 } else { 0 }));
    }
}

/// Copying a live directory can capture the database before a snapshot and the WAL after it.
#[test]
fn database_older_than_the_newest_snapshot_is_replayed_if_the_wal_is_complete() {
    let directory = tempfile::tempdir().unwrap();
    let mut options = small_options(directory.path(), Release::V3_6);
    options.segment_bytes = 1 << 13;
    options.max_wals = 0;
    serve_puts(&options, 1);
    let early = std::fs::read(db_of(&options)).unwrap();
    serve_puts(&options, 10);
    options.snapshot_count = Some(2);
    serve_puts(&options, 12);
    std::fs::write(db_of(&options), early).unwrap();
    let replayed = replay(&options.data_dir, None, ReplayOptions::default()).unwrap();
    assert_eq!((replayed.count().unwrap(), replayed.view.revision()), (12, 24));
    assert!(replayed.warnings[0].contains("older than the newest snapshot"), "{replayed:?}");
    std::fs::remove_file(segment(&options)).unwrap();
    let error = replay(&options.data_dir, None, ReplayOptions::default()).unwrap_err();
    assert!(matches!(error, ReplayError::BehindSnapshot { .. }), "{error}");
}
