//! Tests of watches and lease keep-alives against scripted servers that fail mid-stream.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use etcdkit::client::{
    Client, Error, Identity, KeepAliveError, Observer, Session, WatchError, Watcher,
};
use etcdkit::pb::etcdserverpb::watch_request::RequestUnion;
use etcdkit::pb::etcdserverpb::*;
use etcdkit::pb::mvccpb::{Event, KeyValue};
use tokio::sync::Notify;

use crate::client::retry::{ignore_stalls, skip_time};
use crate::support::client::client_of;
use crate::support::fake_server::{Exchange, FakeServer, rejected_watch};

fn header(revision: i64) -> Option<ResponseHeader> {
    Some(ResponseHeader { revision, ..Default::default() })
}

fn created(id: i64, revision: i64) -> WatchResponse {
    let header = header(revision);
    WatchResponse { header, watch_id: id, created: true, ..Default::default() }
}

fn events(id: i64, revisions: &[i64]) -> WatchResponse {
    let event = |mod_revision: &i64| Event {
        kv: Some(KeyValue { mod_revision: *mod_revision, ..Default::default() }),
        ..Default::default()
    };
    WatchResponse {
        header: header(revisions.last().copied().unwrap_or(0)),
        watch_id: id,
        events: revisions.iter().map(event).collect(),
        ..Default::default()
    }
}

fn watch_from(start_revision: i64) -> WatchCreateRequest {
    WatchCreateRequest { key: "k".into(), start_revision, ..Default::default() }
}

async fn create(exchange: &mut Exchange) -> WatchCreateRequest {
    next_create(exchange).await.expect("the client closed the stream")
}

/// Returns `None` if the client closes the stream first.
async fn next_create(exchange: &mut Exchange) -> Option<WatchCreateRequest> {
    loop {
        let request: WatchRequest = exchange.message().await?;
        if let Some(RequestUnion::CreateRequest(create)) = request.request_union {
            return Some(create);
        }
    }
}

async fn revisions(watcher: &mut Watcher, count: usize) -> Vec<i64> {
    let mut seen = Vec::new();
    while seen.len() < count {
        let reply = watcher.next().await.unwrap().expect("the watch ended early");
        seen.extend(reply.events.iter().map(|event| event.kv.as_ref().unwrap().mod_revision));
    }
    seen
}

/// Starts a server that passes each watch stream and its number to `play`. Every other call gets an
/// empty response at revision 7.
async fn scripted<F, T>(play: F) -> FakeServer
where
    F: FnOnce(usize, Exchange) -> T + Clone + Send + Sync + 'static,
    T: Future<Output = ()> + Send + 'static,
{
    let streams = Arc::new(AtomicUsize::new(0));
    FakeServer::start(move |exchange: Exchange| async move {
        if exchange.path.ends_with("/Watch") {
            return play(streams.fetch_add(1, Ordering::SeqCst), exchange).await;
        }
        exchange.answer(&RangeResponse { header: header(7), ..Default::default() }).await;
    })
    .await
}

#[tokio::test]
async fn disconnect_between_fragments_loses_and_repeats_no_event() {
    let fake = scripted(|stream, mut exchange| async move {
        assert_eq!(exchange.header("hasleader"), Some("true"));
        let request = create(&mut exchange).await;
        assert!(request.fragment, "the caller asked for fragments");
        exchange.send(&created(1, 9));
        match stream {
            0 => {
                assert_eq!(request.start_revision, 4);
                exchange.send(&events(1, &[4, 4]));
                exchange.send(&WatchResponse { fragment: true, ..events(1, &[5, 5]) });
                exchange.kill_connection();
            }
            _ => {
                assert_eq!(request.start_revision, 5);
                exchange.send(&WatchResponse { fragment: true, ..events(1, &[5, 5]) });
                exchange.send(&events(1, &[5]));
                // The server repeats revision 5.
                exchange.send(&events(1, &[5, 6]));
            }
        }
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let request = WatchCreateRequest { fragment: true, ..watch_from(4) };
    let mut watcher = client.watch(request).await.unwrap();
    assert_eq!(revisions(&mut watcher, 6).await, [4, 4, 5, 5, 5, 6]);
}

#[tokio::test]
async fn fragments_are_requested_only_after_a_response_was_too_large() {
    const RESOURCE_EXHAUSTED: u32 = 8;
    for is_server_limit in [false, true] {
        let fake = scripted(move |stream, mut exchange| async move {
            let request = create(&mut exchange).await;
            exchange.send(&created(1, 9));
            // The revisions show whether the request was right, because a panic here is lost.
            match (stream, request.fragment, request.start_revision) {
                (0, false, 4) => {
                    exchange.send(&events(1, &[4]));
                    if is_server_limit {
                        exchange.end(RESOURCE_EXHAUSTED, "trying to send a large message");
                    } else {
                        exchange.send(&events(1, &[5; 20]));
                    }
                }
                (1, true, 5) => {
                    exchange.send(&WatchResponse { fragment: true, ..events(1, &[5; 10]) });
                    exchange.send(&events(1, &[5; 10]));
                    // A proxy ignores the flag, and no server splits a single event.
                    exchange.send(&events(1, &[6; 20]));
                }
                _ => exchange.send(&events(1, &[99; 2])),
            }
            std::future::pending::<()>().await;
        })
        .await;
        let client = client_of(&[fake.endpoint()], |config| config.max_reply = 100);
        let mut watcher = client.watch(watch_from(4)).await.unwrap();
        assert_eq!(revisions(&mut watcher, 1).await, [4]);
        assert_eq!(revisions(&mut watcher, 1).await, [5; 20]);
        let error = watcher.next().await.unwrap_err();
        assert!(matches!(error, WatchError::Failed(Error::Reply { .. })), "{error}");
    }
}

#[tokio::test]
async fn watches_of_one_stream_get_each_event_once_when_one_needs_fragments() {
    let server = etcdkit::server::embedded::Server::builder().start().unwrap();
    let client = client_of(&[server.endpoint().to_owned()], |config| config.max_reply = 3 << 20);
    let with_values = WatchCreateRequest { prev_kv: true, ..WatchCreateRequest::prefix("k") };
    let mut large = client.watch(with_values).await.unwrap();
    let mut small = client.watch(WatchCreateRequest::new("k0")).await.unwrap();
    for key in ["k0", "k1", "k2", "k3"] {
        client.put(PutRequest::new(key, vec![0_u8; 1 << 20])).await.unwrap();
    }
    client.delete_range(DeleteRangeRequest::prefix("k")).await.unwrap();
    client.put(PutRequest::new("k0", "v")).await.unwrap();
    assert_eq!(revisions(&mut large, 9).await, [2, 3, 4, 5, 6, 6, 6, 6, 7]);
    assert_eq!(revisions(&mut small, 3).await, [2, 6, 7]);
}

#[tokio::test]
async fn watch_from_now_resumes_after_the_revision_read_before_it() {
    let fake = scripted(|stream, mut exchange| async move {
        let request = create(&mut exchange).await;
        exchange.send(&created(1, 9));
        match stream {
            0 => {
                assert_eq!(request.start_revision, 0);
                exchange.kill_connection();
            }
            // The initial read returned revision 7. Later events may belong to this watch.
            _ => {
                assert_eq!(request.start_revision, 8);
                exchange.send(&events(1, &[8, 9]));
            }
        }
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let mut watcher = client.watch(watch_from(0)).await.unwrap();
    assert_eq!(revisions(&mut watcher, 2).await, [8, 9]);
}

#[tokio::test]
async fn compaction_during_a_disconnect_reports_the_missing_revisions() {
    let fake = scripted(|stream, mut exchange| async move {
        create(&mut exchange).await;
        exchange.send(&created(1, 9));
        if stream == 0 {
            exchange.send(&events(1, &[5]));
            exchange.kill_connection();
        } else {
            // etcd also sends revision 0 in this header.
            exchange.send(&WatchResponse {
                header: header(0),
                watch_id: 1,
                canceled: true,
                compact_revision: 10,
                ..Default::default()
            });
        }
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let mut watcher = client.watch(watch_from(5)).await.unwrap();
    assert_eq!(revisions(&mut watcher, 1).await, [5]);
    let error = watcher.next().await.unwrap_err();
    assert!(matches!(error, WatchError::Compacted { wanted: 6, compacted: 10, .. }), "{error}");
    assert!(error.to_string().starts_with("revisions 6 to 9 are gone"), "{error}");
    assert!(watcher.next().await.unwrap().is_none());
}

#[tokio::test]
async fn watch_renews_an_expired_token() {
    // Before 3.6, etcd reports an expired token as "permission denied".
    let lost = "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token";
    for reason in [lost, "etcdserver: permission denied"] {
        assert_token_is_renewed(reason).await;
    }
}

async fn assert_token_is_renewed(reason: &'static str) {
    let logins = Arc::new(AtomicUsize::new(0));
    let count = logins.clone();
    let fake = FakeServer::start(move |mut exchange: Exchange| async move {
        if exchange.path.ends_with("Authenticate") {
            let token = format!("t{}", count.fetch_add(1, Ordering::SeqCst) + 1);
            return exchange.answer(&AuthenticateResponse { token, ..Default::default() }).await;
        }
        let token = exchange.header("token").unwrap().to_owned();
        let request = create(&mut exchange).await;
        match &*token {
            // The first token is only valid for the first stream.
            "t1" if request.start_revision == 1 => {
                exchange.send(&created(1, 1));
                exchange.send(&events(1, &[1]));
                exchange.kill_connection();
            }
            "t1" => exchange.send(&rejected_watch(reason)),
            _ => {
                exchange.send(&created(1, 1));
                exchange.send(&events(1, &[2]));
            }
        }
        std::future::pending::<()>().await;
    })
    .await;
    let identity = Identity::Password { user: "u".into(), password: "p".into() };
    let client = client_of(&[fake.endpoint()], |config| config.identity = identity);
    let mut watcher = client.watch(watch_from(1)).await.unwrap();
    assert_eq!(revisions(&mut watcher, 2).await, [1, 2]);
    assert_eq!(logins.load(Ordering::SeqCst), 2);
}

#[tokio::test]
async fn rejected_watch_does_not_affect_the_others() {
    let password = Identity::Password { user: "u".into(), password: "p".into() };
    for identity in [Identity::default(), password] {
        assert_only_the_rejected_watch_ends(identity).await;
    }
}

async fn assert_only_the_rejected_watch_ends(identity: Identity) {
    let fake = scripted(|_, mut exchange| async move {
        let mut id = 0;
        loop {
            let request = create(&mut exchange).await;
            id += 1;
            if request.key == "forbidden" {
                exchange.send(&rejected_watch("etcdserver: permission denied"));
            } else {
                exchange.send(&created(id, 9));
                exchange.send(&events(id, &[request.start_revision]));
            }
        }
    })
    .await;
    let client = client_of(&[fake.endpoint()], |config| config.identity = identity);
    let mut first = client.watch(watch_from(3)).await.unwrap();
    let forbidden = WatchCreateRequest { key: "forbidden".into(), ..watch_from(3) };
    let error = client.watch(forbidden).await.unwrap_err();
    let WatchError::Canceled { status, .. } = &error else { panic!("{error}") };
    assert_eq!(status.upstream_text(), "etcdserver: permission denied");
    let mut second = client.watch(watch_from(4)).await.unwrap();
    assert_eq!(revisions(&mut first, 1).await, [3]);
    assert_eq!(revisions(&mut second, 1).await, [4]);
    assert_eq!(fake.count("/Watch"), 1, "one stream for all");
}

#[tokio::test]
async fn watch_moves_away_from_a_member_that_lost_its_leader() {
    let play = |stream: usize, mut exchange: Exchange| async move {
        let request = create(&mut exchange).await;
        exchange.send(&created(1, 9));
        exchange.send(&events(1, &[request.start_revision]));
        if stream == 0 {
            exchange.end(14, "etcdserver: no leader");
        }
        std::future::pending::<()>().await;
    };
    let (one, two) = (scripted(play).await, scripted(play).await);
    let client = client_of(&[one.endpoint(), two.endpoint()], |_| {});
    let mut watcher = client.watch(watch_from(1)).await.unwrap();
    assert_eq!(revisions(&mut watcher, 3).await, [1, 2, 3]);
}

#[tokio::test]
async fn thousand_watches_each_resume_from_their_own_revision() {
    const MANY: i64 = 1000;
    let delivered = Arc::new(Notify::new());
    let server_delivered = delivered.clone();
    let fake = scripted(move |stream, mut exchange| async move {
        let mut starts = HashMap::new();
        for id in 1..=MANY {
            let request = create(&mut exchange).await;
            exchange.send(&created(id, 5000));
            starts.insert(id, request.start_revision);
        }
        for (id, start) in starts {
            exchange.send(&events(id, &[start]));
        }
        if stream == 0 {
            server_delivered.notified().await;
            exchange.kill_connection();
        }
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let mut watchers = Vec::new();
    for start in 1..=MANY {
        watchers.push((start, client.watch(watch_from(start * 10)).await.unwrap()));
    }
    for (start, watcher) in &mut watchers {
        assert_eq!(revisions(watcher, 1).await, [*start * 10]);
    }
    delivered.notify_one();
    for (start, watcher) in &mut watchers {
        assert_eq!(revisions(watcher, 1).await, [*start * 10 + 1]);
    }
}

#[tokio::test]
async fn watch_abandoned_during_creation_is_canceled_on_the_server() {
    ignore_stalls();
    let steps: Arc<[Notify; 3]> = Arc::default();
    let server_steps = steps.clone();
    let fake = scripted(move |_, mut exchange| async move {
        let [requested, abandoned, canceled] = &*server_steps;
        // The first watch keeps the stream open.
        create(&mut exchange).await;
        exchange.send(&created(1, 9));
        create(&mut exchange).await;
        requested.notify_one();
        abandoned.notified().await;
        exchange.send(&created(2, 9));
        loop {
            let request: WatchRequest = exchange.message().await.unwrap();
            if let Some(RequestUnion::CancelRequest(cancel)) = request.request_union {
                assert_eq!(cancel.watch_id, 2);
                canceled.notify_one();
            }
        }
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let _first = client.watch(watch_from(1)).await.unwrap();
    let [requested, abandoned, canceled] = &*steps;
    abandon_watch(&client, requested).await;
    abandoned.notify_one();
    canceled.notified().await;
}

#[tokio::test]
async fn unconfirmed_watch_fails_at_its_deadline() {
    ignore_stalls();
    let fake = scripted(|_, exchange| async move {
        let _open = exchange;
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let result = client.within(Duration::from_millis(100)).watch(watch_from(2)).await;
    assert!(matches!(result, Err(WatchError::Failed(Error::Deadline { .. }))), "{result:?}");
}

/// Starts a watch, and drops it when the server has received its request.
async fn abandon_watch(client: &Client, requested: &Notify) {
    tokio::select! {
        result = client.watch(watch_from(2)) => panic!("the server has not replied: {result:?}"),
        () = requested.notified() => {}
    }
}

#[tokio::test]
async fn abandoned_first_watch_does_not_block_the_next() {
    ignore_stalls();
    let steps: Arc<[Notify; 2]> = Arc::default();
    let server_steps = steps.clone();
    let fake = scripted(move |stream, mut exchange| async move {
        let [requested, closed] = &*server_steps;
        let request = create(&mut exchange).await;
        if stream == 0 {
            requested.notify_one();
            assert_eq!(next_create(&mut exchange).await, None);
            return closed.notify_one();
        }
        exchange.send(&created(request.watch_id, 9));
        exchange.send(&events(request.watch_id, &[request.start_revision]));
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let [requested, closed] = &*steps;
    abandon_watch(&client, requested).await;
    // The client closes the stream, which has no watches left.
    closed.notified().await;
    let next = client.within(Duration::from_secs(20)).watch(watch_from(3)).await;
    assert_eq!(revisions(&mut next.unwrap(), 1).await, [3]);
}

#[tokio::test]
async fn slow_reader_misses_no_event() {
    read_slowly(false).await;
    read_slowly(true).await;
}

async fn read_slowly(shares_stream: bool) {
    const LAST: i64 = 80;
    let (cancel_tx, mut canceled) = tokio::sync::mpsc::unbounded_channel();
    let fake = scripted(move |_, mut exchange| async move {
        let mut id = 0;
        while let Some(WatchRequest { request_union }) = exchange.message().await {
            let request = match request_union {
                Some(RequestUnion::CreateRequest(request)) => request,
                Some(RequestUnion::CancelRequest(_)) => {
                    let _ = cancel_tx.send(());
                    continue;
                }
                _ => continue,
            };
            id += 1;
            exchange.send(&created(id, LAST));
            for revision in request.start_revision..=LAST {
                let mut reply = events(id, &[revision]);
                reply.events[0].kv.as_mut().unwrap().value = vec![0; 1 << 20].into();
                exchange.send(&reply);
            }
        }
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let _idle =
        if shares_stream { Some(client.watch(watch_from(LAST + 1)).await.unwrap()) } else { None };
    let mut watcher = client.watch(watch_from(1)).await.unwrap();
    // The client cancels the watch on the server when its queue is full.
    let full = tokio::time::timeout(Duration::from_secs(60), canceled.recv()).await;
    full.expect("the queue fills").unwrap();
    let seen = revisions(&mut watcher, 80).await;
    assert_eq!(seen, (1..=LAST).collect::<Vec<_>>());
}

/// etcd sends `created` ahead of its queue, which can hold a notification for the canceled watch.
#[tokio::test]
async fn a_resumed_watch_gets_no_progress_ahead_of_its_events() {
    let fake = scripted(|stream, mut exchange| async move {
        let mut id = create(&mut exchange).await.watch_id;
        exchange.send(&created(id, 99));
        if stream == 0 {
            // This response alone fills the watcher's queue.
            for revision in 1..=33 {
                let mut reply =
                    WatchResponse { fragment: revision < 33, ..events(id, &[revision]) };
                reply.events[0].kv.as_mut().unwrap().value = vec![0; 1 << 20].into();
                exchange.send(&reply);
            }
            let Some(request) = next_create(&mut exchange).await else { return };
            id = request.watch_id;
            exchange.send(&created(id, 99));
            exchange.send(&WatchResponse { header: header(99), ..events(-1, &[]) });
        }
        exchange.send(&events(id, &[34]));
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let mut watcher = client.watch(watch_from(1)).await.unwrap();
    assert_eq!(revisions(&mut watcher, 33).await, Vec::from_iter(1..=33));
    assert_eq!(watcher.next().await.unwrap().unwrap().events, events(0, &[34]).events);
}

#[tokio::test]
async fn unknown_lease_is_reported_as_expired() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        while let Some(request) = exchange.message::<LeaseKeepAliveRequest>().await {
            exchange.send(&LeaseKeepAliveResponse { id: request.id, ttl: 0, header: None });
        }
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let gone = client.keep_alive(7).next().await.unwrap_err();
    assert!(matches!(gone, KeepAliveError::Expired(7)), "{gone}");
    assert!(matches!(client.keep_alive_once(8).await, Err(KeepAliveError::Expired(8))));
}

#[tokio::test]
async fn keep_alive_moves_to_another_member_when_its_stream_breaks() {
    ignore_stalls();
    let play = |exchange: Exchange| async move {
        let mut exchange = exchange;
        assert_eq!(exchange.header("hasleader"), Some("true"));
        // Respond once per stream, so that each renewal needs a new stream.
        let request: LeaseKeepAliveRequest = exchange.message().await.unwrap();
        exchange.send(&LeaseKeepAliveResponse { id: request.id, ttl: 1, header: None });
        let _: Option<LeaseKeepAliveRequest> = exchange.message().await;
        exchange.end(14, "etcdserver: no leader");
    };
    let (one, two) = (FakeServer::start(play).await, FakeServer::start(play).await);
    let client = client_of(&[one.endpoint(), two.endpoint()], |_| {});
    let mut kept = client.keep_alive(7);
    for _ in 0..6 {
        assert_eq!(kept.next().await.unwrap().ttl, 1);
    }
    assert!(one.count("KeepAlive") >= 2 && two.count("KeepAlive") >= 2);
}

#[tokio::test]
async fn lease_without_a_response_for_its_ttl_is_gone() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        let request: LeaseKeepAliveRequest = exchange.message().await.unwrap();
        exchange.send(&LeaseKeepAliveResponse { id: request.id, ttl: 1, header: None });
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let mut kept = client.keep_alive(7);
    kept.next().await.unwrap();
    let gone = kept.gone().await;
    assert!(matches!(gone, KeepAliveError::Unanswered { id: 7, .. }), "{gone}");
    assert!(matches!(kept.next().await, Err(KeepAliveError::Unanswered { id: 7, .. })));
}

#[tokio::test]
async fn progress_below_the_start_revision_does_not_rewind_the_watch() {
    let fake = scripted(|stream, mut exchange| async move {
        let request = create(&mut exchange).await;
        assert_eq!(request.start_revision, 100, "stream {stream}");
        exchange.send(&created(1, 9));
        if stream == 0 {
            // etcd 3.4 sends such a progress notification, and a lagging member can too.
            exchange.send(&WatchResponse { header: header(12), watch_id: 1, ..Default::default() });
            exchange.kill_connection();
        } else {
            exchange.send(&events(1, &[100, 101]));
        }
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let mut watcher = client.watch(watch_from(100)).await.unwrap();
    assert_eq!(revisions(&mut watcher, 2).await, [100, 101]);
}

#[tokio::test]
async fn observer_reports_a_leader_with_a_compacted_revision_once() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        if exchange.path.ends_with("/Range") {
            let kv = KeyValue { key: "e/1".into(), mod_revision: 100, ..Default::default() };
            let kvs = vec![kv];
            let reply = RangeResponse { header: header(5000), kvs, ..Default::default() };
            return exchange.answer(&reply).await;
        }
        let request = create(&mut exchange).await;
        exchange.send(&created(request.watch_id, 5000));
        if request.start_revision < 4000 {
            exchange.send(&WatchResponse {
                watch_id: request.watch_id,
                canceled: true,
                compact_revision: 4000,
                ..Default::default()
            });
        } else {
            exchange.send(&events(request.watch_id, &[5001]));
        }
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let mut observer = Observer::new(&client, b"e");
    let revision = |reply: &RangeResponse| reply.kvs[0].mod_revision;
    assert_eq!(revision(&observer.next().await.unwrap()), 100);
    assert_eq!(revision(&observer.next().await.unwrap()), 5001);
    assert_eq!(fake.count("/Range"), 1);
}

/// `etcd grpc-proxy` assigns its own IDs from 0, and responds to creations in any order.
#[tokio::test]
async fn reordered_create_responses_do_not_mix_up_watches() {
    let fake = scripted(|_, mut exchange| async move {
        let mut next_id = 0;
        loop {
            let mut together = vec![create(&mut exchange).await];
            // Respond in reverse order to creations that arrive together.
            let more = tokio::time::timeout(Duration::from_millis(100), create(&mut exchange));
            together.extend(more.await);
            for (at, _) in together.iter().enumerate().rev() {
                exchange.send(&created(next_id + at as i64, 9));
            }
            for request in together {
                exchange.send(&events(next_id, &[request.start_revision]));
                next_id += 1;
            }
        }
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let mut first = client.watch(watch_from(1)).await.unwrap();
    let (second, third) = tokio::join!(client.watch(watch_from(2)), client.watch(watch_from(3)));
    let (mut second, mut third) = (second.unwrap(), third.unwrap());
    assert_eq!(revisions(&mut first, 1).await, [1]);
    assert_eq!(revisions(&mut second, 1).await, [2]);
    assert_eq!(revisions(&mut third, 1).await, [3]);
    assert_eq!(fake.count("/Watch"), 1);
}

/// etcd uses the requested IDs, responds in order, and rejects a watch with ID -1.
#[tokio::test]
async fn creations_are_pipelined_if_the_server_uses_the_requested_ids() {
    let fake = scripted(|_, mut exchange| async move {
        let first = create(&mut exchange).await;
        exchange.send(&created(first.watch_id, 9));
        let mut others = Vec::new();
        // Respond only after all requests have arrived.
        while others.len() < 20 {
            others.push(create(&mut exchange).await);
        }
        for request in &others {
            let refused = request.start_revision % 5 == 0;
            exchange.send(&WatchResponse {
                canceled: refused,
                cancel_reason: "etcdserver: permission denied".into(),
                ..created(if refused { -1 } else { request.watch_id }, 9)
            });
        }
        for request in others.iter().rev() {
            exchange.send(&events(request.watch_id, &[request.start_revision]));
        }
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let _first = client.watch(watch_from(1)).await.unwrap();
    let mut tasks = tokio::task::JoinSet::new();
    for start in 101..=120 {
        let client = client.clone();
        tasks.spawn(async move { (start, client.watch(watch_from(start)).await) });
    }
    while let Some(made) = tasks.join_next().await {
        let (start, watcher) = made.unwrap();
        match watcher {
            Ok(mut watcher) => assert_eq!(revisions(&mut watcher, 1).await, [start]),
            Err(error) => assert!(start % 5 == 0, "{error}"),
        }
    }
}

#[tokio::test]
async fn new_watches_do_not_delay_a_reconnect() {
    let mut fake = scripted(|_, mut exchange| async move {
        loop {
            let request = create(&mut exchange).await;
            exchange.send(&created(request.watch_id, 9));
            exchange.send(&events(request.watch_id, &[request.start_revision]));
        }
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let mut old = client.watch(watch_from(1)).await.unwrap();
    assert_eq!(revisions(&mut old, 1).await, [1]);
    fake.stop().await;
    let others = client.within(Duration::from_millis(10));
    // Let the reconnect backoff grow beyond the interval between the commands below.
    skip_time(Duration::from_secs(3)).await;
    fake.restart().await;
    let trickle = async {
        for _ in 0..400 {
            let _ = others.watch(watch_from(7)).await;
            tokio::time::sleep(Duration::from_millis(40)).await;
        }
    };
    tokio::select! {
        biased;
        seen = revisions(&mut old, 1) => assert_eq!(seen, [2]),
        () = trickle => panic!("the old watch was not resumed"),
    }
}

#[tokio::test]
async fn new_keep_alives_do_not_delay_a_reconnect() {
    let mut fake = FakeServer::start(|mut exchange: Exchange| async move {
        while let Some(request) = exchange.message::<LeaseKeepAliveRequest>().await {
            exchange.send(&LeaseKeepAliveResponse { id: request.id, ttl: 60, header: None });
        }
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let mut old = client.keep_alive(1);
    old.next().await.unwrap();
    fake.stop().await;
    let other = async |id| {
        let kept = client.keep_alive(id);
        tokio::time::sleep(Duration::from_millis(40)).await;
        drop(kept);
    };
    // Let the reconnect backoff grow beyond the interval between the commands below.
    skip_time(Duration::from_secs(3)).await;
    let _again = client.keep_alive(1);
    fake.restart().await;
    let trickle = async {
        for id in 60..400 {
            other(id).await;
        }
    };
    tokio::select! {
        biased;
        answer = old.next() => assert_eq!(answer.unwrap().id, 1),
        () = trickle => panic!("the old lease was not pinged"),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn closed_client_fails_watches_and_keep_alives() {
    let fake = scripted(|_, mut exchange| async move {
        create(&mut exchange).await;
        exchange.send(&created(1, 9));
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let _watcher = client.watch(watch_from(1)).await.unwrap();
    client.close();
    let ended = tokio::spawn(async move {
        let watch = client.watch(watch_from(1)).await;
        (watch.map(|_| ()), client.keep_alive(7).next().await, client.keep_alive(7).gone().await)
    });
    let ended = tokio::time::timeout(Duration::from_secs(20), ended).await;
    let (watch, next, gone) = ended.expect("the calls keep retrying").unwrap();
    assert!(matches!(watch, Err(WatchError::Failed(Error::Closed))), "{watch:?}");
    assert!(matches!(next, Err(KeepAliveError::Failed(Error::Closed))), "{next:?}");
    assert!(matches!(gone, KeepAliveError::Failed(Error::Closed)), "{gone:?}");
}

#[tokio::test]
async fn session_waits_one_ttl_for_its_first_keep_alive_response() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        if exchange.path.ends_with("LeaseGrant") {
            let request: LeaseGrantRequest = exchange.message().await.unwrap();
            let (id, ttl) = (request.id, request.ttl);
            return exchange.answer(&LeaseGrantResponse { id, ttl, ..Default::default() }).await;
        }
        // Never respond to a keep-alive.
        std::future::pending::<()>().await;
    })
    .await;
    let client = client_of(&[fake.endpoint()], |_| {});
    let (short, long) = (Session::new(&client, 1).await, Session::new(&client, 60).await);
    let (short, long) = (short.unwrap(), long.unwrap());
    tokio::select! {
        gone = short.gone() => assert!(matches!(gone, KeepAliveError::Unanswered { .. }), "{gone}"),
        gone = long.gone() => panic!("{gone}"),
        () = tokio::time::sleep(Duration::from_secs(8)) => panic!("the 1 s lease did not expire"),
    }
}

#[tokio::test]
async fn keep_alive_survives_temporary_login_failures() {
    let logins = Arc::new(AtomicUsize::new(0));
    let fake = FakeServer::start(move |mut exchange: Exchange| async move {
        if exchange.path.ends_with("Authenticate") {
            let token = "t".to_owned();
            return match logins.fetch_add(1, Ordering::SeqCst) {
                0..3 => exchange.reject(14, "etcdserver: request timed out").await,
                _ => {
                    let reply = AuthenticateResponse { token, ..Default::default() };
                    exchange.answer(&reply).await;
                }
            };
        }
        while let Some(request) = exchange.message::<LeaseKeepAliveRequest>().await {
            exchange.send(&LeaseKeepAliveResponse { id: request.id, ttl: 60, header: None });
        }
    })
    .await;
    let identity = Identity::Password { user: "u".into(), password: "p".into() };
    let client = client_of(&[fake.endpoint()], |config| {
        (config.identity, config.max_attempts) = (identity, 1);
    });
    assert_eq!(client.keep_alive(7).next().await.unwrap().ttl, 60);
}
