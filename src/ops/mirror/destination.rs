//! Writes to a mirror's destination, and notices if it has lost earlier writes.
//!
//! A restore with a revision bump can keep the cluster ID and raises the revision, so only the keys
//! show it. A restore loses the newest writes first. Each write is therefore a transaction that
//! checks the last put whose key should still exist, and some deletions after that put.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use bytes::Bytes;

use crate::client::{Client, ClusterHistory, Error, Outcome};
use crate::pb::errors;
use crate::pb::etcdserverpb::compare::CompareResult::Equal;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{Compare, RangeRequest, ResponseHeader, TxnRequest};

/// How many puts are remembered. An older one is checked once the newer keys have been deleted.
const MAX_PUTS: usize = 128;
const MAX_DELETIONS: usize = 8;

/// A put or a deletion that the destination acknowledged.
#[derive(Clone)]
struct Write {
    key: Bytes,
    /// The destination's revision after the write.
    revision: i64,
    /// The key's mod revision after the write, which is 0 for a deletion.
    mod_revision: i64,
    at: Instant,
    /// How long the key had existed. It is the maximum if the put of a deleted key was forgotten.
    age: Duration,
}

pub(super) struct MirrorDestination<'a> {
    client: &'a Client,
    note: &'a dyn Fn(&str),
    history: ClusterHistory,
    /// The last write of each remembered key is in one of these two lists. The newest put is last.
    puts: VecDeque<Write>,
    deletions: VecDeque<Write>,
    /// The destination's revision when it last passed a check.
    verified_at: i64,
    can_read: bool,
}

impl<'a> MirrorDestination<'a> {
    pub(super) fn new(client: &'a Client, note: &'a dyn Fn(&str)) -> Self {
        let (history, puts, deletions) = Default::default();
        Self { client, note, history, puts, deletions, verified_at: 0, can_read: true }
    }

    pub(super) async fn write_unchecked(
        &self,
        ops: &[Request],
    ) -> Result<Option<ResponseHeader>, Error> {
        match ops {
            [Request::RequestPut(put)] => Ok(self.client.put(put.clone()).await?.header),
            _ => Ok(self.client.txn(transaction(ops)).await?.header),
        }
    }

    /// Applies `ops`, or fails with [`Error::HistoryChanged`] if an earlier write is lost.
    pub(super) async fn write(&mut self, ops: &[Request]) -> Result<(), Error> {
        let result = self.check_and_write(ops).await;
        if result.as_ref().is_err_and(|error| error.outcome() != Outcome::NotApplied) {
            // The absence of a key that this attempt may have deleted proves nothing.
            for op in ops {
                if let Request::RequestDeleteRange(delete) = op {
                    self.forget(&delete.key);
                }
            }
        }
        let Some(header) = result? else { return Ok(()) };
        self.history.confirm(Some(header))?;
        self.verified_at = header.revision;
        ops.iter().for_each(|op| self.remember(op, header.revision));
        Ok(())
    }

    async fn check_and_write(&mut self, ops: &[Request]) -> Result<Option<ResponseHeader>, Error> {
        let unchanged =
            |write: &Write| Compare::mod_revision(&write.key, Equal, write.mod_revision);
        let compare: Vec<_> = self.last_writes().iter().map(unchanged).collect();
        if !compare.is_empty() {
            match self.client.txn(TxnRequest { compare, ..transaction(ops) }).await {
                Ok(reply) if reply.succeeded => return Ok(reply.header),
                Err(error) if !may_be_due_to_comparisons(&error) => return Err(error),
                _ => self.verify().await?,
            }
        }
        self.write_unchecked(ops).await
    }

    /// Reads the last writes, and fails with [`Error::HistoryChanged`] if one is lost. This method
    /// is cancel safe.
    pub(super) async fn verify(&mut self) -> Result<(), Error> {
        let mut verified_at = self.verified_at;
        for write in self.last_writes() {
            let (found, header) = match self.mod_revision(&write.key, 0).await {
                Err(error) if error.is(errors::PERMISSION_DENIED) => {
                    (self.note)(
                        "the user cannot read the destination, so a restore there can go unnoticed",
                    );
                    self.can_read = false;
                    return Ok(());
                }
                result => result?,
            };
            self.history.confirm(header)?;
            if found != write.mod_revision {
                if self.is_lost(&write, found).await? {
                    // Mention the other cause if the key is absent, because a deletion and a
                    // compaction between two checks look the same.
                    let doubt =
                        if found == 0 { ", unless another client deleted that key" } else { "" };
                    let key = write.key.escape_ascii();
                    let evidence =
                        format!("it has lost the mirror's last change to \"{key}\"{doubt}");
                    return Err(Error::HistoryChanged { evidence });
                }
                self.forget(&write.key);
            }
            verified_at = header.map_or(verified_at, |header| header.revision);
        }
        self.verified_at = verified_at;
        Ok(())
    }

    /// Tells a lost write from a later change by another client. `found` is the key's mod revision.
    async fn is_lost(&self, write: &Write, found: i64) -> Result<bool, Error> {
        let read_at = async |revision| match self.mod_revision(&write.key, revision).await {
            Err(error) if error.is(errors::COMPACTED) => Ok(None),
            result => result.map(|(mod_revision, _)| Some(mod_revision)),
        };
        Ok(match read_at(write.revision).await? {
            Some(then) => then != write.mod_revision,
            // A revision bump marks even the revision of the last check as compacted.
            None => found < write.revision && read_at(self.verified_at).await?.is_none(),
        })
    }

    async fn mod_revision(
        &self,
        key: &Bytes,
        revision: i64,
    ) -> Result<(i64, Option<ResponseHeader>), Error> {
        let read = RangeRequest { revision, keys_only: true, ..RangeRequest::new(key) };
        let reply = self.client.range(read).await?;
        Ok((reply.kvs.first().map_or(0, |pair| pair.mod_revision), reply.header))
    }

    /// Returns the writes to check.
    fn last_writes(&self) -> Vec<Write> {
        let put = self.puts.back();
        let is_later = |write: &&Write| put.is_none_or(|put| write.revision > put.revision);
        let writes = put.into_iter().chain(self.deletions.iter().filter(is_later));
        if self.can_read { writes.cloned().collect() } else { Vec::new() }
    }

    fn remember(&mut self, op: &Request, revision: i64) {
        let (key, mod_revision) = match op {
            Request::RequestPut(put) => (&put.key, revision),
            Request::RequestDeleteRange(delete) => (&delete.key, 0),
            Request::RequestRange(_) | Request::RequestTxn(_) => return,
        };
        let age = match self.puts.iter().find(|put| put.key == key) {
            Some(put) => put.age + put.at.elapsed(),
            None if mod_revision == 0 => Duration::MAX,
            None => Duration::ZERO,
        };
        let write = Write { key: key.clone(), revision, mod_revision, at: Instant::now(), age };
        self.forget(key);
        if mod_revision == 0 {
            self.make_room_for_deletion();
            self.deletions.push_back(write);
        } else {
            if self.puts.len() == MAX_PUTS {
                self.puts.pop_front();
            }
            self.puts.push_back(write);
        }
    }

    /// Keeps the deletions of long-lived keys. A short-lived key, such as a lock, is unlikely to be
    /// in a backup, so its absence shows little.
    fn make_room_for_deletion(&mut self) {
        if self.deletions.len() == MAX_DELETIONS {
            let last_put = self.puts.back().map_or(0, |put| put.revision);
            let worth = |write: &Write| (write.revision > last_put, write.age);
            self.deletions.make_contiguous().sort_by_key(worth);
            self.deletions.pop_front();
        }
    }

    fn forget(&mut self, key: &Bytes) {
        self.puts.retain(|write| write.key != key);
        self.deletions.retain(|write| write.key != key);
    }
}

fn transaction(ops: &[Request]) -> TxnRequest {
    ops.iter().cloned().fold(TxnRequest::new(), TxnRequest::then)
}

/// Comparisons need read permission, and count towards the server's limits.
fn may_be_due_to_comparisons(error: &Error) -> bool {
    error.is(errors::PERMISSION_DENIED)
        || error.is(errors::TOO_MANY_OPS)
        || error.is_request_too_large()
}
