//! Tests `LockGuard` against an embedded server.

use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering::SeqCst};
use std::task::Poll;
use std::time::Duration;

use etcdkit::client::{Client, LockGuard, Mutex, RecipeError, Session};
use etcdkit::pb::etcdserverpb::{LeaseTimeToLiveRequest, PutRequest, RangeRequest, TxnRequest};
use etcdkit::server::embedded::{Fault, Server};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{sleep, timeout};

use crate::support::process::until;
use crate::support::shell::bash;
use crate::support::sweep::seeds;

/// No lease expires during a test, so a key that is left behind stalls the queue.
const TTL: i64 = 3600;
const STALL: Duration = Duration::from_secs(120);

async fn wait_for_queue(client: &Client, length: i64) {
    let reached = async {
        while client.range(RangeRequest::prefix("job/")).await.unwrap().count != length {
            sleep(Duration::from_millis(5)).await;
        }
    };
    timeout(STALL, reached).await.expect("the queue has another length");
}

fn spawn_waiter(session: &Session) -> JoinHandle<Result<LockGuard, RecipeError>> {
    let session = session.clone();
    tokio::spawn(async move { LockGuard::acquire(&session, b"job").await })
}

#[tokio::test]
async fn guard_excludes_its_own_session_until_it_is_dropped() {
    let server = Server::start().unwrap();
    let client = server.client();
    let session = Session::new(&client, TTL).await.unwrap();
    let first = LockGuard::acquire(&session, b"job").await.unwrap();
    assert!(matches!(Mutex::new(&session, b"job").try_lock().await, Err(RecipeError::Locked)));
    let second = spawn_waiter(&session);
    wait_for_queue(&client, 2).await;
    let list = format!("ekctl --endpoints {} lock ls | cut -d, -f1,2", server.endpoint());
    assert_eq!(bash(tempfile::tempdir().unwrap().path(), &list), "job, held\njob, waiting 1\n");
    let (stale, lost) = (first.guard(), first.lost());
    drop(first);
    let second = timeout(STALL, second).await.unwrap().unwrap().unwrap();
    assert_eq!(lost.await.to_string(), "lost the lock: its key was deleted");
    assert!(!client.txn(TxnRequest::new().when(stale)).await.unwrap().succeeded);

    let third = spawn_waiter(&session);
    wait_for_queue(&client, 2).await;
    session.close().await.unwrap();
    assert!(matches!(third.await.unwrap(), Err(RecipeError::SessionExpired)));
    assert_eq!(second.lost().await.time_left(), Duration::ZERO);
}

#[tokio::test]
async fn release_is_retried() {
    let server = Server::builder().test_controls(true).start().unwrap();
    let session = Session::new(&server.client(), TTL).await.unwrap();
    let lock = LockGuard::acquire(&session, b"job").await.unwrap();
    server.fail_next(Fault::new("timeout").method("DeleteRange")).unwrap();
    drop(lock);
    wait_for_queue(session.client(), 0).await;
}

/// Starts a session with a guard whose first request has timed out.
async fn acquire_after_timeout(server: &Server, ttl: i64) -> (Session, LockGuard) {
    let session = Session::new(&server.client(), ttl).await.unwrap();
    server.fail_next(Fault::new("timeout").method("Txn")).unwrap();
    let lock = LockGuard::acquire(&session, b"job").await.unwrap();
    (session, lock)
}

#[tokio::test]
async fn every_late_copy_of_a_released_key_is_deleted() {
    let server = Server::builder().test_controls(true).start().unwrap();
    let (session, lock) = acquire_after_timeout(&server, TTL).await;
    let late = PutRequest { lease: session.lease(), ..PutRequest::new(lock.key(), "") };
    drop(lock);
    for _ in 0..2 {
        wait_for_queue(session.client(), 0).await;
        session.client().put(late.clone()).await.unwrap();
    }
    wait_for_queue(session.client(), 0).await;
}

#[tokio::test]
async fn watch_for_late_copies_does_not_keep_the_lease_alive() {
    let server = Server::builder().test_controls(true).start().unwrap();
    let (session, lock) = acquire_after_timeout(&server, 5).await;
    let (client, request) =
        (server.client(), LeaseTimeToLiveRequest { id: session.lease(), keys: false });
    drop((session, lock));
    until("the lease expires", async || client.lease_time_to_live(request).await.unwrap().ttl < 0)
        .await;
}

#[test]
fn guard_can_be_dropped_outside_its_runtime() {
    let server = Server::start().unwrap();
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let session = runtime.block_on(async { Session::new(&server.client(), TTL).await.unwrap() });
    drop(runtime.block_on(LockGuard::acquire(&session, b"job")).unwrap());
    runtime.block_on(wait_for_queue(session.client(), 0));

    let lock = runtime.block_on(LockGuard::acquire(&session, b"job")).unwrap();
    drop(runtime);
    // This cannot release the lock, but it must not panic.
    drop(lock);
}

/// Drops `future` if it is still pending after `polls` polls.
async fn cancel_after<T>(mut polls: usize, future: impl Future<Output = T>) -> Option<T> {
    let mut future = pin!(future);
    poll_fn(|context| {
        polls -= 1;
        match future.as_mut().poll(context) {
            Poll::Pending if polls == 0 => Poll::Ready(None),
            poll => poll.map(Some),
        }
    })
    .await
}

#[derive(Default)]
struct Resource {
    is_in_use: AtomicBool,
    token: AtomicI64,
}

async fn contend(session: Session, resource: Arc<Resource>, mut random: fastrand::Rng) {
    for _ in 0..12 {
        let polls = if random.bool() { random.usize(1..8) } else { usize::MAX };
        let unlock_polls = random.usize(0..4);
        let Some(lock) = cancel_after(polls, LockGuard::acquire(&session, b"job")).await else {
            continue;
        };
        let lock = lock.unwrap();
        assert!(!resource.is_in_use.swap(true, SeqCst), "two guards exist at once");
        assert!(resource.token.swap(lock.revision(), SeqCst) < lock.revision());
        assert!(
            session.client().txn(TxnRequest::new().when(lock.guard())).await.unwrap().succeeded
        );
        resource.is_in_use.store(false, SeqCst);
        if unlock_polls > 0 {
            cancel_after(unlock_polls, lock.unlock()).await.transpose().unwrap();
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[expect(clippy::print_stdout, reason = "a failure shows its seed")]
async fn random_cancellations_cause_no_overlap_and_no_stall() {
    for seed in 0..seeds(3) {
        println!("seed {seed}");
        let server = Server::start().unwrap();
        let mut random = fastrand::Rng::with_seed(seed);
        let resource = Arc::new(Resource::default());
        let mut tasks = JoinSet::new();
        for _ in 0..3 {
            let session = Session::new(&server.client(), TTL).await.unwrap();
            for _ in 0..8 {
                tasks.spawn(contend(session.clone(), Arc::clone(&resource), random.fork()));
            }
        }
        timeout(STALL, tasks.join_all()).await.expect("the queue stalled");
        assert!(resource.token.load(SeqCst) > 0);
        wait_for_queue(&server.client(), 0).await;
    }
}
