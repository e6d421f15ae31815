//! The Cluster, Maintenance and Health services over gRPC. The expected values come from etcd 3.7.

use etcdkit::client::Code;
use etcdkit::pb::etcdserverpb::*;
use etcdkit::testing::pb::write::Release;
use prost::Message;
use sha2::{Digest as _, Sha256};

use crate::support::in_memory::InMemoryServer;
use crate::support::process::until;
use crate::support::requests::put;
use crate::support::wire::{Sender, call, connect, framed, unary};

const NOSPACE: i32 = 1;
const CORRUPT: i32 = 2;

fn assert_error<R: std::fmt::Debug>(outcome: Result<R, (u32, String)>, code: Code, text: &str) {
    assert_eq!(outcome.unwrap_err(), (code as u32, text.to_owned()));
}

async fn alarm(
    conn: &Sender,
    action: i32,
    member_id: u64,
    alarm: i32,
) -> Result<Vec<AlarmMember>, (u32, String)> {
    let request = AlarmRequest { action, member_id, alarm };
    let reply: AlarmResponse = unary(conn, "Maintenance/Alarm", &request).await?;
    assert!(reply.header.is_some());
    Ok(reply.alarms)
}

async fn status(conn: &Sender) -> StatusResponse {
    unary(conn, "Maintenance/Status", &StatusRequest {}).await.unwrap()
}

async fn hash_kv(conn: &Sender, revision: i64) -> Result<(u32, i64, i64), (u32, String)> {
    let request = HashKvRequest { revision };
    let reply: HashKvResponse = unary(conn, "Maintenance/HashKV", &request).await?;
    Ok((reply.hash, reply.compact_revision, reply.hash_revision))
}

#[tokio::test]
async fn status_has_every_field() {
    let server = InMemoryServer::start();
    let conn = connect(server.address).await;
    let reply = status(&conn).await;
    let header = reply.header.unwrap();
    assert_eq!(
        (header.member_id, header.revision, header.raft_term),
        (0x8e9e_05c5_2164_694d, 1, 2)
    );
    assert_eq!(header.cluster_id, 0xcdf8_1819_4e3a_8c32);
    assert_eq!(reply.version, "3.7.1");
    assert_eq!(reply.storage_version, "3.7.0");
    assert_eq!((reply.leader, reply.raft_term), (header.member_id, 2));
    assert_eq!((reply.raft_index, reply.raft_applied_index), (4, 4));
    assert_eq!(reply.db_size_quota, 2 << 30);
    assert!(reply.db_size >= reply.db_size_in_use && reply.db_size_in_use > 0);
    let downgrade = reply.downgrade_info.unwrap();
    assert_eq!((downgrade.enabled, downgrade.target_version.as_str()), (false, ""));
    assert!(reply.errors.is_empty() && !reply.is_learner);
    server.stop();
}

#[tokio::test]
async fn alarms_are_activated_listed_and_deactivated() {
    let server = InMemoryServer::start();
    let conn = connect(server.address).await;
    let raised = |member_id, alarm| vec![AlarmMember { member_id, alarm }];
    assert_eq!(alarm(&conn, 0, 0, 0).await.unwrap(), []);
    // Activating NONE does nothing. An unknown member ID is accepted, and a repeated activation
    // returns the alarm again.
    assert_eq!(alarm(&conn, 1, 5, 0).await.unwrap(), []);
    assert_eq!(alarm(&conn, 1, 77, NOSPACE).await.unwrap(), raised(77, NOSPACE));
    assert_eq!(alarm(&conn, 1, 77, NOSPACE).await.unwrap(), raised(77, NOSPACE));
    assert_eq!(alarm(&conn, 0, 5, NOSPACE).await.unwrap(), raised(77, NOSPACE));
    assert_eq!(alarm(&conn, 0, 0, CORRUPT).await.unwrap(), []);
    assert_eq!(status(&conn).await.errors, ["memberID:77 alarm:NOSPACE"]);
    let no_space = "etcdserver: mvcc: database space exceeded";
    assert_error(
        unary::<PutResponse>(&conn, "KV/Put", &put("a", "1")).await,
        Code::ResourceExhausted,
        no_space,
    );
    // NOSPACE rejects a put in either branch and at any depth, but allows deletions.
    let op = |request| vec![RequestOp { request: Some(request) }];
    let inner = TxnRequest {
        success: op(request_op::Request::RequestPut(put("a", "1"))),
        ..Default::default()
    };
    let nested =
        TxnRequest { failure: op(request_op::Request::RequestTxn(inner)), ..TxnRequest::default() };
    assert_error(
        unary::<TxnResponse>(&conn, "KV/Txn", &nested).await,
        Code::ResourceExhausted,
        no_space,
    );
    let delete = DeleteRangeRequest { key: "a".into(), ..DeleteRangeRequest::default() };
    unary::<DeleteRangeResponse>(&conn, "KV/DeleteRange", &delete).await.unwrap();
    assert_eq!(alarm(&conn, 2, 5, NOSPACE).await.unwrap(), []);
    assert_eq!(alarm(&conn, 1, 1, CORRUPT).await.unwrap(), raised(1, CORRUPT));
    let corrupt = "etcdserver: corrupt cluster";
    assert_error(
        unary::<PutResponse>(&conn, "KV/Put", &put("a", "1")).await,
        Code::DataLoss,
        corrupt,
    );
    assert_error(
        unary::<DeleteRangeResponse>(&conn, "KV/DeleteRange", &delete).await,
        Code::DataLoss,
        corrupt,
    );
    assert_eq!(alarm(&conn, 2, 1, CORRUPT).await.unwrap(), raised(1, CORRUPT));
    assert_eq!(alarm(&conn, 2, 77, NOSPACE).await.unwrap(), raised(77, NOSPACE));
    unary::<PutResponse>(&conn, "KV/Put", &put("a", "1")).await.unwrap();
    // These actions crash etcd.
    for action in [3, 7, -1] {
        let (code, _) = alarm(&conn, action, 1, NOSPACE).await.unwrap_err();
        assert_eq!(code, Code::InvalidArgument as u32);
    }
    server.stop();
}

/// The hashes come from etcd 3.7.1 after the same writes.
#[tokio::test]
async fn hash_kv_matches_etcd() {
    let server = InMemoryServer::start();
    let conn = connect(server.address).await;
    let empty_hash = 1_084_519_789;
    assert_eq!(hash_kv(&conn, 0).await.unwrap(), (empty_hash, -1, 1));
    unary::<PutResponse>(&conn, "KV/Put", &put("a", "1")).await.unwrap();
    unary::<PutResponse>(&conn, "KV/Put", &put("b", "2")).await.unwrap();
    let delete = DeleteRangeRequest { key: "a".into(), ..DeleteRangeRequest::default() };
    unary::<DeleteRangeResponse>(&conn, "KV/DeleteRange", &delete).await.unwrap();
    unary::<PutResponse>(&conn, "KV/Put", &put("a", "3")).await.unwrap();
    assert_eq!(hash_kv(&conn, 0).await.unwrap(), (2_804_068_566, -1, 5));
    assert_eq!(hash_kv(&conn, 3).await.unwrap(), (1_827_592_406, -1, 3));
    assert_eq!(hash_kv(&conn, 4).await.unwrap(), (1_562_576_432, -1, 4));
    assert_eq!(hash_kv(&conn, -1).await.unwrap(), (empty_hash, -1, -1));
    let future = "etcdserver: mvcc: required revision is a future revision";
    assert_error(hash_kv(&conn, 99).await, Code::OutOfRange, future);
    let compact = CompactionRequest { revision: 4, physical: true };
    unary::<CompactionResponse>(&conn, "KV/Compact", &compact).await.unwrap();
    assert_eq!(hash_kv(&conn, 0).await.unwrap(), (1_767_588_491, 4, 5));
    // At the compacted revision, the response has the hash that the compaction computed, and the
    // previous compaction's revision.
    assert_eq!(hash_kv(&conn, 4).await.unwrap(), (1_562_576_432, -1, 4));
    let compacted = "etcdserver: mvcc: required revision has been compacted";
    assert_error(hash_kv(&conn, 3).await, Code::OutOfRange, compacted);
    unary::<DefragmentResponse>(&conn, "Maintenance/Defragment", &DefragmentRequest {})
        .await
        .unwrap();
    assert_eq!(hash_kv(&conn, 0).await.unwrap(), (1_767_588_491, 4, 5));
    let hash: HashResponse = unary(&conn, "Maintenance/Hash", &HashRequest {}).await.unwrap();
    assert_eq!(hash.header.unwrap().revision, 5);
    server.stop();

    // Compact at a deletion that is the newest revision, so that only its tombstone remains.
    let server = InMemoryServer::start();
    let conn = connect(server.address).await;
    let compact = async |revision| {
        let compact = CompactionRequest { revision, physical: true };
        unary::<CompactionResponse>(&conn, "KV/Compact", &compact).await.unwrap();
    };
    unary::<PutResponse>(&conn, "KV/Put", &put("a", "v")).await.unwrap();
    compact(2).await;
    unary::<DeleteRangeResponse>(&conn, "KV/DeleteRange", &delete).await.unwrap();
    compact(3).await;
    assert_eq!(hash_kv(&conn, 3).await.unwrap(), (3_681_333_679, 2, 3));
    server.stop();
}

#[tokio::test]
async fn snapshot_streams_the_database_and_its_checksum() {
    let server = InMemoryServer::start();
    let conn = connect(server.address).await;
    for _ in 0..40 {
        let value = "x".repeat(3000);
        let put = PutRequest { key: "k".into(), value: value.into(), ..PutRequest::default() };
        unary::<PutResponse>(&conn, "KV/Put", &put).await.unwrap();
    }
    let request = framed(&SnapshotRequest {});
    let answer = call(&conn, "/etcdserverpb.Maintenance/Snapshot", request).await;
    assert_eq!(answer.status().0, "0");
    let messages: Vec<SnapshotResponse> = answer
        .messages()
        .into_iter()
        .map(|bytes| SnapshotResponse::decode(bytes).unwrap())
        .collect();
    let (checksum, chunks) = messages.split_last().unwrap();
    let mut file = Vec::new();
    let total: usize = chunks.iter().map(|chunk| chunk.blob.len()).sum();
    for (index, chunk) in chunks.iter().enumerate() {
        file.extend_from_slice(&chunk.blob);
        assert_eq!(chunk.remaining_bytes as usize, total - file.len());
        assert!(chunk.blob.len() == 32768 || index + 1 == chunks.len());
        assert_eq!((chunk.version.as_str(), chunk.header), ("3.7.0", None));
    }
    assert_eq!((checksum.remaining_bytes, &checksum.blob[..]), (0, &Sha256::digest(&file)[..]));
    assert_eq!(file.len() % 4096, 0);
    // The snapshot is a valid database with every write.
    let image = etcdkit::testing::disk::MemoryImage { name: "db".into(), content: file };
    let database = etcdkit::inspect::Database::of(&image).unwrap();
    let status = etcdkit::inspect::status(&database).unwrap();
    assert_eq!(status.revision, 41);
    server.stop();
}

#[tokio::test]
async fn members_change_by_etcds_rules() {
    let server = InMemoryServer::start();
    let conn = connect(server.address).await;
    let own = 0x8e9e_05c5_2164_694d;
    let list: MemberListResponse =
        unary(&conn, "Cluster/MemberList", &MemberListRequest { linearizable: true })
            .await
            .unwrap();
    let own_member = Member {
        id: own,
        name: "default".to_owned(),
        peer_ur_ls: vec!["http://localhost:2380".to_owned()],
        client_ur_ls: vec!["http://localhost:2379".to_owned()],
        is_learner: false,
    };
    assert_eq!(list.members, std::slice::from_ref(&own_member));
    assert_eq!(list.header.unwrap().revision, 0, "etcd sets no revision here");
    let add = async |urls: &[&str], is_learner| {
        let peer_ur_ls = urls.iter().map(|&url| url.to_owned()).collect();
        let request = MemberAddRequest { peer_ur_ls, is_learner };
        unary::<MemberAddResponse>(&conn, "Cluster/MemberAdd", &request).await
    };
    let bad = "etcdserver: given member URLs are invalid";
    for urls in [&[][..], &["nonsense"], &["http://localhost"], &["http://127.0.0.1:1/path"]] {
        assert_error(add(urls, true).await, Code::InvalidArgument, bad);
    }
    let added = add(&["http://127.0.0.1:24391"], true).await.unwrap();
    let learner = added.member.unwrap();
    assert!(learner.is_learner && learner.name.is_empty());
    assert_eq!(added.members.len(), 2);
    let text = "etcdserver: too many learner members in cluster";
    assert_error(add(&["http://127.0.0.1:24392"], true).await, Code::FailedPrecondition, text);
    let text = "etcdserver: Peer URLs already exists";
    assert_error(add(&["http://localhost:2380"], true).await, Code::FailedPrecondition, text);
    let promote = async |id| {
        let request = MemberPromoteRequest { id };
        unary::<MemberPromoteResponse>(&conn, "Cluster/MemberPromote", &request).await
    };
    let text = "etcdserver: can only promote a learner member which is in sync with leader";
    assert_error(promote(learner.id).await, Code::FailedPrecondition, text);
    let text = "etcdserver: can only promote a learner member";
    assert_error(promote(own).await, Code::FailedPrecondition, text);
    let not_found = "etcdserver: member not found";
    assert_error(promote(77).await, Code::NotFound, not_found);
    let update = async |id, urls: &[&str]| {
        let peer_ur_ls = urls.iter().map(|&url| url.to_owned()).collect();
        let request = MemberUpdateRequest { id, peer_ur_ls };
        unary::<MemberUpdateResponse>(&conn, "Cluster/MemberUpdate", &request).await
    };
    // etcd keeps the URLs in the given order.
    let urls = ["http://127.0.0.1:24394", "http://127.0.0.1:24393"];
    let updated = update(learner.id, &urls).await.unwrap();
    assert!(updated.members.iter().any(|m| m.is_learner && m.peer_ur_ls == urls));
    assert_error(update(77, &["http://127.0.0.1:24395"]).await, Code::NotFound, not_found);
    assert_error(update(77, &["bad"]).await, Code::NotFound, not_found);
    // etcd accepts these URLs, which makes its data directory unusable.
    for urls in [&["bad"][..], &[]] {
        assert_error(update(learner.id, urls).await, Code::InvalidArgument, bad);
    }
    let remove = async |id| {
        let request = MemberRemoveRequest { id };
        unary::<MemberRemoveResponse>(&conn, "Cluster/MemberRemove", &request).await
    };
    assert_eq!(remove(learner.id).await.unwrap().members, [own_member]);
    assert_error(remove(learner.id).await, Code::NotFound, not_found);
    let text = "etcdserver: re-configuration failed due to not enough started members";
    assert_error(remove(own).await, Code::Unknown, text);
    server.stop();
}

/// An entry with an unknown alarm type crashes etcd before 3.6 on every start.
#[tokio::test]
async fn unknown_alarm_type_is_not_logged_for_an_old_release() {
    for (release, logged) in [(Release::V3_5, false), (Release::V3_7, true)] {
        let server = InMemoryServer::start_with(|options, _| options.new.release = release);
        let conn = connect(server.address).await;
        let before = status(&conn).await.raft_index;
        assert_eq!(alarm(&conn, 1, 0, 0).await.unwrap(), []);
        match alarm(&conn, 1, 0, 77).await {
            Err((code, text)) if !logged => {
                assert_eq!(code, Code::InvalidArgument as u32, "{text}");
            }
            raised => assert!(logged && raised.is_ok(), "{raised:?}"),
        }
        assert_eq!(status(&conn).await.raft_index > before, logged, "{release:?}");
        assert_eq!(alarm(&conn, 1, 5, NOSPACE).await.unwrap()[0].member_id, 5);
        server.stop();
    }
}

#[tokio::test]
async fn guard_membership_rejects_a_second_voter() {
    let server = InMemoryServer::start_with(|options, _| options.rules.guard = true);
    let conn = connect(server.address).await;
    let peer_ur_ls = vec!["http://127.0.0.1:24391".to_owned()];
    let request = MemberAddRequest { peer_ur_ls, is_learner: false };
    let outcome = unary::<MemberAddResponse>(&conn, "Cluster/MemberAdd", &request).await;
    let (code, text) = outcome.unwrap_err();
    assert_eq!(code, Code::FailedPrecondition as u32);
    assert!(text.contains("--guard-membership"), "{text}");
    let client = crate::support::client::client_of(&[server.address.to_string()], |_| {});
    let error = client.member_add(request).await.unwrap_err();
    assert_eq!(error.outcome(), etcdkit::client::Outcome::NotApplied);
    unary::<PutResponse>(&conn, "KV/Put", &put("a", "1")).await.unwrap();
    server.stop();
}

#[tokio::test]
async fn move_leader_and_downgrade_match_a_one_member_etcd() {
    let server = InMemoryServer::start();
    let conn = connect(server.address).await;
    let move_to = async |target_id| {
        let request = MoveLeaderRequest { target_id };
        unary::<MoveLeaderResponse>(&conn, "Maintenance/MoveLeader", &request).await
    };
    assert_eq!(move_to(0x8e9e_05c5_2164_694d).await.unwrap(), MoveLeaderResponse::default());
    let text = "etcdserver: bad leader transferee";
    assert_error(move_to(5).await, Code::FailedPrecondition, text);
    let downgrade = async |action, version: &str| {
        let request = DowngradeRequest { action, version: version.to_owned() };
        let reply: DowngradeResponse = unary(&conn, "Maintenance/Downgrade", &request).await?;
        Ok::<_, (u32, String)>(reply.version)
    };
    assert_eq!(downgrade(0, "3.6").await.unwrap(), "3.7");
    assert_eq!(downgrade(0, "3.6.9").await.unwrap(), "3.7");
    let text = "etcdserver: wrong downgrade target version format";
    assert_error(downgrade(0, "x").await, Code::InvalidArgument, text);
    let text = "etcdserver: invalid downgrade target version";
    assert_error(downgrade(0, "3.5.0").await, Code::InvalidArgument, text);
    assert_error(downgrade(1, "3.7.0").await, Code::InvalidArgument, text);
    assert_eq!(downgrade(2, "").await.unwrap(), "3.7");
    assert_error(downgrade(7, "").await, Code::Unknown, "etcdserver: unknown method");
    assert_eq!(downgrade(1, "3.6.0").await.unwrap(), "3.7");
    let reply = status(&conn).await.downgrade_info.unwrap();
    assert_eq!((reply.enabled, reply.target_version.as_str()), (true, "3.6.0"));
    let text = "etcdserver: cluster has a downgrade job in progress";
    assert_error(downgrade(0, "3.6").await, Code::FailedPrecondition, text);
    assert_eq!(downgrade(2, "").await.unwrap(), "3.7");
    assert!(!status(&conn).await.downgrade_info.unwrap().enabled);
    server.stop();
}

/// As in etcd, a downgrade lowers the storage version and canceling it raises the version again. A
/// target two releases back is then rejected.
#[tokio::test]
async fn canceled_downgrade_restores_the_storage_version() {
    let server = InMemoryServer::start();
    let conn = connect(server.address).await;
    let downgrade = async |action, version: &str| {
        let request = DowngradeRequest { action, version: version.to_owned() };
        unary::<DowngradeResponse>(&conn, "Maintenance/Downgrade", &request).await
    };
    let storage = async |wanted: &str| {
        until("the version changes", async || status(&conn).await.storage_version == wanted).await;
    };
    storage("3.7.0").await;
    downgrade(1, "3.6").await.unwrap();
    storage("3.6.0").await;
    downgrade(2, "").await.unwrap();
    storage("3.7.0").await;
    let text = "etcdserver: invalid downgrade target version";
    assert_error(downgrade(1, "3.5").await, Code::InvalidArgument, text);
    server.stop();
}

#[tokio::test]
async fn grpc_health_service_reports_serving() {
    let server = InMemoryServer::start();
    let conn = connect(server.address).await;
    let serving = [8, 1];
    // Builds a framed HealthCheckRequest, whose field 1 is the service name.
    let named = |name: &str| {
        let mut message = vec![0, 0, 0, 0, 0];
        if !name.is_empty() {
            message.extend([10, name.len() as u8]);
            message.extend(name.bytes());
            message[4] = message.len() as u8 - 5;
        }
        message
    };
    let answer = call(&conn, "/grpc.health.v1.Health/Check", named("")).await;
    assert_eq!(answer.messages(), [&serving[..]]);
    let answer = call(&conn, "/grpc.health.v1.Health/Check", named("etcdserverpb.KV")).await;
    answer.assert_rejected(Code::NotFound, "unknown service");
    let answer = call(&conn, "/grpc.health.v1.Health/List", named("")).await;
    assert_eq!(answer.messages(), [&[10, 4, 18, 2, 8, 1][..]]);
    server.stop();
}

#[tokio::test]
async fn disabled_auth_is_reported_and_rejects_logins() {
    let server = InMemoryServer::start();
    let conn = connect(server.address).await;
    let reply: AuthStatusResponse =
        unary(&conn, "Auth/AuthStatus", &AuthStatusRequest {}).await.unwrap();
    assert_eq!((reply.enabled, reply.auth_revision), (false, 1));
    let request = AuthenticateRequest { name: "root".to_owned(), password: "x".to_owned() };
    assert_error(
        unary::<AuthenticateResponse>(&conn, "Auth/Authenticate", &request).await,
        Code::FailedPrecondition,
        "etcdserver: authentication is not enabled",
    );
    server.stop();
}
