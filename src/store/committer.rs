//! The only writer of the database file: commits, compaction and defragmentation.
//!
//! ```text
//!  commit(job)     write rows, other buckets, consistent index and term in one transaction
//!  compact()       delete one batch of rows; the last batch also writes finishedCompactRev
//!  defrag()        copy a pinned snapshot to db.tmp.defrag while commits continue,
//!                  then apply the later changes to the copy, sync it and rename it
//! ```
//! A write error is fatal. The caller must stop, and must not use the file again.

use std::collections::BTreeSet;
use std::collections::VecDeque;
use std::path::PathBuf;
use std::sync::atomic::Ordering;
use std::sync::{Arc, PoisonError};
use std::time::Instant;

use super::history::RowId;
use super::pace::BatchLimits;
use super::view::{RowsSnapshot, StoreView, tombstone_key};
use super::writer::OtherRows;
use super::{Error, SharedStore};
use crate::base::disk::{Handle, Lock, Open, Storage, parent_of, with_suffix};
use crate::format::bolt::{BulkBuilder, CommitSnapshot, Db, Options, WriteTx};
use crate::format::mvcc::{KeyValue, Revision};
use crate::format::schema::{Bucket, keys};

/// The changes that one commit writes to the database.
#[derive(Debug)]
pub struct CommitJob {
    pub(super) rows: RowsSnapshot,
    pub(super) other_rows: OtherRows,
    pub(super) applied: (u64, u64),
    pub(super) compaction: Option<i64>,
}

impl CommitJob {}

#[derive(Debug)]
struct Compaction {
    at: i64,
    /// The rows that remain to be deleted.
    dead: VecDeque<RowId>,
    /// The total number of rows to delete.
    rows: usize,
    started: Instant,
}

/// The only writer of the database file.
#[derive(Debug)]
pub struct Committer {
    pub(super) db: Db,
    pub(super) shared: Arc<SharedStore>,
    /// The revisions of the compactions that are scheduled but not started.
    pub(super) scheduled: VecDeque<i64>,
    compaction: Option<Compaction>,
    pub(super) pace: BatchLimits,
    /// During a defragmentation, the bucket and key of each row that changed since the copy began.
    changed: Option<BTreeSet<(Vec<u8>, Vec<u8>)>>,
    /// Whether to store the term with the consistent index, as etcd 3.5 and later do.
    pub(super) stores_term: bool,
    /// The consistent index and term in the database.
    pub(super) applied: (u64, u64),
    options: Options,
}

impl Committer {
    pub(super) fn new(db: Db, shared: Arc<SharedStore>, options: Options) -> Self {
        Self {
            db,
            shared,
            scheduled: VecDeque::new(),
            compaction: None,
            pace: BatchLimits::default(),
            changed: None,
            stores_term: true,
            applied: (0, 0),
            options,
        }
    }

    /// Returns the database's total size and its size in use, in bytes.
    pub(crate) fn sizes(&self) -> (u64, u64) {
        self.db.sizes()
    }

    /// Commits a job durably, and publishes a view that reads the job's rows from the database.
    pub fn commit(&mut self, job: CommitJob) -> Result<(), Error> {
        let mut tx = self.db.begin()?;
        let key = tx.bucket_or_create(Bucket::Key.name().as_bytes())?;
        // Rows are only appended to this bucket, so its pages can be nearly full.
        tx.set_fill(key, 0.9);
        for index in 0..job.rows.length {
            let Some(row) = job.rows.rows.get(index) else { break };
            let revision = Revision::new(row.id.main, row.id.sub.into());
            if row.id.tombstone {
                tx.put_lent(key, &tombstone_key(revision), &row.value)?;
            } else {
                tx.put_lent(key, &revision.encode(), &row.value)?;
            }
            if let Some(changed) = &mut self.changed {
                let name = Bucket::Key.name().as_bytes().to_vec();
                changed.insert((name, row_key(row.id)));
            }
        }
        for ((bucket, name), value) in &job.other_rows {
            let id = tx.bucket_or_create(bucket.name().as_bytes())?;
            match value {
                Some(value) => tx.put(id, name, value)?,
                None => {
                    tx.delete(id, name)?;
                }
            }
            if let Some(changed) = &mut self.changed {
                changed.insert((bucket.name().into(), name.clone()));
            }
        }
        if job.applied != self.applied {
            put_applied(&mut tx, job.applied, self.stores_term)?;
            if let Some(changed) = &mut self.changed {
                for name in ["consistent_index", "term"] {
                    changed.insert((Bucket::Meta.name().into(), name.into()));
                }
            }
        }
        tx.commit()?;
        self.applied = job.applied;
        let base = Arc::new(self.db.snapshot()?);
        self.shared.set_sizes(self.db.sizes());
        self.shared.publish(|current| StoreView { frozen: None, base, ..current.clone() });
        // Schedule the compaction only now, because it must not delete rows before
        // `scheduledCompactRev` is durable.
        self.scheduled.extend(job.compaction);
        Ok(())
    }

    /// Sets whether commits store the term.
    ///
    /// Pass `false` for an etcd 3.4 database, because etcd treats a database with a term as 3.5.
    pub(crate) fn set_stores_term(&mut self, stores: bool) {
        self.stores_term = stores;
    }

    /// Sets the size of compaction batches and the delay between them.
    pub fn set_pace(&mut self, pace: BatchLimits) {
        self.pace = pace;
    }

    /// Returns whether a compaction is running or scheduled.
    pub fn compacts(&self) -> bool {
        self.compaction.is_some() || !self.scheduled.is_empty()
    }

    /// Deletes one batch of compacted rows. Returns the compacted revision if no batch remains.
    pub fn compact(&mut self) -> Result<Option<i64>, Error> {
        if self.compaction.is_none() {
            let Some(at) = self.scheduled.pop_front() else { return Ok(None) };
            let search_start = Instant::now();
            let dead = self.dead_rows(at);
            let started = Instant::now();
            self.shared.compactions.found.record(started - search_start);
            self.compaction = Some(Compaction { at, rows: dead.len(), dead, started });
        }
        let started = Instant::now();
        let Some(compaction) = &mut self.compaction else { return Ok(None) };
        let count = compaction.dead.len().min(self.pace.compact_rows.max(1));
        let batch: Vec<_> = compaction.dead.drain(..count).collect();
        let at = compaction.at;
        let done = compaction.dead.is_empty();
        let rows = compaction.rows;
        let since = compaction.started;
        let mut deleted_tombstones = Vec::new();
        let mut tx = self.db.begin()?;
        let key = tx.bucket_or_create(Bucket::Key.name().as_bytes())?;
        tx.set_fill(key, 0.9);
        for row in batch {
            let name = row_key(row);
            if row.tombstone
                && let Some(value) = tx.get(key, &name)?
                && let Ok(record) = KeyValue::decode(&value)
            {
                deleted_tombstones.push((record.key.into(), row));
            }
            tx.delete(key, &name)?;
            if let Some(changed) = &mut self.changed {
                changed.insert((Bucket::Key.name().into(), name));
            }
        }
        if done {
            let meta = tx.bucket_or_create(Bucket::Meta.name().as_bytes())?;
            tx.put(meta, keys::FINISHED_COMPACT, &Revision::new(at, 0).encode())?;
            if let Some(changed) = &mut self.changed {
                changed.insert((Bucket::Meta.name().into(), keys::FINISHED_COMPACT.to_vec()));
            }
        }
        tx.commit()?;
        let base = Arc::new(self.db.snapshot()?);
        self.shared.set_sizes(self.db.sizes());
        self.shared.publish(|current| StoreView { base, ..current.clone() });
        self.shared.dead.lock().unwrap_or_else(PoisonError::into_inner).extend(deleted_tombstones);
        self.shared.compactions.deleted(count);
        self.shared.compactions.pauses.record(started.elapsed());
        if done {
            self.compaction = None;
            let view = self.shared.view();
            view.history.write().unwrap_or_else(PoisonError::into_inner).drop_before(at);
            self.shared.finished_compaction.store(at, Ordering::Relaxed);
            let took = since.elapsed();
            self.shared.compactions.finished(took);
            let (size, in_use) = self.db.sizes();
            tracing::info!(
                compact_revision = at,
                ?took,
                number_of_keys_compacted = rows,
                current_db_size_bytes = size,
                current_db_size_in_use_bytes = in_use,
                "finished scheduled compaction"
            );
        }
        Ok(done.then_some(at))
    }

    /// Returns the rows that a compaction at `at` deletes.
    ///
    /// These are the rows that were superseded at or before `at`, and the tombstones before `at`.
    /// As in etcd since 3.4.34 and 3.5.16, a tombstone exactly at `at` remains.
    fn dead_rows(&self, at: i64) -> VecDeque<RowId> {
        let view = self.shared.view();
        let mut dead = Vec::new();
        let mut from = Some(0);
        while let Some(position) = from {
            let history = view.history.read().unwrap_or_else(PoisonError::into_inner);
            let (links, next) = history.up_to(position, at);
            drop(history);
            for link in links {
                dead.extend(link.previous_row());
                if link.row().tombstone && link.row().main < at {
                    dead.push(link.row());
                }
            }
            from = next;
        }
        // The loop adds a superseded tombstone twice, so remove the duplicates.
        dead.sort_unstable();
        dead.dedup();
        dead.into()
    }

    /// Starts a defragmentation by creating the new file and pinning a snapshot.
    ///
    /// Call [`Defrag::copy`] next. It can run on another thread while commits continue.
    ///
    /// # Errors
    /// Fails without changing the database if the new file cannot be created.
    pub fn defrag(&mut self, storage: Arc<dyn Storage>) -> Result<Defrag, Error> {
        let path = with_suffix(self.db.path(), ".tmp.defrag");
        storage.remove_all(&path)?;
        let file = storage.open(&path, Open::New(0o600))?;
        let page_size = self.db.meta().page_size;
        let snapshot = self.db.snapshot()?;
        self.changed = Some(BTreeSet::new());
        Ok(Defrag { storage, path, file, snapshot, page_size })
    }

    /// Cancels a defragmentation and removes its file.
    pub(crate) fn abandon_defrag(&mut self, defrag: &Defrag) -> Result<(), Error> {
        self.changed = None;
        Ok(defrag.storage.remove_all(&defrag.path)?)
    }

    /// Updates the copy and replaces the database with it. Existing views still read the old file.
    pub fn finish_defrag(&mut self, defrag: Defrag) -> Result<(), Error> {
        let new = self.carry_over(&defrag)?;
        self.take_over(defrag, new)
    }

    /// Updates the copy with the rows that changed after the defragmentation began.
    ///
    /// This writes only to the copy, so the caller can abandon the defragmentation after an error.
    pub(crate) fn carry_over(&mut self, defrag: &Defrag) -> Result<Db, Error> {
        let db_path = self.db.path().to_owned();
        // Lock the copy before the rename, so that the database is never unlocked.
        if !defrag.file.try_lock(Lock::Database)? {
            return Err(crate::base::disk::Error::Locked { file: defrag.path.clone() }.into());
        }
        let mut new = Db::of_handle(defrag.file.named(&db_path), &self.options)?;
        if let Some(changed) = self.changed.take().filter(|changed| !changed.is_empty()) {
            let old = self.db.snapshot()?;
            let mut tx = new.begin()?;
            for (bucket, key) in &changed {
                let id = tx.bucket_or_create(bucket)?;
                if bucket == Bucket::Key.name().as_bytes() {
                    tx.set_fill(id, 0.9);
                }
                let bucket = old.tx().bucket(bucket)?;
                match bucket.as_ref().map(|bucket| bucket.get(key)).transpose()?.flatten() {
                    Some(value) => tx.put(id, key, &value)?,
                    None => {
                        tx.delete(id, key)?;
                    }
                }
            }
            tx.commit()?;
        }
        Ok(new)
    }

    /// Renames the copy over the database, and uses it for all later commits.
    pub(crate) fn take_over(&mut self, defrag: Defrag, mut new: Db) -> Result<(), Error> {
        let db_path = self.db.path().to_owned();
        defrag.storage.rename(&defrag.path, &db_path)?;
        defrag.storage.sync_dir(parent_of(&db_path))?;
        let base = Arc::new(new.snapshot()?);
        // Opening the copy scanned its pages. Release them from this process's resident memory.
        base.forget();
        self.db = new;
        self.shared.set_sizes(self.db.sizes());
        self.shared.publish(|current| StoreView { base, ..current.clone() });
        Ok(())
    }
}

/// A defragmentation in progress.
#[derive(Debug)]
pub struct Defrag {
    storage: Arc<dyn Storage>,
    path: PathBuf,
    file: Arc<dyn Handle>,
    snapshot: CommitSnapshot,
    page_size: u32,
}

impl Defrag {
    /// Copies all buckets of the pinned snapshot, in bounded memory.
    pub fn copy(&self) -> Result<(), Error> {
        let mut bulk = BulkBuilder::new(Arc::clone(&self.file), self.page_size);
        let tx = self.snapshot.tx();
        bulk.copy(tx)?;
        bulk.finish_as_database(tx.meta().txid)?;
        Ok(())
    }
}

fn row_key(row: RowId) -> Vec<u8> {
    let revision = Revision::new(row.main, row.sub.into());
    if row.tombstone { tombstone_key(revision).to_vec() } else { revision.encode().to_vec() }
}

fn put_applied(tx: &mut WriteTx<'_>, applied: (u64, u64), term: bool) -> Result<(), Error> {
    let meta = tx.bucket_or_create(Bucket::Meta.name().as_bytes())?;
    tx.put(meta, keys::CONSISTENT_INDEX, &applied.0.to_be_bytes())?;
    // As in etcd, a term of 0 is not stored.
    if term && applied.1 > 0 {
        tx.put(meta, keys::TERM, &applied.1.to_be_bytes())?;
    }
    Ok(())
}
