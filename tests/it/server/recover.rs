//! Starting on an existing data directory. The server either recovers it, or rejects it and leaves
//! it unchanged.

use std::os::unix::fs::FileExt;
use std::path::Path;

use etcdkit::pb::etcdserverpb::{InternalRaftRequest, Request};
use etcdkit::pb::raftpb::ConfState;
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::server::{
    ClusterChange, DirectoryRefused, Error, ServerOptions, WriteRequest, start,
};
use etcdkit::testing::snap::{self, SnapName, V2Membership};
use etcdkit::testing::store::KeyRange;
use etcdkit::testing::wal::{
    self, ConfChange, ConfChangeType, Cursor, Entry, EntryKind, Metadata, OpenError, RecordKind,
    SnapshotRecord, Start,
};
use prost::Message;

use crate::support::data_dir::{
    append, db_of, disk, new_directory, segment, serve_puts, small_options, wal_of, write,
};
use crate::support::database::set;
use crate::support::files::{copy_dir, files, open_wal};
use crate::support::fixtures;
use crate::support::node::{put, serve};
use crate::support::sandbox;

/// Returns the index of the WAL's newest snapshot record.
pub(crate) fn last_snapshot(options: &ServerOptions) -> u64 {
    let wal = wal::open_read_only_if_exists(&*disk(), &wal_of(options)).unwrap().unwrap();
    wal::valid_snapshots(&wal).unwrap().last().unwrap().index
}

/// Returns the offset and length of an entry's frame in the first segment.
pub(crate) fn frame(options: &ServerOptions, index: u64) -> (usize, usize) {
    let wal = wal::open_read_only_if_exists(&*disk(), &wal_of(options)).unwrap().unwrap();
    let mut cursor = Cursor::new(&wal);
    while let Some(event) = cursor.next() {
        let located = event.unwrap();
        if located.record.kind == RecordKind::Entry
            && Entry::decode(located.record.data()).unwrap().index == index
        {
            let to_usize = |number| usize::try_from(number).unwrap();
            return (to_usize(located.at.offset), to_usize(located.length));
        }
    }
    panic!("no entry {index}");
}

fn start_error(options: &ServerOptions) -> String {
    start(&disk(), options).unwrap_err().to_string()
}

/// The database has applied entries that the damaged WAL has lost. Neither may be modified.
#[test]
fn wal_damaged_below_the_consistent_index_is_rejected_unchanged() {
    for release in [Release::V3_5, Release::V3_7] {
        let dir = tempfile::tempdir().unwrap();
        let options = small_options(dir.path(), release);
        let last = serve_puts(&options, 20);
        let whole = std::fs::read(segment(&options)).unwrap();
        let (at, length) = frame(&options, 12);
        let sector = (at / 512 + 2) * 512;
        assert!(sector + 512 < at + length);
        for hole in [at..at + 8, sector..sector + 512] {
            let mut damaged = whole.clone();
            damaged[hole].fill(0);
            std::fs::write(segment(&options), damaged).unwrap();
            let before = files(&options.data_dir);
            let error = start(&disk(), &options).unwrap_err();
            let Error::Open(OpenError::Short { offset, last: readable, least, .. }) = error else {
                panic!("{error}")
            };
            assert_eq!((offset, readable, least), (at as u64, 11, last));
            assert!(files(&options.data_dir) == before, "something was written");
        }
        std::fs::write(segment(&options), whole).unwrap();
        let (node, running) = serve(&options);
        assert_eq!(node.view().count(KeyRange::all(), 0).unwrap(), 20);
        drop(node);
        running.stop().unwrap();
    }
}

/// Valid records after the gap show corruption, not a torn write.
#[test]
fn records_after_a_zeroed_length_stop_the_start() {
    let dir = tempfile::tempdir().unwrap();
    let options = small_options(dir.path(), Release::V3_7);
    let last = serve_puts(&options, 2);
    let data: Vec<Vec<u8>> =
        (0..3).map(|number| put(&format!("tail-{number}"), "v").encode(7, Release::V3_7)).collect();
    let data: Vec<&[u8]> = data.iter().map(Vec::as_slice).collect();
    append(&options, Release::V3_7, EntryKind::Normal, &data);
    let (at, _) = frame(&options, last + 2);
    let mut damaged = std::fs::read(segment(&options)).unwrap();
    damaged[at..at + 8].fill(0);
    std::fs::write(segment(&options), &damaged).unwrap();
    let text = start_error(&options);
    assert!(text.contains("nothing was changed") && text.contains("ekutl doctor"), "{text}");
    assert!(std::fs::read(segment(&options)).unwrap() == damaged);
}

/// The server copies the v2 store from the newest `.snap` file, so it would lose a later v2 write.
#[test]
fn v2_write_after_the_newest_snap_is_rejected() {
    let (_dir, options) = new_directory(Release::V3_5);
    let request = Request {
        method: Some("PUT".into()),
        path: Some("/1/foo".into()),
        val: Some("bar".into()),
        ..Request::default()
    };
    let data = request.encode_to_vec();
    let index = append(&options, Release::V3_5, EntryKind::Normal, &[&data]);
    set(&db_of(&options), "meta", b"consistent_index", Some(&index.to_be_bytes()));
    let text = start_error(&options);
    assert!(text.contains(&format!("entry {index}")) && text.contains("PUT /1/foo"), "{text}");
    assert!(text.contains("--snapshot-count=1"), "{text}");

    // A `.snap` file at that entry's index covers the write, so the start succeeds.
    let id = 0x8e9e_05c5_2164_694d;
    let member = snap::Member {
        id,
        name: "default".into(),
        peer_urls: vec!["http://localhost:2380".into()],
        ..snap::Member::default()
    };
    let members = [member];
    let membership = V2Membership { members: &members, removed: &[], version: Some("3.5.0") };
    let json = snap::generate(&membership, Release::V3_5);
    let state = ConfState { voters: vec![id], ..ConfState::default() };
    let name = SnapName { term: 2, index };
    let bytes = snap::encode(name, &json, &state, Release::V3_5);
    snap::save(&*disk(), &options.data_dir.join("member/snap"), name, &bytes).unwrap();
    let mut opened = open_wal(&options.data_dir, Release::V3_5);
    let mark = SnapshotRecord { index, term: 2, conf_state: Some(state) };
    opened.writer.append_snapshot(&mark).unwrap();
    drop(opened);
    serve_puts(&options, 1);
}

/// A removed member's ID is never reused, not even by `--force-new-cluster`.
#[test]
fn removed_member_cannot_force_a_new_cluster() {
    let (dir, mut options) = new_directory(Release::V3_7);
    let db = db_of(&options);
    let own = b"8e9e05c52164694d";
    set(&db_of(&options), "members", own, None);
    set(&db_of(&options), "members_removed", own, Some(b"removed"));
    for force in [false, true] {
        options.force_new_cluster = force;
        let text = start_error(&options);
        assert!(text.contains("8e9e05c52164694d has been permanently removed"), "{text}");
        assert!(text.ends_with(&format!("pass {} to --from", db.display())), "{text}");
        assert!(!text.contains("force-new-cluster"), "{text}");
    }
    let get = ["run", "--from", db.to_str().unwrap(), "--", "ekctl", "get", "key-0"];
    let served = sandbox::run(dir.path(), "ekd", &get).exits(0).stdout;
    assert_eq!(served, format!("key-0\n{}\n", "v".repeat(2000)));
    // The member is absent, and another member has its URL. The start must fail before it writes to
    // the WAL.
    set(&db_of(&options), "members_removed", own, None);
    let other = br#"{"id":5,"peerURLs":["http://localhost:2380"],"name":"o"}"#;
    set(&db_of(&options), "members", b"5", Some(other));
    let before = files(&wal_of(&options));
    let text = start_error(&options);
    assert!(text.contains("cannot force a new cluster"), "{text}");
    assert!(text.contains("Peer URLs already exists"), "{text}");
    assert!(files(&wal_of(&options)) == before);
    options.new.peer_urls = vec!["http://localhost:2390".into()];
    let (node, running) = serve(&options);
    let ids: Vec<_> = node.members().iter().map(|member| member.id).collect();
    assert_eq!(ids, [0x8e9e_05c5_2164_694d]);
    drop(node);
    running.stop().unwrap();
}

#[test]
fn missing_database_is_rebuilt_only_without_a_snapshot() {
    // A WAL that starts at the first entry can rebuild an empty database.
    let dir = tempfile::tempdir().unwrap();
    let mut options = small_options(dir.path(), Release::V3_7);
    serve_puts(&options, 3);
    std::fs::write(db_of(&options), b"").unwrap();
    let (node, running) = serve(&options);
    assert_eq!(node.view().count(KeyRange::all(), 0).unwrap(), 3);
    drop(node);
    running.stop().unwrap();
    // After a snapshot, the server cannot rebuild the database, and must not leave an empty one.
    options.snapshot_count = Some(2);
    serve_puts(&options, 3);
    std::fs::remove_file(db_of(&options)).unwrap();
    let text = start_error(&options);
    assert!(text.contains("there is no database") && text.contains(".snap.db"), "{text}");
    assert!(!db_of(&options).exists());
}

/// An empty database without a WAL is left by an interrupted first start.
#[test]
fn empty_database_without_a_wal_is_bootstrapped() {
    let dir = tempfile::tempdir().unwrap();
    let options = small_options(dir.path(), Release::V3_7);
    std::fs::create_dir_all(options.data_dir.join("member/snap")).unwrap();
    std::fs::write(db_of(&options), b"").unwrap();
    serve_puts(&options, 1);
}

/// Simulates a kill before the server wrote `storageVersion`, which marks a database as 3.6 or
/// later.
#[test]
fn release_follows_the_cluster_version_without_a_storage_version() {
    let (_dir, options) = new_directory(Release::V3_7);
    set(&db_of(&options), "meta", b"storageVersion", None);
    let (node, running) = serve(&options);
    assert_eq!(node.release(), Release::V3_7);
    drop(node);
    running.stop().unwrap();
    // Only the WAL shows that 3.6 has upgraded this 3.5 directory.
    let (_dir, options) = new_directory(Release::V3_5);
    let raise = version("3.6.0").encode(7, Release::V3_6);
    append(&options, Release::V3_6, EntryKind::Normal, &[&raise]);
    let (node, running) = serve(&options);
    assert_eq!(node.release(), Release::V3_6);
    drop(node);
    running.stop().unwrap();
}

fn version(text: &str) -> WriteRequest {
    let version = etcdkit::schema::Version::parse(text).unwrap();
    WriteRequest::Cluster(Box::new(ClusterChange::Version(version)))
}

/// A future cluster version is rejected before it is applied, so a second start fails the same way.
#[test]
fn future_cluster_version_in_the_wal_is_rejected() {
    let (_dir, options) = new_directory(Release::V3_7);
    let raise = version("3.8.0").encode(7, Release::V3_7);
    append(&options, Release::V3_7, EntryKind::Normal, &[&raise]);
    for _ in 0..2 {
        let error = start(&disk(), &options).unwrap_err();
        let Error::Refused(DirectoryRefused::NewerCluster { place, .. }) = error else {
            panic!("{error}")
        };
        assert_eq!(place, wal_of(&options));
    }
}

/// A database received from a leader is validated before it replaces the current one.
#[test]
fn received_database_is_validated_before_it_is_installed() {
    let dir = tempfile::tempdir().unwrap();
    let mut options = small_options(dir.path(), Release::V3_7);
    options.snapshot_count = Some(2);
    serve_puts(&options, 1);
    let old = std::fs::read(db_of(&options)).unwrap();
    serve_puts(&options, 5);
    let newest = last_snapshot(&options);
    let received = options.data_dir.join(format!("member/snap/{newest:016x}.snap.db"));
    std::fs::rename(db_of(&options), &received).unwrap();
    std::fs::write(db_of(&options), &old).unwrap();
    for (bucket, key, value, expected) in [
        ("cluster", &b"clusterVersion"[..], &b"3.9.0"[..], "cluster version 3.9.0"),
        ("meta", b"storageVersion", b"3.9.0", "version \"3.9.0\" is not supported"),
        ("auth", b"authEnabled", b"\x02", "key authEnabled: expected one byte"),
        ("meta", b"consistent_index", &0_u64.to_be_bytes(), "no consistent index"),
        ("meta", b"consistent_index", &1_u64.to_be_bytes(), "consistent index is 1"),
    ] {
        let whole = std::fs::read(&received).unwrap();
        set(&received, bucket, key, Some(value));
        let text = start_error(&options);
        assert!(text.contains(expected) && text.contains(".snap.db: "), "{text}");
        assert!(std::fs::read(db_of(&options)).unwrap() == old, "{expected}");
        std::fs::write(&received, whole).unwrap();
    }
    let (node, running) = serve(&options);
    assert_eq!(node.view().count(KeyRange::all(), 0).unwrap(), 5);
    assert!(!received.exists());
    drop(node);
    running.stop().unwrap();
}

/// etcd 3.4 has no downgrade support, and crashes on the entry that ends a downgrade.
#[test]
fn downgrade_to_3_4_logs_no_downgrade_entry() {
    let dir = tempfile::tempdir().unwrap();
    let mut options = small_options(dir.path(), Release::V3_4);
    let original = fixtures::fixture("data-3.4");
    copy_dir(&original, &options.data_dir);
    // The server reads the stored downgrade only if there is a `.snap` file.
    options.snapshot_count = Some(1);
    serve_puts(&options, 3);
    let under_way = br#"{"target-version":"3.4.0","enabled":true}"#;
    set(&db_of(&options), "cluster", b"downgrade", Some(under_way));
    serve_puts(&options, 1);
    let wal = wal::open_read_only_if_exists(&*disk(), &wal_of(&options)).unwrap().unwrap();
    let mut cursor = Cursor::new(&wal);
    let mut seen = 0;
    while let Some(event) = cursor.next() {
        let located = event.unwrap();
        if located.record.kind == RecordKind::Entry {
            let entry = Entry::decode(located.record.data()).unwrap();
            let Ok(request) = InternalRaftRequest::decode(entry.data()) else { continue };
            assert_eq!(request.downgrade_info_set, None);
            seen += 1;
        }
    }
    assert!(seen > 0);
}

#[test]
fn maximum_term_is_rejected() {
    let (_dir, options) = new_directory(Release::V3_7);
    set(&db_of(&options), "meta", b"term", Some(&u64::MAX.to_be_bytes()));
    let text = start_error(&options);
    assert!(text.contains(&format!("term {}", u64::MAX)), "{text}");
}

/// A WAL whose creation was interrupted is bootstrapped normally, even with `--force-new-cluster`.
#[test]
fn forced_cluster_with_an_empty_wal_begins_at_term_1() {
    let dir = tempfile::tempdir().unwrap();
    let mut options = small_options(dir.path(), Release::V3_7);
    let wal_options = wal::Options {
        ahead: wal::Preallocation::Never,
        segment_bytes: options.segment_bytes,
        ..wal::Options::new(Release::V3_7)
    };
    let metadata = Metadata { node_id: 5, cluster_id: 6 };
    drop(wal::create(&disk(), &wal_of(&options), metadata, &wal_options).unwrap());
    options.force_new_cluster = true;
    serve_puts(&options, 1);
    let wal = wal::open_read_only_if_exists(&*disk(), &wal_of(&options)).unwrap().unwrap();
    let mut cursor = Cursor::new(&wal);
    let first = loop {
        let located = cursor.next().unwrap().unwrap();
        if located.record.kind == RecordKind::Entry {
            let entry = Entry::decode(located.record.data()).unwrap();
            break (entry.index, entry.term, entry.kind);
        }
    };
    assert_eq!(first, (1, 1, EntryKind::ConfChange));
}

#[test]
fn trailing_slash_in_wal_dir_is_ignored() {
    let dir = tempfile::tempdir().unwrap();
    let mut options = small_options(dir.path(), Release::V3_7);
    options.wal_dir = Some(dir.path().join("log/"));
    serve_puts(&options, 1);
    serve_puts(&options, 1);
    let names: Vec<_> =
        std::fs::read_dir(dir.path()).unwrap().map(|e| e.unwrap().file_name()).collect();
    assert_eq!(names.len(), 2, "{names:?}");
}

/// etcd never applies a ConfChangeV2 entry.
#[test]
fn conf_change_v2_entry_is_rejected() {
    let (_dir, options) = new_directory(Release::V3_7);
    let data = put("k", "v").encode(7, Release::V3_7);
    append(&options, Release::V3_7, EntryKind::ConfChangeV2, &[&data]);
    assert!(start_error(&options).contains("a ConfChangeV2 entry"));
    let replayed = etcdkit::testing::store::replay(&options.data_dir, None, Default::default());
    assert!(replayed.unwrap_err().to_string().contains("of kind ConfChangeV2"));
}

/// The start must fail before a revision or a version can overflow.
#[test]
fn maximum_revision_or_version_is_rejected() {
    use etcdkit::mvcc::{KeyValue, Revision};
    for (main, version) in [(i64::MAX, 1), (5, i64::MAX)] {
        let (_dir, options) = new_directory(Release::V3_7);
        let mut row = Vec::new();
        let key = KeyValue { key: b"k", create: 3, modified: main, version, ..KeyValue::default() };
        key.encode(&mut row);
        set(&db_of(&options), "key", &Revision::new(main, 0).encode(), Some(&row));
        let text = start_error(&options);
        assert!(text.contains(&format!("of at most {}", Revision::LAST)), "{text}");
    }
}

fn learner(id: u64) -> Vec<u8> {
    let context = format!("{{\"id\":{id},\"peerURLs\":[\"http://{id}\"],\"isLearner\":true}}");
    let (kind, context) = (ConfChangeType::AddLearnerNode, context.as_bytes());
    ConfChange { id: 0, kind, node_id: id, context }.encode(Release::V3_7)
}

/// The database may have applied an entry above the commit index in the WAL.
#[test]
fn applied_member_above_the_commit_index_is_not_a_disagreement() {
    let (_dir, options) = new_directory(Release::V3_7);
    let change = learner(9);
    let index = write(&options, Release::V3_7, EntryKind::ConfChange, &[&change], false);
    let member = br#"{"id":9,"peerURLs":["http://9"],"isLearner":true}"#;
    set(&db_of(&options), "members", b"9", Some(member));
    set(&db_of(&options), "meta", b"consistent_index", Some(&index.to_be_bytes()));
    let report = etcdkit::inspect::members(&options.data_dir, None, &Default::default()).unwrap();
    assert_eq!(report.disagreements, Vec::<String>::new());
    assert!(report.database.unwrap().members.contains_key(&9));
    assert!(!report.log.unwrap().members.contains_key(&9));
}

/// With this many changes, a quadratic algorithm would not finish.
#[test]
fn members_report_handles_100_000_changes() {
    let dir = tempfile::tempdir().unwrap();
    let mut options = small_options(dir.path(), Release::V3_7);
    options.segment_bytes = 1 << 24;
    serve_puts(&options, 1);
    let voter = |id: u64| {
        let context = format!(r#"{{"id":{id},"peerURLs":["http://h{id}:1"]}}"#);
        let (kind, node_id, context) = (ConfChangeType::AddNode, id, context.as_bytes());
        ConfChange { id, kind, node_id, context }.encode(Release::V3_7)
    };
    let changes: Vec<_> = (1..=100_000).map(voter).collect();
    let changes: Vec<&[u8]> = changes.iter().map(Vec::as_slice).collect();
    append(&options, Release::V3_7, EntryKind::ConfChange, &changes);
    let report = etcdkit::inspect::members(&options.data_dir, None, &Default::default()).unwrap();
    assert_eq!(report.ids().len(), 100_001);
    assert_eq!(report.disagreements, Vec::<String>::new());
}

/// An acknowledged entry may be above the last commit index on disk.
#[test]
fn entries_beyond_the_database_include_uncommitted_ones() {
    let dir = tempfile::tempdir().unwrap();
    let options = small_options(dir.path(), Release::V3_7);
    let last = serve_puts(&options, 1);
    let data = put("k", "v").encode(7, Release::V3_7);
    append(&options, Release::V3_7, EntryKind::Normal, &[&data]);
    write(&options, Release::V3_7, EntryKind::Normal, &[&data, &data], false);
    let beyond = etcdkit::inspect::unapplied(&options.data_dir, None, last).unwrap().ahead.unwrap();
    assert_eq!((beyond.entries, beyond.committed), (3, 1));
    let got = sandbox::run(&options.data_dir, "ekutl", &["get", "k", ".", "-w", "json"]);
    assert_eq!(got.json()["kvs"][0]["version"], 3);
}

/// A huge sparse file must not be read into memory.
#[test]
fn sparse_snap_and_wal_files_are_rejected_without_being_read() {
    let (_dir, options) = new_directory(Release::V3_7);
    let sparse = |path: &Path, from: u64, length: u64| {
        let file = std::fs::OpenOptions::new().create(true).write(true).truncate(false).open(path);
        let file = file.unwrap();
        file.set_len(length).unwrap();
        // Write a length field that spans the file, and a nonzero last byte.
        file.write_all_at(&(length - from - 8).to_le_bytes(), from).unwrap();
        file.write_all_at(b"x", length - 1).unwrap();
    };
    let path = options.data_dir.join("member/snap/0000000000000002-0000000000000002.snap");
    sparse(&path, 0, 1 << 32);
    let error = snap::Snap::read(&path).unwrap_err().to_string();
    assert!(error.contains("4294967296 bytes, most of which are a hole"), "{error}");
    std::fs::remove_file(&path).unwrap();

    let (at, _) = frame(&options, 2);
    sparse(&segment(&options), at as u64, 1 << 38);
    let file = std::fs::File::open(segment(&options)).unwrap();
    let image = etcdkit::testing::disk::Positioned::new(&segment(&options), file.into()).unwrap();
    let name = wal::SegmentName { sequence: 0, index: 0 };
    let wal = wal::Wal::new(vec![wal::Segment::new(name, Box::new(image))]);
    let (_, message) = wal::read_all(&wal, Start::default()).unwrap_err().message(Start::default());
    assert!(message.contains("found a hole in the file"), "{message}");
    assert!(wal::check(&wal).findings.iter().any(|found| found.to_string().contains("a hole")));
}
