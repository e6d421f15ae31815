//! Writes conditional changes in transactions that fit the server's limits.
//!
//! If a comparison fails or a reply is lost, the writer reads the keys of that transaction. It
//! resends only the changes whose keys are unmodified. It never updates a change's expected
//! revisions, because that would overwrite another client's write.

use std::cell::{Cell, RefCell};
use std::collections::{HashSet, VecDeque};
use std::time::Duration;

use bytes::Bytes;

use crate::client::{Client, Code, Error, Outcome};
use crate::ops::edit::{EditAction, KeyEdit, RevisionSet};
use crate::pb::errors;
use crate::pb::etcdserverpb::{
    DeleteRangeRequest, RangeRequest, TxnRequest, response_op::Response,
};
use crate::pb::mvccpb::KeyValue;

// The initial limits of a transaction. Both are within etcd's default limits.
const MAX_OPERATIONS: usize = 128;
const MAX_BYTES: usize = 1 << 20;
/// The first retry delay. The delay doubles with each retry, so the retries outlast an election.
const FIRST_PAUSE: Duration = Duration::from_millis(100);
const MAX_RETRIES: u32 = 5;

/// Takes enough items for one transaction. Returns an empty batch at the end.
pub(in crate::ops::edit) fn next_batch<T, E>(
    items: &mut dyn Iterator<Item = Result<T, E>>,
    size: fn(&T) -> usize,
) -> Result<Vec<T>, E> {
    let mut batch = Vec::new();
    let mut bytes = 0;
    while batch.len() < MAX_OPERATIONS && bytes < MAX_BYTES {
        let Some(item) = items.next().transpose()? else { break };
        bytes += size(&item);
        batch.push(item);
    }
    Ok(batch)
}

/// The revisions of a series of transactions.
#[derive(Debug, Default)]
pub(crate) struct WrittenRevisions {
    pub(crate) revisions: RevisionSet,
    /// A reply was lost, so `revisions` also has what other clients wrote at that time.
    pub(crate) includes_others: bool,
    /// A failed or abandoned request may have been applied after this revision.
    pub(crate) in_doubt_after: Option<i64>,
}

impl WrittenRevisions {
    pub(crate) fn add(&mut self, revision: i64) {
        self.revisions.push(revision..=revision);
    }

    /// Sends a write after the cluster has reached `revision`. The write is in doubt until a reply
    /// gives its outcome, so the caller can drop this future.
    pub(crate) async fn send<T>(
        &mut self,
        revision: i64,
        request: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        let earlier_doubt = self.in_doubt_after;
        self.in_doubt_after.get_or_insert(revision);
        let reply = request.await;
        if reply.as_ref().err().is_none_or(|error| error.outcome() == Outcome::NotApplied) {
            self.in_doubt_after = earlier_doubt;
        }
        reply
    }

    /// Adds a transaction that is only known to be in `after + 1..=last`.
    fn add_unconfirmed(&mut self, after: i64, last: i64) {
        if last > after {
            self.revisions.push(after + 1..=last);
            self.includes_others |= last > after + 1;
        }
    }
}

pub(crate) struct EditWriter<'a> {
    pub(super) client: &'a Client,
    /// This limit and `max_bytes` shrink when the server rejects a transaction for exceeding them.
    max_operations: usize,
    max_bytes: usize,
    /// The revision of the last reply, or 0 before the first.
    revision: i64,
    /// The number of retries since the last transaction that made progress.
    retries: u32,
    /// The revision of the oldest put that [`EditWriter::untouched`] last found already applied.
    found_put: Option<i64>,
    on_split: &'a dyn Fn(),
    must_stop: Option<&'a Cell<bool>>,
    pub(crate) written: WrittenRevisions,
}

impl<'a> EditWriter<'a> {
    pub(crate) fn new(client: &'a Client) -> Self {
        Self {
            client,
            max_operations: MAX_OPERATIONS,
            max_bytes: MAX_BYTES,
            revision: 0,
            retries: 0,
            found_put: None,
            on_split: &|| {},
            must_stop: None,
            written: WrittenRevisions::default(),
        }
    }

    /// Sets a function to call before each transaction that holds only a part of the changes.
    pub(crate) fn on_split(self, on_split: &'a dyn Fn()) -> Self {
        Self { on_split, ..self }
    }

    pub(super) fn announce_split(&self) {
        (self.on_split)();
    }

    /// Makes [`EditWriter::write`] return before its next transaction once `must_stop` is set.
    pub(crate) fn until(self, must_stop: &'a Cell<bool>) -> Self {
        Self { must_stop: Some(must_stop), ..self }
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.must_stop.is_some_and(Cell::get)
    }

    /// Returns the revision of the last reply, or 0 before the first.
    pub(crate) fn revision(&self) -> i64 {
        self.revision
    }

    /// Applies `changes`, whose keys must be distinct. Passes each to `done` with its final action.
    ///
    /// After an error or a stop, [`WrittenRevisions::in_doubt_after`] says whether a change that
    /// `done` has not received may be applied.
    pub(crate) async fn write(
        &mut self,
        changes: Vec<KeyEdit>,
        done: &mut dyn FnMut(KeyEdit),
    ) -> Result<(), Error> {
        let (mut queue, skipped): (VecDeque<_>, _) = changes.into_iter().partition(KeyEdit::writes);
        skipped.into_iter().for_each(&mut *done);
        if self.revision == 0
            && let Some(first) = queue.front()
        {
            // Get the current revision before the first write. If a reply is lost, `unapplied`
            // searches the keys' history from this revision on.
            let range =
                RangeRequest { key: first.key.clone(), count_only: true, ..Default::default() };
            self.revision = self.client.range(range).await?.header.unwrap_or_default().revision;
        }
        let unwritten = RefCell::new(HashSet::new());
        let done = &mut |change: KeyEdit| {
            if !change.writes() && change.action() != EditAction::Keep {
                unwritten.borrow_mut().insert(change.key.clone());
            }
            done(change);
        };
        let mut max_changes = usize::MAX;
        let mut before_attempts = self.revision;
        while !queue.is_empty() && !self.is_stopped() {
            if self.retries == 0 {
                before_attempts = self.revision;
            }
            let length = self.fitting(&queue).min(max_changes);
            let mut part: Vec<_> = queue.drain(..length).collect();
            if !queue.is_empty() {
                self.announce_split();
            }
            let mut txn = TxnRequest::default();
            part.iter().for_each(|change| change.add_to(&mut txn));
            let operations = txn.compare.len();
            let has_deletion = part.iter().any(deletes_a_key);
            let earlier_doubt = self.written.in_doubt_after;
            match self.written.send(before_attempts, self.client.txn(txn)).await {
                Ok(reply) if reply.succeeded => {
                    self.revision = reply.header.unwrap_or_default().revision;
                    self.written.add(self.revision);
                    self.written.in_doubt_after = None;
                    self.retries = 0;
                    part.drain(..).for_each(&mut *done);
                    max_changes = max_changes.saturating_mul(2);
                }
                // The comparison may have failed because an earlier attempt was applied late. After
                // a retry, a change that is already applied therefore counts as written.
                Ok(_) if self.retries > 0 => part = self.untouched(part, done).await?,
                Ok(_) => part = self.untouched(part, &mut |it| done(not_written(it))).await?,
                Err(error) if error.is(errors::TOO_MANY_OPS) && length > 1 => {
                    self.max_operations = operations / 2;
                }
                Err(error) if error.is_request_too_large() => match length {
                    1 => done(skip(part.remove(0), EditAction::TooLarge)),
                    _ => self.max_bytes = part.iter().map(KeyEdit::size).sum::<usize>() / 2,
                },
                // The error does not name the lease, so halve the batch until one change fails.
                Err(error) if error.is(errors::LEASE_NOT_FOUND) => match length {
                    1 => done(skip(part.remove(0), EditAction::Expired)),
                    _ => max_changes = length / 2,
                },
                Err(error) if error.is(errors::NO_SPACE) && part.iter().all(is_deletion) => {
                    self.written.in_doubt_after = earlier_doubt;
                    for change in part.drain(..) {
                        if !self.is_stopped() {
                            done(self.delete_alone(change).await?);
                        }
                    }
                }
                // Check what was applied, because etcd can apply the transaction that exceeds the
                // quota, and still report the error.
                Err(error) if error.is(errors::NO_SPACE) => {
                    if self.check_applied(part, before_attempts, done).await.is_ok() {
                        self.written.in_doubt_after = earlier_doubt;
                    }
                    return Err(error);
                }
                Err(error) => {
                    self.pause(error.clone()).await?;
                    // If the check fails too, return the transaction's error, because that error
                    // says whether the write may have been applied.
                    part = self.unapplied(part, done).await.map_err(|_| error)?;
                }
            }
            if part.len() < length && self.retries > 0 {
                self.record_unconfirmed(before_attempts, has_deletion);
                self.written.in_doubt_after = None;
                self.retries = 0;
            }
            part.into_iter().rev().for_each(|change| queue.push_front(change));
            let is_orphan = |change: &KeyEdit| unwritten.borrow().contains(&change.prerequisite);
            while let Some(orphan) =
                queue.iter().position(is_orphan).and_then(|at| queue.remove(at))
            {
                let reason = orphan.without_prerequisite();
                done(skip(orphan, reason));
            }
        }
        Ok(())
    }

    /// Like [`EditWriter::write`], but a stop takes effect only after the last of `changes`.
    pub(super) async fn write_despite_stop(
        &mut self,
        changes: Vec<KeyEdit>,
        done: &mut dyn FnMut(KeyEdit),
    ) -> Result<(), Error> {
        let must_stop = self.must_stop.take();
        let result = self.write(changes, done).await;
        self.must_stop = must_stop;
        result
    }

    /// Records a transaction that was sent after the revision `before`, if it was applied despite
    /// its error.
    async fn check_applied(
        &mut self,
        changes: Vec<KeyEdit>,
        before: i64,
        done: &mut dyn FnMut(KeyEdit),
    ) -> Result<(), Error> {
        let mut touched = Vec::new();
        let untouched = self.untouched(changes, &mut |change| touched.push(change)).await?;
        if untouched.is_empty() && touched.iter().any(KeyEdit::writes) {
            self.record_unconfirmed(before, touched.iter().any(deletes_a_key));
            touched.into_iter().for_each(done);
        }
        Ok(())
    }

    /// Records a transaction without a successful reply. A put shows its revision, unlike a deletion.
    fn record_unconfirmed(&mut self, before: i64, has_deletion: bool) {
        match self.found_put.filter(|revision| *revision > before) {
            Some(revision) => self.written.add(revision),
            None if has_deletion => self.written.add_unconfirmed(before, self.revision),
            // Other clients have replaced every put, so nothing is left to undo.
            None => {}
        }
    }

    /// Writes a change with a plain put, which cannot check for a concurrent write.
    pub(in crate::ops::edit) async fn put_unchecked(
        &mut self,
        change: &KeyEdit,
    ) -> Result<(), Error> {
        let reply = self.written.send(self.revision, self.client.put(change.to_put())).await?;
        self.revision = reply.header.unwrap_or_default().revision;
        self.written.add(self.revision);
        Ok(())
    }

    /// Deletes a key without a transaction, which old releases reject if the database is full.
    ///
    /// A full cluster accepts no put, so the key cannot change between the read and the deletion.
    async fn delete_alone(&mut self, change: KeyEdit) -> Result<KeyEdit, Error> {
        let read = RangeRequest { keys_only: true, ..RangeRequest::new(&change.key) };
        let mut state = self.client.range(read).await?;
        self.revision = state.header.unwrap_or_default().revision;
        match state.kvs.pop() {
            None => return Ok(not_written(change)),
            Some(pair) if pair.mod_revision != change.revision => {
                return Ok(skip(change, EditAction::Modified));
            }
            Some(_) => {}
        }
        let request = self.client.delete_range(DeleteRangeRequest::new(&change.key));
        let reply = self.written.send(self.revision, request).await?;
        if reply.deleted == 0 {
            return Ok(not_written(change));
        }
        self.revision = reply.header.unwrap_or_default().revision;
        self.written.add(self.revision);
        Ok(change)
    }

    /// Returns how many changes fit in the next transaction, which is at least one.
    fn fitting(&self, queue: &VecDeque<KeyEdit>) -> usize {
        let mut operations = 0;
        let mut bytes = 0;
        let fits = |change: &&KeyEdit| {
            operations += change.guards().count();
            bytes += change.size();
            operations <= self.max_operations && bytes <= self.max_bytes
        };
        queue.iter().take_while(fits).count().max(1)
    }

    /// Returns the changes whose conditions still hold, and passes the others to `done`.
    async fn untouched(
        &mut self,
        changes: Vec<KeyEdit>,
        done: &mut dyn FnMut(KeyEdit),
    ) -> Result<Vec<KeyEdit>, Error> {
        let keys = changes.iter().flat_map(KeyEdit::guards).map(|(key, _)| key.clone());
        let mut pairs = self.read(keys.collect()).await?.into_iter();
        let mut untouched = Vec::new();
        self.found_put = None;
        for change in changes {
            let current: Vec<_> = pairs.by_ref().take(change.guards().count()).collect();
            let found = current.iter().map(|pair| pair.as_ref().map_or(0, |it| it.mod_revision));
            if found.eq(change.guards().map(|(_, revision)| revision)) {
                untouched.push(change);
            } else if change.is_done(&current) {
                if matches!(change.action(), EditAction::Create | EditAction::Overwrite) {
                    let put = current[0].as_ref().map(|pair| pair.mod_revision);
                    self.found_put = self.found_put.into_iter().chain(put).min();
                }
                done(change);
            } else {
                done(skip(change, EditAction::Modified));
            }
        }
        Ok(untouched)
    }

    /// Like [`EditWriter::untouched`], after a transaction whose outcome is unknown.
    ///
    /// If every remaining change creates a key, finding the keys absent does not prove that the
    /// transaction failed. Another client may have deleted them since, and a retry would undo that
    /// deletion. This function therefore checks each key's history, and skips the change if the key
    /// may have existed. One key that was absent throughout proves that the transaction was not
    /// applied, and ends the search.
    async fn unapplied(
        &mut self,
        changes: Vec<KeyEdit>,
        done: &mut dyn FnMut(KeyEdit),
    ) -> Result<Vec<KeyEdit>, Error> {
        let before = self.revision;
        let mut changes = self.untouched(changes, done).await?;
        while let Some(first) = changes.first()
            && changes.iter().flat_map(KeyEdit::guards).all(|(_, revision)| revision == 0)
            && self.may_have_existed(&first.key, before).await?
        {
            done(skip(changes.remove(0), EditAction::Modified));
        }
        Ok(changes)
    }

    async fn may_have_existed(&mut self, key: &Bytes, after: i64) -> Result<bool, Error> {
        let range = RangeRequest { key: key.clone(), keys_only: true, ..RangeRequest::default() };
        let mut ranges =
            (after + 1..=self.revision).map(|revision| RangeRequest { revision, ..range.clone() });
        loop {
            match self.ranges(ranges.by_ref().take(MAX_OPERATIONS).collect()).await {
                Ok(pairs) if pairs.is_empty() => return Ok(false),
                Ok(pairs) if pairs.iter().all(Option::is_none) => {}
                Err(error) if !error.is(errors::COMPACTED) => return Err(error),
                _ => return Ok(true),
            }
        }
    }

    /// Returns the current state of each key.
    pub(in crate::ops::edit) async fn read(
        &mut self,
        keys: Vec<Bytes>,
    ) -> Result<Vec<Option<KeyValue>>, Error> {
        let ranges = keys.into_iter().map(RangeRequest::new);
        self.ranges(ranges.collect()).await
    }

    /// Returns the result of each request, which must be for one key.
    pub(in crate::ops::edit) async fn ranges(
        &mut self,
        ranges: Vec<RangeRequest>,
    ) -> Result<Vec<Option<KeyValue>>, Error> {
        let mut pairs = Vec::new();
        let mut rest = &ranges[..];
        let mut length = self.max_operations;
        while !rest.is_empty() {
            length = length.min(rest.len());
            let txn = rest[..length].iter().cloned().fold(TxnRequest::new(), TxnRequest::then);
            match self.client.txn(txn).await {
                Ok(reply) => {
                    self.revision = reply.header.unwrap_or_default().revision;
                    pairs.extend(reply.responses.into_iter().map(|op| match op.response {
                        Some(Response::ResponseRange(mut range)) => range.kvs.pop(),
                        _ => None,
                    }));
                    rest = &rest[length..];
                }
                Err(error) if error.is(errors::TOO_MANY_OPS) && length > 1 => {
                    length /= 2;
                    self.max_operations = length;
                }
                Err(error) if error.is_request_too_large() && length > 1 => length /= 2,
                Err(error) => self.pause(error).await?,
            }
        }
        Ok(pairs)
    }

    /// Waits before a retry. Returns `error` instead if the error is permanent, the retries are
    /// used up, or the cluster has never replied.
    async fn pause(&mut self, error: Error) -> Result<(), Error> {
        let is_transient = error.is_transient()
            || error.is(errors::TOO_MANY_REQUESTS)
            || error.code() == Code::DeadlineExceeded
            // etcd 3.4 reports a timeout with the code `Unknown`.
            || error.is(errors::DEADLINE);
        if !is_transient || self.revision == 0 || self.retries == MAX_RETRIES {
            return Err(error);
        }
        tokio::time::sleep(FIRST_PAUSE * (1 << self.retries)).await;
        self.retries += 1;
        Ok(())
    }
}

fn deletes_a_key(change: &KeyEdit) -> bool {
    is_deletion(change) || change.source.is_some()
}

fn is_deletion(change: &KeyEdit) -> bool {
    change.action() == EditAction::Delete
}

/// Marks a change as `Keep`, because another client has already made the same change.
fn not_written(change: KeyEdit) -> KeyEdit {
    if change.writes() {
        KeyEdit { source: None, ..skip(change, EditAction::Keep) }
    } else {
        change
    }
}

fn skip(change: KeyEdit, reason: EditAction) -> KeyEdit {
    KeyEdit { action: reason.into(), ..change }
}
