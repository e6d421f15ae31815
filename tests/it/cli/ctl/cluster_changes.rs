//! `ekctl` commands on clusters that are changing or unhealthy.

use std::io::Read;
use std::path::Path;
use std::process::Stdio;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::*;
use etcdkit::pb::mvccpb::KeyValue;
use prost::Message;
use rustix::process::Signal;

use super::harness::{call, call_in, ranged, unexpected};
use crate::cli::ctl::harness::command_as;
use crate::support::fake_server::{Exchange, FakeServer, rejected_watch};
use crate::support::process::{send_signal, until};
use crate::support::responses::header;
use crate::support::sweep;

/// Starts a mirror source with `keys` keys. `size` gives the length of each value. The server
/// cancels every watch.
async fn mirror_source(keys: usize, size: fn(usize) -> usize) -> FakeServer {
    FakeServer::start(move |mut exchange: Exchange| async move {
        match exchange.path.as_str() {
            "/etcdserverpb.KV/Range" => {
                let request: RangeRequest = exchange.message().await.unwrap();
                let mut answer = ranged(&request, keys);
                for (at, kv) in answer.kvs.iter_mut().enumerate() {
                    kv.value = vec![b'v'; size(at)].into();
                }
                if request.count_only {
                    answer.kvs.clear();
                }
                exchange.answer(&answer).await;
            }
            "/etcdserverpb.Watch/Watch" => {
                exchange.message::<WatchRequest>().await.unwrap();
                let answer = rejected_watch("the end of the test");
                exchange.send(&answer);
                std::future::pending::<()>().await;
            }
            _ => unexpected(exchange).await,
        }
    })
    .await
}

/// At most 75 of these 20 KB values fit in a transaction.
#[tokio::test(flavor = "multi_thread")]
async fn mirror_batches_fit_the_request_size_limit() {
    const KEYS: usize = 200;
    // One value nearly fills a request by itself.
    let source = mirror_source(KEYS, |at| if at == 100 { 1_500_000 } else { 20_000 }).await;
    let received = Arc::new(AtomicUsize::new(0));
    let count = received.clone();
    let destination = FakeServer::start(move |mut exchange: Exchange| async move {
        let bytes = exchange.raw_message().await.unwrap();
        if bytes.len() > 1_572_864 {
            return exchange.reject(3, "etcdserver: request is too large").await;
        }
        if exchange.path.ends_with("/Put") {
            count.fetch_add(1, Ordering::SeqCst);
            return exchange.answer(&PutResponse::default()).await;
        }
        let txn = TxnRequest::decode(&bytes[..]).unwrap();
        assert!(txn.success.iter().all(|op| matches!(op.request, Some(Request::RequestPut(_)))));
        count.fetch_add(txn.success.len(), Ordering::SeqCst);
        exchange.answer(&TxnResponse { succeeded: true, ..Default::default() }).await;
    })
    .await;
    let done = call("ekctl", &source, &["make-mirror", &destination.endpoint()], "").await;
    assert!(done.stderr.contains("the end of the test"), "{done:?}");
    assert_eq!(received.load(Ordering::SeqCst), KEYS);
    assert!(
        destination.count("/Txn") >= 3 && destination.count("/Txn") < 10,
        "{}",
        destination.count("/Txn")
    );
}

/// `--rev` would skip the rest of the copy, so no hint may lead to it.
#[tokio::test(flavor = "multi_thread")]
async fn compaction_during_the_initial_copy_asks_for_a_new_copy() {
    let source = FakeServer::start(|mut exchange: Exchange| async move {
        let request: RangeRequest = exchange.message().await.unwrap();
        if request.key.starts_with(b"last") {
            let compacted = "etcdserver: mvcc: required revision has been compacted";
            return exchange.reject(11, compacted).await;
        }
        let kvs = vec![KeyValue { key: "last".into(), ..Default::default() }];
        let page = RangeResponse { header: header(4), kvs, more: true, count: 2 };
        exchange.answer(&page).await;
    })
    .await;
    let destination = FakeServer::start(|mut exchange: Exchange| async move {
        exchange.message::<PutRequest>().await.unwrap();
        exchange.answer(&PutResponse::default()).await;
    })
    .await;
    let done = call("ekctl", &source, &["make-mirror", &destination.endpoint()], "").await;
    let hints = Vec::from_iter(done.stderr.lines().filter(|line| line.starts_with("hint:")));
    let expected = "hint: the initial copy is incomplete; run the mirror without --rev";
    assert!(matches!(hints[..], [only] if only.starts_with(expected)), "{done:?}");
}

/// The destinations have a low `--max-txn-ops` or `--max-request-bytes`. The last one cannot accept
/// a single value.
#[tokio::test(flavor = "multi_thread")]
async fn mirror_adapts_to_lower_destination_limits() {
    const KEYS: usize = 300;
    for (ops, bytes, refusal) in [
        (10, usize::MAX, ""),
        (128, 100_000, "grpc: received message larger than max (1000179 vs. 100000)"),
        (128, 100_000, "etcdserver: request is too large"),
        (128, 9_999, "etcdserver: request is too large"),
    ] {
        let source = mirror_source(KEYS, |_| 10_000).await;
        let received = Arc::new(Mutex::new(Vec::new()));
        let seen = received.clone();
        let destination = FakeServer::start(move |mut exchange: Exchange| async move {
            let message = exchange.raw_message().await.unwrap();
            if message.len() > bytes {
                return exchange.reject(8, refusal).await;
            }
            if exchange.path.ends_with("/Put") {
                seen.lock().unwrap().push(PutRequest::decode(&message[..]).unwrap().key);
                return exchange.answer(&PutResponse::default()).await;
            }
            let txn = TxnRequest::decode(&message[..]).unwrap();
            if txn.success.len() > ops {
                let text = "etcdserver: too many operations in txn request";
                return exchange.reject(3, text).await;
            }
            seen.lock().unwrap().extend(txn.success.into_iter().map(|op| match op.request {
                Some(Request::RequestPut(put)) => put.key,
                other => panic!("{other:?}"),
            }));
            exchange.answer(&TxnResponse { succeeded: true, ..Default::default() }).await;
        })
        .await;
        let done = call("ekctl", &source, &["make-mirror", &destination.endpoint()], "").await;
        let received = received.lock().unwrap();
        if bytes < 10_000 {
            let hint = "hint: key \"k00000\" has a value of 10000 bytes; raise the destination's";
            assert!(done.stderr.contains(hint) && received.is_empty(), "{done:?}");
            continue;
        }
        assert!(done.stderr.contains("the end of the test"), "{done:?}");
        assert!(received.len() == KEYS && received.is_sorted(), "{} keys", received.len());
        // A rejected batch size is not tried again.
        let max_txns = if ops < 128 { 70 } else { 100 };
        assert!(destination.count("/Txn") <= max_txns, "{}", destination.count("/Txn"));
    }
}

/// One of the two members is a revision behind.
#[tokio::test(flavor = "multi_thread")]
async fn serializable_range_is_read_from_one_member() {
    let member = |revision: i64| {
        FakeServer::start(move |mut exchange: Exchange| async move {
            match exchange.path.as_str() {
                "/etcdserverpb.KV/Range" => {
                    let request: RangeRequest = exchange.message().await.unwrap();
                    if request.revision > revision {
                        let text = "etcdserver: mvcc: required revision is a future revision";
                        return exchange.reject(11, text).await;
                    }
                    let answer =
                        RangeResponse { header: header(revision), ..ranged(&request, 2500) };
                    exchange.answer(&answer).await;
                }
                // Reject RangeStream, as a learner does.
                _ => exchange.reject(9, "etcdserver: rpc not supported for learner").await,
            }
        })
    };
    let (one, two) = (member(8).await, member(9).await);
    let both = format!("--endpoints={},{}", one.address, two.address);
    for _ in 0..4 {
        let args = ["get", "k", "--prefix", "--consistency=s", "--keys-only", &both];
        let got = call_in("ekctl", &one, &args, "", Some(Path::new("/nonexistent"))).await;
        assert_eq!((got.code, got.stderr.as_str()), (0, ""));
        assert_eq!(got.stdout.matches('k').count(), 2500);
    }
}

/// How the scripted server responds to RangeStream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Streamed {
    /// The result fits in one chunk.
    Small,
    /// The result has several chunks, and completes before the revision probe.
    Soon,
    /// The revision probe completes first, so the client restarts the stream at that revision.
    Long,
    /// The first stream breaks. The stream at the probed revision breaks after this many more keys.
    Breaks(usize),
    Refused,
}

#[tokio::test(flavor = "multi_thread")]
async fn streamed_range_equals_a_single_read_even_after_a_restart() {
    const TOTAL: usize = 2500;
    for (streamed, streams, ranges) in [
        // The client may cancel its revision probe before sending it.
        (Streamed::Small, 1, 0..=1),
        (Streamed::Soon, 1, 1..=1),
        (Streamed::Long, 2, 1..=1),
        (Streamed::Breaks(0), 2, 3..=3),
        (Streamed::Breaks(700), 2, 3..=3),
        (Streamed::Refused, 1, 2..=3),
    ] {
        let whole_is_sent = Arc::new(tokio::sync::Notify::new());
        let fake = FakeServer::start(move |mut exchange: Exchange| async move {
            let request: RangeRequest = exchange.message().await.unwrap();
            let whole = ranged(&request, TOTAL);
            if exchange.path.ends_with("/Range") {
                let needless =
                    matches!(streamed, Streamed::Small | Streamed::Soon | Streamed::Refused);
                if request.range_end.is_empty() && needless {
                    // The client must not wait for the probe.
                    whole_is_sent.notify_one();
                    return std::future::pending().await;
                }
                return exchange.answer(&whole).await;
            }
            if streamed == Streamed::Refused {
                return unexpected(exchange).await;
            }
            assert_eq!((&request.key[..], request.limit), (&b"k"[..], 0));
            let piece = |kvs: &[KeyValue], last: bool| {
                let kvs = kvs.to_vec();
                let count = if last { whole.count } else { 0 };
                let header = whole.header.filter(|_| last);
                let piece = RangeResponse { header, kvs, count, more: false };
                RangeStreamResponse { range_response: Some(piece) }
            };
            if streamed == Streamed::Small {
                exchange.send(&piece(&whole.kvs, true));
                return exchange.end(0, "");
            }
            let (first, rest) = whole.kvs.split_at(10);
            exchange.send(&piece(first, false));
            match (streamed, request.revision) {
                (Streamed::Soon, 0) => whole_is_sent.notified().await,
                (Streamed::Long, 0) => return std::future::pending().await,
                (Streamed::Breaks(_), 0) => return exchange.end(14, "transport is closing"),
                (_, revision) => assert_eq!(revision, 9, "{streamed:?}"),
            }
            let (kvs, last) = match streamed {
                Streamed::Breaks(at) => (&rest[..at], false),
                _ => (rest, true),
            };
            exchange.send(&piece(kvs, last));
            exchange.end(if last { 0 } else { 14 }, "transport is closing");
        })
        .await;
        for (nth, format) in (1..).zip(sweep::last_or_all(["fields", "json", "simple"])) {
            let args = ["get", "k", "--prefix", "-w", format];
            let got = call("ekctl", &fake, &args, "").await;
            assert_eq!((got.code, got.stderr.as_str()), (0, ""), "{streamed:?}");
            assert_eq!(fake.count("/RangeStream"), nth * streams, "{streamed:?}");
            // Subtract the `--no-paging` read of each earlier round.
            let reads = fake.count("/Range") + 1 - nth;
            assert!((ranges.start() * nth..=ranges.end() * nth).contains(&reads), "{streamed:?}");
            let at_once = call("ekctl", &fake, &[&args[..], &["--no-paging"]].concat(), "").await;
            assert!(got == at_once, "{streamed:?} {format}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn compaction_between_pages_is_reported() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        match exchange.path.as_str() {
            "/etcdserverpb.KV/Range" => {
                let request: RangeRequest = exchange.message().await.unwrap();
                if request.revision > 0 {
                    let text = "etcdserver: mvcc: required revision has been compacted";
                    return exchange.reject(11, text).await;
                }
                exchange.answer(&ranged(&request, 2500)).await;
            }
            _ => unexpected(exchange).await,
        }
    })
    .await;
    let got = call("ekctl", &fake, &["get", "k", "--prefix", "--keys-only"], "").await;
    assert_eq!(got.code, 1);
    assert!(got.stderr.contains("revision 9") && got.stderr.contains("--no-paging"), "{got:?}");
}

/// The member disconnects after one page, denies access after one page, or denies access at once.
#[tokio::test(flavor = "multi_thread")]
async fn interrupted_range_reports_last_key() {
    for (pages, code, text) in [
        (1, 14, "transport is closing"),
        (1, 7, "etcdserver: permission denied"),
        (0, 7, "etcdserver: permission denied"),
    ] {
        let fake = FakeServer::start(move |mut exchange: Exchange| async move {
            // The client may cancel a prefetch.
            let Some(request) = exchange.message::<RangeRequest>().await else { return };
            if pages == 0 || request.revision > 0 {
                return exchange.reject(code, text).await;
            }
            exchange.answer(&ranged(&request, 2500)).await;
        })
        .await;
        // Only the disconnection is retried until the timeout.
        let timeout = if code == 14 { "--command-timeout=3s" } else { "--command-timeout=30s" };
        let args = ["get", "k", "--prefix", "--page-size=700", timeout];
        let got = call("ekctl", &fake, &args, "").await;
        assert_eq!(got.code, 1);
        let hint = "hint: the output is incomplete; to continue, read from key \"k00699\\x00\" with --rev 9\n";
        assert!(got.stderr.contains(text), "{got:?}");
        assert_eq!(got.stderr.ends_with(hint), pages > 0, "{got:?}");
    }
}

/// A TLS server does this to a plaintext client. In compatibility mode, a call waits for the
/// server's first frame, so only one attempt is logged.
#[tokio::test(flavor = "multi_thread")]
async fn server_that_closes_connections_is_logged_as_one_attempt() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoints = format!("--endpoints={}", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for socket in listener.incoming() {
            // Closing a socket with unread bytes would send a reset, so close only the write half.
            let mut socket = socket.unwrap();
            let _ = socket.shutdown(std::net::Shutdown::Write);
            let _ = socket.read_to_end(&mut Vec::new());
        }
    });
    let run = |name: &'static str, args: &'static [&'static str]| {
        let mut command = command_as(name);
        command.args(args).arg(&endpoints).arg("--command-timeout=700ms");
        tokio::task::spawn_blocking(move || command.output().unwrap())
    };
    for args in [&["get", "k"][..], &["member", "list"], &["put", "k", "v"]] {
        let stderr = String::from_utf8(run("etcdctl", args).await.unwrap().stderr).unwrap();
        assert_eq!(stderr.matches("\"attempt\":").count(), 1, "{stderr}");
        assert!(stderr.contains("\"attempt\":0"), "{stderr}");
    }
    let ours = String::from_utf8(run("ekctl", &["get", "k"]).await.unwrap().stderr).unwrap();
    assert!(ours.contains("the server closed it"), "{ours}");
}

/// Go programs also ignore these signals.
#[tokio::test(flavor = "multi_thread")]
async fn unused_signals_are_ignored() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        if exchange.path.ends_with("/Range") {
            return exchange.answer(&RangeResponse::default()).await;
        }
        exchange.message::<WatchRequest>().await.unwrap();
        exchange.send(&WatchResponse { created: true, ..Default::default() });
        std::future::pending::<()>().await;
    })
    .await;
    let mut command = command_as("ekctl");
    command.args(["watch", "k", &format!("--endpoints={}", fake.address)]);
    let mut child = command.spawn().unwrap();
    until("the watch starts", async || fake.count("/Watch") > 0).await;
    let unused = [
        Signal::USR1,
        Signal::USR2,
        Signal::ALARM,
        Signal::VTALARM,
        Signal::PROF,
        Signal::XCPU,
        Signal::XFSZ,
    ];
    for signal in unused {
        send_signal(&child, signal);
    }
    send_signal(&child, Signal::TERM);
    let status = tokio::task::spawn_blocking(move || child.wait().unwrap()).await.unwrap();
    use std::os::unix::process::ExitStatusExt;
    assert!(status.signal() == Some(15) || status.code() == Some(143), "{status}");
}

#[tokio::test(flavor = "multi_thread")]
async fn lock_honors_its_timeout_while_the_lease_grant_hangs() {
    let ttl = Arc::new(Mutex::new(Vec::new()));
    let seen = ttl.clone();
    let fake = FakeServer::start(move |mut exchange: Exchange| async move {
        match exchange.path.as_str() {
            "/etcdserverpb.Lease/LeaseGrant" => {
                let request: LeaseGrantRequest = exchange.message().await.unwrap();
                seen.lock().unwrap().push(request.ttl);
                std::future::pending::<()>().await;
            }
            "/etcdserverpb.KV/Range" => exchange.answer(&RangeResponse::default()).await,
            _ => unexpected(exchange).await,
        }
    })
    .await;
    let got = call("ekctl", &fake, &["lock", "l", "--wait=1s"], "").await;
    assert_eq!((got.code, got.stdout.as_str()), (1, ""), "{got:?}");
    assert!(got.stderr.starts_with("Error: not locked within 1s: timed out after"), "{got:?}");
    // Without `--wait`, the command timeout applies. A TTL of 0 selects clientv3's default.
    let args = ["lock", "l", "--ttl=0", "--command-timeout=1s"];
    let got = call("ekctl", &fake, &args, "").await;
    assert_eq!((got.code, got.stderr.contains("outcome unknown")), (1, false), "{got:?}");
    assert!(got.stderr.contains("it may have been applied"), "{got:?}");
    let args = ["elect", "e", "v", "--command-timeout=1s"];
    assert_eq!(call("ekctl", &fake, &args, "").await.code, 1);
    until("three grants arrive", async || ttl.lock().unwrap().len() >= 3).await;
    assert_eq!(*ttl.lock().unwrap(), [10, 60, 60]);
}

/// The server never responds to the unlock.
#[tokio::test(flavor = "multi_thread")]
async fn second_interrupt_ends_a_lock_immediately() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        match exchange.path.as_str() {
            "/etcdserverpb.Lease/LeaseGrant" => {
                let request: LeaseGrantRequest = exchange.message().await.unwrap();
                let (id, ttl) = (request.id, request.ttl);
                exchange.answer(&LeaseGrantResponse { id, ttl, ..Default::default() }).await;
            }
            "/etcdserverpb.KV/Txn" => {
                let put = response_op::Response::ResponsePut(PutResponse::default());
                let none = response_op::Response::ResponseRange(RangeResponse::default());
                let responses =
                    [put, none].map(|response| ResponseOp { response: Some(response) }).into();
                let answer = TxnResponse { header: header(5), succeeded: true, responses };
                exchange.answer(&answer).await;
            }
            "/etcdserverpb.KV/Range" => {
                let request: RangeRequest = exchange.message().await.unwrap();
                // With another create revision, the lock would count as lost.
                let own = KeyValue { key: request.key, create_revision: 5, ..Default::default() };
                let kvs = vec![own];
                exchange
                    .answer(&RangeResponse { header: header(5), kvs, ..Default::default() })
                    .await;
            }
            _ => std::future::pending().await,
        }
    })
    .await;
    for name in ["ekctl", "etcdctl"] {
        let mut command = command_as(name);
        let endpoints = format!("--endpoints={}", fake.address);
        command.args(["lock", "l", "--ttl=600", &endpoints]).stderr(Stdio::null());
        let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
        let mut out = child.stdout.take().unwrap();
        let out = tokio::task::spawn_blocking(move || out.read(&mut [0; 64]).map(|_| out));
        let _out = out.await.unwrap().unwrap();
        let before = fake.count("DeleteRange");
        send_signal(&child, Signal::INT);
        until("the unlock starts", async || fake.count("DeleteRange") > before).await;
        send_signal(&child, Signal::INT);
        let status = tokio::task::spawn_blocking(move || child.wait().unwrap()).await.unwrap();
        assert_eq!(status.code(), Some(130), "{name}");
    }
}

/// The cluster keeps applying entries, so no two members ever report the same index.
#[tokio::test(flavor = "multi_thread")]
async fn defrag_covers_busy_voters_and_skips_a_learner() {
    let applied = Arc::new(AtomicUsize::new(0));
    let member = |id: u64, is_learner: bool| {
        let applied = applied.clone();
        FakeServer::start(move |exchange: Exchange| async move {
            match exchange.path.as_str() {
                "/etcdserverpb.Maintenance/Status" => {
                    // Each Status call finds the cluster 80 entries further.
                    let index = applied.fetch_add(80, Ordering::SeqCst) as u64;
                    let header =
                        Some(ResponseHeader { cluster_id: 1, member_id: id, ..Default::default() });
                    let answer = StatusResponse {
                        header,
                        leader: 1,
                        raft_applied_index: index,
                        is_learner,
                        ..Default::default()
                    };
                    exchange.answer(&answer).await;
                }
                "/etcdserverpb.KV/Range" => {
                    let header =
                        Some(ResponseHeader { cluster_id: 1, member_id: id, ..Default::default() });
                    exchange.answer(&RangeResponse { header, ..Default::default() }).await;
                }
                "/etcdserverpb.Maintenance/Defragment" => {
                    assert!(!is_learner);
                    exchange.answer(&DefragmentResponse::default()).await;
                }
                _ => unexpected(exchange).await,
            }
        })
    };
    let (one, two, three) = (member(1, false).await, member(2, false).await, member(3, true).await);
    let urls = [&one, &two, &three].map(|fake| format!("http://{}", fake.address));
    let list = MemberListResponse {
        header: header(1),
        members: urls
            .iter()
            .zip(1..)
            .map(|(url, id)| Member { id, client_ur_ls: vec![url.clone()], ..Default::default() })
            .collect(),
    };
    let asked =
        FakeServer::start(move |exchange: Exchange| async move { exchange.answer(&list).await })
            .await;
    let got = call("ekctl", &asked, &["defrag", "--cluster"], "").await;
    assert_eq!(got.code, 0, "{got:?}");
    assert!(got.stderr.contains(&format!("{}: a learner", urls[2])), "{got:?}");
    let counts = [&one, &two, &three].map(|fake| fake.count("Defragment"));
    assert_eq!(counts, [1, 1, 0]);
}

/// The member rejects its first three reads or logins, as it does until it applies its promotion.
#[tokio::test(flavor = "multi_thread")]
async fn health_check_waits_for_a_promoted_member() {
    let cases = [
        ("--wait-for-ready", false, 0),
        ("--wait-for-ready --user=root:pw", false, 0),
        ("--wait-for-ready", true, 1),
        ("--wait-for-ready=false", false, 1),
    ];
    for (flags, is_learner, code) in cases {
        let calls = Arc::new(AtomicUsize::new(0));
        let member = FakeServer::start(move |exchange: Exchange| {
            let method = exchange.path.rsplit('/').next().unwrap().to_owned();
            let rejects = matches!(method.as_str(), "Range" | "Authenticate")
                && calls.fetch_add(1, Ordering::SeqCst) < 3;
            async move {
                match method.as_str() {
                    _ if rejects => {
                        exchange.reject(9, "etcdserver: rpc not supported for learner").await;
                    }
                    // Every reply has its header in the first field.
                    _ => exchange.answer(&PutResponse { header: header(1), prev_kv: None }).await,
                }
            }
        })
        .await;
        let client_ur_ls = vec![format!("http://{}", member.address)];
        let listed = Member { id: 2, client_ur_ls, is_learner, ..Default::default() };
        let list = MemberListResponse { header: header(1), members: vec![listed] };
        let asked = FakeServer::start(move |exchange: Exchange| {
            let list = list.clone();
            async move {
                if exchange.path.ends_with("/MemberList") {
                    return exchange.answer(&list).await;
                }
                let header = header(1).map(|header| ResponseHeader { member_id: 1, ..header });
                exchange.answer(&PutResponse { header, prev_kv: None }).await;
            }
        })
        .await;
        let line = format!("endpoint health --cluster --command-timeout=1m {flags}");
        let got = call("ekctl", &asked, &Vec::from_iter(line.split(' ')), "").await;
        let rejected = got.stderr.contains("not supported for learner");
        assert_eq!((got.code, rejected), (code, code == 1), "{flags}: {got:?}");
    }
}
