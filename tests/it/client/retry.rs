//! Tests of load balancing, retries and error reporting against scripted servers.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use etcdkit::client::{
    Cause, Client, Code, Election, Error, Identity, Mutex, Outcome, RecipeError, Session,
};
use etcdkit::pb::etcdserverpb::*;
use futures_util::FutureExt as _;
use h2::Reason;

use crate::support::client::client_of;
use crate::support::fake_server::{Exchange, FakeServer, RawServer, refusing_endpoint, reply_ok};
use crate::support::process::until;
use crate::support::proxy::Proxy;
use crate::support::requests::get;

pub(crate) fn put(key: &str) -> PutRequest {
    PutRequest { key: key.to_owned().into(), ..Default::default() }
}

#[tokio::test]
async fn calls_are_spread_evenly_over_live_endpoints() {
    ignore_stalls();
    let mut fakes = [
        FakeServer::start(reply_ok).await,
        FakeServer::start(reply_ok).await,
        FakeServer::start(reply_ok).await,
    ];
    let endpoints: Vec<_> = fakes.iter().map(FakeServer::endpoint).collect();
    let client = client_of(&endpoints, |_| {});
    for _ in 0..100 {
        client.range(get("k")).await.unwrap();
    }
    let counts =
        |fakes: &[FakeServer]| fakes.iter().map(|fake| fake.count("Range")).collect::<Vec<_>>();
    let mut spread = counts(&fakes);
    spread.sort_unstable();
    assert_eq!(spread, [33, 33, 34]);

    fakes[1].stop().await;
    let before = counts(&fakes);
    for _ in 0..100 {
        client.range(get("k")).await.unwrap();
    }
    let after = counts(&fakes);
    assert_eq!(after[1], before[1]);
    // The first calls after the stop may still meet the dead connection.
    assert!((49..=52).contains(&(after[0] - before[0])), "{before:?} {after:?}");

    fakes[1].restart().await;
    while fakes[1].count("Range") == after[1] {
        client.range(get("k")).await.unwrap();
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

#[tokio::test]
async fn parallel_first_calls_are_spread_evenly() {
    ignore_stalls();
    let fakes = [
        FakeServer::start(reply_ok).await,
        FakeServer::start(reply_ok).await,
        FakeServer::start(reply_ok).await,
    ];
    let endpoints: Vec<_> = fakes.iter().map(FakeServer::endpoint).collect();
    let client = client_of(&endpoints, |_| {});
    let mut calls = tokio::task::JoinSet::new();
    for _ in 0..300 {
        let client = client.clone();
        calls.spawn(async move { client.range(get("k")).await.map(|_| ()) });
    }
    while let Some(result) = calls.join_next().await {
        result.unwrap().unwrap();
    }
    for fake in &fakes {
        assert_eq!(fake.count("Range"), 100);
        assert_eq!(fake.connections.load(Ordering::SeqCst), 1);
    }
}

#[tokio::test]
async fn error_names_every_unreachable_endpoint() {
    let endpoints = [refusing_endpoint(), refusing_endpoint(), "localhost".to_owned()];
    let client = client_of(&endpoints, |_| {});
    for error in
        [client.range(get("k")).await.unwrap_err(), client.put(put("k")).await.unwrap_err()]
    {
        let Error::Unreachable(failures) = &error else { panic!("{error}") };
        assert_eq!(failures.len(), 3);
        for (failure, endpoint) in failures.iter().zip(&endpoints) {
            assert_eq!(&failure.endpoint, endpoint);
        }
        assert_eq!(failures[0].cause, Cause::Refused);
        assert_eq!(failures[2].cause.to_string(), "address localhost: missing port in address");
        assert_eq!(error.outcome(), Outcome::NotApplied);
        assert_eq!(error.upstream_text(), "context deadline exceeded");
    }
}

#[tokio::test]
async fn wait_for_ready_succeeds_once_a_server_starts_or_reports_the_cause() {
    let mut fake = FakeServer::start(reply_ok).await;
    fake.stop().await;
    let client = client_of(&[fake.endpoint()], |config| config.wait_for_ready = true);
    let error = client.within(Duration::from_millis(300)).range(get("k")).await.unwrap_err();
    let Error::Deadline { failures, outcome, .. } = error else { panic!("{error}") };
    assert_eq!(failures[0].cause, Cause::Refused);
    assert_eq!(outcome, Outcome::NotApplied);
    let call = tokio::spawn(async move { client.put(put("k")).await });
    tokio::time::sleep(Duration::from_millis(50)).await;
    fake.restart().await;
    call.await.unwrap().unwrap();
    assert_eq!(fake.count("Put"), 1);
}

#[tokio::test]
async fn silent_peer_gets_no_writes_and_blocks_no_reads() {
    let (silent, good) = (RawServer::silent().await, FakeServer::start(reply_ok).await);
    let client = client_of(&[silent.endpoint(), good.endpoint()], |config| {
        config.connect_timeout = Duration::from_millis(400);
        config.patience = Duration::from_millis(50);
    });
    for _ in 0..4 {
        client.put(put("k")).await.unwrap();
        client.range(get("k")).await.unwrap();
    }
    assert_eq!((good.count("Put"), good.count("Range")), (4, 4));
    let client = client_of(&[silent.endpoint()], |config| {
        config.connect_timeout = Duration::from_millis(100);
    });
    let error = client.put(put("k")).await.unwrap_err();
    assert_eq!(error.outcome(), Outcome::NotApplied, "{error}");
    assert!(matches!(error.failures()[0].cause, Cause::Silent(_)), "{error}");
}

/// A server that is starting accepts connections before it responds on them.
#[tokio::test]
async fn waiting_calls_resume_when_a_silent_peer_responds() {
    // The client cancels a read in order to resend it. The response to it fails, so ignore that.
    let good =
        FakeServer::start(|exchange| async { drop(tokio::spawn(reply_ok(exchange)).await) }).await;
    let slow = Proxy::start(good.address).await;
    slow.hold(true);
    let client = client_of(&[slow.endpoint()], |config| {
        config.connect_timeout = Duration::from_secs(60);
        config.patience = Duration::from_millis(50);
    });
    let call = |client: Client| tokio::spawn(async move { client.range(get("k")).await });
    let first = call(client.clone());
    slow.wait_for_bytes().await;
    // The client's timer is now running on this thread, and timers fire in order. So the client
    // has marked the connection as silent when this sleep ends, however slow the machine is.
    tokio::time::sleep(Duration::from_millis(100)).await;
    let mut second = std::pin::pin!(client.range(get("k")));
    assert!(second.as_mut().now_or_never().is_none(), "the second call waits");
    slow.hold(false);
    let both = tokio::time::timeout(Duration::from_secs(30), async { tokio::join!(first, second) });
    let (first, second) = both.await.expect("the calls resume when the peer responds");
    first.unwrap().unwrap();
    second.unwrap();
    assert_eq!(good.connections.load(Ordering::SeqCst), 1);
}

#[tokio::test]
async fn unaccepted_write_goes_to_another_endpoint_once() {
    let refusing_streams = FakeServer::start(|mut exchange: Exchange| async move {
        exchange.reset(Reason::REFUSED_STREAM);
    })
    .await;
    let (away, dead) = (RawServer::going_away().await, refusing_endpoint());
    for bad in [refusing_streams.endpoint(), away.endpoint(), dead] {
        let good = FakeServer::start(reply_ok).await;
        let client = client_of(&[bad.clone(), good.endpoint()], |_| {});
        for _ in 0..4 {
            client.put(put("k")).await.unwrap();
        }
        assert_eq!(good.count("Put"), 4, "{bad}");
    }
}

#[tokio::test]
async fn write_with_an_unknown_outcome_is_not_retried() {
    for (code, text) in [
        (1, "context canceled"),
        (4, "context deadline exceeded"),
        (14, "there is no address available"),
        (14, "there is no connection available"),
        (14, "etcdserver: request timed out"),
        (2, "context deadline exceeded"),
        (14, "etcdserver: no leader"),
    ] {
        let fake = FakeServer::start(move |exchange| exchange.reject(code, text)).await;
        let client = client_of(&[fake.endpoint()], |_| {});
        let error = client.put(put("k")).await.unwrap_err();
        assert_eq!((error.outcome(), fake.count("Put")), (Outcome::Unknown, 1), "{text}");
    }
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        exchange.drain().await;
        exchange.kill_connection();
        std::future::pending::<()>().await;
    })
    .await;
    let good = FakeServer::start(reply_ok).await;
    let client = client_of(&[fake.endpoint(), good.endpoint()], |_| {});
    let mut lost = 0;
    for _ in 0..2 {
        if let Err(error) = client.put(put("k")).await {
            assert!(matches!(error, Error::Lost { .. }), "{error}");
            assert_eq!(error.outcome(), Outcome::Unknown);
            lost += 1;
        }
    }
    assert_eq!((lost, fake.count("Put"), good.count("Put")), (1, 1, 1));
    // Reads are retried on the other endpoint.
    for _ in 0..4 {
        client.range(get("k")).await.unwrap();
    }
}

#[tokio::test]
async fn read_is_retried_up_to_max_attempts() {
    let fake = FakeServer::numbered(|n, exchange| async move {
        match n {
            0..5 => exchange.reject(14, "etcdserver: leader changed").await,
            _ => exchange.answer(&RangeResponse::default()).await,
        }
    })
    .await;
    client_of(&[fake.endpoint()], |_| {}).range(get("k")).await.unwrap();
    assert_eq!(fake.count(""), 6);

    let fake =
        FakeServer::start(|exchange| exchange.reject(14, "etcdserver: leader changed")).await;
    let client = client_of(&[fake.endpoint()], |config| config.max_attempts = 7);
    let error = client.range(get("k")).await.unwrap_err();
    assert_eq!((error.code(), fake.count("Range")), (Code::Unavailable, 7));
    let serializable = RangeRequest { serializable: true, ..get("k") };
    for (code, sent) in [(13, 1), (8, 1), (2, 1), (14, 7)] {
        let fake = FakeServer::start(move |exchange| exchange.reject(code, "some words")).await;
        let client = client_of(&[fake.endpoint()], |config| config.max_attempts = 7);
        client.range(serializable.clone()).await.unwrap_err();
        assert_eq!(fake.count("Range"), sent, "code {code}");
    }
}

#[tokio::test]
async fn serializable_range_stream_can_require_a_leader() {
    let fake = FakeServer::start(|exchange: Exchange| async move {
        let count = i64::from(exchange.header("hasleader") == Some("true"));
        let range_response = Some(RangeResponse { count, ..Default::default() });
        exchange.answer(&RangeStreamResponse { range_response }).await;
    })
    .await;
    let request = RangeRequest { serializable: true, ..get("k") };
    for required in [false, true] {
        let client = client_of(&[fake.endpoint()], |_| {}).require_leader(required);
        let chunk = client.range_stream(&request).next().await.unwrap().unwrap();
        assert_eq!(chunk.range_response.unwrap().count, i64::from(required));
    }
}

#[tokio::test]
async fn write_that_requires_a_leader_skips_a_leaderless_member() {
    let leaderless = FakeServer::start(|exchange: Exchange| async move {
        let asked = exchange.header("hasleader") == Some("true");
        assert!(asked);
        exchange.reject(14, "etcdserver: no leader").await;
    })
    .await;
    let good = FakeServer::start(reply_ok).await;
    let client = client_of(&[leaderless.endpoint(), good.endpoint()], |config| {
        config.require_leader = true;
    });
    for _ in 0..4 {
        client.put(put("k")).await.unwrap();
    }
    assert_eq!(good.count("Put"), 4);
}

#[tokio::test]
async fn overloaded_write_tries_each_member_once() {
    let text = "etcdserver: too many requests";
    let busy = || FakeServer::start(move |exchange| exchange.reject(8, text));
    let (one, two, good) = (busy().await, busy().await, FakeServer::start(reply_ok).await);
    let client = client_of(&[one.endpoint(), two.endpoint(), good.endpoint()], |_| {});
    for _ in 0..6 {
        client.put(put("k")).await.unwrap();
    }
    assert_eq!(good.count("Put"), 6);

    for fakes in [vec![busy().await], vec![busy().await, busy().await]] {
        let endpoints: Vec<_> = fakes.iter().map(FakeServer::endpoint).collect();
        let error = client_of(&endpoints, |_| {}).put(put("k")).await.unwrap_err();
        assert_eq!((error.code(), error.outcome()), (Code::ResourceExhausted, Outcome::NotApplied));
        assert!(error.to_string().contains(text), "{error}");
        for fake in fakes {
            assert_eq!(fake.count("Put"), 1);
        }
    }
    // A dead endpoint must not cause repeated attempts on the busy one.
    let alone = busy().await;
    let dead = "127.0.0.1:1".to_owned();
    let error = client_of(&[alone.endpoint(), dead], |_| {}).put(put("k")).await.unwrap_err();
    assert!(error.to_string().contains(text), "{error}");
    assert!(alone.count("Put") <= 2);
}

#[tokio::test]
async fn learner_gets_only_serializable_reads_after_one_rejection() {
    let learner = FakeServer::start(|mut exchange: Exchange| async move {
        let request: RangeRequest = exchange.message().await.unwrap();
        if request.serializable {
            exchange.answer(&RangeResponse::default()).await;
        } else {
            exchange.reject(9, "etcdserver: rpc not supported for learner").await;
        }
    })
    .await;
    let voter = FakeServer::start(reply_ok).await;
    let client = client_of(&[learner.endpoint(), voter.endpoint()], |_| {});
    for _ in 0..10 {
        client.range(get("k")).await.unwrap();
    }
    assert_eq!((learner.count("Range"), voter.count("Range")), (1, 10));
    let serializable = RangeRequest { serializable: true, ..get("k") };
    for _ in 0..10 {
        client.range(serializable.clone()).await.unwrap();
    }
    assert_eq!(learner.count("Range"), 6, "a learner serves serializable reads");
}

#[tokio::test]
async fn concurrent_calls_with_an_expired_token_log_in_once() {
    let logins = Arc::new(AtomicUsize::new(0));
    let valid = Arc::new(AtomicUsize::new(1));
    let (count, now) = (logins.clone(), valid.clone());
    let fake = FakeServer::start(move |mut exchange: Exchange| async move {
        if exchange.path.ends_with("Authenticate") {
            let request: AuthenticateRequest = exchange.message().await.unwrap();
            assert_eq!((&*request.name, &*request.password), ("root", "secret"));
            let n = count.fetch_add(1, Ordering::SeqCst) + 1;
            let token = format!("token.{n}");
            assert_eq!(exchange.header("token"), None, "etcd 3.4 rejects an expired token here");
            return exchange.answer(&AuthenticateResponse { token, ..Default::default() }).await;
        }
        let want = format!("token.{}", now.load(Ordering::SeqCst));
        match exchange.header("token") {
            Some(token) if token == want => {
                exchange.answer(&RangeResponse::default()).await;
            }
            Some(_) => exchange.reject(16, "etcdserver: invalid auth token").await,
            None => exchange.reject(3, "etcdserver: user name is empty").await,
        }
    })
    .await;
    let identity = Identity::Password { user: "root".into(), password: "secret".into() };
    let client = client_of(&[fake.endpoint()], |config| config.identity = identity);
    client.range(get("k")).await.unwrap();
    assert_eq!(logins.load(Ordering::SeqCst), 1);
    valid.store(2, Ordering::SeqCst);
    let mut calls = tokio::task::JoinSet::new();
    for n in 0..1000 {
        let client = client.clone();
        calls.spawn(async move {
            if n % 2 == 0 {
                client.range(get("k")).await.map(|_| ())
            } else {
                client.put(put("k")).await.map(|_| ())
            }
        });
    }
    while let Some(result) = calls.join_next().await {
        result.unwrap().unwrap();
    }
    assert_eq!(logins.load(Ordering::SeqCst), 2);
}

#[tokio::test]
async fn wrong_password_and_stale_jwt_are_not_retried() {
    let fake = FakeServer::start(|exchange: Exchange| async move {
        if exchange.path.ends_with("Authenticate") {
            let text = "etcdserver: authentication failed, invalid user ID or password";
            return exchange.reject(3, text).await;
        }
        assert_eq!(exchange.header("token"), Some("a.b.c"));
        exchange.reject(16, "etcdserver: invalid auth token").await;
    })
    .await;
    let identity = Identity::Password { user: "u".into(), password: "wrong".into() };
    let client = client_of(&[fake.endpoint()], |config| config.identity = identity);
    let error = client.put(put("k")).await.unwrap_err();
    assert!(matches!(error, Error::Login(_)), "{error}");
    assert_eq!((error.outcome(), fake.count("Put")), (Outcome::NotApplied, 0));
    let client =
        client_of(&[fake.endpoint()], |config| config.identity = Identity::Token("a.b.c".into()));
    let error = client.put(put("k")).await.unwrap_err();
    assert_eq!(error.upstream_text(), "etcdserver: invalid auth token");
    assert_eq!((error.outcome(), fake.count("Put")), (Outcome::NotApplied, 1));
}

#[tokio::test]
async fn server_without_auth_is_used_without_a_token() {
    let fake = FakeServer::start(|exchange: Exchange| async move {
        if exchange.path.ends_with("Authenticate") {
            return exchange.reject(9, "etcdserver: authentication is not enabled").await;
        }
        assert_eq!(exchange.header("token"), None);
        exchange.answer(&RangeResponse::default()).await;
    })
    .await;
    let identity = Identity::Password { user: "u".into(), password: "p".into() };
    let client = client_of(&[fake.endpoint()], |config| config.identity = identity);
    client.range(get("k")).await.unwrap();
    client.range(get("k")).await.unwrap();
    assert_eq!(fake.count("Authenticate"), 1);
}

#[tokio::test]
async fn stall_after_the_headers_ends_at_the_deadline() {
    ignore_stalls();
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        exchange.drain().await;
        assert!(exchange.header("grpc-timeout").is_some());
        exchange.headers();
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {}).within(Duration::from_millis(200));
    let error = client.put(put("k")).await.unwrap_err();
    assert!(matches!(error, Error::Deadline { .. }), "{error}");
    assert_eq!(error.outcome(), Outcome::Unknown);
    assert_eq!(client.range(get("k")).await.unwrap_err().outcome(), Outcome::NotApplied);
}

#[tokio::test]
async fn request_and_reply_size_limits_are_enforced() {
    let fake = FakeServer::start(|exchange: Exchange| async move {
        let value = vec![7; 64 << 20].into();
        let kv = etcdkit::pb::mvccpb::KeyValue { value, ..Default::default() };
        exchange.answer(&RangeResponse { kvs: vec![kv], ..Default::default() }).await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let reply = client.range(get("k")).await.unwrap();
    assert_eq!(reply.kvs[0].value.len(), 64 << 20);
    let large = PutRequest { value: vec![0; 3 << 20].into(), ..put("k") };
    let error = client.put(large).await.unwrap_err();
    assert!(matches!(error, Error::RequestTooLarge { limit: 0x20_0000, .. }), "{error}");
    assert_eq!(fake.count("Put"), 0);
    let client = client_of(&[fake.endpoint()], |config| config.max_reply = 4 << 20);
    let error = client.put(put("k")).await.unwrap_err();
    assert_eq!((error.code(), error.outcome()), (Code::ResourceExhausted, Outcome::Applied));
    // The reply limit does not apply to requests.
    let fake = FakeServer::start(reply_ok).await;
    let client = client_of(&[fake.endpoint()], |config| config.max_reply = 64);
    client.put(PutRequest { value: vec![0; 100].into(), ..put("k") }).await.unwrap();
}

/// etcd ends a call at the client's deadline, often with only a RST_STREAM frame.
#[tokio::test]
async fn stream_reset_at_the_deadline_is_a_timeout() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        let Some(limit) = exchange.header("grpc-timeout") else { return reply_ok(exchange).await };
        let limit: u64 = limit.trim_end_matches('n').parse().unwrap();
        exchange.drain().await;
        tokio::time::sleep(Duration::from_nanos(limit.saturating_sub(2_500_000))).await;
        exchange.reset(Reason::CANCEL);
    })
    .await;
    let client = client_of(&[fake.endpoint()], |config| config.patience = Duration::from_secs(5));
    // Connect first, so that the short deadline covers only the call.
    client.put(put("k")).await.unwrap();
    let quick = client.within(Duration::from_millis(100));
    let error = quick.put(put("k")).await.unwrap_err();
    assert!(matches!(error, Error::Deadline { .. }), "{error}");
    assert_eq!(error.outcome(), Outcome::Unknown);
    let named = error.to_string();
    assert!(named.contains(&format!("{}: no response within", fake.endpoint())), "{named}");
    let error = quick.range(get("k")).await.unwrap_err();
    assert!(matches!(error, Error::Deadline { .. }), "{error}");
    let mut pages = quick.range_stream(&get("k"));
    let error = pages.next().await.unwrap_err();
    assert!(matches!(&error, Error::Deadline { failures, .. } if failures.len() == 1), "{error}");
    assert_eq!((fake.count("Range"), fake.count("RangeStream")), (1, 1), "sent once each");
    client.put(put("k")).await.unwrap();
    assert_eq!(fake.connections.load(Ordering::SeqCst), 1, "the connection stays");
}

#[tokio::test]
async fn stream_reset_keeps_the_connection() {
    let fake = FakeServer::numbered(|n, mut exchange| async move {
        exchange.drain().await;
        match n {
            0 => exchange.reset(Reason::CANCEL),
            1 => exchange.reset(Reason::INTERNAL_ERROR),
            _ => reply_ok(exchange).await,
        }
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    for (code, text) in [(Code::Canceled, "CANCEL"), (Code::Internal, "INTERNAL_ERROR")] {
        let error = client.put(put("k")).await.unwrap_err();
        assert_eq!((error.code(), error.outcome()), (code, Outcome::Unknown), "{error}");
        let words = format!("stream terminated by RST_STREAM with error code: {text}");
        assert!(error.upstream_text().ends_with(&words), "{}", error.upstream_text());
    }
    client.put(put("k")).await.unwrap();
    assert_eq!(fake.connections.load(Ordering::SeqCst), 1);
}

#[tokio::test]
async fn invalid_grpc_responses_are_reported() {
    async fn error_of(fake: &FakeServer) -> Error {
        let client = client_of(&[fake.endpoint()], |config| config.max_attempts = 2);
        client.put(put("k")).await.unwrap_err()
    }
    let proxy = FakeServer::start(|exchange| exchange.plain(503, "busy")).await;
    assert_eq!(error_of(&proxy).await.code(), Code::Unavailable);
    let page = FakeServer::start(|exchange| exchange.plain(200, "hello")).await;
    assert!(error_of(&page).await.to_string().contains("text/plain"));
    let bare = FakeServer::start(|mut exchange: Exchange| async move {
        exchange.drain().await;
        let _ = exchange.headers().unwrap().send_data(bytes::Bytes::new(), true);
    })
    .await;
    let error = error_of(&bare).await;
    assert!(error.to_string().contains("without a status"), "{error}");
    assert_eq!(error.outcome(), Outcome::Unknown);
    let packed = FakeServer::start(|mut exchange: Exchange| async move {
        exchange.drain().await;
        exchange.send_raw(1, b"xx");
        exchange.end(0, "");
    })
    .await;
    assert!(error_of(&packed).await.to_string().contains("compressed"));
    let garbage = FakeServer::start(|mut exchange: Exchange| async move {
        exchange.drain().await;
        exchange.send_raw(0, &[0xff; 8]);
        exchange.end(0, "");
    })
    .await;
    let error = error_of(&garbage).await;
    assert!(error.to_string().contains("does not decode"), "{error}");
    assert_eq!(error.outcome(), Outcome::Applied);
}

#[tokio::test]
async fn retried_grant_creates_one_lease() {
    let ids = Arc::new(std::sync::Mutex::new(Vec::new()));
    let granted = ids.clone();
    let fake = FakeServer::start(move |mut exchange: Exchange| async move {
        if exchange.path.ends_with("LeaseTimeToLive") {
            let request: LeaseTimeToLiveRequest = exchange.message().await.unwrap();
            let (id, granted_ttl) = (request.id, 60);
            let reply = LeaseTimeToLiveResponse { id, granted_ttl, ..Default::default() };
            return exchange.answer(&reply).await;
        }
        let request: LeaseGrantRequest = exchange.message().await.unwrap();
        let first = {
            let mut granted = granted.lock().unwrap();
            granted.push(request.id);
            granted.len() == 1
        };
        if first {
            exchange.kill_connection();
            std::future::pending::<()>().await;
        }
        exchange.reject(9, "etcdserver: lease already exists").await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let reply = client.lease_grant(LeaseGrantRequest { ttl: 60, id: 0 }).await.unwrap();
    let ids = ids.lock().unwrap().clone();
    assert_eq!(ids, [reply.id, reply.id]);
    assert_eq!(reply.ttl, 60);
}

#[tokio::test]
async fn retried_revoke_succeeds_if_the_first_attempt_may_have_applied() {
    let fake = FakeServer::numbered(|n, mut exchange| async move {
        exchange.drain().await;
        if n == 0 {
            exchange.kill_connection();
            return std::future::pending().await;
        }
        exchange.reject(5, "etcdserver: requested lease not found").await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    client.lease_revoke(LeaseRevokeRequest { id: 7 }).await.unwrap();
    assert_eq!(fake.count("LeaseRevoke"), 2);
    // Without a retry, an unknown lease is still an error.
    let error = client.lease_revoke(LeaseRevokeRequest { id: 8 }).await.unwrap_err();
    assert_eq!(error.upstream_text(), "etcdserver: requested lease not found");
}

#[tokio::test]
async fn retried_revoke_fails_if_no_attempt_applied() {
    let fake = FakeServer::numbered(|n, exchange| async move {
        match n {
            0 => exchange.reject(2, "raft proposal dropped").await,
            _ => exchange.reject(5, "etcdserver: requested lease not found").await,
        }
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let error = client.lease_revoke(LeaseRevokeRequest { id: 7 }).await.unwrap_err();
    assert!(error.is_text("requested lease not found"), "{error}");
    assert_eq!((fake.count("LeaseRevoke"), error.outcome()), (2, Outcome::NotApplied));
}

/// The first attempt may have been applied, even if the login for the second one fails.
#[tokio::test]
async fn failed_login_keeps_the_outcome_of_an_earlier_attempt_unknown() {
    let calls = Arc::new(AtomicUsize::new(0));
    let count = calls.clone();
    let fake = FakeServer::start(move |exchange: Exchange| async move {
        if exchange.path.ends_with("Authenticate") {
            if count.load(Ordering::SeqCst) == 0 {
                let token = "token.1".to_owned();
                let reply = AuthenticateResponse { token, ..Default::default() };
                return exchange.answer(&reply).await;
            }
            let text = "etcdserver: authentication failed, invalid user ID or password";
            return exchange.reject(3, text).await;
        }
        match count.fetch_add(1, Ordering::SeqCst) {
            0 => exchange.reject(14, "etcdserver: request timed out").await,
            _ => exchange.reject(16, "etcdserver: invalid auth token").await,
        }
    })
    .await;
    let identity = Identity::Password { user: "root".into(), password: "secret".into() };
    let client = client_of(&[fake.endpoint()], |config| config.identity = identity);
    let error = client.lease_revoke(LeaseRevokeRequest { id: 7 }).await.unwrap_err();
    assert_eq!((error.outcome(), calls.load(Ordering::SeqCst)), (Outcome::Unknown, 2), "{error}");
}

#[tokio::test]
async fn unanswered_idempotent_write_has_an_unknown_outcome() {
    ignore_stalls();
    let timed_out = "etcdserver: request timed out";
    let refusing = FakeServer::start(move |exchange| exchange.reject(14, timed_out)).await;
    let mute = FakeServer::start(|mut exchange: Exchange| async move {
        exchange.drain().await;
        std::future::pending::<()>().await;
    })
    .await;
    for fake in [&refusing, &mute] {
        let client = client_of(&[fake.endpoint()], |config| config.max_attempts = 3);
        let client = client.within(Duration::from_millis(500));
        let error = client.lease_revoke(LeaseRevokeRequest { id: 7 }).await.unwrap_err();
        assert_eq!(error.outcome(), Outcome::Unknown, "{error}");
        let error = client.lease_grant(LeaseGrantRequest { id: 0, ttl: 9 }).await.unwrap_err();
        assert_eq!(error.outcome(), Outcome::Unknown, "{error}");
        // A read has no effect.
        let error = client.range(get("k")).await.unwrap_err();
        assert_eq!(error.outcome(), Outcome::NotApplied, "{error}");
    }
    assert_eq!(refusing.count("LeaseRevoke"), 3);
}

/// Starts a server that grants every lease and ignores keep-alives. `play` handles each
/// transaction, and gets the number of earlier ones.
async fn lease_server<F, T>(play: F) -> FakeServer
where
    F: FnOnce(usize, Exchange) -> T + Clone + Send + Sync + 'static,
    T: Future<Output = ()> + Send + 'static,
{
    let calls = Arc::new(AtomicUsize::new(0));
    FakeServer::start(move |mut exchange: Exchange| async move {
        if exchange.path.ends_with("/Txn") {
            return play(calls.fetch_add(1, Ordering::SeqCst), exchange).await;
        }
        let header = Some(ResponseHeader { revision: 9, ..Default::default() });
        match exchange.path.rsplit('/').next().unwrap() {
            "LeaseGrant" => {
                let request: LeaseGrantRequest = exchange.message().await.unwrap();
                let (id, ttl) = (request.id, request.ttl);
                let error = String::new();
                exchange.answer(&LeaseGrantResponse { header, id, ttl, error }).await;
            }
            "DeleteRange" => {
                exchange.answer(&DeleteRangeResponse { header, ..Default::default() }).await;
            }
            "Range" => {
                exchange.answer(&RangeResponse { header, ..Default::default() }).await;
            }
            _ => std::future::pending().await,
        }
    })
    .await
}

#[tokio::test]
async fn lock_retries_only_transient_errors_up_to_max_attempts() {
    for (code, text, sent) in [
        (14, "etcdserver: request timed out", 4),
        (8, "etcdserver: mvcc: database space exceeded", 1),
        (13, "some words", 1),
    ] {
        let fake = lease_server(move |_, exchange| exchange.reject(code, text)).await;
        let client = client_of(&[fake.endpoint()], |config| config.max_attempts = 4);
        let session = Session::new(&client, 60).await.unwrap();
        let error = Mutex::new(&session, b"l").lock().await.unwrap_err();
        assert!(matches!(error, RecipeError::Call(_)), "{error}");
        assert_eq!(fake.count("/Txn"), sent, "{text}");
    }
}

#[tokio::test]
async fn resign_deletes_the_key_of_a_canceled_campaign() {
    ignore_stalls();
    let fake = lease_server(|_, mut exchange| async move {
        exchange.drain().await;
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let session = Session::new(&client, 60).await.unwrap();
    let mut election = Election::new(&session, b"e");
    election.resign().await.unwrap();
    assert_eq!(fake.count("/DeleteRange"), 0, "there was no campaign yet");
    let campaign = election.campaign(b"v");
    assert!(tokio::time::timeout(Duration::from_millis(300), campaign).await.is_err());
    assert_eq!(fake.count("/Txn"), 1);
    assert!(matches!(election.proclaim(b"w").await, Err(RecipeError::NotLeader)));
    election.resign().await.unwrap();
    assert_eq!(fake.count("/DeleteRange"), 1);
}

#[tokio::test]
async fn candidate_whose_key_was_deleted_does_not_lead() {
    let fake = lease_server(|_, exchange| async move {
        let put = response_op::Response::ResponsePut(PutResponse::default());
        let header = Some(ResponseHeader { revision: 9, ..Default::default() });
        let responses = vec![ResponseOp { response: Some(put) }];
        exchange.answer(&TxnResponse { header, succeeded: true, responses }).await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let session = Session::new(&client, 60).await.unwrap();
    // The server reports no earlier candidate, but also lacks this candidate's key.
    let error = Election::new(&session, b"e").campaign(b"v").await.unwrap_err();
    assert!(matches!(error, RecipeError::SessionExpired), "{error}");
}

#[tokio::test]
async fn reconnects_to_a_closing_endpoint_back_off() {
    let calls = Arc::new(AtomicUsize::new(0));
    let count = calls.clone();
    let closing = RawServer::start(move |socket| {
        count.fetch_add(1, Ordering::SeqCst);
        async move { drop(socket) }
    })
    .await;
    let client = client_of(&[closing.endpoint()], |config| config.wait_for_ready = true);
    let client = client.within(Duration::from_secs(4));
    tokio::join!(client.range(get("k")), skip_time(Duration::from_secs(4))).0.unwrap_err();
    // Each attempt connects twice, the second time to probe for TLS. Without backoff, there would
    // be 20 connections.
    let calls = calls.load(Ordering::SeqCst);
    assert!((2..=16).contains(&calls), "{calls}");
}

#[tokio::test]
async fn pages_of_a_serializable_range_come_from_one_member() {
    let play = |revision: i64| {
        move |mut exchange: Exchange| async move {
            let request: RangeRequest = exchange.message().await.unwrap();
            if request.revision > revision {
                let text = "etcdserver: mvcc: required revision is a future revision";
                return exchange.reject(11, text).await;
            }
            let header = Some(ResponseHeader { revision, ..Default::default() });
            let key = [&request.key[..], b"x"].concat().into();
            let kvs = vec![etcdkit::pb::mvccpb::KeyValue { key, ..Default::default() }];
            let more = request.key.len() < 12;
            exchange.answer(&RangeResponse { header, kvs, more, count: 9 }).await;
        }
    };
    let (one, two) = (FakeServer::start(play(8)).await, FakeServer::start(play(9)).await);
    let client = client_of(&[one.endpoint(), two.endpoint()], |_| {});
    for _ in 0..2 {
        let request = RangeRequest { range_end: "\0".into(), serializable: true, ..get("k") };
        let mut pages = client.pages(request, Some(1)).unwrap();
        let mut revisions = Vec::new();
        while let Some(page) = pages.next().await.unwrap() {
            revisions.push(page.header.unwrap().revision);
        }
        assert!(revisions.len() > 4 && revisions.iter().all(|r| *r == revisions[0]));
    }
    assert!(one.count("Range") > 4 && two.count("Range") > 4, "each began once");
    // A range that is not sorted by key cannot be paged.
    let by_value = range_request::SortTarget::Value.into();
    assert!(client.pages(RangeRequest { sort_target: by_value, ..get("k") }, None).is_none());
}

#[tokio::test]
async fn reads_move_away_from_an_endpoint_that_drops_traffic() {
    ignore_stalls();
    let (blocked, good) = (FakeServer::start(reply_ok).await, FakeServer::start(reply_ok).await);
    let blocker = Proxy::start(blocked.address).await;
    let client = client_of(&[blocker.endpoint(), good.endpoint()], |config| {
        config.patience = Duration::from_millis(50);
    });
    for _ in 0..10 {
        client.range(get("k")).await.unwrap();
    }
    assert_eq!((blocked.count("Range"), good.count("Range")), (5, 5));
    blocker.hold(true);
    for _ in 0..100 {
        client.range(get("k")).await.unwrap();
    }
    assert_eq!((blocked.count("Range"), good.count("Range")), (5, 105));
    // Writes also avoid the endpoint, now that it is marked as silent.
    for _ in 0..10 {
        client.put(put("k")).await.unwrap();
    }
    assert_eq!(good.count("Put"), 10);
    blocker.hold(false);
    while blocked.count("Put") == 0 {
        client.put(put("k")).await.unwrap();
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

#[tokio::test]
async fn removed_endpoint_is_disconnected() {
    let (one, two) = (FakeServer::start(reply_ok).await, FakeServer::start(reply_ok).await);
    // The number of closed connections.
    let ended = Arc::new(AtomicUsize::new(0));
    let (count, to) = (ended.clone(), one.address);
    let between = RawServer::start(move |mut socket| {
        let count = count.clone();
        async move {
            let mut onward = tokio::net::TcpStream::connect(to).await.unwrap();
            let _ = tokio::io::copy_bidirectional(&mut socket, &mut onward).await;
            count.fetch_add(1, Ordering::SeqCst);
        }
    })
    .await;
    let client = client_of(&[between.endpoint()], |_| {});
    client.range(get("k")).await.unwrap();
    client.set_endpoints(&[between.endpoint(), two.endpoint()]);
    client.range(get("k")).await.unwrap();
    assert_eq!(ended.load(Ordering::SeqCst), 0);
    client.set_endpoints(&[two.endpoint()]);
    until("the connection closes", async || ended.load(Ordering::SeqCst) > 0).await;
    client.range(get("k")).await.unwrap();
    assert_eq!(one.count("Range") + two.count("Range"), 3);
}

/// Advances tokio's clock in small steps while the runtime is idle, so that a stall of the process
/// cannot use up a short timeout. Needs a current-thread runtime that also runs the servers.
pub(super) fn ignore_stalls() {
    const TICK: Duration = Duration::from_millis(1);
    tokio::time::pause();
    tokio::spawn(async {
        loop {
            // Give the kernel real time to deliver packets.
            std::thread::sleep(TICK);
            tokio::time::sleep(TICK).await;
        }
    });
}

/// Advances tokio's clock by `duration` without waiting. Needs a current-thread runtime.
///
/// The steps are small, so that loopback I/O completes before its timeouts expire.
pub(super) async fn skip_time(duration: Duration) {
    tokio::time::pause();
    let end = tokio::time::Instant::now() + duration;
    while tokio::time::Instant::now() < end {
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
    tokio::time::resume();
}
