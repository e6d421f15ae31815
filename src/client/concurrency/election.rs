//! Leader election. The candidate with the oldest key under the election's name is the leader.

use bytes::Bytes;

use super::loss::LockLost;
use super::session::{RecipeError, Session, created_at, first_created, queue};
use crate::client::Client;
use crate::client::error::{Error, Outcome};
use crate::client::watch::Watcher;
use crate::pb::etcdserverpb::{
    DeleteRangeRequest, PutRequest, RangeResponse, RequestOp, ResponseHeader, TxnRequest,
    WatchCreateRequest,
};
use crate::pb::mvccpb::{KeyValue, event::EventType};

/// A candidate in an election. It is compatible with clientv3's `Election` and `etcdctl elect`.
#[derive(Debug)]
pub struct Election {
    session: Session,
    prefix: Bytes,
    key: Bytes,
    revision: i64,
    /// Whether the candidate's key may exist.
    entered: bool,
    /// Whether the key reached the front of the queue, and has not been given up.
    is_held: bool,
}

impl Election {
    /// Creates a candidate for the election `name`, without campaigning.
    pub fn new(session: &Session, name: &[u8]) -> Self {
        let prefix = queue(name);
        let key = session.key(&prefix);
        Self { session: session.clone(), prefix, key, revision: 0, entered: false, is_held: false }
    }

    /// Returns this candidate's key.
    pub fn key(&self) -> &Bytes {
        &self.key
    }

    /// Returns the key's creation revision, usable as a fencing token. It is 0 before a campaign.
    pub fn revision(&self) -> i64 {
        self.revision
    }

    /// Publishes `value` and waits until this candidate leads.
    ///
    /// If you drop this future, call [`resign`](Self::resign) to leave the queue.
    ///
    /// # Errors
    ///
    /// Fails if a call fails or the session expires. The candidate then leaves the queue.
    pub async fn campaign(&mut self, value: &[u8]) -> Result<ResponseHeader, RecipeError> {
        let result = self.wait(value).await;
        self.is_held = result.is_ok();
        if result.is_err() {
            let _ = self.resign().await;
        }
        result
    }

    async fn wait(&mut self, value: &[u8]) -> Result<ResponseHeader, RecipeError> {
        let value = Bytes::copy_from_slice(value);
        self.entered = true;
        self.is_held = false;
        self.revision = 0;
        let entered = self.session.enter(&self.key, &value, None).await?;
        self.revision = entered.revision;
        if entered.existing.is_some_and(|own| own.value != value) {
            self.proclaim(&value).await?;
        }
        self.session.wait_for_turn(&self.prefix, self.revision).await?;
        self.session.is_ours(&self.key, self.revision).await
    }

    /// Changes the published value without a new election.
    ///
    /// # Errors
    ///
    /// Returns [`RecipeError::NotLeader`] if this candidate's key no longer exists.
    pub async fn proclaim(&mut self, value: &[u8]) -> Result<ResponseHeader, RecipeError> {
        let put = PutRequest { lease: self.session.lease(), ..PutRequest::new(&self.key, value) };
        match self.if_ours(put.into()).await? {
            Some(header) => Ok(header),
            None => {
                // If `revision` is 0, an interrupted campaign may have created the key. Keep
                // `entered` in that case, so that `resign` deletes the key.
                if self.revision != 0 {
                    self.entered = false;
                }
                self.is_held = false;
                self.revision = 0;
                Err(RecipeError::NotLeader)
            }
        }
    }

    /// Completes when the leader must stop its work, or at once if this candidate does not lead.
    ///
    /// It has the guarantees and limits of [`Mutex::lost`](crate::client::Mutex::lost). Call
    /// [`resign`](Self::resign) or [`Session::close`] once the work has stopped.
    pub fn lost(&self) -> impl Future<Output = LockLost> + Send + use<> {
        self.session.clone().loss(self.key.clone(), self.is_held.then_some(self.revision))
    }

    /// Waits until the leader's key no longer exists, which lets the next candidate lead.
    pub(crate) async fn wait_for_deletion(&self) {
        self.session.wait_for_deletion(&self.key, self.revision).await;
    }

    /// Steps down, or leaves the queue.
    pub async fn resign(&mut self) -> Result<(), RecipeError> {
        self.is_held = false;
        if !self.entered {
            return Ok(());
        }
        if self.revision == 0 {
            // Delete the key anyway, because an interrupted campaign may still have created the
            // key.
            self.session.delete(&self.key, 0).await?;
        } else {
            self.if_ours(DeleteRangeRequest::new(&self.key).into()).await?;
        }
        self.entered = false;
        self.revision = 0;
        Ok(())
    }

    /// Runs `op` if the key still belongs to this campaign. `op` must be idempotent, because it is
    /// retried once if the connection is lost.
    async fn if_ours(&self, op: RequestOp) -> Result<Option<ResponseHeader>, RecipeError> {
        if self.revision == 0 {
            return Ok(None);
        }
        let txn = TxnRequest::new().when(created_at(&self.key, self.revision)).then(op);
        let call = || self.session.client().txn(txn.clone());
        let reply = match call().await {
            Err(error @ Error::Lost { .. }) if error.outcome() == Outcome::Unknown => {
                call().await?
            }
            result => result?,
        };
        let header = reply.header.ok_or(RecipeError::Reply("no header"))?;
        Ok(reply.succeeded.then_some(header))
    }
}

/// Returns the key and value of the current leader of the election `name`.
///
/// # Errors
///
/// Returns [`RecipeError::NoLeader`] if there is no candidate.
pub async fn leader(client: &Client, name: &[u8]) -> Result<KeyValue, RecipeError> {
    let reply = client.range(first_created(&queue(name))).await?;
    reply.kvs.into_iter().next().ok_or(RecipeError::NoLeader)
}

/// Follows the leaders of an election and their values.
#[derive(Debug)]
pub struct Observer {
    client: Client,
    prefix: Bytes,
    /// The watch on the current leader's key.
    following: Option<Watcher>,
    waiting: std::collections::VecDeque<RangeResponse>,
    /// The `count` field of the range response that found the leader. As in clientv3, it is copied
    /// into each response that reports a new value from that leader.
    count: i64,
}

impl Observer {
    /// Creates an observer of the election `name`.
    pub fn new(client: &Client, name: &[u8]) -> Self {
        Self {
            client: client.clone(),
            prefix: queue(name),
            following: None,
            waiting: std::collections::VecDeque::new(),
            count: 0,
        }
    }

    /// Returns the current leader on the first call. Later calls wait for a new leader or a new
    /// value.
    pub async fn next(&mut self) -> Result<RangeResponse, RecipeError> {
        loop {
            if let Some(kv) = self.waiting.pop_front() {
                return Ok(kv);
            }
            let Some(watcher) = &mut self.following else {
                let (header, kv) = self.find().await?;
                let request = WatchCreateRequest {
                    key: kv.key.clone(),
                    // Start after the revision of the read, not at the key's `mod_revision`, which
                    // may have been compacted.
                    start_revision: header.revision + 1,
                    ..Default::default()
                };
                self.following = Some(self.client.watch(request).await?);
                return Ok(RangeResponse {
                    header: Some(header),
                    kvs: vec![kv],
                    more: false,
                    count: 0,
                });
            };
            match watcher.next().await {
                Ok(Some(reply)) => {
                    for event in reply.events {
                        match event.r#type() {
                            EventType::Put => self.waiting.push_back(RangeResponse {
                                header: reply.header,
                                kvs: event.kv.into_iter().collect(),
                                more: false,
                                count: self.count,
                            }),
                            EventType::Delete => {
                                self.following = None;
                                break;
                            }
                        }
                    }
                }
                Ok(None) => self.following = None,
                Err(error) if error.needs_new_read() => self.following = None,
                Err(error) => return Err(error.into()),
            }
        }
    }

    /// Waits for a leader, and returns its key and value. The returned header holds the revision at
    /// which the key was found.
    async fn find(&mut self) -> Result<(ResponseHeader, KeyValue), RecipeError> {
        loop {
            let reply = self.client.range(first_created(&self.prefix)).await?;
            self.count = reply.count;
            let header = reply.header.ok_or(RecipeError::Reply("no header"))?;
            if let Some(kv) = reply.kvs.into_iter().next() {
                return Ok((header, kv));
            }
            let request = WatchCreateRequest {
                start_revision: header.revision + 1,
                ..WatchCreateRequest::prefix(&self.prefix)
            };
            let mut watcher = self.client.watch(request).await?;
            loop {
                match watcher.next().await {
                    Ok(Some(reply)) => {
                        let put = |e: &crate::pb::mvccpb::Event| e.r#type() == EventType::Put;
                        if let Some(event) = reply.events.into_iter().find(put)
                            && let Some(kv) = event.kv
                        {
                            // Use the event's revision, as clientv3 does. The caller watches from
                            // the next revision, so it also gets any later events in this reply.
                            let revision = kv.mod_revision;
                            let header = reply.header.unwrap_or_default();
                            return Ok((ResponseHeader { revision, ..header }, kv));
                        }
                    }
                    Ok(None) => break,
                    Err(error) if error.needs_new_read() => break,
                    Err(error) => return Err(error.into()),
                }
            }
        }
    }
}
