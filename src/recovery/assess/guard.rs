//! Checks that a conditional write without a row failed, as opposed to being lost.
//!
//! This covers the writes that depend only on their own key: the delete of one key, and the
//! compare-and-swap that Kubernetes sends. The stored rows show the state that such a write saw.

use std::collections::{HashMap, HashSet};
use std::hash::BuildHasher;

use foldhash::fast::RandomState;
use foldhash::quality::FixedState;

use crate::mvcc::KeyValue;
use crate::pb::wire::{Bad, Wire};

/// Returns the checksum of a key or a value. A CRC takes several times as long on short input.
pub(super) fn checksum(bytes: &[u8]) -> u32 {
    FixedState::default().hash_one(bytes) as u32
}

/// A comparison for equality. A missing key has 0 in every field.
#[derive(Clone, Copy)]
enum Condition {
    Always,
    Version(i64),
    Create(i64),
    Mod(i64),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Effect {
    Put,
    PutWithLease,
    Delete,
}

/// A write that changes one key and depends on no other.
#[derive(Clone, Copy)]
pub(super) struct Guard {
    /// The checksum of the key.
    pub(super) key: u32,
    condition: Condition,
    effect: Effect,
}

impl Guard {
    /// Returns whether the write adds a row after `row`. A tombstone stands for a missing key.
    fn writes_after(self, row: &KeyValue<'_>) -> bool {
        let holds = match self.condition {
            Condition::Always => true,
            Condition::Version(expected) => row.version == expected,
            Condition::Create(expected) => row.create == expected,
            Condition::Mod(expected) => row.modified == expected,
        };
        holds && (self.effect != Effect::Delete || row.version != 0)
    }

    /// Returns the guard of a `DeleteRangeRequest` for one key.
    pub(super) fn of_delete(request: &[u8]) -> Result<Option<Self>, Bad> {
        let key = deleted_key(request)?.map(checksum);
        Ok(key.map(|key| Self { key, condition: Condition::Always, effect: Effect::Delete }))
    }

    /// Returns the guard of a `TxnRequest` with one comparison, whose only write changes that key.
    pub(super) fn of_txn(request: &[u8]) -> Result<Option<Self>, Bad> {
        let mut compare = None;
        let mut write = None;
        let mut wire = Wire::new(request);
        while let Some(tag) = wire.tag()? {
            let body = wire.bytes(tag)?;
            if tag.number == 1 {
                if compare.replace(read_compare(body)?).is_some() {
                    return Ok(None);
                }
                continue;
            }
            let mut operation = Wire::new(body);
            let Some(kind) = operation.tag()? else { continue };
            // Field 2 is the success branch. The kinds are range, put and delete.
            write = match (tag.number, kind.number, write) {
                (_, 1, _) => continue,
                (2, 2, None) => Some(written_key(operation.bytes(kind)?)?),
                (2, 3, None) => Some((deleted_key(operation.bytes(kind)?)?, Effect::Delete)),
                _ => return Ok(None),
            };
        }
        let Some(((key, condition), (written, effect))) = compare.flatten().zip(write) else {
            return Ok(None);
        };
        Ok((written == Some(key)).then(|| Self { key: checksum(key), condition, effect }))
    }
}

/// Returns the key and the condition of a `Compare` for equality with a counter of one key.
fn read_compare(compare: &[u8]) -> Result<Option<(&[u8], Condition)>, Bad> {
    let mut key = &[][..];
    let mut target = 0;
    let mut operands = [0; 3];
    let mut wire = Wire::new(compare);
    while let Some(tag) = wire.tag()? {
        match tag.number {
            1 if wire.number(tag)? == 0 => {}
            2 => target = wire.number(tag)?,
            3 => key = wire.bytes(tag)?,
            4..=6 => operands[tag.number as usize - 4] = wire.number(tag)?.cast_signed(),
            _ => return Ok(None),
        }
    }
    Ok(match target {
        0 => Some((key, Condition::Version(operands[0]))),
        1 => Some((key, Condition::Create(operands[1]))),
        2 => Some((key, Condition::Mod(operands[2]))),
        _ => None,
    })
}

/// Returns the key of a `PutRequest`, and its effect.
fn written_key(put: &[u8]) -> Result<(Option<&[u8]>, Effect), Bad> {
    let mut key = None;
    let mut has_lease = false;
    let mut wire = Wire::new(put);
    while let Some(tag) = wire.tag()? {
        match tag.number {
            1 => key = Some(wire.bytes(tag)?),
            3 => has_lease = wire.number(tag)? != 0,
            _ => drop(wire.skip(tag)?),
        }
    }
    Ok((key, if has_lease { Effect::PutWithLease } else { Effect::Put }))
}

/// Returns the key of a `DeleteRangeRequest`, unless it has a range.
fn deleted_key(delete: &[u8]) -> Result<Option<&[u8]>, Bad> {
    let mut key = None;
    let mut wire = Wire::new(delete);
    while let Some(tag) = wire.tag()? {
        match tag.number {
            1 => key = Some(wire.bytes(tag)?),
            2 if !wire.bytes(tag)?.is_empty() => return Ok(None),
            2 => {}
            _ => drop(wire.skip(tag)?),
        }
    }
    Ok(key)
}

/// The writes that must have failed. It takes writes and rows from the newest to the oldest.
#[derive(Default)]
pub(super) struct Failures {
    /// The writes that wait for the next older row of their key.
    pending: HashMap<u32, Vec<Guard>, RandomState>,
    /// The keys whose earlier rows a compaction can have removed.
    superseded: HashSet<u32, RandomState>,
}

impl Failures {
    /// Takes a write without a row. `is_compacted` says that it precedes the compacted revision.
    pub(super) fn add_write(&mut self, guard: Guard, is_compacted: bool) {
        if is_compacted && self.superseded.contains(&guard.key) {
            return;
        }
        if is_compacted && guard.effect != Effect::Put {
            self.superseded.insert(guard.key);
            // The write may have created a key that has expired since.
            if guard.writes_after(&KeyValue::default()) {
                return;
            }
        }
        self.pending.entry(guard.key).or_default().push(guard);
    }

    /// Takes a row. Returns false if a later write without a row should have replaced it.
    pub(super) fn add_row(&mut self, row: &KeyValue<'_>) -> bool {
        if self.pending.is_empty() {
            return true;
        }
        let guards = self.pending.remove(&checksum(row.key)).unwrap_or_default();
        !guards.iter().any(|guard| guard.writes_after(row))
    }

    /// Notes that a key has a row at or before the compacted revision.
    pub(super) fn supersede(&mut self, key: u32) {
        self.superseded.insert(key);
    }

    pub(super) fn needs_older_rows(&self) -> bool {
        !self.pending.is_empty()
    }

    /// Returns whether the remaining writes fail, given that their keys have no older row.
    pub(super) fn finish(self) -> bool {
        !self.pending.values().flatten().any(|guard| guard.writes_after(&KeyValue::default()))
    }
}
