//! Scans the `key` bucket and reads individual rows by ID.

use std::num::NonZeroU64;

use crate::format::bolt::Page;
use crate::format::mvcc::{self, Bounds};
use crate::format::schema::{self, Bucket};
use crate::inspect::keyspace::history::{KeyBucket, RevisionRow, RowLocation};
use crate::inspect::{Database, HistoryError};
use crate::keys::analysis::OnProgress;
use crate::pb::mvccpb::{Event, KeyValue, event::EventType};

/// The location of a row in its database.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct RowId(NonZeroU64);

impl RowId {
    pub(super) fn of(row: &RevisionRow<'_>) -> Self {
        Self::at(row.place)
    }

    pub(super) fn at(place: RowLocation) -> Self {
        Self(NonZeroU64::MIN.saturating_add(place.packed()))
    }
}

/// The stored revisions of one database.
#[derive(Debug)]
pub(crate) struct StoredRevisions<'i> {
    pub(super) history: KeyBucket<'i>,
    bounds: Bounds,
}

impl<'i> StoredRevisions<'i> {
    pub(crate) fn open(database: &Database<'i>) -> Result<Self, HistoryError> {
        let history = KeyBucket::open(database.tx())?;
        Ok(Self { bounds: history.bounds()?, history })
    }

    pub(crate) fn revision(&self) -> i64 {
        self.bounds.current
    }

    /// Returns the Raft term of the last applied entry, or 0 before etcd 3.5.
    pub(crate) fn term(&self) -> u64 {
        self.history.meta.term.unwrap_or(0)
    }

    /// Returns the compact revision, or 0 if the database was never compacted.
    pub(crate) fn compact_revision(&self) -> i64 {
        self.bounds.compact.max(0)
    }

    /// Returns `revision` if it can be read, or the current revision for 0.
    pub(crate) fn resolve(&self, revision: i64) -> Result<i64, HistoryError> {
        Ok(self.bounds.read_at(revision)?)
    }

    pub(crate) fn pair(&self, id: RowId) -> Result<KeyValue, HistoryError> {
        self.read(id, to_pair)
    }

    pub(super) fn pair_without_value(&self, id: RowId) -> Result<KeyValue, HistoryError> {
        self.read(id, |row| {
            to_pair(&RevisionRow { kv: mvcc::KeyValue { value: &[], ..row.kv }, ..*row })
        })
    }

    /// Returns a row as the event that a watch would deliver.
    pub(crate) fn event(&self, id: RowId) -> Result<Event, HistoryError> {
        self.read(id, |row| {
            let kind = if row.bucket_key.tombstone { EventType::Delete } else { EventType::Put };
            Event { r#type: kind.into(), kv: Some(to_pair(row)), prev_kv: None }
        })
    }

    pub(super) fn read<T>(
        &self,
        id: RowId,
        read: impl FnOnce(&RevisionRow<'_>) -> T,
    ) -> Result<T, HistoryError> {
        self.history.at(RowLocation::unpacked(id.0.get() - 1), read)
    }

    /// Visits every row, newest first.
    pub(super) fn scan(
        &self,
        progress: OnProgress<'_>,
        mut visit: impl FnMut(&RevisionRow<'_>) -> Result<(), HistoryError>,
    ) -> Result<(), HistoryError> {
        self.scan_pages(progress, |rows| rows.iter().try_for_each(&mut visit))
    }

    /// Visits the rows of each page, newest first.
    pub(super) fn scan_pages(
        &self,
        progress: OnProgress<'_>,
        visit: impl FnMut(&[RevisionRow<'_>]) -> Result<(), HistoryError>,
    ) -> Result<(), HistoryError> {
        self.scan_pages_until(progress, || false, visit)
    }

    /// Like [`Self::scan_pages`], but stops soon after `is_done` returns true.
    pub(super) fn scan_pages_until(
        &self,
        progress: OnProgress<'_>,
        is_done: impl Fn() -> bool,
        mut visit: impl FnMut(&[RevisionRow<'_>]) -> Result<(), HistoryError>,
    ) -> Result<(), HistoryError> {
        let mut newer = None;
        let mut visit_page = |page: &Page<'_>| {
            // Load one byte of each row before decoding, so that the CPU overlaps the cache misses.
            let first_byte = |element| page.leaf(element).ok()?.value.first().copied();
            std::hint::black_box((0..page.count()).filter_map(first_byte).fold(0, |a, b| a ^ b));
            let mut rows = Vec::with_capacity(page.count());
            for element in (0..page.count()).rev() {
                let row = self.history.row(page, element)?;
                if newer.replace(row.bucket_key).is_some_and(|newer| newer <= row.bucket_key) {
                    // The rows are out of order. Walk forward to get an error with the location.
                    self.history.each(|_| Ok(()))?;
                }
                rows.push(row);
            }
            visit(&rows)
        };
        let Some(leaves) = &self.history.leaves else { return Ok(()) };
        for (part, done) in (0..leaves.len()).rev().zip(1..) {
            if is_done() {
                break;
            }
            leaves.pages_back(part, &mut visit_page)?;
            progress(done, leaves.len() as u64);
        }
        Ok(())
    }

    pub(crate) fn member_ids(&self) -> Result<Vec<u64>, HistoryError> {
        let mut ids = Vec::new();
        self.scan_bucket(Bucket::Members, |row| {
            if let schema::Row::Member(_, member) = row {
                ids.push(member.id);
            }
        })?;
        Ok(ids)
    }

    pub(super) fn scan_bucket(
        &self,
        name: Bucket,
        mut visit: impl FnMut(schema::Row<'_>),
    ) -> Result<(), HistoryError> {
        let tx = &self.history.tx;
        let name = name.name().as_bytes();
        let Some(bucket) = tx.bucket(name)? else { return Ok(()) };
        let parts = bucket.parts()?;
        parts.each(0..parts.len(), |entry| {
            schema::decode(name, entry.key, entry.value).map(&mut visit).map_err(|source| {
                HistoryError::Mark { file: tx.reader().image().path().to_owned(), source }
            })
        })
    }
}

/// Returns whether a row is a put. `snapshot restore --bump-revision` adds a row with an empty key,
/// which does not count.
pub(super) fn is_put(row: &RevisionRow<'_>) -> bool {
    !row.bucket_key.tombstone && !row.kv.key.is_empty()
}

fn to_pair(row: &RevisionRow<'_>) -> KeyValue {
    // Use the row's revision, because a tombstone's `KeyValue` holds only the key.
    KeyValue { mod_revision: row.bucket_key.revision.main, ..row.kv.to_message() }
}
