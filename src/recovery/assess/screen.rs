//! Confirms the newest rows by their WAL entries, without evaluating any request.
//!
//! The rows of a healthy database are a subsequence of the logged writes. One walk back from the
//! last applied entry matches them by checksum. The walk reads only the rows that the WAL can have
//! written, so its cost does not grow with the database.

use std::collections::HashSet;

use crate::bolt::{self, Reader};
use crate::disk::Image;
use crate::inspect::verify::DatabaseFacts;
use crate::mvcc::{KeyValue, RowKey};
use crate::pb::wire::{Bad, Wire};
use crate::schema::Bucket;
use crate::wal::{Entry, EntryKind};

/// More consecutive conditional writes without a row may be lost instead of failed.
const MAX_FAILED_RUN: usize = 3;

/// The checksums of a put.
#[derive(Clone, Copy)]
struct Put {
    key: u32,
    /// `None` if the request keeps the old value.
    value: Option<u32>,
}

impl Put {
    fn new(key: &[u8], value: Option<&[u8]>) -> Self {
        Self { key: crc32c::crc32c(key), value: value.map(crc32fast::hash) }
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
    /// It is a put that only a permission or an alarm can reject.
    is_unconditional: bool,
    /// It is a put or a transaction. Other writes often have nothing to delete.
    expects_row: bool,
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
                4 => write.is_unconditional = self.read_put(wire.bytes(tag)?)?,
                5 | 9 => write.deletes = wire.bytes(tag).map(|_| true)?,
                6 => self.read_txn(wire.bytes(tag)?, write, 0)?,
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
                2 => drop(self.read_put(operation.bytes(tag)?)?),
                3 => write.deletes = true,
                4 if depth < MAX_DEPTH => self.read_txn(operation.bytes(tag)?, write, depth + 1)?,
                _ => {}
            }
        }
        Ok(())
    }

    /// Adds a put, and returns whether it needs neither a lease nor an existing key.
    fn read_put(&mut self, put: &[u8]) -> Result<bool, Bad> {
        let mut key = &[][..];
        let mut value = &[][..];
        let mut ignores_value = false;
        let mut is_conditional = false;
        let mut wire = Wire::new(put);
        while let Some(tag) = wire.tag()? {
            match tag.number {
                1 => key = wire.bytes(tag)?,
                2 => value = wire.bytes(tag)?,
                // These are `lease` and `ignore_lease`.
                3 | 6 => is_conditional |= wire.number(tag)? != 0,
                5 => ignores_value = wire.number(tag)? != 0,
                _ => drop(wire.skip(tag)?),
            }
        }
        self.puts.push(Put::new(key, (!ignores_value).then_some(value)));
        Ok(!is_conditional && !ignores_value)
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
            applied: count,
            write: count,
            put: 0,
            revision: None,
            unmatched_keys: None,
        };
        let mut cursor = bucket.cursor();
        cursor.last()?;
        while let Some(entry) = cursor.entry()? {
            let (Ok(row), Ok(kv)) = (RowKey::decode(entry.key), KeyValue::decode(entry.value))
            else {
                return Ok(false);
            };
            if row.revision.main <= older {
                break;
            }
            if !walk.take(row, &kv) {
                return Ok(false);
            }
            cursor.backward()?;
        }
        Ok(walk.revision.is_some() && walk.may_skip(0, 1))
    }
}

/// Matches rows to writes, from the newest to the oldest.
struct Walk<'l> {
    log: &'l LoggedWrites,
    compacted: i64,
    /// The number of applied writes.
    applied: usize,
    /// The write and the put that matched last.
    write: usize,
    put: usize,
    /// The revision of that match.
    revision: Option<i64>,
    /// The keys of the remaining puts, once a row has matched none of them.
    unmatched_keys: Option<HashSet<u32>>,
}

impl Walk<'_> {
    /// Returns false if the row needs a closer look.
    fn take(&mut self, row: RowKey, kv: &KeyValue<'_>) -> bool {
        let log = self.log;
        // The first row without a write should be older than the WAL, and so should the rest. The
        // WAL can then put their keys only in requests that failed.
        if let Some(keys) = &self.unmatched_keys {
            return !keys.contains(&crc32c::crc32c(kv.key));
        }
        let stored = Put::new(kv.key, Some(kv.value));
        let find = |write: usize, end: usize| {
            let start = log.start_of(write);
            if row.tombstone {
                return log.writes[write].deletes.then_some(end);
            }
            log.puts[start..end].iter().rposition(|put| put.can_write(stored)).map(|at| start + at)
        };
        if self.revision == Some(row.revision.main) {
            return find(self.write, self.put).map(|put| self.put = put).is_some();
        }
        let mut earlier = (0..self.write).rev();
        let Some((write, put)) =
            earlier.find_map(|write| Some((write, find(write, log.start_of(write + 1))?)))
        else {
            let remaining = &log.puts[..log.start_of(self.write)];
            self.unmatched_keys = Some(remaining.iter().map(|put| put.key).collect());
            return self.take(row, kv);
        };
        let is_plausible = match self.revision {
            Some(_) => self.may_skip(write + 1, row.revision.main),
            None => write + 1 == self.applied,
        };
        self.write = write;
        self.put = put;
        self.revision = Some(row.revision.main);
        is_plausible
    }

    /// Returns whether the writes from `first` up to the last match may have no row, because they
    /// failed or were compacted. `previous` is the revision of the row before them.
    fn may_skip(&self, first: usize, previous: i64) -> bool {
        let missing = self.revision.filter(|revision| *revision <= self.compacted + 1);
        let missing = missing.and_then(|revision| usize::try_from(revision - previous - 1).ok());
        let missing = missing.unwrap_or(0);
        let skipped = self.log.writes[first..self.write].iter();
        skipped.clone().filter(|write| write.is_unconditional).count() <= missing
            && skipped.filter(|write| write.expects_row).count() <= missing + MAX_FAILED_RUN
    }
}
