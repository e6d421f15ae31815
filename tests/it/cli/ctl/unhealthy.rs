//! Tests against members that have no leader, run an older version or force retries.

use std::path::Path;
use std::sync::Arc;

use etcdkit::pb::etcdserverpb::*;
use etcdkit::pb::mvccpb::KeyValue;
use futures_util::future::join_all;
use tokio::sync::Semaphore;

use super::harness::{call, call_in, command_as, outcome, ranged, unexpected};
use crate::support::fake_server::{Exchange, FakeServer, refusing_endpoint, rejected_watch};
use crate::support::responses::header;

const NO_LEADER: &str = "hint: the member is cut off, or most members are down; list every member in --endpoints, run `ekctl doctor`, or read possibly stale data with `ekctl get --consistency s`\n";

/// Runs a command as `etcdctl`. Returns stderr with its log lines, and the exit code.
async fn logged(fake: &FakeServer, line: &str) -> (String, i32) {
    let line = line.replace("EP", &fake.endpoint());
    let work = move || command_as("etcdctl").args(line.split(' ')).output().unwrap();
    let output = tokio::task::spawn_blocking(work).await.unwrap();
    (String::from_utf8(output.stderr).unwrap(), output.status.code().unwrap())
}

/// clientv3 waits until the peer has sent something, and logs only the end of that wait.
#[tokio::test(flavor = "multi_thread")]
async fn silent_peer_is_logged_as_one_attempt() {
    let mute = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoint = format!("--endpoints={}", mute.local_addr().unwrap());
    let mut command = command_as("etcdctl");
    command.args(["get", "k", "--command-timeout=1s", &endpoint]);
    let output = tokio::task::spawn_blocking(move || command.output().unwrap()).await.unwrap();
    let stderr = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.status.code(), Some(1), "{stderr}");
    assert_eq!(stderr.matches("retrying of unary invoker failed").count(), 1, "{stderr}");
    assert!(stderr.contains("\"attempt\":0"), "{stderr}");
    assert!(stderr.contains("while waiting for connections to become ready"), "{stderr}");
}

/// Starts a member without a leader, which answers only Status calls.
async fn leaderless() -> FakeServer {
    FakeServer::start(|mut exchange: Exchange| async move {
        if exchange.path.ends_with("/Status") {
            return exchange
                .answer(&StatusResponse { header: header(3), ..Default::default() })
                .await;
        }
        exchange.drain().await;
        std::future::pending::<()>().await;
    })
    .await
}

/// Like [`leaderless`], but a Status call releases the calls that have no deadline. Any client's
/// Status call does, so only one command may use this member.
async fn leaderless_until_asked() -> FakeServer {
    let asked = Arc::new(Semaphore::new(0));
    FakeServer::start(move |mut exchange: Exchange| async move {
        match exchange.path.rsplit('/').next().unwrap() {
            "Status" => {
                exchange.answer(&StatusResponse { header: header(3), ..Default::default() }).await;
                asked.add_permits(1);
            }
            "Watch" => {
                exchange.message::<WatchRequest>().await.unwrap();
                asked.acquire().await.unwrap().forget();
                exchange.send(&refusal("it is over"));
                std::future::pending::<()>().await;
            }
            // A watch reads the current revision before it starts.
            "Range" if exchange.header("grpc-timeout").is_none() => {
                asked.acquire().await.unwrap().forget();
                exchange.answer(&RangeResponse { header: header(3), ..Default::default() }).await;
                asked.add_permits(1);
            }
            "Put" if exchange.header("grpc-timeout").is_none() => {
                asked.acquire().await.unwrap().forget();
                exchange.answer(&PutResponse { header: header(3), prev_kv: None }).await;
            }
            _ => {
                exchange.drain().await;
                std::future::pending::<()>().await;
            }
        }
    })
    .await
}

fn refusal(reason: &str) -> WatchResponse {
    WatchResponse { header: header(3), ..rejected_watch(reason) }
}

#[tokio::test(flavor = "multi_thread")]
async fn timeout_names_the_member_without_a_leader() {
    let fake = leaderless().await;
    let expected = format!("{} has no leader: timed out after", fake.endpoint());
    let lines = ["get k", "get k --stream", "get k --prefix", "user list", "history k", "put k v"];
    join_all(lines.map(async |line| {
        let args: Vec<_> = line.split(' ').chain(["--command-timeout=2s"]).collect();
        let got = call("ekctl", &fake, &args, "").await;
        assert_eq!(got.code, 1, "{line}: {got:?}");
        assert!(
            got.stderr.starts_with(&format!("Error: {expected}"))
                && got.stderr.contains("ekctl doctor"),
            "{got:?}"
        );
        // The error for a write has a different ending, because its outcome is unknown.
        assert_eq!(got.stderr.ends_with(NO_LEADER), line != "put k v", "{got:?}");
    }))
    .await;
    let compat = call("etcdctl", &fake, &["get", "k", "--command-timeout=200ms"], "").await;
    assert_eq!(compat, outcome("", "Error: context deadline exceeded\n", 1));
    let health = call("ekctl", &fake, &["endpoint", "health", "--command-timeout=1s"], "").await;
    assert!(health.code == 1 && health.stderr.contains(&expected), "{health:?}");
    // A command that keeps retrying prints a note. The server only responds after its Status call.
    let fake = leaderless_until_asked().await;
    let watch = call("ekctl", &fake, &["watch", "k", "--command-timeout=1s"], "").await;
    let note = format!(
        "note: no reachable member has a leader; the watch keeps retrying ({}: it has no leader)\n",
        fake.endpoint()
    );
    assert!(watch.stderr.starts_with(&note), "{watch:?}");
    let fake = leaderless_until_asked().await;
    let args = ["bench", "put", "--total=1", "--command-timeout=1s"];
    let bench = call("ekctl", &fake, &args, "").await;
    let note = format!(
        "note: no request has succeeded after 1s ({}: it has no leader)\n",
        fake.endpoint()
    );
    assert_eq!((bench.stderr, bench.code), (note, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn lock_timeout_is_a_conflict_only_if_a_holder_is_known() {
    let fake = leaderless().await;
    let got = call("ekctl", &fake, &["lock", "a", "--wait=1s"], "").await;
    assert_eq!((got.code, got.stdout.as_str()), (1, ""), "{got:?}");
    let cause = format!("{} has no leader: timed out after", fake.endpoint());
    assert!(got.stderr.starts_with(&format!("Error: not locked within 1s: {cause}")), "{got:?}");
    assert_eq!(fake.count("Range"), 0, "no member can name the holder");
    // The lock request is queued. If `answers` is false, the member then loses its leader.
    for (answers, code, part) in [(true, 7, "held by lease 5"), (false, 1, "timed out after")] {
        let fake = FakeServer::start(move |mut exchange: Exchange| async move {
            match exchange.path.rsplit('/').next().unwrap() {
                "LeaseGrant" => {
                    let LeaseGrantRequest { id, ttl } = exchange.message().await.unwrap();
                    let answer =
                        LeaseGrantResponse { header: header(9), id, ttl, error: String::new() };
                    exchange.answer(&answer).await;
                }
                "Txn" => {
                    let held = KeyValue {
                        key: "a/5".into(),
                        create_revision: 2,
                        lease: 5,
                        ..Default::default()
                    };
                    let range =
                        RangeResponse { header: header(9), kvs: vec![held], more: false, count: 1 };
                    let own = ResponseOp {
                        response: Some(response_op::Response::ResponsePut(PutResponse::default())),
                    };
                    let others =
                        ResponseOp { response: Some(response_op::Response::ResponseRange(range)) };
                    let answer = TxnResponse {
                        header: header(9),
                        succeeded: true,
                        responses: vec![own, others],
                    };
                    exchange.answer(&answer).await;
                }
                "Range" if answers => {
                    let held = KeyValue {
                        key: "a/5".into(),
                        create_revision: 2,
                        lease: 5,
                        ..Default::default()
                    };
                    let kvs = vec![held];
                    exchange
                        .answer(&RangeResponse { header: header(9), kvs, more: false, count: 1 })
                        .await;
                }
                "DeleteRange" if answers => {
                    exchange
                        .answer(&DeleteRangeResponse { header: header(9), ..Default::default() })
                        .await;
                }
                "LeaseRevoke" if answers => {
                    exchange.answer(&LeaseRevokeResponse { header: header(9) }).await;
                }
                _ => {
                    exchange.drain().await;
                    std::future::pending::<()>().await;
                }
            }
        })
        .await;
        let got = call("ekctl", &fake, &["lock", "a", "--wait=1s", "--ttl=600"], "").await;
        assert!(got.code == code && got.stderr.contains(part), "{got:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn move_leader_finds_the_leader_despite_dead_endpoints() {
    let member = |id: u64, leader: u64| {
        FakeServer::start(move |exchange: Exchange| async move {
            let header = Some(ResponseHeader { member_id: id, ..Default::default() });
            match exchange.path.rsplit('/').next().unwrap() {
                "Status" => {
                    exchange.answer(&StatusResponse { header, leader, ..Default::default() }).await;
                }
                "MoveLeader" if id == leader => {
                    exchange.answer(&MoveLeaderResponse { header }).await;
                }
                _ => unexpected(exchange).await,
            }
        })
    };
    let (follower, leader) = (member(2, 3).await, member(3, 3).await);
    let dead = refusing_endpoint();
    let nowhere = Some(Path::new("/nonexistent"));
    let all = format!("--endpoints={dead},{},{}", follower.endpoint(), leader.endpoint());
    let moved = call_in("ekctl", &leader, &["move-leader", "2", &all], "", nowhere).await;
    assert_eq!(moved, outcome("Leadership transferred from 3 to 2\n", "", 0));
    let quick = "--command-timeout=300ms";
    let compat = call_in("etcdctl", &leader, &["move-leader", "2", &all, quick], "", nowhere).await;
    assert_eq!(compat, outcome("", "Error: context deadline exceeded\n", 1));
    for (list, text, code) in [
        (
            format!("{dead},{}", follower.endpoint()),
            format!("none of the reachable endpoints is the leader ({dead}: connection refused)"),
            1,
        ),
        (
            follower.endpoint(),
            format!("no leader endpoint given at [{}]", follower.endpoint()),
            128,
        ),
    ] {
        let list = format!("--endpoints={list}");
        let got = call_in("ekctl", &leader, &["move-leader", "2", &list], "", nowhere).await;
        assert_eq!(got, outcome("", &format!("Error: {text}\n"), code));
    }
    let alone = member(2, 0).await;
    let got = call("ekctl", &alone, &["move-leader", "2"], "").await;
    let text = format!("Error: there is no leader at [{}]\n{NO_LEADER}", alone.endpoint());
    assert_eq!(got, outcome("", &text, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn older_server_gets_a_fallback_or_an_upgrade_hint() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        let (service, method) = exchange.path[1..].split_once('/').unwrap();
        if method == "Range" {
            let Some(request) = exchange.message::<RangeRequest>().await else { return };
            return exchange.answer(&ranged(&request, 3)).await;
        }
        let text = format!("unknown method {method} for service {service}");
        exchange.reject(12, &text).await;
    })
    .await;
    let note = "note: --stream needs etcd 3.7 or later, key order and no revision filter; \
        using ordinary requests instead\n";
    let args = ["get", "k", "--prefix", "--keys-only", "--stream"];
    assert_eq!(
        call("ekctl", &fake, &args, "").await,
        outcome("k00000\nv\nk00001\nv\nk00002\nv\n", note, 0)
    );
    let one =
        call("ekctl", &fake, &["get", "k00001", "k00002", "--stream", "--order=DESCEND"], "").await;
    assert_eq!((one.stderr.as_str(), one.code), (note, 0));
    let compat = call("etcdctl", &fake, &args, "").await;
    assert_eq!((compat.stdout.as_str(), compat.code), ("", 1));
    for line in ["auth status", "downgrade validate 3.5"] {
        let args: Vec<_> = line.split(' ').collect();
        let got = call("ekctl", &fake, &args, "").await;
        let hint = "hint: this needs etcd 3.5 or later; upgrade the server, or bypass any proxy\n";
        assert!(got.code == 1 && got.stderr.ends_with(hint), "{got:?}");
        assert!(!call("etcdctl", &fake, &args, "").await.stderr.contains("hint"));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_attempt_is_logged_with_its_number() {
    let fake = FakeServer::numbered(|n, exchange| async move {
        match n {
            0 | 1 | 3 => exchange.reject(14, "etcdserver: request timed out").await,
            2 => exchange.answer(&RangeResponse { header: header(3), ..Default::default() }).await,
            _ => exchange.reject(7, "etcdserver: permission denied").await,
        }
    })
    .await;
    let numbers = |stderr: &str| -> Vec<(u64, String)> {
        let lines = stderr.lines().filter(|line| line.starts_with('{'));
        let read = lines.map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
        read.map(|line| {
            assert_eq!(line["msg"], "retrying of unary invoker failed");
            let peer = line["peer"].as_str().unwrap();
            assert!(peer.starts_with(&format!("Peer{{Addr: '{}'", fake.endpoint())), "{peer}");
            assert!(line["method"].as_str().unwrap().starts_with("/etcdserverpb."), "{line}");
            (line["attempt"].as_u64().unwrap(), line["error"].as_str().unwrap().to_owned())
        })
        .collect()
    };
    let late = "rpc error: code = Unavailable desc = etcdserver: request timed out".to_owned();
    let denied =
        "rpc error: code = PermissionDenied desc = etcdserver: permission denied".to_owned();
    let (stderr, code) = logged(&fake, "get a --endpoints=EP").await;
    assert_eq!((numbers(&stderr), code), (vec![(0, late.clone()), (1, late.clone())], 0));
    let (stderr, code) = logged(&fake, "user list --endpoints=EP").await;
    assert_eq!((numbers(&stderr), code), (vec![(0, late), (1, denied)], 1));
    let ours = call("ekctl", &fake, &["get", "a"], "").await;
    assert_eq!(ours.stderr, format!("Error: {}: etcdserver: permission denied\n", fake.endpoint()));
}

#[tokio::test(flavor = "multi_thread")]
async fn compatibility_mode_has_the_warnings_and_url_errors_of_clientv3() {
    let fake =
        FakeServer::start(|exchange| exchange.reject(7, "etcdserver: permission denied")).await;
    let (stderr, _) = logged(&fake, "lock a --ttl=0 true --endpoints=EP").await;
    let warning = r#""logger":"etcd-client","caller":"concurrency/session.go:133","msg":"WithTTL(): TTL should be > 0, preserving current TTL","current-session-ttl":60}"#;
    assert!(stderr.lines().next().unwrap().ends_with(warning), "{stderr}");
    assert!(
        !call("ekctl", &fake, &["lock", "a", "--ttl=0", "true"], "").await.stderr.contains("TTL")
    );
    let (stderr, code) = logged(&fake, "get a --endpoints=%zz:1").await;
    let (head, tail) =
        ("Error: parse \"dns:///etcd-endpoints://0x", "/%zz:1\": invalid URL escape \"%zz\"\n");
    assert!(stderr.starts_with(head) && stderr.ends_with(tail) && code == 2, "{stderr} {code}");
}

#[tokio::test(flavor = "multi_thread")]
async fn rejected_watch_is_printed_as_clientv3_reports_it() {
    let reason = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
    let fake = FakeServer::start(move |mut exchange: Exchange| async move {
        if exchange.path.ends_with("Range") {
            return exchange.reject(7, "etcdserver: permission denied").await;
        }
        exchange.message::<WatchRequest>().await.unwrap();
        exchange.send(&refusal(reason));
        std::future::pending::<()>().await;
    })
    .await;
    let got = call("etcdctl", &fake, &["watch", "a", "-w", "json"], "").await;
    let shown = "{\"Header\":{},\"Events\":null,\"CompactRevision\":0,\"Canceled\":true,\"Created\":false,\"CancelReason\":\"\"}\n";
    assert_eq!((got.stdout.as_str(), got.code), (shown, 5), "{got:?}");
    assert!(got.stderr.contains(reason), "{got:?}");
    let got = call("etcdctl", &fake, &["watch", "a", "-w", "protobuf"], "").await;
    assert_eq!(got.stdout.as_bytes(), [0x0a, 0, 0x20, 1]);
    assert!(
        call("ekctl", &fake, &["watch", "a", "-w", "json"], "").await.stdout.contains("denied")
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn meaningless_flags_are_rejected_before_any_request() {
    let fake = FakeServer::start(unexpected).await;
    let home = tempfile::tempdir().unwrap();
    for (line, code, text) in [
        ("get h --keys-only -w raw", 128, "--keys-only cannot be used with -w raw"),
        ("del h --dry-run -w fields", 4, "`ekctl del --dry-run` supports"),
        ("member promote 1 --wait=-1s", 128, "--wait cannot be negative"),
        ("context add x --endpoints=,", 128, "--endpoints must name at least one endpoint"),
    ] {
        let args: Vec<_> = line.split(' ').collect();
        let got = call_in("ekctl", &fake, &args, "", Some(home.path())).await;
        assert!(got.code == code && got.stderr.contains(text), "{line}: {got:?}");
    }
    assert!(fake.seen.lock().unwrap().is_empty());
    let ours = |line: &'static str| {
        let (fake, home) = (&fake, home.path());
        async move {
            let args: Vec<_> = line.split(' ').collect();
            call_in("ekctl", fake, &args, "", Some(home)).await
        }
    };
    assert_eq!(ours("context add x --endpoints=a:1,,b:1").await.code, 0);
    let list = "[{\"name\":\"x\",\"current\":true,\"endpoints\":[\"a:1\",\"b:1\"]}]\n";
    assert_eq!(ours("context list -w json").await.stdout, list);
}

#[tokio::test(flavor = "multi_thread")]
async fn interrupted_snapshot_does_not_report_a_write_outcome() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        if !exchange.path.ends_with("Snapshot") {
            return unexpected(exchange).await;
        }
        exchange.drain().await;
        exchange.send(&SnapshotResponse {
            blob: vec![1; 99].into(),
            remaining_bytes: 9,
            ..Default::default()
        });
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
        exchange.kill_connection();
        std::future::pending::<()>().await;
    })
    .await;
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("s.db");
    let got = call("ekctl", &fake, &["snapshot", "save", path.to_str().unwrap()], "").await;
    assert!(got.code == 5 && got.stderr.contains("connection lost"), "{got:?}");
    assert!(!got.stderr.contains("applied"), "{got:?}");
}
