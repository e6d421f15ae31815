//! Reads the `key` bucket, which holds the history of every user key.
//!
//! Each row of the bucket is one revision of one user key, and rows are sorted by revision. The
//! bucket is read in parts. A part is one leaf page, unless the tree is unbalanced.
//!
//! - `KeyBucket::sum` walks forward. Several threads can each checksum a range of parts.
//! - `KeyBucket::newest` and `KeyBucket::kept` walk backward on one thread. A backward walk meets
//!   the newest row of each user key first, so it can find the live keys and the rows that HashKV
//!   includes. To remember a key, the walk stores only an eight-byte location.

use std::ops::Range;
use std::path::PathBuf;

use super::leaves::{BucketLeaves, Run, bucket_in, out_of_order};
use crate::format::bolt::{self, Page, Pgid, Tx};
use crate::format::mvcc::{
    BadRowKey, Bounds, Checksum, HashKv, KeyAt, KeyIndex, KeyLocationSet, KeyValue, NotKeyValue,
    OutOfRange, RowKey,
};
use crate::format::schema::{Bucket, Meta, Undecodable};
use crate::inspect::OpenError;

/// The key history of a database could not be read.
#[derive(Debug, thiserror::Error)]
pub enum HistoryError {
    #[error(transparent)]
    Open(#[from] OpenError),
    #[error(transparent)]
    Bolt(#[from] bolt::Error),
    #[error("{}: {source}", file.display())]
    Mark { file: PathBuf, source: Undecodable },
    #[error("{}: page {page}, element {element}: {row}", file.display())]
    Row { file: PathBuf, page: u64, element: usize, row: Box<BadRow> },
    #[error(transparent)]
    OutOfRange(#[from] OutOfRange),
}

/// An invalid row in the `key` bucket.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("row \"{}\": {fault}", key.escape_ascii())]
pub struct BadRow {
    /// The row's key in the bucket.
    pub key: Vec<u8>,
    /// The row's value, as it is stored.
    pub value: Vec<u8>,
    /// What is wrong with the row.
    pub fault: RowFault,
}

/// The reason why a row is invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum RowFault {
    #[error("expected a revision for a key: {0}")]
    Key(BadRowKey),
    #[error("expected a KeyValue: its {0}, found other bytes")]
    Value(NotKeyValue),
    #[error("expected a row, found a bucket nested in bucket key, on which servers panic")]
    Bucket,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct RevisionRow<'p> {
    /// The key of the row in bucket `key`. The user's key is in `kv`.
    pub(crate) bucket_key: RowKey,
    pub(crate) kv: KeyValue<'p>,
    pub(crate) place: RowLocation,
}

/// The location of a row. The page is 0 in an inline bucket.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RowLocation {
    pub(crate) page: Pgid,
    pub(crate) element: usize,
}

/// The low bits of a packed location hold the element index, which bbolt limits to a `u16`.
pub(crate) const ELEMENT_BITS: u32 = 16;

impl RowLocation {
    pub(crate) fn packed(self) -> u64 {
        self.page.0 << ELEMENT_BITS | self.element as u64
    }

    pub(crate) fn unpacked(place: u64) -> Self {
        let element = (place & 0xffff) as usize;
        Self { page: Pgid(place >> ELEMENT_BITS), element }
    }
}

/// The `key` bucket of one transaction.
#[derive(Debug)]
pub(crate) struct KeyBucket<'i> {
    pub(crate) tx: Tx<'i>,
    /// `None` if the bucket is missing, which counts as an empty history.
    pub(crate) leaves: Option<BucketLeaves<'i>>,
    pub(crate) meta: Meta,
    /// The rows of the `meta` bucket that cannot be decoded.
    undecodable: Vec<Undecodable>,
    /// Main revision of the last row.
    last: Option<i64>,
}

/// Reads the `meta` bucket. Also returns the rows that cannot be decoded.
pub(crate) fn read_meta(tx: &Tx<'_>) -> Result<(Meta, Vec<Undecodable>), bolt::Error> {
    let mut meta = Meta::default();
    let mut undecodable = Vec::new();
    if let Some(bucket) = bucket_in(&tx.root(), Bucket::Meta.name().as_bytes())? {
        let mut cursor = bucket.cursor();
        cursor.first()?;
        while let Some(entry) = cursor.entry()? {
            undecodable.extend(meta.take(entry.key, entry.value).err());
            cursor.forward()?;
        }
    }
    Ok((meta, undecodable))
}

impl<'i> KeyBucket<'i> {
    /// Reads the `meta` bucket, and the branch pages and last row of the `key` bucket.
    ///
    /// # Errors
    /// Fails if a page is unreadable or the last row is invalid. If earlier rows are invalid too,
    /// the error names the earliest.
    pub(crate) fn open(tx: Tx<'i>) -> Result<Self, HistoryError> {
        let (meta, undecodable) = read_meta(&tx)?;
        let bucket = bucket_in(&tx.root(), Bucket::Key.name().as_bytes())?;
        let leaves = bucket.as_ref().map(BucketLeaves::of).transpose()?;
        let mut history = Self { tx, leaves, meta, undecodable, last: None };
        if let Some(bucket) = &bucket {
            let mut cursor = bucket.cursor();
            cursor.last()?;
            if let Some(entry) = cursor.entry()? {
                let place = RowLocation { page: entry.page, element: entry.element };
                let row = RowKey::decode(entry.key).map_err(|error| {
                    bad_row(&tx, place, entry.key, entry.value, RowFault::Key(error))
                });
                let row = row.map_err(|error| history.first_fault(error))?;
                history.last = Some(row.revision.main);
            }
        }
        Ok(history)
    }

    pub(crate) fn last(&self) -> Option<i64> {
        self.last
    }

    /// Returns the compacted and the current revision.
    ///
    /// # Errors
    /// Fails if a compaction revision in the `meta` bucket cannot be decoded.
    pub(crate) fn bounds(&self) -> Result<Bounds, HistoryError> {
        if let Some(undecodable) =
            self.undecodable.iter().find(|undecodable| undecodable.key.ends_with("CompactRev"))
        {
            let file = self.tx.reader().image().path().to_owned();
            return Err(HistoryError::Mark { file, source: undecodable.clone() });
        }
        Ok(self.meta.bounds(self.last))
    }

    /// Replaces a row or page error with the first one in key order, so that the report does not
    /// depend on the direction of the walk or on thread timing.
    pub(crate) fn first_fault(&self, error: HistoryError) -> HistoryError {
        match error {
            HistoryError::Row { .. } | HistoryError::Bolt(_) => {
                self.each(|_| Ok(())).err().unwrap_or(error)
            }
            error => error,
        }
    }

    /// Returns the number of parts. [`KeyBucket::sum`] takes a range of indexes below this number.
    pub(crate) fn leaf_count(&self) -> usize {
        self.leaves.as_ref().map_or(0, BucketLeaves::len)
    }

    /// Visits the leaf pages of one part. See [`BucketLeaves::pages`].
    fn pages(
        &self,
        part: usize,
        visit: impl FnMut(&Page<'i>) -> Result<(), HistoryError>,
    ) -> Result<(), HistoryError> {
        self.leaves.as_ref().map_or(Ok(()), |leaves| leaves.pages(part, visit))
    }

    #[inline]
    pub(crate) fn row<'p>(
        &self,
        page: &'p Page<'_>,
        element: usize,
    ) -> Result<RevisionRow<'p>, HistoryError> {
        read_row(&self.tx, page, element)
    }

    /// Visits every row, oldest first.
    pub(crate) fn each(
        &self,
        mut visit: impl FnMut(RevisionRow<'_>) -> Result<(), HistoryError>,
    ) -> Result<(), HistoryError> {
        let mut before = None;
        for part in 0..self.leaf_count() {
            self.pages(part, |page| {
                (0..page.count()).try_for_each(|element| {
                    let row = self.row(page, element)?;
                    if before >= Some(row.bucket_key) {
                        return Err(self.out_of_order(page, element, "above", before));
                    }
                    before = Some(row.bucket_key);
                    visit(row)
                })
            })?;
        }
        Ok(())
    }

    /// Returns the key of the last row before a part, if it is a valid revision.
    fn row_before(&self, part: usize) -> Result<Option<RowKey>, HistoryError> {
        let key = self.leaves.as_ref().map(|leaves| leaves.key_before(part)).transpose()?;
        Ok(key.and_then(|key| RowKey::decode(&key).ok()))
    }

    /// Returns the error for an out-of-order row. `before` is the row that it was compared with,
    /// and `side` is the expected order: "above" or "below".
    #[cold]
    fn out_of_order(
        &self,
        page: &Page<'_>,
        element: usize,
        side: &str,
        before: Option<RowKey>,
    ) -> HistoryError {
        let mut key = before.map_or_else(Vec::new, |row| row.revision.encode().to_vec());
        key.extend(before.filter(|row| row.tombstone).map(|_| b't'));
        HistoryError::Bolt(out_of_order(&self.tx, page, element, side, &key))
    }

    /// Checks that `row` sorts below `behind`, the row visited last, then sets `behind` to `row`.
    #[inline]
    fn check_descending(
        &self,
        page: &Page<'_>,
        row: &RevisionRow<'_>,
        behind: &mut Option<RowKey>,
    ) -> Result<(), HistoryError> {
        if behind.is_some_and(|behind| row.bucket_key >= behind) {
            // This error names `row`. For the same two rows, a forward walk such as `first_fault`
            // names `behind`.
            return Err(self.out_of_order(page, row.place.element, "below", *behind));
        }
        *behind = Some(row.bucket_key);
        Ok(())
    }

    /// Visits every row, newest first. `visit` receives the index of the part, the row, and whether
    /// the row is its key's newest `wanted` row.
    fn each_back(
        &self,
        wanted: impl Fn(&RevisionRow<'_>) -> bool,
        mut visit: impl FnMut(usize, &RevisionRow<'_>, bool),
    ) -> Result<(), HistoryError> {
        let Some(leaves) = &self.leaves else { return Ok(()) };
        let pages = self.tx.reader().file_pages().saturating_add(1);
        let mut keys = KeyLocationSet::new(pages.saturating_mul(1 << ELEMENT_BITS));
        let mut hashes = Vec::new();
        let mut behind = None;
        for part in (0..leaves.len()).rev() {
            leaves.pages_back(part, |page| {
                // Prefetch a whole page of rows, then their hash slots, so that the cache misses
                // overlap. This loop is the longest single-threaded step of every caller.
                std::hint::black_box(prefetch(page));
                let rows: Vec<RevisionRow<'_>> = (0..page.count())
                    .rev()
                    .map(|element| self.row(page, element))
                    .collect::<Result<_, _>>()?;
                hashes.clear();
                hashes.extend(rows.iter().map(|row| keys.hash(row.kv.key)));
                std::hint::black_box(keys.warm(&hashes));
                for (row, &hash) in rows.iter().zip(&hashes) {
                    self.check_descending(page, row, &mut behind)?;
                    let first =
                        wanted(row) && keys.insert(row.kv.key, hash, row.place.packed(), self)?;
                    visit(part, row, first);
                }
                Ok::<_, HistoryError>(())
            })?;
        }
        Ok(())
    }
}

/// Loads each row's first byte into the cache. Pass the result to `black_box` to keep the loads.
fn prefetch(page: &Page<'_>) -> u8 {
    let first = |element| page.leaf(element).ok()?.key.first().copied();
    (0..page.count()).filter_map(first).fold(0, |all, byte| all ^ byte)
}

/// Decodes one row of a leaf of the `key` bucket.
#[inline]
pub(super) fn read_row<'p>(
    tx: &Tx<'_>,
    page: &'p Page<'_>,
    element: usize,
) -> Result<RevisionRow<'p>, HistoryError> {
    let place = RowLocation { page: page.id(), element };
    let leaf = page.leaf(element).map_err(|fault| {
        HistoryError::Bolt(tx.reader().corrupt(page.offset(), page.id(), &fault))
    })?;
    let bad = |fault| bad_row(tx, place, leaf.key, leaf.value, fault);
    if leaf.is_bucket() {
        return Err(bad(RowFault::Bucket));
    }
    let row = RowKey::decode(leaf.key).map_err(|error| bad(RowFault::Key(error)))?;
    let kv = KeyValue::decode(leaf.value).map_err(|error| bad(RowFault::Value(error)))?;
    Ok(RevisionRow { bucket_key: row, kv, place })
}

#[cold]
fn bad_row(
    tx: &Tx<'_>,
    place: RowLocation,
    key: &[u8],
    value: &[u8],
    fault: RowFault,
) -> HistoryError {
    HistoryError::Row {
        file: tx.reader().image().path().to_owned(),
        page: place.page.0,
        element: place.element,
        row: Box::new(BadRow { key: key.to_vec(), value: value.to_vec(), fault }),
    }
}

impl KeyAt for KeyBucket<'_> {
    type Error = HistoryError;

    fn key_at<R>(&self, place: u64, look: impl FnOnce(&[u8]) -> R) -> Result<R, HistoryError> {
        self.at(RowLocation::unpacked(place), |row| look(row.kv.key))
    }
}

impl KeyBucket<'_> {
    /// Visits the newest `wanted` row of every user key.
    pub(crate) fn newest(
        &self,
        wanted: impl Fn(&RevisionRow<'_>) -> bool,
        mut visit: impl FnMut(&RevisionRow<'_>),
    ) -> Result<(), HistoryError> {
        self.each_back(wanted, |_, row, first| {
            if first {
                visit(row);
            }
        })
    }

    /// Finds the newest `wanted` row, and converts it with `make`.
    ///
    /// After a match, the walk continues to the last row of the previous leaf. This detects a leaf
    /// that is out of order.
    pub(crate) fn last_of<T>(
        &self,
        wanted: impl Fn(&RevisionRow<'_>) -> bool,
        make: impl Fn(&RevisionRow<'_>) -> T,
    ) -> Result<Option<T>, HistoryError> {
        let Some(leaves) = &self.leaves else { return Ok(None) };
        let mut found = None;
        let mut behind = None;
        let mut done = false;
        for part in (0..leaves.len()).rev() {
            leaves.pages_back(part, |page| {
                let still_searching = found.is_none();
                for element in (0..page.count()).rev() {
                    if done {
                        break;
                    }
                    let row = self.row(page, element)?;
                    self.check_descending(page, &row, &mut behind)?;
                    done = !still_searching;
                    if found.is_none() && wanted(&row) {
                        found = Some(make(&row));
                    }
                }
                Ok::<_, HistoryError>(())
            })?;
            if done {
                break;
            }
        }
        Ok(found)
    }

    /// Reads the row at a location from an earlier walk.
    pub(crate) fn at<R>(
        &self,
        place: RowLocation,
        look: impl FnOnce(&RevisionRow<'_>) -> R,
    ) -> Result<R, HistoryError> {
        match self.leaves.as_ref().and_then(BucketLeaves::inline) {
            Some(page) => Ok(look(&self.row(page, place.element)?)),
            None => {
                let page = self.tx.tree_page(place.page)?;
                Ok(look(&self.row(&page, place.element)?))
            }
        }
    }

    /// Returns the leaf that a [`RowLocation`] names.
    pub(crate) fn leaf(&self, id: Pgid) -> Result<Page<'_>, bolt::Error> {
        let inline = self.leaves.as_ref().and_then(BucketLeaves::inline);
        inline.map_or_else(|| self.tx.tree_page(id), |page| Ok(page.clone()))
    }

    /// Returns the rows that a compaction at revision `at` would keep.
    pub(crate) fn kept(&self, at: i64) -> Result<KeepSet, HistoryError> {
        let mut kept = KeepSet { starts: vec![0; self.leaf_count() + 1], ..KeepSet::default() };
        let mut needs_index = false;
        let mut next = self.leaf_count();
        self.each_back(
            |row| row.bucket_key.revision.main <= at,
            |part, row, first| {
                while next > part {
                    kept.starts[next] = kept.length;
                    next -= 1;
                }
                let main = row.bucket_key.revision.main;
                // Skip rows below revision 1, as etcd's key index does.
                kept.push(first && main >= 1 && !row.bucket_key.tombstone);
                // A transaction can write two rows for one key if it has a put and a delete with an
                // open-ended range. If that happened at revision `at`, which is rare, only etcd's
                // key index can decide which row is kept.
                needs_index |= !first && main == at;
            },
        )?;
        for start in &mut kept.starts[..=next] {
            *start = kept.length;
        }
        if needs_index {
            self.keep_by_index(at, &mut kept)?;
        }
        Ok(kept)
    }

    /// Computes `kept` as etcd does, by building the whole index.
    fn keep_by_index(&self, at: i64, kept: &mut KeepSet) -> Result<(), HistoryError> {
        let mut index = KeyIndex::default();
        self.each(|row| {
            if row.bucket_key.revision.main >= 1 {
                // Ignore a row that the index rejects. etcd would panic on it.
                let _ = index.apply(row.bucket_key, &row.kv);
            }
            Ok(())
        })?;
        let keep = index.keep(at);
        let mut bits = KeepSet::default();
        self.each_back(|_| false, |_, row, _| bits.push(keep.contains(&row.bucket_key.revision)))?;
        (kept.bits, kept.any) = (bits.bits, bits.any);
        Ok(())
    }

    /// Returns the HashKV checksum of the parts in `range`. Returns `None` if `kept` is `None` and
    /// the range has a row that compaction may delete, because only `kept` tells whether to hash
    /// that row.
    pub(crate) fn sum(
        &self,
        range: Range<usize>,
        hash: HashKv,
        kept: Option<&KeepSet>,
    ) -> Result<Option<Checksum>, HistoryError> {
        let mut sum = Checksum::default();
        let mut needs_keep_set = false;
        let mut before = self.row_before(range.start)?;
        for part in range {
            let mut row = 0;
            self.pages(part, |page| {
                let mut run = Run::default();
                for element in 0..page.count() {
                    let found = self.row(page, element)?.bucket_key;
                    if before >= Some(found) {
                        return Err(self.out_of_order(page, element, "above", before));
                    }
                    before = Some(found);
                    let takes = hash.takes(found, || match kept {
                        Some(kept) => kept.keeps(part, row),
                        None => {
                            needs_keep_set = true;
                            false
                        }
                    });
                    if takes {
                        run.take(&mut sum, page.bytes(), self.fields(page, element)?);
                    }
                    row += 1;
                }
                run.end(&mut sum, page.bytes());
                Ok(())
            })?;
            if needs_keep_set {
                return Ok(None);
            }
        }
        Ok(Some(sum))
    }

    /// Returns the byte range of an element's key and value, which are adjacent in the page.
    fn fields(&self, page: &Page<'_>, element: usize) -> Result<Range<usize>, HistoryError> {
        let (_, start, _, end) = page.leaf_range(element).map_err(|fault| {
            HistoryError::Bolt(self.tx.reader().corrupt(page.offset(), page.id(), &fault))
        })?;
        Ok(start..end)
    }
}

/// The rows that a compaction would keep, as one bit per row, from the last row to the first.
///
/// A bit is set for each key's newest row up to the hashed revision, unless that row is a
/// tombstone. At or below the compact revision, HashKV includes only the rows whose bit is set.
#[derive(Debug, Default)]
pub(crate) struct KeepSet {
    bits: Vec<u64>,
    length: u64,
    /// For each part, the number of rows in it and in later parts. A final entry holds 0.
    starts: Vec<u64>,
    pub(super) any: bool,
}

impl KeepSet {
    fn push(&mut self, keep: bool) {
        let bit = self.length % 64;
        if bit == 0 {
            self.bits.push(0);
        }
        if let Some(last) = self.bits.last_mut() {
            *last |= u64::from(keep) << bit;
        }
        self.length += 1;
        self.any |= keep;
    }

    /// Returns whether HashKV includes the row at index `row` in `part`.
    fn keeps(&self, part: usize, row: u64) -> bool {
        // etcd hashes every row if its keep set is empty.
        if !self.any {
            return true;
        }
        let bit = self.starts[part] - 1 - row;
        self.bits[usize::try_from(bit / 64).expect("an index into bits")] >> (bit % 64) & 1 == 1
    }
}
