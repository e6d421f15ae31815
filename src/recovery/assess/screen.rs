//! Confirms the newest rows by their WAL entries, without a replay.
//!
//! The rows of a healthy database are a subsequence of the logged writes. One walk back from the
//! last applied entry matches them by checksum. A write without a row must have failed or been
//! compacted. The walk reads rows that are older than the WAL only if `guard` needs them for that.

use std::collections::HashSet;

use super::guard::{Failures, Guard, checksum};
use crate::bolt::{self, Reader};
use crate::disk::Image;
use crate::inspect::verify::DatabaseFacts;
use crate::mvcc::{KeyValue, RowKey};
use crate::pb::wire::{Bad, Wire};
use crate::schema::Bucket;
use crate::wal::{Entry, EntryKind};

/// The checksums of a put.
#[derive(Clone, Copy)]
struct Put {
    key: u32,
    /// `None` if the request keeps the old value.
    value: Option<u32>,
}

impl Put {
    fn new(key: &[u8], value: Option<&[u8]>) -> Self {
        Self { key: checksum(key), value: value.map(checksum) }
    }

    fn can_write(self, row: Self) -> bool {
        self.key == row.key && (self.value.is_none() || self.value == row.value)
    }
}

/// An entry that can add a revision.
#[derive(Clone, Copy, Default)]
struct Write {
    index: u64,
    /// The position of its first put in [`LoggedWrites::puts`].
    first_put: usize,
    deletes: bool,
    /// It is a put or a transaction. Other writes often have nothing to delete.
    expects_row: bool,
    guard: Option<Guard>,
}

/// The writes in a WAL.
#[derive(Default)]
pub(super) struct LoggedWrites {
    writes: Vec<Write>,
    /// The puts of all branches of all writes, in order.
    puts: Vec<Put>,
    last_index: Option<u64>,
    /// The WAL skips entries, as after a snapshot from the leader.
    has_gap: bool,
}

impl LoggedWrites {
    /// Takes the next entry. It replaces the entries with the same or a higher index.
    pub(super) fn add(&mut self, entry: &Entry<'_>) {
        self.has_gap |= self.last_index.is_some_and(|last| entry.index.saturating_sub(last) > 1);
        self.last_index = Some(entry.index);
        while let Some(replaced) = self.writes.pop_if(|write| write.index >= entry.index) {
            self.puts.truncate(replaced.first_put);
        }
        let first_put = self.puts.len();
        let mut write = Write { index: entry.index, first_put, ..Write::default() };
        // A v2 request has other wire types, so it fails to decode.
        if entry.kind == EntryKind::Normal
            && self.read_request(entry.data(), &mut write).is_ok()
            && (write.deletes || self.puts.len() > first_put)
        {
            self.writes.push(write);
        } else {
            self.puts.truncate(first_put);
        }
    }

    /// Reads the fields `put`, `delete_range`, `txn` and `lease_revoke` of a request in place.
    fn read_request(&mut self, request: &[u8], write: &mut Write) -> Result<(), Bad> {
        let mut wire = Wire::new(request);
        while let Some(tag) = wire.tag()? {
            write.expects_row |= matches!(tag.number, 4 | 6);
            match tag.number {
                4 => self.read_put(wire.bytes(tag)?)?,
                5 => {
                    write.deletes = true;
                    write.guard = Guard::of_delete(wire.bytes(tag)?)?;
                }
                6 => {
                    let txn = wire.bytes(tag)?;
                    self.read_txn(txn, write, 0)?;
                    write.guard = Guard::of_txn(txn).unwrap_or(None);
                }
                9 => write.deletes = wire.bytes(tag).map(|_| true)?,
                _ => drop(wire.skip(tag)?),
            }
        }
        Ok(())
    }

    fn read_txn(&mut self, txn: &[u8], write: &mut Write, depth: usize) -> Result<(), Bad> {
        // The rows of a deeper transaction stay unconfirmed.
        const MAX_DEPTH: usize = 32;
        let mut wire = Wire::new(txn);
        while let Some(tag) = wire.tag()? {
            // Fields 2 and 3 hold the operations of the two branches.
            if !matches!(tag.number, 2 | 3) {
                wire.skip(tag)?;
                continue;
            }
            let mut operation = Wire::new(wire.bytes(tag)?);
            let Some(tag) = operation.tag()? else { continue };
            match tag.number {
                2 => self.read_put(operation.bytes(tag)?)?,
                3 => write.deletes = true,
                4 if depth < MAX_DEPTH => self.read_txn(operation.bytes(tag)?, write, depth + 1)?,
                _ => {}
            }
        }
        Ok(())
    }

    fn read_put(&mut self, put: &[u8]) -> Result<(), Bad> {
        let mut key = &[][..];
        let mut value = &[][..];
        let mut ignores_value = false;
        let mut wire = Wire::new(put);
        while let Some(tag) = wire.tag()? {
            match tag.number {
                1 => key = wire.bytes(tag)?,
                2 => value = wire.bytes(tag)?,
                5 => ignores_value = wire.number(tag)? != 0,
                _ => drop(wire.skip(tag)?),
            }
        }
        self.puts.push(Put::new(key, (!ignores_value).then_some(value)));
        Ok(())
    }

    /// Returns the position in `puts` at which write `number` starts.
    fn start_of(&self, number: usize) -> usize {
        self.writes.get(number).map_or(self.puts.len(), |write| write.first_put)
    }

    /// Returns whether the rows agree with the writes that the database has applied.
    pub(super) fn confirm(
        &self,
        image: &dyn Image,
        facts: &DatabaseFacts,
    ) -> Result<bool, bolt::Error> {
        let applied = facts.consistent_index.unwrap_or(0);
        let count = self.writes.partition_point(|write| write.index <= applied);
        if self.has_gap || count == 0 {
            return Ok(!self.has_gap);
        }
        let reader = Reader::open(image)?;
        let Some(bucket) = reader.tx().bucket(Bucket::Key.name().as_bytes())? else {
            return Ok(false);
        };
        // An entry adds at most one revision, so the rows up to this one are older than the WAL.
        let older = facts.last_revision.unwrap_or(1) - count as i64;
        let mut walk = Walk {
            log: self,
            compacted: facts.compacted.unwrap_or(1),
            first_guard: self
                .writes
                .iter()
                .position(|write| write.guard.is_some())
                .unwrap_or(count),
            write: count,
            put: 0,
            revision: None,
            unmatched_keys: None,
            failures: Failures::default(),
        };
        let mut cursor = bucket.cursor();
        cursor.last()?;
        while let Some(entry) = cursor.entry()? {
            let (Ok(row), Ok(kv)) = (RowKey::decode(entry.key), KeyValue::decode(entry.value))
            else {
                return Ok(false);
            };
            let is_older = row.revision.main <= older;
            let is_explained = if is_older { walk.skip_rest() } else { walk.take(row, &kv) };
            if !is_explained || !walk.failures.add_row(&kv) {
                return Ok(false);
            }
            if is_older && !walk.failures.needs_older_rows() {
                break;
            }
            cursor.backward()?;
        }
        Ok(walk.revision.is_some() && walk.skip_rest() && walk.failures.finish())
    }
}

/// Matches rows to writes, from the newest to the oldest.
struct Walk<'l> {
    log: &'l LoggedWrites,
    compacted: i64,
    /// The oldest write with a guard. Only such writes need to know which keys were superseded.
    first_guard: usize,
    /// The write and the put that matched last. The writes from there on are explained.
    write: usize,
    put: usize,
    /// The revision of that match.
    revision: Option<i64>,
    /// The keys of the remaining puts, once a row has matched none of them.
    unmatched_keys: Option<HashSet<u32>>,
    failures: Failures,
}

impl Walk<'_> {
    /// Returns false if the row needs a closer look.
    fn take(&mut self, row: RowKey, kv: &KeyValue<'_>) -> bool {
        let log = self.log;
        // The first row without a write should be older than the WAL, and so should the rest. The
        // WAL can then put their keys only in requests that failed.
        if let Some(keys) = &self.unmatched_keys {
            return !keys.contains(&checksum(kv.key));
        }
        let stored = Put::new(kv.key, Some(kv.value));
        let find = |write: usize, end: usize| {
            let start = log.start_of(write);
            if row.tombstone {
                let Write { deletes, guard, .. } = log.writes[write];
                return (deletes && guard.is_none_or(|one| one.key == stored.key)).then_some(end);
            }
            log.puts[start..end].iter().rposition(|put| put.can_write(stored)).map(|at| start + at)
        };
        let main = row.revision.main;
        let found = if self.revision == Some(main) {
            let Some(put) = find(self.write, self.put) else { return false };
            Some((self.write, put))
        } else {
            let mut earlier = (0..self.write).rev();
            earlier.find_map(|write| Some((write, find(write, log.start_of(write + 1))?)))
        };
        let Some((write, put)) = found else {
            let remaining = &log.puts[..log.start_of(self.write)];
            self.unmatched_keys = Some(remaining.iter().map(|put| put.key).collect());
            return self.skip_rest() && self.take(row, kv);
        };
        if write < self.write && !self.skip(write + 1, main) {
            return false;
        }
        if main <= self.compacted && self.first_guard < write {
            self.failures.supersede(stored.key);
        }
        self.write = write;
        self.put = put;
        self.revision = Some(main);
        true
    }

    /// Skips the writes before the oldest match.
    fn skip_rest(&mut self) -> bool {
        self.write == 0 || self.skip(0, 1)
    }

    /// Skips the writes from `first` up to the last match. Returns whether they may have no
    /// row, because they failed or were compacted. `previous` is the revision of the row before them.
    fn skip(&mut self, first: usize, previous: i64) -> bool {
        let next = self.revision.filter(|revision| *revision <= self.compacted + 1);
        let mut compacted_revisions = next.map_or(0, |revision| revision - previous - 1);
        let is_compacted = next.is_some() && previous < self.compacted;
        for write in self.log.writes[first..self.write].iter().rev() {
            match write.guard {
                Some(guard) => self.failures.add_write(guard, is_compacted),
                // An outdated root page lacks the last writes, whatever their kind.
                None if self.revision.is_none() => return false,
                None => compacted_revisions -= i64::from(write.expects_row),
            }
        }
        self.write = first;
        compacted_revisions >= 0
    }
}
