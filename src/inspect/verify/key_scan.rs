//! Checks the rows of a healthy bucket `key`, from the leaves that the structural check reads.
//!
//! That check reads the file in file order. This module packs what [`History`] needs from each row,
//! and then replays the rows in revision order. It keeps no keys or offsets, so it cannot describe
//! a problem. At the first one it gives up, and `rows` walks the bucket in key order.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::hash::RandomState;

use super::history::{History, Previous, is_revision_bump};
use super::zeros::Zeros;
use crate::format::bolt::Page;
use crate::format::mvcc::{KeyLocationSet, KeyValue, Revision, RowKey};
use crate::inspect::keyspace::row_table::{Fingerprint, LeafChunk, RowTable};
use crate::keys::kubernetes::ObjectKey;
use crate::pb::wire::Wire;
use crate::pb::write::varint;

/// A row that the walk in key order must examine.
pub(super) struct Doubt;

pub(super) type KeyChunk = LeafChunk<LeafFacts, u8, Doubt>;

#[derive(Default)]
pub(super) struct LeafFacts {
    /// The number of rows that create a key.
    creations: u16,
    has_kubernetes_keys: bool,
}

/// The result for a bucket in which every row agrees with the previous row of its key.
pub(super) struct Summary {
    pub(super) history: History,
    /// The leases of the live keys.
    pub(super) leases: BTreeSet<i64>,
    pub(super) has_kubernetes_keys: bool,
}

/// A row without its value, and with a fingerprint as its key.
///
/// ```text
/// fingerprint: 12 bytes | flags: u8 | varints: main, sub, create ^ main, modified ^ main, version, lease
/// ```
struct Record<'a> {
    key: Fingerprint,
    row: RowKey,
    kv: KeyValue<'a>,
}

const TOMBSTONE: u8 = 1;
const EMPTY_KEY: u8 = 2;

impl<'a> Record<'a> {
    fn pack(out: &mut Vec<u8>, key: Fingerprint, row: RowKey, kv: &KeyValue<'_>) {
        let Revision { main, sub } = row.revision;
        out.extend_from_slice(&key.0);
        let mut flags = 0;
        if row.tombstone {
            flags |= TOMBSTONE;
        }
        if kv.key.is_empty() {
            flags |= EMPTY_KEY;
        }
        out.push(flags);
        for number in [main, sub, kv.create ^ main, kv.modified ^ main, kv.version, kv.lease] {
            varint(out, number.cast_unsigned());
        }
    }

    /// Returns the first record and the bytes after it.
    #[inline]
    fn unpack(packed: &'a [u8]) -> (Self, &'a [u8]) {
        let (key, rest) = packed.split_first_chunk().expect("`pack` wrote the fingerprint");
        let flags = rest[0];
        let mut numbers = Wire::new(&rest[1..]);
        let [main, sub, create, modified, version, lease] =
            [(); 6].map(|()| numbers.varint().expect("`pack` wrote six varints").cast_signed());
        let row = RowKey { revision: Revision::new(main, sub), tombstone: flags & TOMBSTONE != 0 };
        let kv = KeyValue {
            key: if flags & EMPTY_KEY == 0 { key } else { &[] },
            create: create ^ main,
            modified: modified ^ main,
            version,
            value: &[],
            lease,
        };
        (Self { key: Fingerprint(*key), row, kv }, &rest[1 + numbers.at()..])
    }
}

pub(super) fn add_leaf(chunk: &mut KeyChunk, page: &Page<'_>, seed: &RandomState) {
    chunk.add(page, |out| {
        let mut facts = LeafFacts::default();
        for element in 0..page.count() {
            let (flags, start, middle, end) = page.leaf_range(element).map_err(|_| Doubt)?;
            let row = RowKey::decode(&page.bytes()[start..middle]).map_err(|_| Doubt)?;
            let kv = KeyValue::decode(&page.bytes()[middle..end]).map_err(|_| Doubt)?;
            if flags != 0
                || kv.key.is_empty() && !is_revision_bump(row, &kv)
                || Zeros::of(&kv, page.offset() + end as u64).is_suspect()
            {
                return Err(Doubt);
            }
            Record::pack(out, Fingerprint::new(seed, kv.key), row, &kv);
            if kv.version == 1 {
                facts.creations += 1;
            }
            if !facts.has_kubernetes_keys {
                facts.has_kubernetes_keys = ObjectKey::parse(kv.key).is_some();
            }
        }
        Ok(facts)
    });
}

pub(super) fn summarize(chunks: Vec<KeyChunk>) -> Result<Summary, Doubt> {
    let table = RowTable::new(chunks)?;
    // The set grows further only for the keys whose first row has been compacted.
    let creations = table.leaves.iter().map(|leaf| usize::from(leaf.facts.creations)).sum();
    // The location of each key's latest row, as `location << 1 | has_lease`.
    let mut latest = KeyLocationSet::with_capacity(table.location_limit() << 1, creations);
    let record_at = |location: u64| Record::unpack(table.at(location >> 1)).0;
    let mut history = History::default();
    let mut records = Vec::new();
    let mut hashes = Vec::new();
    for leaf in &table.leaves {
        let packed = table.items(leaf);
        let mut rest = packed;
        while !rest.is_empty() {
            let location = table.location(leaf, packed.len() - rest.len());
            let record;
            (record, rest) = Record::unpack(rest);
            hashes.push(record.key.hash());
            records.push((record, location));
        }
        std::hint::black_box(latest.warm(&hashes));
        hashes.clear();
        for (Record { key, row, kv }, location) in records.drain(..) {
            let mut previous = None;
            if !is_revision_bump(row, &kv) {
                let has_lease = !row.tombstone && kv.lease != 0;
                let location = location << 1 | u64::from(has_lease);
                let read = |location| {
                    let old = record_at(location);
                    Ok::<_, Infallible>((old.key == key).then(|| Previous::of(old.row, &old.kv)))
                };
                let Ok(replaced) = latest.upsert(key.hash(), location, read, |_| true);
                previous = replaced;
            }
            if history.take(row, &kv, previous, None).is_some() {
                return Err(Doubt);
            }
        }
    }
    let leased = latest.locations().filter(|location| location & 1 == 1);
    let leases = leased.map(|location| record_at(location).kv.lease).collect();
    let has_kubernetes_keys = table.leaves.iter().any(|leaf| leaf.facts.has_kubernetes_keys);
    Ok(Summary { history, leases, has_kubernetes_keys })
}
