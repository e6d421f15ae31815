//! The queue of keys behind a lock or an election.

use std::time::Duration;

use bytes::Bytes;
use tokio::sync::oneshot;

use super::kv_client::{KvClient, delete_if_created_at, put_if_created_at};
use super::watcher::Watcher;
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::status::Code;
use crate::server::error::{Refused, texts};
use crate::server::grpc::transport::router::CallInterrupt;
use crate::server::net::context::Local;
use crate::server::read;
use crate::server::write::propose::WriteRequest;

/// How long an interrupted call delays its reply so that its key is deleted first.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(2);

const SESSION_EXPIRED: Refused = Refused::new(Code::Unknown, "mutex: session is expired");
pub(super) const NOT_LEADER: Refused = Refused::new(Code::Unknown, "election: not leader");

/// Builds the read that returns the first key in the queue `name`.
pub(super) fn front(name: &[u8]) -> RangeRequest {
    RangeRequest {
        key: [name, b"/"].concat().into(),
        // End the range after the prefix: `0` is the byte after `/`.
        range_end: [name, b"0"].concat().into(),
        sort_target: SortTarget::Create.into(),
        sort_order: SortOrder::Ascend.into(),
        limit: 1,
        ..Default::default()
    }
}

/// A request for a lock or for leadership.
pub(super) struct Contender {
    pub(super) name: Bytes,
    pub(super) lease: i64,
    /// The value that an election candidate proclaims. A lock has none.
    pub(super) value: Option<Bytes>,
}

/// A contender's place in the queue.
pub(super) struct Ticket {
    pub(super) key: Bytes,
    pub(super) lease: i64,
    pub(super) create_revision: i64,
    /// The store's revision when this call joined the queue.
    pub(super) joined_at: i64,
}

impl Contender {
    /// Joins the queue and waits to be first. Also returns a revision at which the key was first.
    ///
    /// If the call is interrupted or dropped while it waits, the key is deleted. A key that has
    /// reached the front stays, because a retry with the same lease may already rely on it.
    pub(super) async fn acquire(
        self,
        client: KvClient,
        interrupt: CallInterrupt,
    ) -> Result<(Ticket, i64), Refused> {
        // Use a separate task, so that the writes finish even if the client cancels this call.
        let (waiting, canceled) = oneshot::channel::<()>();
        let mut task = tokio::task::spawn_local(async move {
            let ticket = self.join(&client).await?;
            let outcome = tokio::select! {
                biased;
                outcome = self.wait_until_first(&client.local, &ticket) => outcome,
                _ = canceled => Err(texts::CANCELED),
            };
            if outcome.is_err() {
                ticket.leave(&client.local).await;
            }
            Ok((ticket, outcome?))
        });
        let interrupted = tokio::select! {
            outcome = &mut task => return outcome.map_err(Refused::unknown)?,
            status = interrupt.wait() => status,
        };
        drop(waiting);
        match tokio::time::timeout(CLEANUP_TIMEOUT, task).await {
            Ok(Ok(Ok(acquired))) => Ok(acquired),
            _ => Err(interrupted),
        }
    }

    /// Creates the contender's key unless it exists.
    ///
    /// This checks every permission the call needs. Later steps skip the check, so that the key can
    /// still be deleted if the token expires during a long wait.
    async fn join(&self, client: &KvClient) -> Result<Ticket, Refused> {
        let lease = client.lease_or_grant(self.lease).await?;
        // Go formats a negative number with a sign, not as two's complement.
        let suffix = format!("/{}{:x}", if lease < 0 { "-" } else { "" }, lease.unsigned_abs());
        let key = Bytes::from([&self.name[..], suffix.as_bytes()].concat());
        let txn = put_if_created_at(&key, 0, self.value.clone().unwrap_or_default(), lease);
        // The second read is there to require read permission for the whole queue.
        let txn = txn.otherwise(RangeRequest::new(&key)).otherwise(front(&self.name));
        let reply = client.txn(txn).await?;
        let joined_at = reply.header.unwrap_or_default().revision;
        let existing = match reply.responses.into_iter().next().and_then(|op| op.response) {
            Some(Response::ResponseRange(mut range)) => range.kvs.pop(),
            _ => None,
        };
        let create_revision = existing.as_ref().map_or(joined_at, |kv| kv.create_revision);
        if let (Some(existing), Some(value)) = (existing, &self.value)
            && existing.value != value
        {
            // If the key is gone by now, `wait_until_first` reports it.
            client.txn(put_if_created_at(&key, create_revision, value.clone(), lease)).await?;
        }
        Ok(Ticket { key, lease, create_revision, joined_at })
    }

    /// Waits until `ticket` is first in the queue. Watches only the key just ahead of the ticket,
    /// so that each release wakes only one waiter.
    async fn wait_until_first(&self, local: &Local, ticket: &Ticket) -> Result<i64, Refused> {
        let own = RangeRequest::new(&ticket.key);
        let ahead = RangeRequest {
            sort_order: SortOrder::Descend.into(),
            max_create_revision: ticket.create_revision - 1,
            keys_only: true,
            ..front(&self.name)
        };
        loop {
            let view = local.node.view();
            let revision = view.revision();
            let own = read::range(&view, &own)?.kvs.pop();
            if own.is_none_or(|kv| kv.create_revision != ticket.create_revision) {
                return Err(if self.value.is_some() { NOT_LEADER } else { SESSION_EXPIRED });
            }
            let Some(ahead) = read::range(&view, &ahead)?.kvs.pop() else { return Ok(revision) };
            // A view pins database pages, so it must not be held during the wait.
            drop(view);
            let mut watcher = Watcher::after(local, revision, ahead.key, Bytes::new());
            while watcher.next_put().await.is_some() {}
        }
    }
}

impl Ticket {
    async fn leave(&self, local: &Local) {
        let txn = delete_if_created_at(&self.key, self.create_revision);
        if let Err(error) = local.node.propose(WriteRequest::Txn(Box::new(txn))).await {
            let key = self.key.escape_ascii();
            tracing::warn!(%key, %error, "failed to delete a waiter's key; it expires with its lease");
        }
    }
}
