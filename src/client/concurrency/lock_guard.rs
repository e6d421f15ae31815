//! A lock that is held by a value, and released when that value is dropped.
//!
//! Each guard has its own key in the queue, `<name>/<lease ID in hex>-<16 random hex digits>`. The
//! server therefore orders the guards of one session too, and a late deletion cannot release
//! another guard's lock.
//!
//! A stalled leader can hold a request, and forward it when it resumes. A request with an unknown
//! outcome can therefore create the key again after its release. Nothing limits that delay, so the
//! session watches such a key for as long as it lives.

use std::hash::{BuildHasher, RandomState};
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

use super::loss::LockLost;
use super::session::{
    Entered, RETRY_DELAY, RecipeError, Session, created_at, first_created, queue,
};
use crate::client::Client;
use crate::client::error::{Code, Error, Outcome};
use crate::pb::errors;
use crate::pb::etcdserverpb::{Compare, DeleteRangeRequest, RangeRequest, WatchCreateRequest};

/// A distributed lock that is held until this value is dropped.
///
/// A guard excludes every other holder of the name: the guards of any session including its own, a
/// [`Mutex`](crate::client::Mutex), clientv3's `Mutex` and `etcdctl lock`. The lock is not
/// reentrant, so a task that acquires it twice waits for itself.
///
/// After a drop, a background task releases the lock, and retries if the cluster is unavailable.
/// Call [`unlock`](Self::unlock) before the runtime shuts down. Otherwise, the next holder may have
/// to wait until the lease expires.
///
/// # Examples
///
/// ```
/// use etcdkit::client::{LockGuard, Session};
///
/// # async fn migrate(_fencing_token: i64) {}
/// # #[tokio::main(flavor = "current_thread")]
/// # async fn main() -> Result<(), Box<dyn std::error::Error>> {
/// # let server = etcdkit::server::embedded::Server::start()?;
/// # let client = server.client();
/// let session = Session::new(&client, 10).await?;
/// let lock = LockGuard::acquire(&session, b"migrations").await?;
/// tokio::select! {
///     biased;
///     lost = lock.lost() => eprintln!("{lost}"),
///     () = migrate(lock.revision()) => {}
/// }
/// lock.unlock().await?;
/// # Ok(()) }
/// ```
#[derive(Debug)]
#[must_use = "the lock is released when the guard is dropped"]
#[non_exhaustive]
pub struct LockGuard {
    session: Session,
    key: Bytes,
    revision: i64,
    /// Tells `own_key` that the key is deleted. If this is dropped instead, that task deletes it.
    unlocked: oneshot::Sender<()>,
}

impl LockGuard {
    /// Waits for the lock `name`. Waiters get the lock in the order in which they joined its queue.
    ///
    /// # Errors
    ///
    /// Fails if a call fails or the session expires. The waiter then leaves the queue.
    ///
    /// # Cancel safety
    ///
    /// If you drop this future, for example in a timeout, the waiter leaves the queue.
    pub async fn acquire(session: &Session, name: &[u8]) -> Result<Self, RecipeError> {
        let prefix = queue(name);
        // Use a random suffix, because a counter could repeat in another process that has adopted
        // the same lease.
        let suffix = format!("-{:016x}", RandomState::new().hash_one(()));
        let key = Bytes::from([&session.key(&prefix)[..], suffix.as_bytes()].concat());
        let (entered, on_entered) = oneshot::channel();
        let (unlocked, on_unlocked) = oneshot::channel();
        tokio::spawn(own_key(session.clone(), prefix.clone(), key.clone(), entered, on_unlocked));
        let turn = async {
            let Entered { revision, others, .. } =
                on_entered.await.map_err(|_| RecipeError::SessionExpired)??;
            if others.first().is_some_and(|holder| holder.create_revision != revision) {
                session.wait_for_turn(&prefix, revision).await?;
                session.is_ours(&key, revision).await?;
            }
            Ok::<_, RecipeError>(revision)
        };
        let revision = tokio::select! {
            biased;
            _ = session.gone() => return Err(RecipeError::SessionExpired),
            revision = turn => revision?,
        };
        Ok(Self { session: session.clone(), key, revision, unlocked })
    }

    /// Returns this guard's key in the lock's queue.
    pub fn key(&self) -> &Bytes {
        &self.key
    }

    /// Returns the fencing token: the key's creation revision, which increases with each holder.
    pub fn revision(&self) -> i64 {
        self.revision
    }

    /// Returns a transaction comparison that succeeds while this guard holds the lock.
    pub fn guard(&self) -> Compare {
        created_at(&self.key, self.revision)
    }

    /// Completes when the holder must stop its work.
    ///
    /// [`Mutex::lost`](crate::client::Mutex::lost) describes the timing and its limits.
    pub fn lost(&self) -> impl Future<Output = LockLost> + Send + use<> {
        self.session.clone().loss(self.key.clone(), Some(self.revision))
    }

    /// Releases the lock, and waits for the cluster to confirm that.
    ///
    /// # Errors
    ///
    /// Fails if the call fails. The release then continues in the background, as after a drop.
    pub async fn unlock(self) -> Result<(), RecipeError> {
        self.session.delete(&self.key, self.revision).await?;
        // The task is gone only if its runtime has shut down.
        let _ = self.unlocked.send(());
        Ok(())
    }
}

/// Creates a guard's key, and deletes it when the guard or its `acquire` future is dropped.
///
/// One task does both, so that the deletion after a cancellation cannot overtake the creation.
async fn own_key(
    session: Session,
    prefix: Bytes,
    key: Bytes,
    entered: oneshot::Sender<Result<Entered, RecipeError>>,
    on_unlocked: oneshot::Receiver<()>,
) {
    let value = Bytes::new();
    let first = Some(first_created(&prefix));
    let mut may_apply_late = false;
    let result = tokio::select! {
        result = session.enter_noting_doubt(&key, &value, first, &mut may_apply_late) => result,
        _ = session.gone() => Err(RecipeError::SessionExpired),
    };
    // The receiver is gone after a cancellation.
    let _ = entered.send(result);
    if on_unlocked.await.is_err() {
        release(&session, &key).await;
    }
    if may_apply_late {
        session.spawn(delete_late_copies(session.client().clone(), key, session.ttl()));
    }
}

/// Deletes `key`. Retries until the error is permanent or the lease is no longer renewed.
async fn release(session: &Session, key: &Bytes) {
    let client = session.client().within(session.ttl());
    while let Err(error) = client.delete_range(DeleteRangeRequest::new(key)).await {
        if gives_up(key, &error) {
            return;
        }
        tokio::select! {
            _ = session.gone() => return,
            () = sleep(RETRY_DELAY) => {}
        }
    }
}

/// Deletes a released key whenever it exists again. Returns only after a permanent error.
async fn delete_late_copies(client: Client, key: Bytes, ttl: Duration) {
    let client = client.within(ttl);
    loop {
        match delete_or_watch(&client, &key, ttl).await {
            Err(error) if gives_up(&key, &error) => return,
            _ => sleep(RETRY_DELAY).await,
        }
    }
}

/// Deletes `key` if it exists. Otherwise, waits until it may have been created.
async fn delete_or_watch(client: &Client, key: &Bytes, limit: Duration) -> Result<(), Error> {
    let reply = client.range(RangeRequest::new(key)).await?;
    if !reply.kvs.is_empty() {
        return client.delete_range(DeleteRangeRequest::new(key)).await.map(drop);
    }
    let start_revision = reply.header.unwrap_or_default().revision + 1;
    let request = WatchCreateRequest { key: key.clone(), start_revision, ..Default::default() };
    // However the watch ends, the next read shows whether the key exists.
    let _ = timeout(limit, async { client.watch(request).await?.next().await }).await;
    Ok(())
}

/// Returns whether a failure to delete `key` is permanent, and logs it if so.
fn gives_up(key: &Bytes, error: &Error) -> bool {
    let is_transient = error.is_transient()
        || error.outcome() == Outcome::Unknown
        || error.code() == Code::DeadlineExceeded
        || error.is(errors::TOO_MANY_REQUESTS);
    if !is_transient {
        tracing::warn!(?key, %error, "cannot delete a lock's key before its session ends");
    }
    !is_transient
}
