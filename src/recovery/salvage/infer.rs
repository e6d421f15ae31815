//! Fills holes that no exact replay covers with the last logged write of each key.
//!
//! The state that these requests saw is lost, so each one is assumed to have succeeded. Their
//! revisions are unknown too. The results are appended as one new revision.

use std::collections::{BTreeMap, HashMap};
use std::ops::{Bound, RangeInclusive};
use std::path::Path;

use super::align::Match;
use super::history::{NEVER, link};
use crate::mvcc::{KeyValue, Revision};
use crate::recovery::Error;
use crate::recovery::database::Database;
use crate::recovery::log::Log;
use crate::recovery::requests::{self, Access, Branches, each_access};
use crate::recovery::rows::{Holes, Row, Source};
use crate::recovery::scratch::Spill;
use crate::store::{End, FreshRow, KeyRange};

/// The WAL entries that can have written the rows of each hole, with the end of that hole.
struct Windows(Vec<(RangeInclusive<u64>, Revision)>);

impl Windows {
    fn new(holes: &Holes, matches: &[Match]) -> Self {
        let windows = holes.0.iter().map(|hole| {
            let before =
                matches.partition_point(|point| Revision::new(point.revision, 0) < hole.start);
            let after = matches.partition_point(|point| point.revision < hole.end.main);
            let first = matches[..before].last().map_or(0, |point| point.index);
            (first..=matches.get(after).map_or(u64::MAX, |point| point.index), hole.end)
        });
        Self(windows.collect())
    }

    /// Returns whether the entry at `index` can have written a lost row that is newer than `row`.
    fn may_be_lost(&self, index: u64, row: Option<&Row>) -> bool {
        let started = self.0.partition_point(|(entries, _)| *entries.start() <= index);
        self.0[..started].last().is_some_and(|(entries, end)| {
            entries.contains(&index) && row.is_none_or(|row| row.revision() < *end)
        })
    }
}

/// The last put of a key that no later entry deletes.
struct LastPut {
    index: u64,
    lease: i64,
    /// The newest recovered row of the key.
    row: Option<Row>,
}

/// The net effect of all logged writes. Deletions carry the index of their last entry.
#[derive(Default)]
struct LastWrites {
    puts: BTreeMap<Vec<u8>, LastPut>,
    deleted_keys: HashMap<Vec<u8>, u64>,
    /// From each key up to the next one, the last range deletion that covers them, or 0.
    deleted_ranges: BTreeMap<Vec<u8>, u64>,
    revoked: HashMap<i64, u64>,
}

impl LastWrites {
    fn read(log: &Log) -> Result<Self, Error> {
        let mut writes = Self::default();
        log.each_request(0..=u64::MAX, |index, request| {
            each_access(request, Branches::Success, &mut |access| match access {
                Access::Put(put) if !put.ignore_value && !put.key.is_empty() => {
                    writes
                        .puts
                        .insert(put.key.to_vec(), LastPut { index, lease: put.lease, row: None });
                }
                Access::Delete(range) => writes.delete(range, index),
                Access::Revoke { lease } if lease != 0 => drop(writes.revoked.insert(lease, index)),
                _ => {}
            });
        })?;
        for (key, put) in std::mem::take(&mut writes.puts) {
            let deleted = writes.last_deletion(&key, put.lease);
            if deleted > put.index {
                writes.deleted_keys.insert(key, deleted);
            } else {
                writes.puts.insert(key, put);
            }
        }
        Ok(writes)
    }

    fn delete(&mut self, range: KeyRange<'_>, index: u64) {
        match range.end {
            End::One => {
                self.deleted_keys.insert(range.start.to_vec(), index);
                return;
            }
            End::Before(end) if end <= range.start => return,
            End::Before(end) => {
                self.deleted_ranges.insert(end.to_vec(), self.last_range_deletion(end));
            }
            End::Open => {}
        }
        let starts = self.deleted_ranges.range(range.start.to_vec()..).map(|(start, _)| start);
        let inside: Vec<_> = starts.take_while(|start| range.holds(start)).cloned().collect();
        for start in inside {
            self.deleted_ranges.remove(&start);
        }
        self.deleted_ranges.insert(range.start.to_vec(), index);
    }

    fn last_range_deletion(&self, key: &[u8]) -> u64 {
        let mut before =
            self.deleted_ranges.range::<[u8], _>((Bound::Unbounded, Bound::Included(key)));
        before.next_back().map_or(0, |(_, index)| *index)
    }

    /// Returns the index of the last entry that deletes a key with this lease, or 0.
    fn last_deletion(&self, key: &[u8], lease: i64) -> u64 {
        let direct = self.deleted_keys.get(key).max(self.revoked.get(&lease));
        self.last_range_deletion(key).max(direct.copied().unwrap_or(0))
    }
}

pub(super) fn infer(
    database: &mut Database<'_>,
    log: &Log,
    matches: &[Match],
    scratch: &Path,
) -> Result<(), Error> {
    let main = database.last_revision() + 1;
    let table = &database.table;
    let windows = Windows::new(&table.holes, matches);
    let mut writes = LastWrites::read(log)?;
    let (mut spill, mut rows, mut encoded) = (Spill::new(scratch, table)?, Vec::new(), Vec::new());
    let mut append = |kv: KeyValue<'_>| {
        encoded.clear();
        kv.encode(&mut encoded);
        let row = FreshRow {
            main,
            sub: rows.len() as u32,
            tombstone: kv.version == 0,
            encoded: &encoded,
        };
        spill.push(row, Source::Inferred).map(|row| rows.push(row))
    };
    let linked = table.rows.iter().zip(link(table)?.replaced_at);
    for (row, _) in linked.filter(|(row, replaced_at)| *replaced_at == NEVER && row.length > 0) {
        table.read(row, |kv| {
            if let Some(put) = writes.puts.get_mut(kv.key) {
                put.row = Some(*row);
                return Ok(());
            }
            let index = writes.last_deletion(kv.key, kv.lease);
            let lost = table.holes.contains(row) || windows.may_be_lost(index, Some(row));
            if index > 0 && lost && !row.tombstone {
                return append(KeyValue { key: kv.key, ..KeyValue::default() });
            }
            Ok(())
        })??;
    }
    writes.puts.retain(|_, put| windows.may_be_lost(put.index, put.row.as_ref()));
    // Values are read in a second pass, so that they need not fit in memory.
    let first = writes.puts.values().map(|put| put.index).min().unwrap_or(u64::MAX);
    log.each_entry(first..=u64::MAX, |entry| {
        let Some(request) = requests::decode(entry) else { return Ok(()) };
        let mut accesses = Vec::new();
        each_access(&request, Branches::Success, &mut |access| accesses.push(access));
        for access in accesses {
            let Access::Put(put) = access else { continue };
            let (key, value, lease) = (&put.key[..], &put.value[..], put.lease);
            if writes.puts.get(key).is_none_or(|last| last.index != entry.index) {
                continue;
            }
            let new = KeyValue { key, value, lease, create: main, modified: main, version: 1 };
            match writes.puts.remove(key).and_then(|last| last.row).filter(|row| !row.tombstone) {
                None => append(new)?,
                Some(row) => table.read(&row, |old| {
                    let lease = if put.ignore_lease { old.lease } else { lease };
                    if (old.value, old.lease) == (value, lease) {
                        return Ok(());
                    }
                    append(KeyValue { lease, create: old.create, version: old.version + 1, ..new })
                })??,
            }
        }
        Ok(())
    })?;
    database.table.spills.push(spill.finish()?);
    database.table.rows.append(&mut rows);
    Ok(())
}
