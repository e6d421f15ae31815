//! Estimates the revision at each entry of a WAL that begins before the compacted revision.
//!
//! The estimate counts back from the database's revision, and counts each request as a write unless
//! the earlier requests suggest that it failed. If it misses a failure, the estimates before that request
//! are too low. Two facts raise them:
//!
//! - The last request on a key is no older than any row of that key.
//! - A client expects a mod revision only after some request on that key has written it.
//!
//! If no earlier request in the WAL can have written the key, its revision predates the WAL. The
//! estimate then starts at that revision or later.
//!
//! The facts also reveal a conflict: after a compare-and-swap, its key has a revision that is newer than
//! the expected one, but too old to be the swap's own.
//!
//! Nothing here has to be right. The match checks the result, and a wrong estimate ends in a doubt.

use std::collections::HashMap;

use foldhash::fast::FixedState;

use super::Doubt;
use crate::format::wal::{Cursor, Entry, Located, RecordKind, Wal};
use crate::pb::etcdserverpb::InternalRaftRequest;
use crate::recovery::database::RecoveredTree;
use crate::recovery::rows::Table;
use crate::store::RequestOperation;

/// The lowest likely revision after each entry, from the one before the WAL to the consistent index.
pub(super) struct RevisionEstimate {
    /// The index of the entry before the WAL.
    base: u64,
    revisions: Vec<i64>,
}

impl RevisionEstimate {
    /// Reads the entries after index `base`.
    pub(super) fn read(
        wal: &Wal,
        base: u64,
        table: &Table<'_>,
        tree: &RecoveredTree,
    ) -> Result<Self, Doubt> {
        let mut tally = WriteTally::default();
        tally.next_entry();
        let mut cursor = Cursor::new(wal);
        while let Some(Ok(Located { record, .. })) = cursor.next() {
            if record.kind == RecordKind::Entry {
                let entry = Entry::decode(record.data())?;
                if Some(entry.index) > tree.index {
                    break;
                }
                tally.add(&entry);
            }
        }
        for row in table.rows.iter().filter(|row| !row.tombstone) {
            table.read(row, |kv| tally.raise(kv.key, row.main))?;
        }
        let mut revisions = vec![0; tally.entries.len()];
        let mut revision = tree.revision.low;
        for (estimate, entry) in revisions.iter_mut().zip(&tally.entries).rev() {
            revision = revision.max(entry.lowest_revision);
            *estimate = revision;
            if entry.may_write && !entry.is_conflict(revision) && revision > 1 {
                revision -= 1;
            }
        }
        Ok(Self { base, revisions })
    }

    /// Returns the revision before the first entry.
    pub(super) fn start(&self) -> i64 {
        self.revisions[0]
    }

    pub(super) fn after(&self, index: u64) -> Option<i64> {
        self.revisions.get(usize::try_from(index.checked_sub(self.base)?).ok()?).copied()
    }
}

#[derive(Default)]
struct TalliedEntry {
    may_write: bool,
    /// The highest mod revision that the request's keys are known to have had by then.
    lowest_revision: i64,
    /// For a compare-and-swap, the highest mod revision that it or an earlier one expected of its key.
    replaced: Option<i64>,
}

impl TalliedEntry {
    /// `revision` is the lowest revision after the entry.
    fn is_conflict(&self, revision: i64) -> bool {
        self.replaced.is_some_and(|it| it < self.lowest_revision && self.lowest_revision < revision)
    }
}

/// The last request that may have written a key.
#[derive(Clone, Copy, Default)]
struct LastAttempt {
    /// Its position in [`WriteTally::entries`]. Position 0 stands for everything before the WAL.
    entry: usize,
    /// The highest mod revision that a compare-and-swap has expected, and so has replaced.
    replaced: i64,
    /// The request was an unconditional delete.
    is_deleted: bool,
    /// The position of the last create or unconditional put, or 0 after a delete of this one key.
    last_create: usize,
    lease: i64,
}

#[derive(Default)]
struct WriteTally {
    entries: Vec<TalliedEntry>,
    keys: HashMap<Box<[u8]>, LastAttempt, FixedState>,
    /// The number of keys of each lease that the WAL has granted.
    lease_sizes: HashMap<i64, usize, FixedState>,
    /// The position of the last delete of a range in `entries`.
    last_range_delete: usize,
}

impl WriteTally {
    fn next_entry(&mut self) {
        self.entries.push(TalliedEntry::default());
    }

    fn add(&mut self, entry: &Entry<'_>) {
        self.next_entry();
        if let Some(put) = entry.plain_put() {
            if put.expected.is_none_or(|expected| self.may_swap(put.key, expected)) {
                self.put(put.key, put.expected, put.lease);
            }
        } else if let Some(request) = entry.request() {
            self.add_request(&request);
        }
    }

    fn add_request(&mut self, request: &InternalRaftRequest) {
        let compare = request.txn.as_ref().and_then(|txn| txn.compare.first());
        let swap = compare.and_then(|it| Some((&it.key[..], it.expected_revision()?)));
        if swap.is_some_and(|(key, expected)| !self.may_swap(key, expected)) {
            return;
        }
        let expected = |key: &[u8]| swap.filter(|swap| swap.0 == key).map(|swap| swap.1);
        RequestOperation::of(request).each_write(&mut |op| match op {
            RequestOperation::Put(put) => self.put(&put.key, expected(&put.key), put.lease),
            RequestOperation::DeleteRange(delete) if delete.range_end.is_empty() => {
                self.delete(&delete.key, expected(&delete.key), request.txn.is_none());
            }
            RequestOperation::DeleteRange(_) => {
                self.last_range_delete = self.entries.len() - 1;
                self.count_write();
            }
            RequestOperation::LeaseGrant(grant) => {
                self.lease_sizes.entry(grant.id).or_insert(0);
            }
            RequestOperation::LeaseRevoke(revoke) => {
                let size = self.lease_sizes.insert(revoke.id, 0);
                if size != Some(0) {
                    self.count_write();
                }
            }
            _ => {}
        });
    }

    /// Takes the mod revision that a client expects. Returns false if another client was quicker.
    fn may_swap(&mut self, key: &[u8], expected: i64) -> bool {
        if expected == 0 {
            return !self.is_likely_live(key);
        }
        expected > self.raise(key, expected)
    }

    /// Returns whether the key is likely to exist. This can be wrong if a put named a missing lease,
    /// or if the key's lease is not the one in its last put.
    fn is_likely_live(&self, key: &[u8]) -> bool {
        let last = self.last_attempt(key);
        let is_revoked = self.lease_sizes.get(&last.lease) == Some(&0);
        last.last_create > self.last_range_delete && !is_revoked
    }

    fn last_attempt(&self, key: &[u8]) -> LastAttempt {
        self.keys.get(key).copied().unwrap_or_default()
    }

    /// Notes that a key had this mod revision by the last request on it, or else before the WAL.
    /// Returns the highest revision of the key that is replaced.
    fn raise(&mut self, key: &[u8], revision: i64) -> i64 {
        let last = self.last_attempt(key);
        let lowest = &mut self.entries[last.entry].lowest_revision;
        *lowest = revision.max(*lowest);
        last.replaced
    }

    fn put(&mut self, key: &[u8], expected: Option<i64>, lease: i64) {
        let last = self.attempt(key, expected, lease);
        last.is_deleted = false;
        // The key exists after a create, whether or not its comparison held. An update does not prove
        // that, because it fails on a missing key.
        if matches!(expected, None | Some(0)) {
            last.last_create = last.entry;
        }
    }

    fn delete(&mut self, key: &[u8], expected: Option<i64>, is_unconditional: bool) {
        if self.last_attempt(key).is_deleted {
            return;
        }
        let last = self.attempt(key, expected, 0);
        last.is_deleted = is_unconditional;
        last.last_create = 0;
    }

    fn attempt(&mut self, key: &[u8], expected: Option<i64>, lease: i64) -> &mut LastAttempt {
        self.count_write();
        let entry = self.entries.len() - 1;
        let last = self.keys.entry(key.into()).or_default();
        if let Some(size) = self.lease_sizes.get_mut(&last.lease) {
            *size = size.saturating_sub(1);
        }
        if let Some(size) = self.lease_sizes.get_mut(&lease) {
            *size += 1;
        }
        last.entry = entry;
        last.lease = lease;
        if let Some(expected) = expected {
            last.replaced = last.replaced.max(expected);
            self.entries[entry].replaced = Some(last.replaced);
        }
        last
    }

    fn count_write(&mut self) {
        if let Some(current) = self.entries.last_mut() {
            current.may_write = true;
        }
    }
}
