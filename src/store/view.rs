//! An immutable snapshot of the key space.
//!
//! ```text
//!  View --- revision, compacted
//!       --- index       the newest row of each key, in a shared tree
//!       --- active      the newest uncommitted rows, as of the creation of the view
//!       --- frozen      the rows being committed, if any
//!       --- base        all older rows, in a pinned snapshot of the database
//! ```
//! Taking a view clones one `Arc` and never waits for a commit or a write. Values are read in
//! place, from the memory map or the uncommitted rows.

use std::borrow::Cow;
use std::collections::HashSet;
use std::ops::ControlFlow;
use std::sync::{Arc, PoisonError, RwLock};

use super::Error;
use super::counting::{Counting, RecentCounts};
use super::history::{History, Lookup, RowId};
use super::index::{Entry, Index};
use super::rows::Rows;
use crate::format::bolt::{self, CommitSnapshot};
use crate::format::mvcc::{Bounds, End, HashKv, KeyRange, KeyValue, OutOfRange, Revision, RowKey};
use crate::format::schema;

/// The first `length` rows of an append-only list. Later appends do not affect it.
#[derive(Debug, Clone)]
pub(super) struct RowsSnapshot {
    pub(super) rows: Arc<Rows>,
    pub(super) length: usize,
}

impl RowsSnapshot {
    fn starts_at_or_before(&self, main: i64, sub: u32) -> bool {
        let first = if self.length == 0 { None } else { self.rows.get(0) };
        first.is_some_and(|first| (first.id.main, first.id.sub) <= (main, sub))
    }
}

/// An immutable snapshot of the key space.
#[derive(Debug, Clone)]
pub struct StoreView {
    pub(super) revision: i64,
    pub(super) compacted: i64,
    pub(super) index: Index,
    pub(super) active: RowsSnapshot,
    pub(super) frozen: Option<RowsSnapshot>,
    pub(super) base: Arc<CommitSnapshot>,
    pub(super) history: Arc<RwLock<History>>,
    pub(super) recent_counts: Arc<RecentCounts>,
}

/// A key from [`StoreView::range`] or [`StoreView::walk`]. Its value is read only on demand.
#[derive(Debug, Clone, Copy)]
pub struct RangeItem<'v> {
    pub key: &'v [u8],
    pub modified: Revision,
    view: &'v StoreView,
    /// The encoded row if it is uncommitted, or `None` if it is in the database.
    memory: Option<&'v [u8]>,
}

impl RangeItem<'_> {
    /// Calls `read` with the encoded `KeyValue`, which may need a database lookup.
    pub fn encoded<T>(&self, read: impl FnOnce(&[u8]) -> T) -> Result<T, Error> {
        match self.memory {
            Some(bytes) => Ok(read(bytes)),
            None => {
                self.view.read_row(self.modified, &self.modified.encode()).map(|row| read(&row))
            }
        }
    }

    /// Calls `read` with the decoded `KeyValue`.
    pub fn record<T>(&self, read: impl FnOnce(KeyValue<'_>) -> T) -> Result<T, Error> {
        let modified = self.modified;
        self.encoded(|bytes| KeyValue::decode(bytes).map(read))?
            .map_err(|source| Error::Row { row: modified, reason: source.to_string() })
    }
}

/// The totals of a [`StoreView::range`] call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RangeSummary {
    /// The number of keys in the range, including those that were not visited.
    pub count: u64,
    /// Whether some keys were not visited.
    pub more: bool,
}

/// The maximum number of keys to look up in the history while holding its lock.
pub(super) const MAX_BATCH_KEYS: usize = 256;
const FIRST_BATCH_KEYS: usize = 16;

/// A walk at an older revision pauses after examining this many keys, which takes 1 to 2 ms.
const PAUSE_AFTER_KEYS: usize = 8192;

/// Why [`StoreView::walk`] returned.
#[derive(Debug, PartialEq, Eq)]
pub enum WalkOutcome {
    /// All keys were visited.
    Ended,
    /// The visitor stopped the walk.
    Broken,
    /// The walk paused so that the caller can yield. The caller should resume at this key.
    Paused(Vec<u8>),
}

impl StoreView {
    /// Returns the revision of the newest change in this view.
    pub fn revision(&self) -> i64 {
        self.revision
    }

    /// Returns the compaction revision, or -1 if there was no compaction.
    pub fn compacted(&self) -> i64 {
        self.compacted
    }

    /// Returns the number of live keys and the number of indexed keys, which includes deleted ones.
    pub fn keys(&self) -> (u64, u64) {
        (self.index.alive(), self.index.len())
    }

    /// Returns the database snapshot, which holds what was committed when the view was created.
    pub fn base(&self) -> &Arc<CommitSnapshot> {
        &self.base
    }

    /// Resolves the revision of a read. 0 or less means the view's revision.
    pub(crate) fn at(&self, requested: i64) -> Result<i64, OutOfRange> {
        self.bounds().read_at(requested)
    }

    pub(super) fn bounds(&self) -> Bounds {
        Bounds { compact: self.compacted, current: self.revision }
    }

    /// Counts the keys of `range` that exist at revision `at`.
    ///
    /// This takes logarithmic time at the view's revision. At an older revision, it also examines
    /// each key that changed after `at`.
    pub fn count(&self, range: KeyRange<'_>, at: i64) -> Result<u64, Error> {
        let at = self.at(at)?;
        let mut counting = Counting::begin(self, range, at);
        while !counting.step(self, range)? {}
        Ok(counting.count())
    }

    /// Calls `visit` with each key of `range` that exists at revision `at`, in order.
    ///
    /// Stops when `visit` breaks, or after `limit` keys. A `limit` of 0 means no limit. An `at` of
    /// 0 or less means the view's revision.
    pub fn range<'v>(
        &'v self,
        range: KeyRange<'v>,
        at: i64,
        limit: u64,
        mut visit: impl FnMut(RangeItem<'v>) -> Result<ControlFlow<()>, Error>,
    ) -> Result<RangeSummary, Error> {
        let at = self.at(at)?;
        let mut visited = 0;
        self.rows(range, at, usize::MAX, |key, row| {
            if limit > 0 && visited >= limit {
                return Ok(ControlFlow::Break(()));
            }
            visited += 1;
            visit(self.item(key, row))
        })?;
        let count = self.count(range, at)?;
        Ok(RangeSummary { count, more: count > visited })
    }

    /// Like [`StoreView::range`], but does not count the keys, so a long range can be read in
    /// parts.
    ///
    /// At an older revision, the walk pauses after examining a bounded number of keys, even if none
    /// of them existed at that revision.
    pub fn walk<'v>(
        &'v self,
        range: KeyRange<'v>,
        at: i64,
        mut visit: impl FnMut(RangeItem<'v>) -> Result<ControlFlow<()>, Error>,
    ) -> Result<WalkOutcome, Error> {
        let at = self.at(at)?;
        let mut flow = ControlFlow::Continue(());
        let paused = self.rows(range, at, PAUSE_AFTER_KEYS, |key, row| {
            flow = visit(self.item(key, row))?;
            Ok(flow)
        })?;
        Ok(match paused {
            Some(key) => WalkOutcome::Paused(key),
            None if flow.is_break() => WalkOutcome::Broken,
            None => WalkOutcome::Ended,
        })
    }

    fn item<'v>(&'v self, key: &'v [u8], row: RowId) -> RangeItem<'v> {
        let modified = Revision::new(row.main, row.sub.into());
        RangeItem { key, modified, view: self, memory: self.in_memory(row) }
    }

    /// Calls `read` with the encoded `KeyValue` of each key, in order, until `read` breaks.
    ///
    /// The keys must come from this view. Rows in the database are looked up as one batch, which
    /// takes half the time of separate lookups.
    ///
    /// # Errors
    /// Returns the first error from reading a row or from `read`.
    pub fn encoded_each<'v>(
        &self,
        keys: &[RangeItem<'v>],
        mut read: impl FnMut(&RangeItem<'v>, &[u8]) -> Result<ControlFlow<()>, Error>,
    ) -> Result<(), Error> {
        let in_file = keys.iter().filter(|item| item.memory.is_none());
        let row_keys: Vec<_> = in_file.map(|item| item.modified.encode()).collect();
        let bucket = if row_keys.len() > 1 { self.key_bucket()? } else { None };
        let mut values =
            bucket.map(|bucket| bucket.lend(&row_keys)).unwrap_or_default().into_iter();
        for item in keys {
            let used = match item.memory.or_else(|| values.next().flatten()) {
                Some(row) => read(item, row),
                None => item.encoded(|row| read(item, row))?,
            };
            if used?.is_break() {
                break;
            }
        }
        Ok(())
    }

    /// Calls `read` with the encoded `KeyValue` of each row, in order. The rows must be puts.
    pub(crate) fn each_record(
        &self,
        rows: &[Revision],
        mut read: impl FnMut(Revision, &[u8]) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let id = |row: &Revision| RowId { main: row.main, sub: row.sub as u32, tombstone: false };
        let items = Vec::from_iter(rows.iter().map(|row| self.item(b"", id(row))));
        self.encoded_each(&items, |item, record| {
            read(item.modified, record).map(ControlFlow::Continue)
        })
    }

    /// Returns the newest row of `key`, which may be a tombstone.
    pub(crate) fn newest_row(&self, key: &[u8]) -> Option<Revision> {
        self.index.get(key).map(|entry| Revision::new(entry.modified, entry.sub.into()))
    }

    fn read_row(&self, row: Revision, row_key: &[u8]) -> Result<Cow<'_, [u8]>, Error> {
        let bucket = self.key_bucket()?;
        let value = bucket.map_or(Ok(None), |bucket| bucket.get(row_key))?;
        value.ok_or_else(|| self.missing(row))
    }

    fn key_bucket(&self) -> Result<Option<bolt::Bucket<'_>>, bolt::Error> {
        self.base.bucket(schema::Bucket::Key.name().as_bytes())
    }

    fn missing(&self, row: Revision) -> Error {
        Error::Missing { file: self.base.image().path().to_owned(), row }
    }

    /// Calls `read` with the encoded `KeyValue` of `key`, if the key exists at revision `at`.
    pub fn get<T>(
        &self,
        key: &[u8],
        at: i64,
        read: impl FnOnce(&[u8]) -> T,
    ) -> Result<Option<T>, Error> {
        let at = self.at(at)?;
        let Some(entry) = self.index.get(key) else { return Ok(None) };
        let row = if entry.modified <= at {
            Lookup::Row(RowId::of(&entry))
        } else {
            self.history.read().unwrap_or_else(PoisonError::into_inner).at(&entry, at)
        };
        match row {
            Lookup::Row(row) if !row.tombstone => self.encoded(row, read).map(Some),
            Lookup::Row(_) | Lookup::Absent => Ok(None),
            Lookup::Compacted => Err(OutOfRange::Compacted.into()),
        }
    }

    /// Returns the value of a row if it is uncommitted.
    fn in_memory(&self, row: RowId) -> Option<&[u8]> {
        let buffer = [Some(&self.active), self.frozen.as_ref()].into_iter().flatten();
        let buffer =
            buffer.into_iter().find(|buffer| buffer.starts_at_or_before(row.main, row.sub))?;
        buffer.rows.find(buffer.length, row.main, row.sub).map(|row| &*row.value)
    }

    pub(super) fn encoded<T>(&self, row: RowId, read: impl FnOnce(&[u8]) -> T) -> Result<T, Error> {
        if let Some(bytes) = self.in_memory(row) {
            return Ok(read(bytes));
        }
        let revision = Revision::new(row.main, row.sub.into());
        let value = if row.tombstone {
            self.read_row(revision, &tombstone_key(revision))
        } else {
            self.read_row(revision, &revision.encode())
        };
        value.map(|row| read(&row))
    }

    /// Calls `visit` with each key of `range` that exists at revision `at`, and with its row.
    ///
    /// At an older revision, this stops after examining about `max_keys` keys, and returns the key
    /// to resume at.
    fn rows<'v>(
        &'v self,
        range: KeyRange<'v>,
        at: i64,
        max_keys: usize,
        mut visit: impl FnMut(&'v [u8], RowId) -> Result<ControlFlow<()>, Error>,
    ) -> Result<Option<Vec<u8>>, Error> {
        let end: Option<&[u8]> = match range.end {
            End::One => {
                let Some(entry) = self.index.get(range.start) else { return Ok(None) };
                if entry.modified > at {
                    let _one_key = self.resolve(&[(range.start, entry)], at, &mut visit)?;
                } else if !entry.tombstone {
                    let _one_key = visit(range.start, RowId::of(&entry))?;
                }
                return Ok(None);
            }
            End::Before(end) => Some(end),
            End::Open => None,
        };
        if at >= self.revision {
            let walk = self.index.visit_alive(range.start, end, |key, entry| {
                match visit(key, RowId::of(&entry)) {
                    Ok(ControlFlow::Continue(())) => ControlFlow::Continue(()),
                    Ok(ControlFlow::Break(())) => ControlFlow::Break(Ok(())),
                    Err(error) => ControlFlow::Break(Err(error)),
                }
            });
            return match walk {
                ControlFlow::Continue(()) => Ok(None),
                ControlFlow::Break(outcome) => outcome.map(|()| None),
            };
        }
        // Resolve the keys in batches, so that the history's lock is held only briefly. Start with
        // small batches, because many readers want only a few keys.
        let mut start = range.start;
        let mut size = FIRST_BATCH_KEYS;
        let mut after = Vec::new();
        let mut examined = 0;
        let mut batch: Vec<(&'v [u8], Entry)> = Vec::with_capacity(size);
        loop {
            batch.clear();
            let _full = self.index.visit(start, end, |key, entry| {
                batch.push((key, entry));
                if batch.len() < size { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            });
            if self.resolve(&batch, at, &mut visit)?.is_break() || batch.len() < size {
                return Ok(None);
            }
            let Some((last, _)) = batch.last() else { return Ok(None) };
            after.clear();
            after.extend_from_slice(last);
            after.push(0);
            examined += batch.len();
            if examined >= max_keys {
                return Ok(Some(after));
            }
            start = &after;
            size = (size * 2).min(MAX_BATCH_KEYS);
        }
    }

    fn resolve<'v>(
        &self,
        batch: &[(&'v [u8], Entry)],
        at: i64,
        visit: &mut impl FnMut(&'v [u8], RowId) -> Result<ControlFlow<()>, Error>,
    ) -> Result<ControlFlow<()>, Error> {
        let rows: Vec<Lookup> = {
            let history = self.history.read().unwrap_or_else(PoisonError::into_inner);
            batch.iter().map(|(_, entry)| history.at(entry, at)).collect()
        };
        for ((key, _), row) in batch.iter().zip(rows) {
            match row {
                Lookup::Row(row) if !row.tombstone => {
                    if visit(key, row)?.is_break() {
                        return Ok(ControlFlow::Break(()));
                    }
                }
                Lookup::Row(_) | Lookup::Absent => {}
                Lookup::Compacted => return Err(OutOfRange::Compacted.into()),
            }
        }
        Ok(ControlFlow::Continue(()))
    }

    /// Returns etcd's HashKV and the revision that was hashed. A `requested` of 0 means the newest.
    pub fn hash_kv(&self, requested: i64) -> Result<(u32, i64), Error> {
        let at = self.bounds().hashed_at(requested)?;
        let deleted = self.keys_deleted_at(at)?;
        // If `at` is negative, no row is hashed, so the value of `all_kept` does not matter.
        let all_kept = self.compacted >= 0 && at >= 0 && self.keeps_nothing(at, &deleted)?;
        Ok((self.hash_rows(self.compacted, at, &deleted, all_kept)?, at))
    }

    /// Returns the hash that etcd would compute while running the latest compaction.
    ///
    /// `before` is the previous compaction revision. The result is valid only if the latest
    /// compaction has not yet deleted any row in this view.
    pub(crate) fn hash_compaction(&self, before: i64) -> Result<u32, Error> {
        let at = self.compacted;
        let deleted = self.keys_deleted_at(at)?;
        // Unlike HashKV's keep set (see `keeps`), the keep set of etcd's compaction includes the
        // tombstones at `at`. It is therefore not empty if revision `at` deleted any key.
        let all_kept = deleted.is_empty() && self.keeps_nothing(at, &deleted)?;
        self.hash_rows(before, at, &deleted, all_kept)
    }

    /// Hashes the rows up to revision `at`.
    ///
    /// etcd skips a row at or before `compact` unless the row is in the keep set (see `keeps`). If
    /// the keep set is empty, etcd treats every row as kept. The caller must then set `all_kept`.
    fn hash_rows(
        &self,
        compact: i64,
        at: i64,
        deleted: &HashSet<Vec<u8>>,
        all_kept: bool,
    ) -> Result<u32, Error> {
        let rule = HashKv { compact, revision: at };
        let mut hash = HashKv::start();
        let mut bytes_read = 0;
        self.each_row(at, |row, key, value| {
            bytes_read += value.len();
            // Release the pages read so far, to bound this process's resident memory.
            if bytes_read >= bolt::SCAN_RELEASE_BYTES {
                self.base.forget();
                bytes_read = 0;
            }
            let mut failed = None;
            let mut kept = || match self.keeps(row, value, at, deleted) {
                Ok(kept) => kept,
                Err(error) => {
                    failed = Some(error);
                    false
                }
            };
            if rule.takes(row, || all_kept || kept()) {
                hash.bytes(key);
                hash.bytes(value);
            }
            failed.map_or(Ok(()), Err)
        })?;
        self.base.forget();
        Ok(hash.value())
    }

    /// Returns the keys that revision `at` deleted.
    ///
    /// These keys are not in HashKV's keep set (see `keeps`), even if the same transaction put them
    /// again, because etcd's index lookup stops at the tombstone.
    fn keys_deleted_at(&self, at: i64) -> Result<HashSet<Vec<u8>>, Error> {
        let mut deleted = HashSet::new();
        self.changes(at, |change| {
            if change.revision.main > at {
                return Ok(ControlFlow::Break(()));
            }
            if change.tombstone {
                deleted.insert(key_of(change.revision, change.record)?.to_vec());
            }
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(deleted)
    }

    /// Returns whether `row` is in HashKV's keep set, which is etcd's term for the rows that are
    /// live at revision `at`. A row is live if it is a put and is the newest row of its key as of
    /// `at`.
    fn keeps(
        &self,
        row: RowKey,
        value: &[u8],
        at: i64,
        deleted: &HashSet<Vec<u8>>,
    ) -> Result<bool, Error> {
        let key = key_of(row.revision, value)?;
        if row.revision.main == at && deleted.contains(key) {
            return Ok(false);
        }
        let Some(entry) = self.index.get(key) else { return Ok(false) };
        match self.history.read().unwrap_or_else(PoisonError::into_inner).at(&entry, at) {
            Lookup::Row(id) => Ok(!id.tombstone
                && (id.main, i64::from(id.sub)) == (row.revision.main, row.revision.sub)),
            Lookup::Absent => Ok(false),
            Lookup::Compacted => Err(OutOfRange::Compacted.into()),
        }
    }

    /// Returns whether HashKV's keep set at revision `at` is empty.
    fn keeps_nothing(&self, at: i64, deleted: &HashSet<Vec<u8>>) -> Result<bool, Error> {
        let mut all_are_deleted = true;
        self.rows(KeyRange::all(), at, usize::MAX, |key, _| {
            all_are_deleted = deleted.contains(key);
            Ok(if all_are_deleted { ControlFlow::Continue(()) } else { ControlFlow::Break(()) })
        })?;
        Ok(all_are_deleted)
    }

    /// Visits the committed rows in order, starting at the row key `from`, until `visit` breaks.
    pub(super) fn base_rows(
        &self,
        from: &[u8],
        mut visit: impl FnMut(RowKey, bolt::Entry<'_>) -> Result<ControlFlow<()>, Error>,
    ) -> Result<ControlFlow<()>, Error> {
        let tx = self.base.tx();
        let Some(bucket) = tx.bucket(schema::Bucket::Key.name().as_bytes())? else {
            return Ok(ControlFlow::Continue(()));
        };
        let mut cursor = bucket.cursor();
        cursor.seek(from)?;
        while let Some(entry) = cursor.entry()? {
            let row = RowKey::decode(entry.key).map_err(|source| Error::RowKey {
                file: tx.reader().image().path().to_owned(),
                key: entry.key.to_vec(),
                source,
            })?;
            if visit(row, entry)?.is_break() {
                return Ok(ControlFlow::Break(()));
            }
            cursor.forward()?;
        }
        Ok(ControlFlow::Continue(()))
    }

    /// Calls `visit` with the decoded key, raw key and raw value of each row up to revision `at`.
    ///
    /// The rows come in revision order, and include the uncommitted ones.
    pub(crate) fn each_row(
        &self,
        at: i64,
        mut visit: impl FnMut(RowKey, &[u8], &[u8]) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let beyond = self.base_rows(b"", |row, entry| {
            if row.revision.main > at {
                return Ok(ControlFlow::Break(()));
            }
            visit(row, entry.key, entry.value)?;
            Ok(ControlFlow::Continue(()))
        })?;
        if beyond.is_break() {
            return Ok(());
        }
        for buffer in [self.frozen.as_ref(), Some(&self.active)].into_iter().flatten() {
            for index in 0..buffer.length {
                let Some(row) = buffer.rows.get(index) else { break };
                if row.id.main > at {
                    return Ok(());
                }
                let revision = Revision::new(row.id.main, row.id.sub.into());
                let tombstone = row.id.tombstone;
                let plain = revision.encode();
                let marked = tombstone_key(revision);
                let key: &[u8] = if tombstone { &marked } else { &plain };
                visit(RowKey { revision, tombstone }, key, &row.value)?;
            }
        }
        Ok(())
    }
}

fn key_of(row: Revision, record: &[u8]) -> Result<&[u8], Error> {
    let record = KeyValue::decode(record);
    let record = record.map_err(|error| Error::Row { row, reason: error.to_string() })?;
    Ok(record.key)
}

pub(super) fn tombstone_key(revision: Revision) -> [u8; Revision::LENGTH + 1] {
    let mut key = [b't'; Revision::LENGTH + 1];
    key[..Revision::LENGTH].copy_from_slice(&revision.encode());
    key
}
