//! The store's single writer.
//!
//! ```text
//!  txn()       starts main revision `revision + 1`; each change adds a row with sub 0, 1, 2 ...
//!  finish()    advances the revision, if the transaction changed anything
//!  publish()   makes all changes visible to readers at once
//!  freeze()    moves the pending changes into a job for the committer
//! ```

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::{Arc, PoisonError, RwLock};
use std::time::{Duration, Instant};

use super::committer::CommitJob;
use super::history::{History, RowId};
use super::index::{Entry, Index};
use super::leases::{Lease, StoreLeases};
use super::pace::BatchLimits;
use super::published::PublishedRows;
use super::rows::{Row, Rows};
use super::view::{RowsSnapshot, StoreView};
use super::{Error, SharedStore};
use crate::format::mvcc::{End, KeyRange, KeyValue, OutOfRange, Revision};
use crate::format::schema::{Bucket, keys};
use crate::pb::leasepb;

/// The total size of pending values that triggers a commit. It bounds memory use for large values.
pub(crate) const BATCH_BYTES: usize = 32 << 20;

/// The minimum and maximum number of keys that one sweep removes from the index.
///
/// A deleted key stays in the index until compaction deletes its tombstone. The key then joins a
/// backlog, from which sweeps remove it.
///
/// A sweep removes an eighth of the backlog, so that sweeps keep up with heavy deletion. The
/// maximum limits how long a sweep delays a batch of writes.
const SWEEP_BATCH: std::ops::Range<usize> = 512..8192;

/// The delay between sweeps while the writer is idle and has a backlog.
const SWEEP_INTERVAL: Duration = Duration::from_millis(10);
/// How often an idle writer checks whether a running compaction has produced a backlog.
const COMPACTION_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Pending changes to the buckets other than `key`. A value of `None` deletes the row.
pub(super) type OtherRows = BTreeMap<(Bucket, Vec<u8>), Option<Vec<u8>>>;

/// The only writer of the key space.
#[derive(Debug)]
pub struct StoreWriter {
    pub(super) shared: Arc<SharedStore>,
    pub(super) index: Index,
    pub(super) history: Arc<RwLock<History>>,
    pub(super) revision: i64,
    pub(super) compacted: i64,
    pub(super) rows: Arc<Rows>,
    pub(super) other_rows: OtherRows,
    pub(super) leases: StoreLeases,
    pub(super) applied: (u64, u64),
    /// The revision of the compaction that the next job schedules, if any.
    pub(super) compaction: Option<i64>,
    /// The time of the oldest change that is not yet in a job.
    pub(super) pending_since: Option<Instant>,
    pub(super) scratch: Vec<u8>,
    /// The number of `rows` that are published.
    pub(super) published: usize,
    pub(super) min_lease_ttl: i64,
    pub(super) pace: BatchLimits,
}

impl StoreWriter {
    pub fn shared(&self) -> &Arc<SharedStore> {
        &self.shared
    }

    /// Returns the revision of the last change, even if it is not yet published.
    pub fn revision(&self) -> i64 {
        self.revision
    }

    /// Returns the compaction revision, or -1 if there was no compaction.
    pub fn compacted(&self) -> i64 {
        self.compacted
    }

    pub fn leases(&self) -> &StoreLeases {
        &self.leases
    }

    /// Returns the raft index and term of the last applied entry.
    pub fn applied(&self) -> (u64, u64) {
        self.applied
    }

    /// Records the last applied entry. The next job stores it as the consistent index and term.
    pub fn set_applied(&mut self, index: u64, term: u64) {
        self.applied = (index, term);
    }

    /// Sets a row of a bucket other than `key` in the next job. `None` deletes the row.
    pub(crate) fn set(&mut self, bucket: Bucket, key: impl Into<Vec<u8>>, value: Option<Vec<u8>>) {
        debug_assert_ne!(bucket, Bucket::Key, "only a transaction writes to the key bucket");
        self.other_rows.insert((bucket, key.into()), value);
    }

    /// Begins a transaction.
    pub fn txn(&mut self) -> Txn<'_> {
        Txn { main: self.revision + 1, sub: 0, writer: self }
    }

    /// Returns a view that includes the unpublished changes.
    ///
    /// Drop the view soon, because a write must copy any index node that the view still shares.
    pub(crate) fn now(&self) -> StoreView {
        let view = self.shared.view();
        self.view_over(&view)
    }

    fn view_over(&self, view: &StoreView) -> StoreView {
        StoreView {
            revision: self.revision,
            compacted: self.compacted,
            index: self.index.clone(),
            active: RowsSnapshot { rows: Arc::clone(&self.rows), length: self.rows.len() },
            frozen: view.frozen.clone(),
            base: Arc::clone(&view.base),
            history: Arc::clone(&self.history),
            recent_counts: Arc::clone(&view.recent_counts),
        }
    }

    /// Calls `read` with the current encoded `KeyValue` of `key`, if the key exists.
    pub(super) fn record<T>(
        &self,
        key: &[u8],
        read: impl FnOnce(&[u8]) -> T,
    ) -> Result<Option<T>, Error> {
        let Some(entry) = self.index.get(key).filter(|entry| !entry.tombstone) else {
            return Ok(None);
        };
        let length = self.rows.len();
        let row = RowId::of(&entry);
        if let Some(row) = self.rows.find(length, row.main, row.sub) {
            return Ok(Some(read(&row.value)));
        }
        self.shared.view().encoded(row, read).map(Some)
    }

    /// Makes all changes visible to readers, and returns the newly published rows.
    pub fn publish(&mut self) -> PublishedRows {
        self.sweep();
        self.shared.publish(|view| self.view_over(view));
        let (from, to) = (self.published, self.rows.len());
        self.published = to;
        PublishedRows { rows: Arc::clone(&self.rows), from, to }
    }

    /// Returns the number of rows that are not yet in a job.
    pub(crate) fn pending(&self) -> usize {
        self.rows.len()
    }

    /// Returns the total size of the pending rows' values.
    pub(crate) fn pending_bytes(&self) -> usize {
        self.rows.bytes()
    }

    /// Returns whether the previous job is still being committed.
    pub(crate) fn commits(&self) -> bool {
        self.shared.view().frozen.is_some()
    }

    /// Sets the minimum lease TTL in seconds. A shorter grant gets this TTL. The default is 0.
    pub(crate) fn set_least_ttl(&mut self, seconds: i64) {
        self.min_lease_ttl = seconds;
    }

    /// Sets the limits that trigger a commit.
    pub(crate) fn set_pace(&mut self, pace: BatchLimits) {
        self.pace = pace;
    }

    /// Removes one batch of keys from the index, after compaction has deleted their tombstones.
    /// Returns false if the backlog was empty.
    fn sweep(&mut self) -> bool {
        let dead = {
            let mut list = self.shared.dead.lock().unwrap_or_else(PoisonError::into_inner);
            let count = (list.len() / 8).clamp(SWEEP_BATCH.start, SWEEP_BATCH.end);
            let from = list.len().saturating_sub(count);
            let dead = list.split_off(from);
            if list.is_empty() {
                *list = Vec::new();
            }
            dead
        };
        for (key, row) in &dead {
            // Keep a key that was written again after the tombstone.
            if self.index.get(key).is_some_and(|entry| RowId::of(&entry) == *row) {
                self.index.remove(key);
            }
        }
        !dead.is_empty()
    }

    /// Returns how soon an idle writer should call [`StoreWriter::tidy`], or `None` if no call is
    /// needed.
    pub fn untidy(&self) -> Option<Duration> {
        if !self.shared.dead.lock().unwrap_or_else(PoisonError::into_inner).is_empty() {
            return Some(SWEEP_INTERVAL);
        }
        (self.shared.finished_compaction() < self.compacted).then_some(COMPACTION_POLL_INTERVAL)
    }

    /// Removes one batch of compacted keys from the index. Does nothing while rows are unpublished.
    pub fn tidy(&mut self) {
        if self.published == self.rows.len() && self.sweep() {
            self.shared.publish(|view| self.view_over(view));
        }
    }

    /// Returns the time until the next commit is due, or `None` if none is scheduled.
    pub fn due(&self, now: Instant) -> Option<Duration> {
        if self.compaction.is_some()
            || self.rows.len() >= self.pace.rows
            || self.rows.bytes() >= BATCH_BYTES
        {
            return Some(Duration::ZERO);
        }
        let age = now.saturating_duration_since(self.pending_since?);
        Some(self.pace.time.saturating_sub(age))
    }

    /// Starts the commit timer of [`StoreWriter::due`] if changes are pending. Never restarts the
    /// timer.
    pub fn touch(&mut self, now: Instant) {
        let has_changes = self.rows.len() > 0 || !self.other_rows.is_empty();
        if self.pending_since.is_none() && has_changes {
            self.pending_since = Some(now);
        }
    }

    /// Publishes all pending changes and moves them into a job, which may be empty.
    ///
    /// Returns `None` while the previous job is being committed, because a view can hold the rows
    /// of only one uncommitted job.
    pub fn freeze(&mut self) -> Option<CommitJob> {
        if self.shared.view().frozen.is_some() {
            return None;
        }
        self.sweep();
        let rows = std::mem::take(&mut self.rows);
        self.published = 0;
        let length = rows.len();
        let frozen = RowsSnapshot { rows, length };
        self.shared
            .publish(|view| StoreView { frozen: Some(frozen.clone()), ..self.view_over(view) });
        self.pending_since = None;
        Some(CommitJob {
            rows: frozen,
            other_rows: std::mem::take(&mut self.other_rows),
            applied: self.applied,
            compaction: self.compaction.take(),
        })
    }

    /// Schedules a compaction at revision `at`.
    ///
    /// After the next call to `publish`, reads below `at` fail. The committer deletes the obsolete
    /// rows after it commits the job that records the compaction.
    ///
    /// # Errors
    /// Fails if `at` is already compacted or is a future revision.
    pub fn compact(&mut self, at: i64) -> Result<(), OutOfRange> {
        if at <= self.compacted {
            return Err(OutOfRange::Compacted);
        }
        if at > self.revision {
            return Err(OutOfRange::Future);
        }
        self.compacted = at;
        let mark = Revision::new(at, 0).encode().to_vec();
        self.set(Bucket::Meta, keys::SCHEDULED_COMPACT, Some(mark));
        self.compaction = Some(at);
        Ok(())
    }

    /// Grants a lease. Returns false if the ID is in use.
    pub fn grant(&mut self, id: i64, ttl: i64) -> bool {
        let ttl = ttl.max(self.min_lease_ttl);
        if !self.leases.grant(id, ttl, 0) {
            return false;
        }
        self.store_lease(id, ttl, 0);
        true
    }

    /// Revokes a lease and deletes its keys in one transaction. Returns the lease, if it existed.
    pub fn revoke(&mut self, id: i64) -> Option<Lease> {
        let lease = self.leases.revoke(id)?;
        let mut txn = self.txn();
        for key in &lease.keys {
            txn.delete(KeyRange::one(key), |_, _| {});
        }
        txn.finish();
        self.set(Bucket::Lease, id.to_be_bytes(), None);
        Some(lease)
    }

    /// Records a lease's remaining TTL, and persists it if `store` is true. Ignores unknown leases.
    pub(crate) fn checkpoint(&mut self, id: i64, remaining: i64, store: bool) {
        let Some(lease) = self.leases.checkpoint(id, remaining) else { return };
        let ttl = lease.ttl;
        if store {
            self.store_lease(id, ttl, remaining);
        }
    }

    fn store_lease(&mut self, id: i64, ttl: i64, remaining: i64) {
        use prost::Message;
        let row = leasepb::Lease { id, ttl, remaining_ttl: remaining };
        self.set(Bucket::Lease, id.to_be_bytes(), Some(row.encode_to_vec()));
    }
}

/// A write transaction, whose rows share one main revision.
///
/// There is no rollback. After a write, the caller must call [`Txn::finish`] to advance the
/// revision.
#[derive(Debug)]
pub struct Txn<'w> {
    writer: &'w mut StoreWriter,
    main: i64,
    sub: u32,
}

impl Txn<'_> {
    /// Returns the number of rows written so far.
    pub fn changes(&self) -> u32 {
        self.sub
    }

    pub(crate) fn leases(&self) -> &StoreLeases {
        &self.writer.leases
    }

    /// Returns the compaction revision, or -1 if there was no compaction.
    pub(crate) fn compacted(&self) -> i64 {
        self.writer.compacted
    }

    /// Returns the revision at which the transaction reads. It includes the writes made so far.
    pub(crate) fn revision(&self) -> i64 {
        if self.sub == 0 { self.main - 1 } else { self.main }
    }

    /// Puts a key. A `lease` of 0 means no lease. The caller must check that the lease exists.
    pub fn put(&mut self, key: &[u8], value: &[u8], lease: i64) {
        let (main, sub) = (self.main, self.sub);
        let writer = &mut *self.writer;
        let mut created = main;
        let mut version = 1;
        let row = RowId { main, sub, tombstone: false };
        let history = &writer.history;
        writer.index.update(key, |before| {
            let mut link = Entry::NO_LINK;
            if let Some(before) = before {
                if !before.tombstone {
                    created = before.created;
                    version = before.version + 1;
                }
                let mut history = history.write().unwrap_or_else(PoisonError::into_inner);
                link = history.push(row, Some((RowId::of(&before), before.link)));
            }
            Some(Entry { modified: main, sub, tombstone: false, created, version, link })
        });
        let record = KeyValue { key, create: created, modified: main, version, value, lease };
        writer.scratch.clear();
        record.encode(&mut writer.scratch);
        writer.rows.push(Row { id: row, value: writer.scratch.as_slice().into() });
        writer.leases.attach(key, lease);
        self.sub += 1;
    }

    /// Deletes the live keys in `range`, and returns their number.
    ///
    /// Calls `visit` with each key and the revision of its last put.
    pub fn delete(&mut self, range: KeyRange<'_>, mut visit: impl FnMut(&[u8], Revision)) -> u64 {
        let end = match range.end {
            End::One => {
                let alive = self.writer.index.get(range.start).filter(|entry| !entry.tombstone);
                let Some(entry) = alive else { return 0 };
                visit(range.start, Revision::new(entry.modified, entry.sub.into()));
                self.write_tombstone(range.start);
                return 1;
            }
            End::Before(end) => Some(end),
            End::Open => None,
        };
        let mut keys: Vec<Box<[u8]>> = Vec::new();
        let _ = self.writer.index.visit_alive(range.start, end, |key, entry| {
            visit(key, Revision::new(entry.modified, entry.sub.into()));
            keys.push(key.into());
            ControlFlow::<()>::Continue(())
        });
        keys.iter().for_each(|key| self.write_tombstone(key));
        keys.len() as u64
    }

    fn write_tombstone(&mut self, key: &[u8]) {
        let (main, sub) = (self.main, self.sub);
        let writer = &mut *self.writer;
        let row = RowId { main, sub, tombstone: true };
        let history = &writer.history;
        writer.index.update(key, |before| {
            let before = before?;
            let mut history = history.write().unwrap_or_else(PoisonError::into_inner);
            let link = history.push(row, Some((RowId::of(&before), before.link)));
            let version = before.version + 1;
            Some(Entry { modified: main, sub, tombstone: true, version, link, ..before })
        });
        writer.scratch.clear();
        KeyValue { key, ..KeyValue::default() }.encode(&mut writer.scratch);
        writer.rows.push(Row { id: row, value: writer.scratch.as_slice().into() });
        writer.leases.attach(key, 0);
        self.sub += 1;
    }

    /// Calls `read` with the current record of `key`, if the key exists.
    pub fn record<T>(
        &self,
        key: &[u8],
        read: impl FnOnce(KeyValue<'_>) -> T,
    ) -> Result<Option<T>, Error> {
        let entry = self.writer.index.get(key);
        let row = entry.map_or(Revision::default(), |e| Revision::new(e.modified, e.sub.into()));
        self.writer
            .record(key, |bytes| KeyValue::decode(bytes).map(read))?
            .transpose()
            .map_err(|source| Error::Row { row, reason: source.to_string() })
    }

    /// Returns a view that includes this transaction's writes. See [`StoreWriter::now`].
    pub(crate) fn now(&self) -> StoreView {
        let mut view = self.writer.now();
        view.revision = self.revision();
        view
    }

    /// Finishes the transaction, and returns the store's new revision.
    pub fn finish(self) -> i64 {
        let revision = self.revision();
        self.writer.revision = revision;
        revision
    }
}
