//! Tests of `ekctl lock`.

use std::sync::{Arc, Mutex};

use etcdkit::pb::etcdserverpb::response_op::Response;
use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call, outcome, unexpected};
use crate::support::fake_server::FakeServer;
use crate::support::responses::header;

/// Starts a server that grants every lock, and records the deleted keys.
async fn lock_server() -> (FakeServer, Arc<Mutex<Vec<String>>>) {
    let deleted = Arc::new(Mutex::new(Vec::new()));
    let seen = deleted.clone();
    let fake = FakeServer::start(move |mut exchange| async move {
        match exchange.path.as_str() {
            "/etcdserverpb.Lease/LeaseGrant" => {
                let request: LeaseGrantRequest = exchange.message().await.unwrap();
                let answer = LeaseGrantResponse {
                    header: header(4),
                    id: request.id,
                    ttl: request.ttl,
                    error: String::new(),
                };
                exchange.answer(&answer).await;
            }
            "/etcdserverpb.Lease/LeaseKeepAlive" => {
                while let Some(ping) = exchange.message::<LeaseKeepAliveRequest>().await {
                    exchange.send(&LeaseKeepAliveResponse {
                        header: header(4),
                        id: ping.id,
                        ttl: 10,
                    });
                }
                exchange.end(0, "");
            }
            "/etcdserverpb.Lease/LeaseRevoke" => {
                exchange.answer(&LeaseRevokeResponse { header: header(4) }).await;
            }
            "/etcdserverpb.KV/Txn" => {
                let put = Response::ResponsePut(PutResponse::default());
                let holders = Response::ResponseRange(RangeResponse::default());
                let op = |response| ResponseOp { response: Some(response) };
                let answer = TxnResponse {
                    header: header(5),
                    succeeded: true,
                    responses: vec![op(put), op(holders)],
                };
                exchange.answer(&answer).await;
            }
            "/etcdserverpb.KV/DeleteRange" => {
                let request: DeleteRangeRequest = exchange.message().await.unwrap();
                let key = String::from_utf8(request.key.to_vec()).unwrap();
                seen.lock().unwrap().push(key);
                let answer =
                    DeleteRangeResponse { header: header(6), deleted: 1, ..Default::default() };
                exchange.answer(&answer).await;
            }
            _ => unexpected(exchange).await,
        }
    })
    .await;
    (fake, deleted)
}

#[tokio::test(flavor = "multi_thread")]
async fn command_runs_under_the_lock() {
    let (fake, deleted) = lock_server().await;
    let script = "echo \"${ETCD_LOCK_KEY%%/*} $ETCD_LOCK_REV\"; exit 9";
    let args = ["lock", "l", "--", "sh", "-c", script];
    assert_eq!(
        call("etcdctl", &fake, &args, "").await,
        outcome("l 5\n", "Error: exit status 9\n", 9)
    );
    assert_eq!(deleted.lock().unwrap().len(), 1);
    assert!(deleted.lock().unwrap()[0].starts_with("l/"));
    assert!(!fake.seen.lock().unwrap().iter().any(|path| path.ends_with("LeaseRevoke")));
    // Native mode also revokes the lease.
    assert_eq!(call("ekctl", &fake, &["lock", "l", "true"], "").await, outcome("", "", 0));
    let revoked = || {
        let seen = fake.seen.lock().unwrap();
        seen.iter().filter(|path| path.ends_with("LeaseRevoke")).count()
    };
    assert_eq!(revoked(), 1);
    // After a signal, `lock` still exits with the command's status and revokes the lease.
    for status in [0, 7] {
        let script = format!("kill -TERM $PPID; sleep 0.2; exit {status}");
        let got = call("ekctl", &fake, &["lock", "l", "--", "sh", "-c", &script], "").await;
        assert_eq!(got.code, status, "{got:?}");
    }
    assert_eq!(revoked(), 3);
    // Stopping ekctl makes the signal and the command's exit arrive together.
    let script = "kill -STOP $PPID; kill -TERM $PPID; (sleep 0.05; kill -CONT $PPID) & exit 7";
    for round in 1..=8 {
        let got = call("ekctl", &fake, &["lock", "l", "--", "sh", "-c", script], "").await;
        assert_eq!((got.code, revoked()), (7, 3 + round), "{got:?}");
    }
    assert_eq!(
        call("etcdctl", &fake, &["lock", "l", "/nonexistent"], "").await,
        outcome("", "Error: fork/exec /nonexistent: no such file or directory\n", 1)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn zero_wait_tries_once() {
    let (fake, _) = lock_server().await;
    for (wait, stdout, stderr, code) in [
        ("--wait=0s", "hi\n", "", 0),
        ("--wait=-1s", "", "Error: --wait cannot be negative\n", 128),
    ] {
        let answer = call("ekctl", &fake, &["lock", wait, "l", "echo", "hi"], "").await;
        assert_eq!(answer, outcome(stdout, stderr, code), "{wait}");
    }
}
