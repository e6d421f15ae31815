//! The recovered rows of bucket `key`, as references into files, and the ranges that may lack rows.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

use super::Error;
use crate::base::disk::{Image, Window};
use crate::format::mvcc::{KeyValue, Revision, RowKey};
use crate::inspect::verify::Zeros;
use crate::pb::etcdserverpb::InternalRaftRequest;
use crate::store::RequestOperation;

/// A revision below all rows.
pub(super) const START: Revision = Revision { main: 0, sub: 0 };
/// A revision above all rows.
pub(super) const END: Revision = Revision { main: i64::MAX, sub: 0 };

/// The value of [`Row::file`] for a row that was written from the WAL.
pub(super) const SPILL: u8 = u8::MAX;

/// Where a row was found, from most to least reliable.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RowSource {
    /// Replayed from the WAL, and absent from the database or different there.
    Wal,
    /// The newest readable tree.
    Tree,
    /// The tree of the other meta page.
    OlderTree,
    /// A tree of a base.
    Base,
    /// An intact leaf that no tree refers to.
    OrphanPage,
    /// Found by its byte pattern in a page that is not a valid leaf.
    DamagedPage,
    /// A WAL write whose outcome or revision is an estimate.
    Inferred,
}

/// What the WAL and the other sources show about a row.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Status {
    Unconfirmed,
    /// A checksummed WAL entry has the same content.
    Confirmed,
    /// A later write replaced or deleted the key, but the row of that write is gone.
    Superseded,
}

/// One revision of one key. The value stays on disk, so a row takes 32 bytes of memory.
#[derive(Debug, Clone, Copy)]
pub(super) struct Row {
    pub(super) main: i64,
    pub(super) sub: u32,
    pub(super) tombstone: bool,
    pub(super) source: RowSource,
    pub(super) status: Status,
    /// Bit `n` is set if tree `n` holds the row.
    pub(super) trees: u32,
    /// An index into [`Table::files`], where 0 is the input, or [`SPILL`].
    pub(super) file: u8,
    pub(super) offset: u64,
    pub(super) length: u32,
}

impl Row {
    /// Returns the database row whose value is at `offset`, if etcd could have written it.
    #[inline]
    pub(super) fn validate(
        key: RowKey,
        value: &[u8],
        offset: u64,
        source: RowSource,
    ) -> Option<Self> {
        if !KeyValue::decode(value).ok()?.is_plausible(key, value.len()) {
            return None;
        }
        Self::at(key, offset, value.len(), source)
    }

    /// Like [`Self::validate`], for a caller that has checked [`KeyValue::is_plausible`].
    #[inline]
    pub(super) fn at(key: RowKey, offset: u64, length: usize, source: RowSource) -> Option<Self> {
        Some(Self {
            main: key.revision.main,
            sub: key.revision.sub.try_into().ok()?,
            tombstone: key.tombstone,
            source,
            status: Status::Unconfirmed,
            trees: 0,
            file: 0,
            offset,
            length: length.try_into().ok()?,
        })
    }

    pub(super) fn revision(&self) -> Revision {
        Revision::new(self.main, self.sub.into())
    }

    /// Returns whether the row can serve as evidence. A row from a damaged page may be corrupt in
    /// any field, and the row of a revision bump has no key.
    pub(super) fn is_evidence(&self) -> bool {
        self.source != RowSource::DamagedPage && self.length > 0
    }

    /// Examines the zeros in the row's value.
    pub(super) fn zeros(&self, kv: &KeyValue<'_>) -> Zeros {
        // The position of a row from the WAL says nothing about disk sectors.
        match self.file {
            SPILL => Zeros::Harmless,
            _ => Zeros::of(kv, self.offset + u64::from(self.length)),
        }
    }

    /// Returns the row with the same revision among the sorted `rows`.
    pub(super) fn copy_in<'r>(&self, rows: &'r [Self]) -> Option<&'r Self> {
        rows.get(rows.binary_search_by_key(&self.revision(), Self::revision).ok()?)
    }

    /// Returns the lowest revision after this row.
    pub(super) fn successor(&self) -> Revision {
        Revision::new(self.main, i64::from(self.sub) + 1)
    }
}

/// The recovered rows in revision order, and the files that hold their values.
#[derive(Default)]
pub(super) struct Table<'i> {
    pub(super) rows: Vec<Row>,
    pub(super) files: Vec<&'i dyn Image>,
    /// A temporary file with the rows that came from the WAL.
    pub(super) spill: Option<Arc<dyn Window>>,
}

impl Table<'_> {
    /// Returns the encoded `KeyValue` of a row.
    pub(super) fn bytes(&self, row: &Row) -> Result<Cow<'_, [u8]>, Error> {
        Ok(self.file(row).bytes(row.offset, row.length as usize)?)
    }

    fn file(&self, row: &Row) -> &dyn Image {
        match &self.spill {
            Some(spill) if row.file == SPILL => spill,
            _ => self.files[usize::from(row.file)],
        }
    }

    /// Passes the decoded row to `visit`.
    #[inline]
    pub(super) fn read<T>(
        &self,
        row: &Row,
        visit: impl FnOnce(KeyValue<'_>) -> T,
    ) -> Result<T, Error> {
        let bytes = self.bytes(row)?;
        let changed = |_| Error::Changed(self.file(row).path().to_owned());
        KeyValue::decode(&bytes).map(visit).map_err(changed)
    }

    pub(super) fn has_zeroed_sectors(&self, row: &Row) -> Result<bool, Error> {
        self.read(row, |kv| row.zeros(&kv).is_suspect())
    }

    /// Returns whether a request can have written a row.
    pub(super) fn is_written_by(&self, row: &Row, by: &InternalRaftRequest) -> Result<bool, Error> {
        let mut matches = false;
        self.read(row, |kv| {
            RequestOperation::of(by).each_write(&mut |op| match (op, row.tombstone) {
                (RequestOperation::Put(put), false) => {
                    matches |= put.key == kv.key && (put.ignore_value || put.value == kv.value)
                }
                (RequestOperation::DeleteRange(delete), true) => {
                    matches |= delete.range().holds(kv.key)
                }
                (RequestOperation::LeaseRevoke(_), true) => matches = true,
                _ => {}
            });
            matches
        })
    }

    /// Returns the number of rows with a revision of at most `main`.
    pub(super) fn count_through(&self, main: i64) -> usize {
        self.rows.partition_point(|row| row.main <= main)
    }

    /// Returns the positions of the rows of one revision.
    pub(super) fn rows_of(&self, main: i64) -> Range<usize> {
        self.count_through(main - 1)..self.count_through(main)
    }
}

/// Adds rows in any order. Of several rows with one revision, the most reliable one stays.
pub(super) fn merge(rows: &mut Vec<Row>, mut more: Vec<Row>) {
    if more.len() > rows.len() {
        std::mem::swap(&mut more, rows);
    }
    rows.append(&mut more);
    rows.sort_unstable_by_key(|row| (row.main, row.sub, row.source));
    rows.dedup_by(|next, kept| {
        let same = next.revision() == kept.revision();
        if same {
            kept.trees |= next.trees;
        }
        same
    });
}

/// Returns the ranges above `compacted` in which revisions are provably missing.
pub(super) fn gaps(rows: &[Row], compacted: i64) -> Vec<Range<Revision>> {
    // A new store is at revision 1, which has no row.
    let base = compacted.max(1);
    let mut main = base;
    let mut next = Revision::new(base + 1, 0);
    let mut gaps = Vec::new();
    for row in &rows[rows.partition_point(|row| row.main <= base)..] {
        if row.revision() != next && row.revision() != Revision::new(main + 1, 0) {
            gaps.push(next..row.revision());
        }
        main = row.main;
        next = row.successor();
    }
    gaps
}
