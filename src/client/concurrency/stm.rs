//! Software transactional memory: optimistic transactions that restart on conflict.
//!
//! A commit that conflicts also fetches the current values of the keys that were read, so the next
//! attempt need not read them again.

use std::collections::BTreeMap;

use bytes::Bytes;

use crate::client::Client;
use crate::client::error::Error;
use crate::client::rpc::rpc_errors;
use crate::pb::etcdserverpb::response_op::Response as Reply;
use crate::pb::etcdserverpb::{
    Compare, DeleteRangeRequest, PutRequest, RangeRequest, TxnRequest, TxnResponse, compare,
};
use crate::pb::mvccpb::KeyValue;

/// The isolation level of an [`Stm`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Isolation {
    /// Reads use one revision. A later change to a key that was read or written is a conflict.
    #[default]
    SerializableSnapshot,
    /// Reads use one revision. A change to a key that was read is a conflict.
    Serializable,
    /// Each key is read once, at any revision. A change to a key that was read is a conflict.
    RepeatableReads,
    /// Each key is read once, at any revision. There are no conflicts.
    ReadCommitted,
}

impl Isolation {
    fn pins(self) -> bool {
        matches!(self, Self::SerializableSnapshot | Self::Serializable)
    }
}

/// One attempt of an optimistic transaction. Writes are buffered until the commit.
#[derive(Debug)]
pub struct Stm {
    client: Client,
    isolation: Isolation,
    reads: BTreeMap<Bytes, Option<KeyValue>>,
    /// The value and lease to write for each key, or `None` to delete the key.
    writes: BTreeMap<Bytes, Option<(Bytes, i64)>>,
    /// The revision of all reads. 0 before the first read, or if reads may use any revision.
    pinned: i64,
    /// The keys that the last failed commit read back, at revision `prefetched_at`.
    prefetched: BTreeMap<Bytes, Option<KeyValue>>,
    prefetched_at: i64,
}

/// The result of [`Stm::commit`].
#[derive(Debug)]
pub enum Commit {
    /// The writes were applied.
    Done(TxnResponse),
    /// Another client changed a key. Retry with the enclosed `Stm`, which has the current values.
    Conflict(Stm),
}

/// Runs `apply` in a transaction, and repeats it after each conflict.
///
/// `apply` may run several times, so it should have no other side effects.
///
/// # Errors
///
/// Fails if `apply` or the commit fails. A commit with an unknown outcome is not repeated.
///
/// # Examples
///
/// ```no_run
/// use etcdkit::client::{Error, Isolation, transact};
///
/// # async fn example(client: etcdkit::client::Client) -> Result<(), Error> {
/// transact(&client, Isolation::default(), async |stm| {
///     if let Some(value) = stm.get(b"old-name").await? {
///         stm.put("new-name", value);
///         stm.delete("old-name");
///     }
///     Ok::<_, Error>(())
/// })
/// .await?;
/// # Ok(()) }
/// ```
pub async fn transact<T, E: From<Error>>(
    client: &Client,
    isolation: Isolation,
    mut apply: impl AsyncFnMut(&mut Stm) -> Result<T, E>,
) -> Result<(T, TxnResponse), E> {
    let mut stm = Stm::new(client, isolation);
    loop {
        let value = apply(&mut stm).await?;
        match stm.commit().await? {
            Commit::Done(reply) => return Ok((value, reply)),
            Commit::Conflict(again) => stm = again,
        }
    }
}

impl Stm {
    /// Starts one attempt of a transaction. Use [`transact`] to retry conflicts automatically.
    pub fn new(client: &Client, isolation: Isolation) -> Self {
        Self {
            client: client.clone(),
            isolation,
            reads: BTreeMap::new(),
            writes: BTreeMap::new(),
            pinned: 0,
            prefetched: BTreeMap::new(),
            prefetched_at: 0,
        }
    }

    /// Returns the value of `key`, including this transaction's own writes.
    pub async fn get(&mut self, key: &[u8]) -> Result<Option<Bytes>, Error> {
        if let Some(written) = self.writes.get(key) {
            return Ok(written.as_ref().map(|(value, _)| value.clone()));
        }
        Ok(self.read(key).await?.map(|kv| kv.value))
    }

    /// Returns the modification revision of `key`, or 0 if it is absent. Ignores buffered writes.
    pub async fn revision(&mut self, key: &[u8]) -> Result<i64, Error> {
        Ok(self.read(key).await?.map_or(0, |kv| kv.mod_revision))
    }

    async fn read(&mut self, key: &[u8]) -> Result<Option<KeyValue>, Error> {
        if let Some(kv) = self.reads.get(key) {
            return Ok(kv.clone());
        }
        let key = Bytes::copy_from_slice(key);
        // Use a prefetched key, unless the reads are pinned to another revision.
        let is_pinned_elsewhere =
            self.isolation.pins() && self.pinned != 0 && self.pinned != self.prefetched_at;
        if !is_pinned_elsewhere && let Some(kv) = self.prefetched.remove(&key) {
            if self.isolation.pins() {
                self.pinned = self.prefetched_at;
            }
            self.reads.insert(key, kv.clone());
            return Ok(kv);
        }
        let request = RangeRequest {
            key: key.clone(),
            revision: self.pinned,
            // This is etcd's flag for a local read, not `Isolation::Serializable`. A local read may
            // be stale, which causes a conflict at commit, except under `ReadCommitted`.
            serializable: self.pinned != 0 || !self.isolation.pins(),
            ..Default::default()
        };
        let reply = match self.client.range(request.clone()).await {
            // A follower can lag behind the member that served the first read. A linearizable read
            // waits until the follower has caught up.
            Err(error) if error.is_text(rpc_errors::FUTURE_REVISION) => {
                self.client.range(RangeRequest { serializable: false, ..request }).await?
            }
            reply => reply?,
        };
        if self.isolation.pins() && self.pinned == 0 {
            self.pinned = reply.header.as_ref().map_or(0, |header| header.revision);
        }
        let kv = reply.kvs.into_iter().next();
        self.reads.insert(key, kv.clone());
        Ok(kv)
    }

    /// Sets `key` at the commit.
    pub fn put(&mut self, key: impl Into<Bytes>, value: impl Into<Bytes>) {
        self.put_with_lease(key, value, 0);
    }

    /// Sets `key` at the commit, and attaches it to `lease`.
    pub fn put_with_lease(&mut self, key: impl Into<Bytes>, value: impl Into<Bytes>, lease: i64) {
        self.writes.insert(key.into(), Some((value.into(), lease)));
    }

    /// Deletes `key` at the commit.
    pub fn delete(&mut self, key: impl Into<Bytes>) {
        self.writes.insert(key.into(), None);
    }

    fn request(&self) -> TxnRequest {
        let mut compare = Vec::new();
        if self.isolation != Isolation::ReadCommitted {
            compare.extend(self.reads.iter().map(|(key, kv)| {
                let revision = kv.as_ref().map_or(0, |kv| kv.mod_revision);
                Compare::mod_revision(key, compare::CompareResult::Equal, revision)
            }));
        }
        if self.isolation == Isolation::SerializableSnapshot && self.pinned != 0 {
            compare.extend(self.writes.keys().filter(|key| !self.reads.contains_key(*key)).map(
                |key| {
                    Compare::mod_revision(
                        key,
                        compare::CompareResult::Less,
                        self.pinned.saturating_add(1),
                    )
                },
            ));
        }
        let success = self.writes.iter().map(|(key, written)| match written {
            Some((value, lease)) => {
                PutRequest { lease: *lease, ..PutRequest::new(key, value) }.into()
            }
            None => DeleteRangeRequest::new(key).into(),
        });
        let failure = self.reads.keys().map(|key| RangeRequest::new(key).into());
        TxnRequest { success: success.collect(), failure: failure.collect(), compare }
    }

    /// Applies the writes atomically, unless there is a conflict.
    pub async fn commit(self) -> Result<Commit, Error> {
        let reply = self.client.txn(self.request()).await?;
        if reply.succeeded {
            return Ok(Commit::Done(reply));
        }
        let mut next = Self::new(&self.client, self.isolation);
        next.prefetched_at = reply.header.as_ref().map_or(0, |header| header.revision);
        for (key, op) in self.reads.into_keys().zip(reply.responses) {
            if let Some(Reply::ResponseRange(range)) = op.response {
                next.prefetched.insert(key, range.kvs.into_iter().next());
            }
        }
        Ok(Commit::Conflict(next))
    }
}
