//! Sessions, and the queue that locks and elections share.
//!
//! Each contender has the key `<name>/<lease ID in hex>`, as in clientv3. A `LockGuard` adds a
//! suffix. The queue is ordered by creation revision.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use tokio::time::{Instant, sleep, timeout};

use super::keepalive::{KeepAlive, KeepAliveError};
use crate::client::Client;
use crate::client::error::{Code, Error, Outcome};
use crate::client::kv::keys::key_of;
use crate::client::layers::retry::backoff;
use crate::client::state::tasks::Tasks;
use crate::client::watch::WatchError;
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::pb::etcdserverpb::response_op::Response as Reply;
use crate::pb::etcdserverpb::{
    Compare, DeleteRangeRequest, LeaseGrantRequest, LeaseRevokeRequest, PutRequest, RangeRequest,
    ResponseHeader, TxnRequest, TxnResponse, WatchCreateRequest, compare,
};
use crate::pb::mvccpb::{KeyValue, event::EventType};

pub(super) const RETRY_DELAY: Duration = Duration::from_millis(200);

/// An error from a lock or an election.
#[derive(Debug, Clone, thiserror::Error)]
pub enum RecipeError {
    /// A call failed.
    #[error(transparent)]
    Call(#[from] Error),
    /// The watch on another contender failed.
    #[error(transparent)]
    Watch(#[from] WatchError),
    /// The session's key disappeared from the queue: the lease ended, or the key was deleted.
    #[error("session is expired")]
    SessionExpired,
    /// `try_lock` found another holder.
    #[error("locked by another session")]
    Locked,
    /// The lock was already released.
    #[error("lock has already been released")]
    Released,
    /// The candidate has not campaigned, or its key no longer exists.
    #[error("election: not leader")]
    NotLeader,
    /// The election has no candidate.
    #[error("election: no leader")]
    NoLeader,
    /// The server's reply does not match the request.
    #[error("unexpected reply: {0}")]
    Reply(&'static str),
}

/// A lease that is renewed until the session and all its locks and elections are dropped.
#[derive(Debug, Clone)]
pub struct Session(Arc<Parts>);

#[derive(Debug)]
struct Parts {
    client: Client,
    lease: i64,
    ttl: i64,
    /// When the grant was sent.
    since: Instant,
    kept: KeepAlive,
    tasks: Tasks,
}

impl Session {
    /// Grants a lease of `ttl` seconds and starts to renew it.
    pub async fn new(client: &Client, ttl: i64) -> Result<Self, Error> {
        let since = Instant::now();
        let lease = client.lease_grant(LeaseGrantRequest { ttl, id: 0 }).await?;
        Ok(Self::adopt(client, lease.id, lease.ttl, since))
    }

    /// Starts to renew an existing lease of `ttl` seconds. `since` is the time at which the grant
    /// or the last renewal was sent.
    pub fn adopt(client: &Client, lease: i64, ttl: i64, since: Instant) -> Self {
        let kept = client.keep_alive_from(lease, since + seconds(ttl));
        Self(Arc::new(Parts {
            client: client.clone(),
            lease,
            ttl,
            since,
            kept,
            tasks: Tasks::default(),
        }))
    }

    /// Returns the lease ID.
    pub fn lease(&self) -> i64 {
        self.0.lease
    }

    /// Returns the session's client.
    pub fn client(&self) -> &Client {
        &self.0.client
    }

    /// Waits until the lease is lost. Another session may acquire this session's locks shortly
    /// before this returns. To stop in time, use [`Mutex::lost`](crate::client::Mutex::lost).
    pub async fn gone(&self) -> KeepAliveError {
        self.0.kept.gone().await
    }

    pub(crate) fn ttl(&self) -> Duration {
        seconds(self.0.ttl)
    }

    /// Returns when the last acknowledged grant or renewal was sent. The lease does not expire
    /// within one TTL of that time.
    pub(crate) fn confirmed_at(&self) -> Instant {
        self.0.kept.confirmed_at().unwrap_or(self.0.since)
    }

    /// Sends a renewal ahead of its schedule.
    pub(super) fn renew_now(&self) {
        self.0.kept.renew_now();
    }

    /// Runs `task` until the session is dropped. The task must not own a clone of the session.
    pub(super) fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        self.0.tasks.spawn(task);
    }

    /// Revokes the lease, which releases all its locks. Gives up after one TTL.
    pub async fn close(self) -> Result<(), Error> {
        let client = self.0.client.within(seconds(self.0.ttl));
        client.lease_revoke(LeaseRevokeRequest { id: self.0.lease }).await.map(|_| ())
    }

    pub(crate) fn key(&self, prefix: &[u8]) -> Bytes {
        [prefix, format!("{:x}", self.0.lease).as_bytes()].concat().into()
    }

    /// Joins a queue by creating `key` unless it exists. The same transaction runs the range
    /// request `also`. The transaction is idempotent, so it is retried like a read.
    pub(crate) async fn enter(
        &self,
        key: &Bytes,
        value: &Bytes,
        also: Option<RangeRequest>,
    ) -> Result<Entered, RecipeError> {
        self.enter_noting_doubt(key, value, also, &mut false).await
    }

    /// Like [`Session::enter`], and sets `may_apply_late` if an attempt has an unknown outcome.
    pub(super) async fn enter_noting_doubt(
        &self,
        key: &Bytes,
        value: &Bytes,
        also: Option<RangeRequest>,
        may_apply_late: &mut bool,
    ) -> Result<Entered, RecipeError> {
        let put = PutRequest { lease: self.0.lease, ..PutRequest::new(key, value) };
        let mut txn =
            TxnRequest::new().when(created_at(key, 0)).then(put).otherwise(RangeRequest::new(key));
        if let Some(also) = also {
            txn = txn.then(also.clone()).otherwise(also);
        }
        let core = &self.0.client.core;
        let mut attempts = 0;
        let reply = loop {
            let error = match self.0.client.txn(txn.clone()).await {
                Ok(reply) => break reply,
                Err(error) => error,
            };
            attempts += 1;
            *may_apply_late |= error.outcome() == Outcome::Unknown;
            let passes = match &error {
                Error::Lost { .. } => true,
                Error::Status { status, .. } => matches!(
                    status.upstream_code(),
                    Code::Unavailable | Code::DeadlineExceeded | Code::Canceled
                ),
                _ => false,
            };
            let again = passes && error.outcome() == Outcome::Unknown;
            if !again || attempts >= core.config.max_attempts {
                return Err(error.into());
            }
            if let Some(pause) = backoff(&core.config, attempts, core.balancer.channels().len()) {
                sleep(pause).await;
            }
        };
        Entered::read(reply)
    }

    /// Deletes the session's key. `revision` is its create revision, or 0 if that is unknown.
    pub(crate) async fn delete(
        &self,
        key: &Bytes,
        revision: i64,
    ) -> Result<ResponseHeader, RecipeError> {
        let request = DeleteRangeRequest::new(key);
        let header = match self.0.client.delete_range(request.clone()).await {
            // The retry checks the create revision, so that it does not delete a recreated key.
            Err(error) if error.outcome() == Outcome::Unknown && revision != 0 => {
                let txn = TxnRequest::new().when(created_at(key, revision)).then(request);
                self.0.client.txn(txn).await?.header
            }
            Err(error) if error.outcome() == Outcome::Unknown => {
                self.0.client.delete_range(request).await?.header
            }
            result => result?.header,
        };
        header.ok_or(RecipeError::Reply("no header"))
    }

    /// Checks that the key created at `revision` still exists, because its lease may have expired
    /// while the caller waited in the queue.
    pub(crate) async fn is_ours(
        &self,
        key: &Bytes,
        revision: i64,
    ) -> Result<ResponseHeader, RecipeError> {
        let reply = self.0.client.range(RangeRequest::new(key)).await?;
        if !reply.kvs.iter().any(|kv| kv.create_revision == revision) {
            return Err(RecipeError::SessionExpired);
        }
        reply.header.ok_or(RecipeError::Reply("no header"))
    }

    /// Waits until the key created at `revision` no longer exists. Retries after any error.
    pub(crate) async fn wait_for_deletion(&self, key: &Bytes, revision: i64) {
        loop {
            let watched = async {
                let header = self.is_ours(key, revision).await?;
                self.watch_for_deletion(key.clone(), header.revision).await
            };
            // After a restore, the key can be gone without an event, so read it again now and then.
            match timeout(self.ttl(), watched).await.unwrap_or(Ok(false)) {
                Err(RecipeError::SessionExpired) | Ok(true) => return,
                Err(_) | Ok(false) => sleep(RETRY_DELAY).await,
            }
        }
    }

    /// Watches a key that existed at `revision`. Returns `true` when it is deleted, or `false` if
    /// the caller must read it again.
    async fn watch_for_deletion(&self, key: Bytes, revision: i64) -> Result<bool, RecipeError> {
        let request =
            WatchCreateRequest { key, start_revision: revision + 1, ..Default::default() };
        let mut watcher = self.0.client.watch(request).await?;
        loop {
            match watcher.next().await {
                Ok(Some(reply)) => {
                    if reply.events.iter().any(|event| event.r#type() == EventType::Delete) {
                        return Ok(true);
                    }
                }
                // Let the caller read again, because the deletion may have been compacted.
                Err(WatchError::Compacted { .. }) | Ok(None) => return Ok(false),
                Err(error) => return Err(error.into()),
            }
        }
    }

    /// Waits until all keys under `prefix` that were created before `revision` are deleted.
    ///
    /// Each waiter watches only its predecessor, so a release wakes one waiter.
    pub(crate) async fn wait_for_turn(
        &self,
        prefix: &[u8],
        revision: i64,
    ) -> Result<ResponseHeader, RecipeError> {
        let client = &self.0.client;
        loop {
            let last = RangeRequest {
                max_create_revision: revision - 1,
                sort_order: SortOrder::Descend.into(),
                sort_target: SortTarget::Create.into(),
                limit: 1,
                ..RangeRequest::prefix(prefix)
            };
            let reply = client.range(last).await?;
            let header = reply.header.ok_or(RecipeError::Reply("no header"))?;
            let Some(before) = reply.kvs.into_iter().next() else { return Ok(header) };
            self.watch_for_deletion(before.key, header.revision).await?;
        }
    }
}

/// Converts a TTL to a duration, capped so that adding it to an `Instant` cannot overflow.
fn seconds(ttl: i64) -> Duration {
    Duration::from_secs(ttl.clamp(1, 1 << 30).unsigned_abs())
}

#[derive(Debug)]
pub(crate) struct Entered {
    pub(crate) header: ResponseHeader,
    /// The key's create revision, which is its position in the queue and its fencing token.
    pub(crate) revision: i64,
    /// The session's key, if it already existed.
    pub(crate) existing: Option<KeyValue>,
    /// The result of the `also` range request that was passed to `Session::enter`.
    pub(crate) others: Vec<KeyValue>,
}

impl Entered {
    fn read(reply: TxnResponse) -> Result<Self, RecipeError> {
        let header = reply.header.ok_or(RecipeError::Reply("no header"))?;
        let mut replies = reply.responses.into_iter().map(|op| op.response);
        let own = replies.next().flatten();
        let others = match replies.next().flatten() {
            Some(Reply::ResponseRange(range)) => range.kvs,
            _ => Vec::new(),
        };
        let (revision, existing) = match own {
            Some(Reply::ResponsePut(_)) if reply.succeeded => (header.revision, None),
            Some(Reply::ResponseRange(range)) if !reply.succeeded => {
                let own = range.kvs.into_iter().next();
                let own = own.ok_or(RecipeError::Reply("the session's key is missing"))?;
                (own.create_revision, Some(own))
            }
            _ => return Err(RecipeError::Reply("the responses do not match the transaction")),
        };
        Ok(Self { header, revision, existing, others })
    }
}

/// Returns a comparison that succeeds if `key` was created at `revision`. 0 matches a missing key.
pub(crate) fn created_at(key: &Bytes, revision: i64) -> Compare {
    Compare::create_revision(key, compare::CompareResult::Equal, revision)
}

/// Returns a request for the oldest key under a prefix, which is the lock holder or the leader.
pub(crate) fn first_created(prefix: &[u8]) -> RangeRequest {
    RangeRequest {
        sort_order: SortOrder::Ascend.into(),
        sort_target: SortTarget::Create.into(),
        limit: 1,
        ..RangeRequest::prefix(prefix)
    }
}

/// Returns the key prefix of a lock or election.
pub(crate) fn queue(name: &[u8]) -> Bytes {
    key_of(&[name, b"/"])
}
