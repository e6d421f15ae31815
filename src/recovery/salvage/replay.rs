//! Replays consecutive WAL entries on the recovered state of an earlier revision.
//!
//! The scratch store holds only the keys that these entries use. Its size therefore depends on the
//! WAL, not on the database.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::RangeInclusive;
use std::path::Path;
use std::sync::Arc;

use super::compare::{Agreement, Comparison};
use super::repair::FALLBACK_TTL;
use crate::disk::Window;
use crate::mvcc::{KeyValue, Revision};
use crate::recovery::Error;
use crate::recovery::buckets::Buckets;
use crate::recovery::database::Database;
use crate::recovery::log::Log;
use crate::recovery::requests::{Access, Branches, changes_alarm, changes_auth, each_access};
use crate::recovery::rows::{END, Row};
use crate::recovery::scratch::{ScratchStore, Spill, write_row};
use crate::schema::Bucket;
use crate::store::{End, KeyRange};

/// The amount of replayed rows that is held in memory between commits.
const BATCH_BYTES: usize = 16 << 20;
const BATCH_ROWS: usize = 100_000;

/// The state to replay from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Base {
    /// A new cluster.
    Empty,
    /// The recovered rows up to this revision.
    Revision(i64),
}

/// The result of a replay, before it is accepted.
pub(super) struct Replay {
    pub(super) base: Base,
    pub(super) rows: Vec<Row>,
    pub(super) spill: Arc<dyn Window>,
    pub(super) buckets: Buckets,
    pub(super) last_index: u64,
    pub(super) last_revision: i64,
    /// The revision after the entry at the database's index, if the replay included that entry.
    pub(super) revision_at_index: Option<i64>,
    pub(super) agreement: Agreement,
}

pub(super) fn replay(
    database: &Database<'_>,
    log: &Log,
    base: Base,
    entries: RangeInclusive<u64>,
    scratch: &Path,
) -> Result<Replay, Error> {
    let (mut store, skipped) = match base {
        Base::Empty => (
            ScratchStore::new(scratch, database.buckets.initial(), true, |_| Ok(()))?,
            HashSet::new(),
        ),
        Base::Revision(revision) => rewind(database, log, revision, entries.clone(), scratch)?,
    };
    let revision = |store: &ScratchStore| store.replayer.loaded.writer.revision();
    let spill = Spill::new(scratch, &database.table)?;
    let mut comparison = Comparison::new(&database.table, revision(&store), spill);
    let (last_index, mut revision_at_index) = (*entries.end(), None);
    log.each_entry(entries, |entry| {
        if !skipped.contains(&entry.index) {
            store.apply(entry)?;
        }
        if database.index == Some(entry.index) {
            revision_at_index = Some(revision(&store));
        }
        let writer = &mut store.replayer.loaded.writer;
        if entry.index == last_index
            || writer.pending() >= BATCH_ROWS
            || writer.pending_bytes() >= BATCH_BYTES
        {
            writer.publish().iter().try_for_each(|row| comparison.add(row))?;
            store.replayer.commit()?;
        }
        Ok(())
    })?;
    let last_revision = revision(&store);
    let covers_database =
        database.is_current && database.index.is_some_and(|index| index <= last_index);
    comparison.skip_to(if covers_database { END } else { Revision::new(last_revision + 1, 0) });
    let Comparison { rows, spill, agreement, .. } = comparison;
    let (spill, buckets) = (spill.finish()?, store.finish()?);
    Ok(Replay {
        base,
        rows,
        spill,
        buckets,
        last_index,
        last_revision,
        revision_at_index,
        agreement,
    })
}

/// Builds the state before `entries`. Also returns the auth entries that it already reflects.
///
/// Only bucket `key` has a history. The earlier leases are deduced from the entries in between.
fn rewind(
    database: &Database<'_>,
    log: &Log,
    revision: i64,
    entries: RangeInclusive<u64>,
    scratch: &Path,
) -> Result<(ScratchStore, HashSet<u64>), Error> {
    let (table, mut buckets) = (&database.table, database.buckets.clone());
    let applied = database.index.unwrap_or(0);
    let leases_are_damaged = buckets.damaged.contains(&Bucket::Lease);
    if *entries.start() <= applied && revision > buckets.compacted() {
        buckets.set_compacted(0);
    }
    let (mut used, mut skipped) = (UsedKeys::default(), HashSet::new());
    let mut lease_existed = HashMap::new();
    log.each_request(entries, |index, request| {
        if index <= applied && changes_auth(request) {
            skipped.insert(index);
        }
        if index <= applied && changes_alarm(request) {
            buckets.get_mut(Bucket::Alarm).clear();
        }
        let deduce = index <= applied || leases_are_damaged;
        each_access(request, Branches::Both, &mut |access| {
            used.add(access);
            let (lease, existed) = match access {
                Access::Grant { lease } if deduce => (lease, false),
                Access::Revoke { lease } if deduce => (lease, true),
                Access::Put(put) if leases_are_damaged && put.lease != 0 => (put.lease, true),
                _ => return,
            };
            lease_existed.entry(lease).or_insert(existed);
        });
    })?;
    for (lease, existed) in lease_existed {
        if !existed {
            buckets.get_mut(Bucket::Lease).remove(&lease.to_be_bytes()[..]);
        } else if !buckets.has_lease(lease) {
            buckets.set_lease(lease, FALLBACK_TTL);
        }
    }
    let rows = &table.rows[..table.count_through(revision)];
    let check_permissions = skipped.is_empty() && !buckets.auth_is_damaged();
    let store = ScratchStore::new(scratch, buckets, check_permissions, |bulk| {
        let mut last = 0;
        if !used.is_empty() {
            for row in rows {
                if table.read(row, |kv| used.includes(&kv))? {
                    write_row(bulk, table, row)?;
                    last = row.main;
                }
            }
        }
        if last < revision {
            // An empty row sets the store's revision, as in `snapshot restore --bump-revision`.
            bulk.put(&Revision::new(revision, 0).encode(), &[])?;
        }
        Ok(())
    })?;
    Ok((store, skipped))
}

/// The keys whose state can affect a sequence of requests.
#[derive(Default)]
struct UsedKeys {
    /// Checksums of single keys. A collision only adds an unneeded key to the store.
    keys: HashSet<u32>,
    /// The end of each range by its start. No range contains another.
    ranges: BTreeMap<Vec<u8>, Vec<u8>>,
    /// The lowest start of a range without an end.
    all_from: Option<Vec<u8>>,
    revoked: HashSet<i64>,
}

impl UsedKeys {
    fn is_empty(&self) -> bool {
        self.keys.is_empty()
            && self.ranges.is_empty()
            && self.all_from.is_none()
            && self.revoked.is_empty()
    }

    fn add(&mut self, access: Access<'_>) {
        match access {
            Access::Put(put) => self.add_range(KeyRange::one(&put.key)),
            Access::Delete(range) | Access::Compare(range) => self.add_range(range),
            Access::Revoke { lease } if lease != 0 => drop(self.revoked.insert(lease)),
            Access::Revoke { .. } | Access::Grant { .. } => {}
        }
    }

    fn add_range(&mut self, KeyRange { start, end }: KeyRange<'_>) {
        match end {
            End::One => drop(self.keys.insert(crc32c::crc32c(start))),
            End::Open if self.all_from.as_deref().is_none_or(|from| start < from) => {
                self.all_from = Some(start.to_vec());
            }
            End::Before(end) if self.range_end_at(start) < Some(end) => {
                let inside = self
                    .ranges
                    .range(start.to_vec()..)
                    .take_while(|(_, other)| other.as_slice() <= end);
                let inside: Vec<_> = inside.map(|(start, _)| start.clone()).collect();
                for start in inside {
                    self.ranges.remove(&start);
                }
                self.ranges.insert(start.to_vec(), end.to_vec());
            }
            End::Open | End::Before(_) => {}
        }
    }

    /// Returns the highest end among the ranges that start at or before `key`.
    fn range_end_at(&self, key: &[u8]) -> Option<&[u8]> {
        use std::ops::Bound::{Included, Unbounded};
        let last = self.ranges.range::<[u8], _>((Unbounded, Included(key))).next_back();
        last.map(|(_, end)| end.as_slice())
    }

    /// Takes the rows in revision order, and returns whether the store needs this one.
    fn includes(&mut self, kv: &KeyValue<'_>) -> bool {
        let checksum = crc32c::crc32c(kv.key);
        if self.revoked.contains(&kv.lease) {
            // A later row may detach the key from the lease, so those rows are needed too.
            self.keys.insert(checksum);
        }
        self.keys.contains(&checksum)
            || self.range_end_at(kv.key) > Some(kv.key)
            || self.all_from.as_deref().is_some_and(|from| from <= kv.key)
    }
}
