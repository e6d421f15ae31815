//! Passes data directories between etcd and our server.
//!
//! Each side must find the keys, revision and HashKV that the other side left.

use std::ops::ControlFlow;
use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::{
    AlarmRequest, CompactionRequest, DeleteRangeRequest, HashKvRequest, LeaseGrantRequest,
    PutRequest, RangeRequest, RequestOp, TxnRequest,
};
use etcdkit::pb::mvccpb;
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::server::{
    DowngradeChange, ServerNode, ServerOptions, WriteRequest, WriteThreads, start,
};
use etcdkit::testing::store::{KeyRange, StoreView};
use prost::Message;
use tokio::task::JoinSet;

use crate::support::archive::Archive;
use crate::support::etcd;
use crate::support::node::{put, serve};
use crate::support::process::until;
use crate::support::recorded_responses::{holds, number};
use crate::support::runtime::block_on;
use crate::support::sandbox;
use crate::support::scenarios::{Etcd, Fixture, each_fixture, release};

fn options(fixture: &Fixture, data_dir: &Path) -> ServerOptions {
    let mut options = ServerOptions::new(data_dir.to_owned());
    options.ahead = etcdkit::testing::wal::Preallocation::Never;
    options.new.release = Release::V3_7;
    options.new.name = "m0".to_owned();
    options.client_urls = vec![fixture.client_url.clone()];
    options
}

/// Starts a node. A directory with several voters must require `--force-new-cluster`.
fn start_node(fixture: &Fixture, mut options: ServerOptions) -> (ServerNode, WriteThreads) {
    let name = fixture.name();
    let storage = std::sync::Arc::new(etcdkit::disk::OnDisk::default());
    let storage: std::sync::Arc<dyn etcdkit::disk::Storage> = storage;
    if fixture.is("members") {
        let error = start(&storage, &options).unwrap_err().to_string();
        assert!(error.contains("--force-new-cluster"), "{name}: {error}");
        for member in fixture.json("members.json")["members"].as_array().unwrap() {
            let learner = member["isLearner"].as_bool() == Some(true);
            let id = format!("{:x}", member["ID"].as_u64().unwrap());
            assert_eq!(error.contains(&id), !learner, "{name}: {error}");
        }
        options.force_new_cluster = true;
    }
    let parts = start(&storage, &options).unwrap_or_else(|error| panic!("{name}: {error}"));
    parts.run(storage).unwrap()
}

fn assert_members(fixture: &Fixture, node: &ServerNode) {
    let (name, all) = (fixture.name(), fixture.json("members.json"));
    let own = node.ids().member;
    assert_eq!(node.ids().cluster, all["header"]["cluster_id"].as_u64().unwrap());
    let members = all["members"].as_array().unwrap().iter();
    let expected: Vec<_> = members
        .filter(|member| !fixture.is("members") || member["ID"].as_u64() == Some(own))
        .collect();
    let found = node.members();
    assert_eq!(found.len(), expected.len(), "{name}: {found:?}");
    for (found, expected) in found.iter().zip(expected) {
        let urls = |list: &serde_json::Value| -> Vec<String> {
            let list = list.as_array().cloned().unwrap_or_default();
            list.iter().map(|url| url.as_str().unwrap().to_owned()).collect()
        };
        assert_eq!(Some(found.id), expected["ID"].as_u64(), "{name}");
        assert_eq!(found.name, expected["name"].as_str().unwrap_or_default(), "{name}");
        assert_eq!(found.peer_urls, urls(&expected["peerURLs"]), "{name}");
        assert_eq!(found.client_urls, urls(&expected["clientURLs"]), "{name}");
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn node_serves_every_etcd_directory() {
    each_fixture(|fixture, directory| {
        let (name, data_dir) = (fixture.name(), directory.join("data"));
        let (node, running) = start_node(fixture, options(fixture, &data_dir));
        holds(&node.view(), &|file| fixture.response(file), &name);
        assert_members(fixture, &node);
        let own = node.status();
        let status = &fixture.json("status.json")[0]["Status"];
        // etcd 3.5 does not report its storage version.
        let expected = status["storageVersion"].as_str();
        let expected = expected.or((etcd::minor(fixture.version) == "3.5").then_some("3.5.0"));
        let found = own.storage_version.map(|version| version.to_string());
        if !fixture.is("downgrade") {
            assert_eq!(found.as_deref(), expected, "{name}");
        }
        assert!(own.cluster_version.is_some());
        let revision = node.view().revision();
        if !fixture.is("alarm") {
            let outcome = block_on(node.propose(put("after", "1"))).unwrap();
            assert_eq!(outcome.revision, revision + 1, "{name}");
        }
        assert_eq!(number(&status["header"]["revision"]), revision, "{name}");
        running.stop().unwrap();
        let term = node.ids().term;
        drop(node);
        let (node, running) = serve(&options(fixture, &data_dir));
        assert_eq!(node.ids().term, term + 1, "{name}");
        running.stop().unwrap();
    });
}

/// All keys, the revision and the HashKV.
type Contents = (Vec<mvccpb::KeyValue>, i64, u32);

fn etcd_contents(etcd: &Etcd) -> Contents {
    etcd.with_client(async |client| {
        let range = RangeRequest { key: "\0".into(), range_end: "\0".into(), ..Default::default() };
        let reply = client.range(range).await.unwrap();
        let hash = client.hash_kv(HashKvRequest { revision: 0 }).await.unwrap();
        (reply.kvs, reply.header.unwrap().revision, hash.hash)
    })
}

fn view_contents(view: &StoreView) -> Contents {
    let mut kvs = Vec::new();
    view.range(KeyRange::new(b"\0", b"\0"), 0, 0, |found| {
        kvs.push(found.encoded(|bytes| mvccpb::KeyValue::decode(bytes).unwrap())?);
        Ok(ControlFlow::Continue(()))
    })
    .unwrap();
    let (hash, at) = view.hash_kv(0).unwrap();
    assert_eq!(at, view.revision());
    (kvs, view.revision(), hash)
}

/// Sends 1,000 puts, deletes and transactions, grants a lease with keys, and compacts.
async fn write(node: &ServerNode, round: u64) {
    let lease = 0x7000 + round as i64;
    let grant = LeaseGrantRequest { ttl: 5000, id: lease };
    node.propose(WriteRequest::LeaseGrant(grant)).await.unwrap();
    let mut waiting = JoinSet::new();
    for number in 0..1000_u64 {
        let key = Bytes::from(format!("mixed/{:03}", number * 7 % 250));
        let value = Bytes::from(format!("{round}/{number}"));
        let one = PutRequest { key: key.clone(), value, ..Default::default() };
        let request = match number % 10 {
            0 => WriteRequest::DeleteRange(DeleteRangeRequest { key, ..Default::default() }),
            1 => WriteRequest::Put(PutRequest { lease, ..one }),
            2 => {
                let op = |request| RequestOp { request: Some(request) };
                let delete = DeleteRangeRequest {
                    key: format!("mixed/{:03}", number % 250).into(),
                    ..Default::default()
                };
                let success = vec![
                    op(Request::RequestDeleteRange(delete)),
                    op(Request::RequestPut(PutRequest { key: "other".into(), ..one })),
                ];
                WriteRequest::Txn(Box::new(TxnRequest { success, ..Default::default() }))
            }
            _ => WriteRequest::Put(one),
        };
        let node = node.clone();
        waiting.spawn(async move { node.propose(request).await.unwrap() });
        if waiting.len() == 100 {
            while waiting.join_next().await.is_some() {}
        }
    }
    let revision = node.view().revision() - 100;
    let compact = CompactionRequest { revision, physical: false };
    node.propose(WriteRequest::Compact(compact)).await.unwrap();
    until("the compaction ends", async || node.finished_compaction() >= revision).await;
    let lease = 0x7000 + round as i64;
    let put = PutRequest { key: "last".into(), value: "v".into(), lease, ..Default::default() };
    node.propose(WriteRequest::Put(put)).await.unwrap();
}

/// Checks a database with the offline tools of each installed etcd.
pub(crate) fn assert_etcd_tools_accept(data_dir: &Path, name: &str) {
    let scratch = tempfile::tempdir().unwrap();
    let db = scratch.path().join("db");
    std::fs::copy(data_dir.join("member/snap/db"), &db).unwrap();
    // `snapshot status` includes bbolt's consistency check.
    for (version, _) in etcd::servers_where(|version| version >= "3.5") {
        let mut command = sandbox::command(scratch.path(), etcd::binary(version, "etcdutl"));
        let output = command.args(["snapshot", "status"]).arg(&db).output().unwrap();
        assert!(output.status.success(), "{name}: etcdutl {version}: {output:?}");
    }
}

/// Writes with our node, then with etcd, and reads the result with our node again.
///
/// Without `clean_stop`, etcd gets a copy from the running node, as a crash would leave it.
fn round_trip(fixture: &Fixture, mut options: ServerOptions, clean_stop: bool) {
    let name = format!("{}, clean stop {clean_stop}", fixture.name());
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let (node, running) = start_node(fixture, options.clone());
    runtime.block_on(async {
        if fixture.is("alarm") {
            let alarm = AlarmRequest { action: 2, member_id: node.ids().member, alarm: 1 };
            node.propose(WriteRequest::Alarm(alarm)).await.unwrap();
        }
        for round in 1..=if fixture.is("empty") { 10 } else { 1 } {
            write(&node, round).await;
        }
    });
    let assert_same = |found: Contents, expected: &Contents, reader: &str| {
        assert!(found.0 == expected.0, "{name}: {reader} finds different keys");
        assert_eq!((found.1, found.2), (expected.1, expected.2), "{name}: {reader}");
    };
    let expected = view_contents(&node.view());
    if !clean_stop {
        let files = Archive::read(&options.data_dir);
        options.data_dir.set_extension("killed");
        files.unpack(&options.data_dir);
    }
    running.stop().unwrap();
    drop(node);
    assert_etcd_tools_accept(&options.data_dir, &name);

    let etcd = Etcd::start(fixture.version, &options.data_dir, &[]);
    assert_same(etcd_contents(&etcd), &expected, "etcd");
    etcd.with_client(async |client| {
        if fixture.is("empty") {
            let leases = client.lease_leases().await.unwrap().leases;
            let mut leases: Vec<_> = leases.into_iter().map(|lease| lease.id).collect();
            leases.sort_unstable();
            assert_eq!(leases, (0x7001..=0x700a).collect::<Vec<_>>(), "{name}");
        }
        for number in 0..20 {
            let key = format!("real/{number}").into();
            client.put(PutRequest { key, value: "r".into(), ..Default::default() }).await.unwrap();
        }
    });
    let expected = etcd_contents(&etcd);
    etcd.server.stop();

    let (node, running) = serve(&options);
    assert_same(view_contents(&node.view()), &expected, "the restarted node");
    running.stop().unwrap();
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn every_etcd_directory_survives_a_round_trip() {
    each_fixture(|fixture, directory| {
        // `server::auth` covers the round trip with auth enabled.
        if fixture.etcd_can_restart() && !fixture.is("auth") {
            round_trip(fixture, options(fixture, &directory.join("data")), true);
            fixture.files.unpack(&directory.join("second"));
            round_trip(fixture, options(fixture, &directory.join("second")), false);
        }
    });
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn new_directory_survives_a_round_trip() {
    for (version, _) in etcd::servers_where(|version| version >= "3.5") {
        for clean_stop in [true, false] {
            let (fixture, directory) = (Fixture::empty(version), tempfile::tempdir().unwrap());
            let mut options = options(&fixture, &directory.path().join("data"));
            options.new.release = release(version);
            round_trip(&fixture, options, clean_stop);
        }
    }
}

#[test]
#[ignore = "needs etcd 3.6 in ETCDKIT_LIVE"]
fn manual_older_etcd_serves_a_downgraded_directory() {
    let (fixture, directory) = (Fixture::empty("3.6"), tempfile::tempdir().unwrap());
    let data = directory.path().join("data");
    let (node, running) = serve(&options(&fixture, &data));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(async {
        node.propose(put("key", "value")).await.unwrap();
        let version = node.downgrade(DowngradeChange::Enable("3.6".into())).await.unwrap();
        assert_eq!(version, "3.7");
        let error = node.downgrade(DowngradeChange::Validate("3.6".into())).await.unwrap_err();
        assert_eq!(error.to_string(), "etcdserver: cluster has a downgrade job in progress");
        let has_snap_file = || {
            let names = std::fs::read_dir(data.join("member/snap")).unwrap();
            names
                .filter_map(Result::ok)
                .any(|name| name.path().extension() == Some("snap".as_ref()))
        };
        for _ in 0..1000 {
            let status = node.status();
            if status.storage_version.unwrap().to_string() == "3.6.0" && has_snap_file() {
                break;
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        assert!(has_snap_file());
    });
    let expected = view_contents(&node.view());
    running.stop().unwrap();
    drop(node);
    assert!(etcd_contents(&Etcd::start(fixture.version, &data, &[])) == expected);
}
