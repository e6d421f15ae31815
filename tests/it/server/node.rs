//! The server below its gRPC layer: one node with its WAL and key space.

use std::sync::Arc;
use std::time::Duration;

use etcdkit::disk::{OnDisk, Storage};
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::response_op::Response;
use etcdkit::pb::etcdserverpb::{
    CompactionRequest, DeleteRangeRequest, LeaseCheckpoint, LeaseCheckpointRequest,
    LeaseGrantRequest, LeaseRevokeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest,
};
use etcdkit::testing::bolt::Db;
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::server::{
    DowngradeChange, DowngradeRefused, MemberRequest, RunState, ServerOptions, Unanswered,
    WriteRequest, start,
};
use etcdkit::testing::store::{Applied, KeyRange};
use etcdkit::wal;

use crate::support::files::{copy_dir, open_wal};
use crate::support::node::{options, put, serve};
use crate::support::runtime::block_on;

#[test]
fn new_directory_serves_requests() {
    let dir = tempfile::tempdir().unwrap();
    let (node, running) = serve(&options(dir.path()));
    assert_eq!(node.view().revision(), 1);
    let ids = node.ids();
    assert_eq!((ids.member, ids.cluster), (0x8e9e_05c5_2164_694d, 0xcdf8_1819_4e3a_8c32));
    assert_eq!(ids.term, 2);
    let members = node.members();
    assert_eq!(members[0].client_urls, ["http://localhost:2379"]);
    block_on(async {
        let outcome = node.propose(put("a", "1")).await.unwrap();
        assert_eq!(outcome.revision, 2);
        assert!(matches!(outcome.applied, Applied::Put(_)));
        let op = |request| RequestOp { request: Some(request) };
        let ranged =
            || Request::RequestRange(RangeRequest { key: "a".into(), ..Default::default() });
        let delete = DeleteRangeRequest { key: "a".into(), prev_kv: true, ..Default::default() };
        let txn = TxnRequest {
            success: vec![op(ranged()), op(Request::RequestDeleteRange(delete)), op(ranged())],
            ..TxnRequest::default()
        };
        let outcome = node.propose(WriteRequest::Txn(Box::new(txn))).await.unwrap();
        let Applied::Txn(txn) = outcome.applied else { panic!("{outcome:?}") };
        let counts: Vec<_> = (txn.responses.iter())
            .map(|op| match op.response.as_ref().unwrap() {
                Response::ResponseRange(range) => (range.header.unwrap().revision, range.count),
                Response::ResponseDeleteRange(delete) => {
                    assert_eq!(delete.prev_kvs[0].value, "1");
                    (delete.header.unwrap().revision, delete.deleted)
                }
                other => panic!("{other:?}"),
            })
            .collect();
        assert_eq!(counts, [(2, 1), (3, 1), (3, 0)]);
        let error =
            node.propose(WriteRequest::Compact(CompactionRequest { revision: 9, physical: false }));
        let error = error.await.unwrap_err().to_string();
        assert_eq!(error, "etcdserver: mvcc: required revision is a future revision");
        let large = "v".repeat(2 << 20);
        let error = node.propose(put("a", &large)).await.unwrap_err();
        assert_eq!(error, Unanswered::TooLarge);
        let status = node.status();
        assert_eq!((status.raft_index, status.applied_index), (7, 7));
        assert_eq!(status.cluster_version.unwrap().to_string(), "3.7.0");
    });
    running.stop().unwrap();
    assert_eq!(node.run_state(), RunState::Stopping);
    assert_eq!(block_on(node.propose(put("b", "2"))).unwrap_err(), Unanswered::Stopped);
}

/// Each runtime that is interested in changes receives every batch, before the batch's replies.
#[test]
fn each_interested_runtime_receives_a_batch_once() {
    let dir = tempfile::tempdir().unwrap();
    let (node, running) = serve(&options(dir.path()));
    block_on(async {
        let (first, mut inbox) = node.join();
        let (second, mut other) = node.join();
        other.interest().set(true);
        let request = async { first.propose(put("k", "v")).await.unwrap() };
        let receive = async {
            let done = inbox.next().await.unwrap();
            let rows: Vec<_> = done.changes.rows.iter().map(|row| (row.main, row.sub)).collect();
            assert_eq!(rows, [(2, 0)]);
            assert_eq!(first.view().revision(), 2);
            done.complete();
        };
        let (outcome, ()) = tokio::join!(request, receive);
        assert_eq!(outcome.revision, 2);
        let done = other.next().await.unwrap();
        assert_eq!(done.changes.view.revision(), 2);
        assert_eq!(done.changes.rows.len(), 1);
        done.complete();
        // A grant changes no key, so only the runtime that waits for the reply receives the batch.
        let grant = LeaseGrantRequest { ttl: 1, id: second.lease_id() };
        let request = async { second.propose(WriteRequest::LeaseGrant(grant)).await.unwrap() };
        let receive = async { other.next().await.unwrap().complete() };
        tokio::join!(request, receive);
        let leases = node.query(|applier| {
            applier.writer().leases().iter().map(|lease| lease.ttl).collect::<Vec<_>>()
        });
        assert_eq!(leases.await.unwrap(), [2], "the TTL is raised to etcd's minimum");
    });
    running.stop().unwrap();
}

/// Like etcd, the server accepts a second voter and then cannot commit without it.
#[test]
fn second_voter_stops_all_writes() {
    let dir = tempfile::tempdir().unwrap();
    let (node, running) = serve(&options(dir.path()));
    block_on(async {
        let add = |port, learner| MemberRequest::Add {
            peer_urls: vec![format!("http://127.0.0.1:{port}")],
            learner,
            now: 5,
        };
        assert_eq!(node.change_members(add(1, true)).await.unwrap().1.len(), 2);
        let error = node.change_members(add(2, true)).await.unwrap_err().to_string();
        assert_eq!(error, "etcdserver: too many learner members in cluster");
        let error = node.change_members(add(1, false)).await.unwrap_err().to_string();
        assert_eq!(
            error, "etcdserver: member ID already exist",
            "the ID depends on the URLs and the time"
        );
        let later = MemberRequest::Add {
            peer_urls: vec!["http://127.0.0.1:1".to_owned()],
            learner: false,
            now: 6,
        };
        let error = node.change_members(later).await.unwrap_err().to_string();
        assert_eq!(error, "etcdserver: Peer URLs already exists");
        let learner = node.members().into_iter().find(|member| member.is_learner).unwrap();
        let error = node.change_members(MemberRequest::Promote(learner.id)).await.unwrap_err();
        assert!(error.to_string().contains("in sync with leader"));
        let own = node.ids().member;
        let error = node.change_members(MemberRequest::Remove(own)).await.unwrap_err();
        assert!(error.to_string().contains("not enough started members"));
        assert_eq!(
            node.change_members(MemberRequest::Remove(learner.id)).await.unwrap().1.len(),
            1
        );
        node.propose(put("a", "1")).await.unwrap();
        assert_eq!(node.change_members(add(3, false)).await.unwrap().1.len(), 2);
        assert!(!node.has_leader());
        tokio::time::pause();
        // etcd's request timeout is 5 s plus two election timeouts. The clock is paused.
        let begun = tokio::time::Instant::now();
        assert_eq!(node.propose(put("a", "2")).await.unwrap_err(), Unanswered::NoLeader);
        assert_eq!(begun.elapsed().as_secs(), 7);
        assert_eq!(node.linearizable().await.unwrap_err(), Unanswered::TimedOut);
        // Like etcd, the server rejects an invalid version at once. It reports a failed
        // cancellation only in its log.
        let error = node.downgrade(DowngradeChange::Validate("x".into())).await.unwrap_err();
        assert_eq!(error, DowngradeRefused::Format);
        assert_eq!(node.downgrade(DowngradeChange::Cancel).await.unwrap(), "3.7");
        let error = node.change_members(add(4, true)).await.unwrap_err().to_string();
        assert_eq!(error, "etcdserver: unhealthy cluster", "a learner is rejected too");
        let begun = tokio::time::Instant::now();
        let error = node.change_members(MemberRequest::Promote(own)).await.unwrap_err();
        assert_eq!(error.to_string(), "etcdserver: no leader");
        assert_eq!(begun.elapsed().as_secs(), 7);
        let peer_urls = vec!["http://127.0.0.1:5".to_owned()];
        let request = node.change_members(MemberRequest::Update { id: own, peer_urls });
        assert!(tokio::time::timeout(Duration::from_secs(100), request).await.is_err());
    });
    assert_eq!(node.view().revision(), 2);
    running.stop().unwrap();
}

/// Checks that a new WAL has the text that each release writes at its first start.
#[test]
fn new_wal_has_the_bootstrap_entries_of_its_release() {
    for (release, attributes) in
        [(Release::V3_5, "PUT"), (Release::V3_6, "3.6.0"), (Release::V3_7, "3.7.0")]
    {
        let dir = tempfile::tempdir().unwrap();
        let mut options = options(dir.path());
        options.new.release = release;
        let (_, running) = serve(&options);
        running.stop().unwrap();
        let segment = options.data_dir.join("member/wal/0000000000000000-0000000000000000.wal");
        let bytes = std::fs::read(segment).unwrap();
        let text = String::from_utf8_lossy(&bytes[..1024]);
        assert!(text.contains(attributes), "{release:?}: {text}");
    }
}

/// etcd was killed during a compaction. The server must recover every key and finish the
/// compaction.
#[test]
fn directory_of_a_killed_etcd_is_recovered() {
    for version in ["3.5", "3.7"] {
        let (original, answers) = crate::support::recorded_responses::killed(version);
        let dir = tempfile::tempdir().unwrap();
        let mut options = options(dir.path());
        copy_dir(&original, &options.data_dir);
        options.client_urls = vec!["http://127.0.0.1:1".into()];
        let (node, running) = serve(&options);
        crate::support::recorded_responses::holds(&node.view(), &answers, version);
        let members: serde_json::Value =
            serde_json::from_str(&answers("members.json").unwrap()).unwrap();
        assert_eq!(Some(node.ids().member), members["members"][0]["ID"].as_u64());
        assert_eq!(node.members()[0].name, "k", "it keeps its name");
        block_on(async {
            node.compaction(5).await.unwrap();
            node.propose(put("more", "1")).await.unwrap();
            node.defragment().await.unwrap();
        });
        let (revision, term) = (node.view().revision(), node.ids().term);
        running.stop().unwrap();
        drop(node);
        let (node, running) = serve(&options);
        assert_eq!((node.view().revision(), node.ids().term), (revision, term + 1));
        running.stop().unwrap();
    }
}

/// The failing operation comes after other operations of its transaction have written.
#[test]
fn rejected_transaction_changes_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let (node, running) = serve(&options(dir.path()));
    let op = |request| RequestOp { request: Some(request) };
    let delete = |key: &str| {
        let (key, range_end) = (key.to_owned().into(), "\0".into());
        op(Request::RequestDeleteRange(DeleteRangeRequest { key, range_end, ..Default::default() }))
    };
    let keep = |key: &str, lease: bool| {
        let key = key.to_owned().into();
        let put =
            PutRequest { key, ignore_value: !lease, ignore_lease: lease, ..Default::default() };
        op(Request::RequestPut(put))
    };
    let nested = |ops| op(Request::RequestTxn(TxnRequest { success: ops, ..Default::default() }));
    block_on(async {
        for key in ["a", "b", "c"] {
            node.propose(put(key, "1")).await.unwrap();
        }
        for ops in [
            vec![delete("a"), keep("b", false)],
            vec![delete("c"), delete("b"), keep("b", true)],
            vec![nested(vec![delete("a")]), nested(vec![keep("c", false)])],
        ] {
            let txn = TxnRequest { success: ops, ..TxnRequest::default() };
            let error = node.propose(WriteRequest::Txn(Box::new(txn))).await.unwrap_err();
            assert_eq!(error.to_string(), "etcdserver: key not found");
            let view = node.view();
            assert_eq!((view.revision(), view.count(KeyRange::all(), 0).unwrap()), (4, 3));
        }
        // `a` is below the deleted range, so this transaction succeeds. The rejected ones used no
        // revision.
        let txn =
            TxnRequest { success: vec![delete("b"), keep("a", false)], ..TxnRequest::default() };
        assert_eq!(node.propose(WriteRequest::Txn(Box::new(txn))).await.unwrap().revision, 5);
        assert_eq!(node.propose(put("b", "2")).await.unwrap().revision, 6);
    });
    drop(node);
    running.stop().unwrap();
    let (node, running) = serve(&options(dir.path()));
    let view = node.view();
    assert_eq!((view.revision(), view.count(KeyRange::all(), 0).unwrap()), (6, 2));
    assert_eq!(view.count(KeyRange::all(), 4).unwrap(), 3);
    running.stop().unwrap();
}

/// Simulates an etcd WAL whose last entry was acknowledged before its commit index was written.
#[test]
fn forced_new_cluster_of_one_member_keeps_its_uncommitted_entries() {
    let dir = tempfile::tempdir().unwrap();
    let mut options = options(dir.path());
    let (node, running) = serve(&options);
    block_on(node.propose(put("a", "1"))).unwrap();
    let last = node.status().raft_index;
    drop(node);
    running.stop().unwrap();
    let release = Release::V3_7;
    let mut opened = open_wal(&options.data_dir, release);
    let data = put("b", "2").encode(77, release);
    let (kind, index) = (wal::EntryKind::Normal, last + 1);
    let entry = wal::Entry { kind, term: 2, index, data: Some(&data) };
    opened.writer.append([entry], None).unwrap();
    drop(opened);
    options.force_new_cluster = true;
    let (node, running) = serve(&options);
    assert_eq!((node.view().revision(), node.members().len()), (3, 1));
    running.stop().unwrap();
}

#[test]
fn keys_without_a_consistent_index_are_rejected() {
    let dir = tempfile::tempdir().unwrap();
    let options = options(dir.path());
    let (node, running) = serve(&options);
    block_on(node.propose(put("a", "1"))).unwrap();
    drop(node);
    running.stop().unwrap();
    let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
    let path = options.data_dir.join("member/snap/db");
    let mut db = Db::open(&*storage, &path, &etcdkit::testing::bolt::Options::default()).unwrap();
    let mut tx = db.begin().unwrap();
    let meta = tx.bucket_or_create(b"meta").unwrap();
    assert!(tx.delete(meta, b"consistent_index").unwrap());
    tx.commit().unwrap();
    drop(db);
    let error = start(&storage, &options).unwrap_err().to_string();
    assert!(error.contains("no consistent index") && error.contains("snap/db"), "{error}");
}

/// After a thread panics, the server stops and acknowledges nothing more.
#[test]
fn thread_panic_stops_the_server_and_is_reported() {
    let dir = tempfile::tempdir().unwrap();
    let options = options(dir.path());
    let (node, running) = serve(&options);
    block_on(async {
        node.propose(put("a", "1")).await.unwrap();
        let result = node.query(|_| -> i32 { panic!("this panic is expected") }).await;
        assert_eq!(result.unwrap_err(), Unanswered::Stopped);
        let reason = "the apply thread panicked";
        assert_eq!(node.ended().await, RunState::Failed(reason.into()));
        let error = node.propose(put("a", "2")).await.unwrap_err();
        assert_eq!(error, Unanswered::Stopped);
    });
    let message = running.stop().unwrap_err().to_string();
    assert_eq!(message, "the server has stopped: the apply thread panicked");
    drop(node);
    let (node, running) = serve(&options);
    assert_eq!(
        node.view().count(KeyRange::all(), 0).unwrap(),
        1,
        "the acknowledged write survives"
    );
    running.stop().unwrap();
}

/// A lease can be revoked while its checkpoint is in flight.
#[test]
fn checkpoint_of_a_revoked_lease_changes_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let options = ServerOptions { lease_checkpoint: true, ..options(dir.path()) };
    let (node, running) = serve(&options);
    block_on(async {
        let grant = LeaseGrantRequest { ttl: 1000, id: 7 };
        node.propose(WriteRequest::LeaseGrant(grant)).await.unwrap();
        node.propose(WriteRequest::LeaseRevoke(LeaseRevokeRequest { id: 7 })).await.unwrap();
        let checkpoint = LeaseCheckpoint { id: 7, remaining_ttl: 5 };
        let request = LeaseCheckpointRequest { checkpoints: vec![checkpoint] };
        let outcome = node.propose(WriteRequest::LeaseCheckpoint(request)).await.unwrap();
        assert_eq!(outcome.revision, 1);
    });
    running.stop().unwrap();
    drop(node);
    let (node, running) = serve(&options);
    let leases = block_on(node.query(|applier| applier.writer().leases().iter().count())).unwrap();
    assert_eq!(leases, 0);
    running.stop().unwrap();
}

/// After it logs a snapshot record, the WAL purges older segments down to `--max-wals`.
#[test]
fn snapshot_purges_older_wal_segments() {
    let dir = tempfile::tempdir().unwrap();
    let options = ServerOptions {
        segment_bytes: 16 << 10,
        snapshot_count: Some(20),
        max_wals: 2,
        ..options(dir.path())
    };
    let segments = || {
        let names = std::fs::read_dir(options.data_dir.join("member/wal")).unwrap();
        let names = names.map(|name| name.unwrap().file_name().into_string().unwrap());
        let mut names: Vec<_> = names.filter(|name| name.ends_with(".wal")).collect();
        names.sort();
        names
    };
    let (node, running) = serve(&options);
    let first = segments();
    let value = "v".repeat(1000);
    block_on(async {
        for number in 0..200 {
            node.propose(put(&format!("k{number}"), &value)).await.unwrap();
        }
        // The puts filled about 13 segments, and the snapshots may lag behind. Small puts, which
        // fill no segment, trigger more snapshots until the purge catches up.
        let mut more = 0;
        while segments().len() > 3 {
            node.propose(put("k0", "v")).await.unwrap();
            more += 1;
            assert!(more < 20_000, "{:?}", segments());
        }
    });
    running.stop().unwrap();
    drop(node);
    assert!(!segments().contains(&first[0]));
    let (node, running) = serve(&options);
    assert_eq!(node.view().count(KeyRange::all(), 0).unwrap(), 200);
    running.stop().unwrap();
}

#[test]
fn start_defragments_if_the_free_space_exceeds_the_threshold() {
    let dir = tempfile::tempdir().unwrap();
    let own = options(dir.path());
    let (node, running) = serve(&own);
    block_on(async {
        let value = "v".repeat(100_000);
        for _ in 0..20 {
            node.propose(put("k", &value)).await.unwrap();
        }
        node.committed().await.unwrap();
        let revision = node.view().revision();
        let compact = CompactionRequest { revision, physical: true };
        node.propose(WriteRequest::Compact(compact)).await.unwrap();
        node.compaction(revision).await.unwrap();
    });
    running.stop().unwrap();
    drop(node);
    let size = |threshold| {
        let (node, running) = serve(&ServerOptions { defrag_from: threshold, ..own.clone() });
        let size = node.status().db_size;
        assert_eq!(node.view().count(KeyRange::all(), 0).unwrap(), 1);
        running.stop().unwrap();
        size
    };
    let (before, above, below) = (size(None), size(Some(1 << 30)), size(Some(1 << 20)));
    assert!(before > 2_000_000 && above >= before, "{before} {above}");
    assert!(below < 500_000, "{below}");
}
