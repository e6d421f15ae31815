//! Matches each write to the next stored row, and knows the live keys between two requests.
//!
//! The index of the live keys is built only as far as a request needs it, so a WAL of plain puts
//! needs none.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::Bound;

use crc32c::crc32c;

use super::estimate::RevisionEstimate;
use super::lost::LostKeys;
use super::{Doubt, require};
use crate::format::mvcc::{KeyRange, KeyValue};
use crate::format::wal::Wal;
use crate::pb::etcdserverpb::InternalRaftRequest;
use crate::recovery::database::RecoveredTree;
use crate::recovery::rows::{Row, Table};
use crate::store::RequestOperation;

/// The keys that may be indexed or compared: a fixed number, and more for each row that the WAL wrote.
/// The solver is cheaper beyond that, because it indexes only the WAL's keys and bounds its work.
const FIXED_BUDGET: usize = 100_000;
const BUDGET_PER_ROW: usize = 8;

/// The last put of a live key.
pub(super) enum LastPut {
    /// The position of its row.
    Stored(usize),
    /// A compaction has removed its row.
    Compacted(Box<CompactedPut>),
}

pub(super) struct CompactedPut {
    /// This has neither the key nor the value.
    pub(super) kv: KeyValue<'static>,
    /// The key descends from a lost key, so it can have a higher version and a lower create revision.
    pub(super) may_be_older: bool,
}

impl CompactedPut {
    fn has_counters_of(&self, stored: &KeyValue<'_>) -> bool {
        let is_older = stored.create < self.kv.create && stored.version > self.kv.version;
        (stored.create, stored.version) == (self.kv.create, self.kv.version)
            || self.may_be_older && is_older
    }
}

pub(super) struct KeySpace<'i> {
    table: Table<'i>,
    /// The database's revision.
    last_revision: i64,
    /// The database's compacted revision.
    compacted: i64,
    /// Whether the first row that the WAL wrote is known.
    has_start: bool,
    /// The checksums of the key and the value of each earlier put that is recent enough to be from the WAL.
    before_start: BTreeSet<(u32, u32)>,
    /// Present while a WAL that began before the compacted revision has not reached it.
    lost: Option<LostKeys>,
    budget: usize,
    /// The number of rows that are written by now.
    written: usize,
    /// The revision before the current request, and the number of writes that the request has made.
    revision: i64,
    sub: u32,
    /// The number of rows that `live` and `leased` reflect.
    indexed: usize,
    live: BTreeMap<Box<[u8]>, LastPut>,
    /// The keys that were put with each lease. A later write may have detached them.
    leased: HashMap<i64, BTreeSet<Box<[u8]>>>,
}

impl<'i> KeySpace<'i> {
    pub(super) fn new(table: Table<'i>, tree: &RecoveredTree, starts_empty: bool) -> Self {
        let mut keys = Self {
            last_revision: tree.revision.low,
            compacted: tree.compacted,
            has_start: false,
            before_start: BTreeSet::new(),
            lost: None,
            budget: FIXED_BUDGET,
            // Until the WAL has a write, all rows count as older.
            written: table.rows.len(),
            revision: tree.revision.low,
            sub: 0,
            indexed: 0,
            live: BTreeMap::new(),
            leased: HashMap::new(),
            table,
        };
        if starts_empty {
            keys.start_at(0, 1);
        }
        keys
    }

    fn start_at(&mut self, row: usize, revision: i64) {
        self.has_start = true;
        self.budget += BUDGET_PER_ROW * (self.table.rows.len() - row);
        self.written = row;
        self.revision = revision;
    }

    pub(super) fn has_start(&self) -> bool {
        self.has_start
    }

    /// Starts before the oldest revision that the WAL's first write `request` can have written.
    /// The database has applied `later_entries` after it, and each added at most one revision.
    pub(super) fn find_start(
        &mut self,
        request: &InternalRaftRequest,
        later_entries: u64,
    ) -> Result<(), Doubt> {
        let oldest = self.last_revision.saturating_sub_unsigned(later_entries);
        let first = self.table.count_through(self.compacted.max(oldest - 1));
        for number in first..self.table.rows.len() {
            let row = self.table.rows[number];
            if row.sub == 0 && self.table.is_written_by(&row, request)? {
                return self.start_after(row.main - 1, oldest);
            }
        }
        Err(Doubt)
    }

    /// Starts at the estimated revision, if that is below the compacted one. The WAL begins after
    /// index `base`.
    pub(super) fn find_compacted_start(
        &mut self,
        wal: &Wal,
        base: u64,
        tree: &RecoveredTree,
    ) -> Result<(), Doubt> {
        let entries = tree.index.ok_or(Doubt)?.saturating_sub(base);
        let lowest = self.last_revision.saturating_sub_unsigned(entries).max(1);
        if lowest >= self.compacted {
            return Ok(());
        }
        let estimate = RevisionEstimate::read(wal, base, &self.table, tree)?;
        let start = estimate.start();
        if start >= self.compacted {
            return Ok(());
        }
        // Revision 1 has no keys.
        if start > 1 {
            self.lost = Some(LostKeys::new(estimate));
        }
        self.budget += BUDGET_PER_ROW * usize::try_from(self.compacted - start)?;
        self.start_after(start, lowest + 1)
    }

    /// Starts at `revision`, although the WAL can have written the revisions from `oldest` on.
    fn start_after(&mut self, revision: i64, oldest: i64) -> Result<(), Doubt> {
        self.start_at(self.table.count_through(revision), revision);
        let earlier = &self.table.rows[..self.written];
        for row in earlier.iter().rev().take_while(|row| row.main >= oldest) {
            if !row.tombstone {
                let put = self.table.read(row, |kv| (crc32c(kv.key), crc32c(kv.value)))?;
                self.before_start.insert(put);
            }
        }
        Ok(())
    }

    /// Takes a request that wrote nothing, and checks that it cannot have written an earlier put.
    ///
    /// If the WAL's first write failed, [`Self::find_start`] can choose the row of a retry. The
    /// requests in between then only seem to fail, and their rows would go unchecked.
    pub(super) fn confirm_start(&self, request: &InternalRaftRequest) -> Result<(), Doubt> {
        let mut is_earlier = false;
        RequestOperation::of(request).each_write(&mut |op| {
            let RequestOperation::Put(put) = op else { return };
            let key = crc32c(&put.key);
            is_earlier |= if put.ignore_value {
                self.before_start.range((key, 0)..=(key, u32::MAX)).next().is_some()
            } else {
                self.before_start.contains(&(key, crc32c(&put.value)))
            };
        });
        require(!is_earlier)
    }

    pub(super) fn revision(&self) -> i64 {
        self.revision
    }

    /// Returns whether `revision` exists by now, and no compaction so far can have removed it.
    pub(super) fn is_readable(&self, revision: i64) -> bool {
        (self.compacted..=self.revision).contains(&revision)
    }

    /// Returns whether entry `index` should write, if that depends on a lost key.
    pub(super) fn expects_write(&self, index: u64) -> bool {
        self.lost.as_ref().is_some_and(|lost| lost.estimate.after(index) > Some(self.revision))
    }

    /// Returns the highest mod revision that a key can have, if the key is lost.
    pub(super) fn lost_at(&self, key: &[u8]) -> Option<i64> {
        let lost = self.lost.as_ref()?;
        if self.live.contains_key(key) || !lost.may_hold(key) {
            return None;
        }
        Some(lost.estimate.start())
    }

    /// Notes that a request deletes a range, and returns whether that can have had a lost key.
    pub(super) fn delete_lost(&mut self, range: KeyRange<'_>) -> Result<bool, Doubt> {
        self.lost.as_mut().map_or(Ok(false), |lost| lost.delete(range))
    }

    /// Returns whether a key is known to have this mod revision.
    pub(super) fn is_modified_at(&mut self, key: &[u8], revision: i64) -> Result<bool, Doubt> {
        self.index()?;
        Ok(match self.get(key) {
            Some(LastPut::Stored(row)) => self.table.rows[*row].main == revision,
            Some(LastPut::Compacted(put)) => put.kv.modified == revision,
            None => revision == 0 && self.lost_at(key).is_none(),
        })
    }

    pub(super) fn is_at_end(&self) -> bool {
        self.written == self.table.rows.len() && self.revision == self.last_revision
    }

    #[inline]
    pub(super) fn put(&mut self, key: &[u8], value: &[u8], lease: i64) -> Result<(), Doubt> {
        let main = self.revision + 1;
        if main > self.compacted {
            let row = self.next_row().ok_or(Doubt)?;
            let is_same = |kv: KeyValue<'_>| (kv.key, kv.value, kv.lease) == (key, value, lease);
            require(!row.tombstone && self.table.read(&row, is_same)?)?;
            return Ok(());
        }
        self.put_before_compaction(key, value, lease)
    }

    fn put_before_compaction(&mut self, key: &[u8], value: &[u8], lease: i64) -> Result<(), Doubt> {
        self.index()?;
        let main = self.revision + 1;
        let (create, version, may_be_older) = match self.get(key) {
            Some(LastPut::Compacted(put)) => (put.kv.create, put.kv.version + 1, put.may_be_older),
            Some(last) => self.read(last, |kv| (kv.create, kv.version + 1, false))?,
            None => (main, 1, self.lost_at(key).is_some()),
        };
        let kv = KeyValue { key: &[], create, modified: main, version, value: &[], lease };
        let put = CompactedPut { kv, may_be_older };
        if let Some(row) = self.next_row() {
            let is_same = |kv: KeyValue<'_>| {
                (kv.key, kv.value, kv.lease) == (key, value, lease) && put.has_counters_of(&kv)
            };
            return require(!row.tombstone && self.table.read(&row, is_same)?);
        }
        let last = self.live.insert(key.into(), LastPut::Compacted(Box::new(put)));
        attach(&mut self.leased, key, lease);
        require_compacted(last.as_ref())
    }

    /// Deletes a live key or a lost one.
    pub(super) fn delete(&mut self, key: &[u8]) -> Result<(), Doubt> {
        if let Some(row) = self.next_row() {
            return require(row.tombstone && self.table.read(&row, |kv| kv.key == key)?);
        }
        require(self.revision < self.compacted)?;
        self.index()?;
        require_compacted(self.live.remove(key).as_ref())
    }

    /// Counts a write of the current request, and returns its row if the database has one.
    #[inline]
    fn next_row(&mut self) -> Option<Row> {
        let wanted = (self.revision + 1, self.sub);
        self.sub += 1;
        let row = self.table.rows.get(self.written).filter(|row| (row.main, row.sub) == wanted)?;
        self.written += 1;
        Some(*row)
    }

    #[inline]
    pub(super) fn end_request(&mut self) -> Result<(), Doubt> {
        if std::mem::take(&mut self.sub) == 0 {
            return Ok(());
        }
        self.revision += 1;
        if self.revision == self.compacted {
            // A compaction keeps the last put of each live key.
            self.lost = None;
            self.index()?;
            require(self.live.values().all(|last| matches!(last, LastPut::Stored(_))))?;
        }
        Ok(())
    }

    /// Adds the rows so far to the index. Call this before any lookup.
    pub(super) fn index(&mut self) -> Result<(), Doubt> {
        self.spend(self.written - self.indexed)?;
        for number in self.indexed..self.written {
            let row = &self.table.rows[number];
            self.table.read(row, |kv| {
                // The row of a revision bump has no key.
                if row.tombstone || kv.key.is_empty() {
                    self.live.remove(kv.key);
                } else {
                    self.live.insert(kv.key.into(), LastPut::Stored(number));
                    attach(&mut self.leased, kv.key, kv.lease);
                }
            })?;
        }
        self.indexed = self.written;
        Ok(())
    }

    pub(super) fn spend(&mut self, keys: usize) -> Result<(), Doubt> {
        self.budget = self.budget.checked_sub(keys).ok_or(Doubt)?;
        Ok(())
    }

    pub(super) fn get(&self, key: &[u8]) -> Option<&LastPut> {
        self.live.get(key)
    }

    /// Returns the live keys of a range in key order.
    pub(super) fn in_range(&self, range: KeyRange<'_>) -> impl Iterator<Item = (&[u8], &LastPut)> {
        let rest = self.live.range::<[u8], _>((Bound::Included(range.start), Bound::Unbounded));
        rest.map(|(key, last)| (&**key, last)).take_while(move |(key, _)| range.holds(key))
    }

    /// Forgets a lease, and returns its keys in key order.
    pub(super) fn take_attached(&mut self, lease: i64) -> Result<Vec<Box<[u8]>>, Doubt> {
        let mut attached = Vec::new();
        for key in self.leased.remove(&lease).unwrap_or_default() {
            if let Some(last) = self.get(&key)
                && self.read(last, |kv| kv.lease == lease)?
            {
                attached.push(key);
            }
        }
        Ok(attached)
    }

    pub(super) fn read<T>(
        &self,
        last: &LastPut,
        visit: impl FnOnce(KeyValue<'_>) -> T,
    ) -> Result<T, Doubt> {
        match last {
            LastPut::Stored(row) => Ok(self.table.read(&self.table.rows[*row], visit)?),
            LastPut::Compacted(put) => Ok(visit(put.kv)),
        }
    }
}

fn attach(leased: &mut HashMap<i64, BTreeSet<Box<[u8]>>>, key: &[u8], lease: i64) {
    if lease != 0 {
        leased.entry(lease).or_default().insert(key.into());
    }
}

/// A compaction removes the rows of a key in order, so a write without a row never follows a row.
fn require_compacted(previous: Option<&LastPut>) -> Result<(), Doubt> {
    require(!matches!(previous, Some(LastPut::Stored(_))))
}
