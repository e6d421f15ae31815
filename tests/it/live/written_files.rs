//! Runs real etcd on files that this crate wrote.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use etcdkit::disk::{OnDisk, Open, Storage};
use etcdkit::maintain::{
    InitialCluster, PeerUrl, Resolver, Restore, RestoreSource, Restored, SEGMENT_BYTES, restore,
};
use etcdkit::pb::etcdserverpb::{
    CompactionRequest, DeleteRangeRequest, HashKvRequest, InternalRaftRequest, LeaseGrantRequest,
    PutRequest, RangeRequest, RangeResponse, RequestHeader,
};
use etcdkit::pb::raftpb::ConfState;
use etcdkit::testing::bolt::BulkBuilder;
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::snap::{self, Member, SnapName, V2Membership};
use etcdkit::testing::wal::{
    self, ConfChange, ConfChangeType, Entry, EntryKind, Metadata, Options, SnapshotRecord, Start,
    Writer,
};
use prost::Message;

use crate::support::data_dir::hard_state;
use crate::support::etcd;
use crate::support::fixtures::read_fixture;
use crate::support::process::Server;
use crate::support::sandbox::{self, Outcome};
use crate::support::scenarios::release;

const ID: u64 = 0x1234;

fn member_json() -> String {
    format!("{{\"id\":{ID},\"peerURLs\":[\"http://127.0.0.1:2380\"],\"name\":\"m0\"}}")
}

/// Appends the membership entry that starts every cluster, and commits it.
fn bootstrap(writer: &mut Writer, release: Release, vote: u64) {
    let context = member_json();
    let kind = ConfChangeType::AddNode;
    let change = ConfChange { id: 0, kind, node_id: ID, context: context.as_bytes() };
    let data = change.encode(release);
    let entry = Entry { kind: EntryKind::ConfChange, term: 1, index: 1, data: Some(&data) };
    writer.append([entry], Some(hard_state(1, vote, 1))).unwrap();
}

fn put_entry(number: u64, key: &str, value: &[u8]) -> Vec<u8> {
    let header = RequestHeader { id: 0x1234_0000_0000_0000 + number, ..Default::default() };
    let (key, value) = (key.to_owned().into(), value.to_vec().into());
    let put = PutRequest { key, value, ..Default::default() };
    InternalRaftRequest { header: Some(header), put: Some(put), ..Default::default() }
        .encode_to_vec()
}

fn create(storage: &Arc<dyn Storage>, data_dir: &Path, release: Release) -> Writer {
    let metadata = Metadata { node_id: ID, cluster_id: 0x5678 };
    wal::create(storage, &data_dir.join("member/wal"), metadata, &Options::new(release)).unwrap()
}

/// The directory starts with only a WAL of two segments. etcd and our writer then take turns to
/// append.
#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn etcd_and_our_writer_continue_each_others_wal() {
    for (version, binary) in etcd::servers() {
        let release = release(version);
        let temp = tempfile::tempdir().unwrap();
        let data_dir = temp.path().join("data");
        let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
        let mut writer = create(&storage, &data_dir, release);
        bootstrap(&mut writer, release, 0);
        let big = vec![b'v'; 1_000_000];
        for index in 2..=70 {
            let data = put_entry(index, &format!("big{index}"), &big);
            let entry = Entry { kind: EntryKind::Normal, term: 1, index, data: Some(&data) };
            writer.append([entry], Some(hard_state(1, ID, index - 1))).unwrap();
        }
        writer.append([], Some(hard_state(1, ID, 70))).unwrap();
        writer.flush().unwrap();
        drop(writer);
        let segments = storage.list(&data_dir.join("member/wal")).unwrap();
        assert_eq!(segments.len(), 2, "{version}");

        let mut server = Server::start(&binary, &data_dir, &[]);
        server.put("theirs", "1").await;
        assert_eq!(server.get("big2").await.as_ref(), Some(&big), "{version}");
        assert_eq!(server.get("big70").await.as_ref(), Some(&big), "{version}");
        server.stop();

        let wal_dir = data_dir.join("member/wal");
        let options = Options::new(release);
        let opened = wal::open(&storage, &wal_dir, Start::default(), 0, &options).unwrap();
        assert_eq!(opened.repaired, None, "{version}");
        drop(opened.wal);
        let mut writer = opened.writer;
        let index = writer.encoder().last_index() + 1;
        let term = writer.encoder().hard_state().term();
        let data = put_entry(index, "ours", b"2");
        let entry = Entry { kind: EntryKind::Normal, term, index, data: Some(&data) };
        let vote = writer.encoder().hard_state().vote();
        writer.append([entry], Some(hard_state(term, vote, index))).unwrap();
        drop(writer);

        let mut server = Server::start(&binary, &data_dir, &[]);
        server.put("theirs", "3").await;
        assert_eq!(server.get("ours").await.as_deref(), Some(&b"2"[..]), "{version}");
        server.stop();
    }
}

/// Writes the WAL, `.snap` file and database in the layout of `snapshot restore`.
#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn etcd_serves_a_directory_built_by_our_writers() {
    for (version, binary) in etcd::servers() {
        let release = release(version);
        let temp = tempfile::tempdir().unwrap();
        let data_dir = temp.path().join("data");
        let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
        let snap_dir = data_dir.join("member/snap");
        storage.create_dir_all(&snap_dir, 0o700).unwrap();
        let db = storage.open(&snap_dir.join("db"), Open::New(0o600)).unwrap();
        let mut bulk = BulkBuilder::new(db, 4096);
        let row = [&[0x0a, 1, b'k', 0x10, 2, 0x18, 2, 0x20, 1, 0x2a, 2][..], b"v1"].concat();
        let key = [&2_u64.to_be_bytes()[..], b"_", &0_u64.to_be_bytes()].concat();
        let one = 1_u64.to_be_bytes().to_vec();
        let conf_state = format!("{{\"voters\":[{ID}],\"auto_leave\":false}}").into_bytes();
        let member = (format!("{ID:x}").into_bytes(), member_json().into_bytes());
        let meta = vec![
            (b"confState".to_vec(), conf_state),
            (b"consistent_index".to_vec(), one.clone()),
            (b"term".to_vec(), one),
        ];
        let buckets = [
            ("cluster", Vec::new()),
            ("key", vec![(key, row)]),
            ("lease", Vec::new()),
            ("members", vec![member]),
            ("members_removed", Vec::new()),
            ("meta", meta),
        ];
        for (name, rows) in buckets {
            bulk.bucket(name.as_bytes(), 0).unwrap();
            for (key, value) in rows {
                bulk.put(&key, &value).unwrap();
            }
        }
        bulk.finish(2).unwrap();

        let mut writer = create(&storage, &data_dir, release);
        bootstrap(&mut writer, release, ID);
        let auto_leave = Some(false).filter(|_| release < Release::V3_7);
        let voters = ConfState { voters: vec![ID], auto_leave, ..ConfState::default() };
        let peer_urls = vec!["http://127.0.0.1:2380".to_owned()];
        let members = [Member { id: ID, peer_urls, ..Member::default() }];
        let membership = V2Membership { members: &members, removed: &[], version: None };
        let json = snap::generate(&membership, release);
        let name = SnapName { term: 1, index: 1 };
        let bytes = snap::encode(name, &json, &voters, release);
        snap::save(&*storage, &snap_dir, name, &bytes).unwrap();
        let mark = SnapshotRecord { index: 1, term: 1, conf_state: Some(voters) };
        writer.append_snapshot(&mark).unwrap();
        drop(writer);

        let mut server = Server::start(&binary, &data_dir, &["--snapshot-count", "5"]);
        server.put("theirs", "1").await;
        assert_eq!(server.get("k").await.as_deref(), Some(&b"v1"[..]), "{version}");
        for _ in 0..8 {
            server.put("theirs", "2").await;
        }
        server.stop();
        // etcd has written its own snapshot after ours.
        let theirs = storage.list(&snap_dir).unwrap();
        let snaps = theirs.iter().filter(|name| name.name.to_string_lossy().ends_with(".snap"));
        assert!(snaps.count() > 1, "{version}: {theirs:?}");
    }
}

/// The snapshot comes from etcd 3.6.14.
#[tokio::test]
#[ignore = "needs etcd 3.6 or 3.7 in ETCDKIT_LIVE"]
async fn manual_etcd_serves_a_restore_at_the_bumped_revision() {
    for (version, binary) in etcd::servers_where(|version| version >= "3.6") {
        let temp = tempfile::tempdir().unwrap();
        let data_dir = temp.path().join("data");
        let done = restored(&data_dir, "http://127.0.0.1:2380");
        assert_eq!(done.revision, 1703);
        let mut server = Server::start(&binary, &data_dir, &[]);
        server.put("theirs", "1").await;
        let range = RangeRequest { key: "theirs".into(), ..Default::default() };
        let reply = server.client().range(range).await.unwrap();
        assert!(reply.kvs[0].mod_revision > 1703, "{version}: {reply:?}");
        let old = RangeRequest { key: "a".into(), revision: 700, ..Default::default() };
        let error = server.client().range(old).await.unwrap_err();
        assert!(error.upstream_text().contains("has been compacted"), "{version}: {error}");
        server.stop();
    }
}

/// Returns all keys, the HashKV and the sorted lease IDs.
async fn contents(server: &Server) -> (RangeResponse, u32, Vec<i64>) {
    let client = server.client();
    let all = RangeRequest { key: "\0".into(), range_end: "\0".into(), ..Default::default() };
    let mut rows = client.range(all).await.unwrap();
    let revision = rows.header.take().unwrap().revision;
    let hash = client.hash_kv(HashKvRequest { revision }).await.unwrap().hash;
    let leases = client.lease_leases().await.unwrap().leases;
    let mut leases: Vec<_> = leases.into_iter().map(|lease| lease.id).collect();
    leases.sort_unstable();
    (rows, hash, leases)
}

/// Runs an `ekutl` command that must succeed on the directory of a stopped server.
fn ekutl(arguments: &[&str], data_dir: &Path) {
    let mut command = sandbox::tool(data_dir.parent().unwrap(), "ekutl");
    Outcome::from(command.args(arguments).arg("--data-dir").arg(data_dir).output().unwrap()).ok();
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn etcd_serves_the_same_data_after_defrag_and_migrate() {
    for (version, binary) in etcd::servers() {
        let temp = tempfile::tempdir().unwrap();
        let data_dir = temp.path().join("data");
        let extra = ["--snapshot-count", "100"];
        let mut server = Server::start(&binary, &data_dir, &extra);
        server.put("first", "1").await;
        let client = server.client();
        let lease = client.lease_grant(LeaseGrantRequest { id: 77, ttl: 5000 }).await.unwrap().id;
        let value: bytes::Bytes = vec![b'v'; 2000].into();
        for at in 0..600 {
            let key = format!("key-{:03}", at % 300).into();
            let lease = if at % 10 == 0 { lease } else { 0 };
            let put = PutRequest { key, value: value.clone(), lease, ..Default::default() };
            client.put(put).await.unwrap();
        }
        let (key, range_end) = ("key-1".into(), "key-2".into());
        let delete = DeleteRangeRequest { key, range_end, ..Default::default() };
        assert_eq!(client.delete_range(delete).await.unwrap().deleted, 100);
        client.compact(CompactionRequest { revision: 550, physical: true }).await.unwrap();
        let before = contents(&server).await;
        assert_eq!((before.0.count, &before.2[..]), (201, &[77][..]));
        server.stop();

        let database = data_dir.join("member/snap/db");
        let length = || std::fs::metadata(&database).unwrap().len();
        let long = length();
        ekutl(&["defrag"], &data_dir);
        assert!(length() < long, "{version}: {} of {long}", length());
        let next = etcd::next_minor(version).filter(|next| *next >= "3.6");
        let steps = [Some((version, None)), next.map(|next| (next, Some(next)))];
        for (version, target) in steps.into_iter().flatten() {
            let Some(binary) = etcd::optional(version, "etcd") else { continue };
            if let Some(target) = target {
                ekutl(&["migrate", "--target-version", target], &data_dir);
            }
            let mut server = Server::start(&binary, &data_dir, &extra);
            server.put("first", "1").await;
            // The readiness check above rewrote the first key, so the comparison skips it.
            let (rows, _, leases) = contents(&server).await;
            let old = |rows: &RangeResponse| rows.kvs[1..].to_vec();
            assert_eq!((old(&rows), &leases), (old(&before.0), &before.2), "{version}");
            let client = server.client();
            let header = client.range(RangeRequest { key: "first".into(), ..Default::default() });
            let last = header.await.unwrap().kvs[0].mod_revision - 1;
            let hash = client.hash_kv(HashKvRequest { revision: last }).await.unwrap();
            if target.is_none() {
                assert_eq!(hash.hash, before.1, "{version}");
            }
            server.stop();
        }
    }
}

/// Restores a one-member cluster.
fn restored(dir: &Path, peer: &str) -> Restored {
    let source = dir.with_extension("snapshot");
    std::fs::write(&source, read_fixture("bolt/compacted-3.6.14.snapshot.db")).unwrap();
    let cluster = InitialCluster::parse(&format!("m0={peer}")).unwrap();
    let urls = PeerUrl::parse_all([peer]).unwrap();
    let nobody = |_: &str| Err(String::new());
    let resolver = Resolver { lookup: &nobody, patience: Duration::ZERO };
    cluster.verify("m0", &urls, &resolver).unwrap();
    let plan = Restore {
        source: RestoreSource::Snapshot(&source),
        name: "m0",
        cluster: &cluster,
        token: "etcd-cluster",
        data_dir: dir,
        wal_dir: None,
        adopts_directory: false,
        bump_revision: 1000,
        release: Release::V3_7,
        segment_bytes: SEGMENT_BYTES,
    };
    let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
    restore(&storage, &plan).unwrap()
}
